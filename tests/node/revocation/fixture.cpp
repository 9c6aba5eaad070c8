#include "tests/node/revocation/fixture.h"

#include "crypto/base/hex.h"
#include "platform/sql/sqlite.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/canonical_json.h"
#include "proto/statement/statement.h"
#include "proto/statement/x509.h"

namespace quorate::testing {

using nlohmann::json;
using statement::Kind;

ed25519::SigningKey root_key(std::uint8_t n) {
  ByteArray<32> seed{};
  seed.fill(n);
  return ed25519::SigningKey(SecretBytes<32>(std::span<std::uint8_t, 32>(seed)));
}

statement::RootId root_id(std::uint8_t n) { return root_key(n).public_key().bytes(); }

json entry(const std::string& type, const std::string& value, std::uint64_t until) {
  return {{"type", type}, {"until", until}, {"value", value}};
}

json list(std::uint64_t number, const std::vector<json>& entries) {
  const std::uint64_t issued = start + 100 * number;
  return {{"entries", entries},          {"issued", issued}, {"list", "people"},
          {"next_update", issued + day}, {"number", number}, {"v", 1}};
}

json first_bundle() {
  const auto root = [](const char* name, std::uint8_t key) -> json {
    return {
        {"key", to_hex(root_id(key))}, {"name", name}, {"operator", "ops"}, {"type", "ed25519"}};
  };
  return {{"expires", start + 30 * day},
          {"issued", start},
          {"prev", std::string(64, '0')},
          {"revocation", {{"list", "people"}, {"root", "others"}}},
          {"roots", json::array({root("others", other_root), root("trust", bundle_root)})},
          {"rules", {{"update", "1 of (trust)"}}},
          {"v", 1},
          {"version", 1}};
}

json next_bundle(const json& before) {
  json out = before;
  out["version"] = before.at("version").get<std::uint64_t>() + 1;
  out["issued"] = before.at("issued").get<std::uint64_t>() + 10;
  out["prev"] = to_hex(statement::bundle_hash(bytes_of_json(before)));
  return out;
}

Bytes bytes_of_json(const json& value) {
  const std::string text = statement::canonical(value);
  return Bytes(text.begin(), text.end());
}

json certificate_entry(std::uint8_t root, std::uint8_t serial, std::uint64_t until) {
  return entry("person", statement::entry_value({root_id(root), {serial}}), until);
}

Bytes batch_of(std::uint8_t root, const std::map<std::uint8_t, std::uint64_t>& untils_by_serial) {
  statement::Batch batch{root_id(root), {}};
  for (const auto& [serial, until] : untils_by_serial)
    batch.certificates.push_back({statement::PackedSerial::of(Bytes{serial}).value(), until});
  return encode(batch);
}

json batch_entry(const Bytes& batch) {
  const statement::RevocationEntry named =
      entry_of(statement::decode_batch(batch).value(), statement::batch_hash(batch));
  return entry("person", named.value, named.until);
}

namespace {

Statement statement_of(Kind kind, std::uint8_t root, std::uint64_t not_before,
                       statement::Body body) {
  return {kind, root_id(root), "root", "", {}, not_before, not_before + 3600, std::move(body)};
}

Bytes signature_over(std::string_view type, const Bytes& payload, std::uint8_t root) {
  const auto signature = root_key(root).sign(statement::pae(type, payload));
  return Bytes(signature.begin(), signature.end());
}

}  // namespace

Statement list_statement(const json& list, std::uint8_t root) {
  return statement_of(Kind::revocation, root, list.at("issued").get<std::uint64_t>(),
                      statement::RevocationList{bytes_of_json(list)});
}

Statement bundle_statement(const json& bundle) {
  return statement_of(Kind::bundle, bundle_root, bundle.at("issued").get<std::uint64_t>(),
                      statement::Bundle{bytes_of_json(bundle)});
}

Statement krl_statement(const json& list, std::uint8_t root) {
  const auto document =
      encoding::document(statement::pae(statement::revocation_type, bytes_of_json(list)));
  return statement_of(Kind::krl, root, start,
                      statement::Krl{list.at("number").get<std::uint64_t>(), document});
}

HoldingsTest::HoldingsTest() { reopen(); }

void HoldingsTest::reopen() {
  trust_store_.reset();
  database_.reset();
  database_ = sql::Sqlite::open(folder_ / "node.db").value();
  trust_store_ = std::make_unique<TrustStore>(TrustStore::open(*database_, limits_).value());
  trust_store_->set_time(now_);
  trust_store_->know_roots({{root_id(revocation_root), {"revocations", "revocation"}},
                            {root_id(bundle_root), {"trust", "bundle"}},
                            {root_id(ssh_root), {"ssh-users", "ssh-user-ca"}}});
}

void HoldingsTest::set_time(std::uint64_t now_s) {
  now_ = now_s;
  trust_store_->set_time(now_s);
}

Result<Taken> HoldingsTest::publish(const revocation::Envelope& envelope, std::uint8_t client) {
  EXPECT_TRUE(database_->begin());
  auto taken = trust_store_->take(envelope, ByteArray<32>{client});
  if (taken) {
    EXPECT_TRUE(database_->commit());
  } else {
    database_->roll_back();
  }
  return taken;
}

Result<Taken> HoldingsTest::publish_batch(const Bytes& batch, std::uint8_t client) {
  return publish({std::string(statement::batch_type), batch, {}}, client);
}

Result<Taken> HoldingsTest::publish_list(const json& list, std::uint8_t root) {
  const Bytes payload = bytes_of_json(list);
  const std::string type(statement::revocation_type);
  return publish({type, payload, {signature_over(type, payload, root)}});
}

TrustStore::StoredDocument HoldingsTest::held(std::uint64_t version, std::uint32_t index) {
  return trust_store_->find_document({std::string(statement::bundle_type), {}, version, index})
      .value();
}

Result<Taken> HoldingsTest::publish_bundle(const json& bundle,
                                           const std::vector<std::uint8_t>& roots) {
  const Bytes payload = bytes_of_json(bundle);
  const std::string type(statement::bundle_type);
  revocation::Envelope envelope{type, payload, {}};
  for (const std::uint8_t root : roots) {
    envelope.signatures.push_back(signature_over(type, payload, root));
  }
  return publish(envelope);
}

Status HoldingsTest::approve(const Statement& statement) {
  QUORATE_CHECK(trust_store_->may_sign(statement));
  QUORATE_CHECK(database_->begin());
  QUORATE_CHECK(trust_store_->remember(statement));
  return database_->commit();
}

void HoldingsTest::run(const std::function<Status()>& work) {
  ASSERT_TRUE(database_->begin());
  ASSERT_TRUE(work());
  ASSERT_TRUE(database_->commit());
}

}  // namespace quorate::testing
