#include "node/server/test_modes.h"

#include <spdlog/spdlog.h>

#include <boost/asio/post.hpp>
#include <chrono>
#include <utility>

#include "platform/net/listen.h"
#include "platform/os/clock.h"
#include "proto/wire/refusal.h"

namespace quorate::node {

Status begin_test_modes(const RunOptions& options, const std::string& host) {
  const auto check_address = [&](const std::string& subject) -> Status {
    QUORATE_TRY(const net::Endpoint endpoint, net::resolve(host, 0));
    if (endpoint.address.address().is_loopback()) return Done{};
    return fail(Code::configuration, subject + " listens on a loopback address only, not on " +
                                         host +
                                         "; set `listen` in node.toml to one, such as 127.0.0.1");
  };
#if QUORATE_PLANT
  if (options.planted != plant::Bug::none) {
    QUORATE_CHECK(check_address("a node with a planted bug"));
    plant::plant(options.planted);
    spdlog::critical("PLANTED BUG {}: this node is made to be broken; trust nothing that it signs",
                     plant::name(options.planted));
  }
#endif
  if (options.has_small_segments) QUORATE_CHECK(check_address("a node with --small-segments"));
  if (!options.rude) return Done{};
  if (options.rude->seat >= options.rude->nodes || options.rude->unwell >= options.rude->nodes) {
    return fail(
        Code::configuration,
        "--rude takes SEED SEAT NODES UNWELL, and both SEAT and UNWELL are less than NODES");
  }
  return check_address("a rude node");
}

void start_rudeness(server::RudeService& rude, server::Server& listening, std::uint64_t seed) {
  spdlog::warn(
      "RUDE, with seed {}: this node will answer late, refuse and go offline now and then; its "
      "decisions and signatures are unchanged",
      seed);
  rude.watch([&rude, &listening](server::RudeService::Presence presence) {
    if (presence == server::RudeService::Presence::away) {
      spdlog::warn("rude: away (--rude takes this node offline on purpose); so far {}",
                   rude.summary());
      listening.stay_away();
    } else {
      spdlog::warn("rude: back");
      listening.come_back();
    }
  });
}

}  // namespace quorate::node

