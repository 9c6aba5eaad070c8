// Which names are one person's. proto/requester gives the names of each record, and this weighs what
// the ledgers say. One node must not get somebody revoked along with another, so what a policy says
// takes t ledgers. So does the use of a key. For a login that none contradicts, unread ones count too.
//
// What belongs to a person, and on what condition:
//
// - a subject or an ACME account: the name has it, or had it when it left the policies
// - a key: the same, and it has signed. Anybody can put a root's public key on their card.
// - a former name: it has left, this name got all its credentials, and nobody else logs in under it
// - an address or account: the subject's last login had it
// - whoever else has that account: together they have at most one name in the policy, one subject at
//   each provider, and one address. Otherwise it means several people, and is nobody's.
//
// Any weaker link is a guess. It is never entered, and `revoke` reports it as in doubt.

#pragma once

#include "client/revocation/ledger_coverage.h"
#include "proto/requester/recorded_people.h"

namespace quorate::trust {

using Names = std::set<std::string>;

// What a verdict has of one piece of evidence.
struct Author {
  const record::SeenEvidence* evidence;
  std::string name;                                 // empty if it was erased
  std::optional<requester::Credential> credential;  // none if it was erased, or can't be read

  bool is_requester() const { return evidence->type != request::approval; }
};
std::vector<Author> authors_of(const record::Record& record, const FindText& text);

// What one node's ledger says of people. Several copies of one ledger are one witness.
struct Witness {
  using Login = std::pair<std::string, std::string>;  // an address and an account; one may be empty

  std::string node;
  ed25519::Point identity;
  bool is_fresh = false;
  requester::RecordedPeople policy = {};
  std::map<std::string, Names> users = {};  // by credential: the names under which it has asked
  // By subject, with the last time of each. It is 0 for a login that is only good for a guess.
  std::map<std::string, std::map<Login, std::uint64_t>> logins = {};
  std::map<std::string, Names> subjects = {};  // by the names of their logins, in lower case

  void see(const Author& author, std::uint64_t time_ms);
};
using Witnesses = std::map<ed25519::Point, Witness>;

struct Person {
  std::string handle;     // what to type for this person and no other
  Names requesters = {};  // what verdicts may call her: names, `ISSUER:SUBJECT`, `ACME:THUMB`
  Names addresses = {};   // and accounts
  Names keys = {};
};

class Persons {
 public:
  Persons() = default;
  // `epochs`: whose members are believed, the oldest first. `spared` are taken for nobody else.
  Persons(Witnesses witnesses, const std::vector<Coverage::Epoch>& epochs, Names spared = {});
  Witnesses& witnesses() { return witnesses_; }

  // Everybody whom the text could mean. One whom a policy calls so comes first.
  std::vector<Person> called(const std::string& text) const;
  // By any ledger and at any time: who logged in under this name, and what a policy gave to it.
  Names subjects_ever(const std::string& name) const;
  Names credentials_ever(const std::string& name) const;
  // Whom enough policies give the credential. Otherwise the credential itself.
  std::string owner_of(const std::string& credential) const;

  // For the requester of a valid certificate. If any node refuses it because of `revoked`, and
  // nothing has linked it to those names, it is in doubt.
  void check_requester(const Author& author, const Names& revoked);
  // Those, and who else may be one of the revoked.
  std::vector<revocation::Doubt> take_doubts(const Names& revoked);

 private:
  enum class Unread { agree, disagree };
  bool do_enough_say(Unread unread, const std::function<bool(const Witness&)>& agrees) const;
  std::vector<const Witness*> voters_of(const Coverage::Epoch& epoch) const;
  bool is_in_policy(const std::string& name) const;
  bool is_in_trusted_domain(const std::string& address) const;
  // The last with an address, and the last without.
  std::vector<Witness::Login> last_logins(const std::string& subject) const;
  bool logs_in_as(const std::string& subject, const std::string& name) const;
  // The owners of those that log in under this name, and whom a policy calls so.
  Names bearers_of(const std::string& name) const;
  Names credentials_of(const std::string& owner) const;
  Names former_names(const std::string& name) const;
  bool are_one(const Names& owners) const;
  Person person_of(const std::string& owner) const;
  void guess_by_policy(const Witness& witness, const std::string& name);
  void guess_by_logins(const Witness& witness, const std::string& name);

  Witnesses witnesses_;
  std::vector<Coverage::Epoch> epochs_;  // the first that agrees decides
  Names spared_;
  std::map<std::string, revocation::Doubt> doubts_;
};

}  // namespace quorate::trust
