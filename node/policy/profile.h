// What a policy file says, once it was read: persons, groups, issuers and profiles. Whoever holds a
// Contents holds one that load() found sound: every name is known. It may still lack the people
// that a profile needs, and `warnings` then says so.

#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "node/policy/hours.h"
#include "node/policy/rate_limits.h"
#include "proto/acme/order.h"
#include "proto/ledger/salted_hash.h"
#include "proto/oidc/discovery.h"
#include "proto/ssh/ssh_key.h"
#include "proto/statement/statement.h"
#include "proto/statement/template.h"
#include "proto/wire/details.h"

namespace quorate::policy {

// [profile.acme]: how subscribers of ACME prove control of their names. The node's core asks:
//
//   evidence.person = policy.person_of_account(thumb);       no other field is read
//   Facts facts{statement, judgement, now_s, list};
//   facts.way = RequestPath::order;                           stamp and look; `finalize` at sign
//   Decision decision = policy.judge(facts, limits);          3xx; only `sign` takes the charges
//   const AcmeRules* rules = policy.acme_rules(root, profile);    not null if evaluate() agreed

struct AcmeRules {
  enum class Accounts {
    any,    // whoever proves control
    caa,    // and a CAA record names his account, which only a validation can tell
    listed  // and he is a member of the profile's groups
  };
  static constexpr std::uint32_t all_views = UINT32_MAX;

  Accounts accounts = Accounts::any;
  std::string identity;  // the CA's name in CAA and dns-persist-01 records; empty: CAA is not read
  std::vector<acme::Method> methods;   // in the file's order
  std::optional<std::uint32_t> views;  // as written: views_needed() says what it means
  Rate per_name{20, 86'400};

  bool caa_must_pin_account() const { return accounts == Accounts::caa; }
  acme::Methods method_bits() const {
    acme::Methods bits = 0;
    for (const acme::Method method : methods) bits |= acme::bit(method);
    return bits;
  }
  // How many members must have seen each name.
  std::uint32_t views_needed(std::uint32_t threshold, std::uint32_t members) const {
    return std::max(threshold, std::min(views.value_or(0), members));
  }
};

using statement::Identity;
using statement::Template;

// Where something stands.
struct Location {
  std::string file;
  std::size_t line = 0;

  std::string text() const { return file + ":" + std::to_string(line); }
};

// A person as an issuer knows him.
struct Subject {
  std::string issuer;  // its name in this file
  std::string subject;

  friend auto operator<=>(const Subject&, const Subject&) = default;
};

struct Person {
  std::string name;
  std::vector<ssh::PublicKey> keys;
  std::vector<Subject> subjects;
  std::vector<std::string> accounts{};  // of ACME, by their keys' thumbprints
  std::string own_account = name;       // for {account}; empty: none

  bool is_known_to(const std::string& issuer) const;
  bool has_fido_key() const;
  friend bool operator==(const Person&, const Person&) = default;
};

// What one of a claim's values must be.
struct ClaimTest {
  enum class Match { exactly, as_pattern };  // pattern.h

  std::string claim;
  std::string value;
  Match match;

  friend bool operator==(const ClaimTest&, const ClaimTest&) = default;
};

// Whoever's token passes all of the tests.
struct ClaimRule {
  std::string issuer;
  std::vector<ClaimTest> tests;

  friend bool operator==(const ClaimRule&, const ClaimRule&) = default;
};

struct Group {
  std::string name;
  std::vector<std::string> members;
  std::vector<ClaimRule> claims;
  std::set<std::string> member_set;  // the same as `members`

