#include "client/revocation/persons.h"

#include <algorithm>

#include "client/revocation/revocable.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"

namespace quorate::revocation {

using requester::is_key;
using requester::is_subject;

namespace {

template <typename Value>
const Value& value_at(const std::map<std::string, Value>& all, const std::string& key) {
  static const Value empty;
  const auto found = all.find(key);
  return found == all.end() ? empty : found->second;
}

// Returns true if `name` was removed from the node's policy while it had `credential`.
bool has_left_with(const PeopleSource& source, const std::string& name,
                   const std::string& credential) {
  const auto* person = source.policy.find(name);
  return person != nullptr && !person->part &&
         std::ranges::binary_search(person->credentials, credential);
}

}  // namespace

std::vector<Author> authors_of(const ledger::Record& record, const FindText& text) {
  const auto* verdict = std::get_if<ledger::Verdict>(&record.body);
  if (verdict == nullptr) return {};
  std::vector<Author> authors;
  for (const ledger::SeenEvidence& evidence : verdict->evidence) {
    Author& author = authors.emplace_back(Author{&evidence, "", {}});
    if (const Bytes* const data = text(evidence.data)) {
      if (auto read = requester::read_credential(evidence.type, *data))
        author.credential = *std::move(read);
    }
    if (const Bytes* const name = text(evidence.person))
      author.name = text_of(*name).substr(0, max_name_size);
  }
  return authors;
}

void PeopleSource::see(const Author& author, std::uint64_t time_ms) {
  const requester::Names names =
      author.credential ? names_of(*author.credential, policy.in_force()) : requester::Names();
  users[names.credential].insert(author.name);
  if (!is_subject(names.credential)) return;
  const auto add = [&](const Login& login, bool is_sound) {
    if (login == Login()) return;
    std::uint64_t& last_ms = logins[names.credential][login];
    if (is_sound) last_ms = std::max(last_ms, time_ms);
    for (const std::string& name : {login.first, login.second}) {
      if (!name.empty()) subjects[in_lower_case(name)].insert(names.credential);
    }
  };
  // An address is relied on only if it has exactly one `@` and no colon. Any other text could pass
  // for somebody else's name, subject or address.
  add({names.address, names.local_part},
      std::ranges::count(names.address, '@') == 1 && std::ranges::count(names.address, ':') == 0);
  add({"", names.account}, true);
  // If the node recorded a different subject, the issuer has been renamed since.
  if (is_subject(author.name) && author.name != names.credential) add({"", author.name}, false);
}

Persons::Persons(PeopleSources sources, const std::vector<Coverage::Epoch>& epochs, Names spared)
    : sources_(std::move(sources)),
      epochs_(epochs.rbegin(), epochs.rend()),
      spared_(std::move(spared)) {
  // Epochs with a threshold of fresh ledger copies take precedence, newest first, because the
  // policies of nodes that have left are out of date.
  std::stable_partition(epochs_.begin(), epochs_.end(), [&](const Coverage::Epoch& epoch) {
    return std::ranges::count_if(voters_of(epoch), &PeopleSource::is_fresh) >=
           epoch.member_set.threshold;
  });
}

std::vector<const PeopleSource*> Persons::voters_of(const Coverage::Epoch& epoch) const {
  std::vector<const PeopleSource*> voters;
  for (const auto& [identity, people_source] : sources_) {
    if (epoch.member_set.find(identity) != nullptr) voters.push_back(&people_source);
  }
  return voters;
}

bool Persons::enough_sources_agree(Unread unread,
                                   const std::function<bool(const PeopleSource&)>& agrees) const {
  return std::ranges::any_of(epochs_, [&](const Coverage::Epoch& epoch) {
    std::size_t votes = 0;
    std::size_t unheard = unread == Unread::agree ? epoch.member_set.members.size() : 0;
    for (const PeopleSource* voter : voters_of(epoch)) {
      votes += agrees(*voter) ? 1U : 0U;
      // A member that has voted in favour must not also count as unread.
      if (unheard > 0 && (voter->is_fresh || agrees(*voter))) --unheard;
    }
    return votes > 0 && votes + std::min(unheard, epoch.unread) >= epoch.member_set.threshold;
  });
}

bool Persons::is_in_policy(const std::string& name) const {
  return enough_sources_agree(Unread::disagree, [&](const PeopleSource& source) {
    return source.policy.find(name) != nullptr;
  });
}

bool Persons::is_in_trusted_domain(const std::string& address) const {
  const std::string domain = in_lower_case(address.substr(address.find('@') + 1));
  return enough_sources_agree(Unread::disagree, [&](const PeopleSource& source) {
    return std::ranges::any_of(source.policy.in_force().issuers, [&](const auto& issuer) {
      return issuer.email_domains.contains(domain);
    });
  });
}

std::string Persons::owner_of(const std::string& credential) const {
  Names users;
  for (const auto& entry : sources_) users.merge(Names(value_at(entry.second.users, credential)));
  for (const Coverage::Epoch& epoch : epochs_) {
    std::map<std::string, std::size_t> votes;
    for (const PeopleSource* voter : voters_of(epoch)) {
      if (voter->policy.holders(credential).empty() || !voter->policy.is_complete()) continue;
      const std::string owner = voter->policy.last_owner(credential);
      if (++votes[owner] < epoch.member_set.threshold) continue;
      // If the subject has logged in, but never under the name that was removed, the policy may
      // have assigned it to that name by a typing mistake.
      const bool is_guess = is_subject(credential) && !users.empty() && !users.contains(owner) &&
                            has_left_with(*voter, owner, credential);
      const bool is_spared = spared_.contains(credential) || spared_.contains(owner);
      return owner.empty() || is_guess || is_spared ? credential : owner;
    }
  }
  return credential;
}

Names Persons::subjects_ever(const std::string& name) const {
  Names all;
  for (const auto& entry : sources_)
    all.merge(Names(value_at(entry.second.subjects, in_lower_case(name))));
  return all;
}

Names Persons::credentials_ever(const std::string& name) const {
  Names all;
  for (const auto& entry : sources_)
    all.merge(Names(value_at(entry.second.policy.persons(), name).ever));
  return all;
}

Names Persons::credentials_of(const std::string& owner) const {
  Names all = credentials_ever(owner);
  std::erase_if(all, [&](const std::string& credential) { return owner_of(credential) != owner; });
  all.insert(owner);
  return all;
}

std::vector<PeopleSource::Login> Persons::last_logins(const std::string& subject) const {
  std::array<std::pair<std::uint64_t, PeopleSource::Login>, 2> last = {};
  for (const auto& [identity, people_source] : sources_) {
    for (const auto& login : value_at(people_source.logins, subject)) {
      const auto has_login = [&](const PeopleSource& source) {
        const auto& all = value_at(source.logins, subject);
        return all.contains(login.first) && all.at(login.first) > 0;
      };
      auto& latest = last[login.first.first.empty() ? 1 : 0];
      const bool is_contested = std::ranges::any_of(sources_, [&](const auto& entry) {
        return entry.second.logins.contains(subject) && !has_login(entry.second);
      });
      if (login.second > latest.first &&
          enough_sources_agree(is_contested ? Unread::disagree : Unread::agree, has_login))
        latest = {login.second, login.first};
    }
  }
  return {last[0].second, last[1].second};
}

bool Persons::logs_in_as(const std::string& subject, const std::string& name) const {
  return std::ranges::any_of(last_logins(subject), [&](const PeopleSource::Login& login) {
    return in_lower_case(login.first) == in_lower_case(name) || login.second == in_lower_case(name);
  });
}

Names Persons::bearers_of(const std::string& name) const {
  Names owners;
  if (is_in_policy(in_lower_case(name))) owners.insert(in_lower_case(name));
  for (const std::string& subject : subjects_ever(name)) {
    if (logs_in_as(subject, name)) owners.insert(owner_of(subject));
  }
  return owners;
}

Names Persons::former_names(const std::string& name) const {
  Names all;
  for (const std::string& credential : credentials_ever(name)) {
    for (const auto& entry : sources_)
      std::ranges::copy(entry.second.policy.holders(credential), std::inserter(all, all.end()));
  }
  std::erase_if(all, [&](const std::string& former) {
    const auto was_renamed = [&](const PeopleSource& source) {
      const auto& credentials = value_at(source.policy.persons(), former).credentials;
      return !credentials.empty() &&
             std::ranges::all_of(credentials, [&](const std::string& credential) {
               return has_left_with(source, former, credential) &&
                      source.policy.holders(credential).back() == name;
             });
    };
    return spared_.contains(former) || !enough_sources_agree(Unread::disagree, was_renamed) ||
           !std::ranges::includes(Names{former, name}, bearers_of(former));
  });
  return all;
}

bool Persons::are_one(const Names& owners) const {
  // The owners under each issuer's name, the policy names under "", and the addresses under "@".
  std::map<std::string, Names> distinct;
  for (const std::string& owner : owners) {
    if (spared_.contains(owner)) return false;
    if (!is_subject(owner)) distinct[""].insert(owner);
    for (const std::string& credential : credentials_of(owner)) {
      if (is_subject(credential))
        distinct[credential.substr(0, credential.find(':'))].insert(owner);
      const std::string address = last_logins(credential).front().first;
      if (!address.empty()) distinct["@"].insert(in_lower_case(address));
    }
  }
  return owners.size() < 2 ||
         std::ranges::all_of(distinct, [](const auto& group) { return group.second.size() == 1; });
}

Person Persons::person_of(const std::string& owner) const {
  Person person{is_in_policy(owner) ? "person:" + owner : owner};
  Names pending = {owner};
  const auto take_bearers = [&](const std::string& name) {
    Names bearers = bearers_of(name);
    if (bearers.empty() || spared_.contains(name) || !are_one(bearers)) return;
    pending.merge(bearers);
    person.addresses.insert({name, in_lower_case(name)});
  };
  for (Names seen; !pending.empty();) {
    const std::string next = pending.extract(pending.begin()).value();
    if (!seen.insert(next).second) continue;
    take_bearers(next);
    pending.merge(former_names(next));
    for (const std::string& credential : credentials_of(next)) {
      const auto has_used = [&](const PeopleSource& source) {
        return source.users.contains(credential);
      };
      if (!is_key(credential)) person.requesters.insert(credential);
      if (is_key(credential) && enough_sources_agree(Unread::disagree, has_used))
        person.keys.insert(credential);
      for (const auto& [address, account] : last_logins(credential)) {
        // An address in a trusted domain is followed only if the login also yielded an account.
        // Otherwise one provider could get a person revoked whose domain another provider is
        // responsible for.
        if (!account.empty() || !is_in_trusted_domain(address)) take_bearers(address);
        take_bearers(account);
      }
    }
  }
  // Names that a list cannot hold are dropped, because one invalid entry would block the whole
  // list.
  const auto is_unfit = [](const std::string& name) {
    return !is_printable(name) || name.size() > max_name_size;
  };
  std::erase_if(person.requesters, is_unfit);
  std::erase_if(person.addresses, [&](const std::string& address) {
    return is_unfit(address) || person.requesters.contains(address);
  });
  return person;
}

std::vector<Person> Persons::called(const std::string& text) const {
  Names owners = bearers_of(text);
  // An address in a trusted domain that has never logged in is resolved by the account that it
  // would get, unless some subject already logs in under that account.
  const std::string account = in_lower_case(text.substr(0, text.find('@')));
  const auto has_account = [&](const std::string& subject) { return logs_in_as(subject, account); };
  if (owners.empty() && is_in_trusted_domain(text) &&
      std::ranges::none_of(subjects_ever(account), has_account))
    owners = bearers_of(account);
  // The text may also be a credential, or a subject without its issuer. A single ledger can add a
  // candidate here, but cannot remove one.
  const bool may_be_bare_subject = owners.empty();
  for (const auto& [identity, people_source] : sources_) {
    const auto add_if_known = [&, &from = people_source](const std::string& credential) {
      if (from.users.contains(credential) || !from.policy.holders(credential).empty())
        owners.insert(owner_of(credential));
    };
    if (text.find(':') != text.npos && !is_key(text)) add_if_known(text);
    for (const oidc::Issuer& issuer : people_source.policy.in_force().issuers) {
      if (may_be_bare_subject) add_if_known(issuer.name + ":" + text);
    }
  }
  std::vector<Person> all;
  if (owners.contains(text)) all.push_back(person_of(text));
  for (const std::string& owner : owners) {
    const auto has_owner = [&](const Person& known) { return known.requesters.contains(owner); };
    if (spared_.contains(owner) || std::ranges::any_of(all, has_owner)) continue;
    Person person = person_of(owner);
    std::erase_if(all, [&](const Person& known) {
      return std::ranges::includes(person.requesters, known.requesters);
    });
    all.push_back(std::move(person));
  }
  return all;
}

void Persons::check_requester(const Author& author, const Names& revoked) {
  if (!author.is_requester() || !author.credential) return;
  Names credentials;  // nodes may have different names for one issuer
  std::map<std::string, std::string> refusals;
  for (const auto& [identity, people_source] : sources_) {
    const requester::Names names = names_of(*author.credential, people_source.policy.in_force());
    if (!names.credential.empty()) credentials.insert(names.credential);
    for (const auto& [type, name] : names.revocable()) {
      if (people_source.is_fresh && revoked.contains(name))
        refusals[people_source.node] = "it is refused as " + name;
    }
  }
  for (const std::string& credential : credentials) {
    if (refusals.empty() || revoked.contains(credential)) continue;
    if (const std::string owner = owner_of(credential);
        owner != credential && !revoked.contains(owner))
      continue;
    doubts_[is_key(credential) ? author.name : credential].ledgers.insert(refusals.begin(),
                                                                          refusals.end());
  }
}

// Records doubts for the links that this node's policy suggests: a credential whose owner the
// policies do not establish, or one that passed from a removed name to another name.
void Persons::guess_by_policy(const PeopleSource& source, const std::string& name) {
  Names credentials = value_at(source.policy.persons(), name).ever;
  credentials.insert(name);
  for (const std::string& credential : credentials) {
    const std::span<const std::string> holders = source.policy.holders(credential);
    if (!is_key(credential) && owner_of(credential) == credential) {
      const std::string owner = source.policy.last_owner(credential);
      doubts_[credential == name ? owner : credential].ledgers[source.node] =
          "its policy gave " + credential + " to " + (credential == name ? owner : name);
    }
    for (std::size_t i = 1; i < holders.size(); ++i) {
      const auto& [from, to] = std::tie(holders[i - 1], holders[i]);
      if ((from != name && to != name) || !has_left_with(source, from, credential) ||
          owner_of(credential) == from)
        continue;
      doubts_[from == name ? to : from].ledgers[source.node] =
          joined(std::array<std::string, 5>{to, "got", credential, "from", from}, " ");
    }
  }
}

// Records doubts for the links that this node's logins suggest. A subject is skipped if `name` is
// its last login and the policies give it an owner, because `are_one()` has decided that case.
void Persons::guess_by_logins(const PeopleSource& people_source, const std::string& name) {
  for (const std::string& subject : value_at(people_source.subjects, in_lower_case(name))) {
    const bool is_last = logs_in_as(subject, name);
    const auto has_owner = [&](const PeopleSource& source) {
      return !source.policy.in_force().owner_of(subject).empty();
    };
    if (is_last && enough_sources_agree(Unread::disagree, has_owner)) continue;
    doubts_[subject].ledgers[people_source.node] = "it has logged in as " + name;
    doubts_[subject].is_refused |= is_last;
  }
  for (const auto& [login, time_ms] : value_at(people_source.logins, name)) {
    if (!logs_in_as(name, login.second) && is_in_policy(login.second))
      doubts_[login.second].ledgers[people_source.node] = name + " has logged in under that name";
  }
}

std::vector<UncertainMatch> Persons::take_doubts(const Names& revoked) {
  for (const auto& [identity, people_source] : sources_) {
    for (const std::string& name : revoked) {
      guess_by_policy(people_source, name);
      guess_by_logins(people_source, name);
    }
  }
  std::vector<UncertainMatch> all;
  for (auto& [name, doubt] : std::exchange(doubts_, {})) {
    if (name.empty() || revoked.contains(name) || (spared_.contains(name) && !doubt.is_refused))
      continue;
    doubt.certificate = printable(is_subject(name) ? name : "person:" + name);
    doubt.entry = {statement::RevocationType::person, 1, name};
    for (auto& [node, reason] : doubt.ledgers) reason = printable(reason);
    all.push_back(std::move(doubt));
  }
  return all;
}

}  // namespace quorate::revocation
