// list(blob): the signatures of administrators, as they stand in certificates and waiting files.

#pragma once

#include <vector>

#include "proto/ceremony/limits.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"

namespace quorate::ceremony {

inline void write_administrators(layout::Writer& out, const std::vector<Bytes>& signatures) {
  out.count(signatures.size());
  for (const Bytes& signature : signatures) out.blob(signature);
}

inline Result<std::vector<Bytes>> read_administrators(layout::Reader& in) {
  QUORATE_TRY(const std::uint16_t count, in.count(most_administrators, "administrators"));
  std::vector<Bytes> signatures(count);
  for (Bytes& signature : signatures) {
    QUORATE_TRY(const ByteView blob, in.blob(largest_sshsig, "administrator"));
    append(signature, blob);
  }
  return signatures;
}

}  // namespace quorate::ceremony
