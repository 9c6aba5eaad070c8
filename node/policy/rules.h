// One profile's rules, each a question to one request. Inside node/policy only.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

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

// What a profile says in the section of its kind, such as [profile.ssh]. sections.h lists them.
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
  virtual std::optional<Rate> usual_rate() const { return {}; }
  // Passes each of its templates to `check`.
  virtual Status check_templates(const TemplateCheck& /*check*/) const { return Done{}; }

  // The statement is of the profile's kind. The protocol fixes the order of refusals, and the rules
  // that all profiles have stand between these three: Policy::judge().
  virtual Check check_before_limits(const Case& /*asked*/) const { return {}; }  // 302 to 306
  virtual Check check_after_limits(const Case& /*asked*/) const { return {}; }   // 309, 310
  virtual Check check_last(const Case& /*asked*/) const { return {}; }           // 311
};

// False only of an X.509 profile for other usages. Profile selection asks this.
bool allows_usages(const Profile& profile, x509::Usages usages);

Breach breach(const Case& asked, const std::string& key, Code code, std::string reason);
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
  for (const T& one : all) texts.push_back(one.text());
  return texts;
}
// One line of a profile's description, in two columns.
std::string entry(const std::string& what, const std::string& text);
// "8 h", "90 s": as a person says it.
std::string format_duration(std::uint64_t seconds);

// Whether one of the groups has the person by name.
bool is_member(const std::string& person, const std::vector<std::string>& groups,
               const Contents& contents);
// Whether the requester belongs to one of the groups, by name or by what his token says.
bool is_in(const std::vector<std::string>& groups, const request::Judgement& judgement,
           const Contents& contents);
// Why a token did not put the requester into one of the groups: the claim that is off, with what it
// says and what it must be. Empty where no token could have, or all is well.
std::string claim_that_is_off(const std::vector<std::string>& groups,
                              const request::Judgement& judgement, const Contents& contents);
Identity identity_of(const request::Judgement& judgement, const Contents& contents);

// rules.cpp, in the order of the codes
Check check_life(const Case& asked);        // 106
Check check_evidence(const Case& asked);    // 200, 205
Check check_limits(const Case& asked);      // 307
Check check_hours(const Case& asked);       // 308
Check check_fresh_list(const Case& asked);  // 310

// The buckets that an approval under this profile takes from.
std::vector<Charge> charges(const Case& asked);

// approvals.cpp: those that count, as places in judgement.approvers, or why they are too few.
struct Approvals {
  std::vector<std::size_t> counted;
  Check lacking;
};
Approvals check_approvals(const Case& asked);

}  // namespace quorate::policy
