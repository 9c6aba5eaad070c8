#include "client/keys/typed.h"

#include <idn2.h>
#include <algorithm>

#include "client/keys/openssl_values.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/lower_case.h"
#include "platform/text/saved.h"

namespace quorate::x509 {

namespace {

Unexpected<Error> mistyped(std::string_view typed, const std::string& why) {
  return fail(Code::usage, "\"" + printable(typed) + "\" " + why);
}

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \n"), text.size()));
  return text.substr(0, text.find_last_not_of(" \n") + 1);
}

Result<std::string> ascii_host(std::string_view typed) {
  std::string host = in_lower_case(typed);
  // IDNA forbids `r3--a`, which DNS allows: it is asked only where it has a say.
  if (!is_printable(host) || host.find("xn--") != std::string::npos) {
    const std::string star = host.starts_with("*.") ? "*." : "";
    char* made = nullptr;
    const int error =
        idn2_to_ascii_8z(host.c_str() + star.size(), &made, IDN2_NFC_INPUT | IDN2_NONTRANSITIONAL);
    const Owned<char, idn2_free> ascii(made);
    if (error != IDN2_OK)
      return mistyped(
          typed, std::string("is not a valid international host name: ") + idn2_strerror(error));
    host = star + ascii.get();
  }
  if (host.ends_with('.')) host.pop_back();
  return host;
}

// As parse_name() and parse_base() read it.
Result<std::string> plain_form(std::string_view typed) {
  if (typed.find('\0') != std::string_view::npos) return mistyped(typed, "has a NUL in it");
  QUORATE_TRY(const std::string tidied, saved::tidied(typed));
  std::string_view text = without_blanks(tidied);
  if (text.find("://") != std::string_view::npos)
    return mistyped(typed,
                    "is a URL: write its host alone, or URI: in front of a name that is a URI");
  for (const std::string_view prefix : {"dns:", "ip:", "ip address:", "email:"}) {
    if (in_lower_case(text).starts_with(prefix)) text = without_blanks(text.substr(prefix.size()));
  }
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  const auto colons = std::ranges::count(text, ':');
  if (colons == 1 || text.find("]:") != std::string_view::npos)
    return mistyped(typed, "has a port, and a certificate is for all ports: leave it out");
  if (colons > 1 && text.find('%') != std::string_view::npos)
    return mistyped(typed, "has a zone, which no certificate holds: leave it out");
  const std::size_t local_part = text.rfind('@') + 1;  // its capitals may matter
  QUORATE_TRY(const std::string host, ascii_host(text.substr(local_part)));
  return std::string(text.substr(0, local_part)) + host;
}

bool begins_attribute(std::string_view text) {
  const std::string type = in_lower_case(without_blanks(text.substr(0, text.find('='))));
  return text.find('=') != std::string_view::npos && !type.empty() &&
         type.find_first_not_of("abcdefghijklmnopqrstuvwxyz") == std::string::npos;
}

// Takes a value and its separator from the front. One that no TYPE= follows belongs to the value.
Result<std::string> take_value(std::string_view& rest, char separator) {
  std::string value;
  bool is_quoted = false;
  while (!rest.empty()) {
    const char c = rest.front();
    rest.remove_prefix(1);
    if (c == '\\' && !rest.empty()) {
      const auto byte = from_hex_exactly<1>(in_lower_case(rest.substr(0, 2)));
      value += byte ? static_cast<char>(byte->front()) : rest.front();
      rest.remove_prefix(byte ? 2 : 1);
    } else if (c == '"') {
      is_quoted = !is_quoted;
    } else if (!is_quoted && c == separator && (rest.empty() || begins_attribute(rest))) {
      break;
    } else if (!is_quoted && c == '=') {
      return mistyped(value + c, std::string("could be one value or two: separate attributes by ") +
                                     separator + " or write \\=");
    } else {
      value += c;
    }
  }
  if (is_quoted) return mistyped(value, "lacks its closing quote");
  if (std::ranges::any_of(value, [](unsigned char c) { return c < ' '; }))
    return mistyped(value, "has a control character in it");
  return std::string(without_blanks(value));
}

using TypedParts = std::vector<std::pair<std::string, std::string>>;  // each type and its value

Result<TypedParts> typed_parts(std::string_view typed, const std::string& example) {
  QUORATE_TRY(const std::string tidied, saved::tidied(typed));
  std::string_view rest = without_blanks(tidied);
  const char separator = rest.starts_with('/') ? '/' : ',';
  if (separator == '/') rest.remove_prefix(1);
  if (!begins_attribute(rest))
    return mistyped(typed, "is not a subject: write \"" + example + "\"");
  TypedParts parts;
  while (!rest.empty()) {
    const std::string_view type = without_blanks(rest.substr(0, rest.find('=')));
    rest.remove_prefix(rest.find('=') + 1);
    QUORATE_TRY(std::string value, take_value(rest, separator));
    parts.emplace_back(type, std::move(value));
  }
  return parts;
}

Result<int> attribute_type(std::string_view typed) {
  const std::string type = in_lower_case(without_blanks(typed));
  if (type == "s") return NID_stateOrProvinceName;  // as Windows has it
  for (const int nid :
       {NID_commonName, NID_organizationName, NID_organizationalUnitName, NID_countryName,
        NID_stateOrProvinceName, NID_localityName, NID_domainComponent, NID_serialNumber}) {
    if (type == in_lower_case(OBJ_nid2sn(nid)) || type == in_lower_case(OBJ_nid2ln(nid)))
      return nid;
  }
  return mistyped(without_blanks(typed), "is none of CN, O, OU, C, ST, L, DC and serialNumber");
}

}  // namespace

