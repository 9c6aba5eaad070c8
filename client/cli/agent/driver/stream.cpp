#include "client/cli/agent/driver/stream.h"

#include <sodium/utils.h>
#include <sys/socket.h>

#include <cerrno>

#include "client/agent/message.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::agent {

void wipe(Bytes& bytes) {
  if (!bytes.empty()) sodium_memzero(bytes.data(), bytes.size());
  bytes.clear();
}

Stream::~Stream() {
  wipe(in_);
  wipe(out_);
}

void Stream::send(ByteView message) {
  ssh::Writer frame;
  frame.string(message);
  wipe(out_);
  out_ = std::move(frame).bytes();
  sent_ = 0;
  flush();
}

void Stream::flush() {
  while (is_open() && sent_ < out_.size()) {
    const ssize_t sent = ::send(number(), &out_[sent_], out_.size() - sent_, MSG_NOSIGNAL);
    if (sent < 0 && errno == EAGAIN) return;
    if (sent < 0) return socket_.close_now();
    sent_ += static_cast<std::size_t>(sent);
  }
  wipe(out_);
}

bool Stream::fill(std::span<std::uint8_t> buffer) {
  while (filled_ < buffer.size()) {
    const ssize_t got = ::recv(number(), &buffer[filled_], buffer.size() - filled_, MSG_DONTWAIT);
    if (got <= 0) {
      if (got == 0 || errno != EAGAIN) socket_.close_now();
      return false;
    }
    filled_ += static_cast<std::size_t>(got);
  }
  filled_ = 0;
  return true;
}

std::optional<Bytes> Stream::receive() {
  flush();
  if (!is_open() || is_sending()) return std::nullopt;
  if (in_.empty()) {
    if (!fill(length_)) return std::nullopt;
    const std::uint32_t length = ssh::Reader(length_).u32("the length").value_or(0);
    if (length == 0 || length > message_limit) {
      socket_.close_now();
      return std::nullopt;
    }
    in_.resize(length);
  }
  if (!fill(in_)) return std::nullopt;
  return std::exchange(in_, {});
}

}  // namespace quorate::agent
