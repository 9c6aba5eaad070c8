// Carries the signed changes of one root between the nodes. The client stores none, and fetches
// only what it needs: the buckets in which nodes differ, and the heads of the names that it is
// about to change.
//
//   ChangeExchange exchange(nodes, root);
//   exchange.carry();
//   exchange.fetch_heads(names);
//   const Entries next = exchange.known().heads().next(drafts);

#pragma once

#include "client/home/nodes.h"
#include "proto/changes/change_set.h"

namespace quorate::changes {

class ChangeExchange {
 public:
  // `nodes` outlives it.
  ChangeExchange(home::Nodes& nodes, const RootId& root) : nodes_(nodes), known_(root) {}

  // Brings each node the changes that another one has. Call it first. Calling it again gives the
  // nodes in problems() another chance.
  void carry();
  // Afterwards known() has the newest heads of these names that any of followers() has.
  void fetch_heads(const Entries& entries);
  // Afterwards known() has every change that any of followers() has.
  void fetch_all();
  // Fails only if the root has not signed it.
  Status publish(const SignedChange& change);
  // For each node, whether it applies these changes, and otherwise why not. Where a change comes
  // with names, only their entries count.
  using NamesByChange = std::map<Hash, std::vector<std::string>>;
  std::map<ed25519::Point, Status> query_in_force(const NamesByChange& changes);

  const ChangeSet& known() const { return known_; }
  // The nodes that follow the root and have answered every question since carry(), and why the
  // others don't count.
  std::vector<home::Node> followers() const;
  const std::map<ed25519::Point, Error>& problems() const { return problems_; }

 private:
  using IdsByNode = std::map<ed25519::Point, std::set<Hash>>;

  std::set<std::uint8_t> differing_buckets();
  IdsByNode fetch(Query query);
  Status add_pack(const Pack& pack);
  Result<bool> take_page(const Result<home::TrustDocument>& response, std::set<Hash>& listed_ids);
  void bring_lacking(const std::set<Hash>& ids, const IdsByNode& ids_by_node);
  void bring(const std::set<Hash>& ids, const std::vector<home::Node>& to);

  home::Nodes& nodes_;
  ChangeSet known_;
  std::map<ed25519::Point, Error> problems_;
};

}  // namespace quorate::changes
