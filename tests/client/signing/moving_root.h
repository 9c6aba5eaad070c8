// A root of 2 of 3 in a roster of five, whose ceremonies end at some nodes only, and a client's
// cores on a wire without delay: the clock moves only when they wait.

#pragma once

#include "client/ceremony/proposal.h"
#include "client/rpc/answer.h"
#include "client/rpc/catching_up.h"
#include "client/signing/follower.h"
#include "node/core/codec.h"
#include "proto/statement/statement.h"
#include "sim/world/client_host.h"
#include "tests/cores/quorum_fixture.h"
#include "tests/proto/ceremony/whole_ceremony.h"

namespace quorate::signing {

class MovingRoot : public ::testing::Test {
 protected:
  using Hosts = std::set<std::size_t>;

  Point key(std::size_t host) const { return world.hosts[host]->identity(); }
  std::vector<Point> keys(const Hosts& hosts) const {
    std::vector<Point> out;
    for (const std::size_t host : hosts) out.push_back(key(host));
    return out;
  }
  std::size_t host_of(const Point& who) const {
    std::size_t host = 0;
    while (key(host) != who) ++host;
    return host;
  }

  // The certificate reaches `shown_to` alone.
  EpochRecord lead(const ceremony::Proposal& proposal, const Hosts& shown_to) {
    const Bytes bytes = encode(proposal);
    ceremony::Plan plan{bytes, {world.administrator.sshsig("quorate-proposal", bytes)}, {}};
    if (proposal.needs_operators())
      plan.operator_confirmation = world.administrator.sshsig("quorate-operator", id(proposal));
    std::map<frost::Identifier, std::size_t> hosts;
    for (const ceremony::Party& party : ceremony::parties(proposal)) {
      hosts.emplace(party.number, host_of(party.identity));
      plan.names.emplace(party.number, "a node");
    }
    auto leader = ceremony::Leader::make(plan).value();
    std::vector<ceremony::Action> todo = leader.handle(world.clock_ms, ceremony::Start{});
    for (std::size_t i = 0;; ++i) {
      const auto* send = std::get_if<ceremony::Send>(&todo.at(i));
      if (send == nullptr) continue;
      if (const auto* activate = std::get_if<ceremony::call::Activate>(&send->call)) {
        last = activate->certificate;
        for (const std::size_t host : shown_to) world.call(host, send->call);
        world.clock_ms += 10'000;
        return verify(activate->certificate).value();
      }
      const auto event =
          sim::ceremony_event(send->member, world.call(hosts.at(send->member), send->call));
      for (auto& next : leader.handle(world.clock_ms, event)) todo.push_back(std::move(next));
    }
  }
  EpochRecord refresh(const EpochRecord& base, const Hosts& shown_to) {
    return lead(ceremony::propose_refresh({base}, world.now_s(), world.entropy).value(), shown_to);
  }
  EpochRecord reshare(const EpochRecord& base, const Hosts& members, const Hosts& shown_to) {
    return lead(
        ceremony::propose_reshare({base}, 2, keys(members), world.now_s(), world.entropy).value(),
        shown_to);
  }

  // These two describe a far epoch of the root's key that they hold alone, show its certificate,
  // and answer nothing else. A refresh of a made-up base takes no share.
  void forge(const Hosts& two) {
    ceremony::WholeCeremony whole = ceremony::run(2, 2, world.entropy);
    const std::vector<std::size_t> hosts(two.begin(), two.end());
    EpochRecord base = first;
    base.members = {
        2 * world.now_s(), 2, {{whole.index(0), key(hosts[0])}, {whole.index(1), key(hosts[1])}}};
    whole.proposal = ceremony::propose_refresh({base}, 3 * world.now_s(), world.entropy).value();
    const auto of_both = [&](std::string_view label, const auto& message) {
      std::vector<encoding::Signed> out;
      for (std::size_t i = 0; i < 2; ++i) {
        const Bytes body = encode(message(i));
        out.push_back({body, encoding::sign(world.hosts[hosts[i]]->signing_key(), label, body)});
      }
      return out;
    };
    whole.hellos = of_both(ceremony::hello_label, [&](std::size_t i) { return whole.hello(i); });
    const auto heard = check_hellos(whole.proposal, whole.hellos).value();
    whole.deals = of_both(ceremony::deal_label, [&](std::size_t i) {
      ceremony::Deal deal = whole.deal(i, heard, world.entropy);
      deal.frost().commitments.pop_back();
      deal.frost().proof.reset();
      return deal;
    });
    const auto transcript = check_deals(whole.proposal, heard.hash, whole.deals)->record.transcript;
    whole.confirms = of_both(ceremony::confirm_label, [&](std::size_t i) {
      return ceremony::Confirm{transcript, whole.index(i)};
    });
    forged = whole.certificate();
    forged.administrators = {Bytes{1}};
    for (const std::size_t host : two) lies.emplace(host, verify(forged).value());
  }

