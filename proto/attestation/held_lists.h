// The revocation lists of one root that a verifier holds (docs/protocol/lists-and-bundles.md): the newest,
// and when those before it were issued.
//
//   HeldLists held(root, list);           // both as the trust bundle names them
//   held.take(envelope)                   // whatever comes, in any order; store what is `newest`
//   Revocations::of(held.contents())      // who is revoked: revocations.h
//
// A list never gives way to an older one. Whether it is past its next update, Revocations says.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "proto/attestation/envelope.h"
#include "proto/statement/bundle.h"
#include "proto/statement/revocation_list.h"

namespace quorate::attestation {

class HeldLists {
 public:
  enum class Taken {
    newest,  // also a second one of the newest number, which is a fault: the entries of both count
    known,
    older,
  };

  // Older numbers of which the time is kept: a statement lives for an hour, and names the list that
  // was the newest when it was signed.
  static constexpr std::size_t older_limit = 64;
  static constexpr std::size_t of_one_number_limit = 16;

  // Without a name, that of the first list counts: a root has one name for all of them.
  HeldLists(statement::TrustRoot root, std::string list);

  // Fails with
  //   unknown_kind          no revocation list
  //   malformed, too_large  as statement::parse_revocation() does
  //   signature_invalid     not signed by this root
  //   field_not_allowed     of another name, or for longer than a list may be valid
  [[nodiscard]] Result<Taken> take(const Envelope& envelope);

  const std::string& name() const { return list_; }  // empty: any
  std::uint64_t number() const { return number_; }   // of the newest; 0: none
  // Of the newest number.
  const std::vector<Envelope>& envelopes() const { return newest_; }
  // All that Revocations::of() wants to know: of older lists only number and times.
  const std::vector<statement::RevocationContents>& contents() const { return contents_; }

 private:
  void overtake();

  statement::TrustRoot root_;
  std::string list_;
  std::uint64_t number_ = 0;
  std::vector<Envelope> newest_;
  std::vector<statement::RevocationContents> contents_;  // ascending by number
};

}  // namespace quorate::attestation
