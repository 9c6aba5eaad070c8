#include "client/rpc/catching_up.h"

#include <algorithm>

#include "client/rpc/answer.h"
#include "client/rpc/roster_updater.h"
#include "proto/wire/convert.h"

namespace quorate::rpc {
namespace {

signing::Search search_of(const NodeConnections& quorum, const ceremony::EpochRecord& known,
                          const std::vector<NodeDescription>& answers,
                          const CatchingUp::Options& options) {
  signing::Search search{known, {}, {}, {}, options.roster_size, options.history_from};
  for (const auto& link : quorum.links()) {
    search.nodes.push_back(link->node().identity);
    if (link->node().is_learned) search.uncounted.insert(link->node().identity);
    if (link->problem()) search.lost.insert(link->node().identity);
  }
  for (const NodeDescription& answer : answers) {
    if (answer.description) {
      search.described.emplace(answer.node.identity, epoch_state_of(*answer.description, known));
    } else {
      search.lost.insert(answer.node.identity);
    }
  }
  return search;
}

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
        std::ranges::find_if(roots, [&](const auto& root) { return root.record.root == name; });
    if (own == roots.end()) continue;
    records.push_back(&own->record);
    by_node.emplace(answer.node.identity, &own->record);
  }
  std::ranges::sort(records, [](const auto* a, const auto* b) { return is_newer(*b, *a); });
  for (const ceremony::EpochRecord* record : records) {
    std::set<ed25519::Point> alike;
    for (const auto& [identity, own] : by_node) {
      if (is_same_root(*own, *record)) alike.insert(identity);
    }
    if (roster.is_majority(alike)) return *record;
  }
  return std::nullopt;
}

UpdatedRoots update_once(NodeConnections& quorum, UpdatingRoots::Options options,
                         std::vector<NodeDescription> answers) {
  std::optional<UpdatedRoots> out;
  UpdatingRoots updating(quorum, std::move(options), std::move(answers),
                         [&](UpdatedRoots updated) { out = std::move(updated); });
  quorum.run_until([&] { return out.has_value(); });
  return *std::move(out);
}

// Puts the answers into the order of the links, without those of nodes that are still on trial, and
// asks the nodes that have not answered and that a card has just shown the way to. Returns whether
// one of those answered.
bool complete_answers(NodeConnections& quorum, std::vector<NodeDescription>& answers,
                      Milliseconds timeout) {
  const auto answer_of = [&](const Link& link) {
    return std::ranges::find_if(answers, [&](const NodeDescription& description) {
      return description.node.identity == link.node().identity;
    });
  };
  const std::set<ed25519::Point> found = quorum.roster_updater()->take_found();
  std::vector<Question> questions = describe_questions(quorum);
  std::erase_if(questions, [&](const Question& question) {
    const auto response = answer_of(*question.link);
    return !found.contains(question.link->node().identity) ||
           (response != answers.end() && response->description);
  });
  bool has_new_description = false;
  // A node that has moved still shows the failure at its old address.
  const std::uint64_t until =
      NodeConnections::now_ms() + static_cast<std::uint64_t>(timeout.count());
  const auto is_connecting = [](const Question& question) {
    return question.link->is_connecting();
  };
  while (std::ranges::any_of(questions, is_connecting) && NodeConnections::now_ms() < until)
    quorum.run_for(Milliseconds(5));
  const Answers replies = questions.empty()
                              ? Answers()
                              : call_all(quorum, questions, timeout, WaitPolicy::first_failure);
  for (std::size_t i = 0; i < replies.size(); ++i) {
    NodeDescription response = description_from(*questions[i].link, replies[i]);
    has_new_description = has_new_description || response.description.has_value();
    const auto before = answer_of(*questions[i].link);
    if (before != answers.end()) answers.erase(before);
    answers.push_back(std::move(response));
  }
  std::vector<NodeDescription> ordered;
  for (const auto& link : quorum.links()) {
    const auto response = answer_of(*link);
    if (response == answers.end()) continue;
    const home::RosterNode* const node =
        quorum.roster_updater()->roster().find(link->node().identity);
    ordered.push_back({node != nullptr ? *node : link->node(), std::move(response->description)});
  }
  answers = std::move(ordered);
  return has_new_description;
}

}  // namespace

