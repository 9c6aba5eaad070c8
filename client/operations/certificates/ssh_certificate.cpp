#include "client/operations/certificates/ssh_certificate.h"

#include <unistd.h>

#include <array>
#include <map>
#include <optional>
#include <string_view>

#include "client/operations/base/validity.h"
#include "client/operations/certificates/usual_names.h"
#include "client/operations/join/join.h"
#include "crypto/base/printable.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/ssh/key_text.h"
#include "proto/ssh/network.h"

namespace quorate::operations {
namespace {

// Where ssh looks for the certificate of KEY or KEY.pub.
Path certificate_path(const Path& subject) {
  if (subject == "-") return subject;
  Path stem = subject;
  if (stem.extension() == ".pub") stem.replace_extension();
  return stem.string() + "-cert.pub";
}

CommandResult<ssh::Line> read_subject(const Path& path) {
  QUORATE_TRY(const std::string text, home::read_file(path, ssh::key_text_limit));
  Result<ssh::Line> line = ssh::read_key_line(text);
  if (line) return *std::move(line);
  return usage(display(path) + " holds no OpenSSH public key: " + line.error().message,
               "name the .pub file that ssh-keygen wrote beside the key");
}

bool is_for_host(const SshCertificateParams& params, const ceremony::EpochRecord& record) {
  return params.is_host || record.purpose == statement::purpose(statement::Kind::ssh_host);
}

// A host name with capitals is certified as asked, but ssh would never accept it.
void warn_of_capitals(const SshCertificateParams& params, const Observer& observer) {
  for (const std::string& name : params.principals) {
    const std::string small = in_lower_case(name);
    if (small == name) continue;
    std::string line = "ssh looks up host names in lower case, so ";
    observer.warn(line.append(name).append(" never matches: write ").append(small));
  }
}

CommandResult<SshCertificateParams> with_defaults(Client& client, SshCertificateParams params,
                                                  const ceremony::EpochRecord& record) {
  const home::Defaults& defaults = client.defaults();
  const bool is_host = is_for_host(params, record);
  if (params.principals.empty()) {
    QUORATE_TRY(params.principals,
                is_host ? usual_host_names(client) : default_principals(defaults));
  }
  if (params.key_id.empty() && !params.wants_no_key_id)
    params.key_id = is_host || defaults.name.empty() ? params.principals.front() : defaults.name;
  if (params.validity.empty())
    params.validity = is_host ? defaults.ssh_host_validity : defaults.ssh_user_validity;
  if (params.validity.empty()) params.validity = is_host ? "+30d" : "+8h";
  if (is_host) warn_of_capitals(params, client.observer());
  return params;
}

CommandResult<Path> usual_subject(Client& client, const SshCertificateParams& params) {
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(params.request.root));
  if (!is_for_host(params, record)) {
    QUORATE_TRY(Path key, client.home().requester_key(params.request.credentials.key));
    // An operator's key must stay out of agents that are forwarded, so it does not log in.
    if (key == client.defaults().admin_key && home::is_there(client.home().domain())) {
      QUORATE_TRY(key, usual_ssh_key());
    }
    if (key.extension() != ".pub") key += ".pub";
    if (home::is_there(key)) return key;
    return usage("there is no " + display(key),
                 "name the public key to certify, or make one with `ssh-keygen -t ed25519`");
  }
  const Path key = "/etc/ssh/ssh_host_ed25519_key.pub";
  if (!home::is_there(key))
    return usage("there is no " + display(key), "name the host's public key to certify");
  // A certificate that can't be kept would still count against the server's limit.
  if (!params.output && !params.request.save && ::access(key.parent_path().c_str(), W_OK) != 0)
    return usage("can't write " + display(certificate_path(key)),
                 "run the command as root, or name another file with -o");
  return key;
}

CommandResult<SigningJob> ssh_job(const SshCertificateParams& params,
                                  const ceremony::EpochRecord& record, const ssh::Line& key,
                                  const Path& target) {
  const bool is_host = is_for_host(params, record);
  const auto type = is_host ? ssh::CertificateType::host : ssh::CertificateType::user;
  QUORATE_TRY(CertificateOptions options, parse_options(params.options, type));
  if (is_host && (!options.critical.empty() || !options.extensions.empty()))
    return usage("a host's certificate has no options: leave -O out");
  // One clock reading for both: nodes limit how long before its request a certificate may begin.
  const std::uint64_t now = now_s();
  QUORATE_TRY(const Validity validity, parse_certificate_validity(params.validity, now));
  const statement::SshCertificate fields{type,
                                         key.blob,
                                         params.key_id,
                                         params.principals,
                                         validity.after,
                                         validity.before,
                                         std::move(options.critical),
                                         std::move(options.extensions)};
  const auto kind = is_host ? statement::Kind::ssh_host : statement::Kind::ssh_user;
  QUORATE_TRY(statement::Statement statement,
              statement_for(record, params.request, kind, fields, now));
  // As with ssh-keygen, a new certificate replaces the old one.
  return SigningJob{std::move(statement), target, Overwrite::yes, key.comment};
}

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
// Nodes accept those of proto/ssh/ssh_certificate.cpp.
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
std::optional<std::string_view> behind(std::string_view prefix, std::string_view argument) {
  if (!is_same(argument.substr(0, prefix.size()), prefix)) return std::nullopt;
  return argument.substr(prefix.size());
}

// sshd takes an address alone, and nodes want its length.
Result<std::string> with_lengths(std::string_view list) {
  std::vector<std::string> networks;
  for (const std::string_view item : split(list, ',')) {
    QUORATE_TRY(const ssh::Network network, ssh::Network::read(item));
    networks.push_back(item.find('/') == std::string_view::npos ? network.text()
                                                                : std::string(item));
  }
  return joined(networks, ",");
}

class Parser {
 public:
  explicit Parser(ssh::CertificateType type) {
    if (type == ssh::CertificateType::host) return;
    for (const Extension& extension : extensions) extensions_.emplace(extension.name, "");
  }

