#include "node/replication/states.h"

#include <algorithm>

#include "crypto/base/plant.h"
#include "platform/text/strings.h"

namespace quorate::replicas {
namespace {

// `replica a`, `replicas a and b`. A message has no room for dozens.
std::string replicas_named(std::vector<std::string> names) {
  constexpr std::size_t most_named = 4;
  if (names.size() > most_named + 1) {
    const std::size_t more = names.size() - most_named;
    names.resize(most_named);
    names.push_back(std::to_string(more) + " more");
  }
  return (names.size() == 1 ? "replica " : "replicas ") + enumerated(names, " and ");
}

}  // namespace

std::optional<Refusal> refusal_of_head(const Head& head, const std::string& origin) {
  if (head.origin != origin) {
    return Refusal{
        health::database_unavailable,
        {Code::ledger_unavailable, "the database belongs to another node, " + head.origin +
                                       ": let `database` in node.toml lead to this node's own"}};
  }
  if (!head.is_enabled) {
    return Refusal{health::database_unavailable,
                   {Code::ledger_unavailable,
                    "the move to this database is not finished: run `quorate-node database move` "
                    "again, or bring back the database that the node has used since"}};
  }
  return std::nullopt;
}

std::optional<Refusal> refusal_of_all(const View& view, const Bytes& run) {
  const bool is_round_begun = view.head.round.number > 0 && view.head.run == run;
  std::vector<std::string> unproved;
  for (const Row& row : view.rows) {
    if (!row.missing.empty()) {
      return Refusal{
          health::database_rolled_back,
          {Code::rolled_back,
           "the database lacks commits that replica " + row.name + " has seen: " + row.missing +
               ". The node signs nothing until the database that has them is back: "
               "return to the former primary, or restore a newer copy"}};
    }
    if (!is_round_begun || row.proved != view.head.round.id) unproved.push_back(row.name);
  }
  if (unproved.empty() || QUORATE_PLANTED(serves_before_proofs)) return std::nullopt;
  return Refusal{health::proofs_missing,
                 {Code::ledger_unavailable,
                  "the database's server has been started or replaced, and the node waits for the "
                  "proof of " +
                      replicas_named(unproved) + " that no commit was lost. " +
                      start_or_strike_off(unproved)}};
}

std::vector<std::string> unaware_of(const View& view, const Id& replica) {
  std::vector<std::string> names;
  if (QUORATE_PLANTED(serves_before_proofs)) return names;
  for (const Row& row : view.rows) {
    if (row.id != replica && !row.noted.contains(replica)) names.push_back(row.name);
  }
  return names;
}

std::string start_or_strike_off(const std::vector<std::string>& names) {
  return "See that " + replicas_named(names) +
         " can reach the database; if a replica is gone for good, run `quorate-node database "
         "accept DIR " +
         (names.size() == 1 ? names.front() : "NAME") + "`";
}

// After a failover the server's clock may be behind the times in the rows.
bool is_long_ago(std::uint64_t time_ms, std::uint64_t server_ms) {
  const auto [earlier, later] = std::minmax(time_ms, server_ms);
  return time_ms == 0 || later - earlier >= Replica::silent_ms;
}

bool is_silent(const Row& row, std::uint64_t server_ms) {
  return is_long_ago(row.heard_ms, server_ms);
}

bool is_clock_off(std::int64_t offset_ms) {
  constexpr auto largest = static_cast<std::int64_t>(Replica::largest_clock_difference_ms);
  return offset_ms > largest || offset_ms < -largest;
}

State state_of(const Row& row, const View& view, const Bytes& run, std::uint64_t server_ms) {
  if (!row.missing.empty()) return State::halted;
  if (is_silent(row, server_ms)) return State::silent;
  if (refusal_of_all(view, run)) return State::waiting;
  if (!unaware_of(view, row.id).empty()) return State::joining;
  if (is_clock_off(row.clock_offset_ms)) return State::clock_off;
  return row.settings == view.head.settings ? State::serving : State::other_settings;
}

std::string word_for(State state) {
  switch (state) {
    case State::serving: return "serving";
    case State::silent: return "silent";
    case State::joining: return "joining";
    case State::waiting: return "waiting";
    case State::halted: return "halted";
    case State::other_settings: return "other_settings";
    case State::clock_off: return "clock_off";
  }
  return "unknown";
}

std::vector<health::Replica> replicas_in(const View& view, const Bytes& run,
                                         std::uint64_t server_ms, const std::optional<Id>& self) {
  std::vector<health::Replica> all;
  for (const Row& row : view.rows) {
    health::Replica one{row.name, word_for(state_of(row, view, run, server_ms)), row.release,
                        row.heard_ms / 1000, row.id == self};
    if (all.empty() || all.back().name != one.name) {
      all.push_back(std::move(one));
    } else if (one.is_self || (!all.back().is_self && one.heard_s > all.back().heard_s)) {
      all.back() = std::move(one);
    }
  }
  return all;
}

std::optional<health::Fault> warning_about(const Row& row, State state) {
  const auto warning = [&](const std::string& words) {
    return health::Fault{std::string(health::replica_down), "", "replica " + row.name + words,
                         false};
  };
  switch (state) {
    case State::serving:
    case State::waiting:
    case State::halted: break;
    case State::silent:
      return warning(
          " is silent, and after the next start of the database's server the node would wait for "
          "it. Start it; if it is gone for good, run `quorate-node database accept DIR " +
          row.name + "`");
    case State::joining:
      return warning(" is new, and serves once all other replicas have run and noted it");
    case State::other_settings:
      return warning(
          " does not serve, since its policy, clients or `address` are not those in force: give "
          "all replicas "
          "the same files, and reload each");
    case State::clock_off:
      return warning(
          " does not serve, since its clock is not that of the database's server: set the one "
          "that is wrong");
  }
  return std::nullopt;
}

}  // namespace quorate::replicas
