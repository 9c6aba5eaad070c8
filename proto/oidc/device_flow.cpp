#include "proto/oidc/device_flow.h"

#include <algorithm>

#include "crypto/base/base64url.h"
#include "crypto/base/printable.h"
#include "proto/oidc/form.h"
#include "proto/oidc/strict_json.h"
#include "proto/oidc/url.h"

namespace quorate::login {
namespace {

constexpr std::size_t longest_user_code = 64;
constexpr std::uint64_t longest_interval_s = 60;
constexpr std::uint64_t usual_interval_s = 5;  // also the step of `slow_down`: RFC 8628, 3.5
constexpr std::uint64_t longest_grant_s = 1'800;

std::uint64_t seconds_in(const nlohmann::json& answer, const char* name, std::uint64_t otherwise) {
  const auto found = answer.find(name);
  return found != answer.end() && found->is_number_unsigned() ? found->get<std::uint64_t>()
                                                              : otherwise;
}

// Google calls it `verification_url`.
std::string page_in(const nlohmann::json& answer) {
  for (const char* name : {"verification_uri_complete", "verification_uri", "verification_url"}) {
    std::string url = text_in(answer, name);
    if (oidc::check_https_url(url, oidc::Query::allowed)) return url;
  }
  return {};
}

}  // namespace

// Providers that demand PKCE of a client demand it here too. The others pass over it.
std::string device_form(const Client& client, const AuthorizationFlow& flow, const Wanted& wanted) {
  return form_of(client, {{"scope", wanted.scope},
                          {"nonce", flow.nonce},
                          {"code_challenge", flow.challenge()},
                          {"code_challenge_method", "S256"}});
}

Result<DeviceGrant> parse_device_grant(unsigned status, std::string_view body) {
  const auto answer = jose::parse_object(body, "the provider's answer");
  if (status != 200) {
    const std::string error = answer ? text_in(*answer, "error") : "";
    return fail(Code::provider_unavailable,
                "the provider does not start a device login: " +
                    (error.empty() ? "status " + std::to_string(status)
                                   : format_error(error, text_in(*answer, "error_description"))));
  }
  if (!answer) return fail(Code::provider_unavailable, answer.error().message);
  DeviceGrant grant{text_in(*answer, "device_code"), text_in(*answer, "user_code"),
                    page_in(*answer),
                    std::min(seconds_in(*answer, "expires_in", longest_grant_s), longest_grant_s),
                    std::clamp<std::uint64_t>(seconds_in(*answer, "interval", usual_interval_s), 1,
                                              longest_interval_s)};
  if (grant.device_code.empty() || grant.page.empty() || grant.user_code.empty() ||
      grant.user_code.size() > longest_user_code || !is_printable(grant.user_code)) {
    return fail(
        Code::provider_unavailable,
        "the provider's answer lacks a device code, a printable user code or an https page");
  }
  return grant;
}

std::string poll_form(const Client& client, const AuthorizationFlow& flow,
                      const DeviceGrant& grant) {
  return form_of(client, {{"grant_type", "urn:ietf:params:oauth:grant-type:device_code"},
                          {"device_code", grant.device_code},
                          {"code_verifier", to_base64url(flow.verifier.expose())}});
}

Result<std::optional<std::string>> read_poll(unsigned status, std::string_view body,
                                             DeviceGrant& grant) {
  const auto answer = jose::parse_object(body, "the provider's answer");
  const std::string error = answer ? text_in(*answer, "error") : "";
  if (error == "slow_down")
    grant.interval_s = std::min(grant.interval_s + usual_interval_s, longest_interval_s);
  if (error == "slow_down" || error == "authorization_pending") return std::nullopt;
  QUORATE_TRY(std::string token, id_token_of(status, body));
  return token;
}

bool refuses_client(std::string_view body) {
  const auto answer = jose::parse_object(body, "the provider's answer");
  const std::string error = answer ? text_in(*answer, "error") : "";
  return error == "invalid_client" || error == "unauthorized_client" ||
         error == "unsupported_grant_type";
}

}  // namespace quorate::login
