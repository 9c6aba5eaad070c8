#include "node/server/waiting_folder.h"

#include <algorithm>
#include <sstream>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "node/core/cards.h"
#include "node/ledger/cosigner.h"
#include "node/server/directory.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::node {

namespace fs = std::filesystem;

namespace {

std::string_view suffix_of(WaitingFolder::OperatorDecision decision) {
  return decision == WaitingFolder::OperatorDecision::accept ? ".word" : ".reject";
}

void discard(const fs::path& file) {
  std::error_code ignored;  // mostly that there is none
  fs::remove(file, ignored);
}

// Whole or not at all, and readable whatever the umask: the two sides may be two users.
Status hand_over(const fs::path& file, std::string_view content) {
  const Result<std::string> before = read_text(file);
  if (before && *before == content) return Done{};
  const fs::path beside = fs::path(file).concat(".new");
  discard(beside);
  QUORATE_CHECK(write_new(beside, bytes_of(content), 0644));
  std::error_code failed;
  fs::permissions(beside, fs::perms::others_read,
                  fs::perm_options::add | fs::perm_options::nofollow, failed);
  fs::rename(beside, file, failed);
  if (failed) return fail(Code::io, "can't write " + file.string() + ": " + failed.message());
  return Done{};
}

// A name is that node's own claim, so the reader puts the key's beginning beside it.
Result<std::string> name_lines(store::Store& store, const ed25519::Point& identity,
                               const std::string& name) {
  std::map<std::string, std::string> partners = {{to_hex(identity.bytes()), name + " (this node)"}};
  std::map<std::string, std::string> claimed;
  std::map<std::string, int> claimants = {{name, 1}};
  QUORATE_TRY(const auto cards, read_cards(store));
  for (const wire::NodeCard& node_card : cards) {
    if (node_card.identity != identity) ++claimants[node_card.name];
  }
  for (const wire::NodeCard& node_card : cards) {
    claimed[to_hex(node_card.identity.bytes())] =
        node_card.name +
        (claimants[node_card.name] > 1 ? " (ANOTHER KEY claims this name too)" : "");
  }
  const auto add_name = [&](const std::string& key, const std::string& otherwise) {
    partners.emplace(key, claimed.contains(key) ? claimed.at(key) : otherwise);
  };
  QUORATE_TRY(const auto origins, ledger::cosigned_origins(store));
  for (const auto& [key, origin] : origins) add_name(to_hex(key), printable(origin));
  std::string lines;
  QUORATE_TRY(const auto roots, store.roots().all());
  for (const store::RootRow& root : roots) {
    lines += "root " + to_hex(root.root_id) + " " + root.name + "\n";
    QUORATE_TRY(const auto record, ceremony::decode_epoch_record(root.record));
    for (const ceremony::Member& member : record.members.members)
      add_name(to_hex(member.identity.bytes()), "a partner in " + root.name);
  }
  for (const auto& [key, called] : partners) lines += "node " + key + " " + called + "\n";
  for (const auto& [key, called] : claimed) {
    if (!partners.contains(key)) lines += "claim " + key + " " + called + "\n";
  }
  return lines;
}

}  // namespace

fs::path WaitingFolder::file(const ceremony::Id& id, std::string_view suffix) const {
  return (folder_ / to_hex(id)).concat(suffix);
}

std::vector<ceremony::Id> WaitingFolder::ids() const {
  std::vector<ceremony::Id> found;
  std::error_code failed;
  for (fs::directory_iterator it(folder_, failed), last; !failed && it != last;
       it.increment(failed)) {
    if (const auto id = from_hex_exactly<32>(it->path().filename().string())) found.push_back(*id);
  }
  std::sort(found.begin(), found.end());
  return found;
}

