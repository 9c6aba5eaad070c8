#include "client/operations/trust/propose_bundle.h"

#include <algorithm>
#include <set>

#include "client/operations/trust/follow_trust.h"
#include "client/revocation/next_bundle.h"
#include "client/rpc/node_connections.h"
#include "client/rpc/single_calls.h"
#include "crypto/base/hex.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/io/ssh_keygen.h"
#include "proto/ssh/key_text.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/statement.h"

namespace quorate::operations {
namespace {

using attestation::Envelope;
using attestation::TrustChain;
using ceremony::EpochRecord;
using home::TrustStore;
using statement::BundleContents;
using statement::TrustRoot;

constexpr std::size_t text_limit = std::size_t{1024} * 1024;

enum class Proposer { this_client, somebody_else };

// A bundle that is collecting signatures. Each new one is written to its file at once.
class PendingBundle {
 public:
  PendingBundle(Client& client, TrustStore& stored_trust, const BundleParams& params, Path file,
                Envelope envelope, BundleContents contents)
      : client_(client),
        stored_(stored_trust),
        params_(params),
        file_(std::move(file)),
        envelope_(std::move(envelope)),
        contents_(std::move(contents)) {}

  CommandResult<PublishedBundle> sign_and_publish(Proposer proposer) {
    const std::string version = std::to_string(contents_.version);
    const std::string command = "`quorate trust sign " + display(file_) + "`";
    if (CommandResult<Done> done = sign_all(); !done) {
      CommandError& error = done.error();
      if (error.next.empty() || error.exit == Exit::too_few) {
        error.next = command +
                     " tries this bundle again; nodes that approved it refuse any other bundle "
                     "with version " +
                     version;
      }
      return Unexpected(std::move(error));
    }
    if (const std::optional<std::string> reason = missing()) {
      auto pending =
          rejection(CommandCode::pending, "version " + version + " waits: " + *reason,
                    "send this file to the holders of the other roots, who run " + command + "");
      pending.value().file = file_.string();
      return pending;
    }
    const statement::Hash hash = statement::bundle_hash(envelope_.payload);
    if (!stored_.chain()) {
      if (proposer == Proposer::somebody_else) QUORATE_CHECK(check_first());
      QUORATE_CHECK(stored_.begin(hash));
    }
    QUORATE_CHECK(stored_.take_bundle(envelope_));
    QUORATE_TRY(const std::size_t holders, publish_to_nodes(client_, envelope_));
    QUORATE_CHECK(write_copy(stored_, params_.to));
    QUORATE_CHECK(check_holders(holders, hash));
    return PublishedBundle{contents_.version, hash, holders, file_};
  }

 private:
  // Not all nodes: those without a share of a bundle root take a chain only on their operator's
  // word.
  CommandResult<Done> check_holders(std::size_t holders, const statement::Hash& hash) const {
    QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, client_.known_roots().list());
    std::size_t needed = 1;
    for (const ceremony::EpochRecord& record : known) {
      const auto is_it = [&](const TrustRoot& root) { return root.root_id() == record.root_id(); };
      if (fits_purpose(statement::Kind::bundle, record.purpose) &&
          std::ranges::any_of(contents_.roots, is_it))
        needed = std::max<std::size_t>(needed, record.members.threshold);
    }
    if (holders >= needed) return Done{};
    return command_error(
        {Code::too_few_nodes,
         "the trust bundle " + std::to_string(contents_.version) +
             " is signed and stored in this home, but too few nodes accepted it: " +
             std::to_string(holders) + " of the " + std::to_string(needed) + " that are needed"},
        "don't propose another: `quorate trust update` sends it again; a node that follows no "
        "bundles yet first needs `quorate-node bundle trust DIR " +
            to_hex(hash) + "`");
  }

