#include "proto/release/git_tag.h"

#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/release/lines.h"

namespace quorate::release {

namespace {

// Of valid UTF-8 that ends in a line feed. Joiners pass: emoji have them, and no policy reads a
// message.
bool has_hidden_character(ByteView text) {
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::uint8_t c = text[i];
    if (c == '\r' && text[i + 1] == '\n') continue;
    if ((c < 0x20 && c != '\n' && c != '\t') || c == 0x7f || (c == 0xc2 && text[i + 1] < 0xa0))
      return true;
    if (c != 0xe2) continue;
    const int point = 0x2000 | (text[i + 1] & 0x3f) << 6 | (text[i + 2] & 0x3f);
    if ((point >= 0x202a && point <= 0x202e) || (point >= 0x2066 && point <= 0x2069)) return true;
  }
  return false;
}

bool is_narrow_tag_name(std::string_view name) {
  for (const std::string_view part : split(name, '/')) {
    if (part.empty() || part.front() == '.') return false;
  }
  // With @ in front, too: packages of a monorepo are tagged @scope/name@1.0.
  return is_word(name, 255, "._+@%=,/-") && name.front() != '-' &&
         name.find("..") == std::string_view::npos;
}

// The rules of git-check-ref-format(1), within what a hand-over carries.
bool is_tag_name(std::string_view name) {
  for (const std::string_view part : split(name, '/')) {
    if (part.empty() || part.front() == '.' || part.ends_with(".lock")) return false;
  }
  constexpr auto nowhere = std::string_view::npos;
  return name.size() <= 1000 && utf8::is_printable(name) && name.front() != '-' &&
         name.back() != '.' && name.find_first_of(" ~^:?*[\\") == nowhere &&
         name.find("..") == nowhere && name.find("@{") == nowhere;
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
    return fail(Code::malformed, "this is not a tag as `git cat-file tag NAME` writes it");
  }
  if (!utf8::is_valid(text) || has_hidden_character(bytes_of(text))) {
    return fail(Code::malformed,
                "a tag must be UTF-8 without control characters or text direction marks");
  }
  if (!is_hex(head[0], 40) && !is_hex(head[0], 64)) return wrong_line(0, "has no object id");
  if (std::ranges::count(split("commit tag tree blob", ' '), head[1]) == 0)
    return wrong_line(1, "has an object type other than commit, tag, tree or blob");
  const bool has_narrow_name = is_narrow_tag_name(head[2]);
  if (!has_narrow_name && !is_tag_name(head[2]))
    return wrong_line(2, "has a name that git refuses, or one with hidden characters");
  if (!is_tagger(head[3])) return wrong_line(3, "is not `tagger WHO <MAIL> SECONDS ZONE`");
  return GitTag{
      std::string(head[0]),
      std::string(head[1]),
      std::string(head[2]),
      std::string(head[3]),
      std::string(text.substr(gap + 2)),
      has_narrow_name && head[1] == "commit" && text.find('\r') == std::string_view::npos};
}

}  // namespace quorate::release
