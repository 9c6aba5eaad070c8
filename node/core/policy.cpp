// The policy and the configuration in force, and how others take their place.

#include "crypto/base/printable.h"
#include "node/core/core.h"
#include "node/core/veiler.h"

namespace quorate::node {

Status Core::record_people(const std::string& before, const std::string& now_json, const Now& now) {
  Veiler veiler(parts_.entropy);
  const record::Hash veiled_before = veiler.veil(bytes_of(before));
  const record::Hash veiled_now = veiler.veil(bytes_of(now_json));
  QUORATE_CHECK(journal_.people({veiled_before, veiled_now}, now.wall_ms));
  return parts_.store.verdicts().keep_texts(veiler.texts());
}

// Verdicts have a profile's hash.
Status Core::keep_profiles(const policy::Policy& policy) {
  std::vector<store::VeiledText> texts;
  for (const std::string& json : policy.certificate_profiles()) {
    const ByteView bytes = bytes_of(json);
    texts.push_back({record::profile_hash(bytes), {}, Bytes(bytes.begin(), bytes.end())});
  }
  return parts_.store.verdicts().keep_texts(texts);
}

Status Core::reload(Result<PolicyFiles> files, const Now& now) {
  Status taken = take_policy(std::move(files), now);
  policy_trouble_ = taken ? std::string() : taken.error().message;
  // It may quote the file, and must fit into every description of this node.
  constexpr std::size_t longest_trouble = 4096;
  if (policy_trouble_.size() > longest_trouble)
    policy_trouble_ = printable(policy_trouble_.substr(0, longest_trouble));
  return taken;
}

// Only the policy can fail to be taken, so it goes first.
Result<std::vector<std::string>> Core::reload_all(Result<NodeFiles> files, const Now& now) {
  QUORATE_CHECK(reload(
      files ? Result<PolicyFiles>(std::move(files->policy)) : tl::unexpected(files.error()), now));
  config::Applied applied = config::apply_changes(config_, std::move(files->config));
  for (const config::Client& client : config_.clients) {
    if (applied.config.find_client(client.identity) == nullptr)
      parts_.custody.drop_nonces_of_peer(client.identity.bytes());
  }
  config_ = std::move(applied.config);
  cards_.describe_self(config_, now.wall_ms / 1000);
  return std::move(applied.needs_restart);
}

Status Core::take_policy(Result<PolicyFiles> files, const Now& now) {
  if (!files) return tl::unexpected(files.error());
  policy::Policy& next = files->policy;
  QUORATE_TRY(store::Transaction transaction, parts_.store.begin());
  if (next.policies() != policy_.policies()) {
    QUORATE_CHECK(journal_.policy_change({policy_.policies(), next.policies()}, now.wall_ms));
  }
  if (next.people_json() != policy_.people_json()) {
    QUORATE_CHECK(record_people(policy_.people_json(), next.people_json(), now));
  }
  QUORATE_CHECK(keep_profiles(next));
  QUORATE_CHECK(journal_.seal());
  // Keys that are pinned and broken refuse the whole policy, before anything of it is written.
  QUORATE_CHECK(providers_.configure(files->issuers, files->pinned_keys));
  // A commit that fails with the disk may stand, and with it the record of the change: then the new
  // policy is in force, and nothing is judged by it before the database has recovered.
  const store::Database& database = parts_.store.database();
  const std::uint64_t rolled_back = database.rolled_back();
  if (Status durable = transaction.commit(); !durable && database.rolled_back() != rolled_back) {
    QUORATE_CHECK(providers_.configure(issuers_, pinned_keys_));
    return durable;
  }
  policy_ = std::move(next);
  issuers_ = std::move(files->issuers);
  pinned_keys_ = std::move(files->pinned_keys);
  stale_issuers_.clear();
  return Done{};
}

}  // namespace quorate::node
