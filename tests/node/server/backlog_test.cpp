#include "node/server/rsa_queue.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate::server {
namespace {

struct Letter {
  char value;
  bool goes_with(const Letter& other) const { return value == other.value; }
};

std::vector<Letter> letters_of(const std::string& text) {
  std::vector<Letter> letters;
  for (const char value : text) letters.push_back({value});
  return letters;
}

std::string word_of(const std::vector<Letter>& letters) {
  std::string word;
  for (const Letter& letter : letters) word += letter.value;
  return word + " ";
}

TEST(Backlog, TheOldestPieceGoesFirstWithAsManyOfItsKindAsAreAllowed) {
  Backlog<Letter> backlog({.threads = 1, .together = 3});
  backlog.add(letters_of("abaaba"));
  std::string done;
  for (int i = 0; i < 6; ++i) backlog.work_off([&](const auto& taken) { done += word_of(taken); });
  EXPECT_EQ(done, "aaa bb a ");
}

TEST(Backlog, AThreadLeavesTheirShareToIdleOnesAndNoneToBusyOnes) {
  Backlog<Letter> backlog({.threads = 2, .together = 32});
  backlog.add(letters_of("aaaaa"));
  std::string done;
  backlog.work_off([&](const auto& first) {
    done += word_of(first);
    backlog.add(letters_of("aa"));
    backlog.work_off([&](const auto& second) { done += word_of(second); });
  });
  EXPECT_EQ(done, "aaa aaaa ");
}

}  // namespace
}  // namespace quorate::server
