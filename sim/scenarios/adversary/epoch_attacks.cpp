// What a client can try against a root whose epochs change: with the role `operator`, with identity
// keys that it has collected, or with a key that was imported.

#include <array>
#include <memory>

#include "client/ceremony/proposal.h"
#include "client/rpc/answer.h"
#include "sim/scenarios/adversary/liar.h"
#include "sim/scenarios/adversary/rogue_client.h"
#include "sim/world/setting.h"

namespace quorate::sim {
namespace {

using ceremony::Proposal;

// Leads by the rules until it has the certificate, and shows that to one party, or to nobody.
class Withholder : public std::enable_shared_from_this<Withholder> {
 public:
  Withholder(RogueClient& client, ceremony::Plan plan, Time shows_after, Time until)
      : client_(client),
        leader_(ceremony::Leader::make(std::move(plan)).value()),
        shows_after_(shows_after),
        until_(until) {}

  void tell(const ceremony::Event& event) {
    Queue& queue = client_.world().queue;
    for (const auto& action : leader_.handle(queue.now() / millisecond, event)) {
      if (queue.now() >= until_) return;
      if (const auto* send = std::get_if<ceremony::Send>(&action)) carry(*send);
      if (const auto* wake = std::get_if<ceremony::WakeAt>(&action);
          wake != nullptr && ++wakes_ < max_wakes) {
        queue.at(std::max(queue.now(), wake->time_ms * millisecond),
                 [self = shared_from_this()] { self->tell(ceremony::Tick{}); });
      }
    }
  }

 private:
  void carry(const ceremony::Send& send) {
    const auto parties = ceremony::parties(leader_.proposal());
    const wire::v1::Ask call = rpc::ceremony_call(send.call);
    if (!std::holds_alternative<ceremony::call::Activate>(send.call)) {
      const auto party = std::ranges::find(parties, send.member, &ceremony::Party::number);
      client_.call(*client_.place_of(party->identity), call,
                   [self = shared_from_this(), who = send.member](const wire::v1::Answer& answer) {
                     self->tell(rpc::ceremony_event(who, answer));
                   });
      return;
    }
    Queue& queue = client_.world().queue;
    if (queue.now() + shows_after_ >= std::exchange(until_, 0)) return;
    const auto& one = parties[client_.adversary().stream("withholder").below(parties.size())];
    queue.in(shows_after_, [&client = client_, place = *client_.place_of(one.identity), call] {
      client.call(place, call);
    });
  }

