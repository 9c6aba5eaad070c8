#include "client/acme/problem.h"

#include <algorithm>
#include <array>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"

namespace quorate::front_end {
namespace {

constexpr std::size_t max_detail_length = 2'000;
constexpr std::size_t max_node_reason_length = 500;
constexpr std::uint64_t longest_node_wait_s = std::uint64_t{7} * 86'400;

struct ProblemType {
  std::string_view type;
  unsigned status;
};
// Of two that as many nodes gave, the upper one counts.
constexpr std::array<ProblemType, 10> problem_types = {{{"rejectedIdentifier", 400},
                                                        {"malformed", 400},
                                                        {"badCSR", 400},
                                                        {"caa", 403},
                                                        {"incorrectResponse", 403},
                                                        {"dns", 400},
                                                        {"connection", 400},
                                                        {"rateLimited", 429},
                                                        {"unauthorized", 403},
                                                        {"serverInternal", 503}}};

std::string_view type_for(std::uint32_t response_code, Phase phase) {
  const auto is = [&](auto... codes) { return ((response_code == number(codes)) || ...); };
  if (is(Code::name_not_allowed)) return "rejectedIdentifier";
  if (is(Code::profile_unknown, Code::validity_not_allowed, Code::option_not_allowed)) {
    return "malformed";
  }
  if (phase == Phase::finalize &&
      is(Code::order_invalid, Code::subject_is_ca_key, Code::revoked, Code::key_not_allowed)) {
    return "badCSR";
  }
  if (is(Code::caa_forbids)) return "caa";
  if (is(Code::proof_absent)) return "incorrectResponse";
  if (is(Code::dns_failed)) return "dns";
  if (is(Code::address_not_allowed, Code::connection_failed)) return "connection";
  if (is(Code::rate_limited)) return "rateLimited";
  return is_validation_refusal(response_code) ? "unauthorized" : "serverInternal";
}

std::string failure_message(const NodeFailure& response) {
  if (!response.reason.empty()) return response.reason.substr(0, max_node_reason_length);
  if (response.code == 0) return "no answer";
  const std::optional<Code> code = code_of_number(response.code);
  return code ? std::string(name(*code)) : "refused with code " + std::to_string(response.code);
}

std::vector<std::string> format_groups(const std::vector<NodeFailure>& nodes) {
  std::vector<std::pair<std::string, std::string>> groups;  // what, and who
  for (const NodeFailure& response : nodes) {
    const std::string message = failure_message(response);
    const auto same = std::find_if(groups.begin(), groups.end(),
                                   [&](const auto& group) { return group.first == message; });
    if (same == groups.end()) {
      groups.emplace_back(message, response.node);
    } else {
      same->second += ", " + response.node;
    }
  }
  std::vector<std::string> parts;
  for (const auto& [message, node_names] : groups) parts.push_back(node_names + ": " + message);
  return parts;
}

}  // namespace

Refusal refuse(std::string type, unsigned status, std::string detail) {
  return Refusal(Problem{std::move(type), status, std::move(detail)});
}

Refusal malformed(std::string detail) { return refuse("malformed", 400, std::move(detail)); }

Refusal unauthorized(std::string detail) { return refuse("unauthorized", 403, std::move(detail)); }

Refusal not_found(std::string_view resource) {
  return refuse("malformed", 404, "there is no such " + std::string(resource));
}

Refusal rate_limited(std::string detail, std::uint64_t wait_s) {
  Refusal refusal = refuse("rateLimited", 429, std::move(detail));
  refusal.value().headers = {{"Retry-After", std::to_string(std::max<std::uint64_t>(wait_s, 1))}};
  return refusal;
}

Refusal unavailable(std::string detail) {
  Refusal refusal = refuse("serverInternal", 503, std::move(detail));
  refusal.value().headers = {{"Retry-After", "30"}};
  return refusal;
}

std::string shown_detail(std::string_view detail) {
  std::string text = printable(detail.substr(0, max_detail_length + 1));
  if (text.size() > max_detail_length) text = text.substr(0, max_detail_length) + "...";
  return text;
}

Json document(const Problem& problem) {
  Json out = problem.more;
  out["type"] = "urn:ietf:params:acme:error:" + problem.type;
  out["status"] = problem.status;
  out["detail"] = shown_detail(problem.detail);
  return out;
}

Problem problem_of(const std::vector<NodeFailure>& nodes, Phase phase,
                   const std::vector<std::string>& others, std::string_view others_message) {
  std::vector<std::string> parts = format_groups(nodes);
  if (!others.empty())
    parts.insert(parts.begin(), joined(others) + ": " + std::string(others_message));
  if (nodes.empty()) parts.emplace_back("too few nodes took part");
  // The front end has made the same checks of the form.
  const Code of_form = phase == Phase::finalize ? Code::order_invalid : Code::malformed;
  if (std::ranges::count(nodes, number(of_form), &NodeFailure::code) > 0)
    parts.emplace_back("a node that is older than the front end may have to be upgraded");
  std::string detail = joined(parts, "; ");

  ProblemType chosen = problem_types.back();
  std::ptrdiff_t max_count = 0;
  for (const ProblemType& problem_type : problem_types) {
    const auto count = std::count_if(nodes.begin(), nodes.end(), [&](const NodeFailure& response) {
      return type_for(response.code, phase) == problem_type.type;
    });
    if (count > max_count) chosen = problem_type;
    max_count = std::max(max_count, count);
  }
  if (chosen.status == 503) return unavailable(std::move(detail)).value();
  if (chosen.status != 429) return {std::string(chosen.type), chosen.status, std::move(detail)};
  std::uint64_t wait_s = 0;
  for (const NodeFailure& response : nodes) {
    if (response.code == number(Code::rate_limited))
      wait_s = std::max<std::uint64_t>(wait_s, response.wait_s);
  }
  return rate_limited(std::move(detail), wait_s == 0 ? 60 : std::min(wait_s, longest_node_wait_s))
      .value();
}

}  // namespace quorate::front_end
