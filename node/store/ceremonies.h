// Durable state of a node's ceremonies, and of the related consents, hand-overs and retirements.
//
// Two different signed messages for one step of a ceremony prove that their sender is malicious, so
// an honest node must remember what it sent, even across a crash. node/ceremony therefore stores
// each message here before it first sends it, and responds to a retry with the stored bytes.
// docs/protocol/ceremonies.md describes the messages.
//
// These classes only read and write rows, and verify no signatures. All writes must run inside the
// caller's transaction.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "platform/sql/database.h"
#include "proto/encoding/labelled.h"

namespace quorate::store {

using encoding::Hash;
using encoding::Signed;

// The numeric values are stored in the database and must not change.
enum class CeremonyState : std::uint8_t {
  hello_sent = 1,
  dealt = 2,
  confirmed = 3,  // The node can no longer abort, and waits for the signed transcript.
  active = 4,
  aborted = 5,
};

std::string_view name(CeremonyState state);

// An epoch's share, encrypted by custody under a key in the token (the HSM).
struct SealedShare {
  ByteArray<16> key_id;  // The id of the token key that seals the share.
  Bytes blob;
};

// These return the values for the two columns that store a share. Both are NULL without a share.
inline std::optional<ByteView> key_of(const std::optional<SealedShare>& share) {
  return share ? std::optional<ByteView>(share->key_id) : std::nullopt;
}
inline std::optional<ByteView> blob_of(const std::optional<SealedShare>& share) {
  return share ? std::optional<ByteView>(share->blob) : std::nullopt;
}

struct CeremonyRow {
  Hash id{};
  Bytes proposal;
  std::string root;
  std::uint64_t not_after = 0;  // The proposal's expiry, in Unix seconds.
  CeremonyState state = CeremonyState::hello_sent;
  std::optional<Signed> hello;  // This node's hello. Absent if it receives no share.
  Bytes receive_keys;           // Sealed secret keys. Cleared on confirm or abort.
  std::vector<Signed> hellos;   // The hellos on which this node based its deal or confirm.
  std::optional<Signed> deal;
  std::vector<Signed> deals;             // The deals that this node has responded to, if any.
  std::optional<Signed> answer;          // This node's confirm, complaint or abort.
  Bytes record;                          // The encoded epoch record, from `confirmed` on.
  std::optional<SealedShare> candidate;  // The new share, if computed and not yet erased.
  std::vector<Signed> confirms;          // All members' confirms, from `active` on.
};

class Ceremonies {
 public:
  explicit Ceremonies(sql::Database& database) : database_(database) {}

  Result<std::optional<CeremonyRow>> find(const Hash& id);
  Result<std::vector<CeremonyRow>> of_state(CeremonyState state);
  // Returns the active ceremony with this transcript hash. A ceremony stays `active` after its
  // epoch has ended, so a root's active ceremonies form the history of its epochs.
  Result<std::optional<CeremonyRow>> certified(const Hash& transcript);
  // Returns the root's ceremonies that are neither active nor aborted.
  Result<std::vector<CeremonyRow>> unfinished(const std::string& root);
  // Returns all of the root's reshares, in any state.
  Result<std::vector<CeremonyRow>> reshares(const std::string& root);
  // Returns true if a different ceremony's id has the same first 16 bytes. Token keys are named
  // after those bytes, so ending one of the two ceremonies would destroy the other's keys.
  Result<bool> has_namesake(const Hash& id);
  // The number of ceremonies in state `hello_sent` or `dealt`, for one root and for all roots.
  struct Open {
    std::size_t of_root = 0;
    std::size_t in_all = 0;
  };
  Result<Open> count_open(const std::string& root);
  Result<std::vector<CeremonyRow>> newest(std::size_t max_rows);
  // Inserts the row, or updates the row with the same id. An update leaves `proposal`, `root`,
  // `not_after` and `hello` unchanged.
  Status put(const CeremonyRow& row);

