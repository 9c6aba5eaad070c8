#include "node/store/roots.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "node/store/exactly.h"
#include "node/store/read_rows.h"

namespace quorate::store {
namespace {

// Names go into messages and into files of lines. No release has stored one with a control character.
Result<std::string> read_root_name(const Query& row) {
  std::string name = row.text(0);
  if (std::ranges::none_of(name, [](unsigned char c) { return c < 0x20 || c == 0x7f; }))
    return name;
  return fail(Code::io, "a root in the node's database has a control character in its name, " +
                            printable(name.substr(0, 100)) +
                            ": if the table `root` was changed, undo that");
}

Result<RootRow> read_root(const Query& row) {
  RootRow root;
  QUORATE_TRY(root.name, read_root_name(row));
  QUORATE_TRY(root.root_id, exactly<32>(row.blob(1)));
  QUORATE_TRY(root.ceremony, exactly<32>(row.blob(2)));
  root.record = row.blob(3);
  if (!row.is_null(4)) {
    QUORATE_TRY(const auto key_id, exactly<16>(row.blob(4)));
    root.share = SealedShare{key_id, row.blob(5)};
  }
  return root;
}

std::int64_t a_week_before(std::uint64_t now_s) {
  return static_cast<std::int64_t>(now_s) - std::int64_t{7} * 86'400;
}

}  // namespace

Result<std::vector<RootRow>> Roots::all() {
  QUORATE_TRY(Query query,
              database_.query("SELECT name, root_id, ceremony, record, share_key, share FROM root"
                              " ORDER BY name"));
  return read_rows<RootRow>(query, read_root);
}

Result<std::optional<std::string>> Roots::name_of(const ByteArray<32>& root_id) {
  QUORATE_TRY(Query query, database_.query("SELECT name FROM root WHERE root_id = ?1"));
  QUORATE_TRY(const bool has_row, query.bind(1, root_id).step());
  if (!has_row) return std::optional<std::string>();
  QUORATE_TRY(std::string name, read_root_name(query));
  return std::optional(std::move(name));
}

Result<std::optional<RootRow>> Roots::find(const std::string& name) {
  QUORATE_TRY(Query query,
              database_.query("SELECT name, root_id, ceremony, record, share_key, share FROM root"
                              " WHERE name = ?1"));
  query.bind(1, name);
  QUORATE_TRY(const bool has_row, query.step());
  if (!has_row) return std::optional<RootRow>();
  QUORATE_TRY(RootRow row, read_root(query));
  return std::optional<RootRow>(std::move(row));
}

Status Roots::put(const RootRow& row) {
  QUORATE_TRY(Query query,
              database_.query("INSERT INTO root (name, root_id, ceremony, record, share_key, share)"
                              " VALUES (?1, ?2, ?3, ?4, ?5, ?6) ON CONFLICT (name) DO UPDATE SET"
                              " root_id = ?2, ceremony = ?3, record = ?4, share_key = ?5,"
                              " share = ?6"));
  query.bind(1, row.name).bind(2, row.root_id).bind(3, row.ceremony).bind(4, row.record);
  if (row.share) {
    query.bind(5, row.share->key_id).bind(6, row.share->blob);
  } else {
    query.bind_null(5).bind_null(6);
  }
  return query.run();
}

Result<std::vector<SeenClient>> seen_clients(Database& database, const ByteArray<32>& root_id) {
  QUORATE_TRY(Query query, database.query("SELECT why, identity, period, time FROM seen_client"
                                          " WHERE root_id = ?1 ORDER BY why, identity"));
  return read_rows<SeenClient>(query.bind(1, root_id), [](const Query& row) -> Result<SeenClient> {
    QUORATE_TRY(const auto identity, exactly<32>(row.blob(1)));
    return SeenClient{static_cast<SeenClient::Why>(row.integer(0)), identity,
                      static_cast<std::uint64_t>(row.integer(2)),
                      static_cast<std::uint64_t>(row.integer(3))};
  });
}

Status put_seen_client(Database& database, const ByteArray<32>& root_id, const SeenClient& client) {
  QUORATE_TRY(Query query,
              database.query("INSERT INTO seen_client (root_id, why, identity, period, time)"
                             " VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT (root_id, why, identity)"
                             " DO UPDATE SET period = ?4, time = ?5"));
  query.bind(1, root_id).bind(2, static_cast<std::int64_t>(client.why)).bind(3, client.identity);
  query.bind(4, static_cast<std::int64_t>(client.period));
  return query.bind(5, static_cast<std::int64_t>(client.time_s)).run();
}

Result<std::vector<ServerCertificate>> server_certificates(Database& database,
                                                           const ByteArray<32>& root_id,
                                                           std::uint64_t now_s) {
  QUORATE_TRY(
      Query query,
      database.query(
          "SELECT name, request_id, valid_after, valid_before FROM server_certificate WHERE "
          "root_id = ?1 AND valid_before > ?2 ORDER BY valid_before, name LIMIT 1000"));
  query.bind(1, root_id).bind(2, a_week_before(now_s));
  return read_rows<ServerCertificate>(query, [](const Query& row) -> Result<ServerCertificate> {
    QUORATE_TRY(const auto request_id, exactly<32>(row.blob(1)));
    return ServerCertificate{row.text(0), request_id, static_cast<std::uint64_t>(row.integer(2)),
                             static_cast<std::uint64_t>(row.integer(3))};
  });
}

Status put_server_certificate(Database& database, const ByteArray<32>& root_id,
                              const ServerCertificate& certificate, std::uint64_t now_s) {
  QUORATE_TRY(
      Query forget,
      database.query("DELETE FROM server_certificate WHERE root_id = ?1 AND valid_before <= ?2"));
  QUORATE_CHECK(forget.bind(1, root_id).bind(2, a_week_before(now_s)).run());
  QUORATE_TRY(
      Query put,
      database.query(
          "INSERT INTO server_certificate (root_id, name, request_id, valid_after, valid_before)"
          " VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT (root_id, name)"
          " DO UPDATE SET request_id = ?3, valid_after = ?4, valid_before = ?5"
          " WHERE server_certificate.valid_after <= ?4"));
  put.bind(1, root_id).bind(2, certificate.name).bind(3, certificate.request_id);
  put.bind(4, static_cast<std::int64_t>(certificate.valid_after));
  return put.bind(5, static_cast<std::int64_t>(certificate.valid_before)).run();
}

Result<std::vector<layout::Signed>> node_cards(Database& database) {
  QUORATE_TRY(Query query, database.query("SELECT body, signature FROM node_card ORDER BY rowid"));
  return read_rows<layout::Signed>(query, [](const Query& row) -> Result<layout::Signed> {
    // A signature of another size verifies no better than zeros.
    return layout::Signed{row.blob(0), exactly<64>(row.blob(1)).value_or(ByteArray<64>{})};
  });
}

Status put_node_cards(Database& database, const std::vector<layout::Signed>& cards) {
  QUORATE_CHECK(database.run("DELETE FROM node_card"));
  std::int64_t index = 0;
  for (const layout::Signed& one : cards) {
    QUORATE_TRY(
        Query query,
        database.query("INSERT INTO node_card (rowid, body, signature) VALUES (?1, ?2, ?3)"));
    QUORATE_CHECK(query.bind(1, ++index).bind(2, one.body).bind(3, one.signature).run());
  }
  return Done{};
}

}  // namespace quorate::store
