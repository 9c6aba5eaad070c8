#include "proto/statement/trust_root.h"

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/ed25519/foreign_key.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/spki.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/root_id.h"

namespace quorate::statement {
namespace {

Result<ssh::PublicKey> key_of_spki_text(std::string_view base64, ssh::KeyKind kind) {
  QUORATE_TRY(const Bytes der, ssh::from_base64(base64));
  QUORATE_TRY(ssh::PublicKey key, ssh::key_of_spki(der));
  if (key.kind() != kind) return fail(Code::malformed, "the key is of another type than its root");
  return key;
}

}  // namespace

Result<TrustRoot::Type> TrustRoot::type_named(std::string_view name) {
  if (name == "ed25519") return Type::ed25519;
  if (name == "rsa") return Type::rsa;
  if (name == "ecdsa") return Type::ecdsa;
  if (name == "node") return Type::node;
  if (name == "ssh") return Type::ssh;
  if (name == "oidc") return Type::oidc;
  return fail(Code::malformed, "a root's type is ed25519, rsa, ecdsa, node, ssh or oidc");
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
  const auto judged = [&](ByteView blob) -> Status {
    QUORATE_CHECK(ssh::verify(*key, blob, message));
    return Done{};
  };
  switch (type) {
    case Type::ed25519: {
      // Not by way of an SSH blob: gateways do this thousands of times a second.
      if (ed25519::verifies_for(*key->ed25519_point(), message, signature)) return Done{};
      break;
    }
    case Type::rsa: return judged(ssh::rsa_signature_blob(signature));
    case Type::ecdsa: {
      QUORATE_TRY(const Bytes blob, ssh::ecdsa_signature_blob(signature));
      return judged(blob);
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
  return fail(Code::signature_invalid, "no signature of the root " + name);
}

}  // namespace quorate::statement
