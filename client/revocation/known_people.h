// Detects mistyped names before they are revoked. A list entry for a mistyped name revokes nobody,
// while the user believes that the person is locked out.
//
// `KnownPeople` collects the names in the nodes' policies and ledgers. Call the `see` methods
// first, then query it. A single node is enough to make a name known, so this guards against
// mistakes and not against malicious nodes.

#pragma once

#include "client/revocation/persons.h"

namespace quorate::revocation {

class KnownPeople {
 public:
  // Adds the names and credentials in one node's recorded policies and verdicts.
  void see(const PeopleSource& source);
  // Adds a name that a node reports as current, even if no recorded policy has it. Call this after
  // `see()`.
  void see_present(const std::string& name);
  // Adds a pattern by which attestations name people to gateways, such as `{person}` or
  // `{oidc.email}`.
  void see_subject(std::string_view pattern) { patterns_.emplace(pattern); }

  // Returns true if at least one complete policy was seen. Without one, the caller must not
  // conclude that a name is unknown.
  bool is_conclusive() const { return is_conclusive_; }
  bool knows(const std::string& name) const { return is_among(name, names_); }
  // Returns true if `name` is known, but only from former policies and past records.
  bool is_of_the_past(const std::string& name) const;
  // Returns true if `name` is ISSUER:SUBJECT for an issuer whose tokens identify automated jobs.
  bool is_job(const std::string& name) const {
    return job_prefixes_.contains(name.substr(0, name.find(':') + 1));
  }
  // Returns true if `name` fits a pattern that is filled from an ID token's address or account.
  // Such a name may be right although it is unknown, because the nodes have no list of a provider's
  // users.
  bool could_be(std::string_view name) const;
  const Names& names() const { return names_; }

 private:
  void see_name(const std::string& name);
  bool is_among(const std::string& name, const Names& names) const;

  bool is_conclusive_ = false;
  Names names_;
  Names present_;
  Names subjects_;  // OIDC subjects, without the `ISSUER:` prefix
  Names job_prefixes_;
  Names patterns_;
};

}  // namespace quorate::revocation
