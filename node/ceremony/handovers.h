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
  layout::Hash transcript;
  std::optional<layout::Hash> part{};
};
struct Given {
  std::optional<Signed> note;
  Bytes part{};
};

// Delivers notes or a part. Sending notes discards what this client has delivered so far.
struct Take {
  ByteArray<32> root;
  layout::Hash transcript;
  std::vector<Signed> notes{};
  Bytes part{};
};
struct Lacking {
  std::vector<layout::Hash> parts;
  bool is_done = false;
};

// Returns the pack of signed changes in `part`, or nothing if the part holds something else.
std::optional<Bytes> changes_in(ByteView part);

class HandOvers {
 public:
  // A callback that verifies a root's own certificate or chain, and stores it in the open
  // transaction.
  using TakeCertificate = std::function<Status(const handover::Published&)>;
  // The signed changes that this node has stored, and a callback that imports a pack of further
  // ones.
  struct Changes {
    const changes::ChangeSet* held;  // Null if the node follows no root.
    std::function<Result<bool>(ByteView pack)> take;
  };

  // All arguments must outlive this object.
  HandOvers(const ed25519::SigningKey& identity, store::Store& store, trust::HeldTrust& held_trust,
            Ceremonies& ceremonies)
      : identity_(identity), store_(store), held_trust_(held_trust), ceremonies_(ceremonies) {}

  // Returns this node's signed note, or one part. Fails with `epoch_behind` if the client must
  // first deliver the reshare's signed transcript, with `handover_pending` if this node is not
  // qualified to give a note, and with `part_gone` if it no longer has the part.
  Answered<Given> give(const Give& ask, std::uint64_t now_s, const changes::ChangeSet* change_set);
  // Returns true if `give()` would have to read all state to hand over, rather than one cached
  // part.
  bool is_costly(const Give& ask) const { return !ask.part || !offered_.contains(*ask.part); }

  // Adds to this client's collection, and returns the hashes of missing parts. Finishes the
  // hand-over when none is missing. After `note_invalid`, the client should retry without the giver
  // of the note that is attached as evidence, if any. After `part_gone`, it must send the notes
  // again.
  Answered<Lacking> take(const ed25519::Point& client, const Take& ask, std::uint64_t now_s,
                         const TakeCertificate& take_certificate, const Changes& shared);

  // Frees cached parts after ten minutes, and collections that have been idle for that long.
  void tidy(std::uint64_t now_s);
  // Drops all cached state after another replica has changed the roots, or a locked transaction has
  // failed. Clients must start again, because the parts that they had to deliver depended on the
  // contents of the database.
  void read_again();

 private:
  using Row = store::HandOverRow;
  struct TakenNote {
    handover::Note note;
    Signed as_signed;
  };
  // One client's delivery in progress.
  struct Collection {
    layout::Hash transcript;
    std::size_t threshold;
    std::uint64_t touched_s;
    std::vector<TakenNote> notes{};
    std::set<layout::Hash> lacking{};
    std::map<layout::Hash, handover::Part> parts{};
    std::size_t bytes = 0;
  };

  // The giver's side.
  Result<std::optional<Row>> find_row(const ByteArray<32>& root_id, const layout::Hash& transcript);
  const HeldRoot* find_root(const ByteArray<32>& root_id) const;
  // Fails if this node may not give a note. Otherwise returns the note's `is_done`, which says
  // whether the node has itself finished the hand-over of that reshare.
  Result<bool> check_may_give(const Give& ask);
  Result<std::vector<Bytes>> own_parts(const ByteArray<32>& root_id,
                                       const changes::ChangeSet* change_set);
  Result<handover::Note> own_note(const Give& ask, std::uint64_t now_s,
                                  const changes::ChangeSet* change_set);

  // The waiting member's side.
  Result<handover::Known> known_here(const ByteArray<32>& root_id);
  Answered<Collection> choose_notes(const Row& row, const std::vector<Signed>& notes,
                                    std::uint64_t now_s, const changes::ChangeSet* change_set);
  static Status use_own_part(Collection& collection, const Bytes& bytes);
  Answered<Done> add_part(Collection& collection, const Bytes& bytes, const Changes& shared);
  Answered<Done> finish(const Row& row, const Collection& collection,
                        const TakeCertificate& take_certificate);
  Status write_trusted(const Collection& collection);
  Status write_part(const Row& row, const handover::Part& part,
                    const trust::HeldTrust::HandedBatches& batches,
                    const TakeCertificate& take_certificate);

  const ed25519::SigningKey& identity_;
  store::Store& store_;
  trust::HeldTrust& held_trust_;
  Ceremonies& ceremonies_;

  std::map<layout::Hash, Bytes> offered_;  // The parts of the most recent note, by hash.
  std::uint64_t offered_s_ = 0;
  std::map<ed25519::Point, Collection> collections_;  // By the client's identity key.
};

}  // namespace quorate::node
