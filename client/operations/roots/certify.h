// quorate root certify: a root's OpenPGP certificate is made, renewed or revoked. X.509's: x509_root.h.

#pragma once

#include "client/cli/base/signing.h"

namespace quorate::cli {

void add_root_certify(CLI::App& root, Chosen& chosen);

// Adds the self-signature to those that the members hold, and publishes all; with `output` it only writes that file.
[[nodiscard]] CommandResult<Exit> deliver_certificate(
    Client& client, const ceremony::EpochRecord& record, const statement::Statement& statement,
    const Signature& signature, const std::optional<Path>& output, Overwrite overwrite);

// After a reshare or repair: newcomers get what the others hold. What fails is only noted.
void hand_certificate_on(Client& client, const ceremony::EpochRecord& record);

// For `status`: a line for each OpenPGP key that expires within 90 days.
std::vector<std::string> expiring_keys(Client& client);

}  // namespace quorate::cli
