#include "node/core/planted.h"

#if QUORATE_PLANT
namespace quorate::node {

constexpr std::string_view nonces_fact = "nonces";

void Core::Planted::commit_batch(Core& core, Batch& batch, const Now& now, Slots& slots) {
  Status durable = core.journal_.seal();
  if (durable) {
    for (Entry& entry : batch.entries) {
      entry.judged.verdict->receipt = core.journal_.receipt(entry.judged.leaf).value_or(Bytes());
    }
    durable = batch.transaction->commit();
  }
  if (durable) {
    core.answer_durable(batch, now, slots);
    return batch.end();
  }
  for (Entry& entry : batch.entries) {
    Refused answer = core.refused(refusal(durable.error()));
    if (!entry.judged.verdict->receipt.empty()) {
      core.journal_.sign(*entry.judged.verdict);
      answer.verdict = record::encode(*entry.judged.verdict);
    }
    slots[entry.place] = std::move(answer);
  }
  batch.end();
}

void Core::Planted::save_nonces(Core& core) {
  store::Store& store = core.parts_.store;
  auto transaction = store.begin();
  const Bytes image = custody::Custody::Planted::nonce_image(core.parts_.custody);
  if (!transaction || !store.put_fact(nonces_fact, image)) return;
  static_cast<void>(transaction->commit());
}

void Core::Planted::restore_nonces(Core& core) {
  const auto image = core.parts_.store.fact(nonces_fact);
  if (image && *image) custody::Custody::Planted::restore_nonces(core.parts_.custody, **image);
}

Status Core::Planted::take_confirmed_shares(Core& core) {
  QUORATE_TRY(const auto rows,
              core.parts_.store.ceremonies().of_state(store::CeremonyState::confirmed));
  for (const store::CeremonyRow& row : rows) {
    QUORATE_TRY(const ceremony::EpochRecord record, ceremony::decode_epoch_record(row.record));
    const auto old = core.roots_.find(record.root_id());
    if (old == core.roots_.end() || !old->second.share || !row.candidate) continue;
    QUORATE_TRY(const HeldRoot next,
                read_held_root(core.parts_.store,
                               {row.root, record.root_id(), row.id, row.record, row.candidate},
                               core.parts_.identity.public_key()));
    QUORATE_TRY(Bytes sealed, custody::Custody::Planted::seal_for_epoch(
                                  core.parts_.custody, next.share_ref(),
                                  frost::Epoch{old->second.record.members.epoch}));
    old->second.share = next.share;
    old->second.share->sealed.blob = std::move(sealed);
  }
  return Done{};
}

}  // namespace quorate::node
#endif
