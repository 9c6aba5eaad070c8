#include "sim/availability/cores.h"

#include <deque>
#include <map>

#include "crypto/base/invariant.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/session.h"
#include "sim/world/disk.h"
#include "sim/world/events.h"
#include "sim/world/process.h"
#include "sim/world/token.h"
#include "sim/world/world.h"

namespace quorate::sim::availability {
namespace {

constexpr Time for_ever = ~Time{0};

// One node: what lasts, and the core over it.
class Host {
 public:
  Host(const std::string& name, Seed seed)
      : entropy_(seed, name + "/entropy"),
        disk_(name, seed),
        token_(name, seed, Card::fresh(entropy_)),
        identity_(ed25519::SigningKey::draw(entropy_)),
        cosigner_(ed25519::SigningKey::draw(entropy_)),
        process_({config_, "/node.db", disk_, token_, entropy_, identity_, cosigner_}) {}
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;
  ~Host() = default;

  Status start(const Setting& setting, const std::string& name, const node::Now& now) {
    QUORATE_TRY(config_, config::parse(setting.node_toml(name), "node.toml"));
    return process_.start(setting.policy(), now);
  }
  node::Answer ask(const ed25519::Point& client, node::Ask what, const node::Now& now) {
    std::optional<node::Answer> answer = process_.ask(client, std::move(what), now);
    QUORATE_INVARIANT(answer.has_value());  // nobody here comes with an identity provider's token
    return *std::move(answer);
  }
  const ed25519::SigningKey& identity() const { return identity_; }
  SimToken& token() { return token_; }

 private:
  StreamEntropy entropy_;
  Disk disk_;
  SimToken token_;
  ed25519::SigningKey identity_;
  ed25519::SigningKey cosigner_;
  config::NodeConfig config_;
  NodeProcess process_;
};

node::Now now_at(std::uint64_t now_ms) {
  return {now_ms, {static_cast<std::int64_t>(now_ms - std::uint64_t{begin_of_time_s} * 1000), 0}};
}

class RealCores final : public Cores {
 public:
  RealCores(const Quorum& quorum, Seed seed)
      : quorum_(&quorum),
        entropy_(seed, "availability/client"),
        client_(ed25519::SigningKey::draw(entropy_)),
        setting_(seed, names(quorum.nodes.size()), {client_.public_key()}) {
    for (const std::string& name : setting_.nodes()) {
      hosts_.push_back(std::make_unique<Host>(name, seed));
    }
  }

  Status begin() {
    const std::uint64_t now_ms = std::uint64_t{begin_of_time_s} * 1000;
    std::map<std::string, ed25519::Point> members;
    for (std::size_t i = 0; i < hosts_.size(); ++i) {
      QUORATE_CHECK(hosts_[i]->start(setting_, setting_.nodes()[i], now_at(now_ms)));
      members.emplace(setting_.nodes()[i], hosts_[i]->identity().public_key());
    }
    ceremony_leader::Plan plan =
        setting_.propose("files", "file", quorum_->threshold, members, now_ms / 1000);
    return lead(std::move(plan), now_ms);
  }

  const ceremony::EpochRecord& record() const override { return *record_; }
  frost::Identifier member(std::size_t node) const override { return members_[node]; }
  std::size_t node_of(frost::Identifier member) const override { return places_.at(member); }

  Request request(std::uint64_t now_ms) override {
    const std::uint64_t now_s = now_ms / 1000;
    return setting_.request(++requests_, *record_, setting_.file(*record_, now_s),
                            setting_.requester(), 0, now_s);
  }
  coordinator::Task task(const Request& request) const override {
    coordinator::Task task{
        *record_, "sim", {}, statement::request_id(request.statement), request.to_be_signed};
    for (std::size_t i = 0; i < members_.size(); ++i) {
      task.names.emplace(members_[i], setting_.nodes()[i]);
    }
    return task;
  }

  void set_token(std::size_t node, bool is_there) override {
    hosts_[node]->token().fail_until(is_there ? 0 : for_ever, custody::State::absent);
  }

