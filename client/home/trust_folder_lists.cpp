// The part of trust_folder.h that is about batches, and about the lists of several roots.

#include <set>

#include "client/home/trust_folder.h"
#include "crypto/base/hex.h"

namespace quorate::home {
namespace {

constexpr std::string_view batch_file_prefix = "batch-";

std::set<Path> files_beginning_with(const Path& folder, std::string_view prefix) {
  std::set<Path> files;
  std::error_code failed;
  for (std::filesystem::directory_iterator next(folder, failed), end; !failed && next != end;
       next.increment(failed)) {
    if (next->path().filename().string().starts_with(prefix)) files.insert(next->path());
  }
  return files;
}

}  // namespace

Result<std::vector<attestation::Envelope>> TrustFolder::all_lists() const {
  std::vector<attestation::Envelope> lists;
  for (const Path& file : files_beginning_with(folder_, "revocation")) {
    const std::string stem = file.stem().string();
    const bool is_aside = from_hex_exactly<32>(stem.substr(stem.find('-') + 1)).has_value();
    if (file != list() && !(is_aside && file.extension() == ".json")) continue;
    QUORATE_TRY(std::optional<attestation::Envelope> read, read_list(file));
    if (read) lists.push_back(*std::move(read));
  }
  return lists;
}

Path TrustFolder::batch(const statement::Hash& hash) const {
  return folder_ / (std::string(batch_file_prefix) + to_hex(hash));
}

std::optional<Bytes> TrustFolder::read_batch(const statement::Hash& hash) const {
  const Result<std::string> text = read_file(batch(hash), statement::largest_batch);
  if (!text || statement::batch_hash(bytes_of(*text)) != hash) return std::nullopt;
  return Bytes(text->begin(), text->end());
}

statement::Batches TrustFolder::batches_of(const statement::RevocationContents& list) const {
  statement::Batches batches;
  for (const statement::BatchName& name : batches_named(list)) {
    auto read = statement::decode_batch(read_batch(name.hash).value_or(Bytes()));
    if (read) batches[name.hash] = std::make_shared<const statement::Batch>(*std::move(read));
  }
  return batches;
}

Status TrustFolder::write_batch(const statement::Hash& hash, ByteView bytes) const {
  return write_file(batch(hash), text_of(bytes), 0644, Existing::replace);
}

Status TrustFolder::copy_batches(const TrustFolder& from, const attestation::Envelope& list) const {
  QUORATE_TRY(const statement::RevocationContents contents,
              statement::parse_revocation(list.payload));
  for (const statement::BatchName& name : batches_named(contents)) {
    if (read_batch(name.hash)) continue;
    const std::optional<Bytes> bytes = from.read_batch(name.hash);
    if (!bytes) {
      return fail(Code::batch_missing,
                  from.batch(name.hash).string() +
                      " is missing or damaged, and the revocation list names it");
    }
    QUORATE_CHECK(write_batch(name.hash, *bytes));
  }
  return Done{};
}

void TrustFolder::drop_unnamed_batches() const {
  std::set<Path> unnamed = files_beginning_with(folder_, batch_file_prefix);
  if (unnamed.empty()) return;
  const auto lists = all_lists();
  if (!lists) return;
  for (const attestation::Envelope& one : *lists) {
    const auto contents = statement::parse_revocation(one.payload);
    if (!contents) return;
    for (const statement::BatchName& name : batches_named(*contents))
      unnamed.erase(batch(name.hash));
  }
  std::error_code ignored;
  const auto list_written = std::filesystem::last_write_time(list(), ignored);
  for (const Path& file : unnamed) {
    const bool is_ours =
        from_hex_exactly<32>(file.filename().string().substr(batch_file_prefix.size())).has_value();
    const auto written = std::filesystem::last_write_time(file, ignored);
    if (is_ours && !ignored && written + std::chrono::hours(24) < list_written)
      std::filesystem::remove(file, ignored);
  }
}

}  // namespace quorate::home
