// The running front end: HTTP and the nodes' connections on the caller's loop, the core and its
// disk on a second thread, and one more for each client home.
//
//   QUORATE_TRY(const auto front_end, FrontEnd::open(io, config, folder, listener));
//   io.run();                                 one thread, from which all of this is called
//   front_end->stop([&] { io.stop(); });
//
// It listens once it has asked each quorum for its roots, and has a certificate.
//
// A body above 64 KiB gets 413, and a header above 16 KiB 431. A handshake or a request may take
// 10 s, and the pause between requests 60 s. Beyond 512 handshakes, the IPv4 address or /64 that
// has the most loses its oldest. Beyond 2,048 connections, it loses the one that has been idle
// longest. If none is idle, and the newcomer's address has fewer, it loses its oldest that waits
// for no answer. Otherwise the newcomer gets 503.

#pragma once

#include <boost/asio/io_context.hpp>
#include <filesystem>
#include <functional>
#include <memory>

#include "client/acme/config.h"
#include "client/acme/core.h"

namespace quorate::front_end {

class FrontEnd {
 public:
  struct Listener {
    std::function<void(const Log&)> log;  // from any thread
    // Once, on the loop: where it listens, or why it can't (`io`).
    std::function<void(Result<std::string>)> listening;
  };

  // `folder` is that of acme.toml. `io` outlives it, and does not run any more when it goes.
  // Fails with `configuration` and `io`.
  static Result<std::unique_ptr<FrontEnd>> open(boost::asio::io_context& io, const Config& config,
                                                const std::filesystem::path& folder,
                                                Listener listener);
  ~FrontEnd();
  FrontEnd(const FrontEnd&) = delete;
  FrontEnd& operator=(const FrontEnd&) = delete;

  // Reads the certificate's files again, and asks the nodes for roots and lists.
  void refresh();
  // Answers the requests that it has, and then says so. Once.
  void stop(std::function<void()> stopped);

 private:
  class Parts;
  explicit FrontEnd(std::unique_ptr<Parts> parts);

  std::unique_ptr<Parts> parts_;
};

}  // namespace quorate::front_end
