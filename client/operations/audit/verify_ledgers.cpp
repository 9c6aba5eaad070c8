#include "client/operations/audit/verify_ledgers.h"

#include <algorithm>
#include <atomic>
#include <deque>
#include <future>
#include <memory>
#include <mutex>
#include <utility>

#include "client/audit/change_check.h"
#include "client/audit/ledger_copy.h"
#include "client/audit/pull.h"
#include "client/home/seen_ledgers.h"
#include "client/home/trust_folder.h"
#include "client/index/index.h"
#include "client/operations/audit/ledgers.h"
#include "client/revocation/ledger_coverage.h"
#include "client/revocation/revocable.h"
#include "client/rpc/catching_up.h"
#include "client/rpc/round.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/statement/kinds.h"
#include "proto/statement/revocation_entries.h"
#include "proto/statement/x509.h"

namespace quorate::operations {
namespace {

// What can't be read revokes nothing, which hides no finding.
statement::Entries revoked_in(const home::TrustFolder& folder) {
  statement::Entries all;
  for (const auto& list : folder.all_lists().value_or(std::vector<attestation::Envelope>())) {
    const auto contents = statement::parse_revocation(list.payload);
    if (!contents) continue;
    statement::Batches batches;
    for (const statement::BatchName& name : batches_named(*contents)) {
      auto batch = statement::decode_batch(folder.read_batch(name.hash).value_or(Bytes()));
      if (batch) batches[name.hash] = std::make_shared<const statement::Batch>(*std::move(batch));
    }
    all.add(contents->entries, batches, statement::Entries::Age::newest);
  }
  return all;
}

bool is_usable_certificate(const audit::Approved& approved, const Bytes* text,
                           const statement::Entries& revoked, std::uint64_t now) {
  using statement::RevocationType;
  const statement::Kind kind{approved.kind};
  if (find_kind(kind) == nullptr || !find_kind(kind)->is_certificate) return false;
  const auto is_listed = [&](RevocationType type, const std::string& value) {
    return revoked.find(type, value).until > now;
  };
  const bool is_kept = text != nullptr && statement::request_id(*text) == approved.request_id;
  const Result<statement::Statement> statement = statement::parse(is_kept ? *text : Bytes());
  const auto validity = statement ? validity_of(*statement) : std::nullopt;
  const std::uint64_t ends_s =
      validity ? validity->valid_before : approved.not_after + revocation::max_lifetime_of(kind);
  if (ends_s <= now) return false;
  if (is_x509(kind))
    return !is_listed(RevocationType::person,
                      statement::entry_value(approved.root_id, approved.request_id));
  const auto* fields =
      statement ? std::get_if<statement::SshCertificate>(&statement->body) : nullptr;
  if (fields == nullptr) return !is_listed(RevocationType::request, to_hex(approved.request_id));
  return !is_listed(RevocationType::key, ssh::PublicKey::fingerprint_of_blob(fields->subject)) &&
         !is_listed(RevocationType::serial,
                    revocation::serial_value(approved.root_id,
                                             serial_of(*statement, approved.request_id)));
}

class Verifying {
 public:
  explicit Verifying(const Client& client)
      : client_(client), decisions_(containers::Capacity{client.home().audit().string()}) {}

