#include "client/operations/attest/attest.h"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <cstdlib>
#include <vector>

#include "client/home/files.h"
#include "client/home/request_file.h"
#include "client/operations/base/validity.h"
#include "crypto/base/hex.h"
#include "crypto/base/system_entropy.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/attestation/policy.h"
#include "proto/attestation/verify.h"
#include "proto/io/ssh_keygen.h"
#include "proto/ssh/key_text.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/trust_bundle.h"

namespace quorate::operations {

// Signs an attestation with a person's SSH key, for a policy in which that person is a root.

class Voucher {
 public:
  // Private keys with their public halves beside them, or public ones whose other half an agent
  // holds.
  explicit Voucher(std::vector<Path> keys) : keys_(std::move(keys)) {}

  // An SSHSIG blob over the PAE, by the key of this root: one of ours, else whatever the agent has.
  // The person may be asked for a passphrase or a touch. `key_unknown`: that key is not here.
  Result<Bytes> vouch(const attestation::Root& root, ByteView pae) const;

 private:
  std::vector<Path> keys_;
};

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
      return command_error(std::move(home).error(),
                           "name a folder that has roster.toml with QUORATE_HOME, --home or "
                           "--quorum; `quorate dev up` creates a test quorum and a home");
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
                                    [&](Found result) { found = std::move(result); });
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
                                     const attest::AgreedConstraints& constraints) {
  if (!params.person.empty()) return params.person;
  if (constraints.subject == "{person}" && params.credentials.wants_key()) {
    QUORATE_TRY(const Path key, home.requester_key(params.credentials.key));
    const std::string name = name_in(key);
    if (!name.empty()) return name;
  }
  return usage("the subject is missing: the profile " + constraints.profile + " expects the form " +
                   constraints.subject,
               "give your name or address in that form with --sub");
}

CommandResult<attestation::PossessedKey> key_of(const home::Home& home,
                                                const AttestParams& params) {
  if (!params.key.empty()) return read_possessed_key(params.key);
  QUORATE_TRY(const Path key, home.requester_key(params.credentials.key));
  const std::optional<ssh::PublicKey> known = public_half(key);
  if (known)
    return attestation::PossessedKey{attest::Params::Confirmation::ssh, known->fingerprint()};
  return usage("can't determine the key that you will present to the gateway: " + key.string() +
                   ".pub can't be read",
               "name a public key, a certificate or a thumbprint with --cnf");
}

CommandResult<attest::Params> params_of(const home::Home& home, const AttestParams& params,
                                        const attest::AgreedConstraints& constraints) {
  if (params.audience.empty() || params.resource.empty() || params.action.empty()) {
    return usage("give --aud, --res and --act: they say which gateway is to allow what",
                 "or use --from to continue with a statement that --save wrote");
  }
  attest::Params payload_params;
  payload_params.audience = params.audience;
  payload_params.resources = {params.resource};
  payload_params.actions = {params.action};
  QUORATE_TRY(payload_params.person, person_of(home, params, constraints));
  payload_params.issuer = optional(params.provider);
  payload_params.subject = optional(params.provider_subject);
  QUORATE_TRY(const attestation::PossessedKey key, key_of(home, params));
  payload_params.key_kind = key.kind;
  payload_params.key = key.thumbprint;
  payload_params.nonce = optional(params.nonce);
  if (!params.lifetime.empty()) {
    QUORATE_TRY(const std::uint64_t lifetime_s, parse_period(params.lifetime));
    payload_params.ttl_s = lifetime_s;
  }
  return payload_params;
}

CommandResult<attestation::Envelope> compose(const home::Home& home, const AttestParams& params,
                                             const Found& found) {
  const Result<attest::AgreedConstraints> constraints = attest::terms_of(found, params.profile);
  if (!constraints) {
    const bool is_nobody_there = found.node_constraints.empty() && !found.missing.empty();
    return command_error(constraints.error(),
                         is_nobody_there ? "`quorate status` shows which nodes answer"
                                         : "name a profile with --profile; operators add "
                                           "profiles with [profile.access] to policy.toml");
  }
  QUORATE_TRY(const attest::Params payload_params, params_of(home, params, *constraints));
  SystemEntropy entropy;
  QUORATE_TRY(const Bytes payload, attest::compose(payload_params, *constraints, now_s(), entropy));
  return attest::begun_with(payload);
}

