// What a node takes over without a restart, and what it tells of its files and its partners.

#include <gmock/gmock.h>

#include "crypto/base/hex.h"
#include "node/core/cards.h"
#include "tests/cores/quorum_fixture.h"

namespace quorate::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class Reloading : public ::testing::Test {
 protected:
  void SetUp() override {
    files_ = world_.create_root("files", "file");
    ASSERT_TRUE(files_);
  }

  Host& host() { return *world_.hosts[0]; }
  node::Answer call(const ed25519::Point& client, node::Call what) {
    return host().handle(client, std::move(what), world_.now()).value();
  }
  wire::Details details_for(const ed25519::Point& client) {
    const node::Answer answer = call(client, node::Describe{.with_details = true});
    return std::get<node::Description>(answer).details.value();
  }
  // Signed by that key, for the given port and time.
  encoding::Signed card_by(const ed25519::SigningKey& key, std::uint16_t port,
                           std::uint64_t issued_s, const std::string& quorum = "test") const {
    return wire::sign_card({quorum,
                            "bravo",
                            "bob",
                            {"bravo.example", port},
                            {},
                            key.public_key(),
                            world_.desk.public_key(),
                            issued_s},
                           key)
        .value();
  }
  node::Answer bring(const encoding::Signed& one) { return world_.call(0, node::CardsCall{{one}}); }
  std::vector<std::uint16_t> known_ports() {
    std::vector<std::uint16_t> ports;
    for (const wire::NodeCard& one : host().core().known_cards()) ports.push_back(one.address.port);
    return ports;
  }

  QuorumFixture world_;
  std::optional<ceremony::EpochRecord> files_;
};

TEST_F(Reloading, AClientThatIsGoneIsRefusedAndLosesItsNonces) {
  const std::string without = host().toml();
  const ed25519::Point bob = world_.add_client("bob");
  const std::string with = host().toml();
  const node::Commit commit{files_->root_id(), 1, 1};
  const std::vector<frost::Commitment> pairs = {
      std::get<node::Commitments>(call(bob, commit)).pairs.at(0),
      world_.commitments(*files_, {1}).at(0)};

  ASSERT_TRUE(host().reload_all(without, host().policy(), world_.now()));
  EXPECT_EQ(host().core().admission().of(bob), node::Admitted::no);
  EXPECT_EQ(code_of(call(bob, commit)), Code::requester_not_allowed);
  ASSERT_TRUE(host().reload_all(with, host().policy(), world_.now()));
  const Bytes bytes = world_.request_for(world_.file_statement(*files_), world_.requester);
  EXPECT_EQ(code_of(call(bob, node::SignCall{bytes, files_->root_id(), 1, frost::encoded(pairs)})),
            Code::nonce_unknown);
}

TEST_F(Reloading, APolicyThatCantBeTakenKeepsTheConfigurationToo) {
  host().pinned_keys["corp"] = "no keys";
  const std::string issuer =
      "[[issuer]]\nname = 'corp'\nissuer = 'https://id.example'\nkeys_file = 'corp.json'\n"
      "audience = 'quorate'\nalgorithms = ['EdDSA']\n";
  const std::string moved = "address = 'new.example:7'\n" + host().toml();
  ASSERT_TRUE(sim::read_policy(host().policy() + issuer));
  EXPECT_FALSE(host().reload_all(moved, host().policy() + issuer, world_.now()));
  EXPECT_FALSE(host().core().config().address);
  EXPECT_NE(std::get<node::Description>(world_.call(0, node::Describe{})).policy_error, "");
}

TEST_F(Reloading, ANewAddressGivesALaterCardAndThreadsNeedARestart) {
  const wire::NodeCard before = wire::verify_card(host().core().own_card().value()).value();
  const auto loaded = host().reload_all("address = 'new.example:7'\nthreads = 3\n" + host().toml(),
                                        host().policy(), world_.now());
  EXPECT_THAT(loaded.value(), ElementsAre("threads"));
  const wire::NodeCard after = wire::verify_card(host().core().own_card().value()).value();
  EXPECT_EQ(after.address.text(), "new.example:7");
  EXPECT_GT(after.issued_s, before.issued_s);
}

TEST_F(Reloading, DetailsNameTheCallerAndOnlyAuditorsSeeMembers) {
  const wire::Details told = details_for(world_.add_client("carol"));
  EXPECT_EQ(told.caller.person, "carol");
  EXPECT_THAT(told.caller.groups, ElementsAre("approvers"));
  EXPECT_EQ(told.caller.keys.size(), 2U);
  EXPECT_THAT(told.groups.at(0).members, IsEmpty());
  EXPECT_THAT(details_for(world_.desk.public_key()).groups.at(0).members,
              ElementsAre("carol", "dave", "requester"));
  EXPECT_FALSE(std::get<node::Description>(world_.call(0, node::Describe{})).details);
}

TEST_F(Reloading, APartnersNewestCardOutlastsARestart) {
  const ed25519::SigningKey& partner = world_.hosts[1]->signing_key();
  bring(card_by(partner, 1, world_.now_s()));
  bring(card_by(partner, 2, world_.now_s() + 1));
  bring(card_by(partner, 1, world_.now_s()));
  host().crash();
  world_.start(0);
  EXPECT_THAT(known_ports(), ElementsAre(2));
}

TEST_F(Reloading, NoOtherCardIsKept) {
  const ed25519::SigningKey& partner = world_.hosts[1]->signing_key();
  bring(card_by(world_.carol.key, 1, world_.now_s()));
  bring(card_by(partner, 2, world_.now_s(), "other"));
  bring(card_by(partner, 3, world_.now_s() + node::card_ahead_s + 1));
  encoding::Signed forged = card_by(partner, 4, world_.now_s());
  forged.signature = card_by(world_.carol.key, 4, world_.now_s()).signature;
  EXPECT_EQ(code_of(bring(forged)), Code::malformed);
  EXPECT_THAT(known_ports(), IsEmpty());
}

TEST_F(Reloading, AClientWithTheNodesOwnKeyTakesNothingFromItsOperator) {
  const std::string client =
      "\n[[client]]\nname = 'mallory'\nidentity = '" + to_hex(host().identity().bytes()) + "'\n";
  const node::Call step = node::CeremonyCall{ceremony::call::Reject{}};
  const auto before = code_of(call(host().identity(), step));
  ASSERT_TRUE(host().reload_all(host().toml() + client, host().policy(), world_.now()));
  EXPECT_EQ(code_of(call(host().identity(), step)), before);
  EXPECT_NE(details_for(host().identity()).caller.client, "mallory");
}

TEST_F(Reloading, ARootWithOnlyTheProfilesOfTheOneItReplacesHasNoFault) {
  ASSERT_TRUE(world_.create_root("files-2", "file"));
  const auto lacks_profile = [&] {
    const auto told = std::get<node::Description>(call(host().identity(), node::Describe{}));
    return wire::refusing(told.health.faults, "files-2") != nullptr;
  };
  ASSERT_TRUE(lacks_profile());
  ASSERT_TRUE(host().reload(host().policy() + "[[successor]]\nroot = 'files'\nby = 'files-2'\n",
                            world_.now()));
  EXPECT_FALSE(lacks_profile());
}

}  // namespace
}  // namespace quorate::testing
