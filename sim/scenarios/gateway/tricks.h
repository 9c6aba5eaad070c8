// How an attestation can be wrong: the attacks that an access gateway must withstand, each a change
// to one that is in order.

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "sim/scenarios/gateway/slow_gateway.h"
#include "sim/world/stream.h"

namespace quorate::sim {

// An attestation before it is signed and written.
struct Draft {
  struct Signature {
    std::string keyid;
    std::string by;  // a root of the gateway, or `stranger`
  };
  nlohmann::json statement;
  std::string type;  // of the payload, in the envelope
  std::vector<Signature> signatures;

  std::optional<nlohmann::json> signed_statement{};  // where another one was signed
  std::optional<std::string> signed_type{};
  bool shows_unknown_key = false;  // in the envelope, as if it were to be used
  bool is_replay = false;          // no new one: the envelope that came last comes again
};

// Who does it, and when.
struct AttackContext {
  const SlowGateway& gateway;
  Stream& stream;
  std::uint64_t now_s;
};

struct Trick {
  std::string_view name;
  std::string_view what;  // in a line
  void (*play)(Draft& draft, const AttackContext& hand);
};

// The first is none: all is in order, and all roots have signed.
std::span<const Trick> tricks();

}  // namespace quorate::sim
