#include "proto/x509/validity.h"

#include <algorithm>

#include "platform/text/calendar.h"
#include "proto/ssh/der.h"

namespace quorate::x509 {

Status check_validity(const Validity& validity, std::uint64_t longest_s) {
  if (validity.valid_after >= validity.valid_before)
    return fail(Code::validity_not_allowed, "the certificate would end before it begins");
  if (validity.valid_before - validity.valid_after > longest_s) {
    return fail(Code::validity_not_allowed, "such a certificate is valid for at most " +
                                                std::to_string(longest_s / day_s) + " days");
  }
  if (validity.valid_before > calendar::last_second)
    return fail(Code::validity_not_allowed, "the certificate would end after the year 9999");
  return Done{};
}

void write(layout::Writer& out, const Validity& validity) {
  out.u64(validity.valid_after).u64(validity.valid_before);
}

Result<Validity> read_validity(layout::Reader& in) {
  Validity out;
  QUORATE_TRY(out.valid_after, in.u64("valid_after"));
  QUORATE_TRY(out.valid_before, in.u64("valid_before"));
  return out;
}

Bytes der_time(std::uint64_t seconds) {
  constexpr std::uint64_t year_2050 = 2'524'608'000;
  std::string digits = calendar::utc(std::min(seconds, calendar::last_second));
  std::erase_if(digits, [](char c) { return c < '0' || c > '9'; });
  digits += 'Z';
  if (seconds < year_2050) return der::value(der::Tag::utc_time, {bytes_of(digits).subspan(2)});
  return der::value(der::Tag::generalized_time, {bytes_of(digits)});
}

}  // namespace quorate::x509
