#include "proto/release/sums.h"

#include <map>
#include <set>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/release/lines.h"

namespace quorate::release {

namespace {

// With remembered_name()'s prefix it stays within what a hand-over carries.
constexpr std::size_t max_listed_name_length = 1000;

// A line in its parts, whatever the hash function.
struct SumsLine {
  std::string_view tag;  // SHA256 in `SHA256 (name) = hash`; empty in `hash  name`
  std::string_view hash;
  std::string_view mark;  // between the hash and the name: one blank, two, or ` *`
  std::string_view name;
};

std::optional<SumsLine> split_sums_line(std::string_view line) {
  constexpr std::string_view digits = "0123456789abcdefABCDEF";
  const auto is_hash = [&](std::string_view word) {
    return word.size() >= 32 && word.size() % 8 == 0 &&
           word.find_first_not_of(digits) == std::string_view::npos;
  };
  const std::string_view first = line.substr(0, line.find_first_of(" ("));
  std::string_view rest = line.substr(first.size());
  if (is_hash(first) && rest.starts_with(' ')) {
    const std::size_t width = rest.starts_with("  ") || rest.starts_with(" *") ? 2 : 1;
    return SumsLine{"", first, rest.substr(0, width), rest.substr(width)};
  }
  // Without the blanks it is what `openssl dgst` writes.
  if (!is_word(first, 16, "-/") || !(skip(rest, " (") || skip(rest, "("))) return std::nullopt;
  const std::string_view name = rest.substr(0, rest.rfind(')'));
  rest.remove_prefix(name.size());
  if (!(skip(rest, ") = ") || skip(rest, ")= ")) || !is_hash(rest)) return std::nullopt;
  return SumsLine{first, rest, "", name};
}

std::optional<HashFunction> function_of(const SumsLine& line) {
  if (line.hash.size() == 64 && (line.tag.empty() || line.tag == "SHA256"))
    return HashFunction::sha256;
  if (line.hash.size() == 128 && (line.tag.empty() || line.tag == "SHA512"))
    return HashFunction::sha512;
  return std::nullopt;
}

}  // namespace

Result<std::string> listed_name(std::string_view written) {
  const auto line_error = [&](const std::string& reason) {
    return fail(Code::malformed, "the checksum list's file name `" +
                                     printable(written.substr(0, 255)) + "` " + reason);
  };
  if (!utf8::is_printable(written)) return line_error("must be UTF-8 without hidden characters");
  if (written.find('\\') != std::string_view::npos)
    return line_error("has a backslash, which only Windows takes for a slash");
  std::vector<std::string_view> parts = split(written, '/');
  if (parts.front().empty() || std::ranges::count(parts, "..") > 0)
    return line_error("must be relative, without ../: make the list in the folder of its files");
  if (parts.back().empty() || parts.back() == ".") return line_error("is that of a folder");
  std::erase_if(parts, [](std::string_view part) { return part.empty() || part == "."; });
  for (const std::string_view part : parts) {
    const std::string plain = utf8::with_plain_blanks(part);
    if (plain.starts_with(' ') || plain.ends_with(' '))
      return line_error("has a blank at its beginning or end");
  }
  std::string name = joined(parts, "/");
  if (name == "-") return line_error("stands for standard input: give sha256sum the file's name");
  if (name.starts_with('*')) return line_error("begins with `*`, the mark of binary mode");
  if (name.size() > max_listed_name_length) return line_error("has more than 1,000 bytes");
  return name;
}

Result<Sums> parse_sums(std::string_view text) {
  QUORATE_TRY(const std::vector<std::string_view> lines, printable_lines(text));
  Sums out{{}, is_narrow_text(text)};
  std::map<std::string, std::string> hashes;
  std::set<std::size_t> widths;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string_view written = lines[i];
    if (written.empty()) continue;
    if (written.starts_with('#'))
      return wrong_line(i, "is a comment, which no policy could check: take it out");
    if (written.starts_with('\\'))
      return wrong_line(i, "has a name with a backslash or a line feed: rename the file");
    const std::optional<SumsLine> line = split_sums_line(written);
    const auto function = line ? function_of(*line) : std::nullopt;
    if (!function)
      return wrong_line(i, "is not a hash and a name as `sha256sum` or `sha512sum` write them");
    // After a line with one blank, sha256sum takes a second blank or a star for a part of the name.
    if (line->tag.empty()) widths.insert(line->mark.size());
    if (widths.size() > 1)
      return wrong_line(i, "has a different number of blanks than the lines above");
    QUORATE_TRY(std::string name, listed_name(line->name));
    const std::string hash = in_lower_case(line->hash);
    const auto [known, is_new] = hashes.emplace(remembered_name(name, *function), hash);
    if (known->second != hash)
      return wrong_line(i, "names " + printable(name) + " a second time, with another hash");
    out.is_narrow &= is_new && is_hex(line->hash, 64) && line->mark == "  " && name == line->name &&
                     is_path(name, "._+~@/-");
    if (is_new) out.files.push_back({std::move(name), *function, hash});
    if (out.files.size() > max_sums)
      return fail(Code::too_large, "a checksum list may have at most 1,000 files; split it");
  }
  if (out.files.empty()) return fail(Code::malformed, "the checksum list names no file");
  return out;
}

std::string sums_text(const std::vector<ListedFile>& files) {
  std::string text;
  for (const ListedFile& file : files) text += file.hash + "  " + file.name + "\n";
  return text;
}

bool looks_like_sums(std::string_view text) {
  const std::string beginning = text::narrowed(text.substr(0, 8192));
  for (std::string_view line : split(text::without_bom(beginning), '\n')) {
    line = without_blanks(line);
    if (line.empty() || line.starts_with('#')) continue;
    skip(line, "\\");
    return split_sums_line(line).has_value();
  }
  return false;
}

std::string remembered_name(const std::string& name, HashFunction function) {
  // No listed name begins with a slash.
  return function == HashFunction::sha256 ? name : "/SHA512/" + name;
}

}  // namespace quorate::release
