#include "proto/oidc/discovery.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "proto/oidc/claim_checks.h"
#include "proto/oidc/key_set.h"
#include "proto/oidc/strict_json.h"
#include "proto/oidc/url.h"

namespace quorate::oidc {
namespace {

using nlohmann::json;

constexpr const char* called = "the provider's discovery document";

Result<json> document_of(std::string_view issuer, std::string_view document) {
  if (document.size() > largest_document) {
    return fail(Code::malformed, std::string(called) + " is longer than 256 KiB");
  }
  QUORATE_TRY(json parsed, jose::parse_object(document, called));
  const auto found = parsed.find("issuer");
  const std::string said =
      found != parsed.end() && found->is_string() ? found->get<std::string>() : "";
  if (said != issuer) {
    return fail(Code::malformed, std::string(called) + " is another's: its `issuer` is " +
                                     shown(said) + ", and must be " + shown(issuer) +
                                     slash_between(said, issuer));
  }
  return parsed;
}

Result<std::string> url_in(const json& document, const char* name) {
  const auto url = document.find(name);
  if (url == document.end() || !url->is_string()) {
    return fail(Code::malformed, std::string(called) + " has no `" + name + "`");
  }
  auto text = url->get<std::string>();
  QUORATE_CHECK(check_https_url(text, Query::allowed));
  return text;
}

bool knows_s256(const json& document) {
  const auto methods = document.find("code_challenge_methods_supported");
  return methods == document.end() ||
         (methods->is_array() &&
          std::find(methods->begin(), methods->end(), "S256") != methods->end());
}

}  // namespace

Result<std::string> keys_url(std::string_view document, std::string_view issuer) {
  QUORATE_TRY(const json parsed, document_of(issuer, document));
  return url_in(parsed, "jwks_uri");
}

Result<Endpoints> endpoints(std::string_view document, std::string_view issuer) {
  QUORATE_TRY(const json parsed, document_of(issuer, document));
  Endpoints out;
  QUORATE_TRY(out.authorization, url_in(parsed, "authorization_endpoint"));
  QUORATE_TRY(out.token, url_in(parsed, "token_endpoint"));
  if (!knows_s256(parsed)) {
    return fail(Code::malformed, std::string(called) +
                                     " does not have S256 in `code_challenge_methods_supported`: "
                                     "PKCE must be switched on there");
  }
  if (parsed.contains("end_session_endpoint")) {
    QUORATE_TRY(out.end_session, url_in(parsed, "end_session_endpoint"));
  }
  // Gateways do without it, so one that is no https URL counts as none.
  out.device = url_in(parsed, "device_authorization_endpoint").value_or("");
  const auto names_itself = parsed.find("authorization_response_iss_parameter_supported");
  out.names_itself = names_itself != parsed.end() && *names_itself == true;
  return out;
}

}  // namespace quorate::oidc
