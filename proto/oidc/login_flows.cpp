#include "proto/oidc/login_flows.h"

#include <sodium.h>

#include <algorithm>

#include "crypto/base/base64url.h"
#include "crypto/base/printable.h"
#include "platform/http/message.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/oidc/discovery.h"
#include "proto/oidc/jws.h"

namespace quorate::oidc {
namespace {

constexpr std::size_t max_value_length = 4096;
// nginx hands on headers of 4 KiB in all, where nobody told it otherwise; and servers read request
// lines of 8 KiB.
constexpr std::size_t max_redirect_length = 3'000;
constexpr std::size_t max_link_length = 8'000;

// As application/x-www-form-urlencoded.
std::string write_form(const Form& fields) {
  std::string out;
  for (const auto& [name, value] : fields) {
    out += (out.empty() ? "" : "&") + name + "=" + http::percent_encode(value);
  }
  return out;
}

// The endpoint may have a query of its own, which RFC 6749 section 3.1 has us keep.
std::string with_query(const std::string& endpoint, const Form& fields) {
  return endpoint + (endpoint.find('?') == std::string::npos ? "?" : "&") + write_form(fields);
}

std::string with_hint(const std::string& url, const std::string& token, std::size_t longest) {
  const std::string hint = token.empty() ? "" : "&" + write_form({{"id_token_hint", token}});
  return url.size() + hint.size() > longest ? url : url + hint;
}

std::string draw_text(Entropy& entropy) {
  ByteArray<32> random;
  entropy.fill(random);
  return to_base64url(random);
}

constexpr std::size_t max_user_code_length = 64;
constexpr std::uint64_t max_interval_s = 60;
constexpr std::uint64_t default_interval_s = 5;  // also the step of `slow_down`: RFC 8628, 3.5
constexpr std::uint64_t max_grant_s = 1'800;

std::uint64_t seconds_in(const nlohmann::json& answer, const char* name, std::uint64_t otherwise) {
  const auto found = answer.find(name);
  return found != answer.end() && found->is_number_unsigned() ? found->get<std::uint64_t>()
                                                              : otherwise;
}

// Empty where the member is missing, or is no string.
std::string text_in(const nlohmann::json& answer, const char* name) {
  const auto found = answer.find(name);
  return found != answer.end() && found->is_string() ? found->get<std::string>() : std::string();
}

// Google calls it `verification_url`.
std::string page_in(const nlohmann::json& answer) {
  for (const char* name : {"verification_uri_complete", "verification_uri", "verification_url"}) {
    std::string url = text_in(answer, name);
    if (check_https_url(url, oidc::Query::allowed)) return url;
  }
  return {};
}

}  // namespace

AuthorizationFlow AuthorizationFlow::draw(Entropy& entropy) {
  return draw(entropy, draw_text(entropy));
}

AuthorizationFlow AuthorizationFlow::draw(Entropy& entropy, std::string nonce) {
  AuthorizationFlow flow{draw_text(entropy), std::move(nonce), {}};
  entropy.fill(flow.verifier.writable());
  return flow;
}

std::string AuthorizationFlow::challenge() const {
  const std::string text = to_base64url(verifier.expose());
  ByteArray<32> hash;
  crypto_hash_sha256(hash.data(), bytes_of(text).data(), text.size());
  return to_base64url(hash);
}

std::string authorization_url(const std::string& endpoint, const Client& client,
                              const AuthorizationFlow& flow, const Wanted& wanted) {
  Form fields = {{"response_type", "code"},
                 {"client_id", client.id},
                 {"redirect_uri", client.redirect_uri},
                 {"scope", wanted.scope},
                 {"state", flow.state},
                 {"nonce", flow.nonce},
                 {"code_challenge", flow.challenge()},
                 {"code_challenge_method", "S256"}};
  if (!wanted.prompt.empty()) fields.emplace_back("prompt", wanted.prompt);
  return with_hint(with_query(endpoint, fields), wanted.id_token_hint, max_redirect_length);
}

std::string logout_url(const std::string& endpoint, const std::string& client_id,
                       const std::string& id_token_hint) {
  if (endpoint.empty()) return {};
  return with_hint(with_query(endpoint, {{"client_id", client_id}}), id_token_hint,
                   max_link_length);
}

Result<Returned> parse_return(std::string_view query) {
  // The description is free text, at Entra ID of several lines. No other field may have those.
  constexpr std::string_view described = "error_description=";
  std::string others;
  std::string description;
  for (const std::string_view parameter : split(query, '&')) {
    if (parameter.starts_with(described)) {
      description = parameter.substr(described.size());
    } else {
      others += (others.empty() ? "" : "&") + std::string(parameter);
    }
  }
  std::ranges::replace(description, '+', ' ');
  QUORATE_TRY(const auto fields, http::parse_form(others));
  const auto field = [&](const char* name) {
    const auto found = fields.find(name);
    return found == fields.end() ? std::string() : found->second;
  };
  Returned out{field("state"), field("code"), field("error"), std::nullopt,
               http::percent_decode(description).value_or("")};
  if (fields.contains("iss")) out.issuer = field("iss");
  const bool is_short = std::ranges::all_of(
      fields, [](const auto& entry) { return entry.second.size() <= max_value_length; });
  if (!is_short || out.state.empty() || out.code.empty() == out.error.empty()) {
    return fail(Code::malformed,
                "the identity provider's redirect is not valid: it needs `state` and either `code` "
                "or `error`, and no value above " +
                    std::to_string(max_value_length) + " bytes");
  }
  return out;
}

Result<std::string> code_of(const Returned& returned, const std::string& issuer,
                            bool names_itself) {
  if (returned.issuer ? *returned.issuer != issuer : names_itself)
    return fail(
        Code::token_issuer,
        "the login redirect has no `iss`, or one that is not the expected provider " + issuer);
  if (!returned.error.empty())
    return fail(Code::token_invalid, "the identity provider refused the login: " +
                                         format_error(returned.error, returned.description));
  return returned.code;
}

std::string query_of_pasted(std::string_view address) {
  const std::size_t mark = address.find('?');
  if (mark != std::string_view::npos) address.remove_prefix(mark + 1);
  return std::string(address.substr(0, address.find_first_of("# \t\r\n'\">")));
}

// RFC 6749 section 4.1.2.1 gives the names.
std::string format_error(const std::string& error, const std::string& description) {
  constexpr std::size_t longest_description = 400;
  const bool is_plain = std::all_of(error.begin(), error.end(),
                                    [](char c) { return (c >= 'a' && c <= 'z') || c == '_'; });
  std::string error_name = is_plain && error.size() <= 64 ? error : "an error with an invalid name";
  if (description.empty()) return error_name;
  return error_name + " (" +
         utf8::printable(
             description.substr(0, std::min(description.find('\r'), longest_description))) +
         ")";
}

std::string form_of(const Client& client, Form fields) {
  if (!client.has_secret) fields.emplace_back("client_id", client.id);
  return write_form(fields);
}

std::string exchange_form(const Client& client, const std::string& code,
                          const AuthorizationFlow& flow) {
  return form_of(client, {{"grant_type", "authorization_code"},
                          {"code", code},
                          {"redirect_uri", client.redirect_uri},
                          {"code_verifier", to_base64url(flow.verifier.expose())}});
}

Result<std::string> id_token_of(unsigned status, std::string_view body) {
  const auto answer = jose::parse_object(body, "the provider's answer");
  if (!answer) return fail(Code::provider_unavailable, answer.error().message);
  std::string token = text_in(*answer, "id_token");
  if (status == 200 && !token.empty()) return token;
  const std::string error = text_in(*answer, "error");
  return fail(Code::provider_unavailable,
              "the provider gives no ID token for the code: " +
                  (error.empty() ? "status " + std::to_string(status)
                                 : format_error(error, text_in(*answer, "error_description"))));
}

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
                    std::min(seconds_in(*answer, "expires_in", max_grant_s), max_grant_s),
                    std::clamp<std::uint64_t>(seconds_in(*answer, "interval", default_interval_s),
                                              1, max_interval_s)};
  if (grant.device_code.empty() || grant.page.empty() || grant.user_code.empty() ||
      grant.user_code.size() > max_user_code_length || !is_printable(grant.user_code)) {
    return fail(Code::provider_unavailable,
                "the identity provider's answer to a device login lacks a device code, a printable "
                "user code or an https page");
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
    grant.interval_s = std::min(grant.interval_s + default_interval_s, max_interval_s);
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

}  // namespace quorate::oidc
