#include "client/revocation/issued_certificate.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "platform/text/strings.h"

namespace quorate::certs {
namespace {

bool is_login(const Certificate& one) {
  return is_personal(one.kind) &&
         one.ends_s - std::min(one.ends_s, one.begins_s) <= longest_login_s;
}

bool has_name(const Certificate& one, const std::string& wanted) {
  if (!is_server(one.kind)) return std::ranges::count(one.names, wanted) > 0;
  const std::string host = in_lower_case(wanted);
  return std::ranges::any_of(one.names, [&](const std::string& own) {
    const std::string name = in_lower_case(own);
    if (name == host) return true;
    if (!name.starts_with("*.") || !host.ends_with(name.substr(1))) return false;
    // In X.509 a star stands for one label, in SSH for any number.
    return one.kind == Kind::ssh_host || host.find('.') == host.size() - (name.size() - 1);
  });
}

bool is_in_time(const Certificate& one, const Filter& filter, std::uint64_t now_s) {
  if (!filter.ending_s) return filter.takes_all || one.ends_s > now_s;
  const std::uint64_t apart_s = std::max(one.ends_s, now_s) - std::min(one.ends_s, now_s);
  if (apart_s > *filter.ending_s) return false;
  return filter.takes_all || (one.state == State::valid && !is_login(one));
}

// Is given the newest certificates first.
class Renewals {
 public:
  explicit Renewals(std::uint64_t now_s) : now_s_(now_s) {}

  void mark(Certificate& one) {
    std::string holder = is_personal(one.kind) && !one.who.empty() ? one.who.front() : "";
    if (one.kind == Kind::x509_ca) holder = one.key;
    const bool is_covered = std::ranges::all_of(one.names, [&](const std::string& name) {
      const auto renewal = longest_.find({one.kind, holder, name});
      return renewal != longest_.end() && renewal->second.ends_s >= one.ends_s;
    });
    if (is_covered) {
      one.replaced_by = longest_.at({one.kind, holder, one.names.front()}).id;
      if (one.state == State::valid) one.state = State::replaced;
    }
    // One node could make up a renewal, so that nobody renews the real certificate.
    const bool has_begun = one.begins_s <= now_s_ + statement::clock_skew_s;
    if (!one.is_confirmed || one.state == State::revoked || !has_begun) return;
    for (const std::string& name : one.names) {
      const auto [best, is_first] = longest_.try_emplace({one.kind, holder, name});
      if (is_first || best->second.ends_s < one.ends_s) best->second = {one.ends_s, one.id()};
    }
  }

 private:
  struct Renewal {
    std::uint64_t ends_s;
    std::string id;
  };
  using Use = std::tuple<Kind, std::string, std::string>;  // with the holder, and the name

  std::uint64_t now_s_;
  std::map<Use, Renewal> longest_;  // of those that were passed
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

void Issued::add(const Certificate& one) {
  all_.add(one, ~one.issued_s, ~one.issued_ms, ~one.ends_s);
}

Status Issued::each(const std::function<void(const Certificate&)>& take) const {
  Renewals renewals(now_s_);
  return all_.each([&](Certificate one) {
    if (!one.names.empty()) renewals.mark(one);
    take(one);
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
  QUORATE_CHECK(all.each([&](const Certificate& one) {
    if (!filter.root.empty() && one.root != filter.root) return;
    const auto is_meant = [&](const std::string& who) {
      return who == filter.who || filter.other_names.contains(who);
    };
    if (!filter.who.empty() && std::ranges::none_of(one.who, is_meant)) return;
    if (!filter.name.empty() && !has_name(one, filter.name)) return;
    const bool has_lapsed = (is_server(one.kind) || one.kind == Kind::x509_ca) &&
                            one.is_confirmed && !one.is_erased && one.state == State::ended &&
                            one.replaced_by.empty();
    if (has_lapsed && filter.ending_s && is_in_time(one, with_ended, now_s)) ++selected.lapsed;
    if (!is_in_time(one, filter, now_s)) return;
    selected.shown.add(one, one.ends_s, one.issued_ms, one.request_id);
    if (!one.is_confirmed) ++selected.unconfirmed;
  }));
  QUORATE_CHECK(selected.shown.status());
  return selected;
}

}  // namespace quorate::certs
