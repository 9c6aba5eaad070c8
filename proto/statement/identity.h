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

  friend bool operator==(const Identity&, const Identity&) = default;
};

// `token` is what the evidence of type 3 said, if there was one, and `email_domains` are those
// whose addresses its provider speaks for.
Identity identity_of(const std::string& person, const request::TokenFacts* token,
                     const std::set<std::string>& email_domains);

}  // namespace quorate::subject
