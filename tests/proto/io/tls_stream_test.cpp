// Frames over an open channel, deadlines, and how it ends.

#include "proto/io/tls_stream.h"

#include <gtest/gtest.h>
#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <utility>

#include "crypto/base/plant.h"
#include "tests/proto/io/loopback.h"

namespace quorate::io {
namespace {

using testing::connected;
using testing::context;
using testing::credentials;
using testing::key;
using testing::only;
using testing::RawPeer;
using testing::run_until;

constexpr std::chrono::milliseconds soon(50);

class OpenChannel : public ::testing::Test {
 protected:
  void TearDown() override {
    for (const auto& stream : {node_, client_}) {
      if (stream) stream->close({Code::unreachable, "the test is over"});
    }
  }

  // Ours on both ends.
  void open(Deadlines deadlines = {}) {
    auto sockets = connected(io_);
    node_ = TlsStream::make(std::move(sockets.node), node_context_, deadlines,
                            only(key(2).public_key()));
    client_ =
        TlsStream::make(std::move(sockets.client), client_context_, {}, only(key(1).public_key()));
    int done = 0;
    for (const auto& stream : {node_, client_}) {
      stream->handshake([&done](const Status& status) { done += status ? 1 : 0; });
    }
    ASSERT_TRUE(run_until(io_, [&] { return done == 2; }));
  }
  // Our node, and a client that may do anything.
  void open_to_raw(Deadlines deadlines = {}) {
    auto sockets = connected(io_);
    node_ = TlsStream::make(std::move(sockets.node), node_context_, deadlines,
                            only(key(2).public_key()));
    const auto who = credentials(key(2));
    raw_ = std::make_shared<RawPeer>(std::move(sockets.client), &who);
    bool done = false;
    node_->handshake([&done](const Status& status) { done = status.has_value(); });
    raw_->handshake(boost::asio::ssl::stream_base::client);
    ASSERT_TRUE(run_until(io_, [&] { return done; }));
  }
  Result<Bytes> next(TlsStream& stream) {
    std::optional<Result<Bytes>> frame;
    stream.read_frame([&](const Result<Bytes>& read) { frame = read; });
    EXPECT_FALSE(frame.has_value());  // never inside the call
    if (!run_until(io_, [&] { return frame.has_value(); })) {
      return fail(Code::internal, "nothing came");
    }
    return *frame;
  }

  // A frame whose bytes come one by one, twice as long as a frame may take. How many had come when
  // the node had enough of it, and how many there were.
  std::pair<std::size_t, std::size_t> trickle() {
    constexpr std::chrono::milliseconds apart(10);
    constexpr std::size_t bytes = 80;
    Deadlines deadlines;
    deadlines.frame = apart * bytes / 2;
    open_to_raw(deadlines);
    raw_->write({0, 0, 0, 200});
    std::size_t written = 0;
    bool is_over = false;
    boost::asio::steady_timer timer(io_);
    std::function<void()> write_next = [&] {
      timer.expires_after(apart);
      timer.async_wait([&](const boost::system::error_code& cancelled) {
        if (cancelled || is_over || written == bytes) return;
        raw_->write({7});
        ++written;
        write_next();
      });
    };
    write_next();
    node_->read_frame([&](const Result<Bytes>& read) {
      is_over = true;
      EXPECT_EQ(read.error().code, Code::timed_out);
    });
    EXPECT_TRUE(run_until(io_, [&] { return is_over; }));
    return {written, bytes};
  }

