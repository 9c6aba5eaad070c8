#include "client/revocation/persons.h"

#include <algorithm>
#include <optional>

#include "crypto/base/plant.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/acme/finalize.h"
#include "proto/acme/order.h"
#include "proto/ssh/ssh_key.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/request.h"

namespace quorate::trust {
namespace {

std::string account_of(const std::string& address) {
  return in_lower_case(address.substr(0, address.find('@')));
}

std::string before_colon(const std::string& name) { return name.substr(0, name.find(':')); }

bool is_fingerprint(const std::string& credential) { return credential.starts_with("SHA256:"); }

bool is_subject(const std::string& name) {
  return name.find(':') != std::string::npos && !is_fingerprint(name) &&
         !name.starts_with(acme::requester_prefix);
}

// An entry that no list may have would keep all others off it.
bool fits_a_list(const std::string& name) {
  constexpr std::size_t longest = 320;
  return is_printable(name) && name.size() <= longest;
}

// How many of these say each thing.
template <typename Thing, typename Said>
std::map<Thing, std::size_t> votes_of(const std::vector<const KnownPeople*>& voters,
                                      Said KnownPeople::* said) {
  std::map<Thing, std::size_t> votes;
  for (const KnownPeople* voter : voters) {
    for (const auto& thing : voter->*said) ++votes[thing];
  }
  return votes;
}

bool is_acme_account(std::string_view name) { return name.starts_with(acme::requester_prefix); }

// The fingerprint of the key that signed the statement, or `ACME:THUMB` of the account that ordered it.
// None if it does not verify.
std::optional<std::string> requesters_key(ByteView signature, ByteView statement) {
  if (const Result<acme::Evidence> ordered = acme::decode_evidence(signature)) {
    if (!acme::check_request(*ordered, statement)) return {};
    return acme::requester_name(ordered->order.terms.account);
  }
  const Result<ssh::Sshsig> sshsig = ssh::Sshsig::parse_blob(signature);
  if (!sshsig || !ssh::verify(*sshsig, request::requester_namespace, statement)) return {};
  return sshsig->key.fingerprint();
}

class OwnershipJudge {
 public:
  OwnershipJudge(const ClaimedCertificate& certificate, const std::set<std::string>& revoked,
                 const Coverage& coverage, const Witnesses& witnesses)
      : certificate_(certificate), revoked_(revoked), coverage_(coverage), witnesses_(witnesses) {}

  Ownership run() {
    const std::vector<const Claim*>& claims = certificate_.claims;
    // A signature costs far more to check than a name.
    if (std::ranges::any_of(claims, [&](const Claim* one) { return is_named_by_enough(*one); }) ||
        std::ranges::any_of(claims, [&](const Claim* one) { return has_proof(*one); })) {
      return Ownership::proven;
    }
    const bool is_refuted = std::ranges::all_of(claims, [&](const Claim* one) {
      return one->names != Claim::Names::revoked || is_false(*one);
    });
    if (is_refuted) return Ownership::refuted;
    const bool is_contested = std::ranges::any_of(
        claims, [](const Claim* one) { return one->names == Claim::Names::other; });
    return is_contested ? Ownership::contested : Ownership::uncontested;
  }

 private:
  // Whether this holds for a threshold of the ledgers that decide about the claim.
  template <typename Says>
  bool do_enough_say(const Claim& claim, const Says& says) const {
    const Coverage::Epoch* epoch = coverage_.deciding(certificate_.root_id, claim.epoch);
    if (epoch == nullptr) return false;
    return std::ranges::count_if(epoch->side.members, [&](const ceremony::Member& member) {
             const auto witness = witnesses_.find(member.identity);
             return witness != witnesses_.end() && says(witness->second);
           }) >= epoch->side.threshold;
  }

  bool is_named_by_enough(const Claim& claim) const {
    return do_enough_say(claim, [&](const Witness& witness) {
      return std::ranges::any_of(certificate_.claims, [&](const Claim* one) {
        return one->by == &witness && one->names == Claim::Names::revoked;
      });
    });
  }

  const std::optional<std::string>& key_of(const Bytes& signature) {
    const auto known = keys_.find(signature);
    if (known != keys_.end()) return known->second;
    return keys_[signature] = requesters_key(signature, certificate_.statement);
  }

