#include "client/cli/git_wrappers.h"

#include <sodium/core.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <csignal>
#include <map>
#include <string>
#include <vector>

#include "client/cli/signing.h"
#include "client/keys/exchange.h"
#include "client/operations/releases/release_key.h"
#include "client/operations/releases/sign_files.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/os/this_process.h"
#include "platform/text/strings.h"
#include "proto/release/apt.h"
#include "proto/release/lines.h"
#include "proto/release/openpgp.h"
#include "proto/ssh/key_text.h"
#include "proto/statement/release.h"

namespace quorate::cli {

// Parses the part of gpg's command line that concerns signing.

struct GpgCall {
  enum class Form { none, message, detached, clear };

  Form form = Form::none;
  std::vector<std::string> keys;  // in capitals, without 0x, blanks and !
  std::string default_key;
  bool is_armoured = false;
  bool overwrites = false;
  std::string output;
  std::string status_fd;
  std::vector<std::string> files;
  std::vector<std::string> unknown;  // options that may change what is to be made
};

// They return false if the call is not for a root; then nothing was read or written.
cli::CommandResult<bool> sign_as_gpg(cli::Client& client, const std::vector<std::string>& arguments,
                                     const cli::RequestParams& request);
cli::CommandResult<bool> sign_as_ssh_keygen(cli::Client& client,
                                            const std::vector<std::string>& arguments,
                                            const cli::RequestParams& request);

namespace {

// NOLINTBEGIN(concurrency-mt-unsafe): there is one thread
std::string variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// Takes our folder out of PATH. Else we would run ourselves again, also to sign the evidence.
void leave_path() {
  std::string rest;
  const std::string path = variable("PATH");
  for (const std::string_view folder : split(path, ':')) {
    const auto is_ours = [&](const char* name) {
      std::error_code ignored;
      return equivalent(cli::Path(folder) / name, os::own_program(), ignored);
    };
    if (!folder.empty() && !is_ours("gpg") && !is_ours("ssh-keygen"))
      rest.append(":").append(folder);
  }
  ::setenv("PATH", rest.empty() ? "/usr/bin:/bin" : &rest[1], 1);
}
// NOLINTEND(concurrency-mt-unsafe)

cli::CommandResult<bool> sign_if_for_root(const std::string& name,
                                          const std::vector<std::string>& arguments,
                                          const cli::Console& console) {
  if (sodium_init() < 0)
    return cli::command_error(
        {Code::internal, "can't get random numbers from the operating system"});
  cli::CommandResult<cli::Client> client = cli::Client::open({}, console);
  if (!client) {
    const auto home = home::Home::locate({}, home::Environment::of_process());
    if (home && home::is_there(home->roster()))
      console.warn("not signing with a root, so the call goes to the real " + name + ": " +
                   client.error().what);
    return false;
  }
  const cli::RequestParams request = request_from_environment();
  return name == "gpg" ? sign_as_gpg(*client, arguments, request)
                       : sign_as_ssh_keygen(*client, arguments, request);
}

cli::CommandResult<Done> check_call(const GpgCall& call, statement::Kind kind) {
  if (!call.unknown.empty())
    return cli::usage("gpg's option " + printable(call.unknown.front()) +
                          " is not supported when the key is a Quorate root",
                      "leave that option out");
  if (call.keys.size() > 1)
    return cli::usage("the gpg call names several keys, but a Quorate root must be the only one",
                      "`quorate sign --beside KEY` adds another key");
  if (call.files.size() > 1)
    return cli::usage("the gpg call names several files, but a Quorate root signs only one",
                      "call gpg once for each file");
  if (call.form == GpgCall::Form::message)
    return cli::usage("a root makes only detached signatures", "use --detach-sign");
  if (call.form == GpgCall::Form::clear && kind != statement::Kind::apt)
    return cli::usage(
        "--clearsign needs a root with the purpose apt, and this root has another purpose",
        "use --detach-sign");
  if (!call.status_fd.empty() && release::decimal(call.status_fd).value_or(UINT64_MAX) > INT_MAX)
    return cli::usage("--status-fd takes the number of a file descriptor");
  return Done{};
}

cli::CommandResult<Done> sign_for(cli::Client& client, const ceremony::EpochRecord& record,
                                  const openpgp::Key& key, const GpgCall& call,
                                  const cli::RequestParams& request) {
  const statement::Kind kind = *statement::release_kind(record.purpose);
  QUORATE_CHECK(check_call(call, kind));
  const bool is_clear = call.form == GpgCall::Form::clear;
  const std::string file = call.files.empty() ? "-" : call.files.front();
  std::string target = call.output;
  if (target.empty())
    target = file == "-" ? file : file + (call.is_armoured || is_clear ? ".asc" : ".sig");
  const auto overwrite = call.overwrites ? cli::Overwrite::yes : cli::Overwrite::no;
  if (const auto checked = check_target(target, overwrite); !checked)
    return cli::usage(checked.error().what, "--yes overwrites it, unless it holds a private key");

  QUORATE_TRY(std::string text, home::read_file(file, statement::largest_statement));
  if (is_clear) text = release::without_trailing_blanks(text);
  QUORATE_TRY(const statement::Statement statement,
              cli::release_statement(record, request,
                                     statement::ReleaseText{Bytes(text.begin(), text.end())}));
  QUORATE_TRY(const cli::Signature signature, sign(client, record, statement, request.credentials));
  note_others(client.observer(), signature);
  cli::warn_of_ended_key(client, record);
  const openpgp::Suite suite = openpgp::suite_of(key.root);
  const openpgp::Draft draft = openpgp_draft(statement, key.root);
  const openpgp::Packets packets = {signature_packet(draft, key, signature.bytes)};
  std::string output = call.is_armoured ? armour(openpgp::signature_label, packets)
                                        : std::string(text_of(encode(packets)));
  if (is_clear) output = clear_signed(text, packets);
  QUORATE_CHECK(write_output(output, target, overwrite));
  if (call.status_fd.empty()) return Done{};
  // git looks for the second line, with a line feed in front of it.
  const std::string lines = "[GNUPG:] BEGIN_SIGNING H" + std::to_string(suite.hash) +
                            "\n[GNUPG:] SIG_CREATED " + std::string(is_clear ? "C" : "D") + " " +
                            std::to_string(suite.algorithm) + " " + std::to_string(suite.hash) +
                            " " + to_hex(ByteView(draft.hashed).subspan(1, 1)) + " " +
                            std::to_string(statement.not_before) + " " + key.name() + "\n";
  QUORATE_CHECK(
      keys::write_whole(static_cast<int>(*release::decimal(call.status_fd)), bytes_of(lines)));
  return Done{};
}

bool is_among(std::string_view option, std::string_view options) {
  return std::ranges::count(split(options, ' '), option) > 0;
}

// About gpg's own keys and terminal, or what the root's purpose decides.
constexpr std::string_view idle_flags =
    "-q -t -v --batch --no-batch --quiet --verbose --no-verbose --no-tty --no-greeting "
    "--no-secmem-warning --no-permission-warning "
    "--no-options --no-default-keyring --no-auto-check-trustdb --use-agent --no-use-agent "
    "--textmode --no-emit-version --no-comments --utf8-strings";
constexpr std::string_view idle_values =
    "--digest-algo --personal-digest-preferences --homedir --keyring --secret-keyring "
    "--keyid-format --pinentry-mode --passphrase --passphrase-file";
constexpr std::string_view used_values = "-u --local-user --default-key -o --output --status-fd";

bool takes_value(std::string_view option) {
  return is_among(option, idle_values) || is_among(option, used_values);
}

std::string key_named(std::string_view text) {
  release::skip(text, "0x");
  std::string digits = in_upper_case(text);
  std::erase(digits, ' ');
  if (digits.ends_with('!')) digits.pop_back();
  return digits;
}

void take(GpgCall& call, const std::string& option, const std::string& value) {
  using Form = GpgCall::Form;
  if (is_among(option, "-s --sign")) {
    call.form = std::max(call.form, Form::message);
  } else if (is_among(option, "-b --detach-sign --detach-sig --detach")) {
    call.form = Form::detached;
  } else if (is_among(option, "--clearsign --clear-sign")) {
    call.form = Form::clear;
  } else if (is_among(option, "-a --armor --armour --no-armor --no-armour")) {
    call.is_armoured = !option.starts_with("--no");
  } else if (is_among(option, "-u --local-user")) {
    call.keys.push_back(key_named(value));
  } else if (option == "--default-key") {
    call.default_key = key_named(value);
  } else if (is_among(option, "-o --output")) {
    call.output = value;
  } else if (option == "--status-fd") {
    call.status_fd = value;
  } else if (option == "--yes") {
    call.overwrites = true;
  } else if (!is_among(option, idle_flags) && !is_among(option, idle_values)) {
    call.unknown.push_back(option);
  }
}

struct KeygenCall {
  std::map<char, std::string> values;  // of -Y, -n and -f
  std::vector<std::string> files;
  std::string unknown;
};

KeygenCall parse_keygen_call(const std::vector<std::string>& arguments) {
  KeygenCall call;
  auto argument = arguments.begin();
  while (argument != arguments.end() && argument->size() > 1 && argument->front() == '-') {
    const std::string& option = *argument++;
    if (option == "--") break;
    const std::size_t at = option.find_first_not_of("qUv", 1);
    if (at == std::string::npos) continue;
    const char letter = option[at];
    std::string value = option.substr(at + 1);
    const bool has_value =
        std::string_view("CDEFIMNOPRVYZabfmnrstwz").find(letter) != std::string_view::npos;
    if (has_value && value.empty() && argument != arguments.end()) value = *argument++;
    if (letter == 'Y' || letter == 'n' || letter == 'f') {
      call.values[letter] = value;
    } else if (letter != 'O' || value != "hashalg=sha512") {
      call.unknown = {'-', letter};
    }
  }
  call.files.assign(argument, arguments.end());
  if (call.files.empty()) call.files = {"-"};
  return call;
}

// git writes a key that stands in its configuration to a file of any name.
std::optional<ssh::PublicKey> key_in_file(const cli::Path& file) {
  if (home::is_there(file.string() + ".pub")) return cli::public_half(file.string() + ".pub");
  if (!home::is_there(file)) return std::nullopt;  // a pipe can be read only once
  auto key = ssh::read_signing_key(home::read_file(file, ssh::key_text_limit).value_or(""));
  return key ? std::optional(*std::move(key)) : std::nullopt;
}

GpgCall parse_gpg_call(const std::vector<std::string>& arguments) {
  GpgCall call;
  bool has_options = true;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string& argument = arguments[i];
    const auto next = [&] { return i + 1 < arguments.size() ? arguments[++i] : ""; };
    if (!has_options || argument.size() < 2 || argument[0] != '-') {
      call.files.push_back(argument);
    } else if (argument == "--") {
      has_options = false;
    } else if (argument[1] == '-') {
      const std::string option = argument.substr(0, argument.find('='));
      take(call, option,
           option != argument    ? argument.substr(option.size() + 1)
           : takes_value(option) ? next()
                                 : "");
    } else {
      for (std::size_t at = 1; at < argument.size(); ++at) {
        const std::string option = {'-', argument[at]};
        if (takes_value(option)) {
          take(call, option, at + 1 < argument.size() ? argument.substr(at + 1) : next());
          break;
        }
        take(call, option, "");
      }
    }
  }
  if (call.keys.empty() && !call.default_key.empty()) call.keys = {call.default_key};
  return call;
}

}  // namespace

