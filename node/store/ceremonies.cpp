#include "node/store/ceremonies.h"

#include "crypto/base/invariant.h"
#include "node/store/exactly.h"
#include "node/store/read_rows.h"
#include "proto/encoding/layout.h"

namespace quorate::store {
namespace {

constexpr const char* columns =
    "SELECT id, proposal, root, not_after, state, hello, receive_keys, hellos, deal, deals, answer,"
    " record, candidate_key, candidate, confirms FROM ceremony ";

Bytes encode(const std::vector<Signed>& messages) {
  layout::Writer writer;
  writer.count(messages.size());
  for (const Signed& message : messages) writer.blob(message.body).raw(message.signature);
  return std::move(writer).bytes();
}

Bytes encode(const std::optional<Signed>& message) {
  return message ? encode(std::vector<Signed>{*message}) : encode(std::vector<Signed>{});
}

Result<std::vector<Signed>> decode(ByteView bytes) {
  layout::Reader reader(bytes);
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

Result<CeremonyRow> read(const Query& row) {
  CeremonyRow ceremony;
  QUORATE_TRY(ceremony.id, exactly<32>(row.view(0)));
  ceremony.proposal = row.blob(1);
  ceremony.root = row.text(2);
  ceremony.not_after = static_cast<std::uint64_t>(row.integer(3));
  const std::int64_t state = row.integer(4);
  if (state < 1 || state > 5) return fail(Code::io, "a ceremony of no known state");
  ceremony.state = static_cast<CeremonyState>(state);
  QUORATE_TRY(ceremony.hello, decode_one(row.view(5)));
  ceremony.receive_keys = row.blob(6);
  QUORATE_TRY(ceremony.hellos, decode(row.view(7)));
  QUORATE_TRY(ceremony.deal, decode_one(row.view(8)));
  QUORATE_TRY(ceremony.deals, decode(row.view(9)));
  QUORATE_TRY(ceremony.answer, decode_one(row.view(10)));
  ceremony.record = row.blob(11);
  if (!row.is_null(12)) {
    QUORATE_TRY(const auto key_id, exactly<16>(row.view(12)));
    ceremony.candidate = SealedShare{key_id, row.blob(13)};
  }
  QUORATE_TRY(ceremony.confirms, decode(row.view(14)));
  const bool lacks_deal = ceremony.state == CeremonyState::dealt && !ceremony.deal;
  const bool lacks_answer =
      (ceremony.state == CeremonyState::confirmed || ceremony.state == CeremonyState::aborted) &&
      !ceremony.answer;
  if (lacks_deal || lacks_answer) {
    return fail(Code::io, "a ceremony in the node's database lacks what its state needs");
  }
  return ceremony;
}

Result<std::vector<CeremonyRow>> read_all(Query& query) {
  return read_rows<CeremonyRow>(query, read);
}

Result<std::optional<CeremonyRow>> read_first(Query& query) {
  QUORATE_TRY(const bool has_row, query.step());
  if (!has_row) return std::optional<CeremonyRow>();
  QUORATE_TRY(CeremonyRow row, read(query));
  return std::optional(std::move(row));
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
  QUORATE_TRY(Query query, database_.query(sql.c_str()));
  return read_first(query.bind(1, id));
}

Result<std::optional<CeremonyRow>> Ceremonies::certified(const Hash& transcript) {
  // A record ends in its transcript. Each is the expression that its schema has an index on.
  static const std::string on_sqlite =
      std::string(columns) + "WHERE substr(record, -32) = ?1 AND +state = 4";
  static const std::string on_postgres =
      std::string(columns) +
      "WHERE substr(record, length(record) - 31) = ?1 AND +state = 4 ORDER BY number";
  const std::string& sql = database_.dialect() == Dialect::sqlite ? on_sqlite : on_postgres;
  QUORATE_TRY(Query query, database_.query(sql.c_str()));
  return read_first(query.bind(1, transcript));
}

Result<std::vector<CeremonyRow>> Ceremonies::unfinished(const std::string& root) {
  static const std::string sql =
      std::string(columns) + "WHERE state IN (1, 2, 3) AND root = ?1 ORDER BY number";
  QUORATE_TRY(Query query, database_.query(sql.c_str()));
  return read_all(query.bind(1, root));
}

Result<std::vector<CeremonyRow>> Ceremonies::reshares(const std::string& root) {
  static const std::string sql =
      std::string(columns) +
      "WHERE state IN (1, 2, 3, 4, 5) AND root = ?1 AND substr(proposal, 2, 1) IN (?2, ?3)"
      " ORDER BY state, number";
  QUORATE_TRY(Query query, database_.query(sql.c_str()));
  return read_all(query.bind(1, root).bind(2, ByteArray<1>{0x03}).bind(3, ByteArray<1>{0x83}));
}

Result<std::vector<CeremonyRow>> Ceremonies::of_state(CeremonyState state) {
  static const std::string sql = std::string(columns) + "WHERE state = ?1 ORDER BY root, number";
  QUORATE_TRY(Query query, database_.query(sql.c_str()));
  query.bind(1, static_cast<std::int64_t>(state));
  return read_all(query);
}

Result<Ceremonies::Open> Ceremonies::count_open(const std::string& root) {
  QUORATE_TRY(Query query, database_.query("SELECT count(*), count(CASE WHEN root = ?1 THEN 1 END)"
                                           " FROM ceremony WHERE state IN (1, 2)"));
  query.bind(1, root);
  QUORATE_TRY(const bool has_row, query.step());
  if (!has_row) return fail(Code::io, "the node's database gave no count of its open ceremonies");
  return Open{static_cast<std::size_t>(query.integer(1)),
              static_cast<std::size_t>(query.integer(0))};
}

Result<bool> Ceremonies::has_namesake(const Hash& id) {
  QUORATE_TRY(Query query, database_.query("SELECT 1 FROM ceremony WHERE substr(id, 1, 16) = ?1"
                                           " AND id <> ?2"));
  return query.bind(1, ByteView(id).first(16)).bind(2, id).step();
}

Result<std::vector<CeremonyRow>> Ceremonies::newest(std::size_t most) {
  static const std::string sql = std::string(columns) + "ORDER BY number DESC LIMIT ?1";
  QUORATE_TRY(Query query, database_.query(sql.c_str()));
  query.bind(1, static_cast<std::int64_t>(most));
  return read_all(query);
}

Status Ceremonies::put(const CeremonyRow& row) {
  QUORATE_TRY(Query query,
              database_.query(
                  "INSERT INTO ceremony (number, id, proposal, root, not_after, state, hello,"
                  " receive_keys, hellos, deal, deals, answer, record, candidate_key, candidate,"
                  " confirms) VALUES ((SELECT coalesce(max(number), 0) + 1 FROM ceremony),"
                  " ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15)"
                  " ON CONFLICT (id) DO UPDATE SET state = ?5, receive_keys = ?7, hellos = ?8,"
                  " deal = ?9, deals = ?10, answer = ?11, record = ?12, candidate_key = ?13,"
                  " candidate = ?14, confirms = ?15"));
  query.bind(1, row.id)
      .bind(2, row.proposal)
      .bind(3, row.root)
      .bind(4, static_cast<std::int64_t>(row.not_after))
      .bind(5, static_cast<std::int64_t>(row.state))
      .bind(6, encode(row.hello))
      .bind(7, row.receive_keys)
      .bind(8, encode(row.hellos))
      .bind(9, encode(row.deal))
      .bind(10, encode(row.deals))
      .bind(11, encode(row.answer))
      .bind(12, row.record)
      .bind(15, encode(row.confirms));
  if (row.candidate) {
    query.bind(13, row.candidate->key_id).bind(14, row.candidate->blob);
  } else {
    query.bind_null(13).bind_null(14);
  }
  return query.run();
}

Result<std::vector<MarkRow>> Marks::all(Mark mark) {
  QUORATE_TRY(
      Query query,
      database_.query("SELECT ceremony, root, number FROM mark WHERE mark = ?1 ORDER BY ceremony"));
  query.bind(1, static_cast<std::int64_t>(mark));
  return read_rows<MarkRow>(query, [&](const Query& row) -> Result<MarkRow> {
    QUORATE_TRY(const layout::Hash ceremony, exactly<32>(row.blob(0)));
    return MarkRow{mark, ceremony, row.text(1), static_cast<std::uint64_t>(row.integer(2))};
  });
}

Result<std::vector<MarkRow>> Marks::of_root(Mark mark, const std::string& root) {
  QUORATE_TRY(std::vector<MarkRow> rows, all(mark));
  std::erase_if(rows, [&](const MarkRow& row) { return row.root != root; });
  return rows;
}

Result<bool> Marks::has(Mark mark, const layout::Hash& ceremony) {
  QUORATE_TRY(Query query, database_.query("SELECT 1 FROM mark WHERE mark = ?1 AND ceremony = ?2"));
  return query.bind(1, static_cast<std::int64_t>(mark)).bind(2, ceremony).step();
}

Status Marks::put(const MarkRow& row) {
  QUORATE_TRY(Query query, database_.query("INSERT INTO mark (mark, ceremony, root, number)"
                                           " VALUES (?1, ?2, ?3, ?4) ON CONFLICT (mark, ceremony)"
                                           " DO UPDATE SET root = ?3, number = ?4"));
  query.bind(1, static_cast<std::int64_t>(row.mark)).bind(2, row.ceremony).bind(3, row.root);
  return query.bind(4, static_cast<std::int64_t>(row.number)).run();
}

Status Marks::remove(Mark mark, const layout::Hash& ceremony) {
  QUORATE_TRY(Query query, database_.query("DELETE FROM mark WHERE mark = ?1 AND ceremony = ?2"));
  return query.bind(1, static_cast<std::int64_t>(mark)).bind(2, ceremony).run();
}

Status Consents::put(const layout::Hash& id, const std::vector<Consent>& consents) {
  QUORATE_TRY(Query before, database_.query("DELETE FROM consent WHERE id = ?1"));
  QUORATE_CHECK(before.bind(1, id).run());
  std::int64_t index = 0;
  for (const Consent& consent : consents) {
    QUORATE_TRY(Query query,
                database_.query("INSERT INTO consent (id, place, role, person, signature)"
                                " VALUES (?1, ?2, ?3, ?4, ?5)"));
    query.bind(1, id).bind(2, index++).bind(3, static_cast<std::int64_t>(consent.role));
    QUORATE_CHECK(query.bind(4, consent.person).bind(5, consent.signature).run());
  }
  return Done{};
}

Result<std::vector<Bytes>> Consents::administrators(const layout::Hash& id) {
  QUORATE_TRY(
      Query query,
      database_.query("SELECT signature FROM consent WHERE id = ?1 AND role = 1 ORDER BY place"));
  return read_rows<Bytes>(query.bind(1, id),
                          [](const Query& row) -> Result<Bytes> { return row.blob(0); });
}

Result<std::vector<WaitingRow>> Consents::waiting() {
  QUORATE_TRY(Query query, database_.query("SELECT id, what, root, body, not_after, rejected"
                                           " FROM waiting ORDER BY not_after, id"));
  return read_rows<WaitingRow>(query, [](const Query& row) -> Result<WaitingRow> {
    QUORATE_TRY(const layout::Hash id, exactly<32>(row.blob(0)));
    return WaitingRow{id,
                      row.text(1),
                      row.text(2),
                      row.blob(3),
                      static_cast<std::uint64_t>(row.integer(4)),
                      row.integer(5) != 0};
  });
}

Result<std::optional<WaitingRow>> Consents::waiting(const layout::Hash& id) {
  QUORATE_TRY(std::vector<WaitingRow> rows, waiting());
  for (WaitingRow& row : rows) {
    if (row.id == id) return std::optional(std::move(row));
  }
  return std::optional<WaitingRow>();
}

Status Consents::put(const WaitingRow& row) {
  QUORATE_TRY(Query query,
              database_.query(
                  "INSERT INTO waiting (id, what, root, body, not_after, rejected)"
                  " VALUES (?1, ?2, ?3, ?4, ?5, ?6) ON CONFLICT (id)"
                  " DO UPDATE SET what = ?2, root = ?3, body = ?4, not_after = ?5, rejected = ?6"));
  query.bind(1, row.id).bind(2, row.what).bind(3, row.root).bind(4, row.body);
  query.bind(5, static_cast<std::int64_t>(row.not_after));
  return query.bind(6, static_cast<std::int64_t>(row.is_rejected)).run();
}

Status Consents::forget_waiting(const layout::Hash& id) {
  QUORATE_TRY(Query query, database_.query("DELETE FROM waiting WHERE id = ?1"));
  QUORATE_CHECK(query.bind(1, id).run());
  return put(id, {});
}

Result<std::vector<HandOverRow>> HandOvers::of_root(const ByteArray<32>& root_id) {
  QUORATE_TRY(Query query,
              database_.query("SELECT transcript, epoch, proposal, since, state FROM handover"
                              " WHERE root_id = ?1 ORDER BY epoch DESC, transcript"));
  return read_rows<HandOverRow>(
      query.bind(1, root_id), [&](const Query& row) -> Result<HandOverRow> {
        QUORATE_TRY(const ByteArray<32> transcript, exactly<32>(row.blob(0)));
        if (row.integer(4) < 0 || row.integer(4) > static_cast<int>(HandOverRow::State::done))
          return fail(Code::io, "a stored hand-over is damaged");
        return HandOverRow{root_id,
                           transcript,
                           static_cast<std::uint64_t>(row.integer(1)),
                           row.blob(2),
                           static_cast<std::uint64_t>(row.integer(3)),
                           static_cast<HandOverRow::State>(row.integer(4))};
      });
}

Status HandOvers::put(const HandOverRow& row) {
  QUORATE_TRY(
      Query query,
      database_.query("INSERT INTO handover (root_id, transcript, epoch, proposal, since, state)"
                      " VALUES (?1, ?2, ?3, ?4, ?5, ?6) ON CONFLICT DO NOTHING"));
  query.bind(1, row.root_id).bind(2, row.transcript).bind(3, static_cast<std::int64_t>(row.epoch));
  query.bind(4, row.proposal).bind(5, static_cast<std::int64_t>(row.since_s));
  return query.bind(6, static_cast<std::int64_t>(row.state)).run();
}

Status HandOvers::end_waiting(const ByteArray<32>& root_id, std::uint64_t epoch,
                              HandOverRow::State state) {
  QUORATE_TRY(Query query, database_.query("UPDATE handover SET state = ?3"
                                           " WHERE root_id = ?1 AND epoch <= ?2 AND state = 1"));
  query.bind(1, root_id).bind(2, static_cast<std::int64_t>(epoch));
  return query.bind(3, static_cast<std::int64_t>(state)).run();
}

Result<std::vector<RetirementRow>> Retirements::of_root(const ByteArray<32>& root_id) {
  QUORATE_TRY(
      Query query,
      database_.query("SELECT body, ends, done FROM retirement WHERE root_id = ?1 ORDER BY body"));
  return read_rows<RetirementRow>(
      query.bind(1, root_id), [&](const Query& row) -> Result<RetirementRow> {
        return RetirementRow{root_id, row.blob(0), static_cast<std::uint64_t>(row.integer(1)),
                             row.integer(2) != 0};
      });
}

Status Retirements::put(const RetirementRow& row) {
  QUORATE_TRY(Query query, database_.query("INSERT INTO retirement (root_id, body, ends, done)"
                                           " VALUES (?1, ?2, ?3, ?4) ON CONFLICT (root_id, body)"
                                           " DO UPDATE SET ends = ?3, done = ?4"));
  query.bind(1, row.root_id).bind(2, row.body).bind(3, static_cast<std::int64_t>(row.ends));
  return query.bind(4, static_cast<std::int64_t>(row.is_done)).run();
}

}  // namespace quorate::store
