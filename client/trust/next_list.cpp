#include "client/trust/next_list.h"

#include <algorithm>
#include <map>

#include <nlohmann/json.hpp>

#include "proto/statement/canonical_json.h"

namespace quorate::trust {

using statement::RevocationContents;
using statement::RevocationEntry;
using statement::RevocationType;

namespace {

// Ascending as a list is.
using Entries = std::map<std::pair<RevocationType, std::string>, std::uint64_t>;

nlohmann::json json_of(RevocationType type, const std::string& value, std::uint64_t until) {
  return {{"type", name(type)}, {"until", until}, {"value", value}};
}

// As it stands in the list, with its comma.
std::size_t size_of(const RevocationEntry& entry) {
  return statement::canonical(json_of(entry.type, entry.value, entry.until)).size() + 1;
}

// What this list does not take stays in `waiting`.
void add(Entries& entries, std::vector<RevocationEntry>& waiting) {
  std::size_t added = 0;
  std::vector<RevocationEntry> left;
  for (RevocationEntry& entry : waiting) {
    const auto found = entries.find({entry.type, entry.value});
    if (found != entries.end()) {
      found->second = std::max(found->second, entry.until);
      continue;
    }
    const std::size_t size = size_of(entry);
    if (added + size > new_entries_limit) {
      left.push_back(std::move(entry));
      continue;
    }
    added += size;
    entries.emplace(std::pair(entry.type, entry.value), entry.until);
  }
  waiting = std::move(left);
}

}  // namespace

Result<Bytes> next_list(const std::vector<RevocationContents>& held,
                        std::vector<RevocationEntry>& waiting, const ListTimes& times) {
  std::uint64_t number = 0;
  std::string list = times.list;
  Entries entries;
  for (const RevocationContents& one : held) {
    if (times.issued < one.issued) {
      return fail(Code::field_not_allowed,
                  "this machine's clock is behind: the newest list was issued later than now");
    }
    number = std::max(number, one.number);
    list = one.list;
    for (const RevocationEntry& entry : one.entries) {
      std::uint64_t& until = entries[{entry.type, entry.value}];
      until = std::max(until, entry.until);
    }
  }
  add(entries, waiting);
  nlohmann::json array = nlohmann::json::array();
  for (const auto& [what, until] : entries) {
    if (until > times.issued) array.push_back(json_of(what.first, what.second, until));
  }
  const std::string text = statement::canonical({{"entries", std::move(array)},
                                                 {"issued", times.issued},
                                                 {"list", list},
                                                 {"next_update", times.next_update},
                                                 {"number", number + 1},
                                                 {"v", 1}});
  constexpr std::size_t room_for_the_statement = 1024;
  if (text.size() + room_for_the_statement > statement::largest_statement) {
    return fail(Code::too_large,
                "the revocation list is full: wait until entries end, or create another revocation "
                "root, which has a list of its own");
  }
  const ByteView bytes = bytes_of(text);
  // What a person typed stands there now: the one reader says whether it is right.
  QUORATE_TRY(const RevocationContents contents, statement::parse_revocation(bytes));
  QUORATE_CHECK(statement::check_times(contents));
  return Bytes(bytes.begin(), bytes.end());
}

}  // namespace quorate::trust
