#include "client/operations/join/join.h"

#include <sys/wait.h>

#include <system_error>

#include "client/home/home.h"
#include "client/operations/base/roster_changes.h"
#include "client/operations/base/validity.h"
#include "crypto/base/system_entropy.h"
#include "platform/os/process.h"
#include "platform/text/display.h"
#include "platform/text/utf8.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/key_text.h"

namespace quorate::operations {
namespace {

CommandResult<std::string> name_to_join_as(const JoinParams& params, const home::Home& home,
                                           const home::Defaults& defaults) {
  const std::string& chosen = params.name.empty() ? defaults.name : params.name;
  if (chosen.empty()) {
    return usage("this home has no name yet",
                 "give yours first, as in `quorate join bob --roster roster.toml`");
  }
  if (!wire::is_person_name(chosen))
    return usage(std::string("NAME is not a valid name: use ") + wire::person_name_rule);
  if (params.kind != wire::CardKind::person && !encoding::is_name(chosen))
    return usage("only a person's name may have a dot or an underscore",
                 "name a server or timer with only a-z, 0-9 and -");
  if (!defaults.name.empty() && defaults.name != chosen) {
    return usage("the home " + display(home.folder()) + " belongs to " + defaults.name,
                 "name another folder with --home, or rename it with `quorate defaults name=" +
                     chosen + "`");
  }
  return chosen;
}

std::optional<wire::PersonCard> last_card_of(const home::Home& home) {
  if (!home::is_there(home.card())) return std::nullopt;
  Result<wire::PersonCard> last =
      wire::parse_person_card(home::read_file(home.card(), wire::card_file_limit).value_or(""));
  if (!last) return std::nullopt;
  return *std::move(last);
}

// The private key's file, which need not exist.
CommandResult<Path> key_to_join_with(std::optional<Path> named, wire::CardKind kind,
                                     const home::Home& home) {
  if (!named) {
    const Result<Path> own = home.requester_key({});
    if (!own && kind == wire::CardKind::person) return usual_ssh_key();
    named = own.value_or(home.folder() / "requester");
  }
  if (named->extension() == ".pub") named->replace_extension();
  return *std::move(named);
}

CommandResult<ssh::PublicKey> public_half_of(const Path& key) {
  const std::string file = key.string() + ".pub";
  QUORATE_TRY(const std::string text, home::read_file(file, ssh::key_text_limit));
  Result<ssh::PublicKey> read = ssh::read_key(text);
  if (read) return *std::move(read);
  return usage(file + " does not contain a usable SSH public key: " + read.error().message,
               "name another key with --key");
}

CommandResult<std::string> key_file_to_store(const home::Home& home, const std::string& typed) {
  // Not every shell expands the ~ of key=~/.ssh/id_ed25519, and the file may have it.
  const std::optional<std::string> user = home::Environment::of_process().home;
  const bool is_users = user && typed.starts_with("~/");
  const Path file = is_users ? Path(*user) / typed.substr(2) : Path(typed);
  if (!home::is_there(file)) {
    return usage("there is no key file " + utf8::printable(typed),
                 "name a private key, or the .pub file of one that an agent holds");
  }
  if (is_users) return typed;
  std::error_code failed;
  const Path whole = std::filesystem::absolute(file, failed);
  if (failed) return command_error(Error{Code::io, "can't determine the working directory"});
  const bool is_in_home = std::filesystem::equivalent(whole.parent_path(), home.folder(), failed);
  return (is_in_home ? whole.filename() : whole).string();
}

Status check_default_validity(const home::DefaultChange& change) {
  if (change.key == "x509_validity") {
    QUORATE_CHECK(x509_validity(change.value, now_s()));
  } else if (change.key == "ssh_user_validity" || change.key == "ssh_host_validity") {
    QUORATE_CHECK(parse_certificate_validity(change.value, now_s()));
  }
  return Done{};
}

}  // namespace

CommandResult<CreatedHome> make_home(const HomeParams& params) {
  QUORATE_TRY(home::Home home, home::Home::locate(params.home, home::Environment::of_process()));
  RosterAddition addition;
  addition.trusts_rosters = !home::is_there(home.roster());
  for (const Path& file : params.roster) {
    QUORATE_TRY(NodeEntries entries, read_node_entries(file));
    addition.entries.push_back(std::move(entries));
  }
  if (!addition.entries.empty()) QUORATE_CHECK(add_to_roster(home, addition));
  QUORATE_CHECK(home::make_folder(home.folder()));
  const bool is_new = !home::is_there(home.identity());
  SystemEntropy entropy;
  QUORATE_TRY(const ed25519::SigningKey identity,
              home::load_or_create_identity(home.identity(), entropy));
  const bool has_roster = home::is_there(home.roster());
  return CreatedHome{std::move(home), identity.public_key(), is_new, has_roster};
}

CommandResult<Joined> join(const JoinParams& params, const Observer& observer) {
  QUORATE_TRY(const home::Home home,
              home::Home::locate(params.home.home, home::Environment::of_process()));
  QUORATE_TRY(const home::Defaults defaults, home::load_defaults(home));
  QUORATE_TRY(const std::string name, name_to_join_as(params, home, defaults));
  wire::CardKind kind = params.kind;
  bool is_administrator = params.is_administrator;
  const std::optional<wire::PersonCard> last = last_card_of(home);
  if (last && last->name == name && kind == wire::CardKind::person && !is_administrator) {
    kind = last->kind;
    is_administrator = last->requests_admin_role;
  }
  if (is_administrator && kind != wire::CardKind::person)
    return usage("only a person can be an administrator, not a server or timer",
                 "leave --admin out");
  QUORATE_TRY(const Path key, key_to_join_with(params.key ? params.key : defaults.key, kind, home));

  QUORATE_TRY(CreatedHome new_home, make_home(params.home));
  const bool should_prompt = params.may_prompt_passphrase && kind == wire::CardKind::person;
  if (should_prompt && !home::is_there(key) && !home::is_there(key.string() + ".pub"))
    observer.note("Choose a passphrase for your new SSH key.");
  QUORATE_TRY(const bool is_key_new, make_missing_key(key, name, should_prompt));
  if (is_key_new)
    observer.note("made a new SSH key" + std::string(should_prompt ? "" : " without a passphrase") +
                  ", " + display(key));
  QUORATE_TRY(ssh::PublicKey public_key, public_half_of(key));
  wire::PersonCard new_card{
      name, new_home.identity, {std::move(public_key)}, kind, is_administrator};
  QUORATE_CHECK(wire::check_card(new_card));

  // Without the private half, an agent has the key.
  const std::string named = home::is_there(key) ? key.string() : key.string() + ".pub";
  std::vector<home::DefaultChange> changes = {{"name", name}};
  if (!defaults.key || params.key) changes.push_back({"key", named});
  // An administrator's key that its owner has set apart stays.
  const Result<Path> former = home.administrator_key({});
  const bool has_none = !defaults.admin_key && !former;
  const bool had_one_key = has_none || (defaults.admin_key && defaults.admin_key == defaults.key);
  std::error_code ignored;
  if (params.is_administrator ? has_none || params.key
                              : is_administrator && params.key && had_one_key) {
    changes.push_back({"admin_key", named});
  } else if (params.is_administrator && former &&
             !std::filesystem::equivalent(*former, named, ignored)) {
    observer.warn("warning: the card has the key " + named +
                  ", but this home still signs proposals with " + former->string() +
                  "; `quorate defaults admin_key=KEY` changes that");
  }
  QUORATE_TRY(const home::Defaults stored, set_defaults(home, std::move(changes)));
  if (last != new_card) {
    QUORATE_CHECK(
        home::write_file(home.card(), wire::format_card(new_card), 0644, home::Existing::replace));
  }
  return Joined{std::move(new_home), stored.key.value_or(named), is_key_new, std::move(new_card)};
}

CommandResult<Path> usual_ssh_key() {
  const std::optional<std::string> user = home::Environment::of_process().home;
  if (!user) return usage("$HOME is not set, so there is no ~/.ssh", "name a key with --key");
  return Path(*user) / ".ssh" / "id_ed25519";
}

CommandResult<bool> make_missing_key(const Path& key, const std::string& comment,
                                     bool may_prompt_passphrase) {
  const std::string file = key.string();
  if (home::is_there(file + ".pub")) return false;
  std::error_code ignored;
  if (std::filesystem::exists(std::filesystem::symlink_status(key, ignored))) {
    return usage(file + " has no public key beside it, in " + file + ".pub",
                 "if it is an SSH key, `ssh-keygen -y -f KEY >KEY.pub` writes that file");
  }
  QUORATE_CHECK(home::make_folder(key.parent_path()));

  std::vector<std::string> arguments = {"ssh-keygen", "-q",    "-t", "ed25519",
                                        "-C",         comment, "-f", file};
  os::Spawning spawning;
  if (!may_prompt_passphrase) {
    arguments.insert(arguments.end(), {"-N", ""});
    spawning.give_no_input();
  }
  pid_t child = 0;
  if (const int error = spawning.run(std::move(arguments), child); error != 0) {
    return command_error(Error{Code::tool_failed,
                               "can't start ssh-keygen: " + std::generic_category().message(error)},
                         "install OpenSSH's client");
  }
  const std::optional<int> status = os::wait_for(child);
  if (status && WIFEXITED(*status) && WEXITSTATUS(*status) == 0) return true;
  return command_error(Error{Code::tool_failed, "ssh-keygen did not make the key " + file},
                       "name another file with --key");
}

CommandResult<home::Defaults> set_defaults(const home::Home& home,
                                           std::vector<home::DefaultChange> changes) {
  for (home::DefaultChange& change : changes) {
    if (change.value.empty()) continue;
    QUORATE_CHECK(check_default_validity(change));
    if (change.key == "key" || change.key == "admin_key" || change.key == "approver_key") {
      QUORATE_TRY(change.value, key_file_to_store(home, change.value));
    }
  }
  if (!changes.empty()) {
    if (Status changed = home::change_defaults(home, changes); !changed)
      return command_error(std::move(changed).error(), "`quorate defaults` lists the defaults");
  }
  QUORATE_TRY(home::Defaults now, home::load_defaults(home));
  return now;
}

}  // namespace quorate::operations
