// CAA (RFC 8659, with the parameters of RFC 8657), and the records of `dns-persist-01`, which have
// the form of CAA's values.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "node/acme/challenge_validation.h"
#include "proto/acme/probe.h"

namespace quorate::validation {

// The value of `issue` or `issuewild`.
struct IssueValue {
  std::string issuer;                                  // in lower case; empty: nobody
  std::multimap<std::string, std::string> parameters;  // their tags in lower case

  friend bool operator==(const IssueValue&, const IssueValue&) = default;
};

// None where the text breaks the grammar of RFC 8659 section 4.2. Such a value allows nobody.
std::optional<IssueValue> parse_issue_value(std::string_view text);

// Of the records that the search found at `owner`; they are empty if it found none. `caa_forbids`.
Status check_caa(const Task& task, const std::vector<prober::Caa>& records,
                 const std::string& owner);

// Whether this TXT record lets the task's account have the task's name.
bool is_persistent_proof(const Task& task, std::string_view record);

}  // namespace quorate::validation
