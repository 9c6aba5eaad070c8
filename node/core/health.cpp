#include "node/core/health.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "proto/encoding/layout.h"
#include "proto/statement/x509.h"

namespace quorate::node {
namespace {

// How long a refused CRL is reported. The fault expires because other nodes may have signed the CRL
// since. If they have not, the timer's retries renew the fault.
constexpr std::uint64_t refused_crl_shown_ms = 10 * limits::minute_ms;

wire::HealthFault fault_of_disk(const std::string& reason) {
  return {wire::FaultCode::disk_unwritable, "",
          reason +
              ", so it signs nothing: free some space or repair the disk (`df` on its machine); it "
              "resumes automatically",
          true};
}

wire::HealthFault fault_of_database(const std::string& reason, bool stops_signing = true) {
  return {wire::FaultCode::ledger_unavailable, "",
          reason + (stops_signing ? ", so it signs nothing" : "") +
              ": stop it, and run `quorate-node ledger verify DIR`",
          stops_signing};
}

// The message omits the entries' names, because the status page requires no authentication.
wire::HealthFault fault_of_changes(std::size_t count) {
  return {wire::FaultCode::changes_not_applied, "",
          "it does not fully apply " + std::to_string(count) +
              " of the shared entries, because local files hide them or changes disagree: its log "
              "names them"};
}

wire::HealthFault fault_of_pinned_keys(const std::string& issuer, const std::string& node) {
  return {wire::FaultCode::pinned_keys_stale, "",
          "it refused an ID token of issuer " + issuer +
              " whose key is not in its keys_file: if the provider has new keys, replace that "
              "file, and run `systemctl reload quorate-node@" +
              node + "`"};
}

}  // namespace

wire::Health HealthCheck::report(const Now& now) {
  wire::Health out{now.wall_ms / 1000};
  trust_store_.set_time(time_s(journal_, now));
  const std::string disk = database_.write_problem();
  if (!disk.empty()) out.faults.push_back(fault_of_disk(disk));
  if (const auto time = journal_.validation_time_ms(now.wall_ms); !time) {
    out.faults.push_back({Code::clock_behind, "",
                          time.error().message +
                              "; if it is right now and was ahead before, start the node once with "
                              "`quorate-node run DIR --accept-clock`",
                          true});
  }
  Status read = add_health_of_roots(out, now);
  if (read && roots_.are_old()) read = fail(Code::io, "it can't read its roots from its database");
  if (read && in_force_.is_stale())
    read = fail(Code::io, "it can't read its changes of people and policy from its database");
  if (read && database_.server() == nullptr) read = store::Texts(database_).check_end();
  if (!read && disk.empty()) out.faults.push_back(fault_of_database(read.error().message));
  if (read && !failed_calls_.empty()) {
    const auto refuses = [](const auto& entry) { return entry.second.refuses; };
    out.faults.push_back(std::ranges::max_element(failed_calls_, {}, refuses)->second);
  }
  for (const std::string& failure : in_force_.failed_fetches(now)) {
    out.faults.push_back({Code::provider_unavailable, "",
                          "it could not fetch an identity provider's keys (" + failure +
                              "): check that its machine reaches the [[issuer]] of policy.toml"});
  }
  if (in_force_.merged() != nullptr && !in_force_.merged()->problems().empty())
    out.faults.push_back(fault_of_changes(in_force_.merged()->problems().size()));
  if (auto fault = acme_.fault_of_prober()) out.faults.push_back(*std::move(fault));
  for (const std::string& issuer : in_force_.stale_issuers())
    out.faults.push_back(fault_of_pinned_keys(issuer, config_.name));
  const Maintenance::Ages ages{config_.keep_texts_s, config_.archive_after_s};
  for (wire::HealthFault& fault : maintenance_.faults({now.wall_ms, now.clocks.monotonic_ms}, ages))
    out.faults.push_back(std::move(fault));
  return out;
}

bool HealthCheck::note_answers(std::span<const ClientCall> calls,
                               std::span<const std::optional<Answer>> answers) {
  // Skip a full disk or a failed sync. Those are reported separately, and clear without another
  // call.
  if (std::exchange(disk_problem_, database_.problem()) != database_.problem() ||
      !database_.write_problem().empty())
    return false;
  bool has_failed = false;
  for (std::size_t i = 0; i < calls.size(); ++i) {
    const std::optional<Answer>& response = answers[i];
    if (!response) continue;
    const auto* const refused = std::get_if<Refused>(&*response);
    if (refused == nullptr && !has_failed) failed_calls_.erase(calls[i].call.index());
    if (refused == nullptr || refused->refusal.error.code != Code::ledger_unavailable) continue;
    has_failed = true;
    failed_calls_[calls[i].call.index()] = fault_of_database(
        refused->refusal.error.message, std::holds_alternative<SignCall>(calls[i].call));
  }
  return has_failed;
}

Status HealthCheck::add_health_of_roots(wire::Health& out, const Now& now) {
  const std::uint64_t now_s = time_s(journal_, now);
  QUORATE_TRY(const revocation::BundleState bundle, trust_store_.bundle_state());
  QUORATE_TRY(const bool is_list_stale, trust_store_.list_is_stale(now_s));
  bool is_in_use = false;
  for (const auto& [id, root] : roots_.all()) {
    if (root.is_given_up()) continue;
    is_in_use = true;
    if (root.turned_off_by(now_s) != nullptr) continue;
    if (auto fault = fault_of_root(root.record, is_list_stale, bundle.split))
      out.faults.push_back(*std::move(fault));
  }
  if (!is_in_use) return Done{};  // a node without roots in use no longer receives lists
  out.bundle_version = bundle.version;
  out.bundle_expires = bundle.expires;
  QUORATE_CHECK(add_lists(out, now_s));
  if (out.lists.empty()) return Done{};  // without a revocation list there can be no CRL yet
  // This loop includes roots that are turned off, because they still sign CRLs.
  for (const auto& [id, root] : roots_.all()) {
    if (root.is_given_up()) continue;
    if (wire::refusing(out.faults, root.record.root) != nullptr) continue;
    if (auto fault = fault_of_crl(root.record, ticks(now))) out.faults.push_back(*std::move(fault));
  }
  return Done{};
}

std::optional<wire::HealthFault> HealthCheck::fault_of_crl(const ceremony::EpochRecord& record,
                                                           std::uint64_t now_ms) const {
  if (!fits_purpose(statement::Kind::crl, record.purpose)) return std::nullopt;
  const std::string& root = record.root;
  const bool has_profile =
      std::ranges::any_of(policy_.contents().profiles, [&](const policy::Profile& profile) {
        return profile.applies_to_root(root) && profile.kind == statement::Kind::crl;
      });
  if (!has_profile) {
    return wire::HealthFault{wire::FaultCode::no_crl_profile, root,
                             "its policy.toml allows no CRL of root " + root +
                                 ", so it can't help to revoke that root's certificates: add a "
                                 "[[profile]] with root = \"" +
                                 root + "\" and statement = \"crl\", and run `systemctl reload " +
                                 "quorate-node@" + config_.name + "`"};
  }
  const auto last = validator_.refused_crls().find(record.root_id());
  if (last == validator_.refused_crls().end() || now_ms - last->second.at_ms > refused_crl_shown_ms)
    return std::nullopt;
  // Report only the code. The reason may name a person, and the status page requires no
  // authentication.
  return wire::HealthFault{wire::FaultCode::crl_refused, root,
                           "it refused the last CRL of root " + root + " (" +
                               std::string(name(last->second.code)) +
                               "), so the CRL may lack certificates or expire: `quorate revoke "
                               "--renew` or `journalctl -u quorate-renew` says why"};
}

std::optional<wire::HealthFault> HealthCheck::fault_of_root(const ceremony::EpochRecord& record,
                                                            bool is_list_stale,
                                                            std::uint64_t split) const {
  const std::string& root = record.root;
  bool has_profile = false;
  bool needs_fresh_list = true;
  for (const policy::Profile& profile : policy_.contents().profiles) {
    if (!profile.applies_to_root(root) || !fits_purpose(profile.kind, record.purpose)) continue;
    has_profile = true;
    needs_fresh_list = needs_fresh_list && profile.needs_fresh_list;
  }
  if (!has_profile) {
    return wire::HealthFault{wire::FaultCode::no_profile, root,
                             "its policy.toml has no profile for root " + root +
                                 ": add a [[profile]] with root = \"" + root +
                                 "\", and run `systemctl reload quorate-node@" + config_.name + "`",
                             true};
  }
  if (split != 0 && (fits_purpose(statement::Kind::access, record.purpose) ||
                     fits_purpose(statement::Kind::bundle, record.purpose))) {
    return wire::HealthFault{wire::FaultCode::bundle_split, root,
                             "it holds two trust bundles of version " + std::to_string(split) +
                                 ", so it signs nothing with root " + root +
                                 ": find out which is right, stop it, and see `quorate-node bundle "
                                 "free --help`",
                             true};
  }
  if (!is_list_stale || !needs_fresh_list) return std::nullopt;
  return wire::HealthFault{wire::FaultCode::needs_fresh_list, root,
                           "its revocation list is overdue, and every profile of root " + root +
                               " needs a fresh one: run `quorate revoke --renew`",
                           true};
}

Status HealthCheck::add_lists(wire::Health& out, std::uint64_t now_s) {
  QUORATE_TRY(const auto lists, trust_store_.newest_lists());
  QUORATE_TRY(const auto counting, trust_store_.counting_list());
  for (const revocation::NewestList& list : lists) {
    std::string root_name = to_hex(list.root_id).substr(0, 16);
    if (const Root* const own = roots_.find(list.root_id)) {
      // The last list of a retired or replaced root is bound to expire. It is reported only until
      // another root's list takes over.
      const bool is_replaced =
          std::ranges::count(policy_.successors(), own->record.root, &wire::Successor::root) > 0;
      const bool counts = counting && counting->root_id == list.root_id;
      if ((is_replaced || own->turned_off_by(now_s) != nullptr) && !counts) continue;
      root_name = own->record.root;
    } else {
      QUORATE_TRY(const auto named, trust_store_.bundle_roots());
      for (const statement::TrustRoot& root : named) {
        if (root.root_id() == list.root_id && encoding::is_name(root.name)) root_name = root.name;
      }
    }
    out.lists.push_back({root_name, list.number, list.issued, list.next_update, list.bytes});
  }
  return Done{};
}

// --- Trials (dry runs)

Answered<Pass> HealthCheck::answer(const ed25519::Point& client, const Trial& call,
                                   const Now& now) {
  if (!trials_.count(client.bytes(), limits::trials_per_minute, ticks(now)))
    return limits::too_often("asks for trials");
  const Root* const root = roots_.find(call.root);
  if (root == nullptr) return refuse(Code::unknown_root, "this node has no share of that root");
  if (call.kind > UINT8_MAX || (call.key.empty() && !call.request.empty()))
    return refuse(Code::malformed,
                  "malformed request: a trial needs a kind below 256, and a key if it has a "
                  "request; this is a bug in the client, please report it");
  Status status = Done{};
  if (call.key.empty()) {
    status = try_for_anybody(*root, call.kind == 0
                                        ? std::nullopt
                                        : std::optional(static_cast<statement::Kind>(call.kind)));
  } else {
    QUORATE_TRY(const ssh::PublicKey key, ssh::PublicKey::parse(call.key));
    // The caller has not proved possession of the key, and the response reveals its owner's
    // permissions. A client that belongs to a person may therefore try only that person's keys. A
    // client without a person, as in node.toml, may try any key.
    const config::Client* const known = clients_.find(client);
    if (known != nullptr && !known->person.empty() && known->person != policy_.person_of(key))
      return refuse(Code::key_unknown, "that key does not belong to this client's owner");
    status = try_for_key(*root, call, key, now);
  }
  if (status) return Pass{0};
  return refuse({status.error().code, as_reason(status.error().message)});
}

Status HealthCheck::try_for_anybody(const Root& root, std::optional<statement::Kind> kind) {
  QUORATE_CHECK(trust_store_.trusted());
  const auto is_excluded = [this](const std::string& person,
                                  const std::optional<ssh::PublicKey>& key) {
    return validator_.is_revoked(person, key).value_or(true);
  };
  if (kind) return policy_.check_somebody_can(root.record.root, kind, is_excluded);
  std::set<std::string> administrators;
  for (const auto& [key, person] : config_.people.keys()) {
    if (config_.people.has_role(person, config::PersonRole::administrator) &&
        !is_excluded(person, key))
      administrators.insert(person);
  }
  if (administrators.size() < config_.administrators_needed)
    return fail(Code::administrators_missing,
                "too few administrators are left who are not revoked: this node needs " +
                    std::to_string(config_.administrators_needed) + ", and has " +
                    std::to_string(administrators.size()));
  const bool takes_orders =
      std::ranges::any_of(policy_.contents().profiles, [&](const policy::Profile& profile) {
        return profile.acme && profile.applies_to_root(root.record.root);
      });
  if (const auto fault = acme_.fault_of_prober(); fault && takes_orders)
    return fail(Code::prober_unavailable, fault->message);
  return policy_.check_somebody_can(root.record.root, kind, is_excluded);
}

Status HealthCheck::try_for_key(const Root& root, const Trial& call, const ssh::PublicKey& key,
                                const Now& now) {
  const std::optional<std::string> person = policy_.person_of(key);
  if (!person)
    return fail(
        Code::key_unknown,
        "no person in this node's policy has the requester's key; ask an operator to admit it");
  if (call.request.empty()) {
    QUORATE_CHECK(validator_.check_not_revoked(*person, key));
    if (policy_.has_profile_for(*person, root.record.root, static_cast<statement::Kind>(call.kind)))
      return Done{};
    return fail(Code::requester_not_allowed,
                "no profile of this node lets the requester's key request this kind of statement "
                "from this root");
  }
  QUORATE_TRY(const statement::Request decoded, statement::decode_request(call.request));
  QUORATE_TRY(const statement::Statement stmt, statement::parse(decoded.statement));
  // Trials of other kinds would reveal what was issued or released, and the details of profiles.
  if (!decoded.evidence.empty() || (stmt.kind != statement::Kind::revocation &&
                                    stmt.kind != statement::Kind::krl && !is_crl(stmt.kind)))
    return fail(Code::unknown_kind,
                "a trial request must be for a revocation list, a KRL or a CRL, and must carry no "
                "evidence; this is a bug in the client, please report it");
  return validator_.validate_trial(*person, key, call.request, root, now);
}

}  // namespace quorate::node
