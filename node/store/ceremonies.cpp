#include "node/store/ceremonies.h"

#include "crypto/base/invariant.h"
#include "proto/encoding/layout.h"

namespace quorate::store {
namespace {

constexpr const char* columns =
    "SELECT id, proposal, root, not_after, state, hello, receive_keys, hellos, deal, deals, answer,"
    " record, candidate_key, candidate, confirms FROM ceremony ";

Bytes encode(const std::vector<Signed>& messages) {
  encoding::Writer writer;
  writer.count(messages.size());
  for (const Signed& message : messages) writer.blob(message.body).raw(message.signature);
  return std::move(writer).bytes();
}

Bytes encode(const std::optional<Signed>& message) {
  return message ? encode(std::vector<Signed>{*message}) : encode(std::vector<Signed>{});
}

Result<std::vector<Signed>> decode(ByteView bytes) {
  encoding::Reader reader(bytes);
  QUORATE_TRY(const std::uint16_t count, reader.count(64, "messages"));
  std::vector<Signed> messages;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ByteView body, reader.blob(1U << 20, "body"));
    QUORATE_TRY(const ed25519::Signature signature, reader.array<64>("signature"));
    messages.push_back({Bytes(body.begin(), body.end()), signature});
  }
  QUORATE_CHECK(reader.finish("the messages"));
  return messages;
}

Result<std::optional<Signed>> decode_one(ByteView bytes) {
  QUORATE_TRY(std::vector<Signed> messages, decode(bytes));
  if (messages.empty()) return std::optional<Signed>();
  return std::optional<Signed>(std::move(messages.front()));
}

// Decodes a row selected with `columns`. Callers dereference `deal` and `answer` depending on the
// state, so a row that lacks the message for its state is rejected as damaged.
Result<CeremonyRow> read(const sql::Query& row) {
  CeremonyRow ceremony;
  QUORATE_TRY(ceremony.id, sql::exactly<32>(row.view(0)));
  ceremony.proposal = row.blob(1);
  ceremony.root = row.text(2);
  ceremony.not_after = row.number(3);
  const std::int64_t state = row.integer(4);
  if (state < 1 || state > 5)
    return fail(Code::io,
                "the node's database is damaged: a stored ceremony has an unknown state; replace "
                "the node, and never restore it from a backup");
  ceremony.state = static_cast<CeremonyState>(state);
  QUORATE_TRY(ceremony.hello, decode_one(row.view(5)));
  ceremony.receive_keys = row.blob(6);
  QUORATE_TRY(ceremony.hellos, decode(row.view(7)));
  QUORATE_TRY(ceremony.deal, decode_one(row.view(8)));
  QUORATE_TRY(ceremony.deals, decode(row.view(9)));
  QUORATE_TRY(ceremony.answer, decode_one(row.view(10)));
  ceremony.record = row.blob(11);
  if (!row.is_null(12)) {
    QUORATE_TRY(const auto key_id, sql::exactly<16>(row.view(12)));
    ceremony.candidate = SealedShare{key_id, row.blob(13)};
  }
  QUORATE_TRY(ceremony.confirms, decode(row.view(14)));
  const bool lacks_deal = ceremony.state == CeremonyState::dealt && !ceremony.deal;
  const bool lacks_answer =
      (ceremony.state == CeremonyState::confirmed || ceremony.state == CeremonyState::aborted) &&
      !ceremony.answer;
  if (lacks_deal || lacks_answer) {
    return fail(Code::io,
                "the node's database is damaged: a stored ceremony lacks its deal or its response; "
                "replace the node, and never restore it from a backup");
  }
  return ceremony;
}

Result<HandOverRow> read_handover(const sql::Query& row) {
  if (row.integer(5) < 0 || row.integer(5) > static_cast<int>(HandOverRow::State::done))
    return fail(Code::io,
                "a stored hand-over is damaged in the node's database; replace the node, and never "
                "restore it from a backup");
  return sql::row_of<HandOverRow, Hash, Hash, std::uint64_t, Bytes, std::uint64_t,
                     HandOverRow::State>(row);
}

}  // namespace

std::string_view name(CeremonyState state) {
  switch (state) {
    case CeremonyState::hello_sent: return "hello_sent";
    case CeremonyState::dealt: return "dealt";
    case CeremonyState::confirmed: return "confirmed";
    case CeremonyState::active: return "active";
    case CeremonyState::aborted: return "aborted";
  }
  QUORATE_INVARIANT(false);
}

Result<std::optional<CeremonyRow>> Ceremonies::find(const Hash& id) {
  static const std::string sql = std::string(columns) + "WHERE id = ?1";
  return database_.first(read, sql.c_str(), id);
}

