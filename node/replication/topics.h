// What a commit means to the other replicas, by the tables that it changed.

#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "node/replication/replica.h"

namespace quorate::replicas {

// The bits of the column `topics`. Replicas of two releases read each other's, so none is ever given
// another meaning.
using Topics = std::uint64_t;
inline constexpr Topics topic_roots = 1;
inline constexpr Topics topic_trust = 2;
inline constexpr Topics topic_inbox = 4;
inline constexpr Topics topic_cards = 8;
// Also those that a later release may know.
inline constexpr Topics all_topics = ~Topics{0};

// None: the commit is routine, and needs no row in `change`. A table that is not known here has all
// topics.
std::optional<Topics> topics_of(const std::set<std::string>& tables);

// A topic that is not known here makes everything stale.
Stale stale_after(Topics topics);

}  // namespace quorate::replicas
