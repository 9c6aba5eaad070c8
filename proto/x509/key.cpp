#include "proto/x509/key.h"

#include "crypto/base/invariant.h"
#include "proto/encoding/sha256.h"
#include "proto/ssh/der.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::x509 {

namespace {

using ssh::KeyKind;

Bytes pkcs1_algorithm(std::uint8_t last_arc) {
  return der::sequence({der::oid({0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, last_arc}),
                        der::value(der::Tag::null, {})});
}

Bytes ec_algorithm(std::initializer_list<std::uint8_t> curve) {
  return der::sequence({der::oid({0x2a, 0x86, 0x48, 0xce, 0x3d, 0x02, 0x01}), der::oid(curve)});
}

Bytes key_algorithm(KeyKind kind) {
  constexpr std::uint8_t rsa_encryption = 1;
  switch (kind) {
    case KeyKind::ed25519: return der::sequence({der::oid({0x2b, 0x65, 0x70})});
    case KeyKind::rsa: return pkcs1_algorithm(rsa_encryption);
    case KeyKind::ecdsa: return ec_algorithm({0x2a, 0x86, 0x48, 0xce, 0x3d, 0x03, 0x01, 0x07});
    case KeyKind::ecdsa_p384: return ec_algorithm({0x2b, 0x81, 0x04, 0x00, 0x22});
    case KeyKind::ecdsa_p521: return ec_algorithm({0x2b, 0x81, 0x04, 0x00, 0x23});
    case KeyKind::fido_ed25519:
    case KeyKind::fido_ecdsa: break;
  }
  QUORATE_INVARIANT(false);
}

Bytes key_bits(const ssh::PublicKey& key) {
  const Result<ssh::KeyFields> fields = ssh::read_key_fields(key.blob());
  QUORATE_INVARIANT(fields.has_value());
  if (key.kind() != KeyKind::rsa) return {fields->point.begin(), fields->point.end()};
  return der::sequence({der::integer(fields->modulus), der::integer(fields->exponent)});
}

}  // namespace

Result<ssh::PublicKey> certifiable_key(ByteView blob) {
  QUORATE_TRY(ssh::PublicKey key, ssh::PublicKey::parse(blob));
  if (ssh::is_fido(key.kind()))
    return fail(Code::key_not_allowed,
                "the key to be certified is a FIDO key, which can't sign a TLS handshake; use an "
                "ordinary ECDSA, RSA or Ed25519 key");
  return key;
}

Result<ssh::PublicKey> key_of(ByteView spki) {
  QUORATE_TRY(const ByteView parts, der::only_sequence(spki));
  der::Reader in(parts);
  QUORATE_TRY(const ByteView contents, in.value(der::Tag::sequence));
  const Bytes algorithm = der::sequence({contents});
  if (algorithm == key_algorithm(KeyKind::rsa)) return ssh::key_of_spki(spki);
  QUORATE_TRY(const ByteView bits, in.value(der::Tag::bit_string));
  QUORATE_CHECK(in.finish());
  if (bits.empty() || bits[0] != 0)
    return fail(Code::malformed, "malformed public key: the key is not a whole number of bytes");
  for (const KeyKind kind :
       {KeyKind::ed25519, KeyKind::ecdsa, KeyKind::ecdsa_p384, KeyKind::ecdsa_p521}) {
    if (algorithm != key_algorithm(kind)) continue;
    ssh::Writer blob;
    blob.text(ssh::type_name(kind));
    if (kind != KeyKind::ed25519) blob.text(ssh::curve_of(kind).name);
    return ssh::PublicKey::parse(blob.string(bits.subspan(1)).bytes());
  }
  return fail(
      Code::key_not_allowed,
      "the key is none of Ed25519, RSA, and ECDSA over the named curves P-256, P-384 and P-521");
}

Bytes spki_of(const ssh::PublicKey& key) {
  return der::sequence({key_algorithm(key.kind()), der::bit_string(key_bits(key))});
}

Bytes key_id_of(const ssh::PublicKey& key) {
  const ByteArray<32> hash = encoding::sha256({key_bits(key)});
  return {hash.begin(), hash.begin() + 20};
}

Bytes signature_algorithm(const ssh::PublicKey& root) {
  constexpr std::uint8_t sha256_with_rsa = 11;
  return root.kind() == KeyKind::rsa ? pkcs1_algorithm(sha256_with_rsa)
                                     : key_algorithm(KeyKind::ed25519);
}

}  // namespace quorate::x509
