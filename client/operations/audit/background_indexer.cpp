#include "client/operations/audit/background_indexer.h"

#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <utility>

namespace quorate::operations {

void BackgroundIndexer::offer(const audit::LedgerCopy& ledger_copy,
                              const audit::Frontier& appended) {
  Draft& draft = drafts_[ledger_copy.node()];
  const audit::Mark& begin = draft.end ? *draft.end : ledger_copy.mark();
  if (draft.is_discarded || appended.size() < begin.position.frontier.size() + part_records_)
    return;
  if (draft.folder.empty()) {
    std::string name = ledger_copy.index_folder() / "pulling-XXXXXX";
    if (!home::make_folder(ledger_copy.index_folder()) || ::mkdtemp(name.data()) == nullptr)
      return discard(ledger_copy);
    draft.folder = name;
  }
  queue_part(draft, ledger_copy.snapshot(appended));
}

void BackgroundIndexer::queue_part(Draft& draft, audit::LedgerCopy snapshot) {
  constexpr std::size_t max_threads = 2;  // each takes up to 100 MB
  std::optional<audit::Mark> begin = std::exchange(draft.end, snapshot.mark());
  const std::lock_guard lock(mutex_);
  queue_.push_back({&draft, std::move(begin), std::move(snapshot)});
  if (busy_threads_ == max_threads) return;
  ++busy_threads_;
  threads_.push_back(std::async([this] { index_queued_parts(); }));
}

void BackgroundIndexer::index_queued_parts() {
  std::unique_lock lock(mutex_);
  while (!queue_.empty()) {
    const auto [draft, begin, snapshot] = std::move(queue_.front());
    queue_.pop_front();
    lock.unlock();
    if (!draft->is_discarded && !index::Index::write_part(snapshot, begin, draft->folder))
      draft->is_discarded = true;
    draft->records_done +=
        snapshot.mark().position.frontier.size() - (begin ? begin->position.frontier.size() : 0);
    lock.lock();
  }
  --busy_threads_;
}

void BackgroundIndexer::discard(const audit::LedgerCopy& ledger_copy) {
  drafts_[ledger_copy.node()].is_discarded = true;
}

void BackgroundIndexer::finish(const audit::LedgerCopy& ledger_copy,
                               const index::Index::Progress& progress) {
  namespace fs = std::filesystem;
  Draft& draft = drafts_[ledger_copy.node()];
  if (draft.folder.empty()) return;
  if (!draft.is_discarded)
    queue_part(draft, ledger_copy.snapshot(ledger_copy.mark().position.frontier));
  for (std::future<void>& thread : std::exchange(threads_, {})) {
    while (thread.wait_for(std::chrono::seconds(1)) == std::future_status::timeout) {
      if (progress) progress(draft.records_done);
    }
    thread.get();  // which does the work itself, where no thread could be started
  }
  std::error_code failed;
  for (fs::directory_iterator file(draft.folder, failed), end;
       !draft.is_discarded && !failed && file != end; file.increment(failed)) {
    std::error_code ignored;
    fs::rename(file->path(), ledger_copy.index_folder() / file->path().filename(), ignored);
  }
  fs::remove_all(draft.folder, failed);
}

}  // namespace quorate::operations
