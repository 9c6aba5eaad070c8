// The roots that a node is or was a member of, each with its newest certified record and the node's sealed
// share.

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
  Bytes record;                      // epoch record
  std::optional<SealedShare> share;  // none: it was lost, given up or retired
};

class Roots {
 public:
  explicit Roots(Database& database) : database_(database) {}

  Result<std::vector<RootRow>> all();  // by name
  Result<std::optional<RootRow>> find(const std::string& name);
  Result<std::optional<std::string>> name_of(const ByteArray<32>& root_id);
  // Inserts, or writes over the root of the same name. Inside a transaction of the caller's.
  Status put(const RootRow& row);

 private:
  Database& database_;
};

// Which clients a change of a root would hurt. Refusals for a node's state stand in no ledger, nor
// does a channel's version, so nothing else remembers them. One row for a client, root and reason.

struct SeenClient {
  enum class Why : std::uint8_t { old_release = 1, turned_away = 2 };  // as in the database
  Why why;
  ByteArray<32> identity;
  std::uint64_t period;  // old_release: the epoch; turned_away: `from` of the retirement
  std::uint64_t time_s;
};

Result<std::vector<SeenClient>> seen_clients(Database& database, const ByteArray<32>& root_id);
// Inside a transaction of the caller's.
Status put_seen_client(Database& database, const ByteArray<32>& root_id, const SeenClient& client);

// The newest X.509 certificate that this node approved for each server and issuing CA: what ends next.

struct ServerCertificate {
  std::string name;
  ByteArray<32> request_id;
  std::uint64_t valid_after;
  std::uint64_t valid_before;
};

// The thousand that end first, in that order. One that has ended is among them for a week.
Result<std::vector<ServerCertificate>> server_certificates(Database& database,
                                                           const ByteArray<32>& root_id,
                                                           std::uint64_t now_s);

// Replaces that of its name, unless that began later. In a transaction of the caller's.
Status put_server_certificate(Database& database, const ByteArray<32>& root_id,
                              const ServerCertificate& certificate, std::uint64_t now_s);

// Other nodes' cards, as they were signed. Whoever reads them verifies them.

Result<std::vector<layout::Signed>> node_cards(Database& database);
// In the place of all before, inside a transaction of the caller's.
Status put_node_cards(Database& database, const std::vector<layout::Signed>& cards);

}  // namespace quorate::store
