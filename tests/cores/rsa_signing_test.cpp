// An RSA root's signature through the client's RsaCoordinator and the nodes' cores, among liars.

#include <deque>

#include "client/signing/recording.h"
#include "client/signing/rsa_coordinator.h"
#include "crypto/base/probe.h"
#include "proto/ceremony/rsa.h"
#include "proto/statement/statement.h"
#include "proto/x509/fields.h"
#include "proto/x509/subject.h"
#include "sim/world/client_host.h"
#include "tests/cores/quorum_fixture.h"
#include "tests/node/custody/rsa_share.h"
#include "tests/support/result.h"

namespace quorate::testing {

namespace {

using rsa::Integer;
using signing::Finished;
using signing::SignerStatus;

// What a node does to its answer. No answer: it is silent.
using StatementSettings =
    std::function<std::optional<node::Answer>(Host&, const node::SignCall&, node::Answer)>;

std::optional<node::Answer> silence(Host&, const node::SignCall&, const node::Answer&) {
  return {};
}

class RsaSigning : public ::testing::Test {
 protected:
  // Members are asked in the order of their indices.
  void deal(std::uint16_t threshold, std::size_t members) {
    static const rsa::PrivateKey key = rsa_key();
    world_.emplace(members);
    const rsa::Dealt dealt = rsa::deal(key, threshold, members, world_->entropy).value();
    x509::CaConstraints terms;
    terms.subject = x509::subject_of({}, "Root");
    terms.validity = {world_->now_s(), world_->now_s() + x509::day_s};
    ceremony::EpochRecord& root = task_.record;
    root = {"tls",
            "x509-ca",
            {1, threshold, {}},
            ceremony::RsaKey::of(ceremony::Origin::dealt, dealt.sharing),
            {},
            encode(terms)};
    for (const rsa::Share& share : dealt.shares) {
      const Host& host = *world_->hosts[share.holder - 1U];
      root.members.members.push_back(
          {frost::Identifier::make(share.holder).value(), host.identity()});
      task_.names.emplace(root.members.members.back().index, host.name);
      latencies_.record(host.identity(), share.holder);
    }
    for (std::size_t i = 0; i < members; ++i) {
      Host& host = *world_->hosts[i];
      custody::Custody custody(host.token, world_->entropy);
      const auto kept =
          accept_share(custody, dealt.sharing, dealt.shares[i], root.root_id()).value();
      {
        auto transaction = host.store().begin().value();
        host.store()
            .roots()
            .put({"tls", root.root_id(), {7}, encode(root), {{kept.key.id, kept.sealed}}})
            .value();
        transaction.commit().value();
      }
      host.crash();
      world_->start(i);
    }
    statement::Statement asked = world_->file_statement(root);
    asked.kind = statement::Kind::x509_root;
    asked.profile.clear();
    asked.body = x509::RootCertificate{terms.validity};
    task_.quorum = "test";
    task_.request_id = statement::request_id(encode(asked));
    task_.to_be_signed = to_be_signed(asked, root.public_key(), root.terms).value();
    call_ = {world_->request_for(asked, world_->administrator), root.root_id(), 1, {}};
  }

  const rsa::Sharing& sharing() const { return task_.record.rsa_key().sharing; }

  enum class ToProve { tries, sends_none, is_silent, turns_honest };
  StatementSettings multiplying(std::int64_t factor, ToProve then = ToProve::tries) const {
    return [=, this](Host& host, const node::SignCall& call,
                     node::Answer answer) -> std::optional<node::Answer> {
      if (call.wants_proof && then == ToProve::is_silent) return {};
      if (call.wants_proof && then == ToProve::turns_honest) return answer;
      const auto spoil = [&](encoding::Signed& message) {
        ceremony::RsaBody body = ceremony::decode_rsa_body(message.body).value();
        body.partial =
            (Integer(body.partial) * Integer(factor) % Integer(sharing().modulus)).bytes(256);
        message = ceremony::sign(host.signing_key(), body);
      };
      auto& sent = std::get<node::PartialAnswer>(answer);
      spoil(sent.partial);
      if (then == ToProve::sends_none) sent.proof.reset();
      if (sent.proof) spoil(*sent.proof);
      return answer;
    };
  }

