// P1a, in the transparent group: whatever the adversary learns, neither a root's secret nor an
// honest member's share follows from it. Keeps the span of all that left honest nodes, as linear
// forms over what they drew, through all epochs of a root.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "node/core/message.h"
#include "proto/ceremony/certificate.h"
#include "proto/ceremony/epoch_record.h"
#include "sim/scenarios/oracle/span.h"

namespace quorate::sim {

class Secrecy {
 public:
  // The adversary has this node from now on: what it deals and is dealt, and its share of every epoch
  // but those whose transcripts are `destroyed`.
  void corrupt(const ed25519::Point& node, std::set<layout::Hash> destroyed = {});
  // An epoch came to be, by a ceremony of any kind.
  void certified(const ceremony::Certificate& certificate, const ceremony::EpochRecord& record);
  // A root whose secret follows from all that, by its name.
  std::optional<std::string> find_known_root() const;
  // A partial signature left an honest node. What follows from it that must not, in words.
  std::optional<std::string> learn(const ed25519::Point& node, const node::SignAsk& ask,
                                   const node::PartialAnswer& answer);

 private:
  // The coefficients of each epoch are secrets of their own. How they follow from the deals and from
  // the epoch before is public: forms that are known to be zero.
  struct Known {
    std::vector<ceremony::EpochRecord> epochs;
    Span span;
  };
  bool holds(const ed25519::Point& node, const layout::Hash& transcript) const;
  void learn_deal(Span& span, const ceremony::Proposal& proposal, const ceremony::Deal& deal) const;

  std::map<ed25519::Point, std::set<layout::Hash>> corrupt_;
  std::map<ByteArray<32>, Known> roots_;
};

}  // namespace quorate::sim
