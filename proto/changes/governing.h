// A node has one policy, so the root that it follows governs all of its other roots.

#pragma once

#include "proto/ceremony/epoch_record.h"
#include "proto/statement/x509.h"

namespace quorate::changes {

// What belongs to the whole quorum, and is for its operators to decide together.
inline bool is_joint(statement::Kind kind) {
  using statement::Kind;
  return kind == Kind::change || kind == Kind::bundle || kind == Kind::revocation ||
         is_root_certificate(kind);
}

// Fails with `limits` if fewer than a threshold of the members of `root`, together with all members
// of `followed` that are outside of it, could sign a change.
inline Status check_governs(const ceremony::EpochRecord& followed,
                            const ceremony::EpochRecord& root) {
  std::size_t outsiders = 0;
  for (const ceremony::Member& member : followed.members.members) {
    if (root.members.find(member.identity) == nullptr) ++outsiders;
  }
  if (followed.members.threshold >= root.members.threshold + outsiders) return Done{};
  return fail(Code::limits,
              root.root + " needs " + std::to_string(root.members.threshold) +
                  " of its members, but fewer of them could change its policy through " +
                  followed.root);
}

}  // namespace quorate::changes
