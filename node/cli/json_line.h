#pragma once

#include <iostream>

#include <nlohmann/json.hpp>

namespace quorate::node {

// What a command prints with --json. Bytes that are no UTF-8, as in a file's name, become U+FFFD.
inline void print_json_line(const nlohmann::json& said) {
  std::cout << said.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) << "\n";
}

}  // namespace quorate::node
