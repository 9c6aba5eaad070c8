// Knows what each operator has really approved, and which changes `approve` has confirmed. It
// merges nothing: it asks the nodes for signatures, and holds their partials against P25 to P28.

#pragma once

#include "client/changes/approval.h"
#include "sim/scenarios/cluster.h"

namespace quorate::sim::board {

inline constexpr const char* governing_root = "corp-trust";
inline constexpr const char* signing_root = "corp-files";
// A client that every node.toml lists, for the oracle and the adversary.
inline constexpr const char* any_client = "boardroom";

// That the key of the simulated person `bearer` gets files signed as `name`, under the profile
// `corp-PROFILE`. The profiles crew and extra are for the group crew, and servers for that group.
struct Right {
  std::string name;
  std::string bearer;
  std::string profile = "crew";
};

class Oracle {
 public:
  Oracle(Cluster& cluster, Hosts hostile) : cluster_(cluster), hostile_(std::move(hostile)) {}

  // --- what happens
  void approved(Host by, const Bytes& statement);
  void partial_given(Host host, const Bytes& request);
  void confirmed(const changes::Entries& entries, const changes::ApprovalOutcome& outcome);

  // Asks each member of the signing root alone (P25, P27, P28). Returns how many honest ones agree.
  std::size_t probe(const Right& right);
  // P26, across nodes and across time.
  void compare_policies();

  bool is_honest(Host host) const {
    return !hostile_.contains(host) && cluster_.node(host).is_honest();
  }

 private:
  struct Confirmed {
    changes::Entry entry;
    Hosts absent;
  };

  void check_claim(Host host, const changes::Entry& entry);
  void check_removal(const std::string& name, const Right& right, std::size_t agreeing);
  bool gives(const changes::Entry& entry, const Right& right);

  Cluster& cluster_;
  Hosts hostile_;
  std::map<statement::RequestId, Hosts> approvers_;
  std::map<std::string, changes::Entries>
      endorsed_;  // by an honest operator, or claimed under those
  std::map<std::pair<Host, std::string>, std::uint64_t> highest_signed_;
  std::map<std::tuple<Host, std::string, std::uint64_t>, changes::Entry> claims_;
  std::map<std::string, Confirmed> confirmed_;
  std::map<Bytes, wire::Details> policies_;  // by the hashes of the buckets
};

changes::Entries entries_in(const Bytes& statement);

}  // namespace quorate::sim::board
