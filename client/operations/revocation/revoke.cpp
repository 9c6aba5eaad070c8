#include "client/operations/revocation/revoke.h"

#include <algorithm>

#include "client/operations/revocation/list_keeper.h"
#include "client/operations/revocation/revocation_order.h"
#include "client/operations/revocation/subscriber_requests.h"
#include "client/operations/trust/trust_sync.h"
#include "platform/text/joined.h"
#include "platform/text/whole_number.h"
#include "proto/statement/describe.h"
#include "proto/statement/x509.h"

namespace quorate::operations {
namespace {

using revocation::Goal;
using statement::RevocationEntry;
using Shortfall = revocation::Outcome::Shortfall;

void warn_of_outcome(const revocation::Outcome& outcome, const Observer& observer) {
  if (outcome.copied > 0)
    observer.warn("entries copied from the lists of other revocation roots: " +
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

void judge_outcome(Revocation& out, const RevocationOrder& order, const Observer& observer) {
  std::optional<CommandError> shortfall = explain_shortfall(out.outcome, out.root.root);
  if (!shortfall) return;
  const Shortfall which = out.outcome.shortfall();
  const bool is_waived = (which == Shortfall::too_few_holders && order.is_renewal()) ||
                         (order.params.allows_gaps &&
                          (which == Shortfall::too_few_ledgers || which == Shortfall::in_doubt));
  if (is_waived) {
    observer.warn("WARNING: " + shortfall->what);
  } else {
    add_failure(out, *std::move(shortfall), observer);
  }
}

// No holders are counted for a root that this home could not pin. Returns whether there is none.
bool judge_unpinned(const Client& client, const ListRoot& root, const RevocationOrder& order,
                    Revocation& out) {
  const auto unpinned = unpinned_roots(client, root);
  for (const revocation::UnpinnedRoot& one : unpinned) {
    CommandError problem{Exit::too_few, "too_few_holders",
                         "too few nodes vouch for the root " + one.name +
                             ", so it may STILL SIGN for what the revocation list names",
                         "run the same command again when its members answer, or in a home that "
                         "knows that root"};
    if (one.is_certain && !order.is_renewal()) {
      add_failure(out, std::move(problem), client.observer());
    } else {
      client.observer().warn("WARNING: " + problem.what + "; " + problem.next);
    }
  }
  return unpinned.empty();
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
  if (stored.empty() ||
      statement::list_document(stored.front().payload) != newest.front()->document) {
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

CommandResult<Revocation> run_revocation(Client& client, ListRoot& root,
                                         const RevocationOrder& order, Goal goal,
                                         const LookUp& look_up) {
  const RevokeParams& params = order.params;
  goal.valid_s = params.valid_s;
  goal.wants_batches = params.wants_batches;
  const bool is_revocation = goal.signing == Goal::Signing::always;
  KeptRun run = run_keeper(client, root, std::move(goal), params.signing, look_up);
  if (run.pending) {
    if (const Status kept = keep_order(client.home(), *run.pending, order); !kept)
      client.observer().warn(kept.error().message);
  }
  Revocation out{root.record, root.held->list_of(root.record.root_id())};
  out.signature = std::move(run.signature);
  out.outcome = std::move(run.outcome);
  out.failure = std::move(run.failure);
  const bool has_list = !root.lists->lists().newest(root.record.root_id()).empty();
  if (out.failure && (!has_list || (is_revocation && out.outcome.lists_signed == 0)))
    return Unexpected(*std::move(out.failure));
  warn_of_outcome(out.outcome, client.observer());
  // Of several failures, a full list comes first.
  const bool knows_all_roots =
      out.outcome.without_room.empty() && judge_unpinned(client, root, order, out);
  judge_outcome(out, order, client.observer());
  if (has_list) write_results(client, root, params, out);
  out.is_complete = !out.failure && out.outcome.shortfall() == Shortfall::none && knows_all_roots &&
                    !params.what.skips_ledgers && !order.is_guessed;
  return out;
}

// If nodes refuse the list with the subscribers' entries, it is still renewed without them.
CommandResult<Revocation> renew_with(Client& client, ListRoot& root, const RevokeParams& params,
                                     const trust::Admitted& admitted) {
  RevocationOrder order{params, admitted.entries};
  order.params.wants_batches = params.wants_batches || admitted.wants_batches;
  CommandResult<Revocation> out =
      run_revocation(client, root, order, {{}, admitted.entries, Goal::Signing::when_due}, {});
  if (admitted.entries.empty() || (out && !out->outcome.failure)) return out;
  CommandError why = out ? *out->failure : out.error();
  if (why.exit != Exit::refused) return out;
  QUORATE_TRY(Revocation plain,
              run_revocation(client, root, {params}, {{}, {}, Goal::Signing::when_due}, {}));
  why.what = "the certificates that subscribers asked to revoke are NOT revoked: " + why.what;
  if (std::ranges::count(why.nodes, name(Code::field_not_allowed), &NodeOutcome::code) > 0)
    why.next =
        "this requester's profile needs `adds = \"x509\"`: " + manual_page("docs/use/acme.md");
  add_failure(plain, std::move(why), client.observer());
  plain.is_complete = false;
  return plain;
}

CommandResult<Revocation> renew_for_subscribers(Client& client, ListRoot& root,
                                                const RevokeParams& params) {
  const SubscriberRequests asked =
      fetch_subscriber_requests(client, root.held->folder(), params.front_ends);
  const Path last_list = client.home().folder() / "subscribers-list-time";
  const std::uint64_t last_s =
      whole_number(home::read_file(last_list, 32).value_or("")).value_or(0);
  const trust::Admitted admitted = trust::admit_subscribers(
      root.lists->lists(), asked.entries, {root.record.root_id(), now_s(), params.gap_s, last_s});
  QUORATE_TRY(Revocation out, renew_with(client, root, params, admitted));
  const auto is_entered = [&](const statement::RevocationEntry& one) {
    return root.lists->lists().entries(root.record.root_id()).find(one.type, one.value).until > 0;
  };
  if (std::ranges::any_of(admitted.entries, is_entered))
    QUORATE_CHECK(
        home::write_file(last_list, std::to_string(now_s()), 0600, home::Existing::replace));
  out.subscribers =
      LeftRequests{admitted.postponed, admitted.without_room, asked.invalid, asked.failed};
  if (admitted.without_room > 0) {
    add_failure(out,
                {Exit::refused, "list_full",
                 std::to_string(admitted.without_room) +
                     " certificates that subscribers asked to revoke are NOT revoked, because half "
                     "of the room is taken",
                 "`quorate revoke --renew --batch` makes room for 100,000 of each root, and "
                 "`quorate revoke FILE` can use the other half"},
                client.observer());
  }
  if (!asked.failed.empty()) {
    add_failure(out,
                {Exit::too_few, std::string(name(Code::unreachable)),
                 "the list is in force, but may lack what subscribers have asked to revoke at " +
                     joined(asked.failed),
                 "start that front end; the next run enters what waits there"},
                client.observer());
  }
  out.is_complete = out.is_complete && !out.failure && admitted.postponed == 0;
  return out;
}

}  // namespace

CommandResult<Revocation> revoke(Client& client, const RevokeParams& params) {
  QUORATE_TRY(ListRoot root, fetch_lists(client, params.signing.root));
  if (params.what.targets.empty() && !params.front_ends.empty())
    return renew_for_subscribers(client, root, params);
  QUORATE_TRY(NamedEntries named, entries_of(client, *root.held, params.what, root.answers));
  const RevocationOrder order{params, std::move(named.entries), named.targets};
  const Goal goal{
      {}, order.entries, order.is_renewal() ? Goal::Signing::when_due : Goal::Signing::always};
  return run_revocation(client, root, order, goal, named.look_up);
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
  Goal goal{{}, entries_of(lists, list), Goal::Signing::when_needed};
  std::erase_if(goal.entries, [&](const RevocationEntry& entry) {
    return is_clock_mark(entry) || before.find(entry.type, entry.value).until >= entry.until;
  });
  std::optional<RevocationOrder> order = kept_order(client.home(), list.document);
  if (!order) {
    order = RevocationOrder{{}, goal.entries, goal.entries.size(), true};
    order->params.what.keeps_servers = true;  // an entry can't be taken back
  }
  order->params.signing = {record.root, statement.profile, credentials};
  goal.entries.insert(goal.entries.begin(), order->entries.begin(), order->entries.end());
  QUORATE_TRY(const LookUp look_up, look_up_for(client, *root.held, order->params.what,
                                                std::span(order->entries).first(order->targets)));
  QUORATE_TRY(Revocation out, run_revocation(client, root, *order, std::move(goal), look_up));
  if (order->is_guessed)
    client.observer().warn(
        "WARNING: this list was asked for in another home, so certificates may be missing from it: "
        "run the same `quorate revoke` again");
  if (!out.signature) out.signature = signature;
  return out;
}

}  // namespace quorate::operations
