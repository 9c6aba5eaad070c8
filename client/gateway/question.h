// What somebody asks of the gateway, in whichever of the shapes that proxies and programs have for
// it. Reading is all that differs between them; what is judged is one thing.
//
// For proxies and programs on trusted addresses, about a person's request:
//   /v1/forward               Caddy, Traefik: X-Forwarded-Method, -Proto, -Host, -Uri
//   /v1/nginx                 auth_request: X-Original-Method, -URI, and the same Proto, Host
//   /v1/ingress-nginx/HOST    its auth-url: X-Original-Method, and -URL with scheme and host. That
//                             host is what the client wrote into `Host`; HOST, nginx' own `$host`,
//                             says which site answers, and both must be one
//   /v1/envoy/…               ext_authz over HTTP: the request itself, behind the path prefix
//   /access/v1/evaluation     OpenID AuthZEN: subject, action, resource as JSON; many of them, and
//                             what AuthZEN has besides: authzen.h
//   /v1/decision              own programs: `resource` and `action` as JSON
//   /v1/ssh/principals        sshd: whether a certificate may log in (authorizer.cpp)
// For people, whose requests the proxy passes on as they are, with everything else under /quorate/:
//   /quorate/challenge        POST: a text to sign with an SSH key, or to put into `nonce`
//   /quorate/attestation      POST an envelope once, and show the session's secret from then on
//   /quorate/token            the same for an envelope whose audience is this site; it counts only
//                             here
//   /quorate/certificate      POST an SSH certificate's line and its envelope (authorizer.cpp)
//
// What the person shows comes in headers, which a proxy passes on; programs may put it into their
// JSON, under the names in brackets:
//
//   Quorate-Attestation   [attestation]  the envelope in base64url
//   Quorate-Session       [session]      or the secret that a session was opened with
//   Authorization                        or a token, at a site that takes those
//   DPoP                  [dpop]         proves the key in `cnf.jkt`, for this method and URL
//   Quorate-Challenge     [challenge]    one that this gateway gave out
//   Quorate-Signature     [signature]    an SSH key's over it: the armour's base64, in one line
//   certificate_header    [certificate]  as gateway.toml names it: what a trusted proxy saw
//   Cookie                               a browser's, for the login pages to judge

#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "client/gateway/config.h"
#include "crypto/base/result.h"
#include "platform/http/message.h"
#include "proto/attestation/verify.h"

namespace quorate::gateway {

enum class Endpoint {
  forward,
  nginx,
  ingress_nginx,
  envoy,
  authzen,
  decision,
  ssh_principals,
  challenge,
  attestation,
  token,
  certificate,
  page,  // of this gateway itself, behind its own rule
};
std::string_view name(Endpoint endpoint);
// nginx' auth_request takes 2xx, 401 and 403, and makes an error of its own of all else.
constexpr bool is_auth_request(Endpoint endpoint) {
  return endpoint == Endpoint::nginx || endpoint == Endpoint::ingress_nginx;
}

// None: no endpoint has this path.
std::optional<Endpoint> endpoint_at(std::string_view path);

// The request that somebody made of whatever is behind the proxy.
struct OriginalRequest {
  std::string method;
  std::string scheme;  // http, https
  std::string host;    // lower case
  std::string path;    // decoded, if it has one reading
  std::string target;  // path and query as the person's program wrote them

  // Of SCHEME://HOST/PATH. `malformed`
  static Result<OriginalRequest> of(std::string method, std::string_view url);
  std::string_view written_path() const {
    return std::string_view(target).substr(0, target.find('?'));
  }
  std::string url() const;  // all of it: what DPoP proofs are made for
};

// What a person shows, as it came. Nothing of it is verified.
struct Shown {
  std::string attestation;  // the envelope's JSON
  std::string session;
  std::string dpop;
  std::string challenge;
  std::string signature;    // an SSHSIG blob
  std::string certificate;  // as the proxy writes it
  std::string token;
};

// A browser that has a session's cookie.
struct Visitor {
  std::string cookie_id;
  std::string site;  // its URL
};

// What the gateway's own login has just gathered. It becomes a session if the verdict allows it.
struct NewLogin {
  std::string envelope;
  std::string thumbprint;  // that the login wrote into `cnf.jkt`
};

struct Question {
  Endpoint endpoint = Endpoint::forward;
  std::string peer = {};
  std::optional<OriginalRequest> original = {};  // none for programs that name resource and action
  std::string resource = {};                     // empty: there is no route for it, so nobody may
  std::string action = {};
  bool is_public = false;
  Error no_route_error = {Code::field_not_allowed, "its route names no permission"};
  std::string bearer_site = {};  // its URL, if the request is for one
  std::string subject = {};      // AuthZEN: whom the program takes the person for; empty: anybody
  Shown shown = {};
  std::string cookies = {};  // the person's
  std::optional<Visitor> visitor = {};
  std::optional<NewLogin> new_login = {};
  std::string body = {};     // ssh_principals, certificate
  bool wants_page = false;   // a browser, which would rather be sent to a login than refused
  bool loads_tab = false;    // by GET, so a trip to the provider loses nothing
  bool takes_basic = false;  // git, at a site that takes tokens
};

// `malformed`: something that the endpoint needs is missing, is there twice, or is no such thing;
// `requester_not_allowed`: whoever asks is not at a trusted address.
Result<Question> read_question(const http::Request& request, Endpoint endpoint,
                               const Config& config);

// What an evaluation of OpenID AuthZEN asks, member by member: many may share some. Inside
// client/gateway only.

// None: the member is not there. An error is that of every question that rests on it.
struct Evaluation {
  struct Context {
    std::optional<Shown> shown = {};  // its `quorate`
    std::optional<OriginalRequest> original = {};
  };
  std::optional<Result<std::string>> subject = {};   // its `id`
  std::optional<Result<std::string>> action = {};    // its `name`
  std::optional<Result<std::string>> resource = {};  // TYPE/ID
  std::optional<Result<Context>> context = {};
};

// With the members of `shared` where `own` has none. They replace them whole: half a resource of
// each would be one that nobody named. `malformed`: one is wrong, or missing.
Status call(const Evaluation& own, const Evaluation& shared, Question& question);

// Questions in JSON, and what all questions begin with. Inside client/gateway only.

// What a person shows under this name, be it a header or a member: `attestation`, `session`,
// `dpop`, `challenge`, `signature`, `certificate`. Empty: nothing.
using FindText = std::function<Result<std::string>(const std::string& name)>;

// Who asks, and what the person shows in headers. The errors of read_question().
Result<Question> read_caller(const http::Request& request, Endpoint endpoint, const Config& config);

// The JSON object that was posted; for `authzen` not under another type's name.
Result<nlohmann::json> read_json(const http::Request& request, Endpoint endpoint);
// `authzen`, below. All else in it is passed over.
[[nodiscard]] Evaluation read_evaluation(const nlohmann::json& body);

}  // namespace quorate::gateway
