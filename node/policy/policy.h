// What this node signs for whom: DIR/policy.toml, read strictly and judged by.
// docs/reference/policy.md is the operator's page.
//
//   QUORATE_TRY(Policy policy, Policy::load(text, "policy.toml"));
//   validate_evidence(request, statement, policy, tokens)
//       (2xx; a Policy is the node's list of people)
//   Decision decision = policy.judge(facts, limits);     200, 205, 3xx, and last of all 22x, 231
//
// What no profile allows is refused. A decision comes with the file's line that settled it, so that
// `quorate-node policy explain` and a refusal's reason say the same.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "node/config/people.h"
#include "node/policy/profile.h"
#include "node/policy/rate_limits.h"
#include "node/store/releases.h"
#include "proto/ledger/salted_hash.h"
#include "proto/oidc/discovery.h"
#include "proto/requester/names.h"
#include "proto/statement/evidence.h"
#include "proto/statement/statement.h"
#include "proto/wire/details.h"

namespace quorate::policy {

struct Contents;  // profile.h

// Of the newest revocation list this node holds; without any, nothing is past its next update.
enum class ListState { fresh, stale };

// What a revocation list has that is not in force at this node yet.
enum class ListAdds { nothing, x509, all };

// How the statement came. A profile with [profile.acme] judges the last two, and no other does.
enum class RequestPath {
  direct,   // with a requester's key or token
  order,    // it would follow from an ACME order: its key is not known yet, and is not looked at
  finalize  // with evidence 5
};

// What is judged: a statement that check_fields() accepts, and evidence that holds.
struct Facts {
  const statement::Statement& statement;
  const statement::VerifiedEvidence& evidence;
  std::uint64_t now_s;
  ListState list = ListState::fresh;
  // Whether an approver stands on the newest list this node holds. Nobody does where it is empty.
  std::function<bool(const std::string& person, const ssh::PublicKey& key)> is_revoked{};
  // What this node approved under a name of the statement's root. Nothing, where it is empty.
  std::function<Result<std::optional<store::ReleasedName>>(const std::string& name)> released{};
  ListAdds adds = ListAdds::nothing;  // of a revocation list
  RequestPath request_path = RequestPath::direct;
};

struct Decision {
  ledger::Hash profile{};    // its hash, for the verdict; zeros where no profile fitted
  std::string profile_name;  // empty where none fitted
  // Done, or the first rule that fails, with a reason for a person:
  //   requester_not_allowed, profile_unknown
  //                               no profile, or no single one: without a name in the statement
  //                               there must be one that any evidence of his could bring him to
  //   evidence_missing, touch_required
  //                               the kind of evidence the profile asks for
  //   requester_not_allowed, principal_not_allowed, validity_not_allowed, key_not_allowed,
  //   option_not_allowed, namespace_not_allowed, rate_limited, outside_hours, key_id_not_allowed,
  //   field_not_allowed, name_not_allowed; `life` and `io` besides
  //   approval_missing            pending: only approvals are lacking
  //   approval_expired, approval_by_requester, revoked
  //                               the first approval that did not count
  Status status;
  std::string rule;                    // what settled it: "policy.toml:31: principals"
  std::vector<std::size_t> approvals;  // those that counted, as indexes into evidence.approvers
  std::vector<Charge> charges;         // to take when the request is approved for the first time

  bool is_pending() const { return !status && status.error().code == Code::approval_missing; }
};

// What a client has to know of a profile to write a statement that fits it.
struct AccessProfile {
  std::string root;
  std::string json;  // canonical: the profile's hash is its SHA-256
  bool is_version_2 = false;
  bool is_foreign = false;
  std::string issuer = {};  // of its `requester.client`
};
// Both together keep a node's description far below the size of a frame.
inline constexpr std::size_t access_profiles_limit = 64;  // of version 1
inline constexpr std::size_t access_profiles_size_limit = std::size_t{256} * 1024;

struct Source {
  std::string file;  // what messages call it
  std::string_view text;
};

// What a node's directory adds to policy.toml. node/setup reads it.
struct DropIns {
  std::vector<Source> policies{};                // policy.d, ascending by name
  std::span<const config::PersonFile> people{};  // people.d, ascending by name
  // Whether people.d exists. People then leave without an edit of policy.toml, so a group's member
  // whom no file defines is passed over with a warning. Otherwise that is an error.
  bool has_people_folder = false;
};

class Policy final : public statement::People {
 public:
  // `configuration`, with the file as the caller calls it, the line and what was expected.
  static Result<Policy> load(std::string_view text, const std::string& file,
                             const DropIns& drop_ins = {});
  // Of a node without the file: knows nobody, allows nothing, and says so.
  static Policy none();

