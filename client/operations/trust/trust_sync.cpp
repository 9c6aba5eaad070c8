#include "client/operations/trust/trust_sync.h"

#include <algorithm>

#include "client/rpc/holdings.h"
#include "client/rpc/node_connections.h"
#include "crypto/base/hex.h"

namespace quorate::operations {
namespace {

using attestation::Envelope;
using driver::NodeHolding;
using home::HeldTrust;

// How far a chain is searched. A node that invents versions must not keep the client busy forever.
constexpr std::uint64_t most_versions = 4096;

CommandResult<std::vector<NodeHolding>> ask(Client& client, const driver::WantedHolding& wanted) {
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  return driver::ask_what_is_held(*quorum, wanted, client.options().timeout());
}

CommandResult<std::vector<NodeHolding>> ask_for_bundle(Client& client, std::uint64_t version,
                                                       std::uint32_t place = 0) {
  return ask(client, {std::string(statement::bundle_type), {}, version, place});
}

Unexpected<CommandError> split_error(const HeldTrust& held, const Error& error) {
  return rejection("split", error.message,
                   "ask the people who sign the bundles which one is right; the proof is in " +
                       held.folder().folder().string() + "/split-1.json and split-2.json");
}

CommandResult<bool> take_version(Client& client, HeldTrust& held, std::uint64_t version) {
  QUORATE_TRY(const std::vector<NodeHolding> answers, ask_for_bundle(client, version));
  bool is_new = false;
  std::uint32_t most = 1;
  for (const NodeHolding& answer : answers) {
    if (!answer.holding || !answer.holding->envelope) continue;
    QUORATE_TRY(const bool was_new,
                take_bundle(client.observer(), held, answer.node.name, *answer.holding->envelope));
    is_new = is_new || was_new;
    most = std::max(most, answer.holding->count);
  }
  if (most == 1) return is_new;
  // A node holds two bundles with this version. Fetch the other one, to get the proof of the split.
  QUORATE_TRY(const std::vector<NodeHolding> others, ask_for_bundle(client, version, 1));
  for (const NodeHolding& answer : others) {
    if (!answer.holding || !answer.holding->envelope) continue;
    QUORATE_CHECK(
        take_bundle(client.observer(), held, answer.node.name, *answer.holding->envelope));
  }
  return is_new;
}

// People are usually given the hash of the newest bundle, which is version 0 here. Else all are tried.
CommandResult<Done> find_first(Client& client, HeldTrust& held) {
  for (std::uint64_t version = 0; version <= most_versions; ++version) {
    QUORATE_CHECK(take_version(client, held, version));
    if (!held.chain()->links().empty()) return Done{};
    QUORATE_TRY(const std::vector<NodeHolding> answers, ask_for_bundle(client, version + 1));
    const bool is_there = std::ranges::any_of(answers, [](const NodeHolding& answer) {
      return answer.holding && answer.holding->envelope;
    });
    if (!is_there) break;
  }
  return rejection("unknown_bundle",
                   "no node has the trust bundle " + to_hex(held.chain()->first()),
                   "check the hash with the person who gave it to you; `--from DIR` reads a trust "
                   "folder instead of asking the nodes");
}

void note_refusal(const Client& client, const driver::NodeTaken& answer, const std::string& what) {
  const Error& error = answer.newest.error();
  // `quorate status` reports nodes that are down, and the next sync sends them what they missed.
  if (error.code == Code::unreachable || error.code == Code::timed_out) return;
  client.observer().warn(answer.node.name + " did not take " + what + ": " + error.message);
}

// A home's chain begins with the bundle that it was first given, and a node needs all after its
// `newest`. These are the ones between, each proved by the hash in the next. Empty if one is missing.
CommandResult<std::vector<Envelope>> bundles_between(Client& client, std::uint64_t newest,
                                                     statement::BundleContents next) {
  std::vector<Envelope> found;
  while (next.version > 1 && next.version - 1 > newest) {
    QUORATE_TRY(const std::vector<NodeHolding> answers, ask_for_bundle(client, next.version - 1));
    const auto answer = std::ranges::find_if(answers, [&](const NodeHolding& one) {
      return one.holding && one.holding->envelope &&
             statement::bundle_hash(one.holding->envelope->payload) == next.prev;
    });
    if (answer == answers.end()) return std::vector<Envelope>();
    found.insert(found.begin(), *answer->holding->envelope);
    QUORATE_TRY(next, statement::parse_bundle(found.front().payload));
  }
  return found;
}

CommandResult<Done> bring_bundles(Client& client, const HeldTrust& held) {
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  QUORATE_TRY(const std::vector<NodeHolding> answers, ask_for_bundle(client, 0));
  const std::vector<attestation::TrustChain::Link>& links = held.chain()->links();
  for (const NodeHolding& answer : answers) {
    if (!answer.holding) continue;
    const auto bring = [&](const Envelope& bundle) {
      return driver::publish(*quorum, {answer.node}, bundle, client.options().timeout()).front();
    };
    QUORATE_TRY(const std::vector<Envelope> earlier,
                bundles_between(client, answer.holding->newest, links.front().contents));
    bool knows_no_root = false;
    for (const Envelope& bundle : earlier) {
      const driver::NodeTaken taken = bring(bundle);
      if (taken.newest) continue;
      // Otherwise its operator may have trusted a later one by its hash.
      knows_no_root = taken.newest.error().code == Code::unknown_root;
      if (knows_no_root) note_refusal(client, taken, "the first trust bundle");
      break;
    }
    if (knows_no_root) continue;
    for (const attestation::TrustChain::Link& link : links) {
      if (link.contents.version <= answer.holding->newest) continue;
      const driver::NodeTaken taken = bring(link.envelope);
      if (taken.newest) continue;
      note_refusal(client, taken,
                   "version " + std::to_string(link.contents.version) + " of the trust bundle");
      break;
    }
  }
  return Done{};
}

}  // namespace

CommandResult<HeldTrust> open_held(const ClientOptions& options) {
  QUORATE_TRY(const home::Home home,
              home::Home::locate(options.home, home::Environment::of_process()));
  QUORATE_TRY(HeldTrust held, HeldTrust::open(home));
  return held;
}

CommandResult<Done> check_has_chain(const HeldTrust& held) {
  if (held.chain()) return Done{};
  return usage(
      "this client follows no chain of trust bundles yet",
      "run `quorate trust init --sha256 …` with a bundle's hash from somebody you trust; or make a "
      "quorum's first bundle with `quorate trust draft` and `quorate trust propose`");
}

CommandResult<bool> take_bundle(const Observer& observer, HeldTrust& held, const std::string& from,
                                const Envelope& envelope) {
  const bool had_begun = held.newest_bundle() != nullptr;
  const auto taken = held.take_bundle(envelope);
  if (taken) return *taken == HeldTrust::Taken::taken;
  const Error& error = taken.error();
  if (error.code == Code::equivocation) return split_error(held, error);
  if (error.code == Code::io) return Unexpected<Error>(error);
  if (had_begun) {
    observer.warn(from + " has a trust bundle that is not valid: " + error.message);
  }
  return false;
}

CommandResult<Done> sync_bundles(Client& client, HeldTrust& held) {
  QUORATE_CHECK(check_has_chain(held));
  if (held.chain()->links().empty()) QUORATE_CHECK(find_first(client, held));
  // Ask for our newest version again: a different bundle with that version would be a split.
  std::uint64_t version = held.chain()->links().back().contents.version;
  QUORATE_CHECK(take_version(client, held, version));
  for (std::uint64_t seen = 0; seen < most_versions; ++seen) {
    QUORATE_TRY(const bool is_new, take_version(client, held, ++version));
    if (!is_new) break;
  }
  return bring_bundles(client, held);
}

CommandResult<const statement::TrustRoot*> follow_bundle(HeldTrust& held) {
  QUORATE_CHECK(check_has_chain(held));
  const auto trusted = held.chain()->trusted(now_s());
  if (!trusted) {
    const Error& error = trusted.error();
    if (error.code == Code::equivocation) return split_error(held, error);
    if (error.code != Code::expired) return rejection(std::string(name(error.code)), error.message);
    return rejection(
        "bundle_expired", error.message,
        "`quorate trust update` fetches the next bundle; if there is none, the people "
        "who sign bundles make it with `quorate trust renew` or `quorate trust propose`");
  }
  const statement::BundleContents& bundle = (*trusted)->contents;
  const statement::TrustRoot* const root = bundle.find(bundle.revocation_root);
  QUORATE_CHECK(held.follow(*root, bundle.revocation_list));
  return root;
}

CommandResult<Done> check_enough_answered(const Client& client, HomeLists& lists,
                                          const statement::RootId& root_id) {
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, client.roots());
  const auto root = std::ranges::find(roots, root_id, &ceremony::EpochRecord::root_id);
  const std::size_t asked = lists.nodes().all().size();
  const std::size_t needed =
      std::min<std::size_t>(asked, root == roots.end() ? 1 : root->members.threshold);
  std::vector<NodeOutcome> silent;
  for (const nodes::Node& node : lists.nodes().all()) {
    const revocation::Shown& shown = lists.exchange().shown(node, root_id);
    if (shown.problem && shown.newest.empty() && shown.problem->code != Code::unknown_root)
      silent.push_back({node.name, std::string(name(shown.problem->code)), shown.problem->message});
  }
  if (asked - silent.size() >= needed) return lists.check_has_newest();
  auto few = command_error(
      {Code::too_few_nodes, "too few nodes say which revocation list is the newest: " +
                                std::to_string(asked - silent.size()) + " of the " +
                                std::to_string(needed) + " that are needed"});
  few.value().nodes = std::move(silent);
  return few;
}

