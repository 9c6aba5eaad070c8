#include "sim/scenarios/years/play.h"

#include <algorithm>
#include <array>

namespace quorate::sim::years {
namespace {

Settings draw_settings(Stream& stream) {
  Settings settings;
  if (stream.chance(percent(75))) settings.archive_after_days = stream.between(9, 15);
  if (stream.chance(percent(60))) settings.keep_texts_days = stream.log_uniform(1, 60);
  settings.log_pages = static_cast<int>(stream.log_uniform(16, 1000));
  return settings;
}

// Most faults do harm only in a particular order, so a run is a random sequence of short scenes.
// Each begins and ends with a node that is up, a right clock and a disk that works.
class Play {
 public:
  Play(Seed seed, Life& life)
      : life_(life), disk_(life.host().disk), drawn_(seed, "years/scenes") {}

  void run() {
    using Scene = void (Play::*)();
    constexpr std::array<Scene, 15> scenes = {&Play::work,         &Play::work,
                                              &Play::work,         &Play::work,
                                              &Play::work,         &Play::crash_at_work,
                                              &Play::stay_down,    &Play::clock_ahead,
                                              &Play::clock_back,   &Play::clock_anywhere,
                                              &Play::commit_fails, &Play::emptying_fails,
                                              &Play::migrate,      &Play::archive_is_away,
                                              &Play::vouch_ahead};
    for (auto left = drawn_.between(16, 32); left > 0 && !life_.is_broken(); --left) {
      life_.next_cut = std::array{Cut::drop, Cut::keep, Cut::subset, Cut::torn}.at(drawn_.below(4));
      (this->*scenes.at(drawn_.below(scenes.size())))();
      life_.repair_disk();
      life_.set_clock(life_.true_s());
    }
    life_.settle();
  }

 private:
  // Chosen serials are so few that they meet.
  const Wish& any_new_wish() {
    return life_.new_wish(life_.clock_s(), drawn_.chance(one_in(4)) ? drawn_.between(1, 12) : 0);
  }
  const Wish& served_wish() {
    const Wish& wish = any_new_wish();
    life_.serve(wish);
    return wish;
  }
  void crash_soon(std::uint64_t within) {
    disk_.crash_at(disk_.operations() + drawn_.log_uniform(1, within));
  }
  void go_down() { drawn_.chance(one_in(2)) ? life_.stop() : life_.cut_power(); }

  void aim_at_archive() {
    disk_.set_witness([this](std::string_view file, ByteView /*bytes*/) {
      if (!file.starts_with("/archive/") || !drawn_.chance(one_in(4))) return;
      life_.count("faults in the archive");
      if (drawn_.chance(percent(75))) return crash_soon(40);
      life_.may_disk_fail = true;
      disk_.fail_syncs();
    });
  }

  void work() {
    for (auto left = drawn_.between(2, 6); left > 0; --left) {
      const Wish& wish = served_wish();
      life_.pass(drawn_.log_uniform(60, day_s));
      if (drawn_.chance(one_in(4))) life_.serve(wish);
    }
    if (drawn_.chance(one_in(2))) aim_at_archive();
    life_.pass(drawn_.log_uniform(1, drawn_.chance(one_in(4)) ? 1000 : 30) * day_s, 4);
  }

  void crash_at_work() {
    crash_soon(100);
    const Wish& wish = served_wish();
    life_.pass(drawn_.log_uniform(60, 3 * day_s));
    life_.serve(wish);
  }

  // Afterwards the horizon is behind the clock.
  void stay_down() {
    const Wish& wish = served_wish();
    go_down();
    life_.pass(drawn_.log_uniform(hour_s, 30 * day_s));
    life_.start();
    life_.serve(wish);
  }

  // The node records nothing meanwhile, so only its horizon can tell.
  void clock_ahead() {
    const Wish& wish = served_wish();
    life_.set_clock(life_.true_s() + drawn_.log_uniform(2, 400) * day_s);
    life_.pass(drawn_.log_uniform(120, 12 * hour_s), 2);
    life_.set_clock(life_.true_s());
    life_.serve(wish);
  }

  // Into the window of a request that has been pruned.
  void clock_back() {
    const Wish& wish = served_wish();
    const std::uint64_t then_s = life_.true_s();
    life_.pass(drawn_.between(2, 20) * day_s, 2);
    life_.set_clock(then_s);
    if (drawn_.chance(one_in(4))) life_.serve(wish);
    go_down();
    life_.start(drawn_.chance(one_in(4)) ? node::ClockWord::given : node::ClockWord::none);
    life_.serve(wish);
  }

  // The horizon follows the operator's word, so living requests are pruned. The node then refuses
  // the right clock until the operator vouches for that too.
  void vouch_ahead() {
    const Wish& wish = served_wish();
    go_down();
    life_.set_clock(life_.true_s() + drawn_.log_uniform(2, 400) * day_s);
    life_.start(node::ClockWord::given);
    life_.pass(drawn_.log_uniform(120, 12 * hour_s), 2);
    go_down();
    life_.set_clock(life_.true_s());
    life_.start();
    life_.serve(wish);
  }

