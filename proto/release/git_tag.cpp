#include "proto/release/git_tag.h"

#include <simdjson.h>

#include "platform/text/split.h"
#include "proto/release/lines.h"

namespace quorate::release {

namespace {

// Of valid UTF-8.
bool has_hidden_character(ByteView text) {
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::uint8_t c = text[i];
    if ((c < 0x20 && c != '\n' && c != '\t') || c == 0x7f || (c == 0xc2 && text[i + 1] < 0xa0))
      return true;
    if (c != 0xe2) continue;
    const int point = 0x2000 | (text[i + 1] & 0x3f) << 6 | (text[i + 2] & 0x3f);
    if ((point >= 0x202a && point <= 0x202e) || (point >= 0x2066 && point <= 0x2069)) return true;
  }
  return false;
}

bool is_tag_name(std::string_view name) {
  for (const std::string_view part : split(name, '/')) {
    if (part.empty() || part.front() == '.') return false;
  }
  // With @ in front, too: packages of a monorepo are tagged @scope/name@1.0.
  return is_word(name, 255, "._+@%=,/-") && name.front() != '-' &&
         name.find("..") == std::string_view::npos;
}

bool is_tagger(std::string_view text) {
  const auto halves = split(text, '>');
  if (halves.size() != 2 || split(halves[0], '<').size() != 2) return false;
  auto when = split(halves[1], ' ');
  return when.size() == 3 && when[0].empty() && decimal(when[1]) &&
         (skip(when[2], "+") || skip(when[2], "-")) && when[2].size() == 4 && decimal(when[2]);
}

}  // namespace

Result<GitTag> parse_tag(std::string_view text) {
  if (text.starts_with("tree ")) {
    return fail(Code::malformed,
                "this is a commit, and only tags are signed by OpenPGP: commits take "
                "gpg.format=ssh and a root of purpose file");
  }
  const std::size_t gap = text.find("\n\n");
  auto head = split(text.substr(0, gap), '\n');
  if (gap == std::string_view::npos || head.size() != 4 || !skip(head[0], "object ") ||
      !skip(head[1], "type ") || !skip(head[2], "tag ") || !skip(head[3], "tagger ") ||
      !text.ends_with('\n')) {
    return fail(Code::malformed, "this is no tag as `git cat-file tag NAME` writes it");
  }
  if (!simdjson::validate_utf8(text) || has_hidden_character(bytes_of(text))) {
    return fail(Code::malformed,
                "a tag is UTF-8 without control characters, carriage returns included, and without "
                "marks that turn the direction of writing");
  }
  if (!is_hex(head[0], 40) && !is_hex(head[0], 64)) return wrong_line(0, "has no object id");
  if (head[1] != "commit") return wrong_line(1, "names no commit: tag NAME^{commit}");
  if (!is_tag_name(head[2]))
    return wrong_line(2, "has no tag's name of letters, digits and ._+@%=,/-");
  if (!is_tagger(head[3])) return wrong_line(3, "is not `tagger WHO <MAIL> SECONDS ZONE`");
  return GitTag{std::string(head[0]), std::string(head[2]), std::string(head[3]),
                std::string(text.substr(gap + 2))};
}

}  // namespace quorate::release
