// A trust folder: signed bundles and lists as files, for gateways, web servers and other machines
// (docs/protocol/lists-and-bundles.md). `trust/` of a home is one, and another machine's copy is
// one.
//
//   bundle.json, bundle-1.json, bundle-2.json, …     the newest bundle, and each of its chain
//   revocation.json                                  the newest revocation list
//   batch-HASH                                       each batch that it names
//   revocation.krl, revocation.krl.sig               what sshd reads, signed from outside
//   NAME.pem, NAME.crl                               of each X.509 root: its certificate and CRL
//   NAME.chain, NAME.self-signed.pem                 of one with a chain: that, and its own
//                                                    certificate
//   NAME.crl.der                                     that CRL in DER, for the address in
//                                                    certificates
//
// Each file is replaced as a whole. Nothing that is read here has been verified.
//
// A self-signed NAME.pem gives way only to a self-signed one that lasts as long and may sign CRLs,
// since servers may trust it. One that is not the root's is left alone. `trust update --from` takes
// either CRL file, and only if it matches the newest list.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/home/files.h"
#include "client/home/home.h"
#include "crypto/base/result.h"
#include "proto/attestation/dsse_envelope.h"
#include "proto/attestation/revocations.h"
#include "proto/attestation/trust_chain.h"
#include "proto/statement/revocation_list.h"

namespace quorate::home {

class TrustFolder {
 public:
  explicit TrustFolder(Path folder) : folder_(std::move(folder)) {}

  const Path& folder() const { return folder_; }
  Path newest_bundle() const { return folder_ / "bundle.json"; }
  Path bundle(std::uint64_t version) const;
  Path list() const { return folder_ / "revocation.json"; }
  Path krl() const { return folder_ / "revocation.krl"; }
  Path krl_signature() const { return folder_ / "revocation.krl.sig"; }
  Path root_certificate(const std::string& root) const { return folder_ / (root + ".pem"); }
  Path chain(const std::string& root) const { return folder_ / (root + ".chain"); }
  Path self_signed(const std::string& root) const { return folder_ / (root + ".self-signed.pem"); }
  Path crl(const std::string& root) const { return folder_ / (root + ".crl"); }
  // Not NAME.der.crl: people join `*.crl` into one PEM file for nginx.
  Path der_crl(const std::string& root) const { return folder_ / (root + ".crl.der"); }
  bool has_crl(const std::string& root) const {
    return is_there(crl(root)) || is_there(der_crl(root));
  }

  // All that lie there, ascending by the version in their names, and then bundle.json: a folder
  // that somebody filled by hand may have only that. `io`, or as read_envelope() does.
  Result<std::vector<attestation::Envelope>> bundles() const;
  Result<std::optional<attestation::Envelope>> revocation_list() const;
  // That one, and those of other roots that a home keeps beside it.
  Result<std::vector<attestation::Envelope>> all_lists() const;

  // None unless the file is there, and has this hash.
  std::optional<Bytes> read_batch(const statement::Hash& hash) const;
  // Those that the list names, as far as they are there.
  statement::Batches batches_of(const statement::RevocationContents& list) const;
  Status write_batch(const statement::Hash& hash, ByteView batch) const;
  // Before the list that names them. Fails with `batch_missing`, and `io`.
  Status copy_batches(const TrustFolder& from, const attestation::Envelope& list) const;
  // Removes those that no list here names, once they are a day older than the list: another run may
  // be about to name one, and a reader may still have the list before.
  void drop_unnamed_batches() const;

  // As bundle-VERSION.json, and then as the newest.
  Status write_bundle(std::uint64_t version, const attestation::Envelope& envelope) const;
  Status write_list(const attestation::Envelope& envelope) const;
  // The signature first: whoever reads between the two sees one that does not fit, and waits.
  Status write_krl(std::string_view krl, std::string_view signature) const;

 private:
  Path batch(const statement::Hash& hash) const;

  Path folder_;
};

// None where there is no such file.
Result<std::optional<attestation::Envelope>> read_list(const Path& path);

// Whatever form somebody expects; the message names the file. `io`, `malformed`, `too_large`.
Result<attestation::Envelope> read_envelope(const Path& path,
                                            const attestation::EnvelopeForm& form);
Status write_envelope(const Path& path, const attestation::Envelope& envelope);

// The trust bundles and revocation lists that this client trusts, durably: its home's trust folder
// as above, with
//
//   first                 SHA-256 of the first bundle's payload, in hex: the one thing it was told
//   split-1.json, -2.json two bundles of one version, where somebody signed two
//   revocation-ID.json    the newest list of a root whose lists the newest bundle does not go by
//
//   QUORATE_TRY(TrustStore store, TrustStore::open(home));
//   QUORATE_CHECK(store.begin(sha256));           once: `quorate trust init`
//   store.take(envelope)                          bundles and lists, from wherever
//
// What take() took is on disk when it returns, so that nobody can bring the client back behind it.

class TrustStore {
 public:
  // Takes the stored chain and list again, with their signatures. Fails with `configuration` where
  // the folder does not hold what this client once took, and `io`. A split is no failure here.
  static Result<TrustStore> open(const Home& home);

  // None before begin().
  const std::optional<attestation::TrustChain>& chain() const { return chain_; }
  // Null until the first bundle is taken. It may have expired.
  const attestation::TrustChain::Link* newest_bundle() const;
  // `usage` where it begins with another bundle already.
  Status begin(const statement::Hash& first);

  enum class Taken { taken, known };
  // As TrustChain::take() does; `configuration` before begin().
  Result<Taken> take_bundle(const attestation::Envelope& envelope);

  // Whose lists count: the bundle's, or, for a client without a chain, a root that it pinned. The
  // stored list is read again under that root; one of another root is left alone. After a
  // bundle that names another root, that one's list takes the place of the former's.
  Status follow(const statement::TrustRoot& root, const std::string& list);
  // After follow(). As StoredLists::take() does.
  Result<Taken> take_list(const attestation::Envelope& envelope);
  // A verified list of any root, as revocation-ID.json, unless that has a higher number.
  Status keep_aside(const statement::RootId& root, const attestation::Envelope& envelope) const;
  const std::optional<statement::RootId>& followed_root() const { return followed_root_; }
  const std::optional<attestation::StoredLists>& lists() const { return lists_; }
  // After follow() of the bundle's root: who stood on the newest list of each root that earlier
  // bundles named. They stay revoked until their entry's `until`.
  const std::vector<statement::RevocationEntry>& former_entries() const { return former_entries_; }
  // Where that root's newest list lies: `revocation.json` is for the root that the bundle names,
  // and while there is no bundle for any.
  Path list_of(const statement::RootId& root) const;

  const TrustFolder& folder() const { return folder_; }

 private:
  explicit TrustStore(TrustFolder folder) : folder_(std::move(folder)) {}
  Path first_file() const { return folder_.folder() / "first"; }
  Path split_file(int number) const;
  Path list_aside(const statement::RootId& root) const;
  Status read_chain();
  Status remember_former(const statement::RootId& root, const std::string& list);
  Status keep_split() const;

  TrustFolder folder_;
  std::optional<attestation::TrustChain> chain_;
  std::optional<attestation::StoredLists> lists_;
  std::optional<statement::RootId> followed_root_;
  Path list_file_;  // of `lists_`
  std::vector<statement::RevocationEntry> former_entries_;
};

}  // namespace quorate::home
