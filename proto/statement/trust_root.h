// One that vouches, as trust bundles and the policies of gateways name it: a quorum's key, a single
// node, a person, or an identity provider.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "proto/ssh/ssh_key.h"
#include "proto/statement/statement.h"

namespace quorate::statement {

// SSHSIG namespace under which people vouch for a statement or a bundle.
inline constexpr std::string_view attest_namespace = "quorate-attest";

// What its key looks like follows from the type:
//   ed25519, node  64 hex digits                rsa, ecdsa  base64 of the DER SubjectPublicKeyInfo
//   ssh            an OpenSSH public key line   oidc        `issuer`, `audience`, `jwks` instead
struct TrustRoot {
  enum class Type { ed25519, rsa, ecdsa, node, ssh, oidc };
  // As bundles and policies write it. `malformed`.
  [[nodiscard]] static Result<Type> type_named(std::string_view name);
  // A key in the form of its type, which is not oidc. `malformed`, and as PublicKey::parse().
  [[nodiscard]] static Result<ssh::PublicKey> parse_key(Type type, std::string_view text);

  std::string name;
  Type type = Type::ed25519;
  std::string operator_name;
  std::optional<ssh::PublicKey> key{};  // none: oidc
  std::string issuer{};                 // oidc
  std::string audience{};
  std::string jwks{};  // the JWK set itself, as text
  // Of a threshold root, where it says so: how many of which nodes, by their identity keys.
  std::uint64_t threshold = 0;
  std::vector<ed25519::Point> members{};

  bool is_threshold() const {
    return type == Type::ed25519 || type == Type::rsa || type == Type::ecdsa;
  }
  // Of roots that sign statements: ed25519 and rsa.
  std::optional<RootId> root_id() const;
  // Whether `signature` is this root's over `message`: ed25519, rsa (PKCS#1 v1.5, SHA-256), ecdsa
  // (P-256, SHA-256; DER, or r ‖ s), ssh (an SSHSIG blob, namespace `quorate-attest`). A node's
  // verdict and a provider's token vouch for one statement of kind 4 at one time, and never for a
  // bundle: `signature_invalid`.
  [[nodiscard]] Status check_signature(ByteView message, ByteView signature) const;
};

}  // namespace quorate::statement
