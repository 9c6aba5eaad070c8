#include "client/revocation/metrics.h"

#include <map>
#include <tuple>

namespace quorate::certs {
namespace {

// The value is printable, so it has no line end.
std::string label(std::string_view name, std::string_view value) {
  std::string out = std::string(name) + "=\"";
  for (const char c : value) {
    if (c == '\\' || c == '"') out += '\\';
    out += c;
  }
  return out + "\"";
}

// What a series needs of a certificate.
struct Series {
  std::tuple<bool, bool, std::uint64_t, std::uint64_t, std::uint64_t> rank;
  std::string root;
  std::string who;
  std::uint64_t begins_s;
  std::uint64_t ends_s;
};

}  // namespace

Result<std::string> metrics(const Listing& listing, std::uint64_t now_s) {
  const auto rank = [&](const Certificate& one) {
    return std::tuple(one.is_confirmed, one.begins_s <= now_s + statement::clock_skew_s,
                      one.issued_s, one.issued_ms, one.ends_s);
  };
  std::map<std::pair<Kind, std::string>, Series> newest;
  QUORATE_CHECK(listing.certificates.each([&](const Certificate& one) {
    if (!is_server(one.kind) && one.kind != Kind::x509_ca) return;
    if (one.state == State::revoked || one.state == State::ended) return;
    for (const std::string& name : one.names) {
      const auto [best, is_first] = newest.try_emplace({one.kind, name});
      if (!is_first && best->second.rank >= rank(one)) continue;
      best->second = {rank(one), one.root, one.who.empty() ? "" : one.who.front(), one.begins_s,
                      one.ends_s};
    }
  }));
  std::string starts =
      "# HELP quorate_issued_certificate_start_seconds When the newest living certificate for a "
      "server's name began, in unix time\n"
      "# TYPE quorate_issued_certificate_start_seconds gauge\n";
  std::string ends =
      "# HELP quorate_issued_certificate_end_seconds When the newest living certificate for a "
      "server's name ends, in unix time\n"
      "# TYPE quorate_issued_certificate_end_seconds gauge\n";
  for (const auto& [use, one] : newest) {
    const std::string labels = "{" + label("root", one.root) + "," +
                               label("kind", name(use.first)) + "," + label("name", use.second) +
                               "," + label("who", one.who) + "} ";
    starts +=
        "quorate_issued_certificate_start_seconds" + labels + std::to_string(one.begins_s) + "\n";
    ends += "quorate_issued_certificate_end_seconds" + labels + std::to_string(one.ends_s) + "\n";
  }
  return starts + ends +
         "# HELP quorate_issued_certificates_complete Whether enough ledgers were read to have "
         "found every certificate\n"
         "# TYPE quorate_issued_certificates_complete gauge\n"
         "quorate_issued_certificates_complete " +
         (listing.gaps.empty() ? "1\n" : "0\n");
}

}  // namespace quorate::certs
