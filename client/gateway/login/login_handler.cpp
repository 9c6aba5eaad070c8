#include "client/gateway/login/login_handler.h"

#include <charconv>

#include "client/gateway/login/sessions.h"

namespace quorate::login {
namespace {

constexpr std::size_t longest_target = 2048;
constexpr std::size_t longest_method = 32;

constexpr std::string_view for_method = "for=";

// `for=POST&`, if it stands there, and all that follows.
std::string take_method(std::string_view& query) {
  const std::size_t end = query.find('&');
  if (!query.starts_with(for_method) || end == query.npos) return "GET";
  const std::string_view method = query.substr(for_method.size(), end - for_method.size());
  query.remove_prefix(end + 1);
  const bool is_method = !method.empty() && method.size() <= longest_method &&
                         method.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ") == method.npos;
  return is_method ? std::string(method) : "GET";
}

// What stands after `to=`, if it has one reading; else the site's first page. The site's URL comes
// before it in every redirect, so that it never names a host.
Destination destination_in(std::string_view query) {
  constexpr std::string_view name = "to=";
  std::string method = take_method(query);
  if (!query.starts_with(name)) return {};
  query.remove_prefix(name.size());
  const auto target = http::parse_target(query, http::EscapedSlash::kept);
  // Not to a page of ours: that would log people out, or lead in circles.
  if (query.size() > longest_target || !target || target->path.starts_with("/quorate/")) return {};
  return {std::string(query), target->path, std::move(method)};
}

std::string browser_of(const Site& site, const http::Request& request) {
  const auto cookie = read_cookie(request, Cookie::browser, site.transport());
  return cookie ? thumbprint_of(*cookie) : "";
}

// A form on one of our own pages was sent, and not one of somebody else's.
bool is_from_here(const Site& site, const http::Request& request) {
  const auto fetched_by = request.header("sec-fetch-site");
  return fetched_by ? *fetched_by == "same-origin" : request.header("origin") == site.url;
}

Answer nothing_but(std::string_view method) {
  return {405, "", "", {{"Allow", std::string(method)}}};
}

Failure failure_of(const Error& error) { return {std::string(name(error.code)), error.message}; }

}  // namespace

// With the site before it: Traefik would put the gateway's own address there.
std::string LoginHandler::login_url(std::string_view host, const std::string& target,
                                    std::string_view method) const {
  const Site* site = settings_.site_at(host);
  if (site == nullptr) return "";
  std::string url = site->url + std::string(login_path);
  if (target.size() > longest_target) return url;
  url += '?';
  if (method != "GET" && method != "HEAD") {
    url += std::string(for_method) + http::percent_encode(method) + "&";
  }
  return url + "to=" + target;
}

std::variant<Answer, Waiter> LoginHandler::visit(const Request& request, Moment now) {
  const Site* site = settings_.site_at(request.header("host").value_or(""));
  if (site == nullptr) return Answer{421, "", ""};  // RFC 9110: not a host of ours
  if (request.path == logout_path) {
    return request.method == "POST" ? log_out(*site, request, now) : nothing_but("POST");
  }
  // Those who ask for a page's headers alone begin and end no login by that.
  const bool does_something = request.path == start_path || request.path == callback_path;
  const bool is_head = request.method == "HEAD" && !does_something;
  if (request.method != "GET" && !is_head) return nothing_but(does_something ? "GET" : "GET, HEAD");
  if (request.path == login_path) {
    // Sent here by a proxy that does so with everybody. 200 would look like the page that it asked
    // for.
    if (!request.query.empty() && !request.is_for_a_person()) {
      return Answer{401,
                    "text/plain; charset=utf-8",
                    "log in with a browser, or show an attestation\n",
                    {{"WWW-Authenticate", "Quorate"}}};
    }
    if (!is_head && logins_.knows(browser_of(*site, request), now)) {
      return start(*site, request, now);
    }
    const Destination wanted = destination_in(request.query);
    return pages_.welcome(*site, wanted.target, wanted.method);
  }
  if (request.path == start_path) return start(*site, request, now);
  if (request.path == callback_path) return come_back(*site, request, now);
  if (request.path == wait_path) return wait(*site, request, now);
  if (request.path == session_path) return show_sessions(*site, request, now);
  return Answer{404, "", ""};
}

std::variant<Answer, Waiter> LoginHandler::start(const Site& site, const Request& request,
                                                 Moment now) {
  Destination page = destination_in(request.query);
  std::optional<LoginTarget> login_target = find_aim_(site, page);
  if (!login_target) {
    return pages_.failed(site, page.target, {"resource", "Nobody gets to " + page.path}, {});
  }
  // The way back is by GET, and there may be nothing to see where a form was sent to.
  if (page.method != "GET" && !find_aim_(site, {page.target, page.path, "GET"})) page = {};
  Waiter waiter{0, &site, browser_of(site, request), page.target, {}};
  if (waiter.browser.empty()) {
    const CookieSecret secret = draw_cookie(entropy_);
    waiter.browser = thumbprint_of(secret);
    waiter.new_cookie = set_cookie(Cookie::browser, site.transport(), secret);
  }
  const auto id = logins_.begin({waiter.browser, &site, *std::move(login_target), page.target,
                                 secret_for(site, request, waiter.browser, now)},
                                now);
  if (!id) return pages_.failed(site, page.target, failure_of(id.error()), {});
  waiter.login = *id;
  return waiter;
}

// A browser with a session for one resource of the site gets one for the next under the same
// cookie, if it is for the same person.
SessionSecret LoginHandler::secret_for(const Site& site, const Request& request,
                                       const std::string& browser, Moment now) {
  if (auto cookie = read_cookie(request, Cookie::session, site.transport())) {
    const auto all = sessions_.all_of(thumbprint_of(*cookie), site.url, now.unix_s);
    if (!all.empty() && all.front().second.browser == browser) {
      return {*std::move(cookie), all.front().second.person};
    }
  }
  return {draw_cookie(entropy_), {}};
}

std::variant<Answer, Waiter> LoginHandler::come_back(const Site& site, const Request& request,
                                                     Moment now) {
  const std::string browser = browser_of(site, request);
  if (browser.empty()) {
    return pages_.failed(
        site, "/", {"expired", "This browser did not begin it, or does not keep cookies"}, {});
  }
  const auto id = logins_.returned(browser, site, request.query, now);
  if (!id) return pages_.failed(site, "/", failure_of(id.error()), {});
  // Whoever knew the cookie before, or planted it, must not fetch what this answer leads to.
  const CookieSecret secret = draw_cookie(entropy_);
  std::string renewed = thumbprint_of(secret);
  logins_.renew(*id, browser, renewed);
  return Waiter{*id, &site, std::move(renewed), "/",
                set_cookie(Cookie::browser, site.transport(), secret)};
}

std::optional<Answer> LoginHandler::answer(const Waiter& waiter, WaitState state, Moment now) {
  const Login* login = logins_.find(waiter.login, waiter.browser, now);
  if (login == nullptr) {
    return pages_.failed(*waiter.site, waiter.to,
                         {"expired", "Nothing is known of this login any more"}, {});
  }
  std::optional<Answer> out;
  if (login->step == Step::away) {
    out = Pages::redirect(login->url);
  } else if (login->step == Step::done) {
    out = Pages::redirect(login->site->url + login->to);
    out->headers.emplace_back(
        "Set-Cookie", set_cookie(Cookie::session, login->site->transport(), login->secret.cookie));
  } else if (login->step == Step::failed) {
    out = pages_.failed(*login->site, login->to, *login->failure, login->roots);
  } else if (state == WaitState::ended) {
    out = Pages::redirect(std::string(wait_path) + "?login=" + std::to_string(waiter.login));
  }
  if (out && !waiter.new_cookie.empty()) out->headers.emplace_back("Set-Cookie", waiter.new_cookie);
  return out;
}

// The page that loads itself again until there is something better.
Answer LoginHandler::wait(const Site& site, const Request& request, Moment now) {
  constexpr std::string_view name = "login=";
  std::uint64_t id = 0;
  if (request.query.starts_with(name)) {
    const char* end = request.query.data() + request.query.size();
    if (std::from_chars(request.query.data() + name.size(), end, id).ptr != end) id = 0;
  }
  const Waiter waiter{id, &site, browser_of(site, request), "/", {}};
  if (auto better = answer(waiter, WaitState::lasts, now)) return *std::move(better);
  return pages_.waiting(*logins_.find(id, waiter.browser, now));
}

std::optional<LoginHandler::Shown> LoginHandler::session_of(std::string_view host,
                                                            const std::string& cookies,
                                                            const std::string& resource,
                                                            const std::string& action,
                                                            std::uint64_t now_s) {
  const Site* site = settings_.site_at(host);
  if (site == nullptr) return std::nullopt;
  Request request;
  request.headers.emplace("cookie", cookies);
  const auto secret = read_cookie(request, Cookie::session, site->transport());
  if (!secret) return std::nullopt;
  std::string thumbprint = thumbprint_of(*secret);
  const Session* session = sessions_.find({thumbprint, {site->url, resource, action}}, now_s);
  if (session == nullptr) return std::nullopt;
  return Shown{session, std::move(thumbprint)};
}

Answer LoginHandler::show_sessions(const Site& site, const Request& request, Moment now) {
  const auto cookie = read_cookie(request, Cookie::session, site.transport());
  if (!cookie) return pages_.welcome(site, "/");
  const auto all = sessions_.all_of(thumbprint_of(*cookie), site.url, now.unix_s);
  return all.empty() ? pages_.welcome(site, "/") : pages_.sessions(all, now.unix_s);
}

Answer LoginHandler::log_out(const Site& site, const Request& request, Moment now) {
  if (!is_from_here(site, request)) return {403, "", ""};
  std::string browser = browser_of(site, request);
  if (const auto cookie = read_cookie(request, Cookie::session, site.transport())) {
    const auto all = sessions_.all_of(thumbprint_of(*cookie), site.url, now.unix_s);
    if (!all.empty()) browser = all.front().second.browser;
  }
  const std::string provider_logout = logins_.provider_logout(browser, now);
  sessions_.close_all_of(browser);
  logins_.forget(browser);
  Answer out = pages_.goodbye(site, provider_logout);
  for (const Cookie cookie : {Cookie::session, Cookie::browser}) {
    out.headers.emplace_back("Set-Cookie", clear_cookie(cookie, site.transport()));
  }
  return out;
}

}  // namespace quorate::login