  CommandResult<Verification> run() {
    QUORATE_TRY(const std::vector<audit::LedgerCopy> ledger_copies, open_with_former(client_));
    QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, known_epochs(client_));
    QUORATE_CHECK(check_pulled(ledger_copies));
    QUORATE_TRY(audit::SeenChanges seen, audit::read_seen_changes(client_.home().audit()));
    changes_ = audit::ChangeCheck(std::move(seen));
    for (const audit::LedgerCopy& ledger_copy : ledger_copies) {
      if (!ledger_copy.is_pulled()) {
        // A machine that burnt can't be pulled any more.
        if (!client_.roster().find(ledger_copy.node())->is_retired)
          out_.missing.push_back(ledger_copy.node());
      } else {
        QUORATE_CHECK(prepare(ledger_copy));
      }
    }
    read_all();
    QUORATE_CHECK(decisions_.status());
    for (Reading& reading : readings_) QUORATE_CHECK(conclude(reading));
    readings_.clear();
    std::set<ed25519::Point> retired;
    for (const home::RosterNode& node : client_.roster().nodes) {
      if (node.is_retired) retired.insert(node.identity);
    }
    for (const audit::LedgerSource& source : sources_) {
      if (client_.roster().find(source.node.identity) == nullptr)
        retired.insert(source.node.identity);
    }
    // A change has two signers or more, so one ledger may be out of date.
    std::multiset<std::uint64_t> pulled_s;
    for (const home::RosterNode& node : client_.roster().nodes) {
      const auto found = std::ranges::find(
          sources_, node.identity,
          [](const audit::LedgerSource& candidate) { return candidate.node.identity; });
      if (!node.is_retired) pulled_s.insert(found == sources_.end() ? 0 : found->pulled_at_s);
    }
    add(changes_.findings(pulled_s.size() < 2 ? 0 : *std::next(pulled_s.begin())));
    std::optional<statement::Entries> revoked;
    const auto is_usable = [&](const audit::Approved& approved, const Bytes* statement) {
      if (!revoked) revoked = revoked_in(home::TrustFolder(client_.home().trust()));
      return is_usable_certificate(approved, statement, *revoked, now_s());
    };
    QUORATE_TRY(out_.across, audit::cross_check(sources_, decisions_, roots, retired, is_usable));
    for (const auto& texts : texts_) release(*texts);
    if (failed_texts_) return Unexpected(*failed_texts_);
    texts_.clear();
    sources_.clear();
    QUORATE_CHECK(list_findings(ledger_copies));
    return std::move(out_);
  }

 private:
  using TextsOnDemand = std::optional<Result<audit::Texts>>;

  // One ledger. While a thread reads it, others may only look at `records_done`.
  struct Reading {
    Reading(const audit::LedgerCopy& copy, std::uint32_t ledger, audit::LedgerCheck unread)
        : replica(copy), number(ledger), check(std::move(unread)) {}

    const audit::LedgerCopy& replica;
    std::uint32_t number;
    audit::LedgerCheck check;
    VerifiedLedger verified{replica.node(), replica.mark().pulled_at_s, {}, {}};
    // By request id. They wait here until flush_decisions().
    std::vector<std::pair<ledger::Hash, std::optional<audit::Approved>>> decided;
    Status leaves = Done{};
    Status index = Done{};
    std::atomic<std::uint64_t> records_done = 0;
  };

  Status list_findings(const std::vector<audit::LedgerCopy>& ledger_copies) {
    const containers::Sorted<audit::Finding> across = std::exchange(out_.across.findings, {});
    std::vector<audit::Receipts> receipts(ledger_copies.begin(), ledger_copies.end());
    QUORATE_CHECK(across.each([&](const audit::Finding& finding) {
      for (audit::Receipts& of_one : receipts) of_one.want(finding);
    }));
    for (audit::Receipts& of_one : receipts)
      (void)of_one.read();  // the findings stand without them
    out_.findings = containers::Sorted<audit::Finding>(decisions_.spill_capacity().quarter());
    const audit::Explanations explanations(client_.home().audit());
    for (audit::Finding& finding : of_single_ledgers_) list(std::move(finding), explanations);
    QUORATE_CHECK(across.each([&](audit::Finding finding) {
      for (const audit::Receipts& of_one : receipts) of_one.add_to(finding);
      list(std::move(finding), explanations);
    }));
    return out_.findings.status();
  }

  void list(audit::Finding finding, const audit::Explanations& explanations) {
    Result<std::optional<audit::Explanation>> found = explanations.find(finding);
    if (!found) client_.observer().warn(found.error().message);
    if (found && *found) {
      out_.explained.push_back({std::move(finding), **std::move(found)});
    } else {
      out_.findings.add(finding);
    }
  }