  boost::asio::io_context io_;
  TlsContext node_context_ = context(TlsRole::node, key(1));
  TlsContext client_context_ = context(TlsRole::client, key(2));
  std::shared_ptr<TlsStream> node_, client_;
  std::shared_ptr<RawPeer> raw_;
};

TEST_F(OpenChannel, CarriesFramesInOrderAndSaysWhenTheyAreSent) {
  open();
  std::vector<int> written;
  const Bytes frames[] = {{1}, Bytes(wire::max_message_length, 2), {3, 3}};
  for (int i = 0; i < 3; ++i) {
    ASSERT_TRUE(client_->write_frame(frames[i], [&written, i] { written.push_back(i); }));
  }
  EXPECT_TRUE(written.empty());
  for (const Bytes& frame : frames) {
    const Result<Bytes> read = next(*node_);
    ASSERT_TRUE(read.has_value());
    EXPECT_EQ(*read, frame);
  }
  ASSERT_TRUE(run_until(io_, [&] { return written.size() == 3; }));
  EXPECT_EQ(written, (std::vector<int>{0, 1, 2}));
}

TEST_F(OpenChannel, WritesTheFramesOfOneTurnTogetherAndDeliversThemWithoutNesting) {
  open();
  std::size_t written = 0;
  for (std::uint8_t i = 0; i < 100; ++i)
    ASSERT_TRUE(client_->write_frame(Bytes{i}, [&] { ++written; }));
  Bytes came;
  bool is_inside = false;
  std::function<void()> read = [&] {
    node_->read_frame([&](const Result<Bytes>& frame) {
      EXPECT_FALSE(std::exchange(is_inside, true));
      came.push_back(frame.value().at(0));
      if (came.size() < 100) read();
      is_inside = false;
    });
  };
  ASSERT_TRUE(run_until(io_, [&] { return written > 0; }));
  EXPECT_EQ(written, 100U);
  read();
  ASSERT_TRUE(run_until(io_, [&] { return came.size() == 100; }));
  EXPECT_TRUE(std::ranges::is_sorted(came));
}

TEST_F(OpenChannel, SendsAFrameThatWasQueuedJustBeforeItIsClosed) {
  open();
  ASSERT_TRUE(client_->write_frame(Bytes{5}));
  client_->close({Code::unreachable, "enough"});
  EXPECT_EQ(next(*node_), Bytes{5});
}

TEST_F(OpenChannel, RefusesToWriteWhatNoFrameHolds) {
  open();
  EXPECT_EQ(client_->write_frame(Bytes()).error().code, Code::malformed);
  EXPECT_EQ(client_->write_frame(Bytes(wire::max_message_length + 1)).error().code,
            Code::too_large);
  ASSERT_TRUE(client_->write_frame(Bytes{5}).has_value());
  EXPECT_EQ(next(*node_), (Bytes{5}));
}

TEST_F(OpenChannel, LetsTheReaderSayWhatWasWrongWithAFrame) {
  for (const auto& [header, code] : {std::pair(Bytes{0, 0, 0, 0}, Code::malformed),
                                     std::pair(Bytes{0, 0x10, 0, 1}, Code::too_large)}) {
    open_to_raw();
    raw_->write(header);
    EXPECT_EQ(next(*node_).error().code, code);
    EXPECT_TRUE(node_->is_open());
    ASSERT_TRUE(node_->write_frame(bytes_of("why")).has_value());
    node_->close_after_writing({code, "a frame that is none"});
    ASSERT_TRUE(run_until(io_, [&] { return raw_->is_closed(); }));
    EXPECT_EQ(raw_->received(), (Bytes{0, 0, 0, 3, 'w', 'h', 'y'}));
  }
}

TEST_F(OpenChannel, DeliversLastWordsToAPeerThatStillSends) {
  open_to_raw();
  raw_->write(Bytes(4 << 20, 7));  // a header far too large, and megabytes that nobody reads
  EXPECT_EQ(next(*node_).error().code, Code::too_large);
  ASSERT_TRUE(node_->write_frame(bytes_of("why")).has_value());
  bool closed = false;
  node_->when_closed([&](const Error& why) { closed = why.code == Code::too_large; });
  node_->close_after_writing({Code::too_large, "a frame that is none"});
  ASSERT_TRUE(run_until(io_, [&] { return closed && raw_->is_closed(); }));
  EXPECT_EQ(raw_->received(), (Bytes{0, 0, 0, 3, 'w', 'h', 'y'}));
}

TEST_F(OpenChannel, WithAFrameThatDoesNotEndIsClosed) {
  Deadlines deadlines;
  deadlines.frame = soon;
  open_to_raw(deadlines);
  raw_->write({0, 0, 0, 200, 1});
  EXPECT_EQ(next(*node_).error().code, Code::timed_out);
  EXPECT_FALSE(node_->is_open());
  ASSERT_TRUE(run_until(io_, [&] { return raw_->is_closed(); }));
}

TEST_F(OpenChannel, IsClosedWhileTheBytesOfAFrameStillTrickle) {
  const auto [written, all] = trickle();
  EXPECT_LT(written, all);
}

#if QUORATE_PLANT
TEST_F(OpenChannel, WaitsForEveryByteWhereTheDeadlineBeginsAnewWithEach) {
  plant::plant(plant::Bug::deadline_per_byte);
  // A machine that halts for longer than the deadline between two bytes ends it all the same.
  bool is_waited_for = false;
  for (int attempt = 0; attempt < 10 && !is_waited_for; ++attempt) {
    const auto [written, all] = trickle();
    is_waited_for = written == all;
  }
  plant::plant(plant::Bug::none);
  EXPECT_TRUE(is_waited_for);
}
#endif

TEST_F(OpenChannel, ThatIsIdleIsClosed) {
  Deadlines deadlines;
  deadlines.idle = soon;
  open(deadlines);
  EXPECT_EQ(next(*node_).error().code, Code::timed_out);
  EXPECT_EQ(next(*client_).error().code, Code::unreachable);
}

TEST_F(OpenChannel, ThatTheOtherSideDoesNotReadIsClosed) {
  Deadlines deadlines;
  deadlines.frame = soon;
  open(deadlines);
  std::optional<Error> closed;
  node_->when_closed([&](const Error& why) { closed = why; });
  for (int i = 0; i < 32; ++i) {  // more than the sockets' buffers hold
    ASSERT_TRUE(node_->write_frame(Bytes(wire::max_message_length, 1)).has_value());
  }
  ASSERT_TRUE(run_until(io_, [&] { return closed.has_value(); }));
  EXPECT_EQ(closed->code, Code::timed_out);
}

TEST_F(OpenChannel, EndsWithOneReasonForAllThatIsAskedOfIt) {
  open();
  std::optional<Result<Bytes>> pending;
  client_->read_frame([&](const Result<Bytes>& read) { pending = read; });
  int closed = 0;
  client_->when_closed([&](const Error&) { ++closed; });
  client_->close({Code::unreachable, "enough"});
  client_->close({Code::internal, "again"});
  ASSERT_TRUE(run_until(io_, [&] { return pending && closed > 0; }));
  EXPECT_EQ(pending->error().message, "enough");
  EXPECT_EQ(client_->write_frame(Bytes{1}).error().message, "enough");
  EXPECT_EQ(next(*client_).error().message, "enough");
  EXPECT_EQ(next(*node_).error().code, Code::unreachable);
  EXPECT_EQ(closed, 1);
}

TEST_F(OpenChannel, DoesNotLingerWhenThePeerHasGoneToo) {
  Deadlines deadlines;
  deadlines.linger = std::chrono::minutes(10);
  for (const bool is_reading : {true, false}) {
    open(deadlines);
    bool closed = false;
    node_->when_closed([&](const Error&) { closed = true; });
    if (is_reading) node_->read_frame([](const Result<Bytes>&) {});
    client_->close({Code::unreachable, "gone"});
    node_->close_after_writing({Code::unreachable, "done"});
    EXPECT_TRUE(run_until(io_, [&] { return closed; })) << is_reading;
  }
}

TEST_F(OpenChannel, SendsWhatIsQueuedBeforeItCloses) {
  open();
  for (std::uint8_t i = 1; i <= 3; ++i) ASSERT_TRUE(node_->write_frame(Bytes(100'000, i)));
  node_->close_after_writing({Code::unreachable, "done"});
  EXPECT_EQ(node_->write_frame(Bytes{4}).error().message, "done");
  for (std::uint8_t i = 1; i <= 3; ++i) EXPECT_EQ(next(*client_), Bytes(100'000, i));
  EXPECT_EQ(next(*client_).error().code, Code::unreachable);
}

}  // namespace
}  // namespace quorate::io
