#include "client/gateway/login/sessions.h"

#include "crypto/base/base64url.h"
#include "crypto/ed25519/signing_key.h"
#include "proto/oidc/jwk.h"
#include "proto/oidc/jws.h"

namespace quorate::login {

template <typename Condition>
void Sessions::close_where(const Condition& condition) {
  std::erase_if(sessions_, [&](const auto& entry) {
    if (!condition(entry.first, entry.second)) return false;
    bytes_ -= entry.second.envelope.size();
    return true;
  });
}

// One look when time goes back, and not the latest time for ever: a clock that was far ahead for a
// moment would let nobody in until the next restart.
void Sessions::see(std::uint64_t now_s) {
  if (now_s < latest_s_) {
    close_where(
        [&](const SessionKey& /*key*/, const Session& one) { return latest_s_ >= one.expires_s; });
  }
  latest_s_ = now_s;
}

Status Sessions::open(const SessionKey& key, Session session, std::uint64_t now_s) {
  see(now_s);
  close_where([&](const SessionKey& one, const Session& other) {
    return now_s >= other.expires_s || one == key ||
           (other.browser == session.browser && other.person != session.person);
  });
  if (bytes_ + session.envelope.size() > limits_.bytes) {
    return fail(Code::busy, "too many people are logged in for this gateway's memory");
  }
  make_room_for(session.person);
  bytes_ += session.envelope.size();
  sessions_.emplace(key, std::move(session));
  return Done{};
}

const Session* Sessions::find(const SessionKey& key, std::uint64_t now_s) {
  see(now_s);
  const auto found = sessions_.find(key);
  return found == sessions_.end() || now_s >= found->second.expires_s ? nullptr : &found->second;
}

std::vector<std::pair<SessionKey, Session>> Sessions::all_of(const std::string& thumbprint,
                                                             const std::string& site,
                                                             std::uint64_t now_s) {
  see(now_s);
  std::vector<std::pair<SessionKey, Session>> out;
  for (auto one = sessions_.lower_bound({thumbprint, {site, "", ""}}); one != sessions_.end();
       ++one) {
    if (one->first.thumbprint != thumbprint || one->first.login_target.site != site) break;
    if (now_s < one->second.expires_s) out.emplace_back(*one);
  }
  return out;
}

void Sessions::close_all_of(const std::string& browser) {
  close_where(
      [&](const SessionKey& /*key*/, const Session& one) { return one.browser == browser; });
}

void Sessions::rename(const std::string& browser, const std::string& renewed) {
  for (auto& [key, session] : sessions_) {
    if (session.browser == browser) session.browser = renewed;
  }
}

void Sessions::make_room_for(const std::string& person) {
  auto first = sessions_.end();
  std::size_t theirs = 0;
  for (auto one = sessions_.begin(); one != sessions_.end(); ++one) {
    if (one->second.person != person) continue;
    ++theirs;
    if (first == sessions_.end() || one->second.expires_s < first->second.expires_s) first = one;
  }
  if (theirs < limits_.of_a_person) return;
  bytes_ -= first->second.envelope.size();
  sessions_.erase(first);
}

std::string thumbprint_of(const CookieSecret& secret) {
  const ed25519::SigningKey key(secret);
  return jose::thumbprint_of(jose::jwk_of(ssh::PublicKey::of(key.public_key())));
}

namespace {

std::string attributes(Transport transport) {
  return std::string("; Path=/; HttpOnly; SameSite=Lax") +
         (transport == Transport::tls ? "; Secure" : "");
}

std::string cookie_name(Cookie cookie, Transport transport) {
  return std::string(transport == Transport::tls ? "__Host-" : "") +
         (cookie == Cookie::browser ? "quorate-browser" : "quorate-session");
}

}  // namespace

CookieSecret draw_cookie(Entropy& entropy) {
  CookieSecret secret;
  entropy.fill(secret.writable());
  return secret;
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
