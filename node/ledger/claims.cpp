// A folder that replicas share. archive.h has the rules.

#include <algorithm>
#include <charconv>

#include "node/ledger/archive.h"
#include "node/store/exactly.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"

namespace quorate::archive {
namespace {

// Rows of `fact`, each a u64.
constexpr std::string_view fact_of_claim = "archive-claim";
constexpr std::string_view fact_of_complaints = "archive-complaints";

// A name with a higher number is none of ours, and must not make the count run over.
constexpr std::uint64_t most_claims = std::uint64_t{1} << 62;

Result<std::uint64_t> read_count(store::Database& database, std::string_view fact) {
  QUORATE_TRY(store::Query query, database.query("SELECT value FROM fact WHERE name = ?1"));
  QUORATE_TRY(const bool has_row, query.bind(1, fact).step());
  if (!has_row) return std::uint64_t{0};
  QUORATE_TRY(const ByteArray<8> stored, store::exactly<8>(query.blob(0)));
  return layout::Reader(stored).u64("count");
}

Status put_count(store::Database& database, std::string_view fact, std::uint64_t count) {
  layout::Writer value;
  value.u64(count);
  QUORATE_TRY(store::Query query, database.query("INSERT INTO fact (name, value) VALUES (?1, ?2)"
                                                 " ON CONFLICT (name) DO UPDATE SET value = ?2"));
  return query.bind(1, fact).bind(2, ByteView(value.bytes())).run();
}

Status commit_count(store::Database& database, std::string_view fact, std::uint64_t count) {
  QUORATE_CHECK(database.begin());
  Status put = put_count(database, fact, count);
  if (put) return database.commit();
  database.roll_back();
  return put;
}

std::optional<std::uint64_t> number_at_front(std::string_view text) {
  std::uint64_t number = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc()) {
    return std::nullopt;
  }
  return number;
}

// None, unless that is an unfinished file of this segment. 0 for one from before the move to a server.
std::optional<std::uint64_t> claim_in(std::string_view name, std::uint64_t segment) {
  if (!name.ends_with(unfinished)) return std::nullopt;
  const std::string_view stem = name.substr(0, name.size() - unfinished.size());
  const std::uint64_t claim = number_at_front(stem.substr(stem.rfind('.') + 1)).value_or(0);
  const bool is_ours = name == unfinished_name_of(segment, Holds::leaves, claim) ||
                       name == unfinished_name_of(segment, Holds::texts, claim);
  if (!is_ours || claim >= most_claims) return std::nullopt;
  return claim;
}

}  // namespace

Result<std::uint64_t> Archive::newest_claim() { return read_count(database_, fact_of_claim); }

Status Archive::check_claim() {
  if (database_.server() == nullptr) return Done{};
  QUORATE_TRY(const std::uint64_t newest, newest_claim());
  if (newest == folder_.claim) return Done{};
  return fail(Code::io, "another process has begun to write in the archive meanwhile");
}

Result<std::uint64_t> Archive::complaints() { return read_count(database_, fact_of_complaints); }

Status Archive::complain() {
  QUORATE_TRY(const std::uint64_t before, complaints());
  return commit_count(database_, fact_of_complaints, before + 1);
}

Result<Archive::LeftOver> Archive::find_left_over() {
  LeftOver found;
  std::vector<std::string> names = folder_.files->names_in(folder_.path);
  if (names.empty()) return found;
  std::ranges::sort(names);
  QUORATE_TRY(const Extent all, extent());
  QUORATE_TRY(const std::vector<std::uint64_t> with_texts, segments_with_texts());
  for (const std::string& name : names) {
    const std::optional<std::uint64_t> number = number_at_front(name);
    if (!number) continue;
    if (const std::optional<std::uint64_t> its_claim = claim_in(name, *number)) {
      found.highest_claim = std::max(found.highest_claim, *its_claim);
      found.names.push_back(name);
    }
    if (*number > all.segments || name != name_of(*number, Holds::texts)) continue;
    if (*number == all.segments) {
      const auto file = folder_.files->open(folder_.path / name, store::Files::Access::read);
      if (!file || (*file)->size() > 0) found.unnoted = number;
    } else if (!std::ranges::binary_search(with_texts, *number, std::greater())) {
      found.names.push_back(name);
    }
  }
  return found;
}

// The commit shows that this process had the lock when it listed the folder. So none of those files is
// a later claim's.
Status Archive::claim_and_sweep(const LeftOver& left_over) {
  QUORATE_TRY(const std::uint64_t newest, newest_claim());
  // A failover may have lost claims whose files are there.
  const std::uint64_t next = std::max({newest, folder_.claim, left_over.highest_claim}) + 1;
  QUORATE_CHECK(commit_count(database_, fact_of_claim, next));
  folder_.claim = next;
  QUORATE_CHECK(remove_for_good(left_over.names));
  // Until those were removed, a process that woke could still rename one. So this looks again.
  QUORATE_TRY(const LeftOver rest,
              left_over.names.empty() ? Result<LeftOver>(left_over) : find_left_over());
  if (rest.unnoted) return empty_texts(*rest.unnoted);
  return Done{};
}

Status Archive::claim() {
  if (database_.server() == nullptr) return Done{};
  QUORATE_TRY(const LeftOver left_over, find_left_over());
  QUORATE_CHECK(claim_and_sweep(left_over));
  forget_read();
  return Done{};
}

Status Archive::sweep_shared() {
  QUORATE_TRY(const LeftOver left_over, find_left_over());
  if (left_over.names.empty() && !left_over.unnoted) return Done{};
  return claim_and_sweep(left_over);
}

Status Archive::empty_texts(std::uint64_t segment) {
  const std::filesystem::path empty =
      folder_.path / unfinished_name_of(segment, Holds::texts, folder_.claim);
  QUORATE_CHECK(folder_.files->create_private(empty));
  Status done = check_claim();
  if (done)
    done = folder_.files->name_durably(empty, folder_.path / name_of(segment, Holds::texts));
  if (!done) folder_.files->remove(empty);
  return done;
}

}  // namespace quorate::archive
