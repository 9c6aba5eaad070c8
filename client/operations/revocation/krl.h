// The KRL, which is the revocation list in the format that sshd reads: signing, checking and
// installing it.

#pragma once

#include "client/operations/signing/request_signature.h"
#include "proto/ssh/krl.h"

namespace quorate::operations {

struct KrlParams {
  std::string root = {};  // see fetch_lists()
  std::string profile = {};
  Credentials credentials = {};
  std::optional<Path> to = {};  // a trust folder to write besides the home's
  bool is_renewal = false;      // sign nothing if the home has the KRL of the newest list
};
struct KrlResult {
  ceremony::EpochRecord root;
  std::uint64_t number;
  Path file;
  std::optional<Signature> signature = {};  // none if a renewal was not due
};
// A renewal that finds nothing to do fails with `too_few_nodes` if a newer list could be unknown.
CommandResult<KrlResult> make_krl(Client& client, const KrlParams& params);

struct KrlFile {
  Path file;
  std::string max_age = "8d";  // longer than any list lives, since clocks differ
};
struct InspectedKrl {
  ssh::KrlHeader header;
  std::string content;  // as `ssh-keygen -Q -l` lists it
  bool is_stale;
};
// Does not check the signature.
CommandResult<InspectedKrl> inspect_krl(const KrlFile& krl);

struct InstallKrlParams {
  KrlFile krl;  // its signature is in FILE.sig
  Path target;
  std::optional<Path> signer = {};  // the root's public key; else the home says which root
};
// Replaces `target` only with a KRL that the root signed, that is neither stale nor older than the
// installed one, and that OpenSSH can read. Asks no node, and needs no roster.
CommandResult<ssh::KrlHeader> install_krl(const ClientOptions& options,
                                          const InstallKrlParams& params);

// The same for a KRL that it builds of the signed lists at the nodes. If too few of them answer,
// it installs what it has got, and fails.
CommandResult<ssh::KrlHeader> fetch_krl(Client& client, const Path& target);

// `KRL revoked 7 of 2026-01-01 00:00:00 UTC`
std::string format_krl_header(const ssh::KrlHeader& header);

}  // namespace quorate::operations
