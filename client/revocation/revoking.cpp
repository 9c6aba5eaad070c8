#include "client/revocation/revoking.h"

#include <algorithm>
#include <utility>

#include "client/ceremony/handover.h"
#include "crypto/base/hex.h"
#include "crypto/base/plant.h"

namespace quorate::revocation {
namespace {

// The maximum number of times that signing is repeated because other clients published lists
// meanwhile.
constexpr int max_merges = 5;

// Succeeds if `list` is the node's only newest list. A second list with the same number is a fork,
// which must be merged before the node counts as a holder.
Status check_holds(const Shown& node_state, const SignedList& list) {
  if (node_state.newest == std::set{list.document}) return Done{};
  if (QUORATE_PLANTED(fork_unmerged) && !node_state.newest.empty() && !node_state.problem)
    return Done{};
  if (node_state.problem) return Unexpected(*node_state.problem);
  return fail(Code::field_not_allowed, node_state.newest.contains(list.document)
                                           ? "it also holds a different revocation list with the "
                                             "same number, and the two are not merged yet"
                                           : "it does not hold the newest list");
}

Status check_is_in_epoch(const home::NodeSnapshot& response, const ceremony::EpochRecord& record) {
  if (QUORATE_PLANTED(holder_of_any_epoch)) return Done{};
  if (response.problem) return Unexpected(*response.problem);
  const home::RootAtNode* root = response.root(record.root_id());
  if (root == nullptr || root->record != record)
    return fail(Code::epoch_behind, "it does not have the root " + record.root + " in epoch " +
                                        std::to_string(record.members.epoch));
  if (!root->handovers.empty() || root->state == wire::RootState::handover_pending)
    return fail(Code::handover_pending,
                "it waits for a hand-over after a reshare; run `quorate root handover " +
                    record.root + "`");
  return Done{};
}

// Returns true if a threshold of the revocation root's own members report it as `unknown_root`.
bool is_forgotten(const ListExchange& exchange, const statement::RootId& root_id,
                  const std::vector<ceremony::EpochRecord>& roots) {
  const auto root = std::ranges::find(roots, root_id, &ceremony::EpochRecord::root_id);
  const auto refuses = [&](const ceremony::Member& member) {
    const std::optional<Error>& reason = exchange.shown({"", member.identity}, root_id).problem;
    return reason && reason->code == Code::unknown_root;
  };
  return root != roots.end() &&
         std::ranges::count_if(root->members.members, refuses) >= root->members.threshold;
}

// The state of one run. Step numbers refer to the list at the top of revoking.h.
class Revoking {
 public:
  Revoking(home::Nodes& nodes, ListHome& home, ListExchange& exchange,
           const RevocationCallbacks& callbacks, const Goal& goal)
      : nodes_(nodes),
        home_(home),
        exchange_(exchange),
        callbacks_(callbacks),
        goal_(goal),
        wanted_(goal.entries) {}

  Outcome run() && {
    exchange_.defer_store_failures();
    if (const Status done = all_steps(); !done) note_failure(done.error(), callback_error_);
    report_entries();
    if (!exchange_.stored()) note_failure(exchange_.stored().error());
    return std::move(out_);
  }

  Result<Plan> only_plan() && {
    QUORATE_CHECK(take_snapshot());
    QUORATE_CHECK(check_can_copy());
    count();
    QUORATE_TRY(NextList next, plan());
    return Plan{std::move(next), std::move(out_)};
  }

 private:
  Status all_steps() {
    QUORATE_CHECK(snapshot_and_hand_over());
    QUORATE_CHECK(check_may_batch());
    QUORATE_CHECK(check_can_copy());
    QUORATE_IF_PLANTED(ledgers_read_early, QUORATE_CHECK(look_up(all_members())));
    must_sign_ = goal_.signing == Goal::Signing::always || is_due();
    QUORATE_CHECK(enter_and_count());
    const bool is_untouched = out_.failure && out_.lists_signed == 0;
    if (is_untouched || !callbacks_.find_certificates || QUORATE_PLANTED(ledgers_read_early))
      return Done{};
    do {
      Counted counted;
      for (const Holders& holders : out_.holders) counted[holders.root.root_id()] = holders.counted;
      const std::size_t known = wanted_.size();
      QUORATE_CHECK(look_up(counted));
      if (wanted_.size() > known && !out_.failure) QUORATE_CHECK(enter_and_count());
    } while (out_.found.needs_another_search && !out_.failure);
    if (out_.found.rests_on_addresses) discount_older_nodes();
    return Done{};
  }

