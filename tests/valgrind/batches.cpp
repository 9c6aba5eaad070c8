// quorate-batches DIR COUNT PEOPLE    lets the core of a node that quorate-grow has filled sign so
//                                     many batches of 24 SSH certificates, with brief answers, from
//                                     the wire's messages to the wire's messages
//
// Its clock moves 6 ms with each batch, however long that takes, so the work is the same on every
// machine. What counts lies between the lines `begin` and `end` that it prints; callgrind is told
// the same. batch_counts.py runs it.

#include <sodium.h>
#include <valgrind/callgrind.h>

#include <deque>

#include "crypto/vartime/curve.h"
#include "node/core/codec.h"
#include "node/server/clocks.h"
#include "node/store/store.h"
#include "tests/bench/stopped_node.h"
#include "tests/lifecycle/load_requests.h"

// valgrind runs ADX, and hides that it does. script/valgrind counts only where the processor has
// it.
bool quorate::vartime::has_x86_64_extensions() { return true; }

namespace quorate::bench {
namespace {

constexpr std::size_t batch_size = 24;
constexpr std::size_t uncounted_batches = 10;  // they make tables, and prepare statements
constexpr std::int64_t batch_ms = 6;

class Batches {
 public:
  explicit Batches(const std::filesystem::path& directory)
      : node_(directory), client_(testing::load_client(0).public_key()), now_(node::read_clocks()) {
    // Far enough ahead of the horizon that it catches up at one pace throughout.
    now_.wall_ms = needed(store::Horizon(node_.store->database()).time_ms()).value() + 60'000;
    core_ = needed(node::Core::start({node_.config, node_.keys.identity, node_.keys.cosigner,
                                      *node_.store, node_.custody, node_.entropy},
                                     std::move(node_.files), now_, node::ClockConfirmation::none));
    node_.store->database().postpone_emptying();
    const node::ClientCall commit{
        client_, node::Commit{node_.root.root_id(), node_.root.members.epoch, batch_size}};
    keep(encode(core_->handle(std::span(&commit, 1), now_).at(0).value()).commitments());
  }

  // The asks lack this node's own commitments, which come with its answers.
  std::vector<wire::v1::Ask> make_calls(std::size_t count, std::size_t people_count) {
    const std::vector<testing::LoadPerson> people = testing::load_people(people_count);
    const auto random_point = [&] {
      return std::string(text_of(ed25519::SigningKey::draw(node_.entropy).public_key().bytes()));
    };
    std::vector<wire::v1::Ask> calls(count);
    for (std::size_t i = 0; i < count; ++i) {
      const testing::LoadPerson& who = people[i % people.size()];
      const statement::Statement asked = testing::load_statement(
          node_.root, who, testing::counted_nonce(now_.wall_ms, i), now_.wall_ms / 1000);
      wire::v1::SignRequest& sign = *calls[i].mutable_sign();
      sign.set_request(std::string(text_of(statement::encode(who.request(encode(asked))))));
      sign.set_root(std::string(text_of(asked.root_id)));
      sign.set_epoch(node_.root.members.epoch);
      sign.set_brief(1);
      sign.add_commitments();
      wire::v1::Commitment& other = *sign.add_commitments();
      other.set_participant(pairs_.front().participant() + 1);
      other.set_hiding(random_point());
      other.set_binding(random_point());
    }
    return calls;
  }

  void sign(std::span<wire::v1::Ask> messages) {
    now_.wall_ms += batch_ms;
    now_.clocks.monotonic_ms += batch_ms;
    std::vector<node::ClientCall> calls;
    for (wire::v1::Ask& message : messages) {
      message.mutable_sign()->mutable_commitments(0)->Swap(&pairs_.front());
      pairs_.pop_front();
      calls.push_back({client_, needed(node::decode(message))});
    }
    for (const std::optional<node::Answer>& answer : core_->handle(calls, now_)) {
      const wire::v1::Answer message = encode(answer.value());
      if (!message.has_partial()) std::cerr << message.SerializeAsString() << "\n";
      QUORATE_INVARIANT(message.partial().has_brief());
      keep(message.partial().fresh());
    }
    // As node/server/maintenance_driver.cpp does while asks wait.
    (void)core_->maintain(now_);
    needed(node_.store->database().empty_log(sql::Database::long_log_pages));
  }

 private:
  void keep(const wire::v1::Commitments& fresh) {
    pairs_.insert(pairs_.end(), fresh.pairs().begin(), fresh.pairs().end());
    QUORATE_INVARIANT(!pairs_.empty());
  }

  StoppedNode node_;
  ed25519::Point client_;
  node::Now now_;
  std::unique_ptr<node::Core> core_;
  std::deque<wire::v1::Commitment> pairs_;
};

void run(const std::filesystem::path& directory, std::size_t count, std::size_t people) {
  Batches batches(directory);
  std::vector<wire::v1::Ask> calls =
      batches.make_calls((uncounted_batches + count) * batch_size, people);
  for (std::size_t i = 0; i < uncounted_batches + count; ++i) {
    if (i == uncounted_batches) {
      std::cout << "begin" << std::endl;
      CALLGRIND_START_INSTRUMENTATION;
    }
    batches.sign(std::span(calls).subspan(i * batch_size, batch_size));
  }
  CALLGRIND_DUMP_STATS;
  std::cout << "end" << std::endl;
}

}  // namespace
}  // namespace quorate::bench

int main(int argc, char** argv) {  // NOLINT(bugprone-exception-escape): the test has failed then
  if (argc != 4 || sodium_init() < 0) return 2;
  quorate::bench::run(argv[1], std::stoul(argv[2]), std::stoul(argv[3]));
}
