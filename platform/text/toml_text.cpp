#include "platform/text/toml_text.h"

#include <algorithm>
#include <array>

#include "platform/text/saved.h"
#include "platform/text/settings.h"

namespace quorate::settings {
namespace {

// What the parser says, or stumbled over, and what to do about it.
struct Remedy {
  std::string_view problem;
  std::string_view words;
};
constexpr std::string_view quotes_remedy = "these quotes are typographic: write \" or '";
constexpr std::string_view backslash_remedy =
    "in \"…\" a backslash begins an escape sequence: write '…' around a text with backslashes";
constexpr std::array remedies = {
    Remedy{"escape sequence", backslash_remedy},
    Remedy{"expected hex digit", backslash_remedy},  // "\users"
    Remedy{"“", quotes_remedy},
    Remedy{"”", quotes_remedy},
    Remedy{"„", quotes_remedy},
    Remedy{"‘", quotes_remedy},
    Remedy{"’", quotes_remedy},
    Remedy{"«", quotes_remedy},
    Remedy{"»", quotes_remedy},
    Remedy{"expected space or tab", "it only looks like a space, as in text copied from web pages"},
    Remedy{"control characters other than TAB",
           "a string must end on its own line: its last quote is missing, or the line was broken "
           "in two"},
    Remedy{"utf-8", "the file has another encoding: save it as UTF-8"},
};

bool begins_character(char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; }

std::string_view text_from(std::string_view text, Place place) {
  for (; place.line > 1; --place.line) {
    const std::size_t end = text.find('\n');
    if (end == std::string_view::npos) return {};
    text.remove_prefix(end + 1);
  }
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (begins_character(text[i]) && --place.column == 0) return text.substr(i);
  }
  return {};
}

// Of the string that `text` begins with. One that is not closed ends where the parser gives up.
std::size_t size_of_string(std::string_view text) {
  const char quote = text.front();
  const std::string three(3, quote);
  const bool has_lines = text.starts_with(three);
  for (std::size_t i = has_lines ? 3 : 1; i < text.size(); ++i) {
    if (quote == '"' && text[i] == '\\') {
      ++i;
    } else if (!has_lines && text[i] == '\n') {
      return i;
    } else if (!has_lines && text[i] == quote) {
      return i + 1;
    } else if (has_lines && text.substr(i).starts_with(three)) {
      // Its content may end with quotes too.
      return std::min(text.find_first_not_of(quote, i), text.size());
    }
  }
  return text.size();
}

// No less than what the parser would build, counted from what stands outside of strings and comments.
class Extent {
 public:
  // Says which limit this character goes beyond.
  std::optional<std::string> add(char c) {
    const bool opens = c == '[' || c == '{';
    if (c == '\n' || c == '=' || c == ',') dots_ = 0;
    if (c == '\n' || c == '=') is_behind_key_ = c == '=';
    if ((c == ']' || c == '}') && levels_ > 0) --levels_;
    if (c == '.' && ++dots_ == most_key_parts) {
      return "a key or a section's name has at most " + std::to_string(most_key_parts) +
             " parts between dots; a text with dots needs quotes";
    }
    // The parser searches a list of all these tables whenever it meets one of them again.
    const bool begins_header = opens && levels_ == 0 && !is_behind_key_;
    if ((c == '.' || begins_header) && ++sections_ > most_sections) {
      return "a file has at most " + std::to_string(most_sections) +
             " sections, and each dot in a name counts as one";
    }
    if (opens && ++levels_ > most_toml_levels) {
      return "lists and tables are nested at most " + std::to_string(most_toml_levels) +
             " levels deep";
    }
    if ((opens || c == '=' || c == ',') && ++values_ > most_values)
      return "a file has at most " + std::to_string(most_values) + " values";
    return std::nullopt;
  }

 private:
  std::size_t dots_ = 0;  // of one key: no value has more than one outside of its quotes
  std::size_t levels_ = 0;
  std::size_t sections_ = 0;
  std::size_t values_ = 0;
  bool is_behind_key_ = false;
};

}  // namespace

std::string in_quotes(std::string_view text) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out = "\"";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x20 || byte == 0x7f) {
      out.append("\\u00").append({digits[byte >> 4], digits[byte & 0x0f]});
    } else {
      if (c == '"' || c == '\\') out += '\\';
      out += c;
    }
  }
  return out + '"';
}

Result<std::string> toml_text(std::string_view text) {
  QUORATE_CHECK(saved::check_encoding(text));
  std::string all(saved::without_mark(text));
  if (all.find('\n') == std::string::npos) {
    std::replace(all.begin(), all.end(), '\r', '\n');
    return all;
  }
  std::string out;
  out.reserve(all.size());
  std::size_t line = 1;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i] == '\r') {
      const std::size_t next = all.find_first_not_of('\r', i);
      if (next == std::string::npos || all[next] != '\n') {
        return fail(Code::malformed,
                    "line " + std::to_string(line) +
                        " has a carriage return in it, which some programs show as a line's end "
                        "and others don't: take it out, or make it a line end like the others");
      }
      i = next;
    }
    if (all[i] == '\n') ++line;
    out += all[i];
  }
  return out;
}

std::optional<Excess> first_excess(std::string_view text) {
  Extent extent;
  for (std::size_t i = 0; i < text.size();) {
    const char c = text[i];
    if (std::optional<std::string> what = extent.add(c)) {
      const auto before = static_cast<std::size_t>(std::ranges::count(text.substr(0, i), '\n'));
      return Excess{before + 1, *std::move(what)};
    }
    if (c == '"' || c == '\'') {
      i += size_of_string(text.substr(i));
    } else {
      i = c == '#' ? text.find('\n', i) : i + 1;
    }
  }
  return std::nullopt;
}

std::string with_remedy(std::string_view description, std::string_view text, Place place) {
  const std::string_view here = text_from(text, place);
  const auto* const found = std::find_if(remedies.begin(), remedies.end(), [&](const Remedy& one) {
    return description.find(one.problem) != std::string_view::npos || here.starts_with(one.problem);
  });
  std::string out(description);
  if (found != remedies.end()) out.append("; ").append(found->words);
  return out;
}

}  // namespace quorate::settings
