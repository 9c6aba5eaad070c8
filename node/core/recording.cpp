#include "node/core/recording.h"

#include "proto/encoding/layout.h"

namespace quorate::recording {

// --- Fields that several entry types share

inline constexpr std::size_t max_text_length = std::size_t{4} * 1024 * 1024;

inline void put(encoding::Writer& out, const node::Now& now) {
  out.u64(now.wall_ms)
      .u64(static_cast<std::uint64_t>(now.clocks.monotonic_ms))
      .u64(static_cast<std::uint64_t>(now.clocks.wall_minus_boot_ms));
}

inline Result<node::Now> read_now(encoding::Reader& in) {
  node::Now now;
  QUORATE_TRY(now.wall_ms, in.u64("wall_ms"));
  QUORATE_TRY(const std::uint64_t monotonic_ms, in.u64("monotonic_ms"));
  QUORATE_TRY(const std::uint64_t wall_minus_boot_ms, in.u64("wall_minus_boot_ms"));
  now.clocks = {static_cast<std::int64_t>(monotonic_ms),
                static_cast<std::int64_t>(wall_minus_boot_ms)};
  return now;
}

inline Result<std::string> read_text(encoding::Reader& in, std::string_view field) {
  QUORATE_TRY(const ByteView bytes, in.blob(max_text_length, field));
  return std::string(text_of(bytes));
}

inline Result<Bytes> read_bytes(encoding::Reader& in, std::string_view field) {
  QUORATE_TRY(const ByteView bytes, in.blob(max_text_length, field));
  return Bytes(bytes.begin(), bytes.end());
}

// Reads a boolean, which must be encoded as 0 or 1.
inline Result<bool> read_truth(encoding::Reader& in, std::string_view field) {
  QUORATE_TRY(const std::uint8_t value, in.u8(field));
  if (value > 1)
    return fail(Code::malformed,
                std::string(field) + " in the recording is neither 0 nor 1; the file is damaged");
  return value == 1;
}

namespace {

using encoding::Reader;
using encoding::Writer;

constexpr std::size_t max_roots = 4096;
constexpr std::size_t max_calls = 4096;  // a real batch has at most 256 calls
constexpr std::size_t max_issuers = 1024;
constexpr std::size_t max_files = 32'768;

std::uint8_t truth(bool value) { return value ? 1 : 0; }

using NamedTexts = std::map<std::string, std::string>;

// The flags in the first byte of an encoded `PolicyTexts`.
constexpr unsigned has_policy_bit = 1;
constexpr unsigned has_others_bit = 2;

void put_texts(Writer& out, const NamedTexts& texts) {
  out.count(texts.size());
  for (const auto& [key, text] : texts) out.blob(bytes_of(key)).blob(bytes_of(text));
}

Result<NamedTexts> read_texts(Reader& in, std::size_t max_count, const char* label) {
  NamedTexts texts;
  QUORATE_TRY(const std::uint16_t count, in.count(max_count, label));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(std::string key, read_text(in, label));
    QUORATE_TRY(std::string text, read_text(in, label));
    if (!texts.empty() && texts.rbegin()->first >= key)
      return fail(Code::malformed,
                  std::string(label) +
                      " in the recording are not in ascending order of name; the file is damaged");
    texts.emplace(std::move(key), std::move(text));
  }
  return texts;
}

void put(Writer& out, const PolicyTexts& texts) {
  out.u8(static_cast<std::uint8_t>((texts.policy ? has_policy_bit : 0) |
                                   (texts.others.empty() ? 0 : has_others_bit)));
  out.blob(bytes_of(texts.policy.value_or("")));
  put_texts(out, texts.pinned_keys);
  if (!texts.others.empty()) put_texts(out, texts.others);
}

Result<PolicyTexts> read_policy(Reader& in) {
  PolicyTexts texts;
  QUORATE_TRY(const std::uint8_t bits, in.u8("has_policy"));
  if (bits > (has_policy_bit | has_others_bit))
    return fail(Code::malformed,
                "the recording's field has_policy has unknown bits; replay it with the release "
                "that recorded it");
  QUORATE_TRY(std::string policy, read_text(in, "policy"));
  if ((bits & has_policy_bit) != 0) {
    texts.policy = std::move(policy);
  } else if (!policy.empty()) {
    return fail(Code::malformed,
                "the recording has policy text in a record that is marked as having no policy; the "
                "file is damaged");
  }
  QUORATE_TRY(texts.pinned_keys, read_texts(in, max_issuers, "pinned keys"));
  if ((bits & has_others_bit) == 0) return texts;
  QUORATE_TRY(texts.others, read_texts(in, max_files, "files"));
  if (texts.others.empty())
    return fail(Code::malformed,
                "the recording has an empty list of policy files in a record that is marked as "
                "having some; the file is damaged");
  return texts;
}

void put_roots(Writer& out, const std::vector<Bytes>& roots) {
  out.count(roots.size());
  for (const Bytes& root : roots) out.blob(root);
}

Result<std::vector<Bytes>> read_roots(Reader& in) {
  QUORATE_TRY(const std::uint16_t count, in.count(max_roots, "roots"));
  std::vector<Bytes> roots;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(Bytes root, read_bytes(in, "root"));
    roots.push_back(std::move(root));
  }
  return roots;
}

