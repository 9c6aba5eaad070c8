#include "client/rpc/roster_updater.h"

#include <algorithm>

#include "client/rpc/round.h"
#include "crypto/base/hex.h"
#include "platform/os/clock.h"
#include "proto/encoding/protocol.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"
#include "proto/wire/health.h"

namespace quorate::rpc {
namespace {

constexpr int max_roots_overheard = 64;

bool refuses_guest(const wire::v1::Refused& refused) {
  return refused.code() == number(Code::requester_not_allowed) &&
         refused.reason().starts_with(reasons::unknown_client);
}

}  // namespace

RosterUpdater::RosterUpdater(home::Home home, home::Roster written, Notices notices)
    : home_(std::move(home)),
      notices_(std::move(notices)),
      written_(std::move(written)),
      learned_(home::load_learned(home_, written_)),
      rosters_{home::merged(written_, learned_)} {}

Result<std::shared_ptr<RosterUpdater>> RosterUpdater::open(const home::Home& home,
                                                           Notices notices) {
  QUORATE_TRY(home::Roster written, home::load_roster(home.roster()));
  return std::shared_ptr<RosterUpdater>(
      new RosterUpdater(home, std::move(written), std::move(notices)));
}

Status RosterUpdater::read_again(NodeConnections* quorum) {
  QUORATE_TRY(written_, home::load_roster(home_.roster()));
  learned_ = home::load_learned(home_, written_);
  is_stored_ = true;
  merge();
  if (quorum != nullptr) notify_links(*quorum, roster());
  return Done{};
}

// ---- What the nodes say

void RosterUpdater::overhear(NodeConnections& quorum, const Link& link,
                             const Result<wire::v1::Answer>& answer) {
  if (!answer) {
    if (link.rejection()) note(link, Known::no);
  } else if (answer->has_description()) {
    on_description(quorum, link, answer->description());
  } else {
    const bool is_guest = answer->has_refused() && refuses_guest(answer->refused());
    note(link, is_guest ? Known::as_guest : Known::yes);
  }
}

void RosterUpdater::on_description(NodeConnections& quorum, const Link& link,
                                   const wire::v1::Description& message) {
  const ed25519::Point identity = link.node().identity;
  offers_login_.insert_or_assign(identity, message.details().logins_size() > 0);
  const bool is_guest = message.has_details() && message.details().caller().client().empty();
  note(link, is_guest ? Known::as_guest : Known::yes);
  if (wire::fault_in_place_of_ledger(message) != nullptr) return;  // it has left out its cards

  const Result<std::vector<encoding::Signed>> cards = wire::decode(message.cards());
  if (!cards || cards->size() > home::roster_nodes_limit ||
      message.roots_size() > max_roots_overheard) {
    return;
  }
  // Before this description can lead to a newer pin.
  if (!earlier_) earlier_ = proven(quorum);
  has_updates_ = true;
  std::vector<EncodedRoot>& roots = undecoded_[identity];
  roots.clear();
  for (const wire::v1::Root& root : message.roots())
    roots.push_back(
        {wire::copied(root.record()), root.state() == wire::name(wire::RootState::retired)});
  auto report = std::ranges::find(heard_, identity, &home::NodeRosterView::node);
  if (report == heard_.end()) report = heard_.insert(report, home::NodeRosterView{identity});
  if (!take_cards_of(*report, *cards)) return;

  // A new address is of use at once: somebody may be waiting for that node.
  const home::Learned ahead =
      home::follow_roster(written_, learned_, {*earlier_, {}, heard_, unix_s()});
  home::Roster moved = home::merged(written_, ahead);
  std::erase_if(moved.nodes, [&](const home::RosterNode& node) {
    return roster().find(node.identity) == nullptr;
  });
  notify_links(quorum, moved);
}

// Returns whether one of them has not been heard before.
bool RosterUpdater::take_cards_of(home::NodeRosterView& report,
                                  const std::vector<encoding::Signed>& cards) const {
  std::vector<wire::SignedNodeCard> accepted;
  bool has_new = false;
  for (const encoding::Signed& signed_card : cards) {
    const wire::SignedNodeCard* verified = nullptr;
    for (const home::NodeRosterView& other : heard_) {
      const auto found =
          std::ranges::find(other.cards, signed_card, &wire::SignedNodeCard::signed_card);
      if (found != other.cards.end()) verified = &*found;
    }
    if (verified != nullptr) {
      accepted.push_back(*verified);
    } else if (Result<wire::NodeCard> card = wire::verify_card(signed_card)) {
      accepted.push_back({*std::move(card), signed_card});
      has_new = true;
    }
  }
  report.cards = std::move(accepted);
  return has_new;
}

void RosterUpdater::come_as_guest() {
  is_guest_ = true;
  reported_unknown_ = {};
  notices_.unknown(reported_unknown_);
}

void RosterUpdater::note(const Link& link, Known known) {
  if (is_guest_) return;
  known_.insert_or_assign(link.node().identity, known);
  Unknown now;
  for (const home::RosterNode& node : roster().nodes) {
    const auto entry = known_.find(node.identity);
    if (entry == known_.end() || node.is_retired) continue;
    if (entry->second == Known::yes) {
      now.is_known_elsewhere = true;
      continue;
    }
    now.at.push_back(node.name);
    if (entry->second != Known::as_guest) continue;
    const auto offers = offers_login_.find(node.identity);
    if (offers == offers_login_.end()) {
      now.login = std::max(now.login, Unknown::Login::perhaps);
    } else if (offers->second) {
      now.login = Unknown::Login::offered;
    }
  }
  if (now.at.empty()) now = {};
  if (now == reported_unknown_) return;
  reported_unknown_ = std::move(now);
  notices_.unknown(reported_unknown_);
}

// ---- What follows from it

std::optional<home::RosterNode> RosterUpdater::candidate(const ed25519::Point& identity) const {
  if (!meets_new_members_) return std::nullopt;
  const auto* const newest = home::newest_card(identity, written_.quorum, heard_, unix_s());
  if (newest == nullptr) return std::nullopt;
  std::optional<home::RosterNode> node = home::entry_for(newest->card, roster(), learned_);
  if (node) node->is_learned = true;
  return node;
}

// Points are dear to decode, and most nodes describe the same records.
void RosterUpdater::decode_roots() {
  std::map<Bytes, Result<ceremony::EpochRecord>> records;
  for (const auto& [identity, roots] : std::exchange(undecoded_, {})) {
    home::NodeRosterView& report =
        *std::ranges::find(heard_, identity, &home::NodeRosterView::node);
    report.roots.clear();
    for (const EncodedRoot& root : roots) {
      if (!records.contains(root.record))
        records.emplace(root.record, ceremony::decode_epoch_record(root.record));
      if (const auto& record = records.at(root.record))
        report.roots.push_back({*record, root.is_retired});
    }
  }
}

std::vector<ceremony::EpochRecord> RosterUpdater::proven(const NodeConnections& quorum) {
  std::vector<ceremony::EpochRecord> records =
      home::KnownRoots(home_).list().value_or(std::vector<ceremony::EpochRecord>());
  for (ceremony::EpochRecord& record : records) record = quorum.newest(record);
  return records;
}

// Whether a node of the roster was a member once, where the home has not seen it leave.
void RosterUpdater::add_earlier_records(std::span<const ceremony::EpochRecord> records) {
  const auto is_explained = [&](const home::RosterNode& node) {
    return learned_.members.contains(node.identity) ||
           std::ranges::any_of(records, [&](const ceremony::EpochRecord& record) {
             return record.members.find(node.identity) != nullptr;
           });
  };
  if (records.empty() || std::ranges::all_of(roster().nodes, is_explained) ||
      std::exchange(has_read_history_, true)) {
    return;
  }
  const home::KnownRoots known(home_);
  for (const ceremony::EpochRecord& record : records) {
    for (ceremony::EpochRecord& past_record : known.history(record).records)
      earlier_->push_back(std::move(past_record));
    const Result<ceremony::SignedTranscript> transcript = known.certificate(record);
    if (!transcript) continue;
    const Result<ceremony::Proposal> proposal = ceremony::decode_proposal(transcript->proposal);
    if (proposal && proposal->kind == ceremony::Kind::reshare)
      earlier_->push_back(ceremony::base_of(*proposal));
  }
}

void RosterUpdater::note_addresses_in_use(const NodeConnections& quorum,
                                          home::Learned& learned) const {
  for (home::Learned::Entry& entry : learned.entries) {
    const Link* const link = quorum.find(entry.node.identity);
    if (link == nullptr || !link->is_open() || written_.find(entry.node.identity) == nullptr)
      continue;
    entry.is_in_use = link->has_moved() && link->node().moved_to == entry.node.address;
  }
}

void RosterUpdater::learn(NodeConnections& quorum) {
  if (!std::exchange(has_updates_, false)) return;
  // Another process may have learned or removed something meanwhile.
  if (is_stored_) learned_ = home::load_learned(home_, written_);
  decode_roots();
  const std::vector<ceremony::EpochRecord> records = proven(quorum);
  add_earlier_records(records);
  home::Learned learned =
      home::follow_roster(written_, learned_, {records, *earlier_, heard_, unix_s()});
  note_addresses_in_use(quorum, learned);
  earlier_ = records;
  if (learned != learned_) {
    learned_ = std::move(learned);
    is_stored_ = home::save_learned(home_, learned_).has_value();
  }
  merge();
  notify_links(quorum, roster());
}

void RosterUpdater::merge() {
  home::Roster now = home::merged(written_, learned_);
  if (now != roster()) rosters_.push_back(std::move(now));
}

void RosterUpdater::notify_links(NodeConnections& quorum, const home::Roster& roster) {
  for (const home::RosterNode& node : roster.nodes) {
    const auto link = std::ranges::find_if(quorum.links(), [&](const auto& candidate) {
      return candidate->node().identity == node.identity;
    });
    if (link == quorum.links().end()) {
      if (!meets_new_members_) continue;
      quorum.add(node);
      found_.insert(node.identity);
      continue;
    }
    (*link)->rename(node.name);
    const home::Address address = node.moved_to.value_or(node.address);
    if (address == (*link)->node().address || (*link)->node().moved_to == address) continue;
    (*link)->move_to(address);
    found_.insert(node.identity);
  }
}

void RosterUpdater::warn_of_unknown_members(const ceremony::EpochRecord& record) {
  for (const ceremony::Member& member : record.members.members) {
    if (roster().find(member.identity) != nullptr || !warned_of_.insert(member.identity).second)
      continue;
    notices_.warn("the root " + record.root +
                  " has a member that the roster lacks, so it has one " +
                  "node less to sign with: ask its operators for the card of the node with the " +
                  "identity " + to_hex(member.identity.bytes()) +
                  " (`quorate-node card DIR`), and run `quorate roster add CARD`");
  }
}

std::vector<std::string> RosterUpdater::carry_cards(NodeConnections& quorum,
                                                    const std::vector<NodeDescription>& answers,
                                                    std::span<const encoding::Signed> more,
                                                    Milliseconds timeout) {
  decode_roots();
  std::vector<home::NodeRosterView> sources = heard_;
  sources.push_back({quorum.identity()});
  take_cards_of(sources.back(), {more.begin(), more.end()});
  std::vector<Question> questions;
  for (const auto& [node, description] : answers) {
    if (!description || !description->features.contains(encoding::cards_feature)) continue;
    if (description->details && description->details->caller.is_guest()) continue;
    const auto report = std::ranges::find(heard_, node.identity, &home::NodeRosterView::node);
    Link* const link = quorum.find(node.identity);
    if (report == heard_.end() || link == nullptr) continue;
    std::vector<encoding::Signed> lacking =
        home::cards_lacking(*report, written_.quorum, sources, unix_s());
    // These may be of nodes that only a proposal names so far.
    for (const encoding::Signed& signed_card : more) {
      if (std::ranges::count(description->cards, signed_card) == 0 &&
          std::ranges::count(lacking, signed_card) == 0 &&
          lacking.size() < home::roster_nodes_limit) {
        lacking.push_back(signed_card);
      }
    }
    if (lacking.empty()) continue;
    questions.push_back({link, {}});
    for (const encoding::Signed& signed_card : lacking)
      *questions.back().call.mutable_cards()->add_cards() = wire::message_of(signed_card);
  }
  std::vector<std::string> silent;
  if (questions.empty()) return silent;
  const Answers replies = call_all(quorum, questions, timeout, WaitPolicy::first_failure);
  for (std::size_t i = 0; i < replies.size(); ++i) {
    if (!replies[i] || !replies[i]->has_cards()) silent.push_back(questions[i].link->node().name);
  }
  return silent;
}

}  // namespace quorate::rpc
