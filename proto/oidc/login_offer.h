// Which identity provider `quorate login` uses, and which names it asks for. One node's word is not
// enough to send a person to a page where they type their password.

#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "proto/wire/details.h"

namespace quorate::oidc {

// What one node offers, once for each of its providers.
struct Offered {
  std::string node;
  wire::Login login;
  // Of the root that the login names, by this client's proven record. 0: the node is no member of
  // it.
  std::size_t threshold;
};

// The offer on which a threshold of its root's members agree: in provider, client, scopes, root,
// profile and names. It has the longest validity, and the extensions, that a threshold of them
// allow. `issuer` may be empty, or chooses among several providers. An offer counts only if no
// other has more nodes behind it, so that a few nodes with a root of their own can't put in theirs.
//
// Fails with `configuration`, and says who offers what.
Result<wire::Login> agreed_offer(const std::vector<Offered>& offers, const std::string& issuer);

// The name that a threshold of a root's members give the caller; empty if there is no such name, or
// more than one. `names` has one entry for each member that answered.
std::string agreed_person(const std::vector<std::string>& names, std::size_t threshold);

// What goes into the certificate.
struct Names {
  std::string principal;
  std::string key_id;

  friend bool operator==(const Names&, const Names&) = default;
};

// The names that nodes will work out from this ID token, which is not verified here. Without a rule
// for the key id, that is the principal. `person` is the caller's name at the nodes, or empty.
// Fails with `token_invalid`, and says which claim is missing. The address in the principal is in
// lower case, unless `wanted` has it as the provider writes it.
Result<Names> names_for(const wire::Login& offer, std::string_view token, const std::string& person,
                        const std::string& wanted = {});

// Whether nodes would take `requested` from somebody for whom they work out `due`.
bool are_allowed(const wire::Login& offer, const Names& requested, const Names& due);

}  // namespace quorate::oidc
