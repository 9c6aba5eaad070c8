// Verifies one ledger from its leaves alone: what each says, what follows what, and that all of
// them are what the node signed. Tells what the other ledgers are to be compared with.
//
//   LedgerCheck check(node, tell);
//   check.expect(cosigned tree, ...);
//   for (every leaf) check.take(leaf);
//   check.finish(note)

#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "client/audit/finding.h"
#include "client/audit/pull.h"
#include "proto/ledger/record.h"
#include "proto/statement/statement.h"

namespace quorate::audit {

inline constexpr std::uint64_t clock_skew_ms = statement::clock_skew_s * 1000;
// Of one kind and ledger; the rest is counted.
inline constexpr std::size_t findings_limit = 20;
// Of a ledger's approvals, those by which clocks are compared: the newest.
inline constexpr std::size_t recent_approvals = 4096;

// An approval, as far as the others' must fit it.
struct Approved {
  Hash request_id;
  Hash root_id;
  Hash document;
  std::uint64_t epoch;
  std::uint64_t not_after;
  std::uint64_t time_ms;
  std::uint64_t index;
  std::uint8_t kind;
};

// Is told of each approval, and of each refusal, for which `approved` is null.
using DecisionCallback = std::function<void(const Hash& request_id, const Approved* approved)>;

// Something that happens at all members within moments: a step of a ceremony.
struct Shared {
  Hash ceremony;
  ledger::CeremonyEvent event;
  std::uint64_t time_ms;
};

struct Counts {
  std::uint64_t records = 0;
  std::uint64_t approved = 0;
  std::uint64_t refused = 0;
  std::uint64_t pending = 0;
  std::uint64_t refused_unrecorded = 0;  // as records of refusals count them
  std::uint64_t starts = 0;
  std::uint64_t crashes = 0;  // starts that no stop came before
};

// A leaf that is hashed and decoded once, for all who check it. The caller keeps the bytes.
struct DecodedLeaf {
  explicit DecodedLeaf(ByteView leaf)
      : bytes(leaf), hash(ledger::leaf_hash(leaf)), decoded(ledger::decode_leaf(leaf)) {}

  ByteView bytes;
  Hash hash;
  Result<ledger::Leaf> decoded;
};

class LedgerCheck {
 public:
  explicit LedgerCheck(Node node, DecisionCallback on_decision = {});

  // The first `tree.size` leaves must lead to that root: a checkpoint that others have seen. Before
  // the first leaf.
  void expect(const ledger::Tree& tree, Finding otherwise);

  void take(ByteView leaf) { take(DecodedLeaf(leaf)); }
  void take(const DecodedLeaf& next);
  // The checkpoint, whose signature is verified here.
  void finish(const std::string& note);

  const Node& node() const { return node_; }
  const std::vector<Finding>& findings() const { return findings_; }
  std::vector<Finding> take_findings() { return std::move(findings_); }
  const Counts& counts() const { return counts_; }
  const std::deque<Approved>& recent() const { return recent_; }
  const std::vector<Shared>& shared() const { return shared_; }
  // Since its clock last went back, which is a finding of its own.
  std::uint64_t latest_ms() const { return latest_ms_; }
  const Frontier& frontier() const { return frontier_; }

 private:
  void inspect(const ledger::Record& record, ByteView leaf);
  void inspect_time(const ledger::Record& record, ByteView leaf);
  void see(const ledger::Record& record, const ledger::Verdict& verdict, ByteView leaf);
  void see(const ledger::Record& record, const ledger::Ceremony& ceremony, ByteView leaf);
  void see(const ledger::Record& record, const ledger::PolicyChange& change, ByteView leaf);
  void see(const ledger::Record& record, const ledger::Start& start, ByteView leaf);
  void see(const ledger::Record& record, const ledger::Stop& stop, ByteView leaf);
  void see(const ledger::Record& record, const ledger::Refusals& refusals, ByteView leaf);
  void see(const ledger::Record& /*record*/, const ledger::People& /*people*/, ByteView /*leaf*/) {}
  void find(Kind kind, std::string description, ByteView leaf);

  struct Expected {
    Hash root;
    Finding otherwise;
  };

  Node node_;
  DecisionCallback on_decision_;
  Frontier frontier_;  // of the leaves taken, without the one at hand
  std::multimap<std::uint64_t, Expected> expected_;
  std::uint64_t latest_ms_ = 0;
  bool is_running_ = false;  // after a start, before a stop
  std::optional<Hash> policies_;
  std::set<std::pair<Hash, ledger::CeremonyEvent>> ceremony_events_;
  Counts counts_;
  std::deque<Approved> recent_;
  std::vector<Shared> shared_;
  std::map<Kind, std::size_t> found_;
  std::vector<Finding> findings_;
};

}  // namespace quorate::audit
