// What the gateway knows of its identity provider: where to send browsers and codes, and the keys
// to judge tokens with. No socket: it says what to fetch, and is told what came.

#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "client/gateway/login/settings.h"
#include "proto/oidc/discovery.h"
#include "proto/oidc/providers.h"
#include "proto/oidc/verifier.h"

namespace quorate::login {

using oidc::Moment;

class Provider {
 public:
  explicit Provider(const Settings& settings);

  // Fails with `provider_pending` while they are fetched, which this call begins where need be, and
  // with `provider_unavailable`.
  [[nodiscard]] Result<oidc::Endpoints> endpoints(Moment now);

  // Whom a token names that was asked for with this nonce. Fails as oidc::Verifier does, with
  // `provider_pending` among its codes.
  [[nodiscard]] Result<request::TokenFacts> judge(std::string_view token, std::string_view nonce,
                                                  Moment now);

  std::vector<oidc::Fetch> take_fetches() { return providers_.take_fetches(); }
  // After this, ask again for what was pending. The error is for the log.
  Status fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer, Moment now);

 private:
  const Settings& settings_;
  oidc::Providers providers_;
  std::optional<oidc::Endpoints> endpoints_;  // there if its keys are
};

}  // namespace quorate::login
