// quorate-load HOME ROOT RATE: asks for RATE signatures a second, whether or not the earlier ones have
// come, until standard input ends; with RATE 0, for the next as soon as a lane is free. A request that
// fails is asked again, twice. Says `ready` after the first signature, and at the end its figures as
// JSON: of all, or since a byte came on standard input. Without arguments it prints the keys that it
// asks with. Never installed.

#include <poll.h>
#include <sodium.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <ctime>
#include <deque>
#include <iostream>
#include <nlohmann/json.hpp>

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

using Clock = std::chrono::steady_clock;

// Nodes allow a connection 64 asks at once, a client 128, and a person 100 a second.
constexpr std::size_t lanes = 120;
constexpr std::size_t rsa_lanes = 32;  // all that they allow a client of an RSA root
constexpr std::size_t connections = 2;
constexpr std::size_t people = 100;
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
    for (auto& quorum : quorums_)
      quorum = NodeConnections::make(loop_, identity, roster_.nodes).value();
    for (std::size_t i = 0; i < people; ++i) people_.push_back(person(i));
    const std::size_t count = root_.signs_in_sessions() ? lanes : rsa_lanes;
    for (std::size_t i = 0; i < count; ++i)
      free_.push_back(&lanes_.emplace_back(Lane{quorums_[i * connections / count].get()}));
  }

  void run() {
    const auto alive = boost::asio::make_work_guard(loop_);
    Clock::time_point due = Clock::now();
    figures_.began = due;
    std::optional<Clock::time_point> end;
    while (!end || free_.size() < lanes_.size() || (rate_ != 0 && due < *end)) {
      const Clock::time_point now = Clock::now();
      if (!end && has_input_ended()) end = now;
      if (rate_ == 0) due = Clock::now();
      while (!free_.empty() && due <= end.value_or(Clock::now())) {
        take_next(due);
        if (rate_ != 0) due += std::chrono::nanoseconds(1'000'000'000 / rate_);
      }
      if (free_.empty() || end) {
        loop_.run_one_for(std::chrono::milliseconds(10));
      } else {
        boost::asio::steady_timer next(loop_, due);  // finer than run_until()'s milliseconds
        bool is_due = false;
        next.async_wait([&](auto) { is_due = true; });
        while (!is_due) loop_.run_one();
      }
      loop_.poll();
    }
    std::cout << nlohmann::json{{"ms",
                                 ms_between(figures_.began, rate_ == 0 ? Clock::now() : *end)},
                                {"failed", figures_.failed},
                                {"retried", figures_.retried},
                                {"syncs", figures_.checkpoints.size()},
                                {"waits_ms", figures_.waits_ms}}
              << "\n";
  }

 private:
  struct Lane {
    NodeConnections* quorum;
    const Person* who = nullptr;
    std::unique_ptr<driver::Signing> signing{};
    Clock::time_point due{};
    int attempts = 0;
    Bytes statement{};
    Bytes message{};
  };
  struct Figures {
    Clock::time_point began = Clock::now();
    std::vector<double> waits_ms;  // from when each was due
    std::set<std::pair<frost::Identifier, std::uint64_t>>
        checkpoints;  // each is one commit of a node
    std::uint64_t failed = 0;
    std::uint64_t retried = 0;
  };

  static double ms_between(Clock::time_point from, Clock::time_point to) {
    return std::chrono::duration<double, std::milli>(to - from).count();
  }

  bool has_input_ended() {
    pollfd input{STDIN_FILENO, POLLIN, 0};
    if (::poll(&input, 1, 0) <= 0) return false;
    char byte = 0;
    if (::read(STDIN_FILENO, &byte, 1) != 1) return true;
    figures_ = Figures();
    return false;
  }

  void take_next(Clock::time_point due) {
    Lane& lane = *free_.back();
    free_.pop_back();
    lane.who = &people_[asked_++ % people];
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
    if (root_.purpose == "ssh-user-ca") {
      asked.kind = statement::Kind::ssh_user;
      statement::SshCertificate fields{};
      fields.type = ssh::CertificateType::user;
      fields.subject = ssh::PublicKey::of(lane.who->key.public_key()).blob();
      fields.key_id = "load";
      fields.principals = {"alice"};
      fields.valid_after = now - 60;
      fields.valid_before = now + 3600;
      asked.body = fields;
    } else if (root_.purpose == "x509-ca") {
      asked.kind = statement::Kind::x509;
      asked.body = x509::Leaf{{ssh::PublicKey::of(lane.who->key.public_key()).blob(), {}, ""},
                              {x509::parse_name("load.corp.example").value()},
                              {now - 60, now + 3600}};
    }
    lane.statement = statement::encode(asked);
    lane.message = statement::to_be_signed(asked, root_.public_key(), root_.terms).value();
    lane.due = due;
    lane.attempts = 0;

    ask(lane);
  }

  void ask(Lane& lane) {
    const request::Request request{
        lane.statement,
        {{request::requester, lane.who->sshsig("quorate-request", lane.statement)}}};
    lane.signing = std::make_unique<driver::Signing>(*lane.quorum, root_);
    const auto ended = [this, &lane](driver::SigningEnd end) {
      boost::asio::post(loop_, [this, &lane, end = std::move(end)] { conclude(lane, end); });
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
      QUORATE_INVARIANT(rate_ == 0 || !root_.signs_in_sessions() ||
                        ed25519::verifies(root_.group_key(), lane.message,
                                          finished->signature));  // a second time
      if (!std::exchange(is_ready_, true)) std::cout << "ready" << std::endl;
      figures_.waits_ms.push_back(ms_between(lane.due, Clock::now()));
      for (const coordinator::NodeReport& node : finished->nodes) {
        if (node.verdict && node.verdict->in_ledger)
          figures_.checkpoints.emplace(node.node, node.verdict->in_ledger->size);
      }
      free_.push_back(&lane);
      return;
    }
    std::cerr << std::get<coordinator::Failed>(end).report.summary() << "\n";
    QUORATE_INVARIANT(figures_.failed < 100);
    if (++lane.attempts == most_attempts) {
      ++figures_.failed;
      free_.push_back(&lane);
    } else {
      ++figures_.retried;
      ask(lane);
    }
  }

  boost::asio::io_context loop_;
  home::Roster roster_;
  ceremony::EpochRecord root_;
  std::uint64_t rate_;
  std::array<std::unique_ptr<NodeConnections>, connections> quorums_;
  std::vector<Person> people_;
  std::deque<Lane> lanes_;
  std::vector<Lane*> free_;
  std::uint64_t asked_ = 0;
  bool is_ready_ = false;
  Figures figures_;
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
  for (std::size_t lane = 0; lane < testing::people; ++lane)
    std::cout << testing::person(lane).line("load") << "\n";
}
