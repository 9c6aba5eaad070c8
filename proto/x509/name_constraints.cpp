#include "proto/x509/name_constraints.h"

#include <algorithm>
#include <optional>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/ssh/network.h"

namespace quorate::x509 {

namespace {

constexpr std::size_t host_limit = 253;
constexpr std::size_t label_limit = 63;
constexpr std::size_t local_part_limit = 64;
constexpr std::size_t mailbox_limit = local_part_limit + 1 + host_limit;
constexpr std::size_t uri_limit = 2048;  // SPIFFE's
constexpr std::string_view uri_prefix = "URI:";
constexpr std::string_view upn_prefix = "UPN:";

constexpr std::string_view host_rule =
    "a host must have at most 253 lower-case letters, digits, hyphens and dots, no empty label, "
    "none above 63, and a last label that is not a number";
constexpr std::string_view type_rule =
    "a scope may have hosts, mailboxes and addresses, and a certificate also URIs and UPNs";

bool is_label(std::string_view label, Underscores underscores) {
  return !label.empty() && label.size() <= label_limit && label.front() != '-' &&
         label.back() != '-' &&
         is_made_of(label, Letters::lower_case, underscores == Underscores::yes ? "-_" : "-");
}

// Browsers read both forms as part of an IPv4 address.
bool is_number(std::string_view label) {
  if (label.starts_with("0x"))
    return label.find_first_not_of("0123456789abcdef", 2) == std::string_view::npos;
  return label.find_first_not_of("0123456789") == std::string_view::npos;
}

bool is_mailbox(std::string_view mailbox) {
  const std::size_t at = mailbox.find('@');
  if (at == 0 || at > local_part_limit) return false;
  const std::string_view local = mailbox.substr(0, at);
  return is_made_of(local, Letters::any_case, "_%+.-") && only_separates('.', local) &&
         is_host(mailbox.substr(at + 1));
}

// Windows compares it without case, and a machine's ends in `$`.
bool is_upn(std::string_view upn) {
  const std::size_t at = upn.find('@');
  return at != 0 && at <= local_part_limit &&
         is_made_of(upn.substr(0, at), Letters::any_case, "_+.-$'") &&
         is_host(in_lower_case(upn.substr(at + 1)), Underscores::yes);
}

struct UriParts {
  std::string_view scheme;
  std::optional<std::string_view> host = {};
  std::optional<std::string_view> port = {};
  std::string_view path = {};
};

UriParts parts_of_uri(std::string_view uri) {
  const std::size_t colon = uri.find(':');
  if (colon == std::string_view::npos) return {};
  UriParts out{.scheme = uri.substr(0, colon), .path = uri.substr(colon + 1)};
  if (!out.path.starts_with("//")) return out;
  const std::string_view authority = out.path.substr(2, out.path.find('/', 2) - 2);
  out.path.remove_prefix(2 + authority.size());
  out.host = authority.substr(0, authority.find(':'));
  if (out.host->size() < authority.size()) out.port = authority.substr(out.host->size() + 1);
  return out;
}

// Without all that lets two readers see two identities in it: a user in front of the host, escapes,
// and segments that some resolve.
bool is_uri(std::string_view uri) {
  const UriParts parts = parts_of_uri(uri);
  if (uri.size() > uri_limit || parts.scheme.empty() || parts.scheme.front() < 'a' ||
      !is_made_of(parts.scheme, Letters::lower_case, "+.-"))
    return false;
  if (parts.host ? !is_host(*parts.host, Underscores::yes) : parts.path.empty()) return false;
  if (parts.port && (parts.port->empty() || !std::ranges::all_of(*parts.port, is_digit)))
    return false;
  const std::string closed = std::string(1, '/').append(parts.path).append("/");
  return is_made_of(parts.path, Letters::any_case, "-._~:/@+") &&
         parts.path.find("//") == std::string_view::npos &&
         closed.find("/./") == std::string::npos && closed.find("/../") == std::string::npos;
}

// The narrowest base that holds the name.
Base base_of(const Name& name) {
  if (name.type == NameType::uri || name.type == NameType::upn) {
    const std::string_view value = text_of(name.value);
    const std::string host =
        in_lower_case(name.type == NameType::uri ? parts_of_uri(value).host.value_or("")
                                                 : value.substr(value.find('@') + 1));
    return {NameType::host, Bytes(host.begin(), host.end())};
  }
  Base base{name.type, name.value};
  if (name.type == NameType::address) base.value.resize(2 * name.value.size(), 0xff);
  if (name.type == NameType::mailbox) {
    const std::string_view host = text_of(name.value).substr(text_of(name.value).find('@') + 1);
    base.value.assign(host.begin(), host.end());
  }
  return base;
}

// These return the rule that is broken, or nothing.
std::string_view broken_rule(const Base& base) {
  if (base.type == NameType::host || base.type == NameType::mailbox) {
    if (text_of(base.value).starts_with('*'))
      return "a host here includes its subdomains: write it without `*.`";
    return is_host(text_of(base.value)) ? "" : host_rule;
  }
  if (base.type != NameType::address) return type_rule;
  const auto network = ssh::Network::from_masked(base.value);
  if (!network)
    return "an address must have 4 or 16 bytes, and a network no bits set after its length";
  // To Go and Java that is the IPv4 address, past the constraints on those.
  if (ssh::Network::parse("::ffff:0:0/96")->contains(*network))
    return "write an IPv4 address directly, not within IPv6";
  return "";
}

std::string_view broken_rule(const Name& name) {
  const std::string_view value = text_of(name.value);
  if (name.type == NameType::mailbox) {
    return is_mailbox(value) ? ""
                             : "a mailbox must have up to 64 letters, digits and _%+.- before its "
                               "@, and a host in lower case after it";
  }
  if (name.type == NameType::uri) {
    return is_uri(value)
               ? ""
               : "a URI must have its scheme and host in lower case, no user, and a path of "
                 "letters, digits and -._~:/@+ in which no segment is empty, `.` or `..`";
  }
  if (name.type == NameType::upn) {
    return is_upn(value) ? ""
                         : "a UPN must have up to 64 letters, digits and _+.-$' before its @, and "
                           "a domain after it";
  }
  if (name.type == NameType::host && is_host(value, Underscores::yes)) return "";
  if (name.type == NameType::host && value.find('*') != std::string_view::npos) {
    const bool is_wildcard = value.starts_with("*.") && value.size() <= host_limit &&
                             is_host(value.substr(2), Underscores::yes) &&
                             value.find('.', 2) != std::string_view::npos;
    return is_wildcard ? "" : "a wildcard must be `*.` in front of a host of two labels or more";
  }
  return broken_rule(base_of(name));
}

template <typename Item>
Result<Item> well_formed(Item item) {
  const std::string_view rule = broken_rule(item);
  if (rule.empty()) return item;
  return fail(Code::malformed, "`" + text(item) + "`: " + std::string(rule));
}

template <typename Item>
Status check_items(const std::vector<Item>& items, std::size_t limit, const std::string& whole) {
  if (items.size() > limit)
    return fail(Code::too_large, whole + " may have at most " + std::to_string(limit) + " names");
  for (auto item = items.begin(); item != items.end(); ++item) {
    QUORATE_CHECK(well_formed(*item));
    if (std::find(items.begin(), item, *item) != item)
      return fail(
          Code::malformed,
          "`" + text(*item) + "` is there twice among the names or in the scope; list it once");
  }
  return Done{};
}

template <typename Item>
std::string with_commas(const std::vector<Item>& items) {
  std::string out;
  for (const Item& item : items) out += (out.empty() ? "" : ", ") + text(item);
  return out;
}

template <typename Item>
void write_items(encoding::Writer& out, const std::vector<Item>& items) {
  out.count(items.size());
  for (const Item& item : items) out.u8(static_cast<std::uint8_t>(item.type)).blob(item.value);
}

template <typename Item>
Result<std::vector<Item>> read_items(encoding::Reader& in, std::size_t limit,
                                     std::string_view field) {
  QUORATE_TRY(const std::uint16_t count, in.count(limit, field));
  std::vector<Item> items;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const std::uint8_t tag, in.u8("a name's type"));
    QUORATE_TRY(const ByteView value,
                in.blob(NameType{tag} == NameType::uri ? uri_limit : mailbox_limit, "a name"));
    items.push_back({NameType{tag}, Bytes(value.begin(), value.end())});
  }
  return items;
}

