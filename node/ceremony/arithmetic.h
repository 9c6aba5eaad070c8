// The arithmetic of RSA ceremonies takes from milliseconds to seconds, so a step leaves it to an errand
// (platform/containers/errands.h). The step then fails with `busy` before it has changed anything, and is taken
// again from its start once the result is there.

#pragma once

#include <type_traits>
#include <vector>

#include "platform/containers/errands.h"
#include "proto/ceremony/transcript.h"

namespace quorate::node {

class Arithmetic {
 public:
  // What a computation is, and all that it reads beside the proposal.
  struct Inputs {
    std::string_view what;
    const std::vector<layout::Signed>& messages;
    std::vector<ByteView> others{};
  };

  // Around each step. `errand` null: the step computes by itself.
  void begin_step(std::optional<Errand>* errand) { errand_ = errand; }
  void end_step();
  // Drops all results, and waits for no errand that was given out.
  void forget_errands() { errands_ = Errands(); }

  // `work` returns a Result or a Checked, and may run on any thread.
  template <typename Work, typename Out = std::invoke_result_t<const Work&>>
  Out result_of(const ceremony::Proposal& proposal, const Inputs& inputs, const Work& work) {
    if (errand_ == nullptr || !proposal.is_rsa()) return work();
    const Errands::Key key = key_of(proposal, inputs);
    if (const Out* done = errands_.find<Out>(key)) {
      used_.push_back(key);
      return *done;
    }
    *errand_ = errands_.errand_for(key, work);
    if (!errand_->has_value()) return work();
    Error later{Code::busy, "this node is computing"};
    if constexpr (std::is_same_v<typename Out::error_type, Error>) {
      return Unexpected(std::move(later));
    } else {
      return Unexpected(ceremony::Fault{std::move(later), std::nullopt});
    }
  }

 private:
  static Errands::Key key_of(const ceremony::Proposal& proposal, const Inputs& inputs);

  Errands errands_;
  std::optional<Errand>* errand_ = nullptr;
  std::vector<Errands::Key> used_;  // by this step
};

}  // namespace quorate::node
