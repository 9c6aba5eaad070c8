// OpenPGP as text (RFC 9580 sections 6 and 7). Errors are `malformed`.

#pragma once

#include "proto/release/openpgp_packet.h"

namespace quorate::openpgp {

inline constexpr std::string_view signature_label = "SIGNATURE";
inline constexpr std::string_view key_label = "PUBLIC KEY BLOCK";

std::string armour(std::string_view label, const Packets& packets);
// Binary, or all armours of that label in the text.
[[nodiscard]] Result<Packets> read_packets(std::string_view label, std::string_view file);

// InRelease, for a text that parse_apt() accepts. Its last line feed is signed, so that the same
// packets are Release.gpg. The root's signature is the last, and the others have its hash.
std::string clear_signed(std::string_view text, const Packets& signatures);

// A detached signature, a clear-signed text, or a text with its signature behind it, as git has tags.
struct SignedFile {
  std::optional<std::string> text;
  Packets signatures;
};
[[nodiscard]] Result<SignedFile> read_signed(std::string_view file);

}  // namespace quorate::openpgp
