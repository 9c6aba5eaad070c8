// quorate root create: leads the ceremony in which a root's key is born shared.

#include <algorithm>

#include "client/cli/base/arguments.h"
#include "client/cli/root/format_root.h"
#include "client/operations/roots/lead_ceremony.h"
#include "client/operations/roots/terms.h"
#include "crypto/base/printable.h"
#include "proto/statement/release.h"

namespace quorate::cli {
namespace {

struct CreateArguments {
  RootParams params;
  TermsOptions terms;
  std::string algorithm = "ed25519";
};

std::string format_proposal(const RootParams& params) {
  std::string members;
  for (const std::string& name : params.members) members += (members.empty() ? "" : ", ") + name;
  return "quorate: creating the root " + params.name + " for " + params.purpose + ": any " +
         std::to_string(params.threshold) + " of " + std::to_string(params.members.size()) + " (" +
         members + ") will be able to sign with it, and fewer will not";
}

CommandResult<Exit> create(const CreateArguments& arguments, const Common& common,
                           const Console& console) {
  RootParams params = arguments.params;
  if (arguments.algorithm != "ed25519")
    return usage("only an ed25519 key can be born shared, and no " + printable(arguments.algorithm),
                 "`quorate root deal` makes roots of RSA");
  if (arguments.terms != TermsOptions()) {
    QUORATE_TRY(params.terms, terms_of(arguments.terms, params.purpose));
  }
  QUORATE_TRY(Client client, Client::open(common, console));
  if (client.known_roots().find(params.name)) {
    return usage("there is a root " + params.name + " already",
                 "`quorate root show " + params.name + "` shows it; choose another name");
  }
  console.note(format_proposal(params));
  announce_terms(console, params.terms);
  if (params.purpose == x509::root_purpose) {
    console.note(
        params.terms.empty()
            ? "quorate: warning: without --subject and --scope this root will sign nothing"
            : "quorate: warning: browsers, Python's cryptography and PostgreSQL with passwords "
              "take no Ed25519 root; `quorate root deal` makes one of RSA, which they do");
  }
  if (params.members.size() <= params.threshold) console.note(no_spare_member);
  const auto kind = statement::release_kind(params.purpose);
  if (kind && has_names(*kind) && params.threshold <= params.members.size() / 2) {
    console.warn(
        "warning: final_after protects what is released only where the threshold is more "
        "than half of the members");
  }
  QUORATE_TRY(const ceremony::EpochRecord record, create_root(client, params));
  QUORATE_CHECK(certify_new_root(client, record, params.signers));
  console.result(format_root(client, record), json_of(client, record));
  return Exit::done;
}

}  // namespace

void add_root_create(CLI::App& root, Chosen& chosen) {
  CLI::App& command = add_command(
      root, "create", "Lead the ceremony that makes a root's key as shares",
      "  quorate root create releases --purpose file --algorithm ed25519 --threshold 2 \\\n"
      "      --members alpha,bravo,charlie");
  const auto common = add_common(command, Nodes::asked, usual_timeout_s);
  const auto arguments = std::make_shared<CreateArguments>();
  RootParams& params = arguments->params;
  add_text(command, {"NAME", "what to call it"}, Need::required, params.name);
  add_text(command,
           {"--purpose",
            "ssh-user-ca, ssh-host-ca, file, access, bundle, revocation, apt, git, sums, rpm, "
            "minisign, nix or x509-ca: it signs nothing else",
            "P"},
           Need::required, params.purpose);
  add_text(command, {"--algorithm", "ed25519", "A"}, Need::optional, arguments->algorithm);
  add_terms_options(command, arguments->terms);
  add_quorum(command, params.threshold, params.members);
  add_administrators(command, params.signers);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return create(*arguments, all, console);
  });
}

}  // namespace quorate::cli