  Status take(std::string_view argument) {
    if (is_same(argument, "clear")) {
      std::erase_if(extensions_,
                    [](const auto& entry) { return !ssh::is_option_of_others(entry.first); });
      return Done{};
    }
    for (const Extension& extension : extensions) {
      if (is_same(argument, extension.name)) extensions_.emplace(extension.name, "");
      if (is_same(argument, extension.without)) extensions_.erase(std::string(extension.name));
      if (is_same(argument, extension.name) || is_same(argument, extension.without)) return Done{};
    }
    if (is_same(argument, no_touch)) {
      extensions_.emplace(no_touch, "");
      return Done{};
    }
    if (const auto other = behind("extension:", argument)) return take_extension(*other);
    const std::optional<std::string_view> other = behind("critical:", argument);
    return take_critical(other.value_or(argument), other.has_value());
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
  Status take_extension(std::string_view argument) {
    const auto [name, value] = ssh::split_extension(argument);
    QUORATE_CHECK(check_own(argument, name, value, ssh::is_extension(name)));
    return put(extensions_, name, value);
  }

  // `is_own`: it stood behind `critical:`.
  Status take_critical(std::string_view argument, bool is_own) {
    auto [name, value] = ssh::split_extension(argument);
    for (const Restriction& known : restrictions) {
      if (!is_same(name, known.name)) continue;
      if (value.empty() != known.example.empty() || (value.empty() && argument.ends_with('='))) {
        return fail(Code::usage, known.example.empty()
                                     ? "-O " + std::string(known.name) + " takes no value"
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
      QUORATE_CHECK(check_own(argument, name, value, ssh::is_critical_option(name)));
      return put(critical_, name, value);
    }
    return fail(Code::usage,
                "there is no certificate option \"" + printable(argument) +
                    "\": clear, permit-... and no-... of X11-forwarding, agent-forwarding, "
                    "port-forwarding, pty and user-rc, no-touch-required, force-command=, "
                    "source-address=, verify-required, extension:NAME and critical:NAME");
  }

  static Status check_own(std::string_view argument, const std::string& name,
                          const std::string& value, bool is_known) {
    if (!is_known) {
      return fail(Code::usage, "\"" + printable(name) +
                                   "\" is not a valid option name: names that are not OpenSSH's "
                                   "own must end with a domain, as in login@github.com");
    }
    if (!value.empty() && !ssh::is_option_of_others(name)) {
      return fail(Code::usage, name + " takes no value: write it without `=`");
    }
    if (value.empty() && argument.ends_with('=')) {
      return fail(Code::usage,
                  "the value of " + name + " is empty: give a value, or write it without `=`");
    }
    return Done{};
  }

  // Two force-commands: a server that takes the first and one that takes the last would differ.
  static Status put(std::map<std::string, std::string>& options, const std::string& name,
                    const std::string& value) {
    const auto [it, is_new] = options.emplace(name, value);
    if (is_new || it->second == value) return Done{};
    return fail(Code::usage, "-O " + name + " is given twice with different values" +
                                 (name == "source-address" ? ": write one list, with commas" : ""));
  }

  std::map<std::string, std::string> critical_;
  std::map<std::string, std::string> extensions_;  // and their values
};

// Certifies one key. Without `params.output` no file is written: the result holds the certificate.
CommandResult<SigningResult> issue_ssh_certificate(Client& client,
                                                   const SshCertificateParams& params,
                                                   const ssh::Line& key) {
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(params.request.root));
  QUORATE_TRY(const SshCertificateParams whole, with_defaults(client, params, record));
  QUORATE_TRY(const SigningJob job, ssh_job(whole, record, key, params.output.value_or("-")));
  return sign_or_save(client, record, params.request, job);
}

}  // namespace

CommandResult<SigningResult> certify_ssh_key_files(Client& client,
                                                   const SshCertificateParams& params,
                                                   std::vector<std::string> files,
                                                   const OnSigned& on_signed) {
  if (files.empty()) {
    QUORATE_TRY(const Path key, usual_subject(client, params));
    files.push_back(key.string());
  }
  if (files.size() == 1) {
    QUORATE_TRY(const ssh::Line key, read_subject(files.front()));
    SshCertificateParams single = params;
    if (!single.output) single.output = certificate_path(files.front());
    return issue_ssh_certificate(client, single, key);
  }
  QUORATE_CHECK(
      check_several(files, option_for_one_file(client, params.request, params.output ? "-o" : "")));
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(params.request.root));
  QUORATE_TRY(const SshCertificateParams whole, with_defaults(client, params, record));
  const auto prepare = [&](const Path& file) -> CommandResult<SigningJob> {
    QUORATE_TRY(const ssh::Line key, read_subject(file));
    return ssh_job(whole, record, key, certificate_path(file));
  };
  return sign_several(client, record, params.request, {files, prepare, on_signed});
}

Result<CertificateOptions> parse_options(const std::vector<std::string>& arguments,
                                         ssh::CertificateType type) {
  Parser parser(type);
  for (const std::string& argument : arguments) QUORATE_CHECK(parser.take(argument));
  return parser.result();
}

}  // namespace quorate::operations
