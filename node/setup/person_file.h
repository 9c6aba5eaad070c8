// Reads and writes people.d/NAME.toml: deploy/settings/people.d/bob.toml has every key.
//
//   version = 1
//   name = "bob"
//   kind = "person"
//   groups = ["engineers"]
//   roles = ["administrator"]       # of the person: administrator, operator
//   keys = ["ssh-ed25519 AAAA… bob@laptop"]
//
//   [[client]]
//   identity = "a4a5…"
//   roles = ["auditor"]             # of this client: operator, auditor, acme

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/result.h"
#include "node/config/people.h"

namespace quorate::setup {

using config::PersonFile;

inline constexpr std::size_t person_file_limit = std::size_t{256} * 1024;

// "people.d/bob.toml": relative to the node's directory.
std::string person_path(std::string_view name);

// Checks what can be told from this file alone. `file` is what errors (`configuration`) call it,
// and it must end in NAME.toml.
Result<PersonFile> parse_person(std::string_view text, const std::string& file);

// parse_person() reads the same person from it. The comments of a file that was read are not kept.
std::string format(const PersonFile& person);

}  // namespace quorate::setup
