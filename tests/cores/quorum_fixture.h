// A quorum in one thread: real node cores over real databases and sealed blobs, a token in memory,
// a clock that the test moves.

#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "node/core/core.h"
#include "proto/statement/statement.h"
#include "sim/world/process.h"
#include "sim/world/setting.h"
#include "tests/node/custody/memory_backend.h"
#include "tests/support/person.h"
#include "tests/support/seeded_entropy.h"
#include "tests/support/temporary_folder.h"

namespace quorate::testing {

inline constexpr std::uint64_t begin_of_time_s = 1'800'000'000;

// One node: what survives a crash, and a core that does not.
class Host {
 public:
  Host(std::string host_name, const std::filesystem::path& folder, const std::string& toml,
       const std::string& policy, std::uint64_t seed)
      : name(std::move(host_name)),
        entropy_(seed),
        identity_(ed25519::SigningKey::draw(entropy_)),
        cosigner_(ed25519::SigningKey::draw(entropy_)),
        toml_(toml),
        policy_(policy),
        process_({config_, folder / "node.db", sql::real_files(), token, entropy_, identity_,
                  cosigner_}) {
    std::filesystem::create_directories(folder);
  }
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  // Everything that was in memory is gone; disk and token are as they were.
  void crash() { process_.kill(); }
  Status start(const node::Now& now, node::ClockConfirmation word = node::ClockConfirmation::none) {
    QUORATE_TRY(config_, config::parse(toml_, "node.toml"));
    QUORATE_TRY(node::PolicyFiles policy, sim::read_policy(policy_, pinned_keys));
    return process_.start(std::move(policy), now, word);
  }
  // As after SIGHUP.
  Status reload(std::string policy, const node::Now& now) {
    policy_ = std::move(policy);
    return core().reload(sim::read_policy(policy_, pinned_keys), now);
  }
  Result<std::vector<std::string>> reload_all(std::string toml, std::string policy,
                                              const node::Now& now) {
    const auto read = [&]() -> Result<node::NodeFiles> {
      QUORATE_TRY(config::NodeConfig config, config::parse(toml, "node.toml"));
      QUORATE_TRY(node::PolicyFiles files, sim::read_policy(policy, pinned_keys));
      return node::NodeFiles{std::move(config), std::move(files)};
    };
    QUORATE_TRY(std::vector<std::string> needs_restart, core().reload_all(read(), now));
    toml_ = std::move(toml);
    policy_ = std::move(policy);
    return needs_restart;
  }
  const std::string& policy() const { return policy_; }
  // Nothing: it waits for a provider's keys.
  std::optional<node::Answer> handle(const ed25519::Point& client, node::Call call,
                                     const node::Now& now) {
    return process_.call(client, std::move(call), now);
  }
  bool is_up() const { return process_.is_up(); }
  node::Core& core() { return process_.core(); }
  store::Store& store() { return process_.store(); }
  std::uint64_t records() { return core().ledger().tree().value().size; }
  const ed25519::Point& identity() const { return identity_.public_key(); }
  const ed25519::SigningKey& signing_key() const { return identity_; }
  void set_toml(std::string toml) { toml_ = std::move(toml); }
  const std::string& toml() const { return toml_; }

  std::string name;
  MemoryBackend token;
  std::map<std::string, std::string> pinned_keys;  // by issuer

