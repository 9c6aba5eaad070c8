// Issues SSH certificates for users and hosts. The root's purpose decides which of the two.

#pragma once

#include "client/operations/signing/job.h"
#include "proto/ssh/armour.h"

namespace quorate::operations {

// What is empty comes from the home's defaults, but for the root: default_root.h.
struct SshCertificateParams {
  RequestParams request;
  std::string key_id;
  std::vector<std::string> principals;
  std::string validity;                   // as in validity.h
  std::vector<std::string> options = {};  // as in certificate_options.h
  bool is_host = false;                   // fail unless the root is one for hosts
  std::optional<Path> output = {};
  bool wants_no_key_id = false;  // an empty `key_id` stays empty
};

// Certifies one key. Without `params.output` no file is written: the result holds the certificate.
[[nodiscard]] CommandResult<SigningResult> issue_ssh_certificate(Client& client,
                                                                 const SshCertificateParams& params,
                                                                 const ssh::Line& key);

// Certifies the public key in each file. Without `params.output`, KEY.pub gets KEY-cert.pub.
// Without files it is the key that asks, or for a host sshd's Ed25519 key.
[[nodiscard]] CommandResult<SigningResult> certify_ssh_key_files(Client& client,
                                                                 const SshCertificateParams& params,
                                                                 std::vector<std::string> files,
                                                                 const OnSigned& on_signed = {});

}  // namespace quorate::operations
