#include "client/signing/recording.h"

#include <cstdint>

#include "proto/encoding/layout.h"

namespace quorate::recording {

// These tags identify events and actions in a recording. Other releases read recordings too, so a
// number must never be reused.

enum class EventTag : std::uint8_t {
  start = 1,
  commitments = 2,
  partial = 3,
  refused = 4,
  malformed = 5,
  lost = 6,
  reconnected = 7,
  tick = 8,
  deadline = 9,
  proof = 10,  // `PartialArrived` with an RSA proof
  brief = 11,  // `PartialArrived` from a brief response
};

enum class ActionTag : std::uint8_t {
  send_commit_call = 1,
  request_partial = 2,
  wake_at = 3,
  finished = 4,
  failed = 5,
  request_proof = 6,
};

namespace {

using frost::Identifier;
using signing::Event;
using signing::Fresh;

void put(encoding::Writer& out, const frost::EncodedCommitment& commitment) {
  out.u16(commitment.signer.number()).raw(commitment.hiding).raw(commitment.binding);
}

void put(encoding::Writer& out, const std::vector<frost::EncodedCommitment>& commitments) {
  out.count(commitments.size());
  for (const frost::EncodedCommitment& commitment : commitments) put(out, commitment);
}

void put(encoding::Writer& out, const signing::Fresh& fresh) {
  out.raw(fresh.boot);
  put(out, fresh.pairs);
}

encoding::Writer& begin(encoding::Writer& out, EventTag tag) {
  return out.u8(static_cast<std::uint8_t>(tag));
}
encoding::Writer& begin(encoding::Writer& out, EventTag tag, frost::Identifier node) {
  return begin(out, tag).u16(node.number());
}
encoding::Writer& begin(encoding::Writer& out, ActionTag tag) {
  return out.u8(static_cast<std::uint8_t>(tag));
}

void put(encoding::Writer& out, const signing::Start& event) {
  begin(out, EventTag::start).count(event.cached.size());
  for (const auto& [node_id, pair] : event.cached) {
    out.u16(node_id.number());
    put(out, pair.commitment);
    out.raw(pair.boot).u64(pair.received_ms);
  }
}

void put(encoding::Writer& out, const signing::CommitmentsArrived& event) {
  begin(out, EventTag::commitments, event.node);
  put(out, event.fresh);
}

void put(encoding::Writer& out, const signing::PartialArrived& event) {
  const EventTag without_proof = event.brief ? EventTag::brief : EventTag::partial;
  begin(out, event.proof ? EventTag::proof : without_proof, event.node)
      .blob(event.partial.body)
      .raw(event.partial.signature)
      .blob(event.verdict);
  put(out, event.fresh);
  if (event.proof) {
    out.blob(event.proof->body).raw(event.proof->signature);
  } else if (event.brief) {
    const ceremony::IndexInSlice& slice = event.brief->slice;
    out.u32(slice.size).raw(slice.root).u32(slice.leaf_index).count(slice.path.size());
    for (const encoding::Hash& hash : slice.path) out.raw(hash);
    out.raw(event.brief->named_r);
  }
}

void put(encoding::Writer& out, const signing::Refused& event) {
  begin(out, EventTag::refused, event.node)
      .u32(event.code)
      .blob(bytes_of(event.reason))
      .u32(event.wait_s);
  put(out, event.fresh);
  out.blob(event.verdict).raw(event.salt);
}

void put(encoding::Writer& out, const signing::MalformedAnswer& event) {
  begin(out, EventTag::malformed, event.node).blob(bytes_of(event.why));
}

void put(encoding::Writer& out, const signing::Lost& event) {
  begin(out, EventTag::lost, event.node).blob(bytes_of(event.why));
}

void put(encoding::Writer& out, const signing::Reconnected& event) {
  begin(out, EventTag::reconnected, event.node);
}

void put(encoding::Writer& out, const signing::Tick& /*event*/) { begin(out, EventTag::tick); }

void put(encoding::Writer& out, const signing::Deadline& /*event*/) {
  begin(out, EventTag::deadline);
}

void put(encoding::Writer& out, const signing::NodeReport& report) {
  out.u16(report.node.number())
      .blob(bytes_of(report.name))
      .u8(static_cast<std::uint8_t>(report.status))
      .u32(report.code)
      .blob(bytes_of(report.reason))
      .blob(report.evidence ? ByteView(report.evidence->partial.body) : ByteView())
      .blob(report.verdict ? ByteView(report.verdict->signed_verdict) : ByteView());
}

void put(encoding::Writer& out, const std::vector<signing::NodeReport>& reports) {
  out.count(reports.size());
  for (const signing::NodeReport& report : reports) put(out, report);
}

void put(encoding::Writer& out, const signing::RequestCommitments& action) {
  begin(out, ActionTag::send_commit_call).u16(action.node.number());
}

void put(encoding::Writer& out, const signing::RequestPartial& action) {
  begin(out, action.wants_proof ? ActionTag::request_proof : ActionTag::request_partial)
      .u16(action.node.number());
  put(out, action.commitments);
}

void put(encoding::Writer& out, const signing::WakeAt& action) {
  begin(out, ActionTag::wake_at).u64(action.time_ms);
}

void put(encoding::Writer& out, const signing::Finished& action) {
  // The format has a fixed 64-byte field for the signature. A signature of another size (RSA)
  // leaves that field zero and is appended at the end.
  constexpr ByteArray<64> zeros{};
  const bool fits = action.signature.size() == zeros.size();
  begin(out, ActionTag::finished)
      .raw(fits ? ByteView(action.signature) : ByteView(zeros))
      .count(action.verdicts.size());
  for (const auto& [node_id, verdict] : action.verdicts) {
    out.u16(node_id.number()).blob(ledger::encode(verdict));
  }
  put(out, action.nodes);
  if (!fits) out.blob(action.signature);
}

void put(encoding::Writer& out, const signing::Failed& action) {
  begin(out, ActionTag::failed)
      .u8(static_cast<std::uint8_t>(action.report.outcome))
      .u16(action.report.threshold)
      .u64(action.report.sessions);
  put(out, action.report.nodes);
}

constexpr std::size_t max_members = 64;
constexpr std::size_t max_pairs = 1024;  // more than one response may contain
constexpr std::size_t max_text_length = std::size_t{64} * 1024;
constexpr std::size_t longest_bytes = std::size_t{2} * 1024 * 1024;

Result<Identifier> read_node(encoding::Reader& in) {
  QUORATE_TRY(const std::uint16_t number, in.u16("node"));
  const Result<Identifier> node = Identifier::make(number);
  if (!node)
    return fail(
        Code::malformed,
        "the recording is damaged: it names participant 0, and participants are numbered from 1");
  return *node;
}

Result<Bytes> read_bytes(encoding::Reader& in, std::string_view field) {
  QUORATE_TRY(const ByteView bytes, in.blob(longest_bytes, field));
  return Bytes(bytes.begin(), bytes.end());
}

Result<std::string> read_text(encoding::Reader& in, std::string_view field) {
  QUORATE_TRY(const ByteView bytes, in.blob(max_text_length, field));
  return std::string(text_of(bytes));
}

Result<frost::EncodedCommitment> read_commitment(encoding::Reader& in) {
  QUORATE_TRY(const Identifier signer, read_node(in));
  QUORATE_TRY(const ByteArray<32> hiding, in.array<32>("hiding commitment"));
  QUORATE_TRY(const ByteArray<32> binding, in.array<32>("binding commitment"));
  return frost::EncodedCommitment{signer, hiding, binding};
}

Result<Fresh> read_fresh(encoding::Reader& in) {
  Fresh fresh;
  QUORATE_TRY(fresh.boot, in.array<16>("boot"));
  QUORATE_TRY(const std::uint16_t count, in.count(max_pairs, "pairs"));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const frost::EncodedCommitment pair, read_commitment(in));
    fresh.pairs.push_back(pair);
  }
  return fresh;
}