 private:
  SeededEntropy entropy_;
  ed25519::SigningKey identity_;
  ed25519::SigningKey cosigner_;
  std::string toml_;
  std::string policy_;
  config::NodeConfig config_;
  sim::NodeProcess process_;
};

class QuorumFixture {
 public:
  explicit QuorumFixture(std::size_t nodes = 3, std::uint64_t seed = 1)
      : entropy(seed),
        desk(ed25519::SigningKey::draw(entropy)),
        administrator{ed25519::SigningKey::draw(entropy)},
        requester{ed25519::SigningKey::draw(entropy)},
        carol{ed25519::SigningKey::draw(entropy)},
        dave{ed25519::SigningKey::draw(entropy)},
        second_key_of_carol{ed25519::SigningKey::draw(entropy)},
        second_key_of_requester{ed25519::SigningKey::draw(entropy)} {
    const std::vector<std::string> names = {"alpha", "bravo",   "charlie", "delta",
                                            "echo",  "foxtrot", "golf",    "hotel",
                                            "india", "juliett", "kilo"};
    for (std::size_t i = 0; i < nodes; ++i) {
      hosts.push_back(std::make_unique<Host>(names[i], folder / names[i], toml(names[i]), policy(),
                                             seed * 100 + i));
      start(i);
    }
  }
  QuorumFixture(const QuorumFixture&) = delete;
  QuorumFixture& operator=(const QuorumFixture&) = delete;

  node::Now now() const {
    return {clock_ms, {static_cast<std::int64_t>(clock_ms - begin_of_time_s * 1000), 0}};
  }
  std::uint64_t now_s() const { return clock_ms / 1000; }
  void start(std::size_t host) {
    const Status started = hosts[host]->start(now());
    ASSERT_TRUE(started.has_value()) << started.error().message;
  }
  node::Answer call(std::size_t host, node::Call what) {
    return hosts[host]->handle(desk.public_key(), std::move(what), now()).value();
  }

  // A further client of every node, without roles. It belongs to the person of its name.
  ed25519::Point add_client(const std::string& name);

  Bytes propose(const std::string& name, const std::string& purpose, std::uint16_t threshold);
  // Leads the ceremony with the client's core. nullopt where it failed.
  std::optional<ceremony::EpochRecord> create_root(const std::string& name,
                                                   const std::string& purpose,
                                                   std::uint16_t threshold = 2);

  // An encoded request for the statement, with the requester's evidence and perhaps an approval.
  Bytes request_for(const statement::Statement& asked, const Person& who,
                    const Person* approver = nullptr) const;
  statement::Statement file_statement(const ceremony::EpochRecord& root);
  statement::Statement certificate_statement(const ceremony::EpochRecord& root);

  // Round one and two with the given hosts, by hand.
  std::vector<frost::Commitment> commitments(const ceremony::EpochRecord& root,
                                             const std::vector<std::size_t>& chosen);
  node::Answer sign(std::size_t host, const ceremony::EpochRecord& root, const Bytes& request,
                    const std::vector<frost::Commitment>& commitments) {
    return call(host, node::SignCall{request, root.root_id(), root.members.epoch,
                                     frost::encoded(commitments)});
  }
  // One node's whole answer to a request, with fresh commitments of it and the next host.
  node::Answer sign_with(std::size_t host, const ceremony::EpochRecord& root,
                         const Bytes& request) {
    const std::size_t other = host == 0 ? 1 : 0;
    return sign(host, root, request,
                commitments(root, {std::min(host, other), std::max(host, other)}));
  }

  TemporaryFolder folder;  // outlives the hosts
  SeededEntropy entropy;
  ed25519::SigningKey desk;  // the client
  Person administrator;
  Person requester;
  Person carol, dave, second_key_of_carol;  // approvers
  Person second_key_of_requester;           // who is an approver as well
  Bytes terms;                              // of the roots that are proposed
  std::uint64_t clock_ms = begin_of_time_s * 1000;
  std::vector<std::unique_ptr<Host>> hosts;

  // What all nodes allow: `requester` alone; releases with the word of an approver.
  std::string policy() const;

 private:
  std::string toml(const std::string& name) const;
};

inline Code code_of(const node::Answer& answer) {
  const auto* refused = std::get_if<node::Refused>(&answer);
  EXPECT_NE(refused, nullptr) << "not a refusal";
  return refused == nullptr ? Code::internal : refused->refusal.error.code;
}

}  // namespace quorate::testing
