// quorate-load HOME ROOT RATE: asks for RATE signatures a second, whether or not the earlier ones
// have come, until standard input ends; with RATE 0, for the next as soon as a lane is free. A
// request that fails is asked again, twice. Says `ready` after the first signature, and at the end
// its figures as JSON: of all, or since a byte came on standard input. Never installed.
//
//   --people N            so many take turns to ask, and not 100
//   --clients N           so many clients, 2 at least, in place of the home's identity
//   --nodes A,B           no others are asked
//   --answers brief|full  whether nodes may answer briefly, as they may unless told
//   --answers partials    of an RSA root: only the first node is asked, and its partial signatures
//                         are counted, neither checked nor combined
//   --retry-for SECONDS   a request that fails is asked again after a pause, until it is so old
//   --at-once N           while so many are under way, the next is put off: a slow machine gets
//                         less load
//
// Without HOME it prints the keys that it asks with: those of the clients if any are named, else
// the people's.

#include <poll.h>
#include <sodium.h>
#include <unistd.h>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include <algorithm>
#include <boost/asio/executor_work_guard.hpp>
#include <ctime>
#include <deque>
#include <iostream>
#include <nlohmann/json.hpp>

#include "client/home/home.h"
#include "client/home/known_roots.h"
#include "client/rpc/answer.h"
#include "client/rpc/signing.h"
#include "crypto/base/hex.h"
#include "platform/text/strings.h"
#include "proto/statement/statement.h"
#include "tests/lifecycle/load_requests.h"

namespace quorate::testing {
namespace {

using rpc::NodeConnections;

using Clock = std::chrono::steady_clock;

// Nodes allow a connection 64 asks at once, a client 128, and a person 100 a second.
constexpr std::size_t lanes_of_connection = 60;
constexpr std::size_t rsa_lanes = 32;  // all that they allow a client of an RSA root
constexpr std::size_t connections_of_one_client = 2;
constexpr int max_attempts = 3;
constexpr std::chrono::milliseconds retry_pause{500};
// At a given rate, about so many signatures a second are verified a second time.
constexpr std::uint64_t verified_again = 200;

struct Options {
  std::vector<std::string> words;  // HOME ROOT RATE
  std::size_t people = 100;
  std::size_t clients = 0;
  std::string nodes;
  bool may_be_brief = true;
  bool counts_partials = false;
  std::optional<std::chrono::seconds> retry_for;
  std::optional<std::size_t> at_once;
};

class Load {
 public:
  Load(const home::Home& home, const Options& options)
      : roster_(home::load_roster(home.roster()).value()),
        root_(home::KnownRoots(home).find(options.words[1]).value()),
        root_key_(root_.public_key()),
        rate_(std::stoul(options.words[2])),
        counts_partials_(options.counts_partials),
        puts_off_(options.at_once.has_value()),
        retry_for_(options.retry_for),
        people_(load_people(options.people)) {
    QUORATE_INVARIANT(!counts_partials_ || !root_.signs_in_sessions());
    randombytes_buf(&series_, sizeof series_);
    const auto named = split(options.nodes, ',');
    std::erase_if(roster_.nodes, [&](const home::RosterNode& node) {
      return !options.nodes.empty() && std::ranges::find(named, node.name) == named.end();
    });
    for (std::size_t i = 0; i < std::max(options.clients, connections_of_one_client); ++i) {
      const ed25519::SigningKey identity =
          options.clients == 0 ? home::load_identity(home.identity()).value() : load_client(i);
      quorums_.push_back(NodeConnections::make(loop_, identity, roster_.nodes).value());
      if (!options.may_be_brief) quorums_.back()->never_request_brief();
    }
    const std::size_t count =
        root_.signs_in_sessions() ? lanes_of_connection * quorums_.size() : rsa_lanes;
    for (std::size_t i = 0; i < options.at_once.value_or(count); ++i)
      free_.push_back(&lanes_.emplace_back(Lane{quorums_[i % quorums_.size()].get(), i}));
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
      if (free_.empty() && puts_off_) due = std::max(due, now);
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
                                {"brief", figures_.brief},
                                {"syncs", figures_.checkpoints.size()},
                                {"waits_ms", figures_.waits_ms}}
              << "\n";
  }

 private:
  struct Lane {
    NodeConnections* quorum;
    std::size_t number;
    std::unique_ptr<rpc::Signing> signing{};
    Clock::time_point due{};
    int attempts = 0;
    statement::RequestId id{};
    Bytes request{};
    Bytes message{};
  };
  struct Figures {
    Clock::time_point began = Clock::now();
    std::vector<double> waits_ms;  // from when each was due
    std::set<std::pair<frost::Identifier, std::uint64_t>>
        checkpoints;  // each is one commit of a node
    std::uint64_t failed = 0;
    std::uint64_t retried = 0;
    std::uint64_t brief = 0;  // signatures whose answers all were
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
    // The lane that has been free longest, so that all clients take turns at a low rate too.
    Lane& lane = *free_.front();
    free_.pop_front();
    const LoadPerson& who = people_[asked_ % people_.size()];
    const statement::Statement asked =
        load_statement(root_, who, counted_nonce(series_, asked_++),
                       static_cast<std::uint64_t>(std::time(nullptr)));
    const statement::Request request = who.request(statement::encode(asked));
    lane.id = statement::request_id(request.statement);
    lane.request = statement::encode(request);
    lane.due = due;
    lane.attempts = 0;
    if (counts_partials_) {
      call_for_partial(lane);
      return;
    }
    lane.message = statement::to_be_signed(asked, root_key_, root_.terms).value();
    call(lane);
  }