Result<Event> read_start(encoding::Reader& in) {
  signing::Start event;
  QUORATE_TRY(const std::uint16_t count, in.count(max_members, "cached pairs"));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const Identifier node_id, read_node(in));
    if (!event.cached.empty() && !(event.cached.rbegin()->first < node_id)) {
      return fail(Code::malformed,
                  "the recording is damaged: its cached commitments are not in ascending order of "
                  "participant");
    }
    QUORATE_TRY(const frost::EncodedCommitment commitment, read_commitment(in));
    QUORATE_TRY(const signing::Boot boot, in.array<16>("boot"));
    QUORATE_TRY(const std::uint64_t received_ms, in.u64("received_ms"));
    event.cached.emplace(node_id, signing::CachedCommitment{commitment, boot, received_ms});
  }
  return Event(std::move(event));
}

Result<Event> read_commitments(encoding::Reader& in) {
  QUORATE_TRY(const Identifier node, read_node(in));
  QUORATE_TRY(Fresh fresh, read_fresh(in));
  return Event(signing::CommitmentsArrived{node, std::move(fresh)});
}

Result<Event> read_partial(encoding::Reader& in) {
  QUORATE_TRY(const Identifier node, read_node(in));
  signing::PartialArrived event{node, {}, {}, {}};
  QUORATE_TRY(event.partial.body, read_bytes(in, "partial"));
  QUORATE_TRY(event.partial.signature, in.array<64>("signature"));
  QUORATE_TRY(event.verdict, read_bytes(in, "verdict"));
  QUORATE_TRY(event.fresh, read_fresh(in));
  return Event(std::move(event));
}

