#include "proto/ledger/salted_hash.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "proto/encoding/layout.h"
#include "proto/encoding/sha256.h"

namespace quorate::ledger {

Hash salted_hash(const Salt& salt, ByteView text) { return encoding::hash("veil", {salt, text}); }

Hash profile_hash(ByteView canonical_json) { return encoding::sha256({canonical_json}); }

Hash policies_hash(std::vector<std::pair<std::string, Hash>> profiles) {
  std::sort(profiles.begin(), profiles.end());
  encoding::Writer list;
  list.count(profiles.size());
  std::string_view before;
  for (const auto& [profile, hash] : profiles) {
    QUORATE_INVARIANT(encoding::is_name(profile) && profile != before);
    list.str(profile).raw(hash);
    before = profile;
  }
  return encoding::hash("policies", list.bytes());
}

}  // namespace quorate::ledger