signing::NodeEpochState epoch_state_of(const Description& description,
                                       const ceremony::EpochRecord& root) {
  signing::NodeEpochState state;
  state.serves_transcripts = description.protocol != encoding::Protocol::v1;
  state.takes_certificates = state.serves_transcripts;
  for (const DescribedRoot& own : description.roots) {
    if (own.record.root != root.root) continue;
    if (is_same_root(own.record, root)) state.record = own.record;
    if (!state.record || own.state == wire::RootState::retired) state.takes_certificates = false;
    state.forgotten_epoch = own.lifecycle.forgotten_epoch;
    break;
  }
  for (const DescribedCeremony& described : description.ceremonies) {
    if (described.state == wire::CeremonyState::confirmed && described.proposal.root == root.root &&
        described.proposal.target.epoch == state.forgotten_epoch) {
      state.forgotten_epoch = 0;  // that was another certificate of this number
    }
    const bool is_first =
        described.proposal.makes_key() || described.proposal.kind == ceremony::Kind::import;
    const bool has_confirmed = described.state == wire::CeremonyState::confirmed ||
                               described.state == wire::CeremonyState::spoiled;
    if (is_first && has_confirmed && !state.record && described.proposal.root == root.root)
      state.confirmed_first.push_back(described.proposal.target);
    const bool is_open = described.state == wire::CeremonyState::hello_sent ||
                         described.state == wire::CeremonyState::dealt ||
                         described.state == wire::CeremonyState::confirmed;
    if (!is_open || described.proposal.kind != ceremony::Kind::reshare ||
        !check(described.proposal))
      continue;
    ceremony::EpochRecord base = base_of(described.proposal);
    if (!is_same_root(base, root)) continue;
    if (!state.unfinished_base || is_newer(*state.unfinished_base, base)) {
      state.unfinished_base = std::move(base);
    }
  }
  return state;
}

wire::v1::Ask epochs_call(const signing::Question& question) {
  if (const auto* fetch = std::get_if<signing::Fetch>(&question.what)) {
    return ceremony_call(ceremony::call::Fetch{fetch->transcript});
  }
  if (const auto* activate = std::get_if<signing::Activate>(&question.what)) {
    return ceremony_call(ceremony::call::Activate{activate->certificate});
  }
  wire::v1::Ask call;
  call.mutable_describe();
  return call;
}

signing::Reply epochs_reply(const ceremony::EpochRecord& root, const home::RosterNode& node,
                            encoding::Protocol protocol, const wire::v1::Answer& answer) {
  signing::Reply reply{node.identity, signing::EpochDeclined{}};
  if (answer.has_description()) {
    if (Result<Description> description = decode(answer.description(), node)) {
      description->protocol = protocol;
      reply.what = epoch_state_of(*description, root);
    }
  } else if (answer.ceremony().has_known()) {
    if (auto known = wire::decode(answer.ceremony().known())) reply.what = *std::move(known);
  } else if (answer.has_ceremony()) {
    reply.what = signing::Taken{};
  }
  return reply;
}

CatchingUp::CatchingUp(NodeConnections& quorum, const ceremony::EpochRecord& known,
                       std::vector<NodeDescription> answers, Options options,
                       std::function<void()> settled)
    : quorum_(quorum),
      answers_(std::move(answers)),
      core_(search_of(quorum, known, answers_, options)),
      settled_(std::move(settled)),
      wake_(quorum.loop()),
      deadline_(quorum.loop()) {
  for (const auto& link : quorum_.links()) listen_to(*link);
  deadline_.after(options.timeout, [this] { settle(); });
  // Before the first look, after which nothing may seem worth waiting for.
  introduce(known);
  for (const NodeDescription& answer : answers_) {
    if (!answer.description) continue;
    if (const auto own = epoch_state_of(*answer.description, known).record) introduce(*own);
  }
  dispatch_event(signing::EpochTick{});
}

