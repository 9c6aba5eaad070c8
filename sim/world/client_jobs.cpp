// What a client host does at a time: one signature, one ceremony. The cores decide; this carries.

#include <algorithm>
#include <array>
#include <utility>

#include "client/rpc/answer.h"
#include "client/rpc/catching_up.h"
#include "client/signing/follower.h"
#include "crypto/base/invariant.h"
#include "sim/world/client_host.h"
#include "sim/world/setting.h"

namespace quorate::sim {

using frost::Identifier;

class SigningJob final : public ClientHost::Job {
 public:
  SigningJob(ClientHost& host, Request request, bool keeps_pairs)
      : host_(host), request_(std::move(request)), keeps_pairs_(keeps_pairs) {
    signing::Names names;
    for (const RosterLine& line : host_.roster()) names.emplace(line.identity, line.name);
    const ceremony::EpochRecord& root = host_.pinned(request_.root);
    signing::Task task{
        root,      "sim", {}, statement::request_id(request_.statement), request_.to_be_signed,
        host.hedge};
    constexpr std::array ways = {Asking::to_hand_on, Asking::in_full, Asking::briefly,
                                 Asking::briefly};
    const Asking asking = host.asking.value_or(ways.at(task.request_id[0] % ways.size()));
    if (asking != Asking::to_hand_on) task.verdicts = ledger::Use::kept;
    task.wants_brief = asking == Asking::briefly;
    task.spreads_load = task.wants_brief && task.request_id[1] % 2 == 0;
    auto follower = signing::Follower::make(signing::in_epoch(std::move(task), root, names), names,
                                            host_.latencies_);
    QUORATE_INVARIANT(follower.has_value());  // the record came out of a ceremony
    follower_.emplace(*std::move(follower));
  }

  void begin(std::uint64_t id) {
    id_ = id;
    signing::Start start;
    if (keeps_pairs_) start.cached = host_.cache_.take(host_.now_ms(), follower_->record_of(0));
    tell(start);
    for (std::size_t node = 0; node < host_.roster().size(); ++node) {
      if (const auto& problem = host_.problem(node)) lost(node, *problem);
    }
  }
  void lost(std::size_t node, const std::string& reason) override {
    tell(signing::EpochLost{host_.roster()[node].identity, reason});
  }
  void back(std::size_t node) override {
    tell(signing::EpochReconnected{host_.roster()[node].identity});
  }
  void deadline() override { tell(signing::Deadline{}); }
  bool is_over() const override { return is_over_; }

 private:
  void tell(const signing::EpochEvent& event) {
    if (is_over_) return;
    for (const signing::EpochAction& action : follower_->handle(host_.now_ms(), event)) {
      std::visit([this](const auto& step) { perform(step); }, action);
    }
  }
  void perform(const signing::EpochCall& action) {
    if (!may_ask(action.node)) return;
    const ceremony::EpochRecord& record = follower_->record_of(action.attempt);
    const std::size_t index = *host_.place_of(action.node);
    const auto* sign = std::get_if<signing::RequestPartial>(&action.what);
    if (sign != nullptr) {
      if (std::ranges::count(sessions_, sign->commitments) == 0)
        sessions_.push_back(sign->commitments);
      host_.world().trace.say(host_.world().queue.now(), host_.name(), [&] {
        return "#" + std::to_string(request_.number) + " session " +
               std::to_string(sessions_.size()) + ": asks " + host_.roster()[index].name;
      });
    }
    const auto answered =
        [this, attempt = action.attempt,
         member = record.members.find(action.node)->index](const wire::v1::Answer& answer) {
          tell(signing::EpochAnswered{
              attempt, rpc::signing_event(follower_->record_of(attempt), member, answer)});
        };
    host_.call(index, id_,
               sign != nullptr ? rpc::signing_call(record, request_.bytes, *sign)
                               : rpc::commit_call(record),
               answered, action.attempt);
  }
  void perform(const signing::Question& question) {
    if (!may_ask(question.node)) return;
    host_.call(question, request_.root, id_, [this](const signing::Reply& reply) { tell(reply); });
  }
  void perform(const signing::WakeAt& action) {
    const std::uint64_t wake = ++wake_;
    const Time at = std::max(action.time_ms * millisecond, host_.world().queue.now());
    host_.world().queue.at(at, [this, alive = std::weak_ptr(alive_), wake] {
      if (alive.lock() && wake == wake_) tell(signing::EpochTick{});
    });
  }
  void perform(const signing::Finished& end) {
    is_over_ = true;
    span_.reset();
    keep_pairs_and_epoch();
    host_.world().trace.event(host_.world().queue.now(), host_.name(), "signed", end.signature);
    host_.world().trace.say(host_.world().queue.now(), host_.name(), [&] {
      return "#" + std::to_string(request_.number) + " signed, sessions " +
             std::to_string(sessions_.size());
    });
    host_.world().witness.signed_by_quorum(host_, request_, end, sessions_.size());
  }
  void perform(const signing::Failed& end) {
    is_over_ = true;
    span_.reset();
    keep_pairs_and_epoch();
    host_.world().trace.event(host_.world().queue.now(), host_.name(), "failed");
    host_.world().trace.say(host_.world().queue.now(), host_.name(), [&] {
      return "#" + std::to_string(request_.number) + " failed: " + end.report.summary();
    });
    host_.world().witness.gave_up(host_, request_, end.report);
  }
  bool may_ask(const ed25519::Point& node) {
    if (++calls_[node] == many_calls) host_.world().witness.pressed(host_, request_, many_calls);
    return calls_[node] <= many_calls;  // else the run has failed; it need not go on for ever
  }
  void keep_pairs_and_epoch() {
    if (keeps_pairs_) host_.cache_.give_back(follower_->task().record, follower_->leftovers());
    if (const auto* proven = follower_->proven()) host_.pin_if_newer(proven->record);
  }