  bool has_member(const std::string& person) const;
  friend bool operator==(const Group&, const Group&) = default;
};

enum class Evidence { key, key_touch, key_verified, oidc, key_and_oidc };
// `key`, `key-touch`, ...
std::string_view name(Evidence evidence);
constexpr bool takes_token(Evidence evidence) {
  return evidence == Evidence::oidc || evidence == Evidence::key_and_oidc;
}
constexpr bool takes_key(Evidence evidence) { return evidence != Evidence::oidc; }

class Rules;  // rules.h

struct ApprovalRule {
  std::uint64_t count;
  std::vector<std::string> groups;
  std::uint64_t within_s;
  Evidence evidence;  // one of the three of a key
  std::size_t line;
};

// `requester.client`. Its tokens count only in the profiles that name it, and those take no others.
struct OAuthClient {
  std::string url;  // of its provider, since each operator chooses the issuer's name
  std::string id;

  friend bool operator==(const OAuthClient&, const OAuthClient&) = default;
};

struct Profile {
  std::string name;
  std::string root;
  std::vector<std::string> later_roots;  // that replace `root`, the nearest first
  statement::Kind kind;
  std::uint64_t ttl_s;
  bool needs_fresh_list;
  std::vector<std::string> groups;  // of requesters; none where any ACME account may ask
  Evidence evidence;
  std::optional<OAuthClient> client;
  std::string section;  // the name of the section that its kind has: "ssh"; empty for none
  std::shared_ptr<const Rules> rules;  // what that section says; null for none
  std::optional<AcmeRules> acme;
  std::vector<ApprovalRule> approvals;
  std::optional<Rate> per_requester;
  std::optional<Rate> per_profile;
  std::vector<WeeklyHours> hours;

  std::string file;                          // that has it
  std::size_t line;                          // of [[profile]]
  std::map<std::string, std::size_t> lines;  // of its keys: "life", "ssh.principals"
  ledger::Hash hash;

  // Whether this is its root, or one that replaces its root.
  bool applies_to_root(std::string_view root_name) const;
  // Where the key stands, or the profile that leaves it to the default.
  std::size_t line_of(const std::string& key) const;
};

// `login` and `guests` of an issuer.
struct LoginRule {
  std::string profile;
  std::set<std::string> scopes;  // beside `openid`
  bool admits_guests = false;
  Location location;
};

struct Contents {
  std::string file;  // as the caller called it; empty for a node without one
  std::vector<Person> persons;
  std::vector<Group> groups;
  std::vector<oidc::Issuer> issuers;
  std::vector<Profile> profiles;
  std::map<ssh::PublicKey, std::string> keys;  // to their persons
  std::map<std::string, std::string> owners;   // by requester::Names::credential
  std::map<std::string, std::size_t> person_indexes, group_indexes;  // by name
  std::map<std::string, LoginRule> login_rules;                      // by the issuer's name
  std::vector<wire::Login> logins;
  std::vector<wire::Successor> successors;
  std::vector<wire::ProfileDigest> profile_digests;
  mutable std::optional<std::vector<wire::GroupDigest>> group_digests{
      std::in_place};  // none: outdated
  // Of all that must be unique: "group admins", "key SHA256:..."
  std::map<std::string, Location> section_locations;
  std::vector<std::string> warnings;  // what loading found: a sentence each
  bool has_people_folder = false;
  std::string people_json;
  ledger::Hash file_hash{};
  std::optional<ledger::Hash> changes_digest;  // of the changes that are merged in

  const Person* person(const std::string& name) const;
  const Group* group(const std::string& name) const;
  const oidc::Issuer* issuer(const std::string& name) const;
  const Profile* profile(std::string_view root, std::string_view name) const;
  // Whether the issuer's tokens name people. Those that are bound by their audience name jobs, and
  // no job is one of the people who approve.
  bool names_people(const std::string& issuer_name) const;
};

// `ssh-user`, `file`, ...: as a profile's `statement` names the kind.
std::string_view statement_keyword(statement::Kind kind);
// All of those words.
std::vector<std::string_view> kind_names();

// The profile as others must have it, too: every key but `root`, defaults filled in. Its SHA-256 is
// the profile's hash.
std::string canonical_json(const Profile& profile);
// Persons, groups, issuers and successors. It leaves out the persons before `first_person`.
std::string canonical_people(const Contents& contents, std::size_t first_person = 0);

}  // namespace quorate::policy
