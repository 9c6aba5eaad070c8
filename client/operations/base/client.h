// What an operation works with: the home, the roster, the observer, and connections to the nodes.

#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "client/home/defaults.h"
#include "client/home/home.h"
#include "client/home/known_roots.h"
#include "client/home/roster.h"
#include "client/operations/base/error.h"
#include "client/rpc/description.h"
#include "client/rpc/forward.h"
#include "client/rpc/single_calls.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::operations {

// How an operation talks to its caller while it runs. Operations never print and never read a
// terminal:
// `quorate` passes its console, and a service or a test passes an observer of its own.

// Something that a person has to read and agree to before the operation goes on.
struct Question {
  std::string screen;          // what there is to read
  std::string act;             // "approve": `Type yes to approve it`
  bool is_answered;            // the caller agreed in advance (--yes)
  bool is_input_read = false;  // standard input gave a file: then the terminal itself is asked
};

// NOLINTNEXTLINE(cppcoreguidelines-special-member-functions): it has no state, and its heirs are copied
class Observer {
 public:
  virtual ~Observer() = default;

  // What is going on right now. It may be dropped.
  virtual void progress(std::string_view line) const = 0;
  // A fact beside the result that a person should see.
  virtual void note(std::string_view line) const = 0;
  // Something is wrong, and the operation goes on.
  virtual void warn(std::string_view line) const = 0;
  // One step failed, and the operation goes on with the others.
  virtual void explain(const CommandError& error) const = 0;
  // Which nodes don't know this client, whenever that changes. It may be the cause of a failure
  // that follows: see for_newcomer().
  virtual void unknown_at(const rpc::Unknown& /*unknown*/) const {}
  // Fails with `usage` where nobody can be asked, and with `approval_missing` where the answer is
  // no.
  virtual CommandResult<Done> confirm(const Question& question) const = 0;
};

// For steps whose messages would only confuse. It confirms what was agreed to in advance, and no
// more.
class QuietObserver final : public Observer {
 public:
  void progress(std::string_view /*line*/) const override {}
  void note(std::string_view /*line*/) const override {}
  void warn(std::string_view /*line*/) const override {}
  void explain(const CommandError& /*error*/) const override {}
  CommandResult<Done> confirm(const Question& question) const override {
    if (question.is_answered) return Done{};
    return usage("can't prompt for confirmation to " + question.act +
                 " this: this step runs without prompts");
  }
};

using Path = std::filesystem::path;

struct ClientOptions {
  std::optional<Path> home;
  double timeout_s = 10;
  std::vector<std::string> nodes;  // empty: all of the roster
  std::optional<Path> record;      // a new file for the coordinator's events
  // Whether the caller shows the nodes' signed approvals to anybody. If not, their receipts will
  // do.
  bool hands_verdicts_on = true;
  bool is_brief = false;                                     // see Link::be_brief()
  std::shared_ptr<const ed25519::SigningKey> identity = {};  // in the place of the home's

  std::chrono::milliseconds timeout() const {
    return std::chrono::milliseconds(static_cast<std::int64_t>(timeout_s * 1000));
  }
};

class Client {
 public:
  Client(Client&&) = default;
  Client& operator=(Client&&) = default;
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;
  ~Client() = default;

  // Fails with `usage` if `options.nodes` names a node that the roster lacks. `observer` must
  // outlive the client.
  static CommandResult<Client> open(const ClientOptions& options, const Observer& observer);

  const home::Home& home() const { return home_; }
  // With what was learned from the nodes' cards, which may be more after any call that asks the
  // nodes. A reference stays valid, and shows the roster as it was.
  const home::Roster& roster() const;
  // After roster.toml was changed. Connects to the new nodes, if it has connected to the others.
  CommandResult<Done> read_roster_again();
  const home::Defaults& defaults() const { return defaults_; }
  home::KnownRoots known_roots() const { return home::KnownRoots(home_); }
  const ClientOptions& options() const { return options_; }
  const Observer& observer() const { return *observer_; }
  rpc::Progress progress() const;

