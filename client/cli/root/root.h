// `quorate root` and `quorate dealer`, and the flags that their commands share.

#pragma once

#include "client/cli/base/arguments.h"
#include "client/operations/roots/lead_ceremony.h"

namespace quorate::cli {

void add_root(CLI::App& program, Chosen& chosen);
void add_dealer(CLI::App& program, Chosen& chosen);

// The commands under `quorate root` that have files of their own.
void add_root_create(CLI::App& root, Chosen& chosen);
void add_root_deal(CLI::App& root, Chosen& chosen);
void add_root_import(CLI::App& root, Chosen& chosen);
void add_root_certify(CLI::App& root, Chosen& chosen);
void add_root_chain(CLI::App& root, Chosen& chosen);  // and `csr`
void add_root_refresh(CLI::App& root, Chosen& chosen);
void add_root_reshare(CLI::App& root, Chosen& chosen);
void add_root_accept(CLI::App& root, Chosen& chosen);
void add_root_retire(CLI::App& root, Chosen& chosen);

// --admin-key and --admin-signature.
void add_administrators(CLI::App& command, Signers& signers);
void add_operator_key(CLI::App& command, Signers& signers);
// --wait
void add_wait_for_operators(CLI::App& command, bool& waits);

}  // namespace quorate::cli
