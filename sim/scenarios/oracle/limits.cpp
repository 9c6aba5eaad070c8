#include "sim/scenarios/oracle/limits.h"

#include <algorithm>

#include "proto/statement/request.h"
#include "proto/statement/statement.h"
#include "proto/wire/frame.h"

namespace quorate::sim {
namespace {

constexpr std::size_t max_batch_size = 256;  // as node/server has it
constexpr std::size_t max_pairs = 64;
constexpr std::size_t max_reason_length = 1024;  // far above what people are told

std::optional<std::string> check(const std::optional<node::Commitments>& fresh) {
  if (fresh && fresh->pairs.size() > max_pairs) return "an answer holds too many commitments";
  return std::nullopt;
}

std::optional<std::string> check(const node::Refused& refused) {
  const Error& error = refused.refusal.error;
  if (!code_of_number(number(error.code))) {
    return "a refusal has a code that does not travel: " + std::string(name(error.code));
  }
  if (error.message.empty()) return "a refusal has no reason";
  if (error.message.size() > max_reason_length) return "a refusal's reason is endless";
  const bool asks_to_wait = error.code == Code::busy;
  if (asks_to_wait && refused.refusal.wait_s > 3600) return "a node is busy for over an hour";
  return check(refused.fresh);
}

std::optional<std::string> check(const node::HistoryAnswer& history) {
  std::size_t size = 0;
  for (const ByteView leaf : history.leaves) size += leaf.size();
  if (history.leaves.size() > 1000 || size > wire::max_message_length) {
    return "an answer holds more of the ledger than a frame";
  }
  return std::nullopt;
}

constexpr std::size_t may_publish = 30;  // a minute and client, as node/core has it
constexpr std::int64_t window_ms = 60'000;

bool is_busy(const std::optional<node::Answer>& answer) {
  const auto* refused = answer ? std::get_if<node::Refused>(&*answer) : nullptr;
  return refused != nullptr && refused->refusal.error.code == Code::busy;
}

}  // namespace

std::optional<std::string> find_unbounded(std::span<const node::ClientCall> calls,
                                          std::span<const std::optional<node::Answer>> answers) {
  if (calls.size() > max_batch_size) return "a batch is too large";
  if (answers.size() != calls.size()) return "a core gave another number of answers than of asks";
  for (const std::optional<node::Answer>& answer : answers) {
    if (!answer) continue;
    std::optional<std::string> found;
    if (const auto* refused = std::get_if<node::Refused>(&*answer)) found = check(*refused);
    if (const auto* partial = std::get_if<node::PartialAnswer>(&*answer)) {
      found = check(partial->fresh);
    }
    if (const auto* pairs = std::get_if<node::Commitments>(&*answer)) found = check(*pairs);
    if (const auto* history = std::get_if<node::HistoryAnswer>(&*answer)) found = check(*history);
    if (found) return found;
  }
  return std::nullopt;
}

std::optional<std::string> find_unbounded(NodeHost& node) {
  if (!node.is_up()) return std::nullopt;
  const auto open = node.store().ceremonies().count_open("");
  if (open && open->in_all > node::Ceremonies::max_open) return "too many ceremonies are open";
  return std::nullopt;
}

std::optional<std::string> find_expired(ByteView request, std::uint64_t recorded_ms) {
  const std::uint64_t recorded_s = recorded_ms / 1000;
  const auto decoded = statement::decode_request(request);
  if (!decoded) return std::nullopt;
  const auto statement = statement::parse(decoded->statement);
  if (!statement) return std::nullopt;
  const auto since = [recorded_s](std::uint64_t end) {
    return " ended " + std::to_string(recorded_s - end) + " s before what it had recorded";
  };
  if (statement->not_after <= recorded_s) return "a statement that" + since(statement->not_after);
  for (const statement::Evidence& evidence : decoded->evidence) {
    if (evidence.type != statement::approval_evidence) continue;
    const ByteView data = evidence.data;
    const auto approval =
        statement::decode_approval(data.first(std::min(data.size(), statement::approval_size)));
    if (approval && approval->expires <= recorded_s) {
      return "with an approval that" + since(approval->expires);
    }
  }
  return std::nullopt;
}

std::optional<std::string> FairLimits::judged(
    const node::Now& now, std::span<const node::ClientCall> calls,
    std::span<const std::optional<node::Answer>> answers) {
  std::optional<std::string> found;
  for (std::size_t i = 0; i < calls.size() && i < answers.size(); ++i) {
    if (!std::holds_alternative<node::Publish>(calls[i].call)) continue;
    std::deque<std::int64_t>& times = published_[calls[i].client];
    while (!times.empty() && times.front() + window_ms <= now.clocks.monotonic_ms) {
      times.pop_front();
    }
    if (is_busy(answers[i]) && times.size() < may_publish) {
      found = "too busy for a client that published " + std::to_string(times.size()) +
              " times within a minute";
    }
    times.push_back(now.clocks.monotonic_ms);
  }
  return found;
}

}  // namespace quorate::sim