  void call_for_partial(Lane& lane) {
    lane.quorum->links().front()->call(
        rpc::sign_call(root_, lane.request, {}),
        [this, &lane](const wire::v1::Answer& answer) {
          if (answer.has_partial()) {
            count_success(lane);
            return;
          }
          std::cerr << rpc::refusal(answer.refused()).message << "\n";
          count_failure(lane);
        },
        lane.number);
  }

  void call(Lane& lane) {
    lane.signing = std::make_unique<rpc::Signing>(*lane.quorum, root_);
    signing::Task task{root_, roster_.quorum, lane.signing->names(), lane.id, lane.message};
    task.verdicts = ledger::Use::kept;
    lane.signing
        ->begin(std::move(task), lane.request, std::chrono::seconds(30),
                [this, &lane](const rpc::SigningEnd& end) { conclude(lane, end); })
        .value();
  }

  void conclude(Lane& lane, const rpc::SigningEnd& end) {
    lane.signing.reset();
    if (const auto* finished = std::get_if<signing::Finished>(&end)) {
      if (rate_ != 0 && root_.signs_in_sessions() &&
          figures_.waits_ms.size() % std::max<std::uint64_t>(1, rate_ / verified_again) == 0) {
        QUORATE_INVARIANT(ed25519::verifies(root_.group_key(), lane.message, finished->signature));
      }
      if (finished->is_brief) ++figures_.brief;
      for (const signing::NodeReport& node : finished->nodes) {
        if (node.verdict && node.verdict->in_ledger)
          figures_.checkpoints.emplace(node.node, node.verdict->in_ledger->size);
      }
      count_success(lane);
      return;
    }
    const signing::Report& report = std::get<signing::Failed>(end).report;
    std::string why = report.summary();
    for (const signing::NodeReport& node : report.nodes) why += "; " + signing::text(node);
    std::cerr << why << "\n";
    if (retry_for_ ? Clock::now() - lane.due > *retry_for_ : ++lane.attempts == max_attempts) {
      count_failure(lane);
      return;
    }
    ++figures_.retried;
    if (!retry_for_) {
      call(lane);
      return;
    }
    const auto pause = std::make_shared<boost::asio::steady_timer>(loop_, retry_pause);
    pause->async_wait([this, &lane, pause](auto) { call(lane); });
  }

  void count_success(Lane& lane) {
    if (!std::exchange(is_ready_, true)) std::cout << "ready" << std::endl;
    figures_.waits_ms.push_back(ms_between(lane.due, Clock::now()));
    free_.push_back(&lane);
  }

  void count_failure(Lane& lane) {
    QUORATE_INVARIANT(figures_.failed < 100);
    ++figures_.failed;
    free_.push_back(&lane);
  }

  boost::asio::io_context loop_;
  home::Roster roster_;
  ceremony::EpochRecord root_;
  ssh::PublicKey root_key_;
  std::uint64_t rate_;
  bool counts_partials_;
  bool puts_off_;
  std::optional<std::chrono::seconds> retry_for_;
  std::vector<LoadPerson> people_;
  std::vector<std::unique_ptr<NodeConnections>> quorums_;
  std::deque<Lane> lanes_;
  std::deque<Lane*> free_;
  std::uint64_t series_ = 0;  // of nonces
  std::uint64_t asked_ = 0;
  bool is_ready_ = false;
  Figures figures_;
};

std::optional<Options> read_options(const std::vector<std::string>& words) {
  Options options;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (!word.starts_with("--")) {
      options.words.push_back(word);
      continue;
    }
    if (++i == words.size()) return std::nullopt;
    if (word == "--people") {
      options.people = std::stoul(words[i]);
    } else if (word == "--clients") {
      options.clients = std::stoul(words[i]);
    } else if (word == "--at-once") {
      options.at_once = std::stoul(words[i]);
    } else if (word == "--nodes") {
      options.nodes = words[i];
    } else if (word == "--answers" && (words[i] == "brief" || words[i] == "full")) {
      options.may_be_brief = words[i] == "brief";
    } else if (word == "--answers" && words[i] == "partials") {
      options.counts_partials = true;
    } else if (word == "--retry-for") {
      options.retry_for = std::chrono::seconds(std::stol(words[i]));
    } else {
      return std::nullopt;
    }
  }
  if (options.people == 0 || options.clients == 1) return std::nullopt;
  if (!options.words.empty() && options.words.size() != 3) return std::nullopt;
  return options;
}

}  // namespace
}  // namespace quorate::testing

int main(int argc, char** argv) {  // NOLINT(bugprone-exception-escape): the test has failed then
  namespace testing = quorate::testing;
  const auto options = testing::read_options({argv + 1, argv + argc});
  if (!options || sodium_init() < 0) return 2;
  if (!options->words.empty()) {
    testing::Load(quorate::home::Home(options->words[0]), *options).run();
  } else if (options->clients > 0) {
    for (std::size_t i = 0; i < options->clients; ++i)
      std::cout << quorate::to_hex(testing::load_client(i).public_key().bytes()) << "\n";
  } else {
    for (const testing::LoadPerson& one : testing::load_people(options->people))
      std::cout << one.person.line("load") << "\n";
  }
}
