// Stores the roots of which a node is or was a member, each with the record of its newest activated
// epoch and the node's sealed share. This file also covers three small tables: clients that use a
// root, server certificates, and other nodes' cards.
//
// All writes must run inside the caller's transaction.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "node/store/ceremonies.h"
#include "platform/sql/database.h"
#include "proto/encoding/labelled.h"

namespace quorate::store {

struct RootRow {
  std::string name;
  ByteArray<32> root_id{};
  Hash ceremony{};
  Bytes record;                      // The encoded epoch record.
  std::optional<SealedShare> share;  // Absent if the share was lost, given up or retired.
};

class Roots {
 public:
  explicit Roots(sql::Database& database) : database_(database) {}

  Result<std::vector<RootRow>> all();  // Sorted by name.
  Result<std::optional<RootRow>> find(const std::string& name);
  Result<std::optional<std::string>> name_of(const ByteArray<32>& root_id);
  // Inserts the root, or replaces the root with the same name.
  Status put(const RootRow& row);

 private:
  sql::Database& database_;
};

// A client that a change to a root would break: it runs an old release, or it was refused because
// the root is turned off. The ledger records neither protocol versions nor refusals caused by the
// node's state, so this is the only trace. There is one row per client, root and reason.
struct SeenClient {
  enum class Cause : std::uint8_t { old_release = 1, turned_away = 2 };  // Stored values.
  Cause why;
  ByteArray<32> identity;
  std::uint64_t period;  // The epoch for `old_release`; the retirement's `from` for `turned_away`.
  std::uint64_t time_s;
};

Result<std::vector<SeenClient>> seen_clients(sql::Database& database, const ByteArray<32>& root_id);
// Inserts the row, or updates its `period` and `time_s`.
Status put_seen_client(sql::Database& database, const ByteArray<32>& root_id,
                       const SeenClient& client);

// The newest X.509 certificate that this node approved for a server or an issuing CA. These rows
// let the node report which certificates expire next.
struct ServerCertificate {
  std::string name;
  ByteArray<32> request_id;
  std::uint64_t valid_after;
  std::uint64_t valid_before;
};

// Returns up to 1,000 certificates, earliest expiry first. An expired one is listed for a week.
Result<std::vector<ServerCertificate>> server_certificates(sql::Database& database,
                                                           const ByteArray<32>& root_id,
                                                           std::uint64_t now_s);

// Replaces the certificate with the same name, unless the stored one has a later `valid_after`.
// Also deletes the root's rows that expired at least a week ago.
Status put_server_certificate(sql::Database& database, const ByteArray<32>& root_id,
                              const ServerCertificate& certificate, std::uint64_t now_s);

// Returns the other nodes' signed cards. The caller must verify the signatures.
Result<std::vector<encoding::Signed>> node_cards(sql::Database& database);
// Replaces all stored cards.
Status put_node_cards(sql::Database& database, const std::vector<encoding::Signed>& cards);

}  // namespace quorate::store
