#include "node/config/drop_ins.h"

#include <map>

namespace quorate::config {
namespace {

struct KeyOwner {
  std::string person;
  std::string place;
};

Status add_keys(const PersonFile& person, std::map<ssh::PublicKey, KeyOwner>& owners,
                People& people) {
  for (const PersonFile::Key& key : person.keys) {
    const auto [owner, is_new] =
        owners.emplace(key.key, KeyOwner{person.name, person.place(key.line)});
    // `people` has only those with a role.
    if (is_new && (person.roles.empty() || people.add(person.name, key.key))) continue;
    return fail(Code::configuration,
                person.place(key.line) +
                    ": `keys`: expected keys that nobody else has: " + key.key.fingerprint() +
                    " belongs to " + owner->second.person + " in " + owner->second.place);
  }
  // Without a key nobody can act in a role, and must not count as an administrator.
  if (person.keys.empty()) return Done{};
  for (const PersonRole role : person.roles) people.add_role(person.name, role);
  return Done{};
}

Status add_clients(const PersonFile& person, NodeConfig& config) {
  for (const PersonFile::Client& client : person.clients) {
    if (const Client* other = config.find_client(client.identity)) {
      return fail(Code::configuration,
                  person.place(client.line) +
                      ": `identity`: expected a key that no other client has: it belongs to " +
                      other->name + " in " + other->place);
    }
    config.client_places.emplace(client.identity, config.clients.size());
    config.clients.push_back({client.name.empty() ? person.name : client.name, client.identity,
                              client.roles, person.name, person.place(client.line)});
  }
  return Done{};
}

}  // namespace

Status add_people(std::span<const PersonFile> people, NodeConfig& config) {
  std::map<ssh::PublicKey, KeyOwner> owners;
  for (const auto& [key, person] : config.people.keys())
    owners.emplace(key, KeyOwner{person, config.person_places.at(person)});
  for (const PersonFile& person : people) {
    const auto other = config.person_places.find(person.name);
    if (other != config.person_places.end()) {
      return fail(Code::configuration,
                  person.place(person.line) +
                      ": `name`: expected a name that no other person has: " + person.name +
                      " is in " + other->second + " too; keep the person in one of the two files");
    }
    QUORATE_CHECK(add_keys(person, owners, config.people));
    QUORATE_CHECK(add_clients(person, config));
  }
  return Done{};
}

}  // namespace quorate::config
