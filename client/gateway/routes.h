// Which permission a request takes: the sections [[route]] of gateway.toml.
//
//   host = "wiki.example.com"            without a port; "*.example.com": any one name before it;
//                                        in all routes, or in none: any host
//   path = "/admin/*"                    the folder and all below; or "/page", that page alone
//   methods = ["GET", "POST"]            left out: any. GET is for HEAD as well, where no route is
//   escaped_slashes = false              refuses `%2F`, as in "/projects/group%2Fname"
//   resource = "wiki/admin"              what the attestation must name
//   action = "read"
//   public = true                        in the place of those two: anybody may pass
//
// The first that fits decides. But nginx, Caddy and Traefik go by the narrowest, wherever it
// stands; nginx takes "/admin/" for all that is below it; and programs disagree about case, last
// slashes and methods. Nobody may get in by such a misunderstanding: where another route may have
// been meant, and asks for something else, the request is refused, and notes_on() says so before
// that. Nor is one let through whose method is a known one in another case.

#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "platform/text/settings.h"

namespace quorate::gateway {

struct Route {
  std::optional<std::string> host;  // lower case, without a port
  std::string path;                 // without the `/*`
  enum class Reach { exactly, all_below } reach = Reach::exactly;
  std::vector<std::string> methods;  // none: any
  std::string resource;
  std::string action;
  bool takes_escaped_slashes = true;
  std::size_t line = 0;  // of gateway.toml

  bool is_public() const { return resource.empty(); }
  // A port after the host says nothing: whoever asks chooses what he writes there.
  bool fits(std::string_view method, std::string_view host, std::string_view path) const;
  // Whether a program that reads more loosely than we do might take the request for one of this
  // route: in another case, with or without a last slash, with an ending like `.json`, by another
  // method.
  bool nearly_fits(std::string_view host, std::string_view path) const;
  // As people write it: "wiki.example/admin/*".
  std::string pattern() const;
};

// One section. What is odd and no mistake is added to `notes`.
Result<Route> read_route(settings::Section& section, std::vector<std::string>& notes);

// The first route that fits. `path` is as the client wrote it, without the query.
// `field_not_allowed`, with the reason, where there is none, or another one may have been meant.
// `malformed`: the path has several readings, which don't all need the same permission.
Result<const Route*> find_route(const std::vector<Route>& routes, std::string_view method,
                                std::string_view host, std::string_view path);

// Those of this host that are not public, in their order.
std::vector<const Route*> protected_routes(const std::vector<Route>& routes, std::string_view host);

// What people who know other proxies may have meant otherwise, each with its line in `file`.
std::vector<std::string> notes_on(const std::vector<Route>& routes, const std::string& file);

}  // namespace quorate::gateway
