#include "client/operations/revocation/revocation_entries.h"

#include <algorithm>

#include "client/operations/base/validity.h"
#include "client/operations/certificates/x509_root.h"
#include "client/operations/revocation/renew_crls.h"
#include "client/operations/revocation/revocation_targets.h"
#include "client/operations/revocation/revoked_in_ledgers.h"
#include "crypto/base/printable.h"
#include "proto/statement/root_id.h"
#include "proto/x509/read.h"

namespace quorate::operations {

using statement::RevocationEntry;
using statement::RevocationType;
using trust::Revocable;

namespace {

constexpr std::uint64_t day_s = std::uint64_t{24} * 60 * 60;
// A person who is still in the policies must not get access again because their entry ended.
constexpr std::uint64_t usual_until_s = 3650 * day_s;

CommandResult<std::uint64_t> parse_until(const ToRevoke& wanted, const trust::Reading& read,
                                         std::uint64_t now) {
  if (!wanted.until.empty()) {
    constexpr std::uint64_t most_days = statement::longest_entry_life_s / day_s;
    const Result<std::uint64_t> until = parse_end(wanted.until, most_days, now);
    if (until) return *until;
    return usage("--until: " + until.error().message,
                 "write 90d for a period from now on, or 20271231Z for a day");
  }
  if (read.is_x509)
    return std::min(trust::x509_entry_end(std::max(*read.valid_before, now)), now + usual_until_s);
  if (read.valid_before) {
    const std::uint64_t end = std::min(*read.valid_before, now + trust::longest_certificate_s);
    return std::max(end, now) + trust::clock_tolerance_s;
  }
  const bool can_end =
      read.what.type == RevocationType::serial || read.what.type == RevocationType::request;
  return now + (can_end ? trust::longest_certificate_s : usual_until_s);
}

// The roots that sign SSH certificates: the pinned ones, and the others in the trust bundle.
CommandResult<trust::RootIds> certificate_roots(const Client& client, const home::HeldTrust& held) {
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, client.known_roots().list());
  trust::RootIds roots;
  for (const ceremony::EpochRecord& record : known) {
    if (record.purpose == statement::purpose(statement::Kind::ssh_user) ||
        record.purpose == statement::purpose(statement::Kind::ssh_host)) {
      roots.emplace(record.root, record.root_id());
    }
  }
  if (held.newest_bundle() == nullptr) return roots;
  for (const statement::TrustRoot& root : held.newest_bundle()->contents.roots) {
    const bool is_known = std::ranges::any_of(
        known, [&](const ceremony::EpochRecord& one) { return one.root_id() == root.root_id(); });
    if (root.root_id() && !is_known) roots.emplace(root.name, *root.root_id());
  }
  return roots;
}

void warn_of_root_keys(const std::vector<RevocationTarget>& targets, const trust::RootIds& roots,
                       const Observer& observer) {
  for (const auto& [name, id] : roots) {
    const Result<ssh::PublicKey> key = statement::ed25519_root(id);
    if (!key) continue;
    const bool is_revoked = std::ranges::any_of(targets, [&](const RevocationTarget& target) {
      return target.reading.what.value == key->fingerprint();
    });
    if (!is_revoked) continue;
    observer.warn("WARNING: this is the key of the root " + name +
                  ": sshd will refuse EVERY certificate that it ever signed");
  }
}

CommandResult<trust::X509Roots> revoking_x509_roots(Client& client) {
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> known, client.roots());
  trust::X509Roots roots;
  for (const ceremony::EpochRecord& record : known) {
    if (record.terms.empty()) continue;
    roots.push_back(
        {record.root, record.root_id(), record.public_key(), client.is_imported(record.root)});
    const auto own = fetch_x509_root(client, record, root_certificate_wait);
    if (!own) continue;
    QUORATE_TRY(x509::Certificate read, x509::read_certificate(own->der));
    roots.back().own_serial = std::move(read.serial);
  }
  return roots;
}

