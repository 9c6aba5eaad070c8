// A revocation list signed by the quorum, brought to the nodes, and what it does from then on.

#include <gtest/gtest.h>

#include "proto/ledger/receipt.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/request.h"
#include "tests/cores/gather.h"
#include "tests/support/policy_text.h"

namespace quorate::testing {
namespace {

const std::string more_keepers =
    group("administrators", {"admin"}) +
    profile("administrators-revoking", "revocations", "revocation", "administrators") +
    group("timers", {"dave"}) + profile("renewing", "revocations", "revocation", "timers") +
    "revocation = { adds = \"nothing\" }\n";

class Revocation : public ::testing::Test {
 protected:
  void SetUp() override {
    auto made = world_.create_root("files", "file");
    ASSERT_TRUE(made);
    files_ = std::move(made);
    made = world_.create_root("revocations", "revocation");
    ASSERT_TRUE(made);
    revocations_ = std::move(made);
    for (const auto& host : world_.hosts)
      ASSERT_TRUE(host->reload(world_.policy() + more_keepers, world_.now()));
  }

  std::string payload(std::uint64_t number, const std::string& entries) const {
    const std::uint64_t now = world_.now_s();
    return "{\"entries\":[" + entries + "],\"issued\":" + std::to_string(now) +
           ",\"list\":\"all\",\"next_update\":" + std::to_string(now + 86'400) +
           ",\"number\":" + std::to_string(number) + ",\"v\":1}";
  }
  static Bytes bytes(const statement::RootId& root_id) { return {root_id.begin(), root_id.end()}; }
  std::string person(const std::string& name) const {
    return R"({"type":"person","until":)" + std::to_string(world_.now_s() + 30UL * 86'400) +
           R"(,"value":")" + name + "\"}";
  }
  statement::Statement list(const std::string& text) {
    const ByteView bytes = bytes_of(text);
    statement::Statement asked{statement::Kind::revocation,
                               revocations_->root_id(),
                               revocations_->root,
                               "",
                               {},
                               world_.now_s(),
                               world_.now_s() + 3600,
                               statement::RevocationList{Bytes(bytes.begin(), bytes.end())}};
    world_.entropy.fill(asked.nonce);
    return asked;
  }
  // The quorum's signature over the list, brought to every node.
  void publish(const std::string& text, const Person* keeper = nullptr) {
    const signing::Action end = gather(world_, *revocations_, list(text), keeper);
    const auto* finished = std::get_if<signing::Finished>(&end);
    ASSERT_NE(finished, nullptr);
    const ByteView bytes = bytes_of(text);
    for (std::size_t host = 0; host < world_.hosts.size(); ++host) {
      const node::Answer answer =
          world_.call(host, node::Publish{std::string(statement::revocation_type),
                                          Bytes(bytes.begin(), bytes.end()),
                                          {finished->signature}});
      ASSERT_TRUE(std::holds_alternative<node::Published>(answer))
          << std::get<node::Refused>(answer).refusal.error.message;
    }
  }
  // `signed`, or the name of the refusal's code.
  std::string verdict_on(const std::string& text, const Person& keeper,
                         const Person* approver = nullptr) {
    const node::Answer answer =
        world_.sign_with(0, *revocations_, world_.request_for(list(text), keeper, approver));
    return std::holds_alternative<node::PartialAnswer>(answer) ? "signed"
                                                               : std::string(name(code_of(answer)));
  }
  node::Answer ask_file() {
    return world_.sign_with(0, *files_,
                            world_.request_for(world_.file_statement(*files_), world_.requester));
  }

  QuorumFixture world_;
  std::optional<ceremony::EpochRecord> files_;
  std::optional<ceremony::EpochRecord> revocations_;
};

TEST_F(Revocation, ARevokedAdministratorStartsNoCeremony) {
  publish(payload(1, person("admin")), &world_.administrator);
  const Bytes proposal = world_.propose("his-own", "file", 2);
  const ceremony::call::Open open{proposal,
                                  {world_.administrator.sshsig("quorate-proposal", proposal)}};
  EXPECT_EQ(code_of(world_.call(0, open)), Code::revoked);
}

TEST_F(Revocation, AdministratorsAndRootsAreRevokedOnlyWithAnAdministratorsWord) {
  const auto key = [&](const ssh::PublicKey& revoked) {
    return R"({"type":"key","until":)" + std::to_string(world_.now_s() + 3600) + R"(,"value":")" +
           revoked.fingerprint() + "\"}";
  };
  for (const std::string& entry :
       {person("admin"), key(ssh::PublicKey::of(world_.administrator.key.public_key())),
        key(files_->public_key())}) {
    const std::string text = payload(1, entry);
    EXPECT_EQ(verdict_on(text, world_.requester), "administrator_needed") << entry;
    EXPECT_EQ(verdict_on(text, world_.requester, &world_.carol), "administrator_needed") << entry;
    EXPECT_EQ(verdict_on(text, world_.requester, &world_.administrator), "signed") << entry;
  }
}

TEST_F(Revocation, ATimerRenewsWhateverIsOnTheListAndAddsNothing) {
  publish(payload(1, person("admin")), &world_.administrator);
  EXPECT_EQ(verdict_on(payload(2, person("admin")), world_.dave), "signed");
  EXPECT_EQ(verdict_on(payload(2, person("admin") + "," + person("trudy")), world_.dave),
            "field_not_allowed");
  world_.clock_ms += 1000;
  EXPECT_EQ(verdict_on(payload(2, person("admin")), world_.dave), "field_not_allowed")
      << "it would end a second later";
}

TEST_F(Revocation, NewListsCountAgainstNoLimit) {
  for (std::uint64_t number = 1; number <= 40; ++number) publish(payload(number, ""));
}

TEST_F(Revocation, ListOfOthersLeavesSigningAsItIsAndStandsInVerdicts) {
  publish(payload(1, person("mallory")));
  const node::Answer answer = ask_file();
  const auto* partial = std::get_if<node::PartialAnswer>(&answer);
  ASSERT_NE(partial, nullptr);
  const auto verdict = ledger::decode_signed_verdict(partial->verdict).value();
  const auto body = std::get<ledger::Verdict>(ledger::decode_record(verdict.record).value().body);
  EXPECT_EQ(body.revocation, 1u);
}

TEST_F(Revocation, NodesGiveTheNewestListToWhoeverAsks) {
  const node::TrustDocumentQuery call{std::string(statement::revocation_type),
                                      bytes(revocations_->root_id()), 0, 0};
  const auto nothing = std::get<node::TrustDocument>(world_.call(0, call));
  EXPECT_EQ(nothing.newest, 0u);
  EXPECT_FALSE(nothing.envelope.has_value());
  const std::string text = payload(1, person("mallory"));
  publish(text);
  const auto held = std::get<node::TrustDocument>(world_.call(0, call));
  EXPECT_EQ(held.newest, 1u);
  EXPECT_EQ(held.count, 1u);
  ASSERT_TRUE(held.envelope.has_value());
  EXPECT_EQ(text_of(held.envelope->payload), text);
  EXPECT_EQ(held.envelope->signatures.size(), 1u);
  EXPECT_EQ(code_of(world_.call(0, node::TrustDocumentQuery{call.type, {}, 0, 0})),
            Code::malformed);
  EXPECT_EQ(code_of(world_.call(0, node::TrustDocumentQuery{"text/plain", call.root, 0, 0})),
            Code::unknown_kind);
}

TEST_F(Revocation, WhoStandsOnItIsRefusedAlsoWhatWasApprovedBefore) {
  const Bytes before = world_.request_for(world_.file_statement(*files_), world_.requester);
  ASSERT_TRUE(std::holds_alternative<node::PartialAnswer>(world_.sign_with(0, *files_, before)));
  publish(payload(1, person("requester")));
  EXPECT_EQ(code_of(ask_file()), Code::revoked);
  EXPECT_EQ(code_of(world_.sign_with(0, *files_, before)), Code::revoked);
}

TEST_F(Revocation, ListThatForgetsAnEntryOrSkipsANumberIsNotSigned) {
  publish(payload(1, person("mallory")));
  world_.clock_ms += 1000;
  const auto refusal = [&](const std::string& text) {
    return code_of(
        world_.sign_with(0, *revocations_, world_.request_for(list(text), world_.requester)));
  };
  EXPECT_EQ(refusal(payload(2, person("trudy"))), Code::field_not_allowed);
  EXPECT_EQ(refusal(payload(3, person("mallory"))), Code::field_not_allowed);
  EXPECT_TRUE(std::holds_alternative<node::PartialAnswer>(world_.sign_with(
      0, *revocations_,
      world_.request_for(list(payload(2, person("mallory") + "," + person("trudy"))),
                         world_.requester))));
}

TEST_F(Revocation, ListWithoutTheQuorumsSignatureIsNotHeld) {
  const std::string text = payload(1, person("mallory"));
  const ByteView bytes = bytes_of(text);
  const auto forged = world_.desk.sign(statement::pae(statement::revocation_type, bytes));
  EXPECT_EQ(code_of(world_.call(0, node::Publish{std::string(statement::revocation_type),
                                                 Bytes(bytes.begin(), bytes.end()),
                                                 {Bytes(forged.begin(), forged.end())}})),
            Code::signature_invalid);
}

}  // namespace
}  // namespace quorate::testing
