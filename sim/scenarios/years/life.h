// What a requester and an operator do with one node of the cluster, with the oracle looking on. A
// partial of this node counts as a certificate.

#pragma once

#include "sim/scenarios/years/oracle.h"

namespace quorate::sim::years {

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
  void judged(NodeHost& judge, std::span<const quorate::node::Asked> asks,
              std::span<const std::optional<quorate::node::Answer>> answers) override;
  void failed_to_start(NodeHost& which, const Error& why) override;

 protected:
  // --- time

  std::uint64_t clock_s() const { return node.now().wall_ms / 1000; }
  void set_clock(std::uint64_t unix_s);
  // The node does its upkeep after each of the steps, if it is up.
  void pass(std::uint64_t seconds, std::uint64_t steps = 1);

  // --- requests

  const Wish& new_wish(std::uint64_t from_s, std::uint64_t serial = 0);
  // True: a partial has left.
  bool serve(const Wish& wish);

  // --- the operator

  // Where the node does not trust its clock, the operator sets it right, and then vouches for it.
  void start(quorate::node::ClockWord word = quorate::node::ClockWord::none);
  // It stops the node first, and fails where there is an archive.
  void downgrade();
  // No fault is pending afterwards.
  void repair_disk();

  std::uint64_t segments() { return node.is_up() ? node.core().storage().archive.segments : 0; }

  Cluster& cluster;
  const Host host;
  NodeHost& node;
  Wishes wishes;
  bool may_disk_fail = false;  // set by whoever makes it fail, until repair_disk()

 private:
  bool is_well_since(Time since);

  Settings settings_;
  Oracle oracle_;
};

}  // namespace quorate::sim::years
