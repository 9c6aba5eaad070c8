// A server on a free port with a thread of its own, and clients that write bytes as they like.

#pragma once

#include <gtest/gtest.h>
#include <poll.h>

#include <boost/asio/buffer.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <condition_variable>
#include <future>
#include <list>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "platform/net/server.h"

namespace quorate::net {

// Answers with what it was asked; keeps those who ask for /wait.
class Echo final : public Service {
 public:
  void answer(Request request, Reply reply) override {
    if (request.path == "/never") return;  // the reply dies
    if (request.path == "/split") return reply({200, "text/plain", "", {{"X", "a\r\nEvil: 1"}}});
    if (request.path != "/wait") {
      std::string text = request.method + " " + request.path + "?" + request.query + " " +
                         request.peer + " " + request.body;
      for (const std::string& name : request.repeated) text += " twice:" + name;
      if (const auto x = request.header("x-test")) text += " x-test:" + std::string(*x);
      return reply({200, "text/plain", text, {}});
    }
    const std::lock_guard lock(mutex_);
    kept_.push_back(std::move(reply));
    changed_.notify_all();
  }

  Answer refusal(unsigned status, const std::string& why) override {
    return Service::refusal(status, "Echo: " + why);
  }

  // When so many wait: their replies.
  std::vector<Reply> take(std::size_t count) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return kept_.size() >= count; });
    return std::exchange(kept_, {});
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<Reply> kept_;
};

class Client {
 public:
  explicit Client(std::uint16_t port, const char* from = "127.0.0.1")
      : socket_(io_, {boost::asio::ip::make_address(from), 0}) {
    socket_.connect({boost::asio::ip::address_v4::loopback(), port});
  }

  int descriptor() { return socket_.native_handle(); }

  bool has_heard_anything() {
    pollfd own{descriptor(), POLLIN, 0};
    return ::poll(&own, 1, 0) != 0;
  }

  Client& write(const std::string& text) {
    boost::asio::write(socket_, boost::asio::buffer(text), failed_);
    return *this;
  }
  // Until the server closes.
  std::string read_all() {
    std::string text;
    boost::asio::read(socket_, boost::asio::dynamic_buffer(text), failed_);
    return text;
  }
  // Until `end` is there, or the server closes.
  std::string read_until(const std::string& end) {
    std::string text;
    char next = 0;
    while (!text.ends_with(end) &&
           boost::asio::read(socket_, boost::asio::buffer(&next, 1), failed_) == 1) {
      text += next;
    }
    return text;
  }
  std::string call(const std::string& text) { return write(text).read_all(); }

 private:
  boost::asio::io_context io_;
  boost::asio::ip::tcp::socket socket_;
  boost::system::error_code failed_;
};

class RunningServer : public ::testing::Test {
 protected:
  ~RunningServer() override {
    if (server_) stop();
  }

  void start(const Limits& limits = {}, std::optional<Tls> tls = {}) {
    ASSERT_NO_FATAL_FAILURE(listen(limits, std::move(tls)));
    run();
  }

  // Clients can connect, and wait to be accepted.
  void listen(const Limits& limits, std::optional<Tls> tls = {}) {
    Settings settings{{boost::asio::ip::address_v4::loopback(), 0}, limits};
    settings.stop = std::chrono::milliseconds(200);
    settings.tls = std::move(tls);
    auto server = Server::open(io_, settings, echo_);
    ASSERT_TRUE(server) << server.error().message;
    server_ = *std::move(server);
  }

  void run() {
    thread_ = std::thread([this] { io_.run(); });
  }

  // Between listen() and run(): of ten who wait, the first turn that accepts any takes so many, and
  // neither closes nor refuses one.
  void expect_first_turn_to_accept(std::size_t count) {
    std::list<Client> clients;
    for (int i = 0; i < 10; ++i) clients.emplace_back(server_->port());
    while (server_->connections() == 0) io_.run_one();
    EXPECT_EQ(server_->connections(), count);
    for (Client& client : clients) EXPECT_FALSE(client.has_heard_anything());
  }

  void stop() {
    boost::asio::post(io_, [this] { server_->stop([this] { io_.stop(); }); });
    thread_.join();
    server_.reset();
  }

  std::size_t connections() {
    std::promise<std::size_t> count;
    boost::asio::post(io_, [&] { count.set_value(server_->connections()); });
    return count.get_future().get();
  }
  void await_connections(std::size_t count) {
    while (connections() != count) std::this_thread::yield();
  }

  static std::string get(const std::string& target, const std::string& more = "") {
    return "GET " + target + " HTTP/1.1\r\nHost: gw\r\n" + more + "\r\n";
  }
  static std::string last(const std::string& target) {
    return get(target, "Connection: close\r\n");
  }

  boost::asio::io_context io_;
  Echo echo_;
  std::unique_ptr<Server> server_;
  std::thread thread_;
};

}  // namespace quorate::net
