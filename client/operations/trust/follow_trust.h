// Follows the chain of trust bundles, which says which roots exist. These operations take a
// client's options instead of a Client, because a home that only reads trust folders has no roster.

#pragma once

#include <memory>

#include "client/home/trust_folder.h"
#include "client/operations/base/client.h"
#include "client/operations/signing/request_signature.h"
#include "client/revocation/list_exchange.h"
#include "client/rpc/single_calls.h"

namespace quorate::operations {

// The revocation lists of a home and of the nodes, brought together.

// The roots of purpose `revocation` that the client has pinned, and those that its bundles name.
CommandResult<statement::ListRoots> known_list_roots(const Client& client,
                                                     const home::TrustStore& stored_trust);

class HomeLists final : public revocation::ListHome {
 public:
  // `client` and `stored_trust` outlive it. If `stored_trust` follows the lists of a root, it takes
  // those as they come. The others are kept beside them, so that a later run has them when the
  // nodes are gone.
  static CommandResult<std::unique_ptr<HomeLists>> open(Client& client,
                                                        home::TrustStore& stored_trust,
                                                        statement::ListRoots roots);

  rpc::ConnectedNodes& nodes() { return nodes_; }
  revocation::ListExchange& exchange() { return exchange_; }
  const revocation::KnownLists& lists() const { return exchange_.lists(); }
  // Fails if a list with a higher number was seen than the home has taken of the root that it
  // follows.
  CommandResult<Done> check_has_newest() const;

  std::uint64_t now_s() const override;
  void warn(const std::string& line) const override { observer_.warn(line); }
  Result<std::vector<attestation::Envelope>> stored_lists() const override;
  std::optional<Bytes> stored_batch(const statement::Hash& hash) const override;
  Status store_batch(const statement::Hash& hash, ByteView batch) override;
  Status store_list(const revocation::SignedList& list) override;

 private:
  HomeLists(Client& client, rpc::NodeConnections& quorum, home::TrustStore& stored_trust,
            statement::ListRoots roots);

  const Observer& observer_;
  home::TrustStore& stored_;
  rpc::ConnectedNodes nodes_;
  revocation::ListExchange exchange_;
};

// What the home holds; newest_bundle() is not null. An expired bundle is not an error here.
CommandResult<home::TrustStore> current_trust(const ClientOptions& options);

struct TrustUpdate {
  std::optional<statement::Hash> first = {};  // starts a chain at the bundle with this hash
  std::optional<Path> from = {};              // a trust folder to read instead of asking the nodes
  std::optional<Path> to = {};                // a trust folder to write besides the home's
};
// Fetches the newest bundle and list, and returns the same as current_trust(). If too few nodes
// answer, or the folder has a newer bundle, a list or a CRL that does not count, it writes the
// rest, and fails.
CommandResult<home::TrustStore> update_trust(const ClientOptions& options, const Observer& observer,
                                             const TrustUpdate& params);

struct VerifiedTrustFile {
  bool is_bundle = false;   // else it is a revocation list
  bool is_known = false;    // a bundle that the home has already
  bool is_older = false;    // a list that is older than the home's
  bool is_overdue = false;  // a list that should have been renewed
};
// Checks a bundle or list against the home's chain, and stores nothing of it.
CommandResult<VerifiedTrustFile> verify_trust_file(const ClientOptions& options, const Path& file);

// Exchanges trust bundles between this home and the nodes. Whichever side is
// behind gets what it lacks.

// What the home holds. Needs no roster.
CommandResult<home::TrustStore> open_trust_store(const ClientOptions& options);

// Fails with `usage` if the home has not been told which bundle to start from.
CommandResult<Done> check_has_chain(const home::TrustStore& stored_trust);

// Takes a bundle that `from` supplied, and returns whether it was new. An invalid bundle is only a
// warning. Two valid bundles with one version fail with `split`.
CommandResult<bool> take_bundle(const Observer& observer, home::TrustStore& stored_trust,
                                const std::string& from, const attestation::Envelope& envelope);

// Takes the bundles that this home lacks from the nodes, then sends each node those that it lacks.
CommandResult<Done> sync_bundles(Client& client, home::TrustStore& stored_trust);

// Makes `stored_trust` follow the lists of the root that the newest bundle names, and returns that
// root. Fails with `bundle_expired` or `split`.
CommandResult<const statement::TrustRoot*> follow_bundle(home::TrustStore& stored_trust);

// After an exchange of lists. Fails with `too_few_nodes` unless as many nodes have said what they
// hold as the root's threshold, so that one of them has every list that `quorate revoke` succeeded
// with. One node is enough for a root that is not pinned, and all are where fewer were asked.
// Then as HomeLists::check_has_newest().
CommandResult<Done> check_enough_answered(const Client& client, HomeLists& lists,
                                          const statement::RootId& root_id);

// Sends a bundle to the nodes, warns of each that refuses it, and returns how many hold it.
CommandResult<std::size_t> publish_to_nodes(Client& client, const attestation::Envelope& envelope);

// Copies the bundles, the list with its batches, and the KRL, as far as the home has them, to the
// trust folder `to`.
CommandResult<Done> write_copy(const home::TrustStore& stored_trust, const std::optional<Path>& to);

// A root's signature over the list or bundle in this statement, as an envelope.
attestation::Envelope envelope_of(const ceremony::EpochRecord& record,
                                  const statement::Statement& statement,
                                  const Signature& signature);

}  // namespace quorate::operations
