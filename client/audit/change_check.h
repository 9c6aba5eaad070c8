// Compares the signed changes that nodes hold with the approvals in their ledgers. A change that no
// ledger has was signed with shares outside the nodes. An approved one that no node holds may be
// withheld. cross_check.h finds those that some ledgers have, but too few.

#pragma once

#include "client/audit/ledger_check.h"

namespace quorate::audit {

// What pulls have seen of one root's changes. It is the file HOME/audit/changes:
//
//   raw32 root id ‖ u64 time ‖ for each change (raw32 document ‖ u64 first seen ‖ text names)
struct SeenChanges {
  struct Change {
    std::uint64_t first_seen_s;
    std::string names;  // for people, and shortened
  };
  Hash root_id{};
  std::uint64_t fetched_s = 0;
  std::map<Hash, Change> by_document;
};
// Empty if there is no file. Fails with `io`, `too_large` and `malformed`.
Result<SeenChanges> read_seen_changes(const std::filesystem::path& audit_folder);
Status write_seen_changes(const std::filesystem::path& audit_folder, const SeenChanges& seen);

class ChangeCheck {
 public:
  explicit ChangeCheck(SeenChanges seen = {}) : seen_(std::move(seen)) {}

  // Takes every approval of every ledger. A finding names the ledger with the lowest number, so its
  // id does not depend on which was read first.
  void take(const std::string& node, const Approved& approved, std::uint32_t ledger);
  // `pulled_s` is a time after which the ledger of some signer of every change was pulled.
  std::vector<Finding> findings(std::uint64_t pulled_s) const;

 private:
  static constexpr std::size_t max_withheld = 10'000;  // of one ledger

  SeenChanges seen_;
  std::set<Hash> recorded_;
  std::map<std::pair<Hash, std::uint32_t>, Finding> withheld_;  // by document and ledger
  std::map<std::uint32_t, std::size_t> withheld_counts_;        // by ledger
};

}  // namespace quorate::audit
