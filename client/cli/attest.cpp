// `quorate attest`, `quorate verify` and `quorate policy lint`.

#include <algorithm>

#include "client/cli/commands.h"
#include "client/cli/console.h"
#include "client/cli/signing.h"
#include "client/operations/attest/attest.h"
#include "client/operations/attest/verify_attestations.h"
#include "client/operations/signing/job.h"
#include "client/rpc/attest/gather.h"
#include "crypto/base/hex.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/attestation/decision.h"
#include "proto/attestation/policy_lint.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/statement.h"

namespace quorate::cli {

using attest::RootOutcome;

// The results of `quorate attest` and `quorate verify`, as text and as JSON.

// `vouched for by eu, us, until …`, and a line for each root.
std::string formatted(const attest::Gathered& gathered);
Json json_of(const attest::Gathered& gathered);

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
  const std::string text =
      file + ": a statement" +
      (draft.vouched.empty() ? "" : ", now also vouched for by " + joined(draft.vouched)) +
      "; no quorum was asked\n  an ID token for it has the nonce " + nonce +
      "\n  next: `quorate attest --policy " + display(arguments.params.policy.file) + " --from " +
      file + " -o OUT`";
  if (file == "-") console.note(text);
  console.result(file == "-" ? "" : text + "\n", json);
  return Exit::done;
}

CommandResult<Exit> attest_to(const AttestArguments& arguments, const Common& common,
                              const Console& console) {
  const AttestParams& params = arguments.params;
  QUORATE_TRY(const LoadedPolicy loaded, load_policy(params.policy, common));
  const std::optional<Path>& target = arguments.save ? arguments.save : arguments.output;
  if (!target) return usage("name the file for the attestation with -o; - is standard output");
  QUORATE_CHECK(check_target(*target, arguments.overwrite()));
  if (arguments.save) {
    QUORATE_TRY(const AttestationDraft draft, draft_attestation(common, loaded.policy, params));
    return save_draft(draft, arguments, console);
  }
  QUORATE_TRY(const auto gathered, gather_attestation(common, console, loaded.policy, params));
  QUORATE_TRY(const Json location,
              put_envelope(gathered.envelope, *target, arguments.overwrite(), console));
  Json json = json_of(gathered);
  json.update(location);
  console.result(*target == "-" ? "" : target->string() + ": " + formatted(gathered), json);
  return Exit::done;
}

Unexpected<CommandError> explain_missing_policy(const Path& file) {
  if (file.extension() != ".sig")
    return usage("--policy is required",
                 "name the gateway's policy: `quorate verify` checks only attestations");
  return usage(
      "`quorate verify` checks attestations for gateways; ssh-keygen checks a file's signature",
      "`echo \"signer $(quorate root show ROOT --format ssh)\" >allowed_signers && "
      "ssh-keygen -Y verify -f allowed_signers -I signer -n file -s " +
          shell_argument(file) + " <" + shell_argument(Path(file).replace_extension()) + "`");
}

// Advice for denials that an outdated home can cause.
std::string next_step(const attestation::Decision& decision) {
  if (decision.is_allowed()) return {};
  if (decision.reason == attestation::Reason::bundle_old) {
    return "  next: `quorate trust update` fetches the newest trust bundle; an attestation that "
           "names an old one must be made again\n";
  }
  if (decision.reason == attestation::Reason::revocation_stale) {
    return "  next: `quorate trust update` fetches the newest revocation list; if that is overdue "
           "or missing, `quorate revoke --renew` makes a new one\n";
  }
  return {};
}

std::string format_decision(const std::string& file, const attestation::Decision& decision) {
  std::string out = file + ": ";
  if (decision.is_allowed()) {
    out += "holds: " + decision.access->sub_id + " may " + joined(decision.access->act) + " " +
           joined(decision.access->res) + " until " + statement::utc(decision.access->exp) + "\n";
  } else {
    out +=
        "denied: " + std::string(attestation::name(decision.reason)) + ": " + decision.why + "\n";
  }
  std::size_t width = 0;
  for (const attestation::RootReport& root : decision.roots) {
    width = std::max(width, root.name.size());
  }
  for (const attestation::RootReport& root : decision.roots) {
    out += "  " + padded(root.name, width) + "  " +
           (root.vouched ? "vouches" : "does not vouch: " + root.why) + "\n";
  }
  if (!decision.not_checked.empty()) out += "  not checked: " + joined(decision.not_checked) + "\n";
  return out + next_step(decision);
}

CommandResult<Exit> verify_files(const VerifyAttestationParams& params, const Common& common,
                                 const Console& console) {
  if (params.policy.file.empty()) return explain_missing_policy(params.files.front());
  QUORATE_TRY(const auto decisions, verify_attestations(common, params));
  std::string text;
  Json list = Json::array();
  Exit exit = Exit::done;
  for (std::size_t i = 0; i < decisions.size(); ++i) {
    text += format_decision(params.files[i], decisions[i]);
    Json json = {{"file", params.files[i]}};
    json.update(Json::parse(attestation::to_json(decisions[i])));
    list.push_back(std::move(json));
    if (!decisions[i].is_allowed()) exit = Exit::refused;
  }
  console.result(text, {{"decisions", list}});
  return exit;
}

