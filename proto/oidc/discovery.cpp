#include "proto/oidc/discovery.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "platform/text/strings.h"
#include "proto/oidc/id_token.h"
#include "proto/oidc/provider_keys.h"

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
  const std::string claimed =
      found != parsed.end() && found->is_string() ? found->get<std::string>() : "";
  if (claimed != issuer) {
    return fail(Code::malformed, std::string(called) + " is for another issuer: its `issuer` is " +
                                     shown(claimed) + ", and must be " + shown(issuer) +
                                     slash_between(claimed, issuer));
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

constexpr std::size_t max_url_length = 255;
constexpr std::string_view scheme = "https://";

bool is_of_address(char c) { return hex_value(c) >= 0 || c == ':' || c == '.'; }

Unexpected<Error> wrong(const std::string& reason) {
  return fail(Code::malformed, "a provider's URL " + reason);
}

// `authority` is HOST[:PORT].
Status check_authority(std::string_view authority) {
  std::string_view host = authority;
  std::string_view port;
  if (authority.starts_with('[')) {
    const std::size_t end = authority.find(']');
    if (end == std::string_view::npos) return wrong("has a `[` without a closing `]` in its host");
    host = authority.substr(1, end - 1);
    port = authority.substr(end + 1);
    if (host.empty() || !std::all_of(host.begin(), host.end(), is_of_address)) {
      return wrong("has no IPv6 address in its brackets");
    }
  } else {
    const std::size_t colon = std::min(authority.find(':'), authority.size());
    host = authority.substr(0, colon);
    port = authority.substr(colon);
    if (host.empty() || !is_made_of(host, Letters::any_case, ".-")) {
      return wrong("must name a valid host, without a user name");
    }
  }
  if (port.empty()) return Done{};
  const std::string_view digits = port.substr(1);
  if (port.front() != ':' || digits.empty() || digits.size() > 5 ||
      !std::ranges::all_of(digits, is_digit) || std::stoul(std::string(digits)) > 65535) {
    return wrong("has an invalid port");
  }
  return Done{};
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

Status check_https_url(std::string_view url, Query query) {
  if (!url.starts_with(scheme)) return wrong("must begin with https://");
  if (url.size() > max_url_length) return wrong("may have at most 255 characters");
  const auto is_harmless = [](char c) {
    return c > ' ' && c < 0x7f && c != '\\' && c != '#' && c != '"' && c != '<' && c != '>';
  };
  if (!std::all_of(url.begin(), url.end(), is_harmless)) {
    return wrong("must be printable ASCII, without spaces, backslashes or a fragment");
  }
  const std::string_view rest = url.substr(scheme.size());
  if (query == Query::forbidden && rest.find('?') != std::string_view::npos) {
    return wrong("must have no query");
  }
  return check_authority(rest.substr(0, rest.find_first_of("/?")));
}

std::string discovery_url(std::string_view issuer) {
  if (issuer.ends_with('/')) issuer.remove_suffix(1);
  return std::string(issuer) + "/.well-known/openid-configuration";
}

Status check_issuer_url(std::string_view url) {
  if (const Status fits = check_https_url(url, Query::forbidden); !fits) {
    return fail(Code::configuration, fits.error().message);
  }
  return Done{};
}

}  // namespace quorate::oidc
