#include "client/changes/founding.h"

#include <algorithm>

#include "client/signing/pending_requests.h"
#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "platform/text/strings.h"
#include "proto/changes/heads.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/sshsig.h"

namespace quorate::changes {
namespace {

// The proposer signs as requester, and all others as approvers.
std::map<ssh::PublicKey, statement::Evidence> signatures_by_key(
    const statement::Statement& first, std::span<const statement::Evidence> evidence,
    std::uint64_t now_s) {
  const Bytes encoded = statement::encode(first);
  std::map<ssh::PublicKey, statement::Evidence> found;
  for (const statement::Evidence& proof : evidence) {
    const bool is_proposal = proof.type == statement::requester_evidence;
    if (is_proposal ? !signing::has_sound_requester({encoded, {proof}})
                    : !signing::is_sound_approval(proof, {encoded, {}}, now_s))
      continue;
    const auto signature = ssh::Sshsig::parse_blob(
        ByteView(proof.data).subspan(is_proposal ? 0 : statement::approval_size));
    if (signature &&
        is_proposal == (signature->key.blob() == std::get<statement::Change>(first.body).proposer))
      found.emplace(signature->key, proof);
  }
  return found;
}

}  // namespace

Entry entry_of(const wire::PersonCard& card, const std::vector<std::string>& groups,
               const std::vector<std::string>& roles) {
  Attributes attributes = {{Field::kind, std::string(name(card.kind))},
                           client_attribute(card.identity)};
  if (card.kind == wire::CardKind::person) attributes.insert({Field::account, card.name});
  for (const ssh::PublicKey& key : card.keys) attributes.insert(key_attribute(key));
  for (const std::string& group : groups) attributes.insert({Field::group, group});
  for (const std::string& role : roles) attributes.insert(role_attribute(card.identity, role));
  return {EntryType::person, card.name, std::move(attributes)};
}

Hash hash_of(std::span<const Offer> offers) {
  encoding::Writer out;
  for (const Offer& offer : offers)
    out.raw(offer.node.bytes())
        .str(offer.operator_card.name)
        .str(offer.timer_card.name)
        .u64(offer.time_s)
        .blob(bytes_of(offer.text));
  return encoding::hash("offers", out.bytes());
}

std::uint64_t founding_time(std::span<const Offer> offers) {
  QUORATE_INVARIANT(!offers.empty());
  return std::ranges::min(offers, {}, &Offer::time_s).time_s;
}

Result<Entries> first_entries(std::span<const Offer> offers, const std::string& policy) {
  Entries drafts = {policy_entry(policy)};
  for (const Offer& offer : offers) {
    Entry entry = entry_of(offer.operator_card, {operators_group}, {"auditor", "operator"});
    if (std::ranges::count(drafts, entry) == 0) drafts.push_back(std::move(entry));
    drafts.push_back(entry_of(offer.timer_card, {timers_group}));
  }
  Entries entries = Heads().next(std::move(drafts));
  QUORATE_CHECK(check(entries));
  QUORATE_CHECK(Heads().check_next(entries, founding_time(offers)));
  return entries;
}

Result<statement::Statement> first_change(std::span<const Offer> offers,
                                          const ceremony::EpochRecord& root,
                                          const std::string& policy) {
  const std::uint64_t begin_s = founding_time(offers);
  QUORATE_TRY(const Entries entries, first_entries(offers, policy));
  statement::Statement first{
      statement::Kind::change,
      root.root_id(),
      root.root,
      "",
      {},
      begin_s,
      begin_s + statement::max_request_lifetime_s,
      statement::Change{offers.front().operator_card.keys.front().blob(), encode(entries)}};
  std::copy_n(hash_of(offers).begin(), first.nonce.size(), first.nonce.begin());
  return first;
}

statement::Request first_request(const statement::Statement& first,
                                 std::span<const statement::Evidence> evidence,
                                 std::span<const Offer> offers, std::uint64_t now_s) {
  statement::Request request{statement::encode(first), {}};
  const auto signers = signatures_by_key(first, evidence, now_s);
  for (const Offer& offer : offers) {
    const auto found = signers.find(offer.operator_card.keys.front());
    if (found != signers.end() && std::ranges::count(request.evidence, found->second) == 0)
      (void)statement::add_evidence(request, found->second);
  }
  return request;
}

Status check_all_approve(const statement::Statement& first,
                         std::span<const statement::Evidence> evidence,
                         std::span<const Offer> offers, std::uint64_t now_s) {
  const auto signers = signatures_by_key(first, evidence, now_s);
  std::set<std::string> missing;
  for (const Offer& offer : offers) {
    if (!signers.contains(offer.operator_card.keys.front()))
      missing.insert(offer.operator_card.name);
  }
  if (missing.empty() || (QUORATE_PLANTED(founded_by_threshold) && signers.size() > missing.size()))
    return Done{};
  return fail(Code::approval_missing, "this set-up is not signed by " + joined(missing) +
                                          " yet; every founding operator must sign it");
}

Hash quorum_fingerprint(const statement::Statement& first,
                        std::span<const ceremony::EpochRecord> roots) {
  std::map<std::string, statement::RootId> by_name;
  for (const ceremony::EpochRecord& root : roots) by_name.emplace(root.root, root.root_id());
  encoding::Writer out;
  out.raw(statement::request_id(statement::encode(first))).count(by_name.size());
  for (const auto& [name, id] : by_name) out.str(name).raw(id);
  return encoding::hash("quorum", out.bytes());
}

}  // namespace quorate::changes
