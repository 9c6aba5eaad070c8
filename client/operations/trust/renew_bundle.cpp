#include "client/operations/trust/renew_bundle.h"

#include <algorithm>

#include "client/operations/trust/trust_sync.h"
#include "client/rpc/holdings.h"
#include "client/rpc/node_connections.h"
#include "platform/text/joined.h"
#include "proto/statement/dsse.h"

namespace quorate::operations {
namespace {

using ceremony::EpochRecord;

bool is_signed_by_own_root(const attestation::Envelope& envelope,
                           const statement::BundleContents& contents,
                           const std::vector<EpochRecord>& known) {
  const Bytes message = statement::pae(statement::bundle_type, envelope.payload);
  for (const statement::TrustRoot& root : contents.roots) {
    const auto is_it = [&](const EpochRecord& record) {
      return record.purpose == "bundle" && root.root_id() == record.root_id();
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
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  QUORATE_TRY(const std::vector<EpochRecord> known, client.roots());
  std::optional<statement::Hash> found;
  std::uint64_t newest = 0;
  std::set<ed25519::Point> holders;
  std::vector<std::string> names;
  for (const auto& [node, holding] : driver::ask_what_is_held(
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
  const std::string what = joined(names) + (names.size() == 1 ? " holds" : " hold") +
                           " a trust bundle that no root of this quorum has signed";
  if (!client.roster().is_majority(holders) && !could_sign_bundles(holders, known)) {
    client.observer().warn("warning: " + what);
    return found;
  }
  return usage(what,
               "get its hash from somebody who follows it, and run `quorate trust init --sha256 "
               "HASH`");
}

CommandResult<std::string> renewal_draft(Client& client, const RenewBundleParams& params,
                                         const statement::BundleContents* before) {
  QUORATE_TRY(std::string text, draft_bundle(client));
  if (params.life_s || before != nullptr) {
    const std::uint64_t life_s = params.life_s ? *params.life_s : before->expires - before->issued;
    const std::size_t line = text.find("\nlife = ");
    QUORATE_INVARIANT(line != std::string::npos);
    text.replace(line, text.find('\n', line + 1) - line,
                 "\nlife = \"" + std::to_string(life_s) + "s\"");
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
    const record::Verdict* const verdict = node.verdict ? node.verdict->decided() : nullptr;
    return node.code == "silent" ||
           (verdict != nullptr && verdict->decision == record::Decision::approve);
  };
  return error.code == "refused" && std::ranges::none_of(error.nodes, may_have_approved);
}

// None unless an earlier run has left a bundle there that can still be signed.
std::optional<statement::BundleContents> attempted_bundle(const Path& file) {
  const auto envelope = home::read_envelope(file, attestation::bundle_form);
  if (!envelope) return std::nullopt;
  auto contents = statement::parse_bundle(envelope->payload);
  if (!contents || contents->expires <= now_s()) return std::nullopt;
  return *std::move(contents);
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
  const BundleParams asked{is_resumed ? file : draft, params.profile, params.credentials,
                           params.to};
  CommandResult<PublishedBundle> made = is_resumed
                                            ? resume_bundle(client, asked)
                                            : propose_bundle(client, asked, file, Overwrite::yes);
  std::error_code ignored;  // what stays behind is replaced, or is of an earlier version
  std::filesystem::remove(draft, ignored);
  if (made) made->file = home::TrustFolder(client.home().trust()).bundle(made->version);
  if (made || (!is_resumed && is_refused_by_all(made.error()))) {
    std::filesystem::remove(file, ignored);
    if (!made && made.error().next.find(file.string()) != std::string::npos)
      made.error().next =
          "have `quorate trust renew` run by somebody whom the nodes' policies allow";
  }
  return made;
}

}  // namespace

bool could_sign_bundles(const std::set<ed25519::Point>& nodes,
                        const std::vector<EpochRecord>& roots) {
  const auto is_among = [&](const ceremony::Member& one) { return nodes.contains(one.identity); };
  return std::ranges::any_of(roots, [&](const EpochRecord& root) {
    return root.purpose == "bundle" &&
           std::ranges::count_if(root.members.members, is_among) >= root.members.threshold;
  });
}

bool has_former_members(const statement::BundleContents& bundle,
                        const std::vector<EpochRecord>& roots) {
  const auto is_outdated = [&](const statement::TrustRoot& named) {
    const auto record = std::ranges::find_if(
        roots, [&](const EpochRecord& one) { return named.root_id() == one.root_id(); });
    // An imported root stands there as a quorum of one, whoever its members are.
    if (record == roots.end() || named.threshold <= 1) return false;
    const ceremony::Side& now = record->members;
    return named.threshold != now.threshold || named.members.size() != now.members.size() ||
           std::ranges::any_of(named.members,
                               [&](const auto& member) { return now.find(member) == nullptr; });
  };
  return std::ranges::any_of(bundle.roots, is_outdated);
}

CommandResult<bool> follow_own_bundles(Client& client) {
  QUORATE_TRY(home::HeldTrust held, home::HeldTrust::open(client.home()));
  if (!held.chain()) {
    QUORATE_TRY(const std::optional<statement::Hash> first, find_own_bundle(client));
    if (!first) return false;
    QUORATE_CHECK(held.begin(*first));
  }
  // A run that was killed may have noted the first bundle's hash, and not yet have stored it.
  const Path first_attempt = client.home().folder() / "ceremonies" / "next-bundle-1.json";
  if (held.newest_bundle() == nullptr && home::is_there(first_attempt)) {
    const auto envelope = home::read_envelope(first_attempt, attestation::bundle_form);
    if (envelope) (void)held.take_bundle(*envelope);
  }
  QUORATE_CHECK(sync_bundles(client, held));
  return true;
}

CommandResult<std::optional<PublishedBundle>> renew_bundle(Client& client,
                                                           const RenewBundleParams& params) {
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  QUORATE_CHECK(client.learn_roots(
      driver::describe(*quorum, client.options().timeout(), driver::Patience::first_failure)));
  QUORATE_CHECK(follow_own_bundles(client));
  std::optional<PublishedBundle> last;
  for (bool is_resumed = true; is_resumed;) {
    QUORATE_TRY(const home::HeldTrust held, home::HeldTrust::open(client.home()));
    QUORATE_TRY(const std::vector<EpochRecord> roots, client.roots());
    const auto* const link = held.newest_bundle();
    const statement::BundleContents* const before = link == nullptr ? nullptr : &link->contents;
    const auto is_named = [&](const std::string& name) { return before->find(name) != nullptr; };
    const bool is_current = before != nullptr && before->expires > now_s() &&
                            !has_former_members(*before, roots) &&
                            std::ranges::all_of(params.added, is_named);
    if (is_current && params.when == RenewBundleParams::When::outdated) break;
    QUORATE_TRY(last, sign_next_bundle(client, params, before, is_resumed));
    // Where others must sign too, a second bundle would only wait for them again.
    const bool is_as_asked = params.added.empty() && !params.life_s;
    if (is_resumed && is_as_asked && params.when == RenewBundleParams::When::always) break;
  }
  return last;
}

}  // namespace quorate::operations
