// Keys that a node does not know: what they learn, what a pass is good for, and what they can't use
// up.

#include <gmock/gmock.h>

#include "proto/statement/request.h"
#include "proto/statement/statement.h"
#include "tests/cores/quorum_fixture.h"
#include "tests/support/provider_key.h"

namespace quorate::testing {
namespace {

using ::testing::HasSubstr;

class Guests : public ::testing::Test {
 protected:
  void SetUp() override {
    users_ = world_.create_root("ssh-users", "ssh-user-ca");
    files_ = world_.create_root("files", "file");
    ASSERT_TRUE(users_ && files_);
    const nlohmann::json keys = {{"keys", nlohmann::json::array({provider_.jwk("k")})}};
    host().pinned_keys["corp"] = keys.dump();
    allow_guests("true");
  }

  void allow_guests(const std::string& truth) {
    std::string text = world_.policy() + R"(
[[issuer]]
name = "corp"
issuer = "https://id.example"
keys_file = "corp.json"
audience = "quorate"
algorithms = ["EdDSA"]
login = { profile = "login" }
guests = )" + truth + R"(
[[group]]
name = "staff"
oidc = [{ issuer = "corp", claim = "groups", value = "eng" }]
)";
    for (const std::string profile : {"login", "other"}) {
      text += "[[profile]]\nname = '" + profile + R"('
root = "ssh-users"
statement = "ssh-user"
life = "24h"
requester = { groups = ["staff"], evidence = "oidc" }
[profile.ssh]
principals = ["alice"]
max_validity = "24h"
subject_keys = ["ed25519"]
extensions = ["permit-pty"]
force_command = "forbidden"
)";
    }
    const Status loaded = host().reload(text, world_.now());
    ASSERT_TRUE(loaded) << loaded.error().message;
  }

  Bytes login_by(const std::string& subject, const std::string& group = "eng",
                 const std::string& profile = "login") {
    statement::Statement asked = world_.certificate_statement(*users_);
    asked.profile = profile;
    asked.nonce = statement::guest_nonce(asked.nonce, guest_);
    const nlohmann::json claims = {{"iss", "https://id.example"},
                                   {"aud", "quorate"},
                                   {"sub", subject},
                                   {"iat", world_.now_s()},
                                   {"exp", world_.now_s() + 300},
                                   {"nonce", statement::token_nonce(asked)},
                                   {"groups", nlohmann::json::array({group})}};
    const std::string token =
        provider_.token("EdDSA", R"({"alg":"EdDSA","kid":"k"})", claims.dump());
    return statement::encode(statement::Request{
        statement::encode(asked), {{statement::oidc_evidence, Bytes(token.begin(), token.end())}}});
  }
  ed25519::Point new_key() { return ed25519::SigningKey::draw(world_.entropy).public_key(); }
  node::Answer call(node::Call what) {
    return host().handle(guest_, std::move(what), world_.now()).value();
  }
  bool visits(const Bytes& bytes) {
    return std::holds_alternative<node::Pass>(call(node::Visit{bytes}));
  }
  node::Answer commit() { return call(node::Commit{users_->root_id(), 1, 64}); }
  node::Answer sign(const Bytes& bytes) {
    const std::vector<frost::Commitment> pairs = {std::get<node::Commitments>(commit()).pairs.at(0),
                                                  world_.commitments(*users_, {1}).at(0)};
    return call(node::SignCall{bytes, users_->root_id(), 1, frost::encoded(pairs)});
  }
  Host& host() { return *world_.hosts[0]; }

  QuorumFixture world_;
  ProviderKey provider_ = ProviderKey::make(ProviderKey::Type::ed25519);
  ed25519::Point guest_ = new_key();
  std::optional<ceremony::EpochRecord> users_;
  std::optional<ceremony::EpochRecord> files_;
};

TEST_F(Guests, SomebodyInTheGroupHasThatOneRequestSigned) {
  const Bytes shown = login_by("dana");
  EXPECT_EQ(code_of(commit()), Code::requester_not_allowed);
  ASSERT_TRUE(visits(shown));
  EXPECT_EQ(code_of(sign(login_by("dana"))), Code::requester_not_allowed);
  const node::Answer answer = sign(shown);
  ASSERT_TRUE(std::holds_alternative<node::PartialAnswer>(answer));
  EXPECT_FALSE(std::get<node::PartialAnswer>(answer).fresh);
}

TEST_F(Guests, APassIsGoodForNothingElseAndEnds) {
  ASSERT_TRUE(visits(login_by("dana")));
  for (const node::Call& other : std::vector<node::Call>{
           node::Commit{files_->root_id(), 1, 1}, node::InboxCall{}, node::CardsCall{},
           node::TrustDocumentQuery{}, node::Publish{}, node::Cosign{}}) {
    EXPECT_EQ(code_of(call(other)), Code::requester_not_allowed) << other.index();
  }
  world_.clock_ms += std::uint64_t{node::Passes::ttl_s} * 1000;
  EXPECT_EQ(code_of(commit()), Code::requester_not_allowed);
}

TEST_F(Guests, NoneAreTakenUnlessThePolicySaysSo) {
  ASSERT_TRUE(visits(login_by("dana")));
  allow_guests("false");
  EXPECT_EQ(host().core().admission().of(guest_), node::Admitted::no);
  EXPECT_EQ(code_of(commit()), Code::requester_not_allowed);
  EXPECT_EQ(code_of(call(node::Describe{.with_details = true})), Code::requester_not_allowed);
  EXPECT_FALSE(visits(login_by("dana")));
}

