#include "client/gateway/login/provider.h"

#include "crypto/base/invariant.h"

namespace quorate::login {

Provider::Provider(const Settings& settings) : settings_(settings) {
  QUORATE_INVARIANT(
      providers_.configure({settings.provider}, {}).has_value());  // nothing is pinned
}

Result<oidc::Endpoints> Provider::endpoints(Moment now) {
  if (endpoints_) return *endpoints_;
  const std::string& name = settings_.provider.name;
  const oidc::Algorithm any = *settings_.provider.algorithms.begin();
  if (providers_.look_up(settings_.provider, std::nullopt, any, now.steady_ms) ==
      oidc::KeyLookup::pending) {
    return fail(Code::provider_pending, name + " is being asked where to send people");
  }
  return fail(Code::provider_unavailable,
              name + " does not answer, or not as an identity provider does");
}

Result<request::TokenFacts> Provider::judge(std::string_view token, std::string_view nonce,
                                            Moment now) {
  const oidc::Verifier verifier(
      providers_, now,
      [this](const std::string& /*issuer*/, const std::string& subject) {
        const auto found = settings_.persons.find(subject);
        return found == settings_.persons.end() ? std::nullopt : std::optional(found->second);
      },
      [](std::string_view /*token*/) { return false; });
  return verifier.judge(token, nonce);
}

Status Provider::fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer, Moment now) {
  if (!answer) return providers_.fetched(ticket, answer, now.steady_ms);
  // Keys without the endpoints are of no use: then it is asked again, as after any failure.
  auto endpoints = oidc::endpoints(answer->discovery, settings_.provider.identifier);
  if (!endpoints) {
    return providers_.fetched(ticket, Unexpected(std::move(endpoints).error()), now.steady_ms);
  }
  QUORATE_CHECK(providers_.fetched(ticket, answer, now.steady_ms));
  endpoints_ = *std::move(endpoints);
  return Done{};
}

}  // namespace quorate::login
