// Whom nodes know, as their ledgers say it: the persons and providers of their policies, and who
// ever asked or approved. An entry for a name that nobody has revokes nobody, and nobody notices.
//
//   KnownPeople people;
//   people.see_policy(…), people.see_name(…)     of every ledger, each policy that it has
//   people.see_subject(…)                        of every profile for access statements
//   people.knows("alice")

#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"

namespace quorate::trust {

// The key of a requester's or approver's signature, which is not verified. Empty for other evidence.
ByteView signing_key_in(std::uint8_t type, ByteView data);

class KnownPeople {
 public:
  enum class Age { newest, former };  // among the policies of one node
  // The text behind a record of type 7; what is none is passed over.
  void see_policy(ByteView people_json, Age age = Age::newest);
  // What a node calls somebody: a person of its policy, or ISSUER:SUBJECT.
  void see_name(std::string_view name);
  void see_present(const std::string& name);  // whom a node knows now, though no policy does
  // What somebody of that name asked or approved with, as a verdict has it.
  void see_evidence(std::string_view name, std::uint8_t type, ByteView data, std::uint64_t time_ms);
  // What those two would learn, as texts. Where several verdicts give a text, the last is enough.
  std::vector<std::string> facts_in(std::string_view name, std::uint8_t type, ByteView data) const;
  // How gateways know people: `{person}`, `{oidc.email}`.
  void see_subject(std::string_view pattern);

  // Whether any policy was seen: without one, nobody is unknown.
  bool can_tell() const { return !policy_.empty(); }
  bool knows(std::string_view name) const;
  // Of a name that it knows: whether only former policies and records have it.
  bool is_of_the_past(std::string_view name) const;
  // Whether it is ISSUER:SUBJECT of an issuer whose tokens name jobs.
  bool is_job(std::string_view name) const;
  // Where people are known by what a provider says of them, nobody has a list of all.
  bool could_be(std::string_view name) const;
  const std::set<std::string, std::less<>>& names() const { return names_; }
  // In these three, `ACME:THUMB` or `ISSUER:SUBJECT` may stand for the fingerprint.
  // Whether a policy gives this key to somebody who is not among these.
  bool is_key_of_others(const std::string& fingerprint, const std::set<std::string>& people) const;
  // Whether a policy gave it to one of these.
  bool has_given(const std::string& fingerprint, const std::set<std::string>& people) const;
  // By the last policy that had the key. Empty if none had.
  std::string last_owner(const std::string& fingerprint) const;

 private:
  friend class Persons;
  using Names = std::set<std::string, std::less<>>;
  struct Issuer {
    std::string url;
    Names domains;  // whose addresses it speaks for, in lower case
    bool names_jobs;
    bool has_login;
    std::string trusted_email_claim;
    std::string account_claim;
  };
  void see_owner(const std::string& credential, const std::string& name, const Names& all);
  using Login = std::pair<std::string, std::string>;  // ISSUER:SUBJECT, and an address or account
  std::vector<Login> logins_in(std::string_view name, std::uint8_t type, ByteView data) const;
  bool is_among(std::string_view name, const Names& names) const;

  std::string policy_;  // the one that was seen last: most records repeat it
  Names names_;
  Names newest_names_;
  Names of_policies_;
  std::map<std::string, Issuer, std::less<>> issuers_;  // by name, each as it was last
  Names subjects_;                                      // of tokens
  Names patterns_;
  std::map<std::string, std::set<std::string>> owners_;  // by their keys' fingerprints
  std::map<std::string, std::string> last_owners_;
  std::map<std::string, std::string> renamed_;  // a name that has gone, to the one that got its key
  Names used_keys_;                             // their blobs
  std::map<Login, std::uint64_t> addresses_;    // to the last time of each
};

}  // namespace quorate::trust
