#include "client/rpc/acme_calls.h"

#include <algorithm>

#include "client/rpc/answer.h"
#include "client/rpc/node_connections.h"
#include "client/rpc/timer.h"
#include "proto/encoding/protocol.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"

namespace quorate::rpc {
namespace {

// How long an ask waits for a node that is known to be down, and how often that node is tried for
// one.
constexpr std::uint64_t last_chance_ms = 100;

AcmeAnswer acme_answer(const wire::v1::Ask& call, const wire::v1::Answer& answer) {
  if (answer.has_refused()) {
    const wire::v1::Refused& refused = answer.refused();
    return AcmeRefusal{refused.code(), refused.reason(), refused.wait_s()};
  }
  if (call.has_stamp() && answer.has_stamped()) {
    const wire::v1::Stamped& stamped = answer.stamped();
    return StampGiven{wire::copied(stamped.stamp()), stamped.methods(), stamped.views()};
  }
  if (!call.has_look() || !answer.has_sighting())
    return Error{Code::malformed, "its response does not match the request"};
  Result<encoding::Signed> result = wire::decode(answer.sighting());
  if (!result) return std::move(result).error();
  return *std::move(result);
}

}  // namespace

class AcmeCalls::PerNode {
 public:
  PerNode(NodeConnections& quorum, Link& link)
      : quorum_(quorum), link_(link), user_(quorum.new_user()), losses_(link.problem() ? 2 : 0) {
    link_.listen({[this](const std::string&) { on_lost(); }, [this] { on_back(); }}, user_);
  }
  ~PerNode() {
    link_.forget(user_);
    for (const auto& [user, open] : open_) link_.forget(user);
  }
  PerNode(const PerNode&) = delete;
  PerNode& operator=(const PerNode&) = delete;

  void call(wire::v1::Ask message, Milliseconds timeout, Answered answered) {
    const std::uint64_t now_ms = NodeConnections::now_ms();
    const std::size_t user = quorum_.new_user();
    Open& open = open_.try_emplace(user, quorum_.loop()).first->second;
    open.call = std::move(message);
    open.answered = std::move(answered);
    open.until_ms = now_ms + static_cast<std::uint64_t>(timeout.count());
    if (has_feature_) return send(user, open);
    if (!link_.problem()) {
      give_up_at(user, open, open.until_ms);
      return describe();
    }
    if (now_ms >= tried_ms_ + last_chance_ms) {
      tried_ms_ = now_ms;
      link_.hurry();
    }
    const std::uint64_t soon_ms = link_.is_connecting() ? tried_ms_ + last_chance_ms : now_ms;
    give_up_at(user, open, losses_ < 2 ? open.until_ms : soon_ms);
  }

 private:
  struct Open {
    explicit Open(boost::asio::io_context& loop) : deadline(loop) {}
    Timer deadline;
    wire::v1::Ask call;
    Answered answered;
    std::uint64_t until_ms = 0;
  };

  void give_up_at(std::size_t user, Open& open, std::uint64_t time_ms) {
    const std::uint64_t now_ms = NodeConnections::now_ms();
    open.deadline.after(Milliseconds(time_ms - std::min(time_ms, now_ms)), [this, user] {
      finish(user, link_.problem().value_or(Error{Code::timed_out, "it did not answer in time"}));
    });
  }

  void send(std::size_t user, Open& open) {
    give_up_at(user, open, open.until_ms);
    link_.call(
        open.call,
        [this, user](const wire::v1::Answer& answer) {
          finish(user, acme_answer(open_.at(user).call, answer));
        },
        user * Link::lanes);
  }

  void finish(std::size_t user, AcmeAnswer answer) {
    const auto found = open_.find(user);
    if (found == open_.end()) return;
    const Answered answered = std::move(found->second.answered);
    open_.erase(found);
    link_.forget(user);
    answered(std::move(answer));
  }

  void fail_all(const Error& error) {
    for (auto& [user, open] : open_)
      open.deadline.after(Milliseconds(0), [this, whose = user, error] { finish(whose, error); });
  }

  // A node without the feature is asked each time: only an ask shows that its connection has ended.
  void describe() {
    if (link_.is_awaited(user_ * Link::lanes)) return;
    wire::v1::Ask message;
    message.mutable_describe();
    link_.call(
        std::move(message), [this](const wire::v1::Answer& answer) { on_described(answer); },
        user_ * Link::lanes);
  }

  void on_described(const wire::v1::Answer& answer) {
    losses_ = 0;
    if (answer.has_refused()) return fail_all(refusal(answer.refused()));
    const auto& features = answer.description().features();
    has_feature_ = std::count(features.begin(), features.end(), encoding::acme_feature) > 0;
    if (!has_feature_) return fail_all({Code::unknown_kind, "its release does not support ACME"});
    for (auto& [user, open] : open_) send(user, open);
  }

  void on_lost() {
    has_feature_ = false;
    if (++losses_ >= 2) return fail_all(*link_.problem());
    if (!open_.empty()) link_.hurry();
  }

  void on_back() {
    if (open_.empty()) {
      losses_ = 0;  // or the next ask would take a later restart for the same outage
      return;
    }
    for (auto& [user, open] : open_) give_up_at(user, open, open.until_ms);
    describe();
  }

  NodeConnections& quorum_;
  Link& link_;
  const std::size_t user_;  // of the link, for `describe`; each ask has a number of its own
  std::uint64_t losses_;    // of connections and attempts, in the present outage
  bool has_feature_ = false;
  std::uint64_t tried_ms_ = 0;
  std::map<std::size_t, Open> open_;
};

AcmeCalls::AcmeCalls(NodeConnections& quorum) : quorum_(quorum) {}
AcmeCalls::~AcmeCalls() = default;

AcmeCalls::PerNode& AcmeCalls::of(Link& link) {
  std::unique_ptr<PerNode>& node = nodes_[&link];
  if (!node) node = std::make_unique<PerNode>(quorum_, link);
  return *node;
}

void AcmeCalls::stamp(Link& link, ByteView terms, Milliseconds timeout, Answered answered) {
  wire::v1::Ask call;
  call.mutable_stamp()->set_terms(wire::field(terms));
  of(link).call(std::move(call), timeout, std::move(answered));
}

void AcmeCalls::validate(Link& link, const WantedValidation& wanted, Milliseconds timeout,
                         Answered answered) {
  wire::v1::Ask call;
  call.mutable_look()->set_order(wire::field(wanted.order));
  call.mutable_look()->set_place(wanted.name_index);
  call.mutable_look()->set_method(wanted.method);
  of(link).call(std::move(call), timeout, std::move(answered));
}

}  // namespace quorate::rpc
