#include "node/policy/acme_rules.h"

#include <array>

#include <nlohmann/json.hpp>

namespace quorate::policy {

namespace {

using Accounts = AcmeRules::Accounts;

constexpr std::array<std::string_view, 3> account_keywords = {"any", "caa", "listed"};

std::vector<std::string> method_names(const AcmeRules& rules) {
  std::vector<std::string> names;
  for (const acme::Method method : rules.methods) names.emplace_back(acme::name(method));
  return names;
}

Status read_methods(Section& section, AcmeRules& rules) {
  if (!section.has("methods")) {
    rules.methods = {acme::Method::http_01, acme::Method::dns_01, acme::Method::tls_alpn_01};
    return Done{};
  }
  settings::NameList names;
  for (const acme::Method method : acme::all_methods) names.push_back(acme::name(method));
  QUORATE_TRY(const std::vector<Item> items, read_list(section, "methods", "one method"));
  for (const Item& item : items) {
    const std::optional<acme::Method> method = acme::method_named(item.text);
    if (!method) return section.expected_keyword("methods", item, names);
    if (method == acme::Method::dns_persist_01 && rules.identity.empty())
      return section.expected("methods", item, "`identity` beside " + item.text);
    rules.methods.push_back(*method);
  }
  return Done{};
}

Result<std::optional<std::uint32_t>> read_views(Section& section) {
  if (!section.has("views")) return std::optional<std::uint32_t>();
  if (section.text("views").value_or("") == "all") return std::optional(AcmeRules::all_views);
  const Result<std::int64_t> count = section.integer("views", 1, UINT16_MAX);
  if (!count) return section.expected("views", "\"all\", or a number of members, without quotes");
  return std::optional(static_cast<std::uint32_t>(*count));
}

}  // namespace

Status read_acme(Section& file, Profile& profile) {
  if (!file.has("acme")) return Done{};
  if (profile.kind != statement::Kind::x509)
    return file.expected("acme", "this section only in a profile of the statement `x509`");
  QUORATE_TRY(Section section, file.section("acme"));
  profile.lines.emplace("acme", section.line());
  note_lines(section, "acme.", {"accounts", "per_name"}, profile);
  AcmeRules& rules = profile.acme.emplace();
  if (!section.has("accounts")) return section.expected("accounts", "any, caa or listed");
  QUORATE_TRY(const std::string accounts, section.text("accounts"));
  const auto* found = std::ranges::find(account_keywords, accounts);
  if (found == account_keywords.end())
    return section.expected_keyword("accounts", accounts, {"any", "caa", "listed"});
  rules.accounts = static_cast<Accounts>(found - account_keywords.begin());
  QUORATE_TRY(rules.identity, section.text_or("identity", ""));
  if (section.has("identity") && !x509::is_host(rules.identity))
    return section.expected("identity", "a domain in lower case, as in ca.corp.example");
  QUORATE_CHECK(read_methods(section, rules));
  QUORATE_TRY(rules.views, read_views(section));
  QUORATE_TRY(const std::optional<Rate> per_name, read_rate(section, "per_name"));
  rules.per_name = per_name.value_or(rules.per_name);
  QUORATE_CHECK(section.finish());
  if (rules.caa_must_pin_account() && rules.identity.empty())
    return section.expected("accounts", "`identity` beside \"caa\": the CA's name in CAA records");
  return Done{};
}

Status check_fits_acme(Section& file, const Profile& profile) {
  if (file.has("life"))
    return file.expected("life", "no such key beside [profile.acme]: an order lives up to 8h");
  if (!profile.approvals.empty())
    return file.expected("approval", "none beside [profile.acme]: an order carries no approvals");
  QUORATE_TRY(const Section section, file.section("x509"));
  for (const std::string_view key :
       {"email", "uri", "upn", "organizations", "subject", "common_name"}) {
    if (!section.has(key)) continue;
    return section.expected(
        key, "no such key beside [profile.acme]: an order has only addresses and hosts");
  }
  return Done{};
}

nlohmann::json acme_json(const AcmeRules& rules) {
  nlohmann::json out = {
      {"accounts", account_keywords.at(static_cast<std::size_t>(rules.accounts))},
      {"identity", nullptr},
      {"methods", method_names(rules)},
      {"per_name", {{"count", rules.per_name.count}, {"seconds", rules.per_name.seconds}}},
      {"views", nullptr}};
  if (!rules.identity.empty()) out["identity"] = rules.identity;
  if (rules.views) out["views"] = *rules.views;
  if (rules.views == AcmeRules::all_views) out["views"] = "all";
  return out;
}

std::string describe_acme(const AcmeRules& rules) {
  std::string views = "as many members as the threshold";
  if (rules.views) {
    views = *rules.views == AcmeRules::all_views
                ? "all members"
                : std::to_string(*rules.views) + " members: at least the threshold, at most all";
  }
  std::string caa = "must not forbid " + rules.identity;
  if (rules.caa_must_pin_account())
    caa = "must name " + rules.identity + " and the account, so no address is allowed";
  return entry("proof", either(method_names(rules))) + entry("seen by", views) +
         entry("CAA", rules.identity.empty() ? "is not read" : caa);
}

Check check_acme_names(const Case& context) {
  if (!context.profile.acme || !context.profile.acme->caa_must_pin_account()) return std::nullopt;
  for (const x509::Name& name : std::get<x509::Leaf>(context.facts.statement.body).names) {
    if (name.type == x509::NameType::host) continue;
    return breach(context, "acme.accounts", Code::name_not_allowed,
                  "profile " + context.profile.name +
                      " needs a CAA record that names the account, " + "and the IP address " +
                      x509::text(name) + " can't have one");
  }
  return std::nullopt;
}

}  // namespace quorate::policy