  // Stops counting the nodes that would not recognise a revoked person by address at a first login.
  void discount_older_nodes() {
    for (Holders& holders : out_.holders) {
      if (!fits_purpose(statement::Kind::ssh_user, holders.root.purpose)) continue;
      for (const home::NodeSnapshot& response : snapshot_.nodes) {
        if (!response.overlooks_addresses || holders.counted.erase(response.node.identity) == 0)
          continue;
        holders.absent.push_back({response.node.name,
                                  {Code::unknown_kind,
                                   "it must be upgraded: its release lets a revoked person log in "
                                   "who has never done so before"}});
      }
    }
  }

  void note_failure(const Error& reason, std::optional<std::size_t> callback_error = std::nullopt) {
    if (out_.failure) return;
    out_.failure = reason;
    out_.callback_error = callback_error;
  }

  // Passes on a callback's result, and numbers its error for `Outcome::callback_error`.
  template <typename T>
  Result<T> from_callback(Result<T> result) {
    if (!result) callback_error_ = callback_error_count_++;
    return result;
  }

  Counted all_members() const {
    Counted all;
    for (const ceremony::EpochRecord& root : snapshot_.roots) {
      for (const ceremony::Member& member : root.members.members)
        all[root.root_id()].insert(member.identity);
    }
    return all;
  }

  Status take_snapshot() {
    QUORATE_TRY(snapshot_, from_callback(callbacks_.take_snapshot()));
    out_.x509_roots.clear();
    for (const ceremony::EpochRecord& root : snapshot_.roots) {
      if (!root.terms.empty() && !snapshot_.is_retired(root)) out_.x509_roots.push_back(root);
    }
    return Done{};
  }

  // Takes a snapshot of the nodes and tries to finish pending hand-overs, because a member that
  // waits for one neither signs nor counts as a holder.
  Status snapshot_and_hand_over() {
    QUORATE_CHECK(take_snapshot());
    bool has_changed = false;
    for (const ceremony::EpochRecord& root : snapshot_.roots)
      has_changed =
          !ceremony::carry_handover(nodes_, snapshot_, root).finished.empty() || has_changed;
    if (!has_changed) return Done{};
    exchange_.try_all_again();
    QUORATE_CHECK(exchange_.gather());
    return take_snapshot();
  }

  // Returns the members of the revocation root and of the X.509 roots that are not known to support
  // batches.
  std::vector<std::string> members_without_batches() const {
    std::set<std::string> names;
    for (const ceremony::EpochRecord& root : snapshot_.roots) {
      if (root.root_id() != goal_.root_id && std::ranges::count(out_.x509_roots, root) == 0)
        continue;
      for (const ceremony::Member& member : root.members.members) {
        const home::NodeSnapshot* response = snapshot_.find(member.identity);
        if (response == nullptr || !response->has_batches)
          names.insert(response == nullptr ? "a member of " + root.root + " that was not asked"
                                           : response->node.name);
      }
    }
    return {names.begin(), names.end()};
  }

  bool names_batches() const {
    return std::ranges::any_of(exchange_.lists().newest(goal_.root_id), [](const SignedList* list) {
      return !batches_named(list->contents).empty();
    });
  }

  Status check_may_batch() const {
    const std::vector<std::string> lacking = members_without_batches();
    if (!goal_.wants_batches || lacking.empty() || names_batches()) return Done{};
    return fail(
        Code::too_few_nodes,
        "before the first batch every member must answer, and run a release that knows batches, "
        "because an older one signs CRLs without them: " +
            lacking.front() + " does not");
  }