 private:
  sql::Database& database_;
};

// A mark is a durable flag on a ceremony, in addition to its state. Marks have their own table
// because older releases refuse a database in which the definition of `ceremony` has changed. The
// numeric values are stored in the database and must not change.
enum class Mark : std::uint8_t {
  // These two schedule one of the ceremony's token keys for destruction after the commit.
  receive_key_to_destroy = 1,
  share_key_to_destroy = 2,
  // The token may hold a share key for the ceremony that this database has no record of. `number`
  // is the epoch.
  share_key_unknown = 3,
  // The signed transcript contains a confirm from this node that the node does not remember
  // sending. `number` is the epoch.
  forgotten = 4,
  // The node confirmed, and then saw evidence that keeps honest members from completing the
  // ceremony.
  spoiled = 5,
  // The ceremony is a scheduled refresh that no administrator signed. `number` is its `not_after`.
  timed = 6,
  // The node still had its share when it left an epoch, which qualifies it to give a hand-over
  // note. For this mark, `ceremony` holds the epoch's transcript hash.
  held_to_the_end = 7,
};

struct MarkRow {
  Mark mark;
  encoding::Hash ceremony;
  std::string root;
  std::uint64_t number = 0;
};

class Marks {
 public:
  explicit Marks(sql::Database& database) : database_(database) {}

  Result<std::vector<MarkRow>> all(Mark mark);
  Result<std::vector<MarkRow>> of_root(Mark mark, const std::string& root);
  Result<bool> has(Mark mark, const encoding::Hash& ceremony);
  Status put(const MarkRow& row);
  Status remove(Mark mark, const encoding::Hash& ceremony);

 private:
  sql::Database& database_;
};

// One person's signature that approves a proposal or a retirement.
struct Consent {
  enum class Role : std::uint8_t { administrator = 1, operator_ = 2 };  // Stored values.
  Role role;
  std::string person;  // Empty if the signer was unknown to this node, or revoked.
  Bytes signature;     // SSHSIG blob
};

// A proposal or retirement that still needs the approval of this node's operator.
struct WaitingRow {
  encoding::Hash id{};
  std::string what;  // The kind of ceremony, or "retire" or "drill".
  std::string root;
  Bytes body;  // The encoded proposal or retirement.
  std::uint64_t not_after = 0;
  bool is_rejected = false;
};

class Consents {
 public:
  explicit Consents(sql::Database& database) : database_(database) {}

  // Replaces all consents that are stored under `id`.
  Status put(const encoding::Hash& id, const std::vector<Consent>& consents);
  // Returns the signatures that were stored under `id` with the role `administrator`.
  Result<std::vector<Bytes>> administrators(const encoding::Hash& id);
  Result<std::vector<std::string>> persons(const encoding::Hash& id);

  Result<std::vector<WaitingRow>> waiting();  // Includes rejected rows.
  Result<std::optional<WaitingRow>> waiting(const encoding::Hash& id);
  Status put(const WaitingRow& row);
  // Deletes the waiting row and all consents that are stored under `id`.
  Status forget_waiting(const encoding::Hash& id);

 private:
  sql::Database& database_;
};

// A reshare with a hand-over whose signed transcript this node has verified. The node does not sign
// with a root while any of the root's rows is `waiting` (docs/protocol/handover.md).
struct HandOverRow {
  // The numeric values are stored in the database and must not change.
  enum class State : std::uint8_t {
    // The node has nothing to wait for: it is not a member of that epoch, it skipped the epoch, or
    // a reshare without a hand-over has followed.
    none = 0,
    waiting = 1,
    done = 2,
  };
  ByteArray<32> root_id{};
  ByteArray<32> transcript{};
  std::uint64_t epoch = 0;  // The epoch that the reshare created.
  Bytes proposal;
  std::uint64_t since_s = 0;
  State state = State::none;
};

class HandOvers {
 public:
  explicit HandOvers(sql::Database& database) : database_(database) {}

  // Returns the root's hand-overs, newest first.
  Result<std::vector<HandOverRow>> of_root(const ByteArray<32>& root_id);
  // Inserts the row, unless one exists for the same root and transcript.
  Status put(const HandOverRow& row);
  // Moves all of the root's waiting hand-overs, up to and including `epoch`, to `state`.
  Status end_waiting(const ByteArray<32>& root_id, std::uint64_t epoch, HandOverRow::State state);

 private:
  sql::Database& database_;
};

// A retirement, drill or take-back (a cancellation of either) that the node has accepted. Rows are
// never deleted, so that replaying an old signed message can't turn the root off again.
struct RetirementRow {
  ByteArray<32> root_id{};
  Bytes body;
  std::uint64_t ends = 0;  // When a drill ends or the share is destroyed, in Unix seconds.
  bool is_done = false;    // Whether the retirement has been carried out.
};

class Retirements {
 public:
  explicit Retirements(sql::Database& database) : database_(database) {}

  Result<std::vector<RetirementRow>> of_root(const ByteArray<32>& root_id);
  // Inserts the row, or updates the row with the same root and body.
  Status put(const RetirementRow& row);

 private:
  sql::Database& database_;
};

}  // namespace quorate::store
