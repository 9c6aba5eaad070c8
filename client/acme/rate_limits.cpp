#include "client/acme/rate_limits.h"

#include <arpa/inet.h>

#include <algorithm>

#include "crypto/base/bytes.h"
#include "platform/text/address.h"

namespace quorate::front_end {
namespace {

constexpr std::uint64_t max_period_s = std::uint64_t{3'653} * 86'400;

std::optional<std::string> network_of(std::string_view written) {
  const std::string text(written.substr(0, written.find('%')));
  ByteArray<16> bytes{};
  std::array<char, INET6_ADDRSTRLEN> out{};
  const auto format_address = [&](int family, std::size_t from) {
    return std::string(::inet_ntop(family, &bytes[from], out.data(), INET6_ADDRSTRLEN));
  };
  if (::inet_pton(AF_INET, text.c_str(), bytes.data()) == 1) return format_address(AF_INET, 0);
  if (::inet_pton(AF_INET6, text.c_str(), bytes.data()) != 1) return std::nullopt;
  // A socket that listens on [::] shows IPv4 callers so, and they would all share one /64.
  constexpr ByteArray<12> mapped = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
  if (std::equal(mapped.begin(), mapped.end(), bytes.begin()))
    return format_address(AF_INET, mapped.size());
  std::fill(bytes.begin() + 8, bytes.end(), std::uint8_t{0});
  return format_address(AF_INET6, 0) + "/64";
}

std::optional<std::string> forwarded_network(std::string_view header) {
  const std::string_view last = header.substr(header.find_last_of(", \t") + 1);
  if (std::optional<std::string> network = network_of(last)) return network;
  const Result<settings::Address> with_port = settings::parse_address(last);
  return with_port ? network_of(with_port->host) : std::nullopt;
}

}  // namespace

std::string subscriber_of(const http::Request& request, Proxy proxy) {
  const std::optional<std::string_view> header = request.header("x-forwarded-for");
  if (proxy == Proxy::trusted && header) {
    if (std::optional<std::string> network = forwarded_network(*header)) return *network;
  }
  return network_of(request.peer).value_or(std::string(http::local_peer));
}

Allowance::Allowance(settings::Rate rate, std::size_t max_entries)
    : period_us_(std::min(rate.seconds, max_period_s) * 1'000'000),
      step_us_(rate.count == 0 ? 2 * period_us_ : period_us_ / rate.count),
      max_(max_entries) {}

std::uint64_t Allowance::take(const std::string& subscriber, std::uint64_t now_ms,
                              std::uint64_t weight) {
  const bool has_own_bucket = full_at_us_.size() < max_ || full_at_us_.contains(subscriber);
  std::uint64_t& full_at_us = full_at_us_[has_own_bucket ? subscriber : std::string()];
  const std::uint64_t now_us = now_ms * 1000;
  const std::uint64_t cost_us = std::max(step_us_, std::min(weight * step_us_, period_us_));
  const std::uint64_t next_us = std::max(full_at_us, now_us) + cost_us;
  if (next_us > now_us + period_us_) return (next_us - now_us - period_us_ + 999'999) / 1'000'000;
  full_at_us = next_us;
  return 0;
}

void Allowance::forget_full(std::uint64_t now_ms) {
  std::erase_if(full_at_us_, [&](const auto& entry) { return entry.second <= now_ms * 1000; });
}

}  // namespace quorate::front_end
