#include "proto/wire/pending_request.h"

#include <algorithm>
#include <set>
#include <span>

#include "crypto/base/printable.h"
#include "platform/text/calendar.h"
#include "proto/encoding/layout.h"
#include "proto/wire/decode.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::wire {

std::string_view name(PendingState state) {
  switch (state) {
    case PendingState::waiting: return "waiting";
    case PendingState::ready: return "ready";
    case PendingState::signed_: return "signed";
  }
  return {};
}

Bytes decline_message(const ByteArray<32>& id, std::string_view reason) {
  encoding::Writer out;
  out.raw(id).blob(bytes_of(reason));
  return std::move(out).bytes();
}

namespace {

// With these, all pending requests fit a frame while each list still has a name.
constexpr std::size_t max_person_length = 320;
constexpr std::size_t longest_what = 512;
constexpr std::size_t max_shown_reason_length = 4 * max_reason_length;

Result<std::string> read_short(const std::string& text, std::size_t max_size,
                               std::string_view subject) {
  if (text.size() > max_size)
    return fail(Code::too_large, std::string(subject) + " in the node's response is longer than " +
                                     std::to_string(max_size) + " bytes");
  return read_printable(text, subject);
}

Result<std::vector<std::string>> read_people(
    const google::protobuf::RepeatedPtrField<std::string>& people) {
  QUORATE_CHECK(check_max(people.size(), max_names, "people in a pending request"));
  std::vector<std::string> out;
  for (const std::string& person : people) {
    QUORATE_TRY(out.emplace_back(), read_short(person, max_person_length, "a person's name"));
  }
  return out;
}

Result<PendingState> read_pending_state(const std::string& state_name) {
  for (const auto state : {PendingState::waiting, PendingState::ready, PendingState::signed_}) {
    if (state_name == wire::name(state)) return state;
  }
  return fail(Code::malformed,
              "malformed response from the node: a pending request has an unknown state");
}

Result<PendingRequest> read_pending(const v1::Letter& message) {
  PendingRequest out{};
  QUORATE_TRY(out.id, read_hash(message.id(), "a pending request's id"));
  out.request = copied(message.request());
  QUORATE_TRY(out.state, read_pending_state(message.state()));
  QUORATE_TRY(out.requester, read_short(message.requester(), max_person_length, "a requester"));
  if (!message.profile().empty()) {
    QUORATE_TRY(out.profile, read_name(message.profile(), "a pending request's profile"));
  }
  QUORATE_TRY(out.root, read_name(message.root(), "a pending request's root"));
  QUORATE_TRY(out.what, read_short(message.what(), longest_what, "a pending request's summary"));
  out.since = message.since();
  out.not_after = message.not_after();
  if (std::max(out.since, out.not_after) > text::last_second)
    return fail(
        Code::malformed,
        "malformed response from the node: a pending request has a time after the year 9999");
  QUORATE_TRY(out.approved_by, read_people(message.approved_by()));
  QUORATE_TRY(out.may_approve, read_people(message.may_approve()));
  QUORATE_CHECK(check_max(message.declined_size(), max_names, "declines in a pending request"));
  for (const v1::Declined& decline : message.declined()) {
    Declined& declined = out.declined.emplace_back();
    QUORATE_TRY(declined.person,
                read_short(decline.person(), max_person_length, "a person's name"));
    QUORATE_TRY(declined.reason, read_short(decline.reason(), max_shown_reason_length, "a reason"));
  }
  return out;
}

std::string clipped(std::string_view text, std::size_t max_size) {
  return printable(text).substr(0, max_size);
}

template <typename Item>
std::span<const Item> first_of(const std::vector<Item>& items, std::size_t max_count) {
  return std::span(items).first(std::min(items.size(), max_count));
}

void write_pending(v1::Letter& out, const PendingRequest& pending, std::size_t names) {
  out.set_id(field(pending.id));
  out.set_request(field(pending.request));
  out.set_state(std::string(wire::name(pending.state)));
  out.set_requester(clipped(pending.requester, max_person_length));
  out.set_profile(pending.profile);
  out.set_root(pending.root);
  out.set_what(clipped(pending.what, longest_what));
  out.set_since(std::min(pending.since, text::last_second));
  out.set_not_after(std::min(pending.not_after, text::last_second));
  for (const std::string& person : first_of(pending.approved_by, names))
    out.add_approved_by(clipped(person, max_person_length));
  for (const std::string& person : first_of(pending.may_approve, names))
    out.add_may_approve(clipped(person, max_person_length));
  for (const Declined& decline : first_of(pending.declined, names)) {
    v1::Declined& declined = *out.add_declined();
    declined.set_person(clipped(decline.person, max_person_length));
    declined.set_reason(clipped(decline.reason, max_shown_reason_length));
  }
}

}  // namespace

Result<std::vector<PendingRequest>> decode(const v1::Letters& message) {
  QUORATE_CHECK(check_max(message.letters_size(), max_pending, "pending requests"));
  std::vector<PendingRequest> out;
  std::set<ByteArray<32>> ids;
  for (const v1::Letter& entry : message.letters()) {
    QUORATE_TRY(PendingRequest pending, read_pending(entry));
    if (!ids.insert(pending.id).second)
      return fail(Code::malformed, "the node's response lists a pending request twice");
    out.push_back(std::move(pending));
  }
  return out;
}

v1::Letters message_of(const std::vector<PendingRequest>& pending_requests) {
  for (std::size_t names = max_names;; names /= 2) {
    v1::Letters out;
    for (const PendingRequest& pending : first_of(pending_requests, max_pending))
      write_pending(*out.add_letters(), pending, names);
    // Never none: a client takes an empty `may_approve` to mean that nobody is left.
    if (names == 1 || fits_frame(out)) return out;
  }
}

}  // namespace quorate::wire
