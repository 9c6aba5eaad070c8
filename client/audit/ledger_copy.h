// A node's ledger on the auditor's disk: three files in HOME/audit.
//
//   NODE.leaves       every leaf, as a blob (u32 length ‖ bytes)           only ever appended to
//   NODE.texts        raw16 salt ‖ blob for each text behind a salted hash  only ever appended to
//   NODE.checkpoint   how much of the two was pulled, when, and the node's signed checkpoint
//
// The checkpoint is replaced as a whole once the others are on disk. What lies behind its sizes is
// the rest of a pull that broke off, which only the next pull reads. To erase what stood behind the
// salted hashes, delete NODE.texts; everything verifies without it.
//
//   NODE.progress     how much of that rest is on disk. Without it, or if it does not fit the three
//                     files, the next pull cuts the rest off. Older clients always do.
//
// Beside them, as stock tools read them:
//
//   NODE.cosigned.OTHER      the newest checkpoint of NODE that OTHER cosigned
//   NODE.contradiction.N     two checkpoints of NODE that can't both be true (JSON)

#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/audit/finding.h"
#include "client/audit/pull.h"
#include "client/home/files.h"
#include "crypto/base/result.h"
#include "platform/containers/external_sort.h"

namespace quorate::audit {

using Path = std::filesystem::path;

inline constexpr std::size_t contradictions_limit = 16;

// What NODE.checkpoint says.
struct Mark {
  std::uint64_t leaves_bytes = 0;
  std::uint64_t texts_bytes = 0;
  std::uint64_t pulled_at_s = 0;  // by this machine's clock
  PullPosition position;

  friend bool operator==(const Mark&, const Mark&) = default;
};

std::string format(const Mark& mark);
// `malformed`. Whether the note holds is verify's to say.
Result<Mark> parse_mark(std::string_view text);

// An entry of NODE.texts. Its bytes are valid during the call that gives it.
struct StoredText {
  static constexpr std::size_t head_size = sizeof(ledger::Salt) + 4;   // before its bytes
  static constexpr std::size_t text_limit = std::size_t{1024} * 1024;  // a node's answer is a frame

  ledger::Salt salt;
  ByteView text;
  std::uint64_t offset;  // of the entry
};

// The leaves in their order, or none any more.
class Leaves {
 public:
  Result<std::optional<Bytes>> next();

 private:
  friend class LedgerCopy;
  Leaves(home::FileReader file, std::uint64_t count) : file_(std::move(file)), left_(count) {}
  home::FileReader file_;
  std::uint64_t left_;
};

class LedgerCopy {
 public:
  // Reads the mark; without the file nothing was pulled yet. Fails with `configuration` where it is
  // damaged, and `io`.
  static Result<LedgerCopy> open(const Path& folder, const std::string& node);

  const std::string& node() const { return node_; }
  bool is_pulled() const { return !mark_.position.note.empty(); }
  const Mark& mark() const { return mark_; }

  // From the record `first` on, which begins at this offset.
  Result<Leaves> leaves(std::uint64_t first = 0, std::uint64_t offset = 0) const;
  // Calls `on_text` with every text that is still there. Fails with `io` and `malformed`.
  Status read_texts(const std::function<void(const StoredText&)>& on_text,
                    std::uint64_t offset = 0) const;
  // In bytes: less than the mark says if they were deleted.
  std::uint64_t texts_size() const;
  Path texts_file() const { return file("texts"); }
  Path leaves_file() const { return file("leaves"); }
  Path index_folder() const { return folder_ / "index" / node_; }
  // For temporary files, which may be as large as the copies: on their disk.
  containers::Capacity spill_capacity() const { return {folder_.string()}; }

  // Before the first append(): takes up what a pull left that broke off, as far as it was noted,
  // and returns the tree with those leaves. None if there is no such rest, or it has changed since.
  std::optional<Frontier> resume();
  // The first call cuts off what was not resumed.
  Status append(const NewLeaves& grown);
  // For reading the files as far as they are appended, on any thread. `frontier` is the tree of
  // those leaves. It is valid until something is cut off.
  LedgerCopy snapshot(Frontier frontier) const;
  // Makes what append() has taken whole durable, for resume(). Also after append() has failed.
  Status note_progress();
  // Cuts off all that lies behind the checkpoint.
  Status drop_progress();
  // Makes what was appended durable, and then part of the replica.
  Status keep(const PullPosition& stored, std::uint64_t now_s);

  Status keep_cosigned(const std::string& other, const std::string& note) const;
  Result<std::optional<std::string>> cosigned(const std::string& other) const;
  // Beside those that are there, contradictions_limit at most: a node that goes on with a rewritten
  // ledger contradicts itself at every pull.
  Status keep_contradiction(const Finding& finding) const;
  Result<std::vector<Finding>> contradictions() const;

  // Moves its files, and the checkpoints of others that this node cosigned, to another folder. If
  // that is cut off, the copy still opens here, and can be moved again. Fails with `io`.
  Status move_to(const Path& target) const;

 private:
  LedgerCopy(Path folder, std::string node, Mark mark)
      : folder_(std::move(folder)), node_(std::move(node)), mark_(std::move(mark)) {}
  Path file(std::string_view suffix) const;
  // The sizes of NODE.leaves and NODE.texts.
  struct FileSizes {
    std::uint64_t leaves;
    std::uint64_t texts;

    friend bool operator==(const FileSizes&, const FileSizes&) = default;
  };
  void unlink_moved_leaves() const;
  Status open_at(const FileSizes& ends);
  Status open_for_appending();
  Status sync();
  Result<std::string> progress_text(const FileSizes& ends) const;
  Result<Frontier> read_progress();

  Path folder_;
  std::string node_;
  Mark mark_;
  std::optional<home::AppendFile> leaves_;
  std::optional<home::AppendFile> texts_;
  FileSizes appended_ = {};  // whole
  FileSizes noted_ = {};
  std::optional<Error> failed_sync_;  // a second one could succeed though the bytes are lost
};

// Proofs for findings that rest on single records: each record with its receipt, which convinces
// whoever knows the node's key.

// How many records of one ledger get a receipt.
inline constexpr std::size_t receipts_limit = 64;

// For the first records that findings name in one replica.
//
//   Receipts receipts(replica);
//   for (each finding) receipts.want(finding);
//   QUORATE_CHECK(receipts.read());
//   for (each finding) receipts.add_to(finding);
class Receipts {
 public:
  // The replica must outlive this object.
  explicit Receipts(const LedgerCopy& ledger_copy) : ledger_copy_(&ledger_copy) {}

  void want(const Finding& finding);
  // Reads the leaves once, if any is wanted. After a failure there are no proofs.
  Status read();
  // Adds `record NODE INDEX` and `receipt NODE INDEX`, in hex, for those of its records that were
  // read.
  void add_to(Finding& finding) const;

 private:
  const LedgerCopy* ledger_copy_;
  std::map<std::uint64_t, std::vector<Proof>> proofs_;  // by index
};

}  // namespace quorate::audit
