#include "platform/text/calendar.h"

namespace quorate::calendar {

namespace {

struct Date {
  std::uint64_t year;
  std::uint64_t month;
  std::uint64_t day;
};

// Days since 1970 in the Gregorian calendar, counted in years that begin in March, so that the leap
// day is the last of its year.
Date date_of(std::uint64_t days) {
  constexpr std::uint64_t days_per_era = 146'097;  // 400 years
  const std::uint64_t since_year_0 = days + 719'468;
  const std::uint64_t era = since_year_0 / days_per_era;
  const std::uint64_t day_of_era = since_year_0 % days_per_era;
  const std::uint64_t year_of_era =
      (day_of_era - day_of_era / 1'460 + day_of_era / 36'524 - day_of_era / 146'096) / 365;
  const std::uint64_t day_of_year =
      day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
  const std::uint64_t month_from_march = (5 * day_of_year + 2) / 153;
  const std::uint64_t month = month_from_march < 10 ? month_from_march + 3 : month_from_march - 9;
  return {era * 400 + year_of_era + (month <= 2 ? 1 : 0), month,
          day_of_year - (153 * month_from_march + 2) / 5 + 1};
}

std::string two_digits(std::uint64_t number) {
  return (number < 10 ? "0" : "") + std::to_string(number);
}

}  // namespace

std::string utc(std::uint64_t seconds) {
  if (seconds > last_second) return std::to_string(seconds);
  constexpr std::uint64_t day = std::uint64_t{24} * 60 * 60;
  const Date date = date_of(seconds / day);
  const std::uint64_t of_day = seconds % day;
  return std::to_string(date.year) + "-" + two_digits(date.month) + "-" + two_digits(date.day) +
         " " + two_digits(of_day / 3600) + ":" + two_digits(of_day / 60 % 60) + ":" +
         two_digits(of_day % 60) + " UTC";
}

}  // namespace quorate::calendar
