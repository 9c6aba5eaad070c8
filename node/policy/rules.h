// One profile's rules, each a question to one request. Inside node/policy only.

#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "node/policy/load.h"
#include "node/policy/policy.h"
#include "node/policy/profile.h"

namespace quorate::policy {

struct TemplateCheck;  // load.h

// What a rule looks at.
struct Case {
  const Contents& contents;
  const Profile& profile;
  const Facts& facts;
  const Limits& limits;
};

// A rule that does not hold.
struct Breach {
  Error error;
  std::string key;   // of the profile: "ssh.principals"
  std::size_t line;  // where it stands
};
using Check = std::optional<Breach>;

// What a profile says in the section of its kind, such as [profile.ssh].
class Rules {
 public:
  virtual ~Rules() = default;

  // Part of the profile's hash: a new key may appear only where a profile sets it.
  virtual nlohmann::json to_json() const = 0;
  // For `quorate-node policy check`: lines that entry() made.
  virtual std::string describe(const Profile& profile) const = 0;
  // What the profile allows that its author may not have meant.
  virtual std::optional<std::string> warning(const Profile& /*profile*/) const { return {}; }
  // `per_requester`, where the profile leaves that out.
  virtual std::optional<Rate> default_rate() const { return {}; }
  // Of [profile.access]. A profile of version 2 takes only requests that name it.
  virtual bool is_version_2() const { return false; }
  virtual bool is_foreign() const { return false; }
  // If a request names no profile and several could take its requester, those are preferred that
  // are meant for its statement. This must not depend on evidence, so that all nodes choose alike.
  virtual bool is_meant_for(const statement::Statement& /*statement*/) const { return true; }
  // Passes each of its templates to `check`.
  virtual Status check_templates(const TemplateCheck& /*check*/) const { return Done{}; }

