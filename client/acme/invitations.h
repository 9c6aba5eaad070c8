// Invitations: the keys of External Account Bindings (RFC 8555 section 7.3.4). Each is a file in
// the folder `invitations` beside acme.db, because a running front end locks the database against
// other processes. The database counts their uses.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/base/secret_bytes.h"

namespace quorate::front_end {

struct InvitationOptions {
  std::string name;  // for the log: 1 to 64 printable characters
  std::uint32_t uses = 1;
  std::uint64_t until_s = 0;
};

struct Invitation {
  std::string id;  // the key id: 32 hex digits
  InvitationOptions terms;
  SecretBytes<32> key;  // clients take it in base64url
};

// `folder` is that of acme.db. It is durable when this returns, and a running front end takes it
// at once. `usage` for such a name or no uses; `io`.
Result<Invitation> add_invitation(const std::filesystem::path& folder, InvitationOptions options,
                                  Entropy& entropy);

// `id` may be any text. None where there is no such file, or it is damaged.
std::optional<Invitation> find_invitation(const std::filesystem::path& folder, std::string_view id);

// The ids of those that are there.
std::vector<std::string> invitation_ids(const std::filesystem::path& folder);
void erase_invitation(const std::filesystem::path& folder, std::string_view id);

}  // namespace quorate::front_end