constexpr std::size_t max_answers = 4096;
constexpr std::size_t max_pairs = 1024;

using Kind = AnswerLine::Kind;

void keep(AnswerLine& line, const std::optional<node::Commitments>& fresh) {
  if (fresh) line.fresh = fresh->pairs;
}

AnswerLine line_of(const node::Description& /*answer*/) { return {Kind::description}; }
AnswerLine line_of(const node::CeremonyAnswer& /*answer*/) { return {Kind::ceremony}; }
AnswerLine line_of(const node::HistoryAnswer& /*answer*/) { return {Kind::history}; }
AnswerLine line_of(const node::Published& /*answer*/) { return {Kind::published}; }
AnswerLine line_of(const node::Cosigned& /*answer*/) { return {Kind::cosigned}; }
AnswerLine line_of(const node::TrustDocument& /*answer*/) { return {Kind::holding}; }
AnswerLine line_of(const node::Given& /*answer*/) { return {Kind::handover}; }
AnswerLine line_of(const node::MissingParts& /*answer*/) { return {Kind::handover}; }
AnswerLine line_of(const node::Stamped& /*answer*/) { return {Kind::stamped}; }
AnswerLine line_of(const node::Validated& /*answer*/) { return {Kind::validated}; }
AnswerLine line_of(const node::InboxAnswer& /*answer*/) { return {Kind::pending_requests}; }
AnswerLine line_of(const node::KnownCards& /*answer*/) { return {Kind::cards}; }
AnswerLine line_of(const node::Pass& /*answer*/) { return {Kind::pass}; }

AnswerLine line_of(const node::Commitments& answer) {
  AnswerLine line{Kind::commitments};
  line.fresh = answer.pairs;
  return line;
}

// The partial signature is omitted. A replay uses a different share, so it could not compare it.
AnswerLine line_of(const node::PartialAnswer& answer) {
  AnswerLine line{Kind::partial};
  line.verdict = answer.verdict;
  keep(line, answer.fresh);
  return line;
}

AnswerLine line_of(const node::Refused& answer) {
  AnswerLine line{Kind::refused, number(answer.refusal.error.code), answer.refusal.error.message};
  line.verdict = answer.verdict;
  keep(line, answer.fresh);
  return line;
}

