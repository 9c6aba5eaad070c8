// What a profile says of SSH certificates.

#include <algorithm>

#include "crypto/base/printable.h"
#include "node/policy/rules.h"

namespace quorate::policy {

using statement::SshCertificate;

namespace {

// Of profiles and statements that are about a certificate, and of no others.
struct Asked {
  const SshRules& rules;
  const SshCertificate& certificate;
};
std::optional<Asked> certificate_of(const Case& asked) {
  const auto* certificate = std::get_if<SshCertificate>(&asked.facts.statement.body);
  if (certificate == nullptr || !asked.profile.ssh) return std::nullopt;
  return Asked{*asked.profile.ssh, *certificate};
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

Check option_not_allowed(const Case& asked, const std::string& key, const std::string& reason) {
  return breach(asked, key, Code::option_not_allowed, reason);
}

bool is_one_of(const std::vector<OptionRule>& rules, const ssh::Option& option, const Case& asked) {
  const Identity identity = identity_of(asked.facts.judgement, asked.contents);
  return std::any_of(rules.begin(), rules.end(),
                     [&](const OptionRule& rule) { return rule.allows(option, identity); });
}

std::string option_text(const ssh::Option& option) {
  return option.value.empty() ? option.name : option.name + "=" + option.value;
}

Check check_source_address(const Case& asked, const SshRules& rules, const std::string& list) {
  const auto networks = ssh::Network::parse_list(list);
  const bool is_inside =
      networks && std::all_of(networks->begin(), networks->end(), [&](const ssh::Network& inner) {
        return std::any_of(
            rules.source_within.begin(), rules.source_within.end(),
            [&](const NamedNetwork& outer) { return outer.network.contains(inner); });
      });
  if (is_inside || rules.source_within.empty()) return std::nullopt;
  std::vector<std::string> within;
  for (const NamedNetwork& network : rules.source_within) within.push_back(network.text);
  return option_not_allowed(asked, "ssh.source_address",
                            "source-address " + list + " is not within " + listed(within) +
                                ", as profile " + asked.profile.name + " demands");
}

Check check_force_command(const Case& asked, const SshRules& rules, const std::string* command) {
  const std::string& wanted = rules.force_command.command;
  switch (rules.force_command.rule) {
    case ForceCommand::Rule::allowed: return std::nullopt;
    case ForceCommand::Rule::forbidden:
      if (command == nullptr) return std::nullopt;
      return option_not_allowed(asked, "ssh.force_command",
                                "profile " + asked.profile.name + " allows no force-command");
    case ForceCommand::Rule::exact:
      if (command != nullptr && *command == wanted) return std::nullopt;
      return option_not_allowed(
          asked, "ssh.force_command",
          "profile " + asked.profile.name + " demands the force-command `" + wanted + "`");
  }
  return std::nullopt;
}

Check check_critical(const Case& asked, const SshRules& rules, const SshCertificate& certificate) {
  const std::string* source_address = nullptr;
  const std::string* force_command = nullptr;
  for (const ssh::Option& option : certificate.critical) {
    if (option.name == "source-address") {
      source_address = &option.value;
    } else if (option.name == "force-command") {
      force_command = &option.value;
    } else if (option.name != "verify-required" &&  // which only takes away from the certificate
               !is_one_of(rules.critical_options, option, asked)) {
      return option_not_allowed(asked, "ssh.critical_options",
                                "critical option " + option_text(option) + " is not in profile " +
                                    asked.profile.name +
                                    "; allowed: " + listed(texts_of(rules.critical_options)));
    }
  }
  if (const Check wrong = check_force_command(asked, rules, force_command)) return wrong;
  if (source_address != nullptr) return check_source_address(asked, rules, *source_address);
  if (!rules.source_address_required) return std::nullopt;
  return option_not_allowed(asked, "ssh.source_address",
                            "profile " + asked.profile.name + " demands a source-address");
}

}  // namespace

bool is_in_principals(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         std::string_view("._@:+-").find(c) != std::string_view::npos;
}

Check check_principals(const Case& asked) {
  const auto ssh = certificate_of(asked);
  if (!ssh) return std::nullopt;
  const Identity identity = identity_of(asked.facts.judgement, asked.contents);
  std::vector<AllowedPrincipal> allowed;
  std::string unfilled;  // what no evidence fills: the others are allowed all the same
  for (const Template& principal : ssh->rules.principals) {
    const Result<std::string> filled = principal.fill(identity);
    const std::optional<AllowedPrincipal> one =
        filled ? allowed_principal(principal, *filled) : std::nullopt;
    if (one) {
      allowed.push_back(*one);
    } else {
      unfilled += "; " + (filled ? "`" + principal.text() +
                                       "` comes out with characters that no principal may have"
                                 : filled.error().message);
    }
  }
  for (const std::string& principal : ssh->certificate.principals) {
    if (std::any_of(allowed.begin(), allowed.end(),
                    [&](const AllowedPrincipal& one) { return one.covers(principal); })) {
      continue;
    }
    std::vector<std::string> texts;
    for (const AllowedPrincipal& one : allowed) texts.push_back(one.text);
    return breach(asked, "ssh.principals", Code::principal_not_allowed,
                  "principal " + principal + " is not in profile " + asked.profile.name +
                      "; allowed: " + listed(texts) + unfilled);
  }
  return std::nullopt;
}

Check check_options(const Case& asked) {
  const auto ssh = certificate_of(asked);
  if (!ssh || asked.profile.kind == statement::Kind::ssh_host) return std::nullopt;
  for (const std::string& extension : ssh->certificate.extensions) {
    const auto& allowed = ssh->rules.extensions;
    if (is_one_of(allowed, ssh::split_extension(extension), asked)) continue;
    return option_not_allowed(asked, "ssh.extensions",
                              "extension " + extension + " is not in profile " +
                                  asked.profile.name + "; allowed: " + listed(texts_of(allowed)));
  }
  return check_critical(asked, ssh->rules, ssh->certificate);
}

Check check_key_id(const Case& asked) {
  const auto ssh = certificate_of(asked);
  if (!ssh || !ssh->rules.key_id) return std::nullopt;
  const auto wrong = [&](const std::string& reason) {
    return breach(asked, "ssh.key_id", Code::key_id_not_allowed, reason);
  };
  const Result<std::string> filled =
      ssh->rules.key_id->fill(identity_of(asked.facts.judgement, asked.contents));
  if (!filled) return wrong(filled.error().message);
  if (filled->size() > ssh::key_id_limit || !is_printable(*filled)) {
    return wrong("`" + ssh->rules.key_id->text() +
                 "` comes out with characters that no key id may have, or too many");
  }
  if (*filled == ssh->certificate.key_id) return std::nullopt;
  return wrong("the key id must be `" + *filled + "`, by profile " + asked.profile.name);
}

Check check_serial(const Case& asked) {
  const auto ssh = certificate_of(asked);
  if (!ssh || !asked.facts.statement.chosen || ssh->rules.allows_chosen_serials)
    return std::nullopt;
  return breach(asked, "ssh.chosen_serials", Code::field_not_allowed,
                "profile " + asked.profile.name +
                    " has no `chosen_serials = true`, which `ssh-keygen -U -s` needs; `quorate "
                    "ssh-cert` does not");
}

}  // namespace quorate::policy
