#include "client/operations/signing/request_life.h"

#include <algorithm>
#include <sstream>

#include "client/home/file.h"
#include "client/operations/signing/pending.h"
#include "proto/encoding/reasons.h"

namespace quorate::operations {
namespace {

constexpr std::uint64_t life_remembered_s = 7 * saved_life_s;

// Of "... allows requests that live at most 90 min; ...". 0 where the words are other ones.
std::uint64_t life_allowed_by(const std::string& reason) {
  constexpr std::string_view words = reasons::longest_life;
  const std::size_t place = reason.find(words);
  if (place == std::string::npos) return 0;
  std::istringstream rest(reason.substr(place + words.size()));
  std::uint32_t count = 0;
  std::string unit;
  rest >> count >> unit;
  return std::uint64_t{count} * (unit == "h;"     ? 3600U
                                 : unit == "min;" ? 60U
                                 : unit == "s;"   ? 1U
                                                  : 0U);
}

Path life_file(const home::Home& home, const statement::Statement& statement) {
  return home.requests() / (statement.root + "." + statement.profile + ".life");
}

}  // namespace

std::uint64_t life_for_approvals(const statement::Statement& statement, std::uint64_t allowed_s) {
  const std::uint64_t end_s = certificate_end(statement).value_or(UINT64_MAX);
  const std::uint64_t useful_s = end_s - std::min(end_s, statement.not_before);
  return std::clamp(std::min(useful_s, allowed_s), usual_life_s, saved_life_s);
}

std::optional<std::uint64_t> shorter_life(const CommandError& refusal, std::uint64_t life_s) {
  if (refusal.code == "pending" || life_s <= usual_life_s) return std::nullopt;
  std::optional<std::uint64_t> least_s;
  for (const NodeOutcome& node : refusal.nodes) {
    if (node.code == name(Code::life))
      least_s = std::min(least_s.value_or(UINT64_MAX), life_allowed_by(node.reason));
  }
  if (!least_s) return std::nullopt;
  return *least_s < life_s ? std::max(*least_s, usual_life_s) : usual_life_s;
}

std::uint64_t remembered_life(const home::Home& home, const statement::Statement& statement) {
  std::istringstream text(home::read_file(life_file(home, statement), 64).value_or(""));
  std::uint64_t life_s = 0;
  std::uint64_t until_s = 0;
  text >> life_s >> until_s;
  return now_s() < until_s ? life_s : saved_life_s;
}

void remember_life(const home::Home& home, const statement::Statement& statement,
                   std::uint64_t life_s) {
  const std::string text =
      std::to_string(life_s) + " " + std::to_string(now_s() + life_remembered_s) + "\n";
  static_cast<void>(
      home::write_file(life_file(home, statement), text, 0644, home::Existing::replace));
}

}  // namespace quorate::operations
