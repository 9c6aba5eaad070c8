// Messages with a u32 length in front, on a socket that is never waited for. It holds one message
// in each direction, and wipes them: `ssh-add` sends private keys through.

#pragma once

#include <optional>

#include "crypto/base/bytes.h"
#include "platform/os/open_file.h"

namespace quorate::agent {

void wipe(Bytes& bytes);

class Stream {
 public:
  explicit Stream(OpenFile socket) : socket_(std::move(socket)) {}
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;
  ~Stream();

  int number() const { return socket_.number(); }
  // It closes itself at its end, at an error, and at a length of 0 or above message_limit.
  bool is_open() const { return number() >= 0; }
  bool is_sending() const { return !out_.empty(); }

  void send(ByteView message);
  void flush();
  // The next message, once it is whole and all was sent.
  std::optional<Bytes> receive();

 private:
  bool fill(std::span<std::uint8_t> buffer);

  OpenFile socket_;
  ByteArray<4> length_{};
  Bytes in_;  // empty while the length is read
  std::size_t filled_ = 0;
  Bytes out_;
  std::size_t sent_ = 0;
};

}  // namespace quorate::agent
