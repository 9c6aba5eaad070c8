// Every ceremony in tests/vectors/ceremony that begins from a base, in one shape.

#pragma once

#include <vector>

#include "tests/support/known_answers.h"

namespace quorate::testing {

// As refresh.json has it; `coefficients` of a refresh without their constant, which is zero.
inline std::vector<nlohmann::json> resharing_vectors() {
  std::vector<nlohmann::json> all;
  for (const std::string name : {"refresh", "reshare", "reshare-all-dealers", "repair"}) {
    all.push_back(known_answers("ceremony/" + name + ".json"));
  }
  const nlohmann::json file = known_answers("ceremony/import.json");
  for (const std::string kind : {"import", "refresh"}) {
    nlohmann::json one = file.at(kind);
    for (const char* shared : {"identities", "threshold", "members"}) one[shared] = file.at(shared);
    one["kind"] = kind;
    one["public_key"] = file.at("imported").at("public");
    one["identities"]["holder"] = file.at("imported");
    one["base"] = file.at("import");
    if (kind == "import") one["base"]["commitments"] = nlohmann::json::array({one["public_key"]});
    one["dealers_in_transcript"] = kind == "import" ? std::vector{65535} : std::vector{1, 2, 3};
    all.push_back(one);
  }
  for (nlohmann::json& one : all) {
    if (one.at("kind") != "refresh") continue;
    for (nlohmann::json& deal : one.at("deal")) deal.at("coefficients").erase(0);
  }
  return all;
}

}  // namespace quorate::testing
