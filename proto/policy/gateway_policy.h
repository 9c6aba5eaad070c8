// A gateway's card, and the sections of the nodes' policy that admitting it adds. The card's file
// has a server's card, and then the armour "QUORATE GATEWAY" with
//
//   u8 1 ‖ text first_quorum ‖ text group ‖ text issuer_url ‖ text client_id ‖
//   list(text claim) ‖ list(text email domain) ‖ list(text site)

#pragma once

#include <set>

#include "proto/attestation/site.h"
#include "proto/wire/cards.h"

namespace quorate::policy {

inline constexpr const char* access_root = "access";
inline constexpr std::size_t max_gateway_sites = 100;

// What a gateway asks for.
struct GatewayRequest {
  std::string first_quorum;  // whose bundles and lists it follows; empty: the one that admits it
  std::string group;         // whose members use `quorate access`; empty: nobody does
  std::string issuer_url;    // empty: no browser logs in
  std::string client_id;
  std::vector<std::string> claims;  // `groups=staff`; any one is enough
  std::vector<std::string> email_domains;
  std::vector<attestation::Site> sites;
};

struct GatewayCard {
  wire::PersonCard client;
  GatewayRequest request;
};

// Fails with `usage`, in the words of `quorate-gateway init`.
Status check_gateway(const std::string& name, const GatewayRequest& request);
// The card must pass check_gateway().
std::string format_gateway_card(const GatewayCard& card);
bool is_gateway_card(std::string_view text);
Result<GatewayCard> parse_gateway_card(std::string_view text);
// Covers all of the card.
std::string gateway_check_code(const GatewayCard& card);

// The permission that a site's profiles grant. For SSH, the account follows the resource.
std::string resource_of(const attestation::Site& site);
std::string action_of(const attestation::Site& site);

// The group of those who log in. Its name follows from the claims, so that a profile shows which
// count.
std::string visitors_group(const std::string& gateway, const GatewayRequest& request);

enum class NewIssuer { refuse, add };
struct GatewaySections {
  std::string issuer;    // empty if the policy knows the provider
  std::string sections;  // the group and the profiles; those that need no change are as they were
  std::set<std::string> obsolete;  // titles of sections that only an earlier card asked for
  std::string explanation;         // for the operator: whole lines
};
// `policy`: all that the node has. Fails with `usage` if the card claims a name, an audience or an
// OAuth client that anything else has, or names a group or provider that the policy lacks.
Result<GatewaySections> gateway_sections(const GatewayCard& card, const std::string& quorum,
                                         std::string_view policy, NewIssuer new_issuer);

}  // namespace quorate::policy
