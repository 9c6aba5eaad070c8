#include "client/operations/roots/lead_ceremony.h"

#include <algorithm>

#include "client/operations/roots/unfinished_ceremony.h"
#include "client/home/proposals.h"
#include "crypto/base/system_entropy.h"

namespace quorate::cli {

using ceremony_leader::Begin;

namespace {

NodeOutcome problem_with(const ceremony_leader::MemberReport& member) {
  std::string code(ceremony_leader::name(member.conduct));
  if (member.conduct == ceremony_leader::Conduct::refused) {
    const std::optional<Code> known = code_of_number(member.code);
    code = known ? std::string(name(*known)) : "code " + std::to_string(member.code);
  }
  return {member.name, std::move(code), member.reason};
}

CommandError problem_with(const Client& client, const ceremony_leader::Report& report,
                          const CeremonyParams& params, const ceremony::Proposal& proposal) {
  CommandError out = command_error(report.error).value();
  for (const ceremony_leader::MemberReport& member : report.members)
    out.nodes.push_back(problem_with(member));
  const bool is_word_missing = std::ranges::any_of(report.members, [](const auto& member) {
    return member.code == number(Code::administrators_missing);
  });
  const home::Proposals proposals(client.home());
  if (report.is_spoiled) {
    out.next = "this ceremony can't go on; the same command proposes a new one";
  } else if (is_word_missing && params.signers && proposals.keep(id(proposal), encode(proposal))) {
    out.file = proposals.path(id(proposal)).string();
    out.next = administrators_advice(ceremony::proposal_namespace, out.file);
  } else if (report.error.code == Code::operator_missing) {
    out.file = proposals.path(id(proposal)).string();
    out.next = "when they have accepted " + ceremony::short_id(id(proposal)) +
               ", the same command goes on, until " + ceremony::format_minute(proposal.not_after);
  } else if (report.certificate || out.exit == Exit::too_few) {
    out.next =
        std::string(proposal.kind == ceremony::Kind::create ? "creating a root" : "this") +
        " needs every member: when all answer, the same command goes on where this one stopped";
  }
  return out;
}

CommandResult<driver::CeremonyEnd> lead_once(Client& client, const CeremonyParams& params,
                                             const Unfinished& led, Begin begin) {
  const ceremony::Proposal& proposal = led.proposal;
  ceremony_leader::Plan plan{encode(proposal), led.administrators, {}, {}, params.without_share};
  const home::Proposals proposals(client.home());
  if (params.signers && proposal.needs_operators()) {
    QUORATE_TRY(const ceremony::Shown shown,
                ceremony::show(plan.proposal, {}, known_names(client)));
    client.observer().note(shown.text + "  each node's operator agrees with: quorate root accept " +
                           ceremony::short_id(shown.id));
  }
  if (params.signers) {
    QUORATE_TRY(plan.administrators,
                sign_as_administrators(client, *params.signers, ceremony::proposal_namespace,
                                       plan.proposal, led.administrators));
  }
  if (params.signers && proposal.needs_operators()) {
    QUORATE_TRY(plan.operator_word, sign_as_operator(client, *params.signers, id(proposal)));
    QUORATE_CHECK(proposals.keep(id(proposal), plan.proposal));
  }
  const std::string holder = proposal.is_rsa() ? "the dealer" : "the holder";
  for (const ceremony_leader::Party& party : ceremony_leader::parties(proposal)) {
    plan.names.emplace(party.number,
                       party.is_holder ? holder : node_name(client.roster(), party.identity));
  }
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  QUORATE_TRY(ceremony_leader::Leader leader, ceremony_leader::Leader::make(std::move(plan)));
  driver::CeremonyEnd end =
      driver::lead(*quorum, std::move(leader), begin, client.options().timeout(), client.progress(),
                   params.holder);
  const auto* failed = std::get_if<ceremony_leader::Failed>(&end);
  if (failed != nullptr && failed->report.is_spoiled) {
    proposals.forget(id(proposal));
  } else if (failed != nullptr && params.signers && proposal.kind == ceremony::Kind::refresh) {
    (void)proposals.keep(id(proposal), encode(proposal));  // else each attempt might open another
  }
  return end;
}

void warn_of(const Console& console, const ceremony_leader::Finished& finished) {
  std::size_t kept = 0;
  for (const ceremony_leader::MemberReport& remark : finished.remarks) {
    const bool has_cheated = remark.conduct == ceremony_leader::Conduct::guilty;
    console.warn("warning: " + text(remark) +
                 (has_cheated ? "; its deal was left out" : "; it has not given its old share up"));
    if (!has_cheated) ++kept;
  }
  if (kept > 0) {
    console.warn(
        "old shares are worth something only to who has the old threshold of them; a node "
        "that is back"
        " destroys its own at the next `quorate root list`");
  }
}

}  // namespace

CommandResult<ceremony::EpochRecord> lead_ceremony(Client& client, const Survey& survey,
                                                   const CeremonyParams& params) {
  const ceremony::Side& target = params.proposal.target;
  if (params.proposal.needs_operators() && target.members.size() == target.threshold)
    client.observer().note(no_spare_member);
  QUORATE_TRY(const std::optional<Unfinished> unfinished, find_unfinished(client, survey, params));
  Unfinished led = unfinished.value_or(Unfinished{params.proposal});
  QUORATE_TRY(driver::CeremonyEnd end,
              lead_once(client, params, led, unfinished ? Begin::resume : Begin::anew));
  const auto* failed = std::get_if<ceremony_leader::Failed>(&end);
  if (led.proposal != params.proposal && failed != nullptr && failed->report.is_spoiled) {
    client.observer().warn("proposing anew, since the ceremony before is over: " +
                           failed->report.error.message);
    led = {params.proposal};
    QUORATE_TRY(end, lead_once(client, params, led, Begin::anew));
    failed = std::get_if<ceremony_leader::Failed>(&end);
  }
  if (failed != nullptr)
    return tl::unexpected(problem_with(client, failed->report, params, led.proposal));

  const auto& finished = std::get<ceremony_leader::Finished>(end);
  warn_of(console_of(client), finished);
  QUORATE_CHECK(client.known_roots().pin(finished.certificate));
  home::Proposals(client.home()).forget(id(led.proposal));
  return finished.record;
}

CommandResult<ceremony::EpochRecord> create_root(Client& client, const RootParams& params) {
  QUORATE_TRY(const Identities members,
              identities_of(client.roster(), params.members, "--members"));
  SystemEntropy entropy;
  QUORATE_TRY(const ceremony::Proposal proposal,
              ceremony_leader::propose({params.name, params.purpose, params.threshold, members,
                                        ceremony_leader::usual_life_s, params.terms},
                                       now_s(), entropy));
  QUORATE_TRY(const Survey survey, take_survey(client));
  return lead_ceremony(client, survey, {proposal, params.signers});
}

void add_quorum(CLI::App& command, std::uint16_t& threshold, std::vector<std::string>& members) {
  add_number(command, {"--threshold", "how many nodes must sign", "T"}, threshold, {2, 64});
  add_list(command, {"--members", "the nodes, by their roster's names", "A,B,..."}, Need::required,
           members);
}

ceremony::Names known_names(const Client& client) {
  ceremony::Names names;
  for (const home::RosterNode& node : client.roster().nodes)
    names.nodes.emplace(node.identity, node.name);
  if (const auto roots = client.known_roots().list()) {
    for (const ceremony::EpochRecord& record : *roots)
      names.roots.emplace(record.root_id(), record.root);
  }
  return names;
}

}  // namespace quorate::cli