CommandResult<attestation::Envelope> read_begun(const Path& file) {
  QUORATE_TRY(const std::string text, home::read_file(file, attestation::access_form.size_limit()));
  Result<attestation::Envelope> envelope =
      attestation::parse_envelope(bytes_of(text), attestation::access_form);
  if (envelope) return *std::move(envelope);
  return usage(display(file) + " does not contain an attestation: " + envelope.error().message);
}

constexpr std::size_t digits_of_names = 16;

Path request_file(const home::Home& home, ByteView statement) {
  const std::string id = to_hex(statement::request_id(statement));
  return home.requests() / (id.substr(0, digits_of_names) + ".request");
}

// The approvals in the kept request for this statement, if there is one.
Result<std::vector<statement::Evidence>> stored_approvals(const home::Home& home,
                                                          const Bytes& statement) {
  std::vector<statement::Evidence> approvals;
  const Path file = request_file(home, statement);
  std::error_code ignored;
  if (!std::filesystem::exists(file, ignored)) return approvals;
  QUORATE_TRY(const statement::Request saved, home::read_request(file));
  for (const statement::Evidence& proof : saved.evidence) {
    if (proof.type == statement::approval_evidence) approvals.push_back(proof);
  }
  return approvals;
}

// Evidence for one root's statement. The token's nonce is the same for all of them.
Result<std::vector<statement::Evidence>> evidence_for(const home::Home& home,
                                                      const Credentials& credentials,
                                                      const std::string& token,
                                                      const Bytes& statement) {
  QUORATE_TRY(std::vector<statement::Evidence> evidence, stored_approvals(home, statement));
  if (!token.empty()) {
    const ByteView bytes = bytes_of(token);
    evidence.push_back({statement::oidc_evidence, Bytes(bytes.begin(), bytes.end())});
  }
  if (credentials.wants_key()) {
    QUORATE_TRY(Path key, home.requester_key(credentials.key));
    QUORATE_TRY(const ssh::Sshsig sshsig,
                io::sign_with_ssh_keygen(
                    {std::string(statement::requester_namespace), std::move(key), statement}));
    evidence.push_back({statement::requester_evidence, sshsig.blob()});
  }
  return evidence;
}

CommandResult<std::string> token_for(const Observer& observer, const AttestParams& params,
                                     const attestation::Envelope& draft) {
  if (!params.credentials.token) return std::string();
  const std::string nonce = attestation::token_nonce(draft.payload);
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
                                                const attestation::Envelope& draft) {
  QUORATE_TRY(const std::string token, token_for(observer, params, draft));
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
                                [&](Gathered result) { gathered = std::move(result); }}));
  while (!gathered) loop.run_one();
  return *std::move(gathered);
}

