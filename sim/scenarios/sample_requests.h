// Requests for SSH certificates, for the workloads that follow what one node does with each.

#pragma once

#include <deque>

#include "sim/scenarios/cluster.h"

namespace quorate::sim {

// Times are in unix seconds.
struct SampleRequest {
  std::size_t number;  // from 1
  std::string person;
  std::string profile;
  std::uint64_t serial;
  bool has_chosen_serial = false;
  ledger::Hash id{};
  Bytes statement{};
  Bytes request{};
  std::uint64_t valid_after = 0;
  std::uint64_t valid_before = 0;

  std::string name() const { return "certificate " + std::to_string(number); }
};

class SampleRequests {
 public:
  SampleRequests(Cluster& cluster, std::string root) : cluster_(cluster), root_(std::move(root)) {}

  // For policy.toml. It lets the group have such certificates.
  std::string profile(const std::string& name, const std::string& group) const;

  // Its window of 20 hours begins at `from_s`. A serial of 0 is derived.
  const SampleRequest& add(const std::string& person, const std::string& profile,
                           std::uint64_t from_s, std::uint64_t serial = 0);
  const std::deque<SampleRequest>& all() const { return all_; }
  // Null for any other request.
  const SampleRequest* find(const Bytes& request) const;

 private:
  Cluster& cluster_;
  std::string root_;
  std::deque<SampleRequest> all_;
};

}  // namespace quorate::sim
