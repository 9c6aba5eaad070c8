// The names that a certificate is for (RFC 5280 section 4.2.1.6), and the scope that holds them in
// (4.2.1.10). Each has one form: whoever takes names from people brings them into it first.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/encoding/layout.h"

namespace quorate::x509 {

// The tags of GeneralName. Of otherName there is only Microsoft's user principal name.
enum class NameType : std::uint8_t { upn = 0, mailbox = 1, host = 2, uri = 6, address = 7 };

struct Name {
  NameType type;
  Bytes value;  // text; of an address 4 or 16 bytes

  friend bool operator==(const Name&, const Name&) = default;
};

// Of a mailbox, a host or an address. covers() says how these hold URIs and UPNs.
struct Base {
  NameType type;
  Bytes value;  // a host, for it and all below it | the host of mailboxes | address ‖ mask

  friend bool operator==(const Base&, const Base&) = default;
};
using Scope = std::vector<Base>;  // empty: any name

inline constexpr std::size_t names_limit = 100;
inline constexpr std::size_t scope_limit = 32;

// Lower-case letters, digits and hyphens in labels of which the last is no number. No wildcard.
enum class Underscores : bool { no, yes };
bool is_host(std::string_view text, Underscores underscores = Underscores::no);

// `URI:spiffe://corp.example/api`, `UPN:alice@corp.example`; the others by their form: an address
// in any spelling, a mailbox, else a host, which may have underscores. `malformed` says what is
// wrong.
Result<Name> parse_name(std::string_view text);
// `corp.example`, `@corp.example` for its mailboxes, `10.0.0.0/8`, one address. `malformed`.
Result<Base> parse_base(std::string_view text);

// What those two read. Printable, whatever the value.
std::string text(const Name& name);
std::string text(const Base& base);
// With commas between. Where there is nothing: `none`, and of a scope `any`.
std::string text(const std::vector<Name>& names);
std::string text(const Scope& scope);

// Each well formed and there once; a scope that is not empty has a host. `malformed`, `too_large`.
Status check_form(const std::vector<Name>& names);
Status check_form(const Scope& scope);

// Whether one of the bases holds all of it: never, where there are none. For well-formed values.
// A URI counts as its host, and without one no base holds it. A UPN counts as its domain, be that a
// base of hosts or of mailboxes. Name constraints of those types bind neither, so only nodes do.
bool covers(const std::vector<Base>& bases, const Name& name);
bool covers(const std::vector<Base>& bases, const Base& inner);

// list(u8 tag ‖ blob). The readers look at the layout alone.
void write(encoding::Writer& out, const std::vector<Name>& names);
void write(encoding::Writer& out, const Scope& scope);
Result<std::vector<Name>> read_names(encoding::Reader& in);
Result<Scope> read_scope(encoding::Reader& in);

}  // namespace quorate::x509
