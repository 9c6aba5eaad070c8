#include "proto/statement/root_id.h"

#include "crypto/base/invariant.h"
#include "crypto/ed25519/point.h"
#include "proto/encoding/layout.h"

namespace quorate::statement {
namespace {

ByteView without_leading_zeros(ByteView number) {
  while (!number.empty() && number.front() == 0) number = number.subspan(1);
  return number;
}

}  // namespace

RootId rsa_root_id(ByteView e, ByteView n) {
  encoding::Writer key;
  key.blob(without_leading_zeros(e)).blob(without_leading_zeros(n));
  return encoding::hash("rsa-root", key.bytes());
}

std::optional<RootId> root_id_of(const ssh::PublicKey& key) {
  if (key.kind() != ssh::KeyKind::rsa) return key.ed25519_point();
  const auto fields = ssh::read_key_fields(key.blob());
  QUORATE_INVARIANT(fields.has_value());
  return rsa_root_id(fields->exponent, fields->modulus);
}

Result<ssh::PublicKey> ed25519_root(const RootId& root_id) {
  const Result<ed25519::Point> point = ed25519::Point::parse(root_id);
  if (!point)
    return fail(Code::unknown_root,
                "an Ed25519 root is needed here, but the root's id is not an Ed25519 key: it is an "
                "RSA root, or the id is wrong");
  return ssh::PublicKey::of(*point);
}

}  // namespace quorate::statement
