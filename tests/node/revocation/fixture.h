// One node's holdings in a fresh database, and keys that stand for the roots whose lists and
// bundles it is shown: a quorum's signature is no different.

#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "crypto/ed25519/signing_key.h"
#include "node/revocation/trust_store.h"
#include "tests/support/result.h"
#include "tests/support/temporary_folder.h"

namespace quorate::testing {

using revocation::Taken;
using revocation::TrustStore;
using statement::Statement;

inline constexpr std::uint64_t day = 86'400;
inline constexpr std::uint64_t start = 1'800'000'000;  // when list 1 and bundle 1 are issued

ed25519::SigningKey root_key(std::uint8_t n);
statement::RootId root_id(std::uint8_t n);

// The roots of these tests, by the number of their key.
inline constexpr std::uint8_t revocation_root = 1;  // the node is a member
inline constexpr std::uint8_t bundle_root = 2;      // the node is a member
inline constexpr std::uint8_t ssh_root = 3;         // the node is a member
inline constexpr std::uint8_t other_root = 4;       // only bundles name it
inline constexpr std::uint8_t new_root = 5;         // only later bundles name it

nlohmann::json entry(const std::string& type, const std::string& value, std::uint64_t until);
// Of root people's list: issued at start + 100 * number, with the next update a day later.
nlohmann::json list(std::uint64_t number, const std::vector<nlohmann::json>& entries = {});
// Version 1, whose update rule wants the bundle root; the list `people` of other_root counts.
nlohmann::json first_bundle();
// What may follow `before`.
nlohmann::json next_bundle(const nlohmann::json& before);

Bytes bytes_of_json(const nlohmann::json& value);

// Of the X.509 root with this number. Serials have one byte, so the entries sort as the numbers do.
nlohmann::json certificate_entry(std::uint8_t root, std::uint8_t serial, std::uint64_t until);
Bytes batch_of(std::uint8_t root, const std::map<std::uint8_t, std::uint64_t>& untils_by_serial);
nlohmann::json batch_entry(const Bytes& batch);

// Statements whose not_before is what the payload's `issued` or `iat` says.
Statement list_statement(const nlohmann::json& list, std::uint8_t root = revocation_root);
Statement bundle_statement(const nlohmann::json& bundle);
Statement krl_statement(const nlohmann::json& list, std::uint8_t root = revocation_root);

class HoldingsTest : public ::testing::Test {
 protected:
  HoldingsTest();
  void reopen();
  void set_time(std::uint64_t now_s);
  // As Core does it: a transaction, committed when it went well.
  Result<Taken> publish(const revocation::Envelope& envelope, std::uint8_t client = 0);
  Result<Taken> publish_batch(const Bytes& batch, std::uint8_t client = 0);
  Result<Taken> publish_list(const nlohmann::json& list, std::uint8_t root = revocation_root);
  Result<Taken> publish_bundle(const nlohmann::json& bundle,
                               const std::vector<std::uint8_t>& roots = {bundle_root});
  // Bundles of this version; 0: the newest.
  TrustStore::StoredDocument held(std::uint64_t version, std::uint32_t place = 0);
  // may_sign() and remember(), in one transaction.
  Status approve(const Statement& statement);
  void run(const std::function<Status()>& work);

  TemporaryFolder folder_;
  std::unique_ptr<sql::Database> database_;
  std::unique_ptr<TrustStore> trust_store_;
  std::uint64_t now_ = start + day;  // set_time() changes it
  statement::Limits limits_;         // from the next reopen() on
};

}  // namespace quorate::testing
