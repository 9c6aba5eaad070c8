// `PolicyInForce` owns the policy against which requests are validated, and the keys of its OIDC
// providers. On a node that follows a root, that policy is the local one merged with the root's
// signed changes.
//
// Auditors need to know which rules and people applied to each verdict, so policy updates are
// recorded in the ledger. Memory can differ from the database after a failed transaction or another
// replica's write. `refresh()` must therefore succeed before any request is validated.

#pragma once

#include <functional>
#include <map>
#include <set>

#include "node/core/parts.h"
#include "node/core/stored_changes.h"
#include "node/policy/merged_policy.h"
#include "proto/oidc/provider_keys.h"
#include "proto/statement/request.h"

namespace quorate::node {

class PolicyInForce {
 public:
  PolicyInForce(store::Store& store, ledger::Ledger& ledger, Journal& journal)
      : store_(store), ledger_(ledger), journal_(journal) {}

  // These references remain valid across updates, and always show the current policy.
  const PolicyFiles& files() const { return files_; }  // local files, without signed changes
  const policy::Policy& policy() const { return policy_; }
  oidc::Providers& providers() { return providers_; }

  // Puts `files` in force, and records the differences in the ledger. `write_extra` runs inside the
  // same transaction. On failure, the previous policy stays in force.
  Status take(PolicyFiles files, const std::function<Status()>& write_extra, const Now& now);
  // Puts `files` in force without a ledger record. Use it only if a start record will name the
  // policy, or if the policy has already been recorded, for example by another replica.
  Status take_unrecorded(PolicyFiles files);
  // Records the people and profiles in force. Call it in the transaction that writes the start
  // record, whose leaf index is `from`.
  Status record_at_start(std::uint64_t from, const Now& now);

  // --- Signed changes. Both pointers are null on a node that follows no root.

  const changes::ChangeSet* changes() const { return stored_ ? &stored_->set() : nullptr; }
  const policy::MergedPolicy* merged() const { return merged_ ? &*merged_ : nullptr; }
  // Returns the name of the key's owner if that person is in the group `operators`.
  std::optional<std::string> shared_operator(const ssh::PublicKey& key) const;
  // Fails with `unknown_root` unless this node follows `root`.
  Status check_follows(const changes::RootId& root) const;
  // Verifies, stores, applies and records a pack of changes, in its own transaction. Returns
  // whether any change was new.
  Result<bool> take_changes(ByteView pack, const Now& now);
  // Makes the next `refresh()` read the database, where another replica may have stored changes.
  void mark_stale() { is_stale_ = true; }
  bool is_stale() const { return stored_ && is_stale_; }
  // Reads the stored changes if memory may differ from them. After a failure, no request may be
  // validated until a later call succeeds.
  Status refresh();
  // Returns a counter that increases whenever the shared people or policy may have changed.
  std::uint64_t revision() const { return revision_; }
  // Returns and clears the warnings about shared entries that are no longer fully applied.
  std::vector<std::string> take_alarms() { return std::exchange(alarms_, {}); }

  void note_reload(const Status& status);
  // Returns why the last reload failed, or an empty string if it did not fail.
  const std::string& reload_error() const { return reload_error_; }

  // See `Core::take_fetches()` and `Core::fetched()`.
  std::vector<oidc::Fetch> take_fetches();
  Status fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer, const Now& now);
  // Returns the error of each provider whose latest key fetch failed within the last ten minutes.
  std::vector<std::string> failed_fetches(const Now& now) const;

  // Updates `stale_issuers()` after a request was validated with the result `status`. `is_known`
  // says whether its requester was authenticated.
  void note_pinned_keys(const statement::Request& request, const Status& status, bool is_known,
                        std::uint64_t now_ms);
  // Returns the issuers for which an ID token named a key that is not among the pinned keys.
  const std::set<std::string>& stale_issuers() const { return stale_issuers_; }

 private:
  struct ProviderFetch {  // the latest key fetch for one issuer
    std::uint64_t ticket = 0;
    std::string failure{};  // error of the last completed fetch; empty on success
    std::uint64_t failed_ms = 0;
  };

  // A policy that is about to be put in force.
  struct Next {
    PolicyFiles files;
    std::shared_ptr<StoredChanges> stored;
    std::optional<policy::MergedPolicy> merged;

    Next(PolicyFiles its_files, std::shared_ptr<StoredChanges> its_changes);
    policy::Policy policy() const { return merged ? merged->policy() : files.policy; }
  };

  std::shared_ptr<StoredChanges> changes_for(const PolicyFiles& files) const;
  Status configure_providers(const PolicyFiles& files, const policy::Policy& policy);
  void put_in_force(Next next);
  // Applies newly stored changes to the policy. Returns true if they did no more than append
  // persons.
  Result<bool> merge_new_changes();
  void note_merge();
  Status record_newcomers(std::size_t first_person, const Now& now);
  Status record_people(const std::string& people_json, const Now& now);
  Status keep_profiles(const policy::Policy& policy, std::uint64_t from);

  store::Store& store_;
  ledger::Ledger& ledger_;
  Journal& journal_;
  PolicyFiles files_;
  std::shared_ptr<StoredChanges> stored_;
  std::optional<policy::MergedPolicy> merged_;
  policy::Policy policy_ = policy::Policy::none();
  bool is_stale_ = false;
  std::uint64_t revision_ = 0;
  std::map<std::string, std::string> reported_problems_;
  std::vector<std::string> alarms_;
  std::string reload_error_;
  oidc::Providers providers_;
  std::map<std::string, ProviderFetch> provider_fetches_;  // by the issuer's name
  std::set<std::string> stale_issuers_;
};

}  // namespace quorate::node
