#include "node/setup/drop_ins.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/encoding/layout.h"

namespace quorate::setup {

namespace {

// Where the line after the one at `at` begins, with any system's line ends.
std::size_t next_line(std::string_view text, std::size_t at) {
  const std::size_t end = text.find_first_of("\r\n", at);
  if (end == std::string_view::npos) return text.size();
  return end + (text.substr(end, 2) == "\r\n" ? 2 : 1);
}

struct Extent {
  std::size_t begin;
  std::size_t end;
};

// The lines of a key. A list may take several, so the parser says where it ends.
std::optional<Extent> extent_of(std::string_view text, const settings::Section& top,
                                std::string_view key) {
  constexpr int max_lines = 1000;
  std::size_t begin = text.size() - text::without_bom(text).size();
  for (std::size_t line = 1; line < top.line_of(key); ++line) begin = next_line(text, begin);
  std::size_t end = begin;
  for (int lines = 0; lines < max_lines && end < text.size(); ++lines) {
    end = next_line(text, end);
    const auto alone = settings::Section::parse(text.substr(begin, end - begin), "");
    if (alone && alone->has(key)) return Extent{begin, end};
  }
  return std::nullopt;
}

}  // namespace

Result<std::string> certificates_in(std::string_view pem, const std::string& file) {
  constexpr std::string_view first = "-----BEGIN CERTIFICATE-----";
  constexpr std::string_view last = "-----END CERTIFICATE-----";
  constexpr std::string_view base64 =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/= \t\r\n";
  std::string certificates;
  for (std::size_t at = pem.find(first); at != std::string_view::npos; at = pem.find(first)) {
    pem.remove_prefix(at + first.size());
    const std::string_view body = pem.substr(0, pem.find_first_not_of(base64));
    if (!pem.substr(body.size()).starts_with(last)) continue;
    certificates.append(first).append(body).append(last) += '\n';
  }
  std::erase(certificates, '\r');
  if (certificates.empty())
    return fail(Code::usage,
                file + " has no certificate; expected PEM, with " + std::string(first));
  return certificates;
}

Result<std::string> successor_path(const std::string& root) {
  if (!encoding::is_name(root))
    return fail(Code::usage, "`" + printable(root) +
                                 "` is not the name of a root: a name has up to 63 lower-case "
                                 "letters, digits and hyphens");
  return "policy.d/replace-" + root + ".toml";
}

Result<std::string> with_top_key(std::string_view text, const std::string& file,
                                 std::string_view key, const std::optional<std::string>& value) {
  QUORATE_TRY(const settings::Section top, settings::Section::parse(text, file));
  const bool is_there = top.has(key);
  if (!is_there && !value) return std::string(text);
  const std::string_view neighbour = top.has("listen") ? "listen" : "version";
  const std::optional<Extent> extent = extent_of(text, top, is_there ? key : neighbour);
  if (!extent) {
    return fail(Code::configuration,
                file + ": can't tell where `" + std::string(key) +
                    "` belongs in this file's layout; set or remove that top-level key by hand");
  }
  const std::string line_end = text.find("\r\n") == std::string_view::npos ? "\n" : "\r\n";
  std::string changed(text.substr(0, is_there ? extent->begin : extent->end));
  if (!is_there && !changed.ends_with('\n') && !changed.ends_with('\r')) changed += line_end;
  if (value) changed.append(key).append(" = ").append(*value).append(line_end);
  return changed.append(text.substr(extent->end));
}

}  // namespace quorate::setup
