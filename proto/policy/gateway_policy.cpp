#include "proto/policy/gateway_policy.h"

#include <algorithm>
#include <map>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/encoding/layout.h"
#include "proto/oidc/discovery.h"
#include "proto/policy/login_policy.h"
#include "proto/policy/sections.h"
#include "proto/policy/usual_policy.h"
#include "proto/ssh/armour.h"
#include "proto/statement/access_payload.h"

namespace quorate::policy {
namespace {

using attestation::Site;
using settings::in_quotes;

constexpr std::string_view gateway_armour = "QUORATE GATEWAY";
constexpr std::size_t max_card_text = 255;
constexpr std::size_t max_gateway_name = 50;  // leaves room for the endings of its profiles' names

std::vector<std::string> site_urls(const GatewayRequest& request) {
  std::vector<std::string> urls;
  urls.reserve(request.sites.size());
  for (const Site& site : request.sites) urls.push_back(site.url);
  return urls;
}

Bytes encode_request(const GatewayRequest& request) {
  encoding::Writer out;
  out.u8(1)
      .text(request.first_quorum)
      .text(request.group)
      .text(request.issuer_url)
      .text(request.client_id);
  for (const auto& list : {request.claims, request.email_domains, site_urls(request)}) {
    out.count(list.size());
    for (const std::string& text : list) out.text(text);
  }
  return std::move(out).bytes();
}

// Each section that a card has made has this comment, and then a hash of the text as it was made.
constexpr const char* mark_of_any_gateway = "\n# Of the gateway ";
std::string owner_mark(const std::string& gateway) { return mark_of_any_gateway + gateway + ": "; }

class GatewayPolicyWriter {
 public:
  GatewayPolicyWriter(const GatewayCard& card, std::string_view policy)
      : name_(card.client.name), request_(card.request) {
    for (const SectionText& section : split_sections(policy)) {
      if (section.type.empty()) continue;
      const bool is_own = section.text.find(owner_mark(name_)) != std::string_view::npos;
      (is_own ? own_ : others_).emplace(section.title(), section);
      if (is_own) out_.obsolete.insert(section.title());
    }
  }

  Result<GatewaySections> write(NewIssuer new_issuer) && {
    for (const auto& [title, section] : others_) QUORATE_CHECK(check_no_conflict(title, section));
    if (!request_.group.empty() && !others_.contains("group " + request_.group))
      return fail(Code::usage, "the gateway asks for the group " + request_.group +
                                   ", which the policy lacks; add the group to the policy, or give "
                                   "`quorate-gateway init` another --group");
    const std::string visitors = visitors_group(name_, request_);
    if (!request_.issuer_url.empty()) {
      if (issuer_.empty()) QUORATE_CHECK(add_issuer(new_issuer));
      QUORATE_TRY(const std::string claims, claim_entries(issuer_, request_.claims));
      QUORATE_CHECK(add("group", visitors, "oidc = " + claims + "\n"));
    }
    for (const Site& site : request_.sites) {
      // Not by position, so that the other profiles stay as they are when a site goes.
      const std::string id =
          to_hex(encoding::hash("gateway-site", bytes_of(site.url))).substr(0, 8);
      if (!request_.issuer_url.empty() && !site.is_ssh()) {
        QUORATE_CHECK(add_profile(
            name_ + "-web-" + id, site,
            "groups = " + toml_list({visitors}) + ", evidence = \"oidc\", client = { url = " +
                in_quotes(request_.issuer_url) + ", id = " + in_quotes(request_.client_id) + " }",
            "audiences = " + toml_list({name_}) +
                "\nsubject = \"{oidc.email}\"\nmax_life = \"12h\"\n"));
      }
      if (!request_.group.empty()) {
        QUORATE_CHECK(
            add_profile(name_ + "-cli-" + id, site, "groups = " + toml_list({request_.group}),
                        "audiences = " + toml_list({site.url}) + "\nmax_life = \"1h\"\n"));
      }
    }
    return std::move(out_);
  }

