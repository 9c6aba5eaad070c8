// quorate-grow DIR COUNT PEOPLE END    gives a node of `quorate dev up` that stands still COUNT
//                                      approvals of SSH certificates, asked for by PEOPLE of
//                                      quorate-load's people, the last at END (unix seconds)
// quorate-grow --seconds COUNT         prints how long before END the first is: the node's last
//                                      record must be older
//
// It leaves what real verdicts leave, and prunes as a node does: grown_test.py compares the two.
// Nodes that are given the same numbers approve the same requests. A node whose growing was cut off
// is of no more use. Never installed.

#include "node/ledger/aging.h"
#include "node/ledger/journal.h"
#include "node/ledger/stored_verdicts.h"
#include "node/revocation/trust_store.h"
#include "node/store/store.h"
#include "proto/ledger/checkpoint.h"
#include "proto/statement/statement.h"
#include "tests/bench/stopped_node.h"
#include "tests/lifecycle/load_requests.h"

namespace quorate::bench {
namespace {

// Ten verdicts a second until the end, and a rush that began a day before it. So a node that starts
// on this has at once about as many verdicts to prune as a benchmark gives it, and for minutes.
class Times {
 public:
  Times(std::uint64_t count, std::uint64_t end_s)
      : rush_(std::min(count - count / 10, longest_rush)),
        steady_left_(count - rush_),
        end_ms_(end_s * 1000) {}

  std::uint64_t span_s() const { return std::max(day_ms, steady_left_ * steady_gap_ms) / 1000 + 1; }

  std::uint64_t next_ms() {
    const std::uint64_t in_rush = end_ms_ - day_ms + rushed_ / rushed_a_ms;
    const std::uint64_t steady = end_ms_ - steady_left_ * steady_gap_ms;
    if (rushed_ < rush_ && in_rush <= steady) {
      ++rushed_;
      return in_rush;
    }
    --steady_left_;
    return steady;
  }

 private:
  static constexpr std::uint64_t day_ms = 86'400'000;
  static constexpr std::uint64_t steady_gap_ms = 100;
  static constexpr std::uint64_t longest_rush = 500'000;
  static constexpr std::uint64_t rushed_a_ms = 2;  // a horizon that catches up passes four

  std::uint64_t rush_;
  std::uint64_t rushed_ = 0;
  std::uint64_t steady_left_;
  std::uint64_t end_ms_;
};

class Grower {
 public:
  Grower(const std::filesystem::path& directory, std::size_t people)
      : node_(directory),
        database_(node_.store->database()),
        ledger_(needed(ledger::Ledger::open(
            database_, ledger::origin_of(node_.config.quorum, node_.config.name),
            node_.keys.identity.public_key()))),
        journal_(*ledger_, node_.keys.identity, node_.entropy, 0),
        verdicts_(*node_.store, *ledger_, journal_, node_.keys.identity),
        root_key_(node_.root.public_key()),
        people_(testing::load_people(people)) {
    const std::vector<std::string> profiles = node_.files.policy.certificate_profiles();
    QUORATE_INVARIANT(profiles.size() == 1);
    profile_ = ledger::profile_hash(bytes_of(profiles.front()));
    auto held = needed(revocation::TrustStore::open(database_, {}));
    revocation_ = needed(held.revocation());
    lists_ = needed(held.trusted());
  }

  Status grow(std::uint64_t count, std::uint64_t end_s) {
    Times times(count, end_s);
    QUORATE_INVARIANT(needed(ledger_->last_record_ms()) / 1000 + times.span_s() <= end_s);
    for (const char* pragma : {"PRAGMA journal_mode=OFF", "PRAGMA synchronous=OFF"})
      QUORATE_CHECK(needed(database_.query(pragma)).step());
    ledger::Aging aging(*node_.store, *ledger_);
    for (std::uint64_t done = 0; done < count;) {
      QUORATE_TRY(store::Transaction transaction, node_.store->begin());
      std::uint64_t time_ms = 0;
      for (const std::uint64_t to = std::min(count, done + together); done < to; ++done) {
        time_ms = times.next_ms();
        QUORATE_CHECK(approve(done % people_.size(), testing::counted_nonce(end_s, done), time_ms));
      }
      QUORATE_CHECK(journal_.seal());
      QUORATE_CHECK(store::Horizon(database_).put(time_ms));
      while (needed(node_.store->verdicts().prune(time_ms / 1000, together))) continue;
      QUORATE_CHECK(transaction.commit());
      while (needed(aging.index_some())) continue;
    }
    return Done{};
  }

