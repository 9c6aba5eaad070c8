// One node's part in the hand-overs of its roots: docs/protocol/handover.md.
//
//   a giver               give(no part) -> its note       give(hash) -> that part
//   a member that waits   take(notes) -> what it lacks    take(part) -> what it lacks, or done
//
// Nothing is written before all parts are there, and then everything in one transaction. Only signed
// changes are taken as they come, since any client may publish those at any time.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "node/ceremony/ceremonies.h"
#include "proto/ceremony/handover.h"
#include "proto/changes/change_set.h"

namespace quorate::node {

struct Give {
  ByteArray<32> root;
  layout::Hash transcript;  // zeros: a trial note
  std::optional<layout::Hash> part{};
};
struct Given {
  std::optional<Signed> note;
  Bytes part{};
};

// Notes begin the hand-over anew for this client.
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

// The pack of changes in a part; none if it is another part.
std::optional<Bytes> changes_in(ByteView part);

class HandOvers {
 public:
  // Verifies a root's own certificate, and stores it in the transaction that is open.
  using TakeCertificate = std::function<Status(const handover::Published&)>;
  // The changes that this node holds, and how it takes a pack of further ones.
  struct Changes {
    const changes::ChangeSet* held;  // null if it follows no root
    std::function<Result<bool>(ByteView pack)> take;
  };

  // Everything outlives the object.
  HandOvers(const ed25519::SigningKey& identity, store::Store& store, trust::HeldTrust& held_trust,
            Ceremonies& ceremonies)
      : identity_(identity), store_(store), held_trust_(held_trust), ceremonies_(ceremonies) {}

  // `epoch_behind`: bring the reshare's certificate. `handover_pending`: this node may give no note.
  Answered<Given> give(const Give& ask, std::uint64_t now_s, const changes::ChangeSet* change_set);
  // Whether give() would read all that the node knows, and not only look a part up.
  bool is_costly(const Give& ask) const { return !ask.part || !offered_.contains(*ask.part); }

  // `note_invalid`, with the note at fault as evidence: try without its giver. `part_gone`: begin anew.
  Answered<Lacking> take(const ed25519::Point& client, const Take& ask, std::uint64_t now_s,
                         const TakeCertificate& take_certificate, const Changes& shared);

  // Frees what clients that went away have left in memory.
  void tidy(std::uint64_t now_s);
  // Another replica has changed the roots, or a turn has failed. Clients begin anew: which parts
  // they had to bring depended on what the database held.
  void read_again();

 private:
  using Row = store::HandOverRow;
  struct TakenNote {
    handover::Note note;
    Signed as_signed;
  };
  struct Collection {
    layout::Hash transcript;
    std::size_t threshold;
    std::uint64_t touched_s;
    std::vector<TakenNote> notes{};
    std::set<layout::Hash> lacking{};
    std::map<layout::Hash, handover::Part> parts{};
    std::size_t bytes = 0;
  };

  // handovers.cpp
  Result<std::optional<Row>> find_row(const ByteArray<32>& root_id, const layout::Hash& transcript);
  const HeldRoot* find_root(const ByteArray<32>& root_id) const;
  // Whether its own hand-over of that reshare is done.
  Result<bool> check_may_give(const Give& ask);
  Result<std::vector<Bytes>> own_parts(const ByteArray<32>& root_id,
                                       const changes::ChangeSet* change_set);
  Result<handover::Note> own_note(const Give& ask, std::uint64_t now_s,
                                  const changes::ChangeSet* change_set);

  // handovers.cpp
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

  std::map<layout::Hash, Bytes> offered_;  // the parts of the note that was made last
  std::uint64_t offered_s_ = 0;
  std::map<ed25519::Point, Collection> collections_;  // by client
};

}  // namespace quorate::node
