// Pulling: all ledgers at once, several pages of each in flight, then every node's checkpoint to
// every other.

#include <fcntl.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <deque>
#include <map>
#include <thread>

#include "client/audit/pull.h"
#include "client/home/seen_ledgers.h"
#include "client/operations/audit/background_indexer.h"
#include "client/operations/audit/ledgers.h"
#include "client/operations/audit/verify_ledgers.h"
#include "client/rpc/answer.h"
#include "client/rpc/round.h"
#include "client/rpc/timer.h"
#include "crypto/base/hex.h"
#include "platform/os/durable.h"
#include "platform/text/display.h"

namespace quorate::operations {
namespace {

// Another client may get a newer checkpoint cosigned first, every time. The next pull tries again.
constexpr int cosigning_attempts = 4;  // a proof that fails is asked for twice

struct Puller {
  rpc::Link* link;
  audit::Node node;
  audit::LedgerCopy replica;
  audit::Pull pull;
  std::uint64_t began_s;
  PulledNode report;
  // For its next answer. The time that this client works, as for a slow disk, is not the node's.
  std::chrono::steady_clock::duration waited = {};
  std::optional<OpenFile> lock = {};  // until the copy is kept; none if it is left as it is
  bool has_failed_to_write = false;

  bool is_busy() const { return !report.problem && !pull.has_ended(); }
};

// Two pulls would write into the same files. A lock ends with its file, or with the process.
// None if another command has it. A file system without locks does without.
Result<std::optional<OpenFile>> try_lock(const Path& path) {
  // NFS locks only a file that is open for writing.
  OpenFile lock(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (lock.number() < 0) return cannot("open", path);
  if (!lock_file(lock, IfLocked::give_up)) {
    if (errno == EWOULDBLOCK) return std::optional<OpenFile>();
    if (errno != ENOTSUP && errno != ENOSYS) return cannot("lock", path);
  }
  return std::optional<OpenFile>(std::move(lock));
}

using Locks = std::map<std::string, OpenFile>;  // by node

// Each copy has its own lock, so that a node which keeps one pull going holds up no other node's.
// Nothing is held while waiting. When the time is over, this takes those that are free.
Result<Locks> lock_copies(const Client& client, PullTime time) {
  const Path folder = client.home().audit();
  QUORATE_CHECK(home::make_folder(folder));
  constexpr rpc::Milliseconds pause(50);
  constexpr rpc::Milliseconds short_wait(2000);
  rpc::Milliseconds longest = client.options().timeout();
  if (time == PullTime::limited) longest = std::min(longest, short_wait);
  const std::vector<std::string>& names = client.options().nodes;
  for (rpc::Milliseconds waited(0);; waited += pause) {
    Locks locks;
    bool must_wait = false;
    for (const home::RosterNode& node : client.roster().nodes) {
      if (!names.empty() && std::ranges::count(names, node.name) == 0) continue;
      QUORATE_TRY(auto lock, try_lock(folder / ("." + node.name + ".lock")));
      must_wait = !lock && waited < longest;
      if (must_wait) break;
      if (lock) locks.emplace(node.name, *std::move(lock));
    }
    if (!must_wait) return locks;
    locks.clear();
    if (waited == short_wait)
      client.observer().note("waiting for another command that pulls into " + display(folder));
    std::this_thread::sleep_for(pause);
  }
}

// Another command that is at it does the same.
CommandResult<Done> set_aside_unless_busy(const Client& client) {
  QUORATE_TRY(const auto lock, try_lock(client.home().audit() / ".lock"));
  if (!lock) return Done{};
  return set_former_copies_aside(client);
}

// In bytes: what lies behind the checkpoint. Nothing proves it, so a node can make it any size.
std::uint64_t size_of_rest(const audit::LedgerCopy& ledger_copy) {
  const auto behind = [](const Path& file, std::uint64_t proven) -> std::uint64_t {
    std::error_code failed;
    const std::uint64_t size = std::filesystem::file_size(file, failed);
    return failed ? 0 : size - std::min(size, proven);
  };
  return behind(ledger_copy.leaves_file(), ledger_copy.mark().leaves_bytes) +
         behind(ledger_copy.texts_file(), ledger_copy.mark().texts_bytes);
}

bool crowds_the_disk(const audit::LedgerCopy& ledger_copy) {
  std::error_code ignored;  // then all figures are the largest
  return size_of_rest(ledger_copy) >
         std::filesystem::space(ledger_copy.spill_capacity().folder, ignored).available;
}

// Why this pull leaves the copy as it is.
std::optional<Error> reason_to_leave(const audit::LedgerCopy& ledger_copy, const Locks& locks,
                                     PullTime time) {
  constexpr std::uint64_t hashed_in_a_moment = std::uint64_t{64} << 20;
  if (!locks.contains(ledger_copy.node()))
    return Error{Code::busy,
                 "another command is pulling it into " + ledger_copy.spill_capacity().folder};
  if (time == PullTime::limited && size_of_rest(ledger_copy) > hashed_in_a_moment)
    return Error{Code::timed_out,
                 "there is not enough time to resume a long pull that was interrupted"};
  return std::nullopt;
}

class Pulling {
 public:
  Pulling(Client& client, rpc::NodeConnections& quorum, std::vector<Puller> pullers,
          home::SeenNotes seen_before)
      : client_(client),
        quorum_(quorum),
        pullers_(std::move(pullers)),
        seen_before_(std::move(seen_before)) {}

  CommandResult<PullReport> run(PullFor purpose, PullTime time) {
    is_audit_ = purpose == PullFor::audit;
    if (time == PullTime::limited) ends_ = Clock::now() + client_.options().timeout();
    fetch_all();
    for (Puller& puller : pullers_) keep_and_unlock(puller);
    if (failure_ && is_audit_) {
      for (const Puller& puller : pullers_) finish_indexing(puller);
      return Unexpected(*failure_);
    }
    if (is_audit_) cosign_all();
    follow_roots();
    for (Puller& puller : pullers_) {
      finish_indexing(puller);
      if (is_audit_ && puller.report.is_up_to_date) index(puller.replica);
      puller.report.size = puller.replica.mark().position.frontier.size();
      report_.nodes.push_back(std::move(puller.report));
    }
    return std::move(report_);
  }

 private:
  using Answers = std::vector<Result<wire::v1::Answer>>;

  using Clock = std::chrono::steady_clock;

  Answers call(std::vector<rpc::Question> questions) {
    rpc::Milliseconds timeout = client_.options().timeout();
    if (ends_) timeout = std::chrono::ceil<rpc::Milliseconds>(*ends_ - Clock::now());
    if (timeout.count() <= 0)
      return Answers(questions.size(), fail(Code::timed_out,
                                            "the pull of the ledgers ran out of time; run `quorate "
                                            "audit pull` to fetch the rest"));
    return rpc::call_all(quorum_, std::move(questions), timeout, rpc::WaitPolicy::first_failure);
  }

  struct Arrival {
    Puller* puller;
    audit::HistoryCall call;
    bool is_refusal;
    Result<audit::Page> page;
  };

  void fetch_all() {
    for (Puller& puller : pullers_) {
      puller.link->listen({[this, &puller](const std::string& reason) {
                             const Error lost =
                                 puller.link->problem().value_or(Error{Code::unreachable, reason});
                             arrivals_.push_back({&puller, {}, false, Unexpected(lost)});
                           },
                           {}});
      if (puller.is_busy() && puller.link->problem()) give_up(puller, *puller.link->problem());
      request_more(puller);
    }
    while (std::ranges::any_of(pullers_, &Puller::is_busy)) {
      for (Puller& puller : pullers_) {
        // A finding takes further asks, which would hold up the others.
        if (!puller.is_busy() && !puller.pull.finding()) keep_and_unlock(puller);
      }
      wait_for_arrival();
      for (; !arrivals_.empty(); arrivals_.pop_front()) take(arrivals_.front());
      give_up_late_ones();
      report_and_save_progress();
    }
    for (Puller& puller : pullers_) puller.link->forget();
  }

  void request_more(Puller& puller) {
    if (!puller.is_busy()) return puller.link->forget();
    // A short pull is over before the node could say that it packs.
    if (puller.pull.target_size() > puller.pull.reached() + audit::leaves_per_call)
      puller.link->learn_features();
    const rpc::HistoryForm form = puller.link->offers(encoding::packed_feature)
                                      ? rpc::HistoryForm::packed
                                      : rpc::HistoryForm::plain;
    while (const std::optional<audit::HistoryCall> next = puller.pull.next()) {
      puller.link->call(
          rpc::history_call(*next, form),
          [this, &puller, sent_call = *next](const wire::v1::Answer& answer) {
            arrivals_.push_back(
                {&puller, sent_call, answer.has_refused(), rpc::decode_history(answer)});
          },
          free_lane(*puller.link));
    }
  }

  static std::size_t free_lane(const rpc::Link& link) {
    std::size_t lane = 0;
    while (link.is_awaited(lane)) ++lane;
    return lane;
  }

  void wait_for_arrival() {
    const Clock::time_point began = Clock::now();
    const Clock::duration timeout = client_.options().timeout();
    Clock::duration left = ends_ ? *ends_ - began : timeout;
    for (const Puller& puller : pullers_) {
      if (puller.is_busy()) left = std::min(left, timeout - puller.waited);
    }
    bool is_over = false;
    rpc::Timer timer(quorum_.loop());
    timer.after(std::chrono::ceil<rpc::Milliseconds>(left), [&] { is_over = true; });
    quorum_.run_until([&] { return is_over || !arrivals_.empty(); });
    for (Puller& puller : pullers_) puller.waited += Clock::now() - began;
  }

  void take(Arrival& arrival) {
    Puller& puller = *arrival.puller;
    if (!puller.is_busy()) return;
    puller.waited = {};
    if (const Status accepted = take_page(puller, arrival); !accepted)
      give_up(puller, accepted.error());
    request_more(puller);
  }

  Status take_page(Puller& puller, Arrival& arrival) {
    if (arrival.is_refusal) return puller.pull.take_refusal(arrival.page.error());
    QUORATE_TRY(audit::Page page, std::move(arrival.page));
    QUORATE_TRY(const audit::NewLeaves grown, puller.pull.take(arrival.call, std::move(page)));
    request_more(puller);  // the node works while this is written
    if (grown.begins_again) indexer_.discard(puller.replica);
    Status written = puller.replica.append(grown);
    if (written && is_audit_ && puller.is_busy())
      indexer_.offer(puller.replica, puller.pull.frontier());
    puller.has_failed_to_write = !written;
    return written;
  }

  void give_up(Puller& puller, const Error& error) {
    puller.report.problem = NodeOutcome{puller.node.name, error.code, error.message};
    puller.report.is_cut_short =
        ends_ && error.code == Code::timed_out && puller.pull.target_size() > 0;
    puller.link->forget();
  }

  void give_up_late_ones() {
    const bool is_over = ends_ && Clock::now() >= *ends_;
    for (Puller& puller : pullers_) {
      if (puller.is_busy() && (is_over || puller.waited >= client_.options().timeout()))
        give_up(puller, {Code::timed_out, "it did not answer in time"});
    }
  }

  // About once a second, which is also what a kill costs.
  void report_and_save_progress() {
    if (Clock::now() - last_progress_at_ < std::chrono::seconds(1)) return;
    for (Puller& puller : pullers_) {
      if (!puller.is_busy() || puller.pull.target_size() == 0) continue;
      client_.observer().progress("pulling " + puller.node.name + ": " +
                                  std::to_string(puller.pull.reached()) + " of " +
                                  std::to_string(puller.pull.target_size()) + " records");
      if (const Status noted = puller.replica.note_progress(); !noted) {
        puller.has_failed_to_write = true;
        give_up(puller, noted.error());
      }
    }
    last_progress_at_ = Clock::now();
  }

  void keep_and_unlock(Puller& puller) {
    if (!puller.lock) return;
    if (const Status stored = keep(puller); !stored && !failure_) failure_ = stored.error();
    puller.lock.reset();
  }

  Status keep(Puller& puller) {
    if (puller.report.problem) {
      // Without the rest the next pull only takes longer. With it, a node could keep the disk full.
      const bool is_dropped = puller.has_failed_to_write || crowds_the_disk(puller.replica);
      (void)(is_dropped ? puller.replica.drop_progress() : puller.replica.note_progress());
      return Done{};
    }
    const std::uint64_t before = puller.replica.mark().position.frontier.size();
    if (puller.pull.finding()) {
      (void)puller.replica.drop_progress();  // nothing reads what it would leave
      audit::Finding finding = *puller.pull.finding();
      if (const Status status = show_difference(puller, finding); !status) {
        finding.what += " (" + status.error().message + ")";
      }
      return found(puller, std::move(finding));
    }
    if (is_audit_ || puller.pull.position().note != puller.replica.mark().position.note) {
      if (const Status stored = puller.replica.keep(puller.pull.position(), puller.began_s);
          !stored) {
        give_up(puller, stored.error());
        return stored;
      }
    }
    puller.report.grown = puller.replica.mark().position.frontier.size() - before;
    puller.report.is_up_to_date = true;
    const std::string& note = puller.replica.mark().position.note;
    auto shrunk = compare_with_seen(client_, puller.node, note, seen_before_);
    return shrunk ? found(puller, *std::move(shrunk)) : Done{};
  }

  Status found(Puller& puller, audit::Finding finding) {
    puller.report.is_up_to_date = false;
    report_.findings.push_back(std::move(finding));  // also if it can't be stored
    const audit::Finding& stored_finding = report_.findings.back();
    QUORATE_CHECK(puller.replica.keep_contradiction(stored_finding));
    using enum audit::Kind;
    if (stored_finding.kind != shrunk && stored_finding.kind != rewritten &&
        stored_finding.kind != split)
      return Done{};
    return home::SeenLedgers(client_.home())
        .keep_contradiction(puller.node.identity, stored_finding.what,
                            "`quorate audit verify` shows the proof.\n");
  }

  // Finds the first record that has changed since it was pulled.
  Status show_difference(Puller& puller, audit::Finding& finding) {
    if (!puller.replica.is_pulled()) return Done{};
    QUORATE_TRY(audit::Leaves local_leaves, puller.replica.leaves());
    const std::uint64_t size = puller.replica.mark().position.frontier.size();
    for (std::uint64_t index = 0; index < size;) {
      const audit::HistoryCall next{index, audit::leaves_per_call, 0};
      const Answers answers = call({{puller.link, rpc::history_call(next)}});
      if (!answers.front()) return Unexpected<Error>(answers.front().error());
      QUORATE_TRY(const audit::Page page, rpc::decode_history(*answers.front()));
      for (const ByteView remote_leaf : page.leaves) {
        QUORATE_TRY(const std::optional<Bytes> leaf, local_leaves.next());
        if (!leaf) return Done{};
        if (!std::ranges::equal(*leaf, remote_leaf)) {
          finding.what += "; record " + std::to_string(index) + " is the first that differs";
          finding.records.push_back({puller.node.name, index});
          finding.proofs.push_back({"leaf pulled before", to_hex(*leaf)});
          finding.proofs.push_back({"leaf now", to_hex(remote_leaf)});
          return Done{};
        }
        ++index;
      }
      if (page.leaves.empty()) {
        finding.what += "; what is left of it is as it was pulled before";
        return Done{};
      }
    }
    return Done{};
  }

  void finish_indexing(const Puller& puller) {
    if (!puller.report.is_up_to_date) indexer_.discard(puller.replica);
    indexer_.finish(puller.replica, indexing_progress(client_, puller.replica));
  }

  void index(const audit::LedgerCopy& ledger_copy) {
    const Result<index::Index> opened = open_index(client_, ledger_copy);
    if (opened) return opened->remove_other_files();  // after a long pull, open() had nothing to do
    report_.has_failed_to_index |= opened.error().code != Code::too_large;
    client_.observer().warn(
        "searches will be slow, since the ledger of " + ledger_copy.node() +
        " has no index: " + opened.error().message +
        (opened.error().code == Code::io
             ? ". Check that the disk has room, and that you can write to audit/index in the home"
             : ". `quorate audit verify` checks the copy"));
  }

  // After the ledgers, so that every epoch which they name is known.
  void follow_roots() {
    std::vector<rpc::Link*> answering;
    for (const Puller& puller : pullers_) {
      if (!puller.report.problem || puller.report.is_cut_short) answering.push_back(puller.link);
    }
    const CommandResult<Done> fetched =
        fetch_root_histories(client_, answering, report_.traced_from);
    if (!fetched) client_.observer().warn(fetched.error().what);
  }

  // In rounds, in each of which every node is asked about one other.
  void cosign_all() {
    for (std::size_t shift = 1; shift < pullers_.size(); ++shift) {
      std::vector<CosignPair> pairs;
      for (std::size_t i = 0; i < pullers_.size(); ++i) {
        Puller& of = pullers_[i];
        Puller& by = pullers_[(i + shift) % pullers_.size()];
        const bool is_sound = !of.report.problem && !by.report.problem && !of.pull.finding();
        if (!is_sound || !of.replica.is_pulled()) continue;
        pairs.push_back(
            {&of, &by, audit::Cosigning(of.node, by.node, of.replica.mark().position.note), {}});
      }
      for (int attempt = 0; attempt < cosigning_attempts && !pairs.empty(); ++attempt) {
        request_cosignatures(pairs);
        bring_proofs(pairs);
      }
    }
  }

  struct CosignPair {
    Puller* of;
    Puller* by;
    audit::Cosigning cosigning;
    std::optional<std::uint64_t> needs_proof_from;
  };

  // Leaves the pairs that need a proof.
  void request_cosignatures(std::vector<CosignPair>& pairs) {
    std::vector<rpc::Question> questions;
    questions.reserve(pairs.size());
    for (const CosignPair& pair : pairs) {
      questions.push_back({pair.by->link, rpc::cosign_call(pair.cosigning.call())});
    }
    const Answers answers = call(std::move(questions));
    for (std::size_t i = 0; i < pairs.size(); ++i)
      settle(pairs[i], evaluate_pair(pairs[i], answers[i]));
    std::erase_if(pairs, [](const CosignPair& pair) { return !pair.needs_proof_from; });
  }

  Result<audit::CosignOutcome> evaluate_pair(CosignPair& pair,
                                             const Result<wire::v1::Answer>& answer) {
    if (!answer) return Unexpected<Error>(answer.error());
    QUORATE_TRY(const wire::Cosigned response, rpc::decode_cosigned(*answer));
    return pair.cosigning.evaluate_answer(response);
  }

  void settle(CosignPair& pair, const Result<audit::CosignOutcome>& outcome) {
    pair.needs_proof_from.reset();
    if (!outcome) return note(pair, outcome.error());
    Status stored = Done{};
    if (const auto* cosigned = std::get_if<audit::CosignedNote>(&*outcome)) {
      stored = pair.of->replica.keep_cosigned(pair.by->node.name, cosigned->note);
      pair.of->report.cosigned_by.push_back(pair.by->node.name);
    } else if (const auto* needs = std::get_if<audit::NeedsProof>(&*outcome)) {
      pair.needs_proof_from = needs->size;
    } else {
      stored = found(*pair.of, std::get<audit::Finding>(*outcome));
    }
    if (!stored) note(pair, stored.error());
  }

  static void note(CosignPair& pair, const Error& error) {
    pair.of->report.notes.push_back("not cosigned by " + pair.by->node.name + ": " + error.message);
  }

  void bring_proofs(std::vector<CosignPair>& pairs) {
    if (pairs.empty()) return;
    std::vector<rpc::Question> questions;
    questions.reserve(pairs.size());
    for (const CosignPair& pair : pairs) {
      const std::uint64_t size = pair.of->replica.mark().position.frontier.size();
      questions.push_back({pair.of->link, rpc::history_call({size, 1, *pair.needs_proof_from})});
    }
    const Answers answers = call(std::move(questions));
    for (std::size_t i = 0; i < pairs.size(); ++i) {
      if (const Status proven = prove(pairs[i], answers[i]); !proven) {
        pairs[i].needs_proof_from.reset();
        note(pairs[i], proven.error());
      }
    }
    std::erase_if(pairs, [](const CosignPair& pair) { return !pair.needs_proof_from; });
  }

  Status prove(CosignPair& pair, const Result<wire::v1::Answer>& answer) {
    if (!answer) return Unexpected<Error>(answer.error());
    QUORATE_TRY(const audit::Page page, rpc::decode_history(*answer));
    QUORATE_TRY(std::optional<audit::Finding> finding, pair.cosigning.prove(page));
    if (!finding) return Done{};
    pair.needs_proof_from.reset();
    return found(*pair.of, *std::move(finding));
  }

  Client& client_;
  rpc::NodeConnections& quorum_;
  std::vector<Puller> pullers_;
  home::SeenNotes seen_before_;
  PullReport report_;
  bool is_audit_ = true;
  std::optional<Error> failure_;  // the first copy that could not be kept
  std::optional<Clock::time_point> ends_;
  Clock::time_point last_progress_at_ = Clock::now();
  std::deque<Arrival> arrivals_;
  BackgroundIndexer indexer_;
};

}  // namespace

CommandResult<PullReport> pull_ledgers(Client& client, PullFor purpose, PullTime time) {
  QUORATE_TRY(Locks locks, lock_copies(client, time));
  QUORATE_CHECK(set_aside_unless_busy(client));
  std::map<std::string, Error> damaged;
  QUORATE_TRY(std::vector<audit::LedgerCopy> ledger_copies, open_ledger_copies(client, &damaged));
  std::vector<Puller> pullers;
  for (audit::LedgerCopy& ledger_copy : ledger_copies) {
    const home::RosterNode* const node = client.roster().find(ledger_copy.node());
    audit::Node owner = audit_node(client.roster(), *node);
    const std::optional<Error> left = reason_to_leave(ledger_copy, locks, time);
    std::optional<audit::Frontier> unproven = left ? std::nullopt : ledger_copy.resume();
    if (unproven) {
      client.observer().note("going on with " + owner.name + " after record " +
                             std::to_string(unproven->size()) + ", where a pull was interrupted");
    }
    audit::Pull pull(owner, ledger_copy.mark().position, std::move(unproven));
    PulledNode report{owner.name};
    report.is_retired = node->is_retired;
    report.is_locked = !locks.contains(node->name);
    if (left) {
      report.problem = NodeOutcome{owner.name, left->code, left->message};
      report.is_cut_short = time == PullTime::limited;
    }
    pullers.push_back(Puller{nullptr, std::move(owner), std::move(ledger_copy), std::move(pull),
                             now_s(), std::move(report)});
    if (!left) pullers.back().lock = std::move(locks.at(node->name));
  }
  home::SeenNotes seen_before = home::SeenLedgers(client.home()).notes();
  // Only now, since a handshake would not outlast the reading of a long rest.
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  for (Puller& puller : pullers) {
    puller.link = quorum->find(puller.node.identity);
    if (puller.link == nullptr)  // the roster has learned of it meanwhile
      puller.link = &quorum->add(*client.roster().find(puller.node.name));
  }
  QUORATE_TRY(
      PullReport report,
      Pulling(client, *quorum, std::move(pullers), std::move(seen_before)).run(purpose, time));
  for (const auto& [node, reason] : damaged) {
    report.nodes.push_back(
        {.node = node, .problem = NodeOutcome{node, reason.code, reason.message}});
  }
  return report;
}

CommandResult<std::vector<audit::Finding>> pull_or_warn(Client& client, const std::string& prefix) {
  QUORATE_TRY(const PullReport report, pull_ledgers(client));
  for (const PulledNode& node : report.nodes) {
    if (node.problem) client.observer().warn(prefix + node.node + ": " + formatted(*node.problem));
  }
  return report.findings;
}

}  // namespace quorate::operations
