#include "client/home/known_roots.h"

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <system_error>

#include "client/home/files.h"
#include "crypto/base/hex.h"
#include "platform/os/open_file.h"
#include "platform/text/display.h"
#include "proto/encoding/layout.h"

namespace quorate::home {

namespace {

constexpr std::size_t known_roots_limit =
    std::size_t{64} * 1024;  // the largest record has 58 KiB of hex

constexpr std::size_t certificate_file_limit = 2 * ceremony::certificate_limit + 1;

constexpr std::size_t history_limit = std::size_t{128} * 1024 * 1024;

// No root has a dot in its name.
Path certificate_path(const Path& folder, const std::string& root) {
  return folder / (root + ".certificate");
}

// Older releases pass over names with a dot, and can't read records of later versions. The last
// ending is for the roots of ceremony::needs_integrations().
constexpr std::array<std::string_view, 4> version_endings = {"", ".v2", ".v3", ".v4"};

Path pin_path(const Path& folder, std::string_view root) {
  Path path = folder / root;
  for (const std::string_view ending : std::span(version_endings).subspan(1)) {
    if (Path later = folder / std::string(root).append(ending); is_there(later)) path = later;
  }
  return path;
}

Result<ceremony::EpochRecord> decode(const Path& path, std::string_view name,
                                     std::string_view content) {
  if (!content.empty() && content.back() == '\n') content.remove_suffix(1);
  const Result<Bytes> bytes = from_hex(content);
  if (!bytes) {
    return fail(Code::configuration,
                path.string() + ":1: expected an epoch record in hex: " + bytes.error().message +
                    "; this pinned root's file is damaged, or from a newer release");
  }
  Result<ceremony::EpochRecord> record = ceremony::decode_epoch_record(*bytes);
  if (!record) {
    return fail(Code::configuration,
                path.string() + ":1: expected an epoch record in hex: " + record.error().message +
                    "; this pinned root's file is damaged, or from a newer release");
  }
  if (record->root != name) {
    return fail(Code::configuration, path.string() + ":1: expected the record of a root called " +
                                         std::string(name) + ", found that of " + record->root +
                                         "; the file was renamed or overwritten");
  }
  return record;
}

}  // namespace

Result<ceremony::EpochRecord> KnownRoots::find(std::string_view name) const {
  // Also what keeps `../../x` out of the path.
  if (!encoding::is_name(name)) {
    return fail(Code::usage,
                "a root's name has 1 to 63 of a-z, 0-9 and -, and must not begin with -");
  }
  const Path path = pin_path(folder_, name);
  std::error_code ignored;
  if (!std::filesystem::exists(path, ignored)) {
    return fail(Code::unknown_root, "no root called " + std::string(name) + " is known here");
  }
  QUORATE_TRY(const std::string content, read_file(path, known_roots_limit));
  return decode(path, name, content);
}

Result<std::vector<ceremony::EpochRecord>> KnownRoots::list() const {
  std::error_code error;
  std::set<std::string> names;
  for (auto it = std::filesystem::directory_iterator(folder_, error);
       !error && it != std::filesystem::directory_iterator(); it.increment(error)) {
    std::string name = it->path().filename().string();
    if (std::ranges::count(version_endings, it->path().extension().string()) > 0)
      name = it->path().stem().string();
    if (encoding::is_name(name)) names.insert(name);  // not what a crash left half written
  }
  if (error && error != std::errc::no_such_file_or_directory) {
    return fail(Code::io, "can't read " + display(folder_) + ": " + error.message());
  }
  std::vector<ceremony::EpochRecord> records;
  for (const std::string& name : names) {
    QUORATE_TRY(ceremony::EpochRecord record, find(name));
    records.push_back(std::move(record));
  }
  return records;
}

Result<bool> KnownRoots::is_new_record(const ceremony::EpochRecord& record) const {
  const Path path = pin_path(folder_, record.root);
  if (!is_there(path)) {
    QUORATE_TRY(const std::vector<ceremony::EpochRecord> others, list());
    for (const ceremony::EpochRecord& other : others) {
      if (other.root_id() != record.root_id() || other.root == record.root) continue;
      return fail(Code::not_pinned, "WARNING: the root " + record.root +
                                        " has the key of the root " + other.root +
                                        ", which this client trusts. Whoever held that key may "
                                        "have imported it twice, so the new root is not pinned");
    }
    return true;
  }
  QUORATE_TRY(const ceremony::EpochRecord pinned, find(record.root));
  if (is_same_root(record, pinned)) return is_newer(record, pinned);
  return fail(Code::not_pinned,
              "WARNING: the root " + record.root + " is not the one that this client trusts. Its " +
                  "key is " + to_hex(record.root_id()) + ", and the pinned one is " +
                  to_hex(pinned.root_id()) + ". Somebody may be deceiving you. If you know that " +
                  "it was recreated, remove " + display(path));
}

Status KnownRoots::write(const ceremony::EpochRecord& record) const {
  // No history is fetched of a root in its first epoch, and ledgers that are here still name that.
  if (const auto before = find(record.root); before && before->members.epoch == 1) {
    QUORATE_CHECK(keep_history({{*before}, true}));
  }
  const std::string ending(needs_integrations(record) ? version_endings.back()
                                                      : version_endings.at(record.version() - 1U));
  return write_file(folder_ / (record.root + ending), to_hex(ceremony::encode(record)) + '\n', 0600,
                    Existing::replace);
}

Status KnownRoots::pin(const ceremony::EpochRecord& record) const {
  // First without the lock, which a home that is read-only does not give.
  QUORATE_TRY(const bool seems_new, is_new_record(record));
  if (!seems_new) return Done{};
  QUORATE_TRY(const OpenFile lock, lock_folder(folder_));
  QUORATE_TRY(const bool is_new, is_new_record(record));
  return is_new ? write(record) : Done{};
}

Result<ceremony::EpochRecord> KnownRoots::pin(const ceremony::SignedTranscript& transcript) const {
  auto record = ceremony::verify(transcript);
  if (!record) return Unexpected(record.error().error);
  QUORATE_TRY(const ceremony::Proposal proposal, ceremony::decode_proposal(transcript.proposal));
  QUORATE_TRY(const OpenFile lock, lock_folder(folder_));
  QUORATE_TRY(const bool is_new, is_new_record(*record));
  // The mark first: no crash leaves an imported root without it.
  if (proposal.is_imported()) QUORATE_CHECK(mark_imported(*record));
  if (is_new) QUORATE_CHECK(write(*record));
  QUORATE_TRY(const ceremony::EpochRecord pinned, find(record->root));
  if (pinned == *record) {
    QUORATE_CHECK(write_file(certificate_path(folder_, record->root),
                             to_hex(ceremony::encode(transcript)) + '\n', 0600, Existing::replace));
  }
  return std::move(*record);
}

// A mark that names another key is left from an earlier root of the name. One that can't be read
// counts.
bool KnownRoots::is_imported(std::string_view name) const {
  const Result<ceremony::EpochRecord> pinned = find(name);
  const Path path = folder_ / (std::string(name) + ".imported");
  if (!pinned || !is_there(path)) return false;
  const std::string own = to_hex(pinned->root_id()) + '\n';
  const Result<std::string> marked = read_file(path, own.size());
  return !marked || marked->size() != own.size() || *marked == own;
}

Status KnownRoots::mark_imported(const ceremony::EpochRecord& record) const {
  QUORATE_CHECK(is_new_record(record));
  if (is_imported(record.root)) return Done{};
  return write_file(folder_ / (record.root + ".imported"), to_hex(record.root_id()) + '\n', 0600,
                    Existing::replace);
}

RootHistory KnownRoots::history(const ceremony::EpochRecord& root) const {
  const Path path = folder_ / (root.root + ".epochs");
  std::istringstream lines(read_file(path, history_limit).value_or(""));
  std::vector<ceremony::EpochRecord> records;
  for (std::string line; std::getline(lines, line);) {
    if (line == "whole") return {std::move(records), true};
    Result<ceremony::EpochRecord> record = decode(path, root.root, line);
    if (!record || !is_same_root(*record, root)) return {};
    records.push_back(*std::move(record));
  }
  return {std::move(records), false};
}

Status KnownRoots::keep_history(const RootHistory& history) const {
  const std::vector<ceremony::EpochRecord>& records = history.records;
  if (records.empty()) return Done{};
  std::string lines;
  for (const auto& record : records) lines += to_hex(ceremony::encode(record)) + '\n';
  if (history.is_whole) lines += "whole\n";
  return write_file(folder_ / (records.front().root + ".epochs"), lines, 0600, Existing::replace);
}

Result<ceremony::SignedTranscript> KnownRoots::certificate(
    const ceremony::EpochRecord& record) const {
  const auto missing = [&](const std::string& reason) {
    return fail(Code::evidence_missing,
                "this client has no copy of the members' signed transcript of the key ceremony "
                "(the epoch's certificate) for the root " +
                    record.root + reason);
  };
  const Path path = certificate_path(folder_, record.root);
  std::error_code ignored;
  if (!std::filesystem::exists(path, ignored)) return missing("");
  QUORATE_TRY(std::string content, read_file(path, certificate_file_limit));
  if (!content.empty() && content.back() == '\n') content.pop_back();
  const Result<Bytes> bytes = from_hex(content);
  if (!bytes) return missing(": " + display(path) + " is damaged");
  Result<ceremony::SignedTranscript> transcript = ceremony::decode_signed_transcript(*bytes);
  if (!transcript) return missing(": " + display(path) + " is damaged");
  const auto certified = ceremony::verify(*transcript);
  if (!certified || *certified != record) {
    return missing(": " + display(path) + " belongs to another root or epoch");
  }
  return transcript;
}

Result<ceremony::EpochRecord> agreed_record(std::string_view name, const Roster& roster,
                                            const std::vector<Described>& descriptions) {
  std::map<Bytes, std::set<ed25519::Point>> reporters;
  for (const Described& described : descriptions) {
    if (roster.find(described.identity) == nullptr) continue;
    for (const Bytes& bytes : described.records) {
      // Points are dear: only those of this root are decoded, and each record once.
      if (ceremony::root_name(bytes) != name) continue;
      if (!reporters.contains(bytes) && !ceremony::decode_epoch_record(bytes)) continue;
      reporters[bytes].insert(described.identity);
    }
  }
  if (reporters.empty()) {
    return fail(Code::unknown_root,
                "no node that answered knows a root called " + std::string(name));
  }
  std::vector<ceremony::EpochRecord> agreed;
  std::set<ByteArray<32>> keys;
  std::string counts;
  for (const auto& [bytes, identities] : reporters) {
    QUORATE_TRY(ceremony::EpochRecord record, ceremony::decode_epoch_record(bytes));
    // The record names its own threshold, and liars would name a small one. So most of the roster
    // must vouch, too: those whom we chose to know.
    const std::size_t needed =
        std::max<std::size_t>(record.members.threshold, roster.written() / 2 + 1);
    // Who was left out still knows the root, and counts for the roster alone.
    std::size_t members = 0;
    std::size_t listed = 0;
    for (const ceremony::Member& member : record.members.members) {
      members += identities.count(member.identity);
      if (roster.find(member.identity) != nullptr) ++listed;
    }
    const bool has_moved_on =
        listed < record.members.threshold && identities.size() > std::max<std::size_t>(members, 1);
    const std::size_t count = members < record.members.threshold ? members : identities.size();
    counts += (counts.empty() ? "" : ", ") + std::to_string(count) + " of the " +
              std::to_string(needed) + " that are needed";
    keys.insert(record.root_id());
    if ((members >= record.members.threshold || has_moved_on) && roster.is_majority(identities))
      agreed.push_back(std::move(record));
  }
  if (agreed.size() == 1) return std::move(agreed.front());
  if (keys.size() > 1 || agreed.size() > 1) {
    return fail(Code::equivocation, "the nodes describe different roots called " +
                                        std::string(name) + " (" + counts +
                                        "): ask their operators which one is theirs");
  }
  return fail(Code::too_few_nodes, "too few nodes vouch for the root " + std::string(name) + ": " +
                                       counts + "; `quorate status` shows which nodes answer");
}

Imported agreed_import(const ceremony::EpochRecord& record,
                       const std::vector<Described>& descriptions) {
  std::set<ed25519::Point> members;
  for (const Described& described : descriptions) {
    if (record.members.find(described.identity) != nullptr &&
        std::ranges::count(described.imported, record.root_id()) > 0) {
      members.insert(described.identity);
    }
  }
  if (members.empty()) return Imported::no;
  return members.size() >= record.members.threshold ? Imported::yes : Imported::disputed;
}

}  // namespace quorate::home
