#include "sim/scenarios/years/play.h"

#include <algorithm>
#include <array>

#include "node/ledger/migration.h"
#include "proto/ledger/checkpoint.h"
#include "proto/ledger/receipt.h"
#include "sim/scenarios/commands/roots.h"
#include "sim/scenarios/sample_requests.h"
#include "sim/world/setting.h"

namespace quorate::sim::years {

// Remembers what one node has approved, however much that node prunes and erases. A node charges
// its limits with the first approval that it writes for a request. So a second approval in its
// ledger, under the same policy and lists, is a second charge.

class Oracle {
 public:
  // With 0 the node must keep all texts.
  Oracle(Cluster& cluster, Host host, std::uint64_t keep_texts_s)
      : cluster_(cluster), node_(cluster.node(host)), keep_texts_ms_(keep_texts_s * 1000) {}

  // The node may judge a request anew from now on.
  void lists_changed() { ++list_changes_; }
  // P23.
  void approved(const SampleRequest& sample, ByteView signed_verdict);
  // P5, of a node that is well.
  void refused(const SampleRequest& sample, const Error& error);
  // Of a node that trusts its clock: each living certificate's serial is still taken (P23). No
  // request can be made to derive another's serial, so the store is asked.
  void check_serials(const statement::RootId& root_id);
  // None is gone before its time (P11). Returns how many are gone.
  std::uint64_t check_statements();

 private:
  struct Approval {
    const SampleRequest* sample;
    std::uint64_t first_leaf;
    std::uint64_t last_leaf;
    std::size_t vouches;
    std::pair<const node::PolicyFiles*, std::size_t> rules;
  };

  // The operator has used --accept-clock since, and that may have freed living serials.
  bool may_be_forgotten(const Approval& approval) const {
    return approval.vouches != node_.vouches();
  }
  bool may_be_erased(std::uint64_t leaf);

  Cluster& cluster_;
  NodeHost& node_;
  std::uint64_t keep_texts_ms_;
  std::size_t list_changes_ = 0;
  std::map<std::size_t, Approval> approvals_;  // by the wish's number
};

// What a requester and an operator do with one node of the cluster, with the oracle looking on. A
// partial of this node counts as a certificate.

// Of all nodes.
struct Settings {
  std::uint64_t archive_after_days = 0;  // 0: never
  std::uint64_t keep_texts_days = 0;     // 0: for ever
  int log_pages = 100;                   // at which the log is emptied when time passes
};

class Life : public Workload {
 public:
  Life(Cluster& its_cluster, Host its_host, const Settings& settings);

  void prepare() override;
  // After one more power cut the node must have everything, and sign.
  void settle() override;
  void judged(NodeHost& judge, std::span<const quorate::node::ClientCall> calls,
              std::span<const std::optional<quorate::node::Answer>> answers) override;
  void failed_to_start(NodeHost& which, const Error& error) override;

 protected:
  // --- time

  std::uint64_t clock_s() const { return node.now().wall_ms / 1000; }
  void set_clock(std::uint64_t unix_s);
  // The node does its maintenance after each of the steps, if it is up.
  void pass(std::uint64_t seconds, std::uint64_t steps = 1);

  // --- requests

  const SampleRequest& new_sample(std::uint64_t from_s, std::uint64_t serial = 0);
  // True: a partial has left.
  bool serve(const SampleRequest& sample);

  // --- the operator

  // Where the node does not trust its clock, the operator sets it right, and then vouches for it.
  void start(
      quorate::node::ClockConfirmation confirmation = quorate::node::ClockConfirmation::none);
  // It stops the node first, and fails where there is an archive.
  void downgrade();
  // No fault is pending afterwards.
  void repair_disk();

  std::uint64_t segments() { return node.is_up() ? node.core().storage().archive.segments : 0; }

  Cluster& cluster;
  const Host host;
  NodeHost& node;
  SampleRequests samples;
  bool may_disk_fail = false;  // set by whoever makes it fail, until repair_disk()

 private:
  bool is_well_since(Time since);

