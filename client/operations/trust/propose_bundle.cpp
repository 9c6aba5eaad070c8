// quorate trust draft, propose, sign: the next trust bundle, from a file that people write to one
// that everybody follows.

#include <algorithm>
#include <set>

#include "client/cli/revoke/deliver_trust.h"
#include "client/operations/revocation/revocation_root.h"
#include "client/operations/signing/artifact.h"
#include "client/operations/trust/trust_sync.h"
#include "client/trust/draft.h"
#include "client/trust/next_bundle.h"
#include "crypto/base/hex.h"
#include "proto/ssh/key_text.h"
#include "proto/ssh_keygen/ssh_keygen.h"
#include "proto/statement/describe.h"
#include "proto/statement/dsse.h"

namespace quorate::cli {
namespace {

using attestation::Envelope;
using attestation::TrustChain;
using home::HeldTrust;
using statement::BundleContents;
using statement::TrustRoot;

constexpr std::size_t text_limit = std::size_t{1024} * 1024;
constexpr std::string_view attest_namespace = "quorate-attest";

const TrustChain::Link* newest_link(const HeldTrust& held) {
  return held.chain() && !held.chain()->links().empty() ? &held.chain()->links().back() : nullptr;
}

Path beside(const Path& file, const Path& named) { return file.parent_path() / named; }

// Who wrote the bundle that is on its way.
enum class Writer { we, somebody };

std::vector<Bytes> signatures_of(const Envelope& envelope) {
  std::vector<Bytes> out;
  for (const auto& signature : envelope.signatures) out.push_back(signature.sig);
  return out;
}

// One bundle on its way: what it says, who has signed it, who must.
class Making {
 public:
  Making(Client& client, HeldTrust& held, const Credentials& credentials,
         const std::string& profile, Path file, Envelope envelope, BundleContents contents,
         Writer writer)
      : client_(client),
        held_(held),
        credentials_(credentials),
        profile_(profile),
        file_(std::move(file)),
        envelope_(std::move(envelope)),
        contents_(std::move(contents)),
        writer_(writer) {}

  // By whatever this client can reach: roots of its quorum, and its owner's own keys.
  CommandResult<Done> sign() {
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
    const std::vector<Bytes> signatures = signatures_of(envelope_);
    const TrustChain::Link* const before = newest_link(held_);
    if (before != nullptr) {
      const Status old = statement::check_update(before->contents, envelope_.payload, signatures);
      if (!old) return old.error().message;
    }
    const Status own = statement::check_update(contents_, envelope_.payload, signatures);
    return own ? std::nullopt : std::optional(own.error().message);
  }

  CommandResult<std::size_t> publish() {
    if (!held_.chain()) {
      if (writer_ == Writer::somebody) QUORATE_CHECK(check_first());
      QUORATE_CHECK(held_.begin(statement::bundle_hash(envelope_.payload)));
    }
    QUORATE_CHECK(held_.take_bundle(envelope_));
    return bring(client_, envelope_);
  }

  const BundleContents& contents() const { return contents_; }
  const Envelope& envelope() const { return envelope_; }
  const Path& file() const { return file_; }

 private:
  // Whom the rule of the bundle before names, and then whom its own does.
  std::vector<const TrustRoot*> asked() const {
    std::vector<const TrustRoot*> out;
    std::set<Bytes> keys;
    const auto add = [&](const BundleContents& bundle) {
      for (const std::string& name : bundle.update.names()) {
        const TrustRoot* const root = bundle.find(name);
        if (root->key && keys.insert(root->key->blob()).second) out.push_back(root);
      }
    };
    if (const TrustChain::Link* const before = newest_link(held_)) add(before->contents);
    add(contents_);
    return out;
  }

  bool has_signed(const TrustRoot& root) const {
    const Bytes message = statement::pae(statement::bundle_type, envelope_.payload);
    return std::ranges::any_of(envelope_.signatures, [&](const auto& signature) {
      return root.check_signature(message, signature.sig).has_value();
    });
  }

  // This client would believe in it from now on. Its own signers don't make it true: anybody can
  // sign a bundle of his own.
  CommandResult<Done> check_first() const {
    QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, client_.known_roots().list());
    const bool is_vouched_for = std::ranges::any_of(contents_.roots, [&](const TrustRoot& root) {
      return has_signed(root) && std::ranges::any_of(known, [&](const auto& record) {
               return record.purpose == "bundle" && root.root_id() == record.root_id();
             });
    });
    if (is_vouched_for) return Done{};
    return usage("no bundle root that this client knows has signed " + file_.string() +
                     ", and it follows no chain of trust bundles yet",
                 "compare the hash with who made the bundle; then `quorate trust init --sha256 " +
                     to_hex(statement::bundle_hash(envelope_.payload)) +
                     " --from DIR` begins with it, where DIR has this file as bundle.json");
  }

