// Fetches what a node's ledger has grown by. Without sockets and files: ask all that next() says,
// give every answer to take(), in any order, and append what it gives back.
//
//   Pull pull(node, held);
//   while (!pull.has_ended()) {
//     while (const auto ask = pull.next()) send(*ask);
//     QUORATE_TRY(const NewLeaves grown, pull.take(ask, page));     of whichever answer comes
//   }
//   pull.finding()                                          nothing was amiss, or what
//   pull.held()                                             to be kept, once the files are on disk
//
// The leaves fold into the root that the node signed, and before that the node must prove that its
// checkpoint extends the one that was pulled before. Where it can't, the pull ends with a finding
// that holds both signed checkpoints, and what was pulled before stays as it is.
//
// A pull may go on behind the leaves of one that broke off. Nothing proves those, so if they don't
// fit the checkpoint, it begins again behind what is held, and accuses nobody of them.

#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "client/audit/finding.h"
#include "crypto/base/result.h"
#include "proto/ledger/checkpoint.h"
#include "proto/ledger/merkle_tree.h"
#include "proto/ledger/packed.h"
#include "proto/wire/messages.h"

namespace quorate::audit {

// A ledger's tree without its leaves: the roots of the complete subtrees that it consists of, from
// left to right. That is all it takes to add a leaf and to know the root, and never more than 64
// hashes, however large the ledger.

using ledger::Hash;

class Frontier {
 public:
  Frontier() = default;
  // `malformed` where a tree of that size has another number of complete subtrees.
  static Result<Frontier> make(std::uint64_t size, std::vector<Hash> subtrees);

  void add(const Hash& leaf);

  std::uint64_t size() const { return size_; }
  Hash root() const;
  ledger::Tree tree() const { return {size_, root()}; }
  const std::vector<Hash>& subtrees() const { return subtrees_; }

  friend bool operator==(const Frontier&, const Frontier&) = default;

 private:
  std::uint64_t size_ = 0;
  std::vector<Hash> subtrees_;  // one for each bit of the size, the largest first
};

inline constexpr std::uint64_t leaves_per_call = 500;
// Asks in flight, and answers that wait for an earlier one.
inline constexpr std::size_t max_concurrent_calls = 4;

struct HistoryCall {
  std::uint64_t from;
  std::uint64_t count;
  std::uint64_t consistent_with;  // 0: no proof is asked for

  friend bool operator==(const HistoryCall&, const HistoryCall&) = default;
};

using ledger::Text;

struct Page {
  ledger::PackedLeaves leaves;
  std::string checkpoint;
  std::vector<Hash> consistency;
  ledger::PackedTexts texts;
};

// How far a ledger was pulled.
struct PullPosition {
  Frontier frontier;
  std::string note;  // its checkpoint; empty before the first pull

  friend bool operator==(const PullPosition&, const PullPosition&) = default;
};

struct NewLeaves {
  ledger::PackedLeaves leaves;
  ledger::PackedTexts texts;
  bool begins_again = false;  // first drop all that lies behind what is held
};

class Pull {
 public:
  // The note, where there is one, is of this node and of the frontier's tree.
  // `unproven`: that tree with the leaves of a pull that broke off.
  Pull(Node node, PullPosition stored, std::optional<Frontier> unproven = {});

  // A further ask. Nothing while enough are in flight, or once it has ended.
  std::optional<HistoryCall> next();
  // All is there, something was found, or it failed.
  bool has_ended() const { return stage_ == Stage::ended; }

  // The answer to an ask of next(). Fails, and ends the pull, with `malformed`, `too_large`,
  // `signature_invalid` where it can't be read: that proves nothing, and the next pull may try
  // again.
  Result<NewLeaves> take(const HistoryCall& call, Page page);
  // The node refused what next() said. It may be that its ledger does not reach so far any more:
  // then it is asked for its checkpoint alone. Otherwise this, or the next take(), fails with
  // `reason`.
  Status take_refusal(Error reason);

  const std::optional<Finding>& finding() const { return finding_; }
  // How large the node's ledger is, once it has said so.
  std::uint64_t target_size() const { return target_ ? target_->tree.size : 0; }
  // All of the node's checkpoint, once it has ended and nothing was found.
  const PullPosition& position() const { return pull_position_; }
  // The tree of all leaves that take() has returned, which nothing proves before the end.
  const Frontier& frontier() const { return frontier_; }
  std::uint64_t reached() const { return frontier_.size(); }

 private:
  enum class Stage { requesting_first, requesting_checkpoint, fetching, ended };

  // A stretch of leaves, from its ask until they are taken.
  struct Part {
    HistoryCall call;
    bool is_sent = false;
    std::optional<Page> answer = {};
  };

  Status inspect(const Page& page);
  Status take_first_part(NewLeaves& grown);
  NewLeaves begin_again();
  NewLeaves conclude(NewLeaves grown);
  void contradict(Kind kind, std::string description, const std::string& note);

  Node node_;
  PullPosition pull_position_;
  Frontier frontier_;
  std::optional<ledger::Checkpoint> target_;
  std::string target_note_;
  Stage stage_ = Stage::requesting_first;
  std::deque<Part> parts_;  // without a gap, from the frontier on
  std::uint64_t leaves_per_call_ = leaves_per_call;
  bool has_unproven_;
  std::optional<Finding> finding_;
  Error refusal_ = {};  // why it is asking for the checkpoint alone
};

// Carries one node's checkpoint to another, which vouches for having seen nothing else: then the
// first can't show two histories without a witness. The node that cosigns asks for a proof from the
// tree it cosigned before; whoever carries the checkpoint brings it.

struct CosignedNote {
  std::string note;  // the checkpoint, with both signatures
};
// Ask the node whose ledger it is for its history from there, and come again with the page.
struct NeedsProof {
  std::uint64_t size;
};
using CosignOutcome = std::variant<CosignedNote, NeedsProof, Finding>;

class Cosigning {
 public:
  // `of` signed the note; `by` is to cosign it.
  Cosigning(Node of, Node by, std::string note);

  wire::Cosign call() const { return call_; }
  // The page that `NeedsProof` asked for: it brings the newest checkpoint and the proof to it. A
  // finding where that is smaller than a checkpoint that was cosigned before, and shown here.
  // `malformed`, `signature_invalid`.
  Result<std::optional<Finding>> prove(const Page& page);
  // Fails where the answer proves nothing: `malformed`, `signature_invalid`.
  Result<CosignOutcome> evaluate_answer(const wire::Cosigned& answer);

 private:
  struct Earlier {
    std::uint64_t size;
    std::string note;  // signed by `of_`
  };
  bool has_failed_to_prove(std::uint64_t size);

  Node of_;
  Node by_;
  wire::Cosign call_;
  std::optional<Earlier> earlier_;      // what `by_` holds against it
  std::optional<wire::Cosign> failed_;  // the last proof that did not hold
};

// Whether the note is a checkpoint of `of` that `by` cosigned, and when.
struct OpenedCosigned {
  ledger::Checkpoint checkpoint;
  std::uint64_t time_s;
};
Result<OpenedCosigned> open_cosigned(const std::string& note, const Node& of, const Node& by);

}  // namespace quorate::audit
