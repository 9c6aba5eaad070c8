// The policy and the configuration in force, and how others take their place.

#include "crypto/base/printable.h"
#include "node/core/core.h"
#include "node/core/text_salter.h"

namespace quorate::node {

// The salted hash in force is used again, so that a start does not store all people once more.
Status Core::record_people(const std::string& before, const std::string& now_json,
                           std::uint64_t from, const Now& now) {
  store::Texts texts(parts_.store.database());
  TextSalter salter(journal_.salts());
  QUORATE_TRY(std::optional<store::ErasableText> in_force, texts.people_in_force());
  const auto keep = [&](const std::string& people) -> Result<record::Hash> {
    if (!in_force || text_of(in_force->text) != people ||
        record::salted_hash(in_force->salt, in_force->text) != in_force->salted_hash) {
      salter.salted_hash(bytes_of(people));
      in_force = salter.texts().back();
      QUORATE_CHECK(texts.keep_shared(store::Texts::Shared::people, {&*in_force, 1}, from));
    }
    return in_force->salted_hash;
  };
  QUORATE_TRY(const record::Hash hash_before, keep(before));
  QUORATE_TRY(const record::Hash hash_now, keep(now_json));
  return journal_.people({hash_before, hash_now}, now.wall_ms);
}

// Verdicts have a profile's hash.
Status Core::keep_profiles(const policy::Policy& policy, std::uint64_t from) {
  std::vector<store::ErasableText> texts;
  for (const std::string& json : policy.certificate_profiles()) {
    const ByteView bytes = bytes_of(json);
    texts.push_back({record::profile_hash(bytes), {}, Bytes(bytes.begin(), bytes.end())});
  }
  return store::Texts(parts_.store.database())
      .keep_shared(store::Texts::Shared::profiles, texts, from);
}

Status Core::reload(Result<PolicyFiles> files, const Now& now) {
  return reload(std::move(files), config_, now);
}

Status Core::reload(Result<PolicyFiles> files, const config::NodeConfig& config, const Now& now) {
  Status taken = Done{};
  if (!files) {
    taken = Unexpected(files.error());
  } else if (sharing_) {
    taken = sharing_->take_policy(*std::move(files), config, now);
  } else {
    taken = take_policy(
        *std::move(files), [] { return Status(Done{}); }, now);
  }
  policy_trouble_ = taken ? std::string() : taken.error().message;
  // It may quote the file, and must fit into every description of this node.
  constexpr std::size_t longest_trouble = 4096;
  if (policy_trouble_.size() > longest_trouble)
    policy_trouble_ = printable(policy_trouble_.substr(0, longest_trouble));
  return taken;
}

// Only the policy can fail to be taken, so it goes first.
Result<std::vector<std::string>> Core::reload_all(Result<NodeFiles> files, const Now& now) {
  if (!files) return Unexpected(reload(Unexpected(files.error()), now).error());
  config::Applied applied = config::apply_changes(config_, std::move(files->config));
  QUORATE_CHECK(reload(std::move(files->policy), applied.config, now));
  for (const config::Client& client : config_.clients) {
    if (applied.config.find_client(client.identity) == nullptr)
      parts_.custody.drop_nonces_of_peer(client.identity.bytes());
  }
  config_ = std::move(applied.config);
  cards_.describe_self(config_, now.wall_ms / 1000);
  return std::move(applied.needs_restart);
}

Status Core::take_policy(PolicyFiles files, const std::function<Status()>& beside, const Now& now) {
  const policy::Policy& next = files.policy;
  QUORATE_TRY(store::Transaction transaction, parts_.store.begin());
  if (next.policies() != policy_.policies()) {
    QUORATE_CHECK(journal_.policy_change({policy_.policies(), next.policies()}, now.wall_ms));
  }
  if (next.people_json() != policy_.people_json()) {
    QUORATE_TRY(const ledger::Tree tree, ledger_->tree());
    // The record of the change is the last that needs the people before it.
    QUORATE_CHECK(record_people(policy_.people_json(), next.people_json(), tree.size + 1, now));
  }
  QUORATE_TRY(const ledger::Tree recorded, ledger_->tree());
  QUORATE_CHECK(keep_profiles(next, recorded.size));
  QUORATE_CHECK(beside());
  QUORATE_CHECK(journal_.seal());
  // Keys that are pinned and broken refuse the whole policy, before anything of it is written.
  QUORATE_CHECK(providers_.configure(files.issuers, files.pinned_keys));
  // A commit that fails with the disk may stand, and with it the record of the change: then the new
  // policy is in force, and nothing is judged by it before the database has recovered.
  const store::Database& database = parts_.store.database();
  const std::uint64_t rolled_back = database.rolled_back();
  if (Status durable = transaction.commit(); !durable && database.rolled_back() != rolled_back) {
    QUORATE_CHECK(providers_.configure(issuers_, pinned_keys_));
    return durable;
  }
  put_in_force(std::move(files));
  return Done{};
}

// Where a start's record will name it, or another replica has recorded it.
Status Core::take_policy_unrecorded(PolicyFiles files) {
  QUORATE_CHECK(providers_.configure(files.issuers, files.pinned_keys));
  put_in_force(std::move(files));
  return Done{};
}

void Core::put_in_force(PolicyFiles files) {
  policy_ = std::move(files.policy);
  issuers_ = std::move(files.issuers);
  pinned_keys_ = std::move(files.pinned_keys);
  stale_issuers_.clear();
}

}  // namespace quorate::node
