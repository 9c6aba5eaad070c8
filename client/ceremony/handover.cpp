#include "client/ceremony/handover.h"

#include <algorithm>
#include <map>

#include "proto/ceremony/handover.h"

namespace quorate::ceremony {
namespace {

using home::Node;

// One hand-over to one member.
class Carrier {
 public:
  Carrier(home::Nodes& nodes, Node member, home::Reshare reshare)
      : nodes_(nodes), member_(std::move(member)), reshare_(reshare) {}

  // `givers`: in the order in which their notes are preferred.
  Status run(const std::vector<Node>& givers) {
    gather_notes(givers);
    // Each attempt that fails drops a note, or renews one that has not been renewed yet.
    while (!offers_.empty()) {
      QUORATE_TRY(const bool is_done, attempt());
      if (is_done) return Done{};
    }
    return Unexpected(first_problem_.value_or(
        Error{Code::note_invalid, "no member of that reshare has sent a hand-over note"}));
  }

 private:
  struct Offer {
    Node giver;
    encoding::Signed as_signed;
    HandoverNote note;
    bool was_renewed = false;
  };

  std::optional<Offer> offer_of(const Node& giver, const Result<encoding::Signed>& response) const {
    if (!response) return std::nullopt;
    Result<HandoverNote> note = open_note(*response);
    if (!note || note->giver != giver.identity.bytes() || note->root_id != reshare_.root_id ||
        note->transcript != reshare_.transcript)
      return std::nullopt;
    return Offer{giver, *response, *std::move(note)};
  }

  void gather_notes(const std::vector<Node>& givers) {
    std::vector<Result<encoding::Signed>> responses = nodes_.give_notes(givers, reshare_);
    std::optional<Result<ceremony::SignedTranscript>> transcript;
    for (std::size_t i = 0; i < givers.size(); ++i) {
      if (!responses[i] && responses[i].error().code == Code::epoch_behind) {
        if (!transcript) transcript = nodes_.fetch_certificate(member_, reshare_.transcript);
        if (*transcript && nodes_.activate(givers[i], **transcript))
          responses[i] = nodes_.give_notes({&givers[i], 1}, reshare_).front();
      }
      if (auto offer = offer_of(givers[i], responses[i])) offers_.push_back(*std::move(offer));
    }
  }

  // As many as one message holds. Corrupt givers must not crowd out the others with large ones.
  std::vector<encoding::Signed> notes_to_send() {
    constexpr std::size_t max_size = std::size_t{900} * 1024;
    const auto size_of = [](const Offer& offer) { return offer.as_signed.body.size(); };
    for (;;) {
      std::size_t size = 0;
      for (const Offer& offer : offers_) size += size_of(offer);
      if (size <= max_size) break;
      offers_.erase(std::ranges::max_element(offers_, {}, size_of));
    }
    std::vector<encoding::Signed> notes;
    notes.reserve(offers_.size());
    for (const Offer& offer : offers_) notes.push_back(offer.as_signed);
    return notes;
  }

  // None if nobody gives it. Then the notes that name it are gone, or renewed.
  std::optional<Bytes> fetch_part(const Hash& hash) {
    std::vector<std::pair<std::size_t, Error>> failed;
    for (std::size_t i = 0; i < offers_.size(); ++i) {
      if (std::ranges::count(offers_[i].note.parts, hash) == 0) continue;
      Result<Bytes> part = nodes_.give_part(offers_[i].giver, reshare_, hash);
      // One that does not decode may be too large to pass on, which would look like the member's
      // fault.
      if (part && part_hash(*part) == hash && decode_part(*part)) return *std::move(part);
      failed.emplace_back(i, part ? Error{Code::note_invalid,
                                          "the hand-over part that it sent is malformed, or does "
                                          "not have the requested hash"}
                                  : part.error());
    }
    if (failed.empty()) {
      first_problem_ =
          Error{Code::malformed,
                "the receiving node requests a part of the hand-over that no hand-over note lists"};
      offers_.clear();
    }
    for (auto it = failed.rbegin(); it != failed.rend(); ++it) {
      const auto offer = offers_.begin() + static_cast<std::ptrdiff_t>(it->first);
      std::optional<Offer> renewed;
      if (it->second.code == Code::part_gone && !offer->was_renewed)
        renewed = offer_of(offer->giver, nodes_.give_notes({&offer->giver, 1}, reshare_).front());
      if (renewed) {
        *offer = *std::move(renewed);
        offer->was_renewed = true;
        continue;
      }
      note_problem(
          {it->second.code, offer->giver.name + " did not give a part: " + it->second.message});
      offers_.erase(offer);
    }
    return std::nullopt;
  }

  // Whether the member is done. If not, another attempt may get further.
  Result<bool> attempt() {
    home::TakeResult taking = nodes_.take(member_, reshare_, notes_to_send(), {});
    std::set<Hash> delivered;
    while (taking.lacking && !taking.lacking->empty()) {
      const Hash hash = taking.lacking->front();
      if (!delivered.insert(hash).second)
        return fail(Code::malformed,
                    "the receiving node requests a part of the hand-over that it was already sent; "
                    "that node is faulty, see its log");
      const std::optional<Bytes> part = fetch_part(hash);
      if (!part) return false;
      taking = nodes_.take(member_, reshare_, {}, *part);
    }
    if (taking.lacking) return true;
    const Error& error = taking.lacking.error();
    // It has restarted, or other clients have taken this one's place.
    if (error.code == Code::part_gone && !std::exchange(has_begun_again_, true)) return false;
    if (error.code != Code::note_invalid) return Unexpected(error);
    note_problem(error);
    if (std::erase_if(
            offers_, [&](const Offer& offer) { return offer.as_signed == taking.wrong_note; }) == 0)
      offers_.clear();
    return false;
  }