// The flag --bundle.
void add_bundle(CLI::App& command, PolicyFile& policy) {
  add_path(
      command,
      {"--bundle",
       "if the policy lists no roots: a newer trust bundle than the one this client has", "FILE"},
      policy.bundle);
}

void add_policy(CLI::App& command, Need need, PolicyFile& policy) {
  add_path(command, {"--policy", "the gateway's policy, which says which roots must vouch", "P"},
           need, policy.file);
  add_bundle(command, policy);
}

void add_params(CLI::App& command, AttestParams& params) {
  add_repeated(command, {"--aud", "the name of the gateway that will check the attestation", "G"},
               params.audience);
  add_text(command, {"--res", "the resource that you want to use", "R"}, Need::optional,
           params.resource);
  add_text(command, {"--act", "the action on that resource", "A"}, Need::optional, params.action);
  add_text(
      command,
      {"--sub", "your name as the nodes know it; by default the name in your key's comment", "ID"},
      Need::optional, params.person);
  add_text(command, {"--idp", "with an ID token: its issuer; give --idp-sub too", "URL"},
           Need::optional, params.provider);
  add_text(command, {"--idp-sub", "with --idp: the subject of your ID token", "SUB"},
           Need::optional, params.provider_subject);
  add_text(command,
           {"--cnf",
            "the key that you will show at the gateway: an SSH public key, a certificate, or "
            "ssh:…, jkt:…, x5t#S256:…; by default your requester key",
            "KEY"},
           Need::optional, params.key);
  add_text(command, {"--nonce", "the gateway's challenge, if it gave one", "N"}, Need::optional,
           params.nonce);
  add_text(
      command,
      {"--life",
       "how long the attestation is valid; by default 5m, or less if the profile demands it", "P"},
      Need::optional, params.lifetime);
  add_text(command,
           {"--profile", "the profile in the nodes' policy to use, if several fit", "NAME"},
           Need::optional, params.profile);
}

Json root_json(const RootOutcome& root) {
  Json nodes = Json::array();
  for (const signing::NodeReport& node : root.nodes) {
    const std::optional<Code> known = code_of_number(node.code);
    const bool is_refusal = node.status == signing::SignerStatus::refused && known.has_value();
    nodes.push_back({{"name", node.name},
                     {"code", is_refusal ? name(*known) : signing::name(node.status)},
                     {"reason", node.reason}});
  }
  return {{"name", root.root},
          {"outcome", attest::name(root.kind)},
          {"code", root.code},
          {"reason", root.reason},
          {"nodes", nodes}};
}

struct LintArguments {
  PolicyFile policy;
  std::vector<std::string> leans;
  std::string login;
};

CommandResult<std::vector<attestation::SoleIssuer>> leans_of(
    const std::vector<std::string>& options) {
  std::vector<attestation::SoleIssuer> out;
  for (const std::string& option : options) {
    const std::size_t sign = option.find('=');
    if (sign == std::string::npos) {
      return usage("--leans is " + option + ", but must have the form ROOT=ISSUER");
    }
    out.push_back({option.substr(0, sign), option.substr(sign + 1)});
  }
  return out;
}

CommandResult<Exit> lint_policy(const LintArguments& arguments, const Common& common,
                                const Console& console) {
  QUORATE_TRY(const LoadedPolicy loaded, load_policy(arguments.policy, common));
  const attestation::Policy& policy = loaded.policy;
  QUORATE_TRY(std::vector<attestation::SoleIssuer> leans, leans_of(arguments.leans));
  if (!arguments.login.empty()) {
    const auto browsers = attestation::leans_of_browsers(policy, arguments.login);
    leans.insert(leans.end(), browsers.begin(), browsers.end());
  }
  const attestation::Lint lint = attestation::lint(policy, leans);
  console.result(attestation::formatted(lint, policy),
                 {{"fewest", lint.fewest},
                  {"single_roots", lint.single_roots},
                  {"single_operators", lint.single_operators},
                  {"pairs", lint.pairs},
                  {"operator_pairs", lint.operator_pairs},
                  {"indispensable", lint.indispensable},
                  {"smallest", lint.smallest},
                  {"complete", lint.complete == attestation::Lint::Complete::yes},
                  {"notes", lint.notes}});
  return Exit::done;
}

}  // namespace

