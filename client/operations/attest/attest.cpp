// quorate attest: one statement, vouched for by as many independent roots as a gateway demands.

#include <boost/asio/io_context.hpp>

#include "client/attest/gather.h"
#include "client/operations/attest/access_policy.h"
#include "client/operations/attest/outcomes.h"
#include "client/cli/base/arguments.h"
#include "client/cli/base/signing.h"
#include "client/cli/attest/format_attest.h"
#include "client/operations/attest/voucher.h"
#include "client/home/file.h"
#include "client/operations/base/validity.h"
#include "client/operations/signing/artifact.h"
#include "client/operations/signing/token.h"
#include "crypto/base/system_entropy.h"
#include "proto/attestation/provider_keys.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/key_text.h"
#include "proto/ssh_keygen/ssh_keygen.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/dsse.h"

namespace quorate::cli {
namespace {

using attest::Found;
using attest::Gathered;
using attest::Gathering;

struct AttestArguments {
  PolicyFile policy;
  std::vector<std::string> audience;
  std::string resource;
  std::string action;
  std::string person;
  std::string provider;
  std::string provider_subject;
  std::string key;
  std::string nonce;
  std::string life;
  std::string profile;
  std::vector<std::string> quorums;
  std::vector<std::string> vouchers;
  Credentials credentials;
  std::optional<Path> begun;
  std::optional<Path> save;
  std::optional<Path> output;
  bool is_forced = false;

