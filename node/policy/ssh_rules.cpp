// [profile.ssh]: the rules for SSH user and host certificates.

#include <algorithm>
#include <array>

#include <nlohmann/json.hpp>

#include "node/policy/rules.h"
#include "platform/text/strings.h"
#include "proto/ssh/network.h"

namespace quorate::policy {

using nlohmann::json;
using statement::SshCertificate;

namespace {

// A certificate's option that may be asked for: `permit-pty`, `login@github.com={person}`.
struct OptionRule {
  std::string name;
  std::optional<Template> value;  // none: a flag; `*`: any

  std::string text() const { return value ? name + "=" + value->text() : name; }
  // Whether `option` is that option for this requester.
  bool allows(const ssh::Option& option, const Identity& identity) const {
    if (option.name != name || option.value.empty() == value.has_value()) return false;
    if (!value || value->text() == "*") return true;
    const Result<std::string> filled = value->fill(identity);
    return filled && *filled == option.value;
  }
};

// A network with the text it was read from, or of a single address the network that it is.
struct NamedNetwork {
  std::string name;
  ssh::Network network;

  const std::string& text() const { return name; }
};

struct ForceCommand {
  enum class Rule { forbidden, allowed, exact } rule = Rule::forbidden;
  std::string command;  // exact
};

struct SshRules final : Rules {
  std::vector<Template> principals;
  std::uint64_t max_validity_s = 0;
  std::vector<SubjectKey> subject_keys;
  std::optional<Template> key_id;  // none: anything printable
  std::vector<OptionRule> extensions;
  std::vector<OptionRule> critical_options;  // beside those with rules of their own
  bool source_address_required = false;
  std::vector<NamedNetwork> source_within;  // empty: any network
  ForceCommand force_command;
  bool allows_chosen_serials = false;

