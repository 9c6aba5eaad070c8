#include "client/audit/ledger_copy.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <system_error>

#include "crypto/base/hex.h"
#include "platform/text/read_json.h"
#include "platform/text/strings.h"
#include "proto/encoding/sha256.h"
#include "proto/ledger/receipt.h"
#include "proto/ledger/record.h"

namespace quorate::audit {
namespace {

using nlohmann::json;

constexpr std::string_view first_line = "quorate audit 1";
constexpr std::string_view first_line_of_progress = "quorate audit progress 1";
constexpr std::size_t mark_limit = std::size_t{32} * 1024;
constexpr std::size_t stored_leaf_limit = sizeof(ledger::Salt) + ledger::record_limit;
constexpr std::size_t contradiction_limit = std::size_t{256} * 1024;

bool is_there(const Path& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

// `leaves 4711` and the like, line by line.
class Lines {
 public:
  explicit Lines(std::string_view text) : rest_(text) {}

  Result<std::string_view> value(std::string_view name) {
    const std::size_t end = rest_.find('\n');
    const std::string_view line = rest_.substr(0, end);
    if (end == rest_.npos || !line.starts_with(name)) {
      return fail(Code::malformed, "expected a line that begins with `" + std::string(name) + "`");
    }
    rest_.remove_prefix(end + 1);
    return line.substr(name.size());
  }
  Result<std::uint64_t> number(std::string_view name) {
    QUORATE_TRY(const std::string_view digits, value(name));
    const auto number = whole_number(digits);
    if (!number) {
      return fail(Code::malformed, "expected a number after `" + std::string(name) + "`");
    }
    return *number;
  }
  std::string_view rest() const { return rest_; }

 private:
  std::string_view rest_;
};

Result<std::vector<Hash>> parse_hashes(std::string_view text) {
  std::vector<Hash> hashes;
  while (!text.empty()) {
    QUORATE_TRY(const Hash hash, from_hex_exactly<32>(take_until(text, ' ')));
    hashes.push_back(hash);
  }
  return hashes;
}

// nlohmann's own value() throws where the type is another.
std::string text_of(const json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

json list_of(const json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_array() ? *found : json::array();
}

}  // namespace

std::string format(const Mark& mark) {
  std::string out(first_line);
  out += "\nleaves " + std::to_string(mark.leaves_bytes) + "\ntexts " +
         std::to_string(mark.texts_bytes) + "\npulled " + std::to_string(mark.pulled_at_s) +
         "\nsize " + std::to_string(mark.position.frontier.size()) + "\nsubtrees ";
  bool is_first = true;
  for (const Hash& hash : mark.position.frontier.subtrees()) {
    out += (is_first ? "" : " ") + to_hex(hash);
    is_first = false;
  }
  return out + "\n\n" + mark.position.note;
}

Result<Mark> parse_mark(std::string_view text) {
  Lines lines(text);
  QUORATE_TRY(const std::string_view nothing, lines.value(first_line));
  Mark mark;
  QUORATE_TRY(mark.leaves_bytes, lines.number("leaves "));
  QUORATE_TRY(mark.texts_bytes, lines.number("texts "));
  QUORATE_TRY(mark.pulled_at_s, lines.number("pulled "));
  QUORATE_TRY(const std::uint64_t size, lines.number("size "));
  QUORATE_TRY(const std::string_view hashes, lines.value("subtrees "));
  QUORATE_TRY(std::vector<Hash> subtrees, parse_hashes(hashes));
  QUORATE_TRY(mark.position.frontier, Frontier::make(size, std::move(subtrees)));
  QUORATE_TRY(const std::string_view empty, lines.value(""));
  if (!nothing.empty() || !empty.empty() || lines.rest().empty()) {
    return fail(Code::malformed, "expected the checkpoint's note after an empty line");
  }
  mark.position.note = std::string(lines.rest());
  return mark;
}

Result<std::optional<Bytes>> Leaves::next() {
  if (left_ == 0) {
    if (file_.left() == 0) return std::nullopt;
    return fail(Code::malformed, "there are more leaves than the checkpoint has");
  }
  --left_;
  QUORATE_TRY(const ByteView leaf, file_.read_blob(stored_leaf_limit));
  return std::optional<Bytes>(std::in_place, leaf.begin(), leaf.end());
}

Path LedgerCopy::file(std::string_view suffix) const {
  return folder_ / (node_ + "." + std::string(suffix));
}

Result<LedgerCopy> LedgerCopy::open(const Path& folder, const std::string& node) {
  LedgerCopy ledger_copy(folder, node, Mark{});
  const Path path = ledger_copy.file("checkpoint");
  if (!is_there(path)) return ledger_copy;
  QUORATE_TRY(const std::string text, home::read_file(path, mark_limit));
  Result<Mark> mark = parse_mark(text);
  if (!mark) {
    return fail(Code::configuration, path.string() + " is damaged: " + mark.error().message);
  }
  ledger_copy.mark_ = *std::move(mark);
  return ledger_copy;
}

Result<Leaves> LedgerCopy::leaves(std::uint64_t first, std::uint64_t offset) const {
  QUORATE_TRY(home::FileReader file, home::FileReader::open(leaves_file(), mark_.leaves_bytes));
  QUORATE_CHECK(file.begin_at(offset));
  return Leaves(std::move(file), mark_.position.frontier.size() - first);
}

std::uint64_t LedgerCopy::texts_size() const {
  std::error_code failed;
  const std::uintmax_t found = std::filesystem::file_size(texts_file(), failed);
  return failed ? 0 : std::min<std::uint64_t>(found, mark_.texts_bytes);
}

Status LedgerCopy::read_texts(const std::function<void(const StoredText&)>& on_text,
                              std::uint64_t offset) const {
  const std::uint64_t size = texts_size();
  if (size <= offset) return Done{};
  QUORATE_TRY(home::FileReader file, home::FileReader::open(texts_file(), size));
  QUORATE_CHECK(file.begin_at(offset));
  while (file.left() > 0) {
    StoredText text{{}, {}, size - file.left()};
    QUORATE_TRY(const ByteView salt, file.read(text.salt.size()));
    std::ranges::copy(salt, text.salt.begin());
    QUORATE_TRY(text.text, file.read_blob(StoredText::text_limit));
    on_text(text);
  }
  return Done{};
}

// move_to() may have been cut off before its last step, and the moved copy must not be cut.
void LedgerCopy::unlink_moved_leaves() const {
  std::error_code ignored;
  if (!is_pulled() && std::filesystem::hard_link_count(file("leaves"), ignored) > 1)
    std::filesystem::remove(file("leaves"), ignored);
}

Status LedgerCopy::open_at(const FileSizes& ends) {
  leaves_.reset();
  QUORATE_TRY(home::AppendFile leaves,
              home::AppendFile::open(file("leaves"), ends.leaves, home::IfShorter::refuse));
  // Somebody may have erased what stood behind the salted hashes.
  QUORATE_TRY(texts_, home::AppendFile::open(file("texts"), ends.texts, home::IfShorter::accept));
  if (texts_->size() < mark_.texts_bytes) {
    // Or a pull that breaks off would leave the checkpoint's size in the middle of a new text.
    Mark mark = mark_;
    mark.texts_bytes = texts_->size();
    QUORATE_CHECK(
        home::write_file(file("checkpoint"), format(mark), 0600, home::Existing::replace));
    mark_ = mark;
  }
  leaves_ = std::move(leaves);
  appended_ = noted_ = {leaves_->size(), texts_->size()};
  return Done{};
}

Status LedgerCopy::open_for_appending() {
  if (leaves_) return Done{};
  return drop_progress();
}

Status LedgerCopy::drop_progress() {
  std::error_code ignored;  // one that stays does not fit the files
  std::filesystem::remove(file("progress"), ignored);
  unlink_moved_leaves();
  return open_at({mark_.leaves_bytes, mark_.texts_bytes});
}

// An older client may have pulled since, or begun to, in other pages. Then the checkpoint is
// another, or other texts stand at that place.
Result<std::string> LedgerCopy::progress_text(const FileSizes& ends) const {
  const std::uint64_t tail = std::min<std::uint64_t>(ends.texts, 4096);
  QUORATE_TRY(const home::FileReader texts, home::FileReader::open(texts_file(), 0));
  QUORATE_TRY(const Bytes last, texts.read_at(ends.texts - tail, tail));
  return std::string(first_line_of_progress) + "\nleaves " + std::to_string(ends.leaves) +
         "\ntexts " + std::to_string(ends.texts) + "\nbehind " +
         to_hex(encoding::sha256({bytes_of(format(mark_))})) + "\nends " +
         to_hex(encoding::sha256({last})) + "\n";
}

// The tree is computed from the file, so that the node's root proves the very bytes on this disk.
Result<Frontier> LedgerCopy::read_progress() {
  QUORATE_TRY(const std::string text, home::read_file(file("progress"), mark_limit));
  Lines lines(text);
  QUORATE_CHECK(lines.value(first_line_of_progress));
  FileSizes ends{};
  QUORATE_TRY(ends.leaves, lines.number("leaves "));
  QUORATE_TRY(ends.texts, lines.number("texts "));
  QUORATE_TRY(const std::string fitting, progress_text(ends));
  if (text != fitting || ends.leaves < mark_.leaves_bytes || ends.texts < mark_.texts_bytes)
    return fail(Code::malformed, "the files have changed");
  QUORATE_TRY(home::FileReader leaves, home::FileReader::open(file("leaves"), ends.leaves));
  QUORATE_CHECK(leaves.begin_at(mark_.leaves_bytes));
  Frontier frontier = mark_.position.frontier;
  while (leaves.left() > 0) {
    QUORATE_TRY(const ByteView leaf, leaves.read_blob(stored_leaf_limit));
    frontier.add(ledger::leaf_hash(leaf));
  }
  QUORATE_CHECK(open_at(ends));
  return frontier;
}

std::optional<Frontier> LedgerCopy::resume() {
  if (!is_there(file("progress"))) return std::nullopt;
  unlink_moved_leaves();
  Result<Frontier> frontier = read_progress();
  if (!frontier) return std::nullopt;
  return *std::move(frontier);
}

Status LedgerCopy::append(const NewLeaves& grown) {
  QUORATE_CHECK(grown.begins_again ? drop_progress() : open_for_appending());
  QUORATE_CHECK(leaves_->append(grown.leaves.bytes()));
  QUORATE_CHECK(texts_->append(grown.texts.bytes()));
  constexpr std::uint64_t slice = std::uint64_t{8} << 20;
  if ((leaves_->size() + texts_->size()) / slice > (appended_.leaves + appended_.texts) / slice) {
    leaves_->begin_writing();
    texts_->begin_writing();
  }
  appended_ = {leaves_->size(), texts_->size()};
  return Done{};
}

LedgerCopy LedgerCopy::snapshot(Frontier frontier) const {
  return {folder_, node_, {appended_.leaves, appended_.texts, 0, {std::move(frontier), {}}}};
}

Status LedgerCopy::sync() {
  if (failed_sync_) return Unexpected<Error>(*failed_sync_);
  Status synced = leaves_->sync();
  if (synced) synced = texts_->sync();
  if (!synced) failed_sync_ = synced.error();
  return synced;
}

Status LedgerCopy::note_progress() {
  if (!leaves_ || appended_ == noted_) return Done{};
  QUORATE_CHECK(sync());
  QUORATE_TRY(const std::string text, progress_text(appended_));
  QUORATE_CHECK(home::write_file(file("progress"), text, 0600, home::Existing::replace));
  noted_ = appended_;
  return Done{};
}

Status LedgerCopy::keep(const PullPosition& stored, std::uint64_t now_s) {
  QUORATE_CHECK(open_for_appending());
  QUORATE_CHECK(sync());
  const Mark mark{leaves_->size(), texts_->size(), now_s, stored};
  QUORATE_CHECK(home::write_file(file("checkpoint"), format(mark), 0600, home::Existing::replace));
  mark_ = mark;
  noted_ = appended_;
  std::error_code ignored;  // one that stays does not fit the new checkpoint
  std::filesystem::remove(file("progress"), ignored);
  return Done{};
}

Status LedgerCopy::move_to(const Path& target) const {
  namespace fs = std::filesystem;
  QUORATE_CHECK(home::make_folder(target));
  const Path leaves = file("leaves");
  const Path checkpoint = file("checkpoint");
  std::error_code failed;
  fs::remove_all(index_folder(), failed);  // it is made anew over there
  std::vector<Path> moved;
  for (fs::directory_iterator entry(folder_, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    const std::string name = entry->path().filename().string();
    const bool is_its = name.starts_with(node_ + ".") || name.ends_with(".cosigned." + node_);
    if (is_its && entry->path() != leaves && entry->path() != checkpoint)
      moved.push_back(entry->path());
  }
  // The leaves say whose copy it is, so they are in both places until the checkpoint has moved.
  moved.push_back(checkpoint);
  const Path moved_leaves = target / leaves.filename();
  if (!failed) fs::remove(moved_leaves, failed);
  if (!failed) {
    fs::create_hard_link(leaves, moved_leaves, failed);
    if (failed) fs::copy_file(leaves, moved_leaves, failed);
  }
  for (const Path& path : moved) {
    if (!failed) fs::rename(path, target / path.filename(), failed);
  }
  if (!failed) fs::remove(leaves, failed);
  if (!failed) return Done{};
  return fail(Code::io, "can't move " + file("*").string() + " to " + target.string() + ": " +
                            failed.message());
}

Status LedgerCopy::keep_cosigned(const std::string& other, const std::string& note) const {
  return home::write_file(file("cosigned." + other), note, 0600, home::Existing::replace);
}

Result<std::optional<std::string>> LedgerCopy::cosigned(const std::string& other) const {
  const Path path = file("cosigned." + other);
  if (!is_there(path)) return std::nullopt;
  QUORATE_TRY(std::string note, home::read_file(path, ledger::note_limit));
  return std::optional<std::string>(std::move(note));
}

Status LedgerCopy::keep_contradiction(const Finding& finding) const {
  json proofs = json::array();
  for (const Proof& proof : finding.proofs) {
    proofs.push_back({{"name", proof.name}, {"text", proof.text}});
  }
  const json object = {
      {"node", node_}, {"kind", name(finding.kind)}, {"what", finding.what}, {"proofs", proofs}};
  QUORATE_TRY(const std::vector<Finding> known, contradictions());
  for (const Finding& other : known) {
    if (other.kind == finding.kind && other.proofs == finding.proofs) return Done{};
  }
  if (known.size() >= contradictions_limit) return Done{};  // those that are there say enough
  const std::string number = std::to_string(known.size() + 1);
  return home::write_file(file("contradiction." + number),
                          object.dump(2, ' ', true, json::error_handler_t::replace) + "\n", 0600,
                          home::Existing::refuse);
}

Result<std::vector<Finding>> LedgerCopy::contradictions() const {
  std::vector<Finding> found;
  for (std::size_t number = 1;; ++number) {
    const Path path = file("contradiction." + std::to_string(number));
    if (!is_there(path)) return found;
    QUORATE_TRY(const std::string text, home::read_file(path, contradiction_limit));
    const json object = json_or_null(text);
    Finding finding{Kind::rewritten, {node_}, path.string() + " can't be read", {}, {}};
    if (object.is_object()) {
      finding.what = text_of(object, "what");
      finding.kind = kind_of_name(text_of(object, "kind")).value_or(Kind::rewritten);
      for (const json& proof : list_of(object, "proofs")) {
        if (!proof.is_object()) continue;
        finding.proofs.push_back({text_of(proof, "name"), text_of(proof, "text")});
      }
    }
    found.push_back(std::move(finding));
  }
}

void Receipts::want(const Finding& finding) {
  for (const RecordPosition& position : finding.records) {
    const bool is_here = position.node == ledger_copy_->node() &&
                         position.index < ledger_copy_->mark().position.frontier.size();
    if (is_here && proofs_.size() < receipts_limit) proofs_.try_emplace(position.index);
  }
}

// The tree over the roots of its blocks is the ledger's tree, if a block has a power of two leaves.
// So a path is the one within its block, and then that of the block.
Status Receipts::read() {
  constexpr std::uint64_t block_size = 1024;
  if (proofs_.empty()) return Done{};
  struct Wanted {
    Bytes leaf;
    std::vector<Hash> path = {};
  };
  std::map<std::uint64_t, Wanted> wanted;
  std::vector<Hash> roots;
  std::vector<Hash> block;
  const PullPosition& stored = ledger_copy_->mark().position;
  QUORATE_TRY(Leaves leaves, ledger_copy_->leaves());
  for (std::uint64_t index = 0;; ++index) {
    QUORATE_TRY(std::optional<Bytes> leaf, leaves.next());
    if (!leaf) break;
    block.push_back(ledger::leaf_hash(*leaf));
    if (proofs_.contains(index)) wanted.emplace(index, Wanted{*std::move(leaf)});
    if (block.size() < block_size && index + 1 < stored.frontier.size()) continue;
    for (auto it = wanted.lower_bound(roots.size() * block_size); it != wanted.end(); ++it)
      it->second.path = ledger::inclusion_path(block, it->first % block_size);
    roots.push_back(ledger::tree_root(block));
    block.clear();
  }
  for (auto& [index, entry] : wanted) {
    const Result<ledger::Leaf> leaf = ledger::decode_leaf(entry.leaf);
    if (!leaf) continue;
    for (const Hash& hash : ledger::inclusion_path(roots, index / block_size))
      entry.path.push_back(hash);
    const ledger::Receipt receipt{leaf->salt, index, stored.frontier.size(), std::move(entry.path),
                                  stored.note};
    const std::string which = ledger_copy_->node() + " " + std::to_string(index);
    proofs_[index].push_back({"record " + which, to_hex(leaf->record_bytes)});
    proofs_[index].push_back({"receipt " + which, to_hex(ledger::encode(receipt))});
  }
  return Done{};
}

void Receipts::add_to(Finding& finding) const {
  for (const RecordPosition& position : finding.records) {
    const auto found = proofs_.find(position.index);
    if (position.node != ledger_copy_->node() || found == proofs_.end()) continue;
    finding.proofs.insert(finding.proofs.end(), found->second.begin(), found->second.end());
  }
}

}  // namespace quorate::audit
