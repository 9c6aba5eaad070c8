// Requests that wait at a node: what it keeps, what it adds, and whom it shows them.

#include <gmock/gmock.h>

#include "proto/ssh/ssh_buffer.h"
#include "proto/statement/request.h"
#include "tests/cores/quorum_fixture.h"

namespace quorate::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using wire::PendingState;

// Releases need two of carol and dave. `desk` is an auditor.
class Inboxes : public ::testing::Test {
 protected:
  void SetUp() override {
    releases_ = world_.create_root("releases", "file");
    ASSERT_TRUE(releases_);
    next_request();
  }

  void next_request() {
    const Bytes bytes = world_.request_for(world_.file_statement(*releases_), world_.requester);
    bare_ = statement::decode_request(bytes).value();
    id_ = statement::request_id(bare_.statement);
  }
  Bytes id() const { return {id_.begin(), id_.end()}; }
  Bytes approved_by(const Person& who, std::uint64_t lasts_s = 3000) const {
    const auto body = statement::encode(statement::Approval{
        id_, releases_->root_id(), world_.now_s(), world_.now_s() + lasts_s, {}});
    Bytes data(body.begin(), body.end());
    append(data, who.sshsig(statement::approval_namespace, body));
    statement::Request out = bare_;
    EXPECT_TRUE(statement::add_evidence(out, {statement::approval_evidence, data}));
    return statement::encode(out);
  }
  node::Answer bring(const Bytes& bytes) { return world_.call(0, node::InboxCall{id(), bytes}); }
  node::Answer decline(const Person& who, const std::string& said, const std::string& signed_over) {
    const Bytes signature =
        who.sshsig(wire::decline_namespace, wire::decline_message(id_, signed_over));
    return world_.call(0, node::InboxCall{id(), {}, node::Decline{said, signature}});
  }
  std::vector<wire::PendingRequest> seen_by(const ed25519::Point& client,
                                            const Bytes& beginning = {}) {
    const auto answer = host().handle(client, node::InboxCall{beginning}, world_.now());
    return std::get<node::InboxAnswer>(answer.value()).pending_requests;
  }
  wire::PendingRequest pending() { return seen_by(world_.desk.public_key(), id()).at(0); }
  node::Answer sign(const Bytes& bytes) { return world_.sign_with(0, *releases_, bytes); }
  void wait_for_approvals() {
    ASSERT_EQ(code_of(sign(statement::encode(bare_))), Code::approval_missing);
  }
  Host& host() { return *world_.hosts[0]; }

  QuorumFixture world_;
  std::optional<ceremony::EpochRecord> releases_;
  statement::Request bare_;
  statement::RequestId id_{};
};

TEST_F(Inboxes, ARequestGoesFromWaitingToSignedAcrossARestart) {
  wait_for_approvals();
  EXPECT_EQ(pending().what, "file signature for hello.txt");
  EXPECT_EQ(pending().requester, "requester");
  EXPECT_THAT(pending().may_approve, ElementsAre("carol", "dave"));
  bring(approved_by(world_.carol));
  host().crash();
  world_.start(0);
  wait_for_approvals();  // sent again without approvals, which loses none
  EXPECT_EQ(pending().state, PendingState::waiting);
  EXPECT_THAT(pending().approved_by, ElementsAre("carol"));
  EXPECT_THAT(pending().may_approve, ElementsAre("dave"));

  bring(approved_by(world_.dave));
  EXPECT_EQ(pending().state, PendingState::ready);
  EXPECT_TRUE(std::holds_alternative<node::PartialAnswer>(sign(pending().request)));
  EXPECT_EQ(pending().state, PendingState::signed_);
}

TEST_F(Inboxes, NobodyCrowdsOutTheApprovalOfAnother) {
  wait_for_approvals();
  bring(approved_by(world_.carol));
  statement::Request full = bare_;
  for (std::uint64_t lasts_s = 1000;; ++lasts_s) {
    const statement::Request one =
        statement::decode_request(approved_by(world_.dave, lasts_s)).value();
    const auto approval =
        std::ranges::find(one.evidence, statement::approval_evidence, &statement::Evidence::type);
    if (!statement::add_evidence(full, *approval)) break;
  }
  EXPECT_EQ(code_of(bring(statement::encode(full))), Code::too_large);
  sign(statement::encode(full));
  EXPECT_THAT(pending().approved_by, ElementsAre("carol"));
}

TEST_F(Inboxes, CopiesOfTheRequestersSignatureTakeNoRoom) {
  const Bytes& original = bare_.evidence.at(0).data;
  constexpr std::size_t key_at = 10;
  constexpr std::size_t key_end = key_at + 4 + 51;
  statement::Request full = bare_;
  for (std::uint8_t nonce = 1; nonce < statement::evidence_limit; ++nonce) {
    ssh::Writer wrapped;
    wrapped.text("ssh-ed25519-cert-v01@openssh.com")
        .string(Bytes{nonce})
        .string(world_.requester.key.public_key().bytes());
    ssh::Writer copy;
    copy.raw(ByteView(original).first(key_at))
        .string(wrapped.bytes())
        .raw(ByteView(original).subspan(key_end));
    ASSERT_TRUE(statement::add_evidence(full, {statement::requester_evidence, copy.bytes()}));
  }
  bring(statement::encode(full));
  EXPECT_THAT(statement::decode_request(pending().request).value().evidence, SizeIs(1));
}

