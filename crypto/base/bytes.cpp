#include "crypto/base/bytes.h"

namespace quorate {

void append(Bytes& out, ByteView bytes) {
  out.insert(out.end(), bytes.data(), bytes.data() + bytes.size());
}

}  // namespace quorate
