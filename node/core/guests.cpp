#include "node/core/guests.h"

#include <algorithm>

#include "proto/encoding/sha256.h"

namespace quorate::node {

using ed25519::Point;

namespace {

// Older clients recognize these refusals by their code and the word "guest", so keep both.
Unexpected<Refusal> refuse_guest(const std::string& reason) {
  return refuse(Code::requester_not_allowed, reasons::unknown_client + (", and " + reason));
}

Unexpected<Refusal> guest_is_hasty(const std::string& action) {
  return Unexpected(
      Refusal{{Code::busy, "guests " + action + " too often"}, limits::minute_wait_s});
}

constexpr std::uint64_t guest_minute_ms = 60'000;
constexpr std::size_t guests_remembered = 4'096;

bool lasts(const GuestPass& pass, std::uint64_t now_ms) {
  return now_ms < pass.given_ms + std::uint64_t{Passes::ttl_s} * 1000;
}

bool is_own_claim(const policy::TokenClient& token, const SignCall& call) {
  const auto stmt = statement::parse(
      statement::decode_request(call.request).value_or(statement::Request()).statement);
  const auto* const change = stmt ? std::get_if<statement::Change>(&stmt->body) : nullptr;
  if (change == nullptr) return false;
  const Result<changes::Entries> entries = changes::decode(change->payload);
  return entries && entries->front().type == changes::EntryType::claim &&
         token.ends.contains(entries->front().name);
}

// An invitation token is copied to many machines, so it may make only the calls needed to discover
// the roots and to claim the names that it was issued for.
Answered<Done> check_token_may_call(const policy::TokenClient& token, const Call& call,
                                    std::uint64_t now_s) {
  if (std::ranges::none_of(token.ends, [&](const auto& end) { return now_s < end.second; }))
    return refuse(Code::expired,
                  "the invitations of this invitation token have expired; ask an operator for a "
                  "new one from `quorate invite`");
  const auto* const sign = std::get_if<SignCall>(&call);
  const auto* const publish = std::get_if<Publish>(&call);
  const auto* const query = std::get_if<TrustDocumentQuery>(&call);
  const auto* const step = std::get_if<CeremonyCall>(&call);
  if (std::holds_alternative<Describe>(call) || std::holds_alternative<Commit>(call) ||
      (sign != nullptr && is_own_claim(token, *sign)) ||
      (publish != nullptr && publish->type == changes::pack_type) ||
      (query != nullptr && query->type == changes::pack_type) ||
      (step != nullptr && std::holds_alternative<ceremony::call::Fetch>(*step)))
    return Done{};
  return refuse(Code::requester_not_allowed,
                "an invitation token can only claim the names that are still open to it, and make "
                "no other request");
}

}  // namespace

Answered<Done> Guests::check_call_allowed(const ClientCall& incoming, const Now& now) const {
  if (const policy::TokenClient* const token = clients_.token(incoming.client))
    return check_token_may_call(*token, incoming.call, now.wall_ms / 1000);
  if (!clients_.is_guest(incoming.client)) return Done{};
  if (!clients_.admits_guests()) return refuse_guest("takes no guests");
  // `Describe` requires `with_details`, because only the details tell a client that it is a guest.
  const auto* describe = std::get_if<Describe>(&incoming.call);
  if ((describe != nullptr && describe->with_details) ||
      std::holds_alternative<Visit>(incoming.call))
    return Done{};
  const GuestPass* pass = passes_.find(incoming.client, ticks(now));
  if (pass == nullptr || !policy_.admits_guests_of(pass->issuer))
    return refuse_guest("lets a guest only log in: run `quorate login`");

  const auto* commit = std::get_if<Commit>(&incoming.call);
  const auto* sign = std::get_if<SignCall>(&incoming.call);
  const auto* step = std::get_if<CeremonyCall>(&incoming.call);
  if ((commit != nullptr && commit->root == pass->root) ||
      (sign != nullptr && sign->root == pass->root &&
       encoding::sha256({sign->request}) == pass->request) ||
      (step != nullptr && std::holds_alternative<ceremony::call::Fetch>(*step)))
    return Done{};
  return refuse_guest("a guest's pass is valid only for the request that it was issued for");
}

Answered<Done> Guests::admit(const ClientCall& incoming, const Now& now) {
  QUORATE_CHECK(check_call_allowed(incoming, now));
  if (!clients_.is_guest(incoming.client)) return Done{};
  const GuestPass* pass = passes_.find(incoming.client, ticks(now));
  if (pass == nullptr) return Done{};  // `Describe` and `Visit` need no pass
  if (std::holds_alternative<Commit>(incoming.call) &&
      !passes_.count_nonce_pairs(*pass, ticks(now)))
    return guest_is_hasty("ask for commitments");
  if (std::holds_alternative<SignCall>(incoming.call) && !passes_.count_signing(*pass, ticks(now)))
    return guest_is_hasty("ask for signatures");
  if (std::holds_alternative<CeremonyCall>(incoming.call) &&
      !passes_.count_fetch(*pass, ticks(now)))
    return guest_is_hasty("ask for certificates");
  return Done{};
}

Answered<Pass> Guests::answer(const Point& client, const Visit& call, const Now& now) {
  if (!clients_.is_guest(client)) return Pass{Passes::ttl_s};  // known clients need no pass
  if (!passes_.may_visit(client, ticks(now))) return guest_is_hasty("try to log in");
  Answered<GuestPass> pass = validate_visit(client, call, now);
  if (pass && !passes_.give(*pass)) pass = guest_is_hasty("with this person's identity log in");
  if (pass) return Pass{Passes::ttl_s};
  if (pass.error().error.code != Code::provider_pending)
    passes_.count_refused_visit(client, ticks(now));
  return Unexpected(std::move(pass).error());
}

Answered<GuestPass> Guests::validate_visit(const Point& client, const Visit& call, const Now& now) {
  QUORATE_TRY(const statement::Request decoded, statement::decode_request(call.request));
  // Allowing a single ID token limits an unauthenticated visit to one signature verification.
  if (decoded.evidence.size() != 1 || decoded.evidence.front().type != statement::oidc_evidence)
    return refuse_guest("a guest's request must have an ID token, and no other evidence");
  // Check the kind byte before parsing, so that unauthenticated input cannot reach the parsers of
  // other statement kinds.
  if (decoded.statement.size() < 2 ||
      plain_kind(statement::Kind{decoded.statement[1]}) != statement::Kind::ssh_user)
    return refuse_guest("a guest may ask only for an SSH user certificate");
  QUORATE_TRY(const statement::Statement stmt, statement::parse(decoded.statement));
  // `serial_taken` is reported before the ID token is verified. A chosen serial would therefore let
  // anybody probe which serials have been issued.
  if (stmt.chosen) return refuse_guest("a guest may not choose a serial");
  // The ID token covers the statement's nonce, and the nonce is bound to the guest's key. Another
  // guest therefore cannot replay the request.
  if (statement::guest_nonce(stmt.nonce, client) != stmt.nonce)
    return refuse_guest("a guest's request must be made for the client key that sends it");
  const Root* const root = roots_.find(stmt.root_id);
  if (root == nullptr || !is_for_logins(policy_, root->record.root))
    return refuse(Code::unknown_root, "this node offers no login with that root");
  QUORATE_TRY(const RequestEvaluation evaluation,
              validator_.validate_unsigned(client, call.request, stmt.root_id, now));

  const std::string issuer =
      evaluation.requester ? evaluation.requester->requesters.front().token->issuer : "";
  // Check the issuer first, so that the policy's refusal reasons are not disclosed to holders of
  // tokens from other issuers.
  if (evaluation.requester && !policy_.admits_guests_of(issuer))
    return refuse_guest("takes no guests with tokens of that issuer");
  if (!evaluation.status) return Unexpected(evaluation.refused().refusal);
  // Profiles are compared by hash, because a reused approval does not carry the profile's name.
  const std::string offered = policy_.login_profile(issuer);
  const auto& profiles = policy_.profile_digests();
  const auto profile = std::ranges::find(profiles, offered, &wire::ProfileDigest::name);
  if (profile == profiles.end() || profile->hash != evaluation.decision.profile)
    return refuse_guest("a guest may ask only under the profile " + offered);
  return GuestPass{client,       evaluation.requester->person,     issuer,
                   stmt.root_id, encoding::sha256({call.request}), ticks(now)};
}

bool is_for_logins(const policy::Policy& policy, const std::string& root) {
  const auto& steps = policy.successors();
  for (const wire::Login& login : policy.logins()) {
    std::string step = login.root;
    for (std::size_t hops = 0; step != root && hops < steps.size(); ++hops) {
      const auto next = std::ranges::find(steps, step, &wire::Successor::root);
      if (next == steps.end()) break;
      step = next->by;
    }
    if (step == root) return true;
  }
  return false;
}

Passes::Passes(std::uint64_t pair_lifetime_ms)
    : given_(guest_minute_ms, guests_remembered),
      refused_(guest_minute_ms, guests_remembered),
      fetches_(guest_minute_ms, guests_remembered),
      signings_(guest_minute_ms, guests_remembered),
      pairs_(pair_lifetime_ms, guests_remembered),
      all_nonce_pairs_(pair_lifetime_ms, 1) {}

bool Passes::give(GuestPass pass) {
  if (!given_.count(bytes_of(pass.person), given_per_minute, pass.given_ms)) return false;
  passes_.remove_if([&](const GuestPass& other) {
    return other.key == pass.key || !lasts(other, pass.given_ms);
  });
  const auto pass_count = std::ranges::count(passes_, pass.person, &GuestPass::person);
  if (static_cast<std::size_t>(pass_count) >= max_per_person)
    passes_.erase(std::ranges::find(passes_, pass.person, &GuestPass::person));
  if (passes_.size() >= max_passes) passes_.pop_front();
  passes_.push_back(std::move(pass));
  return true;
}

const GuestPass* Passes::find(const ed25519::Point& key, std::uint64_t now_ms) const {
  const auto found = std::ranges::find(passes_, key, &GuestPass::key);
  return found != passes_.end() && lasts(*found, now_ms) ? &*found : nullptr;
}

bool Passes::may_visit(const ed25519::Point& key, std::uint64_t now_ms) const {
  return !refused_.is_full(key.bytes(), refused_visits_per_minute, now_ms);
}

void Passes::count_refused_visit(const ed25519::Point& key, std::uint64_t now_ms) {
  (void)refused_.count(key.bytes(), refused_visits_per_minute, now_ms);
}

// The per-person limit is checked first, so that one person's refused calls cannot drain the limit
// that all guests share.
bool Passes::count_nonce_pairs(const GuestPass& pass, std::uint64_t now_ms) {
  return pairs_.count(bytes_of(pass.person), nonce_pairs_per_person, now_ms, nonce_pairs_at_once) &&
         all_nonce_pairs_.count({}, total_nonce_pairs, now_ms, nonce_pairs_at_once);
}

bool Passes::count_fetch(const GuestPass& pass, std::uint64_t now_ms) {
  return fetches_.count(bytes_of(pass.person), fetches_per_minute, now_ms);
}

bool Passes::count_signing(const GuestPass& pass, std::uint64_t now_ms) {
  return signings_.count(bytes_of(pass.person), signings_per_minute, now_ms);
}

}  // namespace quorate::node
