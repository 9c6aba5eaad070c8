#include "client/signing/catch_up.h"

#include <algorithm>
#include <utility>

#include "proto/ceremony/proposal.h"

namespace quorate::signing {
namespace {

// Per-node limits on descriptions and refused transcripts. Without them, malicious nodes could keep
// the search running forever by taking turns to claim a newer epoch than the others.
constexpr unsigned max_descriptions = 32;
constexpr unsigned max_refusals = 4;

// Limits the CPU time that one node can make the client spend on unproven claims. Verifying a
// transcript is quadratic in its number of members. The budget covers two transcripts of the
// maximum size, or 128 with up to eight members.
constexpr std::size_t max_unproven_work =
    std::size_t{2} * ceremony::max_members * ceremony::max_members;
std::size_t work_of(const EpochRecord& record) {
  const std::size_t members = std::max<std::size_t>(record.members.members.size(), 8);
  return members * members;
}

bool is_member(const Point& identity, const EpochRecord& record) {
  return record.members.find(identity) != nullptr;
}

// Returns the lowest epoch that can follow `record` on the way to `head`. That is at most the epoch
// of `head`, because two reshares of the same base can have the same epoch number.
std::uint64_t epoch_after(const EpochRecord& record, const EpochRecord& head) {
  return record.members.epoch < head.members.epoch ? record.members.epoch + 1 : head.members.epoch;
}

// Returns the oldest epoch to search for a reshare that may have a rival. A rival was proposed
// while that reshare was still open, and a reshare's epoch is a Unix time, so the search goes back
// by the longest lifetime of a proposal.
std::uint64_t rivals_from(const EpochRecord& record) {
  return record.members.epoch - std::min(record.members.epoch, ceremony::max_window_s);
}

// Returns whether the node confirmed a creation or import but never received its transcript. Such a
// node has a share but no root, and refuses to be removed until it has that first transcript.
bool lacks_first(const NodeEpochState& root_state) {
  return !root_state.confirmed_first.empty() && !root_state.unfinished_base;
}

// Returns whether the node confirmed the member set of the chain's oldest transcript. The root's
// name is not enough, because a failed creation may have used the same name.
bool has_confirmed_first(const NodeEpochState& root_state, const Chain& chain) {
  return !chain.links.empty() &&
         std::ranges::count(root_state.confirmed_first, chain.links.back()->record.members) > 0;
}

}  // namespace

CatchUp::CatchUp(Search search)
    : newest_(std::move(search.known)),
      roster_size_(search.roster_size),
      history_from_(search.history_from),
      uncounted_(std::move(search.uncounted)) {
  for (const Point& identity : search.nodes) {
    Node& node = nodes_[identity];
    node.is_lost = search.lost.contains(identity);
    const auto described = search.described.find(identity);
    if (described == search.described.end()) continue;
    node.epoch_state = std::move(described->second);
    node.is_outdated = false;
  }
}

std::vector<Question> CatchUp::handle(std::uint64_t now_ms, const CatchUpEvent& event) {
  now_ = now_ms;
  std::visit([this](const auto& alternative) { on(alternative); }, event);
  for (auto& [identity, node] : nodes_) {
    if (!node.is_outdated || node.is_lost || node.open != Open::nothing) continue;
    node.is_outdated = false;
    if (node.descriptions < max_descriptions) call(node, Open::describe, {identity, Describe{}});
  }
  // Evaluate the oldest claim first. Once a newer record is proven, the members that it replaced
  // can no longer vouch for later claims.
  for (const EpochRecord* claim : claims()) {
    if (is_proven(*claim)) newest_ = *claim;
  }
  if (!introduced_.empty()) {
    meet_members(newest_);
    for (const EpochRecord* claim : claims()) {
      if (descends(*claim)) meet_members(*claim);
    }
  }
  is_fetching_ = false;
  serve(newest_);
  for (const EpochRecord* claim : claims()) serve(*claim);
  return std::exchange(questions_, {});
}

void CatchUp::on(const Reply& reply) {
  const auto found = nodes_.find(reply.node);
  if (found == nodes_.end()) return;
  Node& node = found->second;
  switch (std::exchange(node.open, Open::nothing)) {
    case Open::nothing: return;
    case Open::describe:
      ++node.descriptions;
      if (const auto* root_state = std::get_if<NodeEpochState>(&reply.what))
        node.epoch_state = *root_state;
      return;
    case Open::fetch:
      node.fetched.insert(node.about->transcript);
      if (const auto* certificate = std::get_if<ceremony::SignedTranscript>(&reply.what)) {
        if (is_newer(*node.about, newest_)) node.unproven_work += work_of(*node.about);
        certificates_.add(*certificate, *node.about);
        node.gave.emplace(node.about->transcript, certificate->administrators);
      }
      return;
    case Open::activate:
      node.brought.insert(node.about->transcript);
      if (!std::holds_alternative<Taken>(reply.what)) ++node.refusals;
      node.is_outdated = true;  // Even a refusal may have changed its `forgotten_epoch`.
      return;
  }
}

void CatchUp::on(const EpochLost& lost) {
  const auto found = nodes_.find(lost.node);
  if (found == nodes_.end()) return;
  // Count the interrupted call, or a node whose connection keeps breaking would be called forever.
  if (found->second.open == Open::describe) ++found->second.descriptions;
  found->second.is_lost = true;
  found->second.is_outdated = true;
  found->second.open = Open::nothing;
}

void CatchUp::on(const EpochReconnected& reconnected) {
  const auto found = nodes_.find(reconnected.node);
  if (found != nodes_.end()) found->second.is_lost = false;
}

void CatchUp::on(const Outdated& outdated) {
  const auto found = nodes_.find(outdated.node);
  if (found != nodes_.end()) found->second.is_outdated = true;
}

void CatchUp::on(const Introduced& introduced) {
  if (!nodes_.contains(introduced.node)) introduced_.emplace(introduced.node, introduced.name);
}

bool CatchUp::has_introduced_member(const EpochRecord& record) const {
  return std::ranges::any_of(introduced_,
                             [&](const auto& entry) { return is_member(entry.first, record); });
}

// Starts contacting the introduced nodes that are members of `record`. They are not in the roster,
// so they do not count towards its majority.
void CatchUp::meet_members(const EpochRecord& record) {
  for (const ceremony::Member& member : record.members.members) {
    auto introduced = introduced_.extract(member.identity);
    if (introduced.empty()) continue;
    met_.insert(std::move(introduced));
    uncounted_.insert(member.identity);
    Node& node = nodes_[member.identity];
    node.is_outdated = false;
    call(node, Open::describe, {member.identity, Describe{}});
  }
}

std::vector<const EpochRecord*> CatchUp::claims() const {
  std::vector<const EpochRecord*> found;
  for (const auto& [identity, node] : nodes_) {
    if (!node.epoch_state || !node.epoch_state->record) continue;
    const EpochRecord& record = *node.epoch_state->record;
    if (is_same_root(record, newest_) && is_newer(record, newest_) &&
        std::ranges::none_of(found, [&](const auto* other) { return *other == record; })) {
      found.push_back(&record);
    }
  }
  std::ranges::stable_sort(found, [](const auto* a, const auto* b) { return is_newer(*b, *a); });
  return found;
}

std::set<Point> CatchUp::reporters_of(const EpochRecord& record) const {
  std::set<Point> found;
  for (const auto& [identity, node] : nodes_) {
    if (node.epoch_state && node.epoch_state->record == record) found.insert(identity);
  }
  return found;
}

bool CatchUp::descends(const EpochRecord& head) const {
  const Chain chain = certificates_.chain(head, epoch_after(newest_, head));
  const auto dealt = [this](const Certified* link) {
    return has_threshold(newest_, link->dealers);
  };
  return std::ranges::any_of(chain.links, dealt);
}

// Returns whether `head` and `newest_` lie on two branches from the same base. This can happen
// because two concurrent reshares can both finish.
bool CatchUp::is_rival(const EpochRecord& head) const {
  const Chain proven_chain = certificates_.chain(newest_, rivals_from(newest_));
  const Chain claimed_chain = certificates_.chain(head, epoch_after(newest_, head));
  if (claimed_chain.links.empty() || !claimed_chain.links.back()->base) return false;
  return std::ranges::count(proven_chain.links, claimed_chain.links.back()->base,
                            &Certified::base) > 0;
}

// Decides whether a claim may replace the trusted record, by the three rules in catch_up.h.
bool CatchUp::is_proven(const EpochRecord& claim) const {
  if (certificates_.find(claim) == nullptr) return false;
  const std::set<Point> sources = reporters_of(claim);
  if (has_threshold(newest_, sources)) return true;
  const auto votes = std::ranges::count_if(
      sources, [this](const Point& identity) { return !uncounted_.contains(identity); });
  const bool is_majority = roster_size_ > 0 && static_cast<std::size_t>(votes) > roster_size_ / 2;
  return has_threshold(claim, sources) && (is_majority || descends(claim));
}

std::vector<const Certified*> CatchUp::candidates() const {
  std::vector<const Certified*> found;
  for (const EpochRecord* claim : claims()) {
    const Certified* const certified = certificates_.find(*claim);
    if (certified != nullptr && (has_threshold(*claim, reporters_of(*claim)) || descends(*claim))) {
      found.push_back(certified);
    }
  }
  return found;
}

bool CatchUp::is_at(const Point& node, const EpochRecord& record) const {
  const Node& found = nodes_.at(node);
  return !found.is_outdated && found.open != Open::describe && found.epoch_state &&
         found.epoch_state->record == record;
}

// Returns the oldest epoch whose transcript the node may need in order to reach `head`, or
// `no_epoch` if nothing should be sent to it. A node that has reached `max_refusals` or
// `max_descriptions` is offered only `head` itself, and only if it is a member.
std::uint64_t CatchUp::lacks_from(const Point& identity, const Node& node,
                                  const EpochRecord& head) {
  if (node.is_lost || !node.epoch_state || !node.epoch_state->takes_certificates) return no_epoch;
  const NodeEpochState& root_state = *node.epoch_state;
  const std::optional<EpochRecord>& node_record = root_state.record;
  if (node_record && !is_newer(head, *node_record)) return no_epoch;
  const bool is_head_member = is_member(identity, head);
  if (is_head_member && node.brought.contains(head.transcript)) return no_epoch;
  // A node that reports this epoch as forgotten has already seen its transcript.
  if (is_head_member && root_state.forgotten_epoch == head.members.epoch) return no_epoch;
  if (node.refusals >= max_refusals || node.descriptions >= max_descriptions) {
    return is_head_member ? head.members.epoch : no_epoch;
  }
  if (node_record && is_member(identity, *node_record)) return epoch_after(*node_record, head);
  if (root_state.unfinished_base && is_newer(head, *root_state.unfinished_base)) {
    return epoch_after(*root_state.unfinished_base, head);
  }
  if (is_head_member) return head.members.epoch;
  std::uint64_t first = no_epoch;
  for (const ceremony::MemberSet& member_set : root_state.confirmed_first)
    first = std::min(first, member_set.epoch);
  return first;
}

// Returns the oldest transcript in `chain` that the node needs and has not been sent, or nullptr.
const Certified* CatchUp::next_for(const Point& identity, const Node& node, const Chain& chain) {
  if (chain.links.empty()) return nullptr;
  const std::uint64_t from = lacks_from(identity, node, chain.links.front()->record);
  const NodeEpochState& root_state = *node.epoch_state;
  const Certified* oldest = nullptr;
  bool has_later_confirm = false;
  for (const Certified* link : chain.links) {
    const EpochRecord& record = link->record;
    if (record.members.epoch < from) break;
    if (root_state.record && !is_newer(record, *root_state.record)) break;
    // A transcript that removes the node is useless without administrators' signatures, because no
    // node gives up its share without them. A member that seems to have forgotten one confirmation
    // would refuse the later ones too, so it gets only the newest, which tells it just as much.
    bool is_useful = !link->certificate.administrators.empty();
    if (is_member(identity, record)) {
      const bool forgets = node.refusals > 0 || root_state.forgotten_epoch > 0;
      is_useful =
          record.members.epoch != root_state.forgotten_epoch && !(forgets && has_later_confirm);
      has_later_confirm = true;
    }
    if (is_useful && !node.brought.contains(record.transcript)) oldest = link;
  }
  return oldest;
}

// Fetches the transcripts that lead to `head`, and sends each lagging node the next one that it
// needs. `head` is either `newest_` itself, recognised by its address, or an unproven claim.
void CatchUp::serve(const EpochRecord& head) {
  const bool is_newest = &head == &newest_;
  const std::set<Point> sources = reporters_of(head);
  const bool can_sign = has_threshold(head, sources);
  // Nodes outside `head` are told to give up their shares only for the proven record or a rival.
  // The newer of two reshares of one base ends the older, whose members validate that themselves.
  const bool evicts = is_newest || (can_sign && is_rival(head));

  std::uint64_t oldest = is_newest ? history_from_ : head.members.epoch;
  if (!is_newest && (can_sign || has_introduced_member(head))) oldest = epoch_after(newest_, head);
  // `is_rival()` needs the transcript of the reshare from which the proven epoch came.
  const auto may_be_rival = [this](const EpochRecord* claim) {
    return certificates_.find(*claim) != nullptr && has_threshold(*claim, reporters_of(*claim));
  };
  if (is_newest && std::ranges::any_of(claims(), may_be_rival)) {
    oldest = std::min(oldest, rivals_from(newest_));
  }
  std::map<Point, std::uint64_t> behind;
  for (const auto& [identity, node] : nodes_) {
    const std::uint64_t from = lacks_from(identity, node, head);
    if (from == no_epoch || (!evicts && !is_member(identity, head))) continue;
    behind.emplace(identity, from);
    if (evicts) oldest = std::min(oldest, from);
  }

  const Chain chain = certificates_.chain(head, oldest);
  std::uint64_t awaited_epoch = 0;
  if (chain.missing != nullptr && fetch(*chain.missing, head))
    awaited_epoch = chain.missing->members.epoch;
  for (const auto& [identity, from] : behind) {
    Node& node = nodes_.at(identity);
    // Deliver the oldest transcript first, and so wait for one that is still being fetched, unless
    // the root cannot sign until this member is up to date.
    const bool is_urgent = !can_sign && is_member(identity, head);
    if (node.open != Open::nothing || (awaited_epoch >= from && !is_urgent)) continue;
    if (!is_member(identity, head) &&
        (lacks_first(*node.epoch_state) ? !has_confirmed_first(*node.epoch_state, chain)
                                        : try_other_administrators(identity, chain, head))) {
      continue;
    }
    if (const Certified* const next = next_for(identity, node, chain)) {
      node.about = next->record;
      call(node, Open::activate, {identity, Activate{next->certificate}});
    }
  }
}

// Retries the removal of a node with administrators' signatures from other sources, if the stored
// copy of the transcript has none or has been sent without effect. Returns whether a call to the
// node or a fetch on its behalf is in progress, in which case the caller must send nothing else.
//
// The transcript hash does not cover those signatures. A malicious node that responds first could
// strip them, and so keep alive the share of an honest node that was offline when it was removed.
bool CatchUp::try_other_administrators(const Point& identity, const Chain& chain,
                                       const EpochRecord& head) {
  Node& node = nodes_.at(identity);
  const Certified* eviction = nullptr;
  for (const Certified* link : chain.links) {
    if (link->record.members.epoch >= lacks_from(identity, node, head) &&
        !is_member(identity, link->record))
      eviction = link;
  }
  if (eviction == nullptr) return false;
  const encoding::Hash& transcript = eviction->record.transcript;
  ceremony::SignedTranscript certificate = eviction->certificate;
  if (!certificate.administrators.empty() && !node.brought.contains(transcript)) return false;
  if (fetch(eviction->record, head)) return true;

  // Rule out the empty list and the stored list, then pick the list that most sources supplied.
  node.tried.emplace();
  node.tried.insert(certificate.administrators);
  std::map<std::vector<Bytes>, std::size_t> sources;
  for (const auto& [other, source] : nodes_) {
    const auto supplied = source.gave.find(transcript);
    if (supplied != source.gave.end() && !node.tried.contains(supplied->second))
      ++sources[supplied->second];
  }
  if (sources.empty() || node.open != Open::nothing) return node.open != Open::nothing;
  certificate.administrators =
      std::ranges::max_element(sources, {}, [](const auto& entry) { return entry.second; })->first;
  node.tried.insert(certificate.administrators);
  node.about = eviction->record;
  call(node, Open::activate, {identity, Activate{std::move(certificate)}});
  return true;
}

// Requests the transcript of `record`, a link in the chain of `head`, from every idle node that may
// have it and has not yet responded to such a call. Returns whether it may still arrive in time.
bool CatchUp::fetch(const EpochRecord& record, const EpochRecord& head) {
  bool may_arrive = false;
  for (auto& [identity, node] : nodes_) {
    if (node.is_lost || !node.epoch_state || !node.epoch_state->serves_transcripts) continue;
    const std::optional<EpochRecord>& node_record = node.epoch_state->record;
    if (!node_record || is_newer(record, *node_record) || node.fetched.contains(record.transcript))
      continue;
    if (&head != &newest_) {
      // Only the nodes that make an unproven claim are asked for its transcript.
      if (&record == &head && *node_record != head) continue;
      if (node.unproven_work >= max_unproven_work) continue;
    }
    if (node.open == Open::nothing) {
      node.about = record;
      call(node, Open::fetch, {identity, Fetch{record.transcript}});
    }
    may_arrive = may_arrive || now_ < node.called_at + slow_node_wait_ms;
  }
  is_fetching_ = is_fetching_ || may_arrive;
  return may_arrive;
}

void CatchUp::call(Node& node, Open open, Question question) {
  node.open = open;
  node.called_at = now_;
  questions_.push_back(std::move(question));
}

// Returns whether the node's outstanding call keeps the search from being settled.
bool CatchUp::is_awaited(const Node& node) const {
  const bool is_in_time = now_ < node.called_at + slow_node_wait_ms;
  switch (node.open) {
    case Open::nothing: return false;
    case Open::describe: return is_in_time || !node.brought.empty();
    case Open::fetch:
      // Another node may have supplied the transcript already, and `is_fetching_` covers the case
      // that none has. Wait here only if a further call to this node has to follow.
      return is_in_time && (node.is_outdated || is_newer(newest_, *node.epoch_state->record));
    case Open::activate: break;
  }
  return true;
}

bool CatchUp::is_settled() const {
  return !is_fetching_ && std::ranges::none_of(nodes_, [this](const auto& entry) {
    return is_awaited(entry.second);
  });
}

bool CatchUp::is_settled_for(const std::set<Point>& required) const {
  return !is_fetching_ && std::ranges::none_of(nodes_, [&](const auto& entry) {
    return is_awaited(entry.second) && (entry.second.epoch_state || required.contains(entry.first));
  });
}

std::optional<std::uint64_t> CatchUp::wake_at() const {
  std::optional<std::uint64_t> soonest;
  for (const auto& [identity, node] : nodes_) {
    const std::uint64_t due = node.called_at + slow_node_wait_ms;
    if (node.open != Open::nothing && due > now_) soonest = std::min(soonest.value_or(due), due);
  }
  return soonest;
}

bool has_threshold(const EpochRecord& record, const std::set<Point>& nodes) {
  const auto is_present = [&](const ceremony::Member& member) {
    return nodes.contains(member.identity);
  };
  return std::ranges::count_if(record.members.members, is_present) >= record.members.threshold;
}

void SignedTranscripts::add(const ceremony::SignedTranscript& transcript,
                            const EpochRecord& record) {
  if (by_transcript_.contains(record.transcript)) return;
  const Result<ceremony::Proposal> proposal = ceremony::decode_proposal(transcript.proposal);
  if (!proposal || proposal->target != record.members || !ceremony::check(*proposal)) return;
  const auto verified = ceremony::verify(transcript, *proposal);
  if (!verified || *verified != record) return;
  Certified certified{transcript, record, std::nullopt, {}, proposal->is_imported()};
  if (proposal->kind == ceremony::Kind::refresh || proposal->kind == ceremony::Kind::reshare) {
    certified.base = ceremony::base_of(*proposal);
    for (const encoding::Signed& deal : transcript.deals) {
      const ceremony::Member* const dealer = ceremony::signer_of_deal(*proposal, deal);
      if (dealer != nullptr) certified.dealers.insert(dealer->identity);
    }
  }
  by_transcript_.emplace(record.transcript, std::move(certified));
}

const Certified* SignedTranscripts::find(const EpochRecord& record) const {
  const auto found = by_transcript_.find(record.transcript);
  return found != by_transcript_.end() && found->second.record == record ? &found->second : nullptr;
}

// The loop terminates because `add()` accepts only valid proposals, whose base has a lower epoch
// than their target.
Chain SignedTranscripts::chain(const EpochRecord& head, std::uint64_t oldest) const {
  Chain out;
  for (const EpochRecord* next = &head; next != nullptr && next->members.epoch >= oldest;) {
    const Certified* const link = find(*next);
    if (link == nullptr) {
      out.missing = next;
      break;
    }
    out.links.push_back(link);
    next = link->base ? &*link->base : nullptr;
  }
  return out;
}

}  // namespace quorate::signing