  json to_json() const override;
  std::string describe(const Profile& profile) const override;
  Status check_templates(const TemplateCheck& check) const override;
  Check check_before_limits(const Case& context) const override;
  Check check_after_limits(const Case& context) const override;
};

constexpr std::size_t command_limit = 1024;

// Whoever writes one of these as a `force_command` means a rule, and no program of that name.
constexpr std::array<std::string_view, 20> rule_keywords = {
    "*",       "always",   "any",  "all",    "deny",      "denied",  "disabled",
    "enabled", "disallow", "must", "never",  "none",      "no",      "off",
    "on",      "optional", "yes",  "permit", "permitted", "required"};

// What is allowed where a profile does not say. It stays as it is: another list would change what
// operators agreed to, and their profiles' hashes. New kinds are named by those who want them.
const std::vector<SubjectKey>& default_subject_keys() {
  static const std::vector<SubjectKey> keys = {{ssh::KeyKind::ed25519},
                                               {ssh::KeyKind::fido_ed25519},
                                               {ssh::KeyKind::fido_ecdsa},
                                               {ssh::KeyKind::ecdsa},
                                               {ssh::KeyKind::rsa, 3072}};
  return keys;
}

// NAME, or NAME=VALUE where the name is of others: `permit-pty`, `login@github.com={person}`.
Result<std::vector<OptionRule>> read_options(Section& section, std::string_view key,
                                             bool (*is_known)(std::string_view name),
                                             const std::string& expected) {
  std::vector<OptionRule> out;
  QUORATE_TRY(const std::vector<Item> items, section.items(key));
  for (const Item& item : items) {
    const auto [name, value] = ssh::split_extension(item.text);
    const bool has_value = item.text.size() > name.size();
    if (!is_known(name) || (has_value && (value.empty() || !ssh::is_option_of_others(name)))) {
      return section.expected(key, item, expected + ", not `" + printable(item.text) + "`");
    }
    OptionRule rule{name, std::nullopt};
    if (value == "*") {
      rule.value = Template::parse(value);
    } else if (value.find('*') != std::string::npos) {
      return section.expected(key, item,
                              "`*` only as the whole value, where it allows any value, not `" +
                                  printable(item.text) + "`");
    } else if (has_value) {
      QUORATE_TRY(rule.value, parse_template(section, key, {value, item.line}));
    }
    if (std::ranges::any_of(
            out, [&](const OptionRule& existing) { return existing.text() == item.text; })) {
      return section.expected(key, item, "each item only once; `" + item.text + "` is there twice");
    }
    out.push_back(std::move(rule));
  }
  return out;
}

Status read_source_address(Section& section, SshRules& rules) {
  if (!section.has("source_address")) return Done{};
  QUORATE_TRY(Section inner, section.section("source_address"));
  QUORATE_TRY(rules.source_address_required, inner.truth_or("required", false));
  if (inner.has("within")) {
    QUORATE_TRY(const std::vector<Item> items, read_list(inner, "within", "one network"));
    for (const Item& item : items) {
      const Result<ssh::Network> network = ssh::Network::read(item.text);
      if (!network) return inner.expected("within", item, "networks; " + network.error().message);
      const bool is_alone = item.text.find('/') == std::string::npos;
      rules.source_within.push_back({is_alone ? network->text() : item.text, *network});
    }
  }
  return inner.finish();
}

// "Forbidden", "allow", "none": a rule that was written otherwise, and not the name of a program.
std::string misread_rule(const std::string& text) {
  const std::string lowered = in_lower_case(text);
  const bool is_known =
      std::find(rule_keywords.begin(), rule_keywords.end(), lowered) != rule_keywords.end();
  const std::string suggestion = settings::did_you_mean(text, {"forbidden", "allowed"});
  if (!is_known && suggestion.empty()) return {};
  return ", not `" + text + "`" + suggestion +
         " (if you mean a command of that name, write its path)";
}

Status read_force_command(Section& section, SshRules& rules) {
  QUORATE_TRY(const std::string text, section.text_or("force_command", "forbidden"));
  if (text.empty() || text.size() > command_limit || !is_printable(text)) {
    return section.expected("force_command", "\"forbidden\", \"allowed\" or the exact command");
  }
  if (text == "forbidden") return Done{};
  if (text == "allowed") {
    rules.force_command.rule = ForceCommand::Rule::allowed;
    return Done{};
  }
  if (const std::string misread = misread_rule(text); !misread.empty()) {
    return section.expected("force_command",
                            "\"forbidden\", \"allowed\" or the exact command" + misread);
  }
  rules.force_command = {ForceCommand::Rule::exact, text};
  return Done{};
}

// What says something of user certificates only.
Status refuse_user_options(const Section& section) {
  for (const std::string_view key :
       {"extensions", "critical_options", "source_address", "force_command"}) {
    if (section.has(key)) {
      return section.expected(key, "no such key: a host certificate has no options");
    }
  }
  return Done{};
}

json SshRules::to_json() const {
  std::string command = force_command.command;
  if (force_command.rule != ForceCommand::Rule::exact) {
    command = force_command.rule == ForceCommand::Rule::allowed ? "allowed" : "forbidden";
  }
  json out = {{"extensions", texts_of(extensions)},
              {"force_command", command},
              {"key_id", key_id ? json(key_id->text()) : json(nullptr)},
              {"max_validity", max_validity_s},
              {"principals", texts_of(principals)},
              {"source_address",
               {{"required", source_address_required}, {"within", texts_of(source_within)}}},
              {"subject_keys", texts_of(subject_keys)}};
  // Only where it is there: nodes that do not know the key have the same hash for the same profile.
  if (!critical_options.empty()) out["critical_options"] = texts_of(critical_options);
  if (allows_chosen_serials) out["chosen_serials"] = true;
  return out;
}

std::string SshRules::describe(const Profile& profile) const {
  std::string out = entry("principals", listed(texts_of(principals))) +
                    entry("validity", "at most " + format_duration(max_validity_s)) +
                    entry("subject keys", listed(texts_of(subject_keys))) +
                    entry("key id", key_id ? key_id->text() : "anything printable");
  if (allows_chosen_serials) out += entry("serial", "the requester may choose it");
  if (profile.kind == statement::Kind::ssh_host) return out;
  std::string source = source_address_required ? "must be named" : "may be named";
  if (!source_within.empty()) source += ", within " + listed(texts_of(source_within));
  std::string command = "must be `" + force_command.command + "`";
  if (force_command.rule == ForceCommand::Rule::forbidden) command = "forbidden";
  if (force_command.rule == ForceCommand::Rule::allowed) command = "may be named";
  out += entry("extensions", listed(texts_of(extensions))) + entry("source", source) +
         entry("command", command);
  if (critical_options.empty()) return out;
  return out + entry("critical", listed(texts_of(critical_options)));
}

Status SshRules::check_templates(const TemplateCheck& check) const {
  for (const Template& principal : principals) {
    QUORATE_CHECK(check(principal, "ssh.principals"));
    const bool is_host = check.profile.kind == statement::Kind::ssh_host;
    const bool is_pattern = is_host && principal.text().starts_with("*.");
    const std::string literal = principal.literal().substr(is_pattern ? 2 : 0);
    if (!is_made_of(literal, Letters::any_case, "._@:+-") || principal.text() == "*.") {
      return check.section.expected(
          "principals", Item{principal.text(), check.profile.line_of("ssh.principals")},
          "principals of A-Z, a-z, 0-9 and ._@:+-" +
              std::string(is_host ? ", and `*` only as in \"*.example.com\"" : "") + ", not `" +
              principal.text() + "`");
    }
  }
  for (const OptionRule& option : extensions) {
    if (option.value) QUORATE_CHECK(check(*option.value, "ssh.extensions"));
  }
  for (const OptionRule& option : critical_options) {
    if (option.value) QUORATE_CHECK(check(*option.value, "ssh.critical_options"));
  }
  if (key_id) QUORATE_CHECK(check(*key_id, "ssh.key_id"));
  return Done{};
}

// A profile's principal, filled in. Only what stands in the policy makes it a pattern: `*.` of the
// evidence is two characters that no principal may have.
struct AllowedPrincipal {
  std::string text;
  bool is_pattern;

