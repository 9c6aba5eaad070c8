#include "proto/policy/successor_policy.h"

#include "crypto/base/printable.h"
#include "platform/text/calendar.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"

namespace quorate::policy {

using settings::in_quotes;

std::string successor_text(const std::string& root, const std::string& by,
                           std::optional<std::uint64_t> renewals_from_s) {
  return "# Every profile of `root` also judges requests for the root `by`.\n"
         "# `quorate-node replace-root` writes this file anew each time, and `--off` removes it.\n"
         "version = 1\n\n[[successor]]\nroot = " +
         in_quotes(root) + "\nby = " + in_quotes(by) + "\n" +
         (renewals_from_s ? "renewals_from = " + in_quotes(text::rfc3339(*renewals_from_s))
                          : "# renewals_from = \"2030-01-31T12:00:00Z\"") +
         "   # from then on, clients renew under the new root\n";
}

Result<std::uint64_t> time_as_typed(const std::string& typed, std::uint64_t now_s) {
  if (typed == "now") return now_s;
  if (typed.starts_with('+') && (typed.ends_with('d') || typed.ends_with('h'))) {
    const auto count = whole_number<std::uint16_t>(typed.substr(1, typed.size() - 2));
    if (count) return now_s + std::uint64_t{*count} * (typed.ends_with('d') ? 86'400U : 3'600U);
  }
  const auto time = text::from_rfc3339(typed.size() == 10 ? typed + "T00:00:00Z" : typed);
  if (time && *time > 0) return *time;
  return fail(Code::usage,
              "--renewals-from takes now, +14d, 2027-01-31 or 2027-01-31T12:00:00Z, not `" +
                  printable(typed) + "`");
}

}  // namespace quorate::policy
