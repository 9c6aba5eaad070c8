// A root as people and programs see it.

#pragma once

#include <string>

#include "client/cli/base/arguments.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::cli {

std::string format_root(const Client& client, const ceremony::EpochRecord& record);
Json json_of(const Client& client, const ceremony::EpochRecord& record);

// `ssh-ed25519 AAAA... NAME`: a line of authorized_keys, and of TrustedUserCAKeys.
std::string ssh_line(const ceremony::EpochRecord& record);
// SubjectPublicKeyInfo.
std::string pem(const ceremony::EpochRecord& record);
// RFC 8037; of RSA, RFC 7518.
Json jwk(const ceremony::EpochRecord& record);

}  // namespace quorate::cli
