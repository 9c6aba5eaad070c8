#include "client/changes/change_exchange.h"

#include <algorithm>

namespace quorate::changes {

using home::Node;

namespace {

// Two consecutive packs never fit into one. So a node that has shown much less than that is only
// holding the client up.
bool fills_pages(const ChangeSet& known, const std::set<Hash>& listed_ids, const Query& query) {
  std::size_t size = 0;
  for (const Hash& id : listed_ids) {
    if (query.type != Query::Type::buckets || query.buckets.contains(id.front()))
      size += known.find(id)->payload.size() + sizeof(ed25519::Signature);
  }
  return size >= (query.page + 1) / 2 * (max_payload_size / 2);
}

}  // namespace

std::vector<Node> ChangeExchange::followers() const {
  std::vector<Node> all = nodes_.all();
  std::erase_if(all, [&](const Node& node) { return problems_.contains(node.identity); });
  return all;
}

std::set<std::uint8_t> ChangeExchange::differing_buckets() {
  const std::vector<Node> targets = nodes_.all();
  const auto responses =
      nodes_.fetch_document(targets, encode(Query{Query::Type::bucket_hashes, known_.root()}));
  std::map<std::pair<std::uint8_t, Hash>, std::size_t> counts;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    const Result<BucketHashes> hashes =
        responses[i]
            ? decode_bucket_hashes(responses[i]->envelope.value_or(attestation::Envelope()).payload)
            : Unexpected(responses[i].error());
    if (!hashes) problems_.emplace(targets[i].identity, hashes.error());
    for (const auto& bucket : hashes.value_or(BucketHashes())) ++counts[bucket];
  }
  std::set<std::uint8_t> differing;
  for (const auto& [bucket, count] : counts) {
    if (count + problems_.size() < targets.size()) differing.insert(bucket.first);
  }
  return differing;
}

Status ChangeExchange::add_pack(const Pack& pack) {
  QUORATE_TRY(std::vector<VerifiedChange> verified, known_.verify(pack));
  for (VerifiedChange& change : verified) known_.add(std::move(change));
  return Done{};
}

// Returns whether the page had a change that the node has not shown before.
Result<bool> ChangeExchange::take_page(const Result<home::TrustDocument>& response,
                                       std::set<Hash>& listed_ids) {
  if (!response) return Unexpected(response.error());
  if (!response->envelope) return false;
  QUORATE_TRY(const Pack pack, decode_pack(response->envelope->payload));
  QUORATE_CHECK(add_pack(pack));
  const std::size_t before = listed_ids.size();
  for (const SignedChange& change : pack.changes) listed_ids.insert(change_id(change.payload));
  return listed_ids.size() > before;
}

ChangeExchange::IdsByNode ChangeExchange::fetch(Query query) {
  IdsByNode ids_by_node;
  for (std::vector<Node> targets = followers(); !targets.empty(); ++query.page) {
    const auto responses = nodes_.fetch_document(targets, encode(query));
    std::vector<Node> have_more;
    for (std::size_t i = 0; i < targets.size(); ++i) {
      const Result<bool> is_further = take_page(responses[i], ids_by_node[targets[i].identity]);
      if (!is_further) problems_.emplace(targets[i].identity, is_further.error());
      if (is_further.value_or(false) && query.page + 1 < responses[i]->count &&
          fills_pages(known_, ids_by_node[targets[i].identity], query))
        have_more.push_back(targets[i]);
    }
    targets = std::move(have_more);
  }
  return ids_by_node;
}

void ChangeExchange::bring(const std::set<Hash>& ids, const std::vector<Node>& to) {
  for (Bytes& pack : known_.packs(ids)) {
    const auto responses = nodes_.publish(to, {std::string(pack_type), std::move(pack), {}});
    for (std::size_t i = 0; i < to.size(); ++i) {
      if (!responses[i]) problems_.emplace(to[i].identity, responses[i].error());
    }
  }
}

void ChangeExchange::carry() {
  problems_.clear();
  const std::set<std::uint8_t> buckets = differing_buckets();
  if (buckets.empty()) return;
  const IdsByNode ids_by_node = fetch({Query::Type::buckets, known_.root(), buckets});
  bring_lacking(known_.ids_in(buckets), ids_by_node);
}

void ChangeExchange::fetch_all() {
  Query query{Query::Type::buckets, known_.root()};
  for (int bucket = 0; bucket <= UINT8_MAX; ++bucket)
    query.buckets.insert(static_cast<std::uint8_t>(bucket));
  fetch(query);
}

void ChangeExchange::bring_lacking(const std::set<Hash>& ids, const IdsByNode& ids_by_node) {
  for (const Node& node : followers()) {
    std::set<Hash> lacking = ids;
    if (const auto own = ids_by_node.find(node.identity); own != ids_by_node.end())
      std::erase_if(lacking, [&](const Hash& id) { return own->second.contains(id); });
    bring(lacking, {node});
  }
}

void ChangeExchange::fetch_heads(const Entries& entries) {
  Query query{Query::Type::heads, known_.root()};
  for (const Entry& entry : entries) query.names.push_back(entry.name);
  const IdsByNode ids_by_node = fetch(query);
  // A corrupt node can show a change here that it hid from carry(). An entry on top of it would be
  // refused by all who lack it.
  std::set<Hash> of_heads;
  for (const Entry& entry : entries)
    of_heads.merge(std::set(known_.heads().of(entry.name).change_ids));
  bring_lacking(of_heads, ids_by_node);
}

Status ChangeExchange::publish(const SignedChange& change) {
  QUORATE_CHECK(add_pack({known_.root(), {change}}));
  bring({change_id(change.payload)}, followers());
  return Done{};
}

std::map<ed25519::Point, Status> ChangeExchange::query_in_force(const NamesByChange& changes) {
  std::map<ed25519::Point, Status> out;
  for (const auto& [node, problem] : problems_) out.emplace(node, Unexpected(problem));
  const std::vector<Node> targets = followers();
  for (const auto& [id, names] : changes) {
    const auto responses = nodes_.fetch_document(
        targets, encode(Query{Query::Type::in_force, known_.root(), {}, names, id}));
    for (std::size_t i = 0; i < targets.size(); ++i) {
      if (!responses[i]) out.emplace(targets[i].identity, Unexpected(responses[i].error()));
    }
  }
  for (const Node& node : targets) out.emplace(node.identity, Done{});
  return out;
}

}  // namespace quorate::changes
