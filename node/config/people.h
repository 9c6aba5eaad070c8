// Who is who for this node: persons, their keys, and who may administrate.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/ed25519/point.h"
#include "proto/ssh/ssh_key.h"
#include "proto/statement/evidence.h"
#include "proto/wire/cards.h"

namespace quorate::config {

enum class PersonRole { administrator, operator_ };
// Who may connect. A client's key is no authority to ask for anything: evidence is.
enum class ClientRole { operator_, auditor, acme };

// As the files spell them.
std::string_view name(PersonRole role);
std::string_view name(ClientRole role);
std::optional<PersonRole> person_role_of(std::string_view text);
std::optional<ClientRole> client_role_of(std::string_view text);

class People final : public statement::People {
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

// What one file of people.d says: a person, server or timer, with keys, groups, roles and clients.
// It feeds both the configuration and the policy. node/setup/person_file.h reads and writes it.
//
// `file` and the lines are for messages. Whoever makes a PersonFile to write it leaves them out.

struct PersonFile {
  struct Key {
    ssh::PublicKey key;
    std::string comment{};
    std::size_t line = 0;
  };
  struct LocatedText {
    std::string text;
    std::size_t line = 0;
  };
  struct Subject {
    std::string issuer;  // the name of an [[issuer]]
    std::string subject;
    std::size_t line = 0;
  };
  // One home of the person: a laptop, for instance.
  struct Client {
    ed25519::Point identity;
    std::set<ClientRole> roles{};
    std::string name{};  // empty: the person's
    std::size_t line = 0;
  };

  std::string name;
  wire::CardKind kind = wire::CardKind::person;  // for lists; it allows nothing
  std::vector<Key> keys{};                       // may be empty
  std::vector<LocatedText> groups{};             // each declared by a [[group]] of the policy
  std::set<PersonRole> roles{};                  // they hold for all of the keys
  std::vector<Client> clients{};
  std::vector<Subject> subjects{};      // `oidc`
  std::vector<LocatedText> accounts{};  // `acme`

  std::optional<std::string> own_account{};  // `account`; none: the name

  std::string file{};
  std::size_t line = 0;  // of `name`

  // "people.d/bob.toml:7"
  std::string location_of(std::size_t at) const { return file + ":" + std::to_string(at); }
};

}  // namespace quorate::config
