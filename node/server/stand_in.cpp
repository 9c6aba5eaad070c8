#include "node/server/stand_in.h"

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <utility>

namespace quorate::server {
namespace {

constexpr std::chrono::milliseconds between_glances(500);

}  // namespace

// One `describe`, which is answered by whoever is first.
struct StandIn::Asked {
  Asked(boost::asio::io_context& io, Reply to) : timer(io), reply(std::move(to)) {}

  void answer(wire::v1::Answer answer) {
    if (!reply) return;
    timer.cancel();
    std::exchange(reply, {})(std::move(answer));
  }

  boost::asio::steady_timer timer;
  Reply reply;  // none: it is answered
};

StandIn::StandIn(boost::asio::io_context& io, Service& behind, Look look)
    : io_(io), behind_(behind), look_(std::move(look)), alive_(std::make_shared<StandIn*>(this)) {}

void StandIn::ask(const Caller& caller, wire::v1::Ask ask, Reply reply) {
  if (!ask.has_describe() || caller.is_guest) {
    behind_.ask(caller, std::move(ask), std::move(reply));
    return;
  }
  const auto asked = std::make_shared<Asked>(io_, std::move(reply));
  behind_.ask(caller, std::move(ask),
              [asked, executor = io_.get_executor(),
               weak = std::weak_ptr<StandIn*>(alive_)](wire::v1::Answer answer) {
                boost::asio::post(executor, [asked, weak, answer = std::move(answer)]() mutable {
                  if (const auto self = weak.lock()) (*self)->remember(answer);
                  asked->answer(std::move(answer));
                });
              });
  wait(asked);
}

void StandIn::remember(const wire::v1::Answer& answer) {
  if (!answer.has_description()) return;
  last_ = answer;
  // They were for the client that asked then, and an older client can't read them.
  last_->mutable_description()->clear_details();
  last_->mutable_description()->clear_cards();
  if (last_->description().has_health())
    last_->mutable_description()->mutable_health()->clear_replicas();
}

void StandIn::wait(const std::shared_ptr<Asked>& asked) {
  asked->timer.expires_after(between_glances);
  asked->timer.async_wait(
      [asked, weak = std::weak_ptr<StandIn*>(alive_)](const boost::system::error_code& cancelled) {
        const auto self = weak.lock();
        if (!cancelled && self && asked->reply) (*self)->look(asked);
      });
}

void StandIn::look(const std::shared_ptr<Asked>& asked) {
  Keys keys = look_();
  if (keys.are_well || !last_) {
    wait(asked);
    return;
  }
  wire::v1::Answer answer = *last_;
  wire::v1::Description& description = *answer.mutable_description();
  description.set_custody(std::move(keys.custody));
  description.set_custody_state(std::move(keys.state));
  description.clear_checkpoint();
  if (description.has_health()) description.mutable_health()->clear_time_s();
  asked->answer(std::move(answer));
}

}  // namespace quorate::server
