#include "client/gateway/decision_log.h"

#include <array>
#include <utility>

#include "proto/attestation/log_line.h"

namespace quorate::gateway {

std::string to_json(const Record& record) {
  attestation::LogLine line(record.decision);
  line.add("time", record.time_s);
  line.add("door", name(record.endpoint));
  line.add("peer", record.peer);
  const std::array<std::pair<const char*, const std::string&>, 4> asked = {
      {{"host", record.host},
       {"path", record.path},
       {"resource", record.resource},
       {"action", record.action}}};
  for (const auto& [member, value] : asked) {
    if (!value.empty()) line.add(member, value);
  }
  return std::move(line).json();
}

}  // namespace quorate::gateway
