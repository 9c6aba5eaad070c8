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

using coordinator::Conduct;
using coordinator::Finished;
using rsa::Integer;

// What a node does to its answer. No answer: it is silent.
using StatementSettings =
    std::function<std::optional<node::Answer>(Host&, const node::SignAsk&, node::Answer)>;

std::optional<node::Answer> silence(Host&, const node::SignAsk&, const node::Answer&) { return {}; }

class RsaSigning : public ::testing::Test {
 protected:
  // Members are asked in the order of their indices.
  void deal(std::uint16_t threshold, std::size_t members) {
    static const rsa::PrivateKey key = rsa_key();
    world_.emplace(members);
    const rsa::Dealt dealt = rsa::deal(key, threshold, members, world_->entropy).value();
    x509::Terms terms;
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
    ask_ = {world_->request_for(asked, world_->administrator), root.root_id(), 1, {}};
  }

  const rsa::Sharing& sharing() const { return task_.record.rsa_key().sharing; }

  enum class ToProve { tries, sends_none, is_silent, turns_honest };
  StatementSettings multiplying(std::int64_t factor, ToProve then = ToProve::tries) const {
    return [=, this](Host& host, const node::SignAsk& ask,
                     node::Answer answer) -> std::optional<node::Answer> {
      if (ask.wants_proof && then == ToProve::is_silent) return {};
      if (ask.wants_proof && then == ToProve::turns_honest) return answer;
      const auto spoil = [&](layout::Signed& message) {
        signing::RsaBody body = signing::decode_rsa_body(message.body).value();
        body.partial =
            (Integer(body.partial) * Integer(factor) % Integer(sharing().modulus)).bytes(256);
        message = signing::sign(host.signing_key(), body);
      };
      auto& sent = std::get<node::PartialAnswer>(answer);
      spoil(sent.partial);
      if (then == ToProve::sends_none) sent.proof.reset();
      if (sent.proof) spoil(*sent.proof);
      return answer;
    };
  }

  // Every event goes through the form that it has in a recording.
  coordinator::Action gather(const std::map<std::string, StatementSettings>& manners) {
    coordinator::RsaCoordinator gathering(
        recording::decode_task(recording::encode(task_, latencies_)).value().task, latencies_);
    std::deque<coordinator::Event> events = {coordinator::Start{}};
    std::uint64_t wake_at = 0;
    for (;; events.pop_front()) {
      if (events.empty()) {
        events.push_back(wake_at > took_ms_ ? coordinator::Event(coordinator::Tick{})
                                            : coordinator::Deadline{});
        took_ms_ = std::max(took_ms_, wake_at);
      }
      for (const auto& action : gathering.handle(
               took_ms_, recording::decode_event(recording::encode(events.front())).value())) {
        if (gathering.is_finished()) return action;
        if (const auto* wake = std::get_if<coordinator::WakeAt>(&action)) {
          wake_at = wake->time_ms;
          continue;
        }
        const auto& sign = std::get<coordinator::AskToSign>(action);
        Host& host = *world_->hosts[sign.node.number() - 1U];
        ++asks_;
        ask_.wants_proof = sign.wants_proof;
        auto answer = host.handle(world_->desk.public_key(), ask_, world_->now());
        if (manners.contains(host.name)) answer = manners.at(host.name)(host, ask_, *answer);
        if (answer) events.push_back(sim::signing_event(task_.record, sign.node, *answer));
      }
    }
  }

