// Roots come from a signed bundle, and who is revoked from a signed list; without them the door is
// shut.

#include <gmock/gmock.h>

#include "client/gateway/login/sessions.h"
#include "tests/client/gateway/site.h"
#include "tests/proto/attestation/documents.h"

namespace quorate::gateway {
namespace {

using attestation::Bundle;
using Kind = TrustTracker::Kind;
using Taken = TrustTracker::Taken;

class Trust : public Site {
 protected:
  void SetUp() override {
    const std::string words = "not_demanded = [\"bundle\", \"revocation\"]\n";
    toml_.replace(toml_.find(words), words.size(), "");
    toml_ += "[trust]\nfolder = \"trust\"\nfirst = \"" + first_.hash() + "\"\n";
    person_.roots.clear();
    person_.require = "[require]\nrule = \"eu and us\"\n";
    person_.statement["rev"] = {{"list", "people"}, {"number", 1}};
    name(first_);
    trust_.emplace(from_hex_exactly<32>(first_.hash()).value());
    ASSERT_EQ(take(first_), Taken::newer);
    Site::SetUp();
  }
  Taken take(const Bundle& bundle) {
    const auto taken = trust_->take(Kind::bundle, attestation::write(bundle.by({"eu", "us"})));
    EXPECT_TRUE(taken) << taken.error().message;
    return taken.value_or(Taken::nothing);
  }
  static std::string list(const std::string& root, std::uint64_t number, std::uint64_t next_update,
                          const nlohmann::json& entries = nlohmann::json::array()) {
    const nlohmann::json payload = {{"v", 1},
                                    {"list", "people"},
                                    {"number", number},
                                    {"issued", now - 8 + number},
                                    {"next_update", next_update},
                                    {"entries", entries}};
    return attestation::write(
        attestation::signed_document(statement::revocation_type, payload, {root}));
  }
  Taken take_list(std::uint64_t number, std::uint64_t next_update,
                  const nlohmann::json& entries = nlohmann::json::array()) {
    const auto taken = trust_->take(Kind::list, list("eu", number, next_update, entries));
    EXPECT_TRUE(taken) << taken.error().message;
    return taken.value_or(Taken::nothing);
  }
  // The bundle that the person's statement names.
  void name(const Bundle& bundle) {
    person_.statement["bundle"] = {{"version", bundle.version}, {"sha256", bundle.hash()}};
  }
  std::string outcome(std::uint64_t now_s = now) {
    person_.statement["iat"] = person_.statement["nbf"] = now_s - 10;
    person_.statement["exp"] = now_s + 290;
    return reason(call(nginx_with_attestation(), now_s));
  }

  Bundle first_;
};

class WorkingDay : public Trust {
 protected:
  static constexpr std::uint64_t hour = 3600;
  static constexpr std::uint64_t tomorrow = now + 24 * hour;