  // Most audits need no text, so the file is opened at the first call. A damaged file counts as
  // erased, which never hides a finding. But a full or failing disk must not make one.
  std::function<const Bytes*(const ledger::Hash&)> texts_on_demand(
      const audit::LedgerCopy& ledger_copy) {
    texts_.push_back(std::make_shared<TextsOnDemand>());
    return [this, &ledger_copy,
            texts = texts_.back()](const ledger::Hash& salted_hash) -> const Bytes* {
      if (!*texts) {
        texts->emplace(audit::Texts::open(ledger_copy, ledger_copy.spill_capacity()));
        if (!(*texts)->has_value() && !audit::Texts::is_damaged(ledger_copy))
          failed_texts_ = (*texts)->error();
      }
      if (!(*texts)->has_value()) return nullptr;
      release(*texts);
      return (*texts)->value().find(salted_hash);
    };
  }

  void release(TextsOnDemand& texts) {
    if (!texts || !texts->has_value()) return;
    if (const Status read = texts->value().release(); !read) failed_texts_ = read.error();
  }

  CommandResult<Done> prepare(const audit::LedgerCopy& ledger_copy) {
    const auto number = static_cast<std::uint32_t>(readings_.size());
    const auto on_decision = [this, number](const ledger::Hash& request_id,
                                            const audit::Approved* approved) {
      readings_[number].decided.emplace_back(
          request_id, approved != nullptr ? std::optional(*approved) : std::nullopt);
    };
    Reading& reading = readings_.emplace_back(
        ledger_copy, number,
        audit::LedgerCheck(owner_of(ledger_copy, client_.roster()), on_decision));
    if (client_.roster().find(reading.check.node().identity) == nullptr) return Done{};
    return expect_what_others_saw(ledger_copy, reading.check, reading.verified);
  }

  // Each ledger on a thread of its own. Only a few run at once, since each may take 50 MB.
  void read_all() {
    constexpr std::size_t max_threads = 3;
    std::vector<std::future<void>> threads;
    for (std::size_t i = 0; i < readings_.size(); ++i) {
      while (threads.size() < std::min(i + max_threads, readings_.size())) {
        // Where no thread can be started, get() does the work.
        threads.push_back(
            std::async([this, &next = readings_[threads.size()]] { read_ledger(next); }));
      }
      const Reading& reading = readings_[i];
      do {
        client_.observer().progress(
            "verifying " + reading.replica.node() + ": " + std::to_string(reading.records_done) +
            " of " + std::to_string(reading.replica.mark().position.frontier.size()) + " records");
      } while (threads[i].wait_for(std::chrono::seconds(1)) == std::future_status::timeout);
      threads[i].get();
    }
  }

  void read_ledger(Reading& reading) {
    reading.index = index::Index::check(reading.replica, [&](const auto& callback) {
      reading.leaves = take_all(reading, callback);
    });
    (void)flush_decisions(reading);  // run() looks at the status
    reading.decided.shrink_to_fit();
  }

  CommandResult<Done> conclude(Reading& reading) {
    const audit::LedgerCopy& ledger_copy = reading.replica;
    audit::LedgerCheck& check = reading.check;
    check.finish(ledger_copy.mark().position.note);
    reading.verified.counts = check.counts();
    QUORATE_TRY(std::vector<audit::Finding> earlier, ledger_copy.contradictions());
    add(std::move(earlier));
    if (!reading.leaves || check.frontier() != ledger_copy.mark().position.frontier) {
      find_damage(ledger_copy, reading.leaves);
      return Done{};
    }
    add(check.take_findings());
    if (!reading.index) remove_index(ledger_copy, reading.index.error());
    sources_.push_back({check.node(), reading.number, ledger_copy.mark().pulled_at_s,
                        check.recent(), check.shared(), check.latest_ms(),
                        texts_on_demand(ledger_copy)});
    out_.ledgers.push_back(std::move(reading.verified));
    return Done{};
  }

  // A wrong index accuses nobody, and the next search makes a new one.
  void remove_index(const audit::LedgerCopy& ledger_copy, const Error& cause) const {
    index::Index::remove(ledger_copy);
    client_.observer().warn(
        "the index of " + ledger_copy.node() +
        " could not be verified, so the next search makes a new one: " + cause.message);
  }

