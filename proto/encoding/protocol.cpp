#include "proto/encoding/protocol.h"

#include <string>

#include "platform/text/duration.h"

namespace quorate::reasons {

std::optional<std::uint64_t> max_lifetime_s_in(std::string_view reason) {
  const std::size_t phrase = reason.find(max_lifetime);
  if (phrase == std::string_view::npos) return std::nullopt;
  reason.remove_prefix(phrase + std::string_view(max_lifetime).size());
  // Nodes write "90 min" where `parse_duration_s()` reads "90m".
  std::string period(reason.substr(0, reason.find(';')));
  if (period.ends_with(" min")) period.resize(period.size() - 2);
  std::erase(period, ' ');
  return parse_duration_s(period);
}

}  // namespace quorate::reasons
