// Whether this node would sign now, for `quorate status` and `quorate doctor`. Nothing is written.

#include <algorithm>

#include "node/core/judge.h"
#include "node/core/limits.h"
#include "node/policy/profile.h"

namespace quorate::node {

Answer Core::answer(const ed25519::Point& client, const Trial& ask, const Now& now) {
  if (!trials_.count(client.bytes(), limits::trials_a_minute, ticks(now)))
    return refused({{Code::busy, "this client asks for trials too often"}, limits::minute_wait_s});
  const auto root = roots_.find(ask.root);
  if (root == roots_.end())
    return refused({{Code::unknown_root, "this node has no share of that root"}});
  if (ask.kind > UINT8_MAX || (ask.key.empty() && !ask.request.empty()))
    return refused(
        {{Code::malformed, "a trial has a kind below 256, and a key if it has a request"}});
  Status tried = Done{};
  if (ask.key.empty()) {
    tried = try_for_anybody(
        root->second,
        ask.kind == 0 ? std::nullopt : std::optional(static_cast<statement::Kind>(ask.kind)));
  } else {
    const Result<ssh::PublicKey> key = ssh::PublicKey::parse(ask.key);
    if (!key) return refused(refusal(key.error()));
    // Nobody has signed with the key, and the answer tells what its owner may do. A client of node.toml
    // belongs to no person, so nothing says which key is its own.
    const config::Client* const known = config_.find_client(client);
    const bool is_of_another =
        known != nullptr && !known->person.empty() && known->person != policy_.person_of(*key);
    if (is_of_another)
      return refused({{Code::key_unknown, "that key is not of this client's person"}});
    tried = try_for_key(root->second, ask, *key, now);
  }
  if (tried) return Pass{0};
  return refused(refusal({tried.error().code, as_reason(tried.error().message)}));
}

Status Core::try_for_anybody(const Root& root, std::optional<statement::Kind> kind) {
  QUORATE_CHECK(held_trust_.trusted());
  const auto is_out = [this](const std::string& person, const std::optional<ssh::PublicKey>& key) {
    return is_revoked(person, key).value_or(true);
  };
  if (kind) return policy_.check_somebody_can(root.record.root, kind, is_out);
  std::set<std::string> administrators;
  for (const auto& [key, person] : config_.people.keys()) {
    if (config_.people.has_role(person, config::PersonRole::administrator) && !is_out(person, key))
      administrators.insert(person);
  }
  if (administrators.size() < config_.administrators_needed)
    return fail(Code::administrators_missing,
                "too few administrators are left who are not revoked");
  const bool takes_orders =
      std::ranges::any_of(policy_.contents().profiles, [&](const policy::Profile& profile) {
        return profile.acme && profile.judges_for(root.record.root);
      });
  if (const auto fault = fault_of_prober(); fault && takes_orders)
    return fail(Code::prober_unavailable, fault->words);
  return policy_.check_somebody_can(root.record.root, kind, is_out);
}

Status Core::try_for_key(const Root& root, const Trial& ask, const ssh::PublicKey& key,
                         const Now& now) {
  const std::optional<std::string> person = policy_.person_of(key);
  if (!person) return fail(Code::key_unknown, "this node's policy does not have that key");
  if (ask.request.empty()) {
    QUORATE_CHECK(check_not_revoked(*person, key));
    if (policy_.has_profile_for(*person, root.record.root, static_cast<statement::Kind>(ask.kind)))
      return Done{};
    return fail(Code::requester_not_allowed, "no profile of this node lets that key ask for this");
  }
  QUORATE_TRY(const request::Request shown, request::decode(ask.request));
  QUORATE_TRY(const statement::Statement asked, statement::parse(shown.statement));
  // Other kinds would tell what was issued or released, and what a profile allows in detail.
  if (!shown.evidence.empty() || (asked.kind != statement::Kind::revocation &&
                                  asked.kind != statement::Kind::krl && !is_crl(asked.kind)))
    return fail(Code::unknown_kind, "only a list, a KRL or a CRL can be tried, without evidence");
  const std::uint64_t epoch = root.record.members.epoch;
  if (const auto signs = find_root(ask.root, epoch, &ask.request, now); !signs)
    return Unexpected(signs.error().error);
  QUORATE_TRY(const std::uint64_t time_ms, journal_.judging_time_ms(now.wall_ms));
  Judged judged{};
  judged.is_trial = true;
  judged.requester = {*person, {{0, *person, key, std::nullopt}}, {}};
  return judge_into(judged, root, {ask.request, ask.root, epoch, {}}, {time_ms, ticks(now)});
}

}  // namespace quorate::node
