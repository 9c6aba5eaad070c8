#include "proto/wire/spare_messages.h"

#include <mutex>
#include <vector>

namespace quorate::wire {
namespace {

// A buffer keeps the largest size that it has had, so these three bound what peers can leave here.
constexpr std::size_t max_spares = 256;
constexpr std::size_t max_spare_size = 2560;
constexpr int max_spare_commitments = 4;

template <typename Message>
class Spares {
 public:
  static Spares& instance() {
    static auto* const spares = new Spares;  // never destroyed, since threads may outlive main()
    return *spares;
  }

  Message take() {
    const std::lock_guard lock(mutex_);
    if (messages_.empty()) return {};
    Message message = std::move(messages_.back());
    messages_.pop_back();
    return message;
  }

  void put(Message message) {
    const std::lock_guard lock(mutex_);
    if (messages_.size() < max_spares) messages_.push_back(std::move(message));
  }

 private:
  std::mutex mutex_;
  std::vector<Message> messages_;
};

// Clear() would free a message's parts, so they are taken out, cleared, and put into a cleared one.
template <typename Part>
Part* cleared(Part* part) {
  if (part != nullptr) part->Clear();
  return part;
}

}  // namespace

v1::Ask spare_call() { return Spares<v1::Ask>::instance().take(); }

v1::Answer spare_answer() { return Spares<v1::Answer>::instance().take(); }

void recycle(v1::Ask call) {
  if (!call.has_sign() || call.sign().commitments_size() > max_spare_commitments ||
      call.ByteSizeLong() > max_spare_size)
    return;
  v1::Ask spare;
  spare.set_allocated_sign(cleared(call.release_sign()));
  Spares<v1::Ask>::instance().put(std::move(spare));
}

void recycle(v1::Answer answer) {
  if (!answer.has_partial() || answer.partial().fresh().pairs_size() > max_spare_commitments ||
      answer.ByteSizeLong() > max_spare_size)
    return;
  v1::Partial& partial = *answer.mutable_partial();
  v1::Signed* const body = partial.release_partial();
  v1::Commitments* const fresh = partial.release_fresh();
  v1::Brief* const brief = partial.release_brief();
  partial.Clear();
  partial.set_allocated_partial(cleared(body));
  partial.set_allocated_fresh(cleared(fresh));
  partial.set_allocated_brief(cleared(brief));
  v1::Answer spare;
  spare.set_allocated_partial(answer.release_partial());
  Spares<v1::Answer>::instance().put(std::move(spare));
}

}  // namespace quorate::wire
