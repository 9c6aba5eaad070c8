#include "client/home/trust_folder.h"

#include <set>
#include <system_error>
#include <utility>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"

namespace quorate::home {

using attestation::Envelope;
using attestation::StoredLists;
using attestation::TrustChain;

namespace {

constexpr mode_t everybody = 0644;
constexpr std::string_view before_version = "bundle-";
constexpr std::string_view behind_version = ".json";

// Of `bundle-12.json`: 12.
std::optional<std::uint64_t> version_in(std::string_view name) {
  if (!name.starts_with(before_version) || !name.ends_with(behind_version)) return std::nullopt;
  name.remove_prefix(before_version.size());
  if (name.size() <= behind_version.size()) return std::nullopt;
  name.remove_suffix(behind_version.size());
  return whole_number(name);
}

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

constexpr std::size_t first_limit = 80;

// A list of another root, or of another name, is left alone.
Status take_stored(StoredLists& lists, const Path& file) {
  QUORATE_TRY(const std::optional<Envelope> stored, read_list(file));
  if (!stored) return Done{};
  const auto outcome = lists.take(*stored);
  const bool is_of_another = !outcome && (outcome.error().code == Code::signature_invalid ||
                                          outcome.error().code == Code::field_not_allowed);
  if (outcome || is_of_another) return Done{};
  return fail(Code::configuration, display(file) + ": " + outcome.error().message);
}

}  // namespace

Result<Envelope> read_envelope(const Path& path, const attestation::EnvelopeForm& form) {
  QUORATE_TRY(const std::string text, read_file(path, form.size_limit()));
  Result<Envelope> envelope = attestation::parse_envelope(bytes_of(text), form);
  if (!envelope)
    return fail(envelope.error().code, display(path) + ": " + envelope.error().message);
  return envelope;
}

Result<std::optional<Envelope>> read_list(const Path& path) {
  if (!is_there(path)) return std::optional<Envelope>();
  QUORATE_TRY(Envelope envelope, read_envelope(path, attestation::revocation_form));
  return std::optional<Envelope>(std::move(envelope));
}

Status write_envelope(const Path& path, const Envelope& envelope) {
  return write_file(path, attestation::write(envelope) + "\n", everybody, Existing::replace);
}

Path TrustFolder::bundle(std::uint64_t version) const {
  return folder_ /
         (std::string(before_version) + std::to_string(version) + std::string(behind_version));
}

Result<std::vector<Envelope>> TrustFolder::bundles() const {
  std::set<std::uint64_t> versions;
  std::error_code error;
  for (auto it = std::filesystem::directory_iterator(folder_, error);
       !error && it != std::filesystem::directory_iterator(); it.increment(error)) {
    if (const auto version = version_in(it->path().filename().string())) versions.insert(*version);
  }
  if (error && error != std::errc::no_such_file_or_directory) {
    return fail(Code::io, "can't read " + display(folder_) + ": " + error.message());
  }
  std::vector<Envelope> out;
  for (const std::uint64_t version : versions) {
    QUORATE_TRY(Envelope envelope, read_envelope(bundle(version), attestation::bundle_form));
    out.push_back(std::move(envelope));
  }
  if (!is_there(newest_bundle())) return out;
  QUORATE_TRY(Envelope newest, read_envelope(newest_bundle(), attestation::bundle_form));
  out.push_back(std::move(newest));
  return out;
}

Result<std::optional<Envelope>> TrustFolder::revocation_list() const { return read_list(list()); }

Status TrustFolder::write_bundle(std::uint64_t version, const Envelope& envelope) const {
  QUORATE_CHECK(write_envelope(bundle(version), envelope));
  return write_envelope(newest_bundle(), envelope);
}

Status TrustFolder::write_list(const Envelope& envelope) const {
  return write_envelope(list(), envelope);
}

Status TrustFolder::write_krl(std::string_view krl_bytes, std::string_view signature) const {
  QUORATE_CHECK(write_file(krl_signature(), signature, everybody, Existing::replace));
  return write_file(krl(), krl_bytes, everybody, Existing::replace);
}

// Batches, and the lists of several roots.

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
  const Result<std::string> text = read_file(batch(hash), statement::max_batch_size);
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
      return fail(Code::batch_missing, display(from.batch(name.hash)) +
                                           " is missing or damaged, and the revocation list names "
                                           "it; copy the list again with all its batch files");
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
  for (const attestation::Envelope& envelope : *lists) {
    const auto contents = statement::parse_revocation(envelope.payload);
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

Result<TrustStore> TrustStore::open(const Home& home) {
  TrustStore stored_trust{TrustFolder(home.trust())};
  QUORATE_CHECK(stored_trust.read_chain());
  return stored_trust;
}

const TrustChain::Link* TrustStore::newest_bundle() const {
  return chain_ && !chain_->links().empty() ? &chain_->links().back() : nullptr;
}

Path TrustStore::split_file(int number) const {
  return folder_.folder() / ("split-" + std::to_string(number) + ".json");
}

Status TrustStore::read_chain() {
  if (!is_there(first_file())) return Done{};
  QUORATE_TRY(std::string text, read_file(first_file(), first_limit));
  while (!text.empty() && text.back() == '\n') text.pop_back();
  const auto first = from_hex_exactly<32>(text);
  if (!first) {
    return fail(
        Code::configuration,
        first_file().string() +
            ":1: expected 64 hex digits, the hash of the first trust bundle; the file is damaged");
  }
  chain_.emplace(*first);
  QUORATE_TRY(const std::vector<Envelope> bundles, folder_.bundles());
  for (const Envelope& envelope : bundles) {
    const auto outcome = chain_->take(envelope);
    if (outcome) continue;
    return fail(Code::configuration,
                display(folder_.folder()) +
                    " is damaged, and its trust bundles no longer form a valid chain: " +
                    outcome.error().message);
  }
  for (const int number : {1, 2}) {
    if (!is_there(split_file(number))) continue;
    QUORATE_TRY(const Envelope envelope,
                read_envelope(split_file(number), attestation::bundle_form));
    // Its failure is what these files are for: from now on trusted() says so.
    static_cast<void>(chain_->take(envelope));
  }
  return Done{};
}

Status TrustStore::begin(const statement::Hash& first) {
  if (chain_ && chain_->first() == first) return Done{};
  if (chain_) {
    return fail(Code::usage, "this client follows the chain that begins with " +
                                 to_hex(chain_->first()) + "; to begin another, move " +
                                 display(folder_.folder()) + " away");
  }
  QUORATE_CHECK(write_file(first_file(), to_hex(first) + "\n", 0644, Existing::refuse));
  chain_.emplace(first);
  return Done{};
}

Result<TrustStore::Taken> TrustStore::take_bundle(const Envelope& envelope) {
  if (!chain_) {
    return fail(Code::configuration,
                "this client does not follow a chain of trust bundles yet; run `quorate trust init "
                "--sha256 HASH`, with the hash from an operator's `quorate trust show`");
  }
  TrustChain next = *chain_;  // the disk first: what was taken is never forgotten
  const auto outcome = next.take(envelope);
  if (!outcome) {
    const bool is_new_split = next.split() && !chain_->split();
    chain_ = std::move(next);
    if (is_new_split) QUORATE_CHECK(keep_split());
    return Unexpected<Error>(outcome.error());
  }
  if (*outcome == TrustChain::Taken::known) return Taken::known;
  QUORATE_CHECK(folder_.write_bundle(next.links().back().contents.version, envelope));
  chain_ = std::move(next);
  return Taken::taken;
}

Status TrustStore::keep_split() const {
  QUORATE_CHECK(write_envelope(split_file(1), chain_->split()->first));
  return write_envelope(split_file(2), chain_->split()->other);
}

Path TrustStore::list_aside(const statement::RootId& root) const {
  return folder_.folder() / ("revocation-" + to_hex(root) + ".json");
}

Path TrustStore::list_of(const statement::RootId& root) const {
  if (newest_bundle() == nullptr) return folder_.list();
  const statement::BundleContents& bundle = chain_->links().back().contents;
  return bundle.find(bundle.revocation_root)->root_id() == root ? folder_.list() : list_aside(root);
}

// What the bundle's root signs next takes the place of what a former one signed last; so that is
// laid aside first.
Status TrustStore::remember_former(const statement::RootId& root, const std::string& list) {
  std::set<std::pair<statement::RootId, std::string>> seen{{root, list}};
  for (const TrustChain::Link& link : chain_->links()) {
    const statement::BundleContents& bundle = link.contents;
    const statement::TrustRoot& former = *bundle.find(bundle.revocation_root);
    const std::optional<statement::RootId> id = former.root_id();
    if (!id || !seen.emplace(*id, bundle.revocation_list).second) continue;
    StoredLists lists(former, bundle.revocation_list);
    QUORATE_CHECK(take_stored(lists, list_aside(*id)));
    const std::uint64_t aside = lists.number();
    QUORATE_CHECK(take_stored(lists, folder_.list()));
    if (lists.number() != aside) {
      QUORATE_CHECK(write_envelope(list_aside(*id), lists.envelopes().front()));
    }
    for (const statement::RevocationContents& newest : lists.contents()) {
      former_entries_.insert(former_entries_.end(), newest.entries.begin(), newest.entries.end());
    }
  }
  return Done{};
}

Status TrustStore::follow(const statement::TrustRoot& root, const std::string& list) {
  const std::optional<statement::RootId> id = root.root_id();
  if (!id) return fail(Code::configuration, "the root " + root.name + " signs no revocation lists");
  lists_.emplace(root, list);
  followed_root_ = id;
  list_file_ = list_of(*id);
  former_entries_.clear();
  if (chain_ && list_file_ == folder_.list()) QUORATE_CHECK(remember_former(*id, list));
  QUORATE_CHECK(take_stored(*lists_, list_file_));
  const std::uint64_t in_place = lists_->number();
  QUORATE_CHECK(
      take_stored(*lists_, list_file_ == folder_.list() ? list_aside(*id) : folder_.list()));
  if (lists_->number() == in_place) return Done{};
  return write_envelope(list_file_, lists_->envelopes().front());
}

Status TrustStore::keep_aside(const statement::RootId& root, const Envelope& envelope) const {
  QUORATE_TRY(const std::optional<Envelope> stored, read_list(list_aside(root)));
  QUORATE_TRY(const auto incoming, statement::parse_revocation(envelope.payload));
  const auto before = statement::parse_revocation(stored ? stored->payload : Bytes());
  if (before && before->number >= incoming.number) return Done{};
  return write_envelope(list_aside(root), envelope);
}

Result<TrustStore::Taken> TrustStore::take_list(const Envelope& envelope) {
  QUORATE_INVARIANT(lists_.has_value());
  StoredLists next = *lists_;
  QUORATE_TRY(const StoredLists::Taken outcome, next.take(envelope));
  if (outcome != StoredLists::Taken::newest) return Taken::known;
  // Of two with one number the first stays on disk: the nodes have both, and the next number has
  // the entries of both.
  if (next.number() > lists_->number()) QUORATE_CHECK(write_envelope(list_file_, envelope));
  lists_ = std::move(next);
  return Taken::taken;
}

}  // namespace quorate::home