  Settings settings_;
  Oracle oracle_;
};

namespace {

Settings draw_settings(Seed seed) {
  Stream stream(seed, "years/settings");
  Settings settings;
  if (stream.chance(percent(75))) settings.archive_after_days = stream.between(9, 15);
  if (stream.chance(percent(60))) settings.keep_texts_days = stream.log_uniform(1, 60);
  settings.log_pages = static_cast<int>(stream.log_uniform(16, 1000));
  return settings;
}

// Most faults do harm only in a particular order, so each scene is a short script. It begins and
// ends with a node that is up, a right clock and a disk that works.
class Play final : public Life {
 public:
  explicit Play(Cluster& its_cluster)
      : Life(its_cluster, 1, draw_settings(its_cluster.seed)), disk_(node.disk), drawn_(0, "") {}

  void play(Stream& draws) override {
    using Scene = void (Play::*)();
    constexpr std::array<Scene, 13> scenes = {
        &Play::work,         &Play::work,           &Play::fill_a_segment, &Play::crash_at_work,
        &Play::stay_down,    &Play::clock_ahead,    &Play::clock_back,     &Play::clock_anywhere,
        &Play::commit_fails, &Play::emptying_fails, &Play::migrate,        &Play::archive_is_away,
        &Play::vouch_ahead};
    if (cluster.now() > 400 * day) return;  // roots and retirements of other workloads would end
    drawn_ = draws;
    cut_ = std::array{Cut::drop, Cut::keep, Cut::subset, Cut::torn}.at(drawn_.below(4));
    cluster.wait_for_moment();
    cluster.disturb(host, "years", never);
    (this->*scenes.at(drawn_.below(scenes.size())))();
    disk_.set_observer({}, "years");
    repair_disk();
    set_clock(cluster.now_s());
    if (node.is_up() && node.is_behind_its_records()) (void)node.stop();
    start();
    cluster.disturb(host, "years", cluster.now() + minute);
  }

 private:
  // Chosen serials are so few that they meet.
  const SampleRequest& any_new_sample() {
    return new_sample(clock_s(), drawn_.chance(one_in(4)) ? drawn_.between(1, 12) : 0);
  }
  const SampleRequest& served_sample() {
    const SampleRequest& sample = any_new_sample();
    serve(sample);
    return sample;
  }
  void crash_soon(std::uint64_t within) {
    node.crash_within(drawn_.log_uniform(1, within) - 1, cut_);
  }
  void go_down() { drawn_.chance(one_in(2)) ? (void)node.stop() : node.crash(cut_, true); }

  void aim_at_archive() {
    disk_.set_observer(
        [this](std::string_view file, ByteView /*bytes*/) {
          if (!file.starts_with("/archive/") || !drawn_.chance(one_in(4))) return;
          cluster.count("faults in the archive");
          if (drawn_.chance(percent(75))) return crash_soon(40);
          may_disk_fail = true;
          disk_.fail_syncs();
        },
        "years");
  }

  void work() {
    for (auto left = drawn_.between(2, 4); left > 0; --left) {
      const SampleRequest& sample = served_sample();
      pass(drawn_.log_uniform(60, day_s));
      if (drawn_.chance(one_in(4))) serve(sample);
    }
    pass(drawn_.log_uniform(1, drawn_.chance(one_in(4)) ? 200 : 30) * day_s, 4);
  }

  void fill_a_segment() {
    for (int i = 0; i < 16; ++i) served_sample();
    aim_at_archive();
    pass(drawn_.between(16, 30) * day_s, 4);
  }

  void crash_at_work() {
    crash_soon(100);
    const SampleRequest& sample = served_sample();
    pass(drawn_.log_uniform(60, 3 * day_s));
    serve(sample);
  }

  // Afterwards the horizon is behind the clock.
  void stay_down() {
    const SampleRequest& sample = served_sample();
    go_down();
    pass(drawn_.log_uniform(hour_s, 30 * day_s));
    start();
    serve(sample);
  }

  // The node records nothing meanwhile, so only its horizon can tell.
  void clock_ahead() {
    const SampleRequest& sample = served_sample();
    set_clock(cluster.now_s() + drawn_.log_uniform(2, 400) * day_s);
    pass(drawn_.log_uniform(120, 12 * hour_s), 2);
    set_clock(cluster.now_s());
    serve(sample);
  }