  std::optional<wire::v1::Answer> send(const Point& who, const wire::v1::Ask& call) {
    const std::size_t host = host_of(who);
    if (!world.hosts[host]->is_up() || silent.contains(host) || lies.contains(host)) return {};
    return node::encode(world.call(host, node::decode(call).value()));
  }
  std::optional<Reply> put(const Question& question) {
    const Point& who = question.node;
    ++questions;
    if (const auto lie = lies.find(host_of(who)); lie != lies.end()) {
      if (std::holds_alternative<Describe>(question.what))
        return Reply{who, NodeEpochState{lie->second}};
      if (!forged.proposal.empty()) return Reply{who, forged};
    }
    auto answer = send(who, rpc::epochs_call(question));
    if (!answer) return {};
    if (tamper && answer->ceremony().has_known())
      std::exchange(tamper, {})(*answer->mutable_ceremony()->mutable_known());
    if (answer->has_refused() && std::holds_alternative<Activate>(question.what)) ++refused;
    return rpc::epochs_reply(first, {"", "", {}, who, who}, encoding::Protocol::v2, *answer);
  }
  NodeEpochState standing(std::size_t host) {
    return std::get<NodeEpochState>(put({key(host), Describe{}}).value().what);
  }

  CatchUp catch_up(const EpochRecord& known, std::uint64_t history_from = no_epoch) {
    Search search{known, keys({0, 1, 2, 3, 4}), {}, {}, 5, history_from};
    for (std::size_t host = 0; host < 5; ++host) {
      if (world.hosts[host]->is_up()) {
        search.described.emplace(key(host), standing(host));
      } else {
        search.lost.insert(key(host));
      }
    }
    questions = 0;
    CatchUp core(search);
    std::deque<CatchUpEvent> news{EpochTick{}};
    do {
      if (news.empty()) wait_until(core.wake_at().value(), news);
      for (const Question& question : core.handle(world.clock_ms, news.front())) {
        if (const auto reply = put(question)) news.emplace_back(*reply);
      }
      news.pop_front();
    } while (!core.is_settled());
    return core;
  }

  // From the first epoch. Whether there is a signature; `follower` tells the rest.
  bool signs() {
    const statement::Statement asked = world.file_statement(first);
    const Bytes request = world.request_for(asked, world.requester);
    Names names;
    std::deque<EpochEvent> events{Start{}};
    for (const auto& host : world.hosts) {
      names.emplace(host->identity(), host->name);
      if (!host->is_up()) events.emplace_back(EpochLost{host->identity()});
    }
    const signing::Task task{first,
                             "test",
                             {},
                             statement::request_id(encode(asked)),
                             to_be_signed(asked, ssh::PublicKey::of(first.group_key())).value()};
    follower = Follower::make(in_epoch(task, first, names), names, latencies).value();
    for (std::uint64_t wake_at = 0;; events.pop_front()) {
      if (events.empty() && wake_at > world.clock_ms) wait_until(wake_at, events);
      if (events.empty()) events.emplace_back(signing::Deadline{});
      for (const EpochAction& action : follower->handle(world.clock_ms, events.front())) {
        if (const auto* call = std::get_if<EpochCall>(&action)) {
          if (const auto answered = carry(*call, request)) events.emplace_back(*answered);
        } else if (const auto* question = std::get_if<Question>(&action)) {
          if (const auto reply = put(*question)) events.emplace_back(*reply);
        } else if (const auto* wake = std::get_if<WakeAt>(&action)) {
          wake_at = wake->time_ms;
        } else {
          return std::holds_alternative<Finished>(action);
        }
      }
    }
  }
  // What the home would have afterwards.
  EpochRecord pinned() const {
    return follower->proven() != nullptr ? follower->proven()->record : first;
  }

  testing::QuorumFixture world{5};
  ceremony::SignedTranscript last;  // that lead() made
  EpochRecord first =
      lead(ceremony::propose({"files", "file", 2, keys({0, 1, 2})}, world.now_s(), world.entropy)
               .value(),
           {0, 1, 2});
  Hosts silent;
  std::function<void(wire::v1::Activate&)> tamper;  // with the first certificate that is fetched
  std::map<std::size_t, EpochRecord> lies;
  ceremony::SignedTranscript forged;
  Latencies latencies;
  std::optional<Follower> follower;
  std::uint64_t waited_ms = 0;
  unsigned questions = 0;
  unsigned refused = 0;  // certificates

 private:
  template <typename Events>
  void wait_until(std::uint64_t time_ms, Events& events) {
    waited_ms += time_ms - std::exchange(world.clock_ms, time_ms);
    events.emplace_back(EpochTick{});
  }
  std::optional<EpochAnswered> carry(const EpochCall& call, const Bytes& request) {
    const EpochRecord& record = follower->record_of(call.attempt);
    const auto* sign = std::get_if<RequestPartial>(&call.what);
    const auto answer = send(call.node, sign != nullptr ? rpc::signing_call(record, request, *sign)
                                                        : rpc::commit_call(record));
    if (!answer) return {};
    return EpochAnswered{
        call.attempt, rpc::signing_event(record, record.members.find(call.node)->index, *answer)};
  }
};

}  // namespace quorate::signing