  // Later ones only follow from it: too few notes are left.
  void note_problem(Error error) {
    if (!first_problem_) first_problem_ = std::move(error);
  }

  home::Nodes& nodes_;
  Node member_;
  home::Reshare reshare_;
  std::vector<Offer> offers_;
  std::optional<Error> first_problem_;
  bool has_begun_again_ = false;
};

struct Waiter {
  Node node;
  std::vector<PendingHandOver> pending;  // newest first
  std::optional<Error> why = {};
};

// Whether it waits for fewer than before. One hand-over ends all earlier ones.
bool carry_to(home::Nodes& nodes, const ByteArray<32>& root_id, const std::vector<Node>& givers,
              Waiter& waiter) {
  waiter.why.reset();
  for (auto it = waiter.pending.begin(); it != waiter.pending.end(); ++it) {
    const Status done = Carrier(nodes, waiter.node, {root_id, it->transcript}).run(givers);
    if (done) {
      waiter.pending.erase(it, waiter.pending.end());
      return true;
    }
    if (!waiter.why) waiter.why = done.error();
  }
  return false;
}

}  // namespace

Carried carry_handover(home::Nodes& nodes, const home::QuorumSnapshot& quorum_snapshot,
                       const ceremony::EpochRecord& root) {
  constexpr std::size_t max_per_node = 8;  // a corrupt one can claim any number
  const auto is_member = [&](const Node& node) {
    return root.members.find(node.identity) != nullptr;
  };
  std::vector<Node> givers;
  std::vector<Waiter> waiters;
  for (const home::NodeSnapshot& snapshot : quorum_snapshot.nodes) {
    const home::RootAtNode* own = snapshot.root(root.root_id());
    if (own == nullptr || !snapshot.has_revocation) continue;
    givers.push_back(snapshot.node);
    if (own->handovers.empty() || own->state == wire::RootState::retired) continue;
    waiters.push_back({snapshot.node, own->handovers});
    waiters.back().pending.resize(std::min(own->handovers.size(), max_per_node));
  }
  // Those who left may be why there was a reshare.
  std::stable_partition(givers.begin(), givers.end(), is_member);
  for (bool goes_on = true; goes_on;) {
    goes_on = false;
    for (Waiter& waiter : waiters)
      goes_on = carry_to(nodes, root.root_id(), givers, waiter) || goes_on;
  }
  Carried out;
  for (Waiter& waiter : waiters) {
    if (waiter.pending.empty()) {
      out.finished.push_back(std::move(waiter.node));
    } else if (is_member(waiter.node)) {
      out.waiting.push_back({std::move(waiter.node), *std::move(waiter.why)});
    }
  }
  return out;
}

bool is_possible(const home::QuorumSnapshot& quorum_snapshot, const ceremony::EpochRecord& base) {
  const auto has_feature = [&](const ceremony::Member& member) {
    const home::NodeSnapshot* snapshot = quorum_snapshot.find(member.identity);
    return snapshot != nullptr && snapshot->has_revocation;
  };
  return std::ranges::count_if(base.members.members, has_feature) >= base.members.threshold;
}

bool is_ruled_out(const home::QuorumSnapshot& quorum_snapshot, const ceremony::EpochRecord& base) {
  const auto may_have_feature = [&](const ceremony::Member& member) {
    const home::NodeSnapshot* snapshot = quorum_snapshot.find(member.identity);
    return snapshot == nullptr || snapshot->problem || snapshot->has_revocation;
  };
  return std::ranges::count_if(base.members.members, may_have_feature) < base.members.threshold;
}

std::vector<HandoverObstacle> try_notes(home::Nodes& nodes,
                                        const home::QuorumSnapshot& quorum_snapshot,
                                        const ceremony::EpochRecord& base,
                                        const MemberSet& target) {
  std::vector<home::Node> targets;
  for (const home::NodeSnapshot& snapshot : quorum_snapshot.nodes) {
    const ed25519::Point& identity = snapshot.node.identity;
    const bool takes_part =
        base.members.find(identity) != nullptr || target.find(identity) != nullptr;
    if (takes_part && snapshot.has_revocation) targets.push_back(snapshot.node);
  }
  const auto answers = nodes.give_notes(targets, {base.root_id(), {}});
  std::map<ed25519::Point, HandoverNote> notes;
  std::vector<const HandoverNote*> of_base;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    const ed25519::Point& identity = targets[i].identity;
    if (!answers[i]) continue;
    Result<HandoverNote> note = open_note(*answers[i]);
    if (!note) continue;
    const HandoverNote& stored_note = notes.emplace(identity, *std::move(note)).first->second;
    const home::RootAtNode* root = quorum_snapshot.find(identity)->root(base.root_id());
    const bool has_share =
        root != nullptr && root->record == base &&
        (root->state == wire::RootState::active || root->state == wire::RootState::retiring);
    if (has_share) of_base.push_back(&stored_note);
  }

  std::vector<HandoverObstacle> obstacles;
  for (const home::Node& member : targets) {
    if (target.find(member.identity) == nullptr) continue;
    HandoverState known;
    if (const auto own = notes.find(member.identity); own != notes.end())
      known = {own->second.list_roots, own->second.retirements};
    const HandoverChoice choice = choose_handover(of_base, base.members.threshold, known);
    if (choice.taken.size() == base.members.threshold) continue;
    HandoverObstacle& obstacle = obstacles.emplace_back(HandoverObstacle{member});
    if (of_base.size() < base.members.threshold) continue;
    if (choice.list_root != nullptr) obstacle.list_root = *choice.list_root;
    obstacle.is_retirement = choice.retirement != nullptr;
  }
  return obstacles;
}

}  // namespace quorate::ceremony