Result<std::optional<CeremonyRow>> Ceremonies::certified(const Hash& transcript) {
  // The transcript hash is the last 32 bytes of an epoch record. Each query spells this exactly as
  // the index `ceremony_by_transcript` does in its dialect, so that the index is used.
  static const std::string on_sqlite =
      std::string(columns) + "WHERE substr(record, -32) = ?1 AND +state = 4";
  static const std::string on_postgres =
      std::string(columns) +
      "WHERE substr(record, length(record) - 31) = ?1 AND +state = 4 ORDER BY number";
  const std::string& sql = database_.dialect() == sql::Dialect::sqlite ? on_sqlite : on_postgres;
  return database_.first(read, sql.c_str(), transcript);
}

Result<std::vector<CeremonyRow>> Ceremonies::unfinished(const std::string& root) {
  static const std::string sql =
      std::string(columns) + "WHERE state IN (1, 2, 3) AND root = ?1 ORDER BY number";
  return database_.all(read, sql.c_str(), root);
}

Result<std::vector<CeremonyRow>> Ceremonies::reshares(const std::string& root) {
  // A proposal's second byte is its kind: 3 for a reshare, plus 0x80 if the root was imported.
  static const std::string sql =
      std::string(columns) +
      "WHERE state IN (1, 2, 3, 4, 5) AND root = ?1 AND substr(proposal, 2, 1) IN (?2, ?3)"
      " ORDER BY state, number";
  return database_.all(read, sql.c_str(), root, ByteArray<1>{0x03}, ByteArray<1>{0x83});
}

Result<std::vector<CeremonyRow>> Ceremonies::of_state(CeremonyState state) {
  static const std::string sql = std::string(columns) + "WHERE state = ?1 ORDER BY root, number";
  return database_.all(read, sql.c_str(), state);
}

Result<Ceremonies::Open> Ceremonies::count_open(const std::string& root) {
  const auto read_open = sql::row_of<Open, std::size_t, std::size_t>;
  QUORATE_TRY(const auto open, database_.first(read_open,
                                               "SELECT count(CASE WHEN root = ?1 THEN 1 END), "
                                               "count(*) FROM ceremony WHERE state IN (1, 2)",
                                               root));
  if (!open)
    return fail(Code::io,
                "the node's database gave no count of its open ceremonies; this is a bug, please "
                "report it");
  return *open;
}

Result<bool> Ceremonies::has_namesake(const Hash& id) {
  return database_.has_row("SELECT 1 FROM ceremony WHERE substr(id, 1, 16) = ?1 AND id <> ?2",
                           ByteView(id).first(16), id);
}

Result<std::vector<CeremonyRow>> Ceremonies::newest(std::size_t max_rows) {
  static const std::string sql = std::string(columns) + "ORDER BY number DESC LIMIT ?1";
  return database_.all(read, sql.c_str(), max_rows);
}

Status Ceremonies::put(const CeremonyRow& row) {
  return database_.run(
      "INSERT INTO ceremony (number, id, proposal, root, not_after, state, hello, receive_keys, "
      "hellos, deal, deals, answer, record, candidate_key, candidate, confirms) VALUES ((SELECT "
      "coalesce(max(number), 0) + 1 FROM ceremony), ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, "
      "?12, ?13, ?14, ?15) ON CONFLICT (id) DO UPDATE SET state = ?5, receive_keys = ?7, hellos = "
      "?8, deal = ?9, deals = ?10, answer = ?11, record = ?12, candidate_key = ?13, candidate = "
      "?14, confirms = ?15",
      row.id, row.proposal, row.root, row.not_after, row.state, encode(row.hello), row.receive_keys,
      encode(row.hellos), encode(row.deal), encode(row.deals), encode(row.answer), row.record,
      key_of(row.candidate), blob_of(row.candidate), encode(row.confirms));
}

Result<std::vector<MarkRow>> Marks::all(Mark mark) {
  return database_.all(
      sql::row_of<MarkRow, Mark, Hash, std::string, std::uint64_t>,
      "SELECT mark, ceremony, root, number FROM mark WHERE mark = ?1 ORDER BY ceremony", mark);
}

Result<std::vector<MarkRow>> Marks::of_root(Mark mark, const std::string& root) {
  QUORATE_TRY(std::vector<MarkRow> rows, all(mark));
  std::erase_if(rows, [&](const MarkRow& row) { return row.root != root; });
  return rows;
}

Result<bool> Marks::has(Mark mark, const encoding::Hash& ceremony) {
  return database_.has_row("SELECT 1 FROM mark WHERE mark = ?1 AND ceremony = ?2", mark, ceremony);
}

