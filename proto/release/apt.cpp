#include "proto/release/apt.h"

#include <algorithm>
#include <chrono>
#include <set>

#include "platform/text/lower_case.h"
#include "platform/text/split.h"
#include "proto/release/lines.h"

namespace quorate::release {

namespace {

// gpgv hashes only the beginning of a very long line, and apt reads all of it.
constexpr std::size_t longest_line = 4000;

// Of the hashes under this name; 0: it is an ordinary field.
std::size_t hash_digits(std::string_view upper) {
  if (upper == "MD5SUM") return 32;
  if (upper == "SHA1") return 40;
  if (upper == "SHA256") return 64;
  return upper == "SHA512" ? 128 : 0;
}

bool is_hash_line(std::string_view line, std::size_t digits) {
  std::vector<std::string_view> words = split(line, ' ');
  if (words[words.size() - 2].empty()) return false;
  std::erase(words, "");
  return words.size() == 3 && is_hex(words[0], digits) && decimal(words[1]) &&
         is_path(words[2], "._+~:@%/-");
}

std::optional<std::uint64_t> second_of_day(std::string_view text) {
  if (text.size() != 8 || text[2] != ':' || text[5] != ':') return std::nullopt;
  const std::uint64_t hour = decimal(text.substr(0, 2)).value_or(24);
  const std::uint64_t minute = decimal(text.substr(3, 2)).value_or(60);
  const std::uint64_t second = decimal(text.substr(6, 2)).value_or(60);
  if (hour > 23 || minute > 59 || second > 59) return std::nullopt;
  return (hour * 60 + minute) * 60 + second;
}

Result<std::uint64_t> date_in(const AptRelease& release, const std::string& name) {
  namespace chrono = std::chrono;
  const auto wrong =
      fail(Code::malformed,
           name + " must be a time like `Tue, 22 Dec 2026 12:53:27 UTC`, as `date -Ru` writes it");
  const std::string text = release.field(name).value_or("");
  const auto words = split(text, ' ');
  if (words.size() != 6 || words[1].size() > 2 || words[3].size() != 4) return wrong;
  if (words[5] != "UTC" && words[5] != "GMT" && words[5] != "+0000") return wrong;
  const auto months = split("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec", ' ');
  const auto month = std::find(months.begin(), months.end(), words[2]) - months.begin() + 1;
  const chrono::year_month_day day{
      chrono::year(static_cast<int>(decimal(words[3]).value_or(0))),
      chrono::month(static_cast<unsigned>(month)),
      chrono::day(static_cast<unsigned>(decimal(words[1]).value_or(0)))};
  const auto second = second_of_day(words[4]);
  if (!second || !day.ok() || day.year() < chrono::year(1970)) return wrong;
  const chrono::sys_days days(day);
  if (words[0] !=
      split("Sun, Mon, Tue, Wed, Thu, Fri, Sat,", ' ')[chrono::weekday(days).c_encoding()]) {
    return fail(Code::malformed, name + " has a weekday that is not that day's");
  }
  return static_cast<std::uint64_t>(days.time_since_epoch().count()) * 86'400 + *second;
}

Status read_fields(const std::vector<std::string_view>& lines, AptRelease& out) {
  std::set<std::string> seen;
  std::size_t digits = 0;
  bool has_strong_hash = false;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string_view line = lines[i];
    if (line.size() > longest_line)
      return fail(Code::too_large,
                  "line " + std::to_string(i + 1) + " has more than 4,000 characters");
    if (line.empty() || line.back() == ' ') return wrong_line(i, "is empty, or ends with a blank");
    if (line.front() == ' ') {
      if (digits == 0) return wrong_line(i, "continues a field: write it on one line");
      if (!is_hash_line(line, digits))
        return wrong_line(i, "is not a hash of its section, a size and a path");
      has_strong_hash |= digits >= 64;
      continue;
    }
    const std::string name(line.substr(0, line.find(':')));
    if (name.starts_with("-----BEGIN PGP"))
      return wrong_line(i, "is of a signed file: give Release itself");
    if (!is_word(name, 64, "-") || name[0] < 'A' || name[0] > 'Z')
      return wrong_line(i, "is no field of a Release, like `Suite: stable`");
    const std::string upper = in_upper_case(name);
    if (!seen.insert(upper).second) return wrong_line(i, "has " + name + " a second time");
    digits = hash_digits(upper);
    std::string_view value = line.substr(name.size());
    if (digits != 0) {
      if (value != ":") return wrong_line(i, "must end with its colon: the hashes stand below it");
      continue;
    }
    if (!skip(value, ": ") || value.front() == ' ')
      return wrong_line(i, "must have a colon, one blank and a value");
    out.fields.emplace_back(name, value);
  }
  if (!has_strong_hash)
    return fail(Code::malformed, "a Release lists files under SHA256 or SHA512");
  return Done{};
}

}  // namespace

std::optional<std::string> AptRelease::field(std::string_view name) const {
  for (const auto& [its_name, value] : fields) {
    if (its_name.size() == name.size() && in_upper_case(its_name) == in_upper_case(name))
      return value;
  }
  return std::nullopt;
}

Result<AptRelease> parse_apt(std::string_view text) {
  QUORATE_TRY(const auto lines, ascii_lines(text));
  AptRelease out;
  QUORATE_CHECK(read_fields(lines, out));
  for (const std::string_view name : {"Suite", "Codename"}) {
    const auto suite = out.field(name);
    if (suite && (out.suites.empty() || out.suites.front() != *suite)) out.suites.push_back(*suite);
  }
  if (out.suites.empty()) {
    return fail(Code::malformed,
                "a Release needs Suite or Codename; apt-ftparchive takes -o "
                "APT::FTPArchive::Release::Suite=stable");
  }
  QUORATE_TRY(out.date, date_in(out, "Date"));
  if (out.field("Valid-Until")) {
    QUORATE_TRY(out.valid_until, date_in(out, "Valid-Until"));
  }
  return out;
}

}  // namespace quorate::release
