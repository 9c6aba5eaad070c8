// Carries stamps and looks between the worker, the core and the prober. They are answered apart from
// the batch that they came in, so that they do not wait for its sync. A look under way takes no place
// in the worker's queue. Outlives the worker, on whose thread it works.

#pragma once

#include <map>
#include <memory>
#include <optional>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "node/core/core.h"
#include "node/server/prober.h"
#include "node/server/recorder.h"
#include "node/server/status_page.h"
#include "node/server/worker.h"

namespace quorate::node {

class AcmeDriver {
 public:
  AcmeDriver(boost::asio::io_context& io, Recorder& recorder, StatusPage& page)
      : io_(io), recorder_(recorder), page_(page), timer_(io) {}

  // Before anybody can ask. From then on it checks the prober every second, for as long as `io` runs.
  [[nodiscard]] Status start(const config::NodeConfig& config, Core& core, server::Worker& worker);

  // From the worker's Handle. True if `ask`, which is `raw` decoded, is a stamp or a look: then its
  // reply has been taken from the worker.
  bool takes(const server::Worker::Asked& raw, const Ask& ask, std::size_t place);
  // Before the first of a batch. On a replica each is a turn: where one has waited for the database in
  // vain, the rest of its batch get the same refusal at once.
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
  std::map<std::uint64_t, server::Service::Reply> parked_;  // by the look's tag
  std::uint64_t last_tag_ = 0;
  bool is_replica_ = false;
  std::optional<Answer> stalled_;
};

}  // namespace quorate::node