  CommandResult<Done> sign_with(const ceremony::EpochRecord& record) {
    QUORATE_TRY(const statement::Statement statement,
                new_statement(record, {statement::Kind::bundle, profile_, usual_life_s,
                                       statement::Bundle{envelope_.payload}}));
    QUORATE_TRY(const Signature signature, cli::sign(client_, record, statement, credentials_));
    note_others(client_.observer(), signature);
    return add(envelope_of(record, statement, signature).signatures.front());
  }

  // A person's own key, where one of those in the home, or --key, is the one that the rule names.
  CommandResult<Done> sign_as(const TrustRoot& root) {
    const Path& home = client_.home().folder();
    std::vector<Path> keys = {home / "requester", home / "approver", home / "admin"};
    if (credentials_.key) keys.insert(keys.begin(), *credentials_.key);
    for (const Path& key : keys) {
      const auto line = home::read_file(key.string() + ".pub", text_limit);
      if (!line) continue;
      const auto known = ssh::read_key(*line);
      if (!known || *known != *root.key) continue;
      QUORATE_TRY(const ssh::Sshsig sshsig,
                  ssh_keygen::sign({std::string(attest_namespace), key,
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
  const Credentials& credentials_;
  const std::string& profile_;
  Path file_;
  Envelope envelope_;
  BundleContents contents_;
  Writer writer_;
};

struct MakingArguments {
  Path file;
  std::optional<Path> output;
  std::string profile;
  Credentials credentials;
  std::optional<Path> to;
  bool is_forced = false;
  bool is_confirmed = false;
};

CommandResult<Exit> finish(Making& making, const HeldTrust& held, const MakingArguments& arguments,
                           const Console& console) {
  const std::string version = std::to_string(making.contents().version);
  const std::string hash = to_hex(statement::bundle_hash(making.envelope().payload));
  if (const CommandResult<Done> signed_now = making.sign(); !signed_now) {
    CommandError out = signed_now.error();
    if (out.next.empty() || out.exit == Exit::too_few) {
      out.next = "`quorate trust sign " + making.file().string() +
                 "` goes on with this bundle; nodes that approved it sign no other of version " +
                 version;
    }
    return tl::unexpected<CommandError>(std::move(out));
  }
  if (const std::optional<std::string> missing = making.missing()) {
    CommandError out{
        Exit::refused, "pending", "the trust bundle " + version + " waits: " + *missing, "", {}};
    out.next = "whoever holds the other roots runs `quorate trust sign " + making.file().string() +
               "` with this file";
    out.file = making.file().string();
    return tl::unexpected<CommandError>(std::move(out));
  }
  QUORATE_TRY(const std::size_t holders, making.publish());
  QUORATE_CHECK(write_copy(held, arguments.to));
  console.result("trust bundle " + version + " holds, and " + std::to_string(holders) +
                     " nodes have it\n  sha256 " + hash +
                     "\nWho follows this chain gets it with `quorate trust update`; others begin "
                     "with\n  quorate trust init --sha256 " +
                     hash + "\n",
                 {{"version", making.contents().version},
                  {"sha256", hash},
                  {"holders", holders},
                  {"written", making.file().string()}});
  return Exit::done;
}

// With the members that they have now: gateways judge by those whether two roots are independent.
CommandResult<std::vector<ceremony::EpochRecord>> roots_for_bundle(Client& client) {
  client.follow_pinned();
  QUORATE_TRY(std::vector<ceremony::EpochRecord> roots, client.roots());
  for (ceremony::EpochRecord& root : roots) {
    if (!root.rsa && client.is_imported(root.root)) root = trust::quorum_of_one(root);
  }
  return roots;
}

CommandResult<Exit> propose(const MakingArguments& arguments, const Common& common,
                            const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(HeldTrust held, HeldTrust::open(client.home()));
  Path target = arguments.output.value_or(Path(arguments.file).replace_extension(".json"));
  QUORATE_CHECK(check_target(target, arguments.is_forced ? Overwrite::yes : Overwrite::no));
  if (held.chain()) QUORATE_CHECK(sync_bundles(client, held));
  QUORATE_TRY(const std::string text, home::read_file(arguments.file, text_limit));
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, roots_for_bundle(client));
  const trust::ReadFile read = [&](const std::string& path) {
    return home::read_file(beside(arguments.file, path), text_limit);
  };
  QUORATE_TRY(Bytes payload, trust::next_bundle(text, arguments.file.string(),
                                                {newest_link(held), known, read, now_s()}));
  QUORATE_TRY(BundleContents contents, statement::parse_bundle(payload));
  Envelope envelope{std::string(statement::bundle_type), std::move(payload), {}};
  QUORATE_CHECK(home::write_envelope(target, envelope));
  Making making(client, held, arguments.credentials, arguments.profile, std::move(target),
                std::move(envelope), std::move(contents), Writer::we);
  return finish(making, held, arguments, console);
}

// Every root with its key, as a draft would have them.
std::string screen_of(const Envelope& envelope, const BundleContents& contents) {
  const TrustChain::Link link{envelope, contents, statement::bundle_hash(envelope.payload)};
  return "Somebody proposes this as version " + std::to_string(contents.version) +
         " of the trust bundle, until " + statement::utc(contents.expires) + ":\n\n" +
         trust::on_screen(link) + "\n";
}

CommandResult<Exit> sign_file(const MakingArguments& arguments, const Common& common,
                              const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(HeldTrust held, HeldTrust::open(client.home()));
  QUORATE_TRY(Envelope envelope, home::read_envelope(arguments.file, attestation::bundle_form));
  QUORATE_TRY(BundleContents contents, statement::parse_bundle(envelope.payload));
  if (held.chain()) QUORATE_CHECK(sync_bundles(client, held));
  if (const TrustChain::Link* const before = newest_link(held)) {
    QUORATE_CHECK(statement::check_follows(contents, before->contents, before->envelope.payload));
  } else if (contents.version != 1) {
    QUORATE_CHECK(check_has_chain(held));
  }
  QUORATE_CHECK(console.confirm({screen_of(envelope, contents), "sign", arguments.is_confirmed}));
  Making making(client, held, arguments.credentials, arguments.profile, arguments.file,
                std::move(envelope), std::move(contents), Writer::somebody);
  return finish(making, held, arguments, console);
}

CommandResult<Exit> show_draft(const Common& common, const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const HeldTrust held, HeldTrust::open(client.home()));
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, roots_for_bundle(client));
  const std::string text = trust::draft(newest_link(held), known, client.roster().quorum);
  console.result(text, {{"draft", text}});
  return Exit::done;
}

void add_making(CLI::App& command, Chosen& chosen, const std::shared_ptr<Common>& common,
                const std::shared_ptr<MakingArguments>& arguments,
                CommandResult<Exit> (*run)(const MakingArguments&, const Common&, const Console&)) {
  add_text(command, {"--profile", "the nodes' profile, where there are several", "NAME"},
           Need::optional, arguments->profile);
  add_credentials(command, arguments->credentials);
  add_copy(command, arguments->to);
  choose(command, chosen, common, [arguments, run](const Common& all, const Console& console) {
    return run(*arguments, all, console);
  });
}

}  // namespace

void add_trust_making(CLI::App& trust, Chosen& chosen) {
  CLI::App& draft_command =
      add_command(trust, "draft", "What the next bundle says, as a file to edit",
                  "  quorate trust draft >trust.toml");
  choose(draft_command, chosen, add_common(draft_command, Nodes::home), show_draft);

  CLI::App& propose_command = add_command(
      trust, "propose", "Make the next bundle of a draft, and have it signed and published",
      "  quorate trust draft >trust.toml\n"
      "  quorate trust propose trust.toml");
  const auto propose_common = add_common(propose_command, Nodes::asked);
  const auto proposed = std::make_shared<MakingArguments>();
  add_path(propose_command, {"-o,--output", "instead of DRAFT.json", "OUT"}, proposed->output);
  add_flag(propose_command, {"--force", "overwrite what is there"}, proposed->is_forced);
  add_path(propose_command, {"DRAFT", "what `quorate trust draft` wrote, edited", "DRAFT"},
           Need::required, proposed->file);
  add_making(propose_command, chosen, propose_common, proposed, propose);

  CLI::App& sign_command = add_command(
      trust, "sign", "Sign a bundle that somebody proposed, with what you have of its roots",
      "  quorate trust sign trust.json");
  const auto sign_common = add_common(sign_command, Nodes::asked);
  const auto to_sign = std::make_shared<MakingArguments>();
  add_path(sign_command, {"FILE", "what `quorate trust propose` wrote", "FILE"}, Need::required,
           to_sign->file);
  add_flag(sign_command, {"--yes", "without asking, for scripts"}, to_sign->is_confirmed);
  add_making(sign_command, chosen, sign_common, to_sign, sign_file);
}

}  // namespace quorate::cli
