#pragma once

#include <gtest/gtest.h>

#include "crypto/ed25519/signing_key.h"
#include "node/setup/first_files.h"
#include "node/setup/people.h"

namespace quorate::setup::example {

using Words = std::vector<std::string>;

template <typename T>
T must(Result<T> result) {
  if (!result) throw std::runtime_error(result.error().message);
  return *std::move(result);
}

template <typename T>
std::string refusal(const Result<T>& result) {
  return result ? "it was accepted" : result.error().message;
}

inline testing::AssertionResult has(const std::string& text, const std::string& part) {
  if (text.find(part) != std::string::npos) return testing::AssertionSuccess();
  return testing::AssertionFailure() << "`" << part << "` is not in:\n" << text;
}

inline ed25519::Point point(int number) {
  SecretBytes<32> seed;
  std::ranges::fill(seed.writable(), static_cast<std::uint8_t>(number));
  return ed25519::SigningKey(seed).public_key();
}

inline ssh::PublicKey key(int number) { return ssh::PublicKey::of(point(100 + number)); }

inline wire::PersonCard card_of(const std::string& name, int number) {
  return {name, point(number), {key(number)}};
}

inline config::InitialConfig node_called(const std::string& name,
                                         const std::string& operator_name) {
  return {name, "acme", operator_name, name + ".example:7201", {}};
}

// alice is the admin, with the number 1; olga runs the node, with the key 3.
inline InitialSettings usual() {
  InitialSettings beginning;
  beginning.usual_domain = "corp.example";
  beginning.admins = {card_of("alice", 1)};
  beginning.timers = {card_of("timer", 2)};
  beginning.operator_key = key(3);
  return beginning;
}

inline setup::Folder alpha(const InitialSettings& beginning = usual()) {
  return must(first_files(node_called("alpha", "olga"), beginning)).folder;
}

inline setup::Folder changed(const setup::Folder& now, const setup::Changes& changes) {
  setup::Texts texts = now.texts;
  for (const auto& [path, text] : changes) {
    texts.erase(path);
    if (text) texts[path] = *text;
  }
  return must(parse_folder(texts));
}

inline setup::Folder with(const setup::Folder& now, const wire::PersonCard& card,
                          const Words& groups, SecondCard second = SecondCard::refuse) {
  return changed(now, must(admit(now, {{card}, {}, {groups}, second})).changes);
}

}  // namespace quorate::setup::example
