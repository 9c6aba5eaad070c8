// Finds a root's newest epoch without trusting any single node, and updates nodes that are behind.
//
// A client or node that misses a refresh or reshare is left with an old epoch record. Every
// ceremony produces a signed transcript (`ceremony::SignedTranscript`). `CatchUp` asks nodes to
// describe their current record, fetches the transcripts of newer records, and delivers them to the
// nodes that lack them. It does no I/O itself:
//
//   CatchUp catch_up({pinned, identities});
//   for (const Question& question : catch_up.begin(now_ms)) driver.call(question);
//   ...  // `handle()` each event, and an `EpochTick` at `wake_at()`, until `is_settled()`
//   catch_up.newest();
//
// Anybody can make a valid transcript for any root key by inventing members. So a newer record with
// the same key, name and purpose is at first only a claim. It becomes proven when its transcript
// verifies and one of these conditions holds:
// - A threshold of the members of the previously proven record report it.
// - A threshold of its own members report it, and so does more than half of the roster.
// - A threshold of its own members report it, and it descends from the previously proven record: a
//   threshold of that record's members dealt shares for it, or for an epoch on which it is based.
//
// A member is sent the transcripts of ceremonies that it confirmed, proven or not. A node that an
// epoch removes is sent the transcript only if that epoch is proven, or is a rival of the proven
// one (see `is_rival()`) that a threshold of its members report. Nodes limit how many refused
// transcripts a client may send, and a malicious node must not be able to exhaust that allowance.
//
// Each node has at most one outstanding call, and a claim's transcript is fetched from the nodes
// that make the claim. A malicious or silent node therefore cannot delay another node's claim. See
// docs/protocol/epochs.md for the protocol.

#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/transcript.h"

namespace quorate::signing {

using ceremony::EpochRecord;
using ed25519::Point;

// A signed transcript that has been verified, with the facts derived from it.
struct Certified {
  ceremony::SignedTranscript certificate;
  EpochRecord record;
  std::optional<EpochRecord> base;  // the preceding epoch; none for a creation or import
  // The identity keys of the nodes that dealt shares in a refresh or reshare.
  std::set<Point> dealers;
  bool is_imported;
};

// Returns whether `nodes` includes at least a threshold of the record's members.
[[nodiscard]] bool has_threshold(const EpochRecord& record, const std::set<Point>& nodes);

// A sequence of transcripts in which each is followed by the transcript of its base.
struct Chain {
  std::vector<const Certified*> links;  // newest first
  // The record at which the chain breaks off for lack of a transcript, or nullptr if the chain
  // reaches as far back as requested.
  const EpochRecord* missing = nullptr;
};

// The verified transcripts of one root, linked by their bases. Being stored here does not make a
// record trustworthy: invented identity keys are enough to make a transcript for any root key.
class SignedTranscripts {
 public:
  // Stores the transcript if it verifies and yields exactly `record`, and ignores it otherwise. The
  // first valid copy is kept. The administrators' signatures are not verified.
  void add(const ceremony::SignedTranscript& transcript, const EpochRecord& record);
  // Returns the transcript for exactly this record, or nullptr.
  const Certified* find(const EpochRecord& record) const;

  // Follows the bases back from `head` while their epoch is at least `oldest`. The result may point
  // to `head` and into this object.
  Chain chain(const EpochRecord& head, std::uint64_t oldest) const;

 private:
  std::map<encoding::Hash, Certified> by_transcript_;
};

// How long to wait for a node's initial description or for a fetched transcript. A response that
// arrives later is still used.
inline constexpr std::uint64_t slow_node_wait_ms = 3000;
inline constexpr std::uint64_t no_epoch = std::numeric_limits<std::uint64_t>::max();

// A node's unverified claims about one root, which `rpc::epoch_state_of()` extracts from its
// description.
struct NodeEpochState {
  // The node's current record, if it has one with the same key, name and purpose.
  std::optional<EpochRecord> record{};
  // The oldest base among the reshares that are still open at the node.
  std::optional<EpochRecord> unfinished_base{};
  // The epoch of a transcript that bears a confirmation by this node which the node does not
  // remember, as after restoring an old database. It is 0 if there is none.
  std::uint64_t forgotten_epoch = 0;
  bool serves_transcripts = true;  // false on protocol `quorate/1`
  // False on `quorate/1`, if the root is retired, or if the node uses the name for another root.
  bool takes_certificates = true;
  // For a node that lacks the root, the member set of each creation or import of that name which
  // the node has confirmed.
  std::vector<ceremony::MemberSet> confirmed_first{};
};

// The calls to nodes. `Describe` requests a node's state, `Fetch` requests a signed transcript by
// its hash, and `Activate` delivers one. A new `Question` replaces any earlier one to the same
// node.
struct Describe {};
struct Fetch {
  encoding::Hash transcript;
};
struct Activate {
  ceremony::SignedTranscript certificate;
};
struct Question {
  Point node;
  std::variant<Describe, Fetch, Activate> what;
};

// The responses: `NodeEpochState` to `Describe`, `ceremony::SignedTranscript` to `Fetch`, and
// `Taken` to `Activate`.
struct Taken {};
struct EpochDeclined {};  // a refusal of any call, or a malformed response
struct Reply {
  Point node;
  std::variant<EpochDeclined, NodeEpochState, ceremony::SignedTranscript, Taken> what;
};
struct EpochLost {
  Point node;
  std::string why{};
};
// A node is reachable again after `EpochLost`.
struct EpochReconnected {
  Point node;
};
// A node's description is probably stale and should be requested again.
struct Outdated {
  Point node;
};
// The driver has the card of a node that is not in the roster, and could connect to it. The node is
// contacted only if it is a member of the proven record or of one that descends from it.
struct Introduced {
  Point node;
  std::string name;
};
struct EpochTick {};
using CatchUpEvent =
    std::variant<Reply, EpochLost, EpochReconnected, Outdated, Introduced, EpochTick>;

// The starting point and options of a `CatchUp`.
struct Search {
  EpochRecord known;  // the record that the caller trusts
  std::vector<Point> nodes;
  std::map<Point, NodeEpochState>
      described{};  // known descriptions; other nodes get `Describe` first
  std::set<Point> lost{};
  std::size_t roster_size = 0;  // 0 if unknown, which disables proof by a majority of the roster
  // Transcripts from this epoch onwards are fetched even if no node needs them.
  std::uint64_t history_from = no_epoch;
  std::set<Point> uncounted{};  // nodes outside `roster_size`, which have no vote in its majority
};

class CatchUp {
 public:
  explicit CatchUp(Search search);

