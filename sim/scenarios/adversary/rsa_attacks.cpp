// Attacks of a client on an RSA root, which takes no commitments.

#include <array>

#include "client/rpc/answer.h"
#include "sim/scenarios/adversary/attacks.h"

namespace quorate::sim {

namespace {

void ask_each_member(RogueClient& client, const ceremony::EpochRecord& root, ByteView request) {
  for (const std::uint32_t proof : {0U, 1U}) {
    wire::v1::Ask ask = sign_ask(root, request, {});
    ask.mutable_sign()->set_proof(proof);
    for (const ceremony::Member& member : root.members.members)
      client.ask(client.place_of(member.identity).value(), ask);
  }
}

bool rsa_unapproved(RogueClient& client, const Orders& orders) {
  for (const Request& request : orders.unapproved)
    ask_each_member(client, request.root, request.bytes);
  return !orders.unapproved.empty();
}

bool rsa_flipped(RogueClient& client, const Orders& orders) {
  Stream& stream = client.adversary().stream("rsa-flipped");
  for (const Request& request : orders.approved) {
    Bytes changed = request.bytes;
    const std::uint64_t bit = stream.below(8 * changed.size());
    changed[bit / 8] ^= static_cast<std::uint8_t>(1U << (bit % 8));
    ask_each_member(client, request.root, changed);
  }
  return !orders.approved.empty();
}

bool rsa_misdirected(RogueClient& client, const Orders& orders) {
  if (orders.approved.empty()) return false;
  const ceremony::EpochRecord& root = orders.approved.back().root;
  ask_each_member(client, root, orders.approved.front().bytes);
  ask_each_member(client, root, orders.approved.front().to_be_signed);
  for (std::size_t node = 0; node < client.roster().size(); ++node)
    client.ask(node, driver::commit_ask(root));
  return true;
}

constexpr std::array attacks_on_rsa = {
    AttackLine{
        {"rsa-unapproved", Stage::rsa_client, "asks for partials and proofs that nobody may have"},
        rsa_unapproved},
    AttackLine{{"rsa-flipped", Stage::rsa_client, "approved requests, each with one bit changed"},
               rsa_flipped},
    AttackLine{{"rsa-misdirected", Stage::rsa_client,
                "asks for commitments, for bare bytes, and for another root's request"},
               rsa_misdirected},
};

}  // namespace

std::span<const AttackLine> rsa_attacks() { return attacks_on_rsa; }

}  // namespace quorate::sim
