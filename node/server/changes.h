// What a reload changed, in words for the log.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/config/config.h"
#include "node/policy/policy.h"

namespace quorate::node {

// From "client bob", "group engineers" and the like to a text that changes when that does.
using Inventory = std::map<std::string, std::string>;

Inventory inventory_of(const config::NodeConfig& config, const policy::Policy& policy);

// Up to three lines: "added: client bob, person bob", "removed: ...", "changed: ...".
std::vector<std::string> format_changes(const Inventory& before, const Inventory& after);

}  // namespace quorate::node
