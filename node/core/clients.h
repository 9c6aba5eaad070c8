// Who a key is to this node, and which keys may connect. The core checks each ask by the same rule, so
// a connection that is still open after a reload gains nothing by it.

#pragma once

#include <set>

#include "crypto/ed25519/point.h"
#include "node/config/config.h"

namespace quorate::node {

// By the configuration in force.
class Clients {
 public:
  Clients(const config::NodeConfig& config, const ed25519::Point& self)
      : config_(config), self_(self) {}

  // Null if node.toml does not have the key.
  const config::Client* find(const ed25519::Point& key) const { return config_.find_client(key); }
  // Under its own key the program asks for its status page, and hands in its operator's word.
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

 private:
  const config::NodeConfig& config_;
  const ed25519::Point& self_;
};

enum class Admitted {
  no,
  guest,  // may describe and visit, and with a pass have one request signed
  known   // a client of the configuration
};

struct Admission {
  std::set<ed25519::Point> clients;
  bool admits_guests = false;

  Admitted of(const ed25519::Point& key) const {
    if (clients.contains(key)) return Admitted::known;
    return admits_guests ? Admitted::guest : Admitted::no;
  }
};

}  // namespace quorate::node
