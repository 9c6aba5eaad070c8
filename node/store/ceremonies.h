// A node's memory of its ceremonies. Every message is written before it is first sent, and what was
// written is what is sent again.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "platform/sql/database.h"
#include "proto/encoding/labelled.h"

namespace quorate::store {

using layout::Hash;
using layout::Signed;

// Numbers stand in the database.
enum class CeremonyState : std::uint8_t {
  hello_sent = 1,
  dealt = 2,
  confirmed = 3,  // a certificate is the only way out
  active = 4,
  aborted = 5,
};

std::string_view name(CeremonyState state);

// A share that is sealed as an epoch's share already.
struct SealedShare {
  ByteArray<16> key_id;  // of the token key that seals it
  Bytes blob;
};

// Its two columns.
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
  std::uint64_t not_after = 0;  // unix seconds, the proposal's
  CeremonyState state = CeremonyState::hello_sent;
  std::optional<Signed> hello;  // none: it receives nothing
  Bytes receive_keys;           // sealed; empty once confirmed or ended
  std::vector<Signed> hellos;   // those dealt or confirmed upon; empty before
  std::optional<Signed> deal;
  std::vector<Signed> deals;             // those answered upon; empty before
  std::optional<Signed> answer;          // the confirm; or, where aborted, the complaint or abort
  Bytes record;                          // epoch record, from `confirmed` on
  std::optional<SealedShare> candidate;  // until it is given up
  std::vector<Signed> confirms;          // of all members: the certificate, from `active` on
};

class Ceremonies {
 public:
  explicit Ceremonies(Database& database) : database_(database) {}

  Result<std::optional<CeremonyRow>> find(const Hash& id);
  Result<std::vector<CeremonyRow>> of_state(CeremonyState state);
  // The active one that has this transcript. The active ones of a root are the chain of its epochs.
  Result<std::optional<CeremonyRow>> certified(const Hash& transcript);
  // Of this root: those that are neither active nor aborted; all of kind `reshare`.
  Result<std::vector<CeremonyRow>> unfinished(const std::string& root);
  Result<std::vector<CeremonyRow>> reshares(const std::string& root);
  // Whether another ceremony than this has an id with the same first 16 bytes, by which token keys
  // are named.
  Result<bool> has_namesake(const Hash& id);
  // Of this root and of all, in the states hello_sent and dealt.
  struct Open {
    std::size_t of_root = 0;
    std::size_t in_all = 0;
  };
  Result<Open> count_open(const std::string& root);
  Result<std::vector<CeremonyRow>> newest(std::size_t max_rows);
  // Inserts, or writes over the row of the same id. Inside a transaction of the caller's.
  Status put(const CeremonyRow& row);

 private:
  Database& database_;
};

// What a node notes of a ceremony beside its state. A table of its own: that of ceremonies keeps the
// text that older releases compare. What writes does so inside a transaction of the caller's.

// Numbers stand in the database.
enum class Mark : std::uint8_t {
  receive_key_to_destroy = 1,
  share_key_to_destroy = 2,
  // The token may hold a share key of it that this database knows nothing of. `number`: the epoch.
  share_key_unknown = 3,
  forgotten = 4,  // certified with a confirm that is not remembered. `number`: the epoch
  spoiled = 5,    // confirmed here, and then shown why nobody honest completes it
  timed = 6,      // a refresh without administrators. `number`: its not_after
  // The node had its share of an epoch until it left that. `ceremony`: the epoch's transcript.
  held_to_the_end = 7,
};

struct MarkRow {
  Mark mark;
  layout::Hash ceremony;
  std::string root;
  std::uint64_t number = 0;
};

class Marks {
 public:
  explicit Marks(Database& database) : database_(database) {}

  Result<std::vector<MarkRow>> all(Mark mark);
  Result<std::vector<MarkRow>> of_root(Mark mark, const std::string& root);
  Result<bool> has(Mark mark, const layout::Hash& ceremony);
  Status put(const MarkRow& row);
  Status remove(Mark mark, const layout::Hash& ceremony);

 private:
  Database& database_;
};

// Who agreed to a proposal or a retirement, and what still waits for the node's operator. What
// writes does so inside a transaction of the caller's.

struct Consent {
  enum class Role : std::uint8_t { administrator = 1, operator_ = 2 };  // as in the database
  Role role;
  std::string person;  // empty: an administrator of other nodes
  Bytes signature;     // SSHSIG blob
};

struct WaitingRow {
  layout::Hash id{};
  std::string what;  // reshare, import, retire, drill
  std::string root;
  Bytes body;  // the proposal, or the retirement
  std::uint64_t not_after = 0;
  bool is_rejected = false;
};

class Consents {
 public:
  explicit Consents(Database& database) : database_(database) {}

  // In the place of those before.
  Status put(const layout::Hash& id, const std::vector<Consent>& consents);
  Result<std::vector<Bytes>> administrators(const layout::Hash& id);
  Result<std::vector<std::string>> persons(const layout::Hash& id);

  Result<std::vector<WaitingRow>> waiting();  // the rejected ones too
  Result<std::optional<WaitingRow>> waiting(const layout::Hash& id);
  Status put(const WaitingRow& row);
  // With its consents.
  Status forget_waiting(const layout::Hash& id);

 private:
  Database& database_;
};

// The reshares with a hand-over that this node has seen certified, and whether it waits for one.

struct HandOverRow {
  // Numbers stand in the database.
  enum class State : std::uint8_t {
    none = 0,  // the node is no member of that epoch, or a reshare without hand-over has followed
    waiting = 1,
    done = 2,
  };
  ByteArray<32> root_id{};
  ByteArray<32> transcript{};
  std::uint64_t epoch = 0;  // that the reshare began
  Bytes proposal;
  std::uint64_t since_s = 0;
  State state = State::none;
};

class HandOvers {
 public:
  explicit HandOvers(Database& database) : database_(database) {}

  // Newest first.
  Result<std::vector<HandOverRow>> of_root(const ByteArray<32>& root_id);
  // These two inside a transaction of the caller's. A row that is there stays as it is.
  Status put(const HandOverRow& row);
  // Gives all that wait, up to this epoch, another state.
  Status end_waiting(const ByteArray<32>& root_id, std::uint64_t epoch, HandOverRow::State state);

 private:
  Database& database_;
};

// The retirements, drills and take-backs that a node has taken. None is ever forgotten: shown again,
// it must end nothing.

struct RetirementRow {
  ByteArray<32> root_id{};
  Bytes body;
  std::uint64_t ends = 0;  // unix seconds
  bool is_done = false;    // the root is retired by it
};

class Retirements {
 public:
  explicit Retirements(Database& database) : database_(database) {}

  Result<std::vector<RetirementRow>> of_root(const ByteArray<32>& root_id);
  // Inserts, or writes over the row of the same body. Inside a transaction of the caller's.
  Status put(const RetirementRow& row);

 private:
  Database& database_;
};

}  // namespace quorate::store
