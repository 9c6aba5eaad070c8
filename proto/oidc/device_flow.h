// The device flow of RFC 8628, for a machine without a browser. The person types a short code on
// another device, while this one polls the provider.
//
//   send device_form(…) to the device endpoint, and parse_device_grant(status, body)
//   show the grant's page and user code
//   every `interval_s`: send poll_form(…) to the token endpoint, and read_poll(…)
//
// The RFC has no nonce. We send one, and the caller must check that the token has it: nodes refuse a
// token that is not bound to its request, since any node that saw it could use it for another.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/base/result.h"
#include "proto/oidc/code_flow.h"

namespace quorate::login {

struct DeviceGrant {
  std::string device_code;
  std::string user_code;  // printable ASCII
  std::string page;       // an https URL; it may hold the user code already
  std::uint64_t expires_in_s;
  std::uint64_t interval_s;  // 1 to 60
};

std::string device_form(const Client& client, const AuthorizationFlow& flow, const Wanted& wanted);

// `provider_unavailable`, with the provider's own code if it gives one.
[[nodiscard]] Result<DeviceGrant> parse_device_grant(unsigned status, std::string_view body);

std::string poll_form(const Client& client, const AuthorizationFlow& flow,
                      const DeviceGrant& grant);

// The ID token, or none while the person has not answered. Raises `grant.interval_s` if the provider
// asks for that. `provider_unavailable` if the person said no, or the code has expired.
[[nodiscard]] Result<std::optional<std::string>> read_poll(unsigned status, std::string_view body,
                                                           DeviceGrant& grant);

// Whether this answer to either form says that the flow is not for this client.
bool refuses_client(std::string_view body);

}  // namespace quorate::login
