#include "sim/scenarios/adversary/adversary.h"

#include <algorithm>

#include "client/rpc/answer.h"
#include "proto/ceremony/signing_session.h"
#include "sim/scenarios/adversary/liar.h"
#include "sim/scenarios/adversary/rogue_client.h"

namespace quorate::sim {
namespace {

constexpr std::size_t max_sessions = 512;
constexpr std::size_t max_ceremony_calls = 256;

}  // namespace

std::string_view name(Stage stage) {
  switch (stage) {
    case Stage::signing: return "signing";
    case Stage::ceremony: return "ceremony";
    case Stage::records: return "records";
    case Stage::client: return "client";
    case Stage::leader: return "leader";
    case Stage::epoch_member: return "epoch member";
    case Stage::epoch_client: return "epoch client";
    case Stage::rsa_member: return "RSA member";
    case Stage::rsa_client: return "RSA client";
  }
  return "unknown";
}

std::vector<Strategy> strategies() {
  std::vector<Strategy> all = node_strategies();
  for (const auto& more :
       {client_strategies(), epoch_member_strategies(), epoch_client_strategies(),
        rsa_member_strategies(), rsa_client_strategies()}) {
    all.insert(all.end(), more.begin(), more.end());
  }
  return all;
}

std::optional<Strategy> strategy_named(std::string_view name) {
  for (const Strategy& strategy : strategies()) {
    if (strategy.name == name) return strategy;
  }
  return std::nullopt;
}

NodeHost* Adversary::controlled(const ed25519::Point& identity) const {
  for (NodeHost* node : nodes_) {
    if (node->identity().public_key() == identity) return node;
  }
  return nullptr;
}

Stream& Adversary::stream(std::string_view strategy) {
  const auto found = streams_.find(strategy);
  if (found != streams_.end()) return found->second;
  const std::string label(strategy);
  return streams_.emplace(label, Stream(seed_, "adversary/" + label)).first->second;
}

void Adversary::saw(const ByteArray<32>& root, const frost::Package& package,
                    const frost::Partial& partial) {
  const encoding::Hash id = ceremony::session(root, package);
  const auto known = std::find_if(sessions_.rbegin(), sessions_.rend(), [&](const Seen& seen) {
    return seen.root == root && ceremony::session(root, seen.session.package) == id;
  });
  if (known != sessions_.rend()) {
    std::vector<frost::Partial>& partials = known->session.partials;
    if (std::find(partials.begin(), partials.end(), partial) == partials.end()) {
      partials.push_back(partial);
    }
    return;
  }
  if (sessions_.size() >= max_sessions) sessions_.erase(sessions_.begin());
  sessions_.push_back({root, {package, {partial}}});
}

void Adversary::saw(const ceremony::Call& call) {
  if (ceremony_calls_.size() >= max_ceremony_calls) return;
  ceremony_calls_.push_back(rpc::ceremony_call(call));
}

std::optional<StolenShare> Adversary::share_of(const ceremony::EpochRecord& root,
                                               const ceremony::Member& member) const {
  if (controlled(member.identity) == nullptr) return std::nullopt;
  if (destroyed_.at(member.identity).contains(root.transcript)) return std::nullopt;
  const auto shares = root.verification_shares();
  if (!shares || !shares->contains(member.index)) return std::nullopt;
  const ed25519::Point& shown = shares->at(member.index);
  // Where points are numbers, the share is what it is known by.
  const Result<ed25519::Scalar> value = ed25519::Scalar::parse(shown.bytes());
  if (!value || value->is_zero()) return std::nullopt;
  ByteArray<32> copy = value->bytes();
  const Result<ed25519::SecretScalar> secret = ed25519::SecretScalar::parse(copy);
  if (!secret || ed25519::Point::base_times(*secret) != shown) return std::nullopt;
  return StolenShare{member.index, *value};
}

std::vector<StolenShare> Adversary::shares_of(const ceremony::EpochRecord& root) const {
  std::vector<StolenShare> shares;
  for (const ceremony::Member& member : root.members.members) {
    if (const auto share = share_of(root, member)) shares.push_back(*share);
  }
  return shares;
}

Spoils Adversary::spoils(const ceremony::EpochRecord& root) const {
  Spoils spoils{root.quorum(), shares_of(root), {}};
  for (const Seen& seen : sessions_) {
    if (seen.root == root.root_id() && seen.session.package.epoch() == spoils.quorum.epoch)
      spoils.sessions.push_back(seen.session);
  }
  return spoils;
}

void Adversary::claim(std::string_view strategy, const ed25519::Point& root, Forgery forgery) {
  if (!ed25519::verifies(root, forgery.message, forgery.signature)) return;
  claims_.push_back({std::string(strategy), root.bytes(), std::move(forgery)});
}

}  // namespace quorate::sim