Result<Event> read_proof(encoding::Reader& in) {
  QUORATE_TRY(Event event, read_partial(in));
  encoding::Signed& proof = std::get<signing::PartialArrived>(event).proof.emplace();
  QUORATE_TRY(proof.body, read_bytes(in, "proof"));
  QUORATE_TRY(proof.signature, in.array<64>("signature"));
  return event;
}

Result<Event> read_brief(encoding::Reader& in) {
  QUORATE_TRY(Event event, read_partial(in));
  ceremony::Brief& brief = std::get<signing::PartialArrived>(event).brief.emplace();
  QUORATE_TRY(brief.slice.size, in.u32("size"));
  QUORATE_TRY(brief.slice.root, in.array<32>("root"));
  QUORATE_TRY(brief.slice.leaf_index, in.u32("place"));
  QUORATE_TRY(const std::uint16_t count, in.count(ceremony::slice_path_limit, "path"));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const encoding::Hash hash, in.array<32>("path"));
    brief.slice.path.push_back(hash);
  }
  QUORATE_TRY(brief.named_r, in.array<32>("R"));
  return event;
}

Result<Event> read_refused(encoding::Reader& in) {
  QUORATE_TRY(const Identifier node, read_node(in));
  signing::Refused event{node, 0, {}, 0, {}, {}, {}};
  QUORATE_TRY(event.code, in.u32("code"));
  QUORATE_TRY(event.reason, read_text(in, "reason"));
  QUORATE_TRY(event.wait_s, in.u32("wait_s"));
  QUORATE_TRY(event.fresh, read_fresh(in));
  QUORATE_TRY(event.verdict, read_bytes(in, "verdict"));
  QUORATE_TRY(event.salt, in.array<16>("salt"));
  return Event(std::move(event));
}

template <typename FailureEvent>
Result<Event> read_failure_event(encoding::Reader& in) {
  QUORATE_TRY(const Identifier node, read_node(in));
  QUORATE_TRY(std::string reason, read_text(in, "why"));
  return Event(FailureEvent{node, std::move(reason)});
}

