#include "proto/ledger/salted_hash.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "proto/encoding/layout.h"
#include "proto/encoding/sha256.h"

namespace quorate::record {

Hash salted_hash(const Salt& salt, ByteView text) { return layout::hash("veil", {salt, text}); }

Hash profile_hash(ByteView canonical_json) { return layout::sha256({canonical_json}); }

Hash policies_hash(std::vector<std::pair<std::string, Hash>> profiles) {
  std::sort(profiles.begin(), profiles.end());
  layout::Writer list;
  list.count(profiles.size());
  std::string_view before;
  for (const auto& [profile, hash] : profiles) {
    QUORATE_INVARIANT(layout::is_name(profile) && profile != before);
    list.str(profile).raw(hash);
    before = profile;
  }
  return layout::hash("policies", list.bytes());
}

}  // namespace quorate::record
