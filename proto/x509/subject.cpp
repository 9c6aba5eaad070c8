#include "proto/x509/subject.h"

#include <algorithm>
#include <array>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/ssh/der.h"
#include "proto/x509/decoded.h"
#include "proto/x509/name_constraints.h"

namespace quorate::x509 {
namespace {

using der::Tag;

auto decoded_name(ByteView subject) {
  return decoded<X509_NAME, d2i_X509_NAME, X509_NAME_free>(subject);
}

Status skip_attribute(der::Reader& set) {
  QUORATE_TRY(const ByteView pair, set.value(Tag::sequence));
  der::Reader in(pair);
  QUORATE_CHECK(in.value(Tag::oid));
  for (const Tag tag : {Tag::utf8_string, Tag::printable_string, Tag::ia5_string,
                        Tag::teletex_string, Tag::bmp_string}) {
    if (!in.is_at(tag)) continue;
    QUORATE_CHECK(in.value(tag));
    return in.finish();
  }
  return fail(Code::malformed, "malformed X.509 subject: an attribute is not a string");
}

Status check_name_layout(ByteView subject) {
  QUORATE_TRY(const ByteView sets, der::only_sequence(subject));
  der::Reader in(sets);
  do {
    QUORATE_TRY(const ByteView attributes, in.value(Tag::set));
    der::Reader set(attributes);
    do {
      QUORATE_CHECK(skip_attribute(set));
    } while (!set.is_at_end());
  } while (!in.is_at_end());
  return Done{};
}

struct AttributeInfo {
  AttributeType type;
  std::string_view short_name;
  std::string_view title;
  std::string_view oid;  // its contents in DER
  der::Tag string = der::Tag::utf8_string;
  std::size_t limit = 64;  // in characters: RFC 5280 appendix A.1
};

constexpr auto attribute_table = [] {
  using enum AttributeType;
  constexpr der::Tag any = der::Tag::utf8_string;
  constexpr der::Tag ascii = der::Tag::ia5_string;
  constexpr der::Tag narrow = der::Tag::printable_string;
  // clang-format off
  return std::to_array<AttributeInfo>({
    {common_name,      "CN",           "common name",      "\x55\x04\x03"},
    {organization,     "O",            "organization",     "\x55\x04\x0a"},
    {unit,             "OU",           "unit",             "\x55\x04\x0b"},
    {country,          "C",            "country",          "\x55\x04\x06", narrow},
    {state,            "ST",           "state",            "\x55\x04\x08", any, 128},
    {locality,         "L",            "locality",         "\x55\x04\x07", any, 128},
    {street,           "street",       "street",           "\x55\x04\x09", any, 128},
    {postal_code,      "postalCode",   "postal code",      "\x55\x04\x11"},
    {domain_component, "DC",           "domain component", "\x09\x92\x26\x89\x93\xf2\x2c\x64\x01\x19", ascii},
    {mailbox,          "emailAddress", "mail address",     "\x2a\x86\x48\x86\xf7\x0d\x01\x09\x01", ascii, 255},
    {serial_number,    "serialNumber", "serial number",    "\x55\x04\x05", narrow},
    {user_id,          "UID",          "user id",          "\x09\x92\x26\x89\x93\xf2\x2c\x64\x01\x01"},
    {given_name,       "GN",           "given name",       "\x55\x04\x2a"},
    {surname,          "SN",           "surname",          "\x55\x04\x04"},
    {AttributeType::title, "title",    "title",            "\x55\x04\x0c"},
    {AttributeType::name,  "name",     "name",             "\x55\x04\x29"},
  });
  // clang-format on
}();

const AttributeInfo* find_attribute(AttributeType type) {
  const auto* found = std::ranges::find(attribute_table, type, &AttributeInfo::type);
  return found == attribute_table.end() ? nullptr : found;
}

const AttributeInfo& known_attribute(AttributeType type) {
  const AttributeInfo* info = find_attribute(type);
  QUORATE_INVARIANT(info != nullptr);
  return *info;
}

// The rule that is broken, or nothing.
std::string_view broken_attribute_rule(const AttributeInfo& info, std::string_view value) {
  if (!utf8::is_printable(value))
    return "it must be UTF-8 without control characters, direction marks or invisible characters";
  if (value.empty() || !only_separates(' ', value))
    return "it must not be empty, and may have only single spaces between words";
  if (value.find_first_of("=\\") != std::string_view::npos)
    return "it must have no `=` and no `\\`, with which some programs would read another subject";
  const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
  if (info.type == AttributeType::country &&
      (value.size() != 2 || !std::ranges::all_of(value, is_capital)))
    return "a country must be two capitals, as in C=DE";
  if (info.type == AttributeType::mailbox) {
    const Result<Name> mailbox = parse_name(value);
    if (!mailbox || mailbox->type != NameType::mailbox)
      return "it must be a mailbox, with its host in lower case";
  }
  if (info.string == der::Tag::printable_string &&
      !is_made_of(value, Letters::any_case, " '()+,-./:?"))
    return "it may have only ASCII letters, digits, spaces and '()+,-./:?";
  return info.string == der::Tag::ia5_string && !is_printable(value) ? "it must be ASCII" : "";
}

}  // namespace

Status check_subject(ByteView subject) {
  if (subject.size() > subject_limit)
    return fail(Code::too_large, "a root's subject may have at most 1024 bytes");
  if (check_name_layout(subject) && decoded_name(subject)) return Done{};
  return fail(Code::malformed,
              "a root's subject is empty, or is not a DER-encoded distinguished name whose values "
              "are all strings");
}

Bytes subject_of(const std::vector<std::string>& organizations, const std::string& common_name) {
  return der_of(attributes_of(organizations, common_name));
}

std::string subject_text(ByteView subject) {
  const ErrorQueueEmptied errors;
  const auto name = decoded_name(subject);
  const Owned<BIO, BIO_free> out(BIO_new(BIO_s_mem()));
  if (!name || !out ||
      X509_NAME_print_ex(out.get(), name.get(), 0, XN_FLAG_SEP_CPLUS_SPC | ASN1_STRFLGS_RFC2253) <
          0)
    return to_hex(subject);
  std::string text(BIO_ctrl_pending(out.get()), ' ');
  BIO_read(out.get(), text.data(), static_cast<int>(text.size()));
  return printable(text);
}

bool is_same_subject(ByteView a, ByteView b) {
  const auto first = decoded_name(a);
  const auto second = decoded_name(b);
  return first && second && X509_NAME_cmp(first.get(), second.get()) == 0;
}

std::optional<AttributeType> attribute_type_called(std::string_view short_name) {
  for (const AttributeInfo& info : attribute_table) {
    if (in_lower_case(info.short_name) == in_lower_case(short_name)) return info.type;
  }
  return std::nullopt;
}

std::string attribute_names() {
  std::string out;
  for (const AttributeInfo& info : attribute_table)
    out.append(out.empty() ? "" : ", ").append(info.short_name);
  return out;
}

std::string_view title(AttributeType type) { return known_attribute(type).title; }

std::string text(const Attribute& attribute) {
  return std::string(known_attribute(attribute.type).short_name) + "=" + printable(attribute.value);
}

Status check_form(const Attribute& attribute) {
  const AttributeInfo* info = find_attribute(attribute.type);
  if (info == nullptr)
    return fail(Code::malformed, "a subject may have only these attributes: " + attribute_names());
  if (attribute.value.size() > attribute_bytes_limit ||
      utf8::length(attribute.value) > info->limit) {
    return fail(Code::too_large, "the subject's " + std::string(info->title) +
                                     " may have at most " + std::to_string(info->limit) +
                                     " characters");
  }
  const std::string_view rule = broken_attribute_rule(*info, attribute.value);
  if (rule.empty()) return Done{};
  return fail(Code::malformed, "`" + text(attribute) + "`: " + std::string(rule));
}

Status check_form(const Attributes& subject) {
  if (subject.size() > attributes_limit)
    return fail(Code::too_large, "a subject may have at most 24 attributes");
  for (const Attribute& attribute : subject) QUORATE_CHECK(check_form(attribute));
  if (std::ranges::count(subject, AttributeType::common_name, &Attribute::type) <= 1) return Done{};
  return fail(Code::malformed,
              "a subject may have one common name at most: of two, some verifiers take the first "
              "and others the last");
}

bool is_plain_attribute(std::string_view value) {
  return !value.empty() && value.size() <= 64 && is_made_of(value, Letters::any_case, " ._@:*-") &&
         only_separates(' ', value);
}

Attributes attributes_of(const std::vector<std::string>& organizations,
                         const std::string& common_name) {
  Attributes out;
  for (const std::string& organization : organizations)
    out.push_back({AttributeType::organization, organization});
  if (!common_name.empty()) out.push_back({AttributeType::common_name, common_name});
  return out;
}

Bytes der_of(const Attributes& subject) {
  Bytes sets;
  for (const Attribute& attribute : subject) {
    const AttributeInfo& info = known_attribute(attribute.type);
    append(sets,
           der::value(der::Tag::set,
                      {der::sequence({der::value(der::Tag::oid, {bytes_of(info.oid)}),
                                      der::value(info.string, {bytes_of(attribute.value)})})}));
  }
  return der::sequence({sets});
}

}  // namespace quorate::x509
