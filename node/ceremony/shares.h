// What a member asks of custody when members deal to each other: the one place where those steps
// depend on the root's algorithm. A whole RSA key from a dealer is dealing.cpp's.

#pragma once

#include <type_traits>
#include <vector>

#include "node/ceremony/held_root.h"
#include "platform/containers/background_jobs.h"
#include "proto/ceremony/message.h"
#include "proto/ceremony/transcript.h"

namespace quorate::node {

// The arithmetic of RSA ceremonies takes from milliseconds to seconds, so a step leaves it to a
// background job (platform/containers/background_jobs.h). The step then fails with `busy` before it
// has changed anything, and is taken again from its start once the result is there.

class Arithmetic {
 public:
  // What a computation is, and all that it reads beside the proposal.
  struct Inputs {
    std::string_view what;
    const std::vector<layout::Signed>& messages;
    std::vector<ByteView> others{};
  };

  // Around each step. `job` null: the step computes by itself.
  void begin_step(std::optional<BackgroundJob>* job) { job_ = job; }
  void end_step();
  // Drops all results, and waits for no background job that was given out.
  void forget_jobs() { jobs_ = BackgroundJobs(); }

  // `work` returns a Result or a Checked, and may run on any thread.
  template <typename Work, typename Out = std::invoke_result_t<const Work&>>
  Out result_of(const ceremony::Proposal& proposal, const Inputs& inputs, const Work& work) {
    if (job_ == nullptr || !proposal.is_rsa()) return work();
    const BackgroundJobs::Key key = key_of(proposal, inputs);
    if (const Out* done = jobs_.find<Out>(key)) {
      used_.push_back(key);
      return *done;
    }
    *job_ = jobs_.job_for(key, work);
    if (!job_->has_value()) return work();
    Error later{Code::busy, "this node is computing"};
    if constexpr (std::is_same_v<typename Out::error_type, Error>) {
      return Unexpected(std::move(later));
    } else {
      return Unexpected(ceremony::Fault{std::move(later), std::nullopt});
    }
  }

 private:
  static BackgroundJobs::Key key_of(const ceremony::Proposal& proposal, const Inputs& inputs);

  BackgroundJobs jobs_;
  std::optional<BackgroundJob>* job_ = nullptr;
  std::vector<BackgroundJobs::Key> used_;  // by this step
};

// The deals for this node, with all checked that is public. It refers to the ceremony's row and to the root.
struct Received {
  ceremony::Id ceremony;
  ceremony::Proposal proposal;
  frost::Identifier holder;  // this node, in the target
  ByteView sealed_receive_keys;
  const HeldRoot* refreshed;  // the root whose share is added to, or null
  std::vector<layout::Signed> hellos;
  std::vector<layout::Signed> deals;
  std::vector<ceremony::Deal> decoded;
};

struct NewShare {
  ceremony::EpochRecord record;
  store::SealedShare sealed;
};

// `own` is the root that the proposal begins from; null where it creates one. `order` follows from the hellos.
Result<ceremony::Dealt> deal_shares(custody::Custody& custody, Arithmetic& arithmetic,
                                    const ceremony::Proposal& proposal,
                                    const std::vector<layout::Signed>& hellos,
                                    custody::DealOrder order, const HeldRoot* own);

// Both accuse the first dealer who gave this node no share that fits. Checking makes nothing.
Result<std::optional<custody::Accusation>> check_shares(custody::Custody& custody,
                                                        Arithmetic& arithmetic,
                                                        const Received& received);
Result<std::variant<NewShare, custody::Accusation>> combine_shares(custody::Custody& custody,
                                                                   Arithmetic& arithmetic,
                                                                   const Received& received);

}  // namespace quorate::node
