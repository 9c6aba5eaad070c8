#include "client/gateway/routes.h"

#include <algorithm>
#include <set>

#include "client/gateway/config.h"
#include "client/gateway/path_readings.h"
#include "platform/http/message.h"
#include "platform/text/strings.h"

namespace quorate::gateway {

// Methods of HTTP, whose case counts (RFC 9110, section 9.1).

// RFC 9110, RFC 5789, RFC 4918 and its kin, and what caches take.
inline const std::vector<std::string_view>& known_methods() {
  static const std::vector<std::string_view> methods = {
      "GET",      "HEAD",      "POST",  "PUT",   "DELETE", "CONNECT", "OPTIONS",
      "TRACE",    "PATCH",     "COPY",  "LOCK",  "MKCOL",  "MOVE",    "MKCALENDAR",
      "PROPFIND", "PROPPATCH", "PURGE", "QUERY", "REPORT", "SEARCH",  "UNLOCK"};
  return methods;
}

inline bool is_known_method(std::string_view method) {
  const std::vector<std::string_view>& known = known_methods();
  return std::find(known.begin(), known.end(), method) != known.end();
}

namespace {

using settings::Item;
using settings::Section;

bool is_token(std::string_view text) {
  return !text.empty() && is_made_of(text, Letters::any_case, "-");
}

bool is_domain(std::string_view name) {
  return !name.empty() && name.front() != '.' && name.find("..") == name.npos &&
         is_made_of(name, Letters::lower_case, "-_.");
}

bool is_ipv6(std::string_view host) {
  return host.size() > 3 && host.front() == '[' && host.find(']') == host.size() - 1 &&
         host.substr(1, host.size() - 2).find_first_not_of("0123456789abcdef:.") == host.npos;
}

// What belongs there instead of a host's name, which is in lower case. Empty: nothing.
std::string_view better_than(std::string_view host) {
  const bool is_ascii = std::all_of(host.begin(), host.end(),
                                    [](char c) { return static_cast<unsigned char>(c) < 0x80; });
  if (!is_ascii) return "a host name as browsers send it: xn--…, which `idn2 NAME` prints";
  if (host.find('/') != host.npos) return "a host name alone, without https:// and without a path";
  if (host.find(':', host.starts_with('[') ? host.find(']') : 0) != host.npos) {
    return "a host name without a port: a route applies to all ports";
  }
  if (host == "*") return "a host name; for any host, leave `host` out of every [[route]]";
  if (is_ipv6(host) || is_domain(host.substr(host.starts_with("*.") ? 2 : 0))) return {};
  return "a host name like \"wiki.example.com\", or \"*.example.com\" for any direct subdomain";
}

Status read_host(Section& section, Route& route, std::vector<std::string>& notes) {
  QUORATE_TRY(route.host, section.text_if_present("host"));
  if (!route.host) return Done{};
  route.host = in_lower_case(*route.host);
  if (route.host->ends_with('.')) route.host->pop_back();
  const std::string_view better = better_than(*route.host);
  if (better.empty()) return Done{};
  if (route.host->empty() || route.host->find(':') != std::string::npos) {
    return section.expected("host", better);
  }
  notes.push_back(remark(section, "host", better) + ". No request can match this route");
  return Done{};
}

// Requests are compared decoded, so `/a%20b` is `/a b`.
void decode_path(const Section& section, Route& route, std::vector<std::string>& notes) {
  const std::string written = route.path;
  const auto slashes = std::count(route.path.begin(), route.path.end(), '/');
  if (auto decoded = http::percent_decode(route.path)) route.path = *std::move(decoded);
  std::string target = route.path.empty() ? "/" : "";
  for (const char c : route.path) {
    target += c == '/' ? "/" : http::percent_encode(std::string_view(&c, 1));
  }
  const auto possible = http::parse_target(target);
  if (possible && std::count(route.path.begin(), route.path.end(), '/') == slashes) return;
  route.path = written;
  notes.push_back(
      remark(section, "path",
             "a path that the gateway can let through (" +
                 (possible ? "not one with an escaped slash" : possible.error().message) +
                 "). No request can match this route"));
}

Status read_path(Section& section, Route& route, std::vector<std::string>& notes) {
  QUORATE_TRY(route.path, section.text("path"));
  if (route.path.ends_with("/*")) {
    route.path.resize(route.path.size() - 2);
    route.reach = Route::Reach::all_below;
  }
  const bool is_path =
      route.path.starts_with('/') || (route.path.empty() && route.reach == Route::Reach::all_below);
  if (!is_path || route.path.find('*') != std::string::npos ||
      route.path.find("//") != std::string::npos) {
    return section.expected("path", "\"/page\", or \"/folder/*\" for all below");
  }
  if (route.path.find_first_of("?#") != std::string::npos) {
    notes.push_back(
        remark(section, "path",
               "a path without a query, which routes ignore. No request can match this route"));
    return Done{};
  }
  // Other proxies have places and patterns there.
  if (route.path.find_first_of("{}^$|") != std::string::npos ||
      route.path.find("/:") != std::string::npos) {
    notes.push_back(remark(
        section, "path",
        "a literal path: nothing in `" + route.path + "` is a wildcard; only a final `/*` is"));
  }
  decode_path(section, route, notes);
  return Done{};
}

Status read_methods(Section& section, Route& route, std::vector<std::string>& notes) {
  QUORATE_TRY(const std::vector<Item> items, section.items("methods"));
  if (section.has("methods") && items.empty()) {
    return section.expected("methods", "at least one; leave it out for any");
  }
  for (const Item& item : items) {
    if (!is_token(item.text)) {
      return section.expected("methods", item, "HTTP methods, as in [\"GET\", \"HEAD\"]");
    }
    const std::string usual = in_upper_case(item.text);
    const bool is_known = is_known_method(usual);
    route.methods.push_back(is_known ? usual : item.text);
    if (is_known) continue;
    const bool means_any = usual == "ANY" || usual == "ALL";
    notes.push_back(
        section
            .expected("methods", item,
                      "HTTP methods, and `" + item.text + "` is not a known one" +
                          (means_any ? "; leave `methods` out for any"
                                     : settings::did_you_mean(item.text, known_methods())))
            .value()
            .message);
  }
  return Done{};
}

struct RequestTarget {
  std::string_view method;
  std::string_view host;
  std::string_view path;
};

// But for the case of ASCII letters.
bool is_same_text(std::string_view text, std::string_view other) {
  return std::ranges::equal(text, other,
                            [](char a, char b) { return lower_case(a) == lower_case(b); });
}

bool has_wildcard(const Route& route) { return route.host && route.host->starts_with("*."); }

bool is_for_host(const Route& route, std::string_view authority) {
  if (!route.host) return true;
  const std::string_view host = attestation::without_port(authority);
  if (!has_wildcard(route)) return is_same_text(*route.host, host);
  const std::size_t dot = host.find('.');
  return dot != host.npos && dot > 0 &&
         is_same_text(std::string_view(*route.host).substr(1), host.substr(dot));
}

std::string_view without_last_slash(std::string_view path) {
  return path.substr(0, path.size() - (path.ends_with('/') ? 1 : 0));
}

// Of "/admin", "/admin/" and "/admin/*": "/admin".
std::string_view folder_of(const Route& route) { return without_last_slash(route.path); }

bool is_below(std::string_view path, std::string_view folder) {
  return path.size() > folder.size() && is_same_text(path.substr(0, folder.size()), folder) &&
         path[folder.size()] == '/';
}

// Of "/admin" also "/admin.json" and "/admin.php/users": many programs serve the same there.
bool has_an_ending(std::string_view path, std::string_view page) {
  return !page.empty() && path.size() > page.size() && path[page.size()] == '.' &&
         is_same_text(path.substr(0, page.size()), page);
}

bool is_one_page(const Route& route) { return route.reach == Route::Reach::exactly; }

// "/admin/": that page here, and everything below it for nginx.
bool looks_like_a_folder(const Route& route) {
  return is_one_page(route) && route.path.size() > 1 && route.path.ends_with('/');
}

bool have_same_requirements(const Route& route, const Route& other) {
  return route.resource == other.resource && route.action == other.action;
}

bool have_same_target(const Route& route, const Route& other) {
  return route.host == other.host && route.path == other.path && route.reach == other.reach;
}

bool have_a_method_in_common(const Route& route, const Route& other) {
  return route.methods.empty() || other.methods.empty() ||
         std::ranges::any_of(route.methods, [&](const std::string& method) {
           return std::ranges::find(other.methods, method) != other.methods.end();
         });
}

// Of two routes that are for the host of one request: the host counts first, and then the path.
bool is_narrower(const Route& route, const Route& other) {
  if (route.host != other.host) return has_wildcard(other);
  if (is_one_page(other)) return false;
  const std::size_t depth = folder_of(route).size();
  return depth > folder_of(other).size() ||
         (depth == folder_of(other).size() && is_one_page(route));
}

std::string called(const Route& route) {
  return "the route " + route.pattern() + " (line " + std::to_string(route.line) + ")";
}

std::string in_wrong_order(const Route& narrow, const Route& wide) {
  return called(narrow) + " comes after " + called(wide) +
         ", which is wider and requires different access; put the narrower one first";
}

std::string is_alone(const Route& page) {
  return called(page) + " is for that page alone, and not for what is below it; to cover that, " +
         "write \"" + std::string(folder_of(page)) + "/*\" there";
}

// Why `other` may have been meant for a request that `first` is the first to fit. Empty: it was
// not, or it asks for the same.
std::string doubt(const Route& other, const Route& first, const RequestTarget& target) {
  if (have_same_requirements(other, first)) return {};
  const bool sorts_before = &other < &first;
  if (other.is_public() && sorts_before) return {};  // any permission is more than it needs
  if (have_same_target(other, first)) {
    // Told apart by their methods, unless the later one names this method too.
    const bool is_second = !sorts_before && other.fits(target.method, target.host, target.path) &&
                           (!other.methods.empty() || first.methods.empty());
    if (!is_second) return {};
    return called(other) + " and " + called(first) +
           " match the same requests, but require different access";
  }
  // Whoever names the ending has thought of it.
  const bool is_meant = has_an_ending(first.path, folder_of(other));
  const bool is_near = !is_meant && other.nearly_fits(target.host, target.path);
  const bool is_covered =
      first.host == other.host && folder_of(first).size() >= folder_of(other).size();
  const bool is_inside = looks_like_a_folder(other) && !is_covered &&
                         is_for_host(other, target.host) && is_below(target.path, folder_of(other));
  if (!is_near && !is_inside) return {};
  if (!sorts_before) {
    const bool is_hidden = is_narrower(other, first) && have_a_method_in_common(other, first);
    return is_hidden ? in_wrong_order(other, first) : "";
  }
  if (!is_near) return is_alone(other);
  if (is_narrower(first, other)) return in_wrong_order(first, other);
  return "the request differs from " + called(other) +
         " only in its method, letter case, a trailing slash or a suffix like `.json`, and the "
         "application may not tell them apart";
}

constexpr std::string_view something_below = "/~something";

// A request that somebody wrote this route for.
struct Example {
  std::string method;
  std::string host;
  std::string path;