  // The statement is of the profile's kind. The protocol fixes the order of refusals, and the rules
  // that all profiles have stand between these three: Policy::evaluate().
  virtual Check check_before_limits(const Case& /*context*/) const { return {}; }  // 302 to 306
  virtual Check check_after_limits(const Case& /*context*/) const { return {}; }   // 309, 310
  virtual Check check_last(const Case& /*context*/) const { return {}; }           // 311
};

Breach breach(const Case& context, const std::string& key, Code code, std::string reason);
// "alice, deploy"; "none" where there is nothing.
std::string listed(const std::vector<std::string>& texts);
// "carol, dave or erin"; "nobody" for none.
std::string either(const std::vector<std::string>& names);
// " with a touched key": what is asked beyond a key; empty for none.
std::string with_evidence(Evidence evidence);
template <typename T>
std::vector<std::string> texts_of(const std::vector<T>& all) {
  std::vector<std::string> texts;
  texts.reserve(all.size());
  for (const T& item : all) texts.push_back(item.text());
  return texts;
}
// One line of a profile's description, in two columns.
std::string entry(const std::string& label, const std::string& text);
// "8 h", "90 s": as a person says it.
std::string format_duration(std::uint64_t seconds);

// Whether one of the groups has the person by name.
bool is_member(const std::string& person, const std::vector<std::string>& groups,
               const Contents& contents);
// Whether the requester belongs to one of the groups, by name or by what his token says.
bool is_in(const std::vector<std::string>& groups, const statement::VerifiedEvidence& verified,
           const Contents& contents);
// Why a token did not put the requester into one of the groups: the claim that is off, with what it
// says and what it must be. Empty where no token could have, or all is well.
std::string claim_that_is_off(const std::vector<std::string>& groups,
                              const statement::VerifiedEvidence& verified,
                              const Contents& contents);
Identity identity_of(const statement::VerifiedEvidence& verified, const Contents& contents);

// `token_audience` unless every token is of the profile's OAuthClient, or of none if it names none.
Status check_clients(const Profile& profile, const statement::VerifiedEvidence& verified,
                     const Contents& contents);

// rules.cpp, in the order of the codes
Check check_lifetime(const Case& context);    // 106
Check check_evidence(const Case& context);    // 200, 205
Check check_limits(const Case& context);      // 307
Check check_hours(const Case& context);       // 308
Check check_fresh_list(const Case& context);  // 310

// The buckets that an approval under this profile takes from.
std::vector<Charge> charges(const Case& context);

// approvals.cpp: those that count, as indexes into evidence.approvers, or why they are too few.
struct Approvals {
  std::vector<std::size_t> counted;
  Check lacking;
};
Approvals check_approvals(const Case& context);

// The section that a profile has for its kind of statement, such as [profile.ssh]. A kind with
// rules of its own needs a row here, and a file that implements its Rules. Inside node/policy only.

using RulesPointer = std::shared_ptr<const Rules>;

// Each is in NAME_rules.cpp, and gets a profile whose kind and evidence are known.
Result<RulesPointer> read_ssh(Section& section, const Profile& profile);
Result<RulesPointer> read_x509(Section& section, const Profile& profile);
Result<RulesPointer> read_file(Section& section, const Profile& profile);
Result<RulesPointer> read_access(Section& section, const Profile& profile);
Result<RulesPointer> read_release(Section& section, const Profile& profile);
Result<RulesPointer> read_cosign(Section& section, const Profile& profile);
Result<RulesPointer> read_revocation(Section& section, const Profile& profile);

struct RuleSection {
  std::string_view name;
  std::set<statement::Kind> kinds;
  Result<RulesPointer> (*read)(Section&, const Profile&);
  settings::NameList keys;  // those whose line a refusal names
  bool is_optional = false;
};

inline const std::vector<RuleSection>& rule_sections() {
  using statement::Kind;
  static const std::vector<RuleSection> sections = {
      {"ssh",
       {Kind::ssh_user, Kind::ssh_host},
       read_ssh,
       {"principals", "max_validity", "subject_keys", "key_id", "extensions", "source_address",
        "force_command", "chosen_serials"}},
      {"x509",
       {Kind::x509, Kind::issuing_ca},
       read_x509,
       {"usages", "dns", "wildcards", "ip", "email", "common_name", "organizations", "max_validity",
        "subject_keys", "underscores", "uri", "upn", "common_names", "subject",
        "free_placeholders"}},
      {"file", {Kind::file}, read_file, {"namespaces", "max_size"}},
      {"access",
       {Kind::access},
       read_access,
       {"audiences", "resources", "actions", "subject", "max_life", "version", "foreign"}},
      {"revocation", {Kind::revocation}, read_revocation, {"adds"}, true},
      {"apt", {Kind::apt}, read_release, {"suites", "origins", "max_age", "max_validity"}},
      {"git", {Kind::git}, read_release, {"tags", "final_after"}},
      {"sums", {Kind::sums}, read_release, {"files", "final_after"}},
      {"rpm", {Kind::rpm}, read_release, {"packages", "architectures", "final_after"}},
      {"minisign", {Kind::minisign}, read_release, {"comments", "max_size"}},
      {"nix", {Kind::nix}, read_release, {"paths", "final_after"}},
      {"cosign", {Kind::cosign}, read_cosign, {"types", "repositories"}}};
  return sections;
}

// The rules that SSH and X.509 certificates share. Inside node/policy only.

inline constexpr Longest longest_validity{x509::validity_limit_s, "366d"};

struct SubjectKey {
  ssh::KeyKind kind;
  std::uint32_t min_bits = 0;  // RSA

  // `ed25519`, `sk-ed25519`, `sk-ecdsa`, `ecdsa-p256`, `ecdsa-p384`, `ecdsa-p521`, `rsa-N`.
  std::string text() const;
};
Result<std::vector<SubjectKey>> read_subject_keys(Section& section, std::vector<SubjectKey> usual);

Check check_max_validity(const Case& context, std::uint64_t end, std::uint64_t longest);  // 303
Check check_subject_key(const Case& context, ByteView blob,
                        const std::vector<SubjectKey>& kinds);  // 304

}  // namespace quorate::policy
