// quorate introduce: what a node's operator adds to node.toml, so that this client may connect.

#include <algorithm>

#include "client/cli/status/status.h"
#include "client/home/file.h"
#include "client/home/identity.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "crypto/base/system_entropy.h"
#include "platform/text/settings.h"
#include "proto/encoding/reader.h"
#include "proto/ssh/key_text.h"
#include "proto/wire/person_card.h"

namespace quorate::cli {
namespace {

struct IntroduceArguments {
  std::string name;
  std::vector<std::string> roles;
  std::optional<Path> administrator_key;
  std::optional<Path> requester_key;
};

struct KeyFile {
  Path path;
  std::string option;  // that names it
};

// The key's line with this comment, or with the file's own comment if this one is empty.
CommandResult<std::string> key_line(const KeyFile& file, std::string comment) {
  const Result<std::string> text = home::read_file(file.path, ssh::key_text_limit);
  if (!text) return usage(text.error().message);
  const Result<ssh::PublicKey> key = ssh::read_key(*text);
  if (!key) {
    return usage(file.path.string() + " holds no OpenSSH public key: " + key.error().message,
                 file.option + " takes the .pub file that ssh-keygen writes beside a key");
  }
  if (comment.empty()) comment = printable(ssh::read_key_line(*text)->comment);
  return key->line(comment);
}

std::string in_quotes(const std::vector<std::string>& words) {
  std::string out;
  for (const std::string& word : words) out += (out.empty() ? "\"" : ", \"") + word + "\"";
  return "[" + out + "]";
}

std::string person(const std::string& name, const std::string& line) {
  return "\n[[person]]\nname = \"" + name + "\"\nkeys = [" + settings::in_quotes(line) + "]\n";
}

// For policy.toml, which is another file: nothing else is printed.
CommandResult<Exit> introduce_requester(const IntroduceArguments& arguments,
                                        const Console& console) {
  if (arguments.administrator_key || !arguments.roles.empty()) {
    return usage(
        "--requester-key prints what goes into policy.toml, and --roles and --admin-key "
        "what goes into node.toml",
        "run the command once for each file");
  }
  QUORATE_TRY(const std::string line, key_line({*arguments.requester_key, "--requester-key"}, ""));
  console.result(person(arguments.name, line),
                 {{"name", arguments.name}, {"keys", Json::array({line})}});
  return Exit::done;
}

CommandResult<Exit> introduce(const IntroduceArguments& arguments, const Common& common,
                              const Console& console) {
  if (!card::is_person_name(arguments.name)) {
    return usage(std::string("NAME has ") + card::person_name_rule);
  }
  if (has_terminal()) {
    console.note(
        "`quorate join " + arguments.name +
        "` is easier: it prints one card for `quorate-node admit`, and no operator edits a "
        "file");
  }
  if (arguments.requester_key) return introduce_requester(arguments, console);
  const auto is_role = [](const std::string& role) {
    return role == "operator" || role == "auditor" || role == "acme";
  };
  if (!std::ranges::all_of(arguments.roles, is_role)) {
    return usage(
        "--roles takes operator (may lead ceremonies), auditor (may read the ledgers), acme (is an "
        "ACME front end)");
  }
  QUORATE_TRY(const home::Home home,
              home::Home::locate(common.home, home::Environment::of_process()));
  std::error_code failed;  // shows when the key is written
  std::filesystem::create_directories(home.folder(), failed);
  SystemEntropy entropy;
  QUORATE_TRY(const ed25519::SigningKey key,
              home::load_or_create_identity(home.identity(), entropy));
  const std::string identity = to_hex(key.public_key().bytes());
  std::string words = "\n[[client]]\nname = \"" + arguments.name + "\"\nidentity = \"" + identity +
                      "\"\nroles = " + in_quotes(arguments.roles) + "\n";
  Json json = {{"name", arguments.name}, {"identity", identity}, {"roles", arguments.roles}};
  if (arguments.administrator_key) {
    QUORATE_TRY(const std::string line,
                key_line({*arguments.administrator_key, "--admin-key"}, arguments.name));
    words += person(arguments.name, line) + "roles = [\"administrator\"]\n";
    json["administrator_key"] = line;
  }
  console.result(words, json);
  return Exit::done;
}

}  // namespace

void add_introduce(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "introduce", "Print the lines for node.toml that let this client connect",
      "  quorate introduce alice --roles operator,auditor --admin-key ~/.ssh/id_ed25519.pub\n"
      "  quorate introduce alice --requester-key ~/.ssh/id_ed25519.pub\n"
      "  `quorate join alice` is easier: it prints one card, and no operator edits a file");
  auto& arguments = bind_command(command, chosen, introduce, Nodes::home);
  add_text(command, {"NAME", "this client's name at the nodes"}, Need::required, arguments.name);
  add_list(
      command,
      {"--roles",
       "operator: may lead ceremonies; auditor: may read the ledgers; acme: is an ACME front end",
       "R,..."},
      Need::optional, arguments.roles);
  add_path(command,
           {"--admin-key", "also make the owner of this public key an administrator", "KEY.pub"},
           arguments.administrator_key);
  add_path(command,
           {"--requester-key",
            "print only the section for policy.toml that names this public key as a requester",
            "KEY.pub"},
           arguments.requester_key);
}

}  // namespace quorate::cli
