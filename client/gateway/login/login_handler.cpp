#include "client/gateway/login/login_handler.h"

#include "crypto/base/printable.h"
#include "platform/text/strings.h"

namespace quorate::login {
namespace {

constexpr std::size_t max_target_length = 8'100;  // with our path before it, what proxies take
constexpr std::size_t max_method_length = 32;

// What stands between `name` and the next `&`, if the query begins with it.
std::optional<std::string_view> take_parameter(std::string_view& query, std::string_view name) {
  if (!query.starts_with(name)) return std::nullopt;
  return take_until(query, '&').substr(name.size());
}

bool fits_a_header(std::string_view text) {
  return is_printable(text) && text.find(' ') == text.npos;
}

// What stands after `to=`; else the site's first page. The site's URL comes before it in every
// redirect, so that it never names a host.
Destination destination_in(std::string_view query) {
  Destination wanted;
  const std::string fragment =
      http::percent_decode(take_parameter(query, "at=").value_or("")).value_or("");
  if (fragment.starts_with('#') && fits_a_header(fragment)) wanted.fragment = fragment;
  wanted.is_renewal = take_parameter(query, "renew").has_value();
  const std::string_view method = take_parameter(query, "for=").value_or("");
  if (!method.empty() && method.size() <= max_method_length &&
      method.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ") == method.npos)
    wanted.method = method;
  if (take_until(query, '=') != "to" || !query.starts_with('/') ||
      query.size() > max_target_length || !fits_a_header(query))
    return {};
  wanted.target = query;
  wanted.path = take_until(query, '?');
  // Not to a page of the login: that would lead in circles.
  const bool is_ours = wanted.path.starts_with("/quorate/") && wanted.path != whoami_path;
  return is_ours || wanted.path.find('\\') != std::string::npos ? Destination{} : wanted;
}

// A form on one of our own pages was sent, and not one of somebody else's.
bool is_from_here(const Site& site, const http::Request& request) {
  const auto fetched_by = request.header("sec-fetch-site");
  return fetched_by ? *fetched_by == "same-origin" : request.header("origin") == site.url;
}

Answer nothing_but(std::string_view method) {
  return {405, "", "", {{"Allow", std::string(method)}}};
}

Failure failure_of(const Error& error) { return {error.code, error.message}; }

}  // namespace

std::string Destination::query() const {
  const bool is_read = method == "GET" || method == "HEAD";
  return std::string(is_renewal ? "renew&" : "") +
         (is_read ? "" : "for=" + http::percent_encode(method) + "&") + "to=" + target;
}

// With the site before it: Traefik would put the gateway's own address there.
std::string LoginHandler::login_url(std::string_view host, const std::string& target,
                                    std::string_view method, bool is_renewal) const {
  const Site* site = settings_.site_at(host);
  if (site == nullptr) return "";
  std::string url = site->url + std::string(login_path);
  if (target.size() > max_target_length) return is_renewal ? "" : url;
  return url + "?" + Destination{target, "", std::string(method), "", is_renewal}.query();
}

std::uint64_t LoginHandler::cookie_lifetime_s() const {
  return std::max(settings_.ttl_s + settings_.remember_s, statement::longest_access_s);
}

std::variant<Answer, Waiter> LoginHandler::visit(const Request& request, Moment now) {
  const Site* site = settings_.site_at(request.header("host").value_or(""));
  if (site == nullptr) return Answer{421, "", ""};  // RFC 9110: not a host of ours
  if (request.path == logout_path && request.method == "POST") return log_out(*site, request, now);
  // Those who ask for a page's headers alone begin and end no login by that.
  const bool does_something = request.path == start_path || request.path == callback_path;
  const bool is_head = request.method == "HEAD" && !does_something;
  if (request.method != "GET" && !is_head) return nothing_but(does_something ? "GET" : "GET, HEAD");
  if (request.path == login_path) return greet(*site, request, now);
  if (request.path == start_path) return start(*site, request, now);
  if (request.path == callback_path) return come_back(*site, request, now);
  if (request.path == wait_path) return wait(*site, request, now);
  if (request.path == session_path) return show_sessions(*site, request, now);
  if (request.path == logout_path) return pages_.confirm_logout(*site);
  return Answer{404, "", ""};
}

Result<std::string> LoginHandler::identity_at(const Site& site, const Request& request,
                                              Moment now) const {
  const std::string cookie = cookie_id(request, Cookie::session, site);
  if (std::string known = logins_.known_identity(cookie, now); !known.empty()) return known;
  QUORATE_TRY(const std::vector<Session> all, sessions_.all_of(cookie, site.url, now.unix_s));
  return all.empty() ? std::string() : all.front().identity;
}

std::variant<Answer, Waiter> LoginHandler::greet(const Site& site, const Request& request,
                                                 Moment now) {
  // Sent here by a proxy that does so with everybody. 200 would look like the page that it asked
  // for.
  if (!request.query.empty() && !request.is_for_a_person()) {
    return Answer{401,
                  "text/plain; charset=utf-8",
                  "log in with a browser, or show an attestation\n",
                  {{"WWW-Authenticate", "Quorate"}}};
  }
  const std::string query = destination_in(request.query).query();
  if (request.method == "HEAD" || identity_at(site, request, now).value_or("").empty())
    return pages_.welcome(site, query);
  // Only a page can see the fragment, which a page of the provider's would lose.
  if (request.header("sec-fetch-dest") == "document") return pages_.passing_through(query);
  return start(site, request, now);
}

std::variant<Answer, Waiter> LoginHandler::start(const Site& site, const Request& request,
                                                 Moment now) {
  Destination page = destination_in(request.query);
  std::optional<LoginTarget> login_target = find_aim_(site, page);
  if (!login_target) {
    return pages_.failed(site, page.target,
                         {attestation::Reason::resource, "Nobody has access to " + page.path}, {});
  }
  // The way back is by GET, and there may be nothing to see where a form was sent to.
  if (page.method != "GET" && !find_aim_(site, {page.target, page.path, "GET"})) page = {};
  std::optional<CookieSecret> cookie = read_cookie(request, Cookie::browser, site);
  if (!cookie) cookie = draw_cookie(entropy_);
  const std::string browser = cookie_id(*cookie);
  const std::string to = page.target + page.fragment;
  const auto id = logins_.begin({browser, &site, *std::move(login_target), to,
                                 cookie_id(request, Cookie::session, site), page.is_renewal},
                                now);
  if (!id)
    return page.is_renewal ? Pages::redirect(site.url + to)
                           : pages_.failed(site, to, failure_of(id.error()), {});
  // It outlives the session's cookie, or tabs that load together would each get their own.
  return Waiter{*id,     &site,
                browser, logins_.find(*id, browser, now)->ticket,
                to,      set_cookie(Cookie::browser, site, *cookie, 2 * cookie_lifetime_s())};
}

std::variant<Answer, Waiter> LoginHandler::come_back(const Site& site, const Request& request,
                                                     Moment now) {
  const std::string browser = cookie_id(request, Cookie::browser, site);
  const std::string cookie = cookie_id(request, Cookie::session, site);
  const auto id = logins_.returned(browser, cookie, site, request.query, now);
  if (id) return Waiter{*id, &site, browser, logins_.find(*id, browser, now)->ticket, "/", {}};
  // The Back button leads to the provider, which repeats its answer.
  if (const auto all = sessions_.all_of(cookie, site.url, now.unix_s); all && !all->empty()) {
    const std::string to = logins_.destination_of(request.query, all->front());
    return Pages::redirect(site.url + (to.empty() ? std::string(session_path) : to));
  }
  return pages_.failed(
      site, "/",
      browser.empty()
          ? Failure{Code::expired, "This browser did not start the login, or does not keep cookies"}
          : failure_of(id.error()),
      {});
}

std::optional<Answer> LoginHandler::answer(const Waiter& waiter, WaitState state, Moment now) {
  const Login* login = logins_.find(waiter.login, waiter.browser, now);
  if (login == nullptr || login->site != waiter.site || !login->has_ticket(waiter.ticket)) {
    return pages_.failed(*waiter.site, waiter.to,
                         {Code::expired, "This login is unknown or has expired"}, {});
  }
  const Site& site = *login->site;
  std::optional<Answer> out;
  if (login->step == Step::away) {
    out = Pages::redirect(login->url);
  } else if (login->step == Step::done) {
    out = Pages::redirect(site.url + login->to);
    if (now.steady_ms < login->cookie_until_ms)
      out->headers.emplace_back(
          "Set-Cookie", set_cookie(Cookie::session, site, login->secret, cookie_lifetime_s()));
  } else if (login->step == Step::failed) {
    out = login->is_renewal && !login->is_refused()
              ? Pages::redirect(site.url + login->to)
              : pages_.failed(site, login->to, *login->failure, login->roots);
  } else if (state == WaitState::ended) {
    out = Pages::redirect(std::string(wait_path) + "?login=" + std::to_string(waiter.login) + "." +
                          waiter.ticket);
  }
  if (out && !waiter.browser_cookie.empty())
    out->headers.emplace_back("Set-Cookie", waiter.browser_cookie);
  return out;
}

// The page that loads itself again until there is something better.
Answer LoginHandler::wait(const Site& site, const Request& request, Moment now) {
  std::string_view query = request.query;
  std::string_view ticket = take_parameter(query, "login=").value_or("");
  const std::uint64_t id = whole_number(take_until(ticket, '.')).value_or(0);
  const Waiter waiter{id,  &site, cookie_id(request, Cookie::browser, site), std::string(ticket),
                      "/", {}};
  if (auto better = answer(waiter, WaitState::lasts, now)) return *std::move(better);
  return pages_.waiting(*logins_.find(id, waiter.browser, now));
}

std::optional<gateway::Visitor> LoginHandler::visitor(std::string_view host,
                                                      const std::string& cookies) const {
  const Site* site = settings_.site_at(host);
  if (site == nullptr) return std::nullopt;
  Request request;
  request.headers.emplace("cookie", cookies);
  std::string cookie = cookie_id(request, Cookie::session, *site);
  if (cookie.empty()) return std::nullopt;
  return gateway::Visitor{std::move(cookie), site->url};
}

Answer LoginHandler::show_sessions(const Site& site, const Request& request, Moment now) {
  const auto all =
      sessions_.all_of(cookie_id(request, Cookie::session, site), site.url, now.unix_s);
  if (!all)
    return pages_.failed(site, "/", {Code::busy, "This gateway can't read its sessions"}, {});
  return all->empty() ? pages_.welcome(site, "to=/") : pages_.sessions(*all, now.unix_s);
}

Answer LoginHandler::log_out(const Site& site, const Request& request, Moment now) {
  if (!is_from_here(site, request)) return {403, "", ""};
  const Result<std::string> identity = identity_at(site, request, now);
  const auto close = [&](Sessions& sessions) { return sessions.close_all_of(*identity); };
  if (!identity || (!identity->empty() && !sessions_.change(now.unix_s, close)))
    return pages_.logout_failed();
  Answer out =
      pages_.goodbye(site, logins_.provider_logout(cookie_id(request, Cookie::session, site), now),
                     !identity->empty());
  logins_.forget(cookie_id(request, Cookie::browser, site), *identity);
  for (const Cookie cookie : {Cookie::session, Cookie::browser}) {
    out.headers.emplace_back("Set-Cookie", clear_cookie(cookie, site));
  }
  return out;
}

}  // namespace quorate::login
