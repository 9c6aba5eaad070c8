// sd_notify(3), which is one datagram.
#pragma once

#include <string_view>

namespace quorate {

// `READY=1`, `STATUS=...`. Does nothing unless systemd waits for it. If it is lost, the start times
// out.
void notify_systemd(std::string_view state);

}  // namespace quorate
