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

namespace quorate::signing {
namespace {

// Returns the most common result of `read` and its count. `entries` must not be empty.
template <typename Read>
auto most_reported(std::span<const PendingEntry> entries, Read read) {
  using Value = decltype(read(entries.front().pending));
  std::map<Value, std::size_t> counts;
  for (const PendingEntry& entry : entries) ++counts[read(entry.pending)];
  const auto most_common =
      std::max_element(counts.begin(), counts.end(),
                       [](const auto& a, const auto& b) { return a.second < b.second; });
  return std::pair<Value, std::size_t>(*most_common);
}

// Returns, in ascending order, the values that `read` lists for at least `threshold` entries. Each
// entry counts once per value, so a node gains no votes by repeating one.
template <typename Read>
auto listed_by(std::span<const PendingEntry> entries, std::size_t threshold, Read read) {
  using Value = typename decltype(read(entries.front().pending))::value_type;
  std::map<Value, std::size_t> counts;
  for (const PendingEntry& entry : entries) {
    const auto values = read(entry.pending);
    for (const Value& value : std::set<Value>(values.begin(), values.end())) ++counts[value];
  }
  std::vector<Value> agreed;
  for (const auto& [value, count] : counts) {
    if (count >= threshold) agreed.push_back(value);
  }
  return agreed;
}

std::vector<std::string> agreed_names(std::span<const PendingEntry> entries, std::size_t threshold,
                                      std::vector<std::string> wire::PendingRequest::* list) {
  std::vector<std::string> names = listed_by(
      entries, threshold, [&](const wire::PendingRequest& pending) { return pending.*list; });
  for (std::string& name : names) name = printable(name);
  return names;
}

std::vector<wire::Declined> agreed_declines(std::span<const PendingEntry> entries,
                                            std::size_t threshold) {
  const auto people = listed_by(entries, threshold, [](const wire::PendingRequest& pending) {
    std::vector<std::string> names;
    for (const wire::Declined& decline : pending.declined) names.push_back(decline.person);
    return names;
  });
  std::vector<wire::Declined> declines;
  for (const std::string& person : people) {
    const auto reasons = listed_by(entries, threshold, [&](const wire::PendingRequest& pending) {
      std::vector<std::string> texts;
      for (const wire::Declined& decline : pending.declined) {
        if (decline.person == person) texts.push_back(decline.reason);
      }
      return texts;
    });
    declines.push_back({printable(person), reasons.size() == 1 ? printable(reasons.front()) : ""});
  }
  return declines;
}

bool has_evidence(const statement::Request& request, const statement::Evidence& evidence) {
  return std::ranges::find(request.evidence, evidence) != request.evidence.end();
}

}  // namespace

std::string short_id(const PendingId& id) { return to_hex(ByteView(id).first(8)); }

std::optional<std::string> parse_pending_id(std::string_view text) {
  std::string digits = in_lower_case(std::string(text));
  if (digits.size() < 4 || digits.size() > 64 ||
      digits.find_first_not_of("0123456789abcdef") != std::string::npos)
    return std::nullopt;
  return digits;
}

PendingSummary summarize(std::span<const PendingEntry> entries, std::size_t threshold) {
  using wire::PendingRequest;
  using wire::PendingState;
  PendingSummary out;
  if (entries.empty()) return out;
  out.id = entries.front().pending.id;
  std::vector<std::uint64_t> times;
  for (const PendingEntry& entry : entries) {
    out.nodes.push_back(entry.node);
    times.push_back(entry.pending.since);
  }
  std::ranges::sort(times);
  out.since = std::min(times[times.size() / 2], statement::last_second);

  const auto [subject, votes] = most_reported(entries, [](const wire::PendingRequest& pending) {
    return std::tuple(pending.root, pending.what, pending.not_after);
  });
  out.root = printable(std::get<0>(subject));
  out.what = printable(std::get<1>(subject));
  out.not_after = std::min(std::get<2>(subject), statement::last_second);
  out.is_confirmed = votes >= threshold;
  out.profile = printable(most_reported(entries, [](const wire::PendingRequest& pending) {
                            return pending.profile;
                          }).first);

  const auto requesters = listed_by(entries, threshold, [](const wire::PendingRequest& pending) {
    return std::vector<std::string>{pending.requester};
  });
  if (requesters.size() == 1 && !requesters.front().empty())
    out.requester = printable(requesters.front());
  out.approved_by = agreed_names(entries, threshold, &wire::PendingRequest::approved_by);
  out.may_approve = agreed_names(entries, threshold, &wire::PendingRequest::may_approve);
  out.declined = agreed_declines(entries, threshold);

  const auto threshold_agrees = [&](auto predicate) {
    const auto count = std::ranges::count_if(
        entries, [&](const PendingEntry& entry) { return predicate(entry.pending); });
    return static_cast<std::size_t>(count) >= threshold;
  };
  if (threshold_agrees([](const wire::PendingRequest& pending) {
        return pending.state != PendingState::waiting;
      }))
    out.state = PendingState::ready;
  if (threshold_agrees([](const wire::PendingRequest& pending) {
        return pending.state == PendingState::signed_;
      }))
    out.state = PendingState::signed_;
  out.is_hopeless = out.state == PendingState::waiting &&
                    threshold_agrees([](const wire::PendingRequest& pending) {
                      return pending.state == PendingState::waiting && pending.may_approve.empty();
                    });
  return out;
}

std::vector<PendingSummary> summarize_each(std::span<const PendingEntry> entries,
                                           std::size_t threshold) {
  std::map<PendingId, std::vector<PendingEntry>> by_id;
  for (const PendingEntry& entry : entries) {
    std::vector<PendingEntry>& group = by_id[entry.pending.id];
    if (std::ranges::count(group, entry.node, &PendingEntry::node) == 0) group.push_back(entry);
  }
  std::vector<PendingSummary> summaries;
  summaries.reserve(by_id.size());
  for (const auto& [id, group] : by_id) summaries.push_back(summarize(group, threshold));
  return summaries;
}

statement::Request without_approvals(statement::Request request) {
  std::erase_if(request.evidence, [](const statement::Evidence& evidence) {
    return evidence.type == statement::approval_evidence;
  });
  return request;
}

std::optional<statement::Request> request_in(const wire::PendingRequest& pending) {
  Result<statement::Request> request = statement::decode_request(pending.request);
  if (!request || statement::request_id(request->statement) != pending.id) return std::nullopt;
  return *std::move(request);
}

bool has_sound_requester(const statement::Request& request) {
  const auto is_valid = [&](const statement::Evidence& evidence) {
    if (evidence.type != statement::requester_evidence)
      return evidence.type == statement::oidc_evidence;
    const Result<ssh::Sshsig> sshsig = ssh::Sshsig::parse_blob(evidence.data);
    return sshsig && ssh::verify(*sshsig, statement::requester_namespace, request.statement);
  };
  return !request.evidence.empty() && std::ranges::all_of(request.evidence, is_valid);
}

std::optional<statement::Request> request_of(std::span<const PendingEntry> entries) {
  std::vector<statement::Request> requests;
  for (const PendingEntry& entry : entries) {
    std::optional<statement::Request> request = request_in(entry.pending);
    if (request) requests.push_back(without_approvals(*std::move(request)));
  }
  if (requests.empty()) return std::nullopt;
  return *std::ranges::max_element(requests, {}, [&](const statement::Request& candidate) {
    return std::pair(has_sound_requester(candidate), std::ranges::count(requests, candidate));
  });
}

bool is_sound_approval(const statement::Evidence& evidence, const statement::Request& request,
                       std::uint64_t now_s) {
  const ByteView data = evidence.data;
  if (evidence.type != statement::approval_evidence || data.size() < statement::approval_size)
    return false;
  const ByteView body = data.first(statement::approval_size);
  const Result<statement::Approval> approval = statement::decode_approval(body);
  if (!approval || approval->request_id != statement::request_id(request.statement) ||
      !statement::check_approval_time(*approval, now_s))
    return false;
  const Result<statement::Statement> parsed = statement::parse(request.statement);
  const Result<ssh::Sshsig> sshsig =
      ssh::Sshsig::parse_blob(data.subspan(statement::approval_size));
  return parsed && parsed->root_id == approval->root_id && sshsig &&
         ssh::verify(*sshsig, statement::approval_namespace, body);
}

NewApprovals new_approvals(const statement::Request& request, std::span<const PendingEntry> entries,
                           std::size_t threshold, std::uint64_t now_s) {
  std::map<statement::Evidence, std::vector<std::string>> holders;
  for (const PendingEntry& entry : entries) {
    const std::optional<statement::Request> node_request = request_in(entry.pending);
    if (!node_request) continue;
    // `statement::decode_request()` rejects duplicate evidence, so a node counts once for each
    // approval.
    for (const statement::Evidence& evidence : node_request->evidence) {
      if (!has_evidence(request, evidence)) holders[evidence].push_back(entry.node);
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

bool add_approvals(statement::Request& request, std::span<const statement::Evidence> evidence,
                   std::uint64_t now_s) {
  if (evidence.empty()) return false;
  statement::Request updated = request;
  std::erase_if(updated.evidence, [&](const statement::Evidence& existing) {
    return existing.type == statement::approval_evidence &&
           !is_sound_approval(existing, request, now_s);
  });
  bool has_added = false;
  for (const statement::Evidence& approval : evidence) {
    if (!has_evidence(updated, approval) && is_sound_approval(approval, updated, now_s) &&
        statement::add_evidence(updated, approval))
      has_added = true;
  }
  if (has_added) request = std::move(updated);
  return has_added;
}

}  // namespace quorate::signing
