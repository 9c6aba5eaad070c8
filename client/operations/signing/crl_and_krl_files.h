// The CRLs and the KRL that a client makes of its revocation lists.

#pragma once

#include <optional>

#include "client/home/home.h"
#include "client/home/trust_folder.h"
#include "client/operations/base/client.h"
#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/statement/statement.h"
#include "proto/x509/chain.h"

namespace quorate::operations {

// NAME.pem, NAME.crl and NAME.crl.der in trust folders. No trust bundle covers them, so such a file
// counts only if it is exactly what the pinned root's terms and this home's newest revocation list
// give.

// The bytes to sign for a CRL. Fails with `field_not_allowed` unless the statement names the home's
// newest list.
Result<Bytes> build_crl(const home::Home& home, const ceremony::EpochRecord& record,
                        const statement::Statement& statement);

// The folder's CRL of this root in DER, if it is that of the one newest list that `stored_trust`
// follows. Either of the two files is enough.
std::optional<Bytes> current_crl(const home::TrustFolder& folder,
                                 const ceremony::EpochRecord& record,
                                 const home::TrustStore& stored_trust);

// In PEM and in DER. A file that holds this CRL already is not touched. So a second call completes
// a folder that an interrupted run or an earlier release left with one of them.
Status write_crl(const home::TrustFolder& folder, const ceremony::EpochRecord& record,
                 ByteView der);
// Keeps a later one. Call write_root_certificate() afterwards.
Status write_root_chain(const home::TrustFolder& folder, const ceremony::EpochRecord& record,
                        const x509::SignedChain& chain);
// `der` is the self-signed one. NAME.pem gets it, or the first of the folder's chain, and never a
// parent's: servers trust that file. So a self-signed one there gives way only to another that
// serves as long. Any other file of that name stays too, with a warning.
Status write_root_certificate(const home::TrustFolder& folder, const ceremony::EpochRecord& record,
                              ByteView der, const Observer& observer);

struct FolderCopy {
  home::TrustFolder from;
  home::TrustFolder to;
};
// Copies the valid certificates and CRLs of the X.509 roots among `roots`. Files that would not
// change are not touched.
Status copy_crls(const FolderCopy& copy, const std::vector<ceremony::EpochRecord>& roots,
                 const home::TrustStore& stored_trust, const Observer& observer);

// Builds the KRL from a revocation list. The nodes build the same bytes, so the KRL is never sent.

// From the newest list of the statement's root in the home's trust folder, which must be the one
// that the statement names: `field_not_allowed` otherwise, and where a root's key is not known.
Result<Bytes> build_krl(const home::Home& home, const statement::Statement& statement);
// A KRL that nobody is to sign, so `list` need not be a list that the nodes hold.
Result<Bytes> build_krl(const home::TrustStore& stored_trust,
                        const statement::RevocationContents& list);

}  // namespace quorate::operations
