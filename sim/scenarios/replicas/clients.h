// What clients ask of one replica or another. The oracle is told of each answer. Whether a refusal is
// in order, only the caller knows.

#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "crypto/frost/encoded.h"
#include "sim/scenarios/replicas/site.h"

namespace quorate::sim::replicated {

// A replica's commitment, beside one that is made up for the other node.
struct Session {
  std::uint64_t epoch;
  ByteArray<32> hiding;
  std::vector<frost::EncodedCommitment> commitments;
};

class Clients {
 public:
  explicit Clients(Site& site) : site_(site) {}

  // A serial of 0 is derived.
  const Wish& new_wish(const std::string& person, const char* profile = open_profile,
                       std::uint64_t serial = 0);
  const std::deque<Wish>& wishes() const { return wishes_; }

  // Empty: the replica gives none.
  std::vector<Session> open_sessions(Host& host, std::size_t count);
  // In one batch, each wish in the session at its place. Returns how many partials have left.
  std::size_t sign(Host& host, const std::vector<const Wish*>& batch,
                   const std::vector<Session>& sessions);
  // Both steps.
  std::size_t sign(Host& host, const std::vector<const Wish*>& batch);
  // With the real coordinator and the other node, which shows that the replica's share is right.
  bool get_certificate(Host& host);

  // The fault for which the replica refuses all. None: it serves.
  std::optional<health::Fault> describe(Host& host);
  // Pulls the whole ledger for the oracle.
  void audit(Host& host);

  // It revokes one more of the leavers, while there is one.
  void make_next_list();
  // The newest list. True: the replica has confirmed it.
  bool publish(Host& host);

  std::optional<node::Answer> send_step(Host& host, const ceremony::Id& id,
                                        const ceremony::Ask& step);

 private:
  Site& site_;
  std::deque<Wish> wishes_;
  std::size_t lists_ = 0;
  node::Publish list_;
};

}  // namespace quorate::sim::replicated
