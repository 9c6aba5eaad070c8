// Parses the arguments by which a user says whom or what to revoke. An entry on a list cannot be
// withdrawn, and a misread argument leaves the real target valid, so ambiguous input is refused or
// marked as doubtful. These forms are accepted (revocable_x509.h has those for X.509):
//
//   alice, alice@example.com       a person, by the nodes' name or an attestation's `sub.id`
//   ACME:THUMB                     an ACME account, which a list stores as a person
//   SHA256:…                       a key, by its fingerprint or a line of `ssh-keygen -l`
//   ssh-ed25519 AAAA… alice@pc     a key or certificate, as in its .pub file
//   64 hex digits                  a request
//   ssh-users:8135301253120001311  a certificate, by root (name or id) and serial (0x… for hex)
//
// The prefixes `person:`, `key:`, `request:` and `serial:` force a type.
//
// Almost any text could be somebody's name. A result that is a name is therefore only a guess,
// which the caller must check with known_people.h.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/statement/revocation_list.h"

namespace quorate::revocation {

// the maximum length of a person's name on a list
inline constexpr std::size_t max_name_size = 320;

// A person, key, request or certificate to revoke.
struct Revocable {
  statement::RevocationType type;
  std::string value;  // in the form that a list entry has
  // When the entry ends, or 0 while that is unknown. Entries for a person's other names end at the
  // same time.
  std::uint64_t until = 0;
};

using RootIds = std::map<std::string, statement::RootId, std::less<>>;  // by name

// How long after its expiry a certificate is still treated as valid, because the clock of an SSH
// server may be behind.
inline constexpr std::uint64_t clock_tolerance_s = std::uint64_t{60} * 60;

// The interpretation of one argument, and how reliable that interpretation is.
struct Reading {
  Revocable what;
  // The expiry in Unix seconds, if the user supplied a whole certificate. See also `is_x509`.
  std::optional<std::uint64_t> valid_before = {};

  enum class Form {
    certain,   // the syntax is unambiguous, or a prefix gave the type
    name,      // a plausible name, which the caller must look up
    doubtful,  // read as a name, but probably something else; `doubt` explains
  };
  Form form = Form::certain;
  std::string doubt = {};

  std::string key = {};  // the certified key's fingerprint, if a whole certificate was supplied
  bool is_x509 = false;  // if true, `valid_before` is set, though perhaps only to an upper bound

  // Where a serial or request id came from. `check_typed_id()` looks up the typed ones.
  enum class Source {
    other,     // not an id, or read from the certificate or request itself
    typed,     // typed by the user, and so possibly mistyped
    insisted,  // typed with a prefix such as `serial:` or `request:`
  };
  Source source = Source::other;
  // For an X.509 serial without letters, the value of its digits in decimal; `what` has them as
  // hex. If the user probably meant decimal, `doubt` says why, and the caller must not list `what`
  // unless a ledger has that serial.
  Bytes as_decimal = {};
};

// Parses one argument. `roots` are the roots that sign certificates. Fails with `usage` and a
// message that says what to write instead.
Result<Reading> read_revocable(std::string_view text, const RootIds& roots);

// Parses the contents of a .pub file. A key yields its fingerprint, and a certificate its serial.
// Fails with `usage` if a certificate has an invalid signature or the serial 0, or is from none of
// `roots`. Other failures are those of `ssh::read_key()`.
Result<Reading> read_public_text(std::string_view text, const RootIds& roots);

// Returns the list entry value for an SSH certificate: `<root id in hex>:<decimal serial>`.
std::string serial_value(const statement::RootId& root_id, std::uint64_t serial);

}  // namespace quorate::revocation