  // Every event goes through the form that it has in a recording.
  signing::Action gather(const std::map<std::string, StatementSettings>& manners) {
    signing::RsaCoordinator gathering(
        recording::decode_task(recording::encode(task_, latencies_)).value().task, latencies_);
    std::deque<signing::Event> events = {signing::Start{}};
    std::uint64_t wake_at = 0;
    for (;; events.pop_front()) {
      if (events.empty()) {
        events.push_back(wake_at > took_ms_ ? signing::Event(signing::Tick{})
                                            : signing::Deadline{});
        took_ms_ = std::max(took_ms_, wake_at);
      }
      for (const auto& action : gathering.handle(
               took_ms_, recording::decode_event(recording::encode(events.front())).value())) {
        if (gathering.is_finished()) return action;
        if (const auto* wake = std::get_if<signing::WakeAt>(&action)) {
          wake_at = wake->time_ms;
          continue;
        }
        const auto& sign = std::get<signing::RequestPartial>(action);
        Host& host = *world_->hosts[sign.node.number() - 1U];
        ++calls_;
        call_.wants_proof = sign.wants_proof;
        auto answer = host.handle(world_->desk.public_key(), call_, world_->now());
        if (manners.contains(host.name)) answer = manners.at(host.name)(host, call_, *answer);
        if (answer) events.push_back(sim::signing_event(task_.record, sign.node, *answer));
      }
    }
  }

  // Those who did not just answer. Evidence must convict after it was a file.
  static std::string named_in(const std::vector<signing::NodeReport>& nodes) {
    std::string words;
    for (const signing::NodeReport& node : nodes) {
      if (node.status != SignerStatus::answered)
        words += node.name + " " + std::string(name(node.status)) + ";";
      EXPECT_EQ(node.evidence.has_value(), node.status == SignerStatus::lied);
      if (!node.evidence) continue;
      EXPECT_EQ(ceremony::verify_blame(
                    ceremony::decode_armoured_blame(armour_blame(*node.evidence)).value())
                    .value(),
                node.node);
    }
    return words;
  }
  std::string signed_despite(const std::map<std::string, StatementSettings>& manners) {
    const auto end = std::get<Finished>(gather(manners));
    EXPECT_EQ(
        rsa::Modulus(Integer(sharing().modulus)).power(Integer(end.signature), Integer(65537)),
        rsa::Padded::pkcs1(sharing(), task_.to_be_signed).number());
    EXPECT_EQ(end.verdicts.size(), sharing().threshold);
    return named_in(end.nodes);
  }
  std::string failed_by(const std::map<std::string, StatementSettings>& manners) {
    return named_in(std::get<signing::Failed>(gather(manners)).report.nodes);
  }