  Overwrite overwrite() const { return is_forced ? Overwrite::yes : Overwrite::no; }
};

std::optional<std::string> optional(const std::string& text) {
  return text.empty() ? std::nullopt : std::optional(text);
}

// --quorum HOME or NAME=HOME, and the client's own home, which may have no quorum of its own.
CommandResult<attest::QuorumHomes> open_homes(const home::Home& own,
                                              const AttestArguments& arguments) {
  SystemEntropy entropy;
  attest::QuorumHomes homes;
  std::error_code ignored;
  const bool is_needed = arguments.quorums.empty() && !arguments.begun;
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
  for (const std::string& quorum : arguments.quorums) {
    const std::size_t sign = quorum.find('=');
    const std::string name = sign == std::string::npos ? "" : quorum.substr(0, sign);
    const Path folder = sign == std::string::npos ? quorum : quorum.substr(sign + 1);
    QUORATE_TRY(auto home, attest::QuorumHome::open(home::Home(folder), name, entropy));
    homes.push_back(std::move(home));
  }
  return homes;
}

Found inquire(const attest::QuorumHomes& homes, const attestation::Policy& policy,
              const Common& common) {
  boost::asio::io_context loop(1);
  std::optional<Found> found;
  const attest::Discovery discovery(loop, homes, policy, common.timeout(),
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

CommandResult<std::string> person_of(const home::Home& home, const AttestArguments& arguments,
                                     const attest::Terms& terms) {
  if (!arguments.person.empty()) return arguments.person;
  if (terms.subject == "{person}" && arguments.credentials.wants_key()) {
    QUORATE_TRY(const Path key, home.requester_key(arguments.credentials.key));
    const std::string name = name_in(key);
    if (!name.empty()) return name;
  }
  return usage("who is this about? The profile " + terms.profile + " writes " + terms.subject,
               "--sub says what that comes to for you: a name, or an address");
}

CommandResult<attestation::HeldKey> key_of(const home::Home& home,
                                           const AttestArguments& arguments) {
  if (!arguments.key.empty()) return read_held_key(arguments.key);
  QUORATE_TRY(const Path key, home.requester_key(arguments.credentials.key));
  const std::optional<ssh::PublicKey> known = public_half(key);
  if (known) return attestation::HeldKey{attest::Params::Confirmation::ssh, known->fingerprint()};
  return usage("which key will be shown at the gateway? " + key.string() + ".pub can't be read",
               "--cnf names a public key, a certificate, or a thumbprint");
}

CommandResult<attest::Params> params_of(const home::Home& home, const AttestArguments& arguments,
                                        const attest::Terms& terms) {
  if (arguments.audience.empty() || arguments.resource.empty() || arguments.action.empty()) {
    return usage("--aud, --res and --act say which gateway is to allow what",
                 "or --from names a statement that was begun with --save");
  }
  attest::Params params;
  params.audience = arguments.audience;
  params.resource = arguments.resource;
  params.action = arguments.action;
  QUORATE_TRY(params.person, person_of(home, arguments, terms));
  params.issuer = optional(arguments.provider);
  params.subject = optional(arguments.provider_subject);
  QUORATE_TRY(const attestation::HeldKey key, key_of(home, arguments));
  params.key_kind = key.kind;
  params.key = key.thumbprint;
  params.nonce = optional(arguments.nonce);
  if (!arguments.life.empty()) {
    QUORATE_TRY(const std::uint64_t life_s, parse_period(arguments.life));
    params.life_s = life_s;
  }
  return params;
}

CommandResult<attestation::Envelope> compose(const home::Home& home,
                                             const AttestArguments& arguments, const Found& found) {
  Result<attest::Terms> terms = attest::agree(found.said, arguments.profile);
  if (!terms) {
    // Whoever is away may have said what is missing.
    if (found.said.empty() && !found.missing.empty()) {
      return command_error(found.missing.begin()->second,
                           "`quorate status` shows which nodes answer");
    }
    return command_error(
        std::move(terms).error(),
        "--profile names one; operators add them to policy.toml, with [profile.access]");
  }
  QUORATE_TRY(const attest::Params params, params_of(home, arguments, *terms));
  SystemEntropy entropy;
  QUORATE_TRY(const Bytes payload, attest::compose(params, *terms, now_s(), entropy));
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

CommandResult<std::string> token_for(const Console& console, const AttestArguments& arguments,
                                     const attestation::Envelope& begun) {
  if (!arguments.credentials.token) return std::string();
  const std::string nonce = attestation::token_nonce(begun.payload);
  if (arguments.credentials.token.file) console.note("the token's nonce must be " + nonce);
  return read_token(
      arguments.credentials.token, nonce,
      "--save FILE writes the statement and says the nonce; fetch the token, and go on "
      "with --from FILE --token TOKEN");
}

std::vector<Path> keys_of(const home::Home& home, const AttestArguments& arguments) {
  std::vector<Path> keys(arguments.vouchers.begin(), arguments.vouchers.end());
  for (const char* const own : {"approver", "requester"}) keys.push_back(home.folder() / own);
  return keys;
}

CommandResult<attest::EvidenceSources> means_of(const home::Home& home, const Console& console,
                                                const AttestArguments& arguments,
                                                const attestation::Envelope& begun) {
  QUORATE_TRY(const std::string token, token_for(console, arguments, begun));
  return attest::EvidenceSources{
      [&home, credentials = arguments.credentials, token](const Bytes& statement) {
        return evidence_for(home, credentials, token, statement);
      },
      [voucher = Voucher(keys_of(home, arguments))](const attestation::Root& root, ByteView pae) {
        return voucher.vouch(root, pae);
      },
      token};
}

CommandResult<Gathered> gather(attest::Assignment assignment, const Console& console) {
  boost::asio::io_context loop(1);
  std::optional<Gathered> gathered;
  QUORATE_TRY(
      const std::unique_ptr<Gathering> gathering,
      Gathering::begin(loop, std::move(assignment),
                       {[&](const attest::RootOutcome& root) { console.progress(formatted(root)); },
                        [&](Gathered what) { gathered = std::move(what); }}));
  while (!gathered) loop.run_one();
  return *std::move(gathered);
}

CommandResult<Done> write(const attestation::Envelope& envelope, const Path& path,
                          Overwrite overwrite) {
  return write_output(attestation::write(envelope) + "\n", path, overwrite);
}

// Whoever is here vouches, though it will not be enough: others go on from the file.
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
    if (!signature) return tl::unexpected(std::move(signature).error());
    envelope.signatures.push_back({root.keyid(), *std::move(signature)});
    names.push_back(root.trust.name);
  }
  return names;
}

CommandResult<Exit> save(attestation::Envelope begun, const attestation::Policy& policy,
                         const home::Home& home, const AttestArguments& arguments,
                         const Console& console) {
  std::vector<std::string> names;
  if (arguments.begun) {
    QUORATE_TRY(names, add_people(policy, Voucher(keys_of(home, arguments)), begun));
  }
  const bool is_to_standard_output = *arguments.save == "-";
  if (!is_to_standard_output || console.style() == Style::text) {
    QUORATE_CHECK(write(begun, *arguments.save, arguments.overwrite()));
  }
  const std::string nonce = attestation::token_nonce(begun.payload);
  const std::string file = arguments.save->string();
  std::string vouched;
  for (const std::string& name : names) vouched += (vouched.empty() ? "" : ", ") + name;
  const std::string words = file + ": a statement" +
                            (names.empty() ? "" : ", now also vouched for by " + vouched) +
                            "; no quorum was asked\n  an ID token for it has the nonce " + nonce +
                            "\n  next: `quorate attest --policy " + arguments.policy.file.string() +
                            " --from " + file + " -o OUT`";
  if (is_to_standard_output) {
    console.note(words);
    console.result("",
                   {{"artifact", attestation::write(begun)}, {"nonce", nonce}, {"vouched", names}});
  } else {
    console.result(words + "\n", {{"written", file}, {"nonce", nonce}, {"vouched", names}});
  }
  return Exit::done;
}

CommandResult<Exit> attest_to(const AttestArguments& arguments, const Common& common,
                              const Console& console) {
  QUORATE_TRY(const LoadedPolicy loaded, load_policy(arguments.policy, common));
  const attestation::Policy& policy = loaded.policy;
  QUORATE_TRY(const home::Home home,
              home::Home::locate(common.home, home::Environment::of_process()));
  const std::optional<Path>& target = arguments.save ? arguments.save : arguments.output;
  if (!target) return usage("-o names the file for the attestation; - is standard output");
  QUORATE_CHECK(check_target(*target, arguments.overwrite()));
  QUORATE_TRY(const attest::QuorumHomes homes, open_homes(home, arguments));
  Found found = inquire(homes, policy, common);
  QUORATE_TRY(attestation::Envelope begun,
              arguments.begun ? read_begun(*arguments.begun) : compose(home, arguments, found));
  if (arguments.save) return save(std::move(begun), policy, home, arguments, console);

  QUORATE_TRY(const auto tokens, attestation::ProviderKeys::of(policy));
  QUORATE_TRY(attest::EvidenceSources means, means_of(home, console, arguments, begun));
  means.tokens = &tokens;
  QUORATE_TRY(const Gathered gathered,
              gather({policy, std::move(found.sources), std::move(found.missing), std::move(begun),
                      std::move(means), common.timeout(), now_s()},
                     console));
  if (!gathered.is_enough) {
    CommandError why = error_of(gathered);
    if (waits_for_approvals(gathered)) {
      QUORATE_TRY(why, keep_waiting(home, gathered, arguments.policy.file, std::move(why)));
    }
    return tl::unexpected<CommandError>(std::move(why));
  }
  const bool is_to_standard_output = *target == "-";
  if (!is_to_standard_output || console.style() == Style::text) {
    QUORATE_CHECK(write(gathered.envelope, *target, arguments.overwrite()));
  }
  Json json = json_of(gathered);
  if (is_to_standard_output) {
    json["artifact"] = attestation::write(gathered.envelope);
  } else {
    json["written"] = target->string();
  }
  console.result(is_to_standard_output ? "" : target->string() + ": " + formatted(gathered), json);
  return Exit::done;
}

void add_params(CLI::App& command, AttestArguments& arguments) {
  add_repeated(command, {"--aud", "the gateway that it is for", "G"}, arguments.audience);
  add_text(command, {"--res", "the resource", "R"}, Need::optional, arguments.resource);
  add_text(command, {"--act", "what may be done with it", "A"}, Need::optional, arguments.action);
  add_text(command,
           {"--sub", "who it is about, as the nodes know you; else the name in your key", "ID"},
           Need::optional, arguments.person);
  add_text(command,
           {"--idp", "with a token: its issuer, and with --idp-sub who you are there", "URL"},
           Need::optional, arguments.provider);
  add_text(command, {"--idp-sub", "with --idp: the subject of your tokens", "SUB"}, Need::optional,
           arguments.provider_subject);
  add_text(command,
           {"--cnf",
            "the key that will be shown at the gateway: an SSH public key, a certificate, or "
            "ssh:…, jkt:…, x5t#S256:…; else the key that asks",
            "KEY"},
           Need::optional, arguments.key);
  add_text(command, {"--nonce", "the gateway's challenge, if it gave one", "N"}, Need::optional,
           arguments.nonce);
  add_text(command, {"--life", "for how long: 5m, or what the nodes' profile allows", "P"},
           Need::optional, arguments.life);
  add_text(command, {"--profile", "the nodes' profile, where there are several", "NAME"},
           Need::optional, arguments.profile);
}

}  // namespace

void add_attest(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "attest", "Have independent roots vouch for you, as many as a gateway demands",
      "  quorate attest --policy gateway-policy.toml --aud gw.example --res wiki --act read \\\n"
      "      -o wiki.json\n"
      "  asks every root at once, and stops when the policy's rule is met");
  const auto common = add_common(command, Nodes::of_quorums);
  const auto arguments = std::make_shared<AttestArguments>();
  add_policy(command, arguments->policy);
  add_params(command, *arguments);
  add_repeated(
      command,
      {"--quorum", "the client home of another quorum that has roots of the policy", "[NAME=]HOME"},
      arguments->quorums);
  add_repeated(command,
               {"--vouch",
                "a person's key that is a root of the policy; else the home's, or an "
                "agent's",
                "KEY"},
               arguments->vouchers);
  add_credentials(command, arguments->credentials);
  add_path(command,
           {"--save",
            "write the statement to this file, and ask no quorum; with --from, people here vouch",
            "FILE"},
           arguments->save);
  add_path(command, {"--from", "go on with what --save wrote, or with an attestation", "FILE"},
           arguments->begun);
  add_path(command, {"-o,--output", "where the attestation goes; - is standard output", "OUT"},
           arguments->output);
  add_flag(command, {"--force", "overwrite what is there"}, arguments->is_forced);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return attest_to(*arguments, all, console);
  });
}

}  // namespace quorate::cli
