// Who is logged in. A session is an attestation, and nothing beside it: each request is judged by
// the same ten steps as one that brings its envelope along, at that moment and by the newest
// revocation list. So a session dies when its attestation does, and whoever is revoked is out with
// his next click.
//
//   sessions.open({thumbprint_of(secret), aim}, {…}, now_s);       the cookie goes to the browser
//   const Session* session = sessions.find({thumbprint_of(cookie), aim}, now_s);
//
// One cookie serves all resources of a site that its browser has a session for: each has its own
// attestation, and all of them confirm the cookie's key.
//
// How long a browser is remembered, session after session, is `remember` in settings.h.
//
// A session that is over stays so, though the clock goes back.
//
// In memory only: after a restart browsers are sent through the login again, which their provider
// answers without asking them.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/base/secret_bytes.h"
#include "platform/http/message.h"

namespace quorate::login {

// What the roots vouch for, and where.
struct LoginTarget {
  std::string site;  // its URL
  std::string resource;
  std::string action;

  friend auto operator<=>(const LoginTarget&, const LoginTarget&) = default;
};

struct SessionKey {
  std::string thumbprint;
  LoginTarget login_target;

  friend auto operator<=>(const SessionKey&, const SessionKey&) = default;
};

struct Session {
  std::string envelope;         // JSON, as the roots signed it
  std::string browser;          // which logs out of all that it began
  std::string person;           // `sub.id`, for pages
  std::uint64_t expires_s = 0;  // the attestation's `exp`
};

class Sessions {
 public:
  struct Limits {
    std::size_t of_a_person = 64;                // the one that would end first makes room
    std::size_t bytes = std::size_t{256} << 20;  // of envelopes, all together
  };

  explicit Sessions(Limits limits = default_limits()) : limits_(limits) {}
  static Limits default_limits() { return {}; }

  // `busy` where there is no room. Sessions that are over make room; others never do, so that
  // nobody is logged out by strangers. One person at a time is behind a browser: another's sessions
  // there end.
  Status open(const SessionKey& key, Session session, std::uint64_t now_s);

  // None where there is no such session, or it is over. Valid until the next call.
  const Session* find(const SessionKey& key, std::uint64_t now_s);
  // All that this cookie opens at that site.
  std::vector<std::pair<SessionKey, Session>> all_of(const std::string& thumbprint,
                                                     const std::string& site, std::uint64_t now_s);

  void close_all_of(const std::string& browser);
  // The browser has another cookie now.
  void rename(const std::string& browser, const std::string& renewed);

  std::size_t size() const { return sessions_.size(); }

 private:
  template <typename Condition>
  void close_where(const Condition& condition);
  void make_room_for(const std::string& person);
  void see(std::uint64_t now_s);

  Limits limits_;
  std::map<SessionKey, Session> sessions_;
  std::size_t bytes_ = 0;
  std::uint64_t latest_s_ = 0;  // time that was seen, since it last went back
};

// Cookies that hold 256 random bits and nothing else.
//
//   __Host-quorate-browser   which browser began a login: who brings back a code must be the same
//   __Host-quorate-session   the session
//
// `__Host-` has browsers take them only from https, for this host alone and every path of it, so
// that neither a neighbour under the same domain nor a page without TLS can plant one. Without TLS,
// on loopback, they have the plain names, and no such promise: other ports share them.

enum class Transport { tls, plain };
enum class Cookie { browser, session };

using CookieSecret = SecretBytes<32>;

CookieSecret draw_cookie(Entropy& entropy);

// None where it is not there, is there twice, or has another form than ours.
std::optional<CookieSecret> read_cookie(const http::Request& request, Cookie cookie,
                                        Transport transport);

// The value of a header `Set-Cookie`: not for scripts, not for requests that other sites cause
// (other than following a link), and gone with the browser's session.
std::string set_cookie(Cookie cookie, Transport transport, const CookieSecret& secret);
std::string clear_cookie(Cookie cookie, Transport transport);

// What ties a session to its attestation. The 32 bytes in the session's cookie are the seed of an
// Ed25519 key, and the roots sign the thumbprint of that very key into `cnf`. So an attestation
// alone, copied from memory, a log or a backup, lets nobody in: what it takes is in one browser.
//
// The cookie itself is shown with each request, as any cookie. Whoever steals it from the browser
// is its user until the attestation ends, which is minutes.

// RFC 7638 of the public key, as `cnf.jkt` has it. It is also the name under which the session is
// kept, so that nothing that is kept opens it.
std::string thumbprint_of(const CookieSecret& secret);

}  // namespace quorate::login
