// Small functions on strings: tests of characters, splitting, joining, numbers, and "did you mean".

#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/text/utf8.h"

namespace quorate {

// What texts are made of. ASCII, whatever the locale.

inline bool is_digit(char c) { return c >= '0' && c <= '9'; }

// Of a hexadecimal digit in either case; -1 for other characters.
inline int hex_value(char c) {
  if (is_digit(c)) return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  return c >= 'A' && c <= 'F' ? c - 'A' + 10 : -1;
}

enum class Letters { lower_case, any_case };

// Whether it has nothing but such letters, digits and `others`.
inline bool is_made_of(std::string_view text, Letters letters, std::string_view others) {
  return std::all_of(text.begin(), text.end(), [&](char c) {
    return (c >= 'a' && c <= 'z') || is_digit(c) ||
           (letters == Letters::any_case && c >= 'A' && c <= 'Z') ||
           others.find(c) != std::string_view::npos;
  });
}

// Whether `c` stands only between other characters.
inline bool only_separates(char c, std::string_view text) {
  return !text.starts_with(c) && !text.ends_with(c) &&
         std::search_n(text.begin(), text.end(), 2, c) == text.end();
}

// Of ASCII letters, whatever the locale; other characters stay.
inline char lower_case(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; }

inline std::string in_lower_case(std::string_view text) {
  std::string out(text);
  for (char& c : out) c = lower_case(c);
  return out;
}

inline std::string in_upper_case(std::string_view text) {
  std::string out(text);
  for (char& c : out) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return out;
}

// Texts in parts. The views point into the text.

// Up to the first separator, which is taken away with it; all where there is none.
inline std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

// n separators give n + 1 parts.
inline std::vector<std::string_view> split(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  for (;;) {
    const std::size_t end = text.find(separator);
    parts.push_back(text.substr(0, end));
    if (end == std::string_view::npos) return parts;
    text.remove_prefix(end + 1);
  }
}

inline void replace_all(std::string& text, std::string_view from, std::string_view to) {
  for (std::size_t at = text.find(from); at != std::string::npos;
       at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
}

// Lists in messages.

// `alpha, bravo, charlie`
template <typename Texts>
std::string joined(const Texts& texts, std::string_view separator = ", ") {
  std::string out;
  for (const auto& text : texts) out.append(out.empty() ? "" : separator).append(text);
  return out;
}

// The same, and `none` where that would be empty.
template <typename Texts>
std::string joined_or(const Texts& texts, const char* none) {
  const std::string out = joined(texts);
  return out.empty() ? none : out;
}

// `alpha, bravo or charlie`, where `last` is " or ".
template <typename Texts>
std::string enumerated(const Texts& texts, std::string_view last) {
  std::string out;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (i > 0) out += i + 1 == texts.size() ? last : ", ";
    out += texts[i];
  }
  return out;
}

// Nothing unless all of `text` is one number that fits the type. Leading zeros are allowed.
template <typename Number = std::uint64_t>
std::optional<Number> whole_number(std::string_view text, int base = 10) {
  Number number = 0;
  const char* const end = text.data() + text.size();
  const auto [stopped, error] = std::from_chars(text.data(), end, number, base);
  if (error != std::errc() || stopped != end) return std::nullopt;
  return number;
}

// The last guard before a terminal, for messages that may quote a file's name or an argument.

// As utf8::printable(), but line feeds and tabs stay.
inline std::string printable_lines(std::string_view text) {
  std::string out;
  for (std::size_t end = text.find_first_of("\n\t"); end != std::string_view::npos;
       end = text.find_first_of("\n\t")) {
    out += utf8::printable(text.substr(0, end)) + text[end];
    text.remove_prefix(end + 1);
  }
  return out + utf8::printable(text);
}

}  // namespace quorate

namespace quorate::text {

// What somebody may have meant who wrote a word that is not there.

// How many letters must be added, taken out, changed, or changed places with their neighbours, to
// make one word of the other (the optimal string alignment distance).
std::size_t edit_distance(std::string_view a, std::string_view b);

// The one of `known` that is closest to `word`: a few letters that are wrong, missing, too many or
// changed places, or the rest of it was left out. Empty where none is close.
std::string nearest_spelling(std::string_view word, const std::vector<std::string>& known);

}  // namespace quorate::text
