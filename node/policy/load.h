// How policy.toml is read, in parts. Inside node/policy only.

#pragma once

#include "crypto/base/printable.h"
#include "node/policy/policy.h"
#include "node/policy/profile.h"
#include "platform/text/settings.h"

namespace quorate::policy {

using settings::Item;
using settings::Section;

// load_people.cpp: who is who. Persons and groups name issuers, groups name persons.
Status read_issuer(Section& section, const std::string& file, Contents& contents);
Status read_person(Section& section, const std::string& file, Contents& contents);
Status read_group(Section& section, const std::string& file, Contents& contents);

// load_people.cpp. Each claim_...() notes that something stands at `location`, and gives it to the
// person. If it is taken or malformed, it returns what was expected instead.
[[nodiscard]] std::optional<std::string> claim_name(const std::string& noun,
                                                    const std::string& name,
                                                    const Location& location, Contents& contents);
[[nodiscard]] std::optional<std::string> claim_key(const ssh::PublicKey& key,
                                                   const Location& location, Person& person,
                                                   Contents& contents);
[[nodiscard]] std::optional<std::string> claim_subject(const Subject& subject,
                                                       const Location& location, Person& person,
                                                       Contents& contents);
[[nodiscard]] std::optional<std::string> claim_account(const std::string& thumb,
                                                       const Location& location, Person& person,
                                                       Contents& contents);
// A file of people.d: the first before groups are read, the second after.
Status add_person(const config::PersonFile& file, Contents& contents);
Status join_groups(const config::PersonFile& file, Contents& contents);
// Policy::file_hash() where there are drop-ins.
ledger::Hash hash_of_files(std::string_view text, const DropIns& drop_ins,
                           const Contents& contents);

// load_people.cpp and load_profile.cpp: settle_...() once all profiles are read. They can be
// repeated.
Status read_login(Section& section, const std::string& file, const oidc::Issuer& issuer,
                  Contents& contents);
Status check_login(const LoginRule& login, const Contents& contents);
Status settle_logins(Contents& contents);
Status read_successor(Section& section, const std::string& file, Contents& contents);
Status settle_successors(Contents& contents);

// format.cpp
void compute_digests(Contents& contents);

// load_profile.cpp
Status read_profile(Section& section, const std::string& file, Contents& contents);
Result<Template> parse_template(Section& section, std::string_view key, const Item& item);
Result<std::optional<Template>> read_template(Section& section, std::string_view key);
Result<std::optional<Rate>> read_rate(Section& section, std::string_view key);
// Keeps the lines of those keys that the section has, for Profile::line_of().
void note_lines(const Section& section, const std::string& prefix, const settings::NameList& keys,
                Profile& profile);

// warnings.cpp: the profile's templates and counts can be met by somebody. What depends on who is
// there at present is only a warning: a policy that failed to load would keep a dismissed person
// in.
Status check_sound(const Section& section, const Profile& profile, Contents& contents);

// The part of it that refuses a template which the profile's evidence can't fill safely.
struct TemplateCheck {
  const Section& section;
  const Profile& profile;
  bool has_email_domains;  // whether any issuer has them

  Status operator()(const Template& text, const std::string& key) const;
};

// Reads `key` as a name: of its own, or of something that the file has.
Result<std::string> read_name(Section& section, std::string_view key);

// Reads `key` as something that a token's claim may be compared with.
Result<std::string> read_claim_text(Section& section, std::string_view key);

// Reads `name`, which no other `noun` ("group") of any file has.
Result<std::string> read_new_name(Section& section, const std::string& file,
                                  const std::string& noun, Contents& contents);

// A list that is not empty, none of it twice. `expectation` is what messages call one: "a
// principal".
Result<std::vector<Item>> read_list(Section& section, std::string_view key,
                                    std::string_view expectation);

// A duration up to `seconds`, which messages call `description`.
struct Longest {
  std::uint64_t seconds;
  std::string_view description;
};
Result<std::uint64_t> read_duration(Section& section, std::string_view key, const Longest& longest);

}  // namespace quorate::policy