  coordinator::Event commitments(std::size_t node, std::uint32_t count,
                                 std::uint64_t now_ms) override {
    return ask(node, node::Commit{record_->root_id(), record_->members.epoch, count}, now_ms);
  }
  coordinator::Event partial(std::size_t node, const Request& request,
                             const std::vector<frost::EncodedCommitment>& session,
                             std::uint64_t now_ms) override {
    coordinator::Event event =
        ask(node, node::SignAsk{request.bytes, record_->root_id(), record_->members.epoch, session},
            now_ms);
    auto* arrived = std::get_if<coordinator::PartialArrived>(&event);
    if (arrived != nullptr && quorum_->nodes[node].lies) spoil(*arrived, node);
    return event;
  }

 private:
  // The nodes' own names: an operator's may hold what no node.toml would.
  static std::vector<std::string> names(std::size_t count) {
    std::vector<std::string> made;
    for (std::size_t i = 0; i < count; ++i) made.push_back("node-" + std::to_string(i + 1));
    return made;
  }

  Status lead(ceremony_leader::Plan plan, std::uint64_t now_ms) {
    std::map<frost::Identifier, std::size_t> places;
    for (const auto& [member, name] : plan.names) {
      for (std::size_t i = 0; i < hosts_.size(); ++i) {
        if (setting_.nodes()[i] == name) places.emplace(member, i);
      }
    }
    QUORATE_TRY(ceremony_leader::Leader leader, ceremony_leader::Leader::make(std::move(plan)));
    std::deque<ceremony_leader::Action> todo;
    for (ceremony_leader::Action& action : leader.handle(now_ms, ceremony_leader::Start{}))
      todo.push_back(action);
    while (!todo.empty()) {
      const ceremony_leader::Action action = std::move(todo.front());
      todo.pop_front();
      if (const auto* finished = std::get_if<ceremony_leader::Finished>(&action)) {
        record_ = finished->record;
        places_ = std::move(places);
        for (const auto& [member, place] : places_) members_.push_back(member);
        for (const auto& [member, place] : places_) members_[place] = member;
        return Done{};
      }
      if (const auto* failed = std::get_if<ceremony_leader::Failed>(&action)) {
        Error error = failed->report.error;
        return Unexpected(std::move(error));
      }
      const auto* send = std::get_if<ceremony_leader::Send>(&action);
      if (send == nullptr) continue;  // progress, and waking up: nobody waits here
      const node::Answer answer =
          hosts_[places.at(send->member)]->ask(client_.public_key(), send->ask, now_at(now_ms));
      const ceremony_leader::Event event = ceremony_event(send->member, answer);
      for (ceremony_leader::Action& next : leader.handle(now_ms, event)) {
        todo.push_back(std::move(next));
      }
    }
    return fail(Code::internal, "the ceremony ended with nothing");
  }

  coordinator::Event ask(std::size_t node, node::Ask what, std::uint64_t now_ms) {
    const node::Answer answer =
        hosts_[node]->ask(client_.public_key(), std::move(what), now_at(now_ms));
    return signing_event(*record_, members_[node], answer);
  }

  void spoil(coordinator::PartialArrived& arrived, std::size_t node) const {
    Result<signing::PartialBody> body = signing::decode_partial(arrived.partial.body);
    QUORATE_INVARIANT(body.has_value());
    body->partial.value = body->partial.value + ed25519::Scalar::of(1);
    const Bytes bytes = signing::encode(*body);
    arrived.partial = {bytes,
                       layout::sign(hosts_[node]->identity(), signing::partial_label, bytes)};
  }

  const Quorum* quorum_;
  StreamEntropy entropy_;
  ed25519::SigningKey client_;
  Setting setting_;
  std::vector<std::unique_ptr<Host>> hosts_;
  std::optional<ceremony::EpochRecord> record_;
  std::vector<frost::Identifier> members_;  // by node
  std::map<frost::Identifier, std::size_t> places_;
  std::uint64_t requests_ = 0;
};

}  // namespace

Result<std::unique_ptr<Cores>> Cores::make(const Quorum& quorum, Seed seed) {
  begin_run(seed);
  auto made = std::make_unique<RealCores>(quorum, seed);
  QUORATE_CHECK(made->begin());
  return std::unique_ptr<Cores>(std::move(made));
}

}  // namespace quorate::sim::availability
