// The payload of a statement of kind 50: a change to the people or the policy that all nodes share.
// docs/protocol/changes.md.
//
//   payload    list(entry)                       ascending by name, each name once
//   entry      u8 type ‖ text name ‖ u64 number ‖ raw32 replaces ‖ list(attribute)
//   attribute  u8 field ‖ blob value             ascending, each once

#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "proto/encoding/labelled.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::changes {

using encoding::Hash;

inline constexpr std::string_view change_type = "application/vnd.quorate.change.v1";
inline constexpr std::size_t max_entries = 1000;
// Leaves room for the rest of a statement, or of a pack.
inline constexpr std::size_t max_payload_size = std::size_t{760} * 1024;

// A node that follows a root always has the first two groups. A claim gives only the third.
inline constexpr const char* operators_group = "operators";
inline constexpr const char* timers_group = "timers";
inline constexpr const char* servers_group = "servers";

// The policy's entries have this name, which no person can have.
inline constexpr const char* policy_name = "";

enum class EntryType : std::uint8_t { person = 1, invitation, claim, policy };

enum class Field : std::uint8_t {
  // Of a person or a claim:
  kind = 1,  // `person`, `server` or `timer`
  key,       // an SSH public key blob
  client,    // a client's identity, 32 bytes
  role,      // a client's identity, followed by the name of a role
  group,
  account,  // on servers
  subject,  // `ISSUER:SUBJECT`
  acme,     // the thumbprint of an ACME account
  // Of an invitation:
  token_key,     // an SSH public key blob
  token_client,  // a client's identity
  expires,       // unix seconds, in decimal
  // Of the policy:
  text,
};

struct Attribute {
  Field field;
  std::string value;  // bytes

  friend auto operator<=>(const Attribute&, const Attribute&) = default;
};
using Attributes = std::set<Attribute>;

// The whole state of one name. A person without attributes is dismissed.
struct Entry {
  EntryType type;
  std::string name;
  Attributes attributes = {};
  std::uint64_t number = 0;  // from 1
  Hash replaces = {};        // Head::hash() of the name before this entry

  friend bool operator==(const Entry&, const Entry&) = default;
};
using Entries = std::vector<Entry>;

// The entries must pass check().
Bytes encode(std::span<const Entry> entries);
// Reads only the layout, so that a node can pass on the changes of a newer release. Fails with
// `malformed` or `too_large`.
Result<Entries> decode(ByteView payload);
// Checks the limits, the order, has_known_form() and every value. Fails with `malformed` or
// `too_large`.
Status check(std::span<const Entry> entries);
// Whether the entry has the fields that its type needs, and no others.
bool has_known_form(const Entry& entry);

std::vector<std::string> values_of(const Attributes& attributes, Field field);
// Whether no two names may have the same value of this field.
bool is_exclusive(Field field);

Attribute key_attribute(const ssh::PublicKey& key);
Attribute client_attribute(const ed25519::Point& client);
Attribute role_attribute(const ed25519::Point& client, std::string_view role);
// The two parts of a role's value. Also reads a client's, whose role is empty.
struct ClientAndRole {
  ed25519::Point client;
  std::string role;
};
std::optional<ClientAndRole> client_and_role(const Attribute& attribute);

Entry policy_entry(std::string text);
Entry invitation_entry(std::string name, const ssh::PublicKey& token_key,
                       const ed25519::Point& token_client, std::uint64_t expires_s);
Entry claim_entry(std::string name, const ssh::PublicKey& key, const ed25519::Point& client);

// "group engineers", "key SHA256:...". Printable ASCII.
std::string format(const Attribute& attribute);
// The name, or "the policy".
std::string display_name(const std::string& name);

}  // namespace quorate::changes
