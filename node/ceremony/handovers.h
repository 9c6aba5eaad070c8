// A node's side of the hand-over that follows a reshare (docs/protocol/handover.md).
//
// A reshare moves only the key. Before the new members sign, they must also learn what is revoked,
// released or retired. Each giver signs a "note", which lists that state's "parts" by hash, so the
// client that relays them need not be trusted. A waiting member needs notes from a threshold of the
// former members, or of the new members that have finished the hand-over.
//
//   giver            give(no part) -> its note       give(hash) -> that part
//   waiting member   take(notes) -> missing parts    take(part) -> missing parts, or done
//
// Parts are collected in memory until all have arrived, and are then written in one transaction.
// Only signed changes are applied on arrival, since any client may publish those at any time.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "node/ceremony/ceremonies.h"
#include "proto/ceremony/handover.h"
#include "proto/changes/change_set.h"

namespace quorate::node {

// Asks for this node's note or, if `part` is set, for the part with that hash.
struct Give {
  ByteArray<32> root;
  // Identifies the reshare. All zeros asks for a trial note, with which a leader checks beforehand
  // that a hand-over would succeed.
  encoding::Hash transcript;
  std::optional<encoding::Hash> part{};
};
struct Given {
  std::optional<Signed> note;
  Bytes part{};
};

// Delivers notes or a part. Sending notes discards what this client has delivered so far.
struct Take {
  ByteArray<32> root;
  encoding::Hash transcript;
  std::vector<Signed> notes{};
  Bytes part{};
};
struct MissingParts {
  std::vector<encoding::Hash> parts;
  bool is_done = false;
};

// Returns the pack of signed changes in `part`, or nothing if the part holds something else.
std::optional<Bytes> changes_in(ByteView part);

class HandOvers {
 public:
  // A callback that verifies a root's own certificate or chain, and stores it in the open
  // transaction.
  using TranscriptCallback = std::function<Status(const ceremony::Published&)>;
  // The signed changes that this node has stored, and a callback that imports a pack of further
  // ones.
  struct Changes {
    const changes::ChangeSet* stored_changes;  // Null if the node follows no root.
    std::function<Result<bool>(ByteView pack)> take;
  };

  // All arguments must outlive this object.
  HandOvers(const ed25519::SigningKey& identity, store::Store& store,
            revocation::TrustStore& trust_store, Ceremonies& ceremonies)
      : identity_(identity), store_(store), trust_store_(trust_store), ceremonies_(ceremonies) {}

  // Returns this node's signed note, or one part. Fails with `epoch_behind` if the client must
  // first deliver the reshare's signed transcript, with `handover_pending` if this node is not
  // qualified to give a note, and with `part_gone` if it no longer has the part.
  Answered<Given> give(const Give& call, std::uint64_t now_s, const changes::ChangeSet* change_set);
  // Returns true if `give()` would have to read all state to hand over, rather than one cached
  // part.
  bool is_costly(const Give& call) const { return !call.part || !offered_.contains(*call.part); }

  // Adds to this client's collection, and returns the hashes of missing parts. Finishes the
  // hand-over when none is missing. After `note_invalid`, the client should retry without the giver
  // of the note that is attached as evidence, if any. After `part_gone`, it must send the notes
  // again.
  Answered<MissingParts> take(const ed25519::Point& client, const Take& call, std::uint64_t now_s,
                              const TranscriptCallback& take_certificate, const Changes& shared);

  // Frees cached parts after ten minutes, and collections that have been idle for that long.
  void tidy(std::uint64_t now_s);
  // Drops all cached state after another replica has changed the roots, or a locked transaction has
  // failed. Clients must start again, because the parts that they had to deliver depended on the
  // contents of the database.
  void read_again();

 private:
  using Row = store::HandOverRow;
  struct TakenNote {
    ceremony::HandoverNote note;
    Signed as_signed;
  };
  // One client's delivery in progress.
  struct Collection {
    encoding::Hash transcript;
    std::size_t threshold;
    std::uint64_t touched_s;
    std::vector<TakenNote> notes{};
    std::set<encoding::Hash> lacking{};
    std::map<encoding::Hash, ceremony::HandoverPart> parts{};
    std::size_t bytes = 0;
  };

  // The giver's side.
  Result<std::optional<Row>> find_row(const ByteArray<32>& root_id,
                                      const encoding::Hash& transcript);
  const StoredRoot* find_root(const ByteArray<32>& root_id) const;
  // Fails if this node may not give a note. Otherwise returns the note's `is_done`, which says
  // whether the node has itself finished the hand-over of that reshare.
  Result<bool> check_may_give(const Give& call);
  Result<std::vector<Bytes>> own_parts(const ByteArray<32>& root_id,
                                       const changes::ChangeSet* change_set);
  Result<ceremony::HandoverNote> own_note(const Give& call, std::uint64_t now_s,
                                          const changes::ChangeSet* change_set);

  // The waiting member's side.
  Result<ceremony::HandoverState> known_here(const ByteArray<32>& root_id);
  Answered<Collection> choose_notes(const Row& row, const std::vector<Signed>& notes,
                                    std::uint64_t now_s, const changes::ChangeSet* change_set);
  static Status use_own_part(Collection& collection, const Bytes& bytes);
  Answered<Done> add_part(Collection& collection, const Bytes& bytes, const Changes& shared);
  Answered<Done> finish(const Row& row, const Collection& collection,
                        const TranscriptCallback& take_certificate);
  Status write_trusted(const Collection& collection);
  Status write_part(const Row& row, const ceremony::HandoverPart& part,
                    const revocation::TrustStore::HandedBatches& batches,
                    const TranscriptCallback& take_certificate);

  const ed25519::SigningKey& identity_;
  store::Store& store_;
  revocation::TrustStore& trust_store_;
  Ceremonies& ceremonies_;

  std::map<encoding::Hash, Bytes> offered_;  // The parts of the most recent note, by hash.
  std::uint64_t offered_s_ = 0;
  std::map<ed25519::Point, Collection> collections_;  // By the client's identity key.
};

}  // namespace quorate::node
