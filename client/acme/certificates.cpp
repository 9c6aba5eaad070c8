#include "client/acme/sql.h"
#include "proto/encoding/sha256.h"

namespace quorate::front_end {
namespace {

CertificateRow certificate_row(const store::Query& row) {
  return {.root = id_at(row, 2),
          .serial = row.blob(1),
          .order = id_at(row, 3),
          .account = id_at(row, 4),
          .names = id_at(row, 5),
          .profile = row.text(6),
          .node_profile = row.text(7),
          .valid_after_s = number_at(row, 8),
          .valid_before_s = number_at(row, 9),
          .der = row.blob(13),
          .issuers = row.text(14)};
}

RevocationRow revocation_row(const store::Query& row) {
  return {.root = id_at(row, 1),
          .serial = row.blob(2),
          .request = row.blob(8),
          .asked_s = number_at(row, 3),
          .valid_before_s = number_at(row, 4),
          .lost_key = row.is_null(7) ? std::nullopt : std::optional(id_at(row, 7)),
          .subscriber = row.text(9)};
}

LateCertificate late_certificate(const store::Query& row) {
  return {number_at(row, 0), row.blob(1), number_at(row, 2)};
}

}  // namespace

std::optional<CertificateRow> Store::certificate(ByteView serial) {
  return first_of(rows(certificate_row,
                       "SELECT c.*, i.pem FROM certificates c JOIN issuers i ON i.hash = c.issuers"
                       " WHERE c.serial = ?1",
                       serial));
}

std::optional<CertificateRow> Store::certificate_of(const Id& order) {
  return first_of(rows(certificate_row,
                       "SELECT c.*, i.pem FROM certificates c JOIN issuers i ON i.hash = c.issuers"
                       " WHERE c.order_id = ?1",
                       order));
}

void Store::add(const CertificateRow& certificate) {
  if (!rows(only_number, "SELECT number FROM certificates WHERE serial = ?1", certificate.serial)
           .empty()) {
    return;
  }
  const Id issuers = layout::sha256({bytes_of(certificate.issuers)});
  write("INSERT OR IGNORE INTO issuers VALUES (?1, ?2)", issuers, certificate.issuers);
  write("UPDATE certificates SET stage = 2, due = valid_before + ?2 WHERE names = ?1 AND stage < 2",
        certificate.names, certificate_kept_s);
  write(
      "INSERT INTO certificates VALUES"
      " (NULL, ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, 0, ?9 - (?9 - ?8) / 6, ?10, ?11)",
      certificate.serial, certificate.root, certificate.order, certificate.account,
      certificate.names, certificate.profile, certificate.node_profile, certificate.valid_after_s,
      certificate.valid_before_s, issuers, certificate.der);
}

std::map<std::string, std::uint64_t> Store::unrenewed() {
  std::map<std::string, std::uint64_t> counts;
  select("SELECT * FROM unrenewed",
         [&](const store::Query& row) { counts[row.text(0)] = number_at(row, 1); });
  return counts;
}

std::vector<LateCertificate> Store::late_certificates(const Id& root, std::uint64_t after,
                                                      std::size_t most) {
  return rows(late_certificate,
              "SELECT number, serial, valid_before FROM certificates INDEXED BY certificates_late"
              " WHERE root = ?1 AND stage = 1 AND number > ?2 ORDER BY number LIMIT ?3",
              root, after, most);
}

void Store::expect_no_renewal(const Id& root, ByteView serial) {
  write(
      "UPDATE certificates SET stage = 2, due = valid_before + ?3 WHERE serial = ?2 AND root = ?1",
      root, serial, certificate_kept_s);
}

bool Store::sweep_certificates(std::uint64_t now_s) {
  const std::vector<std::uint64_t> due =
      rows(only_number, "SELECT number FROM certificates WHERE due <= ?1 ORDER BY due LIMIT ?2",
           now_s, rows_per_sweep);
  for (const std::uint64_t number : due) {
    write("DELETE FROM certificates WHERE number = ?1 AND stage = 2", number);
    write(
        "UPDATE certificates SET stage = stage + 1, due = valid_before + stage * ?2"
        " WHERE number = ?1",
        number, certificate_kept_s);
  }
  return !due.empty();
}

bool Store::has_revocation(const Id& root, ByteView serial) {
  return !rows(only_number, "SELECT number FROM revocations WHERE root = ?1 AND serial = ?2", root,
               serial)
              .empty();
}

bool Store::is_lost_key(const Id& key) {
  return !rows(only_number, "SELECT number FROM revocations WHERE lost_key = ?1 LIMIT 1", key)
              .empty();
}

// It gets the turn after its subscriber's last, or else the one that is being served.
void Store::add(const RevocationRow& revocation) {
  const auto after_own =
      first_of(rows(only_number,
                    "SELECT turn + 1 FROM revocations INDEXED BY revocations_by_subscriber"
                    " WHERE root = ?1 AND subscriber = ?2 AND waits = 1 ORDER BY turn DESC LIMIT 1",
                    revocation.root, revocation.subscriber));
  const auto served = first_of(rows(only_number,
                                    "SELECT turn FROM revocations INDEXED BY revocations_in_turn"
                                    " WHERE root = ?1 AND waits = 1 ORDER BY turn LIMIT 1",
                                    revocation.root));
  write("INSERT OR IGNORE INTO revocations VALUES (NULL, ?1, ?2, ?3, ?4, 1, ?4, ?5, ?6, ?7, ?8)",
        revocation.root, revocation.serial, revocation.asked_s, revocation.valid_before_s,
        revocation.lost_key, revocation.request, revocation.subscriber,
        after_own.value_or(served.value_or(0)));
  expect_no_renewal(revocation.root, revocation.serial);
}

std::vector<RevocationRow> Store::waiting_revocations(const Id& root, std::size_t most) {
  return rows(revocation_row,
              "SELECT * FROM revocations INDEXED BY revocations_in_turn"
              " WHERE root = ?1 AND waits = 1 ORDER BY turn, number LIMIT ?2",
              root, most);
}

std::optional<std::uint64_t> Store::oldest_revocation_s(const Id& root) {
  return first_of(rows(only_number,
                       "SELECT asked FROM revocations INDEXED BY revocations_waiting"
                       " WHERE root = ?1 AND waits = 1 ORDER BY number LIMIT 1",
                       root));
}

void Store::stop_waiting(const Id& root, ByteView serial) {
  write(
      "UPDATE revocations SET waits = 0, due = valid_before + ?3, request = x''"
      " WHERE root = ?1 AND serial = ?2",
      root, serial, certificate_kept_s);
}

bool Store::sweep_revocations(std::uint64_t now_s) {
  const std::vector<RevocationRow> due =
      rows(revocation_row, "SELECT * FROM revocations WHERE due <= ?1 ORDER BY due LIMIT ?2", now_s,
           rows_per_sweep);
  for (const RevocationRow& one : due) {
    write("DELETE FROM revocations WHERE root = ?1 AND serial = ?2 AND waits = 0", one.root,
          one.serial);
    stop_waiting(one.root, one.serial);
  }
  return !due.empty();
}

}  // namespace quorate::front_end
