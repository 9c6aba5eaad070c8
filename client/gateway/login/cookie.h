// Cookies that hold 256 random bits and nothing else.
//
//   __Host-quorate-browser   which browser began a login: who brings back a code must be the same
//   __Host-quorate-session   the session
//
// `__Host-` has browsers take them only from https, for this host alone and every path of it, so
// that neither a neighbour under the same domain nor a page without TLS can plant one. Without TLS,
// on loopback, they have the plain names, and no such promise: other ports share them.

#pragma once

#include <optional>
#include <string>

#include "crypto/base/entropy.h"
#include "crypto/base/secret_bytes.h"
#include "platform/http/message.h"

namespace quorate::login {

enum class Transport { tls, plain };
enum class Cookie { browser, session };

using CookieSecret = SecretBytes<32>;

CookieSecret draw_cookie(Entropy& entropy);

std::string cookie_name(Cookie cookie, Transport transport);

// None where it is not there, is there twice, or has another form than ours.
std::optional<CookieSecret> read_cookie(const http::Request& request, Cookie cookie,
                                        Transport transport);

// The value of a header `Set-Cookie`: not for scripts, not for requests that other sites cause
// (other than following a link), and gone with the browser's session.
std::string set_cookie(Cookie cookie, Transport transport, const CookieSecret& secret);
std::string clear_cookie(Cookie cookie, Transport transport);

}  // namespace quorate::login
