#include "client/operations/doctor/examine.h"

#include <algorithm>

#include "client/home/identity.h"
#include "client/home/learned.h"
#include "client/operations/dev/process.h"
#include "client/operations/join/join.h"
#include "client/operations/login/last_login.h"
#include "client/operations/roots/status.h"
#include "platform/text/split.h"
#include "platform/text/utf8.h"
#include "proto/ssh/key_text.h"

namespace quorate::operations {
namespace {

doctor::FileFacts look_at_file(const Path& path) {
  std::error_code failed;
  const std::filesystem::file_status found = std::filesystem::status(path, failed);
  doctor::FileFacts file{utf8::printable(path.string()), std::filesystem::exists(found)};
  if (file.is_there) {
    file.mode = static_cast<unsigned>(found.permissions() & std::filesystem::perms::all);
  } else if (failed && failed != std::errc::no_such_file_or_directory) {
    file.problem = file.path + " can't be read: " + failed.message();
  }
  return file;
}

// Notes why a file that is there could not be loaded.
template <typename T>
doctor::FileFacts look_at_file(const Path& path, const Result<T>& loaded) {
  doctor::FileFacts file = look_at_file(path);
  if (file.is_there && !loaded) file.problem = utf8::printable(loaded.error().message);
  return file;
}

Path beside_key(Path key, std::string_view ending) {
  if (key.extension() == ".pub") key.replace_extension();
  return key += ending;
}

// False if there is none beside that key, or it has no principal that `is_own` takes.
bool look_at_certificate(const Path& key, const std::function<bool(const std::string&)>& is_own,
                         doctor::Facts& facts) {
  const Path file = beside_key(key, "-cert.pub");
  const Result<std::string> text = home::read_file(file, ssh::key_text_limit);
  if (!text) return false;
  const Result<ssh::ParsedCertificate> read = ssh::read_certificate(*text);
  if (!read || std::ranges::none_of(read->fields.principals, is_own)) return false;
  facts.certificate = {utf8::printable(file.string()),
                       utf8::printable(beside_key(key, ".pub").string()),
                       read->fields.type == ssh::CertificateType::host, read->fields.valid_after,
                       read->fields.valid_before};
  return true;
}

// For a host of which its configuration says nothing in particular. True where ssh can't be asked.
bool is_offered_by_ssh(const Path& key) {
  const Result<std::string> settings =
      dev::run("ssh", {"-G", "-o", "CanonicalizeHostname=no", "server.invalid"});
  if (!settings) return true;
  return std::ranges::any_of(split(*settings, '\n'), [&](std::string_view line) {
    return line.starts_with("identityfile ") &&
           beside_key(line, "").filename() == beside_key(key, "").filename();
  });
}

void look_at_login(const home::Home& home, const home::Defaults& defaults, doctor::Facts& facts) {
  const LastLogin last = load_last_login(home).value_or(LastLogin());
  if (last.issuer.empty()) return;
  const Path key =
      !last.key.empty() ? Path(last.key) : defaults.key.value_or(usual_ssh_key().value_or(Path()));
  if (look_at_certificate(
          key, [&](const std::string& one) { return one == last.names.principal; }, facts))
    facts.certificate->is_offered = is_offered_by_ssh(key);
}

void look_at_key(const home::Home& home, const home::Defaults& defaults, doctor::Facts& facts) {
  const Result<Path> usual = home.requester_key({});
  if (!usual && !defaults.key) return;
  const Path key = defaults.key ? *defaults.key : *usual;
  facts.key = look_at_file(key);
  if (const auto text = home::read_file(beside_key(key, ".pub"), ssh::key_text_limit)) {
    if (const auto read = ssh::read_key(*text)) facts.fingerprint = read->fingerprint();
  }
  if (look_at_certificate(
          key, [](const std::string& /*principal*/) { return true; }, facts))
    return;
  const auto is_this_server = [&](const std::string& host) {
    return host.starts_with(defaults.name + ".") ||
           std::ranges::count(defaults.host_principals, host) > 0;
  };
  look_at_certificate("/etc/ssh/ssh_host_ed25519_key", is_this_server, facts);
}

void look_at_defaults(const home::Home& home, const home::Defaults& defaults,
                      doctor::Facts& facts) {
  facts.name = utf8::printable(defaults.name);
  for (const home::DefaultKey& one : home::default_keys()) {
    const std::string root = one.key.ends_with("_root") ? value_of(defaults, one.key) : "";
    if (!root.empty()) facts.default_roots.push_back({std::string(one.key), utf8::printable(root)});
  }
  look_at_key(home, defaults, facts);
  look_at_login(home, defaults, facts);
}

void look_at_units(doctor::Facts& facts) {
  if (std::error_code ignored; !std::filesystem::exists("/run/systemd/system", ignored)) return;
  const auto state_of = [](const std::string& unit) {
    return dev::run("systemctl", {"show", "--value", "--property=ActiveState", unit}).value_or("");
  };
  for (const std::string target : {"multi-user", "timers", "sockets"}) {
    std::error_code failed;
    for (std::filesystem::directory_iterator
             entry("/etc/systemd/system/" + target + ".target.wants", failed),
         end;
         !failed && entry != end; entry.increment(failed)) {
      const std::string unit = utf8::printable(entry->path().filename().string());
      if (std::error_code gone; !unit.starts_with("quorate-") || !entry->exists(gone)) continue;
      if (state_of(unit) == "inactive\n") facts.stopped_units.push_back(unit);
      const std::string service = Path(unit).replace_extension(".service").string();
      if (state_of(service) == "failed\n") facts.failed_units.push_back(service);
    }
  }
}

CommandResult<Done> ask_nodes(const ClientOptions& options, const Observer& observer,
                              doctor::Facts& facts) {
  QUORATE_TRY(Client client, Client::open(options, observer));
  QUORATE_TRY(facts.quorum, check_status(client));
  if (std::ranges::any_of(facts.quorum->nodes, &status::NodeStatus::is_reachable))
    facts.expiring_keys = expiring_keys(client);
  return Done{};
}

}  // namespace

doctor::Facts examine(const ClientOptions& options, const Observer& observer) {
  doctor::Facts facts;
  facts.now_s = now_s();
  look_at_units(facts);
  const Result<home::Home> home = home::Home::locate(options.home, home::Environment::of_process());
  if (!home) {
    facts.home.problem = home.error().message;
    return facts;
  }
  facts.home = look_at_file(home->folder());
  if (!facts.home.is_there) return facts;
  const Result<ed25519::SigningKey> identity = home::load_identity(home->identity());
  const Result<home::Roster> roster = home::load_roster(*home);
  const Result<home::Defaults> defaults = home::load_defaults(*home);
  facts.identity = look_at_file(home->identity(), identity);
  facts.roster = look_at_file(home->roster(), roster);
  facts.defaults = look_at_file(home->defaults(), defaults);
  if (defaults) look_at_defaults(*home, *defaults, facts);
  if (!identity || !roster || !defaults) {
    if (!defaults && facts.defaults.problem.empty())
      facts.defaults.problem = utf8::printable(defaults.error().message);
    return facts;
  }
  if (const CommandResult<Done> asked = ask_nodes(options, observer, facts); !asked)
    facts.failure = utf8::printable(asked.error().what);
  return facts;
}

}  // namespace quorate::operations
