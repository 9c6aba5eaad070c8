// NAME.pem and NAME.crl in trust folders. No bundle vouches for them: wherever one lies, it counts only if it is to the byte what
// the pinned root's terms and this home's newest list give.

#pragma once

#include <optional>

#include "client/home/held_trust.h"
#include "client/operations/base/observer.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::operations {

// What is signed for a statement of kind 9, from the newest list in the home: `field_not_allowed` where it names another.
[[nodiscard]] Result<Bytes> build_crl(const home::Home& home, const ceremony::EpochRecord& record,
                                      const statement::Statement& statement);

// The folder's CRL of this root in DER, if it is that of the one newest list that `held` follows.
std::optional<Bytes> current_crl(const home::TrustFolder& folder,
                                 const ceremony::EpochRecord& record, const home::HeldTrust& held);

[[nodiscard]] Status write_crl(const home::TrustFolder& folder, const ceremony::EpochRecord& record,
                               ByteView der);
// Leaves one that lasts as long where it is, and with a warning whatever else has that name.
[[nodiscard]] Status write_root_certificate(const home::TrustFolder& folder,
                                            const ceremony::EpochRecord& record, ByteView der,
                                            const Observer& observer);

struct FolderCopy {
  home::TrustFolder from;
  home::TrustFolder to;
};
// Those that count, of the X.509 roots among `roots`. Files that would not change are not touched.
[[nodiscard]] Status copy_crls(const FolderCopy& copy,
                               const std::vector<ceremony::EpochRecord>& roots,
                               const home::HeldTrust& held, const Observer& observer);

}  // namespace quorate::operations