void add_attest(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "attest",
      "Get an attestation: have as many independent roots vouch for you as a gateway demands",
      "  quorate attest --policy gateway-policy.toml --aud gw.example --res wiki --act read \\\n"
      "      -o wiki.json\n"
      "  asks every root at once, and stops when the policy's rule is met",
      "People are asked last, and only if needed. Exits with 3 if the unreachable roots could have "
      "met the rule.");
  auto& arguments = bind_command(command, chosen, attest_to, Nodes::of_quorums);
  add_policy(command, Need::required, arguments.params.policy);
  add_params(command, arguments.params);
  add_repeated(
      command,
      {"--quorum",
       "the client home of another quorum that has roots of the policy; messages call it NAME",
       "[NAME=]HOME"},
      arguments.params.quorums);
  add_repeated(command,
               {"--vouch",
                "the key of a person who is a root of the policy; keys in the home and in "
                "ssh-agent are tried too",
                "KEY"},
               arguments.params.vouchers);
  add_credentials(command, arguments.params.credentials);
  add_path(command,
           {"--save",
            "write the statement to this file, and ask no quorum to sign; with --from, people "
            "whose keys are here add their signatures",
            "FILE"},
           arguments.save);
  add_path(command,
           {"--from", "continue with a file that --save wrote, or with an attestation", "FILE"},
           arguments.params.begun);
  add_path(command, {"-o,--output", "where the attestation goes; - is standard output", "OUT"},
           arguments.output);
  add_flag(command, {"--force", "overwrite the output file"}, arguments.is_forced);
}

void add_verification(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "verify", "Check attestations offline, as a gateway with this policy would",
      "  quorate verify --policy gateway-policy.toml --aud gw.example wiki.json\n"
      "  says who vouches, and lists the checks that only the gateway can make",
      "It needs --policy. To check a file's signature, use `ssh-keygen -Y verify`.");
  auto& arguments = bind_command(command, chosen, verify_files, Nodes::home);
  add_policy(command, Need::optional,
             arguments.policy);  // verify_files() says more than the parser
  add_text(command, {"--aud", "the gateway's name", "G"}, Need::optional, arguments.audience);
  add_text(command, {"--res", "the requested resource", "R"}, Need::optional, arguments.resource);
  add_text(command, {"--act", "the action on that resource", "A"}, Need::optional,
           arguments.action);
  add_text(command,
           {"--cnf", "the key that the caller presented, written as for `quorate attest`", "KEY"},
           Need::optional, arguments.key);
  add_text(command, {"--nonce", "the challenge that the gateway gave", "N"}, Need::optional,
           arguments.nonce);
  add_list(command,
           {"--not-demanded",
            "skip the checks `bundle`, `revocation` or both, as not_demanded in gateway.toml does",
            "FACT,..."},
           Need::optional, arguments.not_demanded);
  add_files(command, {"FILE", "attestations; - is standard input"}, arguments.files);
}

std::string formatted(const attest::Gathered& gathered) {
  std::string out = "vouched for by " + format_vouchers(gathered);
  const auto access = statement::parse_signed_access(gathered.envelope.payload);
  if (access) out += ", until " + statement::utc(access->access.exp);
  out += "\n";
  std::size_t width = 0;
  for (const RootOutcome& root : gathered.roots) width = std::max(width, root.root.size());
  for (const RootOutcome& root : gathered.roots) {
    out += "  " + padded(root.root, width) + "  " + format_outcome(root) + "\n";
  }
  return out;
}

Json json_of(const attest::Gathered& gathered) {
  Json roots = Json::array();
  for (const RootOutcome& root : gathered.roots) roots.push_back(root_json(root));
  const Bytes pae = statement::pae(gathered.envelope.payload_type, gathered.envelope.payload);
  Json out = {{"document", to_hex(encoding::document(pae))}, {"roots", roots}};
  const auto access = statement::parse_signed_access(gathered.envelope.payload);
  if (access) {
    out["jti"] = access->access.jti;
    out["req"] = to_hex(access->req);
    out["sub"] = access->access.sub_id;
    out["expires"] = access->access.exp;
  }
  return out;
}

// quorate policy lint: what a gateway's policy means, and what any single compromise could do.

void add_policy_lint(CLI::App& policy, Chosen& chosen) {
  CLI::App& command = add_command(
      policy, "lint", "Say which roots and operators can let somebody in, alone or together",
      "  quorate policy lint gateway-policy.toml\n"
      "  no single root can grant access; eu + corp-idp together can");
  auto& arguments = bind_command(command, chosen, lint_policy, Nodes::home);
  add_repeated(
      command,
      {"--leans", "assume that this root's quorum relies only on ID tokens from this provider",
       "ROOT=ISSUER"},
      arguments.leans);
  add_text(
      command,
      {"--login",
       "assume that people log in with a browser, and that every quorum relies on this provider",
       "ISSUER"},
      Need::optional, arguments.login);
  add_bundle(command, arguments.policy);
  add_path(command, {"P", "the policy"}, Need::required, arguments.policy.file);
}

}  // namespace quorate::cli
