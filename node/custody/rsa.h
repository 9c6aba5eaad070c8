// For the callers of Custody::rsa_prove(), and for where an RSA share is sealed.
//
// No partial leaves unchecked (crypto/rsa/partial.h). The check depends on which partials there
// are:
//
// - one or two, and each with a proof: The node computes modulo N·r^8 for a random 64-bit prime r,
//   and compares the result modulo r with one computed beforehand.
// - 3 to 32 of one share: One equation for all of them, at the price of one more exponentiation.
// - of a share inside the HSM: The HSM computes each one twice.
//
// For messages m_j (padded) with partials y_j, and odd random weights r_j of 32 bits, the equation
// is:
//
//   (v · (Π m_j^r_j)^(2·D))^s_i = v_i · Π y_j^r_j   mod N,   and neither side is 0
//
// The left side is computed before the partials. The right side is computed from the bytes that
// will be sent.
//
// Why a fault shows:
//
// - In one result, or in any value on the way from m_j to it: It multiplies y_j by some f ≠ 1, and
//   the right side by f^r_j. The exponent 2·D is computed once for each side.
// - In several results: Related errors, such as two results in each other's place, cancel for one
//   choice of weights in 2^31. Unrelated ones cancel about as often as two random numbers modulo N
//   are equal.
// - In a message while it waits for its turn: The left side holds the message as it was before.
// - In the share, the modulus or its Montgomery constants, for the whole batch: Both sides would be
//   wrong alike, but for v and v_i: v_i was made with the right ones. The check of a lone partial
//   misses a bit of the share or the modulus that flips before that check begins.
// - A value becomes 0: One side is then 0.
//
// Not covered: a fault while the message is hashed or padded. The node then makes a correct partial
// of another number, which the client rejects.
//
// Elements of small order. An error f passes if f^r_j = 1. The weights are odd, so f = -1 does not.
// Two such errors cancel, which does no harm, because only the square of a partial counts. No way
// is known to find any other element of small order without the factors of N, and a fault does not
// know them. With safe primes, every such element reveals the factors.
//
// If the equation fails, every ask of the batch gets `custody_unavailable`, and clients turn to
// other members. The node does not look for the wrong partial, and does not compute the others
// again: the check of a lone partial could miss a damaged share. The next batch unseals the share
// anew. All verdicts stand.
//
// Time. The share is used only as the exponent of OpenSSL's constant-time code. The weights decide
// which multiplications are done. They tell nothing of the share, and they serve one batch. The
// left side never leaves the node.
//
// Waiting. No partial waits for others to arrive. A free thread takes the oldest one and those of
// the same share that wait, but leaves an equal part to each other free thread. So batches form
// only while processors are short. All answers of a batch leave together, after at most 33
// exponentiations. With its 32 asks, one client can fill two threads with batches of 16.
//
// A lone partial costs more. OpenSSL's fast code needs a modulus of a multiple of 512 bits, so a
// smaller multiple of N is slower. The chain of squarings could be checked by a product of its
// values, but OpenSSL does not expose them, and an exponentiation of our own would be slower and
// would need our own constant-time code.

#pragma once

#include <optional>

#include "crypto/rsa/proof.h"
#include "crypto/rsa/resharing.h"
#include "node/custody/custody.h"

namespace quorate::custody {

struct ProvenPartial {
  Bytes partial;
  std::optional<rsa::Proof> proof;
};

// Root, epoch, holder and verification key.
BlobContext rsa_share_context(const RsaShareRef& share);

struct RsaCombineOrder {
  CeremonyId ceremony;
  RootId root;
  frost::Epoch epoch;        // the target's
  frost::Identifier holder;  // this node, in the target
  Bytes sealed_receive_keys;
  rsa::Change change;
  rsa::SubDeals deals;
  std::optional<RsaShareRef> share{};  // a refresh adds to it
};

}  // namespace quorate::custody
