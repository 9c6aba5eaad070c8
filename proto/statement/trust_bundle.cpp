#include "proto/statement/trust_bundle.h"

#include <algorithm>
#include <set>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/ed25519/foreign_key.h"
#include "proto/encoding/sha256.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/der.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/json_reader.h"
#include "proto/statement/kinds.h"
#include "proto/statement/root_id.h"

namespace quorate::statement {
namespace {

using simdjson::dom::element;
using Type = TrustRoot::Type;

Result<ed25519::Point> read_point(std::string_view hex) {
  QUORATE_TRY(const auto bytes, from_hex_exactly<32>(hex));
  return ed25519::Point::parse(bytes);
}

Status read_members(JsonFields& fields, TrustRoot& root) {
  if (!fields.has("t") && !fields.has("members")) return Done{};
  if (!root.is_threshold()) {
    return fail(Code::malformed, "the trust bundle's root " + root.name +
                                     " has members, but is not a threshold root");
  }
  QUORATE_TRY(root.threshold, fields.number("t"));
  QUORATE_TRY(const simdjson::dom::array members, fields.array("members"));
  if (members.size() > trust_root_member_limit) {
    return fail(Code::too_large, "the root " + root.name + " has more than 64 members");
  }
  std::set<ed25519::Point> seen;
  for (const element member : members) {
    if (!member.is_string())
      return fail(Code::malformed,
                  "the members of a root in the trust bundle must be identity keys in hex");
    QUORATE_TRY(const ed25519::Point identity, read_point(member.get_string().value()));
    if (!seen.insert(identity).second) {
      return fail(Code::malformed, "the trust bundle's root " + root.name + " has a member twice");
    }
    root.members.push_back(identity);
  }
  if (root.threshold < 1 || root.threshold > root.members.size()) {
    return fail(Code::malformed, "the root " + root.name +
                                     " needs a threshold `t` between 1 and its number of members");
  }
  return Done{};
}

Result<TrustRoot> read_root(element value) {
  QUORATE_TRY(JsonFields fields, JsonFields::of(value, "roots"));
  TrustRoot root;
  QUORATE_TRY(root.name, fields.name("name"));
  QUORATE_TRY(const std::string type, fields.text("type"));
  QUORATE_TRY(root.type, TrustRoot::type_named(type));
  QUORATE_TRY(root.operator_name, fields.name("operator"));
  if (root.type == Type::oidc) {
    QUORATE_TRY(root.issuer, fields.text("issuer"));
    QUORATE_TRY(root.audience, fields.text("audience"));
    QUORATE_TRY(root.jwks, fields.text("jwks"));
  } else {
    QUORATE_TRY(const std::string key, fields.text("key"));
    auto read = TrustRoot::parse_key(root.type, key);
    if (!read) {
      return fail(Code::malformed,
                  "the key of the root " + root.name + ": " + read.error().message);
    }
    root.key = std::move(*read);
  }
  QUORATE_CHECK(read_members(fields, root));
  QUORATE_CHECK(fields.finish());
  return root;
}

Status read_roots(JsonFields& fields, BundleContents& out) {
  QUORATE_TRY(const simdjson::dom::array roots, fields.array("roots"));
  if (roots.size() > trust_root_limit) {
    return fail(Code::too_large, "a trust bundle may have at most 64 roots");
  }
  std::set<Bytes> keys;
  std::set<std::string> issuers;
  for (const element value : roots) {
    QUORATE_TRY(TrustRoot root, read_root(value));
    if (!out.roots.empty() && !(out.roots.back().name < root.name)) {
      return fail(Code::malformed,
                  "malformed trust bundle: roots must be sorted by name, without duplicates");
    }
    const bool is_new =
        root.key ? keys.insert(root.key->blob()).second : issuers.insert(root.issuer).second;
    if (!is_new) {
      return fail(Code::malformed, "the root " + root.name +
                                       " has the same key or issuer as another root of the trust "
                                       "bundle; list each key and each OIDC issuer once");
    }
    out.roots.push_back(std::move(root));
  }
  return Done{};
}

Status read_rules(JsonFields& fields, BundleContents& out) {
  QUORATE_TRY(JsonFields rules, fields.object("rules"));
  QUORATE_TRY(const std::string update, rules.text("update"));
  QUORATE_CHECK(rules.finish());
  QUORATE_TRY(out.update, Rule::parse(update));
  for (const std::string& name : out.update.names()) {
    if (out.find(name) == nullptr) {
      return fail(Code::malformed, "the trust bundle's update rule names " + name +
                                       ", which is not one of the roots");
    }
  }
  return Done{};
}

Status read_revocation(JsonFields& fields, BundleContents& out) {
  QUORATE_TRY(JsonFields revocation, fields.object("revocation"));
  QUORATE_TRY(out.revocation_list, revocation.name("list"));
  QUORATE_TRY(out.revocation_root, revocation.name("root"));
  QUORATE_CHECK(revocation.finish());
  const TrustRoot* root = out.find(out.revocation_root);
  if (root == nullptr || !root->root_id()) {
    return fail(
        Code::malformed,
        "revocation.root must name one of the trust bundle's roots, of type ed25519 or rsa");
  }
  return Done{};
}

// It has no check_fields(): only a node that holds the bundle before can judge one
// (node/revocation).
struct BundleFormat final : PayloadFormat<Bundle, largest_statement> {
  Status check_form(const Statement& statement) const override {
    QUORATE_CHECK(parse_bundle(body(statement).payload));
    return Done{};
  }

