#include "node/core/planted.h"

#if QUORATE_PLANT
namespace quorate::node {

constexpr std::string_view nonces_fact = "nonces";

void PlantedInCore::commit_batch(Signing& signing, Signing::Batch& batch, const Now& now,
                                 Slots& slots) {
  Status durable = signing.journal_.seal();
  if (durable) {
    for (Signing::Entry& entry : batch.entries) {
      entry.evaluation.verdict->receipt =
          signing.journal_.receipt(entry.evaluation.leaf).value_or(Bytes());
    }
    durable = batch.transaction->commit();
  }
  if (durable) {
    signing.answer_durable(batch, now, slots);
    return batch.end();
  }
  for (Signing::Entry& entry : batch.entries) {
    Refused answer{refusal(durable.error())};
    if (!entry.evaluation.verdict->receipt.empty()) {
      signing.journal_.sign(*entry.evaluation.verdict);
      answer.verdict = ledger::encode(*entry.evaluation.verdict);
    }
    slots[entry.call_index] = std::move(answer);
  }
  batch.end();
}

void PlantedInCore::save_nonces(store::Store& store, custody::Custody& custody) {
  auto transaction = store.begin();
  const Bytes image = custody::Custody::Planted::nonce_image(custody);
  if (!transaction || !store.put_fact(nonces_fact, image)) return;
  static_cast<void>(transaction->commit());
}

void PlantedInCore::restore_nonces(store::Store& store, custody::Custody& custody) {
  const auto image = store.fact(nonces_fact);
  if (image && *image) custody::Custody::Planted::restore_nonces(custody, **image);
}

Status PlantedInCore::take_confirmed_shares(Roots& roots, const Parts& parts) {
  QUORATE_TRY(const auto rows, parts.store.ceremonies().of_state(store::CeremonyState::confirmed));
  for (const store::CeremonyRow& row : rows) {
    QUORATE_TRY(const ceremony::EpochRecord record, ceremony::decode_epoch_record(row.record));
    const auto old = roots.roots_.find(record.root_id());
    if (old == roots.roots_.end() || !old->second.share || !row.candidate) continue;
    QUORATE_TRY(const StoredRoot next,
                read_stored_root(parts.store,
                                 {row.root, record.root_id(), row.id, row.record, row.candidate},
                                 parts.identity.public_key()));
    QUORATE_TRY(Bytes sealed, custody::Custody::Planted::seal_for_epoch(
                                  parts.custody, next.share_ref(),
                                  frost::Epoch{old->second.record.members.epoch}));
    old->second.share = next.share;
    old->second.share->sealed.blob = std::move(sealed);
  }
  return Done{};
}

}  // namespace quorate::node
#endif
