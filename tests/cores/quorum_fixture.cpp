#include "tests/cores/quorum_fixture.h"

#include "client/ceremony/proposal.h"
#include "crypto/base/hex.h"
#include "proto/statement/request.h"
#include "sim/world/client_host.h"

namespace quorate::testing {

std::string QuorumFixture::toml(const std::string& name) const {
  return sim::text(sim::NodeToml{
      name, "test", {{"desk", desk.public_key()}}, {"admin", {administrator.line("admin")}}});
}

std::string QuorumFixture::policy() const {
  const sim::PolicyToml common{
      {{"admin", {administrator.line("admin")}},
       {"requester", {requester.line("requester"), second_key_of_requester.line("requester")}},
       {"carol", {carol.line("carol"), second_key_of_carol.line("carol")}},
       {"dave", {dave.line("dave")}}},
      {"requester"},
      {"files"},
      2};
  return sim::text(common) + R"([profile.limits]
per_requester = "5/1h"

[[profile]]
name = "revoking"
root = "revocations"
statement = "revocation"
life = "24h"
requester = { groups = ["users"], evidence = "key" }
)";
}

ed25519::Point QuorumFixture::add_client(const std::string& name) {
  const ed25519::Point key = ed25519::SigningKey::draw(entropy).public_key();
  const std::string entry =
      "[[client]]\nname = '" + name + "'\nidentity = '" + to_hex(key.bytes()) + "'\n";
  for (const auto& host : hosts) {
    const auto loaded = host->reload_all(host->toml() + entry, host->policy(), now());
    EXPECT_TRUE(loaded.has_value()) << loaded.error().message;
  }
  return key;
}

Bytes QuorumFixture::propose(const std::string& name, const std::string& purpose,
                             std::uint16_t threshold) {
  ceremony::NewRoot root{name, purpose, threshold, {}};
  root.terms = terms;
  for (const auto& host : hosts) root.members.push_back(host->identity());
  return ceremony::encode(ceremony::propose(root, now_s(), entropy).value());
}

Bytes QuorumFixture::request_for(const statement::Statement& asked, const Person& who,
                                 const Person* approver) const {
  const Bytes bytes = statement::encode(asked);
  statement::Request request{bytes, {}};
  EXPECT_TRUE(statement::add_evidence(
      request, {statement::requester_evidence, who.sshsig("quorate-request", bytes)}));
  if (approver != nullptr) {
    Bytes evidence;
    append(evidence,
           statement::encode(statement::Approval{
               statement::request_id(bytes), asked.root_id, now_s(), asked.not_after, {}}));
    append(evidence, approver->sshsig(statement::approval_namespace, evidence));
    EXPECT_TRUE(statement::add_evidence(request, {statement::approval_evidence, evidence}));
  }
  return statement::encode(request);
}

statement::Statement QuorumFixture::file_statement(const ceremony::EpochRecord& root) {
  statement::Statement asked{statement::Kind::file,
                             root.root_id(),
                             root.root,
                             "",
                             {},
                             now_s() - 60,
                             now_s() + 3600,
                             statement::File{"file", {}, 5, "hello.txt"}};
  entropy.fill(asked.nonce);
  return asked;
}

statement::Statement QuorumFixture::certificate_statement(const ceremony::EpochRecord& root) {
  statement::SshCertificate certificate{
      ssh::CertificateType::user,
      ssh::PublicKey::of(ed25519::SigningKey::draw(entropy).public_key()).blob(),
      "alice laptop",
      {"alice"},
      now_s() - 60,
      now_s() + 8ULL * 3600,
      {},
      {}};
  statement::Statement asked{statement::Kind::ssh_user,
                             root.root_id(),
                             root.root,
                             "",
                             {},
                             now_s() - 60,
                             now_s() + 3600,
                             certificate};
  entropy.fill(asked.nonce);
  return asked;
}

std::vector<frost::Commitment> QuorumFixture::commitments(const ceremony::EpochRecord& root,
                                                          const std::vector<std::size_t>& chosen) {
  std::vector<frost::Commitment> all;
  for (const std::size_t host : chosen) {
    const node::Answer answer = call(host, node::Commit{root.root_id(), root.members.epoch, 1});
    const auto* pairs = std::get_if<node::Commitments>(&answer);
    if (pairs == nullptr) {
      ADD_FAILURE() << hosts[host]->name << " gave no commitments: "
                    << std::get<node::Refused>(answer).refusal.error.message;
      continue;
    }
    all.push_back(pairs->pairs.front());
  }
  return all;
}

// Carries the leader's asks to the cores, in order, and the answers back.
std::optional<ceremony::EpochRecord> QuorumFixture::create_root(const std::string& name,
                                                                const std::string& purpose,
                                                                std::uint16_t threshold) {
  const Bytes proposal = propose(name, purpose, threshold);
  ceremony::Plan plan{proposal, {administrator.sshsig("quorate-proposal", proposal)}, {}};
  for (std::uint32_t i = 0; i < static_cast<std::uint32_t>(hosts.size()); ++i) {
    plan.names.emplace(frost::Identifier::make(i + 1u).value(), hosts[i]->name);
  }
  ceremony::Leader leader = ceremony::Leader::make(std::move(plan)).value();
  std::vector<ceremony::Action> todo = leader.handle(clock_ms, ceremony::Start{});
  while (!todo.empty()) {
    const ceremony::Action action = todo.front();
    todo.erase(todo.begin());
    if (const auto* finished = std::get_if<ceremony::Finished>(&action)) return finished->record;
    if (const auto* failed = std::get_if<ceremony::Failed>(&action)) {
      ADD_FAILURE() << failed->report.error.message;
      return std::nullopt;
    }
    const auto* send = std::get_if<ceremony::Send>(&action);
    if (send == nullptr) continue;  // progress, and waking up: nobody waits here
    const std::size_t host = send->member.number() - 1u;
    const ceremony::Event event = sim::ceremony_event(send->member, call(host, send->call));
    for (ceremony::Action& next : leader.handle(clock_ms, event)) todo.push_back(std::move(next));
  }
  ADD_FAILURE() << "the leader had nothing more to do";
  return std::nullopt;
}

}  // namespace quorate::testing