  Example(const Route& route, std::string by)
      : method(std::move(by)),
        host(has_wildcard(route) ? "any" + route.host->substr(1) : route.host.value_or("")),
        path(route.path + std::string(is_one_page(route) ? "" : something_below)) {}
};

// By which a request for this route may come. One for any method can be hidden for some of them.
std::set<std::string> methods_for(const Route& route, const std::vector<Route>& routes) {
  if (!route.methods.empty()) return {route.methods.begin(), route.methods.end()};
  std::set<std::string> methods = {"GET"};
  for (const Route& other : routes) methods.insert(other.methods.begin(), other.methods.end());
  return methods;
}

// The route of a path that has one reading.
Result<const Route*> decide(const std::vector<Route>& routes, const RequestTarget& target) {
  const auto first = std::ranges::find_if(routes, [&](const Route& route) {
    return route.fits(target.method, target.host, target.path);
  });
  if (first == routes.end()) {
    const auto page = std::find_if(routes.begin(), routes.end(), [&](const Route& route) {
      return is_one_page(route) && is_for_host(route, target.host) &&
             is_below(target.path, folder_of(route));
    });
    return fail(Code::field_not_allowed, "no route of gateway.toml matches this request" +
                                             (page == routes.end() ? "" : "; " + is_alone(*page)));
  }
  for (const Route& other : routes) {
    if (std::string reason = doubt(other, *first, target); !reason.empty()) {
      return fail(Code::field_not_allowed, std::move(reason));
    }
  }
  return &*first;
}

// HEAD shows less than GET (RFC 9110, section 9.3.2), so who may do the one may do the other.
Result<const Route*> decide_by_method(const std::vector<Route>& routes,
                                      const RequestTarget& target) {
  Result<const Route*> found = decide(routes, target);
  if (found || target.method != "HEAD") return found;
  const Result<const Route*> as_get = decide(routes, {"GET", target.host, target.path});
  return as_get ? as_get : found;
}

// Why people do not get to this route, or not by one of its methods. Empty: they do.
std::string unreachable_reason(const Route& route, const std::vector<Route>& routes) {
  std::string method_list;
  std::string reason;
  const std::set<std::string> methods = methods_for(route, routes);
  std::size_t refused = 0;
  for (const std::string& method : methods) {
    const Example own(route, method);
    const auto found = decide_by_method(routes, {own.method, own.host, own.path});
    if (found) continue;
    ++refused;
    method_list += (method_list.empty() ? "" : ", ") + method;
    if (reason.empty()) reason = found.error().message;
  }
  if (reason.empty()) return {};
  return "nobody has access" + (refused == methods.size() ? "" : " by " + method_list) + ": " +
         reason;
}

// The route of a host whose paths all need one permission, or null.
const Route* route_of_whole_host(const std::vector<Route>& routes, const RequestTarget& target) {
  const Route* whole =
      decide_by_method(routes, {target.method, target.host, something_below}).value_or(nullptr);
  if (whole == nullptr || whole->is_public()) return nullptr;
  const auto is_covered = [&](const Route& other) {
    return !is_for_host(other, target.host) || other.is_public() ||
           have_same_requirements(other, *whole) || have_same_target(other, *whole);
  };
  return std::ranges::all_of(routes, is_covered) ? whole : nullptr;
}

}  // namespace

// [[route]] as people write it. What no request can fit is named, since a wider route decides in
// its place; files with such a route have always been read.

Result<Route> read_route(Section& section, std::vector<std::string>& notes) {
  Route route;
  route.line = section.line();
  QUORATE_CHECK(read_host(section, route, notes));
  QUORATE_CHECK(read_path(section, route, notes));
  QUORATE_CHECK(read_methods(section, route, notes));
  QUORATE_TRY(const bool is_public, section.truth_or("public", false));
  if (!is_public) {
    QUORATE_TRY(route.resource, some_text(section, "resource"));
    QUORATE_TRY(route.action, some_text(section, "action"));
  } else if (section.has("resource") || section.has("action")) {
    return section.expected("public",
                            "no `resource` or `action` with it: anybody may use a public route");
  }
  QUORATE_TRY(route.takes_escaped_slashes, section.truth_or("escaped_slashes", true));
  QUORATE_CHECK(section.finish());
  return route;
}

// Which route decides, and when none does, though one fits.

bool Route::fits(std::string_view method, std::string_view request_host,
                 std::string_view request_path) const {
  if (!is_for_host(*this, request_host)) return false;
  if (!methods.empty() && std::find(methods.begin(), methods.end(), method) == methods.end()) {
    return false;
  }
  if (request_path == path) return true;
  return reach == Reach::all_below && request_path.size() > path.size() &&
         request_path.starts_with(path) && request_path[path.size()] == '/';
}

bool Route::nearly_fits(std::string_view request_host, std::string_view request_path) const {
  if (!is_for_host(*this, request_host)) return false;
  const std::string_view route_path = without_last_slash(path);
  return is_same_text(without_last_slash(request_path), route_path) ||
         has_an_ending(request_path, route_path) ||
         (reach == Reach::all_below && is_below(request_path, route_path));
}

std::string Route::pattern() const {
  return host.value_or("any host") + path + (reach == Reach::all_below ? "/*" : "");
}

Result<const Route*> find_route(const std::vector<Route>& routes, std::string_view method,
                                std::string_view host, std::string_view path) {
  // Programs that do not mind the case would do what no route for that method has allowed.
  if (const std::string usual = in_upper_case(method); usual != method && is_known_method(usual)) {
    return fail(Code::field_not_allowed,
                "the request's HTTP method " + usual + " must be in upper case");
  }
  if (path.find('%') == path.npos && http::parse_target(path))
    return decide_by_method(routes, {method, host, path});
  const std::set<std::string> readings = readings_of(path).value_or(std::set<std::string>());
  if (readings.size() == 1) return decide_by_method(routes, {method, host, *readings.begin()});

  const Route* found = route_of_whole_host(routes, {method, host, path});
  std::vector<const Route*> all;
  for (const std::string& reading : readings)
    all.push_back(decide_by_method(routes, {method, host, reading}).value_or(nullptr));
  const auto is_like_first = [&](const Route* route) {
    return route != nullptr && have_same_requirements(*route, *all.front());
  };
  if (!all.empty() && std::ranges::all_of(all, is_like_first)) found = all.front();
  if (found == nullptr)
    return fail(Code::malformed,
                "the request's path is ambiguous: applications can interpret it in several ways, "
                "which need different permissions; send a normalized path");
  all.push_back(found);
  const auto refuses_slashes = [](const Route* route) {
    return route != nullptr && !route->takes_escaped_slashes;
  };
  if (in_upper_case(path).find(http::escaped_slash) != std::string::npos &&
      std::ranges::any_of(all, refuses_slashes))
    return fail(Code::malformed,
                "the path has an escaped slash, and its [[route]] says `escaped_slashes = false`");
  return found;
}

std::vector<const Route*> protected_routes(const std::vector<Route>& routes,
                                           std::string_view host) {
  std::vector<const Route*> found;
  for (const Route& route : routes) {
    if (is_for_host(route, host) && !route.is_public()) found.push_back(&route);
  }
  return found;
}

std::vector<std::string> notes_on(const std::vector<Route>& routes, const std::string& file) {
  constexpr std::size_t max_compared = 500;  // each is tried against all others
  if (routes.size() > max_compared) {
    return {file + ": with more than " + std::to_string(max_compared) +
            " routes, they are not checked for one that hides another"};
  }
  std::vector<std::string> notes;
  const auto note = [&](const Route& route, const std::string& message) {
    notes.push_back(file + ":" + std::to_string(route.line) + ": " + message);
  };
  std::string pages;
  const Route* first_page = nullptr;
  for (const Route& route : routes) {
    if (const std::string reason = unreachable_reason(route, routes); !reason.empty()) {
      note(route, reason);
      continue;
    }
    const Example own(route, route.methods.empty() ? "GET" : route.methods.front());
    if (!is_one_page(route) || route.is_public()) continue;
    const std::string below = std::string(folder_of(route)) + std::string(something_below);
    const auto wider = decide_by_method(routes, {own.method, own.host, below});
    if (!wider && route.path.ends_with('/')) {
      note(route, is_alone(route));
    } else if (wider && !have_same_requirements(**wider, route) &&
               folder_of(**wider).size() < folder_of(route).size()) {
      if (first_page == nullptr) first_page = &route;
      pages += (pages.empty() ? "" : ", ") + called(route);
    }
  }
  if (first_page != nullptr) {
    note(*first_page, "for one page alone, while wider routes decide about what is below it: " +
                          pages + "; to cover that too, write \"" + first_page->path + "/*\"");
  }
  return notes;
}

}  // namespace quorate::gateway