  // The pull saw these records lead to the root that the node signed. Where they don't any more, it
  // is this disk that changed them, and nothing that they say now is held against anybody.
  void find_damage(const audit::LedgerCopy& ledger_copy, const Status& read) {
    const std::string reason =
        read ? "its records are not those that were pulled" : read.error().message;
    find(audit::Kind::file_damaged, ledger_copy.node(),
         "the copy of " + ledger_copy.node() + " was damaged on this disk: " + reason +
             "; move its files away, and pull again",
         {{"checkpoint pulled", ledger_copy.mark().position.note}});
    out_.damaged.push_back(ledger_copy.node());
    index::Index::remove(ledger_copy);  // so that searches notice it, too
  }

  // With a lock for each decision, the threads would spend a fifth of their time waiting.
  Status flush_decisions(Reading& reading) {
    const std::lock_guard lock(mutex_);
    const audit::DecisionCallback on_decision = decisions_.of_ledger(reading.number);
    for (const auto& [request_id, approved] : reading.decided) {
      if (approved) changes_.take(reading.replica.node(), *approved, reading.number);
      on_decision(request_id, approved ? &*approved : nullptr);
    }
    reading.decided.clear();
    return decisions_.status();
  }

  Status take_all(Reading& reading, const index::Index::LeafCallback& check_index) {
    QUORATE_TRY(audit::Leaves leaves, reading.replica.leaves());
    for (std::uint64_t index = 0;; ++index) {
      QUORATE_TRY(const std::optional<Bytes> bytes, leaves.next());
      if (!bytes) return Done{};
      const audit::DecodedLeaf leaf(*bytes);
      reading.check.take(leaf);
      check_index(leaf);
      if (index % 16'384 == 0) {
        reading.records_done = index;
        QUORATE_CHECK(flush_decisions(reading));
      }
    }
  }

  void add(std::vector<audit::Finding> findings) {
    for (audit::Finding& finding : findings) of_single_ledgers_.push_back(std::move(finding));
  }

  void find(audit::Kind kind, const std::string& node, std::string description,
            std::vector<audit::Proof> proofs) {
    of_single_ledgers_.push_back({kind, {node}, std::move(description), {}, std::move(proofs)});
  }

  // Checkpoints of this ledger that other nodes cosigned, and the last one that `status` saw.
  CommandResult<Done> expect_what_others_saw(const audit::LedgerCopy& ledger_copy,
                                             audit::LedgerCheck& check, VerifiedLedger& verified) {
    for (const home::RosterNode& other : client_.roster().nodes) {
      if (other.name == ledger_copy.node()) continue;
      QUORATE_TRY(const std::optional<std::string> note, ledger_copy.cosigned(other.name));
      if (!note) continue;
      const Result<audit::OpenedCosigned> opened =
          audit::open_cosigned(*note, check.node(), audit_node(client_.roster(), other));
      if (!opened) {
        find(audit::Kind::note_invalid, ledger_copy.node(),
             "the checkpoint of " + ledger_copy.node() + " that " + other.name +
                 " cosigned is not valid: " + opened.error().message,
             {{"checkpoint", *note}});
        continue;
      }
      verified.cosigned_by.push_back(other.name);
      expect(ledger_copy, check, opened->checkpoint.tree,
             {"checkpoint shown to " + other.name, *note});
    }
    const audit::Node& node = check.node();
    QUORATE_TRY(const std::string note,
                home::SeenLedgers(client_.home()).seen({node.name, node.origin, node.identity}));
    const Result<ledger::Checkpoint> checkpoint =
        ledger::open_note(note, node.origin, node.identity);
    if (checkpoint) {
      expect(ledger_copy, check, checkpoint->tree, {"checkpoint shown to `quorate status`", note});
    }
    return Done{};
  }

  void expect(const audit::LedgerCopy& ledger_copy, audit::LedgerCheck& check,
              const ledger::Tree& tree, audit::Proof proof) {
    if (tree.size > ledger_copy.mark().position.frontier.size()) return;  // the next pull brings it
    audit::Finding otherwise{
        audit::Kind::split,
        {ledger_copy.node()},
        ledger_copy.node() + " signed a ledger of " + std::to_string(tree.size) +
            " records that is not a prefix of the one that was pulled",
        {},
        {std::move(proof), {"checkpoint pulled", ledger_copy.mark().position.note}}};
    otherwise.subject = otherwise.proofs.front().name + " " + to_hex(tree.root);
    check.expect(tree, std::move(otherwise));
  }

