#include "proto/wire/pending_request.h"

#include <algorithm>
#include <set>
#include <span>

#include "crypto/base/printable.h"
#include "platform/text/calendar.h"
#include "proto/encoding/layout.h"
#include "proto/wire/decode.h"
#include "proto/wire/fitting.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::inbox {

std::string_view name(State state) {
  switch (state) {
    case State::waiting: return "waiting";
    case State::ready: return "ready";
    case State::signed_: return "signed";
  }
  return {};
}

Bytes decline_message(const ByteArray<32>& id, std::string_view reason) {
  layout::Writer out;
  out.raw(id).blob(bytes_of(reason));
  return std::move(out).bytes();
}

}  // namespace quorate::inbox

namespace quorate::wire {
namespace {

// With these, all letters fit a frame while each list still has a name.
constexpr std::size_t longest_person = 320;
constexpr std::size_t longest_what = 512;
constexpr std::size_t longest_shown_reason = 4 * inbox::longest_reason;

Result<std::string> read_short(const std::string& text, std::size_t most, std::string_view what) {
  if (text.size() > most) return fail(Code::too_large, std::string(what) + " is too long");
  return read_printable(text, what);
}

Result<std::vector<std::string>> read_people(
    const google::protobuf::RepeatedPtrField<std::string>& people) {
  QUORATE_CHECK(check_most(people.size(), inbox::most_names, "people in a letter"));
  std::vector<std::string> out;
  for (const std::string& person : people) {
    QUORATE_TRY(out.emplace_back(), read_short(person, longest_person, "a person's name"));
  }
  return out;
}

Result<inbox::State> read_letter_state(const std::string& word) {
  for (const auto state : {inbox::State::waiting, inbox::State::ready, inbox::State::signed_}) {
    if (word == inbox::name(state)) return state;
  }
  return fail(Code::malformed, "a letter has an unknown state");
}

Result<inbox::Letter> read_letter(const v1::Letter& message) {
  inbox::Letter out{};
  QUORATE_TRY(out.id, read_hash(message.id(), "a letter's id"));
  out.request = copied(message.request());
  QUORATE_TRY(out.state, read_letter_state(message.state()));
  QUORATE_TRY(out.requester, read_short(message.requester(), longest_person, "a requester"));
  if (!message.profile().empty()) {
    QUORATE_TRY(out.profile, read_name(message.profile(), "a letter's profile"));
  }
  QUORATE_TRY(out.root, read_name(message.root(), "a letter's root"));
  QUORATE_TRY(out.what, read_short(message.what(), longest_what, "a letter's subject"));
  out.since = message.since();
  out.not_after = message.not_after();
  if (std::max(out.since, out.not_after) > calendar::last_second)
    return fail(Code::malformed, "a letter has a time after the year 9999");
  QUORATE_TRY(out.approved_by, read_people(message.approved_by()));
  QUORATE_TRY(out.may_approve, read_people(message.may_approve()));
  QUORATE_CHECK(check_most(message.declined_size(), inbox::most_names, "declines in a letter"));
  for (const v1::Declined& one : message.declined()) {
    inbox::Declined& declined = out.declined.emplace_back();
    QUORATE_TRY(declined.person, read_short(one.person(), longest_person, "a person's name"));
    QUORATE_TRY(declined.reason, read_short(one.reason(), longest_shown_reason, "a reason"));
  }
  return out;
}

std::string clipped(std::string_view text, std::size_t most) {
  return printable(text).substr(0, most);
}

template <typename Item>
std::span<const Item> first_of(const std::vector<Item>& items, std::size_t most) {
  return std::span(items).first(std::min(items.size(), most));
}

void write_letter(v1::Letter& out, const inbox::Letter& letter, std::size_t names) {
  out.set_id(field(letter.id));
  out.set_request(field(letter.request));
  out.set_state(std::string(inbox::name(letter.state)));
  out.set_requester(clipped(letter.requester, longest_person));
  out.set_profile(letter.profile);
  out.set_root(letter.root);
  out.set_what(clipped(letter.what, longest_what));
  out.set_since(std::min(letter.since, calendar::last_second));
  out.set_not_after(std::min(letter.not_after, calendar::last_second));
  for (const std::string& person : first_of(letter.approved_by, names))
    out.add_approved_by(clipped(person, longest_person));
  for (const std::string& person : first_of(letter.may_approve, names))
    out.add_may_approve(clipped(person, longest_person));
  for (const inbox::Declined& one : first_of(letter.declined, names)) {
    v1::Declined& declined = *out.add_declined();
    declined.set_person(clipped(one.person, longest_person));
    declined.set_reason(clipped(one.reason, longest_shown_reason));
  }
}

}  // namespace

Result<std::vector<inbox::Letter>> decode(const v1::Letters& message) {
  QUORATE_CHECK(check_most(message.letters_size(), inbox::most_letters, "letters"));
  std::vector<inbox::Letter> out;
  std::set<ByteArray<32>> ids;
  for (const v1::Letter& one : message.letters()) {
    QUORATE_TRY(inbox::Letter letter, read_letter(one));
    if (!ids.insert(letter.id).second) return fail(Code::malformed, "it lists a letter twice");
    out.push_back(std::move(letter));
  }
  return out;
}

v1::Letters message_of(const std::vector<inbox::Letter>& letters) {
  for (std::size_t names = inbox::most_names;; names /= 2) {
    v1::Letters out;
    for (const inbox::Letter& letter : first_of(letters, inbox::most_letters))
      write_letter(*out.add_letters(), letter, names);
    // Never none: a client takes an empty `may_approve` to mean that nobody is left.
    if (names == 1 || fits_frame(out)) return out;
  }
}

}  // namespace quorate::wire
