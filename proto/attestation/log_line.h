// One JSON object for a log, without blanks, in ASCII, with its members in the order of their names.
// A gateway writes one for each request, and a JSON library's tree cost it more than the signatures did.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "proto/attestation/decision.h"

namespace quorate::attestation {

class LogLine {
 public:
  // Everything that the log says of a decision.
  explicit LogLine(const Decision& decision);

  // Names are literals that need no escape, and each is added once. What is no UTF-8 in a text
  // becomes U+FFFD.
  void add(std::string_view name, std::string_view text);
  void add(std::string_view name, std::uint64_t number);

  std::string json() &&;

 private:
  std::vector<std::pair<std::string_view, std::string>> members_;  // the values as JSON
};

}  // namespace quorate::attestation
