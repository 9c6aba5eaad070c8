// [profile.file]: the rules for signatures over files.

#include <algorithm>

#include <nlohmann/json.hpp>

#include "node/policy/rules.h"
#include "proto/statement/kinds.h"

namespace quorate::policy {

using nlohmann::json;

namespace {

struct FileRules final : Rules {
  std::vector<std::string> namespaces;
  std::optional<std::uint64_t> max_size;

  json to_json() const override;
  std::string describe(const Profile& profile) const override;
  Check check_before_limits(const Case& context) const override;
  Check check_after_limits(const Case& context) const override;
};

json FileRules::to_json() const {
  return {{"max_size", max_size ? json(*max_size) : json(nullptr)}, {"namespaces", namespaces}};
}

std::string FileRules::describe(const Profile& /*profile*/) const {
  return entry("namespaces", listed(namespaces)) +
         entry("size",
               max_size ? "at most " + std::to_string(*max_size) + " bytes, as the requester says"
                        : "any");
}

Check FileRules::check_before_limits(const Case& context) const {
  const std::string& name_space =
      std::get<statement::File>(context.facts.statement.body).name_space;
  if (std::ranges::find(namespaces, name_space) != namespaces.end()) return std::nullopt;
  return breach(context, "file.namespaces", Code::namespace_not_allowed,
                "namespace " + name_space + " is not in profile " + context.profile.name +
                    "; allowed: " + listed(namespaces));
}

Check FileRules::check_after_limits(const Case& context) const {
  const std::uint64_t size = std::get<statement::File>(context.facts.statement.body).size;
  if (!max_size || size <= *max_size) return std::nullopt;
  return breach(context, "file.max_size", Code::field_not_allowed,
                "profile " + context.profile.name + " allows files of at most " +
                    std::to_string(*max_size) + " bytes; " +
                    (size == statement::unknown_size
                         ? "the requester does not know the size of this one"
                         : "the requester says that this one has " + std::to_string(size)));
}

}  // namespace

Result<RulesPointer> read_file(Section& section, const Profile& /*profile*/) {
  FileRules rules;
  QUORATE_TRY(const std::vector<Item> items, read_list(section, "namespaces", "one namespace"));
  for (const Item& item : items) {
    if (statement::is_reserved_namespace(item.text)) {
      return section.expected("namespaces", item,
                              "namespaces other than `krl` and those beginning with `quorate-`, "
                              "which are reserved");
    }
    if (!statement::is_namespace(item.text)) {
      return section.expected("namespaces", item, "1 to 64 of A-Z, a-z, 0-9 and ._@:/+-");
    }
    rules.namespaces.push_back(item.text);
  }
  if (section.has("max_size")) {
    QUORATE_TRY(rules.max_size, section.size_bytes("max_size"));
  }
  QUORATE_CHECK(section.finish());
  return std::make_shared<FileRules>(std::move(rules));
}

}  // namespace quorate::policy
