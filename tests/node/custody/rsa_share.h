// A dealt share, brought into custody as a ceremony brings it.

#pragma once

#include "crypto/rsa/envelope.h"
#include "node/custody/rsa.h"
#include "tests/support/rsa_vectors.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::testing {

inline Result<custody::RsaShareRef> accept_share(custody::Custody& custody,
                                                 const rsa::Sharing& sharing,
                                                 const rsa::Share& share,
                                                 const custody::RootId& root = {}) {
  const custody::CeremonyId ceremony{7};
  const auto dealer = frost::Identifier::make(65535).value();
  const auto holder = frost::Identifier::make(share.holder).value();
  SeededEntropy entropy(1);
  QUORATE_TRY(const auto keys, custody.receive_keys(ceremony, {dealer}));
  QUORATE_TRY(const Bytes envelope, rsa::seal(share, {ceremony, rsa::shape_of(sharing)},
                                              keys.public_keys.at(dealer), entropy));
  QUORATE_TRY(const auto draft, custody.rsa_accept({ceremony, root, frost::Epoch{1}, holder,
                                                    sharing, envelope, keys.sealed}));
  QUORATE_TRY(const auto kept, custody.rsa_keep(draft));
  QUORATE_CHECK(custody.destroy(custody::key_of_ceremony(custody::KeyKind::ceremony, ceremony)));
  return custody::RsaShareRef{root, frost::Epoch{1}, holder, sharing, kept.key, kept.sealed};
}

}  // namespace quorate::testing
