#include "node/replication/proof.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "proto/encoding/layout.h"
#include "proto/encoding/sha256.h"

namespace quorate::replication {

Result<std::string> missing_of(const Proof& proof, sql::Database& database, ledger::Ledger& ledger,
                               const Change& newest) {
  QUORATE_TRY(const ledger::Tree tree, ledger.tree());
  if (tree.size < proof.tree.size) {
    return "the ledger has " + std::to_string(tree.size) + " of " +
           std::to_string(proof.tree.size) + " records";
  }
  if (proof.tree.size > 0 && tree != proof.tree) {
    QUORATE_TRY(const std::optional<ledger::Hash> root, ledger.root_at(proof.tree.size));
    if (root != proof.tree.root) {
      return "the first " + std::to_string(proof.tree.size) +
             " records of the ledger are not the same";
    }
  }
  if (proof.change.number > 0 && newest != proof.change) {
    // Its bytes are random, so only a database with the same history up to it has them.
    QUORATE_TRY(const bool is_there, has_change(database, proof.change));
    if (!is_there) {
      return "change " + std::to_string(proof.change.number) +
             " to the node's roots, lists or other data is gone";
    }
  }
  return std::string();
}

namespace {

constexpr std::string_view proof_prefix = "replica-";
constexpr std::string_view proof_suffix = ".proof";
constexpr std::string_view slot_magic = "quorate-proof\n";
constexpr std::uint8_t slot_version = 1;
// Twice as many as may be active, since those that were struck off stay until this replica next
// serves. With the longest names they fill two thirds of a slot.
constexpr std::size_t max_others = 2 * wire::max_replicas;

struct Slot {
  std::uint64_t sequence;
  ByteView body;
};

Bytes encode_slot(std::uint64_t sequence, ByteView body) {
  encoding::Writer out;
  out.raw(bytes_of(slot_magic)).u64(sequence).blob(body);
  const auto checksum = encoding::sha256({out.bytes()});
  out.raw(checksum);
  return std::move(out).bytes();
}

Result<Slot> decode_slot(ByteView bytes) {
  encoding::Reader in(bytes);
  QUORATE_TRY(const ByteView magic, in.raw(slot_magic.size(), "magic"));
  QUORATE_TRY(const std::uint64_t sequence, in.u64("sequence"));
  QUORATE_TRY(const ByteView body, in.blob(ProofFile::slot_bytes, "body"));
  const ByteView covered = bytes.first(bytes.size() - in.left());
  QUORATE_TRY(const auto checksum, in.array<32>("checksum"));
  if (text_of(magic) != slot_magic || checksum != encoding::sha256({covered})) {
    return fail(Code::malformed,
                "a slot of the replica's proof file is unused or damaged: the checksum is wrong");
  }
  return Slot{sequence, body};
}

struct Body {
  std::string origin;
  std::string name;
  Proof proof;
};

Bytes encode_body(const std::string& origin, const std::string& name, const Proof& proof) {
  encoding::Writer out;
  out.u8(slot_version).blob(bytes_of(origin)).str(name).raw(proof.id).u64(proof.start);
  out.u64(proof.round.number).raw(proof.round.id).u64(proof.tree.size).raw(proof.tree.root);
  out.u64(proof.change.number).raw(proof.change.id).count(proof.others.size());
  for (const auto& [id, other] : proof.others) out.raw(id).str(other);
  out.count(proof.former_ids.size());
  for (const Id& id : proof.former_ids) out.raw(id);
  return std::move(out).bytes();
}

Result<Body> decode_body(ByteView bytes) {
  encoding::Reader in(bytes);
  QUORATE_TRY(const std::uint8_t version, in.u8("version"));
  if (version != slot_version)
    return fail(Code::malformed, "the proof file's format version is unknown");
  Body body;
  Proof& proof = body.proof;
  QUORATE_TRY(const ByteView origin, in.blob(ProofFile::slot_bytes, "origin"));
  body.origin = text_of(origin);
  QUORATE_TRY(body.name, in.name("name"));
  QUORATE_TRY(proof.id, in.array<16>("id"));
  QUORATE_TRY(proof.start, in.u64("start"));
  QUORATE_TRY(proof.round.number, in.u64("round"));
  QUORATE_TRY(proof.round.id, in.array<16>("round id"));
  QUORATE_TRY(proof.tree.size, in.u64("size"));
  QUORATE_TRY(proof.tree.root, in.array<32>("root"));
  QUORATE_TRY(proof.change.number, in.u64("change"));
  QUORATE_TRY(proof.change.id, in.array<16>("change id"));
  QUORATE_TRY(const std::size_t others, in.count(max_others, "others"));
  for (std::size_t i = 0; i < others; ++i) {
    QUORATE_TRY(const Id id, in.array<16>("other's id"));
    QUORATE_TRY(proof.others[id], in.name("other's name"));
  }
  QUORATE_TRY(const std::size_t former, in.count(Proof::max_former_ids, "former ids"));
  for (std::size_t i = 0; i < former; ++i) {
    QUORATE_TRY(const Id id, in.array<16>("former id"));
    proof.former_ids.push_back(id);
  }
  QUORATE_CHECK(in.finish("proof"));
  return body;
}

bool is_listed(sql::Files& files, const std::filesystem::path& file) {
  const std::vector<std::string> names =
      files.names_in(file.has_parent_path() ? file.parent_path() : ".");
  return std::ranges::find(names, file.filename().string()) != names.end();
}

}  // namespace

std::filesystem::path proof_file_of(const Own& own) {
  return own.folder / std::string(proof_prefix).append(own.name).append(proof_suffix);
}

std::optional<std::string> proof_file_in(sql::Files& files, const std::filesystem::path& folder) {
  for (const std::string& name : files.names_in(folder)) {
    if (name.starts_with(proof_prefix) && name.ends_with(proof_suffix)) return name;
  }
  return std::nullopt;
}

ProofFile::ProofFile(sql::Files& files, const Own& own, std::string origin)
    : files_(&files), path_(proof_file_of(own)), origin_(std::move(origin)), name_(own.name) {}

Result<ProofFile> ProofFile::open(sql::Files& files, const Own& own, const std::string& origin,
                                  Entropy& entropy) {
  if (!encoding::is_name(own.name)) {
    return fail(Code::configuration, "\"" + printable(own.name) +
                                         "\" can't be a replica's name: use up to 63 lower-case "
                                         "letters, digits and hyphens");
  }
  ProofFile file(files, own, origin);
  QUORATE_CHECK(is_listed(files, file.path_) ? file.load() : file.create(entropy));
  return file;
}

Result<std::optional<Proof>> ProofFile::read(sql::Files& files, const Own& own,
                                             const std::string& origin) {
  ProofFile file(files, own, origin);
  if (!is_listed(files, file.path_)) return std::optional<Proof>();
  QUORATE_CHECK(file.load());
  return std::optional(std::move(file.proof_));
}

Status ProofFile::load() {
  QUORATE_TRY(const auto file, files_->open(path_, sql::Files::Access::read));
  Bytes bytes(std::min<std::uint64_t>(file->size(), 2 * slot_bytes));
  QUORATE_CHECK(file->read_at(0, bytes));
  bytes.resize(2 * slot_bytes);
  std::optional<Slot> newest;
  for (const std::size_t offset : {std::size_t{0}, slot_bytes}) {
    const Result<Slot> slot = decode_slot(ByteView(bytes).subspan(offset, slot_bytes));
    if (slot && (!newest || slot->sequence > newest->sequence)) newest = *slot;
  }
  if (!newest) {
    return fail(Code::configuration,
                path_.string() +
                    " is damaged, so this replica can't prove that the database has lost "
                    "nothing. If you are sure that it has not, remove the file and run "
                    "`quorate-node database accept DIR " +
                    name_ + "`: the replica then joins as a new one");
  }
  Result<Body> body = decode_body(newest->body);
  if (!body) {
    return fail(Code::configuration, path_.string() + " can't be read by this release (" +
                                         body.error().message + "): run the release that wrote it");
  }
  if (body->origin != origin_ || body->name != name_) {
    return fail(Code::configuration,
                path_.string() + " belongs to replica " + body->name + " of " +
                    printable(body->origin) +
                    ": move it back there. Each replica makes a proof file of its own");
  }
  proof_ = std::move(body->proof);
  sequence_ = newest->sequence;
  return Done{};
}

Status ProofFile::create(Entropy& entropy) {
  // A folder that can't be read looks empty, and a file that is there must not be replaced.
  QUORATE_CHECK(files_->create_private(draft()));
  if (!is_listed(*files_, draft()) || is_listed(*files_, path_)) {
    files_->remove(draft());
    return fail(Code::io, "can't tell whether " + path_.string() +
                              " is there: make its directory readable for the node's user");
  }
  Proof first;
  first.id = draw_id(entropy);
  return save(first);
}

Status ProofFile::save(const Proof& proof) {
  if (file_ && proof == proof_) return Done{};
  if (proof.others.size() > max_others) {
    return fail(Code::io, path_.string() + " has no room for " +
                              std::to_string(proof.others.size()) +
                              " other replicas: the limit is " + std::to_string(max_others) +
                              "; this is a bug, unless the table `replica` was changed by hand");
  }
  const Bytes slot = encode_slot(++sequence_, encode_body(origin_, name_, proof));
  if (slot.size() > slot_bytes)
    return fail(Code::io, path_.string() + " has no room for a proof of this size: the limit is " +
                              std::to_string(slot_bytes) +
                              " bytes; this is a bug, please report it");
  if (!file_ || !write_in_place(slot)) QUORATE_CHECK(rewrite_file(slot));
  proof_ = proof;
  return Done{};
}

Status ProofFile::write_in_place(ByteView slot) {
  QUORATE_CHECK(file_->write_at(next_slot_ * slot_bytes, slot));
  QUORATE_CHECK(file_->sync());
  next_slot_ = 1 - next_slot_;
  return file_->write_at(next_slot_ * slot_bytes, slot);
}

Status ProofFile::rewrite_file(ByteView slot) {
  file_.reset();
  // All of its blocks are written now, so that later saves need no room on the disk.
  Bytes bytes(2 * slot_bytes);
  std::ranges::copy(slot, bytes.begin());
  std::ranges::copy(slot, bytes.begin() + slot_bytes);
  files_->remove(draft());
  QUORATE_CHECK(files_->create_private(draft()));
  {
    QUORATE_TRY(const auto written, files_->open(draft(), sql::Files::Access::write));
    QUORATE_CHECK(written->write_at(0, bytes));
    QUORATE_CHECK(written->sync());
  }
  QUORATE_CHECK(files_->name_durably(draft(), path_));
  QUORATE_TRY(file_, files_->open(path_, sql::Files::Access::write));
  return Done{};
}

std::filesystem::path ProofFile::draft() const { return path_.string() + ".new"; }

}  // namespace quorate::replication
