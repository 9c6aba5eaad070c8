// What clients ask of one replica or another. The oracle is told of each answer. Whether a refusal
// is in order, only the caller knows.

#pragma once

#include <array>

#include "sim/scenarios/replicas/site.h"

namespace quorate::sim::replicated {

inline constexpr const char* root_name = "fleet-ssh";
inline constexpr const char* open_profile = "fleet";
inline constexpr const char* owner = "olga";
inline constexpr std::array colleagues = {"paul", "quinn", "rosa"};
inline constexpr std::array leavers = {"sam", "tara", "uwe"};  // are revoked in this order
inline constexpr const char* visitor = "heidi";
// Its key signs revocation lists, and the operator has said `list trust` of it.
inline constexpr const char* list_signer = "fleet-lists";

// A replica's commitment, beside those that are made up for other members.
using Session = node::SignCall;

class Clients {
 public:
  // Both outlive it.
  Clients(Site& site, SampleRequests& samples)
      : site_(site), cluster_(site.cluster), samples_(samples) {}

  // A serial of 0 is derived.
  const SampleRequest& new_sample(const std::string& person, const char* profile = open_profile,
                                  std::uint64_t serial = 0) {
    return samples_.add(person, profile, cluster_.now_s() - 60, serial);
  }
  const std::deque<SampleRequest>& samples() const { return samples_.all(); }

  // Empty: the replica gives none.
  std::vector<Session> open_sessions(Replica& replica, std::size_t count);
  // In one batch, each wish in the session at its place. Returns how many partials have left.
  std::size_t sign(Replica& replica, const std::vector<const SampleRequest*>& batch,
                   const std::vector<Session>& sessions);
  // Both steps.
  std::size_t sign(Replica& replica, const std::vector<const SampleRequest*>& batch);
  // With the real coordinator and the other members, which shows that the replica's share is right.
  bool get_certificate(Replica& replica);

  // The fault for which the replica refuses all. None: it serves.
  std::optional<wire::HealthFault> describe(Replica& replica);
  // Pulls the whole ledger for the oracle.
  void audit(Replica& replica);

  // It revokes one more of the leavers, while there is one.
  void make_next_list();
  // The newest list. True: the replica has confirmed it.
  bool publish(Replica& replica);

  std::optional<node::Answer> send_step(Replica& replica, std::uint64_t ceremony,
                                        const ceremony::Call& step);

 private:
  Site& site_;
  Cluster& cluster_;
  SampleRequests& samples_;
  std::size_t lists_ = 0;
  node::Publish list_;
};

}  // namespace quorate::sim::replicated
