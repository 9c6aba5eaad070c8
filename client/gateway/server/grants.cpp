#include "client/gateway/server/grants.h"

#include <algorithm>

#include "client/gateway/server/acting_user.h"
#include "client/gateway/server/roots.h"
#include "client/operations/access/quorum_access.h"
#include "platform/text/strings.h"

namespace quorate::gateway {
namespace {

operations::CommandResult<Done> call_as_owner(const std::filesystem::path& home,
                                              attest::Found& found) {
  QUORATE_TRY(const auto owner, ActingUser::owner_of(home));
  QUORATE_TRY(auto client, operations::open_gateway_home(home));
  return operations::add_access_roots(client, found);
}

std::string warn_of_first_quorum(const attest::Found& first, const attestation::Policy& policy) {
  std::set<std::string> others;
  for (const attestation::Root& root : policy.roots()) {
    const auto is_it = [&](const attest::RootSource& source) {
      return source.record.public_key() == root.trust.key;
    };
    if (std::ranges::none_of(first.sources, is_it)) others.insert(root.trust.name);
  }
  return policy.is_met(others) ? "warning: the rule can be met without the quorum of [trust], and "
                                 "then nobody attests its newest revocation list\n"
                               : "";
}

using OffersByAudience = std::map<std::string, std::vector<attest::Offer>>;

std::string format_route_grants(const Route& route, const Config& config,
                                const OffersByAudience& offers) {
  std::vector<std::string> audiences = {config.name};
  for (const attestation::Site& site : config.bearer_sites) {
    if (route.nearly_fits(site.host, route.path)) audiences.push_back(site.url);
  }
  std::string lines;
  for (const std::string& audience : audiences) {
    for (const attest::Offer& offer : offers.at(audience)) {
      if (offer.allows(route.resource, route.action))
        lines += "  profile " + offer.profile.name + " of " + joined(offer.roots) + ": " +
                 joined(offer.profile.groups) + "\n";
    }
  }
  return route.pattern() + (lines.empty() ? " is granted by no profile of version 2\n"
                                          : " is granted to these groups:\n" + lines);
}

std::string warn_of_separate_logins(const attestation::Site& site, const Config& config,
                                    const std::vector<attest::Offer>& offers) {
  const std::vector<const Route*> routes = protected_routes(config.routes, site.host);
  std::string lines;
  for (const Route* route : routes) {
    const Route& widest = *routes.back();
    const auto allows_both = [&](const attest::Offer& offer) {
      return offer.allows(route->resource, route->action) &&
             offer.allows(widest.resource, widest.action);
    };
    if ((route->resource != widest.resource || route->action != widest.action) &&
        std::ranges::none_of(offers, allows_both))
      lines += "warning: scripts of " + widest.pattern() + " get 401 at " + route->pattern() +
               " until a tab opens it: no profile of version 2 allows both\n";
  }
  return lines;
}

}  // namespace

std::string format_grants(const Config& config, const std::optional<login::Settings>& login,
                          const attestation::Policy& policy, const std::filesystem::path& folder) {
  const std::string first = config.trust ? config.trust->quorum : "";
  std::vector<std::string> homes = login ? login->quorums : std::vector<std::string>();
  std::erase(homes, first);
  if (!first.empty()) homes.insert(homes.begin(), first);
  std::string text;
  attest::Found found;
  for (const std::string& home : homes) {
    if (const auto status = call_as_owner(folder / home, found); !status) {
      text += "note: the profiles of " + home + " are NOT checked: " + status.error().what + "\n";
    } else if (home == first) {
      text += warn_of_first_quorum(found, policy);
    }
  }
  if (found.sources.empty()) return printable_lines(text);
  OffersByAudience offers = {
      {config.name, attest::offers_for(found.node_constraints, config.name)}};
  for (const attestation::Site& site : config.bearer_sites)
    offers[site.url] = attest::offers_for(found.node_constraints, site.url);
  for (const Route& route : config.routes) {
    if (!route.is_public()) text += format_route_grants(route, config, offers);
  }
  std::set<std::string> older;
  for (const attest::NodeConstraints& node : found.node_constraints) {
    for (const rpc::AccessProfile& profile : node.terms.profiles) older.insert(profile.name);
  }
  if (!older.empty())
    text += "These profiles of version 1 may grant routes too: " + joined(older) + "\n";
  if (login) {
    for (const attestation::Site& site : login->sites)
      text += warn_of_separate_logins(site, config, login::login_offers(found, config, *login));
  }
  return printable_lines(text);
}

}  // namespace quorate::gateway
