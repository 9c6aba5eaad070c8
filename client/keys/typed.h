// Names as people type them. Errors quote what was typed.

#pragma once

#include "proto/x509/attribute.h"
#include "proto/x509/name.h"

namespace quorate::x509 {

// A host, mailbox or address. Hosts may have capitals, a last dot, and any letters (IDNA 2008 with the
// mapping of UTS 46, as browsers have it). Also `[::1]`, and OpenSSL's `DNS:`, `IP:` and `email:`.
// `URI:` or `UPN:` stands in front of those names.
[[nodiscard]] Result<Name> typed_name(std::string_view typed);
// Each once, in the order in which they first stand.
[[nodiscard]] Result<std::vector<Name>> typed_names(const std::vector<std::string>& typed);

// Hosts, `@host` and networks; or the one word `any`, which gives none.
[[nodiscard]] Result<Scope> typed_scope(const std::vector<std::string>& typed);

// `O=Example, Inc., CN=Root` or `/O=Example/CN=Root`, as a DER Name in the order typed. A value may have
// quotes around it, and the escapes of RFC 4514.
[[nodiscard]] Result<Bytes> typed_subject(std::string_view typed);
// The same for a holder's subject. `/` is the empty one.
[[nodiscard]] Result<Attributes> typed_attributes(std::string_view typed);

}  // namespace quorate::x509
