#include "client/operations/signing/failure.h"

#include <algorithm>
#include <array>

#include "client/home/blames.h"
#include "client/rpc/node_connections.h"
#include "client/rpc/single_calls.h"
#include "crypto/base/hex.h"
#include "crypto/base/refusal_class.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/encoding/protocol.h"

namespace quorate::operations {
namespace {

// It would refuse any request, and has not judged this one.
bool is_out_of_order(const signing::NodeReport& node) {
  constexpr std::array faults = {Code::custody_unavailable, Code::ledger_unavailable,
                                 Code::share_missing, Code::rolled_back, Code::clock_behind};
  return node.status == signing::SignerStatus::refused &&
         std::ranges::any_of(faults, [&](Code fault) { return node.code == number(fault); });
}

// Its release does not know the statement's kind. `unknown_kind` also stands for a root of another
// purpose, so the words decide. Of a kind that it does not know, a node takes only a small
// statement.
bool must_be_upgraded(const signing::NodeReport& node) {
  if (node.status != signing::SignerStatus::refused) return false;
  if (node.code == number(Code::unknown_kind))
    return node.reason.starts_with(reasons::unknown_kind);
  return node.code == number(Code::too_large) &&
         (node.reason.starts_with(reasons::statement_too_large) ||
          node.reason.starts_with(reasons::request_too_large));
}

// Empty unless mending those nodes could be enough.
std::string advice_on_faults(const signing::Report& report) {
  std::string names;
  std::size_t possible = 0;
  for (const signing::NodeReport& node : report.nodes) {
    if (is_out_of_order(node)) names += (names.empty() ? "" : ", ") + node.name;
    if (is_out_of_order(node) || (node.status != signing::SignerStatus::refused &&
                                  node.status != signing::SignerStatus::lied &&
                                  node.status != signing::SignerStatus::not_asked))
      ++possible;
  }
  if (names.empty() || possible < report.threshold) return "";
  return names +
         " can't sign any request now: `quorate status` says what to fix; then run the same "
         "command again";
}

std::string advice_on_refusals(const signing::Report& report) {
  if (std::string advice = advice_on_faults(report); !advice.empty()) return advice;
  std::uint32_t code = 0;
  for (const signing::NodeReport& node : report.nodes) {
    if (node.status == signing::SignerStatus::refused && !is_out_of_order(node) &&
        !must_be_upgraded(node))
      code = node.code;
  }
  if (code == number(Code::expired) || code == number(Code::not_yet)) {
    return "make the request again; if that does not help, compare this machine's clock with those "
           "of the nodes";
  }
  if (code == number(Code::root_retired)) {
    return "the root is retired: tell its operators that you rely on it, or ask which root "
           "replaces it";
  }
  if (code == number(Code::handover_pending)) {
    return "a reshare is not finished: have a client with the role operator run `quorate root "
           "handover` while the former members are up";
  }
  if (code == number(Code::administrator_needed)) {
    return "if that is what you want, add --admin-key with the key of an administrator";
  }
  if (code == number(Code::batch_missing))
    return "`quorate revoke --renew` sends the batch to the nodes";
  if (code == number(Code::epoch_ahead)) {
    return "the root has a newer epoch, which too few nodes of roster.toml confirm: ask the "
           "operators of its new members for their [[node]] entries, and add them there";
  }
  if (code == number(Code::life)) {
    return "make the request again with a shorter --life";
  }
  if (code == number(Code::revoked)) {
    return "`quorate revoke --list` shows who and what is revoked; nothing is signed for them";
  }
  if (refusal_class(code) == RefusalClass::form) {
    return "the request itself is wrong: `quorate request show` lists its fields";
  }
  if (code == number(Code::token_expired)) return "get a new ID token from the identity provider";
  if (code == number(Code::provider_unavailable)) {
    return "try again when the nodes can reach the identity provider; their logs say what is wrong";
  }
  if (code >= number(Code::token_invalid) && code <= number(Code::token_key_unknown)) {
    return "the nodes' reasons say what is wrong with the ID token: get another one, or ask their "
           "operators to change the [[issuer]] in the policy";
  }
  if (refusal_class(code) == RefusalClass::identity) {
    return "the nodes do not accept these credentials: name another key with --key, or ask their "
           "operators to admit the card that `quorate join NAME` prints";
  }
  if (code == number(Code::rate_limited)) return "try again later";
  if (refusal_class(code) == RefusalClass::policy) {
    return "ask for what the nodes allow, or ask their operators to change the profile in "
           "the policy";
  }
  return "`quorate status` shows which nodes answer, and what is wrong";
}

bool misses_approvals(const signing::NodeReport& node) {
  return node.status == signing::SignerStatus::refused &&
         node.code == number(Code::approval_missing);
}

CommandError error_of(const signing::Report& report) {
  if (report.outcome == signing::Outcome::refused)
    return {Exit::refused, CommandCode::refused, report.summary(), advice_on_refusals(report)};
  return {Exit::too_few, Code::too_few_nodes, report.summary(),
          "start the nodes that are missing, or ask their operators; `quorate status` shows them"};
}

// In the place of other advice if nothing else stands in the way, else in front of it.
void advise_upgrade(const signing::Report& report, CommandError& error) {
  std::vector<std::string> names;
  bool is_enough = true;
  for (const signing::NodeReport& node : report.nodes) {
    if (must_be_upgraded(node)) {
      names.push_back(node.name);
    } else if (node.status != signing::SignerStatus::answered) {
      is_enough = false;
    }
  }
  if (names.empty()) return;
  error.next = joined(names) +
               " must be upgraded: this request is of a kind that only newer nodes sign" +
               (is_enough ? "" : "; also, " + error.next);
}

bool is_anybody_not_pinned(const rpc::NodeConnections& quorum) {
  return std::ranges::any_of(quorum.links(), [](const auto& link) {
    return link->problem() && link->problem()->code == Code::not_pinned && !link->rejection();
  });
}

constexpr std::chrono::seconds certificate_timeout(2);

std::vector<rpc::Link*> links_of(rpc::NodeConnections& quorum, const ceremony::EpochRecord& record,
                                 const std::set<frost::Identifier>& members) {
  std::vector<rpc::Link*> links;
  for (const ceremony::Member& member : record.members.members) {
    rpc::Link* const link = quorum.find(member.identity);
    if (link != nullptr && members.contains(member.index)) links.push_back(link);
  }
  return links;
}

std::optional<ceremony::SignedTranscript> certificate_of(
    Client& client, const ceremony::EpochRecord& record,
    const std::set<frost::Identifier>& honest) {
  Result<ceremony::SignedTranscript> stored = client.known_roots().certificate(record);
  if (stored) return *std::move(stored);
  const CommandResult<rpc::NodeConnections*> quorum = client.quorum();
  if (!quorum) return std::nullopt;
  Result<ceremony::SignedTranscript> fetched = rpc::fetch_certificate(
      **quorum, links_of(**quorum, record, honest), record, certificate_timeout);
  if (!fetched) return std::nullopt;
  // Kept for the next time; the evidence does not need that.
  if (const auto pinned = client.known_roots().pin(*fetched); !pinned) {
    client.observer().warn(pinned.error().message);
  }
  return *std::move(fetched);
}

}  // namespace

NodeOutcome node_outcome(const signing::NodeReport& node) {
  NodeCode code =
      node.status == signing::SignerStatus::refused ? refusal_code(node.code) : node.status;
  const std::string reason =
      node.reason + (must_be_upgraded(node) ? "; " + node.name + " must be upgraded for this" : "");
  NodeOutcome outcome{node.name, std::move(code), reason, node.verdict};
  if (outcome.code == Code::life)
    outcome.max_lifetime_s = reasons::max_lifetime_s_in(node.reason).value_or(0);
  return outcome;
}

bool is_short_of_approvals(const signing::Report& report) {
  const auto against = std::ranges::count_if(report.nodes, [](const auto& node) {
    return (node.status == signing::SignerStatus::refused && !misses_approvals(node)) ||
           node.status == signing::SignerStatus::lied;
  });
  return std::ranges::any_of(report.nodes, misses_approvals) &&
         std::ssize(report.nodes) - against >= report.threshold;
}

CommandError explain_failure(const Client& client, const ceremony::EpochRecord& record,
                             const rpc::NodeConnections& quorum, const signing::Report& report) {
  CommandError out = error_of(report);
  advise_upgrade(report, out);
  for (const signing::NodeReport& node : report.nodes) {
    out.nodes.push_back(node_outcome(node));
    // The coordinator knows the names of only those nodes that it may ask.
    const ceremony::Member* const member = record.members.find(node.node);
    if (node.status == signing::SignerStatus::not_asked && member != nullptr)
      out.nodes.back().node = node_name(client.roster(), member->identity);
  }
  const auto is_missing = [](const signing::NodeReport& node) {
    return node.status != signing::SignerStatus::answered &&
           node.status != signing::SignerStatus::refused &&
           !reasons::has(node.reason, reasons::unknown_client);
  };
  if (out.exit == Exit::too_few && std::ranges::none_of(report.nodes, is_missing))
    out.next = advice_on_refusals(report);
  std::string unlisted;
  for (const ceremony::Member& member : record.members.members) {
    if (client.roster().find(member.identity) != nullptr) continue;
    unlisted += (unlisted.empty() ? "" : ", ") + to_hex(member.identity.bytes());
  }
  if (!unlisted.empty()) {
    out.next = (out.exit == Exit::too_few ? "" : out.next + "; also, ") +
               "the root has members that " + display(client.home().roster()) +
               " lacks: ask their operators for the [[node]] entries with the identities " +
               unlisted + ", and add them";
  }
  if (is_anybody_not_pinned(quorum)) {
    out.next =
        "the identity keys do not match: compare the node's key in roster.toml with its card";
  }
  return out;
}

std::set<frost::Identifier> blamed_members(const Client& client,
                                           const ceremony::EpochRecord& record) {
  std::set<frost::Identifier> members;
  const auto liars = home::Blames(client.home()).liars();
  if (!liars) {
    client.observer().warn(liars.error().message);
    return members;
  }
  for (const ceremony::Member& member : record.members.members) {
    if (liars->contains(member.identity)) members.insert(member.index);
  }
  return members;
}

std::map<std::string, Path> keep_evidence(Client& client, const ceremony::EpochRecord& record,
                                          const std::vector<signing::NodeReport>& nodes,
                                          const std::set<frost::Identifier>& honest,
                                          std::optional<ceremony::SignedTranscript> transcript) {
  std::map<std::string, Path> files;
  for (const signing::NodeReport& node : nodes) {
    if (!node.evidence) continue;
    if (!transcript) transcript = certificate_of(client, record, honest);
    ceremony::WrongPartial evidence = *node.evidence;
    evidence.certificate = transcript;
    const Result<Path> saved_path = home::Blames(client.home()).keep(evidence);
    if (!saved_path) {
      client.observer().warn(
          "the proof that " + node.name +
          " sent a wrong partial signature could not be saved: " + saved_path.error().message);
    } else if (!saved_path->empty()) {
      files.emplace(node.name, *saved_path);
    }
  }
  return files;
}

CommandResult<BlameFiles> blame_files(const Client& client) {
  QUORATE_TRY(const std::vector<home::Blame> blames, home::Blames(client.home()).list());
  BlameFiles files;
  for (const home::Blame& blame : blames) {
    files[node_name(client.roster(), blame.liar)].push_back(blame.file);
  }
  return files;
}

}  // namespace quorate::operations
