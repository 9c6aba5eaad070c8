// Every lasting reason for which this node refuses. Most are found without waiting for a request.

#include <algorithm>

#include "crypto/base/hex.h"
#include "node/core/judge.h"
#include "node/core/limits.h"
#include "node/policy/profile.h"
#include "proto/encoding/layout.h"

namespace quorate::node {

namespace {

// A provider is asked only when a token needs it, so nothing else would end the warning.
constexpr std::uint64_t provider_failure_shown_ms = 10 * limits::minute_ms;
// Other nodes may have signed the CRL since. While they have not, the timer asks again and again.
constexpr std::uint64_t refused_crl_shown_ms = 10 * limits::minute_ms;

health::Fault fault_of_disk(const std::string& why) {
  return {std::string(health::disk_unwritable), "",
          why +
              ", so it signs nothing: free some space or mend the disk (`df` on its machine); "
              "it goes on by itself",
          true};
}

health::Fault fault_of_database(const std::string& why) {
  return {std::string(name(Code::ledger_unavailable)), "",
          why + ", so it signs nothing: stop it, and run `quorate-node ledger verify DIR`", true};
}

health::Fault fault_of_pinned_keys(const std::string& issuer, const std::string& node) {
  return {"pinned_keys_stale", "",
          "it refused an ID token of issuer " + issuer +
              " whose key is not in its keys_file: if the provider has new keys, replace that "
              "file, and run `systemctl reload quorate-node@" +
              node + "`"};
}

}  // namespace

health::Health Core::report_health(const Now& now) {
  return sharing_ ? sharing_->report_health(now) : own_health(now);
}

health::Health Core::own_health(const Now& now) {
  health::Health out{now.wall_ms / 1000};
  held_trust_.set_time(time_s(now));
  const std::string disk = parts_.store.database().write_problem();
  if (!disk.empty()) out.faults.push_back(fault_of_disk(disk));
  if (const auto time = journal_.judging_time_ms(now.wall_ms); !time) {
    out.faults.push_back({std::string(name(Code::clock_behind)), "",
                          time.error().message +
                              "; if it is right now and was ahead before, start the node once with "
                              "`quorate-node run DIR --accept-clock`",
                          true});
  }
  Status read = add_health_of_roots(out, now);
  if (read && are_roots_old_) read = fail(Code::io, "it can't read its roots");
  if (!read && disk.empty()) out.faults.push_back(fault_of_database(read.error().message));
  for (const auto& [issuer, fetch] : provider_fetches_) {
    if (fetch.failure.empty() || ticks(now) - fetch.failed_ms > provider_failure_shown_ms) continue;
    out.faults.push_back({std::string(name(Code::provider_unavailable)), "",
                          "it could not fetch an identity provider's keys (" + fetch.failure +
                              "): check that its machine reaches the [[issuer]] of policy.toml"});
  }
  if (auto fault = fault_of_prober()) out.faults.push_back(*std::move(fault));
  for (const std::string& issuer : stale_issuers_)
    out.faults.push_back(fault_of_pinned_keys(issuer, parts_.config.name));
  const Maintenance::Ages ages{config_.keep_texts_s, config_.archive_after_s};
  for (health::Fault& fault : maintenance_.faults({now.wall_ms, now.clocks.monotonic_ms}, ages))
    out.faults.push_back(std::move(fault));
  return out;
}

Status Core::add_health_of_roots(health::Health& out, const Now& now) {
  const std::uint64_t now_s = time_s(now);
  QUORATE_TRY(const trust::BundleState bundle, held_trust_.bundle_state());
  QUORATE_TRY(const bool is_list_stale, held_trust_.list_is_stale(now_s));
  bool is_in_use = false;
  for (const auto& [id, root] : roots_) {
    if (root.state == Root::State::removed || root.state == Root::State::retired) continue;
    is_in_use = true;
    if (root.turned_off_by(now_s) != nullptr) continue;
    if (auto fault = fault_of_root(root.record, is_list_stale, bundle.split))
      out.faults.push_back(*std::move(fault));
  }
  if (!is_in_use) return Done{};  // nobody brings it lists any more
  out.bundle_version = bundle.version;
  out.bundle_expires = bundle.expires;
  QUORATE_CHECK(add_lists(out, now_s));
  if (out.lists.empty()) return Done{};  // a CRL is made of a list: this quorum has none yet
  // A root that is turned off signs CRLs, too.
  for (const auto& [id, root] : roots_) {
    if (root.state == Root::State::removed || root.state == Root::State::retired) continue;
    if (health::refusing(out.faults, root.record.root) != nullptr) continue;
    if (auto fault = fault_of_crl(root.record, ticks(now))) out.faults.push_back(*std::move(fault));
  }
  return Done{};
}

std::optional<health::Fault> Core::fault_of_crl(const ceremony::EpochRecord& record,
                                                std::uint64_t now_ms) const {
  if (!fits_purpose(statement::Kind::crl, record.purpose)) return std::nullopt;
  const std::string& root = record.root;
  const bool has_profile =
      std::ranges::any_of(policy_.contents().profiles, [&](const policy::Profile& profile) {
        return profile.judges_for(root) && profile.kind == statement::Kind::crl;
      });
  if (!has_profile) {
    return health::Fault{"no_crl_profile", root,
                         "its policy.toml allows no CRL of root " + root +
                             ", so it helps to revoke none of its certificates: add a [[profile]] "
                             "with root = \"" +
                             root + "\" and statement = \"crl\", and run `systemctl reload " +
                             "quorate-node@" + parts_.config.name + "`"};
  }
  const auto last = refused_crls_.find(record.root_id());
  if (last == refused_crls_.end() || now_ms - last->second.at_ms > refused_crl_shown_ms)
    return std::nullopt;
  // Not the reason, which may name a person: the page is open to whoever reaches it.
  return health::Fault{"crl_refused", root,
                       "it refused the last CRL of root " + root + " (" +
                           std::string(name(last->second.code)) +
                           "), so the CRL may lack certificates or run out: `quorate revoke "
                           "--renew` or `journalctl -u quorate-renew` says why"};
}

std::optional<health::Fault> Core::fault_of_root(const ceremony::EpochRecord& record,
                                                 bool is_list_stale, std::uint64_t split) const {
  const std::string& root = record.root;
  bool has_profile = false;
  bool needs_fresh_list = true;
  for (const policy::Profile& profile : policy_.contents().profiles) {
    if (!profile.judges_for(root) || !fits_purpose(profile.kind, record.purpose)) continue;
    has_profile = true;
    needs_fresh_list = needs_fresh_list && profile.needs_fresh_list;
  }
  if (!has_profile) {
    return health::Fault{
        "no_profile", root,
        "its policy.toml has no profile for root " + root + ": add a [[profile]] with root = \"" +
            root + "\", and run `systemctl reload quorate-node@" + parts_.config.name + "`",
        true};
  }
  if (split != 0 && (fits_purpose(statement::Kind::access, record.purpose) ||
                     fits_purpose(statement::Kind::bundle, record.purpose))) {
    return health::Fault{"bundle_split", root,
                         "it holds two trust bundles of version " + std::to_string(split) +
                             ", so it signs nothing with root " + root +
                             ": find out which is right, stop it, and see `quorate-node bundle "
                             "free --help`",
                         true};
  }
  if (!is_list_stale || !needs_fresh_list) return std::nullopt;
  return health::Fault{"needs_fresh_list", root,
                       "its revocation list is overdue, and every profile of root " + root +
                           " needs a fresh one: run `quorate revoke --renew`",
                       true};
}

Status Core::add_lists(health::Health& out, std::uint64_t now_s) {
  QUORATE_TRY(const auto lists, held_trust_.newest_lists());
  QUORATE_TRY(const auto counting, held_trust_.counting_list());
  for (const trust::NewestList& list : lists) {
    std::string called = to_hex(list.root_id).substr(0, 16);
    if (const auto own = roots_.find(list.root_id); own != roots_.end()) {
      // The last list of a retired or replaced root runs out, and matters only while no other has
      // taken over.
      const bool is_replaced = std::ranges::count(policy_.successors(), own->second.record.root,
                                                  &details::Successor::root) > 0;
      const bool counts = counting && counting->root_id == list.root_id;
      if ((is_replaced || own->second.turned_off_by(now_s) != nullptr) && !counts) continue;
      called = own->second.record.root;
    } else {
      QUORATE_TRY(const auto named, held_trust_.bundle_roots());
      for (const statement::TrustRoot& root : named) {
        if (root.root_id() == list.root_id && layout::is_name(root.name)) called = root.name;
      }
    }
    out.lists.push_back({called, list.number, list.issued, list.next_update, list.bytes});
  }
  return Done{};
}

std::vector<health::Fault> Core::faults_of_shares() const {
  std::vector<health::Fault> out;
  for (const auto& [id, root] : roots_) {
    if (root.state == Root::State::removed || root.state == Root::State::retired) continue;
    Status usable = root.check_share();
    if (usable) usable = root.check_handed_over();
    if (usable && root.share) {
      const std::string problem = parts_.custody.share_problem(root.share->key());
      if (!problem.empty()) usable = fail(Code::custody_unavailable, problem);
    }
    if (usable) continue;
    out.push_back(
        {std::string(name(usable.error().code)), root.record.root, usable.error().message, true});
  }
  return out;
}

void Core::note_crl(const Judged& judged, const Root& root, std::uint64_t now_ms) {
  // What a stranger is refused says nothing about the CRL.
  if (!judged.requester || !is_crl(judged.statement->kind)) return;
  if (judged.outcome() == record::Decision::refuse) {
    refused_crls_[root.record.root_id()] = {judged.status.error().code, now_ms};
  } else {
    refused_crls_.erase(root.record.root_id());
  }
}

// A token under an unknown key can't be verified, and may be made up. So it is only a warning, which
// the issuer's next good token ends.
void Core::note_pinned_keys(const Judged& judged, std::uint64_t now_ms) {
  const bool is_unknown = !judged.status && judged.status.error().code == Code::token_key_unknown;
  if (!is_unknown && (!judged.requester || stale_issuers_.empty())) return;
  for (const request::Evidence& evidence : judged.request.evidence) {
    if (evidence.type != request::oidc) continue;
    const auto token = oidc::Token::parse(std::string(evidence.data.begin(), evidence.data.end()));
    const oidc::Issuer* const issuer = token ? providers_.issuer_of(*token) : nullptr;
    if (issuer == nullptr || !issuer->is_pinned()) continue;
    const bool has_key =
        providers_.find(*issuer, token->key_id, token->algorithm, now_ms) != nullptr;
    if (is_unknown && !has_key) stale_issuers_.insert(issuer->name);
    if (!is_unknown && has_key) stale_issuers_.erase(issuer->name);
  }
}

std::vector<oidc::Fetch> Core::take_fetches() {
  std::vector<oidc::Fetch> fetches = providers_.take_fetches();
  for (const oidc::Fetch& fetch : fetches) provider_fetches_[fetch.name].ticket = fetch.ticket;
  return fetches;
}

Status Core::fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer, const Now& now) {
  Status taken = providers_.fetched(ticket, answer, ticks(now));
  for (auto& [issuer, fetch] : provider_fetches_) {
    if (fetch.ticket == ticket) fetch = {ticket, taken ? "" : taken.error().message, ticks(now)};
  }
  return taken;
}

}  // namespace quorate::node
