// Bytes as text: base64, the armour of SSHSIG and of our request files, and OpenSSH's one-line form
// of keys and certificates. Errors are `malformed`, and `too_large` where a limit is given.
//
// Base64 and lines are read exactly as they are written, so that equal bytes have one text. An
// armour is read as people send it on; what is hashed and signed are the bytes inside.

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::ssh {

// RFC 4648 section 4, with padding.
std::string to_base64(ByteView bytes);
std::string to_base64_unpadded(ByteView bytes);
// With padding. Refuses white space, missing padding, and stray bits in the last character.
Result<Bytes> from_base64(std::string_view text);

// "-----BEGIN <label>-----" LF, base64 in lines of 70, LF, "-----END <label>-----" LF.
// label: "SSH SIGNATURE", "QUORATE REQUEST".
std::string armour(std::string_view label, ByteView bytes, std::size_t line_length = 70);
// The one armour with that label in the text, whatever mail, chat and editors made of it: other
// text around it, any line ends and lengths, blanks, a quoted mail's > in front of its lines.
// Refuses a second one. At most `limit` bytes inside, at least one.
Result<Bytes> from_armour(std::string_view label, std::string_view text, std::size_t limit);
// Whether from_armour() would find one, good or bad.
bool has_armour(std::string_view label, std::string_view text);
// The longest text that is worth reading for an armour with so many bytes inside.
constexpr std::size_t armour_limit(std::size_t bytes) { return 2 * bytes + std::size_t{64} * 1024; }

// "TYPE base64 comment", as in id_ed25519.pub and id_ed25519-cert.pub. TYPE repeats the string
// that the blob begins with.
struct Line {
  std::string type;
  Bytes blob;
  std::string comment;  // may be empty
};

// With the type that the blob begins with, without a line feed at the end.
std::string to_line(ByteView blob, std::string_view comment);
// One line feed at the end is accepted, as files have it, and before it the blank that ssh-keygen
// writes in front of an empty comment. Refuses a type that is not the blob's.
Result<Line> from_line(std::string_view text, std::size_t limit);

}  // namespace quorate::ssh
