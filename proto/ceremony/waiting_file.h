// What waits for an operator, as a file: to be carried to the machine with his key, and back with
// his word. In the armour `QUORATE CEREMONY`:
//
//   u8 version=1 ‖ blob body ‖ list(blob administrator) ‖ blob operator's word

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "proto/ceremony/transcript.h"

namespace quorate::ceremony {

struct WaitingFile {
  Bytes body;  // a proposal, or a retirement
  std::vector<Bytes> administrators;
  Bytes operator_confirmation{};  // empty: not given yet

  friend bool operator==(const WaitingFile&, const WaitingFile&) = default;
};

inline constexpr std::size_t waiting_file_limit = std::size_t{256} * 1024;  // inside the armour

std::string armour(const WaitingFile& file);
// Judges nothing: `malformed`, `too_large`.
Result<WaitingFile> decode_waiting_file(std::string_view text);

// `open` or `retire`, as the body says.
Call call_of(const WaitingFile& file);

// The one id that begins as typed, in at least 8 hex digits of either case. Fails with `usage`,
// `ceremony_unknown`.
Result<Id> id_as_typed(std::string typed, const std::vector<Id>& known);

}  // namespace quorate::ceremony
