#include "sim/cli/replay/replay.h"

#include <algorithm>
#include <set>

#include "client/signing/follower.h"
#include "client/signing/recording.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "crypto/ed25519/public_arithmetic.h"
#include "node/core/codec.h"
#include "node/core/core.h"
#include "node/core/recording.h"
#include "node/custody/backend.h"
#include "node/custody/custody.h"
#include "node/custody/rsa.h"
#include "node/setup/folder.h"
#include "node/store/roots.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ledger/receipt.h"
#include "proto/ledger/record.h"
#include "proto/wire/decode.h"
#include "sim/world/process.h"
#include "sim/world/setting.h"
#include "sim/world/stream.h"

namespace quorate::sim::replay {

using ceremony::EpochRecord;
using ed25519::Point;
using ed25519::Scalar;

// The two kinds of recordings.

// Both fill in the report as far as they come; an error is what keeps them from going on.
Status replay_client(recording::Reader& reader, const LinePrinter& print_line, Report& report);
Status replay_node(recording::Reader& reader, const std::filesystem::path& folder,
                   const LinePrinter& print_line, Report& report);

// What takes the place of a node's secrets, none of which is in a recording.

// A token that keeps data keys as they are: what they protect is worth nothing.
class StandInToken final : public custody::Backend {
 public:
  custody::WrapMode wrap_mode() const override { return custody::WrapMode::gcm; }
  Result<Bytes> wrap(const custody::KeyId& key, const custody::DataKey& data_key, ByteView aad,
                     Entropy& entropy) override;
  Result<custody::DataKey> unwrap(const custody::KeyId& key, ByteView wrapped,
                                  ByteView aad) override;
  Status create_key(const custody::KeyId& key, Entropy& entropy) override;
  Status destroy_key(const custody::KeyId& key) override;
  Result<bool> has_key(const custody::KeyId& key) override;
  custody::KeyId seal_key() const override { return {custody::KeyKind::seal, {}}; }
  custody::Health health() const override { return {custody::State::ready, ""}; }
  std::string description() const override { return "stand-in (of a replay)"; }
  void retry_now() override {}
};

// The root's row for a node whose identity is `own` and whose share is drawn here. Public key and
// root id are the record's; a coefficient is chosen so that the share fits the member's place.
// A record that does not know `recorded` has removed it: no share. `malformed` where it did not
// come out of a ceremony.
Result<store::RootRow> stand_in_root(ByteView record, const ed25519::Point& recorded,
                                     const ed25519::Point& own, StandInToken& token,
                                     Entropy& entropy);

Result<Report> replay(ByteView recording, const std::filesystem::path& folder,
                      const LinePrinter& print_line) {
  QUORATE_TRY(recording::Reader reader, recording::Reader::open(recording));
  Report report;
  report.core = reader.core();
  const Status ended = reader.core() == recording::Core::coordinator
                           ? replay_client(reader, print_line, report)
                           : replay_node(reader, folder, print_line, report);
  if (!ended && ended.error().code == Code::io) {
    Error error = ended.error();
    return Unexpected(std::move(error));
  }
  if (!ended) report.broken = ended.error();
  report.entries = reader.count();
  report.is_cut = reader.is_cut();
  return report;
}

namespace {

using recording::AnswerLine;
using recording::ClientEntry;
using recording::Entry;
using recording::NodeEntry;

// `12.304 s`, since the first entry.
std::string format_time(std::uint64_t time_ms, std::uint64_t begin_ms) {
  const std::uint64_t since = time_ms >= begin_ms ? time_ms - begin_ms : 0;
  std::string thousandths = std::to_string(since % 1000);
  thousandths.insert(0, 3 - thousandths.size(), '0');
  std::string text = std::to_string(since / 1000) + "." + thousandths + " s";
  if (text.size() < 11) text.insert(0, 11 - text.size(), ' ');
  return text;
}

// The core relies on its driver for these, and a file is no driver.
class Order {
 public:
  Status check(const Entry& entry, const signing::Event& event) {
    const bool is_start = std::holds_alternative<signing::Start>(event);
    if (is_start == has_started_) {
      return fail(Code::malformed, is_start ? "the coordinator starts a second time"
                                            : "the first event is not the start");
    }
    if (entry.time_ms < latest_ms_) return fail(Code::malformed, "an event before the one before");
    has_started_ = true;
    latest_ms_ = entry.time_ms;
    return Done{};
  }