  std::optional<QuorumFixture> world_;
  signing::Task task_{};
  signing::Latencies latencies_;
  node::SignCall call_{};
  std::size_t calls_ = 0;
  std::uint64_t took_ms_ = 0;
};

TEST_F(RsaSigning, TakesOneAskOfTMembersAndNoneOfWhoIsBlamed) {
  deal(2, 3);
  task_.blamed = {task_.names.begin()->first};
  EXPECT_EQ(signed_despite({{"alpha", multiplying(2)}}), "");
  EXPECT_EQ(calls_, 2U);
  EXPECT_EQ(took_ms_, 0U);
}

TEST_F(RsaSigning, ASilentMemberCostsTheHedge) {
  deal(2, 3);
  EXPECT_EQ(signed_despite({{"alpha", silence}}), "");
  EXPECT_EQ(took_ms_, task_.hedge.min_ms);
}

TEST_F(RsaSigning, ABusyMemberIsAskedAgainWhenItSaid) {
  deal(2, 2);
  const StatementSettings busy = [this](Host&, const node::SignCall&, const node::Answer& answer) {
    return took_ms_ < 1000 ? node::Refused{{{Code::busy, "later"}}} : answer;
  };
  EXPECT_EQ(signed_despite({{"alpha", busy}}), "");
  EXPECT_EQ(calls_, 3U);
}

TEST_F(RsaSigning, ALiarIsNamedThoughAnotherSetGaveTheSignature) {
  deal(2, 4);
  EXPECT_EQ(signed_despite({{"alpha", silence}, {"bravo", multiplying(2)}}), "bravo lied;");
  EXPECT_EQ(took_ms_, task_.hedge.min_ms);
}

TEST_F(RsaSigning, ALiarIsNamedWhereTooFewAreLeft) {
  deal(2, 3);
  EXPECT_EQ(failed_by({{"alpha", silence}, {"bravo", multiplying(2)}}), "alpha silent;bravo lied;");
}

TEST_F(RsaSigning, AZeroAndTwoPartialsConvictButANegatedOneIsRight) {
  deal(2, 4);
  EXPECT_EQ(signed_despite({{"alpha", multiplying(0, ToProve::is_silent)},
                            {"bravo", multiplying(2, ToProve::turns_honest)},
                            {"charlie", multiplying(-1, ToProve::turns_honest)}}),
            "alpha lied;bravo lied;");
}

TEST_F(RsaSigning, WhoNeverProvesHoldsTheSignatureUpOnceAndIsNotBlamed) {
  deal(2, 3);
  const StatementSettings shy = multiplying(2, ToProve::is_silent);
  EXPECT_EQ(signed_despite({{"alpha", shy}}), "alpha unstable;");
  EXPECT_EQ(signed_despite({{"alpha", shy}}), "");
  EXPECT_EQ(took_ms_, signing::proof_timeout_ms);
}

TEST_F(RsaSigning, OneLiarAmongManyIsFoundWithoutAnyProof) {
  deal(6, 11);
  std::map<std::string, StatementSettings> manners = {
      {"alpha", multiplying(2, ToProve::is_silent)}};
  for (const auto& host : world_->hosts)
    manners.emplace(host->name, multiplying(1, ToProve::sends_none));
  EXPECT_EQ(signed_despite(manners), "alpha unstable;");
}

TEST_F(RsaSigning, ItEndsAtOnceWhereNobodyHasMoreToSay) {
  deal(2, 2);
  EXPECT_EQ(failed_by({{"alpha", multiplying(2, ToProve::sends_none)}}), "alpha unstable;");
  EXPECT_EQ(took_ms_, 0U);
}

TEST_F(RsaSigning, LiarsWhoseErrorsCancelFrameNobody) {
  deal(3, 4);  // in {1, 2, 3} the first two coefficients are 3 D and -3 D
  task_.calls_all_signers = true;
  EXPECT_EQ(signed_despite({{"alpha", multiplying(2)}, {"bravo", multiplying(2)}}),
            "alpha lied;bravo lied;");
}

TEST_F(RsaSigning, AskingEverybodyNamesThoseWhoWereNotNeeded) {
  deal(2, 4);
  task_.calls_all_signers = true;
  EXPECT_EQ(signed_despite({{"charlie", silence}, {"delta", multiplying(2)}}),
            "charlie silent;delta lied;");
}

TEST_F(RsaSigning, AnHonestMembersMessagesProveNothingHoweverTheyAreMixed) {
  deal(2, 2);
  call_.wants_proof = true;
  const auto sent = std::get<node::PartialAnswer>(world_->call(0, call_));
  ceremony::WrongPartial framed{task_.record, task_.to_be_signed, {}, sent.partial, {}, sent.proof};
  EXPECT_THAT(verify_blame(framed), FailsWith(Code::partial_invalid));
  framed.proof->body.back() ^= 1;
  EXPECT_THAT(verify_blame(framed), FailsWith(Code::signature_invalid));
  framed.proof = std::get<node::PartialAnswer>(world_->call(1, call_)).proof;
  EXPECT_THAT(verify_blame(framed), FailsWith(Code::message_differs));
  framed.proof = sent.partial;
  EXPECT_THAT(verify_blame(framed), FailsWith(Code::evidence_missing));
  framed.proof = sent.proof;
  framed.to_be_signed.push_back(0);
  EXPECT_THAT(verify_blame(framed), FailsWith(Code::message_differs));
}

TEST_F(RsaSigning, ANodeHasNoCommitmentsAndCountsEachAskAsASession) {
  deal(2, 2);
  EXPECT_EQ(code_of(world_->call(0, node::Commit{call_.root, 1, 1})), Code::commitments_malformed);
  node::SignCall disguised = call_;  // it would pass the queue for RSA uncounted
  const ed25519::Point& any = world_->desk.public_key();
  disguised.commitments->push_back({task_.names.begin()->first, any.bytes(), any.bytes()});
  EXPECT_EQ(code_of(world_->call(0, disguised)), Code::commitments_malformed);
  const auto first = std::get<node::PartialAnswer>(world_->call(0, call_));
  for (int i = 1; i < 9; ++i)
    EXPECT_EQ(std::get<node::PartialAnswer>(world_->call(0, call_)).partial, first.partial);
  call_.wants_proof = true;
  EXPECT_EQ(code_of(world_->call(0, call_)), Code::too_many_sessions);
}

TEST_F(RsaSigning, TheVerdictIsInTheLedgerBeforeDeferredWorkBegins) {
  deal(2, 2);
  Host& host = *world_->hosts[0];
  const std::uint64_t before = host.records();
  const std::vector<node::ClientCall> calls = {{world_->desk.public_key(), node::Describe{}},
                                               {world_->desk.public_key(), call_}};
  std::vector<node::RsaWork> deferred;
  const auto answers = host.core().handle(calls, world_->now(), &deferred);
  EXPECT_EQ(host.records(), before + 1);
  EXPECT_TRUE(
      std::get<node::PartialAnswer>(*answers.at(deferred.at(0).call_index)).partial.body.empty());
  const std::vector<const node::RsaWork*> alone = {deferred.data()};
  EXPECT_EQ(std::get<node::PartialAnswer>(compute_partials(alone).at(0)).partial,
            std::get<node::PartialAnswer>(world_->call(0, call_)).partial);
}

TEST_F(RsaSigning, PartialsGoTogetherUnlessAProofIsWanted) {
  deal(2, 2);
  std::vector<node::ClientCall> calls(3, {world_->desk.public_key(), call_});
  const auto alone = std::get<node::PartialAnswer>(world_->call(0, call_));
  call_.wants_proof = true;
  calls.push_back({world_->desk.public_key(), call_});
  std::vector<node::RsaWork> deferred;
  world_->hosts[0]->core().handle(calls, world_->now(), &deferred);
  ASSERT_EQ(deferred.size(), 4U);
  EXPECT_FALSE(deferred[0].goes_with(deferred[3]));
  EXPECT_FALSE(deferred[3].goes_with(deferred[0]));
  node::RsaWork of_next_epoch = deferred[1];
  of_next_epoch.share.epoch = frost::Epoch{2};
  EXPECT_FALSE(deferred[0].goes_with(of_next_epoch));
  const std::vector<const node::RsaWork*> together = {deferred.data(), &deferred[1], &deferred[2]};
  const std::vector<node::Answer> answers = compute_partials(together);
  ASSERT_EQ(answers.size(), 3U);
  for (const node::Answer& answer : answers)
    EXPECT_EQ(std::get<node::PartialAnswer>(answer).partial, alone.partial);
}

#if QUORATE_PLANT
TEST_F(RsaSigning, AMiscomputedPartialDoesNotLeave) {
  struct Faulty : probe::Listener {
    void reached(const char*) override {}
    bool sometimes(const char* name) override {
      return std::string_view(name) == "fault: custody computes wrongly";
    }
  } faulty;
  deal(2, 2);
  probe::listen(&faulty);
  EXPECT_EQ(code_of(world_->call(0, call_)), Code::custody_unavailable);
  const std::vector<node::ClientCall> calls(3, {world_->desk.public_key(), call_});
  for (const auto& answer : world_->hosts[0]->core().handle(calls, world_->now()))
    EXPECT_EQ(code_of(answer.value()), Code::custody_unavailable);
  probe::listen(nullptr);
}
#endif

}  // namespace

}  // namespace quorate::testing
