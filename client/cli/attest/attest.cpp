#include "client/cli/attest/attest.h"

#include "client/cli/attest/format_attest.h"
#include "client/cli/base/signing.h"
#include "client/operations/attest/attest.h"
#include "client/operations/attest/verify_attestations.h"
#include "client/operations/signing/artifact.h"
#include "platform/text/join.h"

namespace quorate::cli {
namespace {

struct AttestArguments {
  AttestParams params;
  std::optional<Path> save;
  std::optional<Path> output;
  bool is_forced = false;

  Overwrite overwrite() const { return is_forced ? Overwrite::yes : Overwrite::no; }
};

// Writes the envelope, and returns the JSON field that says where it is.
CommandResult<Json> put_envelope(const attestation::Envelope& envelope, const Path& target,
                                 Overwrite overwrite, const Console& console) {
  const std::string text = attestation::write(envelope);
  if (target != "-") {
    QUORATE_CHECK(write_public_file(text + "\n", target, overwrite));
    return Json{{"written", target.string()}};
  }
  if (console.style() == Style::text) console.result(text + "\n", {});
  return Json{{"artifact", text}};
}

CommandResult<Exit> save_draft(const AttestationDraft& draft, const AttestArguments& arguments,
                               const Console& console) {
  QUORATE_TRY(Json json,
              put_envelope(draft.envelope, *arguments.save, arguments.overwrite(), console));
  const std::string nonce = attestation::token_nonce(draft.envelope.payload);
  json["nonce"] = nonce;
  json["vouched"] = draft.vouched;
  const std::string file = arguments.save->string();
  const std::string words =
      file + ": a statement" +
      (draft.vouched.empty() ? "" : ", now also vouched for by " + join(draft.vouched)) +
      "; no quorum was asked\n  an ID token for it has the nonce " + nonce +
      "\n  next: `quorate attest --policy " + arguments.params.policy.file.string() + " --from " +
      file + " -o OUT`";
  if (file == "-") console.note(words);
  console.result(file == "-" ? "" : words + "\n", json);
  return Exit::done;
}

CommandResult<Exit> attest_to(const AttestArguments& arguments, const Common& common,
                              const Console& console) {
  const AttestParams& params = arguments.params;
  QUORATE_TRY(const LoadedPolicy loaded, load_policy(params.policy, common));
  const std::optional<Path>& target = arguments.save ? arguments.save : arguments.output;
  if (!target) return usage("-o names the file for the attestation; - is standard output");
  QUORATE_CHECK(check_target(*target, arguments.overwrite()));
  if (arguments.save) {
    QUORATE_TRY(const AttestationDraft draft, draft_attestation(common, loaded.policy, params));
    return save_draft(draft, arguments, console);
  }
  QUORATE_TRY(const auto gathered, gather_attestation(common, console, loaded.policy, params));
  QUORATE_TRY(const Json place,
              put_envelope(gathered.envelope, *target, arguments.overwrite(), console));
  Json json = json_of(gathered);
  json.update(place);
  console.result(*target == "-" ? "" : target->string() + ": " + formatted(gathered), json);
  return Exit::done;
}

CommandResult<Exit> verify_files(const VerifyAttestationParams& params, const Common& common,
                                 const Console& console) {
  QUORATE_TRY(const auto decisions, verify_attestations(common, params));
  std::string words;
  Json list = Json::array();
  Exit exit = Exit::done;
  for (std::size_t i = 0; i < decisions.size(); ++i) {
    words += format_decision(params.files[i], decisions[i]);
    Json json = {{"file", params.files[i]}};
    json.update(Json::parse(attestation::to_json(decisions[i])));
    list.push_back(std::move(json));
    if (!decisions[i].is_allowed()) exit = Exit::refused;
  }
  console.result(words, {{"decisions", list}});
  return exit;
}

void add_policy(CLI::App& command, PolicyFile& policy) {
  add_path(command, {"--policy", "the gateway's policy: which roots, and how many of them", "P"},
           Need::required, policy.file);
  add_bundle(command, policy);
}

void add_params(CLI::App& command, AttestParams& params) {
  add_repeated(command, {"--aud", "the gateway that it is for", "G"}, params.audience);
  add_text(command, {"--res", "the resource", "R"}, Need::optional, params.resource);
  add_text(command, {"--act", "what may be done with it", "A"}, Need::optional, params.action);
  add_text(command,
           {"--sub", "who it is about, as the nodes know you; else the name in your key", "ID"},
           Need::optional, params.person);
  add_text(command,
           {"--idp", "with a token: its issuer, and with --idp-sub who you are there", "URL"},
           Need::optional, params.provider);
  add_text(command, {"--idp-sub", "with --idp: the subject of your tokens", "SUB"}, Need::optional,
           params.provider_subject);
  add_text(command,
           {"--cnf",
            "the key that will be shown at the gateway: an SSH public key, a certificate, or "
            "ssh:…, jkt:…, x5t#S256:…; else the key that asks",
            "KEY"},
           Need::optional, params.key);
  add_text(command, {"--nonce", "the gateway's challenge, if it gave one", "N"}, Need::optional,
           params.nonce);
  add_text(command, {"--life", "for how long: 5m, or what the nodes' profile allows", "P"},
           Need::optional, params.life);
  add_text(command, {"--profile", "the nodes' profile, where there are several", "NAME"},
           Need::optional, params.profile);
}

}  // namespace

void add_bundle(CLI::App& command, PolicyFile& policy) {
  add_path(command,
           {"--bundle",
            "where the policy lists no roots: a newer trust bundle than `quorate trust show` has",
            "FILE"},
           policy.bundle);
}

void add_attest(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "attest", "Have independent roots vouch for you, as many as a gateway demands",
      "  quorate attest --policy gateway-policy.toml --aud gw.example --res wiki --act read \\\n"
      "      -o wiki.json\n"
      "  asks every root at once, and stops when the policy's rule is met");
  const auto common = add_common(command, Nodes::of_quorums);
  const auto arguments = std::make_shared<AttestArguments>();
  add_policy(command, arguments->params.policy);
  add_params(command, arguments->params);
  add_repeated(
      command,
      {"--quorum", "the client home of another quorum that has roots of the policy", "[NAME=]HOME"},
      arguments->params.quorums);
  add_repeated(command,
               {"--vouch",
                "a person's key that is a root of the policy; else the home's, or an "
                "agent's",
                "KEY"},
               arguments->params.vouchers);
  add_credentials(command, arguments->params.credentials);
  add_path(command,
           {"--save",
            "write the statement to this file, and ask no quorum; with --from, people here vouch",
            "FILE"},
           arguments->save);
  add_path(command, {"--from", "go on with what --save wrote, or with an attestation", "FILE"},
           arguments->params.begun);
  add_path(command, {"-o,--output", "where the attestation goes; - is standard output", "OUT"},
           arguments->output);
  add_flag(command, {"--force", "overwrite what is there"}, arguments->is_forced);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return attest_to(*arguments, all, console);
  });
}

