#include <algorithm>
#include <chrono>
#include <iostream>
#include <thread>

#include "crypto/base/hex.h"
#include "node/cli/change.h"
#include "node/cli/commands.h"
#include "node/cli/node_process.h"
#include "node/cli/owner.h"
#include "node/server/directory.h"
#include "node/server/waiting_folder.h"
#include "node/setup/ceremony_screen.h"
#include "platform/text/strings.h"
#include "proto/io/ssh_keygen.h"

namespace quorate::node {

namespace {

using OperatorDecision = WaitingFolder::OperatorDecision;
using Ids = std::vector<ceremony::Id>;
using std::chrono::steady_clock;

constexpr auto waiting_poll = std::chrono::milliseconds(20);

ceremony::Names names_with(const WaitingFolder& waiting, const std::vector<wire::NodeCard>& cards) {
  ceremony::Names names = waiting.names();
  for (const wire::NodeCard& node_card : cards) {
    names.nodes.emplace(node_card.identity, node_card.name + " (by your --card) [" +
                                                to_hex(node_card.identity.bytes()).substr(0, 16) +
                                                "]");
  }
  return names;
}

Result<ceremony::Shown> show_waiting(const WaitingFolder& waiting, const config::NodeConfig& config,
                                     ceremony::Names names, const ceremony::Id& id) {
  QUORATE_TRY(const ceremony::WaitingFile file, waiting.read(id));
  for (const Bytes& blob : file.administrators) {
    const Result<ssh::Sshsig> signature = ssh::Sshsig::parse_blob(blob);
    const auto person = signature ? config.people.person_of(signature->key) : std::nullopt;
    if (person) names.people.emplace(signature->key.fingerprint(), *person);
  }
  QUORATE_TRY(ceremony::Shown summary, ceremony::show(file.body, file.administrators, names));
  if (summary.id != id)
    return fail(Code::io, "the node's file for the waiting ceremony " + ceremony::short_id(id) +
                              " holds another ceremony; it was damaged or altered");
  return summary;
}

// A stranger can call itself anything, so that stands apart from the ceremony, and its warning
// stays.
void print_claims(const WaitingFolder& waiting, const std::vector<ceremony::Shown>& ceremonies) {
  bool has_unknown = false;
  for (const auto& [identity, claim] : waiting.claims()) {
    const auto is_unknown = [&key = identity](const ceremony::Shown& summary) {
      return summary.text.find("UNKNOWN " + key) != std::string::npos;
    };
    if (std::ranges::none_of(ceremonies, is_unknown)) continue;
    std::cout << (std::exchange(has_unknown, true) ? "" : "\n") << "UNKNOWN "
              << identity.substr(0, 16) << " calls itself " << claim << ".\n";
  }
  if (has_unknown)
    std::cout << "Anybody can claim a name. Get the card from that node's operator, and add --card "
                 "FILE.\n";
}

// `root reshare --all` brings its ceremonies one after the other, so this also waits for a pause.
Ids await_ceremonies(const WaitingFolder& waiting, std::uint32_t wait_s) {
  Ids ids = waiting.ids();
  const auto deadline = steady_clock::now() + std::chrono::seconds(wait_s);
  while (steady_clock::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::milliseconds(ids.empty() ? 100 : 3000));
    const Ids before = std::exchange(ids, waiting.ids());
    if (!ids.empty() && ids == before) break;
  }
  return ids;
}

// Empty, or why the node refused. None: it says nothing. A smart card may take a minute to make the
// key of a ceremony.
std::optional<std::string> await_answer(const WaitingFolder& waiting, const NodeProcess& node,
                                        const ceremony::Id& id) {
  const auto deadline = steady_clock::now() + std::chrono::seconds(90);
  while (steady_clock::now() < deadline) {
    // In this order, because the node answers before it takes a ceremony off the list.
    const bool is_gone = std::ranges::count(waiting.ids(), id) == 0;
    const bool has_ended = node.has_ended();
    if (auto answer = waiting.take_answer(id)) return answer;
    if (is_gone)
      return "the ceremony is no longer waiting: it has expired, or was decided elsewhere";
    if (has_ended) break;
    std::this_thread::sleep_for(waiting_poll);
  }
  return std::nullopt;
}

// So that a command which follows at once does not see them again.
void await_removal(const WaitingFolder& waiting, const Ids& decided) {
  const auto deadline = steady_clock::now() + std::chrono::seconds(2);
  while (steady_clock::now() < deadline) {
    const Ids listed = waiting.ids();
    if (std::ranges::find_first_of(listed, decided) == listed.end()) return;
    std::this_thread::sleep_for(waiting_poll);
  }
}

// Ids in, a line of hex for each signature out: one run of ssh-keygen, which asks for a passphrase
// once.
OwnerProcess::Job signing_job(const std::string& key, OperatorDecision decision) {
  return [key, decision](ByteView ids) -> Result<Bytes> {
    const std::string name_space(decision == OperatorDecision::accept ? ceremony::operator_namespace
                                                                      : ceremony::reject_namespace);
    constexpr std::size_t size = sizeof(ceremony::Id);
    std::vector<Bytes> messages;
    for (; ids.size() >= size; ids = ids.subspan(size))
      messages.emplace_back(ids.begin(), ids.begin() + size);
    std::vector<ssh::Sshsig> signatures;
    if (messages.size() == 1) {  // this way needs no folder for temporary files
      QUORATE_TRY(ssh::Sshsig signature,
                  io::sign_with_ssh_keygen({name_space, key, messages.front()}));
      signatures.push_back(std::move(signature));
    } else {
      QUORATE_TRY(signatures, io::sign_each_with_ssh_keygen(name_space, key, messages));
    }
    std::string lines;
    for (const ssh::Sshsig& signature : signatures) lines += to_hex(signature.blob()) + "\n";
    return Bytes(lines.begin(), lines.end());
  };
}

Result<std::vector<Bytes>> sign_ids(OwnerProcess& signer, const Ids& ids) {
  Bytes all;
  for (const ceremony::Id& id : ids) all.insert(all.end(), id.begin(), id.end());
  QUORATE_TRY(const Bytes lines, signer.run(all));
  std::vector<Bytes> signatures;
  for (std::string_view rest = text_of(lines); signatures.size() < ids.size();) {
    QUORATE_TRY(signatures.emplace_back(), from_hex(take_until(rest, '\n')));
  }
  return signatures;
}

Result<Bytes> read_signature_file(const std::string& file) {
  QUORATE_TRY(const std::string text, read_text(file, Pipes::read));
  if (const auto saved = ceremony::decode_waiting_file(text)) return saved->operator_confirmation;
  QUORATE_TRY(const ssh::Sshsig parsed, ssh::Sshsig::parse_armour(text));
  return parsed.blob();
}

Result<int> deliver(const Arguments& arguments, OperatorDecision decision, const Ids& ids,
                    const std::vector<Bytes>& signatures) {
  const WaitingFolder waiting(arguments.directory);
  for (std::size_t i = 0; i < ids.size(); ++i)
    QUORATE_CHECK(waiting.leave(ids[i], decision, signatures[i]));
  const auto silence = fail(Code::unreachable,
                            "the node does not answer; your decision is saved, and the node will "
                            "read it at its next start or SIGHUP");
  const std::optional<NodeProcess> node =
      NodeProcess::find(arguments.directory).value_or(std::nullopt);
  if (!node) return silence;
  QUORATE_CHECK(node->wake());
  Ids decided;
  for (const ceremony::Id& id : ids) {
    const std::optional<std::string> answer = await_answer(waiting, *node, id);
    if (!answer) return silence;
    const std::string which = arguments.takes_all ? " " + ceremony::short_id(id) : "";
    if (answer->empty()) {
      std::cout << (decision == OperatorDecision::accept ? "accepted" : "rejected") << which
                << "\n";
      decided.push_back(id);
    } else {
      print_notice("refused" + which + ": " + *answer);
    }
  }
  await_removal(waiting, decided);
  const auto is_new = [&](const ceremony::Id& id) { return std::ranges::count(ids, id) == 0; };
  if (arguments.takes_all && std::ranges::any_of(waiting.ids(), is_new))
    std::cout << "note: more ceremonies have arrived meanwhile; run this again to see them\n";
  return decided.size() == ids.size() ? 0 : exit_refused;
}

// Shows what was asked for. Only the ids that this returns are signed, whatever arrives later.
Result<Ids> show_ceremonies(const Arguments& arguments, const config::NodeConfig& config,
                            const std::vector<wire::NodeCard>& cards) {
  const WaitingFolder waiting(arguments.directory);
  Ids ids = await_ceremonies(waiting, arguments.wait_s);
  if (!arguments.ceremony.empty()) {
    QUORATE_TRY(const ceremony::Id named, ceremony::id_as_typed(arguments.ceremony, ids));
    ids = {named};
  }
  const ceremony::Names names = names_with(waiting, cards);
  std::vector<ceremony::Shown> ceremonies;
  for (const ceremony::Id& id : ids) {
    QUORATE_TRY(ceremony::Shown summary, show_waiting(waiting, config, names, id));
    if (!arguments.takes_all) std::cout << summary.text;
    ceremonies.push_back(std::move(summary));
  }
  if (arguments.takes_all) std::cout << setup::ceremony_screen(ceremonies);
  print_claims(waiting, ceremonies);
  if (ids.empty()) std::cout << "nothing waits for the operator of " << config.name << "\n";
  std::cout << std::flush;
  return ids;
}

Result<int> decide(const Arguments& arguments, OperatorDecision decision) {
  QUORATE_CHECK(check_file_size(arguments.key, io::key_file_limit));
  QUORATE_CHECK(check_file_size(arguments.signature, settings::file_limit));
  if (arguments.takes_all && arguments.key.empty())
    return fail(Code::usage, "--all needs --key, to sign each waiting ceremony");
  std::vector<Bytes> signatures;
  if (!arguments.signature.empty()) {
    QUORATE_TRY(signatures.emplace_back(), read_signature_file(arguments.signature));
  }
  std::vector<wire::NodeCard> cards;
  for (const std::string& file : arguments.node_cards) {
    QUORATE_TRY(wire::NodeCard node_card, read_node_card(file));
    cards.push_back(std::move(node_card));
  }
  QUORATE_TRY(OwnerProcess signer,
              OwnerProcess::start(arguments.directory, signing_job(arguments.key, decision)));
  QUORATE_CHECK(become_owner(arguments.directory));

  QUORATE_TRY(const config::NodeConfig config, read_config(arguments.directory));
  QUORATE_TRY(const Ids ids, show_ceremonies(arguments, config, cards));
  const bool has_signer = !arguments.key.empty() || !arguments.signature.empty();
  const bool has_choice = arguments.takes_all || !arguments.ceremony.empty();
  if (!has_choice && !has_signer) return 0;
  if (!has_choice || !has_signer)
    return fail(Code::usage, "give the ceremony's id or --all, and either --key or --signature");
  if (ids.empty()) return exit_refused;

  if (signatures.empty()) {
    if (decision == OperatorDecision::accept && !arguments.is_answered) {
      const std::string subject = ids.size() == 1 ? "it" : "all " + std::to_string(ids.size());
      QUORATE_TRY(
          const bool agrees,
          is_confirmed(std::cout, "accept " + subject + " as the operator of " + config.name));
      if (!agrees) return exit_refused;
    }
    QUORATE_TRY(signatures, sign_ids(signer, ids));
  }
  return deliver(arguments, decision, ids, signatures);
}

}  // namespace

Result<int> accept_ceremony(const Arguments& arguments) {
  return decide(arguments, OperatorDecision::accept);
}
Result<int> reject_ceremony(const Arguments& arguments) {
  return decide(arguments, OperatorDecision::reject);
}

}  // namespace quorate::node
