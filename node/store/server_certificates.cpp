#include "node/store/server_certificates.h"

#include "node/store/exactly.h"
#include "node/store/read_rows.h"

namespace quorate::store {

namespace {

std::int64_t a_week_before(std::uint64_t now_s) {
  return static_cast<std::int64_t>(now_s) - std::int64_t{7} * 86'400;
}

}  // namespace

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

}  // namespace quorate::store
