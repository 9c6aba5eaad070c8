#include "client/revocation/issued_certificate.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "platform/text/strings.h"

namespace quorate::certs {
namespace {

bool is_login(const Certificate& certificate) {
  return is_personal(certificate.kind) &&
         certificate.ends_s - std::min(certificate.ends_s, certificate.begins_s) <= longest_login_s;
}

bool has_name(const Certificate& certificate, const std::string& wanted) {
  if (!is_server(certificate.kind)) return std::ranges::count(certificate.names, wanted) > 0;
  const std::string host = in_lower_case(wanted);
  return std::ranges::any_of(certificate.names, [&](const std::string& certified) {
    const std::string name = in_lower_case(certified);
    if (name == host) return true;
    if (!name.starts_with("*.") || !host.ends_with(name.substr(1))) return false;
    // A wildcard matches exactly one label in X.509, and any number of labels in SSH.
    return certificate.kind == Kind::ssh_host || host.find('.') == host.size() - (name.size() - 1);
  });
}

// Applies the filter's `ending_s` and `takes_all`.
bool is_in_time(const Certificate& certificate, const Filter& filter, std::uint64_t now_s) {
  if (!filter.ending_s) return filter.takes_all || certificate.ends_s > now_s;
  const std::uint64_t apart_s = std::max(certificate.ends_s, now_s) - std::min(certificate.ends_s, now_s);
  if (apart_s > *filter.ending_s) return false;
  return filter.takes_all || (certificate.state == State::valid && !is_login(certificate));
}

// Detects replaced certificates, by the rule described at `Issued`. `mark()` must receive the
// certificates newest first, and each must have at least one name.
class Renewals {
 public:
  explicit Renewals(std::uint64_t now_s) : now_s_(now_s) {}

  void mark(Certificate& certificate) {
    std::string holder = is_personal(certificate.kind) && !certificate.who.empty() ? certificate.who.front() : "";
    if (certificate.kind == Kind::x509_ca) holder = certificate.key;
    const bool is_covered = std::ranges::all_of(certificate.names, [&](const std::string& name) {
      const auto renewal = longest_.find({certificate.kind, holder, name});
      return renewal != longest_.end() && renewal->second.ends_s >= certificate.ends_s;
    });
    if (is_covered) {
      certificate.replaced_by = longest_.at({certificate.kind, holder, certificate.names.front()}).id;
      if (certificate.state == State::valid) certificate.state = State::replaced;
    }
    // An unconfirmed certificate never counts as a renewal. Otherwise one malicious node could
    // invent a renewal, and the real certificate would expire unnoticed.
    const bool has_begun = certificate.begins_s <= now_s_ + statement::clock_skew_s;
    if (!certificate.is_confirmed || certificate.state == State::revoked || !has_begun) return;
    for (const std::string& name : certificate.names) {
      const auto [best, is_first] = longest_.try_emplace({certificate.kind, holder, name});
      if (is_first || best->second.ends_s < certificate.ends_s) best->second = {certificate.ends_s, certificate.id()};
    }
  }

 private:
  struct Renewal {
    std::uint64_t ends_s;
    std::string id;
  };
  using Use = std::tuple<Kind, std::string, std::string>;  // kind, holder and certified name

  std::uint64_t now_s_;
  std::map<Use, Renewal> longest_;  // for each use, the last to expire of the renewals so far
};

}  // namespace

std::string_view name(Kind kind) {
  switch (kind) {
    case Kind::ssh_user: return "ssh-user";
    case Kind::ssh_host: return "ssh-host";
    case Kind::x509_server: return "x509-server";
    case Kind::x509_client: return "x509-client";
    case Kind::x509_ca: return "x509-ca";
    case Kind::x509: break;
  }
  return "x509";
}

std::string_view name(State state) {
  switch (state) {
    case State::revoked: return "revoked";
    case State::ended: return "ended";
    case State::replaced: return "replaced";
    case State::valid: break;
  }
  return "valid";
}

std::string Certificate::id() const {
  return serial.empty() ? to_hex(request_id) : root + ":" + serial;
}

void Issued::add(const Certificate& certificate) {
  // The keys are complemented so that the newest certificate sorts first.
  all_.add(certificate, ~certificate.issued_s, ~certificate.issued_ms, ~certificate.ends_s);
}

Status Issued::each(const std::function<void(const Certificate&)>& visit) const {
  Renewals renewals(now_s_);
  return all_.each([&](Certificate certificate) {
    if (!certificate.names.empty()) renewals.mark(certificate);
    visit(certificate);
  });
}

std::uint64_t earliest_end_s(const Filter& filter, std::uint64_t now_s) {
  if (filter.ending_s) return now_s - std::min(now_s, *filter.ending_s);
  return filter.takes_all ? 0 : now_s;
}

Result<Selected> select(const Issued& all, const Filter& filter, std::uint64_t now_s) {
  Selected selected{spill::Sorted<Certificate>(all.room())};
  Filter with_ended = filter;
  with_ended.takes_all = true;
  QUORATE_CHECK(all.each([&](const Certificate& certificate) {
    if (!filter.root.empty() && certificate.root != filter.root) return;
    const auto matches_person = [&](const std::string& person) {
      return person == filter.who || filter.other_names.contains(person);
    };
    if (!filter.who.empty() && std::ranges::none_of(certificate.who, matches_person)) return;
    if (!filter.name.empty() && !has_name(certificate, filter.name)) return;
    const bool has_lapsed = (is_server(certificate.kind) || certificate.kind == Kind::x509_ca) &&
                            certificate.is_confirmed && !certificate.is_erased && certificate.state == State::ended &&
                            certificate.replaced_by.empty();
    if (has_lapsed && filter.ending_s && is_in_time(certificate, with_ended, now_s)) ++selected.lapsed;
    if (!is_in_time(certificate, filter, now_s)) return;
    selected.shown.add(certificate, certificate.ends_s, certificate.issued_ms, certificate.request_id);
    if (!certificate.is_confirmed) ++selected.unconfirmed;
  }));
  QUORATE_CHECK(selected.shown.status());
  return selected;
}

}  // namespace quorate::certs
