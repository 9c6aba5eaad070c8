#include "client/gateway/question.h"

#include <algorithm>
#include <array>
#include <utility>

#include "client/gateway/program_question.h"
#include "platform/http/target.h"
#include "platform/text/characters.h"
#include "platform/text/lower_case.h"

namespace quorate::gateway {
namespace {

constexpr std::string_view envoy_prefix = "/v1/envoy";
constexpr std::string_view ingress_prefix = "/v1/ingress-nginx";

struct Place {
  std::string_view path;
  Endpoint endpoint;
  std::string_view name;
};
constexpr std::array places = {
    Place{"/v1/forward", Endpoint::forward, "forward"},
    Place{"/v1/nginx", Endpoint::nginx, "nginx"},
    Place{ingress_prefix, Endpoint::ingress_nginx, "ingress_nginx"},
    Place{envoy_prefix, Endpoint::envoy, "envoy"},
    Place{"/access/v1/evaluation", Endpoint::authzen, "authzen"},
    Place{"/v1/decision", Endpoint::decision, "decision"},
    Place{"/v1/ssh/principals", Endpoint::ssh_principals, "ssh_principals"},
    Place{"/quorate/challenge", Endpoint::challenge, "challenge"},
    Place{"/quorate/attestation", Endpoint::attestation, "attestation"},
    Place{"/quorate/certificate", Endpoint::certificate, "certificate"},
    Place{"", Endpoint::page, "page"},
};

Unexpected<Error> wrong(std::string_view header, std::string_view why) {
  return fail(Code::malformed, "the header " + std::string(header) + " " + std::string(why));
}

Result<std::string> header_or(const http::Request& request, std::string_view name,
                              std::string_view otherwise) {
  if (request.is_repeated(name)) return wrong(name, "is there twice");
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
  if (!is_host) return fail(Code::malformed, "the request names no host");
  return text;
}

Status set_target(OriginalRequest& original, std::string_view target) {
  QUORATE_TRY(http::Target parsed, http::parse_target(target, http::EscapedSlash::kept));
  original.path = std::move(parsed.path);
  original.target = target;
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
    return fail(Code::malformed, "`auth-url` must end with the site's name: " +
                                     std::string(ingress_prefix) + "/$host");
  }
  QUORATE_TRY(const std::string site, host_of(std::string(path.substr(ingress_prefix.size() + 1))));
  if (original.host != site && !original.host.starts_with(site + ":")) {
    return fail(Code::malformed, "the client asks " + site + " and writes " + original.host +
                                     " into the header Host");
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

// Headers are called as the members of JSON are, with our name before all but DPoP's.
Status read_headers(const http::Request& request, const Config& config, Shown& shown) {
  const auto find = [&](const std::string& what) -> Result<std::string> {
    if (what == "dpop") return header_or(request, what, "");
    if (what != "certificate") return header_or(request, "quorate-" + what, "");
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
  return read_shown(find, shown);
}

// Also one that sends a form, if it says so itself: what was typed is lost, but its person knows why.
bool is_browser(const http::Request& request, const OriginalRequest& original) {
  const bool is_read = original.method == "GET" || original.method == "HEAD";
  return request.is_for_a_person() && (is_read || request.header("sec-fetch-mode").has_value());
}

}  // namespace

std::string_view name(Endpoint endpoint) {
  return std::find_if(places.begin(), places.end(),
                      [&](const Place& place) { return place.endpoint == endpoint; })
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
  const auto found = std::find_if(places.begin(), places.end(),
                                  [&](const Place& place) { return place.path == path; });
  return found == places.end() ? std::nullopt : std::optional(found->endpoint);
}

Result<OriginalRequest> OriginalRequest::of(std::string method, std::string_view url) {
  const std::size_t after_scheme = url.find("://");
  const std::size_t slash = after_scheme == url.npos ? url.npos : url.find('/', after_scheme + 3);
  if (slash == url.npos) return fail(Code::malformed, "`url` is not SCHEME://HOST/PATH");
  OriginalRequest original;
  original.method = std::move(method);
  original.scheme = url.substr(0, after_scheme);
  original.host = url.substr(after_scheme + 3, slash - after_scheme - 3);
  QUORATE_CHECK(set_target(original, url.substr(slash)));
  return original;
}

std::string OriginalRequest::url() const { return scheme + "://" + host + target; }

Result<Question> read_asker(const http::Request& request, Endpoint endpoint, const Config& config) {
  // People come through the proxy too: nobody else has a reason to be here.
  if (!config.trusts(request.peer)) {
    return fail(Code::requester_not_allowed, request.peer + " is not among `trusted`");
  }
  Question question;
  question.endpoint = endpoint;
  question.peer = request.peer;
  QUORATE_CHECK(read_headers(request, config, question.shown));
  return question;
}

Result<Question> read_question(const http::Request& request, Endpoint endpoint,
                               const Config& config) {
  QUORATE_TRY(Question question, read_asker(request, endpoint, config));
  if (endpoint == Endpoint::authzen || endpoint == Endpoint::decision) {
    QUORATE_CHECK(read_program_question(request, question));
    return question;
  }
  if (endpoint == Endpoint::ssh_principals) {
    question.body = request.body;
    return question;
  }
  QUORATE_TRY(question.original, read_original(request, endpoint));
  if (endpoint == Endpoint::challenge || endpoint == Endpoint::attestation ||
      endpoint == Endpoint::certificate) {
    if (request.method != "POST") return fail(Code::malformed, "only POST is accepted here");
    if (endpoint != Endpoint::challenge) question.body = request.body;
    return question;
  }
  const auto route =
      config.route(question.original->method, question.original->host, question.original->path);
  if (route) {
    question.resource = (*route)->resource;
    question.action = (*route)->action;
  } else if (route.error().code == Code::malformed) {
    return Unexpected(route.error());
  } else {
    question.why_no_route = route.error().message;
  }
  QUORATE_TRY(question.cookies, header_or(request, "cookie", ""));
  question.wants_page = is_browser(request, *question.original);
  return question;
}

}  // namespace quorate::gateway
