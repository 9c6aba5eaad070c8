// Which names are one person's, by the ledgers: a name in a policy, its keys, its subjects and ACME
// accounts, the address with which a subject logs in, and the account that this address gives.
//
//   Witnesses witnesses;
//   see_people(witnesses, ledger, record);     each record of each ledger
//   Persons(witnesses, epochs).called("dana")
//
// One node must not get somebody revoked along with another. So what a policy says takes the word of a
// threshold. So does a login, or the use of a key, but for the ledgers that were not read: only the
// nodes that signed know of those.

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "client/revocation/found.h"
#include "client/revocation/ownership.h"

namespace quorate::trust {

Witness& witness_of(Witnesses& witnesses, const Ledger& ledger);
void see_people(Witnesses& witnesses, const Ledger& ledger, const record::Record& record);

struct Person {
  using Names = std::set<std::string>;
  std::string handle;     // what to type for this person and no other
  Names requesters = {};  // what verdicts may call her: names, `ISSUER:SUBJECT`, `ACME:THUMB`
  Names addresses = {};   // her present ones, and their accounts, unless somebody else has them too
  // Only those that have signed a request: anybody can put a root's public key on their card.
  Names keys = {};
};

class Persons {
 public:
  Persons() = default;
  // `epochs`: whose members are believed. Where they differ, the later ones decide. `spared` are taken for nobody else.
  Persons(const Witnesses& witnesses, const std::vector<Coverage::Epoch>& epochs,
          Person::Names spared = {});

  // Everybody whom the text could mean. One whom a policy calls so comes first.
  std::vector<Person> called(const std::string& text) const;
  // Who may be this person too, whom that text meant: by a login that too few ledgers have, by an
  // address that she had earlier, or because her key has gone to a new name.
  std::vector<revocation::Doubt> doubts_about(const Person& person, const std::string& text) const;
  // Whether there is a provider for logins at which none of these names is a subject.
  bool may_have_unknown_subject(const Person::Names& requesters) const;

 private:
  using Names = Person::Names;
  using NamesBy = std::map<std::string, Names>;

  void believe(const Witnesses& witnesses, const Coverage::Epoch& epoch);
  // The policy's name for a subject or account; else itself.
  std::string owner_of(const std::string& name) const;
  // The owners of those that have had this address or account, and whom a policy calls so.
  Names bearers_of(const std::string& text) const;
  Names credentials_of(const std::string& owner) const;
  bool are_one(const Names& owners, const std::string& account) const;
  Person person_of(const std::string& owner) const;

  Names names_;       // of policies
  Names requesters_;  // all names that any ledger has
  Names domains_;
  Names issuers_of_logins_;
  Names used_keys_;
  std::map<std::string, std::string> owners_;  // of keys, subjects and ACME accounts
  NamesBy credentials_;                        // the same, by owner
  std::map<std::string, std::string> renamed_;
  std::map<std::string, std::pair<std::uint64_t, std::string>> last_addresses_;  // by subject
  std::map<std::string, std::pair<std::uint64_t, std::string>>
      last_accounts_;  // by `account_claim`
  NamesBy subjects_;   // by address and by account, in lower case
  std::map<std::pair<std::string, std::string>, Names>
      logins_;  // subject and address, to the nodes
  Names spared_;
};

}  // namespace quorate::trust