  // Signs with what this client can reach: the roots of its quorum, and its owner's keys.
  CommandResult<Done> sign_all() {
    QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, client_.known_roots().list());
    for (const TrustRoot* const root : update_rule_roots()) {
      if (!missing()) break;
      if (has_signed(*root)) continue;
      const auto own_record = std::ranges::find_if(known, [&](const ceremony::EpochRecord& record) {
        return fits_purpose(statement::Kind::bundle, record.purpose) &&
               root->root_id() == record.root_id();
      });
      if (own_record != known.end()) {
        QUORATE_CHECK(sign_with(*own_record));
      } else if (root->type == TrustRoot::Type::ssh) {
        QUORATE_CHECK(sign_as(*root));
      }
    }
    return Done{};
  }

  // What the rules still lack, in words; nothing: the bundle may be published.
  std::optional<std::string> missing() const {
    std::vector<Bytes> signatures;
    for (const auto& signature : envelope_.signatures) signatures.push_back(signature.sig);
    const TrustChain::Link* const before = stored_.newest_bundle();
    if (before != nullptr) {
      const Status old = statement::check_update(before->contents, envelope_.payload, signatures);
      if (!old) return old.error().message;
    }
    const Status own = statement::check_update(contents_, envelope_.payload, signatures);
    return own ? std::nullopt : std::optional(own.error().message);
  }

  // The roots in the update rule of the previous bundle, then those in this bundle's own rule.
  std::vector<const TrustRoot*> update_rule_roots() const {
    std::vector<const TrustRoot*> out;
    std::set<Bytes> keys;
    const auto add = [&](const BundleContents& bundle) {
      for (const std::string& name : bundle.update.names()) {
        const TrustRoot* const root = bundle.find(name);
        if (root->key && keys.insert(root->key->blob()).second) out.push_back(root);
      }
    };
    if (const TrustChain::Link* const before = stored_.newest_bundle()) add(before->contents);
    add(contents_);
    return out;
  }

  bool has_signed(const TrustRoot& root) const {
    const Bytes message = statement::pae(statement::bundle_type, envelope_.payload);
    return std::ranges::any_of(envelope_.signatures, [&](const auto& signature) {
      return root.check_signature(message, signature.sig).has_value();
    });
  }

  // This client would trust it from now on. Its own signatures prove nothing, because anybody can
  // sign a bundle that they wrote.
  CommandResult<Done> check_first() const {
    QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, client_.known_roots().list());
    const bool is_vouched_for = std::ranges::any_of(contents_.roots, [&](const TrustRoot& root) {
      return has_signed(root) && std::ranges::any_of(known, [&](const auto& record) {
               return fits_purpose(statement::Kind::bundle, record.purpose) &&
                      root.root_id() == record.root_id();
             });
    });
    if (is_vouched_for) return Done{};
    return usage(
        "no bundle root that this client knows has signed " + display(file_) +
            ", and it follows no chain of trust bundles yet",
        "check the hash with the person who made the bundle; then `quorate trust init --sha256 " +
            to_hex(statement::bundle_hash(envelope_.payload)) +
            " --from DIR` starts from it, if DIR has this file as bundle.json");
  }

  CommandResult<Done> sign_with(const ceremony::EpochRecord& record) {
    QUORATE_TRY(statement::Statement statement,
                new_statement(record, {statement::Kind::bundle, params_.profile, default_lifetime_s,
                                       statement::Bundle{envelope_.payload}}));
    QUORATE_TRY(const Signature signature,
                sign_joint(client_, record, statement, params_.credentials));
    note_others(client_.observer(), signature);
    return add(envelope_of(record, statement, signature).signatures.front());
  }

  // A person's own key, where one of those in the home, or --key, is the one that the rule names.
  CommandResult<Done> sign_as(const TrustRoot& root) {
    const Path& home = client_.home().folder();
    std::vector<Path> keys = {home / "requester", home / "approver", home / "admin"};
    if (params_.credentials.key) keys.insert(keys.begin(), *params_.credentials.key);
    for (const Result<Path>& usual :
         {client_.home().requester_key({}), client_.home().approver_key({}),
          client_.home().administrator_key({})}) {
      if (usual) keys.push_back(*usual);
    }
    for (const Path& key : keys) {
      const auto line = home::read_file(
          key.extension() == ".pub" ? key.string() : key.string() + ".pub", text_limit);
      if (!line) continue;
      const auto known = ssh::read_key(*line);
      if (!known || *known != *root.key) continue;
      QUORATE_TRY(
          const ssh::Sshsig sshsig,
          io::sign_with_ssh_keygen({std::string(statement::attest_namespace), key,
                                    statement::pae(statement::bundle_type, envelope_.payload)}));
      return add({root.name, sshsig.blob()});
    }
    return Done{};
  }

  CommandResult<Done> add(attestation::EnvelopeSignature signature) {
    envelope_.signatures.push_back(std::move(signature));
    QUORATE_CHECK(home::write_envelope(file_, envelope_));
    return Done{};
  }

  Client& client_;
  TrustStore& stored_;
  const BundleParams& params_;
  Path file_;
  Envelope envelope_;
  BundleContents contents_;
};

