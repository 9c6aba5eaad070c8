// The revocation lists of a home and of the nodes, brought together.

#pragma once

#include <memory>

#include "client/home/trust_folder.h"
#include "client/operations/base/client.h"
#include "client/revocation/list_exchange.h"
#include "client/rpc/connected_nodes.h"

namespace quorate::operations {

// The roots of purpose `revocation` that the client has pinned, and those that its bundles name.
CommandResult<revocation::ListRoots> known_list_roots(const Client& client,
                                                      const home::HeldTrust& held);

class HomeLists final : public revocation::ListHome {
 public:
  // `client` and `held` outlive it. If `held` follows the lists of a root, it takes those as they come.
  // The others are kept beside them, so that a later run has them when the nodes are gone.
  static CommandResult<std::unique_ptr<HomeLists>> open(Client& client, home::HeldTrust& held,
                                                        revocation::ListRoots roots);

  driver::ConnectedNodes& nodes() { return nodes_; }
  revocation::ListExchange& exchange() { return exchange_; }
  const revocation::KnownLists& lists() const { return exchange_.lists(); }
  // Fails if a list with a higher number was seen than the home has taken of the root that it follows.
  CommandResult<Done> check_has_newest() const;

  std::uint64_t now_s() const override;
  void warn(const std::string& line) const override { observer_.warn(line); }
  Result<std::vector<attestation::Envelope>> stored_lists() const override;
  std::optional<Bytes> stored_batch(const statement::Hash& hash) const override;
  Status store_batch(const statement::Hash& hash, ByteView batch) override;
  Status store_list(const revocation::SignedList& list) override;

 private:
  HomeLists(Client& client, driver::NodeConnections& quorum, home::HeldTrust& held,
            revocation::ListRoots roots);

  const Observer& observer_;
  home::HeldTrust& held_;
  driver::ConnectedNodes nodes_;
  revocation::ListExchange exchange_;
};

}  // namespace quorate::operations
