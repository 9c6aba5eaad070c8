// A text with places that verified evidence fills: "{person}", "ops-{oidc.email.local}". It never
// reads the request, so nobody writes his own rights into it.
//
//   {person}            the requester's name in the policy, or ISSUER:SUBJECT
//   {account}           that person's account on servers, which is usually their name
//   {oidc.sub}          the token's subject
//   {oidc.email}        its address, where the provider verified it
//   {oidc.email.local}  what stands before the @, where the issuer speaks for the domain
//   {oidc.account}      the claim that the issuer's `account_claim` names, in lower case

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "proto/statement/evidence.h"

namespace quorate::statement {

class Template {
 public:
  enum class Placeholder { person, subject, email, email_local, account, own_account };

  // None where a brace opens none of these places.
  static std::optional<Template> parse(std::string_view text);

  const std::string& text() const { return text_; }
  std::string literal() const;  // the text without its places
  bool has(Placeholder placeholder) const;
  bool needs_token() const;

  // The error says which place can't be filled, and why.
  Result<std::string> fill(const Identity& identity) const;

  friend bool operator==(const Template& a, const Template& b) { return a.text_ == b.text_; }

 private:
  struct Piece {
    std::string literal;  // and then
    std::optional<Placeholder> placeholder;
  };
  std::string text_;
  std::vector<Piece> pieces_;
};

}  // namespace quorate::statement
