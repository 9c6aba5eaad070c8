#include "node/server/acme_driver.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <cerrno>
#include <system_error>

#include "node/core/codec.h"
#include "node/server/clocks.h"
#include "proto/acme/probe.h"
#include "proto/encoding/layout.h"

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
  const auto on_response = [this](std::uint64_t ticket, Result<Bytes> answer) {
    worker_->post([this, ticket, probe_answer = std::move(answer)] {
      const Now now = read_clocks();
      if (!probe_answer) reached_ms_.reset();
      core_->probed(ticket, probe_answer, now);
      act(now);
    });
  };
  QUORATE_TRY(prober_, server::Prober::open(io_, config.validation->prober, on_response));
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

bool AcmeDriver::takes(const server::Worker::IncomingCall& raw, const Call& call,
                       std::size_t index) {
  if (std::holds_alternative<Describe>(call)) check_prober(read_clocks());
  if (!is_for_acme(call)) return false;
  const Now now = read_clocks();
  check_prober(now);
  recorder_.calls(std::array{&raw}, now);
  const std::uint64_t tag = ++last_tag_;
  const std::optional<Answer> answer =
      stalled_ && !raw.is_guest ? stalled_
                                : core_->handle_acme({raw.client, call, raw.protocol, tag}, now);
  if (is_replica_ && answer && has_waited_in_vain(*answer, ticks(read_clocks()) - ticks(now)))
    stalled_ = answer;
  recorder_.answers({&answer, 1}, now);
  if (!answer) {
    parked_.emplace(tag, worker_->take_reply(index));
    act(now);
    return true;
  }
  if (const auto* const at_node = std::get_if<Validate>(&call))
    page_.count_validation(acme::method_of_number(at_node->method), *answer);
  worker_->take_reply(index)(encode(*answer));
  return true;
}

void AcmeDriver::act(const Now& now) {
  const ValidationActions actions = core_->take_validation_actions();
  for (const ProbeToSend& outgoing : actions.probes)
    prober_->send(outgoing.ticket, prober::encode(outgoing.probe),
                  std::chrono::milliseconds(outgoing.wait_ms));
  for (const std::uint64_t ticket : actions.dropped) prober_->drop(ticket);
  for (const EndedValidation& ended : actions.ended) {
    const Answer answer = answer_of(ended);
    recorder_.looked(answer, now);
    page_.count_validation(ended.method, answer);
    parked_.at(ended.tag)(encode(answer));
    parked_.erase(ended.tag);
  }
}

}  // namespace quorate::node

namespace quorate::server {

using Local = boost::asio::local::stream_protocol;

struct Prober::Exchange {
  Exchange(boost::asio::io_context& io, std::uint64_t its_ticket)
      : ticket(its_ticket), socket(io), deadline(io) {}

  std::uint64_t ticket;
  Local::socket socket;
  boost::asio::steady_timer deadline;
  Bytes buffer;  // the probe, then the answer's length, then the answer
};

Result<std::unique_ptr<Prober>> Prober::open(boost::asio::io_context& io, std::string path,
                                             ProbeCallback on_response) {
  constexpr std::size_t longest_path = sizeof(sockaddr_un::sun_path) - 1;
  if (path.size() > longest_path) {
    return fail(Code::configuration, "the path of the prober's socket may have " +
                                         std::to_string(longest_path) + " bytes at most: " + path);
  }
  return std::unique_ptr<Prober>(new Prober(io, std::move(path), std::move(on_response)));
}

// Not by Asio, which takes a full backlog for a connection that is under way.
Status Prober::check() const {
  const Local::endpoint endpoint(path_);
  const int descriptor = ::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  const bool is_there = descriptor >= 0 && ::connect(descriptor, endpoint.data(),
                                                     static_cast<socklen_t>(endpoint.size())) == 0;
  const int reason = errno;
  if (descriptor >= 0) ::close(descriptor);
  if (is_there) return Done{};
  return fail(Code::unreachable, path_ + ": " + std::generic_category().message(reason));
}

void Prober::send(std::uint64_t ticket, Bytes probe, std::chrono::milliseconds wait) {
  boost::asio::post(io_, [this, ticket, message = std::move(probe), wait] {
    const auto exchange = std::make_shared<Exchange>(io_, ticket);
    encoding::Writer out;
    out.blob(message);
    exchange->buffer = std::move(out).bytes();
    open_.emplace(ticket, exchange);
    exchange->deadline.expires_after(wait);
    exchange->deadline.async_wait([this, ticket](const boost::system::error_code& cancelled) {
      if (!cancelled) finish(ticket, fail(Code::expired, "the prober did not answer in time"));
    });
    connect(exchange);
  });
}

void Prober::drop(std::uint64_t ticket) {
  boost::asio::post(io_, [this, ticket] { close(ticket); });
}

void Prober::connect(const Shared& exchange) {
  exchange->socket.async_connect(Local::endpoint(path_),
                                 [this, exchange](const boost::system::error_code& failed) {
                                   if (goes_on(exchange, failed)) write(exchange);
                                 });
}

void Prober::write(const Shared& exchange) {
  boost::asio::async_write(exchange->socket, boost::asio::buffer(exchange->buffer),
                           [this, exchange](const boost::system::error_code& failed, std::size_t) {
                             if (goes_on(exchange, failed)) read_length(exchange);
                           });
}

void Prober::read_length(const Shared& exchange) {
  exchange->buffer.resize(sizeof(std::uint32_t));
  boost::asio::async_read(exchange->socket, boost::asio::buffer(exchange->buffer),
                          [this, exchange](const boost::system::error_code& failed, std::size_t) {
                            if (!goes_on(exchange, failed)) return;
                            encoding::Reader in(exchange->buffer);
                            read_answer(exchange, in.u32("length").value_or(0));
                          });
}

void Prober::read_answer(const Shared& exchange, std::size_t length) {
  if (length > prober::message_limit)
    return finish(exchange->ticket, fail(Code::unreachable, "the prober's answer is too long"));
  exchange->buffer.resize(length);
  boost::asio::async_read(exchange->socket, boost::asio::buffer(exchange->buffer),
                          [this, exchange](const boost::system::error_code& failed, std::size_t) {
                            if (goes_on(exchange, failed))
                              finish(exchange->ticket, std::move(exchange->buffer));
                          });
}

bool Prober::goes_on(const Shared& exchange, const boost::system::error_code& failed) {
  if (failed) finish(exchange->ticket, fail(Code::unreachable, path_ + ": " + failed.message()));
  return open_.contains(exchange->ticket);
}

void Prober::finish(std::uint64_t ticket, Result<Bytes> answer) {
  if (close(ticket)) on_response_(ticket, std::move(answer));
}

bool Prober::close(std::uint64_t ticket) {
  const auto found = open_.find(ticket);
  if (found == open_.end()) return false;
  boost::system::error_code ignored;
  found->second->socket.close(ignored);
  found->second->deadline.cancel();
  open_.erase(found);
  return true;
}

}  // namespace quorate::server
