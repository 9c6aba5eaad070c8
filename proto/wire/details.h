// What a node tells of its files, for clients to compare or to act on: who the caller is, digests
// of profiles and groups, providers to log in with, and which root replaces which. All of it is one
// node's word. A client acts on a login or a successor only when a threshold of members say the
// same.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/wire/forward.h"

namespace quorate::wire {

inline constexpr std::size_t max_digests = 1'024;
inline constexpr std::size_t max_logins = 16;
inline constexpr std::size_t max_successors = 256;

struct Caller {
  std::string client;                 // empty: a guest
  std::vector<std::string> roles{};   // of the client
  std::string person{};               // empty: not known
  std::vector<std::string> groups{};  // that have this person as a member
  std::vector<std::string> keys{};    // that person's, as SHA256: fingerprints

  bool is_guest() const { return client.empty(); }
  friend bool operator==(const Caller&, const Caller&) = default;
};

struct ProfileDigest {
  std::string name;
  std::string root;
  ByteArray<32> hash;

  friend bool operator==(const ProfileDigest&, const ProfileDigest&) = default;
};

struct GroupDigest {
  std::string name;
  ByteArray<32> hash;                  // over its members, what identifies them, and its claims
  std::vector<std::string> members{};  // only for clients with the role `operator` or `auditor`

  friend bool operator==(const GroupDigest&, const GroupDigest&) = default;
};

// An identity provider for `quorate login`, and the SSH certificate that a login may ask for.
struct Login {
  std::string issuer;  // its URL
  std::string client_id;
  std::vector<std::string> scopes;  // beside `openid`
  std::string root;
  std::string profile;
  std::string principal;  // with its placeholders, such as {oidc.email.local}
  std::string key_id;     // the same; empty: any
  std::uint64_t validity_s;
  std::vector<std::string> extensions;
  std::string trusted_email_claim = {};  // these two as in statement::Naming
  std::string account_claim = {};
  bool takes_lower_case = false;  // not sent: the node has the feature `accounts`

  friend bool operator==(const Login&, const Login&) = default;
};

struct Successor {
  std::string root;
  std::string by;
  std::optional<ByteArray<32>> id;  // of `by`; none: this node is no member of it
  std::uint64_t renewals_from;      // unix seconds; 0: not yet decided

  friend bool operator==(const Successor&, const Successor&) = default;
};

// Each list ascends by its first member.
struct Details {
  Caller caller;
  std::vector<ProfileDigest> profiles{};
  std::vector<GroupDigest> groups{};
  std::vector<Login> logins{};
  std::vector<Successor> successors{};
  // Administrators and operators whom only node.toml names, for those who see the groups' members.
  std::vector<std::string> other_people{};
  std::optional<ByteArray<32>> follows{};
  std::vector<std::string>
      operator_keys{};  // as fingerprints, for those who see the groups' members
  std::string offer{};  // printable; client/changes/founding.h

  friend bool operator==(const Details&, const Details&) = default;
};

// A node's details on the wire: what one side writes and the other reads.

// Refuses with `too_large` beyond the limits above, and with `malformed` for a list that does
// not ascend, a hash of another size, a root or profile that is no name, and a text that is not
// printable ASCII. So all that it returns may be printed.
Result<wire::Details> decode(const v1::Details& message);

// decode() accepts the result, if roots and profiles are names. Lists are sorted and texts made
// printable. A list beyond its limit is left out whole, since a part of it would look like a
// difference between nodes.
v1::Details message_of(const wire::Details& node_details);

// Leaves out of a description what keeps it from fitting a frame, in this order: the groups'
// members, the digests, the cards, all details.
void fit_description(v1::Answer& answer);

}  // namespace quorate::wire
