// What verified evidence says of who asks.

#pragma once

#include <set>
#include <string>

#include "proto/statement/judgement.h"

namespace quorate::subject {

struct Identity {
  struct Value {
    std::string text;     // empty where there is none
    std::string missing;  // why there is none

    friend bool operator==(const Value&, const Value&) = default;
  };
  std::string person;  // the requester's name in the policy, or ISSUER:SUBJECT
  Value subject;
  Value email;
  Value email_local;
  Value account = {};

  friend bool operator==(const Identity&, const Identity&) = default;
};

// What an operator believes of a provider's claims.
struct Naming {
  std::set<std::string> email_domains = {};  // whose addresses it speaks for
  // Has the address, which needs no `email_verified` within those domains. Empty: a verified `email`.
  std::string trusted_email_claim = {};
  std::string account_claim = {};  // has the account itself; may be empty
};

// `token` is what the evidence of type 3 said, if there was one.
Identity identity_of(const std::string& person, const request::TokenFacts* token,
                     const Naming& naming);

// With its address in lower case, as accounts on servers are.
Identity with_lower_case_address(Identity identity);

// Of Linux distributions, cloud images and common services. Nobody gets one by choosing a name.
bool is_system_account(std::string_view account);

}  // namespace quorate::subject
