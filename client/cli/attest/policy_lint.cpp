// quorate policy lint: what a gateway's policy means, and what any single compromise could do.

#include "client/cli/attest/attest.h"
#include "proto/attestation/lint.h"

namespace quorate::cli {
namespace {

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

void add_policy_lint(CLI::App& program, Chosen& chosen) {
  CLI::App& policy = add_group(program, "policy", "Explain a gateway's policy",
                               "  quorate policy lint gateway-policy.toml");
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
