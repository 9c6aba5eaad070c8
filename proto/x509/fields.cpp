#include "proto/x509/fields.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/calendar.h"
#include "platform/text/strings.h"
#include "proto/ssh/der.h"
#include "proto/ssh/network.h"
#include "proto/x509/key.h"

namespace quorate::x509 {
namespace {

constexpr std::size_t plain_organizations_limit = 4;
constexpr std::size_t plain_attribute_limit = 64;

Status check_holder(const Holder& holder) {
  const Result<ssh::PublicKey> key = ssh::PublicKey::parse(holder.key);
  if (!key && key.error().code != Code::key_not_allowed) return Unexpected(key.error());
  return check_form(holder.subject);
}

bool is_plain_holder(const Holder& holder) {
  const std::vector<std::string> organizations = holder.organizations();
  return organizations.size() <= plain_organizations_limit &&
         holder.subject == attributes_of(organizations, holder.common_name()) &&
         std::ranges::all_of(holder.subject, is_plain_attribute, &Attribute::value);
}

bool is_plain_name(const Name& name) {
  if (name.type == NameType::host) return text_of(name.value).find('_') == std::string_view::npos;
  return name.type == NameType::mailbox || name.type == NameType::address;
}

// Verifiers that find no host among a server's names fall back on its common name, and some look
// there in any case.
bool passes_for_host(const Leaf& leaf) {
  const std::string common_name = leaf.holder.common_name();
  return looks_like_host(common_name) ||
         (has_server(leaf.usages) && !has_name_of(leaf, NameType::host) && !common_name.empty() &&
          is_made_of(common_name, Letters::any_case, "_*-"));
}

void write_holder(encoding::Writer& out, const Holder& holder, Form form) {
  out.blob(holder.key);
  if (form == Form::wide) {
    out.count(holder.subject.size());
    for (const Attribute& attribute : holder.subject)
      out.u8(static_cast<std::uint8_t>(attribute.type)).blob(bytes_of(attribute.value));
    return;
  }
  const std::vector<std::string> organizations = holder.organizations();
  out.count(organizations.size());
  for (const std::string& organization : organizations) out.text(organization);
  out.text(holder.common_name());
}

Result<Attributes> read_plain_subject(encoding::Reader& in) {
  QUORATE_TRY(const std::uint16_t count, in.count(plain_organizations_limit, "the organizations"));
  std::vector<std::string> organizations;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(organizations.emplace_back(), in.text(plain_attribute_limit, "an organization"));
  }
  QUORATE_TRY(const std::string common_name, in.text(plain_attribute_limit, "the common name"));
  return attributes_of(organizations, common_name);
}

Result<Attributes> read_wide_subject(encoding::Reader& in) {
  QUORATE_TRY(const std::uint16_t count, in.count(attributes_limit, "the subject"));
  Attributes out;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const std::uint8_t type, in.u8("an attribute's type"));
    QUORATE_TRY(const ByteView value, in.blob(attribute_bytes_limit, "an attribute"));
    out.push_back({AttributeType{type}, std::string(text_of(value))});
  }
  return out;
}

Result<Holder> read_holder(encoding::Reader& in, Form form) {
  Holder out;
  QUORATE_TRY(const ByteView key, in.blob(ssh::public_blob_limit, "the subject key"));
  append(out.key, key);
  QUORATE_TRY(out.subject, form == Form::plain ? read_plain_subject(in) : read_wide_subject(in));
  return out;
}

constexpr std::size_t key_id_limit = 32;
constexpr std::size_t crl_address_limit = 255;

bool is_crl_address(std::string_view address) {
  constexpr std::string_view scheme = "http://";
  if (!address.starts_with(scheme)) return false;
  address.remove_prefix(scheme.size());
  const std::string_view host = address.substr(0, address.find('/'));
  return !host.empty() && is_made_of(host, Letters::lower_case, ".:-") &&
         is_made_of(address.substr(host.size()), Letters::any_case, "._/~-");
}

}  // namespace

std::string_view text(Usages usages) {
  if (usages == Usages::both) return "server and client";
  return usages == Usages::server ? "server" : "client";
}

std::string Holder::common_name() const {
  const auto found = std::ranges::find(subject, AttributeType::common_name, &Attribute::type);
  return found == subject.end() ? std::string() : found->value;
}

std::vector<std::string> Holder::organizations() const {
  std::vector<std::string> out;
  for (const Attribute& attribute : subject) {
    if (attribute.type == AttributeType::organization) out.push_back(attribute.value);
  }
  return out;
}

bool looks_like_host(std::string_view common_name) {
  const bool has_dot = common_name.find('.') != std::string_view::npos;
  return (has_dot && is_made_of(common_name, Letters::any_case, "._*-")) ||
         ssh::Network::read(common_name).has_value();
}

bool has_name_of(const Leaf& leaf, NameType type) {
  return std::ranges::count(leaf.names, type, &Name::type) > 0;
}

