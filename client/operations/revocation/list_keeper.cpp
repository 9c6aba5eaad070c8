#include "client/operations/revocation/list_keeper.h"

#include <algorithm>

#include "client/operations/signing/artifact.h"
#include "client/operations/trust/trust_sync.h"
#include "crypto/base/printable.h"
#include "platform/text/joined.h"
#include "proto/io/ssh_keygen.h"
#include "proto/statement/approval.h"
#include "proto/statement/x509.h"

namespace quorate::operations {
namespace {

using revocation::Outcome;

CommandResult<Signature> sign_with_approval(Client& client, const ceremony::EpochRecord& record,
                                            const statement::Statement& statement,
                                            const ListSigning& signing) {
  QUORATE_TRY(request::Request request, make_request(client, statement, signing.credentials));
  const request::Approval approval{statement::request_id(request.statement),
                                   statement.root_id,
                                   now_s(),
                                   statement.not_after,
                                   {}};
  Bytes evidence;
  append(evidence, request::encode(approval));
  QUORATE_TRY(const std::vector<ssh::Sshsig> signatures,
              ssh_keygen::sign_each(std::string(request::approval_namespace), *signing.admin_key,
                                    std::vector<Bytes>{evidence}));
  append(evidence, signatures.front().blob());
  QUORATE_CHECK(request::add(request, {request::approval, std::move(evidence)}));
  return sign(client, record, statement, request, std::nullopt);
}

CommandResult<attestation::Envelope> sign_list(Client& client, const ListRoot& root,
                                               const revocation::NextList& next,
                                               const ListSigning& signing, KeptRun& run) {
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(root.record.root));
  QUORATE_TRY(const statement::Statement statement,
              new_statement(record, {statement::Kind::revocation, signing.profile, usual_life_s,
                                     statement::RevocationList{next.payload}, next.issued}));
  CommandResult<Signature> signature = signing.admin_key
                                           ? sign_with_approval(client, record, statement, signing)
                                           : sign(client, record, statement, signing.credentials);
  if (!signature) {
    if (signature.error().code == "pending") run.pending = statement::list_document(next.payload);
    return Unexpected(std::move(signature).error());
  }
  note_others(client.observer(), *signature);
  run.signature = *std::move(signature);
  return envelope_of(record, statement, *run.signature);
}

// The code that tells client/revocation whether another list could help.
Code cause_of(const CommandError& problem) {
  if (problem.code == "pending") return Code::approval_missing;
  for (const Code code : {Code::administrator_needed, Code::list_full, Code::batch_missing,
                          Code::field_not_allowed}) {
    if (std::ranges::count(problem.nodes, name(code), &NodeOutcome::code) > 0) return code;
  }
  return problem.exit == Exit::too_few ? Code::too_few_nodes : Code::internal;
}

CommandError explained(const Error& failure) {
  if (failure.code == Code::list_full) {
    return rejection("list_full", failure.message,
                     "each node's operator stops it and runs `quorate-node list free`; then revoke "
                     "again what is missing from `quorate revoke --list`")
        .value();
  }
  if (failure.code != Code::busy) return command_error(failure).value();
  return {Exit::too_few, "too_few_holders", failure.message,
          "run the command again; `quorate audit show` shows who asks for the other lists"};
}

CommandError without_room(const Outcome& outcome) {
  const statement::RevocationEntry& first = outcome.without_room.front();
  std::string next = "wait until entries end: `quorate revoke --list` shows when";
  if (certificate_in(first)) {
    next =
        "run the command again with --batch, which makes room for 200,000 certificates of a root";
  } else if (revocation::is_certificate_entry(first)) {
    next = "revoke the key that these certificates are for: `quorate revoke KEY.pub`";
  }
  return rejection("list_full",
                   "the revocation list has no room for " +
                       std::to_string(outcome.without_room.size()) +
                       " entries, which are NOT revoked; the first is " + first.value,
                   std::move(next))
      .value();
}

CommandError too_few_holders(const Outcome& outcome, const std::string& list_root) {
  CommandError out{Exit::too_few, "too_few_holders", "",
                   "when those nodes answer, run the same command again"};
  std::vector<std::string> roots;
  for (const revocation::Holders& holders : outcome.holders) {
    if (holders.are_enough()) continue;
    roots.push_back(holders.root.root + " (" + std::to_string(holders.counted.size()) + " of the " +
                    std::to_string(holders.needed()) + " that it takes)");
    for (const auto& [member, why] : holders.absent) {
      if (std::ranges::count(out.nodes, member, &NodeOutcome::node) > 0) continue;
      const bool does_not_heed =
          why.code == Code::unknown_root || why.code == Code::signature_invalid;
      out.nodes.push_back(
          {member, std::string(name(why.code)),
           does_not_heed ? "it does not heed the lists of " + list_root : why.message});
      if (does_not_heed) {
        out.next = "`quorate root show " + list_root + " --format ssh > " + list_root +
                   ".pub`; the operator of " + member +
                   " stops it and runs `quorate-node list trust DIR " + list_root +
                   ".pub`; then run the same command again";
      } else if (why.code == Code::unknown_kind) {
        out.next =
            "remove the person at the identity provider now; upgrade those nodes, and run the same "
            "command again";
      } else if (why.code == Code::handover_pending) {
        out.next = "`quorate root handover " + holders.root.root + "`, then the same command again";
      }
    }
  }
  out.what =
      "too few members hold the revocation list, so these roots may STILL SIGN for what it "
      "names: " +
      joined(roots);
  return out;
}

CommandError too_few_ledgers(const Outcome& outcome) {
  const revocation::Gap& gap = outcome.found.gaps.front();
  const std::size_t more = outcome.found.gaps.size() - 1;
  return {
      Exit::too_few, "too_few_ledgers",
      "the list is in force, but certificates may be missing from it: " + gap.why +
          (more > 0 ? " (and " + std::to_string(more) + " more such gaps)" : ""),
      "run the same command again when those nodes answer, as a client with the role auditor or "
      "with copies of their ledgers in the home; --allow-gaps accepts the risk"};
}

CommandError in_doubt(const Outcome& outcome) {
  std::vector<std::string> claims;
  const revocation::Doubt& first = outcome.found.in_doubt.front();
  for (const auto& [node, person] : first.ledgers) claims.push_back(node + " says " + person);
  if (!revocation::is_certificate_entry(first.entry)) {
    return rejection("in_doubt",
                     "the list is in force, but " + first.certificate +
                         " may be the same person, and is NOT revoked: " + joined(claims),
                     "if so, `quorate revoke " + shell_word(first.certificate) +
                         "`; if not, add --except " + shell_word(printable(first.entry.value)))
        .value();
  }
  return rejection("in_doubt",
                   "the list is in force, but the ledgers disagree about whose " +
                       std::to_string(outcome.found.in_doubt.size()) +
                       " certificates are, which are NOT revoked; of " + first.certificate + " " +
                       joined(claims),
                   "revoke those that should end by their serials: `quorate revoke " +
                       first.certificate + "`; --allow-gaps leaves them")
      .value();
}

}  // namespace

