// Commitments for clients: those that are asked for, and those that come with a refusal.

#include "crypto/base/probe.h"
#include "node/core/planted.h"
#include "proto/ceremony/signing_session.h"

namespace quorate::node {

using ed25519::Point;

std::optional<Commitments> Core::fresh_commitments(const Root& root, const Point& client,
                                                   const Now& now) {
  if (!root.record.signs_in_sessions() || is_guest(client) ||
      QUORATE_SOMETIMES("core: no fresh pairs"))
    return std::nullopt;
  auto pairs = parts_.custody.frost_nonces(root.share_ref(), client.bytes(), fresh_pairs,
                                           clocks_for_pairs(now), custody::GivesWay::old);
  // Without them the client asks again; an answer that is ready must not be lost for their sake.
  if (!pairs) return std::nullopt;
  return Commitments{root.record.root_id(), root.record.members.epoch,
                     parts_.custody.nonce_boot_id(), std::move(*pairs)};
}

Answered<const Core::Root*> Core::admit_commit(const Point& client, const Commit& ask,
                                               const Now& now) {
  const Answered<const Root*> root = find_root(ask.root, ask.epoch, nullptr, now);
  if (!root) return root;
  if (!(*root)->record.signs_in_sessions())
    return refuse(Code::commitments_malformed, "an RSA root signs without commitments");
  if (ask.count < 1 || ask.count > signing::most_pairs)
    return refuse(Code::malformed, "a client may ask for 1 to 64 pairs at a time");
  if (!commits_.count(client.bytes(), config_.limits.commits_a_second, ticks(now)) ||
      QUORATE_SOMETIMES("core: busy")) {
    return Unexpected(refusal({Code::busy, "this client asks for commitments too often"}));
  }
  if (!pairs_.count(client.bytes(), config_.limits.pairs_a_second, ticks(now), ask.count)) {
    return Unexpected(refusal({Code::busy, "this client asks for too many commitments at once"}));
  }
  return root;
}

// A client sends such an ask with each request to a node that was slow. If each cost a sync and an
// unsealing, that node would stay slow.
void Core::answer_commits(std::span<const Asked> asks, std::span<const std::size_t> places,
                          const Now& now, Slots& slots) {
  struct OfRoot {
    const Root* root = nullptr;
    std::vector<std::size_t> places;
    std::vector<custody::NonceOrder> orders;
  };
  std::map<RootId, OfRoot> admitted;
  for (const std::size_t index : places) {
    const Point& client = asks[index].client;
    const auto& ask = std::get<Commit>(asks[index].ask);
    const Answered<const Root*> root = admit_commit(client, ask, now);
    if (!root) {
      slots[index] = refused(root.error());
      continue;
    }
    OfRoot& of_root = admitted[ask.root];
    of_root.root = *root;
    of_root.places.push_back(index);
    of_root.orders.push_back({client.bytes(), is_guest(client)
                                                  ? std::min(ask.count, Passes::pairs_at_once)
                                                  : ask.count});
  }
  for (const auto& [id, of_root] : admitted) {
    auto made = parts_.custody.frost_nonces(of_root.root->share_ref(), of_root.orders,
                                            clocks_for_pairs(now));
    QUORATE_IF_PLANTED(nonces_on_disk, Planted::save_nonces(*this));
    for (std::size_t i = 0; i < made.size(); ++i) {
      slots[of_root.places[i]] =
          made[i] ? Answer(Commitments{id, of_root.root->record.members.epoch,
                                       parts_.custody.nonce_boot_id(), *std::move(made[i])})
                  : Answer(refused(refusal(made[i].error())));
    }
  }
}

}  // namespace quorate::node
