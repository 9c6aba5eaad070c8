// Keeps a home's roster up to date while a command runs. It overhears what the nodes answer, has
// client/home decide what to take from their cards, stores that, and tells the links.
//
//   QUORATE_TRY(const auto keeper, RosterUpdater::open(home, notices));
//   QUORATE_TRY(const auto quorum, NodeConnections::make(identity, keeper->roster().nodes));
//   quorum->keep_roster(keeper);            Signing and update_roots() do the rest
//
// A home that can't be written has what was learned for as long as the keeper lives.

#pragma once

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <utility>

#include "client/home/roster_updates.h"
#include "client/rpc/description.h"

namespace quorate::rpc {

class RosterUpdater {
 public:
  struct Notices {
    std::function<void(const std::string&)> warn;
    std::function<void(const Unknown&)> unknown;  // whenever that changes
  };
  // Fails as home::load_roster() does.
  static Result<std::shared_ptr<RosterUpdater>> open(const home::Home& home, Notices notices);

  // A reference stays valid, and shows the roster as it was.
  const home::Roster& roster() const { return rosters_.back(); }
  // After roster.toml was changed. `quorum` may be null.
  Status read_again(NodeConnections* quorum);

  // The caller has chosen whom to ask: the roster still learns, but no link is added.
  void keep_to_chosen_nodes() { meets_new_members_ = false; }
  bool meets_new_members() const { return meets_new_members_; }
  // From now on nobody is told that nodes don't know this client.
  void come_as_guest();

  void overhear(NodeConnections& quorum, const Link& link, const Result<wire::v1::Answer>& answer);
  // The entry that this node would get by the cards that were overheard, were it a proven member.
  std::optional<home::RosterNode> candidate(const ed25519::Point& identity) const;
  // Takes what the pinned roots vouch for, in the newest epochs that `quorum` has followed. Does
  // nothing where no description has come since the last time.
  void learn(NodeConnections& quorum);
  // The nodes that got a link or another address since the last call.
  std::set<ed25519::Point> take_found() { return std::exchange(found_, {}); }
  // Once for each member of this record that the roster lacks.
  void warn_of_unknown_members(const ceremony::EpochRecord& record);

  // Brings each node of `answers` the cards that it lacks, of those that were overheard and of
  // `more`. Asks nothing where none lacks one. Returns the names of those that did not answer it.
  std::vector<std::string> carry_cards(NodeConnections& quorum,
                                       const std::vector<NodeDescription>& answers,
                                       std::span<const encoding::Signed> more,
                                       Milliseconds timeout);

 private:
  enum class Known { yes, no, as_guest };
  struct EncodedRoot {
    Bytes record;
    bool is_retired;
  };

  RosterUpdater(home::Home home, home::Roster written, Notices notices);
  void on_description(NodeConnections& quorum, const Link& link,
                      const wire::v1::Description& message);
  bool take_cards_of(home::NodeRosterView& report,
                     const std::vector<encoding::Signed>& cards) const;
  void note(const Link& link, Known known);
  void decode_roots();
  std::vector<ceremony::EpochRecord> proven(const NodeConnections& quorum);
  void add_earlier_records(std::span<const ceremony::EpochRecord> records);
  void note_addresses_in_use(const NodeConnections& quorum, home::Learned& learned) const;
  void merge();
  void notify_links(NodeConnections& quorum, const home::Roster& roster);

  home::Home home_;
  Notices notices_;
  home::Roster written_;
  home::Learned learned_;
  bool is_stored_ = true;  // the file has `learned_`, or something newer
  std::deque<home::Roster> rosters_;
  bool meets_new_members_ = true;

  std::vector<home::NodeRosterView> heard_;  // each node's last description
  std::map<ed25519::Point, std::vector<EncodedRoot>> undecoded_;
  bool has_updates_ = false;
  std::optional<std::vector<ceremony::EpochRecord>> earlier_;
  bool has_read_history_ = false;
  std::set<ed25519::Point> found_;
  std::set<ed25519::Point> warned_of_;

  std::map<ed25519::Point, Known> known_;
  std::map<ed25519::Point, bool> offers_login_;
  Unknown reported_unknown_;
  bool is_guest_ = false;
};

}  // namespace quorate::rpc