 private:
  bool has_started_ = false;
  std::uint64_t latest_ms_ = 0;
};

Result<Entry> next_of(recording::Reader& reader, ClientEntry kind) {
  QUORATE_TRY(std::optional<Entry> entry, reader.next());
  if (!entry) return fail(Code::malformed, "the recording ends before it has begun");
  if (entry->kind != static_cast<std::uint8_t>(kind)) {
    return fail(Code::malformed,
                "entry " + std::to_string(reader.count()) + " is of another kind than its place");
  }
  return *std::move(entry);
}

// The first difference counts.
void differs(Report& report, std::size_t entry, std::string description) {
  if (!report.difference) report.difference = Difference{entry, std::move(description)};
}

// One coordinator. Returns the task of the next, where the request went on in another epoch.
Result<std::optional<Entry>> replay_task(const Entry& first, recording::Reader& reader,
                                         const LinePrinter& print_line, Report& report) {
  QUORATE_TRY(recording::RecordedTask recorded, recording::decode_task(first.body));
  const signing::Task& task = recorded.task;
  QUORATE_TRY(signing::AnyCoordinator coordinator,
              signing::AnyCoordinator::make(task, recorded.latencies));
  print_line("a request to root " + task.record.root + ", any " +
             std::to_string(task.record.members.threshold) + " of " +
             std::to_string(task.record.members.members.size()));
  Order order;
  while (true) {
    QUORATE_TRY(std::optional<Entry> entry, reader.next());
    if (!entry || entry->kind == static_cast<std::uint8_t>(ClientEntry::task)) return entry;
    if (entry->kind != static_cast<std::uint8_t>(ClientEntry::event)) {
      return fail(Code::malformed, "entry " + std::to_string(reader.count()) + " is not an event");
    }
    QUORATE_TRY(const signing::Event event, recording::decode_event(entry->body));
    QUORATE_CHECK(order.check(*entry, event));
    const auto actions = coordinator.handle(entry->time_ms, event);
    const std::string at = format_time(entry->time_ms, first.time_ms);
    const std::string text = recording::formatted(task, event);
    print_line((at + "  ").append(text));
    for (const signing::Action& action : actions) {
      print_line("               " + recording::formatted(task, action));
    }
    QUORATE_TRY(const std::optional<Entry> then, reader.next());
    if (!then) return std::nullopt;  // killed between the two
    if (then->kind != static_cast<std::uint8_t>(ClientEntry::actions)) {
      return fail(Code::malformed, "entry " + std::to_string(reader.count()) + " is not an answer");
    }
    ++report.compared;
    if (then->body == recording::encode(actions)) continue;
    print_line("               THEN IT DID SOMETHING ELSE");
    differs(report, reader.count(), "the coordinator does something else when " + text);
  }
}

// `config` stands in where the recording has the policy alone.
Result<node::NodeFiles> files_of(const recording::PolicyTexts& texts,
                                 const config::NodeConfig& config) {
  if (texts.others.empty()) {
    if (!texts.policy) return node::NodeFiles{config, {}};
    QUORATE_TRY(node::PolicyFiles policy, read_policy(*texts.policy, texts.pinned_keys));
    return node::NodeFiles{config, std::move(policy)};
  }
  setup::Texts all = texts.others;
  if (texts.policy) all.emplace("policy.toml", *texts.policy);
  QUORATE_TRY(setup::Folder read, setup::parse_folder(std::move(all), texts.pinned_keys));
  return node::NodeFiles{std::move(read.config), std::move(read.policy)};
}

std::string format_code(std::uint32_t code) {
  const auto known = code_of_number(code);
  return known ? std::string(name(*known)) : "code " + std::to_string(code);
}

// Approved, refused, pending: what stands in the ledger, where a verdict came with the answer.
std::optional<ledger::Verdict> verdict_of(const AnswerLine& line) {
  if (line.verdict.empty()) return std::nullopt;
  const auto carried = ledger::decode_signed_verdict(line.verdict);
  if (!carried) return std::nullopt;
  const auto inner = ledger::decode_record(carried->record);
  if (!inner) return std::nullopt;
  const auto* verdict = std::get_if<ledger::Verdict>(&inner->body);
  return verdict == nullptr ? std::nullopt : std::optional(*verdict);
}

std::string_view name_of(ledger::Decision decision) {
  switch (decision) {
    case ledger::Decision::approve: return "approved";
    case ledger::Decision::refuse: return "refused";
    case ledger::Decision::pending: return "pending";
  }
  return {};
}

std::string formatted(const AnswerLine& line) {
  std::string text(recording::name(line.kind));
  if (line.kind == AnswerLine::Kind::refused) {
    text = "refused: " + format_code(line.code) + " (" + printable(line.reason) + ")";
  }
  if (const auto verdict = verdict_of(line)) {
    text += ", verdict " + std::string(name_of(verdict->decision));
    if (verdict->code != 0) text += " " + format_code(verdict->code);
  }
  return text;
}

// What depends on the token, the disk or this very process, and not on what was asked.
bool is_of_the_machine(const AnswerLine& line) {
  static constexpr std::array codes = {Code::custody_unavailable,
                                       Code::ledger_unavailable,
                                       Code::share_missing,
                                       Code::rolled_back,
                                       Code::busy,
                                       Code::prober_unavailable};
  return line.kind == AnswerLine::Kind::refused &&
         std::ranges::any_of(codes, [&](Code code) { return number(code) == line.code; });
}

bool is_same(const AnswerLine& then, const AnswerLine& now) {
  const auto verdict_then = verdict_of(then);
  const auto verdict_now = verdict_of(now);
  if (verdict_then && verdict_now) {
    if (verdict_then->decision != verdict_now->decision ||
        verdict_then->code != verdict_now->code ||
        verdict_then->request_id != verdict_now->request_id ||
        verdict_then->document != verdict_now->document) {
      return false;
    }
  }
  if (is_of_the_machine(then) || is_of_the_machine(now)) return true;
  return then.kind == now.kind && then.code == now.code &&
         verdict_then.has_value() == verdict_now.has_value();
}

class NodeReplay {
 public:
  NodeReplay(recording::Begin begin, const std::filesystem::path& folder,
             const LinePrinter& print_line, Report& report)
      : begin_(std::move(begin)),
        tell_(print_line),
        report_(report),
        entropy_(1, "replay/entropy"),
        identity_(ed25519::SigningKey::draw(entropy_)),
        cosigner_(ed25519::SigningKey::draw(entropy_)),
        process_({config_, folder / "node.db", sql::real_files(), token_, entropy_, identity_,
                  cosigner_}),
        latest_(begin_.now) {}

