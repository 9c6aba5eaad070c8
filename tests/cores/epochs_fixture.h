// Seven node cores, of which the first three hold the root `files`, 2 of 3; and the real leader
// between them, with a relay that a test may make hostile.

#pragma once

#include <functional>
#include <set>

#include "client/ceremony/dealer.h"
#include "client/ceremony/proposal.h"
#include "tests/cores/quorum_fixture.h"

namespace quorate::testing {

using Hosts = std::vector<std::size_t>;
inline constexpr std::uint64_t day_ms = std::uint64_t{24} * 3600 * 1000;

class EpochsFixture : public QuorumFixture, public ::testing::Test {
 public:
  using Record = ceremony::EpochRecord;
  using Proposal = ceremony::Proposal;
  using End = std::variant<ceremony::Finished, ceremony::Failed>;
  // What the leader is told in place of the host's answer; nothing: silence.
  using Relay = std::function<std::optional<node::Answer>(std::size_t host, const ceremony::Call&)>;

  EpochsFixture();

  std::vector<ed25519::Point> identities(const Hosts& chosen) const;
  Proposal creation(const std::string& name);
  Proposal refresh(const Record& base);
  Proposal timed_refresh(const Record& base);
  Proposal reshare(const Record& base, std::uint16_t threshold, const Hosts& members);
  Proposal import_of(const std::string& name, const Hosts& members,
                     const std::string& purpose = "file");
  // With all signatures that its kind needs.
  ceremony::call::Open opening(const Proposal& proposal) const;

  End lead(const Proposal& proposal, const Relay& relay = {},
           ceremony::Begin begin = ceremony::Begin::from_scratch);
  // Throws where it fails.
  ceremony::Finished finish(const Proposal& proposal, const Relay& relay = {},
                            ceremony::Begin begin = ceremony::Begin::from_scratch);
  // All confirm, and nobody is shown the certificate.
  ceremony::SignedTranscript certify(const Proposal& proposal);
  // The dealer seals rubbish for the receiver at this place of the target.
  Relay cheating(const Proposal& proposal, std::size_t dealer, std::size_t index);

  // The state that it answers with, the name of its refusal's code, or `message`.
  std::string step(std::size_t host, const ceremony::Call& what);
  node::Description describe(std::size_t host);
  node::RootLine line_at(std::size_t host, const std::string& name = "files");
  // `signed` where these make a signature under the key of `root`; else the first refusal's code.
  std::string signing(const Record& record, const Hosts& signers);

  void restart(std::size_t host);
  void configure(const std::string& line);  // of every node.toml
  void back_up(std::size_t host);
  void restore(std::size_t host);  // its database; the token stays as it is

  ed25519::SigningKey key_in_use;
  Record root;
};

}  // namespace quorate::testing