 private:
  static constexpr std::uint64_t together = 10'000;

  store::ErasableText erasable(ByteView text) {
    store::ErasableText out{{}, {}, Bytes(text.begin(), text.end())};
    node_.entropy.fill(out.salt);
    out.salted_hash = ledger::salted_hash(out.salt, text);
    return out;
  }

  // As VerdictWriter::write(), without the judging.
  Status approve(std::size_t number, const ByteArray<16>& nonce, std::uint64_t time_ms) {
    const testing::LoadPerson& who = people_[number];
    const std::uint64_t time_s = time_ms / 1000;
    statement::Statement asked = testing::load_statement(node_.root, who, nonce, time_s);
    asked.not_after = time_s + 2;  // so that its answer and its nonce are pruned together
    const statement::Request request = who.request(statement::encode(asked));
    const Bytes& signature = request.evidence.front().data;
    const encoding::Hash id = statement::request_id(request.statement);
    const std::string person = "load-" + std::to_string(number);
    QUORATE_TRY(const Bytes message, statement::to_be_signed(asked, root_key_, node_.root.terms));
    const std::vector<store::ErasableText> texts{
        erasable(signature), erasable(bytes_of(person)), {id, {}, request.statement}};
    const ledger::Verdict verdict{
        id,
        asked.root_id,
        node_.root.members.epoch,
        static_cast<std::uint8_t>(asked.kind),
        ledger::Decision::approve,
        0,
        encoding::document(message),
        profile_,
        revocation_,
        asked.not_after,
        {},
        {{statement::requester_evidence, texts[0].salted_hash, texts[1].salted_hash}}};
    // A salted hash is as random as a commitment, and as long.
    QUORATE_CHECK(node_.store->verdicts().spend(time_s, texts[0].salted_hash));
    node::StoredVerdict stored;
    stored.verdict = verdict;
    stored.person = person;
    stored.policy_file = node_.files.policy.file_hash();
    stored.lists = lists_;
    stored.valid_until = asked.not_after;
    stored.listed = {{node::evidence_id(id, signature), false}};
    const store::Serials::Certificate certificate{
        asked.root_id, serial_of(asked, id),
        std::get<statement::SshCertificate>(asked.body).valid_before};
    return verdicts_.write(stored, texts, certificate, time_ms);
  }

  StoppedNode node_;
  sql::Database& database_;
  std::unique_ptr<ledger::Ledger> ledger_;
  node::Journal journal_;
  node::StoredVerdicts verdicts_;
  ssh::PublicKey root_key_;
  std::vector<testing::LoadPerson> people_;
  encoding::Hash profile_{};
  encoding::Hash lists_{};
  std::uint64_t revocation_ = 0;
};

}  // namespace
}  // namespace quorate::bench

// NOLINTNEXTLINE(bugprone-exception-escape): the benchmark has failed then
int main(int argc, char** argv) {
  namespace bench = quorate::bench;
  if (argc == 3 && std::string_view(argv[1]) == "--seconds") {
    std::cout << bench::Times(std::stoull(argv[2]), 0).span_s() << "\n";
    return 0;
  }
  if (argc != 5 || sodium_init() < 0) return 2;
  bench::Grower grower(argv[1], std::stoul(argv[3]));
  bench::needed(grower.grow(std::stoull(argv[2]), std::stoull(argv[4])));
}
