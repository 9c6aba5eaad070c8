#include "node/policy/merged_policy.h"

#include <algorithm>

#include "node/policy/load.h"
#include "node/policy/shared_sections.h"
#include "platform/text/strings.h"
#include "proto/acme/order.h"

namespace quorate::policy {

MergedPolicy::MergedPolicy(Policy local, const changes::ChangeSet& set)
    : local_(std::move(local)), contents_(std::make_shared<Contents>(local_.contents())) {
  const changes::Head& shared = set.heads().of(changes::policy_name);
  check_head(changes::policy_name, shared);
  for (std::string& problem : add_shared_sections(shared, *contents_))
    problems_.emplace(changes::policy_name, std::move(problem));
  for (const auto& [name, head] : set.heads().all()) {
    if (name != changes::policy_name) add_name(name, set.heads());
  }
  update_hashes(set);
}

bool MergedPolicy::add_newcomers(const changes::ChangeSet& set,
                                 const std::set<std::string>& names) {
  for (const std::string& name : names) {
    if (name == changes::policy_name || contents_->person(name) != nullptr) return false;
    for (const changes::Attribute& attribute : set.heads().of(name).ever) {
      if (is_exclusive(attribute.field) && set.heads().names_with(attribute) != std::set{name})
        return false;
    }
  }
  for (const std::string& name : names) {
    problems_.erase(name);
    add_name(name, set.heads());
  }
  update_hashes(set);
  return true;
}

void MergedPolicy::check_head(const std::string& name, const changes::Head& head) {
  if (head.entries.size() > 1) {
    problems_.emplace(
        name,
        "concurrent changes disagree, so only what they agree on applies until the next change");
  } else if (head.only_entry() != nullptr && !has_known_form(*head.only_entry())) {
    problems_.emplace(name, "its entry needs a newer release");
  }
}

std::optional<std::string> MergedPolicy::local_owner(const changes::Attribute& attribute) const {
  using changes::Field;
  const auto& [field, value] = attribute;
  const Contents& local = local_.contents();
  if (field == Field::account && local.person(value) != nullptr) return value;
  const auto found =
      local.owners.find(field == Field::key ? ssh::PublicKey::fingerprint_of_blob(bytes_of(value))
                        : field == Field::acme    ? std::string(acme::requester_prefix) + value
                        : field == Field::subject ? value
                                                  : "");
  return found == local.owners.end() ? std::nullopt : std::optional(found->second);
}

void MergedPolicy::update_tokens(const std::string& name, const changes::Head& head) {
  using changes::Field;
  for (const std::string& value : values_of(head.ever, Field::token_client)) {
    const Result<ed25519::Point> identity = ed25519::Point::parse(bytes_of(value));
    if (!identity) continue;
    auto& ends = tokens_.try_emplace(*identity, TokenClient{{"token", *identity, {}}, {}})
                     .first->second.ends;
    ends.erase(name);
    if (head.only_entry() != nullptr && head.agreed.contains({Field::token_client, value}))
      ends[name] = whole_number(values_of(head.agreed, Field::expires).front()).value_or(0);
    if (ends.empty()) tokens_.erase(*identity);
  }
}

void MergedPolicy::add_name(const std::string& name, const changes::Heads& heads) {
  const changes::Head& head = heads.of(name);
  check_head(name, head);
  update_tokens(name, head);
  if (local_.has_person(name)) {
    problems_.emplace(
        name, contents_->section_locations.at("person " + name).text() + " keeps its own " + name);
    return;
  }
  const bool is_present = head.is_present();
  Person person{name, {}, {}, {}, ""};
  for (const changes::Attribute& attribute : head.ever) {
    // Also for a key that a change has removed: it still works under the local name.
    if (const std::optional<std::string> owner = local_owner(attribute)) {
      problems_.emplace(name, "a local file gives the " + format(attribute) + " to " + *owner);
    } else if (!is_present || !head.agreed.contains(attribute)) {
      continue;
    } else if (is_exclusive(attribute.field) && !heads.is_owner(name, attribute)) {
      problems_.emplace(name,
                        "concurrent changes gave the " + format(attribute) + " to several names");
    } else if (!add_attribute(attribute, person)) {
      problems_.emplace(name, "this release can't use the " + format(attribute));
    }
  }
  if (!is_present) return;
  contents_->person_indexes.emplace(name, contents_->persons.size());
  contents_->persons.push_back(std::move(person));
}

// A group or issuer that the policy lacks gives nothing, and is no problem: the two change
// separately.
bool MergedPolicy::add_attribute(const changes::Attribute& attribute, Person& person) {
  using changes::Field;
  const std::string& value = attribute.value;
  const Location location{"shared people"};
  switch (attribute.field) {
    case Field::kind: return wire::card_kind(value).has_value();
    case Field::key: {
      const Result<ssh::PublicKey> key = ssh::PublicKey::parse(bytes_of(value));
      return key && !claim_key(*key, location, person, *contents_);
    }
    case Field::client: {
      const Result<ed25519::Point> identity = ed25519::Point::parse(bytes_of(value));
      if (identity)
        clients_.emplace(*identity,
                         config::Client{person.name, *identity, {}, person.name, location.file});
      return identity.has_value();
    }
    case Field::role: {
      const auto parts = client_and_role(attribute);
      const auto client = parts ? clients_.find(parts->client) : clients_.end();
      if (client == clients_.end() || client->second.person != person.name) return false;
      const auto role = config::client_role_of(parts->role);
      if (role) client->second.roles.insert(*role);
      return role.has_value();
    }
    case Field::group: {
      const auto found = contents_->group_indexes.find(value);
      if (found == contents_->group_indexes.end()) return true;
      contents_->groups[found->second].members.push_back(person.name);
      contents_->groups[found->second].member_set.insert(person.name);
      return true;
    }
    case Field::subject: {
      const std::size_t colon = value.find(':');
      const Subject subject{value.substr(0, colon), value.substr(colon + 1)};
      return contents_->issuer(subject.issuer) == nullptr ||
             !claim_subject(subject, location, person, *contents_);
    }
    case Field::acme: return !claim_account(value, location, person, *contents_);
    case Field::account: person.own_account = value; break;
    case Field::token_key:
    case Field::token_client:
    case Field::expires:
    case Field::text: break;
  }
  return true;
}

void MergedPolicy::update_hashes(const changes::ChangeSet& set) {
  compute_digests(*contents_);
  const encoding::Hash digest = set.digest();
  if (set.size() > 0) contents_->changes_digest = digest;
  contents_->file_hash = encoding::hash("with-changes", {local_.file_hash(), digest});
}

Status check_applies(const changes::Entries& entries) {
  changes::ChangeSet alone({});
  alone.add({{}, {}, entries});
  const MergedPolicy merged(Policy::none(), alone);
  if (merged.problems().empty()) return Done{};
  const auto& [name, problem] = *merged.problems().begin();
  return fail(Code::field_not_allowed, changes::display_name(name) + ": " + problem);
}

}  // namespace quorate::policy