TEST_F(Inboxes, AShortApprovalDisplacesNoneThatLasts) {
  std::string policy = host().policy();
  policy.replace(policy.find("count = 2"), 9, "count = 1");
  ASSERT_TRUE(host().reload(policy, world_.now()));
  wait_for_approvals();
  bring(approved_by(world_.carol));
  bring(approved_by(world_.dave, 1));
  world_.clock_ms += 2000;
  EXPECT_THAT(pending().approved_by, ElementsAre("carol"));
}

TEST_F(Inboxes, ANewLetterIsAnnouncedOnce) {
  wait_for_approvals();
  wait_for_approvals();
  const auto news = host().core().take_newly_pending();
  ASSERT_THAT(news, SizeIs(1));
  EXPECT_EQ(news[0].id, id_);
  bring(approved_by(world_.carol));
  EXPECT_THAT(host().core().take_newly_pending(), IsEmpty());
}

TEST_F(Inboxes, ARequestThatLacksMoreThanApprovalsIsNotKept) {
  const Bytes of_carol =
      world_.request_for(statement::parse(bare_.statement).value(), world_.carol);
  EXPECT_EQ(code_of(sign(of_carol)), Code::requester_not_allowed);
  EXPECT_EQ(code_of(bring(of_carol)), Code::requester_not_allowed);
  EXPECT_THAT(seen_by(world_.desk.public_key()), IsEmpty());
}

TEST_F(Inboxes, OnlyRequesterApproversAndAuditorsSeeALetter) {
  wait_for_approvals();
  EXPECT_THAT(seen_by(world_.add_client("requester")), SizeIs(1));
  EXPECT_THAT(seen_by(world_.add_client("dave")), SizeIs(1));
  const ed25519::Point other = world_.add_client("admin");
  EXPECT_THAT(seen_by(other), IsEmpty());
  EXPECT_THAT(seen_by(other, id()), IsEmpty());
  EXPECT_THAT(seen_by(world_.desk.public_key()).at(0).request, IsEmpty());  // in a list
}

TEST_F(Inboxes, AnApprovalThatDoesNotCountIsRefusedAndNotKept) {
  wait_for_approvals();
  EXPECT_EQ(code_of(bring(approved_by(world_.second_key_of_requester))),
            Code::approval_by_requester);
  EXPECT_EQ(code_of(bring(approved_by(world_.administrator))), Code::approval_missing);
  EXPECT_EQ(code_of(bring(approved_by({ed25519::SigningKey::draw(world_.entropy)}))),
            Code::key_unknown);
  statement::Request forged = statement::decode_request(approved_by(world_.carol)).value();
  forged.evidence.back().data.at(statement::approval_size - 1) ^= 1U;
  EXPECT_EQ(code_of(bring(statement::encode(forged))), Code::signature_invalid);
  EXPECT_EQ(pending().request, statement::encode(bare_));
}

TEST_F(Inboxes, ANewerApprovalReplacesTheOlderAndEndsInItsTime) {
  bring(approved_by(world_.carol, 100));
  bring(approved_by(world_.dave));
  world_.clock_ms += 10'000;
  bring(approved_by(world_.carol, 200));
  world_.clock_ms += 150'000;
  EXPECT_EQ(pending().state, PendingState::ready);
  world_.clock_ms += 100'000;
  EXPECT_EQ(pending().state, PendingState::waiting);
  EXPECT_THAT(pending().may_approve, ElementsAre("carol"));
}

TEST_F(Inboxes, AnApprovalByAKeyThatWasDismissedIsNotPassedOn) {
  bring(approved_by(world_.dave));
  std::string text = host().policy();
  const std::string line = world_.dave.line("dave");
  text.replace(text.find(line), line.size(),
               Person{ed25519::SigningKey::draw(world_.entropy)}.line("dave"));
  ASSERT_TRUE(host().reload(text, world_.now()));
  EXPECT_EQ(pending().request, statement::encode(bare_));
  EXPECT_TRUE(std::holds_alternative<node::InboxAnswer>(bring(approved_by(world_.carol))));
}

TEST_F(Inboxes, OnlyAnApproverDeclinesAndTheirReasonStaysText) {
  wait_for_approvals();
  EXPECT_EQ(code_of(decline(world_.administrator, "no", "no")), Code::requester_not_allowed);
  EXPECT_EQ(code_of(decline(world_.carol, "never", "no")), Code::signature_invalid);
  decline(world_.carol, "no\n", "no\n");
  EXPECT_THAT(pending().declined, ElementsAre(wire::Declined{"carol", "no\\x0a"}));
  EXPECT_THAT(pending().may_approve, ElementsAre("dave"));

  bring(approved_by(world_.carol));
  EXPECT_THAT(pending().declined, IsEmpty());
  EXPECT_EQ(code_of(decline(world_.carol, "no", "no")), Code::requester_not_allowed);
}

TEST_F(Inboxes, ARequesterHasAShareUntilTheirLettersExpire) {
  for (std::size_t i = 0; i < node::Inbox::max_per_requester; ++i) {
    ASSERT_TRUE(std::holds_alternative<node::InboxAnswer>(bring(statement::encode(bare_))));
    next_request();
  }
  EXPECT_EQ(code_of(bring(statement::encode(bare_))), Code::rate_limited);
  world_.clock_ms += 3'600'000;
  next_request();
  bring(statement::encode(bare_));
  EXPECT_THAT(seen_by(world_.desk.public_key()), SizeIs(1));
}

}  // namespace
}  // namespace quorate::testing
