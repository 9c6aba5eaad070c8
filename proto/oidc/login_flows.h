// The two ways in which a person gets an ID token: the code flow, and the device flow.

#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/base/secret_bytes.h"

namespace quorate::oidc {

// What is sent to a provider, and what is read from its answers. Inside proto/oidc only.

using Form = std::vector<std::pair<std::string, std::string>>;

// The authorisation code flow, as texts: RFC 6749 section 4.1 and OpenID Connect Core section 3.1,
// with PKCE (RFC 7636, S256 only) and the issuer's name in the answer (RFC 9207).
//
//   send the browser to authorization_url(…)
//   parse_return(query)           what it brings back: a code, or an error
//   exchange_form(…)              to the token endpoint, over a connection of one's own
//   id_token_of(status, body)     the token, unread and unverified
//
// And the way out, by OpenID Connect RP-Initiated Logout 1.0: logout_url(…)

// How we are known to the provider.
struct Client {
  std::string id;
  std::string redirect_uri;  // compared by the provider letter by letter
  bool has_secret = false;   // then the Authorization header names the client
};

// What is asked for besides the code.
struct Wanted {
  std::string scope = "openid email";
  // `none`: the provider must show nothing, and says so where it would have to. Empty: as it likes.
  std::string prompt = {};
  // An earlier token of this person: whom a silent provider must still find there, or say that it
  // does not (OpenID Connect Core, section 3.1.2.1). May be empty, and is left out where the URL
  // would be longer than proxies hand on in a header.
  std::string id_token_hint = {};
};

// What one trip to the provider is held to.
struct AuthorizationFlow {
  std::string state;         // comes back with the browser, once
  std::string nonce;         // comes back in the token
  SecretBytes<32> verifier;  // PKCE: who steals the code can't use it

  // With a nonce of 256 random bits, or the one that a statement demands.
  static AuthorizationFlow draw(Entropy& entropy);
  static AuthorizationFlow draw(Entropy& entropy, std::string nonce);

  std::string challenge() const;  // of the verifier, by the method S256
};

std::string authorization_url(const std::string& endpoint, const Client& client,
                              const AuthorizationFlow& flow, const Wanted& wanted);

// Where the person ends the session at the provider. Some want to see a token of that session, and
// get it unless it is too long for a URL. `endpoint` may be empty, and then so is this.
std::string logout_url(const std::string& endpoint, const std::string& client_id,
                       const std::string& id_token_hint);

struct Returned {
  std::string state;
  std::string code;   // either this
  std::string error;  // or that: `access_denied`
  std::optional<std::string> issuer;
  std::string description = {};  // of the error, as it came
};
// `malformed`: no `state`, neither a code nor an error, or both; a field twice; more than 4,096
// characters in one of them.
Result<Returned> parse_return(std::string_view query);

// The code, once the caller has compared the state. `names_itself` is that of oidc::Endpoints.
// Fails with `token_issuer` if the answer is another provider's, and with `token_invalid` if it is
// an error.
Result<std::string> code_of(const Returned& returned, const std::string& issuer, bool names_itself);

// For parse_return(), of an address that a person copied from the browser.
std::string query_of_pasted(std::string_view address);

// The provider's `error` and `error_description`, made printable. Anybody can put a description
// into a link, so a web page shows none from there.
std::string format_error(const std::string& error, const std::string& description = {});

// With `client_id`, unless the client has a secret: Okta refuses both together.
std::string form_of(const Client& client, Form fields);

std::string exchange_form(const Client& client, const std::string& code,
                          const AuthorizationFlow& flow);

// `provider_unavailable` where there is no token in it, with the provider's own code for why.
Result<std::string> id_token_of(unsigned status, std::string_view body);

// The device flow of RFC 8628, for a machine without a browser. The person types a short code on
// another device, while this one polls the provider.
//
//   send device_form(…) to the device endpoint, and parse_device_grant(status, body)
//   show the grant's page and user code
//   every `interval_s`: send poll_form(…) to the token endpoint, and read_poll(…)
//
// The RFC has no nonce. We send one, and the caller must check that the token has it: nodes refuse
// a token that is not bound to its request, since any node that saw it could use it for another.

struct DeviceGrant {
  std::string device_code;
  std::string user_code;  // printable ASCII
  std::string page;       // an https URL; it may hold the user code already
  std::uint64_t expires_in_s;
  std::uint64_t interval_s;  // 1 to 60
};

std::string device_form(const Client& client, const AuthorizationFlow& flow, const Wanted& wanted);

// `provider_unavailable`, with the provider's own code if it gives one.
Result<DeviceGrant> parse_device_grant(unsigned status, std::string_view body);

std::string poll_form(const Client& client, const AuthorizationFlow& flow,
                      const DeviceGrant& grant);

// The ID token, or none while the person has not answered. Raises `grant.interval_s` if the
// provider asks for that. `provider_unavailable` if the person said no, or the code has expired.
Result<std::optional<std::string>> read_poll(unsigned status, std::string_view body,
                                             DeviceGrant& grant);

// Whether this answer to either form says that the flow is not for this client.
bool refuses_client(std::string_view body);

}  // namespace quorate::oidc