  // Into the window of a request that has been pruned.
  void clock_back() {
    const SampleRequest& sample = served_sample();
    const std::uint64_t then_s = cluster.now_s();
    pass(drawn_.between(2, 20) * day_s, 2);
    set_clock(then_s);
    if (drawn_.chance(one_in(4))) serve(sample);
    go_down();
    start(drawn_.chance(one_in(4)) ? quorate::node::ClockConfirmation::given
                                   : quorate::node::ClockConfirmation::none);
    serve(sample);
  }

  // The horizon follows the operator's word, so living requests are pruned. The node then refuses
  // the right clock until the operator vouches for that too.
  void vouch_ahead() {
    const SampleRequest& sample = served_sample();
    go_down();
    set_clock(cluster.now_s() + drawn_.log_uniform(2, 400) * day_s);
    start(quorate::node::ClockConfirmation::given);
    pass(drawn_.log_uniform(120, 12 * hour_s), 2);
    go_down();
    set_clock(cluster.now_s());
    start();
    serve(sample);
  }

  // The requester's clock is as wrong as the node's.
  void clock_anywhere() {
    const SampleRequest& before = served_sample();
    const std::uint64_t wrong_s = drawn_.log_uniform(60, 400 * day_s);
    set_clock(drawn_.chance(one_in(2)) ? cluster.now_s() + wrong_s : cluster.now_s() - wrong_s);
    const SampleRequest& meanwhile = served_sample();
    pass(drawn_.log_uniform(60, 3 * day_s), 2);
    go_down();
    if (drawn_.chance(one_in(2))) set_clock(cluster.now_s());
    start();
    set_clock(cluster.now_s());
    pass(drawn_.log_uniform(60, 3 * day_s));
    serve(before);
    set_clock(meanwhile.valid_after);
    serve(meanwhile);
  }

  // The node goes on without a restart. What it signs then must survive a power cut.
  void go_on_after_failure(const SampleRequest& sample) {
    disk_.set_observer({}, "years");
    repair_disk();
    serve(sample);
    served_sample();
    if (drawn_.chance(one_in(3))) return;
    node.crash(cut_, true);
    start();
  }

  void commit_fails() {
    may_disk_fail = true;
    if (drawn_.chance(one_in(3))) {
      cluster.say("world", "the disk is full");
      disk_.set_capacity(0);
    } else {
      cluster.say("world", "the next sync fails");
      disk_.fail_syncs(drawn_.log_uniform(1, 3));
    }
    go_on_after_failure(served_sample());
  }

  // Emptying syncs the log, then writes the database's file and syncs that.
  void emptying_fails() {
    served_sample();
    cluster.say("world", "a sync fails while the log is emptied");
    cluster.count("faults while the log is emptied");
    may_disk_fail = true;
    const std::uint64_t syncs = drawn_.between(1, 3);
    if (drawn_.chance(one_in(3))) {
      disk_.fail_syncs(syncs);
    } else {
      disk_.set_observer(
          [this, syncs, is_first = true](std::string_view, ByteView) mutable {
            if (std::exchange(is_first, false)) disk_.fail_syncs(syncs);
          },
          "years");
    }
    node.maintain(1, 1);
    go_on_after_failure(served_sample());
  }

  void migrate() {
    const SampleRequest& sample = served_sample();
    (void)node.stop();
    if (drawn_.chance(one_in(2))) crash_soon(400);
    downgrade();
    pass(drawn_.log_uniform(60, 2 * day_s));
    start();
    serve(sample);
  }

  // Signing goes on, which the oracle checks as always.
  void archive_is_away() {
    const std::string file = "/archive/0.leaves";
    // With a node that distrusts its clock, or any other trouble, there would be a restart.
    if (segments() == 0 || !serve(new_sample(cluster.now_s())) || !disk_.rename(file, "/away"))
      return work();
    cluster.say("world", file + " is away for a while");
    pass(60);
    served_sample();
    node.mend();
    if (disk_.rename("/away", file))
      (void)disk_.sync_folder();  // a power cut may have brought it back
    pass(60);
  }