// With their current members, from which gateways tell whether two roots are independent.
CommandResult<std::vector<ceremony::EpochRecord>> roots_for_bundle(Client& client) {
  client.follow_pinned();
  QUORATE_TRY(std::vector<ceremony::EpochRecord> roots, client.roots());
  for (ceremony::EpochRecord& root : roots) {
    if (root.algorithm() == ceremony::Algorithm::ed25519 && client.is_imported(root.root))
      root = revocation::quorum_of_one(root);
  }
  return roots;
}

// Whether the file has a bundle of the chain, so that nothing is lost with it.
bool is_published(const Path& file, const TrustStore& stored_trust) {
  if (std::error_code ignored; !stored_trust.chain() || !is_regular_file(file, ignored))
    return false;
  const Result<Envelope> found = home::read_envelope(file, attestation::bundle_form);
  return found &&
         std::ranges::count(stored_trust.chain()->links(), statement::bundle_hash(found->payload),
                            &TrustChain::Link::hash) > 0;
}

bool is_signed_by_own_root(const attestation::Envelope& envelope,
                           const statement::BundleContents& contents,
                           const std::vector<EpochRecord>& known) {
  const Bytes message = statement::pae(statement::bundle_type, envelope.payload);
  for (const statement::TrustRoot& root : contents.roots) {
    const auto is_it = [&](const EpochRecord& record) {
      return fits_purpose(statement::Kind::bundle, record.purpose) &&
             root.root_id() == record.root_id();
    };
    const auto holds = [&](const attestation::EnvelopeSignature& signature) {
      return root.check_signature(message, signature.sig).has_value();
    };
    if (std::ranges::any_of(known, is_it) && std::ranges::any_of(envelope.signatures, holds))
      return true;
  }
  return false;
}

// The hash to begin with; none if no node holds a bundle, or too few a foreign one to be believed.
CommandResult<std::optional<statement::Hash>> find_own_bundle(Client& client) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  QUORATE_TRY(const std::vector<EpochRecord> known, client.roots());
  std::optional<statement::Hash> found;
  std::uint64_t newest = 0;
  std::set<ed25519::Point> holders;
  std::vector<std::string> names;
  for (const auto& [node, holding] : rpc::query_trust_documents(
           *quorum, {std::string(statement::bundle_type)}, client.options().timeout())) {
    if (!holding || !holding->envelope) continue;
    holders.insert(node.identity);
    names.push_back(node.name);
    const auto contents = statement::parse_bundle(holding->envelope->payload);
    if (!contents || contents->version <= newest ||
        !is_signed_by_own_root(*holding->envelope, *contents, known))
      continue;
    newest = contents->version;
    found = statement::bundle_hash(holding->envelope->payload);
  }
  if (found || holders.empty()) return found;
  const std::string message = joined(names) + (names.size() == 1 ? " holds" : " hold") +
                              " a trust bundle that no root of this quorum has signed";
  if (!client.roster().is_majority(holders) && !could_sign_bundles(holders, known)) {
    client.observer().warn("warning: " + message);
    return found;
  }
  return usage(message,
               "get its hash from somebody who follows it, and run `quorate trust init --sha256 "
               "HASH`");
}

