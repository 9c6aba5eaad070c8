// Reads the people of one node's policy, present and past, from its records of type 7
// (docs/protocol/ledger.md). people_parts.h writes them.

#pragma once

#include "proto/ledger/salted_hash.h"
#include "proto/requester/names.h"

namespace quorate::requester {

class RecordedPeople {
 public:
  // Call it for each text in the ledger's order. `text` is empty if it is missing.
  void see(const ledger::Hash& salted_hash, ByteView text);
  // Whether no text is missing of the policy that the last record put in force.
  bool is_complete() const { return sum_ > 0 && sum_ == expected_sum_; }

  // Issuers that have left the policy stay as they were, since their tokens stay in the ledger.
  People in_force() const;
  std::uint64_t issuers_version() const { return issuers_version_; }  // counts their changes
  const std::set<std::string>& issuers_with_login() const { return issuers_with_login_; }

  struct Person {
    std::vector<std::string> credentials = {};  // the last that the policy gave it
    std::set<std::string> ever = {};            // and all earlier ones
    std::optional<std::uint64_t> part = {};     // none once it has left the policy
  };
  const std::map<std::string, Person>& persons() const { return persons_; }
  const Person* find(const std::string& name) const;
  // All who ever had the credential, the last one last.
  std::span<const std::string> holders(const std::string& credential) const;
  // The last of them, who may have left the policy. Empty if the policy took it from them.
  std::string last_owner(const std::string& credential) const;

 private:
  struct Part {
    std::uint64_t revision = 0;
    std::vector<std::string> names = {};
  };
  void drop_parts(std::uint64_t first, std::uint64_t last);
  void see_person(const std::string& name, std::vector<std::string> credentials,
                  std::uint64_t part);
  void see_issuers(const auto& list);  // `auto` keeps the JSON library out of this header

  ledger::Hash last_hash_ = {};
  std::map<std::uint64_t, Part> parts_;
  std::uint64_t sum_ = 0;           // of their revisions
  std::uint64_t expected_sum_ = 0;  // by the last text; 0 if that is missing
  std::map<std::string, Person> persons_;
  std::map<std::string, std::vector<std::string>> holders_;
  std::vector<oidc::Issuer> issuers_;
  std::uint64_t issuers_version_ = 0;
  std::set<std::string> issuers_with_login_;
};

}  // namespace quorate::requester
