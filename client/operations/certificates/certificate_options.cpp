#include "client/operations/certificates/certificate_options.h"

#include <array>
#include <map>
#include <optional>
#include <string_view>

#include "crypto/base/printable.h"
#include "platform/text/joined.h"
#include "platform/text/lower_case.h"
#include "platform/text/split.h"
#include "proto/ssh/network.h"

namespace quorate::operations {
namespace {

struct Extension {
  std::string_view name;
  std::string_view without;  // the word that takes it away
};

// What ssh-keygen gives a user certificate by default.
constexpr std::array extensions = {
    Extension{"permit-X11-forwarding", "no-x11-forwarding"},
    Extension{"permit-agent-forwarding", "no-agent-forwarding"},
    Extension{"permit-port-forwarding", "no-port-forwarding"},
    Extension{"permit-pty", "no-pty"},
    Extension{"permit-user-rc", "no-user-rc"},
};
constexpr std::string_view no_touch = "no-touch-required";

// Critical, and OpenSSH's own.
struct Restriction {
  std::string_view name;
  std::string_view example;  // of its value; a flag has none
};
// Nodes accept those of proto/ssh/certificate_check.cpp.
constexpr std::array restrictions = {
    Restriction{"force-command", "/usr/bin/true"},
    Restriction{"source-address", "10.0.0.0/8"},
    Restriction{"verify-required", ""},
};

// ssh-keygen takes the names in either case.
bool is_same(std::string_view a, std::string_view b) {
  return in_lower_case(a) == in_lower_case(b);
}

// Without the prefix; none where the word begins otherwise.
std::optional<std::string_view> behind(std::string_view prefix, std::string_view word) {
  if (!is_same(word.substr(0, prefix.size()), prefix)) return std::nullopt;
  return word.substr(prefix.size());
}

// sshd takes an address alone, and nodes want its length.
Result<std::string> with_lengths(std::string_view list) {
  std::vector<std::string> networks;
  for (const std::string_view one : split(list, ',')) {
    QUORATE_TRY(const ssh::Network network, ssh::Network::read(one));
    networks.push_back(one.find('/') == std::string_view::npos ? network.text() : std::string(one));
  }
  return joined(networks, ",");
}

class Parser {
 public:
  explicit Parser(ssh::CertificateType type) {
    if (type == ssh::CertificateType::host) return;
    for (const Extension& extension : extensions) extensions_.emplace(extension.name, "");
  }

  Status take(std::string_view word) {
    if (is_same(word, "clear")) {
      std::erase_if(extensions_,
                    [](const auto& one) { return !ssh::is_option_of_others(one.first); });
      return Done{};
    }
    for (const Extension& extension : extensions) {
      if (is_same(word, extension.name)) extensions_.emplace(extension.name, "");
      if (is_same(word, extension.without)) extensions_.erase(std::string(extension.name));
      if (is_same(word, extension.name) || is_same(word, extension.without)) return Done{};
    }
    if (is_same(word, no_touch)) {
      extensions_.emplace(no_touch, "");
      return Done{};
    }
    if (const auto other = behind("extension:", word)) return take_extension(*other);
    const std::optional<std::string_view> other = behind("critical:", word);
    return take_critical(other.value_or(word), other.has_value());
  }

  CertificateOptions result() const {
    CertificateOptions out;
    for (const auto& [name, value] : critical_) out.critical.push_back({name, value});
    for (const auto& [name, value] : extensions_) {
      std::string& extension = out.extensions.emplace_back(name);
      if (!value.empty()) extension.append("=").append(value);
    }
    return out;
  }

 private:
  Status take_extension(std::string_view word) {
    const auto [name, value] = ssh::split_extension(word);
    QUORATE_CHECK(check_own(word, name, value, ssh::is_extension(name)));
    return put(extensions_, name, value);
  }

  // `is_own`: it stood behind `critical:`.
  Status take_critical(std::string_view word, bool is_own) {
    auto [name, value] = ssh::split_extension(word);
    for (const Restriction& known : restrictions) {
      if (!is_same(name, known.name)) continue;
      if (value.empty() != known.example.empty() || (value.empty() && word.ends_with('='))) {
        return fail(Code::usage, known.example.empty()
                                     ? "-O " + std::string(known.name) + " has no value"
                                     : "-O " + std::string(known.name) + " needs a value: -O " +
                                           std::string(known.name) + "=" +
                                           std::string(known.example));
      }
      if (known.name == "source-address") {
        QUORATE_TRY(value, with_lengths(value));
      }
      return put(critical_, std::string(known.name), value);
    }
    if (is_own) {
      QUORATE_CHECK(check_own(word, name, value, ssh::is_critical_option(name)));
      return put(critical_, name, value);
    }
    return fail(Code::usage,
                "there is no certificate option \"" + printable(word) +
                    "\": clear, permit-... and no-... of X11-forwarding, agent-forwarding, "
                    "port-forwarding, pty and user-rc, no-touch-required, force-command=, "
                    "source-address=, verify-required, extension:NAME and critical:NAME");
  }

  static Status check_own(std::string_view word, const std::string& name, const std::string& value,
                          bool is_known) {
    if (!is_known) {
      return fail(Code::usage, "\"" + printable(name) +
                                   "\" is no option's name: those that are not OpenSSH's own end "
                                   "with a domain, as in login@github.com");
    }
    if (!value.empty() && !ssh::is_option_of_others(name)) {
      return fail(Code::usage, name + " has no value: write it without `=`");
    }
    if (value.empty() && word.ends_with('=')) {
      return fail(Code::usage, "the value of " + name + " is empty: write it without `=`");
    }
    return Done{};
  }

  // Two force-commands: a server that takes the first and one that takes the last would differ.
  static Status put(std::map<std::string, std::string>& options, const std::string& name,
                    const std::string& value) {
    const auto [there, is_new] = options.emplace(name, value);
    if (is_new || there->second == value) return Done{};
    return fail(Code::usage, "-O " + name + " is there twice" +
                                 (name == "source-address" ? ": write one list, with commas" : ""));
  }

  std::map<std::string, std::string> critical_;
  std::map<std::string, std::string> extensions_;  // and their values
};

}  // namespace

Result<CertificateOptions> parse_options(const std::vector<std::string>& words,
                                         ssh::CertificateType type) {
  Parser parser(type);
  for (const std::string& word : words) QUORATE_CHECK(parser.take(word));
  return parser.result();
}

}  // namespace quorate::operations