cli::RequestParams request_from_environment() {
  cli::RequestParams request{.profile = variable("QUORATE_PROFILE")};
  if (const std::string key = variable("QUORATE_KEY"); !key.empty()) request.credentials.key = key;
  request.credentials.token.command = variable("QUORATE_TOKEN_COMMAND");
  return request;
}

bool is_wrapped(std::string_view called_as) {
  const cli::Path name = cli::Path(called_as).filename();
  return name == "gpg" || name == "ssh-keygen";
}

int run_wrapper(int argc, char** argv) {
  std::string name = cli::Path(argv[0]).filename();
  leave_path();
  cli::Console console(Style::text, ShowProgress::automatic);
  // git drops what gpg.program prints, and says only that it failed.
  if (name == "gpg") console.show_problems_on_terminal();
  const auto on_broken_pipe = std::signal(SIGPIPE, SIG_IGN);
  const cli::CommandResult<bool> is_signed =
      sign_if_for_root(name, {argv + 1, argv + argc}, console);
  if (!is_signed) {
    console.failed(is_signed.error());
    return static_cast<int>(is_signed.error().exit);
  }
  if (*is_signed) return 0;
  (void)std::signal(SIGPIPE, on_broken_pipe);
  std::vector<char*> arguments(argv, argv + argc + 1);
  arguments[0] = name.data();
  ::execvp(arguments[0], arguments.data());
  console.failed(
      cli::usage("this call does not request a signature by a pinned root, and there is no other " +
                     name + " in PATH",
                 "`quorate root list` pins the roots")
          .value());
  return static_cast<int>(cli::Exit::usage);
}

