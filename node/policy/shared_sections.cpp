#include "node/policy/shared_sections.h"

#include <algorithm>

#include "node/policy/load.h"
#include "platform/text/strings.h"
#include "proto/policy/sections.h"

namespace quorate::policy {
namespace {

constexpr const char* shared_file = "shared policy";
constexpr std::size_t max_shared_sections = 1000;
// Each section is parsed behind as many empty lines as stand before it.
constexpr std::size_t max_section_line = 20'000;

// Messages have the line numbers of the whole policy.
Result<Section> parse_section(const SectionText& section) {
  QUORATE_TRY(Section top, Section::parse(std::string(section.line - 1, '\n').append(section.text),
                                          shared_file));
  if (top.has("person"))
    return top.expected("person", "none: each person has an entry of their own");
  if (section.type.empty()) {
    QUORATE_CHECK(top.integer_or("version", 1, 1, 1));
    QUORATE_CHECK(top.finish());
    return top;
  }
  QUORATE_TRY(std::vector<Section> inner, top.sections(section.type, 1));
  QUORATE_CHECK(top.finish());
  return std::move(inner.at(0));
}

Status check_not_local(std::string_view type, Section& section, const Contents& contents) {
  const std::string name = section.text(type == "successor" ? "root" : "name").value_or("");
  const auto found = contents.section_locations.find(std::string(type) + " " + name);
  if (found == contents.section_locations.end() || found->second.file == shared_file) return Done{};
  return fail(Code::configuration,
              found->second.text() + " keeps its own " + found->first +
                  "; remove that local section for the shared policy to apply");
}

// Local files must declare the groups that they use. Without claims, that hides nothing.
bool is_declared_locally(std::string_view type, Section& section, const Contents& contents) {
  return type == "group" && !section.has("oidc") && !check_not_local(type, section, contents) &&
         contents.group(section.text("name").value())->claims.empty();
}

Status add_section(const SectionText& text, Contents& contents) {
  QUORATE_TRY(Section section, parse_section(text));
  if (text.type.empty() || is_declared_locally(text.type, section, contents)) return Done{};
  QUORATE_CHECK(check_not_local(text.type, section, contents));
  if (section.has("members"))
    return section.expected("members", "none: each person's entry names their groups");
  for (const char* key : {"keys_file", "ca_file"}) {
    if (section.has(key)) return section.expected(key, "none: a shared policy names no local file");
  }
  if (text.type == "issuer") return read_issuer(section, shared_file, contents);
  if (text.type == "group") return read_group(section, shared_file, contents);
  if (text.type == "successor") return read_successor(section, shared_file, contents);
  QUORATE_CHECK(read_profile(section, shared_file, contents));
  // It may contradict a local successor.
  Status settled = settle_successors(contents);
  if (!settled) contents.profiles.pop_back();
  return settled;
}

// Otherwise the removal of a section would seem to be in force here.
Status check_no_former_section_is_local(const changes::Head& head, const Contents& contents) {
  std::set<std::string_view> seen;
  for (const changes::Attribute& policy : head.ever) {
    for (const SectionText& text : split_sections(policy.value)) {
      if (!seen.insert(text.text).second) continue;
      Result<Section> section = parse_section({text.type, 1, text.text});
      if (section && !is_declared_locally(text.type, *section, contents))
        QUORATE_CHECK(check_not_local(text.type, *section, contents));
    }
  }
  return Done{};
}

}  // namespace

std::vector<std::string> add_shared_sections(const changes::Head& head, Contents& contents) {
  std::vector<std::string> problems;
  const auto holds = [&](const Status& status) {
    if (!status) problems.push_back(status.error().message);
    return status.has_value();
  };
  std::vector<SectionText> sections = agreed_sections(head);
  if (sections.size() > 1 + max_shared_sections ||
      (!sections.empty() && sections.back().line > max_section_line)) {
    problems.emplace_back(
        "a shared policy may have at most 1,000 sections, which must begin in its first 20,000 "
        "lines");
    sections.clear();
  }
  const auto add_all = [&](std::string_view type) {
    for (const SectionText& section : sections) {
      if (section.type == type) holds(add_section(section, contents));
    }
  };
  for (const char* type : {"", "person", "issuer", "group"}) add_all(type);
  for (const char* name : {changes::operators_group, changes::timers_group}) {
    if (contents.group_indexes.emplace(name, contents.groups.size()).second)
      contents.groups.push_back({name, {}, {}, {}});
  }
  add_all("profile");

  // Successors form chains, so they stand or fall together.
  const std::vector<wire::Successor> local_successors = contents.successors;
  add_all("successor");
  if (!holds(settle_successors(contents))) {
    contents.successors = local_successors;
    holds(settle_successors(contents));
  }
  std::erase_if(contents.login_rules, [&](const auto& login) {
    return contents.issuer(login.first) == nullptr || !holds(check_login(login.second, contents));
  });
  holds(settle_logins(contents));
  if (problems.empty()) holds(check_no_former_section_is_local(head, contents));
  return problems;
}

}  // namespace quorate::policy
