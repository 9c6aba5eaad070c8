// Public keys and certificates as people bring them: what every file, flag and setting that holds
// one is read by.
//
// One line is "TYPE base64 comment", as ssh-keygen writes it; other lines say nothing. Read over is
// what programs make of such a file, a byte-order mark, any line end, tabs, several blanks, and
// what authorized_keys and known_hosts have in front of TYPE: options, or a host's name.
//
// What is something else has a name and a way out in the message: a private key, several keys, the
// forms of RFC 4716, PEM and PuTTY. No message holds anything of the text.
//
// Formats that are signed have one form instead, which PublicKey::parse_line() and
// ParsedCertificate::parse_line() read.

#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/base/result.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::ssh {

// The longest text that is worth reading for it: a line of any kind, and what stands around it.
constexpr std::size_t key_text_limit = std::size_t{64} * 1024;

// `malformed`, `too_large`. Refuses certificates and halves of keys; whether it is a good key is
// read_key()'s question.
Result<Line> read_key_line(std::string_view text);
// Fails as read_key_line() and PublicKey::parse().
Result<PublicKey> read_key(std::string_view text);
// As read_key(), and where the text is a certificate, the key that it was made for: what a
// signature by whoever holds both is verified with.
Result<PublicKey> read_signing_key(std::string_view text);
// `malformed` where it is a key, and as ParsedCertificate::parse().
Result<ParsedCertificate> read_certificate(std::string_view text);

// A word of sshd_config: a path that is printed for somebody to copy there.

// Absolute, since sshd would look for any other from where it was started; and in quotes where it
// takes them, so that sshd reads one word. None for a path that no line can hold.
std::optional<std::string> quote_for_sshd(const std::filesystem::path& path);

}  // namespace quorate::ssh
