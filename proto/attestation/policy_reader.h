// From the text of a policy to a Policy: only policy.cpp needs this.

#pragma once

#include <string>
#include <string_view>

#include "platform/text/settings.h"
#include "proto/attestation/policy.h"

namespace quorate::attestation {

class PolicyReader {
 public:
  // Reads [require].
  [[nodiscard]] static Result<PolicyReader> open(std::string_view text, const std::string& file);

  // One of these two, and then finish().
  [[nodiscard]] Status read_roots(const ReadFile& read);
  [[nodiscard]] Status take_roots(const statement::BundleContents& bundle);
  // What can only be said of all roots together.
  [[nodiscard]] Result<Policy> finish() &&;

 private:
  PolicyReader(settings::Section whole, settings::Section require)
      : whole_(std::move(whole)), require_(std::move(require)) {}
  Status read_require();
  Status check_names();
  Status check_keys() const;
  Status check_persons() const;
  Status check_operators() const;
  // Where the rule stands.
  Unexpected<Error> wrong_rule(const std::string& what) const;

  settings::Section whole_;
  settings::Section require_;
  Policy out_;
};

}  // namespace quorate::attestation
