// gateway-policy.toml in the home of a quorum to try: what a gateway in front of something would
// demand of whoever asks: the quorum's word, and that of a second person.

#pragma once

#include "client/operations/dev/place.h"
#include "crypto/base/result.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::dev {

// What the nodes' profile for the root `access` allows, and the examples of `dev up` ask for.
inline constexpr std::string_view gateway_name = "https://gateway.dev";

Path gateway_policy_file(const Place& place);

// `record` is that of the root `access`. A file that is there stays as it is.
[[nodiscard]] Status write_gateway_policy(const Place& place, const ceremony::EpochRecord& record);

}  // namespace quorate::dev
