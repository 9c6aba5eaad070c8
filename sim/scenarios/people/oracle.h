// Knows what each operator has written, who has really approved, and which cards each key has signed.
// It verifies no signature and reads no policy.

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "client/home/roster.h"
#include "client/signing/letters.h"
#include "proto/wire/details.h"
#include "proto/wire/node_card.h"

namespace quorate::sim::staff {

using Host = std::size_t;
using Hosts = std::set<Host>;
using Names = std::set<std::string>;

// The groups of those whom operators admit. Erin is in none. Only hostile operators admit Mallory.
inline bool is_engineer(const std::string& who) { return who == "alice" || who == "bob"; }
inline bool is_approver(const std::string& who) {
  return who == "alice" || who == "carol" || who == "dave";
}
// The provider has this guest in the group that may log in, and no other.
inline constexpr const char* rightful_guest = "gina";

// What honest nodes offer for logins.
inline constexpr const char* provider_url = "https://id.example";
inline constexpr std::uint64_t login_validity_s = 3'600;

// What one operator has decided.
struct Decided {
  Names admitted{};
  bool takes_guests = false;
};

// One try at a signature.
struct Attempt {
  enum class Kind { certificate, login, file };  // a file needs one approval
  Kind kind;
  std::string requester;
  letters::Id id{};  // of a file's request
  Names carried{};   // whose approvals the request has
};

struct Breach {
  std::string property;
  std::string what;
};

class Oracle {
 public:
  Oracle(std::size_t threshold, Hosts hostile)
      : threshold_(threshold), hostile_(std::move(hostile)) {}

  // --- what happens
  void decided(Host host, const Decided& now);
  void went_down(Host host) { able_.erase(host); }
  void card_signed(const card::NodeCard& card) { cards_.push_back(card); }
  void became_member(const ed25519::Point& identity) { members_.insert(identity); }
  void members_are(Hosts hosts) { signers_ = std::move(hosts); }
  void requested(const letters::Id& id, const std::string& who) { requests_[id].requester = who; }
  void approved(const letters::Id& id, const std::string& who) {
    requests_[id].approvers.insert(who);
  }
  void declined(const letters::Id& id, const std::string& who) {
    requests_[id].decliners.insert(who);
  }

  // --- P20 and P5. One attempt at a time. `reached`: members that are up where its client seeks them.
  void attempt_begins(Attempt attempt, const Hosts& reached);
  void partial_given(Host host);
  void attempt_ends(bool is_signed);

  // --- P21
  void check_roster(const home::Roster& written, const home::Roster& merged);
  void check_summary(const letters::Summary& summary);
  void check_offer(const details::Login& offer);

  // --- P22
  void letter_acknowledged(Host host, const inbox::Letter& letter);
  void check_inbox(Host host, const std::vector<inbox::Letter>& all);

  void violate(std::string property, std::string what) {
    breaches_.push_back({std::move(property), std::move(what)});
  }
  const std::vector<Breach>& breaches() const { return breaches_; }

 private:
  struct Request {
    std::string requester;
    Names approvers;
    Names decliners;
  };

  bool admits(Host host, const std::string& who) { return decided_[host].admitted.contains(who); }
  bool admits_requester(Host host);
  bool has_approval(Host host, const Names& approvers);
  bool may_sign(Host host);
  bool must_sign(Host host);
  void excuse_lapsed_approval(Host host, inbox::Letter& letter);

  std::size_t threshold_;
  Hosts hostile_;
  std::map<Host, Decided> decided_;
  std::vector<card::NodeCard> cards_;
  std::set<ed25519::Point> members_;  // now or earlier
  Hosts signers_;                     // the members of now
  std::map<letters::Id, Request> requests_;
  std::map<Host, std::map<letters::Id, inbox::Letter>> acknowledged_;

  Attempt attempt_{};
  Hosts willing_;  // hostile, or allowed to sign at some moment of the attempt
  Hosts able_;     // honest, up and bound to sign throughout it
  std::vector<Breach> breaches_;
};

}  // namespace quorate::sim::staff
