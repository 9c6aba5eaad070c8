#include "client/gateway/question.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/attestation/dsse_envelope.h"
#include "proto/oidc/jws.h"
#include "proto/ssh/armour.h"

namespace quorate::gateway {
namespace {

using nlohmann::json;

constexpr std::string_view envoy_prefix = "/v1/envoy";
constexpr std::string_view ingress_prefix = "/v1/ingress-nginx";

struct Position {
  std::string_view path;
  Endpoint endpoint;
  std::string_view name;
};
constexpr std::array endpoint_routes = {
    Position{"/v1/forward", Endpoint::forward, "forward"},
    Position{"/v1/nginx", Endpoint::nginx, "nginx"},
    Position{ingress_prefix, Endpoint::ingress_nginx, "ingress_nginx"},
    Position{envoy_prefix, Endpoint::envoy, "envoy"},
    Position{"/access/v1/evaluation", Endpoint::authzen, "authzen"},
    Position{"/v1/decision", Endpoint::decision, "decision"},
    Position{"/v1/ssh/principals", Endpoint::ssh_principals, "ssh_principals"},
    Position{"/quorate/challenge", Endpoint::challenge, "challenge"},
    Position{"/quorate/attestation", Endpoint::attestation, "attestation"},
    Position{"/quorate/token", Endpoint::token, "token"},
    Position{"/quorate/certificate", Endpoint::certificate, "certificate"},
    Position{"", Endpoint::page, "page"},
};

Unexpected<Error> wrong(std::string_view header, std::string_view reason) {
  return fail(Code::malformed, "the header " + std::string(header) + " " + std::string(reason));
}

Result<std::string> header_or(const http::Request& request, std::string_view name,
                              std::string_view otherwise) {
  if (request.is_repeated(name)) return wrong(name, "appears twice");
  return std::string(request.header(name).value_or(otherwise));
}

Result<std::string> header(const http::Request& request, std::string_view name) {
  QUORATE_TRY(std::string value, header_or(request, name, ""));
  if (value.empty()) return wrong(name, "is missing: the proxy must set it");
  return value;
}

Result<std::string> host_of(std::string text) {
  text = in_lower_case(text);
  const bool is_host =
      !text.empty() && text.size() <= 260 && is_made_of(text, Letters::lower_case, ".-:[]_");
  if (!is_host)
    return fail(Code::malformed, "the request names no host, or one that is not a valid host name");
  return text;
}

Status set_target(OriginalRequest& original, std::string_view target) {
  const auto is_blank = [](unsigned char c) { return c <= 0x20 || c == 0x7f; };
  if (!target.starts_with('/') || std::ranges::any_of(target, is_blank))
    return fail(Code::malformed,
                "the path of a request must begin with a slash, and have no blanks");
  for (const char& c : target) {
    if (is_printable(c)) {
      original.target += c;
    } else {
      original.target += http::percent_encode({&c, 1});
    }
  }
  original.path = original.written_path();
  if (original.path.size() > http::target_limit)
    return fail(Code::too_large, "the path of a request is longer than 8,192 characters");
  if (auto parsed = http::parse_target(original.path, http::EscapedSlash::kept))
    original.path = std::move(parsed->path);
  return Done{};
}

// Method and URI under the names that this kind of proxy has for them.
Result<OriginalRequest> read_forwarded(const http::Request& request, std::string_view method,
                                       std::string_view uri) {
  OriginalRequest original;
  QUORATE_TRY(original.method, header(request, method));
  QUORATE_TRY(const std::string target, header(request, uri));
  QUORATE_CHECK(set_target(original, target));
  QUORATE_TRY(const std::string host, header(request, "x-forwarded-host"));
  QUORATE_TRY(original.host, host_of(host));
  return original;
}

// What stands in `X-Original-URL` names the host that the client wrote into `Host`, and nginx may
// have chosen the site by the request's first line. The site's own name ends our path.
Result<OriginalRequest> read_ingress(const http::Request& request) {
  QUORATE_TRY(std::string method, header(request, "x-original-method"));
  QUORATE_TRY(const std::string url, header(request, "x-original-url"));
  QUORATE_TRY(OriginalRequest original, OriginalRequest::of(std::move(method), url));
  QUORATE_TRY(original.host, host_of(std::move(original.host)));
  const std::string_view path = request.path;
  if (path.size() <= ingress_prefix.size() + 1) {
    return fail(Code::malformed,
                "the ingress-nginx annotation `auth-url` must end with the site's name: " +
                    std::string(ingress_prefix) + "/$host");
  }
  QUORATE_TRY(const std::string site, host_of(std::string(path.substr(ingress_prefix.size() + 1))));
  if (original.host != site && !original.host.starts_with(site + ":")) {
    return fail(Code::malformed,
                "the request is for " + site + " but has " + original.host + " in its Host header");
  }
  return original;
}

// The request itself, which the proxy passed on.
Result<OriginalRequest> read_direct(const http::Request& request, std::string_view prefix) {
  OriginalRequest original;
  original.method = request.method;
  // The prefix has nothing to decode, so it is as long in both.
  QUORATE_CHECK(set_target(original, std::string_view(request.target).substr(prefix.size())));
  QUORATE_TRY(const std::string host, header(request, "host"));
  QUORATE_TRY(original.host, host_of(host));
  return original;
}

Result<OriginalRequest> read_original(const http::Request& request, Endpoint endpoint) {
  if (endpoint == Endpoint::ingress_nginx) return read_ingress(request);
  Result<OriginalRequest> original =
      endpoint == Endpoint::forward
          ? read_forwarded(request, "x-forwarded-method", "x-forwarded-uri")
      : endpoint == Endpoint::nginx ? read_forwarded(request, "x-original-method", "x-original-uri")
      : endpoint == Endpoint::envoy ? read_direct(request, envoy_prefix)
                                    : read_direct(request, "");
  if (!original) return original;
  // Only DPoP compares it; a proof for another scheme then proves nothing.
  QUORATE_TRY(original->scheme, header_or(request, "x-forwarded-proto", "https"));
  return original;
}

// Not in constant time: an attestation opens nothing without its holder's key.
Result<Bytes> attestation_bytes(std::string_view base64url) {
  Result<Bytes> bytes = attestation::from_url_base64(base64url, attestation::Padding::forbidden);
  if (bytes) return bytes;
  return fail(Code::malformed,
              "the attestation that the client sent is not canonical base64url without padding");
}

// `malformed`, and the errors of `find`.
Status read_shown(const FindText& find, Shown& presented) {
  QUORATE_TRY(const std::string base64url, find("attestation"));
  if (!base64url.empty()) {
    QUORATE_TRY(const Bytes envelope, attestation_bytes(base64url));
    presented.attestation = text_of(envelope);
  }
  QUORATE_TRY(presented.session, find("session"));
  QUORATE_TRY(presented.dpop, find("dpop"));
  QUORATE_TRY(presented.challenge, find("challenge"));
  QUORATE_TRY(const std::string base64, find("signature"));
  if (!base64.empty()) {
    QUORATE_TRY(const Bytes blob, ssh::from_base64(base64));
    presented.signature = text_of(blob);
  }
  QUORATE_TRY(presented.certificate, find("certificate"));
  return Done{};
}

// Headers are called as the members of JSON are, with our name before all but DPoP's.
Status read_headers(const http::Request& request, const Config& config, Shown& presented) {
  const auto find = [&](const std::string& name) -> Result<std::string> {
    if (name == "dpop") return header_or(request, name, "");
    if (name != "certificate") return header_or(request, "quorate-" + name, "");
    if (config.certificate_header.empty()) return std::string();
    QUORATE_TRY(std::string value, header_or(request, config.certificate_header, ""));
    // As RFC 9440 writes it, all but the client's own: nobody has proved their keys.
    if (config.certificate_header == "client-cert-chain" && value.starts_with(':')) {
      return wrong(config.certificate_header, "has no certificate of the client itself");
    }
    // Traefik writes all that the client sent, in the order of the handshake: TLS has proved the
    // key of the first. What stood there before is replaced, so that nobody puts one in front.
    if (config.certificate_header == "x-forwarded-tls-client-cert") {
      value.resize(std::min(value.find(','), value.size()));
    }
    return value;
  };
  return read_shown(find, presented);
}

// Also one that sends a form, if it says so itself: what was typed is lost, but its person knows
// why.
bool is_browser(const http::Request& request, const OriginalRequest& original) {
  const bool is_read = original.method == "GET" || original.method == "HEAD";
  return request.is_for_a_person() && (is_read || request.header("sec-fetch-mode").has_value());
}

// Basic is for git alone, since browsers also send a remembered password when another site asks
// them to.
Status read_authorization(const http::Request& request, const Config& config, Question& question) {
  const auto site = std::ranges::find_if(
      config.bearer_sites,
      [&](const attestation::Site& candidate) { return candidate.is_at(question.original->host); });
  if (site == config.bearer_sites.end()) return Done{};
  question.bearer_site = site->url;
  question.takes_basic = request.header("user-agent").value_or("").starts_with("git");
  QUORATE_TRY(const std::string authorization, header_or(request, "authorization", ""));
  std::string_view value = authorization;
  const std::string scheme = in_lower_case(take_until(value, ' '));
  while (value.starts_with(' ')) value.remove_prefix(1);
  if (scheme == "bearer") question.shown.token = value;
  if (scheme == "basic" && question.takes_basic) {
    const Bytes pair = ssh::from_base64(value).value_or(Bytes());
    std::string_view password = text_of(pair);
    take_until(password, ':');
    question.shown.token = password;
  }
  return Done{};
}

constexpr std::array shown_members = {"attestation", "session",     "dpop",   "challenge",
                                      "signature",   "certificate", "method", "url"};

Result<std::string> text(const json& object, const char* member, std::string_view where) {
  const auto found = object.find(member);
  if (found == object.end() || !found->is_string() ||
      found->get_ref<const std::string&>().empty()) {
    return fail(Code::malformed,
                std::string(where) + "`" + member + "` is missing, empty, or not a string");
  }
  return found->get<std::string>();
}

Result<std::string> text_if_there(const json& object, const char* member, std::string_view where) {
  if (!object.contains(member)) return std::string();
  return text(object, member, where);
}

Unexpected<Error> no_object(std::string_view member) {
  return fail(Code::malformed,
              "`" + std::string(member) + "` in the AuthZEN request is missing, or not an object");
}

// What DPoP binds a proof to: "https://host/path".
Status read_original(const json& presented, std::optional<OriginalRequest>& original) {
  if (!presented.contains("url") && !presented.contains("method")) return Done{};
  QUORATE_TRY(std::string method, text(presented, "method", ""));
  QUORATE_TRY(const std::string url, text(presented, "url", ""));
  QUORATE_TRY(original, OriginalRequest::of(std::move(method), url));
  return Done{};
}

Status read_members(const json& from, Shown& presented, std::optional<OriginalRequest>& original) {
  const auto find = [&](const std::string& member) {
    return text_if_there(from, member.c_str(), "");
  };
  QUORATE_CHECK(read_shown(find, presented));
  return read_original(from, original);
}

// A misspelt member would silently mean that nothing was shown.
Status check_known(const json& object, std::initializer_list<std::string_view> others) {
  for (const auto& [name, value] : object.items()) {
    const bool is_known = std::ranges::find(shown_members, name) != shown_members.end() ||
                          std::ranges::find(others, name) != others.end();
    if (!is_known)
      return fail(Code::malformed,
                  "unknown member `" + name + "` in the JSON request to the gateway");
  }
  return Done{};
}

Status read_decision(const json& body, Question& question) {
  QUORATE_CHECK(check_known(body, {"resource", "action"}));
  QUORATE_TRY(question.resource, text(body, "resource", ""));
  QUORATE_TRY(question.action, text(body, "action", ""));
  return read_members(body, question.shown, question.original);
}

Result<std::string> read_subject(const json& subject) {
  QUORATE_CHECK(text(subject, "type", "subject: "));
  return text(subject, "id", "subject: ");
}

Result<std::string> read_action(const json& action) { return text(action, "name", "action: "); }

Result<std::string> read_resource(const json& resource) {
  QUORATE_TRY(const std::string type, text(resource, "type", "resource: "));
  // Else two resources would have one name.
  if (type.find('/') != type.npos)
    return fail(Code::malformed, "resource: `type` must not contain a slash");
  QUORATE_TRY(const std::string id, text(resource, "id", "resource: "));
  return type + "/" + id;
}

Result<Evaluation::Context> read_context(const json& context) {
  Evaluation::Context out;
  const auto presented = context.find("quorate");
  if (presented == context.end()) return out;
  if (!presented->is_object()) return no_object("quorate");
  QUORATE_CHECK(check_known(*presented, {}));
  QUORATE_CHECK(read_members(*presented, out.shown.emplace(), out.original));
  return out;
}

// What `read` makes of this member, which must be an object.
template <typename Value>
std::optional<Result<Value>> member(const json& body, const char* name,
                                    Result<Value> (*read)(const json&)) {
  const auto found = body.find(name);
  if (found == body.end()) return std::nullopt;
  return found->is_object() ? read(*found) : Result<Value>(no_object(name));
}

template <typename Value>
Result<Value> one_of(const std::optional<Result<Value>>& own,
                     const std::optional<Result<Value>>& shared, std::string_view name) {
  if (own) return *own;
  return shared ? *shared : Result<Value>(no_object(name));
}

// Or nothing, or a form, which is what curl calls all that it sends.
bool is_called_json(const http::Request& request) {
  std::string type = in_lower_case(request.header("content-type").value_or("application/json"));
  type.resize(std::min(type.find_first_of("; "), type.size()));
  return type == "application/json" || type == "application/x-www-form-urlencoded";
}

// `authzen`:   {"subject": {"type", "id"}, "action": {"name"}, "resource": {"type", "id"},
//               "context": {"quorate": {…}}}; the resource is TYPE/ID. What AuthZEN has besides is
//               passed over.
// `decision`:  {"resource", "action", "method"?, "url"?, …}, and nothing besides.
// In `…` stands what the person shows. Method and URL are those of the person's request, for DPoP.
Status read_program_question(const http::Request& request, Question& question) {
  QUORATE_TRY(const json body, read_json(request, question.endpoint));
  return question.endpoint == Endpoint::authzen ? call(read_evaluation(body), {}, question)
                                                : read_decision(body, question);
}

}  // namespace

std::string_view name(Endpoint endpoint) {
  return std::find_if(endpoint_routes.begin(), endpoint_routes.end(),
                      [&](const Position& position) { return position.endpoint == endpoint; })
      ->name;
}

std::optional<Endpoint> endpoint_at(std::string_view path) {
  if (path.empty()) return std::nullopt;
  if (path.starts_with(envoy_prefix) && path.substr(envoy_prefix.size()).starts_with('/')) {
    return Endpoint::envoy;
  }
  if (path.starts_with(ingress_prefix) && path.substr(ingress_prefix.size()).starts_with('/')) {
    return Endpoint::ingress_nginx;
  }
  const auto found = std::find_if(endpoint_routes.begin(), endpoint_routes.end(),
                                  [&](const Position& position) { return position.path == path; });
  return found == endpoint_routes.end() ? std::nullopt : std::optional(found->endpoint);
}

Result<OriginalRequest> OriginalRequest::of(std::string method, std::string_view url) {
  const std::size_t after_scheme = url.find("://");
  const std::size_t slash = after_scheme == url.npos ? url.npos : url.find('/', after_scheme + 3);
  if (slash == url.npos)
    return fail(Code::malformed,
                "the original request's URL (`url`, or the header X-Original-URL) must have the "
                "form SCHEME://HOST/PATH");
  OriginalRequest original;
  original.method = std::move(method);
  original.scheme = url.substr(0, after_scheme);
  original.host = url.substr(after_scheme + 3, slash - after_scheme - 3);
  QUORATE_CHECK(set_target(original, url.substr(slash)));
  return original;
}

std::string OriginalRequest::url() const { return scheme + "://" + host + target; }

Result<Question> read_caller(const http::Request& request, Endpoint endpoint,
                             const Config& config) {
  // People come through the proxy too: nobody else has a reason to be here.
  if (!config.trusts(request.peer)) {
    return fail(Code::requester_not_allowed,
                request.peer + " is not listed in `trusted` in gateway.toml");
  }
  Question question;
  question.endpoint = endpoint;
  question.peer = request.peer;
  QUORATE_CHECK(read_headers(request, config, question.shown));
  return question;
}

Result<Question> read_question(const http::Request& request, Endpoint endpoint,
                               const Config& config) {
  QUORATE_TRY(Question question, read_caller(request, endpoint, config));
  if (endpoint == Endpoint::authzen || endpoint == Endpoint::decision) {
    QUORATE_CHECK(read_program_question(request, question));
    return question;
  }
  if (endpoint == Endpoint::ssh_principals) {
    question.body = request.body;
    return question;
  }
  QUORATE_TRY(question.original, read_original(request, endpoint));
  QUORATE_CHECK(read_authorization(request, config, question));
  if (endpoint == Endpoint::challenge || endpoint == Endpoint::attestation ||
      endpoint == Endpoint::token || endpoint == Endpoint::certificate) {
    if (request.method != "POST") return fail(Code::malformed, "only POST is accepted here");
    if (endpoint != Endpoint::challenge) question.body = request.body;
    return question;
  }
  const auto route = config.route(question.original->method, question.original->host,
                                  question.original->written_path());
  if (route) {
    question.resource = (*route)->resource;
    question.action = (*route)->action;
    // The gateway's own pages are never public.
    question.is_public = (*route)->is_public() && endpoint != Endpoint::page;
  } else {
    question.no_route_error = route.error();
  }
  QUORATE_TRY(question.cookies, header_or(request, "cookie", ""));
  // A cookie does not count beside a session, so a login would not help.
  question.wants_page = question.shown.session.empty() && is_browser(request, *question.original);
  question.loads_tab = question.wants_page && question.original->method == "GET" &&
                       request.header("sec-fetch-dest") == "document" &&
                       !request.header("sec-purpose");
  return question;
}

Evaluation read_evaluation(const json& body) {
  return {member(body, "subject", read_subject), member(body, "action", read_action),
          member(body, "resource", read_resource), member(body, "context", read_context)};
}

Status call(const Evaluation& own, const Evaluation& shared, Question& question) {
  QUORATE_TRY(question.subject, one_of(own.subject, shared.subject, "subject"));
  QUORATE_TRY(question.action, one_of(own.action, shared.action, "action"));
  QUORATE_TRY(question.resource, one_of(own.resource, shared.resource, "resource"));
  if (!own.context && !shared.context) return Done{};
  QUORATE_TRY(Evaluation::Context context, one_of(own.context, shared.context, "context"));
  if (!context.shown) return Done{};
  // These may also come in headers.
  if (context.shown->attestation.empty()) context.shown->attestation = question.shown.attestation;
  if (context.shown->signature.empty()) context.shown->signature = question.shown.signature;
  question.shown = *std::move(context.shown);
  question.original = std::move(context.original);
  return Done{};
}

Result<json> read_json(const http::Request& request, Endpoint endpoint) {
  if (request.method != "POST") return fail(Code::malformed, "only POST is accepted here");
  if (endpoint == Endpoint::authzen && !is_called_json(request)) {
    return fail(Code::malformed, "the Content-Type must be application/json");
  }
  return jose::parse_object(request.body, "the request body");
}

}  // namespace quorate::gateway