  bool covers(const std::string& principal) const {
    if (!is_pattern || principal == text) return principal == text;
    const std::string_view end = std::string_view(text).substr(1);
    return principal.size() > end.size() && principal.ends_with(end);
  }
};

// None where it comes out with characters that no principal may have.
std::optional<AllowedPrincipal> allowed_principal(const Template& rule, const std::string& filled) {
  const bool is_pattern = rule.text().starts_with("*.");
  const std::string_view plain = std::string_view(filled).substr(is_pattern ? 2 : 0);
  if (!ssh::is_principal(plain, ssh::CertificateType::user)) return std::nullopt;
  return AllowedPrincipal{filled, is_pattern};
}

Check option_not_allowed(const Case& context, const std::string& key, const std::string& reason) {
  return breach(context, key, Code::option_not_allowed, reason);
}

bool is_one_of(const std::vector<OptionRule>& rules, const ssh::Option& option,
               const Case& context) {
  const Identity identity = identity_of(context.facts.evidence, context.contents);
  return std::any_of(rules.begin(), rules.end(),
                     [&](const OptionRule& rule) { return rule.allows(option, identity); });
}

std::string option_text(const ssh::Option& option) {
  return option.value.empty() ? option.name : option.name + "=" + option.value;
}

Check check_source_address(const Case& context, const SshRules& rules, const std::string& list) {
  const auto networks = ssh::Network::parse_list(list);
  const bool is_inside =
      networks && std::all_of(networks->begin(), networks->end(), [&](const ssh::Network& inner) {
        return std::any_of(
            rules.source_within.begin(), rules.source_within.end(),
            [&](const NamedNetwork& outer) { return outer.network.contains(inner); });
      });
  if (is_inside || rules.source_within.empty()) return std::nullopt;
  return option_not_allowed(context, "ssh.source_address",
                            "source-address " + list + " is not within " +
                                listed(texts_of(rules.source_within)) + ", as profile " +
                                context.profile.name + " demands");
}

Check check_force_command(const Case& context, const SshRules& rules, const std::string* command) {
  const std::string& wanted = rules.force_command.command;
  switch (rules.force_command.rule) {
    case ForceCommand::Rule::allowed: return std::nullopt;
    case ForceCommand::Rule::forbidden:
      if (command == nullptr) return std::nullopt;
      return option_not_allowed(context, "ssh.force_command",
                                "profile " + context.profile.name + " allows no force-command");
    case ForceCommand::Rule::exact:
      if (command != nullptr && *command == wanted) return std::nullopt;
      return option_not_allowed(
          context, "ssh.force_command",
          "profile " + context.profile.name + " demands the force-command `" + wanted + "`");
  }
  return std::nullopt;
}

Check check_critical(const Case& context, const SshRules& rules,
                     const SshCertificate& certificate) {
  const std::string* source_address = nullptr;
  const std::string* force_command = nullptr;
  for (const ssh::Option& option : certificate.critical) {
    if (option.name == "source-address") {
      source_address = &option.value;
    } else if (option.name == "force-command") {
      force_command = &option.value;
    } else if (option.name != "verify-required" &&  // which only takes away from the certificate
               !is_one_of(rules.critical_options, option, context)) {
      return option_not_allowed(context, "ssh.critical_options",
                                "critical option " + option_text(option) + " is not in profile " +
                                    context.profile.name +
                                    "; allowed: " + listed(texts_of(rules.critical_options)));
    }
  }
  if (const Check violation = check_force_command(context, rules, force_command)) return violation;
  if (source_address != nullptr) return check_source_address(context, rules, *source_address);
  if (!rules.source_address_required) return std::nullopt;
  return option_not_allowed(
      context, "ssh.source_address",
      "profile " + context.profile.name +
          " demands a source-address in the certificate; add -O source-address=NETWORK");
}

// Whoever can take the address root@ must not become root by it.
bool lacks_consent(const Case& context, const std::string& account) {
  if (context.profile.kind != statement::Kind::ssh_user || !statement::is_system_account(account))
    return false;
  return std::ranges::any_of(
      context.facts.evidence.requesters, [&](const statement::Requester& requester) {
        const oidc::Issuer* issuer =
            requester.token ? context.contents.issuer(requester.token->issuer) : nullptr;
        return issuer != nullptr && !issuer->system_accounts.contains(in_lower_case(account));
      });
}

Check check_principals(const Case& context, const SshRules& rules,
                       const SshCertificate& certificate) {
  const Identity identity = identity_of(context.facts.evidence, context.contents);
  std::vector<AllowedPrincipal> allowed;
  std::string unfilled;  // what no evidence fills: the others are allowed all the same
  for (const Template& principal : rules.principals) {
    const Result<std::string> filled = principal.fill(identity);
    const std::optional<AllowedPrincipal> candidate =
        filled ? allowed_principal(principal, *filled) : std::nullopt;
    if (candidate && principal.needs_token() && lacks_consent(context, candidate->text)) {
      unfilled += "; " + candidate->text +
                  " is a system account, and not in the issuer's `system_accounts`";
    } else if (candidate) {
      allowed.push_back(*candidate);
      if (!principal.needs_token()) continue;
      const std::string small =
          principal.fill(with_lower_case_address(identity)).value_or(candidate->text);
      if (small != candidate->text) allowed.push_back({small, candidate->is_pattern});
    } else {
      unfilled += "; " + (filled ? "`" + principal.text() +
                                       "` expands to characters that no principal may have"
                                 : filled.error().message);
    }
  }
  for (const std::string& principal : certificate.principals) {
    if (std::any_of(allowed.begin(), allowed.end(), [&](const AllowedPrincipal& candidate) {
          return candidate.covers(principal);
        })) {
      continue;
    }
    std::vector<std::string> texts;
    for (const AllowedPrincipal& candidate : allowed) texts.push_back(candidate.text);
    return breach(context, "ssh.principals", Code::principal_not_allowed,
                  "principal " + principal + " is not in profile " + context.profile.name +
                      "; allowed: " + listed(texts) + unfilled);
  }
  return std::nullopt;
}

Check check_options(const Case& context, const SshRules& rules, const SshCertificate& certificate) {
  if (context.profile.kind == statement::Kind::ssh_host) return std::nullopt;
  for (const std::string& extension : certificate.extensions) {
    const auto& allowed = rules.extensions;
    if (is_one_of(allowed, ssh::split_extension(extension), context)) continue;
    return option_not_allowed(context, "ssh.extensions",
                              "extension " + extension + " is not in profile " +
                                  context.profile.name + "; allowed: " + listed(texts_of(allowed)));
  }
  return check_critical(context, rules, certificate);
}

Check check_key_id(const Case& context, const SshRules& rules, const SshCertificate& certificate) {
  if (!rules.key_id) return std::nullopt;
  const auto refuse = [&](const std::string& reason) {
    return breach(context, "ssh.key_id", Code::key_id_not_allowed, reason);
  };
  const Result<std::string> filled =
      rules.key_id->fill(identity_of(context.facts.evidence, context.contents));
  if (!filled) return refuse(filled.error().message);
  if (filled->size() > ssh::key_id_limit || !is_printable(*filled)) {
    return refuse("`" + rules.key_id->text() +
                  "` expands to characters that no key id may have, or too many");
  }
  if (*filled == certificate.key_id) return std::nullopt;
  return refuse("the key id must be `" + *filled + "`, by profile " + context.profile.name);
}

Check check_serial(const Case& context, const SshRules& rules) {
  if (!context.facts.statement.chosen || rules.allows_chosen_serials) return std::nullopt;
  return breach(context, "ssh.chosen_serials", Code::field_not_allowed,
                "profile " + context.profile.name +
                    " has no `chosen_serials = true`, which `ssh-keygen -U -s` needs; `quorate "
                    "ssh-cert` does not");
}

Check SshRules::check_before_limits(const Case& context) const {
  const auto& certificate = std::get<SshCertificate>(context.facts.statement.body);
  if (Check violation = check_principals(context, *this, certificate)) return violation;
  if (Check violation = check_max_validity(context, certificate.valid_before, max_validity_s))
    return violation;
  if (Check violation = check_subject_key(context, certificate.subject, subject_keys))
    return violation;
  return check_options(context, *this, certificate);
}

Check SshRules::check_after_limits(const Case& context) const {
  const auto& certificate = std::get<SshCertificate>(context.facts.statement.body);
  if (Check violation = check_key_id(context, *this, certificate)) return violation;
  return check_serial(context, *this);
}

}  // namespace

Result<RulesPointer> read_ssh(Section& section, const Profile& profile) {
  SshRules rules;
  QUORATE_TRY(const std::vector<Item> items, read_list(section, "principals", "one principal"));
  for (const Item& item : items) {
    QUORATE_TRY(Template principal, parse_template(section, "principals", item));
    rules.principals.push_back(std::move(principal));
  }
  QUORATE_TRY(rules.max_validity_s, read_duration(section, "max_validity", longest_validity));
  QUORATE_TRY(rules.subject_keys, read_subject_keys(section, default_subject_keys()));
  QUORATE_TRY(rules.key_id, read_template(section, "key_id"));
  if (profile.kind == statement::Kind::ssh_host) QUORATE_CHECK(refuse_user_options(section));
  QUORATE_TRY(rules.extensions,
              read_options(section, "extensions", ssh::is_extension,
                           "permit-X11-forwarding, permit-agent-forwarding, "
                           "permit-port-forwarding, permit-pty, permit-user-rc, "
                           "no-touch-required, or a vendor's extension with its domain, as in "
                           "\"login@github.com={person}\""));
  QUORATE_TRY(rules.critical_options,
              read_options(section, "critical_options", ssh::is_option_of_others,
                           "vendors' options with their domain, as in \"name@example.com\""));
  QUORATE_CHECK(read_source_address(section, rules));
  QUORATE_CHECK(read_force_command(section, rules));
  QUORATE_TRY(rules.allows_chosen_serials, section.truth_or("chosen_serials", false));
  QUORATE_CHECK(section.finish());
  return std::make_shared<SshRules>(std::move(rules));
}

}  // namespace quorate::policy
