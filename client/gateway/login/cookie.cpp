#include "client/gateway/login/cookie.h"

#include "crypto/base/base64url.h"
#include "platform/http/fields.h"
#include "proto/oidc/strict_json.h"

namespace quorate::login {
namespace {

std::string attributes(Transport transport) {
  return std::string("; Path=/; HttpOnly; SameSite=Lax") +
         (transport == Transport::tls ? "; Secure" : "");
}

}  // namespace

CookieSecret draw_cookie(Entropy& entropy) {
  CookieSecret secret;
  entropy.fill(secret.writable());
  return secret;
}

std::string cookie_name(Cookie cookie, Transport transport) {
  return std::string(transport == Transport::tls ? "__Host-" : "") +
         (cookie == Cookie::browser ? "quorate-browser" : "quorate-session");
}

std::optional<CookieSecret> read_cookie(const http::Request& request, Cookie cookie,
                                        Transport transport) {
  const auto text = http::cookie(request, cookie_name(cookie, transport));
  if (!text) return std::nullopt;
  Result<Bytes> bytes = jose::from_base64url(*text, "the cookie");
  if (!bytes || bytes->size() != 32) return std::nullopt;
  return CookieSecret(std::span<std::uint8_t, 32>(*bytes));
}

std::string set_cookie(Cookie cookie, Transport transport, const CookieSecret& secret) {
  return cookie_name(cookie, transport) + "=" + to_base64url(secret.expose()) +
         attributes(transport);
}

std::string clear_cookie(Cookie cookie, Transport transport) {
  return cookie_name(cookie, transport) + "=" + attributes(transport) + "; Max-Age=0";
}

}  // namespace quorate::login
