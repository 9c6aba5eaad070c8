// Who is who for this node: persons, their keys, and who may administrate.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "proto/ssh/ssh_key.h"
#include "proto/statement/judgement.h"

namespace quorate::config {

enum class PersonRole { administrator, operator_ };
// Who may connect. A client's key is no authority to ask for anything: evidence is.
enum class ClientRole { operator_, auditor, acme };

// As the files spell them.
std::string_view name(PersonRole role);
std::string_view name(ClientRole role);
std::optional<PersonRole> person_role_of(std::string_view word);
std::optional<ClientRole> client_role_of(std::string_view word);

class People final : public request::People {
 public:
  // False where the key belongs to somebody already: one human must not be two persons.
  [[nodiscard]] bool add(const std::string& person, const ssh::PublicKey& key);
  void add_role(const std::string& person, PersonRole role);

  std::optional<std::string> person_of(const ssh::PublicKey& key) const override;
  bool has(const std::string& person) const { return names_.contains(person); }
  bool has_role(const std::string& person, PersonRole role) const;
  const std::map<ssh::PublicKey, std::string>& keys() const { return keys_; }
  const std::set<std::string>& names() const { return names_; }
  std::size_t count(PersonRole role) const;

 private:
  std::set<std::string> names_;
  std::map<ssh::PublicKey, std::string> keys_;
  std::set<std::pair<std::string, PersonRole>> roles_;
};

}  // namespace quorate::config
