#include "client/operations/attest/access_policy.h"

#include <array>

#include "client/home/file.h"
#include "client/operations/trust/trust_sync.h"
#include "proto/attestation/certificate.h"
#include "proto/ssh/key_text.h"

namespace quorate::operations {
namespace {

constexpr std::size_t policy_limit = std::size_t{1} << 20;

using Confirmation = statement::AccessPayload::Confirmation;
constexpr std::array kinds = {std::pair{std::string_view("ssh:"), Confirmation::ssh},
                              std::pair{std::string_view("jkt:"), Confirmation::jkt},
                              std::pair{std::string_view("x5t#S256:"), Confirmation::x5t_s256}};

}  // namespace

CommandResult<home::HeldTrust> trust_for(const PolicyFile& policy, const ClientOptions& options) {
  QUORATE_TRY(home::HeldTrust held, open_held(options));
  QUORATE_CHECK(check_has_chain(held));
  if (policy.bundle) {
    QUORATE_TRY(const attestation::Envelope envelope,
                home::read_envelope(*policy.bundle, attestation::bundle_form));
    const auto taken = held.take_bundle(envelope);
    // follow_bundle() reports a split, and says where the proof is.
    if (!taken && taken.error().code != Code::equivocation) {
      return command_error(
          {taken.error().code, policy.bundle->string() + ": " + taken.error().message},
          "`quorate trust update` fetches the newest bundle, and any that are missing before it");
    }
  }
  QUORATE_CHECK(follow_bundle(held));
  return held;
}

CommandResult<LoadedPolicy> load_policy(const PolicyFile& policy, const ClientOptions& options) {
  const std::string name = policy.file.string();
  QUORATE_TRY(const std::string text, home::read_file(policy.file, policy_limit));
  QUORATE_TRY(const bool needs_bundle, attestation::Policy::needs_bundle(text, name));
  if (needs_bundle) {
    QUORATE_TRY(home::HeldTrust held, trust_for(policy, options));
    QUORATE_TRY(attestation::Policy loaded,
                attestation::Policy::load(text, name, held.chain()->links().back().contents));
    return LoadedPolicy{std::move(loaded), std::move(held)};
  }
  if (policy.bundle) {
    return usage(name + " lists its roots itself, so --bundle would change nothing");
  }
  const auto beside = [folder = policy.file.parent_path()](const std::string& file) {
    return home::read_file(folder / file, policy_limit);
  };
  QUORATE_TRY(attestation::Policy loaded, attestation::Policy::load(text, name, beside));
  return LoadedPolicy{std::move(loaded), {}};
}

CommandResult<attestation::HeldKey> read_held_key(const std::string& text) {
  for (const auto& [prefix, kind] : kinds) {
    if (text.starts_with(prefix)) return attestation::HeldKey{kind, text.substr(prefix.size())};
  }
  const Result<std::string> file = home::read_file(text, attestation::forwarded_certificate_limit);
  if (!file && file.error().code == Code::too_large) return usage(file.error().message);
  if (!file) {
    return usage(
        text + " is neither a key's thumbprint nor a file that can be read",
        "write ssh:SHA256:…, jkt:…, x5t#S256:…, or name an SSH public key or a certificate");
  }
  if (const auto key = ssh::read_key(*file)) {
    return attestation::HeldKey{Confirmation::ssh, key->fingerprint()};
  }
  Result<attestation::HeldKey> key = attestation::key_of_certificate(*file);
  if (key) return *std::move(key);
  return usage(text + " holds neither an SSH public key nor a certificate: " + key.error().message);
}

}  // namespace quorate::operations