Status WaitingFolder::show(store::Store& store, const ed25519::Point& identity,
                           const std::string& name) const {
  QUORATE_TRY(std::vector<store::WaitingRow> rows, store.consents().waiting());
  std::erase_if(rows, [](const store::WaitingRow& row) { return row.is_rejected; });
  for (const ceremony::Id& id : ids()) {
    if (std::ranges::count(rows, id, &store::WaitingRow::id) == 0) discard(file(id));
  }
  if (rows.empty()) return Done{};

  QUORATE_TRY(const std::string lines, name_lines(store, identity, name));
  std::error_code ignored;  // writing into it says what is wrong
  fs::create_directory(folder_, ignored);
  QUORATE_CHECK(hand_over(folder_ / "names", lines));
  for (const store::WaitingRow& row : rows) {
    QUORATE_TRY(std::vector<Bytes> administrators, store.consents().administrators(row.id));
    QUORATE_CHECK(hand_over(file(row.id), ceremony::armour({row.body, std::move(administrators)})));
  }
  return Done{};
}

Status WaitingFolder::take_decisions(const std::function<Answer(ceremony::Call)>& call) const {
  for (const ceremony::Id& id : ids()) {
    for (const OperatorDecision decision : {OperatorDecision::reject, OperatorDecision::accept}) {
      const Result<std::string> blob = read_text(file(id, suffix_of(decision)));
      if (!blob) continue;
      QUORATE_TRY(ceremony::WaitingFile waiting, read(id));
      waiting.operator_confirmation.assign(blob->begin(), blob->end());
      const Answer answer = call(decision == OperatorDecision::accept
                                     ? call_of(waiting)
                                     : ceremony::call::Reject{id, waiting.operator_confirmation});
      const auto* refused = std::get_if<Refused>(&answer);
      discard(file(id, suffix_of(decision)));
      QUORATE_CHECK(
          hand_over(file(id, ".answer"), refused != nullptr ? refused->refusal.error.message : ""));
    }
  }
  return Done{};
}

bool WaitingFolder::has_decisions() const {
  return std::ranges::any_of(ids(), [this](const ceremony::Id& id) {
    return read_text(file(id, suffix_of(OperatorDecision::accept))).has_value() ||
           read_text(file(id, suffix_of(OperatorDecision::reject))).has_value();
  });
}

Result<ceremony::WaitingFile> WaitingFolder::read(const ceremony::Id& id) const {
  QUORATE_TRY(const std::string text, read_text(file(id)));
  return ceremony::decode_waiting_file(text);
}

ceremony::Names WaitingFolder::names() const {
  ceremony::Names names;
  std::istringstream lines(read_text(folder_ / "names").value_or(""));
  std::string kind;
  std::string hex;
  std::string name;
  while (lines >> kind >> hex >> std::ws && std::getline(lines, name)) {
    const auto key = ed25519::Point::parse(from_hex(hex).value_or(Bytes()));
    if (key && kind == "root") names.roots.emplace(key->bytes(), printable(name));
    // An origin is what a node calls itself, so its key stands beside it.
    if (key && kind == "node")
      names.nodes.emplace(*key, printable(name) + " [" + hex.substr(0, 16) + "]");
  }
  return names;
}

std::map<std::string, std::string> WaitingFolder::claims() const {
  std::map<std::string, std::string> claims;
  std::istringstream lines(read_text(folder_ / "names").value_or(""));
  std::string kind;
  std::string hex;
  std::string name;
  while (lines >> kind >> hex >> std::ws && std::getline(lines, name)) {
    if (kind == "claim") claims.emplace(printable(hex), printable(name));
  }
  return claims;
}

Status WaitingFolder::leave(const ceremony::Id& id, OperatorDecision decision,
                            ByteView signature) const {
  discard(file(id, ".answer"));
  return hand_over(file(id, suffix_of(decision)), text_of(signature));
}

std::optional<std::string> WaitingFolder::take_answer(const ceremony::Id& id) const {
  const Result<std::string> answer = read_text(file(id, ".answer"));
  if (!answer) return std::nullopt;
  discard(file(id, ".answer"));
  return printable(*answer);
}

}  // namespace quorate::node
