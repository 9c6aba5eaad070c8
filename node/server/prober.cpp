#include "node/server/prober.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <cerrno>
#include <system_error>

#include "proto/acme/probe.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"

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
                                             Tell tell) {
  constexpr std::size_t longest_path = sizeof(sockaddr_un::sun_path) - 1;
  if (path.size() > longest_path) {
    return fail(Code::configuration, "the path of the prober's socket may have " +
                                         std::to_string(longest_path) + " bytes at most: " + path);
  }
  return std::unique_ptr<Prober>(new Prober(io, std::move(path), std::move(tell)));
}

// Not by Asio, which takes a full backlog for a connection that is under way.
Status Prober::check() const {
  const Local::endpoint place(path_);
  const int descriptor = ::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  const bool is_there = descriptor >= 0 && ::connect(descriptor, place.data(),
                                                     static_cast<socklen_t>(place.size())) == 0;
  const int why = errno;
  if (descriptor >= 0) ::close(descriptor);
  if (is_there) return Done{};
  return fail(Code::unreachable, path_ + ": " + std::generic_category().message(why));
}

void Prober::send(std::uint64_t ticket, Bytes probe, std::chrono::milliseconds wait) {
  boost::asio::post(io_, [this, ticket, message = std::move(probe), wait] {
    const auto exchange = std::make_shared<Exchange>(io_, ticket);
    layout::Writer out;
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
                            layout::Reader in(exchange->buffer);
                            read_answer(exchange, in.u32("length").value_or(0));
                          });
}

void Prober::read_answer(const Shared& exchange, std::size_t length) {
  if (length > probe::message_limit)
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
  if (close(ticket)) tell_(ticket, std::move(answer));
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
