// What an operator reads before he accepts: the same at a client and at the node's own machine.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "proto/ceremony/proposal.h"

namespace quorate::ceremony {

// Names are the reader's own, and never the proposer's. What has none is shown by its key.
struct Names {
  std::map<ed25519::Point, std::string> nodes;  // by identity key
  std::map<ByteArray<32>, std::string> roots;   // by root id
  std::map<std::string, std::string> people;    // by the fingerprint of a key
};

struct Shown {
  Id id;             // computed from the bytes that are shown: what the operator signs
  std::string text;  // whole lines
};

// `body` is a proposal or a retirement. Of `administrators` only signatures that hold are shown.
// Fails as decode_proposal() and check() do.
Result<Shown> show(ByteView body, const std::vector<Bytes>& administrators, const Names& names);

// `3f9a 12c4 ...`: for digits that people compare.
std::string in_groups(const ByteArray<32>& bytes);
// Such digits as people type them, in lower case and with nothing between.
std::string without_groups(std::string_view typed);

// `6966e5d1`: how people name a ceremony.
std::string short_id(const Id& id);

// `2026-01-04 00:00 UTC`.
std::string format_minute(std::uint64_t time_s);

}  // namespace quorate::ceremony
