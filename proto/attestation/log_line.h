// One JSON object for a log, without blanks, in ASCII, with its members in the order of their names.
// A gateway writes one for each request, and a JSON library's tree cost it more than the signatures did.

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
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
  struct Member {
    std::string_view name;
    std::size_t at;  // of its value in `values_`
    std::size_t size;
  };

  // `write` appends the value, as JSON, to the text that it is given.
  template <typename Value, typename Write>
  void add(std::string_view name, const Value& value, Write write);

  std::vector<Member> members_;
  std::string values_;
};

}  // namespace quorate::attestation
