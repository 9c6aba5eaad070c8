#include "client/rpc/updating_roots.h"

#include <algorithm>

#include "client/rpc/roster_keeper.h"

namespace quorate::driver {
namespace {

// Of the root of that name that most of the roster has, in whichever epoch. Not to be trusted: it
// only says which certificates to carry.
std::optional<ceremony::EpochRecord> oldest_described(const std::string& name,
                                                      const home::Roster& roster,
                                                      const std::vector<NodeDescription>& answers) {
  std::vector<const ceremony::EpochRecord*> records;
  std::map<ed25519::Point, const ceremony::EpochRecord*> by_node;
  for (const NodeDescription& answer : answers) {
    if (!answer.description) continue;
    const auto& roots = answer.description->roots;
    const auto own =
        std::ranges::find_if(roots, [&](const auto& one) { return one.record.root == name; });
    if (own == roots.end()) continue;
    records.push_back(&own->record);
    by_node.emplace(answer.node.identity, &own->record);
  }
  std::ranges::sort(records, [](const auto* a, const auto* b) { return is_newer(*b, *a); });
  for (const ceremony::EpochRecord* record : records) {
    std::set<ed25519::Point> alike;
    for (const auto& [who, own] : by_node) {
      if (is_same_root(*own, *record)) alike.insert(who);
    }
    if (roster.is_majority(alike)) return *record;
  }
  return std::nullopt;
}

UpdatedRoots update_once(NodeConnections& quorum, UpdatingRoots::Terms terms,
                         std::vector<NodeDescription> answers) {
  std::optional<UpdatedRoots> out;
  UpdatingRoots updating(quorum, std::move(terms), std::move(answers),
                         [&](UpdatedRoots updated) { out = std::move(updated); });
  quorum.run_until([&] { return out.has_value(); });
  return *std::move(out);
}

// Puts the answers into the order of the links, without those of nodes that are still on trial, and
// asks the nodes that have not answered and that a card has just shown the way to. Returns whether one
// of those answered.
bool complete_answers(NodeConnections& quorum, std::vector<NodeDescription>& answers,
                      Milliseconds timeout) {
  const auto answer_of = [&](const Link& link) {
    return std::ranges::find_if(answers, [&](const NodeDescription& one) {
      return one.node.identity == link.node().identity;
    });
  };
  const std::set<ed25519::Point> found = quorum.keeper()->take_found();
  std::vector<Question> questions = describe_questions(quorum);
  std::erase_if(questions, [&](const Question& one) {
    const auto said = answer_of(*one.link);
    return !found.contains(one.link->node().identity) ||
           (said != answers.end() && said->description);
  });
  bool has_news = false;
  // A node that has moved still shows the failure at its old address.
  const std::uint64_t until =
      NodeConnections::now_ms() + static_cast<std::uint64_t>(timeout.count());
  const auto is_connecting = [](const Question& one) { return one.link->is_connecting(); };
  while (std::ranges::any_of(questions, is_connecting) && NodeConnections::now_ms() < until)
    quorum.run_for(Milliseconds(5));
  const Answers replies =
      questions.empty() ? Answers() : ask_all(quorum, questions, timeout, Patience::first_failure);
  for (std::size_t i = 0; i < replies.size(); ++i) {
    NodeDescription said = description_from(*questions[i].link, replies[i]);
    has_news = has_news || said.description.has_value();
    const auto before = answer_of(*questions[i].link);
    if (before != answers.end()) answers.erase(before);
    answers.push_back(std::move(said));
  }
  std::vector<NodeDescription> ordered;
  for (const auto& link : quorum.links()) {
    const auto said = answer_of(*link);
    if (said == answers.end()) continue;
    const home::RosterNode* const node = quorum.keeper()->roster().find(link->node().identity);
    ordered.push_back({node != nullptr ? *node : link->node(), std::move(said->description)});
  }
  answers = std::move(ordered);
  return has_news;
}

}  // namespace

UpdatingRoots::UpdatingRoots(NodeConnections& quorum, Terms terms,
                             std::vector<NodeDescription> answers,
                             std::function<void(UpdatedRoots)> done)
    : quorum_(quorum),
      terms_(std::move(terms)),
      done_(std::move(done)),
      updated_{{}, std::move(answers)},
      turn_(quorum.loop()) {
  const auto consider = [this](const ceremony::EpochRecord& record) {
    if (!terms_.is_wanted || terms_.is_wanted(record)) names_.insert(record.root);
  };
  if (const auto pinned = terms_.known.list()) std::ranges::for_each(*pinned, consider);
  for (const NodeDescription& answer : updated_.answers) {
    if (!answer.description) continue;
    for (const DescribedRoot& root : answer.description->roots) consider(root.record);
  }
  turn_.after(Milliseconds(0), [this] { next(); });
}

void UpdatingRoots::next() {
  catching_up_.reset();
  while (!names_.empty()) {
    if (begin(names_.extract(names_.begin()).value())) return;
  }
  std::exchange(done_, {})(std::move(updated_));
}

bool UpdatingRoots::begin(const std::string& name) {
  const std::vector<home::Described> said = heard(updated_.answers);
  Result<ceremony::EpochRecord> known = terms_.known.find(name);
  if (!known && known.error().code != Code::unknown_root) return false;
  if (!known) known = home::agreed_record(name, terms_.roster, said);
  const bool is_trusted = known.has_value();
  if (!is_trusted) {
    const auto oldest = oldest_described(name, terms_.roster, updated_.answers);
    if (!oldest || !split_.insert(name).second) return false;
    known = *oldest;
  }
  if (terms_.is_wanted && !terms_.is_wanted(*known)) return false;

  // Half of what is left, so that a node that stalls one root does not leave the next without time.
  const Milliseconds spent(NodeConnections::now_ms() - began_at_);
  const Milliseconds left = std::max(terms_.timeout - spent, Milliseconds(0));
  CatchingUp::Terms terms{names_.empty() ? left : left / 2, terms_.roster.written()};
  const ceremony::EpochRecord record = quorum_.newest(*std::move(known));
  if (home::agreed_import(record, said) == home::Imported::disputed &&
      !terms_.known.is_imported(name)) {
    terms.history_from = record.members.epoch;
  }
  catching_up_.emplace(quorum_, record, updated_.answers, terms, [this, name, is_trusted] {
    updated_.answers = catching_up_->answers();
    if (is_trusted) {
      keep(name);
    } else {
      names_.insert(name);  // they may agree now
    }
    next();
  });
  return true;
}

void UpdatingRoots::keep(const std::string& name) {
  const home::KnownRoots& known = terms_.known;
  const epochs::CatchUp& found = catching_up_->found();
  const std::vector<home::Described> said = heard(updated_.answers);
  const epochs::Certified* const certified = found.certificates().find(found.newest());

  UpdatedRoot& root = updated_.roots.emplace(name, UpdatedRoot{found.newest()}).first->second;
  for (const epochs::Certified* one : found.candidates()) root.candidates.push_back(one->record);
  root.is_imported =
      known.is_imported(name) ||
      (certified != nullptr ? certified->is_imported
                            : home::agreed_import(root.record, said) == home::Imported::yes);
  root.is_pinned = known.find(name).has_value();
  if (!root.is_pinned && terms_.new_roots == NewRoots::leave_unpinned) return;

  const Status kept = [&]() -> Status {
    if (root.is_imported) QUORATE_CHECK(known.mark_imported(root.record));
    if (certified != nullptr) QUORATE_CHECK(known.pin(certified->certificate));
    return known.pin(root.record);
  }();
  // Once the key is pinned, a home that can't be written only has to follow again next time.
  if (!kept && (!root.is_pinned || kept.error().code != Code::io)) {
    root.problem = kept.error();
    return;
  }
  root.is_pinned = true;
  quorum_.follow(root.record);
  const auto agreed = home::agreed_record(name, terms_.roster, said);
  if (agreed && !is_same_root(*agreed, root.record)) {
    if (const Status other = known.pin(*agreed); !other) root.problem = other.error();
  }
}

UpdatedRoots update_roots(NodeConnections& quorum, UpdatingRoots::Terms terms,
                          std::vector<NodeDescription> answers) {
  UpdatedRoots out = update_once(quorum, terms, std::move(answers));
  RosterKeeper* const keeper = quorum.keeper();
  if (keeper == nullptr) return out;
  const Milliseconds brief = std::min(terms.timeout, Milliseconds(2000));
  keeper->learn(quorum);
  if (complete_answers(quorum, out.answers, brief)) {
    terms.roster = keeper->roster();
    out = update_once(quorum, terms, std::move(out.answers));
    keeper->learn(quorum);
    complete_answers(quorum, out.answers, brief);
  }
  keeper->carry_cards(quorum, out.answers, {}, brief);
  for (const auto& [name, root] : out.roots) {
    if (root.is_pinned) keeper->warn_of_unknown_members(root.record);
  }
  return out;
}

}  // namespace quorate::driver
