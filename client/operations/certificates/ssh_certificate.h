// Issues SSH certificates for users and hosts. The root's purpose decides which of the two.

#pragma once

#include <string>
#include <vector>

#include "client/operations/signing/job.h"
#include "crypto/base/result.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/ssh_certificate.h"

namespace quorate::operations {

// What is empty comes from the home's defaults, but for the root: client/operations/signing/job.h.
struct SshCertificateParams {
  RequestParams request;
  std::string key_id;
  std::vector<std::string> principals;
  std::string validity;                   // as in validity.h
  std::vector<std::string> options = {};  // as in ssh_certificate.h
  bool is_host = false;                   // fail unless the root is one for hosts
  std::optional<Path> output = {};
  bool wants_no_key_id = false;  // an empty `key_id` stays empty
};

// Certifies the public key in each file. Without `params.output`, KEY.pub gets KEY-cert.pub.
// Without files it is the key that asks, or for a host sshd's Ed25519 key.
CommandResult<SigningResult> certify_ssh_key_files(Client& client,
                                                   const SshCertificateParams& params,
                                                   std::vector<std::string> files,
                                                   const OnSigned& on_signed = {});

// Parses the options of an SSH certificate, in the words of ssh-keygen's -O:
//
//   clear                               none of OpenSSH's permissions, which are there by default
//   permit-X11-forwarding, no-pty, ...  one of the five, added or taken away
//   no-touch-required                   a FIDO key need not be touched
//   force-command=COMMAND               these three are critical: a server that does not know one
//   source-address=10.0.0.0/8,10.1.2.3  refuses the login
//   verify-required
//   extension:NAME[=VALUE]              any other, such as extension:login@github.com=alice
//   critical:NAME[=VALUE]

struct CertificateOptions {
  std::vector<ssh::Option> critical;    // ascending by name
  std::vector<std::string> extensions;  // ascending by name: NAME, or NAME=VALUE
};

// Applies the words in order. As in ssh-keygen, `clear` removes only OpenSSH's own permissions that
// come before it. A host has none by default. Refuses with `usage`.
Result<CertificateOptions> parse_options(const std::vector<std::string>& arguments,
                                         ssh::CertificateType type = ssh::CertificateType::user);

}  // namespace quorate::operations