CatchingUp::~CatchingUp() { quorum_.forget(0); }

void CatchingUp::listen_to(Link& link) {
  const ed25519::Point identity = link.node().identity;
  link.listen(
      {[this, identity](const std::string&) { dispatch_event(signing::EpochLost{identity}); },
       [this, identity] { dispatch_event(signing::EpochReconnected{identity}); }});
}

void CatchingUp::introduce(const ceremony::EpochRecord& record) {
  for (const home::RosterNode& node : quorum_.introduced(record))
    perform(core_.handle(NodeConnections::now_ms(), signing::Introduced{node.identity, node.name}));
}

void CatchingUp::perform(const std::vector<signing::Question>& questions) {
  for (const signing::Question& question : questions) {
    Link& link = quorum_.reach(question.node);
    if (!link.has_listener(0)) listen_to(link);
    link.call(epochs_call(question),
              [this, &link](const wire::v1::Answer& answer) { on_answer(link, answer); });
  }
}

void CatchingUp::run() {
  quorum_.run_until([this] { return is_settled_; });
}

void CatchingUp::dispatch_event(const signing::CatchUpEvent& event) {
  if (is_settled_) return;
  const std::uint64_t now = NodeConnections::now_ms();
  perform(core_.handle(now, event));
  if (core_.is_settled()) {
    settle();
  } else if (const auto due = core_.wake_at()) {
    wake_.after(Milliseconds(*due - now), [this] { dispatch_event(signing::EpochTick{}); });
  }
}

void CatchingUp::on_answer(const Link& link, const wire::v1::Answer& answer) {
  if (is_settled_) return;
  if (answer.has_description()) {
    NodeDescription response{link.node(), decode(answer.description(), link.node())};
    if (response.description) response.description->protocol = link.protocol();
    const auto before = std::ranges::find_if(answers_, [&](const NodeDescription& description) {
      return description.node.identity == link.node().identity;
    });
    if (before == answers_.end()) {
      answers_.push_back(std::move(response));
    } else {
      *before = std::move(response);
    }
  }
  const signing::Reply reply = epochs_reply(core_.newest(), link.node(), link.protocol(), answer);
  const auto* const state = std::get_if<signing::NodeEpochState>(&reply.what);
  if (state != nullptr && state->record) introduce(*state->record);
  dispatch_event(reply);
}

// By another turn of the loop: whoever is told may end this, and its links with it.
void CatchingUp::settle() {
  is_settled_ = true;
  wake_.cancel();
  deadline_.cancel();
  if (settled_) deadline_.after(Milliseconds(0), std::exchange(settled_, {}));
}

std::vector<NodeDescription> catch_up(NodeConnections& quorum, const ceremony::EpochRecord& known,
                                      std::vector<NodeDescription> answers, Milliseconds timeout) {
  CatchingUp catching_up(quorum, known, std::move(answers), {timeout});
  catching_up.run();
  return catching_up.answers();
}

UpdatingRoots::UpdatingRoots(NodeConnections& quorum, Options options,
                             std::vector<NodeDescription> answers,
                             std::function<void(UpdatedRoots)> done)
    : quorum_(quorum),
      options_(std::move(options)),
      done_(std::move(done)),
      updated_{{}, std::move(answers)},
      step_timer_(quorum.loop()) {
  const auto consider = [this](const ceremony::EpochRecord& record) {
    if (!options_.is_wanted || options_.is_wanted(record)) names_.insert(record.root);
  };
  if (const auto pinned = options_.known.list()) std::ranges::for_each(*pinned, consider);
  for (const NodeDescription& answer : updated_.answers) {
    if (!answer.description) continue;
    for (const DescribedRoot& root : answer.description->roots) consider(root.record);
  }
  step_timer_.after(Milliseconds(0), [this] { next(); });
}