  // Checks that this root can copy what other revocation roots have revoked. A new root must not
  // start without those entries, so its first list is refused. Later lists only cause a warning.
  // Otherwise a root that the members do not trust could block this root's renewals.
  Status check_can_copy() const {
    const auto own =
        std::ranges::find(snapshot_.roots, goal_.root_id, &ceremony::EpochRecord::root_id);
    if (own == snapshot_.roots.end()) return Done{};
    const KnownLists& lists = exchange_.lists();
    const std::set<statement::RootId> copied = exchange_.roots_in_force(*own);
    for (const ceremony::EpochRecord& other : snapshot_.roots) {
      const statement::RootId id = other.root_id();
      if (id == goal_.root_id || copied.contains(id) || lists.newest(id).empty() ||
          is_forgotten(exchange_, id, snapshot_.roots))
        continue;
      statement::Entries listed;
      listed.add(exchange_.entries_in_force(*own), {}, statement::Entries::Age::newest);
      const auto is_missing = [now_s = home_.now_s()](statement::EntryExpiry other_ends,
                                                      statement::EntryExpiry own_ends) {
        return other_ends.until > std::max(now_s, own_ends.until);
      };
      const auto is_always_copied = [](const statement::RevocationEntry& entry) {
        return certificate_in(entry) || is_clock_mark(entry);
      };
      if (std::ranges::all_of(lists.entries(id).select(listed, is_missing), is_always_copied))
        continue;
      const std::string problem = "the root " + own->root + " can't take over what " + other.root +
                                  " has revoked: too few of its members hold that root's list. "
                                  "They must answer, and trust it: "
                                  "see `quorate-node list trust --help`";
      if (lists.newest(goal_.root_id).empty()) return fail(Code::too_few_nodes, problem);
      home_.warn("WARNING: " + problem);
    }
    return Done{};
  }

  bool is_due() const {
    if (goal_.signing != Goal::Signing::when_due) return false;
    const auto newest = exchange_.lists().newest(goal_.root_id);
    if (newest.empty()) return true;
    const statement::RevocationContents& list = newest.front()->contents;
    return home_.now_s() >= list.issued + (list.next_update - list.issued) / 2;
  }

  Result<NextList> plan() const {
    ListOptions options{goal_.root_id, goal_.list_name, home_.now_s(), goal_.valid_s};
    for (const ceremony::EpochRecord& root : out_.x509_roots)
      options.x509_roots.insert(root.root_id());
    if (members_without_batches().empty()) options.batching = Batching::for_copies;
    if (goal_.wants_batches) options.batching = Batching::always;
    options.limits = goal_.limits;
    const auto own =
        std::ranges::find(snapshot_.roots, goal_.root_id, &ceremony::EpochRecord::root_id);
    if (own != snapshot_.roots.end()) options.copied_roots = exchange_.roots_in_force(*own);
    return next_list(exchange_.lists(), wanted_, options);
  }

  // Step 2: signs and publishes lists until nothing more can be added. One list may add only a
  // limited amount, so it can take several. Returns true if it signed any.
  Result<bool> sign_what_lacks() {
    for (bool has_signed = false;; has_signed = true) {
      QUORATE_TRY(const NextList next, plan());
      out_.over_capacity = next.over_capacity;
      const bool would_enter_nothing =
          !next.over_capacity.empty() && goal_.signing == Goal::Signing::always;
      if (!next.is_needed && (!must_sign_ || would_enter_nothing)) return has_signed;
      const bool had_batches = names_batches();
      for (const Bytes& batch : next.batches) QUORATE_CHECK(exchange_.offer_batch(batch));
      QUORATE_TRY(const attestation::Envelope list, from_callback(callbacks_.sign_list(next)));
      ++out_.lists_signed;
      must_sign_ = false;
      out_.copied += next.copied;
      out_.has_begun_batches = out_.has_begun_batches || (!had_batches && !next.batches.empty());
      QUORATE_CHECK(exchange_.publish(list));
    }
  }

  // Gathers the lists again if the signing failure may come from the client or a node being out of
  // date. Returns true if that changed anything, so that a retry could succeed.
  Result<bool> recover_from(const Error& reason) {
    const bool is_about_the_list =
        reason.code == Code::field_not_allowed || reason.code == Code::list_full ||
        reason.code == Code::batch_missing || reason.code == Code::administrator_needed;
    if (!is_about_the_list && reason.code != Code::too_few_nodes) return false;
    return exchange_.gather();
  }

  // Steps 2 and 3. A failure to sign is recorded in `out_` and is not returned, so that the holders
  // of an earlier list can still be counted. Fails only if gathering or taking the snapshot does.
  Status enter_and_count() {
    for (int merges = 0;; ++merges) {
      const Result<bool> has_signed = sign_what_lacks();
      if (!has_signed) {
        const auto callback_error = std::exchange(callback_error_, std::nullopt);
        QUORATE_TRY(const bool may_help, recover_from(has_signed.error()));
        if (may_help && merges < max_merges) continue;
        note_failure(has_signed.error(), callback_error);
        if (out_.lists_signed == 0 && goal_.signing == Goal::Signing::always) return Done{};
      }
      const std::size_t known = exchange_.lists().count();
      QUORATE_CHECK(exchange_.gather());
      QUORATE_CHECK(snapshot_and_hand_over());
      const bool has_other_lists =
          exchange_.lists().count() > known && !QUORATE_PLANTED(fork_unmerged);
      if (!has_other_lists || out_.failure) break;
      if (merges == max_merges) {
        note_failure(
            {Code::busy, "other revocation lists kept being signed at the same time as this one"});
        break;
      }
    }
    count();
    return Done{};
  }

