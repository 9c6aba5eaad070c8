#include "client/revocation/list_exchange.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "proto/statement/access_payload.h"

namespace quorate::revocation {

using attestation::Envelope;
using home::Node;

namespace {

// The maximum number of newest lists, or of older lists, that is fetched from one node. An honest
// node stores no more, and a malicious one must not keep the client fetching forever.
constexpr std::uint32_t max_indexes = 320;

Envelope envelope_of_batch(ByteView batch) {
  return {std::string(statement::batch_type), Bytes(batch.begin(), batch.end()), {}};
}

home::TrustDocumentQuery wanted_batch(const Hash& hash, std::uint32_t index) {
  return {std::string(statement::batch_type), Bytes(hash.begin(), hash.end()), 0, index};
}

bool is_out_of_reach(const Error& error) {
  return error.code == Code::unreachable || error.code == Code::timed_out;
}

}  // namespace

void ListExchange::warn_once(const std::string& line) {
  if (warnings_.insert(line).second) home_.warn(line);
}

Status ListExchange::unless_deferred(Status stored) {
  if (stored || !defers_store_failures_) return stored;
  stored_ = std::move(stored);
  return Done{};
}

const Shown& ListExchange::shown(const Node& node, const statement::RootId& root_id) const {
  static const Shown nothing;
  const auto found = shown_.find({node.identity, root_id});
  return found == shown_.end() ? nothing : found->second;
}

std::uint64_t ListExchange::highest_number(const statement::RootId& root_id) const {
  const std::vector<const SignedList*> newest = lists_.newest(root_id);
  const auto passed = passed_over_.find(root_id);
  return std::max(newest.empty() ? 0 : newest.front()->contents.number,
                  passed == passed_over_.end() ? 0 : passed->second);
}

std::set<statement::RootId> ListExchange::roots_in_force(const ceremony::EpochRecord& root) const {
  std::set<statement::RootId> in_force;
  for (const auto& other : lists_.roots()) {
    const auto holds = [&](const Node& node) {
      return root.members.find(node.identity) != nullptr &&
             !shown(node, other.first).newest.empty();
    };
    if (std::ranges::count_if(nodes_.all(), holds) >= root.members.threshold)
      in_force.insert(other.first);
  }
  return in_force;
}

std::vector<statement::RevocationEntry> ListExchange::entries_in_force(
    const ceremony::EpochRecord& root) const {
  std::set<statement::RootId> roots = roots_in_force(root);
  roots.insert(root.root_id());
  const auto is_live = [now_s = home_.now_s()](statement::EntryExpiry here,
                                               statement::EntryExpiry /*there*/) {
    return here.until > now_s;
  };
  std::vector<statement::RevocationEntry> entries;
  for (const statement::RootId& root_id : roots)
    std::ranges::move(lists_.entries(root_id).select({}, is_live), std::back_inserter(entries));
  return entries;
}

bool ListExchange::find_batch(const Hash& hash, const Node* first) {
  const auto add_if_matches = [&](const Bytes& bytes) {
    return statement::batch_hash(bytes) == hash && lists_.add_batch(bytes);
  };
  if (lists_.batches().contains(hash) || add_if_matches(home_.stored_batch(hash).value_or(Bytes())))
    return true;
  std::vector<Node> sources = nodes_.all();
  if (first != nullptr) sources.insert(sources.begin(), *first);
  return std::ranges::any_of(sources, [&](const Node& node) {
    const Result<home::TrustDocument> response =
        nodes_.fetch_document({&node, 1}, wanted_batch(hash, 0)).front();
    return response && response->envelope && add_if_matches(response->envelope->payload);
  });
}

Result<bool> ListExchange::take(SignedList list, const Node* from) {
  const std::vector<statement::BatchName> names = batches_named(list.contents);
  for (const statement::BatchName& name : names) {
    if (find_batch(name.hash, from)) continue;
    warn_once("the revocation list " + std::to_string(list.contents.number) +
              " is ignored: nobody has its batch " + to_hex(name.hash));
    passed_over_[list.root_id] = std::max(passed_over_[list.root_id], list.contents.number);
    return false;
  }
  const std::vector<const SignedList*> newest = lists_.newest(list.root_id);
  if (newest.empty() || list.contents.number >= newest.front()->contents.number) {
    for (const statement::BatchName& name : names) {
      const Bytes batch = encode(*lists_.batches().at(name.hash));
      if (home_.stored_batch(name.hash) != batch)
        QUORATE_CHECK(unless_deferred(home_.store_batch(name.hash, batch)));
    }
    if (stored_) QUORATE_CHECK(unless_deferred(home_.store_list(list)));
  }
  lists_.add(std::move(list));
  return true;
}

Status ListExchange::read_home() {
  if (std::exchange(has_read_home_, true)) return Done{};
  QUORATE_TRY(const std::vector<Envelope> stored, home_.stored_lists());
  for (const Envelope& envelope : stored) {
    // The home may have lists of roots that this run does not know.
    if (Result<SignedList> list = lists_.verify(envelope))
      QUORATE_CHECK(take(*std::move(list), nullptr));
  }
  return Done{};
}

Status ListExchange::fetch_indexes(const statement::RootId& root_id, std::vector<Node> sources,
                                   std::uint64_t number) {
  const Bytes root(root_id.begin(), root_id.end());
  for (std::uint32_t index = 0; index < max_indexes && !sources.empty(); ++index) {
    const auto answers = nodes_.fetch_document(
        sources, {std::string(statement::revocation_type), root, number, index});
    std::vector<Node> have_more;
    for (std::size_t i = 0; i < sources.size(); ++i) {
      Shown& node_state = shown_[{sources[i].identity, root_id}];
      if (!answers[i]) {
        if (number == 0) node_state.problem = answers[i].error();
        continue;
      }
      if (number == 1) node_state.keeps_older = true;
      if (!answers[i]->envelope) continue;
      const Hash document = statement::list_document(answers[i]->envelope->payload);
      const bool is_new =
          (number == 0 ? node_state.newest : node_state.older).insert(document).second;
      if (!lists_.has(root_id, document)) {
        Result<SignedList> list = lists_.verify(*answers[i]->envelope);
        if (list && list->root_id != root_id)
          list = fail(Code::signature_invalid,
                      "the list is signed by another revocation root than the one requested");
        if (!list) {
          warn_once(sources[i].name +
                    " has a revocation list that is not valid: " + list.error().message);
          node_state.problem = list.error();
          continue;
        }
        QUORATE_CHECK(take(*std::move(list), &sources[i]));
      }
      if (is_new && index + 1 < answers[i]->count) have_more.push_back(sources[i]);
    }
    sources = std::move(have_more);
  }
  return Done{};
}

Status ListExchange::fetch_root(const statement::RootId& root_id,
                                const std::vector<Node>& sources) {
  for (const Node& node : sources) shown_.erase({node.identity, root_id});
  QUORATE_CHECK(fetch_indexes(root_id, sources, 0));
  std::vector<Node> holders = sources;
  std::erase_if(holders, [&](const Node& node) { return shown(node, root_id).newest.empty(); });
  return fetch_indexes(root_id, std::move(holders), 1);
}

Status ListExchange::fetch() {
  QUORATE_CHECK(read_home());
  for (const auto& [root_id, key] : lists_.roots())
    QUORATE_CHECK(fetch_root(root_id, nodes_.all()));
  return Done{};
}

void ListExchange::bring_batches(const SignedList& list, const std::vector<Node>& to) {
  for (const statement::BatchName& name : batches_named(list.contents)) {
    std::vector<Node> unsure = to;
    std::erase_if(unsure, [&](const Node& node) {
      return stored_batches_.contains({node.identity, name.hash});
    });
    // A batch exists only at index 0. Requesting index 1 returns the count without transferring the
    // batch.
    const auto answers = nodes_.fetch_document(unsure, wanted_batch(name.hash, 1));
    std::vector<Node> lacking;
    for (std::size_t i = 0; i < unsure.size(); ++i) {
      if (answers[i] && answers[i]->count == 0) lacking.push_back(unsure[i]);
      if (answers[i] && answers[i]->count > 0)
        stored_batches_.emplace(unsure[i].identity, name.hash);
    }
    if (lacking.empty()) continue;
    (void)nodes_.publish(lacking, envelope_of_batch(encode(*lists_.batches().at(name.hash))));
  }
}

std::vector<Node> ListExchange::bring(const SignedList& list, const std::vector<Node>& to) {
  auto answers = nodes_.publish(to, list.envelope);
  std::vector<Node> accepted_by;
  for (std::size_t i = 0; i < to.size(); ++i) {
    if (!answers[i] && answers[i].error().code == Code::batch_missing) {
      bring_batches(list, {to[i]});
      answers[i] = nodes_.publish({&to[i], 1}, list.envelope).front();
    }
    if (answers[i]) {
      accepted_by.push_back(to[i]);
      continue;
    }
    const Error& reason = answers[i].error();
    const NodeAndRoot node_and_root{to[i].identity, list.root_id};
    shown_[node_and_root].problem = reason;
    if (reason.code == Code::unknown_root || reason.code == Code::signature_invalid) {
      refusals_.insert_or_assign(node_and_root, reason);
    } else if (!is_out_of_reach(reason)) {
      warn_once(to[i].name + " did not take the revocation list: " + reason.message);
    }
  }
  return accepted_by;
}

std::vector<Node> ListExchange::bring_root(const statement::RootId& root_id) {
  const std::vector<const SignedList*> newest = lists_.newest(root_id);
  std::vector<const SignedList*> binding = newest;
  for (const SignedList* older : lists_.binding_older(root_id, home_.now_s()))
    binding.push_back(older);
  std::vector<Node> changed;
  for (const SignedList* list : binding) {
    const bool is_newest = std::ranges::count(newest, list) > 0;
    std::vector<Node> lacking;
    std::vector<Node> holding;
    for (const Node& node : nodes_.all()) {
      Shown& node_state = shown_[{node.identity, root_id}];
      const auto refusal = refusals_.find({node.identity, root_id});
      if (refusal != refusals_.end() && node_state.newest.empty()) {
        node_state.problem = refusal->second;
      } else if (node_state.newest.contains(list->document) ||
                 node_state.older.contains(list->document)) {
        if (node_state.keeps_older) holding.push_back(node);
      } else if (!(node_state.problem && is_out_of_reach(*node_state.problem)) &&
                 (is_newest || node_state.keeps_older || node_state.newest.empty())) {
        lacking.push_back(node);
      }
    }
    // A node that accepted the list while it ran an older release may lack the batches.
    bring_batches(*list, holding);
    for (Node& node : bring(*list, lacking)) {
      if (std::ranges::count(changed, node.identity, &Node::identity) == 0)
        changed.push_back(std::move(node));
    }
  }
  return changed;
}

Result<bool> ListExchange::gather() {
  const std::size_t known_before = lists_.count();
  QUORATE_CHECK(fetch());
  bool has_brought = false;
  for (const auto& [root_id, key] : lists_.roots()) {
    const std::vector<Node> changed = bring_root(root_id);
    has_brought = has_brought || !changed.empty();
    QUORATE_CHECK(fetch_root(root_id, changed));
  }
  return has_brought || lists_.count() > known_before;
}

Status ListExchange::offer_batch(ByteView batch) {
  QUORATE_TRY(const Hash hash, lists_.add_batch(batch));
  QUORATE_CHECK(unless_deferred(home_.store_batch(hash, batch)));
  // Errors can be ignored: a node that lacks the batch reports that when it is asked to sign.
  (void)nodes_.publish(nodes_.all(), envelope_of_batch(batch));
  return Done{};
}

Status ListExchange::publish(const Envelope& envelope) {
  QUORATE_TRY(const SignedList list, lists_.verify(envelope));
  QUORATE_TRY(const bool is_added, take(list, nullptr));
  if (!is_added)
    return fail(
        Code::batch_missing,
        "the revocation list names a batch of revocations that neither this client nor any "
        "node that answered has; run `quorate revoke --renew` in the home that made the batch");
  std::vector<Node> to = nodes_.all();
  std::erase_if(
      to, [&](const Node& node) { return refusals_.contains({node.identity, list.root_id}); });
  (void)bring(list, to);
  return Done{};
}

Result<SignedList> KnownLists::verify(const attestation::Envelope& envelope) const {
  std::vector<Bytes> signatures;
  signatures.reserve(envelope.signatures.size());
  for (const attestation::EnvelopeSignature& signature : envelope.signatures)
    signatures.push_back(signature.sig);
  std::optional<statement::Author> author =
      statement::find_author(roots_, envelope.payload, signatures);
  if (!author || envelope.payload_type != statement::revocation_type)
    return fail(Code::signature_invalid,
                "it is not signed by a revocation root that is known here");
  QUORATE_TRY(statement::RevocationContents contents,
              statement::parse_revocation(envelope.payload));
  QUORATE_CHECK(statement::check_times(contents));
  return SignedList{author->root_id,
                    statement::list_document(envelope.payload),
                    {envelope.payload_type,
                     envelope.payload,
                     {{to_hex(author->root_id), std::move(author->signature)}}},
                    std::move(contents)};
}

bool KnownLists::has(const statement::RootId& root_id, const Hash& document) const {
  return std::ranges::any_of(lists_, [&](const SignedList& list) {
    return list.root_id == root_id && list.document == document;
  });
}

void KnownLists::add(SignedList list) {
  if (has(list.root_id, list.document)) return;
  sums_.erase(list.root_id);
  lists_.push_back(std::move(list));
}

Result<Hash> KnownLists::add_batch(ByteView bytes) {
  QUORATE_TRY(statement::Batch batch, statement::decode_batch(bytes));
  const Hash hash = statement::batch_hash(bytes);
  batches_.emplace(hash, std::make_shared<const statement::Batch>(std::move(batch)));
  return hash;
}

std::vector<const SignedList*> KnownLists::newest(const statement::RootId& root_id) const {
  std::vector<const SignedList*> out;
  for (const SignedList& list : lists_) {
    if (list.root_id != root_id) continue;
    if (!out.empty() && list.contents.number > out.front()->contents.number) out.clear();
    if (out.empty() || list.contents.number == out.front()->contents.number) out.push_back(&list);
  }
  return out;
}

const KnownLists::Sum& KnownLists::sum(const statement::RootId& root_id) const {
  const auto [found, is_new] = sums_.try_emplace(root_id);
  Sum& sum = found->second;
  if (!is_new) return sum;
  std::vector<const SignedList*> all;
  for (const SignedList& list : lists_) {
    if (list.root_id == root_id) all.push_back(&list);
  }
  // The order is the one that nodes use: number descending, then document hash. If two older lists
  // have the same entries that newer lists lost, client and nodes thus retain the same one.
  std::ranges::sort(all, [](const SignedList* a, const SignedList* b) {
    return std::tie(b->contents.number, a->document) < std::tie(a->contents.number, b->document);
  });
  for (const SignedList* list : all) {
    const bool is_newest = list->contents.number == all.front()->contents.number;
    const std::uint64_t lost_until = sum.entries.add(
        list->contents.entries, batches_,
        is_newest ? statement::Entries::Age::newest : statement::Entries::Age::older);
    if (!is_newest) sum.older.emplace_back(list, lost_until);
  }
  return sum;
}

std::vector<const SignedList*> KnownLists::binding_older(const statement::RootId& root_id,
                                                         std::uint64_t now_s) const {
  std::vector<const SignedList*> out;
  for (const auto& [list, lost_until] : sum(root_id).older) {
    if (lost_until > now_s) out.push_back(list);
  }
  return out;
}

const statement::Entries& KnownLists::entries(const statement::RootId& root_id) const {
  return sum(root_id).entries;
}

std::uint64_t KnownLists::last_issued() const {
  std::uint64_t last = 0;
  for (const SignedList& list : lists_) last = std::max(last, list.contents.issued);
  return last;
}

}  // namespace quorate::revocation
