// The policy by which the node judges, the keys of its identity providers, and how another policy
// takes its place. At a node that follows a root, that is its own policy merged with the root's changes.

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

  // These references stay valid, and show each new policy.
  const PolicyFiles& files() const { return files_; }  // without the changes
  const policy::Policy& policy() const { return policy_; }
  oidc::Providers& providers() { return providers_; }

  // Records what changes. `write_extra` is written in the same transaction.
  Status take(PolicyFiles files, const std::function<Status()>& write_extra, const Now& now);
  // Where a start's record will name it, or another replica has recorded it.
  Status take_unrecorded(PolicyFiles files);
  // In the transaction of a start, whose record is the leaf `from`.
  Status record_at_start(std::uint64_t from, const Now& now);

  // --- changes. The pointers are null at a node that follows no root.

  const changes::ChangeSet* changes() const { return stored_ ? &stored_->set() : nullptr; }
  const policy::MergedPolicy* merged() const { return merged_ ? &*merged_ : nullptr; }
  // The name under which the key is in the group `operators`.
  std::optional<std::string> shared_operator(const ssh::PublicKey& key) const;
  // Fails with `unknown_root` for another root.
  Status check_follows(const changes::RootId& root) const;
  // Verifies, stores, applies and records them, in a transaction of its own. Returns whether any was new.
  Result<bool> take_changes(ByteView pack, const Now& now);
  // Another replica may have stored changes.
  void mark_stale() { is_stale_ = true; }
  bool is_stale() const { return stored_ && is_stale_; }
  // Reads the stored changes if memory may differ from them. Nothing may be judged while it fails.
  Status refresh();
  // Counts how often the shared people or policy may have changed.
  std::uint64_t revision() const { return revision_; }
  // The names that are no longer fully applied, with the reasons, since the last call.
  std::vector<std::string> take_alarms() { return std::exchange(alarms_, {}); }

  void note_reload(const Status& status);
  // Why a newer policy is not in force; empty: none was brought.
  const std::string& trouble() const { return trouble_; }

  // As the core's calls of these names.
  std::vector<oidc::Fetch> take_fetches();
  Status fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer, const Now& now);
  // Why the last fetches of providers' keys failed, if that was lately.
  std::vector<std::string> failed_fetches(const Now& now) const;

  // After a request was judged. `is_known`: its evidence has held.
  void note_pinned_keys(const request::Request& request, const Status& status, bool is_known,
                        std::uint64_t now_ms);
  // The issuers whose pinned keys lacked that of a token.
  const std::set<std::string>& stale_issuers() const { return stale_issuers_; }

 private:
  struct ProviderFetch {  // an issuer's last
    std::uint64_t ticket = 0;
    std::string failure{};  // of the last that ended; empty: it went well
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
  // Returns whether it has only appended persons.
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
  std::string trouble_;
  oidc::Providers providers_;
  std::map<std::string, ProviderFetch> provider_fetches_;  // by the issuer's name
  std::set<std::string> stale_issuers_;
};

}  // namespace quorate::node
