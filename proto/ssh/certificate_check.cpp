#include <algorithm>
#include <array>
#include <set>

#include "crypto/base/printable.h"
#include "platform/text/characters.h"
#include "platform/text/split.h"
#include "proto/ssh/network.h"
#include "proto/ssh/ssh_certificate.h"

namespace quorate::ssh {
namespace {

enum class OptionKind { flag, command, addresses };

struct KnownOption {
  std::string_view name;
  OptionKind kind;
};

constexpr std::array known_critical = {
    KnownOption{"force-command", OptionKind::command},
    KnownOption{"source-address", OptionKind::addresses},
    KnownOption{"verify-required", OptionKind::flag},
};

constexpr std::array<std::string_view, 6> known_extensions = {"no-touch-required",
                                                              "permit-X11-forwarding",
                                                              "permit-agent-forwarding",
                                                              "permit-port-forwarding",
                                                              "permit-pty",
                                                              "permit-user-rc"};

const KnownOption* find_critical(std::string_view name) {
  const auto* found = std::find_if(known_critical.begin(), known_critical.end(),
                                   [name](const KnownOption& known) { return known.name == name; });
  return found == known_critical.end() ? nullptr : found;
}

Unexpected<Error> malformed(std::string message) {
  return fail(Code::malformed, std::move(message));
}

Status check_count(std::size_t count, std::size_t limit, std::string_view what) {
  if (count > limit) {
    return fail(Code::too_large, std::to_string(count) + " " + std::string(what) + ", at most " +
                                     std::to_string(limit));
  }
  return Done{};
}

Status check_text(std::string_view text, std::size_t limit, std::string_view what) {
  if (text.size() > limit) {
    return fail(Code::too_large, std::string(what) + " has " + std::to_string(text.size()) +
                                     " characters, at most " + std::to_string(limit));
  }
  if (!is_printable(text)) {
    return malformed(std::string(what) + " must be printable ASCII");
  }
  return Done{};
}

Status check_name(std::string_view text, std::size_t limit, std::string_view what) {
  if (text.empty()) return malformed(std::string(what) + " is empty");
  return check_text(text, limit, what);
}

// An empty list would mean "anybody" to one reader and "nobody" to another; a user's pattern or a
// comma would be read as one by programs that are less exact than sshd.
Status check_principals(const std::vector<std::string>& principals, CertificateType type) {
  if (principals.empty()) return malformed("a certificate needs at least one principal");
  QUORATE_CHECK(check_count(principals.size(), principals_limit, "principals"));
  std::set<std::string_view> seen;
  for (const std::string& principal : principals) {
    QUORATE_CHECK(check_name(principal, principal_limit, "a principal"));
    if (!is_principal(principal, type)) {
      return malformed("the principal " + principal + " has a character outside A-Za-z0-9._@:+-" +
                       (type == CertificateType::host ? ", and `*` only as in *.example.com" : ""));
    }
    if (!seen.insert(principal).second) {
      return malformed("the principal " + principal + " is there twice");
    }
  }
  return Done{};
}

Status check_addresses(std::string_view list) {
  for (const std::string_view entry : split(list, ',')) {
    if (!Network::parse(entry)) {
      return malformed("in source-address, " + std::string(entry) +
                       " is not ADDRESS/LENGTH with all bits after LENGTH zero");
    }
  }
  return Done{};
}

Status check_value(const Option& option) {
  const KnownOption* known = find_critical(option.name);
  if (known == nullptr) return Done{};  // check_rules() refuses it with a code of its own
  const bool wants_value = known->kind != OptionKind::flag;
  if (wants_value == option.value.empty()) {
    return malformed("the option " + option.name +
                     (wants_value ? " needs a value" : " is a flag and has no value"));
  }
  if (known->kind == OptionKind::addresses) return check_addresses(option.value);
  return Done{};
}

// sshd reads options in any order, and one that stands there twice; so order is ours to keep.
Status check_order(std::string_view before, std::string_view name) {
  if (name <= before) {
    return malformed("the option " + std::string(name) +
                     " is out of order: ascending by byte, each once");
  }
  return Done{};
}

Status check_critical(const std::vector<Option>& options) {
  QUORATE_CHECK(check_count(options.size(), options_limit, "critical options"));
  std::string_view before;
  for (const Option& option : options) {
    QUORATE_CHECK(check_name(option.name, option_name_limit, "a critical option's name"));
    QUORATE_CHECK(check_text(option.value, option_value_limit, "a critical option's value"));
    QUORATE_CHECK(check_order(before, option.name));
    QUORATE_CHECK(check_value(option));
    before = option.name;
  }
  return Done{};
}

Status check_extensions(const std::vector<std::string>& extensions) {
  QUORATE_CHECK(check_count(extensions.size(), options_limit, "extensions"));
  std::string before;
  for (const std::string& extension : extensions) {
    const Option option = split_extension(extension);
    QUORATE_CHECK(check_name(option.name, option_name_limit, "an extension's name"));
    QUORATE_CHECK(check_text(option.value, option_value_limit, "an extension's value"));
    QUORATE_CHECK(check_order(before, option.name));
    if (extension.ends_with('=') && option.value.empty()) {
      return malformed("the extension " + option.name + " has a value that is empty");
    }
    // ssh-keygen shows a flag with data as if all were well; sshd then denies the login.
    if (!option.value.empty() && !is_option_of_others(option.name)) {
      return malformed("the extension " + option.name + " is a flag and has no value");
    }
    before = option.name;
  }
  return Done{};
}

}  // namespace

Option split_extension(std::string_view extension) {
  const std::size_t equals = extension.find('=');
  if (equals == std::string_view::npos) return {std::string(extension), ""};
  return {std::string(extension.substr(0, equals)), std::string(extension.substr(equals + 1))};
}

bool is_option_of_others(std::string_view name) {
  const std::size_t at = name.find('@');
  return at != std::string_view::npos && at > 0 && at + 1 < name.size() &&
         name.size() <= option_name_limit && is_printable(name) &&
         name.find_first_of(" =") == std::string_view::npos;
}

bool is_critical_option(std::string_view name) {
  return find_critical(name) != nullptr || is_option_of_others(name);
}

bool is_extension(std::string_view name) {
  return std::ranges::find(known_extensions, name) != known_extensions.end() ||
         is_option_of_others(name);
}

bool is_principal(std::string_view text, CertificateType type) {
  if (text.size() > principal_limit) return false;
  if (type == CertificateType::host && text.starts_with("*.")) text.remove_prefix(2);
  return !text.empty() && is_made_of(text, Letters::any_case, "._@:+-");
}

Status check_form(const CertificateFields& fields) {
  if (const auto subject = PublicKey::parse(fields.subject);
      !subject && subject.error().code != Code::key_not_allowed) {
    return fail(subject.error().code, "the subject: " + subject.error().message);
  }
  QUORATE_CHECK(check_name(fields.key_id, key_id_limit, "the key id"));
  QUORATE_CHECK(check_principals(fields.principals, fields.type));
  QUORATE_CHECK(check_critical(fields.critical));
  QUORATE_CHECK(check_extensions(fields.extensions));
  if (fields.type == CertificateType::host &&
      !(fields.critical.empty() && fields.extensions.empty())) {
    return malformed("a host certificate has neither critical options nor extensions");
  }
  return Done{};
}

Status check_rules(const CertificateFields& fields, const PublicKey& ca) {
  if (fields.subject == ca.blob()) {
    return fail(Code::subject_is_ca_key, "the subject's key is the key that would sign");
  }
  if (fields.valid_after >= fields.valid_before) {
    return fail(Code::validity_not_allowed, "valid_after must be before valid_before");
  }
  QUORATE_TRY(const PublicKey subject, PublicKey::parse(fields.subject));
  for (const Option& option : fields.critical) {
    if (!is_critical_option(option.name)) {
      return fail(Code::option_not_allowed, "the critical option " + option.name + " is unknown");
    }
  }
  for (const std::string& extension : fields.extensions) {
    if (!is_extension(split_extension(extension).name)) {
      return fail(Code::option_not_allowed, "the extension " + extension + " is not issued");
    }
  }
  return Done{};
}

Status check(const CertificateFields& fields, const PublicKey& ca) {
  QUORATE_CHECK(check_form(fields));
  return check_rules(fields, ca);
}

}  // namespace quorate::ssh
