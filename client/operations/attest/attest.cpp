#include "client/operations/attest/attest.h"

#include <boost/asio/io_context.hpp>

#include "client/home/file.h"
#include "client/operations/attest/outcomes.h"
#include "client/operations/attest/voucher.h"
#include "client/operations/base/validity.h"
#include "crypto/base/system_entropy.h"
#include "proto/attestation/provider_keys.h"
#include "proto/io/ssh_keygen.h"
#include "proto/ssh/key_text.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/dsse.h"

namespace quorate::operations {
namespace {

using attest::Found;
using attest::Gathered;
using attest::Gathering;

std::optional<std::string> optional(const std::string& text) {
  return text.empty() ? std::nullopt : std::optional(text);
}

// --quorum HOME or NAME=HOME, and the client's own home, which may have no quorum of its own.
CommandResult<attest::QuorumHomes> open_homes(const home::Home& own, const AttestParams& params) {
  SystemEntropy entropy;
  attest::QuorumHomes homes;
  const bool is_needed = params.quorums.empty() && !params.begun;
  std::error_code ignored;
  if (is_needed || std::filesystem::exists(own.roster(), ignored)) {
    Result<std::shared_ptr<const attest::QuorumHome>> home =
        attest::QuorumHome::open(own, "", entropy);
    if (!home) {
      return command_error(
          std::move(home).error(),
          "QUORATE_HOME, --home or --quorum names a folder with roster.toml; `quorate dev "
          "up` makes a quorum to try, with a home");
    }
    homes.push_back(*std::move(home));
  }
  for (const std::string& quorum : params.quorums) {
    const std::size_t sign = quorum.find('=');
    const std::string name = sign == std::string::npos ? "" : quorum.substr(0, sign);
    const Path folder = sign == std::string::npos ? quorum : quorum.substr(sign + 1);
    QUORATE_TRY(auto home, attest::QuorumHome::open(home::Home(folder), name, entropy));
    homes.push_back(std::move(home));
  }
  return homes;
}

Found inquire(const attest::QuorumHomes& homes, const attestation::Policy& policy,
              const ClientOptions& options) {
  boost::asio::io_context loop(1);
  std::optional<Found> found;
  const attest::Discovery discovery(loop, homes, policy, options.timeout(),
                                    [&](Found what) { found = std::move(what); });
  while (!found) loop.run_one();
  return *std::move(found);
}

// What stands before the @ in the key's comment: whom ssh-keygen made it for.
std::string name_in(const Path& key) {
  const Path file = key.extension() == ".pub" ? key : Path(key.string() + ".pub");
  const Result<std::string> text = home::read_file(file, ssh::key_text_limit);
  if (!text) return {};
  const Result<ssh::Line> line = ssh::read_key_line(*text);
  return line ? line->comment.substr(0, line->comment.find('@')) : "";
}

CommandResult<std::string> person_of(const home::Home& home, const AttestParams& params,
                                     const attest::Terms& terms) {
  if (!params.person.empty()) return params.person;
  if (terms.subject == "{person}" && params.credentials.wants_key()) {
    QUORATE_TRY(const Path key, home.requester_key(params.credentials.key));
    const std::string name = name_in(key);
    if (!name.empty()) return name;
  }
  return usage("who is this about? The profile " + terms.profile + " writes " + terms.subject,
               "give your name or address in that form with --sub");
}

CommandResult<attestation::HeldKey> key_of(const home::Home& home, const AttestParams& params) {
  if (!params.key.empty()) return read_held_key(params.key);
  QUORATE_TRY(const Path key, home.requester_key(params.credentials.key));
  const std::optional<ssh::PublicKey> known = public_half(key);
  if (known) return attestation::HeldKey{attest::Params::Confirmation::ssh, known->fingerprint()};
  return usage("which key will be shown at the gateway? " + key.string() + ".pub can't be read",
               "name a public key, a certificate or a thumbprint with --cnf");
}

CommandResult<attest::Params> params_of(const home::Home& home, const AttestParams& params,
                                        const attest::Terms& terms) {
  if (params.audience.empty() || params.resource.empty() || params.action.empty()) {
    return usage("give --aud, --res and --act: they say which gateway is to allow what",
                 "or use --from to continue with a statement that --save wrote");
  }
  attest::Params asked;
  asked.audience = params.audience;
  asked.resource = params.resource;
  asked.action = params.action;
  QUORATE_TRY(asked.person, person_of(home, params, terms));
  asked.issuer = optional(params.provider);
  asked.subject = optional(params.provider_subject);
  QUORATE_TRY(const attestation::HeldKey key, key_of(home, params));
  asked.key_kind = key.kind;
  asked.key = key.thumbprint;
  asked.nonce = optional(params.nonce);
  if (!params.life.empty()) {
    QUORATE_TRY(const std::uint64_t life_s, parse_period(params.life));
    asked.life_s = life_s;
  }
  return asked;
}

CommandResult<attestation::Envelope> compose(const home::Home& home, const AttestParams& params,
                                             const Found& found) {
  const Result<attest::Terms> terms = attest::terms_of(found, params.profile);
  if (!terms) {
    const bool is_nobody_there = found.said.empty() && !found.missing.empty();
    return command_error(terms.error(), is_nobody_there
                                            ? "`quorate status` shows which nodes answer"
                                            : "name a profile with --profile; operators add "
                                              "profiles with [profile.access] to policy.toml");
  }
  QUORATE_TRY(const attest::Params asked, params_of(home, params, *terms));
  SystemEntropy entropy;
  QUORATE_TRY(const Bytes payload, attest::compose(asked, *terms, now_s(), entropy));
  return attest::begun_with(payload);
}

CommandResult<attestation::Envelope> read_begun(const Path& file) {
  QUORATE_TRY(const std::string text, home::read_file(file, attestation::access_form.size_limit()));
  Result<attestation::Envelope> envelope =
      attestation::parse_envelope(bytes_of(text), attestation::access_form);
  if (envelope) return *std::move(envelope);
  return usage(file.string() + " holds no attestation: " + envelope.error().message);
}

// Evidence for one root's statement. The token's nonce is the same for all of them.
Result<std::vector<request::Evidence>> evidence_for(const home::Home& home,
                                                    const Credentials& credentials,
                                                    const std::string& token,
                                                    const Bytes& statement) {
  QUORATE_TRY(std::vector<request::Evidence> evidence, kept_approvals(home, statement));
  if (!token.empty()) {
    const ByteView bytes = bytes_of(token);
    evidence.push_back({request::oidc, Bytes(bytes.begin(), bytes.end())});
  }
  if (credentials.wants_key()) {
    QUORATE_TRY(Path key, home.requester_key(credentials.key));
    QUORATE_TRY(
        const ssh::Sshsig sshsig,
        ssh_keygen::sign({std::string(request::requester_namespace), std::move(key), statement}));
    evidence.push_back({request::requester, sshsig.blob()});
  }
  return evidence;
}

CommandResult<std::string> token_for(const Observer& observer, const AttestParams& params,
                                     const attestation::Envelope& begun) {
  if (!params.credentials.token) return std::string();
  const std::string nonce = attestation::token_nonce(begun.payload);
  if (params.credentials.token.file) observer.note("the token's nonce must be " + nonce);
  return read_token(params.credentials.token, nonce,
                    "--save FILE writes the statement and prints the nonce; fetch the ID token, "
                    "and continue with --from FILE --token TOKEN");
}

std::vector<Path> keys_of(const home::Home& home, const AttestParams& params) {
  std::vector<Path> keys(params.vouchers.begin(), params.vouchers.end());
  for (const char* const own : {"approver", "requester"}) keys.push_back(home.folder() / own);
  return keys;
}

CommandResult<attest::EvidenceSources> means_of(const home::Home& home, const Observer& observer,
                                                const AttestParams& params,
                                                const attestation::Envelope& begun) {
  QUORATE_TRY(const std::string token, token_for(observer, params, begun));
  return attest::EvidenceSources{
      [&home, credentials = params.credentials, token](const Bytes& statement) {
        return evidence_for(home, credentials, token, statement);
      },
      [voucher = Voucher(keys_of(home, params))](const attestation::Root& root, ByteView pae) {
        return voucher.vouch(root, pae);
      },
      token};
}

CommandResult<Gathered> gather(attest::Assignment assignment, const Observer& observer) {
  boost::asio::io_context loop(1);
  std::optional<Gathered> gathered;
  QUORATE_TRY(const std::unique_ptr<Gathering> gathering,
              Gathering::begin(loop, std::move(assignment),
                               {[&](const attest::RootOutcome& root) {
                                  observer.progress(root.root + ": " + format_outcome(root));
                                },
                                [&](Gathered what) { gathered = std::move(what); }}));
  while (!gathered) loop.run_one();
  return *std::move(gathered);
}

// The people whose keys are here sign, even if that is not enough: others continue from the file.
Result<std::vector<std::string>> add_people(const attestation::Policy& policy,
                                            const Voucher& voucher,
                                            attestation::Envelope& envelope) {
  QUORATE_TRY(const statement::SignedAccess about,
              statement::parse_signed_access(envelope.payload));
  const auto there = attestation::who_vouches(envelope, policy, nullptr, now_s()).names;
  const Bytes pae = statement::pae(envelope.payload_type, envelope.payload);
  std::vector<std::string> names;
  for (const attestation::Root& root : policy.roots()) {
    const bool may_vouch = root.trust.type == statement::TrustRoot::Type::ssh &&
                           root.person != about.access.sub_id && !there.contains(root.trust.name);
    if (!may_vouch) continue;
    Result<Bytes> signature = voucher.vouch(root, pae);
    if (!signature && signature.error().code == Code::key_unknown) continue;
    if (!signature) return Unexpected(std::move(signature).error());
    envelope.signatures.push_back({root.keyid(), *std::move(signature)});
    names.push_back(root.trust.name);
  }
  return names;
}

// The home's keys are only tried. One that was named is meant to be in the file.
CommandResult<Done> check_named_have_vouched(const attestation::Policy& policy,
                                             const AttestParams& params,
                                             const attestation::Envelope& envelope) {
  const auto there = attestation::who_vouches(envelope, policy, nullptr, now_s()).names;
  for (const Path& key : std::vector<Path>(params.vouchers.begin(), params.vouchers.end())) {
    const std::optional<ssh::PublicKey> known = public_half(key);
    const auto is_theirs = [&](const attestation::Root& root) {
      return root.trust.key == known && there.contains(root.trust.name);
    };
    if (known && std::ranges::any_of(policy.roots(), is_theirs)) continue;
    return usage("the key " + key.string() + " has not vouched, so nothing was saved",
                 "--vouch takes the key of a person who is a root of the policy, with its .pub "
                 "beside it, and needs --from; nobody can vouch for themselves");
  }
  return Done{};
}

struct Prepared {
  home::Home home;
  Found found;
  attestation::Envelope begun;
};

CommandResult<Prepared> prepare(const ClientOptions& options, const attestation::Policy& policy,
                                const AttestParams& params) {
  QUORATE_TRY(home::Home home, home::Home::locate(options.home, home::Environment::of_process()));
  QUORATE_TRY(const attest::QuorumHomes homes, open_homes(home, params));
  Found found = inquire(homes, policy, options);
  QUORATE_TRY(attestation::Envelope begun,
              params.begun ? read_begun(*params.begun) : compose(home, params, found));
  return Prepared{std::move(home), std::move(found), std::move(begun)};
}

}  // namespace

CommandResult<AttestationDraft> draft_attestation(const ClientOptions& options,
                                                  const attestation::Policy& policy,
                                                  const AttestParams& params) {
  QUORATE_TRY(Prepared prepared, prepare(options, policy, params));
  AttestationDraft draft{std::move(prepared.begun)};
  if (params.begun) {
    QUORATE_TRY(draft.vouched,
                add_people(policy, Voucher(keys_of(prepared.home, params)), draft.envelope));
  }
  QUORATE_CHECK(check_named_have_vouched(policy, params, draft.envelope));
  return draft;
}

CommandResult<Gathered> gather_attestation(const ClientOptions& options, const Observer& observer,
                                           const attestation::Policy& policy,
                                           const AttestParams& params) {
  QUORATE_TRY(Prepared prepared, prepare(options, policy, params));
  auto& [home, found, begun] = prepared;
  QUORATE_TRY(const auto tokens, attestation::ProviderKeys::of(policy));
  QUORATE_TRY(attest::EvidenceSources means, means_of(home, observer, params, begun));
  means.tokens = &tokens;
  QUORATE_TRY(Gathered gathered,
              gather({policy, std::move(found.sources), std::move(found.missing), std::move(begun),
                      std::move(means), options.timeout(), now_s()},
                     observer));
  if (gathered.is_enough) return gathered;
  QUORATE_TRY(CommandError why, shortfall_of(home, gathered, params.policy.file));
  return Unexpected(std::move(why));
}

}  // namespace quorate::operations
