// The sessions of one request, and what their answers lead to.

#include <algorithm>

#include "client/coordinator/coordinator.h"
#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"

namespace quorate::coordinator {

// Opens a session where none is in hope of ending soon. Partials are verified one by one only when
// their senders are needed again; before that a session that goes well verifies them all at once.
void Coordinator::advance() {
  while (!finished_ && !is_unstalled_session_open()) {
    while (ready_and_unblamed() < quorum_.threshold) {
      const std::optional<Identifier> next = any_answered();
      if (!next) break;
      verify_one(*next);
      if (finished_) return;
    }
    if (ready().size() < quorum_.threshold) return;
    if (waits_for_the_unblamed()) return;
    open_session();
  }
}

std::size_t Coordinator::ready_and_unblamed() const {
  const std::vector<Identifier> found = ready();
  return static_cast<std::size_t>(std::count_if(
      found.begin(), found.end(), [this](Identifier who) { return !is_blamed(who); }));
}

// Some liar is ready before enough others are: give those a moment.
bool Coordinator::waits_for_the_unblamed() const {
  if (now_ >= started_at_ + task_.hedge.least_ms) return false;
  const std::size_t others = ready_and_unblamed();
  if (others >= quorum_.threshold || others == ready().size()) return false;
  return std::any_of(nodes_.begin(), nodes_.end(), [this](const auto& entry) {
    return entry.second.place == Place::asking && !entry.second.lost && !is_blamed(entry.first);
  });
}

// A member whose connection broke may never answer: nothing is gained by waiting for the hedge.
bool Coordinator::is_unstalled(const Session& session) const {
  if (!session.is_open || now_ >= session.stalls_at) return false;
  const SessionIndex index = static_cast<SessionIndex>(&session - sessions_.data());
  return std::none_of(nodes_.begin(), nodes_.end(), [&](const auto& entry) {
    const Node& node = entry.second;
    return node.place == Place::pending && node.session == index && node.lost;
  });
}

bool Coordinator::is_unstalled_session_open() const {
  return std::any_of(sessions_.begin(), sessions_.end(),
                     [this](const Session& session) { return is_unstalled(session); });
}

std::optional<Identifier> Coordinator::any_answered() const {
  for (const auto& [who, node] : nodes_) {
    if (node.place == Place::answered) return who;
  }
  return std::nullopt;
}

void Coordinator::open_session() {
  std::vector<Identifier> members = ranked();
  QUORATE_INVARIANT(members.size() >= threshold());
  members.erase(members.begin() + threshold(), members.end());
  std::sort(members.begin(), members.end());
  ++opened_;
  std::vector<frost::Commitment> commitments;
  for (const Identifier who : members) {
    std::vector<Pair>& pairs = nodes_.at(who).pairs;
    QUORATE_INVARIANT(!pairs.empty());
    // Used from here on, whatever comes back.
    QUORATE_INVARIANT(used_.emplace(who, pairs.front().commitment.hiding).second);
    commitments.push_back(pairs.front().commitment);
    pairs.erase(pairs.begin());
  }
  Result<frost::Package> package =
      frost::Package::make(quorum_, task_.to_be_signed, std::move(commitments));
  QUORATE_INVARIANT(package.has_value());  // t members, ascending

  const layout::Hash id = signing::session(task_.record.root_id(), *package);
  const std::uint64_t hedge = hedge_for(members);
  sessions_.push_back(Session{std::move(*package), id, {}, now_, hedge, now_ + hedge});

  // Each earlier session still holds a member down that sits in no other (it has not answered), or
  // cost a member for good, or ended by a tolerated `nonce_unknown`.
  std::size_t stale = 0;
  for (const auto& [who, node] : nodes_) stale += node.stale_answers;
  const std::size_t most = nodes_.size() - quorum_.threshold + 1 + stale;
  QUORATE_INVARIANT(sessions_.size() <= most || QUORATE_PLANTED(blame_nobody));
  if (sessions_.size() == most) QUORATE_REACHED("coordinator: last session opened");

  if (std::any_of(sessions_.begin(), std::prev(sessions_.end()),
                  [](const Session& session) { return session.is_open; })) {
    QUORATE_REACHED("coordinator: second session beside an open one");
  }
  for (const Identifier who : members) {
    Node& node = nodes_.at(who);
    node.place = Place::pending;
    node.session = sessions_.size() - 1;
    node.asked_at = now_;
    ask_to_sign(who, sessions_.back());
  }
}

void Coordinator::ask_to_sign(Identifier who, const Session& session) {
  actions_.emplace_back(AskToSign{who, session.package.commitments()});
}

// All that must hold of an answer but the partial's equation, which waits until it is needed. None
// of it convinces anybody else, so whoever fails here is left out and not accused.
Result<Coordinator::Answer> Coordinator::check(Identifier who, const Node& node,
                                               const PartialArrived& event,
                                               const frost::Partial& partial) const {
  if (partial.signer != who) {
    return fail(Code::malformed, "sent a partial signature in another's name");
  }
  if (!layout::verifies(node.identity, signing::partial_label, event.partial.body,
                        event.partial.signature)) {
    return fail(Code::signature_invalid, "did not sign its partial signature");
  }
  QUORATE_TRY(record::SignedVerdict verdict, check_approval(node, event.verdict));
  return Answer{event.partial, partial, std::move(verdict)};
}

void Coordinator::accept(Identifier who, Node& node, Answer answer) {
  Session& session = sessions_[node.session];
  if (!session.is_open) QUORATE_REACHED("coordinator: partial for a dead session");
  node.place = Place::answered;
  node.verdict = report_of(answer.verdict);
  session.answers.emplace(who, std::move(answer));
  // News, so wait a little longer; but not without end, or t - 1 liars answer one by one, each just
  // in time.
  session.stalls_at = std::min(now_ + session.hedge_ms, session.opened_at + 2 * session.hedge_ms);
  if (session.is_open && session.answers.size() == quorum_.threshold) conclude(node.session, who);
}

void Coordinator::verify_one(Identifier who) {
  Node& node = nodes_.at(who);
  QUORATE_INVARIANT(node.place == Place::answered);
  const Session& session = sessions_[node.session];
  QUORATE_REACHED("coordinator: partial verified by itself");
  if (QUORATE_PLANTED(blame_nobody) ||
      frost::check(session.answers.at(who).partial, session.package, shares_.at(who))) {
    free(who, node);
  } else {
    convict(who, session);
  }
}

void Coordinator::conclude(SessionIndex index, Identifier last) {
  Session& session = sessions_[index];
  std::vector<frost::Partial> partials;
  for (const auto& [who, answer] : session.answers) partials.push_back(answer.partial);
  const auto signature = frost::aggregate(partials, session.package, shares_);
  if (signature) {
    Finished result{
        Bytes(signature->begin(), signature->end()), {}, node_reports(Conduct::answered)};
    for (auto& [who, answer] : session.answers) {
      result.verdicts.emplace(who, std::move(answer.verdict));
    }
    finish(std::move(result));
    return;
  }
  session.is_open = false;
  std::vector<Identifier> guilty = signature.error().guilty;
  if (QUORATE_PLANTED(blame_last)) guilty = {last};
  if (QUORATE_PLANTED(blame_nobody)) guilty = {*Identifier::make(65535)};  // who is no member
  for (const auto& [who, answer] : session.answers) {
    if (finished_) return;
    Node& node = nodes_.at(who);
    if (guilty.empty()) {
      QUORATE_REACHED("coordinator: commitments cancel each other");
      // The commitments cancel. No honest node signs such a session.
      exclude(who, Conduct::malformed, signature.error().error.message);
    } else if (std::binary_search(guilty.begin(), guilty.end(), who)) {
      convict(who, session);
    } else if (node.place == Place::answered && node.session == index) {
      free(who, node);  // one that was verified earlier may sit in another session, and stays there
    }
  }
}

void Coordinator::convict(Identifier who, const Session& session) {
  QUORATE_REACHED("coordinator: member convicted");
  nodes_.at(who).evidence =
      WrongPartial{task_.record, task_.to_be_signed, session.package.commitments(),
                   session.answers.at(who).message};
  exclude(who, Conduct::lied, "sent a wrong partial signature");
}

}  // namespace quorate::coordinator