KeptRun run_keeper(Client& client, ListRoot& root, revocation::Goal goal,
                   const ListSigning& signing, const LookUp& look_up) {
  KeptRun run;
  // The core passes on only a code and a line, which find the whole error again.
  std::map<std::string, CommandError> problems;
  const auto for_the_core = [&]<typename T>(CommandResult<T> result) -> Result<T> {
    if (result) return *std::move(result);
    problems.insert_or_assign(result.error().what, result.error());
    return fail(cause_of(result.error()), result.error().what);
  };
  revocation::Keeper keeper{[&] { return for_the_core(client.survey(root.lists->nodes())); },
                            [&](const revocation::NextList& next) {
                              return for_the_core(sign_list(client, root, next, signing, run));
                            }};
  if (look_up) {
    keeper.find_certificates = [&](const revocation::Counted& counted) {
      return for_the_core(look_up(counted));
    };
  }
  goal.root_id = root.record.root_id();
  if (!root.held->lists()->name().empty()) goal.list_name = root.held->lists()->name();

  run.outcome =
      revocation::revoke(root.lists->nodes(), *root.lists, root.lists->exchange(), keeper, goal);
  if (const std::optional<Error>& failure = run.outcome.failure) {
    const auto known = problems.find(failure->message);
    run.failure = known != problems.end() ? known->second : explained(*failure);
  }
  return run;
}

std::optional<CommandError> explain_shortfall(const Outcome& outcome,
                                              const std::string& list_root) {
  switch (outcome.shortfall()) {
    case Outcome::Shortfall::none: break;
    case Outcome::Shortfall::list_full: return without_room(outcome);
    case Outcome::Shortfall::too_few_holders: return too_few_holders(outcome, list_root);
    case Outcome::Shortfall::too_few_ledgers: return too_few_ledgers(outcome);
    case Outcome::Shortfall::in_doubt: return in_doubt(outcome);
  }
  return std::nullopt;
}

}  // namespace quorate::operations
