#include "proto/attestation/policy.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/plant.h"
#include "proto/attestation/policy_reader.h"
#include "proto/encoding/sha256.h"

namespace quorate::attestation {

std::string Root::keyid() const {
  const ByteView what = trust.key ? ByteView(trust.key->blob()) : bytes_of(trust.issuer);
  return to_hex(layout::sha256({what}));
}

const Root* Policy::find(std::string_view name) const {
  const auto found = std::lower_bound(
      roots_.begin(), roots_.end(), name,
      [](const Root& root, std::string_view wanted) { return root.trust.name < wanted; });
  return found == roots_.end() || found->trust.name != name ? nullptr : &*found;
}

const Root* Policy::hinted(std::string_view keyid) const {
  const auto found = hints_.find(keyid);
  return found == hints_.end() ? nullptr : &roots_[found->second];
}

std::set<std::string> Policy::operators(const std::set<std::string>& names) const {
  std::set<std::string> out;
  for (const std::string& name : names) {
    if (const Root* root = find(name)) out.insert(root->trust.operator_name);
  }
  return out;
}

bool Policy::is_met(const std::set<std::string>& vouched) const {
  if (!rule_.is_met(vouched)) return false;
  if (QUORATE_PLANTED(roots_as_operators)) return vouched.size() >= distinct_operators_;
  return distinct_operators_ <= 1 || operators(vouched).size() >= distinct_operators_;
}

Result<bool> Policy::needs_bundle(std::string_view text, const std::string& file) {
  QUORATE_TRY(const settings::Section whole, settings::Section::parse(text, file));
  return !whole.has("root");
}

Result<Policy> Policy::load(std::string_view text, const std::string& file, const ReadFile& read) {
  QUORATE_TRY(PolicyReader reader, PolicyReader::open(text, file));
  QUORATE_CHECK(reader.read_roots(read));
  return std::move(reader).finish();
}

Result<Policy> Policy::load(std::string_view text, const std::string& file,
                            const statement::BundleContents& bundle) {
  QUORATE_TRY(PolicyReader reader, PolicyReader::open(text, file));
  QUORATE_CHECK(reader.take_roots(bundle));
  return std::move(reader).finish();
}

}  // namespace quorate::attestation
