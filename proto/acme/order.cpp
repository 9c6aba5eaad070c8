#include "proto/acme/order.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>

#include "crypto/base/base64url.h"
#include "crypto/base/invariant.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/encoding/sha256.h"
#include "proto/oidc/jws.h"

namespace quorate::acme {
namespace {

using x509::Name;
using x509::NameType;

constexpr std::string_view stamp_label = "acme-stamp";

constexpr std::size_t common_name_limit = 64;
constexpr std::size_t max_identifier_length = 253;

bool sorts_before(const Name& a, const Name& b) {
  return std::tuple(a.type, text_of(a.value)) < std::tuple(b.type, text_of(b.value));
}

// What an order asks of a well-formed name. Returns the rule that is broken, or nothing.
std::string_view broken_rule_of_orders(const Name& name) {
  if (name.type == NameType::address) return "";
  if (name.type != NameType::host) return "an order may have only hosts and addresses";
  const std::string_view host = text_of(name.value);
  const auto dots = static_cast<std::size_t>(std::ranges::count(host, '.'));
  return dots < labels_limit ? "" : "a host may have at most 10 labels";
}

// Mistakes that the general rule for hosts would not make clear.
std::string_view usual_mistake(std::string_view value) {
  if (!is_printable(value))
    return "an identifier must be printable ASCII: write an international name with `xn--`";
  return value.ends_with('.') ? "an identifier must have no dot at its end" : "";
}

std::string common_name_for(const OrderParams& params, const std::string& of_csr) {
  // To whoever lets a client in, the common name says who it is, and no proof was about that.
  if (!params.has_common_name && params.usages != x509::Usages::server) return {};
  std::string first;
  for (const Name& name : params.names) {
    if (name.type != NameType::host || name.value.size() > common_name_limit) continue;
    if (text_of(name.value) == of_csr) return of_csr;
    if (first.empty() && params.has_common_name) first = text_of(name.value);
  }
  return first;
}

}  // namespace

Stamp make_stamp(const ed25519::SigningKey& identity, const OrderParams& params) {
  return {identity.public_key().bytes(), encoding::sign(identity, stamp_label, encode(params))};
}

bool is_stamp(const ed25519::Point& node, const OrderParams& params, ByteView signature) {
  return encoding::verifies(node, stamp_label, encode(params), signature);
}

Order make_order(OrderParams params, std::vector<Stamp> stamps) {
  std::sort(stamps.begin(), stamps.end(),
            [](const Stamp& a, const Stamp& b) { return a.node < b.node; });
  return {std::move(params), std::move(stamps)};
}

Bytes encode(const Order& order) {
  encoding::Writer out;
  out.blob(encode(order.terms)).count(order.stamps.size());
  for (const Stamp& stamp : order.stamps) out.raw(stamp.node).raw(stamp.signature);
  return std::move(out).bytes();
}

Result<Order> decode_order(ByteView bytes) {
  encoding::Reader in(bytes);
  Order out;
  QUORATE_TRY(const ByteView terms, in.blob(terms_limit, "the terms"));
  QUORATE_TRY(out.terms, decode_terms(terms));
  QUORATE_TRY(const std::uint16_t count, in.count(stamps_limit, "the stamps"));
  if (count == 0)
    return fail(
        Code::malformed,
        "malformed ACME order: it needs at least one node's stamp, but the ACME server sent none");
  for (std::uint16_t i = 0; i < count; ++i) {
    Stamp stamp{};
    QUORATE_TRY(stamp.node, in.array<32>("a stamp's node"));
    QUORATE_TRY(stamp.signature, in.array<64>("a stamp"));
    if (i > 0 && stamp.node <= out.stamps.back().node)
      return fail(Code::malformed,
                  "malformed ACME order: the stamps must be sorted by node key, without "
                  "duplicates; this is a bug in the ACME server");
    out.stamps.push_back(stamp);
  }
  QUORATE_CHECK(in.finish("the order"));
  return out;
}

bool has_stamp_of(const Order& order, const ed25519::Point& node) {
  const auto own = std::ranges::find(order.stamps, node.bytes(), &Stamp::node);
  return own != order.stamps.end() && is_stamp(node, order.terms, own->signature);
}

OrderId order_id(const Order& order) { return encoding::hash("acme-order", encode(order)); }

std::string id_text(const OrderId& id) { return to_base64url(id); }

// Both are 32 bytes in base64url.
std::optional<OrderId> id_of_text(std::string_view text) { return account_of_thumb(text); }

std::string token(const OrderId& id, std::size_t index) {
  const ByteArray<1> number{static_cast<std::uint8_t>(index)};
  return to_base64url(encoding::hash("acme-token", {ByteView(id), ByteView(number)}));
}

std::string proof(const OrderId& id, std::size_t index, const Account& account) {
  return token(id, index) + "." + thumb(account);
}

ByteArray<32> proof_digest(std::string_view proof) { return encoding::sha256({bytes_of(proof)}); }

Result<Name> name_of_identifier(std::string_view type, std::string_view value) {
  if (type != "dns" && type != "ip")
    return fail(Code::unknown_kind, "an identifier must have the type `dns` or `ip`");
  if (value.size() > max_identifier_length)
    return fail(Code::name_not_allowed, "an identifier may have at most 253 characters");
  const auto breaks = [&](std::string_view rule) {
    return fail(Code::name_not_allowed, "`" + printable(value) + "`: " + std::string(rule));
  };
  if (const std::string_view rule = usual_mistake(value); !rule.empty()) return breaks(rule);
  Result<Name> read = x509::parse_name(in_lower_case(value));
  const bool is_address = read && read->type == NameType::address;
  if (type == "ip" && !is_address)
    return breaks(
        "an identifier of the type `ip` must be one IPv4 or IPv6 address, and not IPv4-mapped");
  if (type == "dns" && is_address) return breaks("an address needs an identifier of the type `ip`");
  if (!read) return fail(Code::name_not_allowed, read.error().message);
  if (const std::string_view rule = broken_rule_of_orders(*read); !rule.empty())
    return breaks(rule);
  return read;
}

std::vector<Name> in_order(std::vector<Name> names) {
  std::sort(names.begin(), names.end(), sorts_before);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

Status check_names(const std::vector<Name>& names) {
  if (names.empty()) return fail(Code::malformed, "an order needs at least one name");
  QUORATE_CHECK(x509::check_form(names));
  std::size_t size = 0;
  for (const Name& name : names) {
    if (const std::string_view rule = broken_rule_of_orders(name); !rule.empty())
      return fail(Code::malformed, "`" + x509::text(name) + "`: " + std::string(rule));
    size += name.value.size();
  }
  if (size > names_size_limit)
    return fail(Code::too_large, "the names of an order may have at most 12,000 bytes together");
  if (!std::is_sorted(names.begin(), names.end(), sorts_before))
    return fail(Code::malformed,
                "malformed ACME order: its names must be sorted by tag and bytes; this is a bug in "
                "the ACME server");
  return Done{};
}

Status check_form(const OrderParams& params) {
  if (!encoding::is_name(params.root) || !encoding::is_name(params.profile))
    return fail(Code::malformed,
                "malformed ACME order: it must name a root and a profile, but the ACME server sent "
                "an empty or invalid name");
  if (params.opened < backdating_s || params.opened > statement::last_second ||
      params.valid_before > statement::last_second)
    return fail(Code::malformed,
                "the times of an order must lie within the years 1970 to 9999; the ACME server set "
                "one outside them");
  if (params.valid_before < params.opened + shortest_validity_s)
    return fail(Code::malformed,
                "the certificate of an order must be valid for at least 600 seconds; the ACME "
                "server set an earlier end");
  if (params.usages != x509::Usages::server && params.usages != x509::Usages::both)
    return fail(Code::malformed,
                "the ACME server sent an order whose extended key usage is neither serverAuth, nor "
                "serverAuth and clientAuth; this is a bug in that server");
  return check_names(params.names);
}

Result<OrderParams> decode_terms(ByteView bytes) {
  if (bytes.size() > terms_limit)
    return fail(Code::too_large,
                "malformed ACME order: its names and parameters have more than 13 KiB, which no "
                "valid order has; the ACME server that sent it is faulty or malicious");
  encoding::Reader in(bytes);
  QUORATE_TRY(const std::uint8_t version, in.u8("the version of the terms"));
  if (version != 1 && version != 2)
    return fail(Code::malformed, "the ACME order has the unknown version " +
                                     std::to_string(version) +
                                     "; this release reads versions 1 and 2");
  OrderParams out;
  out.has_common_name = version == 2;
  QUORATE_TRY(out.root_id, in.array<32>("the root id"));
  QUORATE_TRY(out.root, in.name("the root's name"));
  QUORATE_TRY(out.profile, in.name("the profile"));
  QUORATE_TRY(out.account, in.array<32>("the account"));
  QUORATE_TRY(out.random, in.array<16>("the random bytes"));
  QUORATE_TRY(out.opened, in.u64("opened"));
  QUORATE_TRY(out.valid_before, in.u64("valid_before"));
  QUORATE_TRY(const std::uint8_t usages, in.u8("the usages"));
  out.usages = x509::Usages{usages};
  QUORATE_TRY(out.names, x509::read_names(in));
  QUORATE_CHECK(in.finish("the terms"));
  QUORATE_CHECK(check_form(out));
  return out;
}

Bytes encode(const OrderParams& params) {
  encoding::Writer out;
  out.u8(params.has_common_name ? 2 : 1).raw(params.root_id).str(params.root).str(params.profile);
  out.raw(params.account).raw(params.random).u64(params.opened).u64(params.valid_before);
  out.u8(static_cast<std::uint8_t>(params.usages));
  x509::write(out, params.names);
  return std::move(out).bytes();
}

std::uint64_t end_of(const OrderParams& params) {
  return params.opened + std::min(longest_order_s, (params.valid_before - params.opened) / 2);
}

statement::Statement statement_of(const OrderParams& params, Bytes key,
                                  const std::string& common_name) {
  x509::Leaf leaf{{std::move(key), x509::attributes_of({}, common_name_for(params, common_name))},
                  params.names,
                  {params.opened - backdating_s, params.valid_before},
                  params.usages};
  ByteArray<16> nonce;
  std::copy_n(params.account.begin(), nonce.size(), nonce.begin());
  const auto kind =
      form_of(leaf) == x509::Form::plain ? statement::Kind::x509 : statement::Kind::x509_wide;
  return {kind,  params.root_id, params.root,    params.profile,
          nonce, params.opened,  end_of(params), std::move(leaf)};
}

statement::Statement trial_statement(const OrderParams& params) {
  // Derived, and no constant, so that it is a key in the simulator's group too.
  static const Bytes stand_in = [] {
    ByteArray<32> seed = encoding::sha256({bytes_of("the key of no certificate")});
    return ssh::PublicKey::of(ed25519::SigningKey(SecretBytes<32>(seed)).public_key()).blob();
  }();
  return statement_of(params, stand_in, "");
}

std::string_view name(Method method) {
  switch (method) {
    case Method::http_01: return "http-01";
    case Method::dns_01: return "dns-01";
    case Method::tls_alpn_01: return "tls-alpn-01";
    case Method::dns_persist_01: return "dns-persist-01";
  }
  QUORATE_INVARIANT(false);
}

std::optional<Method> method_named(std::string_view name) {
  for (const Method method : all_methods) {
    if (acme::name(method) == name) return method;
  }
  return std::nullopt;
}

std::optional<Method> method_of_number(std::uint32_t number) {
  if (number < 1 || number > all_methods.size()) return std::nullopt;
  return static_cast<Method>(number);
}

bool is_wildcard(const x509::Name& name) {
  return name.type == x509::NameType::host && text_of(name.value).starts_with("*.");
}

Methods methods_for(const x509::Name& name) {
  constexpr Methods by_connection = bit(Method::http_01) | bit(Method::tls_alpn_01);
  constexpr Methods by_dns = bit(Method::dns_01) | bit(Method::dns_persist_01);
  if (name.type == x509::NameType::address) return by_connection;
  return is_wildcard(name) ? by_dns : by_connection | by_dns;
}

std::string thumb(const Account& account) { return to_base64url(account); }

std::optional<Account> account_of_thumb(std::string_view thumb) {
  const Result<Bytes> bytes = from_base64url(thumb);
  Account account;
  if (!bytes || bytes->size() != account.size()) return std::nullopt;
  std::copy(bytes->begin(), bytes->end(), account.begin());
  return account;
}

std::string requester_name(const Account& account) {
  return std::string(requester_prefix) + thumb(account);
}

Result<AccountKey> AccountKey::parse(std::string_view jwk) {
  QUORATE_TRY(const nlohmann::json members, jose::parse_object(jwk, "the JWK"));
  auto key = jose::PublicKey::parse(members);
  if (!key) return fail(Code::key_not_allowed, key.error().message);
  if (!*key) {
    return fail(Code::key_not_allowed,
                "the JWK's key is not an RSA, P-256, P-384, P-521 or Ed25519 signing key");
  }
  auto in_statements = ssh::PublicKey::parse((*key)->ssh_blob());
  if (!in_statements) return fail(Code::key_not_allowed, in_statements.error().message);
  return AccountKey(**std::move(key), *std::move(in_statements));
}

Account AccountKey::account() const { return encoding::sha256({bytes_of(jwk())}); }

jose::Algorithm AccountKey::algorithm() const {
  switch (ssh_key_.kind()) {
    case ssh::KeyKind::rsa: return jose::Algorithm::rs256;
    case ssh::KeyKind::ecdsa: return jose::Algorithm::es256;
    case ssh::KeyKind::ecdsa_p384: return jose::Algorithm::es384;
    case ssh::KeyKind::ecdsa_p521: return jose::Algorithm::es512;
    case ssh::KeyKind::ed25519: return jose::Algorithm::eddsa;
    case ssh::KeyKind::fido_ed25519:
    case ssh::KeyKind::fido_ecdsa: break;
  }
  QUORATE_INVARIANT(false);
}

Status AccountKey::verify(const jose::Jws& jws) const {
  if (jose::algorithm_of(jws.algorithm) != algorithm()) {
    return fail(
        Code::signature_invalid,
        "the JWS's `alg` must be " + std::string(jose::name(algorithm())) + " for this key");
  }
  const Status verified = key_.verify(jws, algorithm());
  if (!verified) return fail(Code::signature_invalid, "the JWS's " + verified.error().message);
  return Done{};
}

Result<AccountKey> AccountKey::decode(std::string_view jwk) {
  if (jwk.size() > jwk_limit)
    return fail(Code::malformed,
                "the account key's JWK is longer than " + std::to_string(jwk_limit) + " bytes");
  QUORATE_TRY(AccountKey key, parse(jwk));
  if (key.jwk() != jwk)
    return fail(Code::malformed,
                "the JWK is not in the canonical form of RFC 7638, in which the ACME server must "
                "store and forward account keys");
  return key;
}

Result<jose::Jws> AccountKey::open(std::string_view compact) const {
  if (compact.size() > jws_limit) return fail(Code::too_large, "the JWS has more than 36 KiB");
  Result<jose::Jws> jws = jose::Jws::parse(compact);
  if (!jws) return fail(Code::signature_invalid, jws.error().message);
  QUORATE_CHECK(verify(*jws));
  return jws;
}

}  // namespace quorate::acme
