// Remembers what one node has approved, however much that node prunes and erases. A node charges its
// limits with the first approval that it writes for a request. So a second approval in its ledger,
// under the same policy and lists, is a second charge.

#pragma once

#include "sim/scenarios/wishes.h"

namespace quorate::sim::years {

class Oracle {
 public:
  // With 0 the node must keep all texts.
  Oracle(Cluster& cluster, Host host, std::uint64_t keep_texts_s)
      : cluster_(cluster), node_(cluster.node(host)), keep_texts_ms_(keep_texts_s * 1000) {}

  // The node may judge a request anew from now on.
  void lists_changed() { ++list_changes_; }
  // P23.
  void approved(const Wish& wish, ByteView signed_verdict);
  // P5, of a node that is well.
  void refused(const Wish& wish, const Error& why);
  // Of a node that trusts its clock: each living certificate's serial is still taken (P23). No
  // request can be made to derive another's serial, so the store is asked.
  void check_serials(const statement::RootId& root_id);
  // None is gone before its time (P11). Returns how many are gone.
  std::uint64_t check_statements();

 private:
  struct Approval {
    const Wish* wish;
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

}  // namespace quorate::sim::years