  void SetUp() override {
    first_.expires = tomorrow;
    Trust::SetUp();
    take_list(1, tomorrow);
    last_all_day();
    person_.statement["cnf"] = {{"jkt", std::string(43, 'A')}};
    const auto access = statement::parse_access(bytes_of(person_.statement.dump())).value();
    visitor_ = Visitor{"cookie", "https://wiki.example"};
    ASSERT_TRUE(memory_->begin(now) &&
                login::Sessions(*memory_).open(
                    "cookie", "", login::Session::of(visitor_->site, access, envelope())) &&
                memory_->commit());
  }
  void confirm(std::uint64_t now_s) {
    confirmation_.time_s = now_s;
    learn();
  }
  std::string poll(std::uint64_t now_s, const char* method = "GET") {
    http::Request request = nginx();
    request.headers["x-original-method"] = method;
    return reason(call(request, now_s));
  }
};

TEST_F(WorkingDay, ASessionLastsThrough100ListsThreeBundlesAndRestarts) {
  Bundle bundle = first_;
  for (std::uint64_t i = 1; i <= 100; ++i) {
    const std::uint64_t now_s = now + i * 8 * hour / 100;
    take_list(i + 1, tomorrow);
    if (i % 30 == 0) {
      take(bundle = bundle.next());
      open();
    }
    confirm(now_s);
    ASSERT_EQ(poll(now_s) + " " + poll(now_s, "POST"), "allowed allowed") << i;
  }
  EXPECT_EQ(poll(now + 12 * hour), "401");
}

TEST_F(WorkingDay, AWithheldListKeepsNobodyInForMoreThanAnHour) {
  EXPECT_EQ(poll(now + hour - 60), "allowed");
  EXPECT_EQ(poll(now + hour + 60), "revocation_stale");
  confirm(now + 2 * hour);
  EXPECT_EQ(poll(now + 3 * hour - 1), "allowed");
  EXPECT_EQ(poll(now + 3 * hour), "revocation_stale");
  confirm(tomorrow);  // by a clock that was ahead
  EXPECT_EQ(poll(now + 3 * hour), "revocation_stale");
  confirmation_.entries = {
      {statement::RevocationType::person, tomorrow, "alice"}};  // of a rival list
  confirm(now + 3 * hour);
  EXPECT_EQ(poll(now + 3 * hour), "revoked");
}

TEST_F(WorkingDay, OnlyATabRenewsAndNotAgainForTenMinutes) {
  const auto renews = [&](std::uint64_t now_s, const char* destination) {
    confirm(now_s);
    http::Request request = nginx();
    request.headers.insert({{"accept", "text/html"}, {"sec-fetch-dest", destination}});
    EXPECT_EQ(reason(call(request, now_s)), "allowed");
    return last_.wants_login;
  };
  EXPECT_FALSE(renews(now + 4 * hour - 60, "document"));
  EXPECT_FALSE(renews(now + 4 * hour, "iframe"));
  EXPECT_TRUE(renews(now + 4 * hour, "document"));
  EXPECT_FALSE(renews(now + 4 * hour + 599, "document"));
  EXPECT_TRUE(renews(now + 4 * hour + 600, "document"));
}

TEST_F(Trust, IsMissingWithoutARevocationList) {
  EXPECT_EQ(outcome(), "revocation_stale");
  EXPECT_EQ(trust_state_->open_until_s(), 0U);
  EXPECT_EQ(take_list(1, now + 60), Taken::newer);
  EXPECT_EQ(take_list(1, now + 60), Taken::nothing);
  learn();
  EXPECT_EQ(outcome(), "allowed") << last_.record->decision.why;
  EXPECT_EQ(trust_state_->open_until_s(), now + 60);
}

TEST_F(Trust, EndsWhereAListShouldHaveBeenFollowedByAnother) {
  take_list(1, now);
  learn();
  EXPECT_EQ(outcome(), "revocation_stale");
  take_list(2, now + 60);
  learn();
  EXPECT_EQ(outcome(), "allowed") << last_.record->decision.why;
}

TEST_F(Trust, IsTakenFromWhoIsRevoked) {
  take_list(1, now + 60);
  learn();
  EXPECT_EQ(outcome(), "allowed") << last_.record->decision.why;
  take_list(2, now + 60, {{{"type", "person"}, {"value", "alice"}, {"until", now + 9999}}});
  learn();
  EXPECT_EQ(outcome(), "revoked");
}

// Another root signs the lists from now on, and its first list is empty.
TEST_F(Trust, IsNotGivenBackByANewRootForTheList) {
  const nlohmann::json alice = {{{"type", "person"}, {"value", "alice"}, {"until", now + 500}}};
  const std::string before = list("eu", 1, now + 900, alice);
  ASSERT_TRUE(trust_->take(Kind::list, before));
  Bundle second = first_.next();
  second.revocation = "us";
  take(second);
  const std::string after = list("us", 1, now + 900);
  ASSERT_TRUE(trust_->take(Kind::list, after));
  learn();
  name(second);
  EXPECT_EQ(outcome(), "revoked");
  EXPECT_EQ(outcome(now + 500), "allowed") << last_.record->decision.why;

  // After a restart, from what was kept.
  trust_.emplace(from_hex_exactly<32>(first_.hash()).value());
  for (const Bundle& bundle : {first_, second}) take(bundle);
  EXPECT_FALSE(trust_->take(Kind::list, before));  // from the trust folder: that root has no say
  for (const std::string& kept : {before, after}) ASSERT_TRUE(trust_->take_again(Kind::list, kept));
  learn();
  EXPECT_EQ(outcome(), "revoked");
}

// Somebody keeps list 2 from the gateway, and a statement says that there is one.
TEST_F(Trust, LastsForMinutesWithoutAListThatIsKnownToExist) {
  constexpr std::uint64_t later = now + attestation::MissingLists::max_wait_s;
  take_list(1, now + 900);
  learn();
  person_.statement["rev"]["number"] = 2;
  EXPECT_EQ(outcome(), "allowed") << last_.record->decision.why;
  EXPECT_EQ(outcome(later - 1), "allowed") << last_.record->decision.why;
  EXPECT_EQ(outcome(later), "revocation_stale");
  take_list(2, now + 900);
  learn();
  EXPECT_EQ(outcome(later), "allowed") << last_.record->decision.why;
}

TEST_F(Trust, FollowsTheChainOfBundles) {
  take_list(1, now + 60);
  const Bundle second = first_.next();
  EXPECT_EQ(take(second), Taken::newer);
  learn();
  EXPECT_EQ(outcome(), "allowed") << last_.record->decision.why;  // it saw the one before
  const Bundle third = second.next();
  EXPECT_EQ(take(third), Taken::newer);
  EXPECT_EQ(take(second), Taken::nothing);
  learn();
  EXPECT_EQ(outcome(), "bundle_old");
  name(third);
  EXPECT_EQ(outcome(), "allowed") << last_.record->decision.why;
}

TEST_F(Trust, EndsWithTheBundle) {
  take_list(1, now + 60);
  Bundle second = first_.next();
  second.expires = now;
  take(second);
  learn();
  name(second);
  EXPECT_EQ(outcome(), "bundle_expired");
}

// Else the roots of a bundle would count whose end nobody looks at.
TEST_F(Trust, IsNotTakenFromABundleThatIsNotDemanded) {
  config_->needs_bundle = false;
  const auto known = TrustState::of(*config_, {"[require]\nrule = \"eu\"\n", "p", {}}, &*trust_);
  ASSERT_FALSE(known);
  EXPECT_EQ(known.error().code, Code::configuration);
}

TEST_F(Trust, IsOverWhereTwoBundlesOfOneVersionAreSigned) {
  Bundle one = first_.next();
  Bundle other = one;
  other.expires += 1;
  take(one);
  EXPECT_FALSE(trust_->take(Kind::bundle, attestation::write(other.by({"eu", "us"}))));
  const auto known = TrustState::of(*config_, {"[require]\nrule = \"eu\"\n", "p", {}}, &*trust_);
  ASSERT_FALSE(known);
  EXPECT_EQ(known.error().code, Code::equivocation);
}

}  // namespace
}  // namespace quorate::gateway