  Status start();
  Status run(const Entry& entry, recording::Reader& reader);

 private:
  // As in production: the command line leaves pairs behind.
  static custody::NonceLimits limits() {
    custody::NonceLimits limits;
    limits.per_peer = 1024;
    return limits;
  }

  Status start_core(const node::Now& now);
  Status install(const std::vector<Bytes>& records);
  Status check_time(const node::Now& now);
  Status reload(const Entry& entry);
  Status fetched(const Entry& entry);
  Status looked(const Entry& entry);
  Status roots(const Entry& entry);
  Status calls(const Entry& entry, recording::Reader& reader);
  Result<std::optional<node::Call>> playable(ByteView bytes);
  void compare(std::size_t entry, const std::string& actor, const AnswerLine& then,
               const AnswerLine& now);
  std::string_view why_not_judged(const node::Call& call, const AnswerLine& then,
                                  const AnswerLine& now, bool follows_a_step);
  void learn(const AnswerLine& then, const AnswerLine& now);
  void say(const std::string& message) const {
    tell_(format_time(latest_.wall_ms, begin_.now.wall_ms) + "  " + message);
  }

  recording::Begin begin_;
  const LinePrinter& tell_;
  Report& report_;
  StreamEntropy entropy_;
  ed25519::SigningKey identity_;
  ed25519::SigningKey cosigner_;
  StandInToken token_;
  config::NodeConfig config_;
  NodeProcess process_;
  node::Now latest_;
  std::set<Bytes> installed_;
  std::map<ByteArray<32>, frost::EncodedCommitment> pairs_;  // by the recorded hiding commitment
  std::set<ByteArray<32>> unmatched_;                        // those that no pair stands in for
  bool has_retirement_ = false;
  bool has_lost_passes_ = false;
};

Status NodeReplay::start() {
  // With people.d, node.toml need not be sound by itself.
  if (begin_.policy.others.empty()) {
    QUORATE_TRY(config_, config::parse(begin_.node_toml, "node.toml"));
  } else {
    QUORATE_TRY(node::NodeFiles files, files_of(begin_.policy, config_));
    config_ = std::move(files.config);
  }
  QUORATE_CHECK(process_.open(limits()));
  tell_("node " + config_.name + " of quorum " + config_.quorum + ", which ran " +
        printable(begin_.version));
  QUORATE_CHECK(install(begin_.roots));
  return start_core(begin_.now);
}

Status NodeReplay::start_core(const node::Now& now) {
  QUORATE_TRY(node::NodeFiles files, files_of(begin_.policy, config_));
  config_ = config::apply_changes(config_, std::move(files.config)).config;
  return process_.start(std::move(files.policy), now, begin_.clock_confirmation);
}

Status NodeReplay::install(const std::vector<Bytes>& records) {
  QUORATE_TRY(store::Transaction transaction, process_.store().begin());
  for (const Bytes& record : records) {
    if (!installed_.insert(record).second) continue;
    QUORATE_TRY(const store::RootRow row,
                stand_in_root(record, begin_.identity, identity_.public_key(), token_, entropy_));
    QUORATE_CHECK(process_.store().roots().put(row));
    process_.custody().drop_nonces(row.root_id);
  }
  return transaction.commit();
}

// A core relies on a clock that never goes back; a file has none.
Status NodeReplay::check_time(const node::Now& now) {
  if (now.clocks.monotonic_ms < latest_.clocks.monotonic_ms) {
    return fail(Code::malformed, "an entry before the one before");
  }
  latest_ = now;
  return Done{};
}

Status NodeReplay::run(const Entry& entry, recording::Reader& reader) {
  switch (static_cast<NodeEntry>(entry.kind)) {
    case NodeEntry::policy: return reload(entry);
    case NodeEntry::roots: return roots(entry);
    case NodeEntry::calls: return calls(entry, reader);
    case NodeEntry::fetched: return fetched(entry);
    case NodeEntry::looked: return looked(entry);
    case NodeEntry::begin:
    case NodeEntry::answers: break;
  }
  return fail(Code::malformed,
              "entry " + std::to_string(reader.count()) + " is of another kind than its place");
}

Status NodeReplay::reload(const Entry& entry) {
  QUORATE_TRY(const recording::Reload reload, recording::decode_reload(entry.body));
  QUORATE_CHECK(check_time(reload.now));
  const auto loaded = process_.core().reload_all(files_of(reload.policy, config_), reload.now);
  // Files that do not load never were in force: those before them stay.
  if (loaded) begin_.policy = reload.policy;
  say(loaded
          ? "policy.toml is read again, and in force"
          : "policy.toml is read again, and not taken over: " + printable(loaded.error().message));
  return Done{};
}

Status NodeReplay::fetched(const Entry& entry) {
  QUORATE_TRY(const recording::FetchedDocuments fetched, recording::decode_fetched(entry.body));
  QUORATE_CHECK(check_time(fetched.now));
  const Status result = process_.core().fetched(fetched.ticket, fetched.answer, fetched.now);
  say("a provider answered: " +
      (result ? std::string("its keys") : printable(result.error().message)));
  return Done{};
}

Status NodeReplay::looked(const Entry& entry) {
  QUORATE_TRY(const std::vector<AnswerLine> lines, recording::decode_answers(entry.body));
  for (const AnswerLine& line : lines) say("a look ended: " + formatted(line));
  return Done{};
}

// The ceremony itself is not run again: what came of it is taken as it was.
Status NodeReplay::roots(const Entry& entry) {
  QUORATE_TRY(const std::vector<Bytes> records, recording::decode_roots(entry.body));
  QUORATE_CHECK(process_.stop(latest_));
  QUORATE_CHECK(install(records));
  has_lost_passes_ = true;
  say("a ceremony ended: " + std::to_string(records.size()) + " roots");
  return start_core(latest_);
}

// Nothing for what is not run again.
Result<std::optional<node::Call>> NodeReplay::playable(ByteView bytes) {
  QUORATE_TRY(const wire::v1::Ask message, wire::decode_call(bytes));
  QUORATE_TRY(node::Call call, node::decode(message));
  // A retirement holds nothing secret, and decides what is signed afterwards.
  const auto* step = std::get_if<ceremony::Call>(&call);
  if ((step != nullptr && !std::holds_alternative<ceremony::call::Retire>(*step)) ||
      std::holds_alternative<node::History>(call)) {
    return std::optional<node::Call>();
  }
  has_retirement_ = has_retirement_ || step != nullptr;
  if (auto* sign = std::get_if<node::SignCall>(&call); sign != nullptr && sign->commitments) {
    for (frost::EncodedCommitment& commitment : *sign->commitments) {
      const auto own = pairs_.find(commitment.hiding);
      if (own != pairs_.end() && own->second.signer == commitment.signer) commitment = own->second;
    }
  }
  return std::optional(std::move(call));
}

Status NodeReplay::calls(const Entry& entry, recording::Reader& reader) {
  QUORATE_TRY(const recording::Calls calls, recording::decode_calls(entry.body));
  QUORATE_CHECK(check_time(calls.now));
  std::vector<node::ClientCall> played;
  std::vector<std::size_t> indexes;
  std::size_t first_skipped = calls.calls.size();
  for (std::size_t i = 0; i < calls.calls.size(); ++i) {
    QUORATE_TRY(std::optional<node::Call> call, playable(calls.calls[i].call));
    if (!call) {
      first_skipped = std::min(first_skipped, i);
      continue;
    }
    // Under its own key the program hands in what its operator accepted.
    const Point& client = calls.calls[i].client;
    played.push_back(
        {client == begin_.identity ? identity_.public_key() : client, *std::move(call)});
    indexes.push_back(i);
  }
  const auto answers = process_.core().handle(played, calls.now);
  (void)process_.core().take_fetches();  // what came of them stands in the recording
  (void)process_.core().take_alarms();
  (void)process_.core().take_newly_pending();

  QUORATE_TRY(const std::optional<Entry> recorded, reader.next());
  if (!recorded) return Done{};  // killed before it answered
  if (recorded->kind != static_cast<std::uint8_t>(NodeEntry::answers)) {
    return fail(Code::malformed, "entry " + std::to_string(reader.count()) + " is not an answer");
  }
  QUORATE_TRY(const std::vector<AnswerLine> then, recording::decode_answers(recorded->body));
  if (then.size() != calls.calls.size()) {
    return fail(Code::malformed,
                "entry " + std::to_string(reader.count()) + " has not one answer for each ask");
  }
  for (std::size_t k = 0; k < indexes.size(); ++k) {
    const AnswerLine now = recording::line_of(answers[k]);
    const std::string actor = to_hex(played[k].client.bytes()).substr(0, 8);
    learn(then[indexes[k]], now);
    const std::string_view unknown =
        why_not_judged(played[k].call, then[indexes[k]], now, indexes[k] > first_skipped);
    if (unknown.empty()) {
      compare(reader.count(), actor, then[indexes[k]], now);
    } else {
      say(actor + "  " + formatted(then[indexes[k]]) + "   not judged: " + std::string(unknown));
    }
  }
  return Done{};
}

// Empty where the recording has all that the answer rested on.
std::string_view NodeReplay::why_not_judged(const node::Call& call, const AnswerLine& then,
                                            const AnswerLine& now, bool follows_a_step) {
  if (is_same(then, now)) return {};
  const auto is_of_epochs = [](const AnswerLine& line) {
    return line.code == number(Code::epoch_ahead) || line.code == number(Code::epoch_behind) ||
           line.code == number(Code::unknown_root);
  };
  if (follows_a_step && (is_of_epochs(then) || is_of_epochs(now))) {
    for (const frost::Commitment& pair : then.fresh) unmatched_.insert(pair.hiding.bytes());
    return "the epoch changed within this batch";
  }
  const auto* sign = std::get_if<node::SignCall>(&call);
  if (now.code == number(Code::order_invalid))
    return "the order has the stamp of the node's own key, which the replay lacks";
  if (sign != nullptr && sign->commitments &&
      std::ranges::any_of(*sign->commitments,
                          [this](const auto& pair) { return unmatched_.contains(pair.hiding); })) {
    return "its nonce pair is of a batch in which the epoch changed";
  }
  if (std::holds_alternative<node::InboxCall>(call))
    return "the inbox may have had letters before the recording began";
  if (has_lost_passes_ && now.code == number(Code::requester_not_allowed) &&
      now.reason.find("guest") != std::string::npos) {
    return "the replay forgets guests' passes when a ceremony ends";
  }
  if (then.code == number(Code::root_retired) && !has_retirement_)
    return "the root was turned off before the recording began";
  return {};
}

// The pairs that it gave out then, and those that take their place.
void NodeReplay::learn(const AnswerLine& then, const AnswerLine& now) {
  const std::size_t count = std::min(then.fresh.size(), now.fresh.size());
  for (std::size_t i = 0; i < count; ++i)
    pairs_.insert_or_assign(then.fresh[i].hiding.bytes(), frost::encoded(now.fresh[i]));
}

void NodeReplay::compare(std::size_t entry, const std::string& actor, const AnswerLine& then,
                         const AnswerLine& now) {
  ++report_.compared;
  const std::string line = actor + "  " + formatted(then);
  if (is_same(then, now)) {
    say(line);
    return;
  }
  say(line + "   BUT NOW " + formatted(now));
  differs(report_, entry,
          "client " + actor + ": then " + formatted(then) + "; now " + formatted(now));
}

// The verification share of place i is the sum over k of i^k A_k. With A_0 and all others kept, A_1
// is what is missing to `share`.
Result<Point> fitting_coefficient(const EpochRecord& record, frost::Identifier identifier,
                                  const Point& share) {
  const Scalar i = Scalar::of(identifier.number());
  const Scalar minus = Scalar() - i.inverted();
  ed25519::PublicSum sum;
  sum.add_product(i.inverted(), share).add_product(minus, record.commitments().front());
  Scalar power = i;
  for (std::size_t k = 2; k < record.commitments().size(); ++k) {
    power = power * i;
    sum.add_product(minus * power, record.commitments()[k]);
  }
  return sum.value_vartime();
}

// Its partials and proofs are well formed, and combine with nobody's.
Result<store::RootRow> stand_in_rsa_root(EpochRecord record, frost::Identifier holder,
                                         StandInToken& token, Entropy& entropy) {
  rsa::Sharing& sharing = ceremony::get_alternative<ceremony::RsaKey>(record.key).sharing;
  ByteArray<32> share;
  entropy.fill(share);
  sharing.verification_keys[holder.number() - 1U] =
      rsa::Modulus(rsa::Integer(sharing.modulus))
          .power(rsa::Integer(sharing.base), rsa::Integer(share))
          .bytes();
  const custody::KeyId key = custody::key_of_ceremony(custody::KeyKind::share, record.transcript);
  const custody::BlobContext context = custody::rsa_share_context(
      {record.root_id(), frost::Epoch{record.members.epoch}, holder, sharing, key, {}});
  QUORATE_TRY(Bytes sealed, custody::seal_blob(token, context, share, entropy));
  return store::RootRow{record.root, record.root_id(), record.transcript, ceremony::encode(record),
                        store::SealedShare{key.id, std::move(sealed)}};
}

}  // namespace

Status replay_client(recording::Reader& reader, const LinePrinter& print_line, Report& report) {
  QUORATE_TRY(std::optional<Entry> task, next_of(reader, ClientEntry::task));
  while (task) {
    QUORATE_TRY(task, replay_task(*task, reader, print_line, report));
  }
  return Done{};
}

Status replay_node(recording::Reader& reader, const std::filesystem::path& folder,
                   const LinePrinter& print_line, Report& report) {
  QUORATE_TRY(const std::optional<Entry> first, reader.next());
  if (!first || first->kind != static_cast<std::uint8_t>(NodeEntry::begin)) {
    return fail(Code::malformed, "the recording does not begin with the node's start");
  }
  QUORATE_TRY(recording::Begin begin, recording::decode_begin(first->body));
  NodeReplay replay(std::move(begin), folder, print_line, report);
  QUORATE_CHECK(replay.start());
  while (true) {
    QUORATE_TRY(const std::optional<Entry> entry, reader.next());
    if (!entry) return Done{};
    QUORATE_CHECK(replay.run(*entry, reader));
  }
}

Result<Bytes> StandInToken::wrap(const custody::KeyId& /*key*/, const custody::DataKey& data_key,
                                 ByteView /*aad*/, Entropy& /*entropy*/) {
  return Bytes(data_key.expose().begin(), data_key.expose().end());
}

Result<custody::DataKey> StandInToken::unwrap(const custody::KeyId& /*key*/, ByteView wrapped,
                                              ByteView /*aad*/) {
  custody::DataKey data_key;
  if (wrapped.size() != data_key.expose().size()) {
    return fail(Code::blob_damaged, "a stand-in's key has another size");
  }
  std::ranges::copy(wrapped, data_key.writable().begin());
  return data_key;
}

Status StandInToken::create_key(const custody::KeyId& /*key*/, Entropy& /*entropy*/) {
  return Done{};
}
Status StandInToken::destroy_key(const custody::KeyId& /*key*/) { return Done{}; }
Result<bool> StandInToken::has_key(const custody::KeyId& /*key*/) { return true; }

Result<store::RootRow> stand_in_root(ByteView record, const Point& recorded, const Point& own,
                                     StandInToken& token, Entropy& entropy) {
  QUORATE_TRY(EpochRecord changed, ceremony::decode_epoch_record(record));
  const auto self =
      std::ranges::find(changed.members.members, recorded, &ceremony::Member::identity);
  const bool is_rsa = changed.algorithm() == ceremony::Algorithm::rsa;
  if (!is_rsa && changed.commitments().size() < 2)
    return fail(Code::malformed, "root " + changed.root + " has no threshold");
  if (self == changed.members.members.end()) {
    return store::RootRow{
        changed.root, changed.root_id(), changed.transcript, ceremony::encode(changed), {}};
  }
  self->identity = own;
  if (is_rsa) return stand_in_rsa_root(changed, self->index, token, entropy);
  const ed25519::SecretScalar share = ed25519::SecretScalar::draw(entropy);
  const Point public_share = Point::base_times(share);
  QUORATE_TRY(changed.commitments()[1], fitting_coefficient(changed, self->index, public_share));

  store::RootRow row;
  row.name = changed.root;
  row.root_id = changed.root_id();
  row.ceremony = changed.transcript;  // any 32 bytes that no other root has
  row.record = ceremony::encode(changed);
  const custody::KeyId key = custody::key_of_ceremony(custody::KeyKind::share, row.ceremony);
  const custody::ShareRef ref{row.root_id,
                              frost::Epoch{changed.members.epoch},
                              self->index,
                              changed.group_key(),
                              public_share,
                              key,
                              {}};
  QUORATE_TRY(Bytes sealed,
              custody::seal_blob(token, custody::share_context(ref), share.expose(), entropy));
  row.share = store::SealedShare{key.id, std::move(sealed)};
  return row;
}

}  // namespace quorate::sim::replay