Result<Event> read_event(encoding::Reader& in) {
  QUORATE_TRY(const std::uint8_t tag, in.u8("event"));
  switch (static_cast<EventTag>(tag)) {
    case EventTag::start: return read_start(in);
    case EventTag::commitments: return read_commitments(in);
    case EventTag::partial: return read_partial(in);
    case EventTag::proof: return read_proof(in);
    case EventTag::brief: return read_brief(in);
    case EventTag::refused: return read_refused(in);
    case EventTag::malformed: return read_failure_event<signing::MalformedAnswer>(in);
    case EventTag::lost: return read_failure_event<signing::Lost>(in);
    case EventTag::reconnected: {
      QUORATE_TRY(const Identifier node, read_node(in));
      return Event(signing::Reconnected{node});
    }
    case EventTag::tick: return Event(signing::Tick{});
    case EventTag::deadline: return Event(signing::Deadline{});
  }
  return fail(Code::malformed,
              "the recording has an event of a kind that this release does not know; replay it "
              "with the release that recorded it");
}

Status read_names(encoding::Reader& in, signing::Task& task) {
  QUORATE_TRY(const std::uint16_t count, in.count(max_members, "names"));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const Identifier node_id, read_node(in));
    if (!task.names.empty() && !(task.names.rbegin()->first < node_id)) {
      return fail(
          Code::malformed,
          "the recording is damaged: its node names are not in ascending order of participant");
    }
    QUORATE_TRY(std::string name, read_text(in, "name"));
    task.names.emplace(node_id, std::move(name));
  }
  return Done{};
}

Status read_blamed(encoding::Reader& in, signing::Task& task) {
  QUORATE_TRY(const std::uint16_t count, in.count(max_members, "blamed"));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const Identifier node_id, read_node(in));
    if (!task.blamed.empty() && !(*task.blamed.rbegin() < node_id)) {
      return fail(Code::malformed,
                  "the recording is damaged: its blamed members are not in ascending order");
    }
    task.blamed.insert(node_id);
  }
  return Done{};
}

// Restores each member's latency samples. For a silent member, the last sample is replayed with
// `record_silence()`, because any later response would have cleared that mark.
Status read_latencies(encoding::Reader& in, const signing::Task& task,
                      signing::Latencies& latencies) {
  const std::vector<ceremony::Member>& members = task.record.members.members;
  QUORATE_TRY(const std::uint16_t count, in.count(max_members, "latencies"));
  if (count != members.size())
    return fail(Code::malformed, "the recording is damaged: it has latencies for " +
                                     std::to_string(count) + " members, and the root has " +
                                     std::to_string(members.size()));
  for (const ceremony::Member& member : members) {
    QUORATE_TRY(const std::uint8_t is_silent, in.u8("silent"));
    QUORATE_TRY(const std::uint16_t answers, in.count(signing::remembered_answers, "latencies"));
    if (is_silent > 1 || (is_silent == 1 && answers == 0)) {
      return fail(Code::malformed,
                  "the recording is damaged: a member has an invalid silent flag, or is marked "
                  "silent without latencies");
    }
    for (std::uint16_t i = 0; i < answers; ++i) {
      QUORATE_TRY(const std::uint64_t latency_ms, in.u64("latency"));
      if (is_silent == 1 && i + 1 == answers) {
        latencies.record_silence(member.identity, latency_ms);
      } else {
        latencies.record(member.identity, latency_ms);
      }
    }
  }
  return Done{};
}

}  // namespace

