#include "client/home/seen_ledgers.h"

#include <optional>
#include <system_error>

#include "client/home/files.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/display.h"

namespace quorate::home {
namespace {

struct SeenNote {
  std::string note;
  ledger::Tree tree;
};

// A damaged file is no reason to trust what comes next: it is said, and a person decides.
Result<std::optional<SeenNote>> load(const Path& path, const LedgerOwner& owner) {
  std::error_code ignored;
  if (!std::filesystem::exists(path, ignored)) return std::nullopt;
  QUORATE_TRY(const std::string note, read_file(path, ledger::note_limit));
  Result<ledger::Checkpoint> seen = ledger::open_note(note, owner.origin, owner.identity);
  if (seen) return SeenNote{note, seen->tree};
  return fail(Code::configuration, display(path) + " is not a checkpoint of " + owner.origin +
                                       ": " + seen.error().message +
                                       "; if a new machine has taken that name, remove the file");
}

// Where it is not known what was there, the newest counts: a doubt excuses nobody.
std::optional<SeenNote> seen_earlier(const SeenNotes& notes, const LedgerOwner& owner,
                                     const SeenNote& newest) {
  const auto found = notes.by_node.find(owner.node);
  if (found == notes.by_node.end()) {
    if (notes.is_complete) return std::nullopt;
    return newest;
  }
  const auto opened = ledger::open_note(found->second, owner.origin, owner.identity);
  if (!opened) return std::nullopt;  // of a former node of that name
  return SeenNote{found->second, opened->tree};
}

std::string formatted(const ledger::Tree& tree) {
  return std::to_string(tree.size) + " records with the root " + to_hex(tree.root).substr(0, 16);
}

}  // namespace

Result<std::string> SeenLedgers::seen(const LedgerOwner& owner) const {
  const Path path = folder_ / owner.node;
  std::error_code ignored;
  if (!std::filesystem::exists(path, ignored)) return std::string();
  return read_file(path, ledger::note_limit);
}

// The whole folder, since the roster may learn of a node while the others are asked.
SeenNotes SeenLedgers::notes() const {
  SeenNotes notes{{}, true};
  std::error_code error;
  for (auto it = std::filesystem::directory_iterator(folder_, error);
       !error && it != std::filesystem::directory_iterator(); it.increment(error)) {
    if (it->path().filename().string().find('.') != std::string::npos) continue;  // no node's
    const Result<std::string> note = read_path(it->path(), ledger::note_limit, Pipes::refused);
    if (note) {
      notes.by_node.emplace(it->path().filename().string(), *note);
    } else {
      notes.is_complete = false;
    }
  }
  if (error && error != std::errc::no_such_file_or_directory) notes.is_complete = false;
  return notes;
}

Result<ledger::Checkpoint> SeenLedgers::see(const LedgerOwner& owner, const std::string& note,
                                            const SeenNotes& before_asking,
                                            std::string* contradicted) const {
  QUORATE_TRY(ledger::Checkpoint now, ledger::open_note(note, owner.origin, owner.identity));
  const Path path = folder_ / owner.node;
  // A home that is read-only gives no lock, and is compared all the same.
  [[maybe_unused]] const Result<OpenFile> lock = lock_folder(folder_);
  QUORATE_TRY(const std::optional<SeenNote> newest, load(path, owner));
  const Path proof = contradiction_of(owner.identity);
  const auto rewritten = [&](const std::string& description) {
    return fail(Code::ledger_rewritten, description + " (kept in " + display(proof) +
                                            " until `quorate blame clear " + owner.node + "`)");
  };
  if (is_there(proof)) {
    const std::string stored_proof =
        read_file(proof, 4 * ledger::note_limit).value_or("it has contradicted itself");
    if (contradicted != nullptr && newest) *contradicted = newest->note;
    return rewritten(printable(stored_proof.substr(0, stored_proof.find('\n'))));
  }
  if (!newest || now.tree.size > newest->tree.size) {
    QUORATE_CHECK(write_file(path, note, 0644, Existing::replace));
    return now;
  }
  const std::optional<SeenNote> other =
      now.tree.size == newest->tree.size ? newest : seen_earlier(before_asking, owner, *newest);
  if (!other || other->tree.size < now.tree.size || other->tree == now.tree) return now;
  if (contradicted != nullptr) *contradicted = other->note;
  const std::string description =
      "it showed " + formatted(now.tree) + ", and has signed " + formatted(other->tree) + " before";
  if (keep_contradiction(owner.identity, description, other->note + "\n" + note))
    return rewritten(description);
  return fail(Code::ledger_rewritten, description);
}

Path SeenLedgers::contradiction_of(const ed25519::Point& identity) const {
  return folder_ / (to_hex(identity.bytes()) + ".contradiction");
}

Status SeenLedgers::keep_contradiction(const ed25519::Point& identity,
                                       const std::string& description,
                                       const std::string& proof) const {
  if (is_there(contradiction_of(identity))) return Done{};
  return write_file(contradiction_of(identity), description + "\n\n" + proof, 0644,
                    Existing::replace);
}

Result<bool> SeenLedgers::clear(const std::string& node, const ed25519::Point& identity) const {
  const Path proof = contradiction_of(identity);
  if (!is_there(proof)) return false;
  QUORATE_TRY(const OpenFile lock, lock_folder(folder_));
  std::error_code failed;
  std::filesystem::remove(folder_ / node, failed);
  if (!failed) std::filesystem::rename(proof, Path(proof).replace_extension(".cleared"), failed);
  if (failed) return fail(Code::io, display(proof) + ": " + failed.message());
  return true;
}

}  // namespace quorate::home
