// The browser on this machine, and the port of loopback that it comes back to. Inside
// client/operations/login only.

#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

#include "crypto/base/result.h"

namespace quorate::operations {

std::string redirect_uri(std::uint16_t port);

class BrowserReturn {
 public:
  // Listens on 127.0.0.1 for a browser that brings this `state`. Port 0 is any. Fails with `io`.
  [[nodiscard]] static Result<std::unique_ptr<BrowserReturn>> listen(std::uint16_t port,
                                                                     std::string state);
  ~BrowserReturn();
  BrowserReturn(const BrowserReturn&) = delete;
  BrowserReturn& operator=(const BrowserReturn&) = delete;

  std::uint16_t port() const;
  // Starts the first command of $BROWSER that will start; without that, xdg-open. False if none does.
  bool open(const std::string& url);
  // The query that it brought. Other callers are refused, and change nothing. Fails with `timed_out`,
  // or `tool_failed` if no browser has opened after all.
  [[nodiscard]] Result<std::string> wait(std::chrono::seconds longest);

 private:
  struct Listening;
  explicit BrowserReturn(std::unique_ptr<Listening> listening);

  std::unique_ptr<Listening> listening_;
};

}  // namespace quorate::operations
