#include "client/operations/trust/propose_bundle.h"

#include <algorithm>
#include <set>

#include "client/operations/trust/trust_sync.h"
#include "client/revocation/draft.h"
#include "client/revocation/next_bundle.h"
#include "crypto/base/hex.h"
#include "proto/io/ssh_keygen.h"
#include "proto/ssh/key_text.h"
#include "proto/statement/describe.h"
#include "proto/statement/dsse.h"

namespace quorate::operations {
namespace {

using attestation::Envelope;
using attestation::TrustChain;
using home::HeldTrust;
using statement::BundleContents;
using statement::TrustRoot;

constexpr std::size_t text_limit = std::size_t{1024} * 1024;

enum class Proposer { this_client, somebody_else };

// A bundle that is collecting signatures. Each new one is written to its file at once.
class PendingBundle {
 public:
  PendingBundle(Client& client, HeldTrust& held, const BundleParams& params, Path file,
                Envelope envelope, BundleContents contents)
      : client_(client),
        held_(held),
        params_(params),
        file_(std::move(file)),
        envelope_(std::move(envelope)),
        contents_(std::move(contents)) {}

  CommandResult<PublishedBundle> sign_and_publish(Proposer proposer) {
    const std::string version = std::to_string(contents_.version);
    const std::string command = "`quorate trust sign " + file_.string() + "`";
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
    if (const std::optional<std::string> why = missing()) {
      auto pending =
          rejection("pending", "the trust bundle " + version + " waits: " + *why,
                    "send this file to the holders of the other roots, who run " + command + "");
      pending.value().file = file_.string();
      return pending;
    }
    const statement::Hash hash = statement::bundle_hash(envelope_.payload);
    if (!held_.chain()) {
      if (proposer == Proposer::somebody_else) QUORATE_CHECK(check_first());
      QUORATE_CHECK(held_.begin(hash));
    }
    QUORATE_CHECK(held_.take_bundle(envelope_));
    QUORATE_TRY(const std::size_t holders, publish_to_nodes(client_, envelope_));
    QUORATE_CHECK(write_copy(held_, params_.to));
    QUORATE_CHECK(check_holders(holders, hash));
    return PublishedBundle{contents_.version, hash, holders, file_};
  }

 private:
  // Not all nodes: those without a share of a bundle root take a chain only on their operator's word.
  CommandResult<Done> check_holders(std::size_t holders, const statement::Hash& hash) const {
    QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, client_.known_roots().list());
    std::size_t needed = 1;
    for (const ceremony::EpochRecord& record : known) {
      const auto is_it = [&](const TrustRoot& root) { return root.root_id() == record.root_id(); };
      if (record.purpose == "bundle" && std::ranges::any_of(contents_.roots, is_it))
        needed = std::max<std::size_t>(needed, record.members.threshold);
    }
    if (holders >= needed) return Done{};
    return command_error(
        {Code::too_few_nodes, "the trust bundle " + std::to_string(contents_.version) +
                                  " is signed and kept in this home, but too few nodes took it: " +
                                  std::to_string(holders) + " of the " + std::to_string(needed) +
                                  " that are needed"},
        "don't propose another: `quorate trust update` sends it again; a node that follows no "
        "bundles yet first needs `quorate-node bundle trust DIR " +
            to_hex(hash) + "`");
  }

