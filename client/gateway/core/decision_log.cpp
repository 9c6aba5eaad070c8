#include "client/gateway/core/decision_log.h"

#include <array>
#include <utility>

#include <nlohmann/json.hpp>

namespace quorate::gateway {

using nlohmann::json;

std::string to_json(const Record& record) {
  json out = json::parse(attestation::to_json(record.decision), nullptr, false);
  out["time"] = record.time_s;
  out["door"] = name(record.endpoint);
  out["peer"] = record.peer;
  const std::array<std::pair<const char*, const std::string&>, 4> asked = {
      {{"host", record.host},
       {"path", record.path},
       {"resource", record.resource},
       {"action", record.action}}};
  for (const auto& [member, value] : asked) {
    if (!value.empty()) out[member] = value;
  }
  return out.dump(-1, ' ', true, json::error_handler_t::replace);
}

}  // namespace quorate::gateway