  std::optional<std::string> person_of(const ssh::PublicKey& key) const override;
  // The person whom the file gives this subject, else `ISSUER:SUBJECT`, which is nobody's name.
  std::string person_of_token(const std::string& issuer, const std::string& subject) const;
  // The person whom the file gives this ACME account, else `ACME:THUMB`, which is nobody's name.
  std::string person_of_account(const std::string& thumb) const;
  // For requester::names_of(). It points into this Policy.
  requester::People people() const;
  // Whether the profile of this hash takes tokens of the requester's OAuth clients.
  bool takes_clients(const ledger::Hash& profile,
                     const statement::VerifiedEvidence& verified) const;
  // Null unless this root has such a profile, with [profile.acme]: evaluate() then says what is
  // wrong. It lives as long as this Policy.
  const AcmeRules* acme_rules(std::string_view root, std::string_view profile) const;
  const std::vector<oidc::Issuer>& issuers() const;

  bool has_person(const std::string& person) const;
  // By name, and not by the claims of a token.
  bool is_in_group(const std::string& person, const std::string& group) const;
  // Those that have the person as a member by name, ascending. Empty for an unknown person.
  std::vector<std::string> groups_of(const std::string& person) const;
  // The person's keys as `SHA256:` fingerprints, ascending. Empty for an unknown person.
  std::vector<std::string> keys_of(const std::string& person) const;

  // For a node's details, in the order and within the limits of proto/wire.
  // A profile is listed once, with the root that it names.
  const std::vector<wire::ProfileDigest>& profile_digests() const;
  // With `members`, which not every client may see. The hash covers the members, their keys,
  // subjects and accounts, and the claims, with issuers by URL. Order and file make no difference
  // to it. The first call computes them, so only one thread may ask.
  const std::vector<wire::GroupDigest>& group_digests() const;
  const std::vector<wire::Login>& logins() const;
  // Without `id`, which only the node's store knows. Of a chain, each step is listed.
  const std::vector<wire::Successor>& successors() const;
  // Whether any issuer has `guests = true`, and whether the one with this name has.
  bool admits_guests() const;
  bool admits_guests_of(const std::string& issuer) const;
  // The name of the profile that this issuer's `login` offers; empty if it has none.
  std::string login_profile(const std::string& issuer) const;

  // Who could approve this person's request under that profile: members of its approval groups who
  // have a fitting key, without the requester. Ascending; empty for an unknown profile.
  std::vector<std::string> approvers_of(std::string_view profile,
                                        const std::string& requester) const;

  [[nodiscard]] Decision evaluate(const Facts& facts, const Limits& limits) const;

  // Whether some profile of that root, and of that kind, has a requester and enough approvers. For
  // revocation lists it must let them add anything. Fails with `revoked` where only `is_out`
  // prevents that, and else with `requester_not_allowed`. The reason names nobody.
  using IsOut =
      std::function<bool(const std::string& person, const std::optional<ssh::PublicKey>& key)>;
  Status check_somebody_can(std::string_view root, std::optional<statement::Kind> kind,
                            const IsOut& is_out) const;
  // Whether one of those profiles could take this person.
  bool has_profile_for(const std::string& person, std::string_view root,
                       statement::Kind kind) const;

  // hash("policies", ...) over all profiles, and over the changes if there are any: records of type
  // 3 and 4.
  ledger::Hash policies() const;
  // Those for access statements, in the file's order; of very many the first.
  std::vector<AccessProfile> access_profiles() const;
  // Whether the statement names a profile under which `rev` is another quorum's list.
  bool is_foreign(const statement::Statement& statement) const;
  // Those for certificates: whoever has a verdict alone learns from them how long its certificate
  // can last. Canonical JSON.
  std::vector<std::string> certificate_profiles() const;
  // Canonical JSON of persons, groups, issuers and successors: what a record of type 7 hashes.
  const std::string& people_json() const;
  // SHA-256 of the text, or a hash of it and the drop-ins if there are any: a stored approval
  // stands under these very files only. Zeros for none().
  const ledger::Hash& file_hash() const;

  // What the file says, for node/policy.
  const Contents& contents() const { return *contents_; }

 private:
  friend class MergedPolicy;
  explicit Policy(std::shared_ptr<const Contents> contents) : contents_(std::move(contents)) {}
  std::shared_ptr<const Contents> contents_;
};

}  // namespace quorate::policy