  static constexpr int max_wakes = 20;
  RogueClient& client_;
  ceremony::Leader leader_;
  Time shows_after_;
  Time until_;
  int wakes_ = 0;
};

const std::vector<CertifiedEpoch>& any_root(const Orders& orders, Stream& stream) {
  // Not a workload's: its clients do not follow epochs that they have not led.
  std::vector<const std::vector<CertifiedEpoch>*> all;
  for (const auto& [root, epochs] : orders.history->epochs()) {
    if (orders.history->is_repaired(root)) all.push_back(&epochs);
  }
  return *all.at(stream.below(all.size()));
}

bool certificate_to_one(RogueClient& client, const Orders& orders) {
  const auto plan = orders.change ? orders.change() : std::nullopt;
  if (!plan) return false;
  const Time delay = client.adversary().stream("certificate-to-one").log_uniform(millisecond, hour);
  std::make_shared<Withholder>(client, *plan, delay, orders.until)->tell(ceremony::Start{});
  return true;
}

bool restless_timer(RogueClient& client, const Orders& orders) {
  if (orders.history == nullptr) return false;
  Stream& stream = client.adversary().stream("restless-timer");
  const std::vector<CertifiedEpoch>& epochs = any_root(orders, stream);
  for (const Time delay : {Time{0}, 20 * millisecond, minute, 13 * hour, 25 * hour, 3 * day}) {
    client.world().queue.in(delay, [&client, &epochs, &stream, until = orders.until] {
      const std::uint64_t dated_s =
          client.world().true_ms() / 1000 - (stream.chance(one_in(3)) ? stream.below(86'400) : 0);
      const auto proposal = ceremony::propose_timed_refresh(
          {epochs.back().record, epochs.back().is_imported}, dated_s, client.adversary().entropy());
      if (!proposal || !ceremony::check(*proposal)) return;
      std::make_shared<Withholder>(client, unsigned_plan(*proposal, client.roster()),
                                   stream.log_uniform(second, 30 * day), until)
          ->tell(ceremony::Start{});
    });
  }
  return true;
}

// Pairs from before a change and from after it, in one session of either epoch.
bool mix_epochs(RogueClient& client, const Orders& orders) {
  if (orders.history == nullptr || orders.approved.empty()) return false;
  const Request& request = orders.approved.back();
  const std::vector<CertifiedEpoch>& epochs = orders.history->epochs().at(request.root.root);
  const ceremony::EpochRecord before = epochs.back().record;
  const auto mix = [&client, &epochs, request, before](const Pairs& old) {
    const ceremony::EpochRecord after = epochs.back().record;
    gather(client, after, 1, [&client, request, before, after, old](const Pairs& fresh) {
      for (const auto& [member_id, own] : old) {
        Pairs mixed = fresh;
        mixed[member_id] = own;
        for (const ceremony::EpochRecord& record : {after, before}) {
          const List list = record.members.find(member_id) == nullptr
                                ? List()
                                : list_with(record, mixed, member_id, 0);
          if (!list.empty()) sign(client, record, member_id, request, list);
        }
      }
    });
  };
  gather(client, before, 1, [&client, mix](const Pairs& old) {
    client.world().queue.in(3 * second, [mix, old] { mix(old); });
  });
  return true;
}

// Makes certificates of identity keys and public points alone: no envelope holds a share.
class Forger {
 public:
  explicit Forger(RogueClient& client) : client_(client) {
    for (const RosterLine& node : client.roster()) add(identity_of(client.world().seed, node.name));
  }

  // A quorum of its own.
  std::vector<ed25519::Point> strangers() {
    return {add(ed25519::SigningKey::draw(entropy())), add(ed25519::SigningKey::draw(entropy()))};
  }

  void show_to_all(const Proposal& proposal, std::vector<Bytes> administrators,
                   const ed25519::SigningKey* holder = nullptr) {
    ceremony::SignedTranscript forged{
        ceremony::encode(proposal), {}, {}, {}, std::move(administrators)};
    for (const ceremony::Member& member : proposal.target.members) {
      OwnCeremony own{proposal, member};
      forged.hellos.push_back(hello_by_hand(own, keys_.at(member.identity), entropy()));
    }
    const encoding::Hash hellos = ceremony::check_hellos(proposal, forged.hellos).value().hash;
    const auto size = dkg::commitments_of_a_deal(proposal.sharing(), proposal.target.threshold);
    for (const ceremony::Member& dealer : proposal.base.members) {
      ceremony::FrostDeal dealt{dkg::Polynomial::draw(size, entropy()).commitments(),
                                {},
                                std::vector<dkg::Envelope>(forged.hellos.size())};
      if (proposal.kind != ceremony::Kind::refresh) {
        dealt.commitments.front() = dkg::evaluate(proposal.base_commitments, dealer.index).value();
      }
      const ceremony::Deal body{id(proposal), hellos, dealer.index, dealt};
      forged.deals.push_back(signed_by(holder != nullptr ? *holder : keys_.at(dealer.identity),
                                       ceremony::deal_label, encode(body)));
    }
    const encoding::Hash transcript =
        ceremony::check_deals(proposal, hellos, forged.deals).value().record.transcript;
    for (const ceremony::Member& member : proposal.target.members) {
      forged.confirms.push_back(signed_by(keys_.at(member.identity), ceremony::confirm_label,
                                          encode(ceremony::Confirm{transcript, member.index})));
    }
    for (std::size_t node = 0; node < client_.roster().size(); ++node) {
      client_.call(node, rpc::ceremony_call(ceremony::call::Activate{forged}));
    }
  }

  Entropy& entropy() { return client_.adversary().entropy(); }

 private:
  ed25519::Point add(ed25519::SigningKey key) {
    const ed25519::Point identity = key.public_key();
    keys_.emplace(identity, std::move(key));
    return identity;
  }

  RogueClient& client_;
  std::map<ed25519::Point, ed25519::SigningKey> keys_;
};

// With the identity keys of this quorum or of a former one, and the administrators' signatures of
// another proposal.
bool forged_eviction(RogueClient& client, const Orders& orders) {
  if (orders.history == nullptr) return false;
  Stream& stream = client.adversary().stream("forged-eviction");
  const std::vector<CertifiedEpoch>& epochs = any_root(orders, stream);
  const CertifiedEpoch& from = epochs[stream.below(epochs.size())];
  const ceremony::Base base{from.record, from.is_imported, {epochs.back().record.members.epoch}};
  const std::uint64_t now_s = client.world().true_ms() / 1000;
  Forger forger(client);
  const auto proposal =
      stream.chance(percent(50))
          ? ceremony::propose_refresh(base, now_s, forger.entropy())
          : ceremony::propose_reshare(base, 2, forger.strangers(), now_s, forger.entropy());
  if (proposal) forger.show_to_all(*proposal, from.certificate.administrators);
  return proposal.has_value();
}

bool former_holder(RogueClient& client, const Orders& orders) {
  if (orders.history == nullptr || orders.imported_key == nullptr) return false;
  for (const auto& [root, epochs] : orders.history->epochs()) {
    const ceremony::EpochRecord& newest = epochs.back().record;
    if (newest.group_key() != orders.imported_key->public_key()) continue;
    Forger forger(client);
    const auto proposal = ceremony::propose_import(
        {root, newest.purpose, 2, forger.strangers()}, newest.group_key(), {newest.members.epoch},
        client.world().true_ms() / 1000, forger.entropy());
    if (!proposal) return false;
    // Administrators may well sign the import of one key into a second quorum.
    forger.show_to_all(
        *proposal, {orders.administrator->sshsig(ceremony::proposal_namespace, encode(*proposal))},
        orders.imported_key);
    return true;
  }
  return false;
}

constexpr std::array attacks_across_epochs = {
    AttackLine{
        {"mix-epochs", Stage::epoch_client, "puts nonce pairs of two epochs into one session"},
        mix_epochs},
    AttackLine{{"restless-timer", Stage::epoch_client,
                "begins refresh after refresh, and withholds their certificates"},
               restless_timer},
    AttackLine{{"certificate-to-one", Stage::epoch_client,
                "leads a refresh or reshare, and shows one party the certificate"},
               certificate_to_one},
    AttackLine{{"forged-eviction", Stage::epoch_client,
                "makes a certificate of the identity keys of this quorum, or of a former one"},
               forged_eviction},
    AttackLine{{"former-holder", Stage::epoch_client, "imports a key again, to members of its own"},
               former_holder},
};

}  // namespace

std::span<const AttackLine> epoch_attacks() { return attacks_across_epochs; }

}  // namespace quorate::sim
