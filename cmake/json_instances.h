// clang keeps the templates that a precompiled header instantiates. This function is never called:
// it names what most users of nlohmann/json need, which saves each of their units about three
// seconds.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

namespace quorate::precompiled {

inline bool instantiate_json(const std::string& text) {
  using nlohmann::json;
  json value = json::parse(text);
  value["list"].push_back(json::parse(std::string_view(text)));
  value[text] = {text, "text", 1, true, std::uint64_t{1}, std::vector<std::string>()};
  value.erase(text);
  for (const auto& [name, member] : value.items()) member = name;
  return value == json::object() && value.contains(text) && value.at(text).get<bool>() &&
         value.get<std::string>() == value.dump() && value.get<std::uint64_t>() > 0 &&
         value.get<std::vector<std::string>>().empty();
}

}  // namespace quorate::precompiled
