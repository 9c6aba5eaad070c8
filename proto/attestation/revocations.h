// Who is revoked, by the lists that a gateway holds. The caller has checked each list's signature.
//
//   Revocations::of(lists.contents(), former)
//
// `former` are the entries of other roots' lists, which the trust bundle named before it named this
// one: nobody is forgiven because somebody else signs the lists now. Each counts until its `until`.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "crypto/base/result.h"
#include "proto/attestation/dsse_envelope.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/trust_bundle.h"

namespace quorate::attestation {

class Revocations {
 public:
  // All lists of one name that the gateway holds, in any order, at least one. Of the newest number
  // there may be two, which were signed by sets of nodes that do not know each other: the entries
  // of both count. `malformed` where there is none, or one with another name.
  static Result<Revocations> of(const std::vector<statement::RevocationContents>& lists,
                                const std::vector<statement::RevocationEntry>& former = {});

  const std::string& list() const { return list_; }
  std::uint64_t number() const { return issued_.rbegin()->first; }
  std::uint64_t next_update() const { return next_update_; }
  // A list that has not been followed up says nothing about today: deny, not allow.
  bool is_stale(std::uint64_t now_s) const { return now_s >= next_update_; }
  // When the newest was issued.
  std::uint64_t issued_s() const { return issued_.rbegin()->second; }
  // When the list after the one of this number was issued, if there is one.
  std::optional<std::uint64_t> superseded_s(std::uint64_t number) const;
  bool names(statement::RevocationType type, std::string_view value, std::uint64_t now_s) const;

 private:
  std::string list_;
  std::uint64_t next_update_ = 0;  // the earliest of the newest number
  std::map<std::uint64_t, std::uint64_t> issued_;
  // Until when; those of the newest list for as long as they stand there.
  std::map<std::pair<statement::RevocationType, std::string>, std::uint64_t, std::less<>> entries_;
};

// The revocation lists of one root that a verifier holds (docs/protocol/lists-and-bundles.md): the
// newest, and when those before it were issued.
//
//   StoredLists lists(root, list);         // both as the trust bundle names them
//   lists.take(envelope)                   // whatever comes, in any order; store what is `newest`
//   Revocations::of(lists.contents())      // who is revoked
//
// A list never gives way to an older one. Whether it is past its next update, Revocations says.

class StoredLists {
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
  StoredLists(statement::TrustRoot root, std::string list);

  // Fails with
  //   unknown_kind          no revocation list
  //   malformed, too_large  as statement::parse_revocation() does
  //   signature_invalid     not signed by this root
  //   field_not_allowed     of another name, or for longer than a list may be valid
  Result<Taken> take(const Envelope& envelope);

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

// Revocation lists that a gateway lacks, and knows to exist: a statement that enough roots signed
// names the newest list that they had seen. Whoever keeps that list from the gateway, so that those
// on it get in for as long as the old one is good, has minutes for it and not days.
//
//   MissingLists missing;                             one for a gateway's life
//   if (missing.is_overdue({named, ours, now_s}))     then nobody gets in with that statement
//
// Only statements that name the missing list, or one after it, are refused, and not everybody:
// where the rule can be met by people and providers, who sign what they are shown, somebody may
// have had them sign a number that there has never been.

class MissingLists {
 public:
  // Longer than it takes to publish a list, and to fetch it.
  static constexpr std::uint64_t max_wait_s = 300;
  // Numbers that are remembered. The lowest stay: no made-up one can push out the next.
  static constexpr std::size_t limit = 64;

  struct Sight {
    std::uint64_t named;  // by a statement that meets the rule
    std::uint64_t ours;   // the newest that we have
    std::uint64_t now_s;
  };
  // Whether we have known for longer than that of this list, or of one before it, and lack it
  // still.
  bool is_overdue(const Sight& sight);

 private:
  std::map<std::uint64_t, std::uint64_t> since_;  // by number
  std::uint64_t ours_ = 0;
};

}  // namespace quorate::attestation
