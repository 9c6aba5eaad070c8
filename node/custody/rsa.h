// A miscomputed RSA partial signature may leak bits of the share, and is evidence against the node
// that sent it. Custody therefore checks every partial before returning it (crypto/rsa/partial.h).
// This header explains the checks and their limits, and defines the RSA types that custody.h only
// declares.
//
// The check depends on the batch:
//
// - One or two partials, or a partial with a proof, get the individual check. The node computes
//   modulo N·r^8 for a random 64-bit prime r, and compares the result modulo r with a value
//   computed beforehand.
// - 3 to 32 partials of one share are checked with one equation, which costs one additional
//   exponentiation.
// - If the share is resident in the HSM, the HSM computes each partial twice, whatever the batch
//   size.
//
// Let s_i be the share and v_i = v^s_i its verification key; docs/protocol/rsa.md defines D. For
// padded messages m_j with partials y_j, and random odd 32-bit weights r_j, the batch equation is:
//
//   (v · (Π m_j^r_j)^(2·D))^s_i = v_i · Π y_j^r_j   mod N,   and neither side is 0
//
// The left side is computed before the partials. The right side is computed from the bytes that
// will be sent.
//
// The equation detects these faults:
//
// - A fault in one result, or in any intermediate value between m_j and that result, multiplies y_j
//   by some f ≠ 1, and hence the right side by f^r_j. The exponent 2·D is computed separately for
//   each side.
// - Related faults in several results, such as two swapped results, cancel for one choice of
//   weights in 2^31. Unrelated faults cancel about as often as two random numbers modulo N are
//   equal.
// - A message that is corrupted while earlier partials are computed no longer matches the left
//   side, which used the original message.
// - A fault in the share, the modulus or its Montgomery constants that lasts for the whole batch
//   would affect both sides equally, were it not for v and v_i: v_i was computed from the correct
//   values. The individual check, in contrast, misses a bit of the share or modulus that flips
//   before the check begins.
// - A value that becomes 0 makes one side 0.
//
// The checks do not cover a fault during hashing or padding. The node then produces a correct
// partial of a different number, which the client rejects.
//
// Elements of small order. An error f goes undetected if f^r_j = 1. The weights are odd, so f = -1
// is detected. Two such errors cancel, which is harmless because only the square of a partial is
// used. There is no known way to find another element of small order without the factors of N, so a
// fault is not expected to produce one. With safe primes, every such element reveals the factors.
//
// Failure. If the equation does not hold, every call in the batch fails with `custody_unavailable`,
// and clients turn to other members. The node neither searches for the wrong partial nor recomputes
// the others, because the individual check could miss a corrupted share. The next batch unseals the
// share again. All verdicts remain valid.
//
// Side channels. The share is used only as the exponent in OpenSSL's constant-time code. The
// weights determine which multiplications are performed, but they are independent of the share and
// serve only one batch. The left side never leaves the node.
//
// Latency (node/server/rsa_queue.h). A partial is never delayed to fill a batch. An idle thread
// takes the oldest queued partial and others of the same share, but leaves an equal portion for
// each other idle thread. Batches therefore form only when processors are scarce. All responses of
// a batch are sent together, after at most 33 exponentiations. One client with 32 calls in flight
// can occupy two threads with batches of 16.
//
// Cost. The individual check is more expensive per partial. OpenSSL's fast code needs a modulus
// whose length is a multiple of 512 bits, so a smaller multiple of N would be slower. The chain of
// squarings could be checked through a product of its values, but OpenSSL does not expose them, and
// a custom exponentiation would be slower and would need its own constant-time code.

#pragma once

#include <optional>

#include "crypto/rsa/proof.h"
#include "crypto/rsa/resharing.h"
#include "node/custody/custody.h"

namespace quorate::custody {

// The result of `Custody::rsa_prove()`. `proof` is absent if the share is resident.
struct ProvenPartial {
  Bytes partial;
  std::optional<rsa::Proof> proof;
};

// Binds an RSA share's blob to its root, epoch, holder and verification key.
BlobContext rsa_share_context(const RsaShareRef& share);

// The input of `Custody::rsa_check_deals()` and `Custody::rsa_combine()`.
struct RsaCombineOrder {
  CeremonyId ceremony;
  RootId root;
  frost::Epoch epoch;        // the epoch that the ceremony creates
  frost::Identifier holder;  // this node's identifier in that epoch
  Bytes sealed_receive_keys;
  rsa::Change change;
  rsa::SubDeals deals;
  std::optional<RsaShareRef> share{};  // the existing share, to which a refresh adds
};

}  // namespace quorate::custody
