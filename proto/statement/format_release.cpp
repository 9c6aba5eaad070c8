#include "proto/statement/format_release.h"

#include "crypto/base/printable.h"
#include "proto/release/apt.h"
#include "proto/release/git_tag.h"
#include "proto/release/lines.h"
#include "proto/release/rpm.h"
#include "proto/release/sums.h"
#include "proto/statement/release.h"

namespace quorate::statement {

// The names on the left are ours: no text passes for another field of the request.
void describe_text(const Statement& statement,
                   std::vector<std::pair<std::string, std::string>>& out) {
  const std::string_view text = release_text(statement);
  if (statement.kind == Kind::apt) {
    release::AptRelease apt = *release::parse_apt(text);
    for (auto& [name, value] : apt.fields)
      out.emplace_back("field", name.append(": ").append(value));
  } else if (statement.kind == Kind::git) {
    const release::GitTag tag = *release::parse_tag(text);
    for (const std::string_view line : release::split(tag.message, '\n')) {
      if (!line.empty()) out.emplace_back("message", printable(line));
    }
    out.emplace_back("tagger", printable(tag.tagger));
    // Last, so that no long message pushes them off the screen.
    out.emplace_back("tag", tag.name);
    out.emplace_back("commit", tag.object);
  } else if (statement.kind == Kind::sums) {
    for (const std::string_view line : release::split(text, '\n')) {
      if (!line.empty()) out.emplace_back("file", line);
    }
  } else {
    out.emplace_back("package", release::parse_rpm_header(bytes_of(text))->full_name());
  }
}

}  // namespace quorate::statement
