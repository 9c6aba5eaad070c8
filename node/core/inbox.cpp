#include "node/core/inbox.h"

#include <algorithm>
#include <array>
#include <map>

#include "node/store/pending_requests.h"
#include "proto/encoding/layout.h"
#include "proto/statement/cosign.h"

namespace quorate::node {

Status Inbox::load() {
  QUORATE_TRY(const std::vector<Bytes> rows, store::pending_notes(store_.database()));
  pending_.clear();
  for (const Bytes& notes : rows) {
    Result<StoredRequest> pending = decode_notes(notes);
    if (pending && pending_.size() < wire::max_pending && find(pending->id) == nullptr)
      pending_.push_back(*std::move(pending));
  }
  return Done{};
}

const StoredRequest* Inbox::find(const ByteArray<32>& id) const {
  const auto found = std::ranges::find(pending_, id, &StoredRequest::id);
  return found == pending_.end() ? nullptr : &*found;
}

Result<Bytes> Inbox::request_of(const ByteArray<32>& id) const {
  QUORATE_TRY(std::optional<Bytes> request, store::pending_request_bytes(store_.database(), id));
  // The row can be missing if a commit that deleted it reported failure but took effect.
  return std::move(request).value_or(Bytes());
}

Result<const StoredRequest*> Inbox::giving_way_to(const std::string& requester,
                                                  std::uint64_t now_s) const {
  std::map<std::string, std::size_t> counts;
  for (const StoredRequest& stored : pending_) ++counts[stored.requester];
  const std::size_t own_count = counts[requester];
  const bool is_at_quota = own_count >= max_per_requester;
  if (!is_at_quota && pending_.size() < wire::max_pending) return nullptr;
  for (const StoredRequest& stored : pending_) {
    const bool is_over = stored.state == wire::PendingState::signed_ || stored.not_after <= now_s;
    if (is_over && (!is_at_quota || stored.requester == requester)) return &stored;
  }
  // `max_element` returns the first of equal maxima, which is that requester's oldest entry.
  const auto rank = [&](const StoredRequest& stored) {
    return std::pair(!is_operator_(stored.requester), counts[stored.requester]);
  };
  const auto victim = std::ranges::max_element(pending_, {}, rank);
  if (!is_at_quota && rank(*victim) > std::pair(!is_operator_(requester), own_count + 1))
    return &*victim;
  return fail(Code::rate_limited,
              "this node can't queue more requests from " + requester +
                  " for approval: " + std::to_string(own_count) +
                  " of theirs are already waiting, and their quota or the whole queue is full");
}

Status Inbox::put(StoredRequest pending, ByteView request, std::uint64_t now_s) {
  const auto before = std::ranges::find(pending_, pending.id, &StoredRequest::id);
  const StoredRequest* dropped = nullptr;
  if (before == pending_.end()) {
    QUORATE_TRY(dropped, giving_way_to(pending.requester, now_s));
  } else if (*before == pending) {
    QUORATE_TRY(const Bytes stored, request_of(pending.id));
    if (std::ranges::equal(stored, request)) return Done{};
  }
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  sql::Database& database = store_.database();
  if (dropped != nullptr) QUORATE_CHECK(store::remove_pending(database, dropped->id));
  QUORATE_CHECK(
      store::put_pending(database, pending.id, pending.not_after, encode_notes(pending), request));
  QUORATE_CHECK(transaction.commit());
  if (before != pending_.end()) {
    *before = std::move(pending);
    return Done{};
  }
  if (dropped != nullptr) pending_.erase(pending_.begin() + (dropped - pending_.data()));
  pending_.push_back(std::move(pending));
  return Done{};
}

Status Inbox::tidy(std::uint64_t now_s) {
  const auto has_expired = [now_s](const StoredRequest& stored) {
    return stored.not_after <= now_s;
  };
  if (std::ranges::none_of(pending_, has_expired)) return Done{};
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(store::remove_expired_pending(store_.database(), now_s));
  QUORATE_CHECK(transaction.commit());
  std::erase_if(pending_, has_expired);
  return Done{};
}

namespace {

constexpr std::uint8_t notes_version = 1;
constexpr std::size_t longest_note = std::size_t{64} * 1024;
constexpr std::size_t max_line_length = 200;

// The fields of `statement::describe()` that best identify a request in a summary.
constexpr std::array<std::string_view, 9> telling_fields = {
    "principals", "claimed name",    "names",      "issues ALONE for", "tag",
    "package",    "trusted comment", "store path", "primary user id"};

Result<std::string> read_note(encoding::Reader& in) {
  QUORATE_TRY(const ByteView text, in.blob(longest_note, "a text"));
  return std::string(text_of(text));
}

Result<StoredApproval> read_stored_approval(encoding::Reader& in) {
  QUORATE_TRY(std::string person, read_note(in));
  QUORATE_TRY(const ByteView blob, in.blob(longest_note, "a key"));
  auto key = ssh::PublicKey::parse(blob);
  if (!key) return fail(Code::malformed, key.error().message);
  QUORATE_TRY(const std::uint64_t expires, in.u64("expires"));
  QUORATE_TRY(const ByteView evidence, in.blob(longest_note, "an approval"));
  return StoredApproval{std::move(person), *std::move(key), expires,
                        Bytes(evidence.begin(), evidence.end())};
}

Status read_lists(encoding::Reader& in, StoredRequest& out) {
  QUORATE_TRY(const std::uint16_t approvals, in.count(wire::max_names, "approvals"));
  for (std::uint16_t i = 0; i < approvals; ++i) {
    QUORATE_TRY(StoredApproval approval, read_stored_approval(in));
    out.approvals.push_back(std::move(approval));
  }
  QUORATE_TRY(const std::uint16_t declines, in.count(wire::max_names, "declines"));
  out.declined.resize(declines);
  for (wire::Declined& decline : out.declined) {
    QUORATE_TRY(decline.person, read_note(in));
    QUORATE_TRY(decline.reason, read_note(in));
  }
  QUORATE_TRY(const std::uint16_t senders, in.count(StoredRequest::max_senders, "senders"));
  out.senders.resize(senders);
  for (ByteArray<32>& sender : out.senders) {
    QUORATE_TRY(sender, in.array<32>("a sender"));
  }
  return Done{};
}

}  // namespace

void StoredRequest::add_sender(const ByteArray<32>& client) {
  if (senders.size() < max_senders && std::ranges::count(senders, client) == 0)
    senders.push_back(client);
}

Bytes encode_notes(const StoredRequest& pending) {
  encoding::Writer out;
  out.u8(notes_version).raw(pending.id).u8(static_cast<std::uint8_t>(pending.state));
  out.blob(bytes_of(pending.requester)).str(pending.profile).str(pending.root);
  out.blob(bytes_of(pending.what)).u64(pending.since).u64(pending.not_after);
  out.count(pending.approvals.size());
  for (const StoredApproval& approval : pending.approvals)
    out.blob(bytes_of(approval.person))
        .blob(approval.key.blob())
        .u64(approval.expires)
        .blob(approval.evidence);
  out.count(pending.declined.size());
  for (const wire::Declined& decline : pending.declined)
    out.blob(bytes_of(decline.person)).blob(bytes_of(decline.reason));
  out.count(pending.senders.size());
  for (const ByteArray<32>& sender : pending.senders) out.raw(sender);
  return std::move(out).bytes();
}

Result<StoredRequest> decode_notes(ByteView notes) {
  encoding::Reader in(notes);
  StoredRequest out;
  QUORATE_TRY(const std::uint8_t version, in.u8("version"));
  QUORATE_TRY(out.id, in.array<32>("id"));
  QUORATE_TRY(const std::uint8_t state, in.u8("state"));
  if (version != notes_version || state > static_cast<std::uint8_t>(wire::PendingState::signed_))
    return fail(
        Code::malformed,
        "the pending request was stored by another release, in a format that this one can't read");
  out.state = static_cast<wire::PendingState>(state);
  QUORATE_TRY(out.requester, read_note(in));
  QUORATE_TRY(out.profile, in.name_or_empty("profile"));
  QUORATE_TRY(out.root, in.name("root"));
  QUORATE_TRY(out.what, read_note(in));
  QUORATE_TRY(out.since, in.u64("since"));
  QUORATE_TRY(out.not_after, in.u64("not_after"));
  QUORATE_CHECK(read_lists(in, out));
  QUORATE_CHECK(in.finish("a letter"));
  return out;
}

std::string in_one_line(const statement::Statement& stmt) {
  std::string line(statement::title(stmt.kind));
  if (const auto* cosign = std::get_if<statement::Cosign>(&stmt.body)) {
    const statement::CosignContents contents = *parse_cosign(*cosign);
    const char* const more = contents.subjects.size() > 1 ? " and others: " : ": ";
    line += " for " + contents.subjects.front().sha256 + more + contents.type;
  }
  for (const auto& [field, value] : statement::describe(stmt)) {
    if (value.empty() || std::ranges::count(telling_fields, field) == 0) continue;
    line += " for " + value;
    break;
  }
  return line.size() <= max_line_length ? line : line.substr(0, max_line_length - 3) + "...";
}

}  // namespace quorate::node
