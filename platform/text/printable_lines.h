// The last guard before a terminal, for messages that may quote a file's name or an argument.

#pragma once

#include <string>
#include <string_view>

#include "platform/text/utf8.h"

namespace quorate {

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
