// What the gateway says of each decision: to its log as a line of JSON, and to its metrics and its
// status page.

#pragma once

#include <cstdint>
#include <string>

#include "client/gateway/question.h"
#include "proto/attestation/decision.h"

namespace quorate::gateway {

struct Record {
  std::uint64_t time_s = 0;
  Endpoint endpoint = Endpoint::forward;
  std::string peer;
  std::string host;
  std::string path;
  std::string resource;
  std::string action;
  attestation::Decision decision;
};
// One JSON object without blanks.
std::string to_json(const Record& record);

}  // namespace quorate::gateway