std::optional<Name> name_in_common_name(const Leaf& leaf) {
  if (!passes_for_host(leaf)) return std::nullopt;
  std::string host = in_lower_case(leaf.holder.common_name());
  if (host.ends_with('.')) host.pop_back();
  Result<Name> name = parse_name(host);
  if (!name) return std::nullopt;
  return *std::move(name);
}

Status check_form(const Leaf& leaf) {
  QUORATE_CHECK(check_holder(leaf.holder));
  QUORATE_CHECK(check_form(leaf.names));
  if (leaf.usages < Usages::server || leaf.usages > Usages::both)
    return fail(Code::malformed, "a certificate's usages must be server, client, or both");
  const auto has = [&](NameType type) { return has_name_of(leaf, type); };
  if (!has_server(leaf.usages)) {
    if (!leaf.holder.common_name().empty() || has(NameType::uri) || has(NameType::upn))
      return Done{};
    return fail(Code::malformed, "a client's certificate needs a common name, a URI or a UPN");
  }
  if (!has(NameType::host) && !has(NameType::address) && !has(NameType::uri))
    return fail(Code::malformed, "a server's certificate needs a host, an address or a URI");
  // Java reads such a common name as an international host name, with U+3002 for a dot.
  const std::string common_name = leaf.holder.common_name();
  if (!has(NameType::host) && common_name.find(' ') == std::string::npos &&
      std::ranges::any_of(common_name,
                          [](char c) { return static_cast<std::uint8_t>(c) > 0x7f; })) {
    return fail(Code::malformed, "the common name `" + printable(common_name) +
                                     "` could pass for a server's name: write it in ASCII, or add "
                                     "a host to the names");
  }
  if (!passes_for_host(leaf) || name_in_common_name(leaf)) return Done{};
  return fail(Code::malformed,
              "the common name `" + printable(leaf.holder.common_name()) +
                  "` would pass for a server's name, but is not a valid host or address");
}

Status check_form(const IssuingCa& ca) {
  QUORATE_CHECK(check_holder(ca.holder));
  const std::string common_name = ca.holder.common_name();
  if (common_name.empty() || looks_like_host(common_name)) {
    return fail(Code::malformed,
                "an issuing CA needs a common name that does not look like a host, as in `Example "
                "Issuing 1`");
  }
  if (ca.scope.empty())
    return fail(Code::malformed,
                "an issuing CA needs a scope: name the domains and networks that it may issue for "
                "with --scope");
  if (!has_server(ca.usages))
    return fail(Code::malformed, "an issuing CA must have the usage `server` or `both`");
  return check_form(ca.scope);
}

Form form_of(const Leaf& leaf) {
  if (!is_plain_holder(leaf.holder) || !std::ranges::all_of(leaf.names, is_plain_name))
    return Form::wide;
  const std::string common_name = leaf.holder.common_name();
  const Name as_host{NameType::host, Bytes(common_name.begin(), common_name.end())};
  const bool has_to_be_host = has_server(leaf.usages) || looks_like_host(common_name);
  const bool fits =
      common_name.empty() || !has_to_be_host || std::ranges::count(leaf.names, as_host) > 0;
  return fits ? Form::plain : Form::wide;
}

Form form_of(const IssuingCa& ca) { return is_plain_holder(ca.holder) ? Form::plain : Form::wide; }

void write(encoding::Writer& out, const Leaf& leaf, Form form) {
  write_holder(out, leaf.holder, form);
  write(out, leaf.names);
  write(out, leaf.validity);
  out.u8(static_cast<std::uint8_t>(leaf.usages));
}

void write(encoding::Writer& out, const IssuingCa& ca, Form form) {
  write_holder(out, ca.holder, form);
  write(out, ca.scope);
  write(out, ca.validity);
}

void write(encoding::Writer& out, const RootCertificate& root) { write(out, root.validity); }

Result<Leaf> read_leaf(encoding::Reader& in, Form form) {
  Leaf out;
  QUORATE_TRY(out.holder, read_holder(in, form));
  QUORATE_TRY(out.names, read_names(in));
  QUORATE_TRY(out.validity, read_validity(in));
  QUORATE_TRY(const std::uint8_t usages, in.u8("the usages"));
  out.usages = Usages{usages};
  return out;
}

Result<IssuingCa> read_issuing_ca(encoding::Reader& in, Form form) {
  IssuingCa out;
  QUORATE_TRY(out.holder, read_holder(in, form));
  QUORATE_TRY(out.scope, read_scope(in));
  QUORATE_TRY(out.validity, read_validity(in));
  return out;
}

