#include "node/ceremony/shares.h"

#include "crypto/base/plant.h"
#include "node/custody/rsa.h"
#include "platform/sql/database.h"
#include "proto/ceremony/rsa.h"
#include "proto/encoding/layout.h"
#include "proto/encoding/sha256.h"

namespace quorate::node {

using ceremony::Algorithm;
using custody::Accusation;
using custody::KeyKind;
using store::CeremonyState;
using store::Mark;

namespace {

using Combined = Result<std::variant<NewShare, Accusation>>;

custody::CombineOrder frost_order(const Received& received) {
  const ceremony::Proposal& proposal = received.proposal;
  custody::CombineOrder order{received.ceremony,
                              frost::Epoch{proposal.target.epoch},
                              received.holder,
                              received.sealed_receive_keys,
                              {},
                              proposal.sharing(),
                              proposal.base_commitments};
  if (received.refreshed != nullptr) order.share = received.refreshed->share_ref();
  const std::size_t index = ceremony::position(proposal.target, received.holder);
  for (const ceremony::Deal& deal : received.decoded) {
    order.deals.emplace(deal.sender, custody::ReceivedDeal{deal.frost().commitments,
                                                           deal.frost().envelopes[index]});
  }
  return order;
}

Combined combine_frost(custody::Custody& custody, const Received& received) {
  QUORATE_TRY(const auto combined, custody.frost_combine(frost_order(received)));
  if (const auto* accusation = std::get_if<Accusation>(&combined)) return *accusation;
  const auto& candidate = std::get<custody::Candidate>(combined);
  QUORATE_TRY(ceremony::EpochRecord record, conclude(received.proposal, received.decoded));
  // The group key is computed twice as a cross-check: by custody from the deals that it opened, and
  // by `conclude()` from the public transcript.
  QUORATE_INVARIANT(candidate.group_key == record.group_key());
  return NewShare{std::move(record), {candidate.key.id, candidate.sealed}};
}

custody::RsaCombineOrder rsa_order(const Received& received) {
  const ceremony::Proposal& proposal = received.proposal;
  custody::RsaCombineOrder order{
      received.ceremony,
      *proposal.root_id(),
      frost::Epoch{proposal.target.epoch},
      received.holder,
      Bytes(received.sealed_receive_keys.begin(), received.sealed_receive_keys.end()),
      rsa_change(proposal),
      sub_deals_of(received.decoded)};
  if (received.refreshed != nullptr) order.share = received.refreshed->rsa_share();
  return order;
}

// The cache key can omit the hellos, because each deal contains their hash.
Arithmetic::Inputs rsa_inputs(std::string_view label, const Received& received,
                              const custody::RsaCombineOrder& order) {
  Arithmetic::Inputs inputs{label, received.deals, {received.sealed_receive_keys}};
  if (order.share) inputs.others.emplace_back(order.share->sealed);
  return inputs;
}

Result<std::optional<Accusation>> check_rsa(custody::Custody& custody, Arithmetic& arithmetic,
                                            const Received& received) {
  const custody::RsaCombineOrder order = rsa_order(received);
  return arithmetic.result_of(received.proposal, rsa_inputs("own shares", received, order),
                              [&custody, order] { return custody.rsa_check_deals(order); });
}

struct DraftedShare {
  ceremony::EpochRecord record;
  custody::RsaDraft draft;
};

Result<std::variant<DraftedShare, Accusation>> draft_rsa(custody::Custody& custody,
                                                         const custody::RsaCombineOrder& order,
                                                         const ceremony::Proposal& proposal,
                                                         const std::vector<ceremony::Deal>& deals) {
  QUORATE_TRY(const auto accusation, custody.rsa_check_deals(order));
  if (accusation) return *accusation;
  QUORATE_TRY(ceremony::EpochRecord record, conclude(proposal, deals));
  QUORATE_TRY(custody::RsaDraft draft, custody.rsa_combine(order, record.rsa_key().sharing));
  return DraftedShare{std::move(record), std::move(draft)};
}

Combined combine_rsa(custody::Custody& custody, Arithmetic& arithmetic, const Received& received) {
  const custody::RsaCombineOrder order = rsa_order(received);
  const auto work = [&custody, order, proposal = received.proposal, deals = received.decoded] {
    return draft_rsa(custody, order, proposal, deals);
  };
  QUORATE_TRY(auto drafted, arithmetic.result_of(received.proposal,
                                                 rsa_inputs("next share", received, order), work));
  if (const auto* accusation = std::get_if<Accusation>(&drafted)) return *accusation;
  auto& next = std::get<DraftedShare>(drafted);
  QUORATE_TRY(const auto share, custody.rsa_keep(next.draft));
  return NewShare{std::move(next.record), {share.key.id, share.sealed}};
}

Mark mark_to_destroy(KeyKind kind) {
  return kind == KeyKind::share ? Mark::share_key_to_destroy : Mark::receive_key_to_destroy;
}

}  // namespace

Result<ceremony::Dealt> deal_shares(custody::Custody& custody, Arithmetic& arithmetic,
                                    const ceremony::Proposal& proposal,
                                    const std::vector<encoding::Signed>& hellos,
                                    custody::DealOrder order, const StoredRoot* own) {
  switch (proposal.algorithm()) {
    case Algorithm::ed25519: {
      if (proposal.kind == ceremony::Kind::reshare) order.share = own->share_ref();
      QUORATE_TRY(const custody::Deal generated, custody.frost_deal(order));
      ceremony::FrostDeal deal{generated.commitments, generated.proof};
      for (const auto& [receiver, envelope] : generated.envelopes)
        deal.envelopes.push_back(envelope);
      return deal;
    }
    case Algorithm::rsa: {
      const custody::RsaShareRef share = own->rsa_share();
      return arithmetic.result_of(
          proposal, {"own deal", hellos, {share.sealed}},
          [&custody, order, share] { return custody.rsa_deal(order, share); });
    }
  }
  QUORATE_INVARIANT(false);
}

Result<std::optional<Accusation>> check_shares(custody::Custody& custody, Arithmetic& arithmetic,
                                               const Received& received) {
  switch (received.proposal.algorithm()) {
    case Algorithm::ed25519: return custody.frost_check(frost_order(received));
    case Algorithm::rsa: return check_rsa(custody, arithmetic, received);
  }
  QUORATE_INVARIANT(false);
}

Combined combine_shares(custody::Custody& custody, Arithmetic& arithmetic,
                        const Received& received) {
  switch (received.proposal.algorithm()) {
    case Algorithm::ed25519: return combine_frost(custody, received);
    case Algorithm::rsa: return combine_rsa(custody, arithmetic, received);
  }
  QUORATE_INVARIANT(false);
}

// Once a step has finished without scheduling another job, the results that it used are discarded.
// A result may be a transient token error, which a retry must not see again.
void Arithmetic::end_step() {
  if (job_ != nullptr && !job_->has_value()) {
    for (const containers::BackgroundJobs::Key& key : used_) jobs_.forget(key);
  }
  used_.clear();
  job_ = nullptr;
}

containers::BackgroundJobs::Key Arithmetic::key_of(const ceremony::Proposal& proposal,
                                                   const Inputs& inputs) {
  encoding::Writer writer;
  writer.str(inputs.what).raw(ceremony::id(proposal)).u64(inputs.messages.size());
  for (const encoding::Signed& message : inputs.messages)
    writer.blob(message.body).raw(message.signature);
  for (const ByteView other : inputs.others) writer.blob(other);
  return encoding::sha256({writer.bytes()});
}

TokenKeys::TokenKeys(store::Store& store, custody::Custody& custody)
    : store_(store), custody_(custody) {
  if (store.database().server() != nullptr) custody.share_with_replicas();
}

Status TokenKeys::before_making(KeyKind kind, const store::CeremonyRow& row) {
  sql::Server* const server = store_.database().server();
  if (server == nullptr) return Done{};
  if (!QUORATE_PLANTED(hello_outside_turn)) QUORATE_CHECK(server->check_lock());
  created_keys_.emplace(Key{kind, row.id}, row.not_after);
  return Done{};
}

Result<std::vector<TokenKeys::Key>> TokenKeys::marked(KeyKind kind) {
  QUORATE_TRY(const std::vector<store::MarkRow> rows, store_.marks().all(mark_to_destroy(kind)));
  std::vector<Key> keys;
  for (const store::MarkRow& row : rows) {
    if (!destroyed_.contains({row.mark, row.ceremony})) keys.emplace_back(kind, row.ceremony);
  }
  return keys;
}

// Returns true if the key is obsolete. This is decided from the ceremony's state, because another
// replica may already have removed the key's mark.
Result<bool> TokenKeys::is_useless(const Key& key, bool has_expired) {
  const auto& [kind, ceremony] = key;
  QUORATE_TRY(const std::optional<store::CeremonyRow> row, store_.ceremonies().find(ceremony));
  // Without a row, the transaction for the hello has failed. Any replica may retry it, and use the
  // receive key, until the proposal expires.
  if (!row) return kind == KeyKind::ceremony && has_expired;
  if (row->state == CeremonyState::hello_sent || row->state == CeremonyState::dealt) return false;
  if (kind == KeyKind::ceremony) return true;
  if (row->candidate) return false;
  QUORATE_TRY(const bool is_unknown, store_.marks().has(Mark::share_key_unknown, ceremony));
  QUORATE_TRY(const bool is_forgotten, store_.marks().has(Mark::forgotten, ceremony));
  return !is_unknown && !is_forgotten;
}

// Makes sure that the rows just read are durable, before a key is irreversibly destroyed because of
// them. A server can expose a commit that no standby has, even one that it reported as failed, and
// a failover would undo that commit. A failover can't undo what was read before a successful
// commit, so this commits an empty transaction.
Status TokenKeys::confirm_reads() {
  if (store_.database().server() == nullptr) return Done{};
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  return transaction.commit();
}

Status TokenKeys::destroy(const Key& key) {
  QUORATE_CHECK(custody_.destroy(custody::key_of_ceremony(key.first, key.second)));
  created_keys_.erase(key);
  return Done{};
}

Status TokenKeys::destroy_marked_of(KeyKind kind) {
  QUORATE_TRY(const std::vector<Key> keys, marked(kind));
  if (!keys.empty()) QUORATE_CHECK(confirm_reads());
  Status overall = Done{};
  for (const Key& key : keys) {
    Status status = destroy(key);
    if (status) {
      destroyed_.emplace(mark_to_destroy(kind), key.second);
    } else {
      overall = std::move(status);
    }
  }
  return overall;
}

Status TokenKeys::destroy_created(std::uint64_t now_s) {
  std::vector<Key> keys;
  for (const auto& [key, not_after] : created_keys_) {
    QUORATE_TRY(const bool is_over, is_useless(key, now_s >= not_after));
    if (is_over) keys.push_back(key);
  }
  if (!keys.empty()) QUORATE_CHECK(confirm_reads());
  Status overall = Done{};
  for (const Key& key : keys) {
    if (Status status = destroy(key); !status) overall = std::move(status);
  }
  return overall;
}

void TokenKeys::destroy_marked(std::uint64_t now_s) {
  const Status shares = destroy_marked_of(KeyKind::share);
  const Status receive_keys = destroy_marked_of(KeyKind::ceremony);
  const Status created = destroy_created(now_s);
  are_keys_left_ = !shares || !receive_keys || !created;
}

Status TokenKeys::unmark_destroyed() {
  for (const auto& [mark, ceremony] : std::exchange(destroyed_, {})) {
    QUORATE_CHECK(store_.marks().remove(mark, ceremony));
  }
  return Done{};
}

}  // namespace quorate::node
