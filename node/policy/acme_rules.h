// What [profile.acme] adds to a profile for X.509 certificates. Inside node/policy only.

#pragma once

#include "node/policy/load.h"
#include "node/policy/rules.h"

namespace quorate::policy {

// Reads the section, if `file` has one, after the profile's kind is known.
Status read_acme(Section& file, Profile& profile);
// After all else of a profile with that section was read: refuses what no order can have.
Status check_fits_acme(Section& file, const Profile& profile);

nlohmann::json acme_json(const AcmeRules& rules);
// Lines that entry() made.
std::string describe_acme(const AcmeRules& rules);

Check check_acme_names(const Case& context);  // 311

}  // namespace quorate::policy
