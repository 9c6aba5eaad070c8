#include <sodium.h>
#include <nlohmann/json.hpp>

#include "client/acme/invitations.h"
#include "client/acme/server/commands.h"
#include "client/operations/base/client.h"
#include "client/operations/base/validity.h"
#include "crypto/base/system_entropy.h"
#include "proto/statement/describe.h"

namespace quorate::acme_program {

Result<Printed> invite(const InviteOptions& options) {
  constexpr std::uint64_t longest_s = std::uint64_t{3'660} * 86'400;
  QUORATE_TRY(const front_end::Config config, read_config(options.folder));
  const Result<std::uint64_t> period_s = operations::parse_days(options.period, 366);
  if (!period_s) return fail(Code::usage, "--for: " + period_s.error().message);
  if (*period_s == 0 || *period_s > longest_s)
    return fail(Code::usage, "--for takes a period of up to ten years, as in 7d");
  const std::uint64_t until_s = operations::now_s() + *period_s;
  SystemEntropy entropy;
  QUORATE_TRY(
      const front_end::Invitation made,
      front_end::add_invitation(options.folder, {options.name, options.uses, until_s}, entropy));

  constexpr int variant = sodium_base64_VARIANT_URLSAFE_NO_PADDING;
  char encoded[sodium_base64_ENCODED_LEN(32U, variant)];
  const std::string key = sodium_bin2base64(encoded, sizeof encoded, made.key.expose().data(),
                                            made.key.expose().size(), variant);
  std::string text = "key id:  " + made.id + "\nMAC key: " + key + "\nIt makes " +
                     std::to_string(options.uses) + (options.uses == 1 ? " account" : " accounts") +
                     " at " + config.url + "/directory, until " + statement::utc(until_s) + ".\n";
  if (!config.needs_invitations)
    text += "Accounts need no invitation until acme.toml has `invitations = true`.\n";
  const nlohmann::json json = {{"name", options.name},
                               {"key_id", made.id},
                               {"mac_key", key},
                               {"uses", options.uses},
                               {"expires", until_s}};
  return Printed{text, json.dump()};
}

}  // namespace quorate::acme_program
