#include "proto/requester/people_parts.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <random>

#include "proto/requester/recorded_people.h"

namespace quorate::requester {
namespace {

class PeopleParts : public ::testing::Test {
 protected:
  static constexpr std::size_t size = 300;

  // Returns the texts of the new records.
  std::vector<std::string> record() {
    std::map<std::string, std::vector<std::string>> keys;
    for (const auto& [key, name] : owners) keys[name].push_back(key);
    auto whole = nlohmann::json::parse(
        R"({"groups":[{"members":[],"name":"all"}],"issuers":[],"persons":[]})");
    for (const auto& [name, its] : keys) {
      whole["persons"].push_back({{"keys", its}, {"name", name}});
      whole["groups"][0]["members"].push_back(name);
    }
    const PeopleChange change = plan_change(whole.dump(), in_force, {}, size);
    in_force = change.parts;
    std::vector<std::string> texts;
    for (const std::size_t index : change.to_record) texts.push_back(in_force.at(index));
    ledger.insert(ledger.end(), texts.begin(), texts.end());
    return texts;
  }
  RecordedPeople read(const std::function<bool(const std::string&)>& is_missing) const {
    RecordedPeople people;
    for (const std::string& text : ledger)
      people.see(ledger::salted_hash({}, bytes_of(text)),
                 is_missing(text) ? ByteView() : bytes_of(text));
    return people;
  }
  void admit(int count) {
    for (int i = 0; i < count; ++i) owners["key" + std::to_string(i)] = "p" + std::to_string(i);
    record();
  }

  std::map<std::string, std::string> owners;
  std::vector<std::string> in_force;
  std::vector<std::string> ledger;
};

TEST_F(PeopleParts, AnAdmissionIsRecordedAloneAndADismissalWithItsPart) {
  admit(200);
  owners["new"] = "zoe";
  EXPECT_EQ(nlohmann::json::parse(record().at(0)).at("persons").dump(),
            R"([{"groups":["all"],"keys":["new"],"name":"zoe"}])");
  owners.erase("key7");
  const std::vector<std::string> texts = record();
  ASSERT_EQ(texts.size(), 1U);
  EXPECT_LT(texts[0].size(), 2 * size);
  EXPECT_EQ(record(), texts) << "a start stores nothing";
}

TEST_F(PeopleParts, AreReadAsTheyWereWrittenAlsoIfTheReplacedOnesAreErased) {
  for (unsigned seed = 0; seed < 60; ++seed) {
    std::mt19937 draw(seed);
    if (draw() % 20 == 0) owners.clear();
    if (draw() % 20 == 0 && !in_force.empty()) in_force.pop_back();  // the node has lost it
    for (auto changes = draw() % 12; changes > 0; --changes)
      owners["key" + std::to_string(draw() % 60)] = "p" + std::to_string(draw() % 30);
    owners.erase("key" + std::to_string(draw() % 60));
    record();
    const RecordedPeople people = read([&](const std::string& text) {
      return seed % 2 == 0 && std::ranges::count(in_force, text) == 0;
    });
    ASSERT_TRUE(people.is_complete()) << seed;
    for (int i = 0; i < 60; ++i) {
      const std::string key = "key" + std::to_string(i);
      ASSERT_EQ(people.in_force().owner_of(key), owners.contains(key) ? owners[key] : "") << seed;
    }
  }
}

TEST_F(PeopleParts, AreIncompleteWithoutAnyTextInForce) {
  admit(30);
  for (const char* key : {"key1", "key9"}) {
    owners.erase(key);
    record();
  }
  for (const std::string& lost : in_force)
    EXPECT_FALSE(read([&](const std::string& text) { return text == lost; }).is_complete()) << lost;
}

}  // namespace
}  // namespace quorate::requester
