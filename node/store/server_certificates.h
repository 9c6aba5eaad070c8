// The newest X.509 certificate that this node approved for each server and issuing CA: what ends next.

#pragma once

#include <string>
#include <vector>

#include "platform/sql/database.h"

namespace quorate::store {

struct ServerCertificate {
  std::string name;
  ByteArray<32> request_id;
  std::uint64_t valid_after;
  std::uint64_t valid_before;
};

// The thousand that end first, in that order. One that has ended is among them for a week.
[[nodiscard]] Result<std::vector<ServerCertificate>> server_certificates(
    Database& database, const ByteArray<32>& root_id, std::uint64_t now_s);

// Replaces that of its name, unless that began later. In a transaction of the caller's.
[[nodiscard]] Status put_server_certificate(Database& database, const ByteArray<32>& root_id,
                                            const ServerCertificate& certificate,
                                            std::uint64_t now_s);

}  // namespace quorate::store
