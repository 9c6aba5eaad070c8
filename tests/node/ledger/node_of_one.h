// One node's ledger, and just enough of the node around it to write into it.

#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "crypto/base/secret_bytes.h"
#include "node/ledger/ledger.h"
#include "node/store/store.h"
#include "proto/statement/statement.h"
#include "tests/support/seeded_entropy.h"
#include "tests/support/temporary_folder.h"

namespace quorate::testing {

inline ed25519::SigningKey drawn_key(Entropy& entropy) {
  return ed25519::SigningKey::draw(entropy);
}

class NodeOfOne {
 public:
  explicit NodeOfOne(std::filesystem::path file, std::string origin = "demo/alpha",
                     std::uint64_t seed = 1)
      : key([&] {
          SeededEntropy of_key(seed);
          return drawn_key(of_key);
        }()),
        file_(std::move(file)),
        origin_(std::move(origin)),
        entropy_(seed + 1000) {}

  // What a restart finds. Nothing may be done with a ledger that did not open.
  Status open(sql::Files& files = sql::real_files()) {
    close();
    QUORATE_TRY(store_, store::Store::open(file_, files));
    QUORATE_TRY(ledger_, ledger::Ledger::open(store_->database(), origin_, key.public_key()));
    return Done{};
  }
  // As one of several replicas.
  Status open(std::unique_ptr<sql::Database> shared) {
    close();
    QUORATE_TRY(store_, store::Store::open(std::move(shared)));
    QUORATE_TRY(ledger_, ledger::Ledger::open(store_->database(), origin_, key.public_key()));
    return Done{};
  }
  void close() {
    ledger_.reset();
    store_.reset();
  }
  store::Store& store() { return *store_; }
  ledger::Ledger& ledger() { return *ledger_; }
  const std::filesystem::path& file() const { return file_; }

  // Inside a transaction. Returns the record's bytes.
  Bytes append(ledger::Body body, std::uint64_t time_ms) {
    Bytes bytes =
        ledger::encode(ledger::Record{key.public_key().bytes(), time_ms, std::move(body)});
    ledger::Salt salt;
    entropy_.fill(salt);
    const auto index = ledger_->append(salt, bytes);
    EXPECT_TRUE(index.has_value()) << index.error().message;
    return bytes;
  }
  // As many records, one transaction, one checkpoint.
  void grow(std::uint64_t records) {
    auto transaction = store_->begin();
    ASSERT_TRUE(transaction.has_value());
    const std::uint64_t size = ledger_->tree().value().size;
    for (std::uint64_t i = size; i < size + records; ++i) {
      append(ledger::Refusals{i, 1}, 1'000'000 + i);
    }
    ASSERT_TRUE(ledger_->seal(key));
    ASSERT_TRUE(transaction->commit());
  }
  // A verdict with texts behind its salted hashes, and the row that answers for it, in one
  // transaction. With a statement, that stands beside it, too.
  void decide(std::uint64_t time_ms, std::uint64_t not_after_s,
              const std::vector<std::string>& texts, const std::string& statement = "") {
    auto transaction = store_->begin();
    ASSERT_TRUE(transaction.has_value());
    std::vector<store::ErasableText> erasable;
    for (const std::string& text : texts) {
      store::ErasableText one{{}, {}, Bytes(text.begin(), text.end())};
      entropy_.fill(one.salt);
      one.salted_hash = ledger::salted_hash(one.salt, one.text);
      erasable.push_back(one);
    }
    ledger::Verdict verdict{.request_id = {},
                            .root_id = {},
                            .epoch = 1,
                            .kind = 3,
                            .decision = ledger::Decision::approve,
                            .code = 0,
                            .document = {1},
                            .profile = profile,
                            .revocation = 0,
                            .not_after = not_after_s,
                            .reason = {},
                            .evidence = {}};
    entropy_.fill(verdict.request_id);
    for (std::size_t i = 0; i + 1 < erasable.size(); i += 2) {
      verdict.evidence.push_back({1, erasable[i].salted_hash, erasable[i + 1].salted_hash});
    }
    if (!statement.empty()) {
      verdict.request_id = statement::request_id(bytes_of(statement));
      erasable.push_back({verdict.request_id, {}, Bytes(statement.begin(), statement.end())});
    }
    store::AnswerRow row;
    row.person = texts.empty() ? "nobody" : texts.back();
    const std::uint64_t leaf = ledger_->tree().value().size;
    append(verdict, time_ms);
    ASSERT_TRUE(store_->verdicts().put(not_after_s, verdict.request_id, leaf, row));
    ASSERT_TRUE(store_->texts().keep(leaf, erasable));
    ASSERT_TRUE(ledger_->seal(key));
    ASSERT_TRUE(transaction->commit());
  }

  // As a start does: the verdicts from here on are by this profile.
  void put_in_force(const std::string& json) {
    profile = ledger::profile_hash(bytes_of(json));
    const store::ErasableText text{profile, {}, Bytes(json.begin(), json.end())};
    const std::uint64_t size = ledger_->tree().value().size;
    auto transaction = store_->begin();
    ASSERT_TRUE(store_->texts().keep_shared(store::Texts::Shared::profiles, {&text, 1}, size));
    ASSERT_TRUE(transaction->commit());
  }
  // The texts so far lie where a release before layout 4 has put them.
  void migrate_here() {
    auto transaction = store_->begin();
    ASSERT_TRUE(store_->texts().write_back());
    ASSERT_TRUE(store_->texts().begin_at(ledger_->tree().value().size));
    ASSERT_TRUE(transaction->commit());
  }

  ed25519::SigningKey key;
  ledger::Hash profile{};

 private:
  std::filesystem::path file_;
  std::string origin_;
  SeededEntropy entropy_;
  std::unique_ptr<store::Store> store_;
  std::unique_ptr<ledger::Ledger> ledger_;
};

inline Status verify_all(NodeOfOne& node) {
  return node.ledger().verify_all([](std::uint64_t, std::uint64_t) {});
}

}  // namespace quorate::testing
