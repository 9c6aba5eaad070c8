// How policy.toml is read, in parts. Inside node/policy only.

#pragma once

#include "crypto/base/printable.h"
#include "node/policy/profile.h"
#include "platform/settings/settings.h"

namespace quorate::policy {

using settings::Item;
using settings::Section;

// load_people.cpp: who is who. Persons and groups name issuers, groups name persons.
[[nodiscard]] Status read_issuer(Section& section, Contents& contents);
[[nodiscard]] Status read_person(Section& section, Contents& contents);
[[nodiscard]] Status read_group(Section& section, Contents& contents);

// load_profile.cpp
[[nodiscard]] Status read_profile(Section& section, Contents& contents);
[[nodiscard]] Result<Template> parse_template(Section& section, std::string_view key,
                                              const Item& item);
[[nodiscard]] Result<std::optional<Template>> read_template(Section& section, std::string_view key);
[[nodiscard]] Result<std::optional<Rate>> read_rate(Section& section, std::string_view key);
// Keeps the lines of those keys that the section has, for Profile::line_of().
void note_lines(const Section& section, const std::string& prefix, const settings::Words& keys,
                Profile& profile);

// soundness.cpp: what the profile's groups, evidence and templates ask for, somebody can give.
[[nodiscard]] Status check_sound(const Section& section, const Profile& profile,
                                 const Contents& contents);

// The part of it that refuses a template which the profile's evidence can't fill safely.
struct TemplateCheck {
  const Section& section;
  const Profile& profile;
  bool has_email_domains;  // whether an issuer of its requesters has any

  [[nodiscard]] Status operator()(const Template& text, const std::string& key) const;
};

// Reads `key` as a name: of its own, or of something that the file has.
[[nodiscard]] Result<std::string> read_name(Section& section, std::string_view key);

// A list that is not empty, none of it twice. `what` is what messages call one: "a principal".
[[nodiscard]] Result<std::vector<Item>> read_list(Section& section, std::string_view key,
                                                  std::string_view what);

// A duration up to `most`, which messages call `words`.
struct Longest {
  std::uint64_t seconds;
  std::string_view words;
};
[[nodiscard]] Result<std::uint64_t> read_duration(Section& section, std::string_view key,
                                                  const Longest& longest);

}  // namespace quorate::policy
