#include "client/revocation/issued_certificate.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "platform/text/strings.h"

namespace quorate::revocation {
namespace {

bool is_login(const InventoryEntry& certificate) {
  return is_personal(certificate.kind) &&
         certificate.ends_s - std::min(certificate.ends_s, certificate.begins_s) <= max_login_s;
}

bool has_name(const InventoryEntry& certificate, const std::string& wanted) {
  if (!is_server(certificate.kind)) return std::ranges::count(certificate.names, wanted) > 0;
  const std::string host = in_lower_case(wanted);
  return std::ranges::any_of(certificate.names, [&](const std::string& certified) {
    const std::string name = in_lower_case(certified);
    if (name == host) return true;
    if (!name.starts_with("*.") || !host.ends_with(name.substr(1))) return false;
    // A wildcard matches exactly one label in X.509, and any number of labels in SSH.
    return certificate.kind == CertificateKind::ssh_host ||
           host.find('.') == host.size() - (name.size() - 1);
  });
}

// Applies the filter's `ending_s` and `takes_all`.
bool is_in_time(const InventoryEntry& certificate, const CertificateFilter& filter,
                std::uint64_t now_s) {
  if (!filter.ending_s) return filter.takes_all || certificate.ends_s > now_s;
  const std::uint64_t apart_s =
      std::max(certificate.ends_s, now_s) - std::min(certificate.ends_s, now_s);
  if (apart_s > *filter.ending_s) return false;
  return filter.takes_all ||
         (certificate.state == CertificateState::valid && !is_login(certificate));
}

// Detects replaced certificates, by the rule described at `Issued`. `mark()` must receive the
// certificates newest first, and each must have at least one name.
class Renewals {
 public:
  explicit Renewals(std::uint64_t now_s) : now_s_(now_s) {}

  void mark(InventoryEntry& certificate) {
    std::string holder =
        is_personal(certificate.kind) && !certificate.who.empty() ? certificate.who.front() : "";
    if (certificate.kind == CertificateKind::x509_ca) holder = certificate.key;
    const bool is_covered = std::ranges::all_of(certificate.names, [&](const std::string& name) {
      const auto renewal = longest_.find({certificate.kind, holder, name});
      return renewal != longest_.end() && renewal->second.ends_s >= certificate.ends_s;
    });
    if (is_covered) {
      certificate.replaced_by =
          longest_.at({certificate.kind, holder, certificate.names.front()}).id;
      if (certificate.state == CertificateState::valid)
        certificate.state = CertificateState::replaced;
    }
    // An unconfirmed certificate never counts as a renewal. Otherwise one malicious node could
    // invent a renewal, and the real certificate would expire unnoticed.
    const bool has_begun = certificate.begins_s <= now_s_ + statement::clock_skew_s;
    if (!certificate.is_confirmed || certificate.state == CertificateState::revoked || !has_begun)
      return;
    for (const std::string& name : certificate.names) {
      const auto [best, is_first] = longest_.try_emplace({certificate.kind, holder, name});
      if (is_first || best->second.ends_s < certificate.ends_s)
        best->second = {certificate.ends_s, certificate.id()};
    }
  }

 private:
  struct Renewal {
    std::uint64_t ends_s;
    std::string id;
  };
  using Use =
      std::tuple<CertificateKind, std::string, std::string>;  // kind, holder and certified name

  std::uint64_t now_s_;
  std::map<Use, Renewal> longest_;  // for each use, the last to expire of the renewals so far
};

}  // namespace

std::string_view name(CertificateKind kind) {
  switch (kind) {
    case CertificateKind::ssh_user: return "ssh-user";
    case CertificateKind::ssh_host: return "ssh-host";
    case CertificateKind::x509_server: return "x509-server";
    case CertificateKind::x509_client: return "x509-client";
    case CertificateKind::x509_ca: return "x509-ca";
    case CertificateKind::x509: break;
  }
  return "x509";
}

std::string_view name(CertificateState state) {
  switch (state) {
    case CertificateState::revoked: return "revoked";
    case CertificateState::ended: return "ended";
    case CertificateState::replaced: return "replaced";
    case CertificateState::valid: break;
  }
  return "valid";
}

std::string InventoryEntry::id() const {
  return serial.empty() ? to_hex(request_id) : root + ":" + serial;
}

void Issued::add(const InventoryEntry& certificate) {
  // The keys are complemented so that the newest certificate sorts first.
  all_.add(certificate, ~certificate.issued_s, ~certificate.issued_ms, ~certificate.ends_s);
}

Status Issued::each(const std::function<void(const InventoryEntry&)>& visit) const {
  Renewals renewals(now_s_);
  return all_.each([&](InventoryEntry certificate) {
    if (!certificate.names.empty()) renewals.mark(certificate);
    visit(certificate);
  });
}

std::uint64_t earliest_end_s(const CertificateFilter& filter, std::uint64_t now_s) {
  if (filter.ending_s) return now_s - std::min(now_s, *filter.ending_s);
  return filter.takes_all ? 0 : now_s;
}

Result<Selected> select_certificates(const Issued& all, const CertificateFilter& filter,
                                     std::uint64_t now_s) {
  Selected selected{containers::Sorted<InventoryEntry>(all.spill_capacity())};
  CertificateFilter with_ended = filter;
  with_ended.takes_all = true;
  QUORATE_CHECK(all.each([&](const InventoryEntry& certificate) {
    if (!filter.root.empty() && certificate.root != filter.root) return;
    const auto matches_person = [&](const std::string& person) {
      return person == filter.who || filter.other_names.contains(person);
    };
    if (!filter.who.empty() && std::ranges::none_of(certificate.who, matches_person)) return;
    if (!filter.name.empty() && !has_name(certificate, filter.name)) return;
    const bool has_lapsed =
        (is_server(certificate.kind) || certificate.kind == CertificateKind::x509_ca) &&
        certificate.is_confirmed && !certificate.is_erased &&
        certificate.state == CertificateState::ended && certificate.replaced_by.empty();
    if (has_lapsed && filter.ending_s && is_in_time(certificate, with_ended, now_s))
      ++selected.lapsed;
    if (!is_in_time(certificate, filter, now_s)) return;
    selected.shown.add(certificate, certificate.ends_s, certificate.issued_ms,
                       certificate.request_id);
    if (!certificate.is_confirmed) ++selected.unconfirmed;
  }));
  QUORATE_CHECK(selected.shown.status());
  return selected;
}

}  // namespace quorate::revocation
