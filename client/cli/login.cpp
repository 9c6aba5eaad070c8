// `quorate login`: an SSH certificate for whom the identity provider vouches.

#include <iostream>

#include "client/cli/commands.h"
#include "client/cli/signing.h"
#include "client/home/quorum_link.h"
#include "client/operations/login/known_hosts.h"
#include "client/operations/login/login.h"
#include "platform/os/open_file.h"
#include "platform/text/display.h"
#include "proto/statement/statement.h"

namespace quorate::cli {
namespace {

constexpr std::size_t longest_pasted_address = std::size_t{16} * 1024;

struct LoginArguments : LoginParams {
  std::optional<Path> roster_file;
  std::optional<Path> known_hosts;
  std::string link;
  bool wants_device = false;
  bool wants_paste = false;
};

CommandResult<std::string> read_pasted_address() {
  QUORATE_TRY(std::optional<std::string> line,
              read_line(std::cin, "standard input", longest_pasted_address));
  if (line) return *std::move(line);
  return usage("no address was pasted", "run `quorate login` in a terminal");
}

// The person did not name `source`, so it is no error if that is missing or something else.
CommandResult<Done> offer_known_hosts(const Path& source, const Path& key, const Console& console) {
  if (std::error_code ignored; !is_regular_file(source, ignored)) return Done{};
  const auto authorities = read_host_authorities(source);
  if (!authorities) return Done{};
  const auto change = plan_known_hosts(*authorities, key);
  if (!change) console.warn("ssh may not know the CA of your servers: " + change.error().what);
  if (!change || change->text.empty()) return Done{};
  const Question question{
      "So that ssh recognises your servers, this can be added to " + shell_argument(change->file) +
          ":\n" + change->text +
          "That key can then vouch for every host that matches. Add it only if " +
          shell_argument(source) + " is from your administrator.\n",
      "add", false};
  if (has_terminal() && console.style() == Style::text && console.confirm(question))
    return append_to_ssh_file(*change, console);
  console.note("ssh does not know the CA of your servers; to add it, log in with --known-hosts " +
               shell_argument(source));
  return Done{};
}

CommandResult<Exit> run_login(const LoginArguments& typed, const Common& common,
                              const Console& console) {
  LoginArguments arguments = typed;
  if (!typed.link.empty()) {
    if (typed.roster_file || typed.known_hosts)
      return usage("--to can't be combined with --roster or --known-hosts");
    QUORATE_TRY(const home::QuorumLink link, home::parse_link(typed.link));
    arguments.roster_file = arguments.known_hosts = home::format(link);
  }
  if (arguments.wants_device && arguments.wants_paste)
    return usage("--device and --paste are two ways to log in: use only one of them");
  LoginParams params = static_cast<const LoginParams&>(arguments);
  params.client = static_cast<const ClientOptions&>(common);
  if (arguments.roster_file) params.roster = {*arguments.roster_file};
  if (arguments.wants_device) params.login_flow = LoginFlow::device;
  if (arguments.wants_paste) params.login_flow = LoginFlow::paste;
  params.read_line = read_pasted_address;
  params.may_prompt_passphrase = has_terminal();
  QUORATE_TRY(const auto authorities, read_host_authorities(arguments.known_hosts));
  QUORATE_TRY(const LoggedIn done, log_in(params, console));
  const CommandResult<Done> added =
      arguments.roster_file && !arguments.known_hosts
          ? offer_known_hosts(arguments.roster_file->parent_path() / "known_hosts", done.key,
                              console)
          : add_known_hosts(authorities, done.key, console);
  if (!added) {
    CommandError error = added.error();
    error.what.insert(0, "you are logged in, but the CA of your servers was not added: ");
    return Unexpected(std::move(error));
  }

  Json json = json_of(done.certificate);
  json.update({{"provider", done.provider}, {"user", done.user}, {"key", done.key.string()}});
  // An IdentityFile in ssh's configuration turns its usual keys off.
  std::string key = "-i " + shell_argument(done.key) + " ";
  // ssh drops a missing file. Given the certificate, it looks for the key in the agent.
  if (!home::is_there(done.key)) {
    key = "-i " + shell_argument(done.certificate.target) + " -i " +
          shell_argument(done.key.string() + ".pub") + " ";
  }
  console.result(format_signed(done.certificate) + "You are logged in as " + done.user + " until " +
                     statement::utc(done.valid_before) + ":\n  ssh " + key +
                     shell_argument(done.user) + "@SERVER\n",
                 json);
  return Exit::done;
}

}  // namespace

void add_login(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "login", "Log in with your identity provider, and get an SSH certificate",
      "  quorate login --to LINK                 the first time\n"
      "  quorate login                           each day; then ssh works",
      "It opens $BROWSER, or else xdg-open; on macOS, open.");
  auto& arguments = bind_command(command, chosen, run_login, Nodes::contacted);
  add_text(
      command,
      {"--to", "the quorum, as `quorate link` prints it; adds its host CA to ~/.ssh/known_hosts",
       "LINK"},
      Need::optional, arguments.link);
  add_path(command, {"--roster", "the nodes, if this home does not know them yet", "FILE"},
           arguments.roster_file);
  add_path(command,
           {"--known-hosts",
            "add the CA of your servers from this file to ~/.ssh/known_hosts (default: ask about "
            "the known_hosts beside the roster)",
            "FILE"},
           arguments.known_hosts);
  add_path(
      command,
      {"--key", "the SSH key to certify (default: the home's, else ~/.ssh/id_ed25519; remembered)",
       "KEY"},
      arguments.key);
  add_text(
      command,
      {"-V,--validity", "how long it is valid, such as +1h (default: as long as allowed)", "V"},
      Need::optional, arguments.validity);
  add_flag(command, {"--device", "enter a code on another device"}, arguments.wants_device);
  add_flag(command, {"--paste", "open a link on another device, and paste the address it ends at"},
           arguments.wants_paste);
  add_text(
      command,
      {"--user", "your name on servers, if it differs from your local one (remembered)", "NAME"},
      Need::optional, arguments.user);
  add_text(command,
           {"--provider", "which provider, if the nodes offer several (remembered)", "URL"},
           Need::optional, arguments.provider);
  add_path(command, {"--ca-file", "the CAs of the provider's TLS certificate (remembered)", "PEM"},
           arguments.ca_file);
  add_text(command,
           {"--client-secret",
            "for a provider that gives desktop programs one, as Google does (remembered)", "TEXT"},
           Need::optional, arguments.client_secret);
  add_number(command,
             {"--port", "the port of the redirect URI (default: 8357; remembered)", "PORT"},
             arguments.port, {1, UINT16_MAX});
}

}  // namespace quorate::cli
