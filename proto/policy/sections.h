// A policy's text, section by section. Nodes read each section of the shared policy by itself, and
// commands compare and replace whole sections. Views point into the text that was split.

#pragma once

#include "platform/text/settings.h"
#include "proto/changes/heads.h"

namespace quorate::policy {

struct SectionText {
  std::string_view type;  // such as `profile`; empty for what stands before the first section
  std::size_t line;
  std::string_view text;  // without the comments at its end, which introduce the next section

  // The keys below its first line. Fails with `configuration`, also without a `type`.
  Result<settings::Section> parse() const;
  // "profile revoke". A successor is called by its root.
  std::string title() const;
};

// Without a byte-order mark, and with line feeds, whatever the editor wrote.
std::string with_line_feeds(std::string_view text);

std::vector<SectionText> split_sections(std::string_view policy);
// The sections that all entries of the policy's head have alike.
std::vector<SectionText> agreed_sections(const changes::Head& head);
// The text of the head's only entry. Of rivals, their agreed sections.
std::string policy_of(const changes::Head& head);

// `policy` with the sections of `added`, each in the place of one with the same title, or at the
// end.
std::string with_sections(std::string policy, std::string_view added);
std::string without_sections(std::string_view policy, const std::set<std::string>& titles);

// Each section that differs, in full, with - and + before the lines that go and come.
std::string format_difference(std::string_view before, std::string_view after);

// A group without members.
std::string group_section(const std::string& name);
// `["a", "b"]`
std::string toml_list(const std::vector<std::string>& texts);

}  // namespace quorate::policy
