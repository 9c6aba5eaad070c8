#include "sim/scenarios/replicas/site.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "node/replication/administer.h"
#include "proto/ledger/checkpoint.h"

namespace quorate::sim::replicated {
namespace {

constexpr sql::Server::Timeouts timeouts_of_command{.wait_ms = 2000, .idle_ms = 60'000};

std::string origin_of(const NodeHost& node) { return ledger::origin_of("sim", node.name()); }

Machine machine_of(Machine shared, Entropy& entropy, const std::string& name) {
  return {shared.config,   database_file,
          shared.files,    shared.token,
          entropy,         shared.identity,
          shared.cosigner, shared.list_limits,
          shared.segments, replication::Own{name, "sim", "/"}};
}

}  // namespace

Replica::Replica(NodeHost& node, const std::string& called, const std::string& label)
    : name(called),
      disk(label, node.world().seed),
      entropy(node.world().seed, label + "/entropy"),
      process(machine_of(node.machine(), entropy, called)),
      shared_(node.disk) {}

Site::Site(Cluster& its_cluster, Host its_host)
    : cluster(its_cluster),
      host(its_host),
      oracle({cluster.name_of(host), origin_of(cluster.node(host)), cluster.identity(host),
              cluster.node(host).cosigner()},
             std::bind_front(&Cluster::violate, &cluster)),
      node_(cluster.node(host)),
      balancer_(cluster.seed, "replicas/balancer") {
  promote({node_.disk.snapshot()});
  node_.token.around_write = [this] { before_and_after_token_write(); };
  node_.move_to(*this);
  if (const Status moved = enable(add_replica()); !moved)
    oracle.violate("P5", "the node does not move to a server: " + moved.error().message);
}

Site::~Site() {
  for (Replica& replica : machines_) {
    replica.disk.stop();
    replica.process.kill();
  }
}

// Its monotonic clock never stands still.
node::Now Site::now(const Replica& replica) const {
  const auto running_ms = static_cast<std::int64_t>(cluster.now() / millisecond);
  const std::int64_t wall_ms =
      static_cast<std::int64_t>(node_.now().wall_ms) + replica.clock_ahead_s * 1000;
  return {static_cast<std::uint64_t>(wall_ms), {running_ms, wall_ms - running_ms}};
}

// --- the move

Wiring Site::wiring_of_command(Disk& disk) {
  return {disk, [this]() -> Instance& { return *primary_; },
          [this] { return cluster.world.true_ms(); }};
}

// The last steps of `quorate-node database move`. The server has begun with the node's file.
Status Site::enable(Replica& first) {
  Connection database(wiring_of_command(first.disk));
  QUORATE_CHECK(database.lock(timeouts_of_command));
  QUORATE_CHECK(database.begin());
  QUORATE_CHECK(replication::create_tables(database, origin_of(node_), {1}));
  QUORATE_CHECK(database.commit());
  QUORATE_TRY(const auto opened,
              ledger::Ledger::open(database, origin_of(node_), cluster.identity(host)));
  return replication::enable(database, *opened, cluster.entropy, *first.process.machine().replica);
}

// --- replicas

Replica& Site::add_replica() {
  std::string name = "a";
  while (std::ranges::find(replicas_, name, &Replica::name) != replicas_.end()) ++name.front();
  const std::string label = "replica" + std::to_string(machines_.size());
  return *replicas_.emplace_back(&machines_.emplace_back(node_, name, label));
}

void Site::remove_replica(Replica& replica) {
  kill(replica);
  std::erase(replicas_, &replica);
}

void Site::before_and_after_token_write() {
  Replica* const writer = running_;
  if (writer == nullptr) return;
  writer->connection->reach(Point::token);
  // A dead process changes no key. Nobody else runs until its call has returned.
  if (writer->disk.is_down()) node_.token.fail_until(never, custody::State::absent);
}

bool Site::run_on(Replica& replica, const std::function<void()>& work) {
  QUORATE_INVARIANT(!replica.is_in_call);
  replica.is_in_call = true;
  node_.token.set_now(cluster.now());
  Replica* const outer = std::exchange(running_, &replica);
  work();
  running_ = outer;
  replica.is_in_call = false;
  if (!replica.disk.is_down()) return true;
  cluster.say(replica.name, "** dies (" + std::string(name(replica.next_cut)) + ") **");
  replica.process.kill();
  replica.disk.power_cut(replica.next_cut);
  node_.token.fail_until(0, custody::State::ready);
  return false;
}

Status Site::open(Replica& replica) {
  const auto route = [this, &replica]() -> Instance& {
    return replica.reaches_former && former_ ? *former_ : *primary_;
  };
  const auto at = [this, &replica](Point point) {
    std::optional<Trap>& trap = replica.trap;
    if (!replica.is_in_call || !trap || trap->point != point || --trap->n > 0) return;
    running_ = nullptr;
    std::exchange(trap, {})->action();
    running_ = &replica;
  };
  auto connection = std::make_unique<Connection>(
      Wiring{replica.disk, route, [this] { return cluster.world.true_ms(); }, at, &replica});
  replica.connection = connection.get();
  replica.id = ++last_id_;
  replica.loaded = &node_.policy();
  QUORATE_CHECK(replica.process.open(std::move(connection)));
  return replica.process.start(*replica.loaded, now(replica));
}

void Site::start(Replica& replica) {
  if (replica.is_up() || replica.is_in_call) return;
  Status started = Done{};
  if (!run_on(replica, [&] { started = open(replica); })) return;
  if (started) return cluster.say(replica.name, "starts");
  replica.process.kill();
  cluster.say(replica.name, "does not start: " + started.error().message);
  if (started.error().code == Code::ledger_rewritten)
    oracle.violate("P11", replica.name + " does not start: " + started.error().message);
}

void Site::stop(Replica& replica) {
  if (!replica.is_idle()) return;
  cluster.say(replica.name, "stops");
  // Without a server the stop is not recorded, and the program ends all the same.
  if (run_on(replica, [&] { (void)replica.process.core().stop(now(replica)); }))
    replica.process.kill();
}

void Site::kill(Replica& replica) {
  if (replica.is_in_call) return replica.disk.stop();
  if (replica.is_up()) run_on(replica, [&] { replica.disk.stop(); });
}

void Site::reload(Replica& replica) {
  if (!replica.is_idle()) return;
  const node::PolicyFiles* const read = &node_.policy();
  Result<std::vector<std::string>> loaded;
  if (!run_on(replica,
              [&] { loaded = replica.process.core().reload_all(node_.files(), now(replica)); }))
    return;
  if (!loaded) return cluster.say(replica.name, "does not reload: " + loaded.error().message);
  replica.loaded = read;
  cluster.say(replica.name, "reloads");
  cluster.count("reloads of replicas");
}

void Site::beat(Replica& replica) {
  if (!replica.is_idle()) return;
  run_on(replica, [&] {
    node::Core& core = replica.process.core();
    (void)core.report_health(now(replica));
    (void)core.maintain(now(replica));
    for (const std::string& alarm : core.take_alarms()) cluster.say(replica.name, alarm);
  });
}

std::vector<node::Answer> Site::call_all(Replica& replica, std::vector<node::Call> batch) {
  if (!is_hurried) cluster.pass(10 * millisecond);
  if (!replica.is_idle()) return {};
  std::vector<node::ClientCall> calls;
  calls.reserve(batch.size());
  for (node::Call& rpc : batch)
    calls.push_back({cluster.person(client).key.public_key(), std::move(rpc)});
  const std::uint64_t shown = oracle.shown();
  std::vector<std::optional<node::Answer>> slots;
  if (!run_on(replica, [&] { slots = replica.process.core().handle(calls, now(replica)); }))
    return {};
  shown_before_ = shown;
  node_.clock.jump_ms(replica.clock_ahead_s * 1000);  // for the observer
  cluster.observer.judged(node_, calls, slots);
  node_.clock.jump_ms(-replica.clock_ahead_s * 1000);
  shown_before_.reset();
  std::vector<node::Answer> answers;
  for (std::optional<node::Answer>& slot : slots) {
    const node::Answer& answer = answers.emplace_back(std::move(slot).value());
    cluster.world.trace.event(cluster.now(), replica.name, std::to_string(answer.index()));
    if (const auto* const refused = std::get_if<node::Refused>(&answer)) {
      cluster.count("a replica refuses: " + std::string(name(refused->refusal.error.code)));
      cluster.say(replica.name, "refuses: " + refused->refusal.error.message);
    }
  }
  return answers;
}

std::optional<node::Answer> Site::call(Replica& replica, node::Call rpc) {
  std::vector<node::Answer> answers = call_all(replica, {std::move(rpc)});
  if (answers.empty()) return std::nullopt;
  return std::move(answers.front());
}

// --- servers

void Site::promote(const Copy& copy) {
  QUORATE_INVARIANT(!former_);
  const std::string name = "server" + std::to_string(++servers_);
  former_ = std::exchange(primary_, std::make_unique<Instance>(cluster.seed, name, copy, oracle));
  cluster.say(name, "is the primary");
}

void Site::return_to_former() {
  QUORATE_INVARIANT(former_ != nullptr);
  std::swap(primary_, former_);
  cluster.say(primary_->name(), "is the primary again");
}

Status Site::strike_off(const std::string& name) {
  cluster.say("operator", "$ database accept " + name);
  Disk disk("operator", cluster.seed);
  Connection database(wiring_of_command(disk));
  QUORATE_TRY(const sql::Server::Locked locked, database.lock(timeouts_of_command));
  return replication::strike_off(database, name, locked.time_ms);
}

// --- for the node's host. Nothing here waits, so it leaves alone a replica whose trap might.

void Site::start_all() {
  for (Replica* const replica : replicas_) {
    if (!replica->trap) start(*replica);
  }
}

void Site::kill_all() {
  for (Replica* const replica : replicas_) kill(*replica);
}

void Site::reload_all() {
  for (Replica* const replica : replicas_) {
    if (!replica->trap) reload(*replica);
    if (replica->loaded != &node_.policy()) kill(*replica);
  }
  start_all();
}

Status Site::change_store(const std::function<Status(store::Store&)>& change) {
  if (!is_settled()) return fail(Code::busy, "the replicas have not proved the database");
  Disk disk("operator", cluster.seed);
  QUORATE_TRY(const auto opened,
              store::Store::open(std::make_unique<Connection>(wiring_of_command(disk))));
  sql::Database& database = opened->database();
  QUORATE_CHECK(database.server()->lock(timeouts_of_command));
  QUORATE_CHECK(change(*opened));
  return replication::note_change(database, cluster.entropy);
}

Replica* Site::any_for_balancer(ProcessId which) {
  std::vector<Replica*> able;
  for (Replica* const replica : replicas_) {
    if (replica->is_idle() && (!replica->trap || replica->trap->is_for_anybody) &&
        (which == no_process || replica->id == which))
      able.push_back(replica);
  }
  return able.empty() ? nullptr : able[balancer_.below(able.size())];
}

ProcessId Site::run(ProcessId which, const Work& work) {
  Replica* const replica = any_for_balancer(which);
  const bool has_run = replica != nullptr && run_on(*replica, [&] {
                         work(replica->process, replica->id, now(*replica));
                       });
  return has_run ? replica->id : no_process;
}

// A client that has been silent for a minute connects anew.
ProcessId Site::process_of(const ed25519::Point& caller) {
  auto& [id, called_at] = connected_[caller];
  if (id == no_process || cluster.now() - called_at > minute || any_for_balancer(id) == nullptr) {
    const Replica* const next = any_for_balancer(no_process);
    id = next != nullptr ? next->id : no_process;
  }
  called_at = cluster.now();
  return id;
}

NodeProcess* Site::idle() {
  Replica* found = nullptr;
  for (Replica* const replica : replicas_) {
    if (replica->is_idle() && (found == nullptr || replica->connection->is_connected()))
      found = replica;
  }
  return found != nullptr ? &found->process : nullptr;
}

bool Site::is_settled() { return node_.is_up() && !former_ && primary_->is_quiet(); }

}  // namespace quorate::sim::replicated