  const Client& client_;
  Verification out_;
  std::mutex mutex_;  // guards the next two, while ledgers are read
  audit::Decisions decisions_;
  audit::ChangeCheck changes_;
  std::deque<Reading> readings_;
  std::vector<audit::LedgerSource> sources_;
  std::vector<audit::Finding> of_single_ledgers_;  // a few of each kind
  std::vector<std::shared_ptr<TextsOnDemand>> texts_;
  std::optional<Error> failed_texts_;
};

constexpr const char* where_ids_are = "`quorate audit verify` shows the findings and their ids";

CommandResult<std::string> read_finding_id(const std::string& typed) {
  const bool is_hex = std::ranges::all_of(typed, [](char c) { return hex_value(c) >= 0; });
  if (is_hex && typed.size() >= audit::finding_id_digits) return in_lower_case(typed);
  return usage("\"" + printable(typed) + "\" is not the id of a finding, which has " +
                   std::to_string(audit::finding_id_digits) + " hex digits",
               where_ids_are);
}

CommandResult<Done> check_one_line(const std::string& option, const std::string& text) {
  const bool is_blank = text.find_first_not_of(' ') == std::string::npos;
  if (!is_blank && text.size() <= audit::explanation_text_limit && utf8::is_printable(text))
    return Done{};
  return usage(option + " takes one line of printable text, of at most " +
               std::to_string(audit::explanation_text_limit) + " bytes");
}

using FindingsByDigest = std::map<std::string, audit::Finding>;

CommandResult<std::string> digest_named(const FindingsByDigest& all, const std::string& id) {
  std::vector<std::string> digests;
  for (auto it = all.lower_bound(id); it != all.end() && it->first.starts_with(id); ++it)
    digests.push_back(it->first);
  if (digests.empty()) return usage("no finding has the id " + id, where_ids_are);
  if (digests.size() > 1)
    return usage("several findings have the id " + id, "name one in full: " + joined(digests));
  if (!audit::can_be_explained(all.at(digests.front()).kind)) {
    return usage("the finding " + id + " is a damaged copy, which the audit has to leave out",
                 "move that node's files away from the audit folder of this home, and run `quorate "
                 "audit pull`");
  }
  return digests.front();
}

// The others have just failed, and are not waited for a second time.
std::vector<rpc::NodeDescription> describe_only(rpc::NodeConnections& quorum,
                                                const std::vector<rpc::Link*>& nodes,
                                                rpc::Milliseconds timeout) {
  const auto is_selected_link = [&](const rpc::Link* link) {
    return std::ranges::count(nodes, link) > 0;
  };
  std::vector<rpc::Question> questions = rpc::describe_questions(quorum);
  std::erase_if(questions,
                [&](const rpc::Question& question) { return !is_selected_link(question.link); });
  const rpc::Answers responses =
      rpc::call_all(quorum, std::move(questions), timeout, rpc::WaitPolicy::first_failure);
  rpc::Answers all(quorum.links().size(),
                   fail(Code::unreachable,
                        "it was not asked again, because it did not answer earlier in this audit"));
  auto next = responses.begin();
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (is_selected_link(quorum.links()[i].get())) all[i] = *next++;
  }
  return rpc::descriptions(quorum, all);
}

Status extend_history(const Client& client, rpc::NodeConnections& quorum,
                      const ceremony::EpochRecord& root,
                      const std::vector<rpc::NodeDescription>& answers, TracedFrom& traced_from) {
  home::RootHistory history = client.known_roots().history(root);
  const auto has = [&](const auto& record) {
    return std::ranges::count(history.records, record) > 0;
  };
  if (is_traced_back(root, history)) return Done{};
  // A certificate has the record of its base, so that of a creation is never needed.
  std::uint64_t from = 2;
  for (const ceremony::EpochRecord& record : history.records) {
    if (history.is_whole && is_newer(root, record)) from = std::max(from, record.members.epoch);
  }
  rpc::CatchingUp fetching(quorum, root, answers,
                           {client.options().timeout(), client.roster().written(), from});
  fetching.run();
  const signing::Chain chain = fetching.found().certificates().chain(root, from);
  for (const signing::Certified* link : chain.links) {
    if (!has(link->record)) history.records.push_back(link->record);
    if (link->base && !has(*link->base)) history.records.push_back(*link->base);
  }
  if (chain.missing != nullptr) traced_from[root.root_id()] = chain.missing->members.epoch;
  history.is_whole =
      chain.missing == nullptr || (history.is_whole && chain.missing->members.epoch == from);
  return client.known_roots().keep_history(history);
}

}  // namespace

