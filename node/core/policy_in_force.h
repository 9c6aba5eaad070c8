// The policy by which the node judges, the keys of its identity providers, and how another policy
// takes its place.

#pragma once

#include <functional>
#include <map>
#include <set>

#include "node/core/parts.h"
#include "proto/oidc/provider_keys.h"
#include "proto/statement/request.h"

namespace quorate::node {

class PolicyInForce {
 public:
  PolicyInForce(store::Store& store, ledger::Ledger& ledger, Journal& journal)
      : store_(store), ledger_(ledger), journal_(journal) {}

  // These references stay valid, and show each new policy.
  const PolicyFiles& files() const { return files_; }
  const policy::Policy& policy() const { return files_.policy; }
  oidc::Providers& providers() { return providers_; }

  // Records what changes. `beside` is written in the same transaction.
  Status take(PolicyFiles files, const std::function<Status()>& beside, const Now& now);
  // Where a start's record will name it, or another replica has recorded it.
  Status take_unrecorded(PolicyFiles files);
  // In the transaction of a start, whose record is the leaf `from`.
  Status record_at_start(std::uint64_t from, const Now& now);

  void note_reload(const Status& taken);
  // Why a newer policy is not in force; empty: none was brought.
  const std::string& trouble() const { return trouble_; }

  // As the core's calls of these names.
  std::vector<oidc::Fetch> take_fetches();
  Status fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer, const Now& now);
  // Why the last fetches of providers' keys failed, if that was lately.
  std::vector<std::string> failed_fetches(const Now& now) const;

  // After a request was judged. `is_known`: its evidence has held.
  void note_pinned_keys(const request::Request& request, const Status& judged, bool is_known,
                        std::uint64_t now_ms);
  // The issuers whose pinned keys lacked that of a token.
  const std::set<std::string>& stale_issuers() const { return stale_issuers_; }

 private:
  struct ProviderFetch {  // an issuer's last
    std::uint64_t ticket = 0;
    std::string failure{};  // of the last that ended; empty: it went well
    std::uint64_t failed_ms = 0;
  };

  void put_in_force(PolicyFiles files);
  Status record_people(const std::string& people_json, const Now& now);
  Status keep_profiles(const policy::Policy& policy, std::uint64_t from);

  store::Store& store_;
  ledger::Ledger& ledger_;
  Journal& journal_;
  PolicyFiles files_;
  std::string trouble_;
  oidc::Providers providers_;
  std::map<std::string, ProviderFetch> provider_fetches_;  // by the issuer's name
  std::set<std::string> stale_issuers_;
};

}  // namespace quorate::node
