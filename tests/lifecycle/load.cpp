// quorate-load HOME ROOT RATE: asks for RATE signatures a second, whether or not the earlier ones have
// come, until standard input ends; a request that fails is asked again, twice. Says `ready` after the
// first signature, and its figures as JSON at the end. Without arguments it prints the keys that it
// asks with. Never installed.

#include <poll.h>
#include <sodium.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <ctime>
#include <deque>
#include <iostream>

#include "client/driver/signing.h"
#include "client/home/identity.h"
#include "client/home/known_roots.h"
#include "crypto/base/system_entropy.h"
#include "proto/request/request.h"
#include "proto/statement/to_be_signed.h"
#include "tests/support/person.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::testing {
namespace {

using driver::NodeConnections;

constexpr std::size_t lanes = 8;  // each with a person and connections of its own
constexpr int most_attempts = 3;

Person person(std::size_t lane) {
  SeededEntropy entropy(lane);
  return {ed25519::SigningKey::draw(entropy)};
}

class Load {
 public:
  Load(const home::Home& home, const std::string& root, std::uint64_t rate)
      : roster_(home::load_roster(home.roster()).value()),
        root_(home::KnownRoots(home).find(root).value()),
        rate_(rate) {
    const ed25519::SigningKey identity = home::load_identity(home.identity()).value();
    for (std::size_t i = 0; i < lanes; ++i) {
      lanes_.push_back({person(i), NodeConnections::make(loop_, identity, roster_.nodes).value()});
    }
  }

  void run() {
    std::optional<std::uint64_t> lasted_ms;
    for (pollfd input{STDIN_FILENO, POLLIN, 0};
         !lasted_ms || waits_ms_.size() + failed_ < asked_;) {
      const std::uint64_t passed_ms = NodeConnections::now_ms() - began_ms_;
      for (; !lasted_ms && asked_ * 1000 <= passed_ms * rate_; ++asked_)
        due_.push_back(began_ms_ + asked_ * 1000 / rate_);
      if (!lasted_ms && ::poll(&input, 1, 0) > 0) lasted_ms = passed_ms;
      for (Lane& lane : lanes_) {
        if (!lane.signing && !due_.empty()) take_next(lane);
      }
      loop_.restart();
      loop_.run_for(std::chrono::milliseconds(2));
    }
    std::cout << R"({"ms":)" << *lasted_ms << R"(,"failed":)" << failed_ << R"(,"retried":)"
              << retried_ << R"(,"waits_ms":[)";
    for (std::size_t i = 0; i < waits_ms_.size(); ++i)
      std::cout << (i > 0 ? "," : "") << waits_ms_[i];
    std::cout << "]}\n";
  }

 private:
  struct Lane {
    Person who;
    std::unique_ptr<NodeConnections> quorum;
    std::unique_ptr<driver::Signing> signing{};
    std::uint64_t due_ms = 0;
    int attempts = 0;
    Bytes statement{};
    Bytes message{};
  };

  void take_next(Lane& lane) {
    const auto now = static_cast<std::uint64_t>(std::time(nullptr));
    statement::Statement asked{statement::Kind::file,
                               root_.root_id(),
                               root_.root,
                               "",
                               {},
                               now - 60,
                               now + 600,
                               statement::File{"file", {}, 5, "load"}};
    SystemEntropy().fill(asked.nonce);
    SystemEntropy().fill(std::get<statement::File>(asked.body).sha512);
    lane.statement = statement::encode(asked);
    lane.message = statement::to_be_signed(asked, ssh::PublicKey::of(root_.group_key())).value();
    lane.due_ms = due_.front();
    lane.attempts = 0;
    due_.pop_front();
    ask(lane);
  }

  void ask(Lane& lane) {
    const request::Request request{
        lane.statement, {{request::requester, lane.who.sshsig("quorate-request", lane.statement)}}};
    lane.signing = std::make_unique<driver::Signing>(*lane.quorum, root_);
    const auto ended = [this, &lane](const driver::SigningEnd& end) {
      boost::asio::post(loop_, [this, &lane, end] { conclude(lane, end); });
    };
    lane.signing
        ->begin({root_, roster_.quorum, lane.signing->names(),
                 statement::request_id(lane.statement), lane.message},
                request::encode(request), std::chrono::seconds(30), ended)
        .value();
  }

  void conclude(Lane& lane, const driver::SigningEnd& end) {
    lane.signing.reset();
    if (const auto* finished = std::get_if<coordinator::Finished>(&end)) {
      QUORATE_INVARIANT(ed25519::verifies(root_.group_key(), lane.message, finished->signature));
      if (waits_ms_.empty()) std::cout << "ready" << std::endl;
      waits_ms_.push_back(NodeConnections::now_ms() - lane.due_ms);
      return;
    }
    std::cerr << std::get<coordinator::Failed>(end).report.summary() << "\n";
    QUORATE_INVARIANT(failed_ < 100);
    if (++lane.attempts == most_attempts) {
      ++failed_;
    } else {
      ++retried_;
      ask(lane);
    }
  }

  boost::asio::io_context loop_;
  home::Roster roster_;
  ceremony::EpochRecord root_;
  std::uint64_t rate_;
  std::deque<Lane> lanes_;
  std::uint64_t began_ms_ = NodeConnections::now_ms();
  std::deque<std::uint64_t> due_;
  std::vector<std::uint64_t> waits_ms_;  // from when each was due
  std::uint64_t asked_ = 0;
  std::uint64_t failed_ = 0;
  std::uint64_t retried_ = 0;
};

}  // namespace
}  // namespace quorate::testing

int main(int argc, char** argv) {  // NOLINT(bugprone-exception-escape): the test has failed then
  namespace testing = quorate::testing;
  if (sodium_init() < 0) return 2;
  if (argc == 4) {
    testing::Load(quorate::home::Home(argv[1]), argv[2], std::stoul(argv[3])).run();
    return 0;
  }
  for (std::size_t lane = 0; lane < testing::lanes; ++lane)
    std::cout << testing::person(lane).line("load") << "\n";
}
