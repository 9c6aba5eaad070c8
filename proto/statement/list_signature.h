// Which revocation root has signed a list.

#pragma once

#include <map>
#include <optional>
#include <span>

#include "proto/ssh/ssh_key.h"
#include "proto/statement/statement.h"

namespace quorate::revocation {

// Ed25519 or RSA keys, by their root ids.
using ListRoots = std::map<statement::RootId, ssh::PublicKey>;

struct Author {
  statement::RootId root_id;
  Bytes signature;
};
std::optional<Author> find_author(const ListRoots& roots, ByteView payload,
                                  std::span<const Bytes> signatures);

}  // namespace quorate::revocation
