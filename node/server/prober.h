// The node's connections to `quorate-prober`: one for each probe, over a Unix socket. It carries
// bytes, and reads nothing but their length.
//
//   QUORATE_TRY(auto prober, Prober::open(io, path, tell));
//   prober->send(ticket, probe::encode(probe), wait);
//   prober->drop(ticket);
//
// All calls may come from any thread, and none of them waits. Destroy it after io.run() has returned.

#pragma once

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::server {

class Prober {
 public:
  // Called on the thread of `io`, once for each probe that was not dropped before: with the answer,
  // with `expired`, or with `unreachable` if the prober is not there, hangs up or sends too much.
  using Tell = std::function<void(std::uint64_t ticket, Result<Bytes> answer)>;

  // Connects to nothing yet. `configuration`: the path is too long for a socket.
  [[nodiscard]] static Result<std::unique_ptr<Prober>> open(boost::asio::io_context& io,
                                                            std::string path, Tell tell);

  // Connects and hangs up, which the kernel does without the prober's help. `unreachable`.
  [[nodiscard]] Status check() const;

  void send(std::uint64_t ticket, Bytes probe, std::chrono::milliseconds wait);
  // Closes the connection, so that the prober gives the probe up.
  void drop(std::uint64_t ticket);

 private:
  struct Exchange;
  using Shared = std::shared_ptr<Exchange>;

  Prober(boost::asio::io_context& io, std::string path, Tell tell)
      : io_(io), path_(std::move(path)), tell_(std::move(tell)) {}
  void connect(const Shared& exchange);
  void write(const Shared& exchange);
  void read_length(const Shared& exchange);
  void read_answer(const Shared& exchange, std::size_t length);
  bool goes_on(const Shared& exchange, const boost::system::error_code& failed);
  void finish(std::uint64_t ticket, Result<Bytes> answer);
  bool close(std::uint64_t ticket);  // false: it was not open

  boost::asio::io_context& io_;
  const std::string path_;
  const Tell tell_;
  std::map<std::uint64_t, Shared> open_;  // by ticket; on the thread of `io`
};

}  // namespace quorate::server
