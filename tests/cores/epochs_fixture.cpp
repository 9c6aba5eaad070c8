#include "tests/cores/epochs_fixture.h"

#include <deque>

#include "proto/ceremony/signing_session.h"
#include "proto/statement/statement.h"
#include "sim/world/client_host.h"

namespace quorate::testing {

namespace fs = std::filesystem;

EpochsFixture::EpochsFixture()
    : QuorumFixture(7),
      key_in_use(ed25519::SigningKey::draw(entropy)),
      root(finish(creation("files")).record) {}

std::vector<ed25519::Point> EpochsFixture::identities(const Hosts& chosen) const {
  std::vector<ed25519::Point> keys;
  for (const std::size_t host : chosen) keys.push_back(hosts[host]->identity());
  return keys;
}

ceremony::Proposal EpochsFixture::creation(const std::string& name) {
  return ceremony::propose({name, "file", 2, identities({0, 1, 2})}, now_s(), entropy).value();
}

ceremony::Proposal EpochsFixture::refresh(const Record& base) {
  clock_ms += 100'000;
  return ceremony::propose_refresh({base, base.group_key() == key_in_use.public_key()}, now_s(),
                                   entropy)
      .value();
}

ceremony::Proposal EpochsFixture::timed_refresh(const Record& base) {
  return ceremony::propose_timed_refresh({base, base.group_key() == key_in_use.public_key()},
                                         now_s(), entropy)
      .value();
}

ceremony::Proposal EpochsFixture::reshare(const Record& base, std::uint16_t threshold,
                                          const Hosts& members) {
  clock_ms += 100'000;
  return ceremony::propose_reshare({base}, threshold, identities(members), now_s(), entropy)
      .value();
}

ceremony::Proposal EpochsFixture::import_of(const std::string& name, const Hosts& members,
                                            const std::string& purpose) {
  clock_ms += 100'000;
  return ceremony::propose_import({name, purpose, 2, identities(members)}, key_in_use.public_key(),
                                  {}, now_s(), entropy)
      .value();
}

ceremony::call::Open EpochsFixture::opening(const Proposal& proposal) const {
  ceremony::call::Open open{encode(proposal), {}};
  if (proposal.kind != ceremony::Kind::refresh ||
      proposal.target.epoch != proposal.base.epoch + 1) {
    open.administrators = {administrator.sshsig("quorate-proposal", open.proposal)};
  }
  if (proposal.needs_operators())
    open.operator_confirmation = administrator.sshsig("quorate-operator", id(proposal));
  return open;
}

EpochsFixture::End EpochsFixture::lead(const Proposal& proposal, const Relay& relay,
                                       ceremony::Begin begin) {
  const ceremony::call::Open open = opening(proposal);
  ceremony::Plan plan{open.proposal, open.administrators, {}, open.operator_confirmation};
  std::map<frost::Identifier, std::size_t> indexes;
  for (const ceremony::Party& party : ceremony::parties(proposal)) {
    for (std::size_t host = 0; host < hosts.size(); ++host) {
      if (hosts[host]->identity() == party.identity) indexes.emplace(party.number, host);
    }
    plan.names.emplace(party.number,
                       party.is_holder ? "holder" : hosts[indexes.at(party.number)]->name);
  }
  ceremony::Leader core = ceremony::Leader::make(std::move(plan)).value();
  std::deque<ceremony::Event> events{ceremony::Start{begin}};
  const auto carry = [&](const ceremony::Send& send) {
    if (!indexes.contains(send.member)) {
      const auto& hellos = std::get<ceremony::call::Hellos>(send.call).messages;
      events.emplace_back(ceremony::MessageArrived{
          send.member, ceremony::deal_key(proposal, hellos, key_in_use, entropy).value()});
      return;
    }
    const std::size_t host = indexes.at(send.member);
    if (!hosts[host]->is_up()) return;
    const auto answer = relay ? relay(host, send.call) : call(host, send.call);
    if (answer) events.push_back(sim::ceremony_event(send.member, *answer));
  };
  std::optional<std::uint64_t> wake_ms;
  for (std::uint64_t time_ms = 0;; events.pop_front()) {
    if (events.empty()) {
      time_ms = std::exchange(wake_ms, {}).value_or(20'000);
      events.push_back(time_ms < 20'000 ? ceremony::Event(ceremony::Tick{}) : ceremony::Deadline{});
    }
    for (const ceremony::Action& action : core.handle(time_ms, events.front())) {
      if (const auto* send = std::get_if<ceremony::Send>(&action)) carry(*send);
      if (const auto* wake = std::get_if<ceremony::WakeAt>(&action)) wake_ms = wake->time_ms;
      if (const auto* finished = std::get_if<ceremony::Finished>(&action)) return *finished;
      if (const auto* failed = std::get_if<ceremony::Failed>(&action)) return *failed;
    }
  }
}

ceremony::Finished EpochsFixture::finish(const Proposal& proposal, const Relay& relay,
                                         ceremony::Begin begin) {
  const End end = lead(proposal, relay, begin);
  if (const auto* failed = std::get_if<ceremony::Failed>(&end))
    throw std::runtime_error(failed->report.error.message);
  return std::get<ceremony::Finished>(end);
}

ceremony::SignedTranscript EpochsFixture::certify(const Proposal& proposal) {
  const End end = lead(proposal, [&](std::size_t host, const ceremony::Call& what) {
    return std::holds_alternative<ceremony::call::Activate>(what) ? std::nullopt
                                                                  : std::optional(call(host, what));
  });
  return std::get<ceremony::Failed>(end).report.certificate.value();
}

EpochsFixture::Relay EpochsFixture::cheating(const Proposal& proposal, std::size_t dealer,
                                             std::size_t index) {
  return [this, proposal, dealer, index](
             std::size_t host, const ceremony::Call& what) -> std::optional<node::Answer> {
    if (host == dealer && std::holds_alternative<ceremony::call::Deals>(what)) return std::nullopt;
    node::Answer answer = call(host, what);
    if (host != dealer || !std::holds_alternative<ceremony::call::Hellos>(what)) return answer;
    auto& message = std::get<encoding::Signed>(std::get<node::CeremonyAnswer>(answer));
    ceremony::Deal deal = ceremony::decode_deal(proposal, message.body).value();
    deal.frost().envelopes[index][50] ^= 1;
    message.body = encode(deal);
    message.signature =
        encoding::sign(hosts[host]->signing_key(), ceremony::deal_label, message.body);
    return answer;
  };
}

std::string EpochsFixture::step(std::size_t host, const ceremony::Call& what) {
  const node::Answer answer = call(host, what);
  const auto* said = std::get_if<node::CeremonyAnswer>(&answer);
  if (said == nullptr) return std::string(name(code_of(answer)));
  return std::holds_alternative<std::string>(*said) ? std::get<std::string>(*said) : "message";
}

node::Description EpochsFixture::describe(std::size_t host) {
  return std::get<node::Description>(call(host, node::Describe{}));
}

node::RootLine EpochsFixture::line_at(std::size_t host, const std::string& name) {
  for (const node::RootLine& line : describe(host).roots) {
    if (ceremony::decode_epoch_record(line.record)->root == name) return line;
  }
  return {{}, OpenEnum<wire::RootState>::from_text("none")};
}

std::string EpochsFixture::signing(const Record& record, const Hosts& signers) {
  std::vector<frost::Commitment> pairs;
  for (const std::size_t host : signers) {
    const node::Answer answer = call(host, node::Commit{record.root_id(), record.members.epoch, 1});
    if (std::holds_alternative<node::Refused>(answer)) return std::string(name(code_of(answer)));
    pairs.push_back(std::get<node::Commitments>(answer).pairs.front());
  }
  std::sort(pairs.begin(), pairs.end(),
            [](const auto& a, const auto& b) { return a.signer < b.signer; });
  const statement::Statement asked = file_statement(record);
  std::vector<frost::Partial> partials;
  for (const std::size_t host : signers) {
    const node::Answer answer = sign(host, record, request_for(asked, requester), pairs);
    if (std::holds_alternative<node::Refused>(answer)) return std::string(name(code_of(answer)));
    partials.push_back(
        ceremony::decode_partial(std::get<node::PartialAnswer>(answer).partial.body)->partial);
  }
  std::sort(partials.begin(), partials.end(),
            [](const auto& a, const auto& b) { return a.signer < b.signer; });
  const Bytes message =
      statement::to_be_signed(asked, ssh::PublicKey::of(root.group_key())).value();
  const auto signature =
      frost::aggregate(partials, frost::Package::make(record.quorum(), message, pairs).value(),
                       record.verification_shares().value());
  return signature && ed25519::verifies(root.group_key(), message, *signature) ? "signed" : "wrong";
}

void EpochsFixture::restart(std::size_t host) {
  hosts[host]->crash();
  start(host);
}

void EpochsFixture::configure(const std::string& line) {
  for (std::size_t host = 0; host < hosts.size(); ++host) {
    hosts[host]->set_toml(line + "\n" + hosts[host]->toml());
    restart(host);
  }
}

void EpochsFixture::back_up(std::size_t host) {
  hosts[host]->crash();
  fs::copy(folder / hosts[host]->name, folder / "backup");
  start(host);
}

void EpochsFixture::restore(std::size_t host) {
  hosts[host]->crash();
  fs::rename(folder / hosts[host]->name, folder / "replaced");
  fs::rename(folder / "backup", folder / hosts[host]->name);
  fs::rename(folder / "replaced", folder / "backup");  // so a second call undoes it
  start(host);
}

}  // namespace quorate::testing