  // Signs with what this client can reach: the roots of its quorum, and its owner's keys.
  CommandResult<Done> sign_all() {
    QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, client_.known_roots().list());
    for (const TrustRoot* const root : asked()) {
      if (!missing()) break;
      if (has_signed(*root)) continue;
      const auto ours = std::ranges::find_if(known, [&](const ceremony::EpochRecord& record) {
        return record.purpose == "bundle" && root->root_id() == record.root_id();
      });
      if (ours != known.end()) {
        QUORATE_CHECK(sign_with(*ours));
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
    const TrustChain::Link* const before = held_.newest_bundle();
    if (before != nullptr) {
      const Status old = statement::check_update(before->contents, envelope_.payload, signatures);
      if (!old) return old.error().message;
    }
    const Status own = statement::check_update(contents_, envelope_.payload, signatures);
    return own ? std::nullopt : std::optional(own.error().message);
  }

  // The roots in the update rule of the previous bundle, then those in this bundle's own rule.
  std::vector<const TrustRoot*> asked() const {
    std::vector<const TrustRoot*> out;
    std::set<Bytes> keys;
    const auto add = [&](const BundleContents& bundle) {
      for (const std::string& name : bundle.update.names()) {
        const TrustRoot* const root = bundle.find(name);
        if (root->key && keys.insert(root->key->blob()).second) out.push_back(root);
      }
    };
    if (const TrustChain::Link* const before = held_.newest_bundle()) add(before->contents);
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
               return record.purpose == "bundle" && root.root_id() == record.root_id();
             });
    });
    if (is_vouched_for) return Done{};
    return usage(
        "no bundle root that this client knows has signed " + file_.string() +
            ", and it follows no chain of trust bundles yet",
        "check the hash with the person who made the bundle; then `quorate trust init --sha256 " +
            to_hex(statement::bundle_hash(envelope_.payload)) +
            " --from DIR` starts from it, if DIR has this file as bundle.json");
  }

  CommandResult<Done> sign_with(const ceremony::EpochRecord& record) {
    QUORATE_TRY(const statement::Statement statement,
                new_statement(record, {statement::Kind::bundle, params_.profile, usual_life_s,
                                       statement::Bundle{envelope_.payload}}));
    QUORATE_TRY(const Signature signature, sign(client_, record, statement, params_.credentials));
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
      QUORATE_TRY(const ssh::Sshsig sshsig,
                  ssh_keygen::sign({std::string(statement::attest_namespace), key,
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
  HeldTrust& held_;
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
      root = trust::quorum_of_one(root);
  }
  return roots;
}

// Whether the file has a bundle of the chain, so that nothing is lost with it.
bool is_published(const Path& file, const HeldTrust& held) {
  if (std::error_code ignored; !held.chain() || !is_regular_file(file, ignored)) return false;
  const Result<Envelope> found = home::read_envelope(file, attestation::bundle_form);
  return found && std::ranges::count(held.chain()->links(), statement::bundle_hash(found->payload),
                                     &TrustChain::Link::hash) > 0;
}

}  // namespace

CommandResult<std::string> draft_bundle(Client& client) {
  QUORATE_TRY(const HeldTrust held, HeldTrust::open(client.home()));
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, roots_for_bundle(client));
  return trust::draft(held.newest_bundle(), known, client.roster().quorum);
}

CommandResult<PublishedBundle> propose_bundle(Client& client, const BundleParams& params,
                                              const Path& output, Overwrite overwrite) {
  QUORATE_TRY(HeldTrust held, HeldTrust::open(client.home()));
  if (held.chain()) QUORATE_CHECK(sync_bundles(client, held));
  if (!is_published(output, held)) QUORATE_CHECK(check_target(output, overwrite));
  QUORATE_TRY(const std::string text, home::read_file(params.file, text_limit));
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, roots_for_bundle(client));
  const trust::ReadFile read = [&](const std::string& path) {
    return home::read_file(params.file.parent_path() / path, text_limit);
  };
  QUORATE_TRY(Bytes payload, trust::next_bundle(text, params.file.string(),
                                                {held.newest_bundle(), known, read, now_s()}));
  QUORATE_TRY(BundleContents contents, statement::parse_bundle(payload));
  Envelope envelope{std::string(statement::bundle_type), std::move(payload), {}};
  QUORATE_CHECK(home::write_envelope(output, envelope));
  return PendingBundle(client, held, params, output, std::move(envelope), std::move(contents))
      .sign_and_publish(Proposer::this_client);
}

CommandResult<PublishedBundle> resume_bundle(Client& client, const BundleParams& params) {
  QUORATE_TRY(HeldTrust held, HeldTrust::open(client.home()));
  QUORATE_TRY(Envelope envelope, home::read_envelope(params.file, attestation::bundle_form));
  QUORATE_TRY(BundleContents contents, statement::parse_bundle(envelope.payload));
  if (const TrustChain::Link* const before = held.newest_bundle())
    QUORATE_CHECK(statement::check_follows(contents, before->contents, before->envelope.payload));
  return PendingBundle(client, held, params, params.file, std::move(envelope), std::move(contents))
      .sign_and_publish(Proposer::this_client);
}

CommandResult<PublishedBundle> sign_bundle(Client& client, const BundleParams& params,
                                           bool is_confirmed) {
  QUORATE_TRY(HeldTrust held, HeldTrust::open(client.home()));
  QUORATE_TRY(Envelope envelope, home::read_envelope(params.file, attestation::bundle_form));
  QUORATE_TRY(BundleContents contents, statement::parse_bundle(envelope.payload));
  if (held.chain()) QUORATE_CHECK(sync_bundles(client, held));
  if (const TrustChain::Link* const before = held.newest_bundle()) {
    QUORATE_CHECK(statement::check_follows(contents, before->contents, before->envelope.payload));
  } else if (contents.version != 1) {
    QUORATE_CHECK(check_has_chain(held));
  }
  const std::string screen =
      "Somebody proposes this as version " + std::to_string(contents.version) +
      " of the trust bundle, until " + statement::utc(contents.expires) + ":\n\n" +
      trust::on_screen({envelope, contents, statement::bundle_hash(envelope.payload)}) + "\n";
  QUORATE_CHECK(client.observer().confirm({screen, "sign", is_confirmed}));
  return PendingBundle(client, held, params, params.file, std::move(envelope), std::move(contents))
      .sign_and_publish(Proposer::somebody_else);
}

}  // namespace quorate::operations
