// How the operators of a new quorum learn each other's keys. Each node shows its offer to anybody,
// and the operators read each other its check code. Nothing in an offer counts before that code
// matches.
//
//   offer  base64url(text settings ‖ u64 time ‖ blob node's card ‖ blob operator's card ‖
//          blob timer's card)

#pragma once

#include "client/changes/founding.h"
#include "proto/ceremony/proposal.h"

namespace quorate::changes {

struct Host {
  std::string name;
  settings::Address address;

  std::string timer_name() const { return "timer-" + name; }
};
// `[NAME=]HOST[:PORT]`. The name is the host's first label, and the port 7201. Fails with `usage`.
Result<Host> parse_host(const std::string& typed);

// What all operators must have typed alike.
struct QuorumSettings {
  std::string quorum;
  std::string domain;
  std::uint16_t threshold;
  std::vector<Host> hosts;  // ascending by name

  // As options. It ends with a hash of the usual policy, in which two releases may differ.
  std::string text() const;
};

struct ReadOffer : Offer {
  wire::SignedNodeCard node_card;
};
// The cards as their files have them.
struct OfferedCards {
  std::string node, operator_card, timer;
};
std::string format_offer(const QuorumSettings& settings, std::uint64_t time_s,
                         const OfferedCards& cards);
// Fails with `usage` unless it is an offer of that host, with these settings.
Result<ReadOffer> parse_offer(const std::string& text, const QuorumSettings& settings,
                              const Host& host);
std::string offer_code(const std::string& text);

// The least number of people whose nodes can sign together. `operators` has a name for each node.
std::size_t min_operators(const std::vector<std::string>& operators, std::size_t threshold);

// The same at every operator who has the same offers.
Result<ceremony::Proposal> founding_proposal(std::span<const Offer> offers, std::uint16_t threshold,
                                             const std::string& root, const std::string& purpose);

}  // namespace quorate::changes
