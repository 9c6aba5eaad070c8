#include "client/operations/audit/ledgers.h"

#include <algorithm>

#include "client/signing/report.h"
#include "crypto/base/hex.h"
#include "platform/text/display.h"
#include "proto/ledger/checkpoint.h"
#include "proto/ledger/merkle_tree.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

audit::Node audit_node(const home::Roster& roster, const home::RosterNode& node) {
  return {node.name, ledger::origin_of(roster.quorum, signing::own_name(node.name, node.identity)),
          node.identity, node.cosigner};
}

namespace {

// The first line of a note is its origin, which has the quorum's name of that time.
Result<ledger::Checkpoint> checkpoint_of(const audit::LedgerCopy& ledger_copy,
                                         const ed25519::Point& identity) {
  const std::string& note = ledger_copy.mark().position.note;
  return ledger::open_note(note, note.substr(0, note.find('\n')), identity);
}

// The identity key that signed the copy's checkpoint. None if it is empty or damaged.
std::optional<ed25519::Point> signer_of(const audit::LedgerCopy& ledger_copy,
                                        const home::Roster& roster) {
  if (!ledger_copy.is_pulled()) return std::nullopt;
  const home::RosterNode* node = roster.find(ledger_copy.node());
  if (node != nullptr && checkpoint_of(ledger_copy, node->identity)) return node->identity;
  Result<audit::Leaves> leaves = ledger_copy.leaves();
  if (!leaves) return std::nullopt;
  const auto first = ledger::decode_leaf(leaves->next().value_or(std::nullopt).value_or(Bytes()));
  if (!first) return std::nullopt;
  const auto named = ed25519::Point::parse(first->record.node);
  if (!named || !checkpoint_of(ledger_copy, *named)) return std::nullopt;
  return *named;
}

Path former_folder(const Client& client) { return client.home().audit() / "former"; }

// Sorted; none where there is no such folder.
std::vector<Path> paths_in(const Path& folder) {
  std::vector<Path> paths;
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(folder, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    paths.push_back(entry->path());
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

Result<NodeLedgerCopy> open_signed_copy(const Path& folder, const std::string& name,
                                        const home::Roster& roster) {
  QUORATE_TRY(audit::LedgerCopy ledger_copy, audit::LedgerCopy::open(folder, name));
  const std::optional<ed25519::Point> identity = signer_of(ledger_copy, roster);
  if (!identity)
    return fail(Code::signature_invalid,
                "its checkpoint has no valid signature by a known key of that node");
  QUORATE_TRY(const ledger::Checkpoint checkpoint, checkpoint_of(ledger_copy, *identity));
  if (ledger_copy.mark().position.frontier.tree() != checkpoint.tree)
    return fail(Code::malformed, "its records are not those that were pulled");
  std::error_code failed;
  if (std::filesystem::file_size(ledger_copy.leaves_file(), failed) <
          ledger_copy.mark().leaves_bytes ||
      failed)
    return fail(Code::malformed, "some of its records are missing");
  const home::RosterNode* node = roster.find(name);
  const bool is_former = node == nullptr || node->identity != *identity;
  return NodeLedgerCopy{std::move(ledger_copy), *identity, is_former};
}

Status check_records(const audit::LedgerCopy& ledger_copy) {
  QUORATE_TRY(audit::Leaves leaves, ledger_copy.leaves());
  for (audit::Frontier frontier;;) {
    QUORATE_TRY(const std::optional<Bytes> leaf, leaves.next());
    if (!leaf && frontier == ledger_copy.mark().position.frontier) return Done{};
    if (!leaf) return fail(Code::malformed, "its records are not those that were pulled");
    frontier.add(ledger::leaf_hash(*leaf));
  }
}

std::string how_to_replace(const Path& copy) {
  return "; to replace it, move " + display(copy) + ".* away, and run `quorate audit pull`";
}

std::string damage_of(Path file, const Error& error) {
  file.replace_extension();
  return "the copy " + display(file) + ".* is damaged: " + error.message + how_to_replace(file);
}

void report_progress(const Client& client, const char* verb, const audit::LedgerCopy& copy,
                     std::uint64_t done) {
  client.observer().progress(verb + copy.node() + ": " + std::to_string(done) + " of " +
                             std::to_string(copy.mark().position.frontier.size()) + " records");
}

}  // namespace

CommandResult<std::vector<audit::LedgerCopy>> open_ledger_copies(
    const Client& client, std::map<std::string, Error>* damaged) {
  const std::vector<std::string>& names = client.options().nodes;
  std::vector<audit::LedgerCopy> ledger_copies;
  for (const home::RosterNode& node : client.roster().nodes) {
    if (!names.empty() && std::ranges::find(names, node.name) == names.end()) continue;
    Result<audit::LedgerCopy> opened = audit::LedgerCopy::open(client.home().audit(), node.name);
    if (!opened) opened.error().message += how_to_replace(client.home().audit() / node.name);
    if (!opened && damaged != nullptr) {
      damaged->emplace(node.name, opened.error());
      continue;
    }
    QUORATE_TRY(audit::LedgerCopy ledger_copy, std::move(opened));
    // The new node must not be blamed for it.
    if (signer_of(ledger_copy, client.roster()).value_or(node.identity) != node.identity) {
      return usage(
          "the ledger of " + node.name +
              " that is stored here was signed with a different identity key from the one in the "
              "roster",
          "if a new machine has taken that name, run `quorate audit pull`, which sets that copy "
          "aside");
    }
    ledger_copies.push_back(std::move(ledger_copy));
  }
  return ledger_copies;
}

CommandResult<Done> check_pulled(const std::vector<audit::LedgerCopy>& ledger_copies) {
  if (std::ranges::any_of(ledger_copies, &audit::LedgerCopy::is_pulled)) return Done{};
  return command_error(
      Error{Code::configuration, "no ledger was pulled yet"},
      "run `quorate audit pull`; nodes give their ledgers to clients with the role auditor");
}

std::string shortfall_of_copy(const Client& client, const std::string& node) {
  const Result<audit::LedgerCopy> copy = audit::LedgerCopy::open(client.home().audit(), node);
  if (!copy || !copy->is_pulled()) return "this home has no complete copy of the ledger of " + node;
  return "this home's copy of the ledger of " + node + ", last pulled at " +
         statement::utc(copy->mark().pulled_at_s) + ", could not be brought up to date";
}

CommandResult<RootNames> root_names(const Client& client) {
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> pinned, client.known_roots().list());
  RootNames names;
  for (const ceremony::EpochRecord& record : pinned) names.emplace(record.root_id(), record.root);
  return names;
}

std::string root_name(const RootNames& roots, const ledger::Hash& root_id) {
  const auto found = roots.find(root_id);
  return found == roots.end() ? to_hex(root_id) : found->second;
}

Persons persons_of(const ledger::Verdict& verdict, const audit::Texts& texts) {
  Persons persons;
  for (const ledger::SeenEvidence& evidence : verdict.evidence) {
    auto& names =
        evidence.type == statement::approval_evidence ? persons.approved : persons.requesters;
    std::string name = audit::name_behind(texts, evidence.person);
    if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
  }
  return persons;
}

std::string reason_of(const ledger::Verdict& verdict, const audit::Texts& texts) {
  return verdict.reason == ledger::Hash{} ? "" : audit::name_behind(texts, verdict.reason);
}

CommandResult<Done> set_former_copies_aside(const Client& client) {
  for (const home::RosterNode& node : client.roster().nodes) {
    const Result<audit::LedgerCopy> ledger_copy =
        audit::LedgerCopy::open(client.home().audit(), node.name);
    if (!ledger_copy) continue;  // whoever reads it says so
    const std::optional<ed25519::Point> signer = signer_of(*ledger_copy, client.roster());
    if (!signer || *signer == node.identity) continue;
    const Path target = former_folder(client) / to_hex(signer->bytes());
    QUORATE_CHECK(ledger_copy->move_to(target));
    client.observer().note("the roster has a new identity key for " + node.name +
                           ": the ledger of the former node is now kept in " + display(target));
  }
  return Done{};
}

std::optional<audit::Finding> compare_with_seen(const Client& client, const audit::Node& node,
                                                const std::string& note,
                                                const home::SeenNotes& before_asking) {
  const home::SeenLedgers ledgers(client.home());
  std::string before;
  const Result<ledger::Checkpoint> seen =
      ledgers.see({node.name, node.origin, node.identity}, note, before_asking, &before);
  if (seen || seen.error().code != Code::ledger_rewritten) return std::nullopt;
  return audit::Finding{audit::Kind::shrunk,
                        {node.name},
                        node.name + ": " + seen.error().message,
                        {},
                        {{"checkpoint seen before", before}, {"checkpoint now", note}}};
}

CommandResult<std::vector<audit::LedgerCopy>> open_with_former(const Client& client) {
  QUORATE_TRY(std::vector<audit::LedgerCopy> ledger_copies, open_ledger_copies(client));
  if (!client.options().nodes.empty()) return ledger_copies;
  for (const Path& file : marks_of_copies(client)) {
    Result<audit::LedgerCopy> ledger_copy =
        audit::LedgerCopy::open(file.parent_path(), file.stem().string());
    const auto signer = ledger_copy ? signer_of(*ledger_copy, client.roster()) : std::nullopt;
    if (signer && client.roster().find(*signer) == nullptr)
      ledger_copies.push_back(*std::move(ledger_copy));
  }
  return ledger_copies;
}

audit::Node owner_of(const audit::LedgerCopy& ledger_copy, const home::Roster& roster) {
  const std::optional<ed25519::Point> signer = signer_of(ledger_copy, roster);
  const home::RosterNode* node = signer ? roster.find(*signer) : roster.find(ledger_copy.node());
  if (node != nullptr) return audit_node(roster, *node);
  const std::string& note = ledger_copy.mark().position.note;
  // Its cosigner's key is not known any more, and is not needed to read its own ledger.
  return {ledger_copy.node(), note.substr(0, note.find('\n')), signer.value(), signer.value()};
}

LedgerCopies all_ledger_copies(const Client& client) {
  LedgerCopies copies;
  for (const Path& file : marks_of_copies(client)) {
    Result<NodeLedgerCopy> copy =
        open_signed_copy(file.parent_path(), file.stem().string(), client.roster());
    if (copy) {
      copies.opened.push_back(*std::move(copy));
    } else {
      copies.damaged.push_back(damage_of(file, copy.error()));
    }
  }
  std::stable_partition(copies.opened.begin(), copies.opened.end(),
                        [](const NodeLedgerCopy& copy) { return copy.is_former; });
  return copies;
}

void check_all_records(LedgerCopies& copies) {
  std::erase_if(copies.opened, [&](const NodeLedgerCopy& copy) {
    const Status intact = check_records(copy.replica);
    if (!intact) copies.damaged.push_back(damage_of(copy.replica.leaves_file(), intact.error()));
    return !intact;
  });
}

index::Index::Progress indexing_progress(const Client& client,
                                         const audit::LedgerCopy& ledger_copy) {
  return [&](std::uint64_t done) { report_progress(client, "indexing ", ledger_copy, done); };
}

Result<index::Index> open_index(const Client& client, const audit::LedgerCopy& ledger_copy) {
  return index::Index::open(ledger_copy, indexing_progress(client, ledger_copy));
}

ChooseRecords records_with(revocation::Query query) {
  return
      [wanted = std::move(query)](const revocation::Select& select) { return select(wanted, {}); };
}

RecordReader::RecordReader(const Client& client, const Copies& copies, const ChooseRecords& choose)
    : client_(client) {
  const auto select_in_all = [&](const revocation::Query& query,
                                 const revocation::SelectionVisitor& on_record) -> Status {
    for (const audit::LedgerCopy& copy : copies) QUORATE_CHECK(select(copy, query, on_record));
    return Done{};
  };
  if (!choose(select_in_all)) chosen_.clear();
}

Status RecordReader::select(const audit::LedgerCopy& copy, const revocation::Query& query,
                            const revocation::SelectionVisitor& on_record) {
  if (!copy.is_pulled()) return Done{};
  const auto add_found = [&](Chosen& chosen) -> Status {
    QUORATE_TRY(const index::Numbers found, chosen.index.find(query));
    index::Numbers all;
    std::ranges::set_union(chosen.numbers, found, std::back_inserter(all));
    chosen.numbers = std::move(all);
    return chosen.index.read(found, [&](std::uint64_t, const auto& record, const auto& texts) {
      if (on_record) on_record(record, std::cref(texts));
    });
  };
  if (!chosen_.contains(&copy)) {
    QUORATE_TRY(index::Index index, open_index(client_, copy));
    chosen_.emplace(&copy, Chosen{std::move(index)});
  }
  Chosen& chosen = chosen_.at(&copy);
  Status added = add_found(chosen);
  if (added || added.error().code == Code::too_large) return added;
  index::Index::remove(copy);
  QUORATE_TRY(chosen.index, open_index(client_, copy));
  return add_found(chosen);
}

Status RecordReader::read(const audit::LedgerCopy& copy, const Take& on_record) const {
  if (!copy.is_pulled()) return Done{};
  if (const auto chosen = chosen_.find(&copy); chosen != chosen_.end()) {
    const auto& [index, numbers] = chosen->second;
    index.renew_allowance();
    return index.read(numbers, [&](std::uint64_t number, ledger::Record record, const auto& texts) {
      on_record({copy.node(), number, std::move(record)}, texts);
    });
  }
  QUORATE_TRY(audit::Texts texts, audit::Texts::open(copy, copy.spill_capacity()));
  QUORATE_TRY(audit::Leaves leaves, copy.leaves());
  for (std::uint64_t number = 0;; ++number) {
    QUORATE_TRY(const std::optional<Bytes> leaf, leaves.next());
    if (!leaf) return Done{};
    Result<ledger::Leaf> decoded = ledger::decode_leaf(*leaf);
    if (decoded) on_record({copy.node(), number, std::move(decoded->record)}, texts);
    QUORATE_CHECK(texts.release());
    if (number > 0 && number % 262'144 == 0) report_progress(client_, "reading ", copy, number);
  }
}

}  // namespace quorate::operations
