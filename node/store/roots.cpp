#include "node/store/roots.h"

#include <algorithm>

#include "crypto/base/printable.h"

namespace quorate::store {
namespace {

// Rejects control characters, because root names end up in messages and line-based files. No
// release stores such a name, so it can only come from a modified database.
Result<std::string> read_root_name(const sql::Query& row) {
  std::string name = row.text(0);
  if (std::ranges::none_of(name, [](unsigned char c) { return c < 0x20 || c == 0x7f; }))
    return name;
  return fail(Code::io, "a root in the node's database has a control character in its name, " +
                            printable(name.substr(0, 100)) +
                            ": if the table `root` was changed, undo that");
}

Result<RootRow> read_root(const sql::Query& row) {
  RootRow root;
  QUORATE_TRY(root.name, read_root_name(row));
  QUORATE_TRY(root.root_id, sql::exactly<32>(row.blob(1)));
  QUORATE_TRY(root.ceremony, sql::exactly<32>(row.blob(2)));
  root.record = row.blob(3);
  if (!row.is_null(4)) {
    QUORATE_TRY(const auto key_id, sql::exactly<16>(row.blob(4)));
    root.share = SealedShare{key_id, row.blob(5)};
  }
  return root;
}

std::int64_t a_week_before(std::uint64_t now_s) {
  return static_cast<std::int64_t>(now_s) - std::int64_t{7} * 86'400;
}

}  // namespace

Result<std::vector<RootRow>> Roots::all() {
  return database_.all(
      read_root,
      "SELECT name, root_id, ceremony, record, share_key, share FROM root ORDER BY name");
}

Result<std::optional<std::string>> Roots::name_of(const ByteArray<32>& root_id) {
  return database_.first(read_root_name, "SELECT name FROM root WHERE root_id = ?1", root_id);
}

Result<std::optional<RootRow>> Roots::find(const std::string& name) {
  return database_.first(
      read_root,
      "SELECT name, root_id, ceremony, record, share_key, share FROM root WHERE name = ?1", name);
}

Status Roots::put(const RootRow& row) {
  return database_.run(
      "INSERT INTO root (name, root_id, ceremony, record, share_key, share) VALUES (?1, ?2, ?3, "
      "?4, ?5, ?6) ON CONFLICT (name) DO UPDATE SET root_id = ?2, ceremony = ?3, record = ?4, "
      "share_key = ?5, share = ?6",
      row.name, row.root_id, row.ceremony, row.record, key_of(row.share), blob_of(row.share));
}

Result<std::vector<SeenClient>> seen_clients(sql::Database& database,
                                             const ByteArray<32>& root_id) {
  return database.all(
      sql::row_of<SeenClient, SeenClient::Cause, ByteArray<32>, std::uint64_t, std::uint64_t>,
      "SELECT why, identity, period, time FROM seen_client WHERE root_id = ?1 ORDER BY why, "
      "identity",
      root_id);
}

Status put_seen_client(sql::Database& database, const ByteArray<32>& root_id,
                       const SeenClient& client) {
  return database.run(
      "INSERT INTO seen_client (root_id, why, identity, period, time) VALUES (?1, ?2, ?3, ?4, ?5) "
      "ON CONFLICT (root_id, why, identity) DO UPDATE SET period = ?4, time = ?5",
      root_id, client.why, client.identity, client.period, client.time_s);
}

Result<std::vector<ServerCertificate>> server_certificates(sql::Database& database,
                                                           const ByteArray<32>& root_id,
                                                           std::uint64_t now_s) {
  return database.all(
      sql::row_of<ServerCertificate, std::string, ByteArray<32>, std::uint64_t, std::uint64_t>,
      "SELECT name, request_id, valid_after, valid_before FROM server_certificate WHERE root_id = "
      "?1 AND valid_before > ?2 ORDER BY valid_before, name LIMIT 1000",
      root_id, a_week_before(now_s));
}

Status put_server_certificate(sql::Database& database, const ByteArray<32>& root_id,
                              const ServerCertificate& certificate, std::uint64_t now_s) {
  QUORATE_CHECK(
      database.run("DELETE FROM server_certificate WHERE root_id = ?1 AND valid_before <= ?2",
                   root_id, a_week_before(now_s)));
  return database.run(
      "INSERT INTO server_certificate (root_id, name, request_id, valid_after, valid_before) "
      "VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT (root_id, name) DO UPDATE SET request_id = ?3, "
      "valid_after = ?4, valid_before = ?5 WHERE server_certificate.valid_after <= ?4",
      root_id, certificate.name, certificate.request_id, certificate.valid_after,
      certificate.valid_before);
}

Result<std::vector<encoding::Signed>> node_cards(sql::Database& database) {
  const auto read = +[](const sql::Query& row) -> Result<encoding::Signed> {
    // A signature of the wrong size becomes all zeros, which the caller's verification rejects.
    return encoding::Signed{row.blob(0), sql::exactly<64>(row.blob(1)).value_or(ByteArray<64>{})};
  };
  return database.all(read, "SELECT body, signature FROM node_card ORDER BY rowid");
}

Status put_node_cards(sql::Database& database, const std::vector<encoding::Signed>& cards) {
  QUORATE_CHECK(database.run("DELETE FROM node_card"));
  std::int64_t index = 0;
  for (const encoding::Signed& card : cards) {
    QUORATE_CHECK(database.run("INSERT INTO node_card (rowid, body, signature) VALUES (?1, ?2, ?3)",
                               ++index, card.body, card.signature));
  }
  return Done{};
}

}  // namespace quorate::store
