// A trust folder that changes under a gateway that runs.

#include "client/gateway/server/refresher.h"

#include <gmock/gmock.h>

#include "crypto/base/hex.h"
#include "proto/statement/root_id.h"
#include "proto/statement/x509.h"
#include "tests/client/gateway/site.h"
#include "tests/proto/attestation/documents.h"
#include "tests/support/failing_disk.h"

namespace quorate::gateway {
namespace {

using attestation::Bundle;

class TrustFolder : public Site {
 protected:
  void SetUp() override {
    const std::string words = "not_demanded = [\"bundle\", \"revocation\"]\n";
    toml_.replace(toml_.find(words), words.size(), "");
    toml_ += "[trust]\nfolder = \"trust\"\nrefresh = \"1s\"\nfirst = \"" + first_.hash() + "\"\n";
    person_.roots.clear();
    person_.require = "[require]\nrule = \"eu and us\"\n";
    config_ = std::make_unique<Config>(parse(toml_, "gateway.toml").value());
    std::filesystem::create_directory(folder_ / "trust");
    folder_.write("policy.toml", person_.require);
    reopen_memory();
  }
  void reopen_memory() {
    memory_.reset();
    memory_ = Memory::open(folder_ / "gateway.db").value();
  }
  void publish(const Bundle& bundle, const std::string& name) {
    folder_.write("trust/" + name, attestation::write(bundle.by({"eu", "us"})));
  }
  void publish_list(std::uint64_t number, const nlohmann::json& entries = nlohmann::json::array(),
                    const std::string& root = "eu") {
    const nlohmann::json payload = {{"v", 1},
                                    {"list", "people"},
                                    {"number", number},
                                    {"issued", now + number},
                                    {"next_update", now + 500 + number},
                                    {"entries", entries}};
    folder_.write("trust/revocation.json", attestation::write(attestation::signed_document(
                                               statement::revocation_type, payload, {root})));
  }
  std::unique_ptr<Refresher> refresher() {
    return std::make_unique<Refresher>(*config_, folder_.path(),
                                       [this](const std::string& line) { log_ += line + "\n"; });
  }
  // What a gateway that starts now would know.
  Result<std::shared_ptr<const TrustState>> begin() { return refresher()->begin(*memory_); }
  // A gateway that has read this folder; from follow() on it sees what changes there.
  struct Running {
    explicit Running(TrustFolder& site)
        : refresher(site.refresher()),
          known(refresher->begin(*site.memory_)),
          judge(*site.config_, *site.memory_, site.entropy_),
          gateway(io, *site.config_, judge, *site.memory_, [] { return now; }) {}
    Running(const Running&) = delete;
    Running& operator=(const Running&) = delete;
    ~Running() { refresher->stop(); }

    void follow() {
      gateway.learn(*known);
      refresher->follow(gateway);
    }

    std::unique_ptr<Refresher> refresher;
    Result<std::shared_ptr<const TrustState>> known;
    boost::asio::io_context io;
    Authorizer judge;
    Gateway gateway;
  };
  static std::uint64_t version(const TrustState& trust_state) {
    return std::get<attestation::KnownBundles>(trust_state.bundles).hashes.rbegin()->first;
  }

