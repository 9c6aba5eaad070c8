// Revokes people, keys, certificates and requests, and renews the revocation list and its CRLs.
// client/trust/revocation_steps.h decides the order of the steps.

#pragma once

#include "client/operations/revocation/make_lists.h"
#include "client/operations/revocation/renew_crls.h"
#include "client/operations/revocation/revocation_entries.h"

namespace quorate::operations {

struct RevokeParams {
  ToRevoke what;  // without targets, the list is renewed if it is due
  std::uint64_t valid_s = statement::longest_list_life_s;  // until the next list is due
  std::string root = {};                                   // see fetch_lists()
  std::string profile = {};
  std::string crl_profile = {};
  Credentials credentials = {};
  std::optional<Path> to = {};  // a trust folder to write besides the home's
  bool is_confirmed = false;    // if not, the observer is asked before anything is signed
};

struct Revocation {
  ceremony::EpochRecord root;
  std::vector<statement::RevocationEntry> added;
  Path file;                                // where the home keeps the list
  statement::RevocationContents list = {};  // the newest
  std::optional<MadeList> made = {};        // none if a renewal was not due
  std::vector<WrittenCrl> crls = {};
};

// An entry can't be taken back. A failure after the list was signed leaves that list in force.
[[nodiscard]] CommandResult<Revocation> revoke(Client& client, const RevokeParams& params);

// One line, as the question and the result show it: `  person  alice, until …`.
std::string format_entry(const statement::RevocationEntry& entry);

}  // namespace quorate::operations