  Disk& disk_;
  Stream drawn_;
  Cut cut_ = Cut::drop;
};

class Sweep final : public Life {
 public:
  explicit Sweep(Cluster& its_cluster) : Life(its_cluster, 0, {9, 13}) {}
  void play(Stream& /*draws*/) override {}

  SweptRun run(Swept scenario, const std::optional<CrashPoint>& point) {
    cluster.observer.others.push_back(this);
    cluster.start_nodes();
    prepare();
    for (std::uint64_t i = 0; i < (scenario == Swept::archive ? 32U : 12U) && !cluster.is_over();
         ++i) {
      pass(4 * hour_s);
      serve(new_sample(cluster.now_s(), i % 4 == 0 ? i : 0));
    }
    const Crash crash({&node}, point);
    if (scenario == Swept::archive) {
      pass(12 * day_s, 12);
    } else {
      downgrade();
      start();
      pass(60);
    }
    const SweptRun out = crash.outcome();
    repair_disk();
    pass(120, 2);
    if (scenario == Swept::archive && segments() == 0)
      cluster.violate("P5", "no segment has moved to the archive");
    if (scenario == Swept::migration && !serve(samples.all().back()))
      cluster.violate("P5", "a request from before the migration is refused");
    settle();
    cluster.observer.at_end(cluster.nodes, cluster.now());
    return with_violations(out, cluster.observer.violations(), "P3");
  }
};

constexpr const char* root_name = "old-ssh";
constexpr const char* requester = "yvonne";  // and her client
constexpr std::size_t all_slices = 1000;

std::string age_line(const std::string& key, std::uint64_t days) {
  return days == 0 ? "" : key + " = \"" + std::to_string(days) + "d\"\n";
}

}  // namespace

std::unique_ptr<Workload> make_workload(Cluster& cluster) {
  return std::make_unique<Play>(cluster);
}

SweptRun run_swept(Swept scenario, Seed seed, const std::optional<CrashPoint>& point) {
  begin_run(seed);
  Cluster cluster(seed, {.machines = 2, .members = 2, .threshold = 2});
  return Sweep(cluster).run(scenario, point);
}

Life::Life(Cluster& its_cluster, Host its_host, const Settings& settings)
    : cluster(its_cluster),
      host(its_host),
      node(cluster.node(host)),
      samples(cluster, root_name),
      settings_(settings),
      oracle_(cluster, host, settings.keep_texts_days * day_s) {
  cluster.reserved.insert(host);
  // No run comes near the limit. It is there to be charged.
  const NodeTexts texts{age_line("archive_after", settings.archive_after_days) +
                            age_line("keep_texts", settings.keep_texts_days),
                        cluster.client_tables({requester}),
                        cluster.person_tables({requester}) + group_table("elders", {requester}) +
                            samples.profile("old", "elders") +
                            "limits = { per_requester = \"1000/1d\" }\n"};
  for (Host each = 0; each < cluster.size(); ++each) cluster.write(each, "years", texts);
}

void Life::prepare() {
  Home home{requester};
  if (!create_root(cluster, home, root_name, "ssh-user-ca"))
    cluster.violate("P5", "root old-ssh is not made in peace");
}

void Life::judged(NodeHost& judge, std::span<const quorate::node::ClientCall> calls,
                  std::span<const std::optional<quorate::node::Answer>> answers) {
  for (std::size_t i = 0; i < calls.size() && &judge == &node; ++i) {
    if (std::holds_alternative<quorate::node::Publish>(calls[i].call) ||
        std::holds_alternative<quorate::node::Take>(calls[i].call))
      oracle_.lists_changed();
    const auto* const partial =
        answers[i] ? std::get_if<quorate::node::PartialAnswer>(&*answers[i]) : nullptr;
    if (partial == nullptr) continue;
    const auto& call = std::get<quorate::node::SignCall>(calls[i].call);
    const SampleRequest* const sample = samples.find(call.request);
    if (sample == nullptr) continue;
    cluster.say(node.name(), "signs " + sample->name());
    oracle_.approved(*sample, partial->verdict);
    oracle_.check_serials(call.root);
  }
}

void Life::failed_to_start(NodeHost& which, const Error& error) {
  if (error.code == Code::clock_behind) cluster.count("starts refused for the clock");
  if (error.code == Code::ledger_rewritten && which.is_honest())
    cluster.violate("P11", which.name() + " does not start: " + error.message);
}

bool Life::is_well_since(Time since) {
  return !may_disk_fail && cluster.is_well_since(host, since, "years");
}

// --- time

void Life::set_clock(std::uint64_t unix_s) {
  const std::int64_t ahead_s =
      static_cast<std::int64_t>(unix_s) - static_cast<std::int64_t>(cluster.now_s());
  if (ahead_s == 0 && !node.clock.is_wrong()) return;
  node.clock.set_right();
  node.clock.jump_ms(ahead_s * 1000);
  cluster.say(node.name(), "!! its clock is wrong by " + std::to_string(ahead_s) + " s");
}

void Life::pass(std::uint64_t seconds, std::uint64_t steps) {
  for (std::uint64_t step = 0; step < steps; ++step) {
    cluster.pass(seconds / steps * second);
    const std::size_t crashes = node.crashes();
    if (node.maintain(all_slices, settings_.log_pages) && crashes == node.crashes())
      cluster.violate("P5", node.name() + " does not end its upkeep");
  }
}

// --- requests

const SampleRequest& Life::new_sample(std::uint64_t from_s, std::uint64_t serial) {
  return samples.add(requester, "old", from_s, serial);
}

bool Life::serve(const SampleRequest& sample) {
  if (!node.is_up()) cluster.pass(minute);
  const Time start_time = cluster.now();
  const Cluster::Reply reply =
      cluster.sign_alone(host, requester, cluster.newest(root_name), sample.request);
  const auto* const refused = reply ? std::get_if<quorate::node::Refused>(&*reply) : nullptr;
  if (refused == nullptr) return reply.has_value();
  const Error& error = refused->refusal.error;
  if (error.code == Code::serial_taken) cluster.count("serials refused");
  if (is_well_since(start_time)) oracle_.refused(sample, error);
  if (error.code == Code::clock_behind && !node.clock.is_wrong()) {
    repair_disk();
    (void)node.stop();
    start();
  }
  return false;
}

// --- the operator

void Life::start(quorate::node::ClockConfirmation confirmation) {
  node.disk.set_capacity(std::nullopt);
  const Time start_time = cluster.now();
  if (confirmation == quorate::node::ClockConfirmation::given)
    cluster.count("starts with --accept-clock");
  node.start(confirmation);
  cluster.wait_until([&] { return node.is_up() || cluster.now() - start_time > minute; });
  if (!node.is_up() && is_well_since(start_time))
    cluster.violate("P5", node.name() + " does not start");
}

void Life::downgrade() {
  (void)node.stop();
  cluster.say(node.name(), "$ database downgrade");
  const std::size_t crashes = node.crashes();
  const Status downgraded = node.change_store([&](store::Store& store) -> Status {
    QUORATE_TRY(const auto opened,
                ledger::Ledger::open(store.database(), ledger::origin_of("sim", node.name()),
                                     node.identity().public_key()));
    QUORATE_CHECK(quorate::node::downgrade_format(store, *opened, node.identity(),
                                                  [](std::uint64_t, std::uint64_t) {}));
    return Done{};
  });
  if (downgraded) return cluster.count("downgrades");
  const Error& error = downgraded.error();
  if (crashes != node.crashes() || !is_well_since(cluster.now()) ||
      (error.code == Code::usage && (!node.disk.names_in("/archive").empty() ||
                                     error.message.find("holds a batch") != std::string::npos)))
    return;
  cluster.violate(error.code == Code::ledger_rewritten ? "P11" : "P5",
                  node.name() + " is not downgraded: " + error.message);
}

void Life::repair_disk() {
  node.disk.crash_at(0);
  node.disk.fail_syncs(0);
  node.disk.set_capacity(std::nullopt);
  may_disk_fail = false;
}

void Life::settle() {
  node.crash(Cut::drop, true);
  start();
  if (!serve(new_sample(cluster.now_s())) && !serve(samples.all().back()))
    cluster.violate("P5", "all faults have ended, and " + node.name() + " does not sign");
  if (!node.is_up()) return;
  cluster.counts["statements erased"] += oracle_.check_statements();
  cluster.counts["segments"] += segments();
}

void Oracle::approved(const SampleRequest& sample, ByteView signed_verdict) {
  const auto receipt =
      ledger::decode_receipt(ledger::decode_signed_verdict(signed_verdict).value().receipt);
  if (!receipt) return;  // P3 says so
  const Approval now{
      &sample, receipt->index, receipt->index, node_.vouches(), {&node_.policy(), list_changes_}};
  Approval& known = approvals_.emplace(sample.number, now).first->second;
  if (known.last_leaf != now.last_leaf) {
    if (!may_be_forgotten(known) && known.rules == now.rules) {
      cluster_.violate("P23", node_.name() + " charges " + sample.name() + " again in leaf " +
                                  std::to_string(now.last_leaf) +
                                  ", and nobody has used --accept-clock");
    }
    known = {&sample, known.first_leaf, now.last_leaf, now.vouches, now.rules};
  }
  for (const auto& [number, approval] : approvals_) {
    const SampleRequest& other = *approval.sample;
    if (number != sample.number && !may_be_forgotten(approval) && !may_be_forgotten(known) &&
        other.serial == sample.serial && other.valid_after < sample.valid_before &&
        sample.valid_after < other.valid_before)
      cluster_.violate(
          "P23", node_.name() + " gives one serial to " + other.name() + " and " + sample.name());
  }
}

void Oracle::refused(const SampleRequest& sample, const Error& error) {
  if (error.code == Code::expired || error.code == Code::not_yet ||
      error.code == Code::clock_behind)
    return;
  // A serial is kept for longer than the answer to its request.
  const auto before = approvals_.find(sample.number);
  if (error.code == Code::serial_taken &&
      (sample.has_chosen_serial ||
       (before != approvals_.end() && may_be_forgotten(before->second))))
    return;
  cluster_.violate("P5",
                   node_.name() + " refuses " + sample.name() + " without cause: " + error.message);
}

void Oracle::check_serials(const statement::RootId& root_id) {
  for (const auto& [number, approval] : approvals_) {
    const SampleRequest& sample = *approval.sample;
    if (may_be_forgotten(approval) || sample.valid_before <= node_.now().wall_ms / 1000) continue;
    const auto holder = node_.store().verdicts().serials().holder(root_id, sample.serial);
    if (holder && !holder->has_value())
      return cluster_.violate(
          "P23", node_.name() + " has freed the serial of the living " + sample.name());
  }
}

// A leaf that a wrong clock has dated ahead is old once a later one is.
bool Oracle::may_be_erased(std::uint64_t leaf) {
  ledger::Ledger& ledger = node_.core().ledger();
  for (; keep_texts_ms_ != 0 && leaf < ledger.tree().value().size; ++leaf) {
    const Result<ledger::Leaf> read = ledger.leaf(leaf);
    if (read && read->record.time_ms + keep_texts_ms_ < node_.latest_ms()) return true;
  }
  return false;
}

std::uint64_t Oracle::check_statements() {
  std::uint64_t gone = 0;
  for (const auto& [number, approval] : approvals_) {
    const Result<ledger::History> history =
        node_.core().ledger().history(approval.first_leaf, 1, 0);
    if (!history) {
      cluster_.violate("P11", node_.name() + " can't show its ledger: " + history.error().message);
      break;
    }
    const SampleRequest& sample = *approval.sample;
    if (std::ranges::count(ledger::unpacked(history->texts), sample.statement, &store::Text::text) >
        0)
      continue;
    ++gone;
    if (!may_be_erased(approval.first_leaf))
      cluster_.violate("P11", node_.name() + " has erased the statement of " + sample.name() +
                                  " before its time");
  }
  return gone;
}

}  // namespace quorate::sim::years
