#include "platform/text/display.h"

#include "platform/text/strings.h"
#include "platform/text/utf8.h"

namespace quorate {

std::string display(const std::filesystem::path& path) { return utf8::printable(path.native()); }

std::string shell_argument(const std::string& text) {
  if (!text.empty() && is_made_of(text, Letters::any_case, "-_./@:+=,%")) return text;
  const bool needs_escapes = !utf8::is_printable(text);
  std::string inner;
  for (const char c : text) {
    if (c == '\'') {
      // Not \', which would end the word in a shell that lacks $'...'.
      inner += needs_escapes ? "\\047" : "'\\''";
    } else {
      inner.append(needs_escapes && c == '\\' ? 2 : 1, c);
    }
  }
  return needs_escapes ? "$'" + utf8::printable(inner) + "'" : "'" + inner + "'";
}

}  // namespace quorate
