#include "node/program/accept.h"

#include <unistd.h>
#include <charconv>
#include <chrono>
#include <csignal>
#include <iostream>
#include <thread>

#include "node/config/config.h"
#include "node/program/exit.h"
#include "node/program/system.h"
#include "proto/ssh_keygen/ssh_keygen.h"

namespace quorate::node {

namespace {

constexpr int exit_not_agreed = 1;

Result<ceremony::Shown> show_waiting(const WaitingFolder& folder, const config::NodeConfig& config,
                                     const ceremony::Id& id) {
  QUORATE_TRY(const ceremony::WaitingFile file, folder.read(id));
  ceremony::Names names = folder.names();
  for (const Bytes& blob : file.administrators) {
    const Result<ssh::Sshsig> signature = ssh::Sshsig::parse_blob(blob);
    const auto person = signature ? config.people.person_of(signature->key) : std::nullopt;
    if (person) names.people.emplace(signature->key.fingerprint(), *person);
  }
  QUORATE_TRY(ceremony::Shown shown, ceremony::show(file.body, file.administrators, names));
  if (shown.id != id)
    return fail(Code::io, "the file of " + ceremony::short_id(id) + " holds another ceremony");
  return shown;
}

// After a crash the number in DIR/pid may be another program's, which SIGHUP would end.
bool wake_node(const std::filesystem::path& directory) {
  const std::string text = read_text(directory / "pid").value_or("");
  pid_t pid = 0;
  std::from_chars(text.data(), text.data() + text.size(), pid);
  return pid > 0 &&
         read_text("/proc/" + std::to_string(pid) + "/comm").value_or("") == "quorate-node\n" &&
         ::kill(pid, SIGHUP) == 0;
}

// A card may take a minute to make the key of a ceremony.
std::optional<std::string> await_answer(const WaitingFolder& folder, const ceremony::Id& id) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(90);
  while (std::chrono::steady_clock::now() < deadline) {
    if (auto answer = folder.take_answer(id)) return answer;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  return std::nullopt;
}

}  // namespace

AcceptCommands::AcceptCommands(CLI::App& app)
    : accept_(
          app.add_subcommand("accept", "Agree to a reshare, import or retirement that waits here")),
      reject_(app.add_subcommand("reject", "Refuse one that waits here, for good")) {
  for (CLI::App* command : {accept_, reject_}) {
    command->add_option("DIR", directory_, "The node's directory")->required();
    command->add_option("CEREMONY", ceremony_,
                        "Its id, or the first 8 digits; without it: show what waits");
    CLI::Option* key = command->add_option("--key", key_, "The operator's SSH key");
    command->add_option("--signature", signature_, "Or his signature, made elsewhere")
        ->excludes(key)
        ->check(CLI::ExistingFile);
    command->add_flag("--yes", is_answered_, "Do not ask");
    command->footer("Example:\n  quorate-node " + command->get_name() +
                    " /var/lib/quorate/alpha 6966e5d1 --key ~/.ssh/id_ed25519");
  }
}

int AcceptCommands::run() {
  const Result<int> done = give_word();
  if (!done) std::cerr << "quorate-node: " << done.error().message << "\n";
  return done.value_or(exit_configuration);
}

Result<Bytes> AcceptCommands::signature_of(const ceremony::Id& id) const {
  if (signature_.empty()) {
    const std::string name_space(accept_->parsed() ? ceremony::operator_namespace
                                                   : ceremony::reject_namespace);
    QUORATE_TRY(const ssh::Sshsig made,
                ssh_keygen::sign({name_space, key_, Bytes(id.begin(), id.end())}));
    return made.blob();
  }
  QUORATE_TRY(const std::string text, read_text(signature_));
  if (const auto saved = ceremony::decode_waiting_file(text)) return saved->operator_word;
  QUORATE_TRY(const ssh::Sshsig given, ssh::Sshsig::parse_armour(text));
  return given.blob();
}

Result<int> AcceptCommands::give_word() {
  const std::string file = directory_ + "/node.toml";
  QUORATE_TRY(const std::string text, read_text(file));
  QUORATE_TRY(const config::NodeConfig config, config::parse(text, file));
  const WaitingFolder folder(directory_);
  std::vector<ceremony::Id> ids = folder.ids();
  if (!ceremony_.empty()) {
    QUORATE_TRY(const ceremony::Id named, ceremony::id_as_typed(ceremony_, ids));
    ids = {named};
  }
  for (const ceremony::Id& id : ids) {
    QUORATE_TRY(const ceremony::Shown shown, show_waiting(folder, config, id));
    std::cout << shown.text << std::flush;
  }
  if (ids.empty()) std::cout << "nothing waits for the operator of " << config.name << "\n";
  const bool has_signer = !key_.empty() || !signature_.empty();
  if (ceremony_.empty() && !has_signer) return 0;
  if (ceremony_.empty() || !has_signer)
    return fail(Code::usage, "name the ceremony, and --key or --signature");

  const bool accepts = accept_->parsed();
  if (accepts && signature_.empty() && !is_answered_) {
    if (::isatty(STDIN_FILENO) != 1)
      return fail(Code::usage,
                  "a person at a terminal has to read this first; --yes does without asking");
    std::cout << "Type yes to accept it as the operator of " << config.name << ": " << std::flush;
    std::string answer;
    if (!std::getline(std::cin, answer) || answer != "yes") {
      std::cerr << "quorate-node: you did not accept it: nothing was signed\n";
      return exit_not_agreed;
    }
  }
  QUORATE_TRY(const Bytes signature, signature_of(ids.front()));
  QUORATE_CHECK(folder.leave(
      ids.front(), accepts ? WaitingFolder::Word::accept : WaitingFolder::Word::reject, signature));
  const auto answer = wake_node(directory_) ? await_answer(folder, ids.front()) : std::nullopt;
  if (!answer)
    return fail(Code::unreachable,
                "the node does not answer; it takes your word at its next start or SIGHUP");
  if (!answer->empty()) {
    std::cerr << "quorate-node: refused: " << *answer << "\n";
    return exit_not_agreed;
  }
  std::cout << (accepts ? "accepted\n" : "rejected\n");
  return 0;
}

}  // namespace quorate::node
