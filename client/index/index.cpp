// An index has four kinds of row, distinguished by the low four bits of `IndexRow::tag`:
//
//   kind    rest of the tag             `number`                    `value`
//   term    hash of the term            record number               the term's `time_s`
//   fact    zero                        last record with the fact   hash ‖ 4-bit field
//   leaf    hash of the record number   4 bytes of the leaf hash    file offset ‖ u16 size
//   texts   hash of the record number   size in bytes               file offset
//
// Term and fact rows map a query to record numbers. A fact, such as that a name has used a key, is
// a term of which only the latest occurrence matters. Leaf and texts rows locate a record's data in
// the ledger copy.

#include "client/index/index.h"

#include <sodium.h>

#include <algorithm>
#include <bit>
#include <chrono>
#include <numeric>
#include <unordered_map>

#include "proto/encoding/sha256.h"
#include "proto/statement/statement.h"

namespace quorate::index {
namespace {

using revocation::Field;

constexpr std::string_view index_version = "quorate audit index 5";
constexpr std::uint32_t sort_bits = 15;
constexpr std::uint32_t leaf_sort = 14;
constexpr std::uint32_t texts_sort = 15;
constexpr std::uint32_t fact_tag = static_cast<std::uint32_t>(Field::fact);
static_assert(static_cast<std::uint32_t>(Field::erased) < leaf_sort);
constexpr std::uint64_t hashed_texts = 4096;
constexpr std::size_t max_found = 2'000'000;
constexpr std::size_t max_terms = 1000;  // per record

// Computes SipHash-2-4.
std::uint64_t keyed_hash(const IndexKey& key, ByteView bytes) {
  ByteArray<crypto_shorthash_BYTES> hash;
  crypto_shorthash(hash.data(), bytes.data(), bytes.size(), key.data());
  return stored_at<std::uint64_t>(hash, 0);
}

bool is_fact(Field field) { return field == Field::fact || field == Field::use; }

// Spreads record numbers over the upper 28 bits of a tag. Multiplication by an odd factor is a
// bijection modulo 2^28, so no two records of one file get the same tag.
std::uint32_t tag_of_record(std::uint32_t number) { return number * 0x9e3779b1U << 4U; }

// Returns the tag of a term's rows. The field is also mixed into the upper bits, so that equal
// values in different fields do not all fall into one bucket.
std::uint32_t tag_of(const IndexKey& key, const revocation::Term& term) {
  const auto field = static_cast<std::uint32_t>(term.field);
  const auto hash = static_cast<std::uint32_t>(keyed_hash(key, bytes_of(term.value)));
  return ((hash & ~sort_bits) + tag_of_record(field)) | field;
}

Result<audit::Frontier> frontier_at_end(const IndexHead& head) {
  const auto count = std::min(std::popcount(head.end), 32);
  return audit::Frontier::make(head.end, {head.subtrees.begin(), head.subtrees.begin() + count});
}

// Collects rows in memory. For each fact, it keeps only the highest record number.
struct Rows {
  std::vector<IndexRow> list;
  std::unordered_map<std::uint64_t, std::uint32_t> facts;

  std::size_t size() const { return list.size() + facts.size(); }
  void add(const IndexRow& row) {
    if (row.tag != fact_tag) return list.push_back(row);
    std::uint32_t& last = facts[row.value];
    last = std::max(last, row.number);
  }
  // Returns an order-independent checksum of `list`, and clears it. Texts rows are excluded: a node
  // may send the same text several times, so more than one offset can be correct.
  std::uint64_t take_sum(const IndexKey& key) {
    std::uint64_t sum = 0;
    for (const IndexRow& row : list) {
      if ((row.tag & sort_bits) != texts_sort) sum += keyed_hash(key, row.bytes());
    }
    list.clear();
    return sum;
  }
};

using Offset = std::uint32_t;
using Checksum = std::uint64_t;
constexpr std::size_t offsets_begin = sizeof(IndexHead) + sizeof(Checksum);

template <typename T>
ByteView as_stored(const T& value) {
  static_assert(std::has_unique_object_representations_v<T>);
  return {reinterpret_cast<const std::uint8_t*>(&value), sizeof(T)};
}

std::uint64_t count_buckets(const IndexHead& head) { return head.rows / 16 + 1; }
std::uint64_t bucket_of(std::uint32_t tag, const IndexHead& head) {
  return (tag >> 4U) * count_buckets(head) >> 28U;
}

Unexpected<Error> damaged_index() {
  return fail(Code::malformed,
              "its local search index is damaged; that is only a cache, and is rebuilt if you "
              "delete its folder under audit/index in the home");
}

}  // namespace

// Generates the rows of consecutive records, starting where an index file ends.
class Index::Builder {
 public:
  static Result<Builder> after(const Index& index, const IndexHead& head) {
    QUORATE_TRY(audit::Texts texts,
                audit::Texts::open_in_order(*index.ledger_copy_, head.later_texts));
    return Builder{index.key_, head.end, head.leaves_end, std::move(texts)};
  }

