// Where a new node listens, and where its clients reach it: what its operator typed, in the one form
// that node.toml and every roster.toml take.

#pragma once

#include "crypto/base/result.h"
#include "node/server/init.h"
#include "platform/text/address.h"

namespace quorate::node {

// Fails with `configuration` and the option's name. Afterwards `address` is empty only where the node
// listens on every address of its machine and nobody said how that is called.
[[nodiscard]] Status settle_addresses(InitOptions& options);

// Fail in the same way. Nobody can be reached at 0.0.0.0 or ::.
[[nodiscard]] Result<settings::Address> address_in(const char* option, const std::string& text);
[[nodiscard]] Result<settings::Address> reachable_address(const std::string& text);  // --address

}  // namespace quorate::node