Status Marks::put(const MarkRow& row) {
  return database_.run(
      "INSERT INTO mark (mark, ceremony, root, number) VALUES (?1, ?2, ?3, ?4) ON CONFLICT (mark, "
      "ceremony) DO UPDATE SET root = ?3, number = ?4",
      row.mark, row.ceremony, row.root, row.number);
}

Status Marks::remove(Mark mark, const encoding::Hash& ceremony) {
  return database_.run("DELETE FROM mark WHERE mark = ?1 AND ceremony = ?2", mark, ceremony);
}

Status Consents::put(const encoding::Hash& id, const std::vector<Consent>& consents) {
  QUORATE_CHECK(database_.run("DELETE FROM consent WHERE id = ?1", id));
  std::int64_t index = 0;
  for (const Consent& consent : consents) {
    QUORATE_CHECK(database_.run(
        "INSERT INTO consent (id, place, role, person, signature) VALUES (?1, ?2, ?3, ?4, ?5)", id,
        index++, consent.role, consent.person, consent.signature));
  }
  return Done{};
}

Result<std::vector<Bytes>> Consents::administrators(const encoding::Hash& id) {
  return database_.all(sql::row_of<Bytes>,
                       "SELECT signature FROM consent WHERE id = ?1 AND role = 1 ORDER BY place",
                       id);
}

Result<std::vector<std::string>> Consents::persons(const encoding::Hash& id) {
  return database_.all(sql::row_of<std::string>,
                       "SELECT person FROM consent WHERE id = ?1 ORDER BY place", id);
}

Result<std::vector<WaitingRow>> Consents::waiting() {
  return database_.all(
      sql::row_of<WaitingRow, Hash, std::string, std::string, Bytes, std::uint64_t, bool>,
      "SELECT id, what, root, body, not_after, rejected FROM waiting ORDER BY not_after, id");
}

Result<std::optional<WaitingRow>> Consents::waiting(const encoding::Hash& id) {
  QUORATE_TRY(std::vector<WaitingRow> rows, waiting());
  for (WaitingRow& row : rows) {
    if (row.id == id) return std::optional(std::move(row));
  }
  return std::optional<WaitingRow>();
}

Status Consents::put(const WaitingRow& row) {
  return database_.run(
      "INSERT INTO waiting (id, what, root, body, not_after, rejected) VALUES (?1, ?2, ?3, ?4, ?5, "
      "?6) ON CONFLICT (id) DO UPDATE SET what = ?2, root = ?3, body = ?4, not_after = ?5, "
      "rejected = ?6",
      row.id, row.what, row.root, row.body, row.not_after, row.is_rejected);
}

Status Consents::forget_waiting(const encoding::Hash& id) {
  QUORATE_CHECK(database_.run("DELETE FROM waiting WHERE id = ?1", id));
  return put(id, {});
}

Result<std::vector<HandOverRow>> HandOvers::of_root(const ByteArray<32>& root_id) {
  return database_.all(read_handover,
                       "SELECT root_id, transcript, epoch, proposal, since, state FROM handover "
                       "WHERE root_id = ?1 ORDER BY epoch DESC, transcript",
                       root_id);
}

Status HandOvers::put(const HandOverRow& row) {
  return database_.run(
      "INSERT INTO handover (root_id, transcript, epoch, proposal, since, state) VALUES (?1, ?2, "
      "?3, ?4, ?5, ?6) ON CONFLICT DO NOTHING",
      row.root_id, row.transcript, row.epoch, row.proposal, row.since_s, row.state);
}

Status HandOvers::end_waiting(const ByteArray<32>& root_id, std::uint64_t epoch,
                              HandOverRow::State state) {
  return database_.run(
      "UPDATE handover SET state = ?3 WHERE root_id = ?1 AND epoch <= ?2 AND state = 1", root_id,
      epoch, state);
}

Result<std::vector<RetirementRow>> Retirements::of_root(const ByteArray<32>& root_id) {
  return database_.all(
      sql::row_of<RetirementRow, Hash, Bytes, std::uint64_t, bool>,
      "SELECT root_id, body, ends, done FROM retirement WHERE root_id = ?1 ORDER BY body", root_id);
}

Status Retirements::put(const RetirementRow& row) {
  return database_.run(
      "INSERT INTO retirement (root_id, body, ends, done) VALUES (?1, ?2, ?3, ?4) ON CONFLICT "
      "(root_id, body) DO UPDATE SET ends = ?3, done = ?4",
      row.root_id, row.body, row.ends, row.is_done);
}

}  // namespace quorate::store
