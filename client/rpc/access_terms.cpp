#include "client/rpc/access_terms.h"

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "proto/encoding/reader.h"
#include "proto/ledger/veil.h"
#include "proto/statement/canonical_json.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::driver {
namespace {

using nlohmann::json;

constexpr int most_profiles = 64;

Error malformed(const std::string& what) {
  return {Code::malformed, "of access statements it says " + what};
}

// The whole text is hashed, and few of its fields are looked at: those of later versions may be
// more.
Result<AccessProfile> read_profile(const wire::v1::AccessProfile& message) {
  const ByteView text = wire::view(message.profile());
  QUORATE_TRY(const json profile, statement::parse_canonical(text));
  const json access = profile.value("access", json());
  const auto name = profile.find("name");
  if (name == profile.end() || !name->is_string() || !access.is_object()) {
    return Unexpected(malformed("a profile without a name or rules"));
  }
  const auto subject = access.find("subject");
  const auto max_life = access.find("max_life");
  if (subject == access.end() || !subject->is_string() || max_life == access.end() ||
      !max_life->is_number_unsigned()) {
    return Unexpected(malformed("a profile without a subject or a longest life"));
  }
  AccessProfile out{message.root(), name->get<std::string>(), to_hex(record::profile_hash(text)),
                    subject->get<std::string>(), max_life->get<std::uint64_t>()};
  if (!layout::is_name(out.root) || !layout::is_name(out.name)) {
    return Unexpected(malformed("an invalid name"));
  }
  return out;
}

}  // namespace

Result<AccessTerms> decode(const wire::v1::AccessTerms& message) {
  AccessTerms out;
  out.list = message.list();
  out.list_number = message.list_number();
  out.bundle_version = message.bundle_version();
  if (!out.list.empty() && !layout::is_name(out.list)) {
    return Unexpected(malformed("a list with no name"));
  }
  const ByteView bundle = wire::view(message.bundle());
  if (bundle.size() != (out.bundle_version > 0 ? sizeof(layout::Hash) : 0)) {
    return Unexpected(malformed("a bundle with no hash"));
  }
  out.bundle_sha256 = to_hex(bundle);
  if (message.profiles_size() > most_profiles) {
    return Unexpected(malformed("more profiles than any node has"));
  }
  for (const wire::v1::AccessProfile& profile : message.profiles()) {
    QUORATE_TRY(AccessProfile read, read_profile(profile));
    out.profiles.push_back(std::move(read));
  }
  return out;
}

}  // namespace quorate::driver