CommandResult<std::string> renewal_draft(Client& client, const RenewBundleParams& params,
                                         const statement::BundleContents* before) {
  QUORATE_TRY(std::string text, draft_bundle(client));
  if (params.ttl_s || before != nullptr) {
    const std::uint64_t lifetime_s =
        params.ttl_s ? *params.ttl_s : before->expires - before->issued;
    text = with_lifetime(std::move(text), lifetime_s);
  }
  if (before == nullptr) return text;
  for (const std::string& name : std::set(params.added.begin(), params.added.end())) {
    QUORATE_TRY(const EpochRecord record, client.root(name));
    const statement::TrustRoot* const named = before->find(name);
    if (named != nullptr && named->root_id() == record.root_id()) continue;
    text += "\n[[root]]\nname = \"" + record.root + "\"\noperator = \"" + client.roster().quorum +
            "\"\n";
  }
  return text;
}

// Then no node is bound to this bundle, and the next attempt may differ from it.
bool is_refused_by_all(const CommandError& error) {
  const auto may_have_approved = [](const NodeOutcome& node) {
    const ledger::Verdict* const verdict = node.verdict ? node.verdict->decided() : nullptr;
    return node.code == signing::SignerStatus::silent ||
           (verdict != nullptr && verdict->decision == ledger::Decision::approve);
  };
  return error.code == CommandCode::refused && std::ranges::none_of(error.nodes, may_have_approved);
}

// None unless an earlier run has left a bundle there that can still be signed.
std::optional<statement::BundleContents> attempted_bundle(const Path& file) {
  const auto envelope = home::read_envelope(file, attestation::bundle_form);
  if (!envelope) return std::nullopt;
  auto contents = statement::parse_bundle(envelope->payload);
  if (!contents || contents->expires <= now_s()) return std::nullopt;
  return *std::move(contents);
}

// Goes on with a file that propose_bundle() wrote in this home, without asking anybody.
CommandResult<PublishedBundle> resume_bundle(Client& client, const BundleParams& params) {
  QUORATE_TRY(TrustStore stored_trust, TrustStore::open(client.home()));
  QUORATE_TRY(Envelope envelope, home::read_envelope(params.file, attestation::bundle_form));
  QUORATE_TRY(BundleContents contents, statement::parse_bundle(envelope.payload));
  if (const TrustChain::Link* const before = stored_trust.newest_bundle())
    QUORATE_CHECK(statement::check_follows(contents, before->contents, before->envelope.payload));
  return PendingBundle(client, stored_trust, params, params.file, std::move(envelope),
                       std::move(contents))
      .sign_and_publish(Proposer::this_client);
}

CommandResult<PublishedBundle> sign_next_bundle(Client& client, const RenewBundleParams& params,
                                                const statement::BundleContents* before,
                                                bool& is_resumed) {
  const std::uint64_t version = before == nullptr ? 1 : before->version + 1;
  const std::string stem = "next-bundle-" + std::to_string(version);
  const Path draft = client.home().folder() / "ceremonies" / (stem + ".toml");
  const Path file = draft.parent_path() / (stem + ".json");
  const auto attempted = attempted_bundle(file);
  is_resumed = attempted && attempted->version == version;
  if (!is_resumed) {
    QUORATE_TRY(const std::string text, renewal_draft(client, params, before));
    QUORATE_CHECK(home::write_file(draft, text, 0644, home::Existing::replace));
  }
  const BundleParams bundle_params{is_resumed ? file : draft, params.profile, params.credentials,
                                   params.to};
  CommandResult<PublishedBundle> published =
      is_resumed ? resume_bundle(client, bundle_params)
                 : propose_bundle(client, bundle_params, file, Overwrite::yes);
  std::error_code ignored;  // what stays behind is replaced, or is of an earlier version
  std::filesystem::remove(draft, ignored);
  if (published)
    published->file = home::TrustFolder(client.home().trust()).bundle(published->version);
  if (published || (!is_resumed && is_refused_by_all(published.error()))) {
    std::filesystem::remove(file, ignored);
    if (!published && published.error().next.find(file.string()) != std::string::npos)
      published.error().next =
          "have `quorate trust renew` run by somebody whom the nodes' policies allow";
  }
  return published;
}