  ClientHost& host_;
  Request request_;
  bool keeps_pairs_;
  Activities::Span span_ = host_.world().activities.begin(Activity::signing);
  std::uint64_t id_ = 0;
  std::optional<signing::Follower> follower_;
  std::vector<std::vector<frost::EncodedCommitment>> sessions_;
  // Of one node in one request. Sessions are bounded, and so is the patience of a client.
  static constexpr std::size_t many_calls = 400;
  std::map<ed25519::Point, std::size_t> calls_;
  std::uint64_t wake_ = 0;
  bool is_over_ = false;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

class CeremonyJob final : public ClientHost::Job {
 public:
  CeremonyJob(ClientHost& host, ceremony::Leader leader, LeaderHooks hooks)
      : host_(host), leader_(std::move(leader)), hooks_(std::move(hooks)) {
    for (const ceremony::Party& party : ceremony::parties(leader_.proposal())) {
      if (party.is_holder && hooks_.holder) holder_ = party.number;
      const auto index = host_.place_of(party.identity);
      if (!index) continue;
      nodes_.emplace(*index, party.number);
      indexes_.emplace(party.number, *index);
    }
  }

  void begin(std::uint64_t id, ceremony::Begin how) {
    id_ = id;
    tell(ceremony::Start{how});
    for (const auto& [index, member] : nodes_) {
      if (const auto& problem = host_.problem(index)) tell(ceremony::Lost{member, *problem});
    }
  }
  void lost(std::size_t node, const std::string& reason) override {
    if (const auto member = nodes_.find(node); member != nodes_.end()) {
      tell(ceremony::Lost{member->second, reason});
    }
  }
  void back(std::size_t node) override {
    if (const auto member = nodes_.find(node); member != nodes_.end()) {
      tell(ceremony::Reconnected{member->second});
    }
  }
  void deadline() override { tell(ceremony::Deadline{}); }
  bool is_over() const override { return is_over_; }

