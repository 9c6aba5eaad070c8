// The last step of a revocation: a CRL of the newest list for each X.509 root.

#pragma once

#include <vector>

#include "client/operations/revocation/revocation_root.h"
#include "client/operations/signing/request_signature.h"
#include "proto/x509/encode_certificate_and_crl.h"

namespace quorate::operations {

// How long to wait for a root's own certificate. Revoking works without it, so a node that hangs
// must not cost a whole timeout for each root.
inline constexpr rpc::Milliseconds root_certificate_wait{2000};

struct CrlParams {
  std::vector<ceremony::EpochRecord> roots;
  std::vector<statement::RevocationEntry> added;  // what this run put on the list
  Credentials credentials;
  std::string profile;
  std::optional<Path> to;
};

struct WrittenCrl {
  std::string root;
  std::size_t entries;
  bool is_new;
  Path file;  // PEM
  Path der_file;
};

// Has each CRL signed that the home lacks, and writes it with the root's certificate to the home's
// trust folder and to `to`. If one fails, the others are still written.
// Adds them to `written`, and returns the first failure.
//
// It fails if the requester may not ask for a CRL. It only warns if this home never had that CRL
// and adds nothing to it, so that a timer for SSH keeps working when somebody creates a root for
// TLS.
[[nodiscard]] std::optional<CommandError> renew_crls(Client& client, const ListRoot& list_root,
                                                     const CrlParams& params,
                                                     std::vector<WrittenCrl>& written);

// For that root's CRL of the home's newest list. There must be one.
CommandResult<statement::Statement> crl_statement(const ListRoot& list_root,
                                                  const ceremony::EpochRecord& record,
                                                  const std::string& profile);

// X.509 certificates that an imported CA had revoked, and that must be on our list before a CRL is
// made from it.

// What a CA had revoked before it is imported.
struct OldRevocations {
  statement::RootId root_id;  // need not exist yet
  std::vector<x509::Serial> serials;
  std::uint64_t until;  // of the entries; cut to the ten years that a list allows
  std::vector<ed25519::Point> members;
  Credentials credentials = {};  // of somebody who may ask for revocation lists
  std::string list_root = {};    // see fetch_lists()
  std::string profile = {};
};
// Adds those that are not on the list yet, and sends the list to every member. Fails unless all of
// them hold it then. It is safe to call it again.
CommandResult<Done> enter_old_revocations(Client& client, const OldRevocations& old);

}  // namespace quorate::operations
