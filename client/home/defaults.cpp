#include "client/home/defaults.h"

#include <algorithm>
#include <array>
#include <variant>

#include "client/home/files.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/encoding/layout.h"
#include "proto/wire/cards.h"

namespace quorate::home {
namespace {

constexpr std::size_t defaults_limit = std::size_t{256} * 1024;
constexpr std::size_t longest_default = 4096;

using DefaultText = std::string Defaults::*;
using DefaultPath = std::optional<Path> Defaults::*;
using DefaultList = std::vector<std::string> Defaults::*;

struct DefaultRow {
  std::string_view key;
  std::variant<DefaultText, DefaultPath, DefaultList> member;
  std::string_view what;
  std::string_view purpose = {};  // of the root that it names
};

// clang-format off
constexpr std::array<DefaultRow, 15> default_rows = {{
  {"name", &Defaults::name, "your name at the nodes"},
  {"key", &Defaults::key, "the SSH key that signs your requests"},
  {"admin_key", &Defaults::admin_key, "the SSH key that signs what only an administrator may ask"},
  {"approver_key", &Defaults::approver_key, "the SSH key that signs your approvals"},
  {"ssh_user_root", &Defaults::ssh_user_root, "the root for SSH user certificates", "ssh-user-ca"},
  {"ssh_host_root", &Defaults::ssh_host_root, "the root for SSH host certificates", "ssh-host-ca"},
  {"x509_root", &Defaults::x509_root, "the root for X.509 certificates", "x509-ca"},
  {"sign_root", &Defaults::sign_root, "the root for `quorate sign`", "file"},
  {"revocation_root", &Defaults::revocation_root, "the root for revocation lists", "revocation"},
  {"principals", &Defaults::principals, "the principals of SSH user certificates"},
  {"host_principals", &Defaults::host_principals, "the principals of SSH host certificates"},
  {"ssh_user_validity", &Defaults::ssh_user_validity, "how long SSH user certificates last, as in +8h"},
  {"ssh_host_validity", &Defaults::ssh_host_validity, "how long SSH host certificates last, as in +30d"},
  {"x509_validity", &Defaults::x509_validity, "how long X.509 certificates last, as in +30d"},
  {"namespace", &Defaults::name_space, "the namespace of file signatures"},
}};
// clang-format on

const DefaultRow* find_default(std::string_view key) {
  const auto* const found = std::ranges::find(default_rows, key, &DefaultRow::key);
  return found == default_rows.end() ? nullptr : found;
}

// What was expected instead; empty if the value will do.
std::string_view rule_broken_by(const DefaultRow& row, std::string_view value) {
  if (row.key == "name" && !wire::is_person_name(value)) return wire::person_name_rule;
  if (!row.purpose.empty() && !encoding::is_name(value))
    return "a name: 1 to 63 of a-z, 0-9 and -, not beginning with -";
  if (value.empty() || value.size() > longest_default || !utf8::is_printable(value))
    return "1 to 4096 printable characters";
  if (std::holds_alternative<DefaultList>(row.member) && value.find_first_of(", ") != value.npos)
    return "names without commas or blanks";
  return {};
}

Status read_default(settings::Section& file, const DefaultRow& row, Defaults& out) {
  std::vector<std::string> values;
  const auto* const list = std::get_if<DefaultList>(&row.member);
  if (list != nullptr) {
    QUORATE_TRY(values, file.texts(row.key));
  } else {
    QUORATE_TRY(const std::optional<std::string> value, file.text_if_present(row.key));
    if (value) values.push_back(*value);
  }
  for (const std::string& value : values) {
    const std::string_view rule = rule_broken_by(row, value);
    if (!rule.empty()) return file.expected(row.key, rule);
  }
  if (values.empty()) return Done{};
  if (list != nullptr) out.** list = values;
  if (const auto* text = std::get_if<DefaultText>(&row.member)) out.** text = values.front();
  if (const auto* path = std::get_if<DefaultPath>(&row.member)) out.** path = values.front();
  return Done{};
}

std::string unset_line(std::string_view key) { return "#" + std::string(key) + " ="; }

std::string explained_defaults() {
  std::string out =
      "# What quorate takes where the command line says nothing. Edit this file, or run\n"
      "# `quorate defaults KEY=VALUE`. A relative path is one in this folder.\n";
  for (const DefaultRow& row : default_rows)
    out += "\n# " + std::string(row.what) + "\n" + unset_line(row.key) + "\n";
  return out;
}

Result<std::string> line_for(const DefaultRow& row, const std::string& value) {
  if (value.empty()) return unset_line(row.key);
  const bool is_list = std::holds_alternative<DefaultList>(row.member);
  std::vector<std::string> quoted;
  for (const std::string_view item :
       is_list ? split(value, ',') : std::vector<std::string_view>{value}) {
    if (const std::string_view rule = rule_broken_by(row, item); !rule.empty())
      return fail(Code::usage, std::string(row.key) + " takes " + std::string(rule));
    quoted.push_back(settings::in_quotes(item));
  }
  return std::string(row.key) + " = " + (is_list ? "[" + joined(quoted) + "]" : quoted.front());
}

Result<std::string> with_change(const std::string& text, const DefaultChange& change) {
  const DefaultRow* const row = find_default(change.key);
  if (row == nullptr) {
    settings::NameList keys;
    for (const DefaultRow& default_row : default_rows) keys.push_back(default_row.key);
    return fail(Code::usage, "there is no default called " + utf8::printable(change.key) +
                                 settings::did_you_mean(change.key, keys));
  }
  QUORATE_TRY(const std::string line, line_for(*row, change.value));
  QUORATE_TRY(const settings::Section file, settings::Section::parse(text, "defaults.toml"));
  const std::vector<std::string_view> lines = split(text, '\n');
  const auto replacing = [&](std::size_t first, std::size_t last) {
    std::string out;
    for (std::size_t i = 0; i < lines.size(); ++i) {
      if (i == first) out += line + "\n";
      if (i < first || i > last) out.append(lines[i]).append(i + 1 < lines.size() ? "\n" : "");
    }
    return out;
  };
  if (!file.has(row->key)) {
    if (change.value.empty()) return text;
    for (std::size_t i = 0; i < lines.size(); ++i) {
      if (lines[i].starts_with(unset_line(row->key))) return replacing(i, i);
    }
    return text + (text.ends_with('\n') ? "" : "\n") + line + "\n";
  }
  // A list may go on for several lines.
  const std::size_t first = file.line_of(row->key) - 1;
  for (std::size_t last = first; last < lines.size(); ++last) {
    std::string out = replacing(first, last);
    if (settings::Section::parse(out, "defaults.toml")) return out;
  }
  return fail(Code::configuration,
              "can't change " + change.key + " in defaults.toml: edit the file");
}

Result<std::string> defaults_text(const Home& home) {
  if (!is_there(home.defaults())) return std::string();
  return read_file(home.defaults(), defaults_limit);
}

}  // namespace

std::string_view root_key(std::string_view purpose) {
  const auto* const found = std::ranges::find(default_rows, purpose, &DefaultRow::purpose);
  return purpose.empty() || found == default_rows.end() ? std::string_view() : found->key;
}

std::vector<DefaultKey> default_keys() {
  std::vector<DefaultKey> out;
  out.reserve(default_rows.size());
  for (const DefaultRow& row : default_rows) out.push_back({row.key, row.what});
  return out;
}

std::string value_of(const Defaults& defaults, std::string_view key) {
  const DefaultRow* const row = find_default(key);
  if (row == nullptr) return {};
  if (const auto* text = std::get_if<DefaultText>(&row->member)) return defaults.**text;
  if (const auto* list = std::get_if<DefaultList>(&row->member))
    return joined(defaults.**list, ",");
  return (defaults.*std::get<DefaultPath>(row->member)).value_or(Path()).string();
}

Result<Defaults> parse_defaults(std::string_view text, std::string_view file) {
  QUORATE_TRY(settings::Section top, settings::Section::parse(text, std::string(file)));
  Defaults out;
  for (const DefaultRow& row : default_rows) QUORATE_CHECK(read_default(top, row, out));
  QUORATE_CHECK(top.finish());
  return out;
}

Result<Defaults> load_defaults(const Home& home) {
  QUORATE_TRY(const std::string text, defaults_text(home));
  if (text.empty()) return Defaults{};
  QUORATE_TRY(Defaults out, parse_defaults(text, home.defaults().string()));
  const std::optional<std::string> user = Environment::of_process().home;
  for (std::optional<Path>* const key : {&out.key, &out.admin_key, &out.approver_key}) {
    if (!*key) continue;
    const std::string written = (*key)->string();
    *key = user && written.starts_with("~/") ? Path(*user) / written.substr(2)
                                             : home.folder() / written;
  }
  return out;
}

Result<std::string> with_changes(std::string text, std::span<const DefaultChange> changes) {
  if (text.empty()) text = explained_defaults();
  for (const DefaultChange& change : changes) {
    QUORATE_TRY(text, with_change(text, change));
  }
  return text;
}

Status change_defaults(const Home& home, std::span<const DefaultChange> changes) {
  QUORATE_TRY(const std::string before, defaults_text(home));
  QUORATE_TRY(const std::string after, with_changes(before, changes));
  QUORATE_CHECK(parse_defaults(after, home.defaults().string()));
  if (after == before) return Done{};
  return write_file(home.defaults(), after, 0644, Existing::replace);
}

}  // namespace quorate::home
