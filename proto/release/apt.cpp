#include "proto/release/apt.h"

#include <algorithm>
#include <chrono>
#include <set>

#include "platform/text/strings.h"
#include "proto/release/lines.h"

namespace quorate::release {

namespace {

// gpgv hashes only the beginning of a very long line, and apt reads all of it.
constexpr std::size_t max_line_length = 4000;

// Of the hashes under this name; 0: it is an ordinary field.
std::size_t hash_digits(std::string_view upper) {
  if (upper == "MD5SUM") return 32;
  if (upper == "SHA1") return 40;
  if (upper == "SHA256") return 64;
  return upper == "SHA512" ? 128 : 0;
}

std::vector<std::string_view> words_in(std::string_view text) {
  std::vector<std::string_view> words;
  while (!(text = without_blanks(text)).empty()) {
    words.push_back(text.substr(0, text.find_first_of(" \t")));
    text.remove_prefix(words.back().size());
  }
  return words;
}

std::optional<std::uint64_t> second_of_day(std::string_view text) {
  const auto parts = split(text, ':');
  if (parts.size() != 3 || parts[0].size() > 2 || parts[1].size() != 2 || parts[2].size() != 2)
    return std::nullopt;
  const std::uint64_t hour = decimal(parts[0]).value_or(24);
  const std::uint64_t minute = decimal(parts[1]).value_or(60);
  const std::uint64_t second = decimal(parts[2]).value_or(60);
  if (hour > 23 || minute > 59 || second > 59) return std::nullopt;
  return (hour * 60 + minute) * 60 + second;
}

Result<std::uint64_t> read_date(const std::string& name, AptRelease& release) {
  namespace chrono = std::chrono;
  const auto error =
      fail(Code::malformed,
           name + " must be a time like `Tue, 22 Dec 2026 12:53:27 UTC`, as `date -Ru` writes it");
  const std::string text = release.field(name).value_or("");
  const auto words = words_in(text);
  if (words.size() != 6 || words[1].size() > 2 || words[3].size() != 4) return error;
  // apt takes no other zone.
  const bool is_usual_zone = words[5] == "UTC" || words[5] == "GMT" || words[5] == "+0000";
  if (!is_usual_zone && words[5] != "-0000" && words[5] != "Z") return error;
  const auto months = split("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec", ' ');
  const auto month = std::find(months.begin(), months.end(), words[2]) - months.begin() + 1;
  const chrono::year_month_day day{
      chrono::year(static_cast<int>(decimal(words[3]).value_or(0))),
      chrono::month(static_cast<unsigned>(month)),
      chrono::day(static_cast<unsigned>(decimal(words[1]).value_or(0)))};
  const auto second = second_of_day(words[4]);
  const auto weekdays = split("Sun, Mon, Tue, Wed, Thu, Fri, Sat,", ' ');
  if (!second || !day.ok() || day.year() < chrono::year(1970) ||
      std::ranges::count(weekdays, words[0]) == 0)
    return error;
  const chrono::sys_days days(day);
  release.is_narrow &= is_usual_zone && words[4].size() == 8 && split(text, ' ').size() == 6 &&
                       words[0] == weekdays[chrono::weekday(days).c_encoding()];
  return static_cast<std::uint64_t>(days.time_since_epoch().count()) * 86'400 + *second;
}

// Takes the lines of a Release in their order. Its errors say what is wrong with the line.
struct AptReader {
  AptRelease out;
  std::set<std::string> seen = {};
  std::size_t digits = 0;  // of the field that is being read
  bool has_strong_hash = false;

  Status take_field(std::string_view line) {
    const std::string name(line.substr(0, line.find(':')));
    if (name.starts_with("-----BEGIN PGP"))
      return fail(Code::malformed,
                  "is from a signed file: give Release itself, not InRelease or Release.gpg");
    // A line that begins with a hyphen would need an escape in InRelease.
    if (name.size() == line.size() || !is_word(name, 64, "._-") || name[0] == '-')
      return fail(Code::malformed, "is not a Release field, like `Suite: stable`");
    const std::string upper = in_upper_case(name);
    if (!seen.insert(upper).second) return fail(Code::malformed, "has " + name + " a second time");
    digits = hash_digits(upper);
    const std::string value(without_blanks(line.substr(name.size() + 1)));
    if (digits != 0 && !value.empty())
      return fail(Code::malformed, "must end with its colon: the hashes go below it");
    out.is_narrow &= is_word(name, 64, "-") && name[0] >= 'A' && name[0] <= 'Z' &&
                     (digits != 0 || line == name + ": " + value);
    if (digits == 0) out.fields.emplace_back(name, value);
    return Done{};
  }

  Status take_continuation(std::string_view line) {
    if (seen.empty())
      return fail(Code::malformed,
                  "begins with a blank, but there is no field above it to continue");
    if (digits == 0) {
      // With its line feed, so that it equals nothing that a policy names.
      out.fields.back().second.append("\n").append(line);
      out.is_narrow = false;
      return Done{};
    }
    const auto words = words_in(line);
    if (words.size() != 3 || !is_hex(in_lower_case(words[0]), digits) || !decimal(words[1]))
      return fail(Code::malformed,
                  "is not `HASH SIZE PATH`, with a hash of the length that its section requires");
    out.is_narrow &= is_hex(words[0], digits) && is_path(words[2], "._+~:@%/-") &&
                     line[line.size() - words[2].size() - 2] != ' ';
    has_strong_hash |= digits >= 64;
    return Done{};
  }
};

Result<AptRelease> read_fields(std::string_view text) {
  QUORATE_TRY(const std::vector<std::string_view> lines, printable_lines(text));
  AptReader reader;
  reader.out.is_narrow = is_narrow_text(text) && text.find(" \n") == std::string_view::npos;
  bool has_ended = false;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string_view line = lines[i];
    if (line.size() > max_line_length)
      return fail(Code::too_large,
                  "line " + std::to_string(i + 1) + " has more than 4,000 characters");
    if (without_blanks(line).empty()) {
      has_ended = true;
      continue;
    }
    if (has_ended) return wrong_line(i, "follows an empty line, where apt stops reading");
    const Status parsed = line[0] == ' ' || line[0] == '\t' ? reader.take_continuation(line)
                                                            : reader.take_field(line);
    if (!parsed) return wrong_line(i, parsed.error().message);
  }
  if (!reader.has_strong_hash)
    return fail(Code::malformed, "a Release must list files under SHA256 or SHA512");
  return std::move(reader.out);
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
  QUORATE_TRY(AptRelease out, read_fields(text));
  // To apt an empty field is one that is not there.
  for (const std::string_view name : {"Suite", "Codename"}) {
    const std::string suite = out.field(name).value_or("");
    if (!suite.empty() && std::ranges::count(out.suites, suite) == 0) out.suites.push_back(suite);
  }
  out.is_narrow &= !out.suites.empty();
  QUORATE_TRY(out.date, read_date("Date", out));
  if (!out.field("Valid-Until").value_or("").empty()) {
    QUORATE_TRY(out.valid_until, read_date("Valid-Until", out));
  }
  return out;
}

std::string without_trailing_blanks(std::string_view text) {
  std::string out;
  for (const std::string_view line : split(text, '\n')) {
    out += line.substr(0, line.find_last_not_of(" \t\r") + 1);
    out += line.ends_with('\r') ? "\r\n" : "\n";
  }
  out.pop_back();
  return out;
}

}  // namespace quorate::release
