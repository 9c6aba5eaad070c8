#include "client/gateway/login/cookies.h"

#include "crypto/base/base64url.h"
#include "proto/encoding/labelled.h"
#include "proto/oidc/jws.h"

namespace quorate::login {
namespace {

std::string attributes(const Site& site, std::uint64_t max_age_s) {
  return "; Path=/; HttpOnly; SameSite=Lax; Max-Age=" + std::to_string(max_age_s) +
         (site.has_tls() ? "; Secure" : "");
}

std::string cookie_name(Cookie cookie, const Site& site) {
  return std::string(site.has_tls() ? "__Host-" : "") +
         (cookie == Cookie::browser ? "quorate-browser" : "quorate-session");
}

}  // namespace

CookieSecret draw_cookie(Entropy& entropy) {
  CookieSecret secret;
  entropy.fill(secret.writable());
  return secret;
}

std::optional<CookieSecret> read_cookie(const http::Request& request, Cookie cookie,
                                        const Site& site) {
  const auto text = http::cookie(request, cookie_name(cookie, site));
  if (!text) return std::nullopt;
  Result<Bytes> bytes = jose::from_base64url(*text, "the cookie");
  if (!bytes || bytes->size() != 32) return std::nullopt;
  return CookieSecret(std::span<std::uint8_t, 32>(*bytes));
}

std::string cookie_id(const CookieSecret& secret) {
  return to_base64url(encoding::hash("cookie", secret.expose()));
}

std::string cookie_id(const http::Request& request, Cookie cookie, const Site& site) {
  const auto secret = read_cookie(request, cookie, site);
  return secret ? cookie_id(*secret) : "";
}

std::string set_cookie(Cookie cookie, const Site& site, const CookieSecret& secret,
                       std::uint64_t max_age_s) {
  return cookie_name(cookie, site) + "=" + to_base64url(secret.expose()) +
         attributes(site, max_age_s);
}

std::string clear_cookie(Cookie cookie, const Site& site) {
  return cookie_name(cookie, site) + "=" + attributes(site, 0);
}

}  // namespace quorate::login
