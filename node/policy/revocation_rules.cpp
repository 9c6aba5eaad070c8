// [profile.revocation]: what a list that is asked for under this profile may add.

#include <nlohmann/json.hpp>

#include "crypto/base/plant.h"
#include "node/policy/rules.h"
#include "proto/acme/origin.h"

namespace quorate::policy {
namespace {

struct RevocationRules final : Rules {
  explicit RevocationRules(ListAdds allowed) : adds(allowed) {}
  ListAdds adds;  // never `all`

  nlohmann::json to_json() const override {
    return {{"adds", adds == ListAdds::x509 ? "x509" : "nothing"}};
  }
  std::string describe(const Profile& /*profile*/) const override {
    return entry("may add", adds == ListAdds::x509 ? "X.509 certificates alone"
                                                   : "nothing: it can only renew the list");
  }
  // A timer needs a few lists a week, and each makes every node store and verify one.
  std::optional<Rate> default_rate() const override { return Rate{100, std::uint64_t{24} * 3600}; }

  Check check_after_limits(const Case& context) const override {
    if (context.facts.adds <= adds || QUORATE_PLANTED(timer_adds)) return std::nullopt;
    return breach(context, "revocation.adds", Code::field_not_allowed,
                  "adds: profile " + context.profile.name + " may add " +
                      (adds == ListAdds::x509 ? "only X.509 certificates" : "nothing") +
                      " to the revocation list, and this list has other new entries");
  }
};

}  // namespace

Result<RulesPointer> read_revocation(Section& section, const Profile& /*profile*/) {
  QUORATE_TRY(const std::optional<std::string> written, section.text_if_present("adds"));
  const std::string adds = written.value_or("all");
  if (adds != "all" && adds != "x509" && adds != "nothing")
    return section.expected("adds", "`all`, `x509` or `nothing`");
  // The timers read these from the shared policy. They change nothing that a node signs.
  QUORATE_TRY(const std::vector<std::string> front_ends, section.texts("front_ends"));
  for (const std::string& url : front_ends) {
    if (const auto origin = acme::parse_origin(url); !origin || origin->url != url)
      return section.expected("front_ends", "URLs without a path, as in https://acme.corp.example");
  }
  QUORATE_CHECK(section.finish());
  // The same profile, with the same hash, as without the section.
  if (adds == "all") return RulesPointer();
  return std::make_shared<RevocationRules>(adds == "x509" ? ListAdds::x509 : ListAdds::nothing);
}

}  // namespace quorate::policy
