// The people who sign a proposal or a retirement at this client: administrators, and an operator.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/operations/base/client.h"

namespace quorate::operations {

struct Signers {
  std::vector<std::string> administrator_keys;  // if both lists are empty: `admin` in the home
  std::vector<std::string> administrator_signatures;  // files that were signed on other machines
  std::optional<Path> operator_key;
};

// One SSHSIG blob for each key: from the files, from ssh-keygen, and the valid ones of `known`.
[[nodiscard]] CommandResult<std::vector<Bytes>> sign_as_administrators(
    const Client& client, const Signers& signers, std::string_view name_space, const Bytes& body,
    const std::vector<Bytes>& known = {});

// Signs with `key`, or with `admin` in the home. Fails with `usage`, naming `flag`, without either.
[[nodiscard]] CommandResult<Bytes> sign_id(const home::Home& home, const std::optional<Path>& key,
                                           std::string_view flag, std::string_view name_space,
                                           const ceremony::Id& id);

// The leader's own acceptance as an operator. Empty if there is no key for it.
[[nodiscard]] CommandResult<Bytes> sign_as_operator(const Client& client, const Signers& signers,
                                                    const ceremony::Id& id);

// What to do when the nodes want more administrators to sign the body in `file`.
std::string administrators_advice(std::string_view name_space, const Path& file);

}  // namespace quorate::operations
