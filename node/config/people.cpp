#include "node/config/people.h"

#include <algorithm>

namespace quorate::config {

std::string_view name(PersonRole role) {
  switch (role) {
    case PersonRole::administrator: return "administrator";
    case PersonRole::operator_: return "operator";
  }
  return {};
}

std::string_view name(ClientRole role) {
  switch (role) {
    case ClientRole::operator_: return "operator";
    case ClientRole::auditor: return "auditor";
    case ClientRole::acme: return "acme";
  }
  return {};
}

std::optional<PersonRole> person_role_of(std::string_view text) {
  for (const PersonRole role : {PersonRole::administrator, PersonRole::operator_}) {
    if (name(role) == text) return role;
  }
  return std::nullopt;
}

std::optional<ClientRole> client_role_of(std::string_view text) {
  for (const ClientRole role : {ClientRole::operator_, ClientRole::auditor, ClientRole::acme}) {
    if (name(role) == text) return role;
  }
  return std::nullopt;
}

bool People::add(const std::string& person, const ssh::PublicKey& key) {
  names_.insert(person);
  return keys_.emplace(key, person).second;
}

void People::add_role(const std::string& person, PersonRole role) { roles_.emplace(person, role); }

std::optional<std::string> People::person_of(const ssh::PublicKey& key) const {
  const auto found = keys_.find(key);
  if (found == keys_.end()) return std::nullopt;
  return found->second;
}

bool People::has_role(const std::string& person, PersonRole role) const {
  return roles_.contains({person, role});
}

std::size_t People::count(PersonRole role) const {
  return static_cast<std::size_t>(std::count_if(
      roles_.begin(), roles_.end(), [&](const auto& entry) { return entry.second == role; }));
}

}  // namespace quorate::config
