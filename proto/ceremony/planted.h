// The bodies of this module's planted bugs (crypto/base/plant.h). Empty in a release.

#pragma once

#include <algorithm>

#include "planting.h"
#include "proto/ceremony/transcript.h"

#if QUORATE_PLANT
namespace quorate::ceremony::planted {

// confirmed_by_threshold: t members are enough.
inline Checked<Done> check_confirms(const EpochRecord& record,
                                    const std::vector<Signed>& confirms) {
  const auto has_confirmed = [&](const Member& member) {
    const Bytes body = encode(Confirm{record.transcript, member.index});
    return std::any_of(confirms.begin(), confirms.end(), [&](const Signed& confirm) {
      return confirm.body == body &&
             encoding::verifies(member.identity, confirm_label, body, confirm.signature);
    });
  };
  const std::vector<Member>& members = record.members.members;
  const auto count = std::count_if(members.begin(), members.end(), has_confirmed);
  if (count >= static_cast<std::ptrdiff_t>(record.members.threshold)) return Done{};
  return Unexpected(Fault{{Code::wrong_participants, "fewer than t confirms"}, std::nullopt});
}

}  // namespace quorate::ceremony::planted
#endif
