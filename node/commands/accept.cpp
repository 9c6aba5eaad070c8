#include <unistd.h>
#include <charconv>
#include <chrono>
#include <csignal>
#include <iostream>
#include <thread>

#include "node/commands/commands.h"
#include "node/program/system.h"
#include "node/program/waiting_folder.h"
#include "proto/ssh_keygen/ssh_keygen.h"

namespace quorate::node {

namespace {

using Word = WaitingFolder::Word;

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

Result<Bytes> signature_of(const Arguments& arguments, Word word, const ceremony::Id& id) {
  if (arguments.signature.empty()) {
    const std::string name_space(word == Word::accept ? ceremony::operator_namespace
                                                      : ceremony::reject_namespace);
    QUORATE_TRY(const ssh::Sshsig made,
                ssh_keygen::sign({name_space, arguments.key, Bytes(id.begin(), id.end())}));
    return made.blob();
  }
  QUORATE_TRY(const std::string text, read_text(arguments.signature, Pipes::read));
  if (const auto saved = ceremony::decode_waiting_file(text)) return saved->operator_word;
  QUORATE_TRY(const ssh::Sshsig given, ssh::Sshsig::parse_armour(text));
  return given.blob();
}

Result<int> decide(const Arguments& arguments, Word word) {
  QUORATE_CHECK(check_file_size(arguments.key, ssh_keygen::key_file_limit));
  QUORATE_CHECK(check_file_size(arguments.signature, settings::file_limit));
  QUORATE_TRY(const config::NodeConfig config, read_config(arguments.directory));
  const WaitingFolder folder(arguments.directory);
  std::vector<ceremony::Id> ids = folder.ids();
  if (!arguments.ceremony.empty()) {
    QUORATE_TRY(const ceremony::Id named, ceremony::id_as_typed(arguments.ceremony, ids));
    ids = {named};
  }
  for (const ceremony::Id& id : ids) {
    QUORATE_TRY(const ceremony::Shown shown, show_waiting(folder, config, id));
    std::cout << shown.text << std::flush;
  }
  if (ids.empty()) std::cout << "nothing waits for the operator of " << config.name << "\n";
  const bool has_signer = !arguments.key.empty() || !arguments.signature.empty();
  if (arguments.ceremony.empty() && !has_signer) return 0;
  if (arguments.ceremony.empty() || !has_signer)
    return fail(Code::usage, "give the ceremony's id, and either --key or --signature");

  const bool accepts = word == Word::accept;
  if (accepts && arguments.signature.empty() && !arguments.is_answered) {
    if (::isatty(STDIN_FILENO) != 1)
      return fail(
          Code::usage,
          "there is no terminal to ask for confirmation; read the ceremony above, then add --yes");
    std::cout << "Type yes to accept it as the operator of " << config.name << ": " << std::flush;
    if (read_line(std::cin, "the terminal", 1024).value_or(std::nullopt) != "yes") {
      std::cerr << "quorate-node: you did not accept it: nothing was signed\n";
      return exit_refused;
    }
  }
  QUORATE_TRY(const Bytes signature, signature_of(arguments, word, ids.front()));
  QUORATE_CHECK(folder.leave(ids.front(), word, signature));
  const auto answer =
      wake_node(arguments.directory) ? await_answer(folder, ids.front()) : std::nullopt;
  if (!answer)
    return fail(Code::unreachable,
                "the node does not answer; it will read your decision at its next start or SIGHUP");
  if (!answer->empty()) {
    std::cerr << "quorate-node: refused: " << *answer << "\n";
    return exit_refused;
  }
  std::cout << (accepts ? "accepted\n" : "rejected\n");
  return 0;
}

}  // namespace

Result<int> accept_ceremony(const Arguments& arguments) { return decide(arguments, Word::accept); }
Result<int> reject_ceremony(const Arguments& arguments) { return decide(arguments, Word::reject); }

}  // namespace quorate::node