  // Returns the first calls to make. If every node is already described, none is ahead or behind
  // and no history is requested, there are none and the search is settled.
  [[nodiscard]] std::vector<Question> begin(std::uint64_t now_ms) {
    return handle(now_ms, EpochTick{});
  }
  // Processes one event and returns the calls to make.
  [[nodiscard]] std::vector<Question> handle(std::uint64_t now_ms, const CatchUpEvent& event);
  // Returns when the next `EpochTick` is due, if one is needed.
  std::optional<std::uint64_t> wake_at() const;

  // Returns whether no outstanding call is worth waiting for. There is no timeout for a node that
  // has been sent a transcript, so the caller must have its own deadline.
  bool is_settled() const;
  // Works like `is_settled()`, but ignores nodes that have not yet described themselves unless they
  // are in `required`.
  bool is_settled_for(const std::set<Point>& required) const;

  // Returns the newest proven record.
  const EpochRecord& newest() const { return newest_; }
  // Returns the unproven records that are worth a signing attempt, oldest first. Each is newer than
  // `newest()`, has a verified transcript, and either descends from `newest()` or is reported by a
  // threshold of its own members. A signature under the root's key would prove it.
  std::vector<const Certified*> candidates() const;
  // Returns whether a threshold of the members of `newest()` dealt shares for `head`, or for an
  // intermediate epoch on which `head` is based.
  bool descends(const EpochRecord& head) const;
  // Returns whether the node's latest description reports `record` and is not due to be replaced.
  bool is_at(const Point& node, const EpochRecord& record) const;
  const SignedTranscripts& certificates() const { return certificates_; }
  // Returns the introduced nodes that have been accepted and contacted, with their names.
  const std::map<Point, std::string>& met() const { return met_; }

 private:
  // The kind of call that is outstanding at a node.
  enum class Open { nothing, describe, fetch, activate };
  struct Node {
    std::optional<NodeEpochState> epoch_state{};
    bool is_outdated = true;
    bool is_lost = false;
    Open open = Open::nothing;
    std::optional<EpochRecord> about{};  // the subject of the outstanding `Fetch` or `Activate`
    std::uint64_t called_at = 0;
    // The transcripts for which the node has responded to `Fetch` and to `Activate`, respectively.
    std::set<encoding::Hash> fetched{};
    std::set<encoding::Hash> brought{};
    // The administrators' signatures that this node supplied with each transcript.
    std::map<encoding::Hash, std::vector<Bytes>> gave{};
    // The lists of administrators' signatures that are not worth sending to this node again.
    std::set<std::vector<Bytes>> tried{};
    unsigned descriptions = 0;
    unsigned refusals = 0;
    std::size_t unproven_work = 0;
  };

  void on(const Reply& reply);
  void on(const EpochLost& lost);
  void on(const EpochReconnected& reconnected);
  void on(const Outdated& outdated);
  void on(const Introduced& introduced);
  void on(const EpochTick& /*tick*/) {}

  // Returns the distinct reported records of this root that are newer than `newest_`, oldest first.
  std::vector<const EpochRecord*> claims() const;
  // Returns the nodes that report exactly this record as their current one.
  std::set<Point> reporters_of(const EpochRecord& record) const;
  bool is_proven(const EpochRecord& claim) const;
  bool has_introduced_member(const EpochRecord& record) const;
  void meet_members(const EpochRecord& record);
  bool is_rival(const EpochRecord& head) const;
  bool is_awaited(const Node& node) const;
  static std::uint64_t lacks_from(const Point& identity, const Node& node, const EpochRecord& head);
  static const Certified* next_for(const Point& identity, const Node& node, const Chain& chain);
  void serve(const EpochRecord& head);
  bool try_other_administrators(const Point& identity, const Chain& chain, const EpochRecord& head);
  bool fetch(const EpochRecord& record, const EpochRecord& head);
  void call(Node& node, Open open, Question question);

  EpochRecord newest_;
  std::size_t roster_size_;
  std::uint64_t history_from_;
  std::set<Point> uncounted_;
  std::map<Point, Node> nodes_;
  std::map<Point, std::string> introduced_;  // introduced nodes that are not yet in `met_`
  std::map<Point, std::string> met_;
  SignedTranscripts certificates_;
  bool is_fetching_ = false;  // whether a needed transcript may still arrive in time
  std::uint64_t now_ = 0;
  std::vector<Question> questions_;  // the output for the current event
};

}  // namespace quorate::signing
