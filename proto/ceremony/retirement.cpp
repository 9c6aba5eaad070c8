#include "proto/ceremony/retirement.h"

#include "crypto/base/invariant.h"
#include "proto/encoding/layout.h"
#include "proto/encoding/sha256.h"

namespace quorate::ceremony {

std::string_view name(Retirement::What action) {
  switch (action) {
    case Retirement::What::retire: return "retire";
    case Retirement::What::drill: return "drill";
    case Retirement::What::take_back: return "take-back";
  }
  QUORATE_INVARIANT(false);
}

Bytes encode(const Retirement& retirement) {
  return encoding::Writer()
      .u8(static_cast<std::uint8_t>(retirement.what))
      .raw(retirement.root_id)
      .u64(retirement.from)
      .u64(retirement.until)
      .bytes();
}

Result<Retirement> decode_retirement(ByteView bytes) {
  constexpr std::uint64_t year_10000 = 253'402'300'800;
  encoding::Reader reader(bytes);
  QUORATE_TRY(const std::uint8_t action, reader.u8("what"));
  QUORATE_TRY(const auto root_id, reader.array<32>("root id"));
  QUORATE_TRY(const std::uint64_t from, reader.u64("from"));
  QUORATE_TRY(const std::uint64_t until, reader.u64("until"));
  QUORATE_CHECK(reader.finish("the retirement"));
  if (action < 1 || action > 3)
    return fail(Code::malformed,
                "malformed retirement or drill: unknown retirement action; it is damaged, or from "
                "a newer release");
  const Retirement retirement{static_cast<Retirement::What>(action), root_id, from, until};
  if (until <= from || until >= year_10000) {
    return fail(Code::outside_window,
                "a retirement must end after it begins, and before the year 10000");
  }
  if (retirement.what == Retirement::What::drill && until - from > max_drill_s) {
    return fail(Code::outside_window, "a drill may last a day at most");
  }
  return retirement;
}

Id id(const Retirement& retirement) { return encoding::sha256({encode(retirement)}); }

}  // namespace quorate::ceremony
