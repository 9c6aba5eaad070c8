#include "client/operations/audit/ledger_copies.h"

#include <algorithm>

#include "client/operations/audit/ledgers.h"
#include "crypto/base/hex.h"
#include "proto/ledger/checkpoint.h"
#include "proto/ledger/merkle.h"

namespace quorate::operations {
namespace {

Path former_folder(const Client& client) { return client.home().audit() / "former"; }

// Sorted; none where there is no such folder.
std::vector<Path> paths_in(const Path& folder) {
  std::vector<Path> paths;
  std::error_code failed;
  for (std::filesystem::directory_iterator one(folder, failed), end; !failed && one != end;
       one.increment(failed)) {
    paths.push_back(one->path());
  }
  std::sort(paths.begin(), paths.end());
  return paths;
}

// NODE.checkpoint of each copy.
std::vector<Path> marks_of_copies(const Client& client) {
  std::vector<Path> folders = paths_in(former_folder(client));
  folders.push_back(client.home().audit());
  std::vector<Path> marks;
  for (const Path& folder : folders) {
    for (const Path& file : paths_in(folder)) {
      if (file.extension() == ".checkpoint" && !file.stem().has_extension()) marks.push_back(file);
    }
  }
  return marks;
}

// The first line of a note is its origin, which has the quorum's name of that time.
Result<record::Checkpoint> checkpoint_of(const audit::Replica& replica,
                                         const ed25519::Point& identity) {
  const std::string& note = replica.mark().held.note;
  return record::open_note(note, note.substr(0, note.find('\n')), identity);
}

Result<LedgerCopy> open_signed_copy(const Path& folder, const std::string& name,
                                    const home::Roster& roster) {
  QUORATE_TRY(audit::Replica replica, audit::Replica::open(folder, name));
  const std::optional<ed25519::Point> identity = signer_of(replica, roster);
  if (!identity) return fail(Code::signature_invalid, "its node has not signed its checkpoint");
  QUORATE_TRY(const record::Checkpoint checkpoint, checkpoint_of(replica, *identity));
  if (replica.mark().held.frontier.tree() != checkpoint.tree)
    return fail(Code::malformed, "its records are not those that were pulled");
  const home::RosterNode* node = roster.find(name);
  const bool is_former = node == nullptr || node->identity != *identity;
  return LedgerCopy{std::move(replica), *identity, is_former};
}

Status check_records(const audit::Replica& replica) {
  QUORATE_TRY(audit::Leaves leaves, replica.leaves());
  for (audit::Frontier frontier;;) {
    QUORATE_TRY(const std::optional<Bytes> leaf, leaves.next());
    if (!leaf && frontier == replica.mark().held.frontier) return Done{};
    if (!leaf) return fail(Code::malformed, "its records are not those that were pulled");
    frontier.add(record::leaf_hash(*leaf));
  }
}

std::string damage_of(Path file, const Error& why) {
  return "the copy " + file.replace_extension().string() + ".* is damaged: " + why.message;
}

}  // namespace

std::optional<ed25519::Point> signer_of(const audit::Replica& replica, const home::Roster& roster) {
  if (!replica.is_pulled()) return std::nullopt;
  const home::RosterNode* node = roster.find(replica.node());
  if (node != nullptr && checkpoint_of(replica, node->identity)) return node->identity;
  Result<audit::Leaves> leaves = replica.leaves();
  if (!leaves) return std::nullopt;
  const auto first = record::decode_leaf(leaves->next().value_or(std::nullopt).value_or(Bytes()));
  if (!first) return std::nullopt;
  const auto named = ed25519::Point::parse(first->record.node);
  if (!named || !checkpoint_of(replica, *named)) return std::nullopt;
  return *named;
}

CommandResult<Done> set_former_copies_aside(const Client& client) {
  for (const home::RosterNode& node : client.roster().nodes) {
    const Result<audit::Replica> replica = audit::Replica::open(client.home().audit(), node.name);
    if (!replica) continue;  // whoever reads it says so
    const std::optional<ed25519::Point> signer = signer_of(*replica, client.roster());
    if (!signer || *signer == node.identity) continue;
    const Path target = former_folder(client) / to_hex(signer->bytes());
    QUORATE_CHECK(replica->move_to(target));
    client.observer().note("the roster has a new identity key for " + node.name +
                           ": the ledger of the former node is now kept in " + target.string());
  }
  return Done{};
}

std::optional<audit::Finding> compare_with_seen(const Client& client, const audit::Node& node,
                                                const std::string& note,
                                                const home::SeenNotes& before_asking) {
  const home::SeenLedgers ledgers(client.home());
  std::string before;
  const Result<record::Checkpoint> seen =
      ledgers.see({node.name, node.origin, node.identity}, note, before_asking, &before);
  if (seen || seen.error().code != Code::ledger_rewritten) return std::nullopt;
  return audit::Finding{audit::Kind::shrunk,
                        {node.name},
                        node.name + ": " + seen.error().message,
                        {},
                        {{"checkpoint seen before", before}, {"checkpoint now", note}}};
}

CommandResult<std::vector<audit::Replica>> open_with_former(const Client& client) {
  QUORATE_TRY(std::vector<audit::Replica> replicas, open_replicas(client));
  if (!client.options().nodes.empty()) return replicas;
  for (const Path& file : marks_of_copies(client)) {
    Result<audit::Replica> replica = audit::Replica::open(file.parent_path(), file.stem().string());
    const auto signer = replica ? signer_of(*replica, client.roster()) : std::nullopt;
    if (signer && client.roster().find(*signer) == nullptr) replicas.push_back(*std::move(replica));
  }
  return replicas;
}

audit::Node owner_of(const audit::Replica& replica, const home::Roster& roster) {
  const std::optional<ed25519::Point> signer = signer_of(replica, roster);
  const home::RosterNode* node = signer ? roster.find(*signer) : roster.find(replica.node());
  if (node != nullptr) return audit_node(roster, *node);
  const std::string& note = replica.mark().held.note;
  // Its cosigner's key is not known any more, and is not needed to read its own ledger.
  return {replica.node(), note.substr(0, note.find('\n')), signer.value(), signer.value()};
}

LedgerCopies all_ledger_copies(const Client& client) {
  LedgerCopies copies;
  for (const Path& file : marks_of_copies(client)) {
    Result<LedgerCopy> copy =
        open_signed_copy(file.parent_path(), file.stem().string(), client.roster());
    if (copy) {
      copies.opened.push_back(*std::move(copy));
    } else {
      copies.damaged.push_back(damage_of(file, copy.error()));
    }
  }
  std::stable_partition(copies.opened.begin(), copies.opened.end(),
                        [](const LedgerCopy& copy) { return copy.is_former; });
  return copies;
}

void check_all_records(LedgerCopies& copies) {
  std::erase_if(copies.opened, [&](const LedgerCopy& copy) {
    const Status intact = check_records(copy.replica);
    if (!intact) copies.damaged.push_back(damage_of(copy.replica.leaves_file(), intact.error()));
    return !intact;
  });
}

}  // namespace quorate::operations