Result<std::vector<frost::Commitment>> read_pairs(encoding::Reader& in) {
  QUORATE_TRY(const std::uint16_t count, in.count(max_pairs, "pairs"));
  std::vector<frost::Commitment> pairs;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const std::uint16_t signer, in.u16("signer"));
    const auto identifier = frost::Identifier::make(signer);
    if (!identifier)
      return fail(Code::malformed,
                  "the recording has a commitment of the participant 0, which is not a valid FROST "
                  "identifier; the file is damaged");
    QUORATE_TRY(const ed25519::Point hiding, in.point("hiding commitment"));
    QUORATE_TRY(const ed25519::Point binding, in.point("binding commitment"));
    pairs.push_back({*identifier, hiding, binding});
  }
  return pairs;
}

Result<AnswerLine> read_line(encoding::Reader& in) {
  AnswerLine line;
  QUORATE_TRY(const std::uint8_t kind, in.u8("kind"));
  if (kind > static_cast<std::uint8_t>(Kind::pass)) {
    return fail(Code::malformed,
                "the recording has an answer of a kind that this release does not know; replay it "
                "with the release that recorded it");
  }
  line.kind = static_cast<Kind>(kind);
  QUORATE_TRY(line.code, in.u32("code"));
  QUORATE_TRY(line.reason, read_text(in, "reason"));
  QUORATE_TRY(line.fresh, read_pairs(in));
  QUORATE_TRY(line.verdict, read_bytes(in, "verdict"));
  return line;
}

}  // namespace

Bytes encode(const Begin& begin) {
  Writer out;
  out.blob(bytes_of(begin.version)).blob(bytes_of(begin.node_toml)).raw(begin.identity.bytes());
  put(out, begin.now);
  out.u8(truth(begin.clock_confirmation == node::ClockConfirmation::given));
  put(out, begin.policy);
  put_roots(out, begin.roots);
  return std::move(out).bytes();
}

Result<Begin> decode_begin(ByteView bytes) {
  Reader in(bytes);
  QUORATE_TRY(std::string version, read_text(in, "version"));
  QUORATE_TRY(std::string node_toml, read_text(in, "node.toml"));
  QUORATE_TRY(const ed25519::Point identity, in.point("identity"));
  QUORATE_TRY(const node::Now now, read_now(in));
  QUORATE_TRY(const bool is_vouched, read_truth(in, "word"));
  QUORATE_TRY(PolicyTexts policy, read_policy(in));
  QUORATE_TRY(std::vector<Bytes> roots, read_roots(in));
  QUORATE_CHECK(in.finish("the beginning"));
  return Begin{std::move(version),
               std::move(node_toml),
               identity,
               now,
               is_vouched ? node::ClockConfirmation::given : node::ClockConfirmation::none,
               std::move(policy),
               std::move(roots)};
}

Bytes encode(const Reload& reload) {
  Writer out;
  put(out, reload.now);
  put(out, reload.policy);
  return std::move(out).bytes();
}

Result<Reload> decode_reload(ByteView bytes) {
  Reader in(bytes);
  Reload reload;
  QUORATE_TRY(reload.now, read_now(in));
  QUORATE_TRY(reload.policy, read_policy(in));
  QUORATE_CHECK(in.finish("the policy"));
  return reload;
}

Bytes encode(const Calls& calls) {
  Writer out;
  put(out, calls.now);
  out.count(calls.calls.size());
  for (const EncodedCall& incoming : calls.calls)
    out.raw(incoming.client.bytes()).blob(incoming.call);
  return std::move(out).bytes();
}

Result<Calls> decode_calls(ByteView bytes) {
  Reader in(bytes);
  Calls calls;
  QUORATE_TRY(calls.now, read_now(in));
  QUORATE_TRY(const std::uint16_t count, in.count(max_calls, "asks"));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ed25519::Point client, in.point("client"));
    QUORATE_TRY(Bytes call, read_bytes(in, "ask"));
    calls.calls.push_back({client, std::move(call)});
  }
  QUORATE_CHECK(in.finish("the requests"));
  return calls;
}