TEST_F(Guests, LearnOnlyWhatALoginNeeds) {
  const auto told = std::get<node::Description>(call(node::Describe{.with_details = true}));
  ASSERT_EQ(told.roots.size(), 1U);
  EXPECT_EQ(told.roots[0].record, ceremony::encode(*users_));
  ASSERT_TRUE(told.details);
  EXPECT_TRUE(told.details->caller.is_guest());
  EXPECT_EQ(told.details->logins.size(), 1U);
  EXPECT_TRUE(told.details->groups.empty() && told.details->profiles.empty());
  EXPECT_TRUE(told.version.empty() && told.checkpoint.empty() && told.ceremonies.empty());
}

TEST_F(Guests, ARefusalSaysWhy) {
  const auto reason_for = [&](const Bytes& bytes) {
    return std::get<node::Refused>(call(node::Visit{bytes})).refusal.error.message;
  };
  EXPECT_THAT(reason_for(login_by("sam", "sales")), HasSubstr("staff"));
  EXPECT_THAT(reason_for(login_by("dana", "eng", "other")), HasSubstr("the profile login"));
  EXPECT_THAT(
      reason_for(world_.request_for(world_.certificate_statement(*users_), world_.requester)),
      HasSubstr("ID token"));
  EXPECT_EQ(code_of(commit()), Code::requester_not_allowed);
}

TEST_F(Guests, StrangersLeaveNoRecordAndKeepNobodyOut) {
  const std::uint64_t before = host().records();
  for (int i = 0; i < 100; ++i) {
    guest_ = new_key();
    const Bytes outsider = login_by("sam", "sales");
    ASSERT_FALSE(visits(outsider));
    ASSERT_EQ(code_of(call(node::SignCall{outsider, users_->root_id(), 1, {}})),
              Code::requester_not_allowed);
  }
  EXPECT_TRUE(visits(login_by("dana")));
  world_.clock_ms += 120'000;
  world_.call(0, node::Describe{});  // would write the count of refusals
  EXPECT_EQ(host().records(), before);
}

TEST_F(Guests, OnePersonGainsNoNoncesByNewKeys) {
  ASSERT_TRUE(visits(login_by("dana")));
  for (std::size_t pairs = 0; pairs < node::Passes::nonce_pairs_per_person; world_.clock_ms += 100)
    pairs += std::get<node::Commitments>(commit()).pairs.size();
  guest_ = new_key();
  ASSERT_TRUE(visits(login_by("dana")));
  EXPECT_EQ(code_of(commit()), Code::busy);
  ASSERT_TRUE(visits(login_by("erin")));
  EXPECT_TRUE(std::holds_alternative<node::Commitments>(commit()));
}

TEST_F(Guests, WhoeverHasSeenARequestCantVisitWithIt) {
  const Bytes shown = login_by("dana");
  ASSERT_TRUE(visits(shown));
  const ed25519::Point dana = guest_;
  for (std::size_t i = 0; i < node::Passes::given_per_minute; ++i) {
    guest_ = new_key();
    EXPECT_FALSE(visits(shown));
  }
  guest_ = dana;
  EXPECT_TRUE(std::holds_alternative<node::PartialAnswer>(sign(shown)));
}

TEST_F(Guests, CantTryWhichSerialsAreTaken) {
  statement::Request shown = statement::decode_request(login_by("dana")).value();
  statement::Statement asked = statement::parse(shown.statement).value();
  asked.kind = statement::Kind::ssh_user_chosen;
  asked.chosen = statement::ChosenSerial{{}, 7};
  shown.statement = statement::encode(asked);
  const node::Answer answer = call(node::Visit{statement::encode(shown)});
  EXPECT_THAT(std::get<node::Refused>(answer).refusal.error.message, HasSubstr("choose a serial"));
}

TEST_F(Guests, GetNoCardsOfNodesThatTheLoginDoesNotNeed) {
  const wire::NodeCard other{"test",
                             "bravo",
                             "bob",
                             {"bravo.example", 7},
                             {},
                             world_.hosts[1]->identity(),
                             world_.desk.public_key(),
                             world_.now_s()};
  world_.call(0, node::CardsCall{{wire::sign_card(other, world_.hosts[1]->signing_key()).value()}});
  const auto cards = [&] {
    const node::Describe in_full{.with_details = true, .with_cards = true};
    return std::get<node::Description>(call(in_full)).cards.size();
  };
  EXPECT_EQ(cards(), 2U);
  std::string text = host().policy();
  const std::string_view login = "name = 'login'\nroot = \"";
  text.insert(text.find(login) + login.size(), "other-");
  ASSERT_TRUE(host().reload(text, world_.now()));
  EXPECT_EQ(cards(), 1U);
}

TEST_F(Guests, TheProgramLearnsBeforehandWhatNoPassCovers) {
  const Bytes shown = login_by("dana");
  const node::ClientCall signing{guest_, node::SignCall{shown, users_->root_id(), 1, {}}};
  EXPECT_FALSE(host().core().check_call_allowed(signing, world_.now()));
  ASSERT_TRUE(visits(shown));
  EXPECT_TRUE(host().core().check_call_allowed(signing, world_.now()));
  EXPECT_FALSE(host().core().check_call_allowed({guest_, node::Validate{}}, world_.now()));
}

}  // namespace
}  // namespace quorate::testing
