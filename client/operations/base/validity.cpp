#include "client/operations/base/validity.h"

#include <algorithm>
#include <chrono>
#include <ctime>
#include <string>

#include "crypto/base/printable.h"
#include "platform/text/duration.h"
#include "platform/text/strings.h"
#include "proto/statement/statement.h"

namespace quorate::operations {
namespace {

// Far beyond every certificate, and far from where sums would wrap.
constexpr std::uint64_t max_period_s = 100ULL * 366 * 24 * 60 * 60;

Unexpected<Error> not_understood(std::string_view text) {
  return fail(Code::usage, "\"" + printable(text) +
                               "\" is not a validity period: write +8h, +1d, +30m, or FROM:TO with "
                               "times like -5m and 202612312359Z");
}

std::uint64_t number_at(std::string_view digits, std::size_t from, std::size_t count) {
  std::uint64_t value = 0;
  for (const char digit : digits.substr(from, count)) {
    value = value * 10 + static_cast<std::uint64_t>(digit - '0');
  }
  return value;
}

// In the zone of this machine's user, as ssh-keygen reads it.
std::uint64_t local_time(const std::chrono::year_month_day& day, std::uint64_t second_of_day) {
  std::tm parts{};
  parts.tm_year = int(day.year()) - 1900;
  parts.tm_mon = static_cast<int>(unsigned(day.month())) - 1;
  parts.tm_mday = static_cast<int>(unsigned(day.day()));
  parts.tm_hour = static_cast<int>(second_of_day / 3600);
  parts.tm_min = static_cast<int>(second_of_day / 60 % 60);
  parts.tm_sec = static_cast<int>(second_of_day % 60);
  parts.tm_isdst = -1;  // whatever holds then
  return static_cast<std::uint64_t>(std::max(std::time_t{0}, std::mktime(&parts)));
}

// 20261231, 202612312359, 20261231235959, each also with a Z.
Result<std::uint64_t> parse_date(std::string_view text) {
  const bool is_utc = text.ends_with('Z');
  const std::string_view digits = text.substr(0, text.size() - (is_utc ? 1 : 0));
  const bool is_sized = digits.size() == 8 || digits.size() == 12 || digits.size() == 14;
  if (!is_sized || digits.find_first_not_of("0123456789") != std::string_view::npos) {
    return not_understood(text);
  }
  const std::chrono::year_month_day day(
      std::chrono::year(static_cast<int>(number_at(digits, 0, 4))),
      std::chrono::month(static_cast<unsigned>(number_at(digits, 4, 2))),
      std::chrono::day(static_cast<unsigned>(number_at(digits, 6, 2))));
  const std::uint64_t hour = digits.size() > 8 ? number_at(digits, 8, 2) : 0;
  const std::uint64_t minute = digits.size() > 8 ? number_at(digits, 10, 2) : 0;
  const std::uint64_t second = digits.size() > 12 ? number_at(digits, 12, 2) : 0;
  if (!day.ok() || int(day.year()) < 1970 || hour > 23 || minute > 59 || second > 59) {
    return fail(Code::usage,
                "invalid time \"" + std::string(text) +
                    "\": expected an existing date from 1970 on, as YYYYMMDD[HHMM[SS]][Z]");
  }
  const std::uint64_t second_of_day = (hour * 60 + minute) * 60 + second;
  if (!is_utc) return local_time(day, second_of_day);
  const auto days = std::chrono::sys_days(day).time_since_epoch().count();
  return static_cast<std::uint64_t>(days) * 24 * 60 * 60 + second_of_day;
}

Result<std::uint64_t> parse_seconds(std::string_view text) {
  const auto seconds = whole_number(text.substr(2), 16);
  if (!seconds) return not_understood(text);
  return *seconds;
}

// Also as ssh-keygen reads it: units in either case, and seconds without one.
Result<std::uint64_t> sum_of_units(std::string_view text) {
  const bool ends_with_digit = !text.empty() && text.back() >= '0' && text.back() <= '9';
  const auto seconds = parse_duration_s(in_lower_case(text) + (ends_with_digit ? "s" : ""));
  if (!seconds || *seconds > max_period_s) return not_understood(text);
  return *seconds;
}

Result<std::uint64_t> parse_time(std::string_view text, std::uint64_t now_s) {
  if (text.starts_with('+') || text.starts_with('-')) {
    QUORATE_TRY(const std::uint64_t period, sum_of_units(text.substr(1)));
    if (text.front() == '+') return now_s + period;
    if (period > now_s) return not_understood(text);
    return now_s - period;
  }
  if (text == "forever") {
    return fail(Code::usage,
                "a certificate must expire: write a time in place of \"forever\", as in -5m:+8h");
  }
  if (text.starts_with("0x")) return parse_seconds(text);
  return parse_date(text);
}

std::string period(std::uint64_t seconds) {
  constexpr std::uint64_t minute = 60;
  constexpr std::uint64_t hour = 60 * minute;
  constexpr std::uint64_t day = 24 * hour;
  if (seconds >= 2 * day) return std::to_string(seconds / day) + " days";
  if (seconds >= hour) {
    return std::to_string(seconds / hour) + " h " + std::to_string(seconds % hour / minute) +
           " min";
  }
  if (seconds >= minute) return std::to_string(seconds / minute) + " min";
  return std::to_string(seconds) + " s";
}

}  // namespace

Result<std::uint64_t> parse_period(std::string_view text) {
  QUORATE_TRY(const std::uint64_t period, sum_of_units(text));
  if (text.find('M') == std::string_view::npos) return period;
  std::string in_minutes(text);
  std::ranges::replace(in_minutes, 'M', 'm');
  return fail(Code::usage, "\"" + std::string(text) + "\" could be minutes or months: write " +
                               in_minutes + " for minutes, and months in days, as in 180d");
}

Result<Validity> parse_validity(std::string_view text, std::uint64_t now_s) {
  Validity validity{};
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos) {
    if (text.starts_with('-')) return not_understood(text);
    QUORATE_TRY(validity.before, parse_time(text, now_s));
    validity.after = now_s - std::min(now_s, backdate_s);
  } else {
    const std::string_view from = text.substr(0, colon);
    if (from != "always") {
      QUORATE_TRY(validity.after, parse_time(from, now_s));
    }
    QUORATE_TRY(validity.before, parse_time(text.substr(colon + 1), now_s));
  }
  if (validity.after >= validity.before || validity.before <= now_s) {
    return fail(Code::usage, "a certificate with the validity \"" + std::string(text) +
                                 "\" would end before it begins, or has ended already: write an "
                                 "end that is in the future and after the start");
  }
  return validity;
}

