#include "node/setup/edit_settings.h"

#include <algorithm>

#include "platform/text/joined.h"
#include "platform/text/saved.h"
#include "platform/text/settings.h"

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
  constexpr int most_lines = 1000;
  std::size_t begin = text.size() - saved::without_mark(text).size();
  for (std::size_t line = 1; line < top.line_of(key); ++line) begin = next_line(text, begin);
  std::size_t end = begin;
  for (int lines = 0; lines < most_lines && end < text.size(); ++lines) {
    end = next_line(text, end);
    const auto alone = settings::Section::parse(text.substr(begin, end - begin), "");
    if (alone && alone->has(key)) return Extent{begin, end};
  }
  return std::nullopt;
}

}  // namespace

std::string toml_list(const std::vector<std::string>& texts) {
  std::vector<std::string> quoted;
  quoted.reserve(texts.size());
  for (const std::string& text : texts) quoted.push_back(settings::in_quotes(text));
  return "[" + joined(quoted) + "]";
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
                file + ": can't tell where `" + std::string(key) + "` belongs; edit it by hand");
  }
  const std::string line_end = text.find("\r\n") == std::string_view::npos ? "\n" : "\r\n";
  std::string changed(text.substr(0, is_there ? extent->begin : extent->end));
  if (!is_there && !changed.ends_with('\n') && !changed.ends_with('\r')) changed += line_end;
  if (value) changed.append(key).append(" = ").append(*value).append(line_end);
  return changed.append(text.substr(extent->end));
}

}  // namespace quorate::setup
