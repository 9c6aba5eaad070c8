#include "sim/scenarios/oracle/epoch_promises.h"

#include <algorithm>

#include "proto/ceremony/proposal.h"
#include "proto/ceremony/rsa.h"
#include "proto/ceremony/signing_session.h"
#include "proto/statement/request.h"

namespace quorate::sim {
namespace {

// A node judges by its clock, or by its last record where that is up to so much later.
constexpr std::uint64_t lag_s = node::Journal::max_lag_ms / 1000 + 1;

std::string format_epoch(const ceremony::EpochRecord& record) {
  return "epoch " + std::to_string(record.members.epoch) + " of root " + record.root;
}

}  // namespace

std::uint64_t EpochPromises::epoch_at(const NodeHost& node, const std::string& root) const {
  const auto seen = seen_.find(node.name());
  if (seen == seen_.end() || !seen->second.roots.contains(root)) return 0;
  return seen->second.roots.at(root).epoch;
}

bool EpochPromises::has_share(const NodeHost& node, const CertifiedEpoch& epoch) const {
  if (epoch_at(node, epoch.record.root) == 0) return false;
  const Stored& stored = seen_.at(node.name()).roots.at(epoch.record.root);
  return stored.transcript == epoch.record.transcript && stored.has_share &&
         node.token.card().keys.contains(epoch.share_key());
}

void EpochPromises::started(NodeHost& node) {
  Promises::started(node);
  if (watched_.empty()) return;
  if (!node.is_honest()) seen_[node.name()].roots.clear();  // its database may be another
  inspect(node);
}

void EpochPromises::judged(NodeHost& node, std::span<const node::ClientCall> calls,
                           std::span<const std::optional<node::Answer>> answers) {
  if (!watched_.empty()) {
    const auto is_step = [](const node::ClientCall& incoming) {
      return std::holds_alternative<ceremony::Call>(incoming.call);
    };
    if (std::ranges::any_of(calls, is_step)) inspect(node);
    for (std::size_t i = 0; i < calls.size(); ++i) {
      if (answers[i]) note_refusal(node, calls[i].call, *answers[i]);
      if (answers[i] && node.is_honest()) check_answer(node, calls[i].call, *answers[i]);
    }
  }
  Promises::judged(node, calls, answers);
}

void EpochPromises::inspect(NodeHost& node) {
  Seen& seen = seen_[node.name()];
  const auto& card = node.token.card().keys;
  for (const auto& [id, value] : card) seen.keys.insert(id);
  if (node.behaviour() != nullptr || !node.is_settled()) return;
  const auto rows = node.store().roots().all();
  if (!rows) return;
  const Time now = node.world().queue.now();
  for (const store::RootRow& row : *rows) {
    if (node.is_honest() && row.share &&
        !card.contains({custody::KeyKind::share, row.share->key_id})) {
      violate("P8", now,
              node.name() + " has destroyed the key of its living share of root " + row.name);
    }
    Stored& stored = seen.roots[row.name];
    stored.has_share = row.share.has_value();
    if (stored.ceremony == row.ceremony) continue;
    const auto record = ceremony::decode_epoch_record(row.record);
    if (!record || !add_epoch(node, row.ceremony, *record)) continue;
    if (record->members.epoch < stored.epoch) {
      violate("P8", now, node.name() + " went back to " + format_epoch(*record));
    }
    node.world().trace.say(now, node.name(), [&] {
      return "has the certificate of " + format_epoch(*record) +
             (row.share ? "" : ", and no share");
    });
    stored = {record->transcript, record->members.epoch, row.ceremony, row.share.has_value()};
  }
}

// False: the disk fails just now.
bool EpochPromises::add_epoch(NodeHost& node, const ceremony::Id& id,
                              const ceremony::EpochRecord& record) {
  const auto known = epochs_.find(record.root);
  if (known != epochs_.end() &&
      std::ranges::count(known->second, record, &CertifiedEpoch::record) > 0)
    return true;
  const auto row = node.store().ceremonies().find(id);
  const auto administrators = node.store().consents().administrators(id);
  if (!row || !*row || !administrators) return false;
  const store::CeremonyRow& stored = **row;
  const CertifiedEpoch epoch{
      record,
      {stored.proposal, stored.hellos, stored.deals, stored.confirms, *administrators},
      id,
      ceremony::decode_proposal(stored.proposal).value().is_imported()};
  const Time now = node.world().queue.now();
  std::vector<CertifiedEpoch>& all = epochs_[record.root];
  const CertifiedEpoch& first = all.empty() ? epoch : all.front();
  if (keys_.emplace(record.root, record.root_id()).first->second != record.root_id() ||
      first.record.purpose != record.purpose || first.is_imported != epoch.is_imported) {
    violate("P9", now,
            node.name() + " has " + format_epoch(record) +
                " with another key, purpose or origin than the first");
  }
  const auto had_share = [&](const auto& entry) {
    return entry.second.keys.contains(epoch.share_key());
  };
  if (std::ranges::count_if(seen_, had_share) < record.members.threshold) {
    violate(
        "P8", now,
        node.name() + " took " + format_epoch(record) + " on, of which too few ever had a share");
  }
  const auto is_later = [&](const CertifiedEpoch& other) { return is_newer(other.record, record); };
  all.insert(std::ranges::find_if(all, is_later), epoch);
  know_epoch(epoch.certificate, record);
  check_secrets(now);
  return true;
}

void EpochPromises::note_refusal(NodeHost& node, const node::Call& call,
                                 const node::Answer& answer) {
  const auto* shown = std::get_if<ceremony::call::Activate>(std::get_if<ceremony::Call>(&call));
  const auto* refused = std::get_if<node::Refused>(&answer);
  if (shown == nullptr || refused == nullptr) return;
  const Error& error = refused->refusal.error;
  node.world().trace.say(node.world().queue.now(), node.name(),
                         [&] { return "refuses a certificate: " + error.message; });
  Seen& seen = seen_[node.name()];
  if (error.code == Code::rolled_back) seen.forgotten.insert(shown->certificate.proposal);
  seen.first_refused_s.emplace(shown->certificate.proposal, node.now().wall_ms / 1000 + lag_s);
}

// A stated limit: the winner of two competing reshares no longer ends the loser after 30 days.
bool EpochPromises::was_notified_too_late(const NodeHost& node, const CertifiedEpoch& loser) const {
  const ceremony::Proposal own = ceremony::decode_proposal(loser.certificate.proposal).value();
  return std::ranges::any_of(seen_.at(node.name()).first_refused_s, [&](const auto& refused) {
    const auto rival = ceremony::decode_proposal(refused.first);
    return own.kind == ceremony::Kind::reshare && rival && rival->kind == own.kind &&
           rival->base == own.base && refused.second >= own.not_after + ceremony::max_window_s;
  });
}

bool EpochPromises::has_forgotten(const NodeHost& node, const CertifiedEpoch& epoch) const {
  return seen_.at(node.name()).forgotten.contains(epoch.certificate.proposal);
}

void EpochPromises::check_answer(NodeHost& node, const node::Call& call,
                                 const node::Answer& answer) {
  Seen& seen = seen_[node.name()];
  if (const auto* response = std::get_if<node::Commitments>(&answer)) {
    for (const frost::Commitment& pair : response->pairs)
      seen.pairs.emplace(pair.hiding.bytes(), response->epoch);
  } else if (const auto* partial = std::get_if<node::PartialAnswer>(&answer)) {
    const auto body = ceremony::decode_partial(partial->partial.body);
    if (body) check_signing(node, std::get<node::SignCall>(call), body->partial.signer);
    const auto of_rsa = ceremony::decode_rsa_body(partial->partial.body);
    if (of_rsa) check_signing(node, std::get<node::SignCall>(call), of_rsa->sender);
  } else if (std::holds_alternative<node::CeremonyAnswer>(answer)) {
    const auto& step = std::get<ceremony::Call>(call);
    if (const auto* open = std::get_if<ceremony::call::Open>(&step)) check_timer(node, *open);
    if (const auto* retire = std::get_if<ceremony::call::Retire>(&step)) {
      const ceremony::Retirement retirement =
          ceremony::decode_retirement(retire->retirement).value();
      if (retirement.what != ceremony::Retirement::What::take_back)
        seen.retirements.push_back(retirement);
    }
  }
}

void EpochPromises::check_signing(NodeHost& node, const node::SignCall& call,
                                  frost::Identifier signer) {
  const Seen& seen = seen_[node.name()];
  const Time now = node.world().queue.now();
  for (const frost::EncodedCommitment& pair : *call.commitments) {
    const auto own = seen.pairs.find(pair.hiding);
    if (own == seen.pairs.end() || own->second == call.epoch || pair.signer != signer) continue;
    violate("P7", now, node.name() + " signed with a nonce pair of another epoch");
  }
  const std::uint64_t now_s = node.now().wall_ms / 1000;
  for (const ceremony::Retirement& retirement : seen.retirements) {
    const bool is_over =
        retirement.what == ceremony::Retirement::What::drill && now_s + lag_s >= retirement.until;
    // Taking back cancels both a drill and a retirement that have the same times.
    ceremony::Retirement reversal = retirement;
    reversal.what = ceremony::Retirement::What::take_back;
    if (retirement.root_id != call.root || now_s < retirement.from || is_over ||
        taken_back_.contains(id(reversal)))
      continue;
    const auto statement =
        statement::parse(statement::decode_request(call.request).value().statement).value();
    if (std::holds_alternative<statement::Crl>(statement.body)) continue;
    violate("P1", now, node.name() + " signed for a root that it had turned off");
  }
}

// P13: without administrators a client gets one refresh at a time, each for its day.
void EpochPromises::check_timer(NodeHost& node, const ceremony::call::Open& call) {
  const ceremony::Proposal proposal = ceremony::decode_proposal(call.proposal).value();
  Seen& seen = seen_[node.name()];
  const bool is_timed =
      proposal.kind == ceremony::Kind::refresh && proposal.target.epoch == proposal.base.epoch + 1;
  if (!is_timed || !seen.opened.insert(id(proposal)).second) return;
  const std::uint64_t now_s = node.now().wall_ms / 1000;
  const std::uint64_t until = std::exchange(seen.timed_until[proposal.root], proposal.not_after);
  if (now_s + lag_s < until && until <= now_s + ceremony::timed_refresh_window_s) {
    violate("P13", node.world().queue.now(),
            node.name() + " took part in two timed refreshes within a day");
  }
}

void EpochPromises::signed_by_quorum(ClientHost& client, const Request& request,
                                     const signing::Finished& end, std::size_t sessions) {
  // Under the request's key it is verified below.
  const auto first = keys_.find(request.root.root);
  if (first != keys_.end() && first->second != request.root.root_id()) {
    violate("P9", client.world().queue.now(),
            "a signature does not verify under the first key of root " + first->first,
            request.number);
  }
  Promises::signed_by_quorum(client, request, end, sessions);
}

void EpochPromises::key_destroyed(const ceremony::Proposal& import, Time now) {
  for (const NodeHost* node : watched_) {
    if (node->has_replicas()) continue;  // inspect() sees their database only between turns
    const bool is_member = import.target.find(node->identity().public_key()) != nullptr;
    if (!is_member || !node->is_honest() || epoch_at(*node, import.root) != 0) continue;
    violate("P8", now,
            "the key of root " + import.root + " was destroyed before " + node->name() +
                " had the root");
  }
}

std::set<encoding::Hash> EpochPromises::broken_into(NodeHost& node) {
  std::set<encoding::Hash> destroyed;
  for (const auto& [root, all] : epochs_) {
    for (const CertifiedEpoch& epoch : all) {
      if (!node.token.card().keys.contains(epoch.share_key()))
        destroyed.insert(epoch.record.transcript);
    }
  }
  secrecy().corrupt(node.identity().public_key(), destroyed);
  check_secrets(node.world().queue.now());
  return destroyed;
}

void EpochPromises::check_secrets(Time now) {
  if (const auto root = secrecy().find_known_root()) {
    violate(
        "P7", now,
        "the secret of root " + *root + " follows from what the adversary has of several epochs");
  }
}

void EpochPromises::check_member(NodeHost& node, Time now) {
  for (const auto& [root, all] : epochs_) {
    const CertifiedEpoch& newest = all.back();
    const bool is_member = newest.record.members.find(node.identity().public_key()) != nullptr;
    if (!is_member || is_retiring(root) || has_share(node, newest)) continue;
    if (!node.is_honest() && !is_repaired(root)) continue;
    violate("P8", now,
            node.name() + " has no share of " + format_epoch(newest.record) + "; it is in epoch " +
                std::to_string(epoch_at(node, root)));
  }
}

void EpochPromises::check_token(NodeHost& node, Time now) {
  std::map<custody::KeyId, ByteArray<32>> keys = node.token.card().keys;
  for (const auto& [root, all] : epochs_) {
    for (const CertifiedEpoch& epoch : all) {
      const bool lives = &epoch == &all.back() && !is_retiring(root);
      if (keys.erase(epoch.share_key()) == 0 || lives) continue;
      if (!node.is_honest() && !is_repaired(root)) continue;
      if (epoch_at(node, root) == epoch.record.members.epoch && was_notified_too_late(node, epoch))
        continue;
      violate("P7", now,
              "the token of " + node.name() + " still has the share key of " +
                  format_epoch(epoch.record));
    }
  }
  // The others are of ceremonies without a certificate, which an old database can't name.
  if (!node.is_honest()) return;
  std::set<std::string> roots = unrepaired_;
  for (const auto& [root, key] : keys_) roots.insert(root);
  for (const std::string& root : roots) {
    const auto rows = node.store().ceremonies().unfinished(root);
    for (const store::CeremonyRow& row : rows.value_or(std::vector<store::CeremonyRow>())) {
      const std::uint64_t own = epoch_at(node, root);
      const bool may_come = ceremony::decode_proposal(row.proposal).value().target.epoch >= own &&
                            (own == 0 || !is_retiring(root));
      if (may_come) keys.erase(custody::key_of_ceremony(custody::KeyKind::share, row.id));
    }
  }
  for (const auto& [id, value] : keys) {
    if (id.kind != custody::KeyKind::share) continue;
    violate("P7", now,
            "the token of " + node.name() + " still has the share key of a ceremony that is over");
  }
}

void EpochPromises::check_undamaged(Time now) {
  for (NodeHost* node : watched_) {
    if (node->is_up()) inspect(*node);
  }
  for (NodeHost* node : watched_) {
    if (node->is_honest()) check_member(*node, now);
  }
}

void EpochPromises::check_roots(const std::vector<NodeHost*>& nodes, Time now) {
  if (watched_.empty()) return Promises::check_roots(nodes, now);
  if (!violations().empty()) return;  // the run was cut short, and nothing has come to rest
  check_undamaged(now);
  for (NodeHost* node : nodes) {
    if (node->behaviour() != nullptr) continue;
    if (!node->is_honest()) check_member(*node, now);
    if (node->is_up()) check_token(*node, now);
  }
}

}  // namespace quorate::sim
