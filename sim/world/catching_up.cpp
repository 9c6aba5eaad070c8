// Carries the questions of epochs::CatchUp.

#include "client/rpc/catching_up.h"

#include "sim/world/client_host.h"
#include "sim/world/person.h"

namespace quorate::sim {

class CatchUpJob final : public ClientHost::Job {
 public:
  CatchUpJob(ClientHost& host, epochs::Search search, std::function<void()> then)
      : host_(host), core_(std::move(search)), then_(std::move(then)) {}

  void begin(std::uint64_t id) {
    id_ = id;
    tell(epochs::Tick{});
    for (std::size_t node = 0; node < host_.roster().size(); ++node) {
      if (const auto& problem = host_.problem(node)) lost(node, *problem);
    }
  }
  void lost(std::size_t node, const std::string& why) override {
    tell(epochs::Lost{host_.roster()[node].identity, why});
  }
  void back(std::size_t node) override { tell(epochs::Reconnected{host_.roster()[node].identity}); }
  void deadline() override {
    if (std::exchange(is_over_, true)) return;
    host_.pin_if_newer(core_.newest());
    host_.world().queue.in(0, [&host = host_, then = then_] {
      host.sweep_jobs();
      then();
    });
  }
  bool is_over() const override { return is_over_; }

 private:
  void tell(const epochs::News& news) {
    if (is_over_) return;
    for (const epochs::Question& question : core_.handle(host_.now_ms(), news)) {
      host_.ask(question, core_.newest(), id_, [this](const epochs::Reply& reply) { tell(reply); });
    }
    if (core_.is_settled()) return deadline();
    const std::optional<std::uint64_t> due = core_.wake_at();
    if (!due || std::exchange(wake_ms_, *due) == *due) return;
    host_.world().queue.at(*due * millisecond, [this, alive = std::weak_ptr(alive_)] {
      if (alive.lock()) tell(epochs::Tick{});
    });
  }

  ClientHost& host_;
  epochs::CatchUp core_;
  std::function<void()> then_;
  std::uint64_t id_ = 0;
  std::uint64_t wake_ms_ = 0;
  bool is_over_ = false;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

void ClientHost::ask(const epochs::Question& question, const ceremony::EpochRecord& root,
                     std::uint64_t job, std::function<void(const epochs::Reply&)> replied) {
  constexpr std::size_t lane = std::numeric_limits<std::size_t>::max();  // attempts count from 0
  const std::size_t place = *place_of(question.node);
  const home::RosterNode node{roster_[place].name,
                              "",
                              {},
                              question.node,
                              key_of(world_.seed, roster_[place].name + "/cosigner").public_key()};
  ask(
      place, job, driver::epochs_ask(question),
      [root, node, replied = std::move(replied)](const wire::v1::Answer& answer) {
        replied(driver::epochs_reply(root, node, layout::Protocol::v2, answer));
      },
      lane);
}

void ClientHost::catch_up(const ceremony::EpochRecord& root, Time deadline,
                          std::function<void()> then) {
  epochs::Search search{pinned(root), {}};
  for (const RosterLine& line : roster_) search.nodes.push_back(line.identity);
  search.roster_size = roster_.size();
  auto job = std::make_unique<CatchUpJob>(*this, std::move(search), std::move(then));
  CatchUpJob& begun = *job;
  begun.begin(begin(std::move(job), deadline));
}

}  // namespace quorate::sim