  // The requester's clock is as wrong as the node's.
  void clock_anywhere() {
    const Wish& before = served_wish();
    const std::uint64_t wrong_s = drawn_.log_uniform(60, 400 * day_s);
    life_.set_clock(drawn_.chance(one_in(2)) ? life_.true_s() + wrong_s : life_.true_s() - wrong_s);
    const Wish& meanwhile = served_wish();
    life_.pass(drawn_.log_uniform(60, 3 * day_s), 2);
    go_down();
    if (drawn_.chance(one_in(2))) life_.set_clock(life_.true_s());
    life_.start();
    life_.set_clock(life_.true_s());
    life_.pass(drawn_.log_uniform(60, 3 * day_s));
    life_.serve(before);
    life_.set_clock(meanwhile.valid_after);
    life_.serve(meanwhile);
  }

  // The node goes on without a restart. What it signs then must survive a power cut.
  void go_on_after_failure(const Wish& wish) {
    life_.repair_disk();
    life_.serve(wish);
    served_wish();
    if (drawn_.chance(one_in(3))) return;
    life_.cut_power();
    life_.start();
  }

  void commit_fails() {
    life_.may_disk_fail = true;
    if (drawn_.chance(one_in(3))) {
      life_.say("world", "the disk is full");
      disk_.set_capacity(0);
    } else {
      life_.say("world", "the next sync fails");
      disk_.fail_syncs(drawn_.log_uniform(1, 3));
    }
    go_on_after_failure(served_wish());
  }

  // Emptying syncs the log, then writes the database's file and syncs that.
  void emptying_fails() {
    life_.ask(any_new_wish());
    life_.say("world", "a sync fails while the log is emptied");
    life_.count("faults while the log is emptied");
    life_.may_disk_fail = true;
    const std::uint64_t syncs = drawn_.between(1, 3);
    if (drawn_.chance(one_in(3))) {
      disk_.fail_syncs(syncs);
    } else {
      disk_.set_witness([this, syncs, is_first = true](std::string_view, ByteView) mutable {
        if (std::exchange(is_first, false)) disk_.fail_syncs(syncs);
      });
    }
    life_.empty_log(1);
    go_on_after_failure(served_wish());
  }

  void migrate() {
    const Wish& wish = served_wish();
    life_.stop();
    if (drawn_.chance(one_in(2))) crash_soon(400);
    life_.downgrade();
    life_.pass(drawn_.log_uniform(60, 2 * day_s));
    life_.start();
    life_.serve(wish);
  }

  // Signing goes on, which the oracle checks as always.
  void archive_is_away() {
    const std::string file = "/archive/0.leaves";
    if (life_.segments() == 0 || life_.oracle.leaves() < 16) return work();
    // A node that distrusts its clock is restarted, and then audited.
    if (!life_.ask(life_.new_wish(life_.true_s()))) return;
    life_.say("world", file + " is away for a while");
    disk_.rename(file, "/away").value();
    life_.pass(60);
    life_.ask(any_new_wish());
    disk_.rename("/away", file).value();
    disk_.sync_folder().value();
    life_.pass(60);
  }

  Life& life_;
  Disk& disk_;
  Stream drawn_;
};

Played outcome_of(Life& life) {
  for (const Breach& one : life.oracle.breaches())
    life.say("oracle", "BROKEN " + one.property + ": " + one.what);
  return {life.tally, life.oracle.breaches(), life.true_time()};
}

}  // namespace

Played play(Seed seed, Trace& trace) {
  Stream stream(seed, "years/settings");
  const Settings settings = draw_settings(stream);
  Life life(seed, settings, trace);
  life.say("world", "archive_after is " + std::to_string(settings.archive_after_days) +
                        " days, keep_texts " + std::to_string(settings.keep_texts_days));
  Play(seed, life).run();
  return outcome_of(life);
}

Played play_swept(Swept what, Seed seed, std::uint64_t operation, Cut cut) {
  Trace trace;
  Life life(seed, {9, 13}, trace);
  if (life.is_broken()) return outcome_of(life);
  for (std::uint64_t i = 0; i < (what == Swept::archive ? 32U : 12U); ++i) {
    life.pass(4 * hour_s);
    life.serve(life.new_wish(life.true_s(), i % 4 == 0 ? i : 0));
  }
  Disk& disk = life.host().disk;
  const std::uint64_t before = disk.operations();
  life.next_cut = cut;
  if (operation > 0) disk.crash_at(before + operation);
  if (what == Swept::archive) {
    life.pass(12 * day_s, 12);
  } else {
    life.stop();
    life.downgrade();
    life.start();
    life.pass(60);
  }
  const std::uint64_t operations = disk.operations() - before;
  const bool was_cut = life.tally.crashes > 0;
  life.repair_disk();
  life.pass(60);
  if (what == Swept::archive && life.is_up() && life.segments() == 0)
    life.oracle.violate("P5", "no segment has moved to the archive");
  if (what == Swept::migration && !life.serve(life.wishes().back()) && !life.is_broken())
    life.oracle.violate("P5", "a request from before the migration is refused");
  life.settle();
  Played played = outcome_of(life);
  played.operations = operations;
  played.was_cut = was_cut;
  return played;
}

}  // namespace quorate::sim::years
