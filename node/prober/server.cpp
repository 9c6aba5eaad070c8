#include "node/prober/server.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <mutex>
#include <system_error>
#include <thread>

#include <curl/curl.h>
#include <fcntl.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sodium.h>
#include <sys/resource.h>
#include <sys/socket.h>

#include "node/prober/probes.h"
#include "platform/os/heap.h"
#include "platform/os/open_file.h"
#include "proto/encoding/layout.h"

namespace quorate::prober {
namespace {

// A node has 128 validations under way, and each may ask for A and AAAA.
constexpr rlim_t max_thread_count = 256;
// libunbound's pipes and sockets. Its event library ends the process if it gets none.
constexpr rlim_t files_of_a_probe = 32;
// For the node to send its probe, and to take the answer.
constexpr std::uint32_t node_timeout_ms = 5'000;

void complain(const std::string& message) {
  static_cast<void>(std::fprintf(stderr, "quorate-prober: %s\n", message.c_str()));
}

bool receive(int node, Bytes& into, const Deadline& deadline) {
  for (std::size_t has = 0; has < into.size();) {
    const ssize_t bytes_read = recv(node, into.data() + has, into.size() - has, 0);
    if (bytes_read == 0 || (bytes_read < 0 && (errno != EAGAIN || !deadline.wait(node, POLLIN))))
      return false;
    if (bytes_read > 0) has += static_cast<std::size_t>(bytes_read);
  }
  return true;
}

void send_answer(int node, const prober::Answer& answer) {
  const Bytes framed = encoding::Writer().blob(encode(answer)).bytes();
  const Deadline deadline(node, node_timeout_ms);
  for (ByteView rest = framed; !rest.empty();) {
    const ssize_t sent = send(node, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (sent < 0 && (errno != EAGAIN || !deadline.wait(node, POLLOUT))) return;
    if (sent > 0) rest = rest.subspan(static_cast<std::size_t>(sent));
  }
}

Result<prober::Answer> answer_to(ByteView bytes, int node) {
  const Result<Probe> decoded = decode_probe(bytes);
  if (!decoded)
    return fail(decoded.error().code,
                "can't decode the node's request (are node and prober of the same release?): " +
                    decoded.error().message);
  const Deadline deadline(node, decoded->timeout_ms);
  return std::visit([&deadline](const auto& alternative) { return perform(alternative, deadline); },
                    decoded->what);
}

// A node that only wants to know whether the prober is there connects, and sends nothing.
void serve_connection(int node) {
  const Deadline deadline(node, node_timeout_ms);
  Bytes bytes(4);
  if (!receive(node, bytes, deadline)) return;
  const std::uint32_t size = encoding::Reader(bytes).u32("the length").value_or(0);
  if (size > message_limit) return;
  bytes.resize(size);
  if (!receive(node, bytes, deadline)) return;
  const Result<prober::Answer> answer = answer_to(bytes, node);
  if (!answer) complain(answer.error().message);
  send_answer(node, answer.value_or(prober::Failure::prober));
}

// Idle threads wait in accept(). The one that takes the last place there starts another.
class Threads {
 public:
  Threads(int listening, rlim_t max_threads) : listening_(listening), max_(max_threads) {}

  // False if no thread is idle, and none could be added.
  bool keep_one_idle() {
    const std::lock_guard lock(mutex_);
    if (busy_ < all_) return true;
    if (all_ == max_) return false;
    try {
      std::thread([this] { work(); }).detach();
    } catch (const std::system_error& error) {
      complain(std::string("can't start a thread: ") + error.what());
      return false;
    }
    ++all_;
    return true;
  }

 private:
  [[noreturn]] void work() {
    for (;;) {
      const OpenFile node(accept4(listening_, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
      if (node.number() < 0) {
        // The machine may be short of files or memory for a while.
        std::this_thread::sleep_for(std::chrono::milliseconds(50));
        continue;
      }
      set_busy(true);
      keep_one_idle();
      serve_connection(node.number());
      set_busy(false);
    }
  }

  void set_busy(bool is_busy) {
    const std::lock_guard lock(mutex_);
    busy_ = is_busy ? busy_ + 1 : busy_ - 1;
  }

  int listening_;
  rlim_t max_;
  std::mutex mutex_;
  rlim_t all_ = 0;
  rlim_t busy_ = 0;
};

// Raises the limit on open files as far as it goes, and says for how many probes that is enough.
rlim_t affordable_threads() {
  rlimit files{};
  if (getrlimit(RLIMIT_NOFILE, &files) != 0) return 1;
  const rlimit raised{files.rlim_max, files.rlim_max};
  if (setrlimit(RLIMIT_NOFILE, &raised) == 0) files = raised;
  return std::clamp<rlim_t>(files.rlim_cur / files_of_a_probe, 1, max_thread_count);
}

}  // namespace

Status serve(int listening) {
  // Each context of libunbound takes a megabyte. Giving that back to the kernel every time would
  // cost a third of a query's time.
  keep_freed_memory();
  if (sodium_init() < 0 || OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr) != 1 ||
      curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
    return fail(Code::io, "can't initialize libsodium, OpenSSL and libcurl");
  if (fcntl(listening, F_SETFL, 0) != 0) return cannot("wait on", "the socket");
  // Never deleted, since its threads never end.
  static Threads* const threads = new Threads(listening, affordable_threads());
  if (!threads->keep_one_idle())
    return fail(
        Code::io,
        "can't start a thread to serve requests; check the prober's limits on tasks and memory");
  return Done{};
}

}  // namespace quorate::prober
