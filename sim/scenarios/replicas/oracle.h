// Holds the replicas of a node to what one process would do. It hears of each leaf that any server
// commits, and of each answer that leaves a replica. It reads no proof file, and none of the
// replicas' own tables.
//
// A database may lose commits without any promise being broken. That happens only when a replica
// then shows or signs something that contradicts an earlier answer.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/audit/finding.h"
#include "node/core/message.h"
#include "proto/ledger/merkle_tree.h"
#include "sim/scenarios/sample_requests.h"

namespace quorate::sim::replicated {

inline constexpr const char* limited_profile = "limited";
// Of each person, under that profile.
inline constexpr std::uint64_t limit_a_day = 3;

struct Breach {
  std::string property;
  std::string what;
};

class Oracle {
 public:
  Oracle(audit::Node node, Violate its_violate)
      : violate(std::move(its_violate)), node_(std::move(node)) {}

  // A server has committed one more leaf.
  void committed(const ledger::Tree& before, const ledger::Tree& after);

  // The size of the largest checkpoint that has left.
  std::uint64_t shown() const { return shown_.size; }
  // Its checkpoint lies on one ledger with all others, and has what had been shown when the ask was
  // made (P3, P11). The answer of a replica that was frozen may be older than `shown()`.
  void leaves(const node::Answer& answer, std::uint64_t shown_before);

  // Why no partial may answer an ask that is made now, if so.
  std::optional<Breach> objection(const SampleRequest& sample, std::uint64_t epoch) const;
  // P23, P24. No replica's clock that serves is more than a minute from `now_s`.
  void partial_given(const SampleRequest& sample, std::uint64_t now_s);
  // Two messages for one step would convict an honest node (P6).
  void message_sent(std::uint64_t ceremony, const ceremony::Call& step,
                    const encoding::Signed& message);

  // What a replica has confirmed, and so binds all.
  void revoked(const std::string& person) { revoked_.insert(person); }
  void epoch_began(std::uint64_t epoch) { epoch_ = epoch; }
  // The person whom the policy in force leaves out. Empty: nobody, or that is not known.
  void dismissed(std::string person) { dismissed_ = std::move(person); }

  // The whole ledger, by the auditor's own check (P11).
  void audit(const std::vector<Bytes>& all_leaves, const std::string& note);

  const Violate violate;

 private:
  void see_note(const std::string& note, std::uint64_t shown_before);
  // Returns the verdict's leaf, where it has a receipt that holds.
  std::optional<std::uint64_t> see_verdict(ByteView signed_verdict, std::uint64_t shown_before);
  void see_tree(const ledger::Tree& tree, std::uint64_t shown_before);
  std::uint64_t common_size(ledger::Tree first, ledger::Tree other) const;

  audit::Node node_;
  std::map<ledger::Hash, ledger::Tree> parents_;  // by root: the tree with one leaf less
  ledger::Tree shown_{0, {}};
  std::uint64_t signed_until_ = 0;  // one behind the last leaf whose verdict left with a partial
  std::map<std::uint64_t, std::size_t> serials_;
  std::map<std::string, std::map<std::size_t, std::uint64_t>>
      limited_;  // when each was first given
  std::map<std::pair<std::uint64_t, std::size_t>, Bytes> messages_;
  std::set<std::string> revoked_;
  std::string dismissed_;
  std::uint64_t epoch_ = 0;
};

}  // namespace quorate::sim::replicated
