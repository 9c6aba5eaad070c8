#include "client/operations/attest/verify_attestations.h"

#include <algorithm>
#include <array>
#include <memory>

#include "client/home/files.h"
#include "client/operations/trust/follow_trust.h"
#include "proto/attestation/key_binding.h"
#include "proto/ssh/key_text.h"

namespace quorate::operations {
namespace {

using attestation::Decision;
using attestation::NotRequired;

constexpr std::string_view fact_of_bundle = "bundle";
constexpr std::string_view fact_of_revocation = "revocation";

// What this home trusts, in a gateway's place. The context refers to it.
struct TrustFacts {
  attestation::Fact<attestation::KnownBundles> bundles = NotRequired{};
  attestation::Fact<const attestation::Revocations*> revocations = NotRequired{};
  std::unique_ptr<const attestation::Revocations> list;
};

attestation::Fact<std::string> fact(const std::string& text) {
  if (text.empty()) return NotRequired{};
  return text;
}

CommandResult<Done> check_not_demanded(const VerifyAttestationParams& params) {
  for (const std::string& fact : params.not_demanded) {
    if (fact == fact_of_bundle || fact == fact_of_revocation) continue;
    return usage("--not-demanded takes `bundle` and `revocation`, as gateway.toml does, not " +
                 fact);
  }
  return Done{};
}

// A list that is missing or overdue is no error here: then everybody is denied, as at the gateway.
// `known`: where the policy's roots are from it, the trust that was read for them.
CommandResult<TrustFacts> read_trust_facts(const VerifyAttestationParams& params,
                                           const ClientOptions& options,
                                           std::optional<home::TrustStore> known) {
  const bool demands_bundle = std::ranges::count(params.not_demanded, fact_of_bundle) == 0;
  const bool demands_list = std::ranges::count(params.not_demanded, fact_of_revocation) == 0;
  TrustFacts out;
  if (!demands_bundle && !demands_list) return out;
  CommandResult<home::TrustStore> stored_trust =
      known ? CommandResult<home::TrustStore>(*std::move(known))
            : trust_for(params.policy, options);
  if (!stored_trust) {
    CommandError reason = std::move(stored_trust).error();
    // Only if the home has no bundle; an expired or split one must not be skipped.
    if (reason.code == Code::usage) {
      reason.next +=
          "; --not-demanded bundle,revocation verifies like a gateway that does not require them";
    }
    return Unexpected<CommandError>(std::move(reason));
  }
  if (demands_bundle) out.bundles = stored_trust->chain()->recent();
  if (!demands_list) return out;
  out.revocations = attestation::Unknown{};
  if (stored_trust->lists()->number() == 0) return out;
  QUORATE_TRY(attestation::Revocations list,
              attestation::Revocations::of(stored_trust->lists()->contents(),
                                           stored_trust->former_entries()));
  out.list = std::make_unique<const attestation::Revocations>(std::move(list));
  out.revocations = out.list.get();
  return out;
}

// What only the gateway knows is left out, and said to be.
CommandResult<attestation::Context> context_of(const VerifyAttestationParams& params,
                                               const TrustFacts& trust,
                                               const attestation::ProviderKeys& tokens) {
  attestation::Context context;
  context.now_s = now_s();
  context.audience = fact(params.audience);
  context.resource = fact(params.resource);
  context.action = fact(params.action);
  context.possessed_keys = NotRequired{};
  if (!params.key.empty()) {
    QUORATE_TRY(const attestation::PossessedKey key, read_possessed_key(params.key));
    context.possessed_keys = std::set{key};
  }
  context.bundles = trust.bundles;
  context.revocations = trust.revocations;
  context.challenges = NotRequired{};
  if (!params.nonce.empty()) {
    context.challenges =
        attestation::Challenges{attestation::Challenges::Need::always, {params.nonce}};
  }
  context.replay = NotRequired{};
  context.tokens = &tokens;
  return context;
}

constexpr std::size_t policy_limit = std::size_t{1} << 20;

using Confirmation = statement::AccessPayload::Confirmation;
constexpr std::array kinds = {std::pair{std::string_view("ssh:"), Confirmation::ssh},
                              std::pair{std::string_view("jkt:"), Confirmation::jkt},
                              std::pair{std::string_view("x5t#S256:"), Confirmation::x5t_s256}};

}  // namespace

CommandResult<std::vector<Decision>> verify_attestations(const ClientOptions& options,
                                                         const VerifyAttestationParams& params) {
  QUORATE_CHECK(check_not_demanded(params));
  QUORATE_TRY(LoadedPolicy loaded, load_policy(params.policy, options));
  QUORATE_TRY(const auto tokens, attestation::ProviderKeys::of(loaded.policy));
  QUORATE_TRY(const TrustFacts trust, read_trust_facts(params, options, std::move(loaded.trust)));
  QUORATE_TRY(const attestation::Context context, context_of(params, trust, tokens));
  std::vector<Decision> decisions;
  for (const std::string& file : params.files) {
    // More than the limit is read, so that the decision can say that the file is too large.
    QUORATE_TRY(const std::string text,
                home::read_file(file, 2 * attestation::access_form.size_limit()));
    decisions.push_back(attestation::verify(bytes_of(text), loaded.policy, context));
  }
  return decisions;
}

CommandResult<home::TrustStore> trust_for(const PolicyFile& policy, const ClientOptions& options) {
  QUORATE_TRY(home::TrustStore stored_trust, open_trust_store(options));
  QUORATE_CHECK(check_has_chain(stored_trust));
  if (policy.bundle) {
    QUORATE_TRY(const attestation::Envelope envelope,
                home::read_envelope(*policy.bundle, attestation::bundle_form));
    const auto outcome = stored_trust.take_bundle(envelope);
    // follow_bundle() reports a split, and says where the proof is.
    if (!outcome && outcome.error().code != Code::equivocation) {
      return command_error(
          {outcome.error().code, policy.bundle->string() + ": " + outcome.error().message},
          "`quorate trust update` fetches the newest bundle, and any that are missing before it");
    }
  }
  QUORATE_CHECK(follow_bundle(stored_trust));
  return stored_trust;
}

CommandResult<LoadedPolicy> load_policy(const PolicyFile& policy, const ClientOptions& options) {
  const std::string name = policy.file.string();
  QUORATE_TRY(const std::string text, home::read_file(policy.file, policy_limit));
  QUORATE_TRY(const bool needs_bundle, attestation::Policy::needs_bundle(text, name));
  if (needs_bundle) {
    QUORATE_TRY(home::TrustStore stored_trust, trust_for(policy, options));
    QUORATE_TRY(
        attestation::Policy loaded,
        attestation::Policy::load(text, name, stored_trust.chain()->links().back().contents));
    return LoadedPolicy{std::move(loaded), std::move(stored_trust)};
  }
  if (policy.bundle) {
    return usage(name + " lists its roots itself, so --bundle would change nothing",
                 "leave --bundle out");
  }
  const auto beside = [folder = policy.file.parent_path()](const std::string& file) {
    return home::read_file(folder / file, policy_limit);
  };
  QUORATE_TRY(attestation::Policy loaded, attestation::Policy::load(text, name, beside));
  return LoadedPolicy{std::move(loaded), {}};
}

CommandResult<attestation::PossessedKey> read_possessed_key(const std::string& text) {
  for (const auto& [prefix, kind] : kinds) {
    if (text.starts_with(prefix))
      return attestation::PossessedKey{kind, text.substr(prefix.size())};
  }
  const Result<std::string> file = home::read_file(text, attestation::forwarded_certificate_limit);
  if (!file && file.error().code == Code::too_large) return usage(file.error().message);
  if (!file) {
    return usage(
        text + " is neither a key's thumbprint nor a file that can be read",
        "write ssh:SHA256:…, jkt:…, x5t#S256:…, or name an SSH public key or a certificate");
  }
  if (const auto key = ssh::read_key(*file)) {
    return attestation::PossessedKey{Confirmation::ssh, key->fingerprint()};
  }
  Result<attestation::PossessedKey> key = attestation::key_of_certificate(*file);
  if (key) return *std::move(key);
  return usage(text + " holds neither an SSH public key nor a certificate: " + key.error().message);
}

}  // namespace quorate::operations
