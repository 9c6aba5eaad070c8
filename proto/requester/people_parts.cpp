#include "proto/requester/people_parts.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "crypto/base/invariant.h"
#include "platform/text/read_json.h"
#include "proto/requester/recorded_people.h"

namespace quorate::requester {
namespace {

using nlohmann::json;

// The persons and groups, by their list and name. A person names its groups, since a group's
// members would change with every admission.
using Entries = std::map<std::pair<std::string, std::string>, json>;

Entries take_entries(json& whole) {
  QUORATE_INVARIANT(whole.is_object());  // we wrote its text ourselves
  Entries entries;
  for (json& person : whole["persons"]) {
    json& entry = entries[{"persons", person["name"]}];
    entry = std::move(person);
  }
  for (json& group : whole["groups"]) {
    for (const json& name : group["members"])
      entries[{"persons", name}]["groups"].push_back(group["name"]);
    group.erase("members");
    entries[{"groups", group["name"]}] = group;
  }
  whole.erase("groups");
  whole["persons"] = json::array();
  return entries;
}

json empty_part() { return {{"persons", json::array()}}; }

struct StoredPart {
  std::string text = {};
  json body = {};  // without the three numbers
  std::uint64_t revision = 0;
  std::uint64_t sum = 0;
};

// In their order. Empty unless the texts are all parts of one policy.
std::vector<StoredPart> read_parts(std::span<const std::string> texts) {
  std::vector<StoredPart> parts(texts.size());
  std::uint64_t revisions = 0;
  std::uint64_t last_sum = 0;
  for (const std::string& text : texts) {
    json body = json_or_null(text);
    std::vector<std::uint64_t> numbers;
    for (const char* key : {"part", "revision", "sum"}) {
      if (!body.contains(key) || !body[key].is_number_unsigned()) return {};
      numbers.push_back(body[key]);
      body.erase(key);
    }
    if (numbers[0] >= parts.size() || !parts[numbers[0]].text.empty()) return {};
    parts[numbers[0]] = {text, std::move(body), numbers[1], numbers[2]};
    revisions += numbers[1];
    last_sum = std::max(last_sum, numbers[2]);
  }
  if (revisions != last_sum) return {};
  return parts;
}

// Takes from `entries` those that the part has, as they are now.
json updated_part(const json& before, Entries& entries, std::size_t max_size) {
  json body = empty_part();
  std::size_t size = 0;
  for (const auto& [list, items] : before.items()) {
    for (const json& item : items) {
      if (!item.contains("name") || !item["name"].is_string()) continue;
      const auto entry = entries.find({list, item["name"]});
      if (entry == entries.end() || size > max_size) continue;
      size += entry->second.dump().size();
      body[list].push_back(std::move(entries.extract(entry).mapped()));
    }
  }
  return body;
}

// New entries go into empty parts, so that no other entry is stored again.
void distribute_entries(Entries entries, std::vector<json>& bodies, std::size_t max_size) {
  const json empty = empty_part();
  std::size_t index = 0;
  std::size_t size = max_size;
  for (auto& [key, entry] : entries) {
    if (size >= max_size) {
      ++index;
      while (index < bodies.size() && bodies[index] != empty) ++index;
      if (index == bodies.size()) bodies.push_back(empty);
      size = 0;
    }
    size += entry.dump().size();
    bodies[index][key.first].push_back(std::move(entry));
  }
}

void see_part(RecordedPeople& people, std::string_view text) {
  people.see(ledger::salted_hash({}, bytes_of(text)), bytes_of(text));
}

// Releases up to 611317e7 take each part for a whole policy. If it gives somebody a credential of a
// person in another part, they take that person for renamed, until they see that part again.
std::set<std::size_t> parts_of_former_holders(const PeopleChange& change,
                                              std::vector<std::string_view> earlier) {
  RecordedPeople changed;
  RecordedPeople all;
  earlier.insert(earlier.end(), change.parts.begin(), change.parts.end());
  for (const std::string_view text : earlier) see_part(all, text);
  for (const std::size_t index : change.to_record) see_part(changed, change.parts[index]);
  std::set<std::size_t> parts;
  for (const auto& [name, person] : changed.persons()) {
    for (const std::string& credential : person.credentials) {
      for (const std::string& holder : all.holders(credential)) {
        const std::optional<std::uint64_t> part = all.find(holder)->part;
        if (part && part != person.part && *part < change.parts.size()) parts.insert(*part);
      }
    }
  }
  return parts;
}

}  // namespace

PeopleChange plan_change(const std::string& whole, std::span<const std::string> in_force,
                         std::span<const std::string> replaced, std::size_t size) {
  if (whole.size() <= size) return {{whole}, {0}};
  std::vector<StoredPart> stored = read_parts(in_force);
  std::vector<json> bodies;
  Entries entries = take_entries(bodies.emplace_back(json_or_null(whole)));
  for (std::size_t i = 1; i < stored.size(); ++i)
    bodies.push_back(updated_part(stored[i].body, entries, 2 * size));
  distribute_entries(std::move(entries), bodies, size);

  std::vector<std::string_view> earlier(replaced.begin(), replaced.end());
  if (stored.empty()) earlier.insert(earlier.end(), in_force.begin(), in_force.end());
  stored.resize(bodies.size());
  auto newest = static_cast<std::size_t>(std::ranges::max_element(stored, {}, &StoredPart::sum) -
                                         stored.begin());
  std::uint64_t sum = stored[newest].sum;
  PeopleChange change;
  for (std::size_t i = 0; i < bodies.size(); ++i) {
    if (bodies[i] == stored[i].body) {
      change.parts.push_back(stored[i].text);
      continue;
    }
    bodies[i].update({{"part", i}, {"revision", stored[i].revision + 1}, {"sum", ++sum}});
    change.parts.push_back(bodies[i].dump());
    change.to_record.push_back(i);
    earlier.emplace_back(stored[i].text);
    newest = i;
  }
  if (!change.to_record.empty()) {
    for (const std::size_t index : parts_of_former_holders(change, std::move(earlier)))
      change.to_record.push_back(index);
  }
  // Only the newest part has the sum by which a reader knows that it has all.
  if (change.to_record.empty() || change.to_record.back() != newest)
    change.to_record.push_back(newest);
  return change;
}

std::optional<std::vector<std::string>> plan_addition(const std::string& added,
                                                      const std::string& newest, std::size_t count,
                                                      std::span<const std::string> replaced,
                                                      std::size_t size) {
  const json last = json_or_null(newest);
  if (!last.contains("sum") || !last["sum"].is_number_unsigned()) return std::nullopt;
  RecordedPeople former;
  RecordedPeople newcomers;
  for (const std::string& text : replaced) see_part(former, text);
  see_part(newcomers, added);
  for (const auto& [name, person] : newcomers.persons()) {
    for (const std::string& credential : person.credentials) {
      if (!former.holders(credential).empty()) return std::nullopt;
    }
  }

  std::vector<json> bodies;
  Entries entries = take_entries(bodies.emplace_back(json_or_null(added)));
  std::erase_if(entries, [](const auto& entry) { return entry.first.first != "persons"; });
  distribute_entries(std::move(entries), bodies, size);
  const std::uint64_t sum = last["sum"];
  std::vector<std::string> parts;
  for (std::size_t i = 1; i < bodies.size(); ++i) {
    bodies[i].update({{"part", count + i - 1}, {"revision", 1}, {"sum", sum + i}});
    parts.push_back(bodies[i].dump());
  }
  return parts;
}

}  // namespace quorate::requester
