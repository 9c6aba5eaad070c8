// The people, policy and roots of the workload `revocation`, and the commands with which they get
// what can be revoked.

#pragma once

#include <array>

#include "proto/attestation/trust_chain.h"
#include "sim/scenarios/commands/roots.h"
#include "sim/scenarios/revocation/oracle.h"

namespace quorate::sim::lists {

// The roots that the policy has profiles for.
inline constexpr const char* first_lists = "lists";
inline constexpr const char* second_lists = "more-lists";
inline constexpr const char* tls_root = "tls";
inline constexpr const char* sums_root = "sums";
inline constexpr const char* images_root = "images";
inline constexpr const char* trust_root = "trust";

// These may have certificates and releases signed. So may `bystander`, who is never revoked, and
// `last_leaver`, who is revoked only at the end. `mallory` is the adversary with a keeper's key.
inline constexpr std::array users = {"ann", "ben", "cai", "dirk", "eve"};
inline constexpr const char* bystander = "walter";
inline constexpr const char* last_leaver = "zoe";

// What the adversary's node, the first, makes of its notes for a hand-over.
enum class Notes { true_ones, empty, with_own_list_root };

// With `yes`, every certificate is an issuing CA for mutual TLS, and every release has an image
// too.
enum class Integrations { no, yes };

struct Stage {
  // Writes the policy. That of the adversary's node gives ben's key to ann, and so does its ledger.
  explicit Stage(Cluster& its_cluster, Integrations its_integrations = Integrations::no);

  bool create(const std::string& root, const Members& members, Fate fate = {.is_at_once = true});
  // `quorate-node list trust` of every revocation root, at every node that has not had it yet.
  void trust_all_lists();
  std::vector<std::string> list_roots() const;
  void falsify_note(Host host, node::Answer& answer);

  // These tell the oracle, and return whether the command would end with 0.
  bool fetch_certificate(Home& home, const std::string& person, Fate fate = {});
  bool release(Home& home, const std::string& file, Fate fate = {});
  // Has the next trust bundle signed, and brings the whole chain to the nodes.
  bool sign_bundle(Home& home, const std::string& list_root, Fate fate = {});
  void retire(Home& home, const std::string& root, Fate fate = {});

  Cluster& cluster;
  Integrations integrations;
  Oracle oracle{*this};
  Notes notes = Notes::true_ones;
  std::vector<attestation::Envelope> signed_lists;  // the adversary has them all, published or not
  std::vector<attestation::TrustChain::Link> bundles;
  std::map<Host, std::size_t> trusted;  // how many revocation roots
};

// With the approval that an issuing CA needs.
statement::Request complete_request(Cluster& cluster, const std::string& person,
                                    const statement::Statement& statement);

// These begin now, and last an hour.
statement::Statement certificate_statement(const Command& command, const EpochRecord& root);
// A list of one file, or an image under `images_root`, whose hash is 64 times `digit`.
statement::Statement release_statement(const Command& command, const EpochRecord& root,
                                       const std::string& file, char digit);
// Under the profile that `person` has for this root.
statement::Statement list_statement(const Command& command, const EpochRecord& root,
                                    const std::string& person, Bytes payload);
// What follows `before`, which is null for the first.
statement::Statement bundle_statement(const Command& command, const EpochRecord& root,
                                      const attestation::TrustChain::Link* before,
                                      const std::string& list_root,
                                      const std::string& operator_name);

}  // namespace quorate::sim::lists