bool holds(const Base& outer, const Base& inner) {
  if (outer.type != inner.type) return false;
  if (outer.type == NameType::address) {
    const auto wide = ssh::Network::from_masked(outer.value);
    const auto narrow = ssh::Network::from_masked(inner.value);
    return wide && narrow && wide->contains(*narrow);
  }
  if (outer.value == inner.value) return true;
  return outer.type == NameType::host &&
         text_of(inner.value).ends_with(std::string(1, '.').append(text_of(outer.value)));
}

}  // namespace

bool is_host(std::string_view text, Underscores underscores) {
  if (text.size() > host_limit) return false;
  for (std::size_t dot = text.find('.'); dot != std::string_view::npos; dot = text.find('.')) {
    if (!is_label(text.substr(0, dot), underscores)) return false;
    text.remove_prefix(dot + 1);
  }
  return is_label(text, underscores) && !is_number(text);
}

Result<Name> parse_name(std::string_view text) {
  if (text.starts_with(uri_prefix) || text.starts_with(upn_prefix)) {
    const std::string_view value = text.substr(text.find(':') + 1);
    return well_formed(Name{text.starts_with(uri_prefix) ? NameType::uri : NameType::upn,
                            Bytes(value.begin(), value.end())});
  }
  const Result<ssh::Network> network = ssh::Network::read(text);
  if (network && is_made_of(text, Letters::any_case, ".:")) {
    Bytes address = network->masked();
    address.resize(address.size() / 2);
    return well_formed(Name{NameType::address, std::move(address)});
  }
  const NameType type =
      text.find('@') == std::string_view::npos ? NameType::host : NameType::mailbox;
  return well_formed(Name{type, Bytes(text.begin(), text.end())});
}

