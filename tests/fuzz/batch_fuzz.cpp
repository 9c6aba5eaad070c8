// Batches have one form, and so have their names and the entries of their certificates.

#include "crypto/base/hex.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/x509.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void batch(ByteView input) {
  using statement::RevocationType;
  if (const auto named =
          statement::batch_in({RevocationType::person, 1, std::string(text_of(input))}))
    same("X509:BATCH:" + to_hex(named->root_id) + ":" + to_hex(named->hash), input);
  const auto read = statement::decode_batch(input);
  if (!read) return refused(read.error(), {Code::malformed, Code::too_large});
  same(statement::encode(*read), input);
  const statement::RevocationEntry named = statement::entry_of(*read, statement::batch_hash(input));
  QUORATE_INVARIANT(statement::batch_in(named).has_value());
  for (const auto& [serial, until] : read->certificates) {
    const auto again =
        statement::certificate_in({RevocationType::person, until,
                                   statement::entry_value({read->root_id, serial.unpacked()})});
    QUORATE_INVARIANT(again && again->serial == serial.unpacked() && until <= named.until);
  }
}

}  // namespace quorate::fuzz