CommandResult<Verification> verify_ledgers(const Client& client) { return Verifying(client).run(); }

CommandResult<std::vector<ExplainedFinding>> explain_findings(const Client& client,
                                                              const ExplainParams& params) {
  QUORATE_CHECK(check_one_line("--reason", params.reason));
  QUORATE_CHECK(check_one_line("--by", params.who));
  QUORATE_TRY(const Verification verification, verify_ledgers(client));
  FindingsByDigest all;
  std::vector<std::string> ids;
  std::set<std::string> beginnings;
  for (const std::string& typed : params.ids) {
    QUORATE_TRY(const std::string id, read_finding_id(typed));
    beginnings.insert(ids.emplace_back(id).substr(0, audit::finding_id_digits));
  }
  const auto keep_if_named = [&](const audit::Finding& finding) {
    if (beginnings.contains(id_of(finding))) all.emplace(to_hex(digest_of(finding)), finding);
  };
  QUORATE_CHECK(verification.findings.each(keep_if_named));
  for (const ExplainedFinding& entry : verification.explained) keep_if_named(entry.finding);
  std::set<std::string> digests;
  for (const std::string& id : ids) {
    QUORATE_TRY(std::string digest, digest_named(all, id));
    digests.insert(std::move(digest));
  }
  const audit::Explanations explanations(client.home().audit());
  const audit::Explanation explanation{params.who, now_s(), params.reason};
  std::vector<ExplainedFinding> explained;
  for (const std::string& digest : digests) {
    QUORATE_CHECK(explanations.keep(all.at(digest), explanation));
    explained.push_back({all.at(digest), explanation});
  }
  return explained;
}

CommandResult<std::vector<std::string>> undo_explanations(const Client& client,
                                                          const std::vector<std::string>& ids) {
  const audit::Explanations explanations(client.home().audit());
  std::set<std::string> digests;
  for (const std::string& typed : ids) {
    QUORATE_TRY(const std::string id, read_finding_id(typed));
    const std::vector<std::string> found = explanations.beginning_with(id);
    if (found.empty())
      return usage(
          "no finding with the id " + id + " is explained, so there is no explanation to undo",
          where_ids_are);
    digests.insert(found.begin(), found.end());
  }
  std::vector<std::string> undone;
  for (const std::string& digest : digests) {
    QUORATE_CHECK(explanations.remove(digest));
    undone.push_back(digest.substr(0, audit::finding_id_digits));
  }
  return undone;
}

bool is_traced_back(const ceremony::EpochRecord& root, const home::RootHistory& history) {
  return root.members.epoch == 1 ||
         (history.is_whole && std::ranges::count(history.records, root) > 0);
}

CommandResult<Done> fetch_root_histories(Client& client, const std::vector<rpc::Link*>& nodes,
                                         TracedFrom& traced_from) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  const auto answers = describe_only(*quorum, nodes, client.options().timeout());
  CommandResult<Done> learned =
      client.learn_roots(answers);  // a failure must not stop the other roots
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, client.roots());
  for (const ceremony::EpochRecord& root : roots) {
    QUORATE_CHECK(extend_history(client, *quorum, root, answers, traced_from));
  }
  return learned;
}

CommandResult<std::vector<ceremony::EpochRecord>> known_epochs(const Client& client) {
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, client.roots());
  std::vector<ceremony::EpochRecord> all = roots;
  for (const ceremony::EpochRecord& root : roots) {
    home::RootHistory history = client.known_roots().history(root);
    for (ceremony::EpochRecord& record : history.records) {
      if (record != root) all.push_back(std::move(record));
    }
  }
  return all;
}

}  // namespace quorate::operations
