#include "sim/scenarios/years/play.h"

#include <array>

#include "sim/scenarios/years/life.h"

namespace quorate::sim::years {
namespace {

Settings draw_settings(Seed seed) {
  Stream stream(seed, "years/settings");
  Settings settings;
  if (stream.chance(percent(75))) settings.archive_after_days = stream.between(9, 15);
  if (stream.chance(percent(60))) settings.keep_texts_days = stream.log_uniform(1, 60);
  settings.log_pages = static_cast<int>(stream.log_uniform(16, 1000));
  return settings;
}

// Most faults do harm only in a particular order, so each scene is a short script. It begins and ends
// with a node that is up, a right clock and a disk that works.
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
    disk_.set_witness({}, "years");
    repair_disk();
    set_clock(cluster.now_s());
    if (node.is_up() && node.is_behind_its_records()) (void)node.stop();
    start();
    cluster.disturb(host, "years", cluster.now() + minute);
  }

 private:
  // Chosen serials are so few that they meet.
  const Wish& any_new_wish() {
    return new_wish(clock_s(), drawn_.chance(one_in(4)) ? drawn_.between(1, 12) : 0);
  }
  const Wish& served_wish() {
    const Wish& wish = any_new_wish();
    serve(wish);
    return wish;
  }
  void crash_soon(std::uint64_t within) {
    node.crash_within(drawn_.log_uniform(1, within) - 1, cut_);
  }
  void go_down() { drawn_.chance(one_in(2)) ? (void)node.stop() : node.crash(cut_, true); }

  void aim_at_archive() {
    disk_.set_witness(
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
      const Wish& wish = served_wish();
      pass(drawn_.log_uniform(60, day_s));
      if (drawn_.chance(one_in(4))) serve(wish);
    }
    pass(drawn_.log_uniform(1, drawn_.chance(one_in(4)) ? 200 : 30) * day_s, 4);
  }

  void fill_a_segment() {
    for (int i = 0; i < 16; ++i) served_wish();
    aim_at_archive();
    pass(drawn_.between(16, 30) * day_s, 4);
  }

  void crash_at_work() {
    crash_soon(100);
    const Wish& wish = served_wish();
    pass(drawn_.log_uniform(60, 3 * day_s));
    serve(wish);
  }

  // Afterwards the horizon is behind the clock.
  void stay_down() {
    const Wish& wish = served_wish();
    go_down();
    pass(drawn_.log_uniform(hour_s, 30 * day_s));
    start();
    serve(wish);
  }

  // The node records nothing meanwhile, so only its horizon can tell.
  void clock_ahead() {
    const Wish& wish = served_wish();
    set_clock(cluster.now_s() + drawn_.log_uniform(2, 400) * day_s);
    pass(drawn_.log_uniform(120, 12 * hour_s), 2);
    set_clock(cluster.now_s());
    serve(wish);
  }

  // Into the window of a request that has been pruned.
  void clock_back() {
    const Wish& wish = served_wish();
    const std::uint64_t then_s = cluster.now_s();
    pass(drawn_.between(2, 20) * day_s, 2);
    set_clock(then_s);
    if (drawn_.chance(one_in(4))) serve(wish);
    go_down();
    start(drawn_.chance(one_in(4)) ? quorate::node::ClockWord::given
                                   : quorate::node::ClockWord::none);
    serve(wish);
  }

  // The horizon follows the operator's word, so living requests are pruned. The node then refuses
  // the right clock until the operator vouches for that too.
  void vouch_ahead() {
    const Wish& wish = served_wish();
    go_down();
    set_clock(cluster.now_s() + drawn_.log_uniform(2, 400) * day_s);
    start(quorate::node::ClockWord::given);
    pass(drawn_.log_uniform(120, 12 * hour_s), 2);
    go_down();
    set_clock(cluster.now_s());
    start();
    serve(wish);
  }

  // The requester's clock is as wrong as the node's.
  void clock_anywhere() {
    const Wish& before = served_wish();
    const std::uint64_t wrong_s = drawn_.log_uniform(60, 400 * day_s);
    set_clock(drawn_.chance(one_in(2)) ? cluster.now_s() + wrong_s : cluster.now_s() - wrong_s);
    const Wish& meanwhile = served_wish();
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
  void go_on_after_failure(const Wish& wish) {
    disk_.set_witness({}, "years");
    repair_disk();
    serve(wish);
    served_wish();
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
    go_on_after_failure(served_wish());
  }

  // Emptying syncs the log, then writes the database's file and syncs that.
  void emptying_fails() {
    served_wish();
    cluster.say("world", "a sync fails while the log is emptied");
    cluster.count("faults while the log is emptied");
    may_disk_fail = true;
    const std::uint64_t syncs = drawn_.between(1, 3);
    if (drawn_.chance(one_in(3))) {
      disk_.fail_syncs(syncs);
    } else {
      disk_.set_witness(
          [this, syncs, is_first = true](std::string_view, ByteView) mutable {
            if (std::exchange(is_first, false)) disk_.fail_syncs(syncs);
          },
          "years");
    }
    node.tidy_up(1, 1);
    go_on_after_failure(served_wish());
  }

  void migrate() {
    const Wish& wish = served_wish();
    (void)node.stop();
    if (drawn_.chance(one_in(2))) crash_soon(400);
    downgrade();
    pass(drawn_.log_uniform(60, 2 * day_s));
    start();
    serve(wish);
  }

  // Signing goes on, which the oracle checks as always.
  void archive_is_away() {
    const std::string file = "/archive/0.leaves";
    // With a node that distrusts its clock, or any other trouble, there would be a restart.
    if (segments() == 0 || !serve(new_wish(cluster.now_s())) || !disk_.rename(file, "/away"))
      return work();
    cluster.say("world", file + " is away for a while");
    pass(60);
    served_wish();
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

  SweptRun run(Swept what, const std::optional<CrashPoint>& point) {
    cluster.observer.others.push_back(this);
    cluster.start_nodes();
    prepare();
    for (std::uint64_t i = 0; i < (what == Swept::archive ? 32U : 12U) && !cluster.is_over(); ++i) {
      pass(4 * hour_s);
      serve(new_wish(cluster.now_s(), i % 4 == 0 ? i : 0));
    }
    const Crash crash({&node}, point);
    if (what == Swept::archive) {
      pass(12 * day_s, 12);
    } else {
      downgrade();
      start();
      pass(60);
    }
    const SweptRun out = crash.outcome();
    repair_disk();
    pass(120, 2);
    if (what == Swept::archive && segments() == 0)
      cluster.violate("P5", "no segment has moved to the archive");
    if (what == Swept::migration && !serve(wishes.all().back()))
      cluster.violate("P5", "a request from before the migration is refused");
    settle();
    cluster.observer.at_end(cluster.nodes, cluster.now());
    return with_violations(out, cluster.observer.violations(), "P3");
  }
};

}  // namespace

std::unique_ptr<Workload> make_workload(Cluster& cluster) {
  return std::make_unique<Play>(cluster);
}

SweptRun run_swept(Swept what, Seed seed, const std::optional<CrashPoint>& point) {
  begin_run(seed);
  Cluster cluster(seed, {.machines = 2, .members = 2, .threshold = 2});
  return Sweep(cluster).run(what, point);
}

}  // namespace quorate::sim::years
