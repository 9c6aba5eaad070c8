#include "node/server/acme_driver.h"

#include <array>

#include <boost/asio/post.hpp>

#include "node/core/codec.h"
#include "node/server/clocks.h"

namespace quorate::node {

namespace {

// A prober that was there so recently is taken to be there, so that a burst of orders costs it no
// connection for each.
constexpr std::uint64_t prober_believed_ms = 100;

// A refusal for a limit is `busy` too, but comes at once, and says nothing of the next ask.
bool has_waited_in_vain(const Answer& answer, std::uint64_t took_ms) {
  const auto* const refused = std::get_if<Refused>(&answer);
  if (refused == nullptr || took_ms < 1000) return false;
  const Code code = refused->refusal.error.code;
  return code == Code::busy || code == Code::ledger_unavailable || code == Code::rolled_back;
}

}  // namespace

Status AcmeDriver::start(const config::NodeConfig& config, Core& core, server::Worker& worker) {
  core_ = &core;
  worker_ = &worker;
  is_replica_ = config.database.has_value();
  if (!config.validation) return Done{};
  const auto tell = [this](std::uint64_t ticket, Result<Bytes> answer) {
    worker_->post([this, ticket, told = std::move(answer)] {
      const Now now = read_clocks();
      if (!told) reached_ms_.reset();
      core_->probed(ticket, told, now);
      act(now);
    });
  };
  QUORATE_TRY(prober_, server::Prober::open(io_, config.validation->prober, tell));
  keep_checking();
  return Done{};
}

// The next check is due only after this one, so that none pile up behind a token that hangs.
void AcmeDriver::keep_checking() {
  worker_->post([this] {
    check_prober(read_clocks());
    boost::asio::post(io_, [this] {
      timer_.expires_after(std::chrono::seconds(1));
      timer_.async_wait([this](const boost::system::error_code& cancelled) {
        if (!cancelled) keep_checking();
      });
    });
  });
}

void AcmeDriver::check_prober(const Now& now) {
  if (!prober_ || (reached_ms_ && ticks(now) - *reached_ms_ < prober_believed_ms)) return;
  Status reached = prober_->check();
  reached_ms_ = reached ? std::optional(ticks(now)) : std::nullopt;
  core_->prober_checked(std::move(reached));
}

bool AcmeDriver::takes(const server::Worker::Asked& raw, const Ask& ask, std::size_t place) {
  if (std::holds_alternative<Describe>(ask)) check_prober(read_clocks());
  if (!is_for_acme(ask)) return false;
  const Now now = read_clocks();
  check_prober(now);
  recorder_.asks(std::array{&raw}, now);
  const std::uint64_t tag = ++last_tag_;
  const std::optional<Answer> answer =
      stalled_ && !raw.is_guest ? stalled_
                                : core_->handle_acme({raw.client, ask, raw.protocol, tag}, now);
  if (is_replica_ && answer && has_waited_in_vain(*answer, ticks(read_clocks()) - ticks(now)))
    stalled_ = answer;
  recorder_.answers({&answer, 1}, now);
  if (!answer) {
    parked_.emplace(tag, worker_->take_reply(place));
    act(now);
    return true;
  }
  if (const auto* const look = std::get_if<Look>(&ask))
    page_.count_look(acme::method_of_number(look->method), *answer);
  worker_->take_reply(place)(encode(*answer));
  return true;
}

void AcmeDriver::act(const Now& now) {
  const LookActions actions = core_->take_look_actions();
  for (const ProbeToSend& one : actions.probes)
    prober_->send(one.ticket, probe::encode(one.probe), std::chrono::milliseconds(one.wait_ms));
  for (const std::uint64_t ticket : actions.dropped) prober_->drop(ticket);
  for (const EndedLook& ended : actions.ended) {
    const Answer answer = answer_of(ended);
    recorder_.looked(answer, now);
    page_.count_look(ended.method, answer);
    parked_.at(ended.tag)(encode(answer));
    parked_.erase(ended.tag);
  }
}

}  // namespace quorate::node