 private:
  Status check_no_conflict(const std::string& title, const SectionText& text) {
    if (text.type != "issuer" && text.type != "profile") return Done{};
    QUORATE_TRY(settings::Section section, text.parse());
    const auto client_taken =
        fail(Code::usage, "the " + title + " has the OAuth client " + request_.client_id +
                              " already; register a new one for this gateway alone");
    const auto is_our_provider = [&](settings::Section& candidate) {
      return !request_.issuer_url.empty() &&
             candidate.text(candidate.has("url") ? "url" : "issuer").value_or("") ==
                 request_.issuer_url;
    };
    if (text.type == "issuer") {
      if (!is_our_provider(section)) return Done{};
      if (section.text("audience").value_or("") == request_.client_id) return client_taken;
      if (section.text("binding").value_or("nonce") != "nonce") return Done{};
      issuer_ = section.text("name").value_or("");
      QUORATE_TRY(const std::vector<std::string> domains, section.texts("email_domains"));
      for (const std::string& domain : request_.email_domains) {
        if (std::ranges::count(domains, in_lower_case(domain)) == 0)
          out_.explanation +=
              "WARNING: the " + title + " lacks " + domain +
              " in its email_domains, so revoking a name misses its address there.\n";
      }
      return Done{};
    }
    if (auto requester = section.section("requester"); requester && requester->has("client")) {
      QUORATE_TRY(settings::Section client, requester->section("client"));
      if (is_our_provider(client) && client.text("id").value_or("") == request_.client_id &&
          !is_extension(section))
        return client_taken;
    }
    // A profile for browsers names its site only as a resource.
    for (const Site& site : request_.sites) {
      if (text.text.find(mark_of_any_gateway) != std::string_view::npos &&
          text.text.find(in_quotes(resource_of(site))) != std::string_view::npos)
        return fail(Code::usage,
                    "the " + title + " is for " + site.host_name() +
                        " at another gateway; leave this site out, or remove that gateway's "
                        "profile if its owner confirms that the site has moved");
    }
    for (const std::string& audience : audiences_of(section)) {
      const Result<Site> site = attestation::parse_site(audience);
      if ((audience == name_ || (site && std::ranges::count(request_.sites, *site) > 0)) &&
          !has_audience(audience))
        return fail(
            Code::usage,
            "the " + title + " has the audience " + printable(audience) +
                " already, which may be another gateway's; give this gateway another name or site, "
                "or remove the audience there if its owner confirms that it is unused");
    }
    return Done{};
  }

  static std::vector<std::string> audiences_of(settings::Section& profile) {
    Result<settings::Section> access = profile.section("access");
    return access ? access->texts("audiences").value_or(std::vector<std::string>())
                  : std::vector<std::string>();
  }

  // Whether an earlier card has got it. The operators may have added profiles for it since.
  bool has_audience(const std::string& audience) const {
    return std::ranges::any_of(own_, [&](const auto& entry) {
      Result<settings::Section> section = entry.second.parse();
      return section && std::ranges::count(audiences_of(*section), audience) > 0;
    });
  }

  bool is_extension(settings::Section& profile) const {
    return audiences_of(profile) == std::vector{name_} && has_audience(name_);
  }

  Status add_issuer(NewIssuer new_issuer) {
    if (new_issuer == NewIssuer::refuse)
      return fail(Code::usage, "the policy does not know the provider " + request_.issuer_url +
                                   "; if it is yours, add --new-issuer");
    // Logins at a terminal use that name, so that they can be turned on later for the same
    // provider.
    issuer_ = others_.contains("issuer login") ? name_ : "login";
    if (others_.contains("issuer " + issuer_))
      return fail(Code::usage,
                  "the policy has another issuer " + issuer_ +
                      " already, for a different provider; a new issuer is named after the "
                      "gateway, so give `quorate-gateway init` another --name");
    QUORATE_TRY(
        out_.issuer,
        issuer_section(issuer_,
                       {request_.issuer_url, "no-other-client", {}, request_.email_domains, {}}));
    return Done{};
  }