  void count() {
    const std::vector<const SignedList*> newest = exchange_.lists().newest(goal_.root_id);
    if (newest.empty()) return;
    const SignedList& list = *newest.front();
    out_.holders = count_holders(snapshot_, [&](const home::Node& node) {
      return check_holds(exchange_.shown(node, list.root_id), list);
    });
    const std::vector<home::Node> all = nodes_.all();
    out_.holding_nodes =
        static_cast<std::size_t>(std::ranges::count_if(all, [&](const home::Node& node) {
          return exchange_.shown(node, goal_.root_id).newest.contains(list.document);
        }));
  }

  // Step 4: searches the ledgers, and appends to `wanted_` the entries that are new or last longer.
  Status look_up(const Counted& counted) {
    if (!callbacks_.find_certificates) return Done{};
    QUORATE_TRY(out_.found, from_callback(callbacks_.find_certificates(counted)));
    // A doubt is settled if somebody has already put the certificate or name on the list.
    const statement::Entries& listed = exchange_.lists().entries(goal_.root_id);
    std::erase_if(out_.found.in_doubt, [&](const UncertainMatch& doubt) {
      return listed.find(doubt.entry.type, doubt.entry.value).until >=
             std::max(doubt.entry.until, home_.now_s());
    });
    statement::Entries known;
    known.add(wanted_, {}, statement::Entries::Age::newest);
    for (const auto* entries : {&out_.found.names, &out_.found.certificates}) {
      for (const statement::RevocationEntry& entry : *entries) {
        if (known.add(entry, {}, statement::Entries::Age::newest) > 0) wanted_.push_back(entry);
      }
    }
    return Done{};
  }

  // Fills `out_.entered`. As a final check, it records a failure if a wanted entry is missing from
  // the newest list or ends too early there, unless a full list explains that.
  void report_entries() {
    const statement::Entries& listed = exchange_.lists().entries(goal_.root_id);
    const std::uint64_t now_s = home_.now_s();
    statement::Entries reported;
    for (const statement::RevocationEntry& entry : wanted_) {
      const bool is_listed =
          listed.find(entry.type, entry.value).on_newest >= std::min(entry.until, now_s + 1);
      const bool is_first = reported.find(entry.type, entry.value).until == 0;
      if (is_listed && is_first) out_.entered.push_back(entry);
      reported.add(entry, {}, statement::Entries::Age::newest);
      // A list shortens entries that exceed its maximum lifetime, so at most half of that is
      // required.
      const std::uint64_t needed =
          std::min(entry.until, now_s + statement::max_entry_lifetime_s / 2);
      if (out_.over_capacity.empty() && entry.until > now_s + statement::ahead_s &&
          listed.find(entry.type, entry.value).on_newest < needed &&
          !QUORATE_PLANTED(fork_unmerged))
        note_failure({Code::busy, entry.value + " is NOT on the newest revocation list"});
    }
  }

