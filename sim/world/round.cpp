// One ask to all nodes. What they answer the witness sees.

#include "client/rpc/answer.h"
#include "sim/world/client_host.h"

namespace quorate::sim {
namespace {

class RoundJob final : public ClientHost::Job {
 public:
  RoundJob(ClientHost& host, wire::v1::Ask ask, std::function<void()> then)
      : host_(host), ask_(std::move(ask)), then_(std::move(then)) {}

  void begin(std::uint64_t id) {
    id_ = id;
    for (std::size_t node = 0; node < host_.roster().size(); ++node) back(node);
  }
  void lost(std::size_t /*node*/, const std::string& /*why*/) override {}
  void back(std::size_t node) override {
    if (answered_.contains(node)) return;
    host_.ask(node, id_, ask_, [this, node](const wire::v1::Answer& /*answer*/) {
      answered_.insert(node);
      if (answered_.size() == host_.roster().size()) deadline();
    });
  }
  void deadline() override {
    if (!std::exchange(is_over_, true) && then_) host_.world().queue.in(0, then_);
  }
  bool is_over() const override { return is_over_; }

 private:
  ClientHost& host_;
  wire::v1::Ask ask_;
  std::function<void()> then_;
  std::uint64_t id_ = 0;
  std::set<std::size_t> answered_;
  bool is_over_ = false;
};

}  // namespace

void ClientHost::ask_all(const ceremony::Ask& ask, Time deadline, std::function<void()> then) {
  auto job = std::make_unique<RoundJob>(*this, driver::ceremony_ask(ask), std::move(then));
  RoundJob& begun = *job;
  begun.begin(begin(std::move(job), deadline));
}

}  // namespace quorate::sim