  Status add_next(const audit::DecodedLeaf& leaf, Rows& rows) {
    const auto number = static_cast<std::uint32_t>(records++);
    offset += sizeof(std::uint32_t);
    rows.add({tag_of_record(number) | leaf_sort, stored_at<std::uint32_t>(leaf.hash, 0),
              offset << 16U | leaf.bytes.size()});
    offset += leaf.bytes.size();
    return leaf.decoded ? add_record(number, leaf.decoded->record, rows) : Done{};
  }

  Status add_record(std::uint32_t number, const ledger::Record& record, Rows& rows) {
    // No term needs these texts, but readers of the record do. Looking them up makes
    // `stretches_found()` report their locations below.
    const auto* verdict = std::get_if<ledger::Verdict>(&record.body);
    if (verdict != nullptr && verdict->reason != audit::Hash{}) texts.find(verdict->reason);
    if (const auto* people = std::get_if<ledger::People>(&record.body)) {
      for (const audit::Hash& hash : {people->before, people->now}) texts.find(hash);
    }
    revocation::RecordTerms terms = revocation::terms_of(record, std::cref(texts));
    if (terms.all.size() > max_terms)
      return fail(Code::too_large, "a ledger record has more than " + std::to_string(max_terms) +
                                       " search terms (names, keys and people), too many to index; "
                                       "searches still work, by reading every record");
    // The first record always matches the background query, so that a search learns of this ledger
    // even if no other record matches.
    if (number == 0) terms.all.push_back({Field::background});
    for (const revocation::Term& term : terms.all) {
      if (is_fact(term.field)) {
        const std::uint64_t hash = keyed_hash(key, bytes_of(term.value));
        rows.add({fact_tag, number, hash << 4U | static_cast<std::uint8_t>(term.field)});
      } else {
        rows.add({tag_of(key, term), number, term.time_s});
      }
    }
    for (const audit::Texts::ByteRange& stretch : texts.stretches_found())
      rows.add({tag_of_record(number) | texts_sort, static_cast<std::uint32_t>(stretch.size),
                stretch.offset});
    return texts.release();
  }

