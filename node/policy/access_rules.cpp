// [profile.access]: the rules for access statements.

#include <algorithm>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "node/policy/rules.h"
#include "platform/text/strings.h"
#include "proto/statement/access_payload.h"

namespace quorate::policy {

using nlohmann::json;
using statement::AccessPayload;

namespace {

constexpr Longest longest_access{statement::longest_access_s,
                                 "1h, or 12h with `requester.client` and `version = 2`"};
constexpr Longest longest_login{statement::max_login_s, "12h"};
constexpr std::size_t subject_limit = 320;
constexpr std::size_t text_limit = 1024;

struct AccessRules final : Rules {
  std::vector<std::string> audiences;
  std::vector<std::string> resources;  // one that ends with "/*" stands for a whole last segment
  std::vector<std::string> actions;
  Template subject;
  std::uint64_t max_lifetime_s = 300;
  std::uint64_t version = 1;
  bool names_foreign_list = false;  // not in the hash, which both quorums must share

  bool allows_resource(const Case& context, const std::string& resource) const;
  bool is_version_2() const override { return version == 2; }
  bool is_foreign() const override { return names_foreign_list; }
  json to_json() const override;
  std::string describe(const Profile& profile) const override;
  Status check_templates(const TemplateCheck& check) const override;
  Check check_before_limits(const Case& context) const override;
  Check check_after_limits(const Case& context) const override;
};

// A `*` is a whole last segment or a mistake.
bool is_resource(const std::string& text) {
  const std::size_t star = text.find('*');
  return star == std::string::npos ||
         (star + 1 == text.size() && star >= 2 && text[star - 1] == '/');
}

Result<std::vector<std::string>> read_texts(Section& section, std::string_view key,
                                            std::string_view expectation) {
  QUORATE_TRY(const std::vector<Item> items, read_list(section, key, expectation));
  std::vector<std::string> texts;
  for (const Item& item : items) {
    if (item.text.empty() || item.text.size() > text_limit || !is_printable(item.text)) {
      return section.expected(key, item, "1 to 1024 printable ASCII characters each");
    }
    if (key == "resources" && !is_resource(item.text)) {
      return section.expected(
          key, item, "`*` as a whole last segment only, as in \"prod/*\", not `" + item.text + "`");
    }
    if (key != "resources" && item.text.find('*') != std::string::npos) {
      return section.expected(key, item, "exact texts; only `resources` may contain `*`");
    }
    texts.push_back(item.text);
  }
  return texts;
}

json AccessRules::to_json() const {
  json out = {{"actions", actions},
              {"audiences", audiences},
              {"max_life", max_lifetime_s},
              {"resources", resources},
              {"subject", subject.text()}};
  if (version != 1) out["version"] = version;
  return out;
}

std::string AccessRules::describe(const Profile& /*profile*/) const {
  return entry("audiences", listed(audiences)) + entry("resources", listed(resources)) +
         entry("actions", listed(actions)) + entry("subject", subject.text()) +
         entry("life", "at most " + format_duration(max_lifetime_s)) +
         (version == 1 ? "" : entry("version", "2")) +
         (names_foreign_list ? entry("list", "another quorum's") : "");
}

Status AccessRules::check_templates(const TemplateCheck& check) const {
  return check(subject, "access.subject");
}

// check_fields() has read this payload before.
std::optional<AccessPayload> access_of(const Case& context) {
  const auto& access = std::get<statement::Access>(context.facts.statement.body);
  Result<AccessPayload> payload = statement::parse_access(access.payload);
  if (!payload) return std::nullopt;
  return *std::move(payload);
}

bool has(const std::vector<std::string>& list, const std::string& text) {
  return std::find(list.begin(), list.end(), text) != list.end();
}

// A text of the request's own in a reason: quoted as printable ASCII, or not at all.
std::string shown(const std::string& text) {
  return is_printable(text) && text.size() <= 128 ? "`" + text + "`" : std::string("this one");
}

// What a revocation list can name.
bool is_subject(const std::string& text) {
  return !text.empty() && text.size() <= subject_limit && is_printable(text);
}

Check field(const Case& context, const std::string& key, const std::string& reason) {
  return breach(context, key, Code::field_not_allowed, reason);
}

Check check_holder(const Case& context, const Template& subject, const AccessPayload& payload) {
  const Result<std::string> filled =
      subject.fill(identity_of(context.facts.evidence, context.contents));
  if (!filled) return field(context, "access.subject", "sub.id: " + filled.error().message);
  if (!is_subject(*filled)) {
    return field(context, "access.subject",
                 "sub.id: the profile's `subject` does not expand to 1 to " +
                     std::to_string(subject_limit) +
                     " printable ASCII characters for this requester");
  }
  if (payload.sub_id != *filled) {
    return field(context, "access.subject",
                 "sub.id " + shown(payload.sub_id) +
                     " does not match the authenticated requester; it must be " + shown(*filled));
  }
  // The provider and its subject may stand beside it, both, and as the token has them.
  if (!payload.sub_idp && !payload.sub_idp_sub) return std::nullopt;
  for (const statement::Requester& requester : context.facts.evidence.requesters) {
    if (!requester.token) continue;
    const oidc::Issuer* issuer = context.contents.issuer(requester.token->issuer);
    if (issuer != nullptr && payload.sub_idp == issuer->identifier &&
        payload.sub_idp_sub == requester.token->subject) {
      return std::nullopt;
    }
  }
  return field(
      context, "access.subject",
      "sub.idp and sub.idp_sub do not match the issuer and subject of a token in the request");
}

Check check_token_claims(const Case& context, const AccessPayload& payload) {
  if (payload.sub_email &&
      *payload.sub_email != identity_of(context.facts.evidence, context.contents).email.text)
    return field(context, "access.subject", "sub.email is not the verified address of the token");
  for (const std::string& group : payload.sub_groups) {
    const auto claims_it = [&](const statement::Requester& requester) {
      return requester.token && requester.token->claims.contains("groups") &&
             has(requester.token->claims.at("groups"), group);
    };
    if (std::ranges::none_of(context.facts.evidence.requesters, claims_it))
      return field(context, "access.subject",
                   "sub.groups: the token's claim `groups` lacks " + shown(group));
  }
  return std::nullopt;
}

bool AccessRules::allows_resource(const Case& context, const std::string& resource) const {
  return std::ranges::any_of(resources, [&](const std::string& pattern) {
    if (version == 1 || !pattern.ends_with(statement::own_account_segment))
      return statement::covers_resource(pattern, resource);
    const std::string account =
        identity_of(context.facts.evidence, context.contents).own_account.text;
    return !account.empty() && resource == pattern.substr(0, pattern.rfind('/') + 1) + account;
  });
}

// What a node would have written itself.
Check check_derived(const Case& context, const AccessPayload& payload) {
  const std::string hash = to_hex(context.profile.hash);
  if (payload.pol_name != context.profile.name || payload.pol_sha256 != hash) {
    return field(context, "access",
                 "pol in the access statement must name the profile " + context.profile.name +
                     " with the hash " + hash);
  }
  if (!payload.ev.empty()) {
    return field(context, "access",
                 "ev must be empty in the access statement: evidence is sent with the request, not "
                 "listed in the payload");
  }
  return std::nullopt;
}

Check AccessRules::check_before_limits(const Case& context) const {
  const auto payload = access_of(context);
  if (!payload || payload->exp <= payload->iat) return std::nullopt;
  const std::uint64_t lifetime_s = payload->exp - payload->iat;
  if (lifetime_s <= max_lifetime_s) return std::nullopt;
  return breach(context, "access.max_life", Code::validity_not_allowed,
                "profile " + context.profile.name + " allows at most " +
                    format_duration(max_lifetime_s) +
                    " as an access statement's lifetime (`max_life`); this asks for " +
                    format_duration(lifetime_s));
}

Check AccessRules::check_after_limits(const Case& context) const {
  const auto payload = access_of(context);
  if (!payload) return std::nullopt;
  if (payload->version != version)
    return field(context, "access.version",
                 "profile " + context.profile.name + " takes only statements of version " +
                     std::to_string(version));
  for (const std::string& audience : payload->aud) {
    if (has(audiences, audience)) continue;
    return field(context, "access.audiences",
                 "audience " + shown(audience) + " is not in profile " + context.profile.name +
                     "; allowed: " + listed(audiences));
  }
  for (const std::string& resource : payload->res) {
    if (allows_resource(context, resource)) continue;
    return field(context, "access.resources",
                 "resource " + shown(resource) + " is not in profile " + context.profile.name +
                     "; allowed: " + listed(resources));
  }
  for (const std::string& action : payload->act) {
    if (has(actions, action)) continue;
    return field(context, "access.actions",
                 "action " + shown(action) + " is not in profile " + context.profile.name +
                     "; allowed: " + listed(actions));
  }
  if (Check violation = check_token_claims(context, *payload)) return violation;
  if (Check violation = check_holder(context, subject, *payload)) return violation;
  return check_derived(context, *payload);
}

}  // namespace

Result<RulesPointer> read_access(Section& section, const Profile& profile) {
  AccessRules rules;
  QUORATE_TRY(rules.version, section.integer_or<std::uint64_t>("version", 1, 2, 1));
  QUORATE_TRY(rules.names_foreign_list, section.truth_or("foreign", false));
  if (rules.names_foreign_list && rules.version == 1)
    return section.expected("foreign", "`version = 2` beside it");
  QUORATE_TRY(rules.audiences, read_texts(section, "audiences", "one audience"));
  QUORATE_TRY(rules.resources, read_texts(section, "resources", "one resource"));
  QUORATE_TRY(rules.actions, read_texts(section, "actions", "one action"));
  QUORATE_TRY(const std::optional<Template> subject, read_template(section, "subject"));
  rules.subject = subject ? *subject : *Template::parse("{person}");
  if (section.has("max_life")) {
    QUORATE_TRY(
        rules.max_lifetime_s,
        read_duration(section, "max_life",
                      profile.client && rules.version == 2 ? longest_login : longest_access));
  }
  QUORATE_CHECK(section.finish());
  return std::make_shared<AccessRules>(std::move(rules));
}

}  // namespace quorate::policy
