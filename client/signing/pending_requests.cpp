#include "client/signing/pending_requests.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/statement.h"

namespace quorate::inbox {
namespace {

// The value that most pending requests have, and how many have it. `held` is not empty.
template <typename Read>
auto most_said(std::span<const Held> held, Read read) {
  using Value = decltype(read(held.front().pending));
  std::map<Value, std::size_t> counts;
  for (const Held& one : held) ++counts[read(one.pending)];
  const auto most =
      std::max_element(counts.begin(), counts.end(),
                       [](const auto& a, const auto& b) { return a.second < b.second; });
  return std::pair<Value, std::size_t>(*most);
}

// The values that a threshold of pending requests list, ascending. A pending request counts once
// for each.
template <typename Read>
auto listed_by(std::span<const Held> held, std::size_t threshold, Read read) {
  using Value = typename decltype(read(held.front().pending))::value_type;
  std::map<Value, std::size_t> counts;
  for (const Held& one : held) {
    const auto values = read(one.pending);
    for (const Value& value : std::set<Value>(values.begin(), values.end())) ++counts[value];
  }
  std::vector<Value> agreed;
  for (const auto& [value, count] : counts) {
    if (count >= threshold) agreed.push_back(value);
  }
  return agreed;
}

std::vector<std::string> agreed_names(std::span<const Held> held, std::size_t threshold,
                                      std::vector<std::string> inbox::PendingRequest::* list) {
  std::vector<std::string> names = listed_by(
      held, threshold, [&](const inbox::PendingRequest& pending) { return pending.*list; });
  for (std::string& name : names) name = printable(name);
  return names;
}

std::vector<inbox::Declined> agreed_declines(std::span<const Held> held, std::size_t threshold) {
  const auto people = listed_by(held, threshold, [](const inbox::PendingRequest& pending) {
    std::vector<std::string> all;
    for (const inbox::Declined& one : pending.declined) all.push_back(one.person);
    return all;
  });
  std::vector<inbox::Declined> declines;
  for (const std::string& person : people) {
    const auto reasons = listed_by(held, threshold, [&](const inbox::PendingRequest& pending) {
      std::vector<std::string> all;
      for (const inbox::Declined& one : pending.declined) {
        if (one.person == person) all.push_back(one.reason);
      }
      return all;
    });
    declines.push_back({printable(person), reasons.size() == 1 ? printable(reasons.front()) : ""});
  }
  return declines;
}

bool has_evidence(const request::Request& request, const request::Evidence& evidence) {
  return std::ranges::find(request.evidence, evidence) != request.evidence.end();
}

}  // namespace

std::string short_id(const Id& id) { return to_hex(ByteView(id).first(8)); }

std::optional<std::string> parse_id(std::string_view text) {
  std::string digits = in_lower_case(std::string(text));
  if (digits.size() < 4 || digits.size() > 64 ||
      digits.find_first_not_of("0123456789abcdef") != std::string::npos)
    return std::nullopt;
  return digits;
}

Summary summarize(std::span<const Held> held, std::size_t threshold) {
  using inbox::PendingRequest;
  using inbox::State;
  Summary out;
  if (held.empty()) return out;
  out.id = held.front().pending.id;
  std::vector<std::uint64_t> times;
  for (const Held& one : held) {
    out.nodes.push_back(one.node);
    times.push_back(one.pending.since);
  }
  std::ranges::sort(times);
  out.since = std::min(times[times.size() / 2], statement::last_second);

  const auto [subject, alike] = most_said(held, [](const PendingRequest& one) {
    return std::tuple(one.root, one.what, one.not_after);
  });
  out.root = printable(std::get<0>(subject));
  out.what = printable(std::get<1>(subject));
  out.not_after = std::min(std::get<2>(subject), statement::last_second);
  out.is_confirmed = alike >= threshold;
  out.profile =
      printable(most_said(held, [](const PendingRequest& one) { return one.profile; }).first);

  const auto requesters = listed_by(held, threshold, [](const PendingRequest& one) {
    return std::vector<std::string>{one.requester};
  });
  if (requesters.size() == 1 && !requesters.front().empty())
    out.requester = printable(requesters.front());
  out.approved_by = agreed_names(held, threshold, &PendingRequest::approved_by);
  out.may_approve = agreed_names(held, threshold, &PendingRequest::may_approve);
  out.declined = agreed_declines(held, threshold);

  const auto do_enough_say = [&](auto is_said) {
    const auto count =
        std::ranges::count_if(held, [&](const Held& one) { return is_said(one.pending); });
    return static_cast<std::size_t>(count) >= threshold;
  };
  if (do_enough_say([](const PendingRequest& one) { return one.state != State::waiting; }))
    out.state = State::ready;
  if (do_enough_say([](const PendingRequest& one) { return one.state == State::signed_; }))
    out.state = State::signed_;
  out.is_hopeless = out.state == State::waiting && do_enough_say([](const PendingRequest& one) {
                      return one.state == State::waiting && one.may_approve.empty();
                    });
  return out;
}

std::vector<Summary> summarize_each(std::span<const Held> held, std::size_t threshold) {
  std::map<Id, std::vector<Held>> by_id;
  for (const Held& one : held) {
    std::vector<Held>& alike = by_id[one.pending.id];
    if (std::ranges::count(alike, one.node, &Held::node) == 0) alike.push_back(one);
  }
  std::vector<Summary> all;
  all.reserve(by_id.size());
  for (const auto& [id, alike] : by_id) all.push_back(summarize(alike, threshold));
  return all;
}

request::Request without_approvals(request::Request request) {
  std::erase_if(request.evidence,
                [](const request::Evidence& one) { return one.type == request::approval; });
  return request;
}

std::optional<request::Request> request_in(const inbox::PendingRequest& pending) {
  Result<request::Request> request = request::decode(pending.request);
  if (!request || statement::request_id(request->statement) != pending.id) return std::nullopt;
  return *std::move(request);
}

bool has_sound_requester(const request::Request& request) {
  const auto is_sound = [&](const request::Evidence& evidence) {
    if (evidence.type != request::requester) return evidence.type == request::oidc;
    const Result<ssh::Sshsig> sshsig = ssh::Sshsig::parse_blob(evidence.data);
    return sshsig && ssh::verify(*sshsig, request::requester_namespace, request.statement);
  };
  return !request.evidence.empty() && std::ranges::all_of(request.evidence, is_sound);
}

std::optional<request::Request> request_of(std::span<const Held> held) {
  std::vector<request::Request> all;
  for (const Held& one : held) {
    std::optional<request::Request> request = request_in(one.pending);
    if (request) all.push_back(without_approvals(*std::move(request)));
  }
  if (all.empty()) return std::nullopt;
  return *std::ranges::max_element(all, {}, [&](const request::Request& one) {
    return std::pair(has_sound_requester(one), std::ranges::count(all, one));
  });
}

bool is_sound_approval(const request::Evidence& evidence, const request::Request& request,
                       std::uint64_t now_s) {
  const ByteView data = evidence.data;
  if (evidence.type != request::approval || data.size() < request::approval_size) return false;
  const ByteView body = data.first(request::approval_size);
  const Result<request::Approval> approval = request::decode_approval(body);
  if (!approval || approval->request_id != statement::request_id(request.statement) ||
      !request::check_time(*approval, now_s))
    return false;
  const Result<statement::Statement> asked = statement::parse(request.statement);
  const Result<ssh::Sshsig> sshsig = ssh::Sshsig::parse_blob(data.subspan(request::approval_size));
  return asked && asked->root_id == approval->root_id && sshsig &&
         ssh::verify(*sshsig, request::approval_namespace, body);
}

NewApprovals new_approvals(const request::Request& request, std::span<const Held> held,
                           std::size_t threshold, std::uint64_t now_s) {
  std::map<request::Evidence, std::vector<std::string>> holders;
  for (const Held& one : held) {
    const std::optional<request::Request> theirs = request_in(one.pending);
    if (!theirs) continue;
    for (const request::Evidence& evidence : theirs->evidence) {
      if (!has_evidence(request, evidence)) holders[evidence].push_back(one.node);
    }
  }
  NewApprovals out;
  for (const auto& [evidence, nodes] : holders) {
    if (!is_sound_approval(evidence, request, now_s)) continue;
    if (nodes.size() >= threshold) {
      out.agreed.push_back(evidence);
    } else {
      out.doubtful.push_back({nodes.front(), evidence});
    }
  }
  return out;
}

bool add_approvals(request::Request& request, std::span<const request::Evidence> evidence,
                   std::uint64_t now_s) {
  if (evidence.empty()) return false;
  request::Request more = request;
  std::erase_if(more.evidence, [&](const request::Evidence& one) {
    return one.type == request::approval && !is_sound_approval(one, request, now_s);
  });
  bool has_added = false;
  for (const request::Evidence& one : evidence) {
    if (!has_evidence(more, one) && is_sound_approval(one, more, now_s) && request::add(more, one))
      has_added = true;
  }
  if (has_added) request = std::move(more);
  return has_added;
}

}  // namespace quorate::inbox