  Status add_profile(const std::string& name, const Site& site, const std::string& requester,
                     const std::string& access) {
    const std::string resource =
        resource_of(site) + std::string(site.is_ssh() ? statement::own_account_segment : "");
    return add("profile", name,
               "root = " + in_quotes(access_root) + "\nstatement = \"access\"\nrequester = { " +
                   requester + " }\n[profile.access]\nversion = 2\n" +
                   (request_.first_quorum.empty() ? "" : "foreign = true\n") + access +
                   "resources = " + toml_list({resource}) +
                   "\nactions = " + toml_list({action_of(site)}) +
                   "\n[profile.limits]\nper_requester = \"200/1d\"\n");
  }

  Status add(const std::string& type, const std::string& name, const std::string& body) {
    const std::string title = type + " " + name;
    if (others_.contains(title))
      return fail(Code::usage, "the policy has a " + title +
                                   " already; give `quorate-gateway init` another --name");
    const std::string mark =
        owner_mark(name_) + to_hex(encoding::hash("gateway-section", bytes_of(body))).substr(0, 16);
    const auto before = own_.find(title);
    out_.obsolete.erase(title);
    out_.sections += "\n";
    // A card that asks for the same as before must not undo the operators' edits.
    if (before != own_.end() && before->second.text.find(mark) != std::string_view::npos) {
      out_.sections.append(before->second.text).append("\n");
    } else {
      out_.sections += "[[" + type + "]]" + mark + "\nname = " + in_quotes(name) + "\n" + body;
    }
    return Done{};
  }

