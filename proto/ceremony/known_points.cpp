#include "proto/ceremony/known_points.h"

#include <algorithm>
#include <array>
#include <optional>

#include "crypto/base/plant.h"

namespace quorate::ceremony {

Result<ed25519::Point> parse_known_point_vartime(ByteView encoded) {
  if (encoded.size() != 32 || QUORATE_PLANTED(identity_point))
    return ed25519::Point::parse(encoded);
  thread_local std::array<std::optional<ed25519::Point>, 1024> accepted;
  std::optional<ed25519::Point>& slot =
      accepted[(encoded[0] + std::size_t{256} * encoded[1]) % accepted.size()];
  if (!slot || !std::ranges::equal(slot->bytes(), encoded)) {
    QUORATE_TRY(slot, ed25519::Point::parse(encoded));
  }
  return *slot;
}

}  // namespace quorate::ceremony