// The people whose keys are here sign, even if that is not enough: others continue from the file.
Result<std::vector<std::string>> add_people(const attestation::Policy& policy,
                                            const Voucher& voucher,
                                            attestation::Envelope& envelope) {
  QUORATE_TRY(const statement::SignedAccess about,
              statement::parse_signed_access(envelope.payload));
  const auto vouching = attestation::who_vouches(envelope, policy, nullptr, now_s()).names;
  const Bytes pae = statement::pae(envelope.payload_type, envelope.payload);
  std::vector<std::string> names;
  for (const attestation::Root& root : policy.roots()) {
    const bool may_vouch = root.trust.type == statement::TrustRoot::Type::ssh &&
                           root.person != about.access.sub_id &&
                           !vouching.contains(root.trust.name);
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
  const auto vouching = attestation::who_vouches(envelope, policy, nullptr, now_s()).names;
  for (const Path& key : std::vector<Path>(params.vouchers.begin(), params.vouchers.end())) {
    const std::optional<ssh::PublicKey> known = public_half(key);
    const auto is_theirs = [&](const attestation::Root& root) {
      return root.trust.key == known && vouching.contains(root.trust.name);
    };
    if (known && std::ranges::any_of(policy.roots(), is_theirs)) continue;
    return usage("the key " + display(key) + " has not vouched, so nothing was saved",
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
  QUORATE_TRY(attestation::Envelope draft,
              params.begun ? read_begun(*params.begun) : compose(home, params, found));
  return Prepared{std::move(home), std::move(found), std::move(draft)};
}

Path attestation_file(const home::Home& home, const attestation::Envelope& envelope) {
  const Bytes pae = statement::pae(envelope.payload_type, envelope.payload);
  const std::string document = to_hex(encoding::document(pae));
  return home.requests() / (document.substr(0, digits_of_names) + ".json");
}

std::string advice(const attest::Gathered& gathered) {
  const auto has = [&](Code code) {
    return std::ranges::any_of(
        gathered.roots, [&](const attest::RootOutcome& root) { return root.code == name(code); });
  };
  if (gathered.lacks_only_reach) {
    return "start the nodes that are missing, or ask their operators; `quorate status` shows them";
  }
  if (has(Code::unknown_root)) {
    return "--quorum names the client home of a quorum that has the missing root";
  }
  if (has(Code::field_not_allowed)) {
    return "the reason says what the nodes expect; correct --sub, --profile, --aud, --res or --act";
  }
  if (has(Code::key_unknown)) {
    return "--vouch names the key of a person who vouches; it may also be in an ssh-agent";
  }
  return "ask for something that the roots allow, or ask their operators to change the profile in "
         "policy.toml";
}

CommandError rule_unmet(const attest::Gathered& gathered) {
  const std::string vouched = format_vouchers(gathered);
  CommandError out{gathered.lacks_only_reach ? Exit::too_few : Exit::refused,
                   gathered.lacks_only_reach
                       ? ErrorCode(Code::too_few_nodes)
                       : ErrorCode::from_text(name(attestation::Reason::rule_unmet)),
                   "the policy's rule is not met: vouched for by " +
                       (vouched.empty() ? std::string("none of the roots") : vouched + " alone"),
                   advice(gathered)};
  for (const attest::RootOutcome& root : gathered.roots) {
    const auto code = NodeCode::from_text(root.code.empty() ? attest::name(root.kind) : root.code);
    out.nodes.push_back({root.root, code, root.reason});
  }
  return out;
}

Result<Bytes> sign_with_key(const Path& key, ByteView pae) {
  QUORATE_TRY(const ssh::Sshsig sshsig,
              io::sign_with_ssh_keygen(
                  {std::string(statement::attest_namespace), key, Bytes(pae.begin(), pae.end())}));
  return sshsig.blob();
}

// ssh-keygen finds the other half of a public key in the agent. A folder of its own, gone with it.
class PublicKeyFile {
 public:
  explicit PublicKeyFile(const ssh::PublicKey& key) {
    std::string folder = (std::filesystem::temp_directory_path() / "quorate-XXXXXX").string();
    if (mkdtemp(folder.data()) == nullptr) return;
    folder_ = folder;
    is_written_ =
        home::write_file(file(), key.line("") + "\n", 0600, home::Existing::refuse).has_value();
  }
  ~PublicKeyFile() {
    std::error_code ignored;
    if (!folder_.empty()) std::filesystem::remove_all(folder_, ignored);
  }
  PublicKeyFile(const PublicKeyFile&) = delete;
  PublicKeyFile& operator=(const PublicKeyFile&) = delete;

  Path file() const { return folder_ / "key.pub"; }
  bool is_written() const { return is_written_; }

 private:
  Path folder_;
  bool is_written_ = false;
};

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
  auto& [home, found, draft] = prepared;
  QUORATE_TRY(const auto tokens, attestation::ProviderKeys::of(policy));
  QUORATE_TRY(attest::EvidenceSources means, means_of(home, observer, params, draft));
  means.tokens = &tokens;
  QUORATE_TRY(Gathered gathered,
              gather({policy, std::move(found.sources), std::move(found.missing), std::move(draft),
                      std::move(means), options.timeout(), now_s()},
                     observer));
  if (gathered.is_enough) return gathered;
  QUORATE_TRY(CommandError reason, shortfall_of(home, gathered, params.policy.file));
  return Unexpected(std::move(reason));
}

CommandResult<Gathered> attest_by_offer(const Client& client, const Found& found,
                                        const attest::Offer& offer, attest::Params params) {
  std::string rules = "[require]\nrule = \"" + joined(offer.roots, " and ") + "\"\n";
  for (const attest::RootSource& source : found.sources) {
    if (offer.roots.contains(source.root))
      rules += attestation::root_section(source.root, to_hex(source.record.root_id()));
  }
  QUORATE_TRY(attestation::Policy policy,
              attestation::Policy::load(rules, "your quorums", attestation::ReadFile()));
  AttestParams own;
  own.person = client.defaults().name;
  QUORATE_TRY(params.person, person_of(client.home(), own, offer.terms.value()));
  QUORATE_TRY(const attestation::PossessedKey key, key_of(client.home(), own));
  params.key = key.thumbprint;
  SystemEntropy entropy;
  QUORATE_TRY(const Bytes payload, attest::compose(params, *offer.terms, now_s(), entropy));
  const attestation::Envelope draft = attest::begun_with(payload);
  QUORATE_TRY(attest::EvidenceSources means,
              means_of(client.home(), client.observer(), own, draft));
  QUORATE_TRY(Gathered gathered, gather({std::move(policy),
                                         found.sources,
                                         {},
                                         draft,
                                         std::move(means),
                                         client.options().timeout(),
                                         now_s()},
                                        client.observer()));
  if (!gathered.is_enough) return Unexpected(rule_unmet(gathered));
  return gathered;
}

std::string format_outcome(const attest::RootOutcome& root) {
  std::string out(attest::name(root.kind));
  if (root.kind != attest::RootOutcome::Kind::vouched) {
    if (!root.code.empty()) out += ": " + root.code;
    return root.reason.empty() ? out : out + ": " + root.reason;
  }
  std::vector<std::string> signers;
  for (const signing::NodeReport& node : root.nodes) {
    const bool has_approved = node.verdict && node.verdict->decided() != nullptr &&
                              node.verdict->decided()->decision == ledger::Decision::approve;
    if (has_approved) signers.push_back(node.name);
  }
  return signers.empty() ? out : out + " (" + joined(signers) + ")";
}

std::string format_vouchers(const attest::Gathered& gathered) {
  std::vector<std::string> names;
  for (const attest::RootOutcome& root : gathered.roots) {
    if (root.kind == attest::RootOutcome::Kind::vouched) names.push_back(root.root);
  }
  return joined(names);
}

CommandResult<CommandError> shortfall_of(const home::Home& home, const attest::Gathered& gathered,
                                         const Path& policy_file) {
  CommandError problem = rule_unmet(gathered);
  std::string approvals;
  for (const attest::RootOutcome& root : gathered.roots) {
    if (root.request.empty()) continue;
    QUORATE_TRY(const statement::Request request, statement::decode_request(root.request));
    const Path file = request_file(home, request.statement);
    QUORATE_CHECK(home::write_request(file, request, home::Existing::replace));
    approvals +=
        (approvals.empty() ? "`quorate approve " : "` and `quorate approve ") + file.string();
  }
  if (approvals.empty()) return problem;
  const Path saved_path = attestation_file(home, gathered.envelope);
  QUORATE_CHECK(home::write_file(saved_path, attestation::write(gathered.envelope) + "\n", 0600,
                                 home::Existing::replace));
  problem.exit = Exit::refused;
  problem.code = CommandCode::pending;
  problem.next = "the approvers that the nodes name run " + approvals +
                 "`, then `quorate attest --policy " + display(policy_file) + " --from " +
                 display(saved_path) + " -o OUT`";
  problem.file = saved_path.string();
  return problem;
}

Result<Bytes> Voucher::vouch(const attestation::Root& root, ByteView pae) const {
  for (const Path& key : keys_) {
    if (public_half(key) == root.trust.key) return sign_with_key(key, pae);
  }
  // One thread, and nobody here changes the environment.
  const char* const agent = std::getenv("SSH_AUTH_SOCK");  // NOLINT(concurrency-mt-unsafe)
  if (agent != nullptr && *agent != '\0') {
    const PublicKeyFile file(*root.trust.key);
    if (file.is_written()) {
      Result<Bytes> signature = sign_with_key(file.file(), pae);
      if (signature) return signature;
    }
  }
  return fail(Code::key_unknown,
              "its key " + root.trust.key->fingerprint() + " was not found here or in an agent");
}

}  // namespace quorate::operations