// What git, aptly and rpmsign ask of gpg.

cli::CommandResult<bool> sign_as_gpg(cli::Client& client, const std::vector<std::string>& arguments,
                                     const cli::RequestParams& request) {
  const GpgCall call = parse_gpg_call(arguments);
  if (call.form == GpgCall::Form::none || call.keys.empty()) return false;
  QUORATE_TRY(const auto roots, client.roots());
  std::vector<std::string> doubts;
  for (const ceremony::EpochRecord& record : roots) {
    if (!fits_purpose(statement::Kind::openpgp_certificate, record.purpose)) continue;
    const auto entry = cli::openpgp_key(client, record);
    if (!entry) {
      doubts.push_back(entry.error().what);
      continue;
    }
    // Only by the whole fingerprint: an address or a short id may be of somebody's own key, too.
    const std::string fingerprint = entry->key().name();
    if (std::ranges::count(call.keys, fingerprint) > 0) {
      QUORATE_CHECK(sign_for(client, record, entry->key(), call, request));
      return true;
    }
    if (call.keys.front().size() >= 8 && fingerprint.ends_with(call.keys.front()))
      doubts.push_back("specify the root by its whole fingerprint, " + fingerprint);
  }
  for (const std::string& doubt : doubts)
    client.observer().warn("not signing with a root, so the call goes to the real gpg: " + doubt);
  return false;
}