Result<Validity> parse_certificate_validity(std::string_view text, std::uint64_t now_s) {
  constexpr std::uint64_t max_backdate_s = statement::max_backdating_s;
  static_assert(max_backdate_s == std::uint64_t{5} * 60);
  QUORATE_TRY(const Validity validity, parse_validity(text, now_s));
  if (validity.after >= now_s || now_s - validity.after <= max_backdate_s) return validity;
  return fail(Code::usage,
              "a certificate begins at most 5 minutes before it is asked for: write -5m" +
                  std::string(text.substr(text.find(':'))));
}

Result<std::uint64_t> parse_days(std::string_view text, std::uint64_t max_days) {
  constexpr std::size_t date_digits = 8;
  const std::string input(text);
  const bool is_number =
      !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
  if (is_number && text.size() >= date_digits && text.starts_with("20") &&
      parse_date(input + "Z")) {
    return fail(Code::usage, "\"" + input + "\" could be a date or a number of seconds: write " +
                                 input + "Z, or " + input + "s");
  }
  QUORATE_TRY(const std::uint64_t period, parse_period(text));
  if (!is_number || period > max_days) return period;
  return fail(Code::usage, "\"" + input + "\" has no unit: write " + input + "d for days, " +
                               input + "h for hours, " + input + "s for seconds");
}

Result<std::uint64_t> parse_end(std::string_view text, std::uint64_t max_days,
                                std::uint64_t now_s) {
  constexpr std::size_t size_with_dashes = 10;
  std::string day(text);
  if (day.size() == size_with_dashes && day[4] == '-' && day[7] == '-') {
    std::erase(day, '-');
    day += 'Z';
  }
  std::uint64_t end = 0;
  if (day.ends_with('Z')) {
    QUORATE_TRY(end, parse_date(day));
  } else {
    QUORATE_TRY(const std::uint64_t period,
                parse_days(text.starts_with('+') ? text.substr(1) : text, max_days));
    end = now_s + period;
  }
  if (end > now_s) return end;
  return fail(Code::usage, "\"" + std::string(text) + "\" is in the past");
}

Result<x509::Validity> x509_validity(std::string_view text, std::uint64_t now_s) {
  const std::string_view end = text.substr(text.find(':') + 1);
  std::uint64_t before = 0;
  if (!parse_date(end)) {
    QUORATE_TRY(before, parse_end(end, 36'600, now_s));
  }
  if (end == text && before != 0) return x509::Validity{now_s - backdate_s, before};
  QUORATE_TRY(const Validity validity, parse_certificate_validity(text, now_s));
  return x509::Validity{validity.after, validity.before};
}

std::string relative(std::uint64_t time_s, std::uint64_t now_s) {
  return time_s >= now_s ? "in " + period(time_s - now_s) : period(now_s - time_s) + " ago";
}

}  // namespace quorate::operations
