// What can happen to one node, with the oracle looking on. Its root has a second member, which only
// gives a commitment: a partial of the first counts as a certificate. An ask returns with its answer.
//
// Where the power fails in a call, the node is started again before the call returns. Once a promise
// is broken, the node may stay down, and all calls do nothing.

#pragma once

#include <deque>
#include <map>

#include "crypto/frost/encoded.h"
#include "proto/ceremony/epoch_record.h"
#include "sim/scenarios/years/host.h"
#include "sim/scenarios/years/oracle.h"
#include "sim/world/trace.h"

namespace quorate::sim::years {

struct Tally {
  std::uint64_t asks = 0;
  std::uint64_t partials = 0;
  std::uint64_t refusals = 0;
  std::uint64_t crashes = 0;
  std::map<std::string, std::uint64_t> counts;
};

class Life {
 public:
  // Starts the node and creates the root. After begin_run(seed); the trace outlives it.
  Life(Seed seed, const Settings& settings, Trace& trace);

  // --- time

  Time true_time() const { return elapsed_s_ * second; }
  std::uint64_t true_s() const;
  std::uint64_t clock_s() const;  // the node's
  void set_clock(std::uint64_t unix_s);
  // The node does its upkeep after each of the steps, if it is up.
  void pass(std::uint64_t seconds, std::uint64_t steps = 1);

  // --- requests

  // Its window of 20 hours begins at `from_s`. A serial of 0 is derived.
  const Wish& new_wish(std::uint64_t from_s, std::uint64_t serial = 0);
  const std::deque<Wish>& wishes() const { return wishes_; }
  // True: a partial has left.
  bool ask(const Wish& wish);
  // With all that follows a batch.
  bool serve(const Wish& wish);
  void empty_log(int least_pages);

  // --- the operator

  void stop();
  // The node stays down.
  void cut_power();
  // Where the node does not trust its clock, the operator sets it right, and then vouches for it.
  void start(node::ClockWord word = node::ClockWord::none);
  // Of a node that is down. It fails where there is an archive.
  void downgrade();
  // No fault is pending afterwards.
  void repair_disk();
  // All faults end. After one more power cut the node must have everything, and sign.
  void settle();

  bool is_up() const { return host_.is_up() && !is_broken(); }
  bool is_broken() const { return !oracle.breaches().empty(); }
  Host& host() { return host_; }
  std::uint64_t segments() { return is_up() ? host_.core().storage().archive.segments : 0; }
  void say(std::string_view who, const std::string& words);
  void count(const std::string& what) { ++tally.counts[what]; }

  Cut next_cut = Cut::drop;
  bool may_disk_fail = false;  // set by whoever makes it fail, until repair_disk()
  Oracle oracle;
  Tally tally;

 private:
  node::Now now() const;
  void create_root(Seed seed);
  void tidy_up(std::uint64_t most_slices);
  // Then the node is down.
  bool has_lost_power();
  bool was_restarted();
  void refused(const Wish& wish, const Error& why);

  Settings settings_;
  Trace& trace_;
  StreamEntropy entropy_;
  Person alice_;
  Host host_;
  std::optional<ceremony::EpochRecord> root_;
  std::vector<frost::EncodedCommitment> of_other_member_;
  std::deque<Wish> wishes_;
  std::uint64_t elapsed_s_ = 0;
  std::int64_t clock_ahead_s_ = 0;
};

}  // namespace quorate::sim::years
