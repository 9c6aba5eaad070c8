// Problem documents (RFC 8555 section 6.7), and how the nodes' refusals become one.

#pragma once

#include <nlohmann/json.hpp>

#include "client/acme/core.h"
#include "crypto/base/refusal_class.h"

namespace quorate::front_end {

using Json = nlohmann::json;

struct Problem {
  std::string type;  // after `urn:ietf:params:acme:error:`
  unsigned status;
  std::string detail;          // any bytes: document() makes them fit to show
  Json more = Json::object();  // further members
  std::vector<std::pair<std::string, std::string>> headers = {};
};

// QUORATE_TRY and QUORATE_CHECK work with it as with a Result.
template <typename T>
using OrProblem = Expected<T, Problem>;
using Refusal = Unexpected<Problem>;

Refusal refuse(std::string type, unsigned status, std::string detail);
Refusal malformed(std::string detail);
Refusal unauthorized(std::string detail);
Refusal not_found(std::string_view resource);
Refusal rate_limited(std::string detail, std::uint64_t wait_s);
Refusal unavailable(std::string detail);

Json document(const Problem& problem);
// Printable, and cut where it is long.
std::string shown_detail(std::string_view detail);

enum class Phase { before_finalize, finalize };
// What most of them said decides the type. The detail names those that did `others_message`, and
// then each of the others with its reason, those that say the same together.
Problem problem_of(const std::vector<NodeFailure>& nodes, Phase phase,
                   const std::vector<std::string>& others = {},
                   std::string_view others_message = {});

// By evidence or policy: the node has judged the request, and would say the same again.
constexpr bool is_validation_refusal(std::uint32_t code) {
  return refusal_class(code) == RefusalClass::identity ||
         refusal_class(code) == RefusalClass::policy;
}

}  // namespace quorate::front_end
