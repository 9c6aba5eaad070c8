// A text as other programs save it, or as mail, chat and web pages bring it.

#pragma once

#include <algorithm>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "crypto/base/result.h"

namespace quorate::testing {

struct SavedAs {
  std::string how;
  std::string text;
  // What a refusal of it must say; empty where it means the same and must be read.
  std::string cause;
};

// What the text may hold beside line ends.
enum class Blanks {
  separate,  // keys, armour: any kind of blank separates, and other text may stand around
  matter,    // TOML
};

inline std::string each(std::string_view text, std::string_view from, std::string_view to) {
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const bool is_here = text.substr(at).starts_with(from);
    out += is_here ? to : text.substr(at, 1);
    at += is_here ? from.size() : 1;
  }
  return out;
}

// `text` is ASCII.
inline std::string utf16(std::string_view text, std::string_view mark, bool is_little_endian) {
  std::string out(mark);
  for (const char c : text) out += is_little_endian ? std::string{c, '\0'} : std::string{'\0', c};
  return out;
}

// The text ends in a line feed, and has a blank in its first line. Only what differs from the text.
inline std::vector<SavedAs> saved_by_others(const std::string& text, Blanks blanks) {
  const std::string crlf = each(text, "\n", "\r\n");
  const std::string no_break = "\xc2\xa0";
  std::string one_no_break = text;
  one_no_break.replace(one_no_break.find(' '), 1, no_break);
  std::string wrapped = text;  // inside the first text in quotes, where it has one
  wrapped.insert(std::min(wrapped.find('"'), wrapped.size() - 1) + 1, "\n");
  std::vector<SavedAs> all = {
      {"with the line ends of Windows", crlf, ""},
      {"with carriage returns alone", each(text, "\n", "\r"), ""},
      {"with line ends converted twice", each(text, "\n", "\r\r\n"), ""},
      {"with a byte-order mark", "\xef\xbb\xbf" + text, ""},
      {"with a byte-order mark, by Windows", "\xef\xbb\xbf" + crlf, ""},
      {"as UTF-16, little endian", utf16(crlf, "\xff\xfe", true), "UTF-16"},
      {"as UTF-16, big endian", utf16(crlf, "\xfe\xff", false), "UTF-16"},
      {"as UTF-16 without its mark", utf16(text, "", true), "UTF-16"},
      {"without its last line end", text.substr(0, text.size() - 1), ""},
      {"with blank lines behind", text + "\n\n", ""},
      {"with blank lines in front", "\n \n" + text, ""},
      {"with every second line blank", each(text, "\n", "\n\n"), ""},
      {"with blanks at the ends of lines", each(text, "\n", "  \n"), ""},
      {"with tabs at the ends of lines", each(text, "\n", "\t\n"), ""},
  };
  if (blanks == Blanks::separate) {
    all.insert(all.end(), {{"with a no-break space", one_no_break, ""},
                           {"with tabs for blanks", each(text, " ", "\t"), ""},
                           {"indented", "    " + each(text, "\n", "\n    "), ""},
                           {"in a mail", "Hello,\n\nhere it is:\n\n" + text + "\nRegards\n", ""},
                           {"in a mail's answer", "> " + each(text, "\n", "\n> "), ""},
                           {"from a chat, in its fence", "```\n" + text + "```\n", ""}});
  } else {
    all.insert(all.end(),
               {{"with tabs around the equals signs", each(text, " = ", "\t=\t"), ""},
                {"with a no-break space", one_no_break, ""},
                {"with typographic quotes", each(text, "\"", "\xe2\x80\x9c"), "typographic"},
                {"with a line wrapped", wrapped, "broken in two"},
                {"in a mail's answer", "> " + each(text, "\n", "\n> "), "saw '>'"},
                {"from a chat, in its fence", "```toml\n" + text + "```\n", ""}});
  }
  return all;
}

// `read` gives what the text means, or "refused: " and why. What is read means the same; what is
// refused is told why.
inline void expect_same_from_others(
    const std::string& text, Blanks blanks,
    const std::function<std::string(const std::string& text)>& read) {
  const std::string meant = read(text);
  EXPECT_FALSE(meant.starts_with("refused: ")) << meant;
  for (const SavedAs& saved : saved_by_others(text, blanks)) {
    const std::string got = read(saved.text);
    if (saved.cause.empty()) {
      EXPECT_EQ(got, meant) << saved.how;
    } else {
      EXPECT_THAT(got, ::testing::AllOf(::testing::StartsWith("refused: "),
                                        ::testing::HasSubstr(saved.cause)))
          << saved.how;
    }
  }
}

// For `read` above.
template <typename T, typename Words>
std::string meaning(const Result<T>& result, const Words& words) {
  return result ? words(*result) : "refused: " + result.error().message;
}

}  // namespace quorate::testing
