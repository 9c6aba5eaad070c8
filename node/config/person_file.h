// What one file of people.d says: a person, server or timer, with keys, groups, roles and clients.
// It feeds both the configuration and the policy. node/setup/person_file.h reads and writes it.
//
// `file` and the lines are for messages. Whoever makes a PersonFile to write it leaves them out.

#pragma once

#include <set>
#include <string>
#include <vector>

#include "crypto/ed25519/point.h"
#include "node/config/people.h"
#include "proto/ssh/ssh_key.h"
#include "proto/wire/person_card.h"

namespace quorate::config {

struct PersonFile {
  struct Key {
    ssh::PublicKey key;
    std::string comment{};
    std::size_t line = 0;
  };
  struct Word {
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
  card::Kind kind = card::Kind::person;  // for lists; it allows nothing
  std::vector<Key> keys{};               // may be empty
  std::vector<Word> groups{};            // each declared by a [[group]] of the policy
  std::set<PersonRole> roles{};          // they hold for all of the keys
  std::vector<Client> clients{};
  std::vector<Subject> subjects{};  // `oidc`
  std::vector<Word> accounts{};     // `acme`

  std::string file{};
  std::size_t line = 0;  // of `name`

  // "people.d/bob.toml:7"
  std::string place(std::size_t at) const { return file + ":" + std::to_string(at); }
};

}  // namespace quorate::config