namespace quorate::server {
namespace {

constexpr std::chrono::milliseconds poll_interval(50);

CallKind kind_of(const wire::v1::Ask& call) {
  if (call.has_commit()) return CallKind::commit;
  return call.has_sign() ? CallKind::sign : CallKind::other;
}

}  // namespace

// An answer that lets another one of its client go first.
struct RudeService::DelayedAnswer {
  DelayedAnswer(boost::asio::io_context& io, Answer response, Reply to)
      : timer(io), answer(std::move(response)), reply(std::move(to)) {}
  boost::asio::steady_timer timer;
  Answer answer;
  Reply reply;
};

RudeService::RudeService(boost::asio::io_context& io, const Rudeness& rudeness, Service& behind)
    : io_(io),
      rudeness_(rudeness),
      behind_(behind),
      looking_(io),
      alive_(std::make_shared<RudeService*>(this)) {}

RudeService::~RudeService() = default;

void RudeService::call(const Caller& caller, wire::v1::Ask call, Reply reply) {
  const CallKind kind = kind_of(call);
  is_in_use_ = is_in_use_ || kind != CallKind::other;
  RudeAction rude_action = action(rudeness_, steady_ms(), kind, counts_[kind]++);
  // An RSA root has no nonce to forget.
  if (rude_action.what == RudeAction::What::nonce_unknown && call.sign().commitments().empty())
    rude_action.what = RudeAction::What::pass;
  ++deeds_[rude_action.what];
  switch (rude_action.what) {
    case RudeAction::What::nonce_unknown:
    case RudeAction::What::busy:
    case RudeAction::What::no_custody: refuse(rude_action, reply); return;
    case RudeAction::What::pass:
    case RudeAction::What::hold:
      pass(rude_action, caller, std::move(call), std::move(reply));
      return;
  }
}

void RudeService::refuse(const RudeAction& action, const Reply& reply) {
  if (action.what == RudeAction::What::nonce_unknown) {
    reply(refusal({Code::nonce_unknown, "this rude node pretends to have forgotten the nonce"}));
    return;
  }
  if (action.what == RudeAction::What::no_custody) {
    reply(refusal({Code::custody_unavailable,
                   "this rude node pretends that its token is away; it is back in a second"}));
    return;
  }
  Answer answer = refusal({Code::busy, "this rude node pretends to be busy; ask again in " +
                                           std::to_string(node::busy_wait_s) + " s"});
  answer.mutable_refused()->set_wait_s(node::busy_wait_s);
  reply(std::move(answer));
}

void RudeService::pass(const RudeAction& action, const Caller& caller, wire::v1::Ask call,
                       Reply reply) {
  behind_.call(
      caller, std::move(call),
      [action, client = caller.identity, reply = std::move(reply), executor = io_.get_executor(),
       weak = std::weak_ptr<RudeService*>(alive_)](Answer answer) {
        boost::asio::post(executor, [=, answer = std::move(answer)]() mutable {
          const auto self = weak.lock();
          if (!self) return;
          (*self)->on_answer(action, client, std::move(answer), reply);
        });
      });
}

void RudeService::on_answer(const RudeAction& action, const ed25519::Point& client, Answer answer,
                            const Reply& reply) {
  if (answer.has_description()) answer.mutable_description()->set_rude(summary());
  if (action.delay_ms > 0) {
    ++late_;
    send_later(action.delay_ms, std::move(answer), reply);
  } else if (action.what == RudeAction::What::hold && !delayed_.contains(client)) {
    hold(client, std::move(answer), reply);
  } else {
    reply(std::move(answer));
    release(client);
  }
}

void RudeService::send_later(std::uint32_t delay_ms, Answer answer, const Reply& reply) {
  const auto timer = std::make_shared<boost::asio::steady_timer>(io_);
  timer->expires_after(std::chrono::milliseconds(delay_ms));
  timer->async_wait([timer, reply, answer = std::move(answer)](
                        const boost::system::error_code& /*cancelled*/) { reply(answer); });
}

void RudeService::hold(const ed25519::Point& client, Answer answer, const Reply& reply) {
  const auto delayed = std::make_shared<DelayedAnswer>(io_, std::move(answer), reply);
  delayed_.emplace(client, delayed);
  delayed->timer.expires_after(std::chrono::milliseconds(max_hold_ms));
  delayed->timer.async_wait([weak = std::weak_ptr<RudeService*>(alive_), client,
                             delayed](const boost::system::error_code& cancelled) {
    const auto self = weak.lock();
    if (!cancelled && self) (*self)->release(client);
  });
}

void RudeService::release(const ed25519::Point& client) {
  const auto found = delayed_.find(client);
  if (found == delayed_.end()) return;
  const std::shared_ptr<DelayedAnswer> delayed = found->second;
  delayed_.erase(found);
  delayed->timer.cancel();
  delayed->reply(std::move(delayed->answer));
}

void RudeService::watch(std::function<void(Presence)> changed) {
  changed_ = std::move(changed);
  poll_outage();
}

void RudeService::stop() {
  changed_ = {};
  looking_.cancel();
}

void RudeService::poll_outage() {
  if (!changed_) return;
  const bool is_away = is_in_use_ && spell_at(rudeness_, steady_ms()) == Outage::away;
  if (is_away != is_away_) {
    is_away_ = is_away;
    if (is_away) ++absences_;
    changed_(is_away ? Presence::away : Presence::back);
  }
  looking_.expires_after(poll_interval);
  looking_.async_wait(
      [weak = std::weak_ptr<RudeService*>(alive_)](const boost::system::error_code& cancelled) {
        const auto self = weak.lock();
        if (!cancelled && self) (*self)->poll_outage();
      });
}

std::string RudeService::summary() const {
  const auto count = [this](RudeAction::What kind) {
    const auto found = deeds_.find(kind);
    return std::to_string(found == deeds_.end() ? 0 : found->second);
  };
  return "seed " + std::to_string(rudeness_.seed) + ": late " + std::to_string(late_) + ", held " +
         count(RudeAction::What::hold) + ", nonce refused " +
         count(RudeAction::What::nonce_unknown) + ", busy " + count(RudeAction::What::busy) +
         ", custody gone " + count(RudeAction::What::no_custody) + ", away " +
         std::to_string(absences_);
}

}  // namespace quorate::server
