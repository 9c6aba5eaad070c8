// Maps the identity key of a connection to a client and its roles. `Admission` decides who may
// connect, and the core checks every call again through `Clients`. A client that a reload has
// removed therefore gains nothing by keeping its connection open.
//
// A client is distinct from a requester, who is authenticated by the evidence in a signing request.

#pragma once

#include <set>

#include "crypto/ed25519/point.h"
#include "node/core/policy_in_force.h"

namespace quorate::node {

// A live view of the clients in the local configuration and in the signed changes.
class Clients {
 public:
  Clients(const config::NodeConfig& config, const PolicyInForce& in_force,
          const ed25519::Point& self)
      : config_(config), in_force_(in_force), self_(self) {}

  // Returns the client with this key, or null. Local clients take precedence over shared clients,
  // and shared clients over invitation tokens.
  const config::Client* find(const ed25519::Point& key) const {
    const config::Client* const local = config_.find_client(key);
    if (local != nullptr || in_force_.merged() == nullptr) return local;
    const auto& shared = in_force_.merged()->clients();
    const auto found = shared.find(key);
    if (found != shared.end()) return &found->second;
    const auto token = in_force_.merged()->tokens().find(key);
    return token == in_force_.merged()->tokens().end() ? nullptr : &token->second.client;
  }
  // Returns the invitation token with this key. Returns null if there is none, or if the key also
  // belongs to a regular client or to this node.
  const policy::TokenClient* token(const ed25519::Point& key) const {
    if (in_force_.merged() == nullptr || is_self(key)) return nullptr;
    const auto& tokens = in_force_.merged()->tokens();
    const auto found = tokens.find(key);
    return found != tokens.end() && find(key) == &found->second.client ? &found->second : nullptr;
  }
  bool admits_guests() const {
    return in_force_.policy().admits_guests() || !config_.offer.empty();
  }
  // The node program calls the core under its own key to build the status page and to submit its
  // operator's confirmations.
  bool is_self(const ed25519::Point& key) const { return key == self_; }
  bool is_guest(const ed25519::Point& key) const { return find(key) == nullptr && !is_self(key); }
  bool has_role(const ed25519::Point& key, config::ClientRole role) const {
    const config::Client* const known = find(key);
    return known != nullptr && known->roles.contains(role);
  }
  bool is_operator_or_auditor(const ed25519::Point& key) const {
    return has_role(key, config::ClientRole::operator_) ||
           has_role(key, config::ClientRole::auditor);
  }
  // Reading changes is restricted because they list every person with their keys and groups.
  Status check_may_read_changes(const ed25519::Point& key) const {
    const config::Client* const known = find(key);
    const auto is_in = [&](const char* group) {
      return known != nullptr && in_force_.policy().is_in_group(known->person, group);
    };
    if (is_operator_or_auditor(key) || is_in(changes::operators_group) ||
        is_in(changes::timers_group))
      return Done{};
    return fail(
        Code::requester_not_allowed,
        "this node shows changes of people and policy only to operators, auditors and timers");
  }

 private:
  const config::NodeConfig& config_;
  const PolicyInForce& in_force_;
  const ed25519::Point& self_;
};

enum class Admitted {
  no,
  guest,  // may call `Describe` and `Visit`, and with a pass have one request signed
  known   // a local or shared client, or an invitation token
};

// A snapshot of who may connect, for use outside the core's thread.
struct Admission {
  std::set<ed25519::Point> clients;
  bool admits_guests = false;

  Admitted of(const ed25519::Point& key) const {
    if (clients.contains(key)) return Admitted::known;
    return admits_guests ? Admitted::guest : Admitted::no;
  }
};

}  // namespace quorate::node
