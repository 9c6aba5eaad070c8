#include "platform/text/calendar.h"

#include <algorithm>
#include <chrono>

#include "platform/text/strings.h"

namespace quorate::text {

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

// In `form` a 0 stands for any digit.
bool has_digits_as(std::string_view text, std::string_view form) {
  return std::equal(text.begin(), text.end(), form.begin(), form.end(), [](char c, char wanted) {
    return wanted == '0' ? c >= '0' && c <= '9' : lower_case(c) == wanted;
  });
}

unsigned digits_at(std::string_view text, std::size_t index, std::size_t size = 2) {
  return whole_number<unsigned>(text.substr(index, size)).value_or(0);
}

// Seconds east of UTC.
std::optional<std::int64_t> offset_of(std::string_view zone) {
  if (has_digits_as(zone, "z")) return 0;
  if (!has_digits_as(zone, "+00:00") && !has_digits_as(zone, "-00:00")) return std::nullopt;
  const std::int64_t hours = digits_at(zone, 1);
  const std::int64_t minutes = digits_at(zone, 4);
  if (hours > 23 || minutes > 59) return std::nullopt;
  return (zone[0] == '-' ? -1 : 1) * (hours * 3600 + minutes * 60);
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

std::string rfc3339(std::uint64_t seconds) {
  const std::string text = utc(std::min(seconds, last_second));
  return text.substr(0, 10) + "T" + text.substr(11, 8) + "Z";
}

std::optional<std::uint64_t> from_rfc3339(std::string_view text) {
  namespace chrono = std::chrono;
  constexpr std::string_view form = "0000-00-00t00:00:00";
  if (!has_digits_as(text.substr(0, form.size()), form)) return std::nullopt;
  std::string_view zone = text.substr(form.size());
  if (zone.starts_with('.')) {
    const std::size_t end = zone.find_first_not_of("0123456789", 1);
    if (end == 1 || end == std::string_view::npos) return std::nullopt;
    zone.remove_prefix(end);
  }
  const std::optional<std::int64_t> offset = offset_of(zone);
  const chrono::year_month_day date{chrono::year(static_cast<int>(digits_at(text, 0, 4))),
                                    chrono::month(digits_at(text, 5)),
                                    chrono::day(digits_at(text, 8))};
  const std::int64_t hour = digits_at(text, 11);
  const std::int64_t minute = digits_at(text, 14);
  const std::int64_t second = digits_at(text, 17);
  if (!offset || !date.ok() || hour > 23 || minute > 59 || second > 60) return std::nullopt;
  const std::int64_t days = chrono::sys_days(date).time_since_epoch().count();
  const std::int64_t seconds = days * 86'400 + hour * 3600 + minute * 60 + second - *offset;
  if (seconds < 0) return std::nullopt;
  return static_cast<std::uint64_t>(seconds);
}

std::string format_span(std::uint64_t seconds) {
  if (seconds < 60) return std::to_string(seconds) + " s";
  if (seconds < 3'600) return std::to_string(seconds / 60) + " min";
  if (seconds < std::uint64_t{2} * 86'400) {
    const std::uint64_t minutes = seconds % 3'600 / 60;
    return std::to_string(seconds / 3'600) + " h" +
           (minutes == 0 ? "" : " " + std::to_string(minutes) + " min");
  }
  return std::to_string(seconds / 86'400) + " days";
}

}  // namespace quorate::text
