#include "proto/status/faults.h"

#include <algorithm>

#include "proto/ceremony/format.h"
#include "proto/statement/limits.h"
#include "proto/statement/statement.h"
#include "proto/status/overview.h"

namespace quorate::status {
namespace {

constexpr std::uint64_t bundle_warning_s = std::uint64_t{14} * 86'400;
constexpr std::uint64_t large_list_bytes = std::uint64_t{512} * 1024;

void warn_of_list(const health::List& list, std::uint64_t now_s, std::vector<health::Fault>& out) {
  const auto warn = [&](const char* code, const std::string& words) {
    out.push_back(
        {code, list.root,
         "revocation list " + std::to_string(list.number) + " of root " + list.root + " " + words});
  };
  const std::string renew = ": run `quorate revoke --renew`, and check quorate-renew.timer";
  const std::string end = ceremony::format_minute(list.next_update);
  if (list.issued > now_s + revocation::ahead_s) {
    warn("list_ahead", "is dated ahead, " + ceremony::format_minute(list.issued) +
                           ", so its CRLs are not valid yet: correct the clocks, and run `quorate "
                           "revoke --renew`");
  } else if (list.next_update <= now_s) {
    warn("list_overdue",
         "is overdue since " + end + ", so gateways and CRL checks refuse everybody" + renew);
  } else if (list.next_update > list.issued &&
             list.next_update - now_s <= (list.next_update - list.issued) / 4) {
    warn("list_ends", "was not renewed, and ends with its CRLs on " + end + renew);
  }
  if (list.bytes <= large_list_bytes) return;
  warn("list_large", "has " + std::to_string(list.bytes / 1024) + " KiB, and above " +
                         std::to_string(revocation::Limits{}.bytes_with_certificates / 1024) +
                         " KiB takes no more certificates: `quorate revoke --renew --batch` moves "
                         "those of X.509 out of it");
}

void warn_of_bundle(const health::Health& reported, std::uint64_t now_s,
                    std::vector<health::Fault>& out) {
  if (reported.bundle_version == 0 || reported.bundle_expires > now_s + bundle_warning_s) return;
  const bool has_ended = reported.bundle_expires <= now_s;
  const std::string end = ceremony::format_minute(reported.bundle_expires);
  out.push_back({has_ended ? "bundle_expired" : "bundle_ends", "",
                 "trust bundle " + std::to_string(reported.bundle_version) +
                     (has_ended ? " expired on " + end + ", so gateways let nobody in"
                                : " expires on " + end) +
                     ": run `quorate trust renew`"});
}

std::uint64_t seconds_apart(std::uint64_t one, std::uint64_t other) {
  return std::max(one, other) - std::min(one, other);
}

}  // namespace

std::vector<health::Fault> faults_of(const health::Health& reported, std::uint64_t now_s) {
  std::vector<health::Fault> out = reported.faults;
  for (const health::List& list : reported.lists) warn_of_list(list, now_s, out);
  warn_of_bundle(reported, now_s, out);
  return out;
}

std::uint64_t median_time(std::vector<std::uint64_t> times_s, std::uint64_t own_s) {
  std::ranges::sort(times_s);
  const std::uint64_t lower = times_s[(times_s.size() - 1) / 2];
  const std::uint64_t upper = times_s[times_s.size() / 2];
  return seconds_apart(lower, own_s) <= seconds_apart(upper, own_s) ? lower : upper;
}

std::string format_clock_error(std::uint64_t time_s, std::uint64_t agreed_s) {
  const std::uint64_t apart_s = seconds_apart(time_s, agreed_s);
  if (apart_s <= statement::clock_skew_s) return "";
  // Rounded, because the clocks were not read in the same second.
  return format_span((apart_s / 30 + 1) / 2 * 60) + (time_s > agreed_s ? " ahead of" : " behind");
}

}  // namespace quorate::status
