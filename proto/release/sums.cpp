#include "proto/release/sums.h"

#include "crypto/base/printable.h"
#include "platform/text/split.h"
#include "proto/release/lines.h"

namespace quorate::release {

Status check_listed_name(std::string_view name) {
  const std::string shown = "the name `" + printable(name.substr(0, 255)) + "`";
  for (const std::string_view part : split(name, '/')) {
    if (part.empty() || part == "." || part == "..")
      return fail(Code::malformed, shown + " must be relative, without ./ and ../");
  }
  if (is_path(name, "._+~@/-")) return Done{};
  return fail(Code::malformed, shown +
                                   " must be at most 255 letters, digits and ._+~@/-, and begin "
                                   "with a letter, a digit or _");
}

Result<Sums> parse_sums(std::string_view text) {
  QUORATE_TRY(const auto lines, ascii_lines(text));
  if (lines.size() > most_sums) return fail(Code::too_large, "a list has at most 1,000 files");
  Sums sums;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string_view hash = lines[i].substr(0, 64);
    std::string_view name = lines[i].substr(hash.size());
    if (!is_hex(hash, 64) || !skip(name, "  ")) {
      return wrong_line(
          i,
          "is not a SHA-256 in lower case, two blanks and a name, as `sha256sum --text` writes it");
    }
    QUORATE_CHECK(check_listed_name(name));
    if (!sums.emplace(name, hash).second)
      return wrong_line(i, "names " + std::string(name) + " a second time");
  }
  return sums;
}

std::string sums_text(const Sums& sums) {
  std::string text;
  for (const auto& [name, hash] : sums) text.append(hash).append("  ").append(name).append("\n");
  return text;
}

}  // namespace quorate::release
