#include "sim/world/node_host.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/base/probe.h"
#include "node/core/codec.h"
#include "proto/wire/decode.h"
#include "sim/world/setting.h"

namespace quorate::sim {
namespace {

constexpr std::size_t max_waiting = 512;  // as node/server has it
constexpr std::size_t max_in_flight = 64;
constexpr std::size_t batch_limit = 256;
constexpr std::size_t calls_per_slice = 32;  // node/server has 64
constexpr int usual_log_pages = 200;         // fewer than there, so that short runs come to it

bool is_signing(const node::Call& call) {
  return std::holds_alternative<node::Commit>(call) || std::holds_alternative<node::SignCall>(call);
}

}  // namespace

NodeHost::NodeHost(World& world, NodePlan plan)
    : disk(plan.name, world.seed),
      token(plan.name, world.seed, Card::of(world.seed, plan.name)),
      world_(world),
      plan_(std::move(plan)),
      host_(world.network.add(plan_.name, this)),
      entropy_(world.seed, plan_.name + "/entropy"),
      identity_(identity_of(world.seed, plan_.name)),
      cosigner_(key_of(world.seed, plan_.name + "/cosigner")),
      process_({config_, "/node.db", disk, token, entropy_, identity_, cosigner_, plan_.list_limits,
                plan_.segments}) {
  disk.set_sync_time(plan_.sync);
  token.set_call_time(plan_.token_call);
  const Result<config::NodeConfig> config = config::parse(plan_.toml, plan_.name + "/node.toml");
  QUORATE_INVARIANT(config.has_value());
  config_ = *config;
  world_.network.switch_off(host_, false);
}

NodeHost::~NodeHost() {
  disk.stop();
  process_.kill();
}

void NodeHost::start(node::ClockConfirmation confirmation) {
  if (is_up()) return;
  stays_down_ = false;
  token.set_now(world_.queue.now());
  latest_ms_ = std::max(latest_ms_, now().wall_ms);
  if (replicas_ != nullptr) {
    is_on_ = true;
    world_.network.switch_on(host_);
    return replicas_->start_all();
  }
  const Status started = start_core(confirmation);
  (void)disk.take_latency();
  (void)token.take_latency();
  if (disk.is_down()) {
    crash(cut_);
    return;
  }
  if (started) {
    refused_starts_ = 0;
    store().database().postpone_emptying();
    world_.network.switch_on(host_);
    world_.trace.event(world_.queue.now(), plan_.name, "up");
    world_.trace.say(world_.queue.now(), plan_.name, [&] {
      return "up again, ledger " + std::to_string(core().ledger().tree().value().size);
    });
    world_.witness.started(*this);
    return;
  }
  world_.trace.event(world_.queue.now(), plan_.name, "does not start");
  world_.trace.say(world_.queue.now(), plan_.name,
                   [&] { return "does not start: " + started.error().message; });
  world_.witness.failed_to_start(*this, started.error());
  process_.kill();
  ++refused_starts_;
  // What an operator does, after a while: looks at the clock.
  if (started.error().code == Code::clock_behind) clock.set_right();
  try_again(std::min<Time>(plan_.restart * refused_starts_, minute));
}

Status NodeHost::start_core(node::ClockConfirmation confirmation) {
  // A clock that is right, and yet behind the last record, is vouched for by the operator. One
  // that is ahead, if only by its drift, would move the horizon there.
  if (refused_starts_ > 0 && !clock.is_wrong()) confirmation = node::ClockConfirmation::given;
  if (confirmation == node::ClockConfirmation::given) ++vouches_;
  return process_.start(*plan_.policy, now(), confirmation);
}

Status NodeHost::stop() {
  Status stopped = Done{};
  run(no_process, [&](NodeProcess& process, ProcessId, const node::Now& now) {
    stopped = process.stop(now);
    process.kill();
  });
  world_.trace.say(world_.queue.now(), plan_.name, [] { return std::string("stops"); });
  crash(Cut::keep, true);
  return stopped;
}

void NodeHost::mend() {
  disk.set_capacity(std::nullopt);
  disk.fail_syncs(0);
  disk.fail_reads(0);
  disk.crash_at(0);
  disk.set_sync_time(plan_.sync);
  token.set_rates({});
  token.set_call_time(plan_.token_call);
  token.fail_until(world_.queue.now(), custody::State::ready);
  bool was_wrong = clock.is_wrong() || is_stuck(5 * second);
  clock.set_right();
  was_wrong = was_wrong || (process_.is_up() && is_behind_its_records());
  if (was_wrong && is_up()) crash(Cut::keep);
  start();
}

Status NodeHost::change_store(const std::function<Status(store::Store&)>& change) {
  if (replicas_ != nullptr) return replicas_->change_store(change);
  QUORATE_INVARIANT(!is_up());
  Status changed = process_.open();
  if (changed) changed = change(process_.store());
  process_.kill();
  if (disk.is_down()) crash(cut_, stays_down_);
  return changed;
}

void NodeHost::change_files(const node::NodeFiles& files, Reload reload) {
  config_ = files.config;
  plan_.policy = &files.policy;
  if (reload == Reload::later) return;
  if (replicas_ != nullptr) return replicas_->reload_all();
  bool is_in_force = false;
  run(no_process, [&](NodeProcess& process, ProcessId, const node::Now& now) {
    const auto needing_restart = process.core().reload_all(files, now);
    is_in_force = needing_restart && needing_restart->empty();
  });
  if (!is_in_force && is_up()) crash(Cut::keep);
}

ProcessId NodeHost::run(ProcessId which, const Work& work) {
  if (!is_up() || world_.queue.now() < paused_until_) return no_process;
  token.set_now(world_.queue.now());
  latest_ms_ = std::max(latest_ms_, now().wall_ms);
  ProcessId id = generation_ + 1;
  if (replicas_ != nullptr) {
    id = replicas_->run(which, work);
  } else if (which == no_process || which == id) {
    work(process_, id, now());
  } else {
    return no_process;
  }
  if (!disk.is_down()) return id;
  crash(cut_);
  return no_process;
}

bool NodeHost::maintain(std::size_t slices, int log_pages, ProcessId which) {
  bool is_more_due = false;
  if (is_busy_) return false;  // one thread does both
  run(which, [&](NodeProcess& process, ProcessId, const node::Now& now) {
    do {
      is_more_due = process.core().maintain(now);
    } while (is_more_due && --slices > 0);
    (void)process.store().database().empty_log(
        log_pages);  // whoever needs the disk next is refused
    (void)disk.take_latency();
  });
  return is_more_due;
}

void NodeHost::change_policy(const node::PolicyFiles& policy) {
  plan_.policy = &policy;
  if (!is_up()) return;
  const Status result = core().reload(policy, now());
  if (disk.is_down()) {
    crash(cut_);
    return;
  }
  world_.trace.say(world_.queue.now(), plan_.name, [&] {
    return result ? std::string("takes its policy in other words")
                  : "keeps its policy: " + result.error().message;
  });
}

bool NodeHost::is_behind_its_records() {
  return core().ledger().last_record_ms().value_or(0) > now().wall_ms ||
         core().storage().horizon_ms > now().wall_ms + store::Verdicts::retention_s * 1000;
}

void NodeHost::try_again(Time delay) {
  const std::uint64_t generation = generation_;
  world_.queue.in(delay, [this, generation] {
    if (generation == generation_ && !stays_down_) start();
  });
}

void NodeHost::crash(Cut cut, bool stays_down) {
  ++generation_;
  ++crashes_;
  stays_down_ = stays_down;
  disk.stop();
  process_.kill();
  is_on_ = false;
  if (replicas_ != nullptr) replicas_->kill_all();
  disk.power_cut(cut);
  drop_calls();
  is_busy_ = false;
  paused_until_ = 0;
  world_.network.switch_off(host_, cut == Cut::keep);
  world_.trace.event(world_.queue.now(), plan_.name, "crash");
  world_.trace.say(world_.queue.now(), plan_.name, [&] {
    return cut == Cut::keep ? std::string("** killed **")
                            : "** power cut (" + std::string(sim::name(cut)) + ") **";
  });
  world_.witness.crashed(*this, cut);
  if (!stays_down) try_again(plan_.restart);
}

void NodeHost::drop_calls() {
  guests_.clear();
  inbox_.clear();
  for (const auto& [id, answered] : std::exchange(calls_, {})) answered(std::nullopt);
}

void NodeHost::crash_within(std::uint64_t n, Cut cut) {
  cut_ = cut;
  disk.crash_at(disk.operations() + 1 + n);
}

void NodeHost::crash_here(Cut cut) {
  cut_ = cut;
  disk.stop();
  token.fail_until(world_.queue.now() + 1, custody::State::absent);
}

void NodeHost::pause(Time time) {
  if (!is_up()) return;
  const Time start_time = std::max(paused_until_, world_.queue.now());
  const Time until = world_.queue.now() + time;
  if (until <= start_time) return;  // within a longer pause
  paused_until_ = until;
  const std::uint64_t generation = generation_;
  world_.queue.at(until, [this, generation, stood_still = until - start_time] {
    if (generation != generation_) return;
    clock.pause(stood_still);
    serve();
  });
}

End* NodeHost::accept(ConnectionId connection, const ed25519::Point& client) {
  if (!is_up() || config_.find_client(client) == nullptr) return nullptr;
  guests_.emplace(connection, Guest{client, {}, {}});
  return this;
}

void NodeHost::closed(ConnectionId connection, const std::string& /*why*/) {
  guests_.erase(connection);
}

void NodeHost::received(ConnectionId connection, ByteView bytes) {
  const auto found = guests_.find(connection);
  if (found == guests_.end()) return;
  Guest& guest = found->second;
  guest.reader.feed(bytes);
  while (true) {
    Result<std::optional<Bytes>> message = guest.reader.next();
    if (message && !*message) break;
    Result<wire::v1::Ask> call =
        message ? wire::decode_call(**message) : Result<wire::v1::Ask>(Unexpected(message.error()));
    if (!call || guest.open.contains(call->id()) || guest.open.size() >= max_in_flight) {
      refuse(connection, 0, call ? Error{Code::malformed, "two open asks"} : call.error());
      guests_.erase(found);
      world_.network.close(connection, Side::server);
      return;
    }
    if (inbox_.size() >= max_waiting) {
      refuse(connection, call->id(), {Code::busy, "too many requests are queued"});
      continue;
    }
    Result<node::Call> decoded = node::decode(*call);
    if (!decoded) {
      refuse(connection, call->id(), decoded.error());
      continue;
    }
    guest.open.insert(call->id());
    inbox_.push_back({connection, call->id(), {guest.client, *std::move(decoded)}});
  }
  serve();
}

void NodeHost::submit_call(node::ClientCall incoming, Answered answered) {
  if (!is_up()) return answered(std::nullopt);
  calls_.emplace(++last_call_, std::move(answered));
  inbox_.push_back({0, last_call_, std::move(incoming)});
  serve();
}

void NodeHost::serve() {
  if (is_busy_ || inbox_.empty() || !is_up() || world_.queue.now() < paused_until_) return;
  const ProcessId chosen =
      replicas_ != nullptr ? replicas_->process_of(inbox_.front().asked.client) : no_process;
  std::size_t waiting = inbox_.size();
  if (replicas_ != nullptr) {
    const auto is_for_another = [&](const Waiting& queued) {
      return replicas_->process_of(queued.asked.client) != chosen;
    };
    waiting =
        static_cast<std::size_t>(std::ranges::find_if(inbox_, is_for_another) - inbox_.begin());
  }
  std::vector<Waiting> batch;
  std::vector<node::ClientCall> calls;
  std::vector<std::optional<node::Answer>> answers;
  std::vector<std::string> alarms;
  const auto handle = [&](NodeProcess& process, ProcessId id, const node::Now& now) {
    const std::size_t max_count = QUORATE_SOMETIMES("batch of one") ? 1 : batch_limit;
    for (; waiting > 0 && batch.size() < max_count; --waiting, inbox_.pop_front()) {
      if (const auto job = process.core().job_before(inbox_.front().asked.call)) {
        retry_after_job(*job, inbox_.front(), id);
      } else {
        calls.push_back(batch.emplace_back(std::move(inbox_.front())).asked);
      }
    }
    sql::Database& database = process.store().database();
    if (!database.write_problem().empty()) database.inspect_disk();  // as node/server does
    std::vector<node::PostponedStep> postponed;
    answers = process.core().handle(calls, now, nullptr, &postponed);
    for (const node::PostponedStep& step : postponed)
      retry_after_job(step.job, batch[step.call_index], id);
    alarms = process.core().take_alarms();
  };
  const ProcessId served_by = run(chosen, handle);
  if (served_by == no_process) {  // nothing of what it answered leaves
    if (!is_on_) return;
    drop_calls();  // as a load balancer does
    world_.network.switch_off(host_, true);
    return world_.network.switch_on(host_);
  }
  world_.witness.judged(*this, calls, answers);
  for (const std::string& alarm : alarms)
    world_.trace.say(world_.queue.now(), plan_.name, [&] { return alarm; });
  is_busy_ = true;
  const Time elapsed = plan_.compute * batch.size() + disk.take_latency() + token.take_latency();
  busy_until_ = world_.queue.now() + elapsed;
  world_.queue.in(elapsed, [this, generation = generation_, served_by, batch = std::move(batch),
                            answers = std::move(answers)]() mutable {
    if (generation != generation_) return;
    is_busy_ = false;
    finish_batch(batch, std::move(answers), served_by);
    serve();
  });
}

// The core gets the result only after as long as some batches take, and serves others meanwhile.
void NodeHost::retry_after_job(const containers::BackgroundJob& job, const Waiting& waiting,
                               ProcessId at) {
  constexpr Time batches = 8;
  world_.queue.in(plan_.compute * batches,
                  [this, generation = generation_, finish = job(), waiting, at] {
                    if (generation != generation_) return;
                    bool is_finished = false;
                    run(at, [&](NodeProcess&, ProcessId, const node::Now&) {
                      finish();
                      is_finished = true;
                    });
                    // A paused process finds the result when it wakes. Without it, the core would
                    // postpone the request for ever.
                    if (!is_finished) finish();
                    inbox_.push_back(waiting);
                    serve();
                  });
}

void NodeHost::finish_batch(const std::vector<Waiting>& batch,
                            std::vector<std::optional<node::Answer>> answers, ProcessId at) {
  const std::uint64_t generation = generation_;
  for (std::size_t i = 0; i < batch.size() && generation == generation_; ++i) {
    if (answers[i]) leave(batch[i], *std::move(answers[i]));
  }
  // What node/server does once a batch's answers have left. Here it takes no time.
  if (generation == generation_) maintain(1 + batch.size() / calls_per_slice, usual_log_pages, at);
}

void NodeHost::leave(const Waiting& waiting, node::Answer answer) {
  world_.witness.leaves(*this, waiting.asked, answer);
  std::optional<Time> held = 0;
  if (behaviour_ != nullptr &&
      (waiting.connection != 0 || (lies_to_calls && is_signing(waiting.asked.call))))
    held = behaviour_->leaving(*this, waiting.asked, answer);
  if (!held) return;
  if (*held == 0) return hand_out(waiting, answer);
  world_.queue.in(*held, [this, generation = generation_, waiting, answer] {
    if (generation == generation_) hand_out(waiting, answer);
  });
}

void NodeHost::hand_out(const Waiting& waiting, const node::Answer& answer) {
  if (waiting.connection != 0) return reply(waiting.connection, waiting.id, node::encode(answer));
  const auto open = calls_.extract(waiting.id);
  if (!open.empty()) open.mapped()(answer);
}

void NodeHost::refuse(ConnectionId connection, std::uint64_t id, const Error& error) {
  wire::v1::Answer answer;
  answer.mutable_refused()->set_code(number(error.code));
  answer.mutable_refused()->set_reason(error.message);
  if (error.code == Code::busy) answer.mutable_refused()->set_wait_s(node::busy_wait_s);
  reply(connection, id, std::move(answer));
}

void NodeHost::reply(ConnectionId connection, std::uint64_t id, wire::v1::Answer message) {
  const auto found = guests_.find(connection);
  if (found == guests_.end()) return;  // it has gone
  found->second.open.erase(id);
  message.set_id(id);
  const Result<Bytes> frame = wire::frame(wire::encode(message));
  if (!frame) return;
  world_.witness.sent(*this, *frame);
  world_.network.send(connection, Side::server, *frame);
}

}  // namespace quorate::sim
