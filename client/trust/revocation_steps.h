// The order in which a revocation or a renewal does its work. The caller does the I/O:
//
//   RevocationSteps steps(goal, lists, now_s);     `lists`: what the client holds, kept up to date
//   steps.resume(attempted, now_s);                if an earlier run left a list unfinished
//   while (steps.next() != Step::none) {
//     do that step; then steps.succeeded(), or steps.failed(lists, now_s)
//   }

#pragma once

#include <cstdint>
#include <vector>

#include "proto/attestation/held_lists.h"

namespace quorate::trust {

// The lists with the highest number. There are several if the root signed two with one number.
std::vector<statement::RevocationContents> newest_lists(const attestation::HeldLists& lists);

class RevocationSteps {
 public:
  enum class Step {
    sign_list,     // have list_to_sign() signed, store it, and send it to the nodes
    write_folder,  // copy the bundles, the list and the KRL to the folder that servers read
    renew_crls,    // have each missing CRL of the newest list signed
    none,
  };
  struct Goal {
    std::vector<statement::RevocationEntry> entries;  // to add
    bool is_renewal = false;
    std::uint64_t valid_s = statement::longest_list_life_s;
  };

  // A renewal that adds nothing signs no list until half of the newest list's time has passed, so
  // that a timer may run as often as it likes.
  RevocationSteps(Goal goal, const attestation::HeldLists& lists, std::uint64_t now_s);

  Step next() const { return next_; }

  // Adds the entries of a list that was asked for and never signed: nodes that approved it refuse
  // every list without them. False if `attempted` is not a list.
  bool resume(ByteView attempted, std::uint64_t now_s);

  // The payload of the next list. Entries that do not fit wait for another sign_list step.
  [[nodiscard]] Result<Bytes> list_to_sign(const attestation::HeldLists& lists,
                                           std::uint64_t now_s);

  void succeeded();
  // The run has failed. A renewal that got no new list still renews the CRLs of the current one.
  void failed(const attestation::HeldLists& lists, std::uint64_t now_s);

 private:
  Goal goal_;
  Step next_ = Step::sign_list;
};

}  // namespace quorate::trust