  bool has_proof(const Claim& claim) {
    if (certificate_.statement.empty()) return false;
    return std::ranges::any_of(claim.signatures, [&](const Bytes& signature) {
      const std::optional<std::string>& key = key_of(signature);
      if (key && is_acme_account(*key) && revoked_.contains(*key)) return true;
      return key && do_enough_say(claim, [&](const Witness& witness) {
               return witness.people.has_given(*key, revoked_);
             });
    });
  }

  // A token can't be checked here, and what was erased refutes nothing.
  bool is_false(const Claim& claim) {
    if (certificate_.statement.empty() || claim.signatures.empty()) return false;
    return std::ranges::all_of(claim.signatures, [&](const Bytes& signature) {
      const std::optional<std::string>& key = key_of(signature);
      if (key && is_acme_account(claim.person)) return *key != claim.person;
      return !key || do_enough_say(claim, [&](const Witness& witness) {
        const std::string owner = witness.people.last_owner(*key);
        return !owner.empty() && !revoked_.contains(owner);
      });
    });
  }

  const ClaimedCertificate& certificate_;
  const std::set<std::string>& revoked_;
  const Coverage& coverage_;
  const Witnesses& witnesses_;
  std::map<Bytes, std::optional<std::string>> keys_;  // honest ledgers have the same signature
};

}  // namespace

Witness& witness_of(Witnesses& witnesses, const Ledger& ledger) {
  auto known = witnesses.find(ledger.identity);
  if (known == witnesses.end())
    known = witnesses.emplace(ledger.identity, Witness{ledger.node, ledger.identity}).first;
  return known->second;
}

void see_people(Witnesses& witnesses, const Ledger& ledger, const record::Record& record) {
  KnownPeople& people = witness_of(witnesses, ledger).people;
  if (const auto* verdict = std::get_if<record::Verdict>(&record.body)) {
    for (const record::SeenEvidence& evidence : verdict->evidence) {
      const Bytes* const data = ledger.text(evidence.data);
      const Bytes* const name = ledger.text(evidence.person);
      if (name == nullptr) continue;
      people.see_name(text_of(*name));
      if (data != nullptr)
        people.see_evidence(text_of(*name), evidence.type, *data, record.time_ms);
    }
  } else if (const auto* change = std::get_if<record::People>(&record.body)) {
    for (const record::Hash& salted_hash : {change->before, change->now}) {
      if (const Bytes* policy = ledger.text(salted_hash))
        people.see_policy(*policy, KnownPeople::Age::former);
    }
  }
}

Persons::Persons(const Witnesses& witnesses, const std::vector<Coverage::Epoch>& epochs,
                 Names spared)
    : spared_(std::move(spared)) {
  // Most epochs have the members of the next one.
  for (auto epoch = epochs.begin(); epoch != epochs.end(); ++epoch) {
    const auto is_alike = [&](const Coverage::Epoch& other) {
      return other.side.members == epoch->side.members &&
             other.side.threshold == epoch->side.threshold && other.unread >= epoch->unread;
    };
    if (std::none_of(epoch + 1, epochs.end(), is_alike)) believe(witnesses, *epoch);
  }
  for (const auto& [credential, owner] : owners_) credentials_[owner].insert(credential);
  for (const auto& [identity, witness] : witnesses) {
    const KnownPeople& said = witness.people;
    requesters_.insert(said.names_.begin(), said.names_.end());
    for (const auto& [name, issuer] : said.issuers_) {
      if (issuer.has_login) issuers_of_logins_.insert(name);
    }
    for (const auto& [login, time_ms] : said.addresses_) {
      logins_[login].insert(witness.node);
    }
  }
}

void Persons::believe(const Witnesses& witnesses, const Coverage::Epoch& epoch) {
  using Pair = std::pair<std::string, std::string>;
  std::vector<const KnownPeople*> voters;
  for (const ceremony::Member& member : epoch.side.members) {
    if (const auto one = witnesses.find(member.identity); one != witnesses.end())
      voters.push_back(&one->second.people);
  }
  const std::size_t needed = epoch.side.threshold;
  for (const auto& [name, votes] : votes_of<std::string>(voters, &KnownPeople::of_policies_)) {
    if (votes >= needed) names_.insert(name);
  }
  for (const auto& [owned, votes] : votes_of<Pair>(voters, &KnownPeople::last_owners_)) {
    if (votes >= needed) owners_[owned.first] = owned.second;
  }
  for (const auto& [names, votes] : votes_of<Pair>(voters, &KnownPeople::renamed_)) {
    if (votes >= needed) renamed_[names.first] = names.second;
  }
  for (const auto& [key, votes] : votes_of<std::string>(voters, &KnownPeople::used_keys_)) {
    if (votes + epoch.unread >= needed)
      used_keys_.insert(ssh::PublicKey::fingerprint_of_blob(bytes_of(key)));
  }
  std::map<Pair, std::vector<std::uint64_t>> logins;
  std::map<std::string, std::set<const KnownPeople*>> domains;
  for (const KnownPeople* voter : voters) {
    for (const auto& [login, time_ms] : voter->addresses_) logins[login].push_back(time_ms);
    for (const auto& [name, issuer] : voter->issuers_) {
      for (const std::string& domain : issuer.domains) domains[domain].insert(voter);
    }
  }
  for (const auto& [domain, trusting] : domains) {
    if (trusting.size() >= needed) domains_.insert(domain);
  }
  for (const auto& [login, times_ms] : logins) {
    if (times_ms.size() + epoch.unread < needed) continue;
    const auto& [subject, address] = login;
    subjects_[in_lower_case(address)].insert(subject);
    subjects_[account_of(address)].insert(subject);
    auto& last = (address.find('@') == address.npos ? last_accounts_ : last_addresses_)[subject];
    last = std::max(last, {std::ranges::max(times_ms), address});
  }
}

std::string Persons::owner_of(const std::string& name) const {
  const auto owner = owners_.find(name);
  return owner == owners_.end() || spared_.contains(name) || spared_.contains(owner->second)
             ? name
             : owner->second;
}

Person::Names Persons::credentials_of(const std::string& owner) const {
  const auto found = credentials_.find(owner);
  Names all = found == credentials_.end() ? Names() : found->second;
  all.insert(owner);
  return all;
}

Person::Names Persons::bearers_of(const std::string& text) const {
  Names owners;
  if (names_.contains(text)) owners.insert(text);
  if (const auto found = subjects_.find(text); found != subjects_.end()) {
    for (const std::string& subject : found->second) owners.insert(owner_of(subject));
  }
  return owners;
}

// They log in to one account. That makes them one person, unless something shows them to be two: two
// names in the policy, two subjects at one provider, or two addresses.
bool Persons::are_one(const Names& owners, const std::string& account) const {
  if (owners.size() < 2) return true;
  std::map<std::string, Names> by_issuer;  // the policy's names stand under ""
  Names addresses;
  Names accounts;
  for (const std::string& owner : owners) {
    if (spared_.contains(owner)) return false;
    if (!is_subject(owner)) by_issuer[""].insert(owner);
    for (const std::string& one : credentials_of(owner)) {
      if (is_subject(one)) by_issuer[before_colon(one)].insert(owner);
      if (const auto last = last_addresses_.find(one); last != last_addresses_.end())
        addresses.insert(in_lower_case(last->second.second));
      if (const auto last = last_accounts_.find(one); last != last_accounts_.end())
        accounts.insert(last->second.second);
    }
  }
  for (const std::string& address : addresses) accounts.insert(account_of(address));
  return addresses.size() <= 1 && accounts.contains(account) &&
         std::ranges::all_of(by_issuer, [](const auto& some) { return some.second.size() == 1; });
}

Person Persons::person_of(const std::string& owner) const {
  Person person{names_.contains(owner) ? "person:" + owner : owner};
  Names seen = {owner};
  std::vector<std::string> open = {owner};
  const auto take = [&](const std::string& other) {
    if (seen.insert(other).second) open.push_back(other);
  };
  const auto take_bearers = [&](const std::string& text) {
    const Names bearers = bearers_of(in_lower_case(text));
    if (spared_.contains(text) || !are_one(bearers, account_of(text))) return;
    std::ranges::for_each(bearers, take);
    person.addresses.insert({text, in_lower_case(text)});
  };
  while (!open.empty()) {
    const std::string next = std::move(open.back());
    open.pop_back();
    if (names_.contains(next)) take_bearers(next);
    for (const auto& [before, now] : renamed_) {
      if (now == next && !spared_.contains(before)) take(before);
    }
    for (const std::string& one : credentials_of(next)) {
      if (spared_.contains(one)) continue;
      if (!is_fingerprint(one)) person.requesters.insert(one);
      if (used_keys_.contains(one)) person.keys.insert(one);
      if (const auto own = last_accounts_.find(one); own != last_accounts_.end())
        take_bearers(own->second.second);
      const auto last = last_addresses_.find(one);
      if (last == last_addresses_.end()) continue;
      take_bearers(last->second.second);
      take_bearers(account_of(last->second.second));
    }
  }
  std::erase_if(person.requesters, [](const std::string& one) { return !fits_a_list(one); });
  std::erase_if(person.addresses, [&](const std::string& one) {
    return !fits_a_list(one) || person.requesters.contains(one);
  });
  return person;
}

std::vector<Person> Persons::called(const std::string& text) const {
  const std::string small = in_lower_case(text);
  Names owners = bearers_of(small);
  const std::size_t at = small.find('@');
  if (text.find(':') != std::string::npos && requesters_.contains(text))
    owners.insert(owner_of(text));
  // She has never logged in, and would get this account.
  if (owners.empty() && at != std::string::npos && domains_.contains(small.substr(at + 1)) &&
      names_.contains(account_of(text)) && !subjects_.contains(account_of(text)))
    owners.insert(account_of(text));
  if (owners.empty()) {
    for (const std::string& one : requesters_) {
      if (is_subject(one) && one.substr(one.find(':') + 1) == text) owners.insert(owner_of(one));
    }
  }
  // Last, since one ledger's word is enough for it.
  if (owners.empty() && requesters_.contains(text)) owners.insert(text);
  for (const std::string& one : spared_) owners.erase(one);
  std::vector<std::string> in_order(owners.begin(), owners.end());
  std::stable_partition(in_order.begin(), in_order.end(),
                        [&](const std::string& one) { return one == text; });
  std::vector<Person> all;
  for (const std::string& owner : in_order) {
    if (std::ranges::none_of(all,
                             [&](const Person& one) { return one.requesters.contains(owner); }))
      all.push_back(person_of(owner));
  }
  return all;
}

std::vector<revocation::Doubt> Persons::doubts_about(const Person& person,
                                                     const std::string& text) const {
  std::map<std::string, std::map<std::string, std::string>> others;  // to what each node says
  const auto is_hers = [&](const std::string& name) {
    return name == in_lower_case(text) || person.requesters.contains(name) ||
           person.addresses.contains(name);
  };
  for (const auto& [login, nodes] : logins_) {
    const auto& [subject, address] = login;
    const auto& newest = address.find('@') == address.npos ? last_accounts_ : last_addresses_;
    const auto last = newest.find(subject);
    if (last != newest.end() && last->second.second == address) continue;  // are_one() has decided
    const std::string account = account_of(address);
    const bool is_own = person.requesters.contains(subject);
    if (is_own ? !names_.contains(account) : !is_hers(account) && !is_hers(in_lower_case(address)))
      continue;
    for (const std::string& node : nodes)
      others[is_own ? account : subject][node] = printable(address);
  }
  for (const auto& [before, now] : renamed_) {
    if (person.requesters.contains(before))
      others[now]["the policy"] = "it has the key of " + before;
  }
  std::vector<revocation::Doubt> all;
  for (auto& [name, ledgers] : others) {
    if (person.requesters.contains(name) || spared_.contains(name)) continue;
    all.push_back({printable(is_subject(name) ? name : "person:" + name),
                   std::move(ledgers),
                   {statement::RevocationType::person, 1, name}});
  }
  return all;
}

bool Persons::may_have_unknown_subject(const Names& requesters) const {
  return std::ranges::any_of(issuers_of_logins_, [&](const std::string& issuer) {
    return std::ranges::none_of(
        requesters, [&](const std::string& one) { return one.starts_with(issuer + ":"); });
  });
}

Ownership judge_ownership(const ClaimedCertificate& certificate,
                          const std::set<std::string>& revoked, const Coverage& coverage,
                          const Witnesses& witnesses) {
  if (QUORATE_PLANTED(one_ledger_decides)) return Ownership::proven;
  return OwnershipJudge(certificate, revoked, coverage, witnesses).run();
}

}  // namespace quorate::trust