Result<Name> typed_name(std::string_view typed) {
  const std::string_view whole = without_blanks(typed);
  const std::string prefix = in_lower_case(whole.substr(0, 4));
  // Peers compare these two as they stand, so they are not tidied.
  std::string plain =
      (prefix == "uri:" ? "URI:" : "UPN:") + std::string(whole.substr(prefix.size()));
  if (prefix != "uri:" && prefix != "upn:") {
    QUORATE_TRY(plain, plain_form(typed));
  }
  Result<Name> name = parse_name(plain);
  if (!name) return fail(Code::usage, name.error().message);
  return name;
}

Result<std::vector<Name>> typed_names(const std::vector<std::string>& typed) {
  std::vector<Name> names;
  for (const std::string& one : typed) {
    QUORATE_TRY(Name name, typed_name(one));
    if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
  }
  return names;
}

Result<Scope> typed_scope(const std::vector<std::string>& typed) {
  Scope scope;
  for (const std::string& one : typed) {
    QUORATE_TRY(const std::string plain, plain_form(one));
    if (plain == "any" && typed.size() == 1) return scope;
    if (plain == "any") return mistyped(one, "is no scope at all, and stands alone");
    if (plain.starts_with("*.") || plain.starts_with('.'))
      return mistyped(one, "is no scope: write " + printable(plain.substr(plain.find('.') + 1)) +
                               ", which holds that host and all below it");
    const Result<Base> base = parse_base(plain);
    if (!base) return fail(Code::usage, base.error().message);
    if (std::ranges::count(scope, *base) == 0) scope.push_back(*base);
  }
  return scope;
}

Result<Attributes> typed_attributes(std::string_view typed) {
  Attributes out;
  if (without_blanks(typed) == "/") return out;
  QUORATE_TRY(const TypedParts parts, typed_parts(typed, "C=DE, O=Example, CN=alice"));
  for (const auto& [called, value] : parts) {
    const Result<int> long_name = attribute_type(called);
    const auto type = attribute_type_called(long_name ? OBJ_nid2sn(*long_name) : called);
    if (!type) return mistyped(called, "is none of " + attribute_names());
    out.push_back({*type, value});
  }
  if (const Status form = check_form(out); !form) return fail(Code::usage, form.error().message);
  return out;
}

Result<Bytes> typed_subject(std::string_view typed) {
  const ErrorQueueEmptied emptied;
  QUORATE_TRY(const TypedParts parts, typed_parts(typed, "O=Example, CN=Example TLS Root 1"));
  const Owned<X509_NAME, X509_NAME_free> name(X509_NAME_new());
  for (const auto& [called, value] : parts) {
    QUORATE_TRY(const int type, attribute_type(called));
    if (type == NID_countryName &&
        (value.size() != 2 ||
         value.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ") != std::string::npos))
      return mistyped(value, "is not a country: C has two capitals, as in C=DE");
    if (X509_NAME_add_entry_by_NID(name.get(), type, MBSTRING_UTF8, bytes_of(value).data(),
                                   static_cast<int>(value.size()), -1, 0) != 1)
      return mistyped(value, std::string("does not fit ") + OBJ_nid2sn(type) +
                                 ": write 1 to 64 characters, in UTF-8");
  }
  return encoded<i2d_X509_NAME>(name.get());
}

}  // namespace quorate::x509
