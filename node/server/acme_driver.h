// Carries stamps and validations between the worker, the core and the prober. They are answered
// apart from the batch that they came in, so that they do not wait for its sync. A validation under
// way takes no place in the worker's queue. Outlives the worker, on whose thread it works.

#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "node/core/core.h"
#include "node/server/recorder.h"
#include "node/server/status_page.h"
#include "node/server/worker.h"

namespace quorate::server {

// The node's connections to `quorate-prober`: one for each probe, over a Unix socket. It carries
// bytes, and reads nothing but their length.
//
//   QUORATE_TRY(auto prober, Prober::open(io, path, tell));
//   prober->send(ticket, prober::encode(probe), wait);
//   prober->drop(ticket);
//
// All calls may come from any thread, and none of them waits. Destroy it after io.run() has
// returned.

class Prober {
 public:
  // Called on the thread of `io`, once for each probe that was not dropped before: with the answer,
  // with `expired`, or with `unreachable` if the prober is not there, hangs up or sends too much.
  using ProbeCallback = std::function<void(std::uint64_t ticket, Result<Bytes> answer)>;

  // Connects to nothing yet. `configuration`: the path is too long for a socket.
  static Result<std::unique_ptr<Prober>> open(boost::asio::io_context& io, std::string path,
                                              ProbeCallback on_response);

  // Connects and hangs up, which the kernel does without the prober's help. `unreachable`.
  Status check() const;

  void send(std::uint64_t ticket, Bytes probe, std::chrono::milliseconds wait);
  // Closes the connection, so that the prober gives the probe up.
  void drop(std::uint64_t ticket);

 private:
  struct Exchange;
  using Shared = std::shared_ptr<Exchange>;

  Prober(boost::asio::io_context& io, std::string path, ProbeCallback on_response)
      : io_(io), path_(std::move(path)), on_response_(std::move(on_response)) {}
  void connect(const Shared& exchange);
  void write(const Shared& exchange);
  void read_length(const Shared& exchange);
  void read_answer(const Shared& exchange, std::size_t length);
  bool goes_on(const Shared& exchange, const boost::system::error_code& failed);
  void finish(std::uint64_t ticket, Result<Bytes> answer);
  bool close(std::uint64_t ticket);  // false: it was not open

  boost::asio::io_context& io_;
  const std::string path_;
  const ProbeCallback on_response_;
  std::map<std::uint64_t, Shared> open_;  // by ticket; on the thread of `io`
};

}  // namespace quorate::server

namespace quorate::node {

class AcmeDriver {
 public:
  AcmeDriver(boost::asio::io_context& io, Recorder& recorder, StatusPage& page)
      : io_(io), recorder_(recorder), page_(page), timer_(io) {}

  // Before anybody can ask. From then on it checks the prober every second, for as long as `io`
  // runs.
  Status start(const config::NodeConfig& config, Core& core, server::Worker& worker);

  // From the worker's Handle. True if `call`, which is `raw` decoded, is a stamp or a validation:
  // then its reply has been taken from the worker.
  bool takes(const server::Worker::IncomingCall& raw, const Call& call, std::size_t index);
  // Before the first of a batch. On a replica each is a turn: where one has waited for the database
  // in vain, the rest of its batch get the same refusal at once.
  void begin_batch() { stalled_.reset(); }

 private:
  void keep_checking();
  void check_prober(const Now& now);
  void act(const Now& now);

  boost::asio::io_context& io_;
  Recorder& recorder_;
  StatusPage& page_;
  boost::asio::steady_timer timer_;
  Core* core_ = nullptr;
  server::Worker* worker_ = nullptr;
  std::unique_ptr<server::Prober> prober_;                  // none without [validation]
  std::optional<std::uint64_t> reached_ms_;                 // of the last check, if it succeeded
  std::map<std::uint64_t, server::Service::Reply> parked_;  // by the validation's tag
  std::uint64_t last_tag_ = 0;
  bool is_replica_ = false;
  std::optional<Answer> stalled_;
};

}  // namespace quorate::node