  home::Nodes& nodes_;
  ListHome& home_;
  ListExchange& exchange_;
  const RevocationCallbacks& callbacks_;
  const Goal& goal_;
  std::vector<statement::RevocationEntry> wanted_;
  bool must_sign_ = false;
  std::size_t callback_error_count_ = 0;
  std::optional<std::size_t> callback_error_;  // set while a callback's error is being returned
  home::QuorumSnapshot snapshot_;
  Outcome out_;
};

}  // namespace

std::vector<Holders> count_holders(const home::QuorumSnapshot& snapshot,
                                   const std::function<Status(const home::Node&)>& holds) {
  std::vector<Holders> all;
  for (const ceremony::EpochRecord& record : snapshot.roots) {
    if (snapshot.is_retired(record)) continue;
    Holders& holders = all.emplace_back(Holders{record});
    for (const ceremony::Member& member : record.members.members) {
      const home::NodeSnapshot* response = snapshot.find(member.identity);
      if (response == nullptr) {
        holders.absent.push_back(
            {to_hex(member.identity.bytes()).substr(0, 16),
             {Code::unreachable, "it is not in the roster, or not in --nodes"}});
        continue;
      }
      Status counts = holds(response->node);
      if (counts) counts = check_is_in_epoch(*response, record);
      if (!counts) {
        holders.absent.push_back({response->node.name, counts.error()});
        continue;
      }
      holders.counted.insert(member.identity);
      if (!response->has_revocation) holders.of_older_release.push_back(response->node.name);
    }
  }
  return all;
}

Outcome::Shortfall Outcome::shortfall() const {
  if (!over_capacity.empty()) return Shortfall::list_full;
  if (!std::ranges::all_of(holders, &Holders::are_enough) && !QUORATE_PLANTED(holders_uncounted))
    return Shortfall::too_few_holders;
  if (!found.gaps.empty() && !QUORATE_PLANTED(ledger_gap_ignored))
    return Shortfall::too_few_ledgers;
  return found.in_doubt.empty() ? Shortfall::none : Shortfall::in_doubt;
}

Outcome revoke(home::Nodes& nodes, ListHome& home, ListExchange& exchange,
               const RevocationCallbacks& callbacks, const Goal& goal) {
  return Revoking(nodes, home, exchange, callbacks, goal).run();
}

Result<Plan> plan_revocation(home::Nodes& nodes, ListHome& home, ListExchange& exchange,
                             const home::TakeSnapshot& take_snapshot, const Goal& goal) {
  return Revoking(nodes, home, exchange, {take_snapshot, {}}, goal).only_plan();
}

std::size_t Holders::survives() const {
  const std::size_t unsure = absent.size() + of_older_release.size();
  return root.members.threshold > unsure ? root.members.threshold - unsure - 1 : 0;
}

std::optional<statement::RootId> lacking_list(const ListExchange& exchange, const home::Node& node,
                                              const std::vector<ceremony::EpochRecord>& roots,
                                              std::uint64_t now_s) {
  const KnownLists& known = exchange.lists();
  std::vector<statement::RootId> present;
  std::vector<statement::RootId> lacking;
  for (const auto& [root_id, key] : known.roots()) {
    const std::vector<const SignedList*> newest = known.newest(root_id);
    if (newest.empty() || is_forgotten(exchange, root_id, roots)) continue;
    const bool holds = exchange.shown(node, root_id).newest.contains(newest.front()->document);
    (holds ? present : lacking).push_back(root_id);
  }
  const auto is_missed = [&](statement::EntryExpiry other_ends, statement::EntryExpiry own_ends) {
    return other_ends.until > std::max(now_s, own_ends.until);
  };
  for (const statement::RootId& other : lacking) {
    const auto has_all = [&](const statement::RootId& own) {
      return known.entries(other).select(known.entries(own), is_missed).empty();
    };
    if (std::ranges::none_of(present, has_all)) return other;
  }
  return std::nullopt;
}

std::vector<UnpinnedRoot> unpinned_roots(const home::QuorumSnapshot& snapshot,
                                         const std::set<ed25519::Point>& roster,
                                         const std::vector<statement::TrustRoot>& bundle_roots) {
  std::map<statement::RootId, UnpinnedRoot> found;
  std::map<statement::RootId, std::set<ed25519::Point>> members;
  for (const home::NodeSnapshot& response : snapshot.nodes) {
    for (const home::RootAtNode& root : response.roots) {
      if (root.state == wire::RootState::retired ||
          root.record.members.find(response.node.identity) == nullptr)
        continue;
      const statement::RootId id = root.record.root_id();
      members[id].insert(response.node.identity);
      found.try_emplace(id, UnpinnedRoot{root.record.root, false}).first->second.is_certain |=
          members[id].size() >= root.record.members.threshold;
    }
  }
  for (const statement::TrustRoot& root : bundle_roots) {
    const std::optional<statement::RootId> id = root.root_id();
    const auto is_ours = [&](const ed25519::Point& member) { return roster.contains(member); };
    const auto is_unheard = [&](const ed25519::Point& member) {
      const home::NodeSnapshot* response = snapshot.find(member);
      return response == nullptr || response->problem.has_value();
    };
    const bool may_sign_unheard =
        std::ranges::any_of(root.members, is_ours) &&
        std::cmp_greater_equal(std::ranges::count_if(root.members, is_unheard), root.threshold);
    if (id && (found.contains(*id) || may_sign_unheard))
      found.insert_or_assign(*id, UnpinnedRoot{root.name, true});
  }
  for (const ceremony::EpochRecord& record : snapshot.roots) found.erase(record.root_id());
  std::vector<UnpinnedRoot> out;
  for (auto& [id, root] : found) out.push_back(std::move(root));
  return out;
}

}  // namespace quorate::revocation
