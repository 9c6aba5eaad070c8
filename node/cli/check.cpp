// check and reload.

#include <iostream>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "node/cli/change.h"
#include "node/cli/commands.h"
#include "node/cli/node_process.h"
#include "node/custody/pin.h"
#include "node/custody/pkcs11/config.h"
#include "node/policy/profile.h"
#include "node/server/database.h"
#include "node/server/directory.h"
#include "node/setup/folder.h"
#include "node/setup/known_file.h"
#include "node/setup/people.h"
#include "platform/net/listen.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/oidc/provider_keys.h"

namespace quorate::node {

namespace fs = std::filesystem;

namespace {

struct Findings {
  std::vector<std::string> mistakes;  // the node would not start, or not do what the files say
  std::vector<std::string> warnings;

  void take(const Status& status) {
    if (!status) mistakes.push_back(status.error().message);
  }
};

// It does not try the PIN: a wrong one would count against the token's limit.
Status check_pin_file(const fs::path& directory, const config::CustodySettings& settings) {
  custody::PinSource source;
  if (settings.kind == config::CustodySettings::Kind::pkcs11) {
    QUORATE_TRY(const auto uri, custody::pkcs11::parse_uri(settings.uri));
    source.file = uri.pin_file;
  }
  if (!settings.pin_file.empty()) source.file = custody::pin_file_in(directory, settings.pin_file);
  if (!source.file) return Done{};  // it comes from the service manager
  QUORATE_CHECK(custody::read_pin(source, custody::PinText::as_written));
  return Done{};
}

Status check_issuer_files(const PolicyFiles& files) {
  oidc::Providers providers;
  QUORATE_CHECK(providers.configure(files.issuers, files.pinned_keys));
  for (const oidc::Issuer& issuer : files.issuers) {
    if (issuer.ca_file.empty()) continue;
    QUORATE_TRY(const std::string pem,
                read_path(issuer.ca_file, oidc::ca_file_limit, Pipes::refused));
    if (pem.find("CERTIFICATE-----") == std::string::npos)
      return fail(Code::configuration, issuer.ca_file + " has no certificate in PEM");
  }
  return Done{};
}

void check_web(const settings::Web& web, Findings& findings) {
  const Result<net::Endpoint> endpoint = net::resolve(web.listen.host, web.listen.port);
  if (!endpoint) {
    findings.warnings.push_back("[web]: " + endpoint.error().message);
  } else if (!web.is_public && !endpoint->address.address().is_loopback()) {
    findings.mistakes.push_back("node.toml: [web] listens on a loopback address only, not on " +
                                web.listen.host + ", unless you set `public = true`");
  }
}

void check_database(const fs::path& directory, const config::NodeConfig& config,
                    Findings& findings) {
  if (!config.database) return;
  if (const auto own = own_replica(directory, config); !own)
    findings.mistakes.push_back(own.error().message);
  if (const auto store = open_store(directory, config); !store)
    findings.mistakes.push_back(store.error().message);
  const std::string& file = config.database->password_file;
  if (file.starts_with("/home/") || file.starts_with("/root/"))
    findings.warnings.push_back("the systemd service can't see " + file +
                                ", named in `database_password_file`");
}

// Only a warning, since a profile may be written before its root is created.
void check_roots(const policy::Contents& contents, const setup::Known& known, Findings& findings) {
  if (known.roots.empty()) return;
  const settings::NameList root_names(known.roots.begin(), known.roots.end());
  for (const policy::Profile& profile : contents.profiles) {
    if (std::ranges::any_of(root_names,
                            [&](std::string_view root) { return profile.applies_to_root(root); }))
      continue;
    findings.warnings.push_back("profile " + profile.name +
                                " allows nothing yet: this node holds no root " + profile.root +
                                settings::did_you_mean(profile.root, root_names));
  }
}

Findings inspect_folder(const fs::path& directory, const setup::Folder& files) {
  Findings findings{{}, all_warnings(files)};
  config::NodeConfig config = files.config;
  findings.take(check_pin_file(directory, config.custody));
  findings.take(complete_validation(config, directory));
  findings.take(check_issuer_files(files.policy));
  check_database(directory, config, findings);
  check_roots(files.policy.policy.contents(), setup::read_known(directory), findings);
  if (config.web) check_web(*config.web, findings);
  if (!config.on_waiting.empty()) {
    const std::string& program = config.on_waiting.front();
    findings.take(check_program(directory, program));
    if (program.starts_with("/home/") || program.starts_with("/root/"))
      findings.warnings.push_back("the systemd service can't see " + program +
                                  ", named in `on_waiting`");
  }
  if (config.people.count(config::PersonRole::operator_) == 0) {
    findings.warnings.emplace_back(
        "nobody can accept a reshare, a dealing or a retirement for this node: `quorate-node admit "
        "DIR CARD --role node-operator` names its operator");
  }
  if (!config.address &&
      settings::Address{config.listen_host, config.listen_port}.is_every_address()) {
    findings.warnings.emplace_back(
        "the node has no card, because it does not know its address: `quorate-node move DIR "
        "--address HOST:PORT` sets it");
  }
  return findings;
}

struct ConfigStatus {
  std::string state_name;  // in-force, behind, starting, stopped, unknown
  std::string sentence;
  std::vector<std::string> needs_restart{};
};

ConfigStatus config_status_of(const fs::path& directory, const setup::Folder& files) {
  const Result<std::optional<NodeProcess>> node = NodeProcess::find(directory);
  if (!node)
    return {"unknown", "Can't tell whether they are in force: " + node.error().message + "."};
  if (!*node) return {"stopped", "The node is stopped."};
  const auto report = setup::read_reload_report(directory).value_or(std::nullopt);
  if (!report || report->process.id != (*node)->pid()) {
    return {"unknown",
            "The node runs, and has not said which files it has. It may be of an older release."};
  }
  if (report->count == 0)
    return {"starting",
            "The node waits for " + what_start_needs(files) + ", and reads them when it starts.",
            report->needs_restart};
  if (report->digest == files.digest)
    return {"in-force", "The running node has them in force.", report->needs_restart};
  return {"behind",
          "The running node has EARLIER files in force. `quorate-node reload " +
              directory.string() + "` loads the current ones." +
              (report->error.empty() ? "" : " Its last reload failed: " + report->error),
          report->needs_restart};
}

}  // namespace

Result<int> check_node(const Arguments& arguments) {
  mention_shared(arguments.directory);
  constexpr int exit_mistake = 2;
  QUORATE_TRY(const setup::Folder files, setup::load_folder(arguments.directory));
  const Findings findings = inspect_folder(arguments.directory, files);
  const ConfigStatus state = config_status_of(arguments.directory, files);
  const policy::Contents& contents = files.policy.policy.contents();
  const std::size_t people = setup::everybody(files).size();
  const bool is_sound = findings.mistakes.empty();
  if (arguments.as_json) {
    const nlohmann::json out{
        {"result", is_sound ? "sound" : "failed"}, {"node", files.config.name},
        {"digest", to_hex(files.digest)},          {"state", state.state_name},
        {"needs_restart", state.needs_restart},    {"people", people},
        {"groups", contents.groups.size()},        {"profiles", contents.profiles.size()},
        {"mistakes", findings.mistakes},           {"warnings", findings.warnings}};
    print_json_line(out);
    return is_sound ? 0 : exit_mistake;
  }
  for (const std::string& mistake : findings.mistakes) print_notice(utf8::printable(mistake));
  std::cout << "The files of " << files.config.name << (is_sound ? " are sound" : " have mistakes")
            << ". People: " << people << ", groups: " << contents.groups.size()
            << ", profiles: " << contents.profiles.size() << ".\n"
            << utf8::printable(state.sentence) << "\n";
  if (!state.needs_restart.empty()) {
    std::cout << "Only a restart of the node applies these changes in node.toml: "
              << utf8::printable(joined(state.needs_restart)) << ".\n";
  }
  for (const std::string& warning : findings.warnings)
    std::cout << "warning: " << utf8::printable(warning) << "\n";
  return is_sound ? 0 : exit_mistake;
}

Result<int> reload_node(const Arguments& arguments) {
  QUORATE_TRY(const OpenFile lock, lock_directory(arguments.directory));
  const Result<setup::Folder> files = setup::load_folder(arguments.directory);
  if (!files) {
    // The node then shows the fault on its status page, and still looks for its HSM.
    QUORATE_TRY(const std::optional<NodeProcess> node, NodeProcess::find(arguments.directory));
    if (!node) return Unexpected(files.error());
    QUORATE_CHECK(node->wake());
    print_notice("the node keeps the earlier files in force: " + files.error().message);
    return exit_refused;
  }
  QUORATE_TRY(const Reloaded reloaded, reload_files(arguments.directory, *files));
  if (!reloaded.needs_restart.empty() && !arguments.restarts_later) return exit_refused;
  return exit_of(arguments, reloaded);
}

}  // namespace quorate::node
