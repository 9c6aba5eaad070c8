// The trust bundles and revocation lists that this client trusts, durably: its home's trust folder
// (trust_folder.h), with
//
//   first                 SHA-256 of the first bundle's payload, in hex: the one thing it was told
//   split-1.json, -2.json two bundles of one version, where somebody signed two
//   revocation-ID.json    the newest list of a root whose lists the newest bundle does not go by
//
//   QUORATE_TRY(HeldTrust held, HeldTrust::open(home));
//   QUORATE_CHECK(held.begin(sha256));            once: `quorate trust init`
//   held.take(envelope)                           bundles and lists, from wherever
//
// What take() took is on disk when it returns, so that nobody can bring the client back behind it.

#pragma once

#include <optional>
#include <vector>

#include "client/home/home.h"
#include "client/home/trust_folder.h"
#include "crypto/base/result.h"
#include "proto/attestation/held_lists.h"
#include "proto/attestation/trust_chain.h"

namespace quorate::home {

class HeldTrust {
 public:
  // Takes the stored chain and list again, with their signatures. Fails with `configuration` where
  // the folder does not hold what this client once took, and `io`. A split is no failure here.
  [[nodiscard]] static Result<HeldTrust> open(const Home& home);

  // None before begin().
  const std::optional<attestation::TrustChain>& chain() const { return chain_; }
  // Null until the first bundle is taken. It may have expired.
  const attestation::TrustChain::Link* newest_bundle() const;
  // `usage` where it begins with another bundle already.
  [[nodiscard]] Status begin(const statement::Hash& first);

  enum class Taken { taken, known };
  // As TrustChain::take() does; `configuration` before begin().
  [[nodiscard]] Result<Taken> take_bundle(const attestation::Envelope& envelope);

  // Whose lists count: the bundle's, or, for a client without a chain, a root that it pinned. The
  // stored list is read again under that root; one of another root is left alone. After a
  // bundle that names another root, that one's list takes the place of the former's.
  [[nodiscard]] Status follow(const statement::TrustRoot& root, const std::string& list);
  // After follow(). As HeldLists::take() does.
  [[nodiscard]] Result<Taken> take_list(const attestation::Envelope& envelope);
  // A verified list of any root, as revocation-ID.json, unless that has a higher number.
  [[nodiscard]] Status keep_aside(const statement::RootId& root,
                                  const attestation::Envelope& envelope) const;
  const std::optional<statement::RootId>& followed_root() const { return followed_root_; }
  const std::optional<attestation::HeldLists>& lists() const { return lists_; }
  // After follow() of the bundle's root: who stood on the newest list of each root that earlier
  // bundles named. They stay revoked until their entry's `until`.
  const std::vector<statement::RevocationEntry>& former_entries() const { return former_entries_; }
  // Where that root's newest list lies: `revocation.json` is for the root that the bundle names,
  // and while there is no bundle for any.
  Path list_of(const statement::RootId& root) const;

  const TrustFolder& folder() const { return folder_; }

 private:
  explicit HeldTrust(TrustFolder folder) : folder_(std::move(folder)) {}
  Path first_file() const { return folder_.folder() / "first"; }
  Path split_file(int number) const;
  Path list_aside(const statement::RootId& root) const;
  [[nodiscard]] Status read_chain();
  [[nodiscard]] Status remember_former(const statement::RootId& root, const std::string& list);
  [[nodiscard]] Status keep_split() const;

  TrustFolder folder_;
  std::optional<attestation::TrustChain> chain_;
  std::optional<attestation::HeldLists> lists_;
  std::optional<statement::RootId> followed_root_;
  Path list_file_;  // of `lists_`
  std::vector<statement::RevocationEntry> former_entries_;
};

}  // namespace quorate::home
