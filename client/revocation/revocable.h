// What people type to say whom or what to revoke:
//
//   alice, alice@example.com       a person, by the nodes' name and by `sub.id` of attestations
//   ACME:THUMB                     an ACME account, which lists have as a person
//   SHA256:…                       a key, by its fingerprint; or the line of `ssh-keygen -l`
//   ssh-ed25519 AAAA… alice@pc     a key or certificate, as its .pub file has it
//   64 hex digits                  a request
//   ssh-users:8135301253120001311  a certificate, by its root (name or id) and serial; 0x… in hex
//   person:… key:… request:… serial:…      the same, where it would be read as another one
//
// Anything could be somebody's name. So a name is never more than a guess, and whoever asks has to
// look it up (known_people.h): an entry on a list can't be taken back.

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

namespace quorate::trust {

inline constexpr std::size_t max_name_size = 320;  // of a person on a list

struct Revocable {
  statement::RevocationType type;
  std::string value;        // as a list has it
  std::uint64_t until = 0;  // of its entry, once that is known: a person's other names get the same
};

using RootIds = std::map<std::string, statement::RootId, std::less<>>;  // by name

// When a certificate of those roots has expired everywhere: sshd's clocks differ.
inline constexpr std::uint64_t clock_tolerance_s = std::uint64_t{60} * 60;

struct Reading {
  Revocable what;
  // Of a certificate that was shown whole: when it ends. Unix seconds.
  std::optional<std::uint64_t> valid_before = {};

  enum class Form {
    certain,   // nothing else looks like this, or a word before it says so
    name,      // somebody could be called so
    doubtful,  // rather something else than a name: `doubt` says what
  };
  Form form = Form::certain;
  std::string doubt = {};

  std::string key = {};  // of a certificate that was shown whole: its subject's fingerprint
  bool is_x509 = false;  // then `valid_before` is there, if only as the latest that it can be

  // Of a serial or request id.
  enum class Source {
    other,     // it is none, or was read from the certificate or request itself
    typed,     // so it may be mistyped
    insisted,  // typed, with `serial:` or `request:` before it
  };
  Source source = Source::other;
  // Of an X.509 serial without letters: the one that its digits mean as a decimal number. If that
  // is what they probably mean, `doubt` says why, and it must not be entered.
  Bytes as_decimal = {};
};

// `roots`: those that sign certificates. `usage` says what is wrong, and what to write instead.
Result<Reading> read_revocable(std::string_view text, const RootIds& roots);

// What stands in a .pub file: a key by its fingerprint, a certificate by its serial. `usage` where it
// is a certificate of none of these roots, or its signature is wrong; else fails as ssh::read_key()
// does.
Result<Reading> read_public_text(std::string_view text, const RootIds& roots);

// `<root id in hex>:<serial>`
std::string serial_value(const statement::RootId& root_id, std::uint64_t serial);

}  // namespace quorate::trust
