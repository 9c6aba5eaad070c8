#include "proto/attestation/ssh_challenge.h"

#include "proto/ssh/sshsig.h"

namespace quorate::attestation {

std::string SshChallenge::message() const { return audience + "\n" + challenge + "\n"; }

Result<HeldKey> verify_ssh(ByteView signature, const SshChallenge& challenge) {
  const bool is_armour = text_of(signature).starts_with("-----");
  QUORATE_TRY(const ssh::Sshsig sshsig, is_armour ? ssh::Sshsig::parse_armour(text_of(signature))
                                                  : ssh::Sshsig::parse_blob(signature));
  QUORATE_CHECK(ssh::verify(sshsig, possession_namespace, bytes_of(challenge.message())));
  return HeldKey{statement::AccessPayload::Confirmation::ssh, sshsig.key.fingerprint()};
}

}  // namespace quorate::attestation
