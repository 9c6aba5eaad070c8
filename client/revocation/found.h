// What the nodes' ledgers say about the certificates of those who are revoked.

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "crypto/ed25519/point.h"
#include "proto/statement/revocation_list.h"

namespace quorate::revocation {

// By root: the members that hold the list. They sign nothing more for those on it, so a copy of
// their ledgers that is pulled from now on is complete.
using Counted = std::map<statement::RootId, std::set<ed25519::Point>>;

// Certificates may exist that were not found.
struct Gap {
  std::string root;
  std::uint64_t epoch = 0;
  std::vector<std::string> missing = {};  // members whose ledgers were not read
  std::string why = {};                   // one line, for people
};

// A certificate about whose owner the ledgers disagree, or a subject of whose address too few know. It
// is not entered.
struct Doubt {
  std::string certificate;                     // ROOT:SERIAL, or ISSUER:SUBJECT
  std::map<std::string, std::string> ledgers;  // from a node to the person that it names
  statement::RevocationEntry entry = {};       // that would revoke it to its end
};

struct Found {
  std::vector<statement::RevocationEntry> certificates = {};
  std::vector<Gap> gaps = {};
  std::vector<Doubt> in_doubt = {};
  // The other names and the keys of the people who were sought.
  std::vector<statement::RevocationEntry> names = {};
  std::set<std::string> accounts =
      {};  // their accounts and addresses, which no policy has as names
  // Certificates may have been asked for under some of those names. The next search seeks them too.
  bool needs_another_search = false;
  // Somebody may yet log in for the first time, and only her address would show who she is.
  bool rests_on_addresses = false;
};

}  // namespace quorate::revocation