void add_verification(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "verify", "Judge attestations as a gateway with this policy would, asking nobody",
      "  quorate verify --policy gateway-policy.toml --aud gw.example wiki.json\n"
      "  says who vouches, and what only the gateway can check");
  const auto common = add_common(command, Nodes::home);
  const auto arguments = std::make_shared<VerifyAttestationParams>();
  add_policy(command, arguments->policy);
  add_text(command, {"--aud", "the gateway's name", "G"}, Need::optional, arguments->audience);
  add_text(command, {"--res", "the resource that is asked for", "R"}, Need::optional,
           arguments->resource);
  add_text(command, {"--act", "what is to be done with it", "A"}, Need::optional,
           arguments->action);
  add_text(command, {"--cnf", "the key that was shown: as for `quorate attest`", "KEY"},
           Need::optional, arguments->key);
  add_text(command, {"--nonce", "the challenge that was given", "N"}, Need::optional,
           arguments->nonce);
  add_list(command,
           {"--not-demanded", "as in gateway.toml: do without `bundle`, `revocation`, or both",
            "FACT,..."},
           Need::optional, arguments->not_demanded);
  add_places(command, {"FILE", "attestations; - is standard input"}, arguments->files);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return verify_files(*arguments, all, console);
  });
}

}  // namespace quorate::cli