  const std::string& name_;
  const GatewayRequest& request_;
  std::map<std::string, SectionText> own_, others_;  // by title
  std::string issuer_;                               // the policy's name for the provider
  GatewaySections out_;
};

std::string explain_gateway(const GatewayCard& card) {
  const GatewayRequest& request = card.request;
  std::string text = "The gateway " + card.client.name + ", check code " +
                     gateway_check_code(card) + "\n  sites       " + joined(site_urls(request)) +
                     "\n";
  if (!request.issuer_url.empty())
    text += "  browsers    for 12 hours, anybody whose ID token has " +
            enumerated(request.claims, " or ") + "\n  provider    " + request.issuer_url +
            ", client " + request.client_id + "; it can let anybody in\n";
  if (!request.email_domains.empty())
    text += "  addresses   any; at " + joined(request.email_domains) +
            ", the part before the @ is a person's name\n";
  if (!request.group.empty())
    text += "  terminals   for an hour, the group " + request.group + "\n";
  if (!request.first_quorum.empty())
    text += "  revocation  it follows the list of " + request.first_quorum +
            "; yours stops only new sessions\n";
  return text +
         "Compare that code with whoever runs the gateway, and check that those sites are "
         "theirs.\n";
}

}  // namespace

std::string resource_of(const Site& site) {
  return (site.is_ssh() ? "ssh/" : "") + site.host_name();
}

std::string action_of(const Site& site) { return site.is_ssh() ? "login" : "use"; }

std::string visitors_group(const std::string& gateway, const GatewayRequest& request) {
  return gateway + "-sso-" +
         to_hex(encoding::hash("gateway-claims", bytes_of(joined(request.claims, "\n"))))
             .substr(0, 8);
}

Status check_gateway(const std::string& name, const GatewayRequest& request) {
  if (!encoding::is_name(name) || name.size() > max_gateway_name)
    return fail(Code::usage, "--name takes up to 50 of a-z, 0-9 and -");
  for (const auto& list :
       {request.claims,
        request.email_domains,
        site_urls(request),
        {request.first_quorum, request.group, request.issuer_url, request.client_id}}) {
    const auto fits = [](const std::string& text) {
      return text.size() <= max_card_text && is_printable(text);
    };
    if (list.size() > max_gateway_sites || !std::ranges::all_of(list, fits))
      return fail(Code::usage,
                  "a gateway's card takes up to 100 sites, claims and domains, and texts of up to "
                  "255 characters of ASCII");
  }
  std::set<std::string> resources;
  for (const Site& site : request.sites) {
    if (!resources.insert(resource_of(site)).second)
      return fail(Code::usage, "two sites have the host " + site.host_name() +
                                   ", and routes can't tell ports apart; give each its own name");
    if (request.group.empty() && (site.is_ssh() || request.issuer_url.empty()))
      return fail(Code::usage, "nobody could get in at " + site.url +
                                   ": give --group for terminals, or --issuer for browsers");
  }
  if (request.issuer_url.empty() != request.client_id.empty() ||
      request.issuer_url.empty() != request.claims.empty())
    return fail(Code::usage, "--issuer, --client-id and --claim must be given together");
  if (request.issuer_url.empty()) return Done{};
  if (const Status url = oidc::check_issuer_url(request.issuer_url); !url)
    return fail(Code::usage, "--issuer takes " + url.error().message);
  for (const std::string& domain : request.email_domains) QUORATE_CHECK(domain_as_typed(domain));
  QUORATE_CHECK(claim_entries("", request.claims));
  return Done{};
}

std::string format_gateway_card(const GatewayCard& card) {
  return wire::format_card(card.client) +
         ssh::armour(gateway_armour, encode_request(card.request), 64);
}

bool is_gateway_card(std::string_view text) { return text.find(gateway_armour) != text.npos; }

Result<GatewayCard> parse_gateway_card(std::string_view text) {
  QUORATE_TRY(wire::PersonCard client, wire::parse_person_card(text));
  QUORATE_TRY(const Bytes bytes, ssh::from_armour(gateway_armour, text, wire::card_file_limit));
  encoding::Reader in(bytes);
  QUORATE_TRY(const std::uint8_t version, in.u8("the version"));
  if (version != 1 || client.kind != wire::CardKind::server || client.requests_admin_role)
    return fail(Code::malformed,
                "this is not a gateway card that this release can read: it is from a newer "
                "release, or its client part is not a gateway's");
  GatewayRequest request;
  for (std::string* field :
       {&request.first_quorum, &request.group, &request.issuer_url, &request.client_id}) {
    QUORATE_TRY(*field, in.text(max_card_text, "a text of the card"));
  }
  std::vector<std::string> urls;
  for (auto* list : {&request.claims, &request.email_domains, &urls}) {
    QUORATE_TRY(const std::size_t count, in.count(max_gateway_sites, "a list of the card"));
    while (list->size() < count) {
      QUORATE_TRY(list->emplace_back(), in.text(max_card_text, "a text of the card"));
    }
  }
  QUORATE_CHECK(in.finish("the card"));
  for (const std::string& url : urls) {
    QUORATE_TRY(request.sites.emplace_back(), attestation::parse_site(url));
  }
  QUORATE_CHECK(check_gateway(client.name, request));
  return GatewayCard{std::move(client), std::move(request)};
}

std::string gateway_check_code(const GatewayCard& card) {
  Bytes all = encode_request(card.request);
  append(all, bytes_of(wire::check_code(card.client)));
  return wire::check_code(encoding::hash("gateway-card", all));
}

Result<GatewaySections> gateway_sections(const GatewayCard& card, const std::string& quorum,
                                         std::string_view policy, NewIssuer new_issuer) {
  if (card.request.first_quorum == quorum)
    return fail(Code::usage, "this card is for the gateway's second quorum, and " + quorum +
                                 " is its first; admit the card at the second quorum");
  QUORATE_TRY(GatewaySections sections, GatewayPolicyWriter(card, policy).write(new_issuer));
  sections.explanation.insert(0, explain_gateway(card));
  return sections;
}

}  // namespace quorate::policy
