// Knows what each operator has written, who has really approved, and which cards each key has
// signed. It verifies no signature and reads no policy.

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "client/home/roster.h"
#include "client/signing/pending_requests.h"
#include "proto/wire/cards.h"
#include "proto/wire/details.h"
#include "sim/scenarios/cluster.h"

namespace quorate::sim::staff {

using Names = std::set<std::string>;

// The groups of those whom operators admit. Erin is in none. Only hostile operators admit Mia.
inline bool is_engineer(const std::string& person) { return person == "alice" || person == "bob"; }
inline bool is_approver(const std::string& person) {
  return person == "alice" || person == "cleo" || person == "dan";
}
// The provider has this guest in the group that may log in, and no other.
inline constexpr const char* rightful_guest = "gina";
inline constexpr const char* guest_on_lists = "corp:gina";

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
  signing::PendingId id{};  // of a file's request
  Names carried{};          // whose approvals the request has
};

class Oracle {
 public:
  // `named` outlives it: those whom a node may take for revoked.
  Oracle(std::size_t threshold, Hosts hostile, const Names& named, Violate violate)
      : threshold_(threshold),
        hostile_(std::move(hostile)),
        named_(named),
        violate_(std::move(violate)) {}

  // --- what happens
  void decided(Host host, const Decided& now);
  void went_down(Host host) { able_.erase(host); }
  void card_signed(const wire::NodeCard& card) { cards_.push_back(card); }
  void became_member(const ed25519::Point& identity) { members_.insert(identity); }
  void members_are(Hosts hosts) { signers_ = std::move(hosts); }
  void requested(const signing::PendingId& id, const std::string& person) {
    requests_[id].requester = person;
  }
  void approved(const signing::PendingId& id, const std::string& person) {
    requests_[id].approvers.insert(person);
  }
  void declined(const signing::PendingId& id, const std::string& person) {
    requests_[id].decliners.insert(person);
  }

  // --- P20 and P5. One attempt at a time. `reached`: members that are up where its client seeks
  // them.
  void attempt_begins(Attempt attempt, const Hosts& reached);
  // `revoked`: those whom this node must take for revoked (P17).
  void partial_given(Host host, const Names& revoked = {});
  void attempt_ends(bool is_signed);

  // --- P21
  void check_roster(const home::Roster& written, const home::Roster& merged);
  void check_summary(const signing::PendingSummary& summary);
  void check_offer(const wire::Login& offer);

  // --- P22
  void pending_acknowledged(Host host, const wire::PendingRequest& pending);
  // Pending requests that end by `latest_s` may be gone.
  void check_inbox(Host host, const std::vector<wire::PendingRequest>& all,
                   std::uint64_t latest_s = 0);

 private:
  struct Request {
    std::string requester;
    Names approvers;
    Names decliners;
  };

  bool admits(Host host, const std::string& person) {
    return decided_[host].admitted.contains(person);
  }
  bool is_welcome(Host host, const std::string& person) {
    return admits(host, person) && !named_.contains(person);
  }
  bool admits_requester(Host host);
  bool has_approval(Host host, const Names& approvers);
  bool may_sign(Host host);
  bool must_sign(Host host);
  void excuse_lapsed_approval(Host host, wire::PendingRequest& pending);

  std::size_t threshold_;
  Hosts hostile_;
  const Names& named_;
  Violate violate_;
  std::map<Host, Decided> decided_;
  std::vector<wire::NodeCard> cards_;
  std::set<ed25519::Point> members_;  // now or earlier
  Hosts signers_;                     // the members of now
  std::map<signing::PendingId, Request> requests_;
  std::map<Host, std::map<signing::PendingId, wire::PendingRequest>> acknowledged_;

  Attempt attempt_{};
  Hosts willing_;  // hostile, or allowed to sign at some moment of the attempt
  Hosts able_;     // honest, up and bound to sign throughout it
};

}  // namespace quorate::sim::staff