Result<Base> parse_base(std::string_view text) {
  if (text.starts_with('@'))
    return well_formed(Base{NameType::mailbox, Bytes(text.begin() + 1, text.end())});
  const Result<ssh::Network> network = ssh::Network::read(text);
  if (network && is_printable(text)) return well_formed(Base{NameType::address, network->masked()});
  if (!network && text.find_first_of(":/") != std::string_view::npos)
    return fail(Code::malformed, network.error().message);
  return well_formed(Base{NameType::host, Bytes(text.begin(), text.end())});
}

std::string text(const Name& name) {
  if (name.type == NameType::uri || name.type == NameType::upn) {
    return std::string(name.type == NameType::uri ? uri_prefix : upn_prefix)
        .append(printable(text_of(name.value)));
  }
  if (name.type != NameType::address) return printable(text_of(name.value));
  const auto network = ssh::Network::from_masked(base_of(name).value);
  if (!network) return to_hex(name.value);
  const std::string with_length = network->text();
  return with_length.substr(0, with_length.find('/'));
}

std::string text(const Base& base) {
  if (base.type != NameType::address)
    return std::string(base.type == NameType::mailbox ? "@" : "")
        .append(printable(text_of(base.value)));
  const auto network = ssh::Network::from_masked(base.value);
  return network ? network->text() : to_hex(base.value);
}

std::string text(const std::vector<Name>& names) {
  return names.empty() ? "none" : with_commas(names);
}
std::string text(const Scope& scope) { return scope.empty() ? "any" : with_commas(scope); }

Status check_form(const std::vector<Name>& names) {
  return check_items(names, names_limit, "a certificate");
}

Status check_form(const Scope& scope) {
  QUORATE_CHECK(check_items(scope, scope_limit, "a scope"));
  const bool has_host = std::any_of(scope.begin(), scope.end(),
                                    [](const Base& base) { return base.type == NameType::host; });
  if (scope.empty() || has_host) return Done{};
  return fail(Code::malformed,
              "a scope needs at least one host: without any, verifiers allow all hosts");
}

bool covers(const std::vector<Base>& bases, const Name& name) {
  const Base base = base_of(name);
  return covers(bases, base) ||
         (name.type == NameType::upn && covers(bases, Base{NameType::mailbox, base.value}));
}

bool covers(const std::vector<Base>& bases, const Base& inner) {
  return std::ranges::any_of(bases, [&](const Base& outer) { return holds(outer, inner); });
}

void write(encoding::Writer& out, const std::vector<Name>& names) { write_items(out, names); }
void write(encoding::Writer& out, const Scope& scope) { write_items(out, scope); }

Result<std::vector<Name>> read_names(encoding::Reader& in) {
  return read_items<Name>(in, names_limit, "the names");
}

Result<Scope> read_scope(encoding::Reader& in) {
  return read_items<Base>(in, scope_limit, "the scope");
}

}  // namespace quorate::x509
