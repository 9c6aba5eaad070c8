#include "node/acme/redirect.h"

#include "crypto/base/plant.h"
#include "platform/text/characters.h"
#include "platform/text/lower_case.h"
#include "platform/text/whole_number.h"

namespace quorate::validation {
namespace {

// Without a port. An IPv6 address stands in brackets, and nothing else does.
std::optional<x509::Name> host_of_url(std::string_view text) {
  const bool has_brackets = text.starts_with('[') && text.ends_with(']');
  if (has_brackets) text = text.substr(1, text.size() - 2);
  if (!is_made_of(text, Letters::lower_case, has_brackets ? ":." : "-_.")) return std::nullopt;
  const Result<x509::Name> name = x509::parse_name(text);
  if (!name || has_brackets != (name->type == x509::NameType::address && name->value.size() == 16))
    return std::nullopt;
  return *name;
}

}  // namespace

bool is_redirect(std::uint16_t status) {
  return (status >= 301 && status <= 303) || status == 307 || status == 308;
}

Result<Target> follow(const Task& task, const Target& from, std::string_view location) {
  const auto refuse = [](const char* where) { return fail(Code::address_not_allowed, where); };
  const bool is_unchecked = QUORATE_PLANTED(redirect_unchecked);
  Target to = from;
  const std::string scheme = in_lower_case(location.substr(0, location.find('/')));
  if (!scheme.empty() && scheme != "http:" && scheme != "https:")
    return refuse("to something other than an http or https URL");
  if (!scheme.empty()) to.is_tls = scheme == "https:";
  location.remove_prefix(scheme.size());

  if (location.starts_with("//")) {
    location.remove_prefix(2);
    std::string authority = in_lower_case(location.substr(0, location.find('/')));
    location.remove_prefix(authority.size());
    if (authority.find('@') != authority.npos) return refuse("to a URL with a user");
    const std::size_t colon = authority.rfind(':');
    to.port = colon == authority.npos ? std::nullopt
                                      : whole_number<std::uint16_t>(authority.substr(colon + 1));
    if (to.port) authority.erase(colon);
    if (to.port == (to.is_tls ? 443 : 80)) to.port.reset();
    std::optional<x509::Name> host = host_of_url(authority);
    if (!host) return refuse("to a URL without a proper host");
    to.host = *std::move(host);
  } else if (!scheme.empty()) {
    return refuse("to a URL without a host");
  }

  if (is_unchecked && location.starts_with('/') && location.size() < 256 &&
      is_made_of(location, Letters::any_case, "/._-"))
    to.path = location;
  if (location != to.path) return refuse("to another path, or with a query");
  if (!is_unchecked && to.host != task.name && !task.scope.empty() &&
      !x509::covers(task.scope, to.host))
    return refuse("to a host outside the root's scope");
  return to;
}

}  // namespace quorate::validation