// Whether the bundle names other members or another threshold than one of these roots has.
bool has_former_members(const statement::BundleContents& bundle,
                        const std::vector<EpochRecord>& roots) {
  const auto is_outdated = [&](const statement::TrustRoot& named) {
    const auto record = std::ranges::find_if(roots, [&](const EpochRecord& candidate) {
      return named.root_id() == candidate.root_id();
    });
    // An imported root stands there as a quorum of one, whoever its members are.
    if (record == roots.end() || named.threshold <= 1) return false;
    const ceremony::MemberSet& now = record->members;
    return named.threshold != now.threshold || named.members.size() != now.members.size() ||
           std::ranges::any_of(named.members,
                               [&](const auto& member) { return now.find(member) == nullptr; });
  };
  return std::ranges::any_of(bundle.roots, is_outdated);
}

}  // namespace

CommandResult<std::string> draft_bundle(Client& client) {
  QUORATE_TRY(const TrustStore stored_trust, TrustStore::open(client.home()));
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, roots_for_bundle(client));
  return revocation::draft(stored_trust.newest_bundle(), known, client.roster().quorum);
}

CommandResult<PublishedBundle> propose_bundle(Client& client, const BundleParams& params,
                                              const Path& output, Overwrite overwrite) {
  QUORATE_TRY(TrustStore stored_trust, TrustStore::open(client.home()));
  if (stored_trust.chain()) QUORATE_CHECK(sync_bundles(client, stored_trust));
  if (!is_published(output, stored_trust)) QUORATE_CHECK(check_target(output, overwrite));
  QUORATE_TRY(const std::string text, home::read_file(params.file, text_limit));
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, roots_for_bundle(client));
  const revocation::ReadFile read = [&](const std::string& path) {
    return home::read_file(params.file.parent_path() / path, text_limit);
  };
  QUORATE_TRY(Bytes payload,
              revocation::next_bundle(text, params.file.string(),
                                      {stored_trust.newest_bundle(), known, read, now_s()}));
  QUORATE_TRY(BundleContents contents, statement::parse_bundle(payload));
  Envelope envelope{std::string(statement::bundle_type), std::move(payload), {}};
  QUORATE_CHECK(home::write_envelope(output, envelope));
  return PendingBundle(client, stored_trust, params, output, std::move(envelope),
                       std::move(contents))
      .sign_and_publish(Proposer::this_client);
}

CommandResult<PublishedBundle> sign_bundle(Client& client, const BundleParams& params,
                                           bool is_confirmed) {
  QUORATE_TRY(TrustStore stored_trust, TrustStore::open(client.home()));
  QUORATE_TRY(Envelope envelope, home::read_envelope(params.file, attestation::bundle_form));
  QUORATE_TRY(BundleContents contents, statement::parse_bundle(envelope.payload));
  if (stored_trust.chain()) QUORATE_CHECK(sync_bundles(client, stored_trust));
  if (const TrustChain::Link* const before = stored_trust.newest_bundle()) {
    QUORATE_CHECK(statement::check_follows(contents, before->contents, before->envelope.payload));
  } else if (contents.version != 1) {
    QUORATE_CHECK(check_has_chain(stored_trust));
  }
  const std::string screen =
      "Somebody proposes this as version " + std::to_string(contents.version) +
      " of the trust bundle, until " + statement::utc(contents.expires) + ":\n\n" +
      revocation::on_screen({envelope, contents, statement::bundle_hash(envelope.payload)}) + "\n";
  QUORATE_CHECK(client.observer().confirm({screen, "sign", is_confirmed}));
  return PendingBundle(client, stored_trust, params, params.file, std::move(envelope),
                       std::move(contents))
      .sign_and_publish(Proposer::somebody_else);
}

