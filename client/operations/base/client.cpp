#include "client/operations/base/client.h"

#include <algorithm>

#include "client/operations/base/successor.h"
#include "client/rpc/catching_up.h"
#include "client/rpc/node_connections.h"
#include "client/rpc/roster_updater.h"
#include "client/status/report.h"
#include "crypto/base/system_entropy.h"
#include "platform/os/clock.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/statement/change.h"

namespace quorate::operations {
namespace {

CommandResult<std::vector<home::RosterNode>> chosen_nodes(const home::Roster& roster,
                                                          const std::vector<std::string>& names) {
  if (names.empty()) return roster.nodes;
  std::vector<home::RosterNode> nodes;
  for (const std::string& name : std::set<std::string>(names.begin(), names.end())) {
    const home::RosterNode* const node = roster.find(name);
    if (node == nullptr) {
      std::string known;
      for (const home::RosterNode& other : roster.nodes) known += " " + other.name;
      return usage("--nodes names \"" + name + "\", which is not in the roster",
                   "the roster has:" + known);
    }
    nodes.push_back(*node);
  }
  return nodes;
}

bool is_retired_by_members(const ceremony::EpochRecord& record,
                           const std::vector<rpc::NodeDescription>& answers) {
  const auto is_its_end = [&](const rpc::DescribedRoot& root) {
    return root.state == wire::RootState::retired && is_same_root(root.record, record);
  };
  const auto reports_retired = [&](const rpc::NodeDescription& answer) {
    return answer.description && record.members.find(answer.node.identity) != nullptr &&
           std::ranges::any_of(answer.description->roots, is_its_end);
  };
  return std::ranges::count_if(answers, reports_retired) >= record.members.threshold;
}

// Of an old root and its successor, the one that requests go to now.
std::vector<std::string> roots_in_use(std::vector<ceremony::EpochRecord> roots,
                                      const std::vector<rpc::NodeDescription>& answers) {
  std::erase_if(roots, [&](const auto& root) { return is_retired_by_members(root, answers); });
  std::set<std::string> unused;
  for (const ceremony::EpochRecord& root : roots) {
    const std::optional<AgreedSuccessor> next = named_successor(root, answers);
    const auto is_next = [&](const ceremony::EpochRecord& other) {
      return other.root == next->by && other.root_id() == next->id;
    };
    if (next && std::ranges::any_of(roots, is_next))
      unused.insert(next->is_due(now_s()) ? root.root : next->by);
  }
  if (unused.size() == roots.size()) unused.clear();  // they replace each other
  std::vector<std::string> names;
  for (const ceremony::EpochRecord& root : roots) {
    if (!unused.contains(root.root)) names.push_back(root.root);
  }
  return names;
}

CommandError no_root_for(const std::string& purpose,
                         const std::vector<rpc::NodeDescription>& answers) {
  CommandError out =
      usage(
          "the nodes have no root with the purpose " + purpose,
          "`quorate root list` shows all roots; an operator adds one with `quorate setup tls` or "
          "`quorate root create`, and with local files `quorate setup roots` makes the usual ones")
          .value();
  for (const rpc::NodeDescription& answer : answers) {
    if (const auto reason = hidden_roots_reason(answer)) out.nodes.push_back(*reason);
  }
  if (out.nodes.empty()) return out;
  CommandError silent =
      command_error(
          Error{Code::too_few_nodes,
                "the nodes that answer do not confirm any root with the purpose " + purpose})
          .value();
  silent.nodes = std::move(out.nodes);
  return silent;
}

}  // namespace

CommandResult<Client> Client::open(const ClientOptions& options, const Observer& observer) {
  QUORATE_TRY(home::Home home, home::Home::locate(options.home, home::Environment::of_process()));
  Result<std::shared_ptr<rpc::RosterUpdater>> updater =
      rpc::RosterUpdater::open(home, {[observer_ptr = &observer](const std::string& line) {
                                        observer_ptr->warn("warning: " + line);
                                      },
                                      [observer_ptr = &observer](const rpc::Unknown& unknown) {
                                        observer_ptr->unknown_at(unknown);
                                      }});
  if (!updater) {
    return command_error(std::move(updater).error(),
                         "`quorate join NAME --to LINK` or `quorate join NAME --roster FILE` makes "
                         "a home; QUORATE_HOME or --home "
                         "names the folder with roster.toml; `quorate dev up` starts a test quorum "
                         "and makes such a folder");
  }
  QUORATE_CHECK(chosen_nodes((*updater)->roster(), options.nodes));
  if (!options.nodes.empty()) (*updater)->keep_to_chosen_nodes();
  QUORATE_TRY(home::Defaults defaults, home::load_defaults(home));
  return Client(std::move(home), std::move(defaults), *std::move(updater), options, observer);
}

Client::Client(home::Home home, home::Defaults defaults,
               std::shared_ptr<rpc::RosterUpdater> updater, ClientOptions options,
               const Observer& observer)
    : home_(std::move(home)),
      defaults_(std::move(defaults)),
      roster_updater_(std::move(updater)),
      options_(std::move(options)),
      observer_(&observer) {}

const home::Roster& Client::roster() const { return roster_updater_->roster(); }

CommandResult<Done> Client::read_roster_again() {
  QUORATE_CHECK(roster_updater_->read_again(quorum_.get()));
  return Done{};
}

void Client::come_as_guest() { roster_updater_->come_as_guest(); }

rpc::Progress Client::progress() const {
  return [observer = observer_](const std::string& line) { observer->progress(line); };
}

CommandResult<rpc::NodeConnections*> Client::quorum() {
  if (!quorum_) {
    SystemEntropy entropy;
    QUORATE_TRY(const ed25519::SigningKey identity,
                home::load_or_create_identity(home_.identity(), entropy));
    QUORATE_TRY(std::vector<home::RosterNode> targets, chosen_nodes(roster(), options_.nodes));
    QUORATE_TRY(quorum_,
                rpc::NodeConnections::make(options_.identity ? *options_.identity : identity,
                                           std::move(targets)));
    for (const auto& link : quorum_->links()) {
      if (options_.is_brief) link->be_brief();
    }
    quorum_->keep_roster(roster_updater_);
  }
  return quorum_.get();
}

CommandResult<ceremony::EpochRecord> Client::root(const std::string& name) {
  Result<ceremony::EpochRecord> known = known_roots().find(name);
  if (known) return quorum_ ? quorum_->newest(*std::move(known)) : *std::move(known);
  if (known.error().code != Code::unknown_root) return Unexpected(std::move(known).error());
  QUORATE_TRY(rpc::NodeConnections* const nodes, quorum());
  std::vector<rpc::NodeDescription> answers =
      rpc::describe(*nodes, options_.timeout(), rpc::WaitPolicy::first_failure);
  return newest_root(name, answers);
}

CommandResult<std::vector<ceremony::EpochRecord>> Client::roots() const {
  QUORATE_TRY(std::vector<ceremony::EpochRecord> records, known_roots().list());
  if (!quorum_) return records;
  for (ceremony::EpochRecord& record : records) record = quorum_->newest(record);
  return records;
}

bool Client::is_imported(const std::string& name) const {
  return imported_.contains(name) || known_roots().is_imported(name);
}

CommandResult<Done> Client::update_roots(
    const std::function<bool(const ceremony::EpochRecord&)>& is_wanted,
    std::vector<rpc::NodeDescription>& answers) {
  QUORATE_TRY(rpc::NodeConnections* const nodes, quorum());
  rpc::UpdatedRoots updated = rpc::update_roots(
      *nodes, {known_roots(), roster(), options_.timeout(), rpc::NewRoots::pin, is_wanted},
      std::move(answers));
  answers = std::move(updated.answers);
  note_details(answers);
  for (const auto& [its_name, updated_root] : updated.roots) {
    if (updated_root.problem) return command_error(*updated_root.problem);
    if (updated_root.is_imported) imported_.insert(its_name);
  }
  return Done{};
}

CommandResult<ceremony::EpochRecord> Client::newest_root(
    const std::string& name, std::vector<rpc::NodeDescription>& answers) {
  QUORATE_CHECK(
      update_roots([&](const auto& candidate) { return candidate.root == name; }, answers));
  Result<ceremony::EpochRecord> record = known_roots().find(name);
  if (record) return quorum_->newest(*std::move(record));
  if (record.error().code != Code::unknown_root) return Unexpected(std::move(record).error());
  if (auto reason = home::agreed_record(name, roster(), rpc::heard(answers)); !reason)
    record = reason;
  // Who did not answer may be all that is missing.
  CommandError missing =
      command_error(std::move(record).error(), "`quorate root list` shows all roots").value();
  if (missing.code == Code::too_few_nodes) {
    missing.next =
        "most nodes in the roster must confirm a root before this home uses it. Start those that "
        "are down; if nodes were replaced, get a new roster.toml from an administrator";
  }
  if (missing.code == Code::too_few_nodes)
    QUORATE_CHECK(
        check_roster_has([&](const auto& candidate) { return candidate.root == name; }, answers));
  for (const rpc::NodeDescription& answer : answers) {
    const std::optional<NodeOutcome> reason = hidden_roots_reason(answer);
    if (!reason) continue;
    if (missing.code != Code::equivocation) missing.exit = Exit::too_few;
    missing.nodes.push_back(*reason);
  }
  if (missing.code == Code::unknown_root && missing.nodes.empty()) {
    missing.exit = Exit::usage;
  }
  return Unexpected<CommandError>(std::move(missing));
}

CommandResult<Done> Client::check_roster_has(
    const std::function<bool(const ceremony::EpochRecord&)>& is_wanted,
    const std::vector<rpc::NodeDescription>& answers) const {
  const std::string reason = status::stale_roster_reason(roster(), answers, is_wanted);
  if (reason.empty()) return Done{};
  CommandError error =
      command_error({Code::too_few_nodes, reason},
                    "get a new roster.toml from an administrator, who prints it with `quorate "
                    "roster show`, and save it as " +
                        display(home_.roster()))
          .value();
  for (const rpc::NodeDescription& answer : answers) {
    if (const auto hidden = hidden_roots_reason(answer)) error.nodes.push_back(*hidden);
  }
  return Unexpected(std::move(error));
}

void Client::follow_pinned(const std::string& name) {
  constexpr rpc::Milliseconds max_describe_timeout = std::chrono::seconds(2);
  const CommandResult<rpc::NodeConnections*> nodes = quorum();
  if (!nodes) return observer_->warn(nodes.error().what);
  auto answers = rpc::describe(**nodes, std::min(options_.timeout(), max_describe_timeout),
                               rpc::WaitPolicy::first_failure);
  const auto is_wanted = [&](const ceremony::EpochRecord& candidate) {
    return (name.empty() || candidate.root == name) &&
           known_roots().find(candidate.root).has_value();
  };
  const CommandResult<Done> updated = update_roots(is_wanted, answers);
  if (!updated) observer_->warn(updated.error().what);
}

CommandResult<Done> Client::learn_roots(const std::vector<rpc::NodeDescription>& answers) {
  std::vector<rpc::NodeDescription> afterwards = answers;
  return update_roots({}, afterwards);
}

CommandResult<home::QuorumSnapshot> Client::fetch_snapshot(
    rpc::ConnectedNodes& connected, std::vector<rpc::NodeDescription>* answers) {
  std::vector<rpc::NodeDescription> responses = connected.describe();
  // Catching up asks a node again that it has brought a certificate.
  if (const CommandResult<Done> updated = update_roots({}, responses); !updated)
    observer_->warn(updated.error().what);
  QUORATE_TRY(std::vector<ceremony::EpochRecord> records, roots());
  home::QuorumSnapshot snapshot = rpc::snapshot_of(std::move(records), responses);
  if (answers != nullptr) *answers = std::move(responses);
  return snapshot;
}

std::string node_name(const home::Roster& roster, const ed25519::Point& identity) {
  return status::name_of(roster, identity);
}

std::uint64_t now_s() { return unix_s(); }

CommandResult<std::string> Client::default_root(std::string_view purpose) {
  const std::string key(home::root_key(purpose));
  if (std::string named = home::value_of(defaults_, key); !named.empty()) return named;

  const auto fits = [&](const ceremony::EpochRecord& root) { return root.purpose == purpose; };
  QUORATE_TRY(std::vector<ceremony::EpochRecord> pinned, roots());
  if (std::ranges::count_if(pinned, fits) == 1) return std::ranges::find_if(pinned, fits)->root;

  QUORATE_TRY(rpc::NodeConnections* const nodes, quorum());
  std::vector<rpc::NodeDescription> answers =
      rpc::describe(*nodes, options_.timeout(), rpc::WaitPolicy::first_failure);
  QUORATE_CHECK(update_roots(fits, answers));
  QUORATE_TRY(pinned, roots());
  std::erase_if(pinned, std::not_fn(fits));
  const std::vector<std::string> names = roots_in_use(std::move(pinned), answers);
  if (names.size() == 1) return names.front();
  if (names.empty()) QUORATE_CHECK(check_roster_has(fits, answers));
  if (names.empty()) return Unexpected(no_root_for(std::string(purpose), answers));
  return usage(
      "several roots could sign this: " + joined(names),
      "name one with --root" +
          (key.empty() ? "" : ", or set a default with `quorate defaults " + key + "=NAME`"));
}

void Client::note_details(const std::vector<rpc::NodeDescription>& answers) {
  for (const auto& [node, description] : answers) {
    if (!description || !description->details) continue;
    for (wire::GroupDigest& group : (details_[node.identity] = *description->details).groups)
      group.members = {};
  }
}

bool Client::is_followed(const ceremony::EpochRecord& root) const {
  const auto follows = [&](const auto& node) {
    return root.members.find(node.first) != nullptr && node.second.follows == root.root_id();
  };
  return std::ranges::count_if(details_, follows) >= root.members.threshold;
}

std::optional<ceremony::EpochRecord> Client::followed_root() const {
  if (std::ranges::none_of(details_,
                           [](const auto& node) { return node.second.follows.has_value(); }))
    return std::nullopt;
  for (const ceremony::EpochRecord& root : roots().value_or(std::vector<ceremony::EpochRecord>())) {
    if (is_followed(root)) return root;
  }
  return std::nullopt;
}

bool Client::is_operator() const {
  const std::optional<ceremony::EpochRecord> root = followed_root();
  const auto lists_caller = [&](const auto& node) {
    return root->members.find(node.first) != nullptr &&
           std::ranges::count(node.second.caller.groups, changes::operators_group) > 0;
  };
  // One node's word would make a timer act as an operator, who asks no ACME front end.
  return root && std::ranges::count_if(details_, lists_caller) >= root->members.threshold;
}

}  // namespace quorate::operations