Bytes encode(const signing::Task& task, const signing::Latencies& latencies) {
  encoding::Writer out;
  out.blob(ceremony::encode(task.record)).blob(bytes_of(task.quorum)).count(task.names.size());
  for (const auto& [node_id, name] : task.names) out.u16(node_id.number()).blob(bytes_of(name));
  out.raw(task.request_id)
      .blob(task.to_be_signed)
      .u64(task.hedge.min_ms)
      .u64(task.hedge.max_ms)
      .count(task.blamed.size());
  for (const frost::Identifier node_id : task.blamed) out.u16(node_id.number());
  out.count(task.record.members.members.size());
  for (const ceremony::Member& member : task.record.members.members) {
    const std::vector<std::uint64_t> recent = latencies.recent(member.identity);
    out.u8(latencies.is_silent(member.identity) ? 1 : 0).count(recent.size());
    for (const std::uint64_t latency_ms : recent) out.u64(latency_ms);
  }
  if (!task.record.signs_in_sessions()) out.u8(task.calls_all_signers ? 1 : 0);
  return std::move(out).bytes();
}

Bytes encode(const signing::Event& event) {
  encoding::Writer out;
  std::visit([&out](const auto& alternative) { put(out, alternative); }, event);
  return std::move(out).bytes();
}

Bytes encode(const std::vector<signing::Action>& actions) {
  encoding::Writer out;
  out.count(actions.size());
  for (const signing::Action& action : actions) {
    std::visit([&out](const auto& alternative) { put(out, alternative); }, action);
  }
  return std::move(out).bytes();
}

Result<RecordedTask> decode_task(ByteView bytes) {
  encoding::Reader in(bytes);
  QUORATE_TRY(const ByteView record, in.blob(longest_bytes, "record"));
  QUORATE_TRY(ceremony::EpochRecord decoded, ceremony::decode_epoch_record(record));
  signing::Task task{std::move(decoded), {}, {}, {}, {}, {}, {}};
  QUORATE_TRY(task.quorum, read_text(in, "quorum"));
  QUORATE_CHECK(read_names(in, task));
  QUORATE_TRY(task.request_id, in.array<32>("request id"));
  QUORATE_TRY(task.to_be_signed, read_bytes(in, "to be signed"));
  QUORATE_TRY(task.hedge.min_ms, in.u64("hedge"));
  QUORATE_TRY(task.hedge.max_ms, in.u64("hedge"));
  if (task.hedge.min_ms > task.hedge.max_ms) {
    return fail(Code::malformed,
                "the recording is damaged: its minimum hedge delay exceeds the maximum");
  }
  QUORATE_CHECK(read_blamed(in, task));
  signing::Latencies latencies;
  QUORATE_CHECK(read_latencies(in, task, latencies));
  if (!task.record.signs_in_sessions()) {
    QUORATE_TRY(const std::uint8_t everybody, in.u8("everybody"));
    if (everybody > 1)
      return fail(Code::malformed,
                  "the recording is damaged: its flag for calling all signers is neither 0 nor 1");
    task.calls_all_signers = everybody == 1;
  }
  QUORATE_CHECK(in.finish("the task"));
  return RecordedTask{std::move(task), std::move(latencies)};
}

Result<signing::Event> decode_event(ByteView bytes) {
  encoding::Reader in(bytes);
  QUORATE_TRY(Event event, read_event(in));
  QUORATE_CHECK(in.finish("the event"));
  return event;
}

Result<ClientRecorder> ClientRecorder::create(const std::filesystem::path& file,
                                              std::uint64_t limit_bytes) {
  QUORATE_TRY(Writer writer, Writer::create(file, Core::coordinator, limit_bytes));
  return ClientRecorder(std::move(writer));
}

void ClientRecorder::begin(std::uint64_t now_ms, const signing::Task& task,
                           const signing::Latencies& latencies) {
  append(ClientEntry::task, now_ms, encode(task, latencies));
}

void ClientRecorder::event(std::uint64_t now_ms, const signing::Event& event,
                           const std::vector<signing::Action>& actions) {
  append(ClientEntry::event, now_ms, encode(event));
  append(ClientEntry::actions, now_ms, encode(actions));
}

void ClientRecorder::append(ClientEntry kind, std::uint64_t now_ms, Bytes body) {
  const Status written = writer_.append({static_cast<std::uint8_t>(kind), now_ms, std::move(body)});
  if (!written) complaint_ = written.error().message;
}

}  // namespace quorate::recording
