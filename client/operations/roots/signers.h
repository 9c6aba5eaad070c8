// Who puts his name to a proposal or a retirement at this client: administrators, and an operator.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/cli/base/arguments.h"

namespace quorate::cli {

struct Signers {
  std::vector<std::string> administrator_keys;        // none, nor signatures: `admin` in the home
  std::vector<std::string> administrator_signatures;  // files, made elsewhere
  std::optional<Path> operator_key;
};

void add_administrators(CLI::App& command, Signers& signers);
void add_operator_key(CLI::App& command, Signers& signers);

// SSHSIG blobs, one for a key: of those in `known` what holds, the files, and what ssh-keygen makes.
[[nodiscard]] CommandResult<std::vector<Bytes>> sign_as_administrators(
    const Client& client, const Signers& signers, std::string_view name_space, const Bytes& body,
    const std::vector<Bytes>& known = {});

// By `key`, else by `admin` in the home. `usage`, naming `flag`, where there is neither.
[[nodiscard]] CommandResult<Bytes> sign_id(const home::Home& home, const std::optional<Path>& key,
                                           std::string_view flag, std::string_view name_space,
                                           const ceremony::Id& id);

// The leader's own word as an operator; empty where he has no key for it.
[[nodiscard]] CommandResult<Bytes> sign_as_operator(const Client& client, const Signers& signers,
                                                    const ceremony::Id& id);

// What to do where nodes want more administrators for the body in this file.
std::string administrators_advice(std::string_view name_space, const Path& file);

}  // namespace quorate::cli
