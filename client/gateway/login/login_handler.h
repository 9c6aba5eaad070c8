// The gateway's pages for browsers, under /quorate/:
//
//   /quorate/login?to=/page   where a proxy sends whoever has no session: a page with one button,
//                             or straight on, for a browser that was here before.
//                             `for=POST&` before `to`: for a form, which may have its own route
//                             `renew&` in its place: the browser has a session that still holds
//   /quorate/start?to=/page   the button; on to the provider. `at=%23part&` first: the fragment
//   /quorate/callback         back from the provider: the redirect URI
//   /quorate/wait?login=17.T  while the roots are asked
//   /quorate/session          who one is here, and the way out
//   /quorate/logout           a button; POST logs out
//
// `to` is the rest of the query, as it stands: nginx can't encode `$request_uri`. Whatever it says
// is a page of the site that the browser is at.
//
//   auto reply = handler.visit(request, now);        an answer, or what to wait for
//   for (const Task& task : handler.logins().take_tasks()) …
//   …  after each event, and at last with WaitState::ended:
//   std::optional<Answer> answer = handler.answer(waiter, state, now);
//
// And for the gateway's decisions, which treat a session as any attestation: visitor().

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "client/gateway/login/logins.h"
#include "client/gateway/login/pages.h"
#include "client/gateway/question.h"
#include "platform/http/message.h"

namespace quorate::login {

// What a browser wanted when it was sent here.
struct Destination {
  std::string target = "/";  // a page of the site, as the browser writes it
  std::string path = "/";    // without the query
  std::string method = "GET";
  std::string fragment = {};  // with its `#`
  bool is_renewal = false;

  std::string query() const;  // that says all but the fragment
};

// What that takes, by the gateway's routes. None: nobody gets there.
using FindTarget =
    std::function<std::optional<LoginTarget>(const Site& site, const Destination& wanted)>;

// Somebody whose login is not as far yet.
struct Waiter {
  std::uint64_t login;
  const Site* site;
  std::string browser;
  std::string ticket;
  std::string to;
  std::string browser_cookie;  // `Set-Cookie`; may be empty
};

enum class WaitState { lasts, ended };

class LoginHandler {
 public:
  // The settings and the entropy outlive it.
  LoginHandler(const Settings& settings, FindTarget find_aim, SessionStore sessions,
               Entropy& entropy)
      : settings_(settings),
        find_aim_(std::move(find_aim)),
        entropy_(entropy),
        sessions_(std::move(sessions)),
        logins_(settings, sessions_, entropy),
        pages_(settings.label) {}

  // The header `Host` says at which site the browser is.
  std::variant<Answer, Waiter> visit(const http::Request& request, Moment now);

  // None while there is nothing to say and the wait lasts; afterwards always an answer.
  std::optional<Answer> answer(const Waiter& waiter, WaitState state, Moment now);

  // For tasks, and what came of them.
  Logins& logins() { return logins_; }

  // By the header `Cookie`. None: no site or no cookie of ours.
  std::optional<gateway::Visitor> visitor(std::string_view host, const std::string& cookies) const;

  // Where to send a browser that has no session for `target`, a path with its query as the browser
  // wrote it, by this method: a whole URL. Empty: it is at no site of ours.
  std::string login_url(std::string_view host, const std::string& target, std::string_view method,
                        bool is_renewal = false) const;

 private:
  using Request = http::Request;

  std::variant<Answer, Waiter> start(const Site& site, const Request& request, Moment now);
  std::variant<Answer, Waiter> come_back(const Site& site, const Request& request, Moment now);
  std::variant<Answer, Waiter> greet(const Site& site, const Request& request, Moment now);
  // Session::identity of whoever is here, or was. Empty: unknown.
  Result<std::string> identity_at(const Site& site, const Request& request, Moment now) const;
  std::uint64_t cookie_lifetime_s() const;
  Answer wait(const Site& site, const Request& request, Moment now);
  Answer show_sessions(const Site& site, const Request& request, Moment now);
  Answer log_out(const Site& site, const Request& request, Moment now);

  const Settings& settings_;
  const FindTarget find_aim_;
  Entropy& entropy_;
  const SessionStore sessions_;
  Logins logins_;
  Pages pages_;
};

}  // namespace quorate::login
