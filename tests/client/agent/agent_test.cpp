// The agent's decisions, with a clock that the test moves. stock_tools_test.py has the real parts.

#include "client/agent/agent.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "proto/ssh/ssh_buffer.h"
#include "proto/ssh/sshsig.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::agent {
namespace {

using ::testing::HasSubstr;

ed25519::SigningKey secret(std::uint64_t seed) {
  testing::SeededEntropy entropy(seed);
  return ed25519::SigningKey::draw(entropy);
}
ssh::PublicKey key(std::uint64_t seed) { return ssh::PublicKey::of(secret(seed).public_key()); }

enum class Forwarded : std::uint8_t { no, yes };

struct SshAgent : ::testing::Test {
  const ssh::PublicKey root = key(1), users_key = key(3), our_host = key(4), other_host = key(5);
  const Bytes file = ssh::signed_data("git", ByteArray<64>{});
  Agent agent{{"users", secret(2), {{"files", root}}, usual_wait_ms}};
  std::uint64_t ms = 0;
  ConnectionId last = 0;
  std::map<ConnectionId, Bytes> replies;
  std::map<ConnectionId, std::string> told;
  std::set<JobId> jobs;
  int touches = 0;

  Time now() const { return {ms, 1'800'000'000 + ms / 1000}; }
  void know_hosts() { agent.set_hosts(Hosts::listed("server " + our_host.line(""))); }

  void perform(const Actions& actions) {
    for (const Action& action : actions) {
      if (const auto* reply = std::get_if<Reply>(&action)) {
        EXPECT_TRUE(replies.emplace(reply->connection, reply->message).second);
      } else if (const auto* start = std::get_if<Start>(&action)) {
        EXPECT_TRUE(jobs.insert(start->id).second);
        if (std::holds_alternative<MakeRequest>(start->job)) ++touches;
      } else if (const auto* cancel = std::get_if<Cancel>(&action)) {
        jobs.erase(cancel->id);
      } else if (const auto* tell = std::get_if<NotifyUser>(&action)) {
        told[tell->connection] = tell->message;
      }
    }
  }
  // The agent behind has one key, and says yes to everything.
  ConnectionId send(ConnectionId id, const Bytes& message) {
    replies.erase(id);
    const Actions actions = agent.received(id, message, now());
    const Bytes answer = message[0] == 11 ? identities_answer({{users_key.blob(), ""}}) : success();
    const bool is_passed_on = std::holds_alternative<Forward>(actions.front());
    perform(is_passed_on ? agent.answered(id, answer, now()) : actions);
    return id;
  }
  ConnectionId open(const std::string& program) {
    agent.opened(++last, program);
    return last;
  }
  ConnectionId bind(ConnectionId id, const ssh::PublicKey& host, Forwarded forwarded) {
    ssh::Writer out;
    out.u8(27).text("session-bind@openssh.com").string(host.blob()).text("id").text("signature");
    return send(id, out.u8(static_cast<std::uint8_t>(forwarded)).bytes());
  }
  ConnectionId log_in(const ssh::PublicKey& host) {
    return send(bind(open("ssh"), host, Forwarded::no), {11});
  }
  ConnectionId ask_root(ConnectionId id, const Bytes& data) {
    return send(id, encode({root.blob(), data, 0}));
  }
  // Ticks only when the agent asks for it.
  void pass(std::uint64_t period_ms) {
    const std::uint64_t until = ms + period_ms;
    for (auto next = agent.next_tick_ms(now()); next && *next <= until;
         next = agent.next_tick_ms(now())) {
      ASSERT_GT(*next, ms);
      ms = *next;
      perform(agent.tick(now()));
    }
    ms = until;
  }
  void end(const JobEnd& how, JobId id = login_job) {
    ASSERT_EQ(jobs.erase(id), 1U);
    perform(agent.ended(id, how, now()));
  }
  void touch(JobId id = login_job) { end({Ending::done}, id); }
  Bytes certificate_by(const ssh::PublicKey& ca) const {
    const ssh::CertificateFields fields{ssh::CertificateType::user,
                                        key(2).blob(),
                                        "alice",
                                        {"alice"},
                                        now().wall_s,
                                        now().wall_s + 3600,
                                        {},
                                        {}};
    return ssh::to_be_signed(fields, ca, {}, 1).value();
  }
  Bytes issue() {
    const Bytes bytes = certificate_by(root);
    const Bytes signature = ssh::ed25519_signature_blob(secret(1).sign(bytes));
    end({Ending::done, "", bytes, signature});
    return ssh::certificate(bytes, signature);
  }
  Bytes fetch() {
    log_in(our_host);
    touch();
    return issue();
  }
  // Empty while it waits.
  std::vector<Bytes> keys(ConnectionId id) const {
    std::vector<Bytes> out;
    if (!replies.contains(id)) return out;
    const auto identities = decode_identities(replies.at(id)).value();
    for (const Identity& one : identities) out.push_back(one.key);
    return out;
  }
  const std::vector<Bytes> only_the_users = {users_key.blob()};
};

TEST_F(SshAgent, TwoLoginsAtOnceAskOnce) {
  const ConnectionId first = log_in(our_host), second = log_in(other_host);
  touch();
  const std::vector both = {users_key.blob(), issue()};
  EXPECT_EQ(keys(first), both);
  EXPECT_EQ(keys(second), both);
  EXPECT_EQ(touches, 1);
}

TEST_F(SshAgent, ASilentQuorumCostsOneWaitAndOneTouchAndIsAskedUntilItAnswers) {
  know_hosts();
  const ConnectionId first = log_in(our_host);
  touch();
  pass(1600);
  EXPECT_EQ(keys(first), only_the_users);
  EXPECT_THAT(told[first], HasSubstr("silent"));
  for (int i = 0; i < 20; ++i) {
    EXPECT_EQ(keys(log_in(our_host)), only_the_users);
    pass(10'000);
    end({Ending::unreachable});
    if (i % 2 == 1) pass(16'000);
  }
  const std::vector certificate_first = {issue(), users_key.blob()};
  EXPECT_EQ(keys(log_in(our_host)), certificate_first);
  EXPECT_EQ(touches, 1);
}

TEST_F(SshAgent, ARequestIsNotSentForEver) {
  log_in(our_host);
  touch();
  while (!jobs.empty()) {
    end({Ending::unreachable});
    pass(16'000);
    ASSERT_LT(ms, 3'600'000U);
  }
  EXPECT_FALSE(agent.next_tick_ms(now()));
}

TEST_F(SshAgent, ALoginElsewhereNeitherAsksNorWaitsNorSeesTheCertificate) {
  know_hosts();
  EXPECT_EQ(keys(log_in(other_host)), only_the_users);
  EXPECT_EQ(touches, 0);
  log_in(our_host);
  EXPECT_EQ(keys(log_in(other_host)), only_the_users);
  touch();
  issue();
  EXPECT_EQ(keys(log_in(other_host)), only_the_users);
}

TEST_F(SshAgent, OnlyAHostKnownToBeOursWaitsForASlowTouch) {
  know_hosts();
  const ConnectionId ours = log_in(our_host), unknown = send(open("python3"), {11});
  pass(1600);
  EXPECT_EQ(keys(unknown), only_the_users);
  pass(20'000);
  touch();
  pass(1000);
  issue();
  EXPECT_EQ(keys(ours).size(), 2U);
}

TEST_F(SshAgent, ATouchThatNeverComesIsGivenUp) {
  know_hosts();
  const ConnectionId login = log_in(our_host), signing = ask_root(open("ssh-keygen"), file);
  pass(touch_wait_ms);
  EXPECT_EQ(keys(login), only_the_users);
  EXPECT_EQ(replies[signing], failure());
  EXPECT_TRUE(jobs.empty());
}

TEST_F(SshAgent, ARefusalIsToldAndNotAskedForByEveryLogin) {
  const ConnectionId first = log_in(our_host);
  touch();
  end({Ending::refused, "not as root"});
  EXPECT_THAT(told[first], HasSubstr("not as root"));
  pass(59'000);
  EXPECT_EQ(keys(log_in(our_host)), only_the_users);
  EXPECT_EQ(touches, 1);
  pass(1000);
  log_in(our_host);
  EXPECT_EQ(touches, 2);
}

TEST_F(SshAgent, RenewalHoldsNobodyUpAndALoginUnderWayKeepsItsCertificate) {
  const Bytes old = fetch();
  pass(2'699'000);
  log_in(our_host);
  EXPECT_EQ(touches, 1);
  pass(1000);
  const ConnectionId under_way = log_in(our_host);
  EXPECT_EQ(keys(under_way).at(1), old);
  touch();
  const Bytes renewed = issue();
  EXPECT_EQ(keys(log_in(our_host)).at(1), renewed);
  ssh::Writer login;
  login.text("id").u8(50).text("alice").text("ssh-connection").text("publickey").u8(1).text("type");
  EXPECT_EQ(replies[send(under_way, encode({old, login.string(old).bytes(), 0}))].at(0), 14);
  EXPECT_EQ(replies[send(under_way, encode({old, file, 0}))], failure());
}

TEST_F(SshAgent, ACertificateAboutToEndIsNotOfferedAndNobodyIsAskedWithoutALogin) {
  fetch();
  pass(3'590'000);
  EXPECT_EQ(keys(send(open("ssh-add"), {11})), only_the_users);
  EXPECT_EQ(touches, 1);
}

TEST_F(SshAgent, RootsAreListedForSshKeygenAlone) {
  EXPECT_EQ(keys(send(open("ssh-keygen"), {11})), (std::vector{users_key.blob(), root.blob()}));
  EXPECT_EQ(keys(send(open("ssh-add"), {11})), only_the_users);
}

TEST_F(SshAgent, AForwardedConnectionStaysSoAndGetsNeitherRootsNorEvidence) {
  const ConnectionId far = bind(open("ssh-keygen"), our_host, Forwarded::yes);
  bind(far, our_host, Forwarded::no);
  EXPECT_EQ(keys(send(far, {11})), only_the_users);
  EXPECT_EQ(replies[ask_root(far, file)], failure());
  const Bytes evidence = ssh::signed_data("quorate-request", ByteArray<64>{});
  EXPECT_EQ(replies[send(far, encode({users_key.blob(), evidence, 0}))], failure());
  EXPECT_EQ(replies[send(far, encode({users_key.blob(), file, 0}))], success());
  EXPECT_EQ(replies[send(open("socat"), encode({users_key.blob(), evidence, 0}))], failure());
  EXPECT_EQ(replies[ask_root(open("socat"), file)], failure());
  EXPECT_EQ(replies[ask_root(send(open("ssh-keygen"), {27, 0}), file)], failure());
  EXPECT_EQ(touches, 0);
}

TEST_F(SshAgent, ARootIsAskedOnlyForWhatNodesCanBuildAgain) {
  Bytes longer = file;
  longer.push_back(0);
  const Bytes sha256 = ssh::signed_data("git", ssh::MessageHash::sha256, Bytes(32));
  for (const Bytes& data : {Bytes(), Bytes(64), longer, sha256, certificate_by(other_host)}) {
    EXPECT_EQ(replies[ask_root(open("ssh-keygen"), data)], failure());
  }
  ask_root(open("ssh-keygen"), certificate_by(root));
  EXPECT_EQ(touches, 1);
}

TEST_F(SshAgent, TheQuorumsTimeForASignatureBeginsAfterTheTouch) {
  const ConnectionId id = ask_root(open("ssh-keygen"), file);
  pass(20'000);
  touch(id);
  pass(1400);
  EXPECT_FALSE(replies.contains(id));
  pass(200);
  EXPECT_EQ(replies[id], failure());
  EXPECT_TRUE(jobs.empty());
}

TEST_F(SshAgent, SignaturesAtOnceAreLimitedAndEndWithTheirClients) {
  for (std::size_t i = 0; i <= signatures_limit; ++i) ask_root(open("ssh-keygen"), file);
  EXPECT_EQ(replies[last], failure());
  perform(agent.closed(1));
  EXPECT_EQ(jobs.size(), signatures_limit - 1);
}

TEST_F(SshAgent, LockedItHasNothingOfItsOwn) {
  fetch();
  send(open("ssh-add"), {22});
  EXPECT_EQ(keys(log_in(our_host)), only_the_users);
  EXPECT_EQ(replies[ask_root(open("ssh-keygen"), file)], failure());
  send(open("ssh-add"), {23});
  EXPECT_EQ(keys(log_in(our_host)).size(), 2U);
}

TEST_F(SshAgent, AloneItAcceptsOnlyABindingThatTheHostHasSigned) {
  for (const std::uint64_t signer : {4U, 5U}) {
    ssh::Writer out;
    out.u8(27).text("session-bind@openssh.com").string(our_host.blob()).text("id");
    out.string(ssh::ed25519_signature_blob(secret(signer).sign(bytes_of("id")))).u8(0);
    perform(agent.received(open("ssh"), out.bytes(), now()));
    perform(agent.answered(last, std::nullopt, now()));
    EXPECT_EQ(replies.at(last), signer == 4 ? success() : failure());
  }
}

}  // namespace
}  // namespace quorate::agent
