#include "proto/statement/list_signature.h"

#include "proto/statement/dsse.h"
#include "proto/statement/trust_root.h"

namespace quorate::revocation {

std::optional<Author> find_author(const ListRoots& roots, ByteView payload,
                                  std::span<const Bytes> signatures) {
  const Bytes message = statement::pae(statement::revocation_type, payload);
  for (const auto& [root_id, key] : roots) {
    statement::TrustRoot root;
    root.key = key;
    if (key.kind() == ssh::KeyKind::rsa) root.type = statement::TrustRoot::Type::rsa;
    for (const Bytes& signature : signatures) {
      if (root.check_signature(message, signature)) return Author{root_id, signature};
    }
  }
  return std::nullopt;
}

}  // namespace quorate::revocation
