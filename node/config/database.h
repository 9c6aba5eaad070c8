// Where a node keeps its data, if not in node.db: `database`, `database_password_file` and `replica`
// of node.toml.

#pragma once

#include <string>

namespace quorate::config {

struct DatabaseSettings {
  std::string url;            // postgresql://…, without a password
  std::string password_file;  // relative to the node's directory; empty: the server asks for none
  std::string replica;        // this process among the node's replicas; empty: the machine's name

  friend bool operator==(const DatabaseSettings&, const DatabaseSettings&) = default;
};

}  // namespace quorate::config
