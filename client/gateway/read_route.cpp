// [[route]] as people write it. What no request can fit is named, since a wider route decides in its
// place; files with such a route have always been read.

#include <algorithm>

#include "client/gateway/method.h"
#include "client/gateway/route.h"
#include "client/gateway/text.h"
#include "platform/http/fields.h"
#include "platform/http/target.h"
#include "platform/text/characters.h"
#include "platform/text/lower_case.h"

namespace quorate::gateway {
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
    return "a host name without a port: a route is for all of its host's";
  }
  if (host == "*") return "a host name; for any host, leave `host` out of every [[route]]";
  if (is_ipv6(host) || is_domain(host.substr(host.starts_with("*.") ? 2 : 0))) return {};
  return "a host name like \"wiki.example.com\", or \"*.example.com\" for any one name before it";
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
  notes.push_back(remark(section, "host", better) + ". No request is for this route");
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
             "a path that is let through (" +
                 (possible ? "not one with an escaped slash" : possible.error().message) +
                 "). No request is for this route"));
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
    notes.push_back(remark(section, "path",
                           "a path without a query, which routes do not look at. No request is for "
                           "this route"));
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
      return section.expected("methods", item, "methods of HTTP, as in [\"GET\", \"HEAD\"]");
    }
    const std::string usual = in_upper_case(item.text);
    const bool is_known = is_known_method(usual);
    route.methods.push_back(is_known ? usual : item.text);
    if (is_known) continue;
    const bool means_any = usual == "ANY" || usual == "ALL";
    notes.push_back(
        section
            .expected("methods", item,
                      "methods of HTTP, and `" + item.text + "` is not a known one" +
                          (means_any ? "; leave `methods` out for any"
                                     : settings::did_you_mean(item.text, known_methods())))
            .value()
            .message);
  }
  return Done{};
}

}  // namespace

Result<Route> read_route(Section& section, std::vector<std::string>& notes) {
  Route route;
  route.line = section.line();
  QUORATE_CHECK(read_host(section, route, notes));
  QUORATE_CHECK(read_path(section, route, notes));
  QUORATE_CHECK(read_methods(section, route, notes));
  QUORATE_TRY(route.resource, some_text(section, "resource"));
  QUORATE_TRY(route.action, some_text(section, "action"));
  QUORATE_TRY(const auto slashes, section.truth_if_present("escaped_slashes"));
  route.takes_escaped_slashes = slashes.value_or(false);
  QUORATE_CHECK(section.finish());
  return route;
}

}  // namespace quorate::gateway
