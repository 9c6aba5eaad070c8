#include "client/signing/known_epoch.h"

#include <map>

namespace quorate::coordinator {

// By transcript, since two records of a root may have one epoch number. A record only claims its
// transcript, so the whole of it is compared.
Result<std::shared_ptr<const KnownEpoch>> known_epoch(const ceremony::EpochRecord& record) {
  constexpr std::size_t most_epochs = 64;
  thread_local std::map<layout::Hash, std::shared_ptr<const KnownEpoch>> known;
  const auto found = known.find(record.transcript);
  if (found != known.end() && found->second->record == record) return found->second;
  QUORATE_TRY(frost::VerificationShares shares, record.verification_shares());
  auto made =
      std::make_shared<const KnownEpoch>(KnownEpoch{record, record.quorum(), std::move(shares)});
  if (known.size() == most_epochs) known.clear();
  known.insert_or_assign(record.transcript, made);
  return made;
}

}  // namespace quorate::coordinator
