#include "client/driver/updating_roots.h"

#include <algorithm>

namespace quorate::driver {
namespace {

// Of the root of that name that most of the roster has, in whichever epoch. Not to be trusted: it
// only says which certificates to carry.
std::optional<ceremony::EpochRecord> oldest_described(const std::string& name,
                                                      const home::Roster& roster,
                                                      const std::vector<NodeDescription>& answers) {
  std::vector<const ceremony::EpochRecord*> records;
  for (const NodeDescription& answer : answers) {
    if (!answer.description) continue;
    const auto& roots = answer.description->roots;
    const auto own =
        std::ranges::find_if(roots, [&](const auto& one) { return one.record.root == name; });
    if (own != roots.end()) records.push_back(&own->record);
  }
  std::ranges::sort(records, [](const auto* a, const auto* b) { return is_newer(*b, *a); });
  for (const ceremony::EpochRecord* record : records) {
    const auto is_alike = [&](const auto* other) { return is_same_root(*other, *record); };
    if (std::ranges::count_if(records, is_alike) > std::ssize(roster.nodes) / 2) return *record;
  }
  return std::nullopt;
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
  CatchingUp::Terms terms{names_.empty() ? left : left / 2, terms_.roster.nodes.size()};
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
  std::optional<UpdatedRoots> out;
  UpdatingRoots updating(quorum, std::move(terms), std::move(answers),
                         [&](UpdatedRoots updated) { out = std::move(updated); });
  quorum.run_until([&] { return out.has_value(); });
  return *std::move(out);
}

}  // namespace quorate::driver
