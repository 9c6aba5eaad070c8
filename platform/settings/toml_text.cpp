#include "platform/settings/toml_text.h"

#include <algorithm>
#include <array>

#include "platform/settings/settings.h"
#include "platform/text/saved.h"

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

std::optional<std::size_t> line_of_too_deep_key(std::string_view text) {
  std::size_t dots = 0;  // no value has more than one outside of its quotes
  for (std::size_t i = 0; i < text.size();) {
    const char c = text[i];
    if (c == '\n' || c == '=' || c == ',') dots = 0;
    if (c == '.' && ++dots == most_key_parts)
      return 1 + static_cast<std::size_t>(std::ranges::count(text.substr(0, i), '\n'));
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
