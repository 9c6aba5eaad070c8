// Which keys may connect to a node. The core checks each ask by the same rule, so a connection that
// is still open after a reload gains nothing by it.

#pragma once

#include <set>

#include "crypto/ed25519/point.h"

namespace quorate::node {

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