 private:
  void tell(const ceremony::Event& event) {
    if (is_over_) return;
    for (const ceremony::Action& action : leader_.handle(host_.now_ms(), event)) {
      if (!is_over_) std::visit([this](const auto& step) { perform(step); }, action);
    }
  }
  // Each line names the root, so that one ceremony can be followed.
  template <typename Words>
  void say(Words&& make_text) {
    host_.world().trace.say(host_.world().queue.now(), host_.name(),
                            [&] { return "root " + leader_.proposal().root + ": " + make_text(); });
  }
  void end_with(std::optional<CeremonyEnd> end) {
    is_over_ = true;
    span_.reset();
    if (!end) say([] { return std::string("** the leader is killed **"); });
    if (!hooks_.ended) return;
    host_.world().queue.in(0, [&host = host_, ended = hooks_.ended, end = std::move(end)] {
      host.sweep_jobs();
      ended(end);
    });
  }
  void ask_holder(const ceremony::call::Hellos& call) {
    const std::optional<encoding::Signed> deal = hooks_.holder(call.messages);
    if (!deal) return end_with(std::nullopt);
    host_.world().queue.in(millisecond, [this, alive = std::weak_ptr(alive_), deal] {
      if (alive.lock()) tell(ceremony::MessageArrived{*holder_, *deal});
    });
  }
  void perform(const ceremony::Send& action) {
    if (hooks_.dies && hooks_.dies()) return end_with(std::nullopt);
    if (action.member == holder_) return ask_holder(std::get<ceremony::call::Hellos>(action.call));
    const auto index = indexes_.find(action.member);
    if (index == indexes_.end()) return;
    const std::weak_ptr<int> alive = alive_;
    host_.call(index->second, id_, rpc::ceremony_call(action.call),
               [this, alive, member = action.member](const wire::v1::Answer& answer) {
                 if (alive.lock()) tell(rpc::ceremony_event(member, answer));
               });
  }
  void perform(const ceremony::Progress& action) {
    // `2 of 5 have dealt their shares; waiting for ...`: once for each step, not for each member.
    if (!host_.world().trace.is_read()) return;
    const std::size_t begin = std::min(action.text.find(" of "), action.text.size());
    const std::string step = action.text.substr(begin, action.text.find(';') - begin);
    if (std::exchange(step_, step) != step) say([&] { return action.text; });
  }
  void perform(const ceremony::WakeAt& action) {
    const std::uint64_t wake = ++wake_;
    const Time at = std::max(action.time_ms * millisecond, host_.world().queue.now());
    host_.world().queue.at(at, [this, alive = std::weak_ptr(alive_), wake] {
      if (alive.lock() && wake == wake_) tell(ceremony::Tick{});
    });
  }
  void perform(const ceremony::Finished& end) {
    if (hooks_.dies && hooks_.dies()) return end_with(std::nullopt);
    end_with(end);
    host_.pin_if_newer(end.record);
    host_.world().trace.event(host_.world().queue.now(), host_.name(), "root created",
                              leader_.id());
    say([&] {
      const ceremony::Kind kind = leader_.proposal().kind;
      if (kind == ceremony::Kind::create) return std::string("created");
      return std::string(name(kind)) + " done, epoch " + std::to_string(end.record.members.epoch);
    });
    host_.world().witness.created(host_, end);
  }
  void perform(const ceremony::Failed& end) {
    end_with(end);
    host_.world().trace.event(host_.world().queue.now(), host_.name(), "ceremony failed",
                              leader_.id());
    say([&] {
      std::string text = "ceremony failed: " + end.report.error.message;
      for (const ceremony::MemberReport& member : end.report.members) {
        text += "; " + ceremony::text(member);
      }
      return text;
    });
    host_.world().witness.broke_off(host_, leader_.id(), end.report);
  }

  ClientHost& host_;
  ceremony::Leader leader_;
  LeaderHooks hooks_;
  Activities::Span span_ = host_.world().activities.begin(activity_of(leader_.proposal()));
  std::optional<Identifier> holder_;
  std::uint64_t id_ = 0;
  std::map<std::size_t, Identifier> nodes_;
  std::map<Identifier, std::size_t> indexes_;
  std::uint64_t wake_ = 0;
  std::string step_;
  bool is_over_ = false;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

void ClientHost::sign(Request request, Time deadline, bool keeps_pairs) {
  world_.witness.requested(*this, request);
  world_.trace.say(world_.queue.now(), name_, [&] {
    return "#" + std::to_string(request.number) + " is to be signed by root " + request.root.root;
  });
  auto job = std::make_unique<SigningJob>(*this, std::move(request), keeps_pairs);
  SigningJob& started_job = *job;
  started_job.begin(begin(std::move(job), deadline));
  sweep_jobs();
}

void ClientHost::lead(ceremony::Plan plan, ceremony::Begin how, Time deadline, LeaderHooks hooks) {
  Result<ceremony::Leader> leader = ceremony::Leader::make(std::move(plan));
  QUORATE_INVARIANT(leader.has_value());
  auto job = std::make_unique<CeremonyJob>(*this, *std::move(leader), std::move(hooks));
  CeremonyJob& started_job = *job;
  started_job.begin(begin(std::move(job), deadline), how);
  sweep_jobs();
}

// Carries the questions of signing::CatchUp.

class CatchUpJob final : public ClientHost::Job {
 public:
  CatchUpJob(ClientHost& host, signing::Search search, std::function<void()> then)
      : host_(host), core_(std::move(search)), then_(std::move(then)) {}

