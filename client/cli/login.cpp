// `quorate login`: an SSH certificate for whom the identity provider vouches.

#include <iostream>

#include "client/cli/commands.h"
#include "client/cli/signing.h"
#include "client/operations/login/login.h"
#include "platform/os/open_file.h"
#include "proto/statement/statement.h"

namespace quorate::cli {
namespace {

constexpr std::size_t longest_pasted_address = std::size_t{16} * 1024;

struct LoginArguments : LoginParams {
  std::optional<Path> roster_file;
  bool wants_device = false;
  bool wants_paste = false;
};

CommandResult<std::string> read_pasted_address() {
  QUORATE_TRY(std::optional<std::string> line,
              read_line(std::cin, "standard input", longest_pasted_address));
  if (line) return *std::move(line);
  return usage("no address was pasted", "run `quorate login` in a terminal");
}

CommandResult<Exit> run_login(const LoginArguments& arguments, const Common& common,
                              const Console& console) {
  if (arguments.wants_device && arguments.wants_paste)
    return usage("--device and --paste are two ways to log in: use only one of them");
  LoginParams params = static_cast<const LoginParams&>(arguments);
  params.client = static_cast<const ClientOptions&>(common);
  if (arguments.roster_file) params.roster = {*arguments.roster_file};
  if (arguments.wants_device) params.way = LoginWay::device;
  if (arguments.wants_paste) params.way = LoginWay::paste;
  params.read_line = read_pasted_address;
  params.may_ask_passphrase = has_terminal();
  QUORATE_TRY(const LoggedIn done, log_in(params, console));

  Json json = json_of(done.certificate);
  json.update({{"provider", done.provider}, {"user", done.user}, {"key", done.key.string()}});
  // An IdentityFile in ssh's configuration turns its usual keys off.
  const std::string key = "-i " + shell_word(done.key) + " ";
  console.result(format_signed(done.certificate) + "You are logged in as " + done.user + " until " +
                     statement::utc(done.valid_before) + ":\n  ssh " + key + shell_word(done.user) +
                     "@SERVER\n",
                 json);
  return Exit::done;
}

}  // namespace

void add_login(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "login", "Log in with your identity provider, and get an SSH certificate",
      "  quorate login --roster roster.toml      the first time\n"
      "  quorate login                           each day; then ssh works",
      "It opens $BROWSER, or else xdg-open.");
  auto& arguments = bind_command(command, chosen, run_login, Nodes::asked);
  add_path(command, {"--roster", "the nodes, if this home does not know them yet", "FILE"},
           arguments.roster_file);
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
      {"--user", "your name on servers, if it is not your account's here (remembered)", "NAME"},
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
