#include "client/signing/follower.h"

#include <algorithm>
#include <utility>

namespace quorate::signing {

namespace {

// Returns whether refusals unrelated to the epoch leave fewer than t members. In that case the
// request itself is the problem, and looking for another epoch is pointless.
bool is_refused_on_its_merits(const signing::Report& report) {
  const auto refusals = std::ranges::count_if(report.nodes, [](const auto& node) {
    return node.status == SignerStatus::refused && !hints_at_another_epoch(node.code);
  });
  return std::ssize(report.nodes) - refusals < report.threshold;
}

}  // namespace

bool hints_at_another_epoch(std::uint32_t refusal_code) {
  return refusal_code == number(Code::epoch_ahead) || refusal_code == number(Code::epoch_behind) ||
         refusal_code == number(Code::unknown_root);
}

signing::Task in_epoch(signing::Task task, const EpochRecord& record, const Names& names) {
  const EpochRecord old_record = std::exchange(task.record, record);
  const std::set<frost::Identifier> blamed = std::exchange(task.blamed, {});
  task.names.clear();
  for (const ceremony::Member& member : record.members.members) {
    const auto name = names.find(member.identity);
    if (name != names.end()) task.names.emplace(member.index, name->second);
    const ceremony::Member* const old_member = old_record.members.find(member.identity);
    if (old_member != nullptr && blamed.contains(old_member->index))
      task.blamed.insert(member.index);
  }
  return task;
}

Follower::Follower(Names names, Latencies& latencies, Observer observer)
    : names_(std::move(names)), latencies_(&latencies), observer_(std::move(observer)) {}

Result<Follower> Follower::make(signing::Task task, Names names, Latencies& latencies,
                                Observer observer) {
  QUORATE_TRY(AnyCoordinator first, AnyCoordinator::make(std::move(task), latencies));
  Follower follower(std::move(names), latencies, std::move(observer));
  follower.attempts_.push_back({std::move(first)});
  return follower;
}

std::vector<EpochAction> Follower::handle(std::uint64_t now_ms, const EpochEvent& event) {
  if (is_over_) return {};
  now_ = now_ms;
  std::visit([this](const auto& alternative) { on(alternative); }, event);
  if (!deciding_attempt_ && !is_late_) {
    if (!catch_up_ && has_others() && has_lost_its_quorum()) begin_catching_up();
    if (catch_up_) {
      attempt(catch_up_->newest());
      for (const Certified* candidate : catch_up_->candidates()) attempt(candidate->record);
      for (std::size_t i = 0; i < attempts_.size(); ++i) {
        if (record_of(i) == catch_up_->newest()) current_ = i;
      }
      for (std::size_t i = 0; i < attempts_.size(); ++i) release_deferred_refusals(i);
    }
  }
  end_if_over();
  plan_wake();
  return std::exchange(actions_, {});
}

void Follower::on(const Start& start) {
  started_at_ = now_;
  if (observer_.began) observer_.began(now_, attempts_.front().task());
  dispatch_event(0, start);
}

void Follower::on(const EpochAnswered& answered) {
  Attempt& target = attempts_[answered.attempt];
  const auto* refused = std::get_if<signing::Refused>(&answered.event);
  if (refused != nullptr && hints_at_another_epoch(refused->code) && is_running(target)) {
    const Point identity = target.task().record.members.find(refused->node)->identity;
    if (catch_up_) {
      pass_on(Outdated{identity});
    } else {
      begin_catching_up();
    }
    // The node may only lack this epoch's transcript. A refusal would exclude it for good, so defer
    // the refusal, once, and report the node as disconnected until `release_deferred_refusals()`
    // decides.
    if (refused->code != number(Code::epoch_ahead) && target.were_behind.insert(identity).second) {
      target.deferred_refusals.emplace(identity, *refused);
      dispatch_event(answered.attempt, signing::Lost{refused->node, refused->reason});
      return;
    }
  }
  dispatch_event(answered.attempt, answered.event);
}

void Follower::on(const EpochLost& lost) {
  lost_.insert_or_assign(lost.node, lost.why);
  pass_on(lost);
  for (std::size_t i = 0; i < attempts_.size(); ++i) {
    // Drop any deferred refusal. The node is called again when it reconnects, and may still be
    // behind then, so its next refusal must be deferred too.
    if (attempts_[i].deferred_refusals.erase(lost.node) > 0)
      attempts_[i].were_behind.erase(lost.node);
    const ceremony::Member* const member = record_of(i).members.find(lost.node);
    if (member != nullptr)
      dispatch_connection_event(i, lost.node, signing::Lost{member->index, lost.why});
  }
}

void Follower::on(const EpochReconnected& reconnected) {
  lost_.erase(reconnected.node);
  pass_on(reconnected);
  for (std::size_t i = 0; i < attempts_.size(); ++i) {
    const ceremony::Member* const member = record_of(i).members.find(reconnected.node);
    if (member != nullptr)
      dispatch_connection_event(i, reconnected.node, signing::Reconnected{member->index});
  }
}

// Forwards a connection event to an attempt, unless it concerns an introduced member that was met
// only after the attempt began, and that the attempt therefore does not know.
void Follower::dispatch_connection_event(std::size_t index, const Point& identity,
                                         const signing::Event& event) {
  const bool is_met = catch_up_ && catch_up_->met().contains(identity);
  const auto& names = attempts_[index].task().names;
  if (!is_met || names.contains(record_of(index).members.find(identity)->index))
    dispatch_event(index, event);
}

void Follower::on(const Introduced& introduced) {
  if (!catch_up_) introduced_.emplace(introduced.node, introduced.name);
  pass_on(introduced);
}

void Follower::on(const EpochTick& tick) {
  wake_at_.reset();
  pass_on(tick);
  for (std::size_t i = 0; i < attempts_.size(); ++i) {
    std::optional<std::uint64_t>& due = attempts_[i].wake_at;
    if (!due || *due > now_) continue;
    due.reset();
    dispatch_event(i, signing::Tick{});
  }
}

void Follower::on(const signing::Deadline& deadline) {
  is_late_ = true;
  for (std::size_t i = 0; i < attempts_.size(); ++i) {
    for (const auto& [identity, refused] : attempts_[i].deferred_refusals)
      dispatch_event(i, refused);
    dispatch_event(i, deadline);
  }
}

bool Follower::is_running(const Attempt& attempt) const {
  return !deciding_attempt_ && !attempt.failed && !attempt.is_replaced &&
         !is_newer(record_of(current_), attempt.task().record);
}

// Passes an event to a running attempt. Its calls become the follower's actions, and its wake time
// and result are stored in the `Attempt`.
void Follower::dispatch_event(std::size_t index, const signing::Event& event) {
  Attempt& target = attempts_[index];
  if (!is_running(target)) return;
  std::vector<signing::Action> actions = target.coordinator.handle(now_, event);
  if (observer_.handled && index + 1 == attempts_.size()) observer_.handled(now_, event, actions);
  actions_.reserve(actions_.size() + actions.size());
  const auto call = [&](auto& node_action) {
    const Point identity = target.task().record.members.find(node_action.node)->identity;
    actions_.emplace_back(EpochCall{index, identity, std::move(node_action)});
  };
  for (signing::Action& action : actions) {
    if (auto* commit = std::get_if<RequestCommitments>(&action)) call(*commit);
    if (auto* sign = std::get_if<RequestPartial>(&action)) call(*sign);
    if (auto* wake = std::get_if<WakeAt>(&action)) target.wake_at = wake->time_ms;
    if (auto* failed = std::get_if<signing::Failed>(&action)) target.failed = std::move(*failed);
    if (auto* finished = std::get_if<Finished>(&action)) {
      target.finished = std::move(*finished);
      deciding_attempt_ = index;
      signed_at_ = now_;
    }
  }
}

// Passes an event to `CatchUp`, if that has started, and queues the calls that it returns.
void Follower::pass_on(const CatchUpEvent& event) {
  if (!catch_up_) return;
  for (Question& question : catch_up_->handle(now_, event)) {
    actions_.emplace_back(std::move(question));
  }
  names_.insert(catch_up_->met().begin(), catch_up_->met().end());
}

// Starts the search for a newer epoch. It leaves `Search::roster_size` at 0 (unknown), so `CatchUp`
// does not accept an epoch merely because most of the roster reports it; its other proofs apply.
void Follower::begin_catching_up() {
  Search search{record_of(0), {}};
  for (const auto& [identity, name] : names_) search.nodes.push_back(identity);
  for (const auto& [identity, reason] : lost_) search.lost.insert(identity);
  catch_up_.emplace(std::move(search));
  pass_on(EpochTick{});
  for (const auto& [identity, name] : std::exchange(introduced_, {}))
    pass_on(Introduced{identity, name});
}

// Returns whether there may be nodes to contact besides the members of the first attempt.
bool Follower::has_others() const {
  return expects_introductions_ || names_.size() > attempts_.front().task().names.size();
}

// Returns whether the first attempt has failed for lack of nodes, cannot reach t members, or is
// taking too long. This may be the only sign of a reshare, because members that were replaced and
// switched off cannot report the new epoch.
bool Follower::has_lost_its_quorum() const {
  const Attempt& first = attempts_.front();
  if (first.failed) return !is_refused_on_its_merits(first.failed->report);
  std::set<Point> reachable;
  for (const auto& [identity, name] : names_) {
    if (!lost_.contains(identity)) reachable.insert(identity);
  }
  return !has_threshold(first.task().record, reachable) || now_ >= started_at_ + poll_others_ms;
}

// Returns whether the attempt should be restarted: it cannot succeed with the members that it
// knows, and another member has been met since it began.
bool Follower::needs_more_members(const Attempt& attempt) const {
  std::set<Point> reachable;
  bool has_new_member = false;
  for (const ceremony::Member& member : attempt.task().record.members.members) {
    if (!attempt.task().names.contains(member.index)) {
      has_new_member = has_new_member || catch_up_->met().contains(member.identity);
    } else if (!lost_.contains(member.identity)) {
      reachable.insert(member.identity);
    }
  }
  if (!has_new_member) return false;
  if (attempt.failed) return !is_refused_on_its_merits(attempt.failed->report);
  return !has_threshold(attempt.task().record, reachable);
}

// Starts an attempt for `record`, unless one exists that does not need restarting. A record for
// which no coordinator can be created is ignored.
void Follower::attempt(const EpochRecord& record) {
  const auto existing = std::ranges::find_if(attempts_, [&](const Attempt& candidate) {
    return !candidate.is_replaced && candidate.task().record == record;
  });
  if (existing != attempts_.end() && !needs_more_members(*existing)) return;
  signing::Task next = in_epoch(attempts_.front().task(), record, names_);
  Result<AnyCoordinator> created = AnyCoordinator::make(next, *latencies_);
  if (!created) return;
  if (existing != attempts_.end()) existing->is_replaced = true;
  if (observer_.began) observer_.began(now_, next);
  const std::size_t index = attempts_.size();
  attempts_.push_back({*std::move(created)});
  dispatch_event(index, Start{});
  for (const auto& [identity, reason] : lost_) {
    const ceremony::Member* const member = record.members.find(identity);
    if (member != nullptr) dispatch_event(index, signing::Lost{member->index, reason});
  }
}

// Resolves an attempt's deferred refusals. A member that has caught up is reported as reconnected,
// which makes the coordinator repeat its call. If nothing more can be done for a member, its
// refusal is delivered.
void Follower::release_deferred_refusals(std::size_t index) {
  Attempt& waiting = attempts_[index];
  // If the transcript is still missing, a member that is currently disconnected may yet supply it.
  const bool may_arrive = catch_up_->certificates().find(waiting.task().record) == nullptr &&
                          std::ranges::any_of(lost_, [&](const auto& entry) {
                            return waiting.task().record.members.find(entry.first) != nullptr;
                          });
  for (auto& [identity, refused] : std::exchange(waiting.deferred_refusals, {})) {
    if (catch_up_->is_at(identity, waiting.task().record)) {
      dispatch_event(index, signing::Reconnected{refused.node});
    } else if (catch_up_->is_settled() && !may_arrive) {
      dispatch_event(index, refused);
    } else {
      waiting.deferred_refusals.emplace(identity, std::move(refused));
    }
  }
}

// Returns the attempt whose report best explains the failure, or nothing while a signature is still
// possible. That is normally the attempt for the newest proven record. A newer attempt is preferred
// if its record descends from the proven one, or if it opened a session and the proven one did not.
std::optional<std::size_t> Follower::failure() const {
  const std::optional<signing::Failed>& failed = attempts_[current_].failed;
  if (!failed) return std::nullopt;
  if (!catch_up_ || is_refused_on_its_merits(failed->report)) return current_;
  if (!is_late_ && !catch_up_->is_settled()) return std::nullopt;
  // Wait for a node that claimed a newer epoch but disconnected before it could prove the claim.
  const bool may_arrive = std::ranges::any_of(failed->report.nodes, [this](const auto& node) {
    return node.code == number(Code::epoch_ahead) &&
           lost_.contains(record_of(current_).members.find(node.node)->identity);
  });
  if (!is_late_ && may_arrive) return std::nullopt;
  // A disconnected node may also be the missing source that would confirm another node's claim.
  // Allow it until `slow_node_wait_ms` after the start to reconnect.
  const auto is_overtaken = [this](const Attempt& candidate) {
    return candidate.failed ? std::ranges::count(candidate.failed->report.nodes,
                                                 number(Code::epoch_ahead), &NodeReport::code) > 0
                            : !is_running(candidate);
  };
  const bool lacks_source =
      !lost_.empty() && is_overtaken(attempts_[current_]) && is_overtaken(attempts_.back());
  if (!is_late_ && lacks_source && now_ < started_at_ + slow_node_wait_ms) return std::nullopt;
  std::size_t best = current_;
  for (std::size_t i = 0; i < attempts_.size(); ++i) {
    if (is_running(attempts_[i])) return std::nullopt;
    if (attempts_[i].is_replaced || !is_newer(record_of(i), record_of(best))) continue;
    const bool got_further =
        failed->report.sessions == 0 && attempts_[i].failed->report.sessions > 0;
    if (got_further || catch_up_->descends(record_of(i))) best = i;
  }
  return best;
}

// Emits the final action once the result is decided. A signature is delayed by up to `linger_ms`
// while lagging members are still being updated.
void Follower::end_if_over() {
  if (!deciding_attempt_) deciding_attempt_ = failure();
  if (!deciding_attempt_) return;
  Attempt& last = attempts_[*deciding_attempt_];
  if (last.finished && !last.deferred_refusals.empty() && !is_late_ &&
      now_ < signed_at_ + linger_ms) {
    std::set<Point> needed = last.were_behind;
    for (const auto& [signer, verdict] : last.finished->verdicts) {
      needed.insert(last.task().record.members.find(signer)->identity);
    }
    if (!catch_up_->is_settled_for(needed)) return;
  }
  // The coordinator was told that the lagging members were disconnected. Report their real status.
  auto& reports = last.finished ? last.finished->nodes : last.failed->report.nodes;
  for (const auto& [identity, refused] : last.deferred_refusals) {
    auto& report = *std::ranges::find(reports, refused.node, &NodeReport::node);
    const bool has_caught_up = catch_up_->is_at(identity, last.task().record);
    report.status = has_caught_up ? SignerStatus::answered : SignerStatus::refused;
    report.code = has_caught_up ? 0 : refused.code;
    if (has_caught_up) report.reason.clear();
  }
  is_over_ = true;
  actions_.clear();
  if (last.finished) {
    actions_.emplace_back(*std::move(last.finished));
  } else {
    actions_.emplace_back(*std::move(last.failed));
  }
}

void Follower::plan_wake() {
  if (is_over_) return;
  std::optional<std::uint64_t> soonest = catch_up_ ? catch_up_->wake_at() : std::nullopt;
  const auto consider = [&](std::uint64_t due) { soonest = std::min(soonest.value_or(due), due); };
  if (!catch_up_ && has_others()) consider(started_at_ + poll_others_ms);
  if (attempts_[current_].failed && now_ < started_at_ + slow_node_wait_ms)
    consider(started_at_ + slow_node_wait_ms);
  if (deciding_attempt_) consider(signed_at_ + linger_ms);
  for (const Attempt& candidate : attempts_) {
    if (is_running(candidate) && candidate.wake_at) consider(*candidate.wake_at);
  }
  if (soonest && soonest != wake_at_) actions_.emplace_back(WakeAt{*soonest});
  wake_at_ = soonest;
}

const Certified* Follower::certified() const {
  return *deciding_attempt_ == 0 ? nullptr : catch_up_->certificates().find(task().record);
}

const Certified* Follower::proven() const {
  if (attempts_[*deciding_attempt_].finished) return certified();
  return current_ == 0 ? nullptr : catch_up_->certificates().find(record_of(current_));
}

std::vector<UnusedCommitment> Follower::leftovers() const {
  const Attempt& last = attempts_[*deciding_attempt_];
  if (!last.finished && *deciding_attempt_ != current_) return {};
  return last.coordinator.leftovers();
}

}  // namespace quorate::signing
