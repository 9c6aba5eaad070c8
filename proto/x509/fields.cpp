#include "proto/x509/fields.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "platform/text/characters.h"
#include "proto/ssh/network.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::x509 {

namespace {

Status check_attribute(const std::string& value, const std::string& field) {
  if (value.size() > attribute_limit)
    return fail(Code::too_large, field + " has at most 64 characters");
  if (is_attribute(value)) return Done{};
  return fail(Code::malformed,
              field + " has letters of ASCII, digits, single blanks and ._@:*- only, not `" +
                  printable(value) + "`");
}

Status check_holder(const Holder& holder) {
  const Result<ssh::PublicKey> key = ssh::PublicKey::parse(holder.key);
  if (!key && key.error().code != Code::key_not_allowed) return tl::unexpected(key.error());
  if (holder.organizations.size() > organizations_limit)
    return fail(Code::too_large, "a subject has at most 4 organizations");
  for (const std::string& organization : holder.organizations)
    QUORATE_CHECK(check_attribute(organization, "an organization"));
  if (holder.common_name.empty()) return Done{};
  return check_attribute(holder.common_name, "a common name");
}

// Some verifiers still take a server's name from there, past the scope.
Status check_common_name(const Leaf& leaf) {
  const std::string& common_name = leaf.holder.common_name;
  if (common_name.empty()) {
    if (has_server(leaf.usages)) return Done{};
    return fail(Code::malformed, "a client's certificate has a common name");
  }
  const Name as_host{NameType::host, Bytes(common_name.begin(), common_name.end())};
  if (std::find(leaf.names.begin(), leaf.names.end(), as_host) != leaf.names.end()) return Done{};
  if (has_server(leaf.usages))
    return fail(Code::malformed,
                "a server's common name is one of its hosts, and `" + common_name + "` is not");
  if (!looks_like_host(common_name)) return Done{};
  return fail(Code::malformed,
              "the common name `" + common_name +
                  "` would pass for a server's: take one without a dot, or a whole mailbox");
}

void write_holder(layout::Writer& out, const Holder& holder) {
  out.blob(holder.key).count(holder.organizations.size());
  for (const std::string& organization : holder.organizations) out.text(organization);
  out.text(holder.common_name);
}

Result<Holder> read_holder(layout::Reader& in) {
  Holder out;
  QUORATE_TRY(const ByteView key, in.blob(ssh::public_blob_limit, "the subject key"));
  append(out.key, key);
  QUORATE_TRY(const std::uint16_t count, in.count(organizations_limit, "the organizations"));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(out.organizations.emplace_back(), in.text(attribute_limit, "an organization"));
  }
  QUORATE_TRY(out.common_name, in.text(attribute_limit, "the common name"));
  return out;
}

}  // namespace

std::string_view text(Usages usages) {
  if (usages == Usages::both) return "server and client";
  return usages == Usages::server ? "server" : "client";
}

bool is_attribute(std::string_view text) {
  return !text.empty() && text.size() <= attribute_limit &&
         is_made_of(text, Letters::any_case, " ._@:*-") && only_separates(' ', text);
}

bool looks_like_host(std::string_view common_name) {
  const bool has_dot = common_name.find('.') != std::string_view::npos;
  return (has_dot && is_made_of(common_name, Letters::any_case, "._*-")) ||
         ssh::Network::read(common_name).has_value();
}

Status check_form(const Leaf& leaf) {
  QUORATE_CHECK(check_holder(leaf.holder));
  QUORATE_CHECK(check_form(leaf.names));
  if (leaf.usages < Usages::server || leaf.usages > Usages::both)
    return fail(Code::malformed, "the usages are server, client, or both");
  const bool can_be_reached = std::ranges::any_of(
      leaf.names, [](const Name& name) { return name.type != NameType::mailbox; });
  if (has_server(leaf.usages) && !can_be_reached)
    return fail(Code::malformed, "a server's certificate has a host or an address");
  return check_common_name(leaf);
}

Status check_form(const IssuingCa& ca) {
  QUORATE_CHECK(check_holder(ca.holder));
  if (ca.holder.common_name.empty() || looks_like_host(ca.holder.common_name)) {
    return fail(Code::malformed,
                "an issuing CA has a common name that does not look like a host, as in `Example "
                "Issuing 1`");
  }
  if (ca.scope.empty()) return fail(Code::malformed, "an issuing CA has a scope");
  return check_form(ca.scope);
}

void write(layout::Writer& out, const Leaf& leaf) {
  write_holder(out, leaf.holder);
  write(out, leaf.names);
  write(out, leaf.validity);
  out.u8(static_cast<std::uint8_t>(leaf.usages));
}

void write(layout::Writer& out, const IssuingCa& ca) {
  write_holder(out, ca.holder);
  write(out, ca.scope);
  write(out, ca.validity);
}

void write(layout::Writer& out, const RootCertificate& root) { write(out, root.validity); }

Result<Leaf> read_leaf(layout::Reader& in) {
  Leaf out;
  QUORATE_TRY(out.holder, read_holder(in));
  QUORATE_TRY(out.names, read_names(in));
  QUORATE_TRY(out.validity, read_validity(in));
  QUORATE_TRY(const std::uint8_t usages, in.u8("the usages"));
  out.usages = Usages{usages};
  return out;
}

Result<IssuingCa> read_issuing_ca(layout::Reader& in) {
  IssuingCa out;
  QUORATE_TRY(out.holder, read_holder(in));
  QUORATE_TRY(out.scope, read_scope(in));
  QUORATE_TRY(out.validity, read_validity(in));
  return out;
}

}  // namespace quorate::x509