// What git asks of ssh-keygen: -Y sign -n git -f KEY [-U] FILE.

cli::CommandResult<bool> sign_as_ssh_keygen(cli::Client& client,
                                            const std::vector<std::string>& arguments,
                                            const cli::RequestParams& request) {
  KeygenCall call = parse_keygen_call(arguments);
  if (call.values['Y'] != "sign") return false;
  const auto key = key_in_file(call.values['f']);
  if (!key || !key->ed25519_point()) return false;
  QUORATE_TRY(const auto roots, client.roots());
  const auto record =
      std::ranges::find(roots, *key->ed25519_point(), &ceremony::EpochRecord::root_id);
  if (record == roots.end()) return false;
  if (!call.unknown.empty())
    return cli::usage("ssh-keygen's option " + printable(call.unknown) +
                          " is not supported when the key is a Quorate root",
                      "leave that option out");
  const cli::SignParams params{request, call.files, call.values['n']};
  for (const std::string& file : call.files) {
    const std::string target = file == "-" ? file : file + ".sig";
    if (const auto checked = check_target(target, cli::Overwrite::no); !checked)
      return cli::usage(checked.error().what, "move it away first");
    QUORATE_TRY(const cli::SigningJob job, file_job(client, *record, params, file));
    QUORATE_TRY(const cli::SigningResult result, sign_or_save(client, *record, request, job));
    if (target == "-")
      QUORATE_CHECK(write_output(std::get<cli::Signed>(result).artifact, target, job.overwrite));
  }
  return true;
}

}  // namespace quorate::cli
