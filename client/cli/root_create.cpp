// quorate root create: leads the ceremony in which a root's key is born shared.

#include <algorithm>

#include "client/cli/client.h"
#include "client/cli/lead_ceremony.h"
#include "client/cli/root_words.h"
#include "client/cli/x509_terms.h"
#include "crypto/base/printable.h"
#include "proto/statement/release.h"

namespace quorate::cli {
namespace {

struct CreateArguments {
  RootWish wish;
  TermsOptions terms;
  std::string algorithm = "ed25519";
};

std::string proposal_in_words(const RootWish& wish) {
  std::string members;
  for (const std::string& name : wish.members) members += (members.empty() ? "" : ", ") + name;
  return "quorate: creating the root " + wish.name + " for " + wish.purpose + ": any " +
         std::to_string(wish.threshold) + " of " + std::to_string(wish.members.size()) + " (" +
         members + ") will be able to sign with it, and fewer will not";
}

Outcome<Exit> create(const CreateArguments& arguments, const Common& common,
                     const Console& console) {
  RootWish wish = arguments.wish;
  if (arguments.algorithm != "ed25519")
    return usage("only an ed25519 key can be born shared, and no " + printable(arguments.algorithm),
                 "`quorate root deal` makes roots of RSA");
  if (arguments.terms != TermsOptions()) {
    QUORATE_TRY(wish.terms, terms_of(arguments.terms, wish.purpose));
  }
  QUORATE_TRY(Client client, Client::open(common, console));
  if (client.known_roots().find(wish.name)) {
    return usage("there is a root " + wish.name + " already",
                 "`quorate root show " + wish.name + "` shows it; choose another name");
  }
  console.note(proposal_in_words(wish));
  announce_terms(console, wish.terms);
  if (wish.purpose == x509::root_purpose) {
    console.note(
        wish.terms.empty()
            ? "quorate: warning: without --subject and --scope this root will sign nothing"
            : "quorate: warning: browsers, Python's cryptography and PostgreSQL with passwords "
              "take no Ed25519 root; `quorate root deal` makes one of RSA, which they do");
  }
  if (wish.members.size() <= wish.threshold) console.note(no_spare_member);
  const auto kind = statement::release_kind(wish.purpose);
  if (kind && has_names(*kind) && wish.threshold <= wish.members.size() / 2) {
    console.note(
        "quorate: warning: final_after protects what is released only where the threshold is more "
        "than half of the members");
  }
  QUORATE_TRY(const ceremony::EpochRecord record, create_root(client, wish));
  QUORATE_CHECK(certify_new_root(client, record, wish.signers));
  console.result(root_in_words(client, record), json_of(client, record));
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
  RootWish& wish = arguments->wish;
  add_text(command, {"NAME", "what to call it"}, Need::required, wish.name);
  add_text(command,
           {"--purpose",
            "ssh-user-ca, ssh-host-ca, file, access, bundle, revocation, apt, git, sums, rpm, "
            "minisign, nix or x509-ca: it signs nothing else",
            "P"},
           Need::required, wish.purpose);
  add_text(command, {"--algorithm", "ed25519", "A"}, Need::optional, arguments->algorithm);
  add_terms_options(command, arguments->terms);
  add_quorum(command, wish.threshold, wish.members);
  add_administrators(command, wish.signers);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return create(*arguments, all, console);
  });
}

}  // namespace quorate::cli