CommandResult<std::size_t> publish_to_nodes(Client& client, const Envelope& envelope) {
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  std::vector<home::RosterNode> nodes;
  for (const auto& link : quorum->links()) nodes.push_back(link->node());
  std::size_t holders = 0;
  for (const driver::NodeTaken& answer :
       driver::publish(*quorum, nodes, envelope, client.options().timeout())) {
    if (answer.newest) {
      ++holders;
    } else {
      note_refusal(client, answer, "it");
    }
  }
  return holders;
}

CommandResult<Done> write_copy(const HeldTrust& held, const std::optional<Path>& to) {
  if (!to) return Done{};
  const home::TrustFolder target(*to);
  if (held.chain()) {
    for (const attestation::TrustChain::Link& link : held.chain()->links()) {
      QUORATE_CHECK(target.write_bundle(link.contents.version, link.envelope));
    }
  }
  QUORATE_TRY(const std::optional<Envelope> list, held.folder().revocation_list());
  if (list) {
    QUORATE_CHECK(target.copy_batches(held.folder(), *list));
    QUORATE_CHECK(target.write_list(*list));
    target.drop_unnamed_batches();
  }
  std::error_code failed;
  if (!std::filesystem::exists(held.folder().krl(), failed)) return Done{};
  constexpr std::size_t file_limit = std::size_t{4} * 1024 * 1024;
  QUORATE_TRY(const std::string krl, home::read_file(held.folder().krl(), file_limit));
  QUORATE_TRY(const std::string signature,
              home::read_file(held.folder().krl_signature(), file_limit));
  QUORATE_CHECK(target.write_krl(krl, signature));
  return Done{};
}

Envelope envelope_of(const ceremony::EpochRecord& record, const statement::Statement& statement,
                     const Signature& signature) {
  Envelope envelope;
  if (const auto* list = std::get_if<statement::RevocationList>(&statement.body)) {
    envelope.payload_type = statement::revocation_type;
    envelope.payload = list->payload;
  } else {
    envelope.payload_type = statement::bundle_type;
    envelope.payload = std::get<statement::Bundle>(statement.body).payload;
  }
  envelope.signatures.push_back({to_hex(record.root_id()), signature.bytes});
  return envelope;
}

}  // namespace quorate::operations
