// SSH public keys, as blobs, as lines and as people's texts: what is accepted is a usable key.

#include <string>

#include "proto/ssh/key_text.h"
#include "proto/ssh/ssh_key.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {
namespace {

void inspect(const ssh::PublicKey& key) {
  QUORATE_INVARIANT(key.blob().size() <= ssh::public_blob_limit);
  QUORATE_INVARIANT(key.fingerprint().size() == 50);
  printable(key.application());
  const auto again = ssh::PublicKey::parse_line(key.line("somebody's key"));
  QUORATE_INVARIANT(again && *again == key);
}

}  // namespace

void ssh_key(ByteView input) {
  const auto promised = {Code::malformed, Code::too_large, Code::key_not_allowed};
  if (const auto key = ssh::PublicKey::parse(input)) {
    same(key->blob(), input);
    inspect(*key);
  } else {
    refused(key.error(), promised);
  }
  if (const auto key = ssh::PublicKey::parse_line(text_of(input))) {
    QUORATE_INVARIANT(text_of(input).starts_with(key->line("")));
    inspect(*key);
  } else {
    refused(key.error(), promised);
  }
  if (const auto key = ssh::read_key(text_of(input))) {
    inspect(*key);
  } else {
    refused(key.error(), promised);
  }
  if (const auto line = ssh::read_key_line(text_of(input))) {
    const auto again = ssh::read_key_line(ssh::to_line(line->blob, line->comment));
    QUORATE_INVARIANT(again && again->blob == line->blob);
  }
}

}  // namespace quorate::fuzz
