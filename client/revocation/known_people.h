// Whether the nodes know a name. An entry for a mistyped one revokes nobody, and nobody notices.

#pragma once

#include "client/revocation/persons.h"

namespace quorate::trust {

class KnownPeople {
 public:
  void see(const Witness& witness);
  void see_present(const std::string& name);  // whom a node knows now, though no policy does
  // How gateways know people: `{person}`, `{oidc.email}`.
  void see_subject(std::string_view pattern) { patterns_.emplace(pattern); }

  // Whether a whole policy was seen: without one, nobody is unknown.
  bool can_tell() const { return can_tell_; }
  bool knows(const std::string& name) const { return is_among(name, names_); }
  // Of a name that it knows: whether only former policies and records have it.
  bool is_of_the_past(const std::string& name) const;
  // Whether it is ISSUER:SUBJECT of an issuer whose tokens name jobs.
  bool is_job(const std::string& name) const {
    return job_prefixes_.contains(name.substr(0, name.find(':') + 1));
  }
  // Where people are known by what a provider says of them, nobody has a list of all.
  bool could_be(std::string_view name) const;
  const Names& names() const { return names_; }

 private:
  void see_name(const std::string& name);
  bool is_among(const std::string& name, const Names& names) const;

  bool can_tell_ = false;
  Names names_;
  Names present_;
  Names subjects_;  // without their issuers
  Names job_prefixes_;
  Names patterns_;
};

}  // namespace quorate::trust
