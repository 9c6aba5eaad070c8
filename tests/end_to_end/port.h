// Ports of loopback, for what tests start.

#pragma once

#include <string>

namespace quorate::testing {

// One that nobody listens on, and that no other test gets while this one runs: whoever is stopped
// can start on it again.
std::string free_port();

// For the port of a server that has just ended: it can take the port again, and nobody else is
// given it.
void keep_port(const std::string& port);

// Whether somebody does.
bool is_open(const std::string& port);

}  // namespace quorate::testing