  IndexKey key;
  std::uint64_t records;
  std::uint64_t offset;  // position of the next leaf in the leaves file
  audit::Texts texts;
};

Result<audit::Hash> Index::hash_texts_before(std::uint64_t end) const {
  const std::uint64_t size = std::min(end, hashed_texts);
  QUORATE_TRY(const Bytes bytes, size == 0 ? Bytes() : texts_->read_at(end - size, size));
  // A truncated texts file may be restored later. Hashing this flag then invalidates an index that
  // was built while texts were missing.
  const bool is_complete = texts_size_ == ledger_copy_->mark().texts_bytes;
  return encoding::sha256({bytes_of(index_version), bytes_of(is_complete ? "+" : "-"), bytes});
}

Result<Index> Index::load(const audit::LedgerCopy& ledger_copy) {
  if (ledger_copy.mark().position.frontier.size() > UINT32_MAX)
    return fail(Code::too_large,
                "the ledger has more records than an index can hold (2^32 - 1); searches still "
                "work, by reading every record");
  QUORATE_TRY(home::FileReader leaves, home::FileReader::open(ledger_copy.leaves_file(), 0));
  Index index(ledger_copy, std::move(leaves));
  index.texts_size_ = ledger_copy.texts_size();
  if (index.texts_size_ > 0) {
    QUORATE_TRY(index.texts_, home::FileReader::open(ledger_copy.texts_file(), 0));
  }
  QUORATE_TRY(const audit::Hash first,
              index.hash_texts_before(std::min(index.texts_size_, hashed_texts)));
  std::copy_n(first.begin(), index.key_.size(), index.key_.begin());
  for (audit::Frontier reached;;) {
    auto file =
        IndexFile::open(ledger_copy.index_folder() / std::to_string(reached.size()), index.key_);
    if (!file) return index;
    const IndexHead& head = file->head();
    const bool fits = head.begin == reached.size() && head.root_before == reached.root() &&
                      head.begin < head.end &&
                      head.end <= ledger_copy.mark().position.frontier.size() &&
                      head.texts_size <= index.texts_size_;
    if (!fits) return index;
    QUORATE_TRY(const audit::Hash tail, index.hash_texts_before(head.texts_size));
    if (tail != head.texts_tail) return index;
    QUORATE_TRY(reached, frontier_at_end(head));
    index.files_.push_back(*std::move(file));
  }
}

Result<Index> Index::open(const audit::LedgerCopy& ledger_copy, const Progress& progress,
                          std::size_t rows_per_file) {
  QUORATE_TRY(Index index, load(ledger_copy));
  const bool is_new = index.files_.empty();
  if (is_new) remove(ledger_copy);
  const IndexHead before = index.last_head();
  Status extended = index.extend(before, ledger_copy.index_folder(), progress, rows_per_file);
  // The damage may be in an existing index file rather than in the copy, so rebuild from scratch.
  if (!extended && extended.error().code == Code::malformed && !is_new) {
    index.files_.clear();
    extended = index.extend({}, ledger_copy.index_folder(), progress, rows_per_file);
  }
  if (extended && index.last_head() != before) index.remove_other_files();
  if (extended) return index;
  // Discard an index of a damaged copy. Also discard an unfinished new index, which may occupy disk
  // space that an unindexed search needs.
  if (is_new || extended.error().code == Code::malformed) remove(ledger_copy);
  return Unexpected(extended.error());
}

Status Index::write_part(const audit::LedgerCopy& ledger_copy,
                         const std::optional<audit::Mark>& begin, const audit::Path& folder) {
  QUORATE_TRY(Index index, load(ledger_copy));
  IndexHead head = index.last_head();
  index.files_.clear();  // a part is not merged with files that it does not own
  if (begin) {
    head.end = begin->position.frontier.size();
    std::ranges::copy(begin->position.frontier.subtrees(), head.subtrees.begin());
    head.leaves_end = begin->leaves_bytes;
    head.later_texts = begin->texts_bytes;
  }
  return index.extend(head, folder, {}, usual_rows_of_a_file);
}

Status Index::extend(IndexHead head, const audit::Path& folder, const Progress& progress,
                     std::size_t rows_per_file) {
  const audit::Frontier& wanted = ledger_copy_->mark().position.frontier;
  QUORATE_TRY(Builder builder, Builder::after(*this, head));
  QUORATE_TRY(audit::Frontier frontier, frontier_at_end(head));
  QUORATE_TRY(audit::Leaves leaves, ledger_copy_->leaves(head.end, head.leaves_end));
  while (head.end < wanted.size()) {
    QUORATE_CHECK(home::make_folder(folder));
    head.begin = head.end;
    head.root_before = frontier.root();
    Rows rows;
    while (frontier.size() < wanted.size() && rows.size() < rows_per_file) {
      QUORATE_TRY(const std::optional<Bytes> bytes, leaves.next());
      if (!bytes)
        return fail(
            Code::malformed,
            "the local copy of the ledger has fewer records than were pulled, so it is damaged");
      const audit::DecodedLeaf leaf(*bytes);
      frontier.add(leaf.hash);
      QUORATE_CHECK(builder.add_next(leaf, rows));
    }
    head.end = frontier.size();
    std::ranges::copy(frontier.subtrees(), head.subtrees.begin());
    head.leaves_end = builder.offset;
    head.texts_size = texts_size_;
    if (head.end == wanted.size()) head.later_texts = texts_size_;
    QUORATE_TRY(head.texts_tail, hash_texts_before(texts_size_));
    // Absorb preceding files while each has at most twice the rows collected so far and the result
    // fits in one file. This keeps the number of files small despite frequent pulls.
    std::size_t unmerged = files_.size();
    for (; unmerged > 0; --unmerged) {
      const IndexHead& before = files_[unmerged - 1].head();
      if (before.rows > 2 * rows.size() || before.rows + rows.size() > rows_per_file) break;
      QUORATE_CHECK(files_[unmerged - 1].read_all([&](const IndexRow& row) { rows.add(row); }));
      head.begin = before.begin;
      head.root_before = before.root_before;
    }
    for (const auto& [fact, number] : rows.facts) rows.list.push_back({fact_tag, number, fact});
    const audit::Path path = folder / std::to_string(head.begin);
    QUORATE_TRY(IndexFile file, IndexFile::write(path, key_, head, rows.list));
    files_.erase(files_.begin() + static_cast<std::ptrdiff_t>(unmerged), files_.end());
    files_.push_back(std::move(file));
    if (progress && head.end < wanted.size()) progress(head.end);
  }
  if (frontier != wanted)
    return fail(Code::malformed,
                "its records are not those that were pulled, so the local copy is damaged");
  return Done{};
}

void Index::remove_other_files() const {
  namespace fs = std::filesystem;
  std::error_code failed;
  const fs::file_time_type now =
      fs::last_write_time(ledger_copy_->index_folder() / std::to_string(last_head().begin), failed);
  for (fs::directory_iterator entry(ledger_copy_->index_folder(), failed), end;
       !failed && entry != end; entry.increment(failed)) {
    const std::string name = entry->path().filename().string();
    const auto has_name = [&](const IndexFile& file) {
      return name == std::to_string(file.head().begin);
    };
    std::error_code ignored;
    const bool may_be_written =  // by another command, under a temporary name
        name.find_first_not_of("0123456789") != name.npos &&
        entry->last_write_time(ignored) > now - std::chrono::hours(1);
    if (!may_be_written && std::ranges::none_of(files_, has_name))
      fs::remove_all(entry->path(), ignored);
  }
}

void Index::remove(const audit::LedgerCopy& ledger_copy) {
  std::error_code ignored;  // harmless, since `load()` validates leftover files
  std::filesystem::remove_all(ledger_copy.index_folder(), ignored);
}

Status Index::check(const audit::LedgerCopy& ledger_copy,
                    const std::function<void(const LeafCallback&)>& read_leaves) {
  const Result<Index> index = load(ledger_copy);
  Result<Builder> builder = index ? Builder::after(*index, {}) : Unexpected(index.error());
  Rows stored;
  Rows rebuilt;
  std::uint64_t difference = 0;
  std::size_t files_done = 0;
  const auto compare = [&](const audit::DecodedLeaf& leaf) -> Status {
    QUORATE_CHECK(builder->add_next(leaf, rebuilt));
    difference -= rebuilt.take_sum(index->key_);
    if (builder->records < index->files_[files_done].head().end) return Done{};
    QUORATE_CHECK(index->files_[files_done++].read_all([&](const IndexRow& row) {
      stored.add(row);
      difference += stored.take_sum(index->key_);
    }));
    // Bound memory use by not comparing these facts. `find()` refuses results of this size.
    if (rebuilt.size() > max_found) stored.facts = rebuilt.facts = {};
    return Done{};
  };
  Status compared = builder ? Status(Done{}) : Unexpected(builder.error());
  read_leaves([&](const audit::DecodedLeaf& leaf) {
    if (compared && files_done < index->files_.size()) compared = compare(leaf);
  });
  QUORATE_CHECK(compared);
  if (files_done == index->files_.size() && difference == 0 && stored.facts == rebuilt.facts)
    return Done{};
  return fail(Code::malformed,
              "the local search index, which is only a cache, differs from the pulled records");
}

// A malicious node can choose records whose rows pile up in a few buckets. Rows beyond the usual
// bucket size are therefore charged to a budget that roughly equals the cost of a full scan.
Status Index::read_bucket(const IndexFile& file, std::uint32_t tag,
                          const IndexFile::RowCallback& on_row) const {
  constexpr std::uint64_t usual_rows = 64;
  // Reading this many rows takes about as long as reading one record without an index.
  constexpr std::uint64_t rows_per_record = 500;
  std::uint64_t rows = 0;
  QUORATE_CHECK(file.read_bucket(tag, [&](const IndexRow& row) {
    ++rows;
    on_row(row);
  }));
  crowded_rows_ += rows - std::min(rows, usual_rows);
  if (crowded_rows_ <= rows_per_record * (files_.back().head().end + 10'000)) return Done{};
  return fail(Code::too_large,
              "the search index of a ledger has too many colliding entries for this search, so "
              "every record is read instead");
}

Result<Numbers> Index::find(const revocation::Query& query) const {
  Numbers numbers;
  Rows fact_rows;
  for (const revocation::Term& term : query.terms) {
    const std::uint32_t tag = is_fact(term.field) ? fact_tag : tag_of(key_, term);
    const IndexFile::RowCallback on_row = [&](const IndexRow& row) {
      if (row.tag != tag) return;
      if (tag != fact_tag && row.value >= term.time_s) numbers.push_back(row.number);
      if (tag == fact_tag && Field(row.value & sort_bits) == term.field) fact_rows.add(row);
    };
    for (const IndexFile& file : files_) {
      QUORATE_CHECK(read_bucket(file, tag, on_row));
      if (numbers.size() + fact_rows.size() > max_found)
        return fail(Code::too_large,
                    "more than " + std::to_string(max_found) +
                        " ledger records match, which is too many for an indexed search, so every "
                        "record is read instead; no action is needed");
    }
  }
  for (const auto& fact : fact_rows.facts) numbers.push_back(fact.second);
  std::ranges::sort(numbers);
  numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
  return numbers;
}

Result<Bytes> Index::read_leaf(std::uint32_t number, audit::Texts& texts) const {
  const auto file = std::ranges::partition_point(
      files_, [&](const IndexFile& candidate) { return candidate.head().end <= number; });
  const auto changed = [&] {
    return fail(Code::malformed,
                "record " + std::to_string(number) +
                    " has changed since it was pulled, so the local copy or its index is damaged");
  };
  if (file == files_.end()) return changed();
  const std::uint32_t tag = tag_of_record(number);
  std::vector<IndexRow> rows;
  QUORATE_CHECK(read_bucket(*file, tag, [&](const IndexRow& row) {
    if (row.tag == (tag | leaf_sort) || row.tag == (tag | texts_sort)) rows.push_back(row);
  }));
  std::optional<Bytes> leaf;
  for (const IndexRow& row : rows) {
    if (row.tag == (tag | leaf_sort)) {
      QUORATE_TRY(leaf, leaves_.read_at(row.value >> 16U, row.value & UINT16_MAX));
      if (stored_at<std::uint32_t>(ledger::leaf_hash(*leaf), 0) != row.number) return changed();
    } else {
      if (row.value > texts_size_ || row.number > texts_size_ - row.value) return changed();
      QUORATE_TRY(const Bytes stretch, texts_->read_at(row.value, row.number));
      if (!texts.add_stored(stretch)) return changed();
    }
  }
  if (!leaf) return changed();
  return *std::move(leaf);
}

Status Index::read(const Numbers& numbers, const Take& on_record) const {
  for (const std::uint32_t number : numbers) {
    audit::Texts texts;
    QUORATE_TRY(const Bytes leaf, read_leaf(number, texts));
    Result<ledger::Leaf> decoded = ledger::decode_leaf(leaf);
    if (!decoded) continue;
    // The names in an X.509 request arrive only with an approving verdict, which may be a later
    // record. Load that verdict's texts too. The minimum time of 1 skips records without a
    // certificate.
    const auto* verdict = std::get_if<ledger::Verdict>(&decoded->record.body);
    if (verdict != nullptr && verdict->decision != ledger::Decision::approve &&
        is_x509(statement::Kind{verdict->kind})) {
      QUORATE_TRY(const Numbers approvals,
                  find({{{Field::request, revocation::request_term(verdict->request_id), 1}}}));
      if (!approvals.empty()) QUORATE_CHECK(read_leaf(approvals.back(), texts));
    }
    on_record(number, std::move(decoded->record), texts);
  }
  return Done{};
}

ByteView IndexRow::bytes() const { return as_stored(*this); }

Result<IndexFile> IndexFile::write(const home::Path& path, const IndexKey& key, IndexHead head,
                                   const std::vector<IndexRow>& rows) {
  head.rows = rows.size();
  const Checksum head_checksum = keyed_hash(key, as_stored(head));
  std::vector<Offset> offsets(count_buckets(head) + 1, sizeof(Checksum));
  offsets.front() = static_cast<Offset>(offsets_begin + offsets.size() * sizeof(Offset));
  for (const IndexRow& row : rows) offsets[bucket_of(row.tag, head) + 1] += sizeof(IndexRow);
  std::partial_sum(offsets.begin(), offsets.end(), offsets.begin());
  Bytes out(offsets.back());
  const auto put = [&out](std::size_t offset, const auto& value) {
    std::memcpy(&out[offset], &value, sizeof value);
  };
  put(0, head);
  put(sizeof head, head_checksum);
  std::memcpy(&out[offsets_begin], offsets.data(), offsets.size() * sizeof(Offset));
  std::vector<Offset> ends = offsets;
  for (const IndexRow& row : rows) {
    Offset& end = ends[bucket_of(row.tag, head)];
    put(end, row);
    end += sizeof row;
  }
  // Each checksum includes the head's checksum and the bucket number, so that an intact bucket from
  // another file or position does not verify.
  for (std::size_t bucket = 0; bucket < count_buckets(head); ++bucket) {
    const ByteView row_bytes =
        ByteView(out).subspan(offsets[bucket], ends[bucket] - offsets[bucket]);
    put(ends[bucket], keyed_hash(key, row_bytes) + head_checksum + bucket);
  }
  QUORATE_CHECK(home::write_file(path, text_of(out), 0600, home::Existing::replace));
  QUORATE_TRY(IndexFile file, open(path, key));
  if (file.head_ != head)
    return fail(Code::io, "another command has replaced the index file " + path.string() +
                              " while this one was writing it");
  return file;
}

Result<IndexFile> IndexFile::open(const home::Path& path, const IndexKey& key) {
  QUORATE_TRY(home::FileReader reader, home::FileReader::open(path, 0));
  IndexFile file(std::move(reader), key);
  QUORATE_TRY(const Bytes first, file.file_.read_at(0, offsets_begin));
  file.head_ = stored_at<IndexHead>(first, 0);
  file.head_checksum_ = stored_at<Checksum>(first, sizeof(IndexHead));
  if (file.head_checksum_ != keyed_hash(key, as_stored(file.head_))) return damaged_index();
  return file;
}

Status IndexFile::read_bucket(std::uint32_t tag, const RowCallback& on_row) const {
  return read_buckets(bucket_of(tag, head_), 1, on_row);
}

Status IndexFile::read_all(const RowCallback& on_row) const {
  constexpr std::uint64_t buckets_at_once = 1024;
  const std::uint64_t count = count_buckets(head_);
  for (std::uint64_t first = 0; first < count; first += buckets_at_once)
    QUORATE_CHECK(read_buckets(first, std::min(buckets_at_once, count - first), on_row));
  return Done{};
}

Status IndexFile::read_buckets(std::uint64_t first, std::uint64_t count,
                               const RowCallback& on_row) const {
  QUORATE_TRY(const Bytes offsets,
              file_.read_at(offsets_begin + first * sizeof(Offset), (count + 1) * sizeof(Offset)));
  const auto offset = [&](std::size_t i) { return stored_at<Offset>(offsets, i * sizeof(Offset)); };
  const Offset size = offset(count) - offset(0);
  if (size > head_.rows * sizeof(IndexRow) + count * sizeof(Checksum)) return damaged_index();
  QUORATE_TRY(const Bytes all, file_.read_at(offset(0), size));
  ByteView rest = all;
  for (std::size_t i = 0; i < count; ++i) {
    const Offset length = offset(i + 1) - offset(i);
    if (length > rest.size() || length % sizeof(IndexRow) != sizeof(Checksum))
      return damaged_index();
    const ByteView rows = rest.first(length - sizeof(Checksum));
    if (stored_at<Checksum>(rest, rows.size()) !=
        keyed_hash(key_, rows) + head_checksum_ + first + i)
      return damaged_index();
    for (std::size_t at = 0; at < rows.size(); at += sizeof(IndexRow))
      on_row(stored_at<IndexRow>(rows, at));
    rest = rest.subspan(length);
  }
  return Done{};
}

}  // namespace quorate::index