  // Begins to connect to the nodes of --nodes, or all, when first called.
  CommandResult<rpc::NodeConnections*> quorum();

  // The pinned root. On first use it pins what a threshold of its members agree on, in one round
  // trip.
  CommandResult<ceremony::EpochRecord> root(const std::string& name);

  // The name of the root to use where the command line names none: the home's default, else the
  // only root of that purpose (statement::purpose()). An old root and its agreed successor count as
  // one. Else `usage`, with the roots to choose from. It asks the nodes only if there is no default
  // and not exactly one such root is pinned. Take the record from root().
  CommandResult<std::string> default_root(std::string_view purpose);

  // For `quorate login`: that the nodes don't know this client is no cause of a failure.
  void come_as_guest();

  // The root in its newest proven epoch: learns it if it is unknown, brings certificates to nodes
  // that are behind, and updates the pin and `answers`. Fails if the nodes agree on another key
  // under its name.
  CommandResult<ceremony::EpochRecord> newest_root(const std::string& name,
                                                   std::vector<rpc::NodeDescription>& answers);

  // The same for every root that is pinned, or that its members agree on. This, newest_root() and
  // take_snapshot() also learn from the nodes' cards, and bring each node the cards that it lacks.
  CommandResult<Done> learn_roots(const std::vector<rpc::NodeDescription>& answers);
  // For a caller that found no root to use. Fails if a wanted one has members that the roster
  // lacks.
  CommandResult<Done> check_roster_has(
      const std::function<bool(const ceremony::EpochRecord&)>& is_wanted,
      const std::vector<rpc::NodeDescription>& answers) const;

  // As home::TakeSnapshot says. A node's wrong answer about a root is only a warning. `answers`, if
  // given, gets all that the nodes said.
  CommandResult<home::QuorumSnapshot> fetch_snapshot(
      rpc::ConnectedNodes& connected, std::vector<rpc::NodeDescription>* answers = nullptr);

  // Updates the pinned root of that name, or all, for a command that also works offline. It waits
  // two seconds at most, and only warns of failures.
  void follow_pinned(const std::string& name = "");

  // The pinned roots, with newer epochs that a read-only home could not store.
  CommandResult<std::vector<ceremony::EpochRecord>> roots() const;
  bool is_imported(const std::string& name) const;

  // What each node said of its files when roots were last learned from it, without the groups'
  // members.
  const std::map<ed25519::Point, wire::Details>& node_details() const { return details_; }
  void note_details(const std::vector<rpc::NodeDescription>& answers);
  // By those: whether a threshold of its members follow the root, and the pinned root that they do.
  bool is_followed(const ceremony::EpochRecord& root) const;
  std::optional<ceremony::EpochRecord> followed_root() const;
  // Whether there is such a root, and a node has this client's person in the group `operators`.
  bool is_operator() const;

 private:
  Client(home::Home home, home::Defaults defaults, std::shared_ptr<rpc::RosterUpdater> updater,
         ClientOptions options, const Observer& observer);
  CommandResult<Done> update_roots(
      const std::function<bool(const ceremony::EpochRecord&)>& is_wanted,
      std::vector<rpc::NodeDescription>& answers);

  home::Home home_;
  home::Defaults defaults_;
  std::shared_ptr<rpc::RosterUpdater> roster_updater_;
  ClientOptions options_;
  const Observer* observer_;
  std::shared_ptr<rpc::NodeConnections> quorum_;  // unique_ptr would need the whole type here
  std::set<std::string> imported_;
  std::map<ed25519::Point, wire::Details> details_;
};

// `bravo`, or the beginning of the key of a member that the roster does not have.
std::string node_name(const home::Roster& roster, const ed25519::Point& identity);

std::uint64_t now_s();

}  // namespace quorate::operations