  Result<Bytes> to_be_signed(const Statement& statement, const RootKey& /*root*/) const override {
    return pae(bundle_type, body(statement).payload);
  }

  void describe(Lines& out, const Statement& statement) const override {
    describe_payload(out, body(statement).payload);
  }
};

Result<ssh::PublicKey> key_of_spki_text(std::string_view base64, ssh::KeyKind kind) {
  QUORATE_TRY(const Bytes der, ssh::from_base64(base64));
  QUORATE_TRY(ssh::PublicKey key, ssh::key_of_spki(der));
  if (key.kind() != kind)
    return fail(
        Code::malformed,
        "the key's algorithm is not the one that the root's `type` in the trust bundle names");
  return key;
}

}  // namespace

const BodyFormat& bundle_format() { return instance<BundleFormat>; }

const TrustRoot* BundleContents::find(std::string_view name) const {
  const auto found = std::find_if(roots.begin(), roots.end(),
                                  [&](const TrustRoot& root) { return root.name == name; });
  return found == roots.end() ? nullptr : &*found;
}

Result<BundleContents> parse_bundle(ByteView payload) {
  simdjson::dom::parser parser;
  QUORATE_TRY(const element value, parse_canonical(parser, payload));
  QUORATE_TRY(JsonFields fields, JsonFields::of(value, "payload"));
  BundleContents out;
  QUORATE_CHECK(fields.version());
  QUORATE_TRY(out.version, fields.number("version"));
  QUORATE_TRY(out.issued, fields.number("issued"));
  QUORATE_TRY(out.expires, fields.number("expires"));
  QUORATE_TRY(const std::string prev, fields.lower_hex(2 * out.prev.size(), "prev"));
  QUORATE_TRY(out.prev, from_hex_exactly<32>(prev));
  QUORATE_CHECK(read_roots(fields, out));
  QUORATE_CHECK(read_rules(fields, out));
  QUORATE_CHECK(read_revocation(fields, out));
  QUORATE_CHECK(fields.finish());
  if (out.version == 0)
    return fail(Code::malformed, "the trust bundle has version 0, but bundles are numbered from 1");
  if (out.issued >= out.expires)
    return fail(Code::malformed, "the trust bundle's `expires` must be after its `issued`");
  if ((out.version == 1) != (out.prev == Hash{})) {
    return fail(Code::malformed,
                "malformed trust bundle: prev must be zeros in version 1, and only there");
  }
  return out;
}

Hash bundle_hash(ByteView payload) { return encoding::sha256({payload}); }

Status check_follows(const BundleContents& next, const BundleContents& before,
                     ByteView before_payload) {
  if (next.version != before.version + 1) {
    return fail(Code::field_not_allowed, "the trust bundle has the wrong version: after " +
                                             std::to_string(before.version) + " comes " +
                                             std::to_string(before.version + 1) + ", not " +
                                             std::to_string(next.version));
  }
  if (next.prev != bundle_hash(before_payload)) {
    return fail(Code::field_not_allowed,
                "the trust bundle has a wrong prev: not the hash of version " +
                    std::to_string(before.version));
  }
  return Done{};
}

Status check_update(const BundleContents& authority_bundle, ByteView payload,
                    std::span<const Bytes> signatures) {
  const Bytes message = pae(bundle_type, payload);
  std::set<std::string> vouched;
  std::string names;
  for (const std::string& name : authority_bundle.update.names()) {
    const TrustRoot* root = authority_bundle.find(name);
    QUORATE_INVARIANT(root != nullptr);  // parse_bundle() looked
    const bool has_vouched = std::ranges::any_of(signatures, [&](const Bytes& signature) {
      return root->check_signature(message, signature).has_value();
    });
    if (!has_vouched) continue;
    vouched.insert(name);
    names += names.empty() ? name : ", " + name;
  }
  if (authority_bundle.update.is_met(vouched)) return Done{};
  return fail(Code::signature_invalid,
              "the trust bundle lacks signatures: the update rule of version " +
                  std::to_string(authority_bundle.version) + " is not met; signed by " +
                  (names.empty() ? "none of its roots" : names));
}

Result<TrustRoot::Type> TrustRoot::type_named(std::string_view name) {
  if (name == "ed25519") return Type::ed25519;
  if (name == "rsa") return Type::rsa;
  if (name == "ecdsa") return Type::ecdsa;
  if (name == "node") return Type::node;
  if (name == "ssh") return Type::ssh;
  if (name == "oidc") return Type::oidc;
  return fail(Code::malformed, "a root's type must be ed25519, rsa, ecdsa, node, ssh or oidc");
}

Result<ssh::PublicKey> TrustRoot::parse_key(Type type, std::string_view text) {
  switch (type) {
    case Type::ed25519:
    case Type::node: {
      QUORATE_TRY(const auto bytes, from_hex_exactly<32>(text));
      QUORATE_TRY(const ed25519::Point point, ed25519::Point::parse(bytes));
      return ssh::PublicKey::of(point);
    }
    case Type::rsa: return key_of_spki_text(text, ssh::KeyKind::rsa);
    case Type::ecdsa: return key_of_spki_text(text, ssh::KeyKind::ecdsa);
    case Type::ssh: return ssh::PublicKey::parse_line(text);
    case Type::oidc: break;
  }
  QUORATE_INVARIANT(false);
}

std::optional<RootId> TrustRoot::root_id() const {
  return type == Type::ed25519 || type == Type::rsa ? root_id_of(*key) : std::nullopt;
}

Status TrustRoot::check_signature(ByteView message, ByteView signature) const {
  const auto validate = [&](ByteView blob) -> Status {
    QUORATE_CHECK(ssh::verify(*key, blob, message));
    return Done{};
  };
  switch (type) {
    case Type::ed25519: {
      // Not by way of an SSH blob: gateways do this thousands of times a second.
      if (ed25519::verifies_for(*key->ed25519_point(), message, signature)) return Done{};
      break;
    }
    case Type::rsa: return validate(ssh::rsa_signature_blob(signature));
    case Type::ecdsa: {
      QUORATE_TRY(const Bytes blob, ssh::ecdsa_signature_blob(signature));
      return validate(blob);
    }
    case Type::ssh: {
      QUORATE_TRY(const ssh::Sshsig sshsig, ssh::Sshsig::parse_blob(signature));
      if (sshsig.key != *key) break;
      QUORATE_CHECK(ssh::verify(sshsig, attest_namespace, message));
      return Done{};
    }
    case Type::node:
    case Type::oidc: break;
  }
  return fail(Code::signature_invalid, "there is no valid signature by the root " + name);
}

}  // namespace quorate::statement
