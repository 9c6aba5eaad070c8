// The bodies that members sign: hello, deal, confirm, abort, complaint. Each has one possible size,
// which the proposal implies, so a body that parses is one that an honest member could have sent.
// Signed with the sender's identity key under the label named beside it.
//
// A deal bears its sender's index among the proposal's dealers(); hello, confirm and complaint that
// in the target; an abort that in the target, where its sender has one.

#pragma once

#include <optional>
#include <variant>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/frost/dealer.h"
#include "crypto/frost/envelope.h"
#include "crypto/rsa/sharing.h"
#include "proto/ceremony/proposal.h"
#include "proto/encoding/labelled.h"

namespace quorate::ceremony {

inline constexpr std::string_view hello_label = "hello";
inline constexpr std::string_view deal_label = "deal";
inline constexpr std::string_view confirm_label = "confirm";
inline constexpr std::string_view abort_label = "abort";
inline constexpr std::string_view complaint_label = "complaint";
inline constexpr std::string_view opening_label = "rsa-opening";

// Where an RSA root has other layouts, it has other labels.
inline std::string_view hello_label_of(const Proposal& proposal) {
  return proposal.has_rsa_dealer() ? "rsa-hello" : hello_label;
}
inline std::string_view deal_label_of(const Proposal& proposal) {
  if (!proposal.is_rsa()) return deal_label;
  return proposal.has_rsa_dealer() ? "rsa-deal" : "rsa-refresh";
}

// A fresh receive key for each dealer, ascending.
struct Hello {
  Id ceremony;
  frost::Identifier sender;
  std::vector<dkg::ReceivePublicKey> receive_keys;
  std::optional<encoding::Hash> random_hash{};  // of an RSA root: rsa.h
};

// Of an Ed25519 root.
struct FrostDeal {
  dkg::Commitments commitments;            // exactly t; in a refresh t-1
  std::optional<dkg::Proof> proof{};       // where a root is created
  std::vector<dkg::Envelope> envelopes{};  // one for each receiver, ascending
};

// Of somebody who has a whole RSA key. The members of an RSA root deal an rsa::SubDeal.
struct RsaDeal {
  rsa::Sharing sharing;
  std::vector<Bytes> envelopes;  // one for each receiver, ascending
};

using Dealt = std::variant<FrostDeal, RsaDeal, rsa::SubDeal>;

struct Deal {
  Id ceremony;
  encoding::Hash hellos;
  frost::Identifier sender;
  Dealt dealt;  // the proposal says which; transcript.cpp tells them apart

  // Of an Ed25519 root alone.
  const FrostDeal& frost() const { return get_alternative<FrostDeal>(dealt); }
  FrostDeal& frost() { return get_alternative<FrostDeal>(dealt); }
};

struct Confirm {
  encoding::Hash transcript;
  frost::Identifier sender;
};

enum class AbortReason : std::uint8_t {
  by_operator = 1,
  guilty_message = 2,
  complaint = 3,
  expired = 4,
  custody_failed = 5,
  state_lost = 6,
  superseded = 7,
};

struct Abort {
  Id ceremony;
  frost::Identifier sender;
  AbortReason reason;
};

// Accuses a dealer by revealing the receive key of that one envelope. Against an honest accuser it
// shows a value that the guilty dealer chose; revealing more could hand the key to the others.
struct Complaint {
  Id ceremony;
  frost::Identifier complainant;
  frost::Identifier accused;
  encoding::Hash deal_body;  // hash("deal-body", the accused's deal)
  ByteArray<32> revealed;    // receive secret key: public from here on
};

Bytes encode(const Hello& hello);
Bytes encode(const Deal& deal);
Bytes encode(const Confirm& confirm);
Bytes encode(const Abort& abort);
Bytes encode(const Complaint& complaint);

// All fail with `malformed` (or `unknown_participant` for an index of 0). decode_hello also refuses
// receive keys of low order, decode_deal every point and scalar that is not canonical.
Result<Hello> decode_hello(const Proposal& proposal, ByteView body);
Result<Deal> decode_deal(const Proposal& proposal, ByteView body);
Result<Confirm> decode_confirm(ByteView body);
Result<Abort> decode_abort(ByteView body);
Result<Complaint> decode_complaint(ByteView body);

}  // namespace quorate::ceremony
