// The flags and the JSON that all signing commands share.

#pragma once

#include "client/cli/base/arguments.h"
#include "client/operations/signing/request_signature.h"

namespace quorate::cli {

// --record: for commands that sign.
void add_recording(CLI::App& command, Common& common);

void add_credentials(CLI::App& command, Credentials& credentials);
// --save, --life and --unsigned.
void add_saving(CLI::App& command, std::optional<Path>& save, std::string& life,
                Credentials& credentials);

// request, root, signers, nodes: what every signing command answers with.
Json json_of(const ceremony::EpochRecord& record, const Signature& signature);

}  // namespace quorate::cli