  Bundle first_;
  std::string log_;
};

TEST_F(TrustFolder, IsFollowedThroughEveryVersion) {
  EXPECT_FALSE(begin());  // no roots yet
  const Bundle second = first_.next();
  const Bundle third = second.next();
  publish(first_, "bundle-1.json");
  publish(second, "bundle-2.json");
  publish(third, "bundle.json");
  publish_list(1);
  const auto known = begin();
  ASSERT_TRUE(known) << known.error().message << log_;
  EXPECT_EQ(version(**known), 3U) << log_;
  EXPECT_EQ((*known)->open_until_s(), now + 501);
}

TEST_F(TrustFolder, NeedsNoBundlesBeforeThePinnedOne) {
  const Bundle second = first_.next();
  toml_.replace(toml_.find(first_.hash()), first_.hash().size(), second.hash());
  config_ = std::make_unique<Config>(parse(toml_, "gateway.toml").value());
  publish(second.next(), "bundle.json");
  EXPECT_FALSE(begin());
  EXPECT_NE(log_.find("bundle-2.json"), std::string::npos) << log_;
  publish(second, "bundle-2.json");
  const auto known = begin();
  ASSERT_TRUE(known) << log_;
  EXPECT_EQ(version(**known), 3U);
}

// Whoever can withhold files, or bring old ones, gets no further than that.
TEST_F(TrustFolder, IsNotBelievedWhenItGoesBack) {
  publish(first_.next(), "bundle.json");
  publish(first_, "bundle-1.json");
  publish_list(7);
  ASSERT_TRUE(begin()) << log_;
  reopen_memory();
  publish(first_, "bundle.json");
  publish_list(6);
  const auto known = begin();
  ASSERT_TRUE(known) << log_;
  EXPECT_EQ(version(**known), 2U);
  EXPECT_EQ((*known)->revocations->number(), 7U);
  std::filesystem::remove_all(folder_ / "trust");
  reopen_memory();
  EXPECT_EQ(version(**begin()), 2U);
}

TEST_F(TrustFolder, IsReadWhileTheGatewayRuns) {
  publish(first_, "bundle.json");
  publish_list(1);
  Running running(*this);
  ASSERT_TRUE(running.known) << log_;
  running.follow();
  publish_list(2);
  while (running.gateway.trust_state()->revocations->number() != 2) std::this_thread::yield();
  folder_.write("policy.toml", "[require]\nrule = \"1 of (eu, us)\"\n");
  running.refresher->hurry();
  while (!running.gateway.trust_state()->policy.is_met({"eu"})) std::this_thread::yield();
  folder_.write("policy.toml", "[require]\nrule = \"nonsense\"\n");
  publish_list(3);  // counts though the policy does not load
  running.refresher->hurry();
  while (running.gateway.trust_state()->revocations->number() != 3) std::this_thread::yield();
  EXPECT_TRUE(running.gateway.trust_state()->policy.is_met({"eu"}));
  Bundle split = first_;
  split.expires += 1;
  publish(split, "bundle.json");
  while (running.gateway.trust_state() != nullptr) std::this_thread::yield();
  running.refresher->stop();
  running.gateway.stop();
  reopen_memory();
  publish(first_, "bundle.json");  // whoever split the chain hides one half again
  EXPECT_THAT(begin(), FailsWith(Code::equivocation));
}

// Not when it is time again, which is tomorrow.
TEST_F(TrustFolder, IsReadAtOnceForAListThatAStatementNames) {
  config_->trust->refresh_s = 86'400;
  publish(first_, "bundle.json");
  publish_list(1);
  Running running(*this);
  ASSERT_TRUE(running.known) << log_;
  running.follow();
  publish_list(2);
  Record record;
  running.refresher->saw(record);  // nobody vouched for anything
  record.decision.access.emplace().rev_number = 2;
  running.refresher->saw(record);
  while (running.gateway.trust_state()->revocations->number() != 2) std::this_thread::yield();
  running.refresher->stop();
}

TEST_F(TrustFolder, IsReadWithAWarningOfPeopleWhoMayVouchForThemselves) {
  folder_.write("corp.json", testing::Roots::instance().jwks());
  folder_.write("policy.toml", testing::GatewayFixture().roots + testing::GatewayFixture().require);
  publish(first_, "bundle.json");
  publish_list(1);
  ASSERT_TRUE(begin()) << log_;
  EXPECT_THAT(log_, ::testing::HasSubstr("carol is taken for the person `carol`"));
}

// What was known before would let in whom the new bundle no longer trusts.
TEST_F(TrustFolder, ShutsTheDoorWhereThePolicyDoesNotFitIt) {
  publish(first_, "bundle.json");
  publish_list(1);
  Running running(*this);
  ASSERT_TRUE(running.known) << log_;
  running.follow();
  Bundle without_us = first_.next();
  without_us.roots = {"asia", "eu"};
  without_us.update = "asia and eu";
  folder_.write("trust/bundle.json", attestation::write(without_us.by({"asia", "eu", "us"})));
  while (running.gateway.trust_state() != nullptr) std::this_thread::yield();
  folder_.write("policy.toml", "[require]\nrule = \"asia and eu\"\n");
  running.refresher->hurry();
  while (running.gateway.trust_state() == nullptr) std::this_thread::yield();
  running.refresher->stop();
  EXPECT_THAT(log_, ::testing::HasSubstr("nobody is let in: "));
}

// Somebody is writing a provider's keys, and has not said yet that they are to count.
TEST_F(TrustFolder, IsFollowedWithThePolicysFilesAsTheyWereRead) {
  folder_.write("corp.json", testing::Roots::instance().jwks());
  folder_.write("policy.toml",
                testing::GatewayFixture().roots +
                    "[require]\nrule = \"2 of (alpha, carol, corp-idp, eu, hsm, old-ca, us)\"\n");
  publish(first_, "bundle.json");
  publish_list(1);
  Running running(*this);
  ASSERT_TRUE(running.known) << running.known.error().message << log_;
  folder_.write("corp.json", "{\"keys\": [");
  running.follow();
  publish_list(2);
  while (running.gateway.trust_state() == *running.known) std::this_thread::yield();
  running.refresher->stop();
  ASSERT_NE(running.gateway.trust_state(), nullptr) << log_;
  EXPECT_EQ(running.gateway.trust_state()->revocations->number(), 2U);
}

TEST_F(TrustFolder, HasEachFaultLoggedOnceAndAgainWhenItReturns) {
  publish(first_, "bundle.json");
  publish_list(1);
  Running running(*this);
  running.follow();
  const auto refresh_twice = [&] {
    for (int i = 0; i < 2; ++i) {
      const auto before = running.gateway.trust_state();
      running.refresher->hurry();
      while (running.gateway.trust_state() == before) std::this_thread::yield();
    }
  };
  for (int outage = 0; outage < 2; ++outage) {
    std::filesystem::rename(folder_ / "trust", folder_ / "away");
    refresh_twice();
    std::filesystem::rename(folder_ / "away", folder_ / "trust");
    refresh_twice();
  }
  running.refresher->stop();
  std::size_t lines = 0;
  for (std::size_t at = 0; (at = log_.find("json: No such file", at)) != std::string::npos; ++at)
    ++lines;
  EXPECT_EQ(lines, 4U) << log_;
}

TEST_F(TrustFolder, IsFollowedThoughTheDiskFails) {
  testing::FailingDisk disk;
  reopen_memory();
  publish(first_, "bundle.json");
  publish_list(1);
  Running running(*this);
  ASSERT_TRUE(running.known) << log_;
  disk.fail_syncs();
  running.follow();
  publish_list(2);
  while (running.gateway.trust_state()->revocations->number() != 2) std::this_thread::yield();
  running.refresher->stop();
  EXPECT_THAT(log_, ::testing::HasSubstr("could not be saved yet"));
}

// The keys of `eu` and `us` stand in for two X.509 roots.
class ListBatches : public TrustFolder {
 protected:
  struct OneBatch {
    statement::RootId root_id;
    std::string file;
    std::string bytes;
    nlohmann::json entry;
    std::string certificate;  // the one that it revokes
  };
  void SetUp() override {
    TrustFolder::SetUp();
    config_->tls_roots = {key_of("eu"), key_of("us")};
    publish(first_, "bundle.json");
  }
  static ssh::PublicKey key_of(const std::string& root) {
    return ssh::PublicKey::of(testing::Roots::instance().key(root).public_key());
  }
  static OneBatch batch_of(const std::string& root, std::uint8_t serial) {
    const statement::Batch batch{*statement::root_id_of(key_of(root)),
                                 {{*statement::PackedSerial::of(Bytes{serial}), now + 1000}}};
    const Bytes bytes = statement::encode(batch);
    const statement::Hash hash = statement::batch_hash(bytes);
    return {batch.root_id,
            "trust/batch-" + to_hex(hash),
            std::string(text_of(bytes)),
            {{"type", "person"}, {"until", now + 1000}, {"value", entry_of(batch, hash).value}},
            statement::entry_value({batch.root_id, x509::Serial{serial}})};
  }
  BatchedCertificates after_restart() {
    reopen_memory();
    return begin().value()->batched;
  }

