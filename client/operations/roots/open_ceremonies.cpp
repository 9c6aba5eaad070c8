#include "client/operations/roots/open_ceremonies.h"

#include <algorithm>
#include <array>

#include "client/home/proposals.h"
#include "client/rpc/node_connections.h"
#include "proto/encoding/protocol.h"
#include "proto/statement/statement.h"

namespace quorate::operations {
namespace {

std::string accept_command(const Client& client) {
  return client.followed_root() ? "quorate approve --all"
                                : "quorate-node accept DIR --all --key KEY";
}

bool may_pass(Code code) {
  constexpr std::array passing = {Code::operator_missing, Code::busy, Code::unreachable,
                                  Code::timed_out, Code::custody_unavailable};
  return std::ranges::count(passing, code) > 0;
}

bool is_over(const OpenCeremony& opening) {
  constexpr std::array for_good = {Code::ceremony_ended, Code::epoch_used, Code::base_differs,
                                   Code::rolled_back};
  return opening.failure &&
         std::ranges::any_of(for_good, [&](Code code) { return opening.failure->code == code; });
}

void request_open(Client& client, const QuorumSnapshot& snapshot, const Signers& signers,
                  OpenCeremony& opening) {
  if (!opening.proposal.needs_operators() && !client.followed_root()) return;
  Identities nodes = identities_of(opening.proposal.target);
  for (const ed25519::Point& node : identities_of(opening.proposal.base)) {
    if (opening.proposal.target.find(node) == nullptr && snapshot.of(node) != nullptr)
      nodes.push_back(node);
  }
  const auto answers = call_step(client, nodes, signers.endorsements.at(id(opening.proposal)));
  if (answers) return evaluate_openings(*answers, opening);
  opening.failure = answers.error();
}

CommandResult<Done> sign_and_send(Client& client, const QuorumSnapshot& snapshot, Signers& signers,
                                  std::vector<ceremony::call::Open> calls,
                                  const std::vector<OpenCeremony*>& ceremonies) {
  // The administrator's key may also be an operator's, so this can be a node's consent.
  for (const OpenCeremony* opening : ceremonies) {
    if (!opening->proposal.needs_operators()) continue;
    QUORATE_TRY(const ceremony::Shown summary,
                ceremony::show(encode(opening->proposal), {}, known_names(client)));
    client.observer().note(summary.text);
  }
  QUORATE_CHECK(sign_proposals(client, signers, std::move(calls)));
  const home::Proposals proposals(client.home());
  for (const OpenCeremony* opening : ceremonies)
    QUORATE_CHECK(proposals.keep(id(opening->proposal), encode(opening->proposal)));
  for (OpenCeremony* opening : ceremonies) request_open(client, snapshot, signers, *opening);
  return Done{};
}

// `the operators of alpha and bravo to accept tls`; empty if nothing waits.
std::string awaited_consent(const home::Roster& roster, const std::vector<OpenCeremony>& opened) {
  std::set<std::string> nodes;
  std::vector<std::string> roots;
  for (const OpenCeremony& opening : opened) {
    if (!opening.waits()) continue;
    roots.push_back(opening.proposal.root);
    for (const ed25519::Point& node : opening.waits_for) nodes.insert(node_name(roster, node));
  }
  if (roots.empty()) return {};
  return (nodes.size() == 1 ? "the operator of " : "the operators of ") +
         enumerated(std::vector(nodes.begin(), nodes.end()), " and ") + " to accept " +
         enumerated(roots, " and ");
}

void announce_waiting(const Client& client, const std::vector<OpenCeremony>& opened,
                      const std::string& awaited) {
  std::string text = "waiting for " + awaited + ". Each runs" +
                     (client.followed_root() ? "" : ", on the node's machine") + ":\n  " +
                     accept_command(client) + "\nThey should see these ceremonies:";
  for (const OpenCeremony& opening : opened) {
    if (!opening.waits()) continue;
    text += "\n  " + ceremony::short_id(id(opening.proposal)) + "  " + opening.proposal.root;
    if (opening.proposal.has_rsa_dealer())
      text +=
          ", dealer " + ceremony::in_groups(opening.proposal.base.members.front().identity.bytes());
  }
  client.observer().note(text);
}

void give_up_waiting(const Client& client, std::vector<OpenCeremony>& opened) {
  CommandError reason{Exit::refused, Code::operator_missing,
                      "still waiting for " + awaited_consent(client.roster(), opened), ""};
  std::uint64_t ends = UINT64_MAX;
  for (const OpenCeremony& opening : opened) {
    if (!opening.waits()) continue;
    ends = std::min(ends, opening.proposal.not_after);
    for (const NodeOutcome& node : opening.reasons) {
      if (std::ranges::count(reason.nodes, node.node, &NodeOutcome::node) == 0)
        reason.nodes.push_back(node);
    }
  }
  if (reason.nodes.empty()) return;
  reason.next = "each operator runs `" + accept_command(client) +
                "`; then run the same command again, before " + ceremony::format_minute(ends) +
                ". With --wait it keeps waiting for them";
  if (std::ranges::count(reason.nodes, reason.code, &NodeOutcome::code) == 0) {
    reason = {Exit::too_few, Code::too_few_nodes, "some nodes can't take part at the moment",
              "run the same command again when they can", reason.nodes};
  }
  for (OpenCeremony& opening : opened) {
    if (opening.waits()) opening.failure = reason;
  }
}

}  // namespace

void evaluate_openings(const std::vector<StepAnswer>& answers, OpenCeremony& ceremony) {
  const ceremony::Proposal& proposal = ceremony.proposal;
  ceremony.waits_for.clear();
  ceremony.reasons.clear();
  const auto wait_for = [&](const StepAnswer& answer) {
    const Error& error = *answer.refusal;
    ceremony.waits_for.push_back(*answer.identity);
    ceremony.reasons.push_back({answer.node, error.code,
                                error.code == Code::operator_missing
                                    ? "its operator has not accepted yet"
                                    : error.message});
  };
  std::vector<StepAnswer> refusing;
  std::vector<StepAnswer> leaving;  // that could deal, and don't yet
  std::size_t dealers = 0;
  for (const StepAnswer& answer : answers) {
    QUORATE_INVARIANT(answer.identity.has_value());
    const ed25519::Point& node = *answer.identity;
    const bool deals =
        proposal.base.find(node) != nullptr && !ceremony.without_share.contains(node);
    const bool receives = proposal.target.find(node) != nullptr;
    const bool is_final =
        answer.refusal && (!may_pass(answer.refusal->code) ||
                           reasons::has(answer.refusal->message, reasons::no_operator));
    if (deals && (receives || !answer.refusal)) ++dealers;
    if (!answer.refusal) continue;
    if (!receives) {
      if (deals && !is_final) leaving.push_back(answer);
    } else if (is_final) {
      refusing.push_back(answer);
    } else {
      wait_for(answer);
    }
  }
  if (proposal.kind == ceremony::Kind::reshare && dealers < proposal.base.threshold)
    std::ranges::for_each(leaving, wait_for);
  ceremony.failure =
      refusals_of(refusing, "not every member accepted the proposal for " + proposal.root);
  if (!ceremony.failure) return;
  ceremony.failure->next =
      is_over(ceremony) ? "this ceremony can't continue: run the command again to propose a new one"
                        : "when their operators have corrected that, run the same command again";
}

CommandResult<std::vector<OpenCeremony>> open_ceremonies(Client& client,
                                                         const QuorumSnapshot& snapshot,
                                                         const std::vector<CeremonyParams>& plans,
                                                         Signers& signers) {
  std::vector<OpenCeremony> opened;
  opened.reserve(plans.size());
  std::vector<OpenCeremony*> to_send;
  std::vector<ceremony::call::Open> calls;
  for (const CeremonyParams& plan : plans) {
    QUORATE_TRY(Unfinished to_lead, ceremony_to_lead(client, snapshot, plan));
    calls.push_back({encode(to_lead.proposal), std::move(to_lead.administrators)});
    opened.push_back({std::move(to_lead.proposal), plan.without_share});
    to_send.push_back(&opened.back());
  }
  QUORATE_CHECK(sign_and_send(client, snapshot, signers, std::exchange(calls, {}),
                              std::exchange(to_send, {})));
  const home::Proposals proposals(client.home());
  for (std::size_t i = 0; i < plans.size(); ++i) {
    if (!is_over(opened[i]) || opened[i].proposal == plans[i].proposal) continue;
    client.observer().warn("proposing a new ceremony for " + plans[i].proposal.root +
                           ", because the previous one has ended");
    proposals.forget(id(opened[i].proposal));
    opened[i] = {plans[i].proposal, plans[i].without_share};
    calls.push_back({encode(plans[i].proposal), {}});
    to_send.push_back(&opened[i]);
  }
  QUORATE_CHECK(sign_and_send(client, snapshot, signers, std::move(calls), to_send));

  std::vector<std::string> files;
  for (const OpenCeremony& opening : opened)
    files.push_back(proposals.path(id(opening.proposal)).string());
  for (OpenCeremony& opening : opened) {
    if (!opening.failure || opening.failure->code != Code::administrators_missing) continue;
    opening.failure->file = proposals.path(id(opening.proposal)).string();
    opening.failure->next = administrators_advice(ceremony::proposal_namespace, joined(files, " "));
  }
  return opened;
}

void wait_for_operators(Client& client, const QuorumSnapshot& snapshot, const Signers& signers,
                        std::vector<OpenCeremony>& opened, WaitPolicy wait_policy,
                        const std::function<CommandResult<Done>(std::size_t)>& lead) {
  const std::uint64_t began_ms = rpc::NodeConnections::now_ms();
  std::string announced;
  for (;;) {
    const std::uint64_t waited_ms = rpc::NodeConnections::now_ms() - began_ms;
    const bool is_last = wait_policy == WaitPolicy::timeout
                             ? rpc::Milliseconds(waited_ms) >= client.options().timeout()
                             : std::ranges::none_of(opened, [](const OpenCeremony& opening) {
                                 return opening.waits() && now_s() < opening.proposal.not_after;
                               });
    bool are_held_back = false;
    for (std::size_t i = 0; i < opened.size(); ++i) {
      OpenCeremony& opening = opened[i];
      if (opening.waits() && fits_purpose(statement::Kind::revocation, opening.proposal.purpose) &&
          !is_last)
        are_held_back = true;
      if (opening.is_led || opening.failure || opening.waits() || are_held_back) continue;
      opening.is_led = true;
      if (CommandResult<Done> done = lead(i); !done) opening.failure = std::move(done).error();
    }
    const std::string awaited = awaited_consent(client.roster(), opened);
    if (awaited.empty()) return;
    if (announced.empty()) announce_waiting(client, opened, awaited);
    if (!announced.empty() && announced != awaited)
      client.observer().note("waiting for " + awaited);
    announced = awaited;
    const auto quorum = client.quorum();
    if (is_last || !quorum) return give_up_waiting(client, opened);
    (*quorum)->run_for(rpc::Milliseconds(waited_ms < 120'000 ? 500 : 5000));
    for (OpenCeremony& opening : opened) {
      if (opening.waits()) request_open(client, snapshot, signers, opening);
    }
  }
}

CommandResult<Signers> await_consent(Client& client, const QuorumSnapshot& snapshot,
                                     const CeremonyParams& plan, Signers signers) {
  signers.waits_for_operators = false;
  QUORATE_TRY(std::vector<OpenCeremony> opened, open_ceremonies(client, snapshot, {plan}, signers));
  wait_for_operators(client, snapshot, signers, opened, WaitPolicy::until_expired,
                     [](std::size_t) -> CommandResult<Done> { return Done{}; });
  if (auto failure = failure_of(client, opened)) return Unexpected(*std::move(failure));
  return signers;
}

std::optional<CommandError> failure_of(const Client& client,
                                       const std::vector<OpenCeremony>& opened) {
  std::vector<CommandError> all;
  for (const OpenCeremony& opening : opened) {
    const auto is_alike = [&](const CommandError& other) {
      return other.code == opening.failure->code && other.next == opening.failure->next;
    };
    if (opening.failure && std::ranges::none_of(all, is_alike)) all.push_back(*opening.failure);
  }
  if (all.empty()) return std::nullopt;
  std::stable_partition(all.begin(), all.end(), [](const CommandError& error) {
    return error.code != Code::operator_missing;
  });
  for (std::size_t i = 1; i < all.size(); ++i) client.observer().explain(all[i]);
  return all.front();
}

}  // namespace quorate::operations
