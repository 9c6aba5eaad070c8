// [profile.cosign]: the rules for container images and attestations.

#include <algorithm>
#include <nlohmann/json.hpp>

#include "crypto/base/printable.h"
#include "node/policy/pattern.h"
#include "node/policy/rules.h"
#include "proto/statement/cosign.h"

namespace quorate::policy {
namespace {

// Each list governs one form of payload, and allows nothing if it is empty.
struct CosignRules final : Rules {
  std::vector<std::string> types;         // in-toto predicate types, compared exactly
  std::vector<std::string> repositories;  // patterns, for simple signing

  nlohmann::json to_json() const override {
    return {{"repositories", repositories}, {"types", types}};
  }

  std::string describe(const Profile& /*profile*/) const override {
    return entry("types", listed(types) + (types.empty() ? "" : "; for any image or file")) +
           entry("repositories", listed(repositories));
  }

  // The type or repository that this profile does not allow. None if it allows the payload.
  std::optional<std::string> find_disallowed(const statement::Cosign& body) const {
    statement::CosignContents contents = *parse_cosign(body);
    if (body.form == statement::Cosign::Form::in_toto) {
      if (std::ranges::count(types, contents.type) > 0) return std::nullopt;
      return std::move(contents.type);
    }
    const std::string_view repository = statement::repository_of(contents.subjects.front().name);
    for (const std::string& pattern : repositories) {
      if (fits_pattern(repository, pattern)) return std::nullopt;
    }
    return std::string(repository);
  }

  bool is_meant_for(const statement::Statement& statement) const override {
    return !find_disallowed(std::get<statement::Cosign>(statement.body));
  }

  Check check_after_limits(const Case& request) const override {
    const auto& body = std::get<statement::Cosign>(request.facts.statement.body);
    const std::optional<std::string> disallowed = find_disallowed(body);
    if (!disallowed) return std::nullopt;
    const bool is_in_toto = body.form == statement::Cosign::Form::in_toto;
    const std::string key = is_in_toto ? "types" : "repositories";
    return breach(request, "cosign." + key, Code::field_not_allowed,
                  key + ": profile " + request.profile.name + " does not allow `" + *disallowed +
                      "`; allowed: " + listed(is_in_toto ? types : repositories));
  }
};

}  // namespace

Result<RulesPointer> read_cosign(Section& section, const Profile& /*profile*/) {
  CosignRules rules;
  QUORATE_TRY(const std::vector<Item> types, section.items("types"));
  for (const Item& item : types) {
    if (!is_printable(item.text) || item.text.find(':') == std::string::npos ||
        item.text.find_first_of("* ") != std::string::npos)
      return section.expected("types", item,
                              "whole URIs without `*`, such as https://slsa.dev/provenance/v1");
    rules.types.push_back(item.text);
  }
  QUORATE_TRY(const std::vector<Item> repositories, section.items("repositories"));
  for (const Item& item : repositories) {
    if (item.text.empty() || !is_printable(item.text) ||
        item.text.find("://") != std::string::npos ||
        statement::repository_of(item.text) != item.text)
      return section.expected(
          "repositories", item,
          "patterns without scheme, tag or digest, such as images.corp.example/shop/*");
    rules.repositories.push_back(item.text);
  }
  QUORATE_CHECK(section.finish());
  if (types.empty() && repositories.empty())
    return section.wrong("a profile for cosign needs `types` or `repositories`");
  return std::make_shared<CosignRules>(std::move(rules));
}

}  // namespace quorate::policy
