// Which replicas may serve, and why the others may not: from the rows alone, so that every replica and
// every command comes to the same answer.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/replication/rows.h"
#include "proto/wire/health.h"

namespace quorate::replicas {

struct Refusal {
  std::string_view fault;  // health.h
  Error error;
};

// The database is another node's, or its move is not finished.
std::optional<Refusal> refusal_of_head(const Head& head, const std::string& origin);
// A replica misses commits (rule 1), or has not proved in this run of the server (rule 2).
std::optional<Refusal> refusal_of_all(const View& view, const Bytes& run);
// The names of those that have yet to note this replica.
std::vector<std::string> unaware_of(const View& view, const Id& replica);
// The way out where these replicas are waited for. There is at least one.
std::string start_or_strike_off(const std::vector<std::string>& names);

// By Replica::silent_ms. A time of 0 stands for never, which is long ago.
bool is_long_ago(std::uint64_t time_ms, std::uint64_t server_ms);
bool is_silent(const Row& row, std::uint64_t server_ms);
bool is_clock_off(std::int64_t offset_ms);

// health::Replica::state has their words.
enum class State { serving, silent, joining, waiting, halted, other_settings, clock_off };
// The first that applies of halted, silent, waiting, joining, clock_off, other_settings, serving.
State state_of(const Row& row, const View& view, const Bytes& run, std::uint64_t server_ms);
std::string word_for(State state);

// By name. Of two rows with one name, that of `self`, or else the one that was heard last.
std::vector<health::Replica> replicas_in(const View& view, const Bytes& run,
                                         std::uint64_t server_ms, const std::optional<Id>& self);
// About another replica. None where it serves, or waits as all do.
std::optional<health::Fault> warning_about(const Row& row, State state);

}  // namespace quorate::replicas