  void begin(std::uint64_t id) {
    id_ = id;
    tell(signing::EpochTick{});
    for (std::size_t node = 0; node < host_.roster().size(); ++node) {
      if (const auto& problem = host_.problem(node)) lost(node, *problem);
    }
  }
  void lost(std::size_t node, const std::string& reason) override {
    tell(signing::EpochLost{host_.roster()[node].identity, reason});
  }
  void back(std::size_t node) override {
    tell(signing::EpochReconnected{host_.roster()[node].identity});
  }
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
  void tell(const signing::CatchUpEvent& event) {
    if (is_over_) return;
    for (const signing::Question& question : core_.handle(host_.now_ms(), event)) {
      host_.call(question, core_.newest(), id_,
                 [this](const signing::Reply& reply) { tell(reply); });
    }
    if (core_.is_settled()) return deadline();
    const std::optional<std::uint64_t> due = core_.wake_at();
    if (!due || std::exchange(wake_ms_, *due) == *due) return;
    host_.world().queue.at(*due * millisecond, [this, alive = std::weak_ptr(alive_)] {
      if (alive.lock()) tell(signing::EpochTick{});
    });
  }

  ClientHost& host_;
  signing::CatchUp core_;
  std::function<void()> then_;
  std::uint64_t id_ = 0;
  std::uint64_t wake_ms_ = 0;
  bool is_over_ = false;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

void ClientHost::call(const signing::Question& question, const ceremony::EpochRecord& root,
                      std::uint64_t job, std::function<void(const signing::Reply&)> replied) {
  constexpr std::size_t lane = std::numeric_limits<std::size_t>::max();  // attempts count from 0
  const std::size_t index = *place_of(question.node);
  const home::RosterNode node{roster_[index].name,
                              "",
                              {},
                              question.node,
                              key_of(world_.seed, roster_[index].name + "/cosigner").public_key()};
  call(
      index, job, rpc::epochs_call(question),
      [root, node, replied = std::move(replied)](const wire::v1::Answer& answer) {
        replied(rpc::epochs_reply(root, node, encoding::Protocol::v2, answer));
      },
      lane);
}

void ClientHost::catch_up(const ceremony::EpochRecord& root, Time deadline,
                          std::function<void()> then) {
  signing::Search search{pinned(root), {}};
  for (const RosterLine& line : roster_) search.nodes.push_back(line.identity);
  search.roster_size = roster_.size();
  auto job = std::make_unique<CatchUpJob>(*this, std::move(search), std::move(then));
  CatchUpJob& started_job = *job;
  started_job.begin(begin(std::move(job), deadline));
}

namespace {

class RoundJob final : public ClientHost::Job {
 public:
  RoundJob(ClientHost& host, wire::v1::Ask call, std::function<void()> then)
      : host_(host), call_(std::move(call)), then_(std::move(then)) {}

  void begin(std::uint64_t id) {
    id_ = id;
    for (std::size_t node = 0; node < host_.roster().size(); ++node) back(node);
  }
  void lost(std::size_t /*node*/, const std::string& /*why*/) override {}
  void back(std::size_t node) override {
    if (answered_.contains(node)) return;
    host_.call(node, id_, call_, [this, node](const wire::v1::Answer& /*answer*/) {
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
  wire::v1::Ask call_;
  std::function<void()> then_;
  std::uint64_t id_ = 0;
  std::set<std::size_t> answered_;
  bool is_over_ = false;
};

}  // namespace

// One ask to all nodes. What they answer the witness sees.

void ClientHost::call_all(const ceremony::Call& call, Time deadline, std::function<void()> then) {
  auto job = std::make_unique<RoundJob>(*this, rpc::ceremony_call(call), std::move(then));
  RoundJob& started_job = *job;
  started_job.begin(begin(std::move(job), deadline));
}

}  // namespace quorate::sim
