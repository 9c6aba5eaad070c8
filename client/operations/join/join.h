// Makes a home: its identity, a key, the roster and the defaults, and the card that operators
// admit. All of it may be done again: what is there is kept.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/operations/base/client.h"
#include "proto/wire/cards.h"

namespace quorate::operations {

struct HomeParams {
  std::optional<Path> home;    // --home
  std::vector<Path> roster{};  // one roster, or nodes' cards; none: the home's stays as it is
};

struct CreatedHome {
  home::Home home;
  ed25519::Point identity;
  bool is_new;      // it had no identity before
  bool has_roster;  // now
};

// The folder (0700), the identity and the roster. Entries are added to a roster that is there;
// fails with `usage`, and changes nothing, if it is another quorum's or says something else of a
// node.
CommandResult<CreatedHome> make_home(const HomeParams& params);

// ~/.ssh/id_ed25519, whether it exists or not. Fails with `usage` where $HOME is not set.
CommandResult<Path> usual_ssh_key();

// Has ssh-keygen make an Ed25519 key, unless KEY.pub exists, and returns whether it did. The key
// has no passphrase unless ssh-keygen may ask for one. Fails with `usage` if KEY exists without
// KEY.pub.
CommandResult<bool> make_missing_key(const Path& key, const std::string& comment,
                                     bool may_prompt_passphrase);

struct JoinParams {
  HomeParams home;
  std::string name;  // empty: the home's
  // A private key or its .pub. None: the home's, else ~/.ssh/id_ed25519 for a person, else
  // `requester` in the home. A missing one is made.
  std::optional<Path> key{};
  // A person who is no administrator stays what the home's last card says.
  wire::CardKind kind = wire::CardKind::person;
  bool is_administrator = false;  // the card asks for that, and the key also signs proposals
  // Whether ssh-keygen may ask for a new key's passphrase. Never for a server or a timer.
  bool may_prompt_passphrase = false;
};

struct Joined {
  CreatedHome home;
  Path key;  // as the defaults name it
  bool is_key_new;
  wire::PersonCard card;
};

// Fails with `usage` if the home belongs to another name.
CommandResult<Joined> join(const JoinParams& params, const Observer& observer);

// Changes a home's defaults to values that a person typed.

// A key's file is named from the working directory, and must exist. One in the home is stored by
// its name there, so that the home can be moved. Writes all changes or none, and returns the
// defaults as they are then. Fails with `usage` for an unknown key or a wrong value.
CommandResult<home::Defaults> set_defaults(const home::Home& home,
                                           std::vector<home::DefaultChange> changes);

}  // namespace quorate::operations
