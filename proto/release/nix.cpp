#include "proto/release/nix.h"

#include <algorithm>
#include <map>
#include <set>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/release/lines.h"
#include "proto/ssh/armour.h"

namespace quorate::nix {

namespace {

constexpr std::string_view store = "/nix/store/";
constexpr std::string_view alphabet = "0123456789abcdfghijklmnpqrsvwxyz";
constexpr std::size_t path_digits = 32;
constexpr std::size_t sha256_digits = 52;

Status check_path(std::string_view path) {
  std::string_view rest = path;
  if (release::skip(rest, store) && rest.find_first_not_of(alphabet) == path_digits) {
    rest.remove_prefix(path_digits);
    const bool has_name = release::skip(rest, "-") && release::is_word(rest, 211, "+._?=-");
    const std::string_view first = rest.substr(0, rest.find('-'));
    if (has_name && first != "." && first != "..") return Done{};
  }
  return fail(Code::malformed, "`" + printable(path.substr(0, path_limit)) +
                                   "` is not a store path, /nix/store/HASH-NAME");
}

// The bytes are a little-endian number, whose highest digit stands first.
std::string to_nix32(const ByteArray<32>& hash) {
  std::string text;
  for (std::size_t digit = sha256_digits; digit-- > 0;) {
    const std::size_t byte = digit * 5 / 8;
    const unsigned both = hash[byte] + (byte + 1 < hash.size() ? hash[byte + 1] * 256U : 0U);
    text += alphabet[both >> (digit * 5 % 8) & 31];
  }
  return text;
}

// In any of the spellings that Nix reads.
Result<ByteArray<32>> parse_nar_hash(std::string_view text) {
  const auto error = fail(Code::malformed, "NarHash is not a SHA-256 hash");
  if (!release::skip(text, "sha256:") && !release::skip(text, "sha256-")) return error;
  if (text.size() == 64) return from_hex_exactly<32>(text);
  ByteArray<32> hash{};
  if (text.size() != sha256_digits) {
    const Bytes bytes = ssh::from_base64(text).value_or(Bytes());
    if (bytes.size() != hash.size()) return error;
    std::copy(bytes.begin(), bytes.end(), hash.begin());
    return hash;
  }
  for (std::size_t bit = 0; bit < 256; ++bit) {
    const std::size_t digit = alphabet.find(text[sha256_digits - 1 - bit / 5]);
    hash[bit / 8] |= static_cast<std::uint8_t>((digit >> bit % 5 & 1) << bit % 8);
  }
  if (to_nix32(hash) != text) return error;
  return hash;
}

}  // namespace

std::string PathInfo::hash_part() const { return path.substr(store.size(), path_digits); }
std::string PathInfo::name() const { return path.substr(store.size() + path_digits + 1); }

Status check_form(const PathInfo& info) {
  QUORATE_CHECK(check_path(info.path));
  if (info.nar_size == 0) return fail(Code::malformed, "NarSize must be a number above 0");
  if (info.references.size() > UINT16_MAX)
    return fail(Code::malformed, "a Nix store path may have at most 65,535 references");
  std::string_view before;
  for (const std::string& reference : info.references) {
    QUORATE_CHECK(check_path(reference));
    if (reference <= before)
      return fail(
          Code::malformed,
          "the Nix store path's references in the request are not sorted, or have duplicates");
    before = reference;
  }
  return Done{};
}

bool is_narrow(const PathInfo& info) {
  const auto has_dot = [](std::string_view path) {
    constexpr std::size_t name_at = store.size() + path_digits + 1;
    return path.size() > name_at && path[name_at] == '.';
  };
  return !has_dot(info.path) && std::ranges::none_of(info.references, has_dot);
}

std::string fingerprint(const PathInfo& info) {
  std::string text = "1;" + info.path + ";sha256:" + to_nix32(info.nar_hash) + ";" +
                     std::to_string(info.nar_size) + ";";
  for (const std::string& reference : info.references) text += reference + ",";
  if (!info.references.empty()) text.pop_back();
  return text;
}

Status check_key_name(std::string_view name) {
  if (!name.empty() && is_printable(name) && name.find_first_of(": ") == std::string_view::npos)
    return Done{};
  return fail(Code::malformed,
              "the name of a Nix key must be non-empty printable ASCII without a space or colon, "
              "like cache.example.org-1");
}

std::string named_text(std::string_view name, ByteView bytes) {
  return std::string(name) + ":" + ssh::to_base64(bytes);
}

Result<Named> parse_named(std::string_view text) {
  const auto halves = split(text, ':');
  if (halves.size() != 2)
    return fail(Code::malformed,
                "malformed Nix key or signature: expected a name, a colon and base64");
  QUORATE_CHECK(check_key_name(halves[0]));
  QUORATE_TRY(Bytes bytes, ssh::from_base64(halves[1]));
  return Named{std::string(halves[0]), std::move(bytes)};
}

Result<NarInfo> parse_narinfo(std::string_view text) {
  if (!text.ends_with('\n')) return fail(Code::malformed, "a .narinfo must end with a line feed");
  NarInfo out;
  std::map<std::string_view, std::string_view> fields;
  // As Nix reads it: a name up to the next colon, any one character, and the last value counts.
  while (!text.empty()) {
    const std::string_view name = text.substr(0, text.find(':'));
    const std::size_t end = text.find('\n', name.size() + 2);
    if (end == std::string_view::npos)
      return fail(Code::malformed, "a .narinfo must have lines like `NarSize: 120`");
    fields[name] = text.substr(0, end).substr(name.size() + 2);
    text.remove_prefix(end + 1);
    if (name != "Sig") continue;
    if (auto signature = parse_named(fields[name])) out.signatures.push_back(*std::move(signature));
  }
  if (!fields.contains("StorePath"))
    return fail(Code::malformed, "this is not a .narinfo: it has no StorePath");
  out.info.path = fields["StorePath"];
  QUORATE_TRY(out.info.nar_hash, parse_nar_hash(fields["NarHash"]));
  out.info.nar_size = release::decimal(fields["NarSize"]).value_or(0);
  std::set<std::string> references;
  for (const std::string_view name : split(fields["References"], ' ')) {
    if (!name.empty()) references.insert(std::string(store).append(name));
  }
  out.info.references.assign(references.begin(), references.end());
  QUORATE_CHECK(check_form(out.info));
  return out;
}

}  // namespace quorate::nix
