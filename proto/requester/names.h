// The one rule for the names under which a requester can be revoked. A node applies it to a
// request, and a client to the evidence in a ledger.
//
//   QUORATE_TRY(const Credential credential, read_credential(type, data));
//   for (const auto& [type, value] : names_of(credential, people).revocable()) ...

#pragma once

#include <functional>
#include <span>

#include "proto/oidc/id_token.h"
#include "proto/statement/revocation_list.h"

namespace quorate::requester {

// What one piece of evidence says of its author, whatever the policy is.
struct Credential {
  std::string id;  // a key's fingerprint, `ACME:THUMB`, or a token's `sub`
  std::optional<oidc::Token> token = {};
};

// Verifies nothing, and reads all that any release has accepted. `type` is that of a request or of
// a verdict. Fails as the format's parser does.
Result<Credential> read_credential(std::uint8_t type, ByteView data);

// The people in force at one node.
struct People {
  // The person who has this Names::credential. Empty if nobody has it.
  std::function<std::string(const std::string& credential)> owner_of;
  std::span<const oidc::Issuer> issuers;
};

// Each is empty if there is none. All are for the token of an unknown issuer.
struct Names {
  std::string credential = {};  // a key's fingerprint, `ACME:THUMB` or `ISSUER:SUBJECT`
  std::string person = {};      // its owner
  std::string address = {};     // verified or trusted, as the token writes it
  std::string local_part = {};  // of an address in `email_domains`, in lower case
  std::string account = {};     // by `account_claim`

  // The list entries for which a node refuses this requester. What a token claims counts only
  // without a person, so that a policy can tell two people of one address apart.
  std::vector<std::pair<statement::RevocationType, std::string>> revocable() const;
};
Names names_of(const Credential& credential, const People& people);

bool is_key(std::string_view name);
bool is_subject(std::string_view name);  // `ISSUER:SUBJECT`

// For an index, which knows no policy. Under any policy, search_key() of each name but the person
// is among the credential's search_keys().
std::string search_key(std::string_view name);
std::set<std::string> search_keys(const Credential& credential);

}  // namespace quorate::requester
