// The promises of roots whose epochs change: P7, P8, P9, and what timers and retirements may do. It
// learns of an epoch from the first node that stores it, whoever led the ceremony.
//
//   EpochPromises promises;
//   promises.watch_epochs(nodes);     without this it checks what Promises does, and no more
//
// A node that lost its share, or runs on an old database, is held to P7 and P8 once it is repaired.

#pragma once

#include "sim/scenarios/oracle/promises.h"

namespace quorate::sim {

struct CertifiedEpoch {
  ceremony::EpochRecord record;
  ceremony::SignedTranscript certificate;
  ceremony::Id ceremony;
  bool is_imported;

  custody::KeyId share_key() const {
    return custody::key_of_ceremony(custody::KeyKind::share, ceremony);
  }
};

class EpochPromises : public Promises {
 public:
  void watch_epochs(std::vector<NodeHost*> nodes) { watched_ = std::move(nodes); }

  // By the root's name, the oldest first: all that a node took on which was not the adversary's.
  const std::map<std::string, std::vector<CertifiedEpoch>>& epochs() const { return epochs_; }
  // The epoch that the node has stored; 0: it does not know the root.
  std::uint64_t epoch_at(const NodeHost& node, const std::string& root) const;
  // Whether the node is in this epoch, and its token has the key of its share.
  bool has_share(const NodeHost& node, const CertifiedEpoch& epoch) const;
  // Whether it was shown the certificate, and has said that it does not remember its confirm.
  bool has_forgotten(const NodeHost& node, const CertifiedEpoch& epoch) const;

  // --- what happens outside the nodes
  void expect_key(const std::string& root, const ed25519::Point& key) {
    keys_.emplace(root, key.bytes());
  }
  // The operators take this drill or retirement back: any node may sign again from now on.
  void taken_back(const ceremony::Retirement& retirement) { taken_back_.insert(id(retirement)); }
  // P8: the holder of an imported key has destroyed it.
  void key_destroyed(const ceremony::Proposal& import, Time now);
  // From now on the root's shares may go, and at the end they must have.
  void retiring(const std::string& root) { retiring_.insert(root); }
  bool is_retiring(const std::string& root) const { return retiring_.contains(root); }
  // Nobody will repair this root's damaged members, so P7 and P8 are not demanded of those.
  void leave_unrepaired(const std::string& root) { unrepaired_.insert(root); }
  bool is_repaired(const std::string& root) const { return !unrepaired_.contains(root); }
  // P7: the adversary breaks into the node, and opens with its token every share that it ever
  // stored. Gives the transcripts of the epochs whose keys are not there.
  std::set<encoding::Hash> broken_into(NodeHost& node);

  // P8 of nodes that nothing was taken from: for before a repair, which would hide a loss.
  void check_undamaged(Time now);

  // --- Witness
  void judged(NodeHost& node, std::span<const node::ClientCall> calls,
              std::span<const std::optional<node::Answer>> answers) override;
  void started(NodeHost& node) override;
  void signed_by_quorum(ClientHost& client, const Request& request, const signing::Finished& end,
                        std::size_t sessions) override;

 private:
  struct Stored {
    encoding::Hash transcript{};
    std::uint64_t epoch = 0;
    ceremony::Id ceremony{};
    bool has_share = false;
  };
  struct Seen {
    std::map<std::string, Stored> roots;
    std::set<custody::KeyId> keys;                     // that its token ever had
    std::map<ByteArray<32>, std::uint64_t> pairs;      // hiding commitment -> epoch
    std::map<std::string, std::uint64_t> timed_until;  // of the last timed refresh, by root
    std::set<ceremony::Id> opened;
    std::set<Bytes> forgotten;                       // proposals
    std::map<Bytes, std::uint64_t> first_refused_s;  // by a certificate's proposal
    std::vector<ceremony::Retirement> retirements;   // that it has said to have taken
  };

  void inspect(NodeHost& node);
  bool add_epoch(NodeHost& node, const ceremony::Id& id, const ceremony::EpochRecord& record);
  void note_refusal(NodeHost& node, const node::Call& call, const node::Answer& answer);
  bool was_notified_too_late(const NodeHost& node, const CertifiedEpoch& loser) const;
  void check_answer(NodeHost& node, const node::Call& call, const node::Answer& answer);
  void check_signing(NodeHost& node, const node::SignCall& call, frost::Identifier signer);
  void check_timer(NodeHost& node, const ceremony::call::Open& call);
  void check_member(NodeHost& node, Time now);
  void check_token(NodeHost& node, Time now);
  void check_secrets(Time now);
  void check_roots(const std::vector<NodeHost*>& nodes, Time now) override;

  std::vector<NodeHost*> watched_;
  std::map<std::string, Seen> seen_;  // by the node's name
  std::map<std::string, std::vector<CertifiedEpoch>> epochs_;
  std::map<std::string, ByteArray<32>> keys_;  // root ids
  std::set<std::string> retiring_;
  std::set<std::string> unrepaired_;
  std::set<ceremony::Id> taken_back_;
};

}  // namespace quorate::sim
