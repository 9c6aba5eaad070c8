// Distinguished names, in DER: RFC 5280 section 4.1.2.4.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::x509 {

inline constexpr std::size_t subject_limit = 1024;

// Of a root: exactly one SEQUENCE of one or more SETs of {OID, string}. Two values that passed for
// one would shift the fields behind them in every certificate. `malformed`, `too_large`.
Status check_subject(ByteView subject);

// One RDN each, as UTF8String, organizations first. An empty common name is left out.
Bytes subject_of(const std::vector<std::string>& organizations, const std::string& common_name);

// `O=Corp Example, CN=Root 1`, in the order of the bytes, with RFC 2253's escapes: printable ASCII.
std::string subject_text(ByteView subject);

// As verifiers compare them: whatever the case, the blanks and the types of string.
bool is_same_subject(ByteView a, ByteView b);

// The subject of a leaf or an issuing CA, as its parts: `C=DE, O=Müller GmbH, CN=alice.smith`.
// Their order is the certificate's, because peers that know a holder by the whole subject compare
// that, too.

// The numbers stand in statements.
enum class AttributeType : std::uint8_t {
  common_name = 1,
  organization = 2,
  unit = 3,
  country = 4,
  state = 5,
  locality = 6,
  street = 7,
  postal_code = 8,
  domain_component = 9,
  mailbox = 10,
  serial_number = 11,
  user_id = 12,
  given_name = 13,
  surname = 14,
  title = 15,
  name = 16,
};

struct Attribute {
  AttributeType type;
  std::string value;  // UTF-8

  friend bool operator==(const Attribute&, const Attribute&) = default;
};
using Attributes = std::vector<Attribute>;  // one for each RDN

inline constexpr std::size_t attributes_limit = 24;
inline constexpr std::size_t attribute_bytes_limit = 512;

// By OpenSSL's short name, in any case: `CN`, `O`, `OU`, `C`, `ST`, `L`, `DC`, `emailAddress`, ...
std::optional<AttributeType> attribute_type_called(std::string_view short_name);
// All of those names, with commas between.
std::string attribute_names();
// For a known type. For people: `common name`, `country`.
std::string_view title(AttributeType type);
// For a known type. `OU=Ops`, in printable ASCII: other bytes stand there as \xc3, so that no
// letter passes for another.
std::string text(const Attribute& attribute);

// Text in any language, mostly of up to 64 characters. Not what could deceive a reader (utf8.h), no
// blanks but single ones between words, and neither `=` nor `\`: to programs that match a subject
// as one line, those would begin another attribute. C has two capitals; DC, emailAddress and
// serialNumber are ASCII. `malformed`, `too_large`.
Status check_form(const Attribute& attribute);
// Each of them, and at most one common name: of two, verifiers take either.
Status check_form(const Attributes& subject);

// 1 to 64 letters of ASCII, digits, single blanks between them, and ._@:*- : what kinds 8 and 21
// hold.
bool is_plain_attribute(std::string_view value);

// The organizations, then the common name unless that is empty.
Attributes attributes_of(const std::vector<std::string>& organizations,
                         const std::string& common_name);
// The Name in DER. For known types.
Bytes der_of(const Attributes& subject);

}  // namespace quorate::x509