void UpdatingRoots::next() {
  catching_up_.reset();
  while (!names_.empty()) {
    if (begin(names_.extract(names_.begin()).value())) return;
  }
  std::exchange(done_, {})(std::move(updated_));
}

bool UpdatingRoots::begin(const std::string& name) {
  const std::vector<home::Described> descriptions = heard(updated_.answers);
  Result<ceremony::EpochRecord> known = options_.known.find(name);
  if (!known && known.error().code != Code::unknown_root) return false;
  if (!known) known = home::agreed_record(name, options_.roster, descriptions);
  const bool is_trusted = known.has_value();
  if (!is_trusted) {
    const auto oldest = oldest_described(name, options_.roster, updated_.answers);
    if (!oldest || !split_.insert(name).second) return false;
    known = *oldest;
  }
  if (options_.is_wanted && !options_.is_wanted(*known)) return false;

  // Half of what is left, so that a node that stalls one root does not leave the next without time.
  const Milliseconds spent(NodeConnections::now_ms() - began_at_);
  const Milliseconds left = std::max(options_.timeout - spent, Milliseconds(0));
  CatchingUp::Options options{names_.empty() ? left : left / 2, options_.roster.written()};
  const ceremony::EpochRecord record = quorum_.newest(*std::move(known));
  if (home::agreed_import(record, descriptions) == home::Imported::disputed &&
      !options_.known.is_imported(name)) {
    options.history_from = record.members.epoch;
  }
  catching_up_.emplace(quorum_, record, updated_.answers, options, [this, name, is_trusted] {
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
  const home::KnownRoots& known = options_.known;
  const signing::CatchUp& found = catching_up_->found();
  const std::vector<home::Described> descriptions = heard(updated_.answers);
  const signing::Certified* const certified = found.certificates().find(found.newest());

  UpdatedRoot& root = updated_.roots.emplace(name, UpdatedRoot{found.newest()}).first->second;
  for (const signing::Certified* candidate : found.candidates())
    root.candidates.push_back(candidate->record);
  root.is_imported = known.is_imported(name) ||
                     (certified != nullptr
                          ? certified->is_imported
                          : home::agreed_import(root.record, descriptions) == home::Imported::yes);
  root.is_pinned = known.find(name).has_value();
  if (!root.is_pinned && options_.new_roots == NewRoots::leave_unpinned) return;

  const Status stored = [&]() -> Status {
    if (root.is_imported) QUORATE_CHECK(known.mark_imported(root.record));
    if (certified != nullptr) QUORATE_CHECK(known.pin(certified->certificate));
    return known.pin(root.record);
  }();
  // Once the key is pinned, a home that can't be written only has to follow again next time.
  if (!stored && (!root.is_pinned || stored.error().code != Code::io)) {
    root.problem = stored.error();
    return;
  }
  root.is_pinned = true;
  quorum_.follow(root.record);
  const auto agreed = home::agreed_record(name, options_.roster, descriptions);
  if (agreed && !is_same_root(*agreed, root.record)) {
    if (const Status other = known.pin(*agreed); !other) root.problem = other.error();
  }
}

UpdatedRoots update_roots(NodeConnections& quorum, UpdatingRoots::Options options,
                          std::vector<NodeDescription> answers) {
  UpdatedRoots out = update_once(quorum, options, std::move(answers));
  RosterUpdater* const updater = quorum.roster_updater();
  if (updater == nullptr) return out;
  const Milliseconds brief = std::min(options.timeout, Milliseconds(2000));
  updater->learn(quorum);
  if (complete_answers(quorum, out.answers, brief)) {
    options.roster = updater->roster();
    out = update_once(quorum, options, std::move(out.answers));
    updater->learn(quorum);
    complete_answers(quorum, out.answers, brief);
  }
  updater->carry_cards(quorum, out.answers, {}, brief);
  for (const auto& [name, root] : out.roots) {
    if (root.is_pinned) updater->warn_of_unknown_members(root.record);
  }
  return out;
}

}  // namespace quorate::rpc
