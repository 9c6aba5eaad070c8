// People's commands, made of the client's cores. Each begins by letting the home's roster follow
// the quorum, and then reaches a node only at an address that this roster has.

#pragma once

#include <functional>

#include "client/home/roster_updates.h"
#include "sim/scenarios/people/play.h"

namespace quorate::sim::staff {

class Clients {
 public:
  // `meanwhile` is called before each ask. Every home begins with the members of now.
  Clients(Staff& staff, std::function<void()> meanwhile);

  // The administrator, who is told of each new address, brings the nodes the cards that they lack.
  void carry_cards();
  // These three return whether there is a signature.
  bool get_certificate(const std::string& person);
  bool log_in(const std::string& guest);
  // With the approvals in the inboxes. A greedy requester adds their own, any that one node has,
  // and one that a revoked approver hands over.
  bool sign_waiting(const signing::PendingId& id, bool is_greedy);

  // Leaves a request for a file's signature in the inboxes.
  signing::PendingId request_file(const std::string& person);
  // Nothing happens unless the approver finds the request in the inboxes.
  void answer(const std::string& person, const signing::PendingId& id, bool approves);

  // The administrator lists each inbox (P22).
  void check_inboxes();

  // The root's members that are up where this person's roster seeks them.
  Hosts reached_by(const std::string& person, const std::string& root);
  // Whether this request is the one of the present attempt.
  bool is_attempted(const Bytes& request) const { return request == attempted_; }

 private:
  struct Waiting {
    std::string requester;
    statement::Request request;
    std::map<statement::Evidence, std::string> approvals{};  // all that people have given
  };

  void begin(const std::string& person, const std::string& command_line);
  Hosts members(const std::string& root) const {
    return cluster_.members_of(cluster_.newest(root));
  }
  void begin_attempt(Attempt attempt, const std::string& root);
  bool knows_address(const std::string& person, Host host);
  template <typename Wanted>
  std::optional<Wanted> ask_for(const std::string& person, Host host, const node::Call& rpc);
  std::optional<node::Answer> call(const std::string& person, Host host, const node::Call& rpc);
  std::vector<signing::PendingEntry> query_inboxes(const std::string& person,
                                                   const node::InboxCall& rpc);
  Bytes new_statement(const std::string& root, const std::string& profile, statement::Body body);
  Bytes certificate_statement(const std::string& person, const std::string& profile,
                              const std::string& principal, std::uint64_t validity_s);
  statement::Request request_by(const std::string& person, const Bytes& statement);
  std::string token_of(const std::string& guest, const std::string& nonce);
  bool sign(const std::string& person, const statement::Request& request);
  bool end_attempt(const std::string& person, bool is_signed);

  Staff& staff_;
  Cluster& cluster_;
  Oracle& oracle_;
  Forger forger_;
  std::function<void()> meanwhile_;
  home::Roster written_;
  std::map<std::string, home::Learned> learned_;
  std::map<signing::PendingId, Waiting> waiting_;
  Time begun_ = 0;  // the present attempt
  Bytes attempted_;
};

}  // namespace quorate::sim::staff
