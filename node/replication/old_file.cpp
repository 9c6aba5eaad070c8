#include "node/replication/old_file.h"

#include <algorithm>
#include <array>
#include <set>
#include <string>

#include "platform/sql/generations.h"

namespace quorate::moving {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view attempts_fact = "move-attempts";
constexpr std::string_view bar_fact = "moved-to";  // of Store::bar_all_releases()
constexpr std::size_t id_bytes = std::tuple_size_v<replicas::CopyId>;
constexpr std::size_t most_attempts = 64;

constexpr std::array endings_of_sqlite = {"", "-wal", "-shm", "-journal"};

Status write_barred(const fs::path& file, ByteView copy_id, store::Files& files) {
  QUORATE_TRY(const std::unique_ptr<store::Store> empty, store::Store::open(file, files));
  QUORATE_CHECK(empty->bar_all_releases(copy_id));
  return empty->database().empty_log(0);  // the log would not follow the file to its new name
}

// Files::remove() does not say whether it did.
Status remove_all_of(const std::vector<fs::path>& databases, const fs::path& folder,
                     store::Files& files) {
  std::set<std::string> names;
  for (const fs::path& database : databases) {
    for (const char* const ending : endings_of_sqlite)
      names.insert(database.filename().string() + ending);
  }
  for (const std::string& name : files.names_in(folder)) {
    if (names.contains(name)) files.remove(folder / name);
  }
  for (const std::string& name : files.names_in(folder)) {
    if (names.contains(name)) return fail(Code::io, "can't remove " + (folder / name).string());
  }
  return files.settle_folder(folder);
}

}  // namespace

bool is_fact_of_move(std::string_view name) { return name == attempts_fact || name == bar_fact; }

Status note_attempt(store::Store& file, const replicas::CopyId& copy) {
  QUORATE_TRY(const std::optional<Bytes> earlier, file.fact(attempts_fact));
  Bytes ids(copy.begin(), copy.end());
  if (earlier) ids.insert(ids.end(), earlier->begin(), earlier->end());
  ids.resize(std::min(ids.size(), most_attempts * id_bytes));
  QUORATE_TRY(store::Transaction transaction, file.begin());
  QUORATE_CHECK(file.put_fact(attempts_fact, ids));
  return transaction.commit();
}

Result<bool> was_attempted(store::Store& file, const replicas::CopyId& copy) {
  QUORATE_TRY(const std::optional<Bytes>& stored, file.fact(attempts_fact));
  const ByteView ids = stored ? ByteView(*stored) : ByteView();
  for (std::size_t at = 0; at + id_bytes <= ids.size(); at += id_bytes) {
    if (std::ranges::equal(ids.subspan(at, id_bytes), copy)) return true;
  }
  return false;
}

// By way of a new generation: a file that took the old one's name at once would inherit its log.
Status leave_empty(const fs::path& file, ByteView copy_id, store::Files& files) {
  const fs::path folder = fs::absolute(file).parent_path();
  const fs::path next = store::next_generation(file, files);
  const fs::path unnamed = next.string() + ".part";
  QUORATE_CHECK(remove_all_of({unnamed, next}, folder, files));
  QUORATE_CHECK(write_barred(unnamed, copy_id, files));
  QUORATE_CHECK(files.name_durably(unnamed, next));
  QUORATE_CHECK(remove_all_of(store::older_generations(file, files), folder, files));
  return files.name_durably(next, file);
}

}  // namespace quorate::moving