  // Those who did not just answer. Evidence must convict after it was a file.
  static std::string named_in(const std::vector<coordinator::NodeReport>& nodes) {
    std::string words;
    for (const coordinator::NodeReport& node : nodes) {
      if (node.conduct != Conduct::answered)
        words += node.name + " " + std::string(name(node.conduct)) + ";";
      EXPECT_EQ(node.evidence.has_value(), node.conduct == Conduct::lied);
      if (!node.evidence) continue;
      EXPECT_EQ(blame::judge(blame::decode_armour(armour(*node.evidence)).value()).value(),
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
    return named_in(std::get<coordinator::Failed>(gather(manners)).report.nodes);
  }

  std::optional<QuorumFixture> world_;
  coordinator::Task task_{};
  coordinator::Latencies latencies_;
  node::SignAsk ask_{};
  std::size_t asks_ = 0;
  std::uint64_t took_ms_ = 0;
};

TEST_F(RsaSigning, TakesOneAskOfTMembersAndNoneOfWhoIsBlamed) {
  deal(2, 3);
  task_.blamed = {task_.names.begin()->first};
  EXPECT_EQ(signed_despite({{"alpha", multiplying(2)}}), "");
  EXPECT_EQ(asks_, 2U);
  EXPECT_EQ(took_ms_, 0U);
}

TEST_F(RsaSigning, ASilentMemberCostsTheHedge) {
  deal(2, 3);
  EXPECT_EQ(signed_despite({{"alpha", silence}}), "");
  EXPECT_EQ(took_ms_, task_.hedge.least_ms);
}

TEST_F(RsaSigning, ABusyMemberIsAskedAgainWhenItSaid) {
  deal(2, 2);
  const StatementSettings busy = [this](Host&, const node::SignAsk&, const node::Answer& answer) {
    return took_ms_ < 1000 ? node::Refused{{{Code::busy, "later"}}} : answer;
  };
  EXPECT_EQ(signed_despite({{"alpha", busy}}), "");
  EXPECT_EQ(asks_, 3U);
}

TEST_F(RsaSigning, ALiarIsNamedThoughAnotherSetGaveTheSignature) {
  deal(2, 4);
  EXPECT_EQ(signed_despite({{"alpha", silence}, {"bravo", multiplying(2)}}), "bravo lied;");
  EXPECT_EQ(took_ms_, task_.hedge.least_ms);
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
  EXPECT_EQ(took_ms_, coordinator::proof_timeout_ms);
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
  task_.asks_everybody = true;
  EXPECT_EQ(signed_despite({{"alpha", multiplying(2)}, {"bravo", multiplying(2)}}),
            "alpha lied;bravo lied;");
}

TEST_F(RsaSigning, AskingEverybodyNamesThoseWhoWereNotNeeded) {
  deal(2, 4);
  task_.asks_everybody = true;
  EXPECT_EQ(signed_despite({{"charlie", silence}, {"delta", multiplying(2)}}),
            "charlie silent;delta lied;");
}

TEST_F(RsaSigning, AnHonestMembersMessagesProveNothingHoweverTheyAreMixed) {
  deal(2, 2);
  ask_.wants_proof = true;
  const auto sent = std::get<node::PartialAnswer>(world_->ask(0, ask_));
  blame::WrongPartial framed{task_.record, task_.to_be_signed, {}, sent.partial, {}, sent.proof};
  EXPECT_THAT(judge(framed), FailsWith(Code::partial_invalid));
  framed.proof->body.back() ^= 1;
  EXPECT_THAT(judge(framed), FailsWith(Code::signature_invalid));
  framed.proof = std::get<node::PartialAnswer>(world_->ask(1, ask_)).proof;
  EXPECT_THAT(judge(framed), FailsWith(Code::message_differs));
  framed.proof = sent.partial;
  EXPECT_THAT(judge(framed), FailsWith(Code::evidence_missing));
  framed.proof = sent.proof;
  framed.to_be_signed.push_back(0);
  EXPECT_THAT(judge(framed), FailsWith(Code::message_differs));
}

TEST_F(RsaSigning, ANodeHasNoCommitmentsAndCountsEachAskAsASession) {
  deal(2, 2);
  EXPECT_EQ(code_of(world_->ask(0, node::Commit{ask_.root, 1, 1})), Code::commitments_malformed);
  node::SignAsk disguised = ask_;  // it would pass the queue for RSA uncounted
  const ed25519::Point& any = world_->desk.public_key();
  disguised.commitments->push_back({task_.names.begin()->first, any.bytes(), any.bytes()});
  EXPECT_EQ(code_of(world_->ask(0, disguised)), Code::commitments_malformed);
  const auto first = std::get<node::PartialAnswer>(world_->ask(0, ask_));
  for (int i = 1; i < 9; ++i)
    EXPECT_EQ(std::get<node::PartialAnswer>(world_->ask(0, ask_)).partial, first.partial);
  ask_.wants_proof = true;
  EXPECT_EQ(code_of(world_->ask(0, ask_)), Code::too_many_sessions);
}

TEST_F(RsaSigning, TheVerdictIsInTheLedgerBeforeDeferredWorkBegins) {
  deal(2, 2);
  Host& host = *world_->hosts[0];
  const std::uint64_t before = host.records();
  const std::vector<node::Asked> asks = {{world_->desk.public_key(), node::Describe{}},
                                         {world_->desk.public_key(), ask_}};
  std::vector<node::RsaWork> deferred;
  const auto answers = host.core().handle(asks, world_->now(), &deferred);
  EXPECT_EQ(host.records(), before + 1);
  EXPECT_TRUE(
      std::get<node::PartialAnswer>(*answers.at(deferred.at(0).place)).partial.body.empty());
  const std::vector<const node::RsaWork*> alone = {deferred.data()};
  EXPECT_EQ(std::get<node::PartialAnswer>(compute_partials(alone).at(0)).partial,
            std::get<node::PartialAnswer>(world_->ask(0, ask_)).partial);
}

TEST_F(RsaSigning, PartialsGoTogetherUnlessAProofIsWanted) {
  deal(2, 2);
  std::vector<node::Asked> asks(3, {world_->desk.public_key(), ask_});
  const auto alone = std::get<node::PartialAnswer>(world_->ask(0, ask_));
  ask_.wants_proof = true;
  asks.push_back({world_->desk.public_key(), ask_});
  std::vector<node::RsaWork> deferred;
  world_->hosts[0]->core().handle(asks, world_->now(), &deferred);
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
  EXPECT_EQ(code_of(world_->ask(0, ask_)), Code::custody_unavailable);
  const std::vector<node::Asked> asks(3, {world_->desk.public_key(), ask_});
  for (const auto& answer : world_->hosts[0]->core().handle(asks, world_->now()))
    EXPECT_EQ(code_of(answer.value()), Code::custody_unavailable);
  probe::listen(nullptr);
}
#endif

}  // namespace

}  // namespace quorate::testing