Status check_validity(const Validity& validity, std::uint64_t longest_s) {
  if (validity.valid_after >= validity.valid_before)
    return fail(
        Code::validity_not_allowed,
        "the certificate would end before it begins, or at the same time; it needs a later end");
  if (validity.valid_before - validity.valid_after > longest_s) {
    return fail(Code::validity_not_allowed,
                "the validity is too long: a certificate of this kind may be valid for at most " +
                    std::to_string(longest_s / day_s) + " days");
  }
  if (validity.valid_before > text::last_second)
    return fail(Code::validity_not_allowed,
                "the certificate starts so far in the future that it would end after the year "
                "9999; check its start date and the clock");
  return Done{};
}

void write(encoding::Writer& out, const Validity& validity) {
  out.u64(validity.valid_after).u64(validity.valid_before);
}

Result<Validity> read_validity(encoding::Reader& in) {
  Validity out;
  QUORATE_TRY(out.valid_after, in.u64("valid_after"));
  QUORATE_TRY(out.valid_before, in.u64("valid_before"));
  return out;
}

Bytes der_time(std::uint64_t seconds) {
  constexpr std::uint64_t year_2050 = 2'524'608'000;
  std::string digits = text::utc(std::min(seconds, text::last_second));
  std::erase_if(digits, [](char c) { return c < '0' || c > '9'; });
  digits += 'Z';
  if (seconds < year_2050) return der::value(der::Tag::utc_time, {bytes_of(digits).subspan(2)});
  return der::value(der::Tag::generalized_time, {bytes_of(digits)});
}

Status check_form(const CaConstraints& constraints) {
  QUORATE_CHECK(check_subject(constraints.subject));
  if (constraints.key_id.size() > key_id_limit)
    return fail(Code::too_large,
                "a root's X.509 key id (subjectKeyIdentifier) may have at most 32 bytes");
  QUORATE_CHECK(check_form(constraints.scope));
  if (constraints.crl.size() > crl_address_limit)
    return fail(Code::too_large, "the CRL's address may have at most 255 characters");
  if (!constraints.crl.empty() && !is_crl_address(constraints.crl)) {
    return fail(Code::malformed,
                "the CRL's address must be http://HOST/PATH (not https: a CRL is signed), with the "
                "host in lower case and a path of letters, digits and ._/~-");
  }
  return check_validity(constraints.validity, max_root_validity_s);
}

Bytes encode(const CaConstraints& constraints) {
  encoding::Writer out;
  out.blob(constraints.subject).blob(constraints.key_id);
  write(out, constraints.validity);
  out.u8(static_cast<std::uint8_t>(constraints.issuing));
  write(out, constraints.scope);
  out.text(constraints.crl);
  return std::move(out).bytes();
}

Result<CaConstraints> decode_terms(ByteView bytes) {
  encoding::Reader in(bytes);
  CaConstraints out;
  QUORATE_TRY(const ByteView subject, in.blob(subject_limit, "the root's subject"));
  append(out.subject, subject);
  QUORATE_TRY(const ByteView key_id, in.blob(key_id_limit, "the root's key id"));
  append(out.key_id, key_id);
  QUORATE_TRY(out.validity, read_validity(in));
  QUORATE_TRY(const std::uint8_t issuing, in.u8("issuing"));
  out.issuing = Issuing{issuing};
  if (out.issuing > Issuing::mutual_tls)
    return fail(Code::malformed, "malformed X.509 options of a root: issuing must be 0, 1 or 2");
  QUORATE_TRY(out.scope, read_scope(in));
  QUORATE_TRY(out.crl, in.text(crl_address_limit, "the CRL's address"));
  QUORATE_CHECK(in.finish("the X.509 options"));
  QUORATE_CHECK(check_form(out));
  return out;
}

std::vector<std::pair<std::string, std::string>> describe(const CaConstraints& constraints) {
  std::vector<std::pair<std::string, std::string>> out = {
      {"subject", subject_text(constraints.subject)},
      {"scope", text(constraints.scope)},
      {"valid after", text::utc(constraints.validity.valid_after)},
      {"valid before", text::utc(constraints.validity.valid_before)},
      {"certifies",
       constraints.issuing == Issuing::none ? "servers and clients" : "servers and issuing CAs"},
      {"CRL address", constraints.crl.empty() ? "none" : constraints.crl}};
  if (constraints.issuing == Issuing::mutual_tls)
    out.emplace_back("mutual TLS", std::string("an issuing CA ") + mutual_tls_warning);
  if (!constraints.key_id.empty()) out.emplace_back("key id", to_hex(constraints.key_id));
  return out;
}

Bytes Issuer::key_id() const { return terms.key_id.empty() ? key_id_of(key) : terms.key_id; }

Result<Issuer> Issuer::of(const ssh::PublicKey& key, ByteView terms) {
  if (terms.empty())
    return fail(Code::unknown_kind,
                "this root was made without a subject and a scope, so it can't sign for X.509: "
                "make one with --purpose x509-ca, --subject and --scope");
  QUORATE_TRY(CaConstraints read, decode_terms(terms));
  return Issuer{key, std::move(read)};
}

}  // namespace quorate::x509