CommandResult<Done> check_what_stays(const RevocationTarget& target, std::uint64_t until,
                                     const ToRevoke& wanted, const Observer& observer) {
  const trust::Reading& read = target.reading;
  if (read.what.type == RevocationType::key && !wanted.is_stolen) {
    observer.warn(
        "TLS certificates that were requested with this key have keys of their own, and stay "
        "valid: revoke them or their owner too");
  }
  if (!read.is_x509 || wanted.until.empty() || until >= *read.valid_before) return Done{};
  const std::string what = printable(target.typed) + " may be valid again after --until";
  if (wanted.is_stolen) return usage(what, "leave --until out");
  observer.warn("WARNING: " + what);
  return Done{};
}

CommandResult<Done> add_stolen_keys(std::vector<RevocationTarget>& targets) {
  std::vector<RevocationTarget> keys;
  for (const RevocationTarget& target : targets) {
    if (target.reading.what.type == RevocationType::key) continue;
    if (target.reading.key.empty())
      return usage("--stolen revokes the key of a certificate, but " + printable(target.typed) +
                       " does not contain a key that nodes would certify",
                   "name the certificate's file, or leave out --stolen");
    keys.push_back({target.typed, {{RevocationType::key, target.reading.key}}});
  }
  targets.insert(targets.end(), keys.begin(), keys.end());
  return Done{};
}

}  // namespace

CommandResult<NamedEntries> entries_of(Client& client, const home::HeldTrust& held,
                                       const ToRevoke& wanted,
                                       const std::vector<driver::NodeDescription>& answers) {
  if (wanted.targets.empty()) return NamedEntries{};
  QUORATE_TRY(const trust::RootIds roots, certificate_roots(client, held));
  QUORATE_TRY(const trust::X509Roots x509_roots, revoking_x509_roots(client));
  QUORATE_TRY(std::vector<RevocationTarget> targets,
              read_targets(wanted.targets, roots, x509_roots, client.observer()));
  if (wanted.is_stolen) QUORATE_CHECK(add_stolen_keys(targets));
  warn_of_root_keys(targets, roots, client.observer());
  const std::uint64_t now = now_s();
  std::vector<Revocable> revoked;
  std::vector<RevocationEntry> entries;
  for (const RevocationTarget& target : targets) {
    const Revocable& what = target.reading.what;
    QUORATE_TRY(const std::uint64_t until, parse_until(wanted, target.reading, now));
    entries.push_back({what.type, until, what.value});
    revoked.push_back(what);
    if (!x509_roots.empty())
      QUORATE_CHECK(check_what_stays(target, until, wanted, client.observer()));
  }
  const bool has_certificates = std::ranges::any_of(revoked, [&](const Revocable& what) {
    // A KRL can name a key; a CRL only its certificates.
    if (what.type == RevocationType::key) return !x509_roots.empty();
    return what.type == RevocationType::person || what.type == RevocationType::request;
  });
  InLedgers found;
  if (has_certificates && !wanted.skips_ledgers) {
    QUORATE_TRY(found, look_up_in_ledgers(client, revoked, roots, x509_roots));
  }
  for (const driver::NodeDescription& answer : answers) {
    if (!answer.description || !answer.description->access) continue;
    // These say what gateways call people.
    for (const auto& profile : answer.description->access->profiles)
      found.people.see_subject(profile.subject);
  }
  QUORATE_CHECK(check_names(targets, found.people, client.observer()));
  for (RevocationEntry& entry : found.certificates) {
    const bool was_typed = std::ranges::any_of(targets, [&](const RevocationTarget& target) {
      return target.reading.is_x509 && target.reading.what.value == entry.value;
    });
    if (!was_typed) entries.push_back(std::move(entry));
  }
  return NamedEntries{std::move(entries)};
}

CommandResult<LookUp> look_up_for(Client& /*client*/, const home::HeldTrust& /*held*/,
                                  const std::vector<RevocationEntry>& /*entries*/) {
  return LookUp();
}

}  // namespace quorate::operations
