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
//
// What belongs to a person, and on what condition:
//
// - a subject, `ISSUER:SUBJECT`, or an ACME account: t policies last gave it to that name
// - a key: the same, and it has signed a request or an approval. Anybody can put a root's public
//   key on their card.
// - a former name: it left t policies, and this name got one of its keys, subjects or accounts.
// - an address, and its account: the subject's last login had that verified address, in one of the
//   issuer's `email_domains`
// - whoever else has that account, by a card or by a login: together they have one name in the
//   policy at most, one subject at each provider, and one address
//
// Somebody is in doubt if only fewer ledgers or an earlier address link them to the person, or if
// they got the person's key under a new name. `revoke` then fails until you revoke them too, or
// leave them out with `--except`. It also refuses to revoke you along with somebody else.
//
// If the last condition does not hold, the address or account could mean several people. `revoke`
// then refuses it, and prints the command for each. The command for a subject leaves the shared
// account off the list. `person:NAME` takes the one whom the policy calls so: the others keep their
// certificates, but can log in again only once a policy gives their subjects a name.

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "client/revocation/issued_certificate.h"
#include "client/revocation/known_people.h"
#include "client/revocation/ledger_coverage.h"

namespace quorate::trust {

// Whether a certificate belongs to a person who is revoked, given that some ledger says so. A node
// can write what it likes, and its operator can give any key any name. So it takes a threshold of
// ledgers, or the requester's own signature and a threshold of policies.
//
// The first case that fits decides. t is the threshold of the certificate's epoch.
//
// - t ledgers name the person. Or the requester's signature verifies, and t policies give or gave
//   that key to the person. Or the revoked ACME account signed the order. It is revoked.
// - Wherever the person is named, the signature is false, or t policies give its key to somebody
//   else. It stays valid, and a warning names the node.
// - No ledger names anybody else. It is revoked, but at most 100 on the word of a single ledger.
// - Anything else, and those beyond the 100, is in doubt: it is shown, and stays valid.

// A node whose ledger was read. Several copies of one ledger are one witness.
struct Witness {
  std::string node;
  ed25519::Point identity;
  KnownPeople people = {};  // by its own policies alone
};
using Witnesses = std::map<ed25519::Point, Witness>;

// What one approval in one ledger says about who asked.
struct Claim {
  enum class Names { revoked, other, erased };
  const Witness* by;
  std::uint64_t epoch;
  Names names;
  std::string person = {};
  // The requester's, as far as they were kept: SSHSIGs, or the evidence of an ACME order.
  std::vector<Bytes> signatures = {};
};

struct ClaimedCertificate {
  statement::RootId root_id;
  std::vector<const Claim*> claims;
  ByteView statement;  // empty if no ledger kept it
};

enum class Ownership {
  proven,
  refuted,      // each ledger that names the person has false evidence, or another person's
  uncontested,  // no proof, and no ledger names anybody else
  contested,
};

Ownership judge_ownership(const ClaimedCertificate& certificate,
                          const std::set<std::string>& revoked, const Coverage& coverage,
                          const Witnesses& witnesses);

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
