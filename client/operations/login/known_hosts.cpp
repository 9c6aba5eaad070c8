#include "client/operations/login/known_hosts.h"

#include <fcntl.h>

#include <set>

#include "client/home/files.h"
#include "client/home/quorum_link.h"
#include "client/operations/join/join.h"
#include "crypto/base/printable.h"
#include "platform/os/desktop.h"
#include "platform/os/durable.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/ssh/key_text.h"

namespace quorate::operations {
namespace {

constexpr std::size_t max_known_hosts_size = std::size_t{64} << 20;

// "@cert-authority HOSTS TYPE KEY", without the comment. None for any other line.
std::optional<std::string> authority_in(std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  std::vector<std::string> fields;
  for (const std::string_view field : split(line, ' ')) {
    if (!field.empty() && fields.size() < 4) fields.emplace_back(field);
  }
  if (fields.size() < 4 || fields[0] != "@cert-authority") return std::nullopt;
  std::string authority = joined(fields, " ");
  if (!is_printable(authority) || !ssh::read_key(fields[2] + " " + fields[3])) return std::nullopt;
  return authority;
}

}  // namespace

CommandResult<std::vector<std::string>> read_host_authorities(const std::optional<Path>& file) {
  if (!file) return std::vector<std::string>{};
  if (home::is_link(file->native())) {
    QUORATE_TRY(const home::QuorumLink link, home::parse_link(file->native()));
    std::vector<std::string> lines;
    for (const ssh::PublicKey& key : link.host_authorities)
      lines.push_back("@cert-authority *." + link.domain + " " + key.line(""));
    return lines;
  }
  QUORATE_TRY(const std::string content, home::read_file(*file, ssh::key_text_limit));
  const std::string text = text::tidied(text::narrowed(content)).value_or("");
  const std::string advice = "use the known_hosts from your administrator's public folder";
  std::vector<std::string> authorities;
  std::size_t number = 0;
  for (const std::string_view line : split(text, '\n')) {
    ++number;
    const std::size_t first = line.find_first_not_of(' ');
    if (first == std::string_view::npos || line[first] == '#') continue;
    std::optional<std::string> authority = authority_in(line);
    if (!authority) {
      return usage(file->string() + ":" + std::to_string(number) +
                       ": expected `@cert-authority HOSTS TYPE KEY`",
                   advice);
    }
    authorities.push_back(*std::move(authority));
  }
  if (authorities.empty()) return usage(file->string() + " has no @cert-authority line", advice);
  return authorities;
}

CommandResult<SshFileAddition> plan_known_hosts(const std::vector<std::string>& authorities,
                                                const Path& key) {
  SshFileAddition change{key, ""};
  if (!os::is_wsl() || key.parent_path().filename() != ".ssh") {
    QUORATE_TRY(change.file, usual_ssh_key());
  }
  change.file.replace_filename("known_hosts");
  std::string before;
  if (home::is_there(change.file)) {
    QUORATE_TRY(before, read_path(change.file, max_known_hosts_size, Pipes::refused));
  }
  std::set<std::string> present;
  for (const std::string_view line : split(before, '\n')) {
    if (auto authority = authority_in(line)) present.insert(*std::move(authority));
  }
  for (const std::string& authority : authorities) {
    if (present.insert(authority).second) change.text += authority + " quorate\n";
  }
  if (!change.text.empty() && !before.empty() && !before.ends_with('\n'))
    change.text.insert(0, "\n");
  return change;
}

CommandResult<Done> append_to_ssh_file(const SshFileAddition& change, const Observer& observer) {
  if (change.text.empty()) return Done{};
  QUORATE_CHECK(home::make_folder(change.file.parent_path()));
  const OpenFile file(::open(change.file.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600));
  if (file.number() < 0 || !write_all(file.number(), bytes_of(change.text)) || !sync_file(file))
    return cannot("write", change.file);
  QUORATE_CHECK(sync_folder(change.file.parent_path()));
  for (const std::string_view line : split(change.text, '\n')) {
    if (!line.empty()) observer.note("added to " + display(change.file) + ": " + std::string(line));
  }
  return Done{};
}

CommandResult<Done> add_known_hosts(const std::vector<std::string>& authorities, const Path& key,
                                    const Observer& observer) {
  if (authorities.empty()) return Done{};
  QUORATE_TRY(const SshFileAddition change, plan_known_hosts(authorities, key));
  return append_to_ssh_file(change, observer);
}

}  // namespace quorate::operations
