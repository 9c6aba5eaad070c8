// Works out which names and credentials belong to one person, so that a revoked person cannot carry
// on under another name. proto/requester extracts the names from each record, and this file weighs
// the evidence of all ledgers.
//
// A malicious node must not be able to get a second person revoked by linking them to the first. So
// a fact from a policy, or the use of a key, is believed only if a threshold t of ledgers record
// it. For a login that no ledger contradicts, unread ledgers also count towards t.
//
// These belong to a person:
// - An OIDC subject or ACME account, if the policies assign it to the person's name, or did so when
//   the name was removed from them.
// - A key, on the same condition, if it has also been used to sign. Assignment alone is not enough,
//   because anybody can put a root's public key on their card.
// - A former name, if it was removed from the policies, all of its credentials went to the person,
//   and nobody else logs in under it.
// - An email address or account, if the last login of one of the person's subjects had it.
// - Other users of that account, if all of them together have at most one name in the policy, one
//   subject per provider and one address. Otherwise several people share the account, and it is
//   attributed to nobody.
//
// Any weaker link is a guess. A guess is never put on the list, and `quorate revoke` reports it as
// in doubt.

#pragma once

#include "client/revocation/ledger_coverage.h"
#include "proto/requester/recorded_people.h"

namespace quorate::revocation {

using Names = std::set<std::string>;

// The requester or approver behind one piece of a verdict's evidence, as the node recorded it.
// Nothing in it has been verified.
struct Author {
  const ledger::SeenEvidence* evidence;
  std::string name;                                 // empty if it was erased
  std::optional<requester::Credential> credential;  // empty if erased or unreadable

  bool is_requester() const { return evidence->type != statement::approval_evidence; }
};
// Returns an `Author` for each piece of evidence, or none if `record` is not a verdict. The results
// point into `record`.
std::vector<Author> authors_of(const ledger::Record& record, const FindText& text);

// What one node's ledger says about people. All copies of a node's ledger feed the same
// `PeopleSource`, so that each node has one vote.
struct PeopleSource {
  using Login = std::pair<std::string, std::string>;  // an address and an account; one may be empty

  std::string node;
  ed25519::Point identity;
  bool is_fresh = false;
  requester::RecordedPeople policy = {};
  std::map<std::string, Names> users = {};  // by credential: the names under which it was used
  // By OIDC subject: its logins, each with the time in milliseconds when it was last seen. The time
  // is 0 for a login that is too unreliable to support more than a guess.
  std::map<std::string, std::map<Login, std::uint64_t>> logins = {};
  // By address or account, in lower case: the subjects that have logged in under it.
  std::map<std::string, Names> subjects = {};

  // Records the use of a credential, interpreting a token by the current state of `policy`.
  void see(const Author& author, std::uint64_t time_ms);
};
using PeopleSources = std::map<ed25519::Point, PeopleSource>;

struct Person {
  std::string handle;  // the argument that names this person unambiguously
  // the person's names in verdicts: policy names, `ISSUER:SUBJECT`, `ACME:THUMB`
  Names requesters = {};
  Names addresses = {};  // email addresses and login accounts
  Names keys = {};
};

class Persons {
 public:
  Persons() = default;
  // `epochs` are the epochs whose members may vote, oldest first. `spared` are the names that the
  // user has declared to be other people; they are not linked to anybody.
  Persons(PeopleSources sources, const std::vector<Coverage::Epoch>& epochs, Names spared = {});
  PeopleSources& people_sources() { return sources_; }

  // Returns every person whom `text` could mean. A person who has that name in the policies comes
  // first.
  std::vector<Person> called(const std::string& text) const;
  // These return the subjects that ever logged in under `name`, and the credentials that a policy
  // ever assigned to it. One ledger is enough, so the results are only candidates.
  Names subjects_ever(const std::string& name) const;
  Names credentials_ever(const std::string& name) const;
  // Returns the name to which a threshold of complete policies last assigned `credential`. Returns
  // `credential` itself if there is no such name, the link is only a guess, or either is spared.
  std::string owner_of(const std::string& credential) const;

  // Call this for each author of an unexpired certificate. It records a doubt if some node would
  // now refuse the requester because of `revoked`, although the credential was linked neither to a
  // revoked person nor to anybody else.
  void check_requester(const Author& author, const Names& revoked);
  // Returns and clears the doubts from `check_requester()`, together with the other names that have
  // a weak link to a revoked person.
  std::vector<UncertainMatch> take_doubts(const Names& revoked);

 private:
  enum class Unread { agree, disagree };
  // Returns true if `agrees` holds for a threshold of the members of any one epoch. With
  // `Unread::agree`, members whose ledgers were not read count in favour, but at least one real
  // vote is required.
  bool enough_sources_agree(Unread unread,
                            const std::function<bool(const PeopleSource&)>& agrees) const;
  std::vector<const PeopleSource*> voters_of(const Coverage::Epoch& epoch) const;
  bool is_in_policy(const std::string& name) const;
  bool is_in_trusted_domain(const std::string& address) const;
  // Returns two logins of `subject` that enough ledgers support: the latest with an address, and
  // the latest without. Either may be empty.
  std::vector<PeopleSource::Login> last_logins(const std::string& subject) const;
  bool logs_in_as(const std::string& subject, const std::string& name) const;
  // Returns the owners of the subjects that log in under `name`, and the name itself if the
  // policies have it.
  Names bearers_of(const std::string& name) const;
  Names credentials_of(const std::string& owner) const;
  Names former_names(const std::string& name) const;
  // Returns true if `owners` can be treated as one person, by the last rule at the top of this
  // file.
  bool are_one(const Names& owners) const;
  // Collects everything that belongs to `owner`, following the links transitively.
  Person person_of(const std::string& owner) const;
  void guess_by_policy(const PeopleSource& source, const std::string& name);
  void guess_by_logins(const PeopleSource& source, const std::string& name);

  PeopleSources sources_;
  std::vector<Coverage::Epoch> epochs_;  // in order of precedence for `owner_of()`
  Names spared_;
  std::map<std::string, UncertainMatch> doubts_;
};

}  // namespace quorate::revocation
