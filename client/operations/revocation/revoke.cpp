#include "client/operations/revocation/revoke.h"

#include <algorithm>

#include "client/operations/revocation/list_keeper.h"
#include "client/operations/trust/trust_sync.h"
#include "platform/text/joined.h"
#include "proto/statement/describe.h"
#include "proto/statement/x509.h"

namespace quorate::operations {
namespace {

using revocation::Goal;
using statement::RevocationEntry;
using Shortfall = revocation::Outcome::Shortfall;

CommandResult<Done> confirm_entries(const NamedEntries& named, const Observer& observer) {
  constexpr std::size_t most_shown = 20;
  const std::vector<RevocationEntry>& entries = named.entries;
  std::string screen = "To be revoked:\n";
  for (std::size_t i = 0; i < std::min(entries.size(), most_shown); ++i) {
    screen += format_entry(entries[i]);
    if (const auto about = named.about.find(entries[i].value); about != named.about.end())
      screen += "          " + about->second + "\n";
  }
  if (entries.size() > most_shown) {
    screen += "  and " + std::to_string(entries.size() - most_shown) + " more\n";
  }
  screen +=
      "You can't undo this before that time: nodes refuse to sign a list that drops an entry.\n"
      "If you are not sure, start with --until 1d: you can extend an entry later. That does not\n"
      "shorten the entries of a person's certificates, which stay revoked for their whole life.\n";
  return observer.confirm({screen, "revoke", false});
}

void warn_of_outcome(const revocation::Outcome& outcome, const Observer& observer) {
  if (outcome.copied > 0)
    observer.warn("certificates copied from the lists of other revocation roots: " +
                  std::to_string(outcome.copied));
  if (outcome.has_begun_batches)
    observer.warn(
        "the list has batches from now on: a timer that runs an older release can still renew it, "
        "but "
        "makes no CRL any more");
  std::set<std::string> older;
  for (const revocation::Holders& holders : outcome.holders)
    older.insert(holders.of_older_release.begin(), holders.of_older_release.end());
  if (!older.empty())
    observer.warn("these nodes run an older release, which may forget a revocation in a reshare: " +
                  joined(std::vector(older.begin(), older.end())));
}

// The first failure is the command's; the others are shown as well.
void add_failure(Revocation& out, CommandError problem, const Observer& observer) {
  if (out.failure) {
    observer.explain(problem);
  } else {
    out.failure = std::move(problem);
  }
}

void judge_outcome(Revocation& out, const RevokeParams& params, const Observer& observer) {
  std::optional<CommandError> shortfall = explain_shortfall(out.outcome, out.root.root);
  if (!shortfall) return;
  const Shortfall which = out.outcome.shortfall();
  const bool is_waived =
      (which == Shortfall::too_few_holders && params.what.targets.empty()) ||
      (params.allows_gaps && (which == Shortfall::too_few_ledgers || which == Shortfall::in_doubt));
  if (is_waived) {
    observer.warn("WARNING: " + shortfall->what);
  } else {
    add_failure(out, *std::move(shortfall), observer);
  }
}

// Step 6. A renewal that got no new list still makes the CRLs of the present one.
void write_results(Client& client, const ListRoot& root, const RevokeParams& params,
                   Revocation& out) {
  const Observer& observer = client.observer();
  const auto newest = root.lists->lists().newest(root.record.root_id());
  out.list = newest.front()->contents;
  out.entries = entries_of(root.lists->lists(), *newest.front()).size();
  if (const auto written = write_copy(*root.held, params.to); !written)
    add_failure(out, written.error(), observer);
  if (out.failure && (newest.size() > 1 || !check_fresh(out.list, now_s()))) return;
  const std::vector<attestation::Envelope>& stored = root.held->lists()->envelopes();
  if (stored.empty() || root.held->lists()->number() != out.list.number) {
    return add_failure(out,
                       rejection("field_not_allowed",
                                 "this home has refused the newest list, so no CRL is made of it",
                                 "the warning above says why")
                           .value(),
                       observer);
  }
  const CrlParams crls{out.outcome.x509_roots, out.outcome.entered, params.signing.credentials,
                       params.crl_profile, params.to};
  if (auto problem = renew_crls(client, root, crls, out.crls))
    add_failure(out, *std::move(problem), observer);
  root.held->folder().drop_unnamed_batches();
}

CommandResult<Revocation> run_revocation(Client& client, ListRoot& root, const RevokeParams& params,
                                         Goal goal, const LookUp& look_up) {
  goal.valid_s = params.valid_s;
  goal.wants_batches = params.wants_batches;
  const bool is_revocation = goal.signing == Goal::Signing::always;
  KeptRun run = run_keeper(client, root, std::move(goal), params.signing, look_up);
  Revocation out{root.record, root.held->list_of(root.record.root_id())};
  out.signature = std::move(run.signature);
  out.outcome = std::move(run.outcome);
  out.failure = std::move(run.failure);
  const bool has_list = !root.lists->lists().newest(root.record.root_id()).empty();
  if (out.failure && (!has_list || (is_revocation && out.outcome.lists_signed == 0)))
    return tl::unexpected(*std::move(out.failure));
  warn_of_outcome(out.outcome, client.observer());
  judge_outcome(out, params, client.observer());
  if (has_list) write_results(client, root, params, out);
  out.is_complete =
      !out.failure && out.outcome.shortfall() == Shortfall::none && !params.what.skips_ledgers;
  return out;
}

}  // namespace

std::string format_entry(const RevocationEntry& entry) {
  std::string type(certificate_in(entry) ? "x509" : statement::name(entry.type));
  type.resize(8, ' ');
  return "  " + type + entry.value + ", until " + statement::utc(entry.until) + "\n";
}

CommandResult<Revocation> revoke(Client& client, const RevokeParams& params) {
  QUORATE_TRY(ListRoot root, fetch_lists(client, params.signing.root));
  QUORATE_TRY(NamedEntries named, entries_of(client, *root.held, params.what, root.answers));
  if (!named.entries.empty() && !params.is_confirmed)
    QUORATE_CHECK(confirm_entries(named, client.observer()));
  Goal goal{{}, std::move(named.entries)};
  if (params.what.targets.empty()) goal.signing = Goal::Signing::when_due;
  return run_revocation(client, root, params, std::move(goal), named.look_up);
}

CommandResult<Revocation> finish_revocation(Client& client, const ceremony::EpochRecord& record,
                                            const statement::Statement& statement,
                                            const Signature& signature,
                                            const Credentials& credentials) {
  note_others(client.observer(), signature);
  QUORATE_TRY(ListRoot root, fetch_lists(client, record.root));
  const revocation::KnownLists& lists = root.lists->lists();
  const attestation::Envelope envelope = envelope_of(record, statement, signature);
  QUORATE_TRY(const revocation::SignedList list, lists.verify(envelope));
  // If the nodes hold it already, an earlier run was cut off, and any of its entries may be new.
  const bool is_held = lists.has(list.root_id, list.document);
  const revocation::Entries before = is_held ? revocation::Entries() : lists.entries(list.root_id);
  QUORATE_CHECK(root.lists->exchange().publish(envelope));
  RevokeParams params{{}};
  params.signing = {record.root, statement.profile, credentials};
  Goal goal{{}, entries_of(lists, list), Goal::Signing::when_needed};
  std::erase_if(goal.entries, [&](const RevocationEntry& entry) {
    return is_clock_mark(entry) || before.find(entry.type, entry.value).until >= entry.until;
  });
  for (const RevocationEntry& entry : goal.entries) params.what.targets.push_back(entry.value);
  QUORATE_TRY(const LookUp look_up, look_up_for(client, *root.held, goal.entries));
  QUORATE_TRY(Revocation out, run_revocation(client, root, params, std::move(goal), look_up));
  if (!out.signature) out.signature = signature;
  return out;
}

}  // namespace quorate::operations
