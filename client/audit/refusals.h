// Whether a ledger shows that its node did not allow a request. cross_check.h says what counts as that.

#pragma once

#include <optional>
#include <string>

#include "client/audit/cross_check.h"

namespace quorate::audit {

// The fingerprint of the key that asked. None unless this ledger's own people had that key at the
// time: a key that comes with a token need not be listed anywhere.
std::optional<std::string> listed_key_of(const Witness& by, const Approved& approved);

// Whether the ledger was pulled late enough to say whom its node knew at that time.
bool reaches(const Witness& witness, std::uint64_t time_ms);

// Whether the node's people lacked the key at that time, as far as clocks can be compared. False if
// their text was erased, or the ledger was pulled before that time.
bool lacked_key(const Witness& witness, const std::string& fingerprint, std::uint64_t time_ms);

}  // namespace quorate::audit
