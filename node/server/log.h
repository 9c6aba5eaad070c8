// The log of a running node, on standard error.

#pragma once

#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>
#include <optional>
#include <string>

#include "crypto/base/printable.h"
#include "node/core/message.h"
#include "platform/net/systemd.h"
#include "platform/text/utf8.h"

namespace quorate::node {

// The provider and the policy are often set up by different people, and both read logs. The log has
// nothing of the ID token but the value that was compared.
inline std::optional<std::string> format_refused_token(const Answer& answer) {
  const auto* refused = std::get_if<Refused>(&answer);
  if (refused == nullptr) return std::nullopt;
  const Error& error = refused->refusal.error;
  if (error.code < Code::token_invalid || error.code > Code::provider_unavailable)
    return std::nullopt;
  return "refused an ID token, " + std::string(name(error.code)) + ": " + printable(error.message);
}

// Says a thing when it changes, and not every second.
class Complaint {
 public:
  void warn_if_changed(const std::string& message) {
    if (message == last_) return;
    last_ = message;
    spdlog::warn("{}; waiting", utf8::printable(message));
    // A boot must not wait with it, and a start that timed out would try a wrong PIN again.
    notify_systemd("READY=1\nSTATUS=waiting: " + utf8::printable(message));
  }

 private:
  std::string last_;
};

inline void start_log() {
  spdlog::set_default_logger(spdlog::stderr_logger_mt("quorate-node"));
  spdlog::set_pattern("%Y-%m-%dT%H:%M:%S%z %l %v");
}

}  // namespace quorate::node
