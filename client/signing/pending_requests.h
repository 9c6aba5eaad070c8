// Merges what the nodes list of a request that waits for approvals.
//
// A request's statement proves itself by its id. Everything else in a PendingRequest is one node's
// word, and counts only when a threshold of the root's members say the same. That holds for approvals
// too: one with a valid signature by a stranger's key would make every honest node refuse the request.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "proto/statement/request.h"
#include "proto/wire/pending_request.h"

namespace quorate::inbox {

using Id = ByteArray<32>;

// The beginning that messages show, and that names the request's file in the home.
std::string short_id(const Id& id);
// The 4 to 64 hex digits that a person typed, in lower case. None: it is no beginning of an id.
std::optional<std::string> parse_id(std::string_view text);

// The functions below take one entry from each member of the request's root, all with the same id.
struct Held {
  std::string node;
  inbox::PendingRequest pending;
};

// All texts are printable ASCII.
struct Summary {
  Id id{};
  std::vector<std::string> nodes{};  // that list it

  // What most of them say. `is_confirmed`: a threshold say all of it alike.
  std::string root{};
  std::string what{};
  std::uint64_t not_after = 0;
  bool is_confirmed = false;
  std::string profile{};
  std::uint64_t since = 0;  // the median

  // What a threshold say.
  inbox::State state = inbox::State::waiting;
  std::optional<std::string> requester{};
  std::vector<std::string> approved_by{};
  std::vector<std::string> may_approve{};
  std::vector<inbox::Declined> declined{};  // without the reason where they differ on it
  bool is_hopeless = false;                 // it still waits, and nobody is left who could approve
};
Summary summarize(std::span<const Held> entries, std::size_t threshold);
// The same for any ids, in the order of those. Of a node's entries with one id, the first counts.
std::vector<Summary> summarize_each(std::span<const Held> entries, std::size_t threshold);

request::Request without_approvals(request::Request request);

// None unless `pending` has the request's bytes, and those have its id.
std::optional<request::Request> request_in(const inbox::PendingRequest& pending);

// Whether a request without approvals has evidence, and every signature in it verifies.
bool has_sound_requester(const request::Request& request);

// The request without approvals, with the requester's evidence that most nodes have. Evidence with a
// wrong signature, or none, comes last. None: no node has sent the request.
std::optional<request::Request> request_of(std::span<const Held> entries);

// Whether it is an approval of this request, is validly signed, and has not expired.
bool is_sound_approval(const request::Evidence& evidence, const request::Request& request,
                       std::uint64_t now_s);

// The sound approvals that nodes have and `request` lacks.
struct NewApprovals {
  struct Doubtful {
    std::string node;  // the first that has it
    request::Evidence approval;
  };
  std::vector<request::Evidence> agreed{};  // a threshold have them
  std::vector<Doubtful> doubtful{};  // fewer have them: let the other nodes judge these first
};
NewApprovals new_approvals(const request::Request& request, std::span<const Held> entries,
                           std::size_t threshold, std::uint64_t now_s);

// Adds the sound ones among `evidence` as far as there is room, in the place of approvals that have
// expired. Returns whether it added any; if not, the request is unchanged.
bool add_approvals(request::Request& request, std::span<const request::Evidence> evidence,
                   std::uint64_t now_s);

}  // namespace quorate::inbox