bool could_sign_bundles(const std::set<ed25519::Point>& nodes,
                        const std::vector<EpochRecord>& roots) {
  const auto is_among = [&](const ceremony::Member& member) {
    return nodes.contains(member.identity);
  };
  return std::ranges::any_of(roots, [&](const EpochRecord& root) {
    return fits_purpose(statement::Kind::bundle, root.purpose) &&
           std::ranges::count_if(root.members.members, is_among) >= root.members.threshold;
  });
}

CommandResult<bool> follow_own_bundles(Client& client) {
  QUORATE_TRY(home::TrustStore stored_trust, home::TrustStore::open(client.home()));
  if (!stored_trust.chain()) {
    QUORATE_TRY(const std::optional<statement::Hash> first, find_own_bundle(client));
    if (!first) return false;
    QUORATE_CHECK(stored_trust.begin(*first));
  }
  // A run that was killed may have noted the first bundle's hash, and not yet have stored it.
  const Path first_attempt = client.home().folder() / "ceremonies" / "next-bundle-1.json";
  if (stored_trust.newest_bundle() == nullptr && home::is_there(first_attempt)) {
    const auto envelope = home::read_envelope(first_attempt, attestation::bundle_form);
    if (envelope) (void)stored_trust.take_bundle(*envelope);
  }
  QUORATE_CHECK(sync_bundles(client, stored_trust));
  return true;
}

CommandResult<std::optional<PublishedBundle>> renew_bundle(Client& client,
                                                           const RenewBundleParams& params) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  QUORATE_CHECK(client.learn_roots(
      rpc::describe(*quorum, client.options().timeout(), rpc::WaitPolicy::first_failure)));
  QUORATE_CHECK(follow_own_bundles(client));
  std::optional<PublishedBundle> last;
  for (bool is_resumed = true; is_resumed;) {
    QUORATE_TRY(const home::TrustStore stored_trust, home::TrustStore::open(client.home()));
    QUORATE_TRY(const std::vector<EpochRecord> roots, client.roots());
    const auto* const link = stored_trust.newest_bundle();
    const statement::BundleContents* const before = link == nullptr ? nullptr : &link->contents;
    const auto is_named = [&](const std::string& name) { return before->find(name) != nullptr; };
    const bool is_current = before != nullptr && before->expires > now_s() &&
                            !has_former_members(*before, roots) &&
                            std::ranges::all_of(params.added, is_named);
    if (is_current && params.when == RenewBundleParams::When::outdated) break;
    QUORATE_TRY(last, sign_next_bundle(client, params, before, is_resumed));
    // Where others must sign too, a second bundle would only wait for them again.
    const bool has_no_overrides = params.added.empty() && !params.ttl_s;
    if (is_resumed && has_no_overrides && params.when == RenewBundleParams::When::always) break;
  }
  return last;
}

std::string with_lifetime(std::string draft, std::uint64_t lifetime_s) {
  const std::size_t line = draft.find("\nlife = ");
  QUORATE_INVARIANT(line != std::string::npos);
  return draft.replace(line, draft.find('\n', line + 1) - line,
                       "\nlife = \"" + std::to_string(lifetime_s) + "s\"");
}

CommandResult<PublishedBundle> publish_signed_bundle(Client& client, const Path& file) {
  QUORATE_CHECK(follow_own_bundles(client));
  return resume_bundle(client, {file});
}

}  // namespace quorate::operations
