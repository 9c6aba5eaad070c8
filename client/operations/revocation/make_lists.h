// Has the next revocation lists signed, and brings them to the nodes.

#pragma once

#include <vector>

#include "client/home/held_trust.h"
#include "client/operations/signing/request_signature.h"

namespace quorate::operations {

// Of the newest number; several where somebody signed two.
std::vector<statement::RevocationContents> newest_lists(const home::HeldTrust& held);

struct ListParams {
  std::vector<statement::RevocationEntry> entries;  // to add
  Credentials credentials;
  std::string profile = {};
  std::uint64_t valid_s = statement::longest_list_life_s;
};

struct MadeList {
  Signature signature;
  std::size_t holders;
};

// One list after the other, where one can't take all that is new; returns the last. What did not come about last time is taken
// up again. `held` follows the root of `record`, and has its newest list.
[[nodiscard]] CommandResult<MadeList> make_lists(Client& client, home::HeldTrust& held,
                                                 const ceremony::EpochRecord& record,
                                                 ListParams params);

}  // namespace quorate::operations
