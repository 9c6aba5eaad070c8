#include "client/operations/dev/gateway_policy.h"

#include "client/home/file.h"
#include "crypto/base/hex.h"

namespace quorate::dev {

Path gateway_policy_file(const Place& place) { return place.client() / "gateway-policy.toml"; }

Status write_gateway_policy(const Place& place, const ceremony::EpochRecord& record) {
  const Path file = gateway_policy_file(place);
  std::error_code ignored;
  if (std::filesystem::exists(file, ignored)) return Done{};
  QUORATE_TRY(std::string approver,
              home::read_file(place.client() / "approver.pub", std::size_t{16} * 1024));
  while (!approver.empty() && approver.back() == '\n') approver.pop_back();
  const std::string text =
      "# Made by `quorate dev up`: who can let somebody in at a gateway. "
      "docs/reference/settings/gateway.md has "
      "every "
      "key.\n"
      "[[root]]\n"
      "name = \"quorum\"\n"
      "type = \"ed25519\"\n"
      "key = \"" +
      to_hex(record.root_id()) +
      "\"\n"
      "operator = \"dev\"\n"
      "\n"
      "[[root]]\n"
      "name = \"approver\"\n"
      "type = \"ssh\"\n"
      "key = \"" +
      approver +
      "\"\n"
      "person = \"approver\"\n"
      "operator = \"second-person\"\n"
      "\n"
      "[require]\n"
      "rule = \"2 of (quorum, approver)\"\n";
  return home::write_file(file, text, 0644, home::Existing::refuse);
}

}  // namespace quorate::dev