  OneBatch eu_ = batch_of("eu", 7);
  OneBatch us_ = batch_of("us", 8);
};

TEST_F(ListBatches, AreMissedOnlyForTheirOwnRootAndOutlastTheFolder) {
  const bool is_eu_first = eu_.root_id < us_.root_id;
  const OneBatch& damaged = is_eu_first ? eu_ : us_;
  const OneBatch& sound = is_eu_first ? us_ : eu_;
  publish_list(1, nlohmann::json::array({damaged.entry, sound.entry}));
  folder_.write(damaged.file, batch_of(is_eu_first ? "eu" : "us", 9).bytes);
  folder_.write(sound.file, sound.bytes);
  BatchedCertificates known = after_restart();
  EXPECT_TRUE(known.lacking.contains(damaged.root_id));
  EXPECT_FALSE(known.lacking.contains(sound.root_id));
  EXPECT_TRUE(known.names(sound.certificate, now));
  EXPECT_THAT(log_, ::testing::HasSubstr("does not have the hash in its name"));

  folder_.write(damaged.file, damaged.bytes);
  EXPECT_TRUE(after_restart().lacking.empty());
  std::filesystem::remove_all(folder_ / "trust");
  known = after_restart();
  EXPECT_TRUE(known.lacking.empty());
  EXPECT_TRUE(known.names(eu_.certificate, now));
  EXPECT_TRUE(known.names(us_.certificate, now));
  EXPECT_FALSE(known.names(batch_of("eu", 8).certificate, now));
}

TEST_F(ListBatches, AreNotAskedForOfRootsThatTheGatewayDoesNotCheck) {
  config_->tls_roots = {key_of("us")};
  publish_list(1, nlohmann::json::array({eu_.entry}));
  EXPECT_TRUE(after_restart().lacking.empty());
  EXPECT_THAT(log_, ::testing::Not(::testing::HasSubstr("batch-")));
}

TEST_F(ListBatches, CountUntilTheirEndWhenAnotherRootSignsTheLists) {
  publish_list(1, nlohmann::json::array({eu_.entry}));
  folder_.write(eu_.file, eu_.bytes);
  EXPECT_TRUE(after_restart().names(eu_.certificate, now + 1000));
  Bundle second = first_.next();
  second.revocation = "us";
  publish(second, "bundle.json");
  publish_list(1, nlohmann::json::array(), "us");
  std::filesystem::remove(folder_ / eu_.file);
  for (int start = 0; start < 2; ++start) {
    const BatchedCertificates known = after_restart();
    EXPECT_TRUE(known.names(eu_.certificate, now + 999)) << log_;
    EXPECT_FALSE(known.names(eu_.certificate, now + 1000));
  }
}

}  // namespace
}  // namespace quorate::gateway
