// Cookies that hold 256 random bits and nothing else.
//
//   __Host-quorate-browser   which browser began a login: who brings back a code must be the same
//   __Host-quorate-session   the session; each login sets a new one
//
// `__Host-` has browsers take them only from https, for this host alone and every path of it, so
// that neither a neighbour under the same domain nor a page without TLS can plant one. Without TLS,
// on loopback, they have the plain names, and no such promise.

#pragma once

#include <optional>
#include <string>

#include "crypto/base/entropy.h"
#include "crypto/base/secret_bytes.h"
#include "platform/http/message.h"
#include "proto/attestation/site.h"

namespace quorate::login {

using attestation::Site;

enum class Cookie { browser, session };

using CookieSecret = SecretBytes<32>;

CookieSecret draw_cookie(Entropy& entropy);

// None where it is not there, is there twice, or has another form than ours.
std::optional<CookieSecret> read_cookie(const http::Request& request, Cookie cookie,
                                        const Site& site);

// Its hash, under which things are kept, so that nothing that is kept opens them.
std::string cookie_id(const CookieSecret& secret);
// Empty where read_cookie() finds none.
std::string cookie_id(const http::Request& request, Cookie cookie, const Site& site);

// The value of a header `Set-Cookie`: not for scripts, and not for requests that other sites cause
// (other than following a link).
std::string set_cookie(Cookie cookie, const Site& site, const CookieSecret& secret,
                       std::uint64_t max_age_s);
std::string clear_cookie(Cookie cookie, const Site& site);

}  // namespace quorate::login