Bytes encode(const FetchedDocuments& fetched) {
  Writer out;
  put(out, fetched.now);
  out.u64(fetched.ticket).u8(truth(fetched.answer.has_value()));
  if (fetched.answer) {
    const auto& max_age_s = fetched.answer->max_age_s;
    out.blob(bytes_of(fetched.answer->keys)).u8(truth(max_age_s.has_value()));
    out.u64(max_age_s.value_or(0));
  } else {
    out.u16(number(fetched.answer.error().code)).blob(bytes_of(fetched.answer.error().message));
  }
  return std::move(out).bytes();
}

Result<FetchedDocuments> decode_fetched(ByteView bytes) {
  Reader in(bytes);
  FetchedDocuments fetched{{}, 0, oidc::Documents{}};
  QUORATE_TRY(fetched.now, read_now(in));
  QUORATE_TRY(fetched.ticket, in.u64("ticket"));
  QUORATE_TRY(const bool is_here, read_truth(in, "is_here"));
  if (is_here) {
    oidc::Documents documents;
    QUORATE_TRY(documents.keys, read_text(in, "keys"));
    QUORATE_TRY(const bool has_age, read_truth(in, "has_age"));
    QUORATE_TRY(const std::uint64_t max_age_s, in.u64("max_age_s"));
    if (has_age) documents.max_age_s = max_age_s;
    fetched.answer = std::move(documents);
  } else {
    QUORATE_TRY(const std::uint16_t code, in.u16("code"));
    QUORATE_TRY(std::string message, read_text(in, "message"));
    fetched.answer =
        Unexpected(Error{code_of_number(code).value_or(Code::unreachable), std::move(message)});
  }
  QUORATE_CHECK(in.finish("what a provider answered"));
  return fetched;
}

Bytes encode_roots(const std::vector<Bytes>& roots) {
  Writer out;
  put_roots(out, roots);
  return std::move(out).bytes();
}

Result<std::vector<Bytes>> decode_roots(ByteView bytes) {
  Reader in(bytes);
  QUORATE_TRY(std::vector<Bytes> roots, read_roots(in));
  QUORATE_CHECK(in.finish("the roots"));
  return roots;
}

// --- Summaries of responses

AnswerLine line_of(const std::optional<node::Answer>& answer) {
  if (!answer) return {};
  return std::visit([](const auto& response) { return line_of(response); }, *answer);
}

std::string_view name(AnswerLine::Kind kind) {
  switch (kind) {
    case Kind::parked: return "parked";
    case Kind::description: return "description";
    case Kind::commitments: return "commitments";
    case Kind::partial: return "partial";
    case Kind::ceremony: return "ceremony";
    case Kind::refused: return "refused";
    case Kind::history: return "history";
    case Kind::published: return "published";
    case Kind::cosigned: return "cosigned";
    case Kind::holding: return "holding";
    case Kind::handover: return "hand-over";
    case Kind::stamped: return "stamp";
    case Kind::validated: return "sighting";
    case Kind::pending_requests: return "letters";
    case Kind::cards: return "cards";
    case Kind::pass: return "pass";
  }
  return {};
}

Bytes encode(const std::vector<AnswerLine>& answers) {
  encoding::Writer out;
  out.count(answers.size());
  for (const AnswerLine& line : answers) {
    out.u8(static_cast<std::uint8_t>(line.kind)).u32(line.code).blob(bytes_of(line.reason));
    out.count(line.fresh.size());
    for (const frost::Commitment& pair : line.fresh) {
      out.u16(pair.signer.number()).raw(pair.hiding.bytes()).raw(pair.binding.bytes());
    }
    out.blob(line.verdict);
  }
  return std::move(out).bytes();
}

Result<std::vector<AnswerLine>> decode_answers(ByteView bytes) {
  encoding::Reader in(bytes);
  QUORATE_TRY(const std::uint16_t count, in.count(max_answers, "answers"));
  std::vector<AnswerLine> answers;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(AnswerLine line, read_line(in));
    answers.push_back(std::move(line));
  }
  QUORATE_CHECK(in.finish("the answers"));
  return answers;
}

}  // namespace quorate::recording
