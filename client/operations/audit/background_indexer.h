// Indexing a ledger takes longer than pulling it. So a long pull is cut into parts, and other
// threads index each part as soon as it is written, while the pull goes on.
//
//   indexer.offer(replica, pull.frontier());   // after each page
//   indexer.discard(replica);                  // if those pages are cut off, or are not kept
//   indexer.finish(replica);                   // after the pull, and before Index::open()
//
// Such records are not proven yet, and another pull could put their texts at other offsets. So the
// files are written to a temporary folder within the index, and searches see them only after
// finish(). If the process is killed, Index::remove_other_files() later removes that folder.
//
// A failure is not reported: Index::open() indexes whatever is missing, and meets it again.

#pragma once

#include <atomic>
#include <deque>
#include <future>
#include <map>
#include <mutex>

#include "client/index/index.h"

namespace quorate::operations {

class BackgroundIndexer {
 public:
  // The default fills most of one index file. A shorter pull starts no thread.
  explicit BackgroundIndexer(std::uint64_t part_records = 170'000) : part_records_(part_records) {}

  // `appended` is the tree of all that was appended to the copy. Never waits.
  void offer(const audit::LedgerCopy& ledger_copy, const audit::Frontier& appended);
  // Nothing more of this copy is indexed, and finish() throws its files away.
  void discard(const audit::LedgerCopy& ledger_copy);
  // Indexes the last part, waits for the threads, and moves this copy's files into its index.
  void finish(const audit::LedgerCopy& ledger_copy, const index::Index::Progress& progress = {});

 private:
  // The new files of one copy.
  struct Draft {
    std::filesystem::path folder;
    std::optional<audit::Mark> end;  // of the last part that was queued
    std::atomic<std::uint64_t> records_done = 0;
    std::atomic<bool> is_discarded = false;
  };
  struct Part {
    Draft* draft;
    std::optional<audit::Mark> begin;
    audit::LedgerCopy snapshot;
  };
  void queue_part(Draft& draft, audit::LedgerCopy snapshot);
  // Returns when the queue is empty.
  void index_queued_parts();

  std::uint64_t part_records_;
  std::map<std::string, Draft> drafts_;  // by node
  std::mutex mutex_;                     // guards the next two
  std::deque<Part> queue_;
  std::size_t busy_threads_ = 0;
  std::vector<std::future<void>> threads_;  // last, since their destructors wait
};

}  // namespace quorate::operations
