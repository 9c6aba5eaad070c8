// A Coordinator or an RsaCoordinator, by the algorithm of the task's root. Its calls are Coordinator's.

#pragma once

#include <variant>

#include "client/signing/coordinator.h"
#include "client/signing/rsa_coordinator.h"

namespace quorate::coordinator {

class AnyCoordinator {
 public:
  [[nodiscard]] static Result<AnyCoordinator> make(Task task, Latencies& latencies) {
    switch (task.record.algorithm()) {
      case ceremony::Algorithm::ed25519: {
        QUORATE_TRY(Coordinator made, Coordinator::make(std::move(task), latencies));
        return AnyCoordinator(std::move(made));
      }
      case ceremony::Algorithm::rsa:
        return AnyCoordinator(RsaCoordinator(std::move(task), latencies));
    }
    QUORATE_INVARIANT(false);
  }

  [[nodiscard]] std::vector<Action> handle(std::uint64_t now_ms, const Event& event) {
    return std::visit([&](auto& one) { return one.handle(now_ms, event); }, either_);
  }

  const Task& task() const {
    return std::visit([](const Panel& one) -> const Task& { return one.task(); }, either_);
  }

  std::vector<Leftover> leftovers() const {
    const auto* frost = std::get_if<Coordinator>(&either_);
    return frost != nullptr ? frost->leftovers() : std::vector<Leftover>{};
  }

 private:
  using Either = std::variant<Coordinator, RsaCoordinator>;
  explicit AnyCoordinator(Either either) : either_(std::move(either)) {}

  Either either_;
};

}  // namespace quorate::coordinator
