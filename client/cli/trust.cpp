// `quorate trust`.

#include <algorithm>

#include "client/cli/commands.h"
#include "client/cli/signing.h"
#include "client/operations/base/validity.h"
#include "client/operations/trust/follow_trust.h"
#include "client/operations/trust/propose_bundle.h"
#include "crypto/base/hex.h"
#include "platform/text/display.h"
#include "proto/statement/statement.h"

namespace quorate::cli {
namespace {

using home::TrustStore;

std::string type_name(const statement::TrustRoot& root) {
  using Type = statement::TrustRoot::Type;
  switch (root.type) {
    case Type::ed25519: return "ed25519";
    case Type::rsa: return "rsa";
    case Type::ecdsa: return "ecdsa";
    case Type::node: return "node";
    case Type::ssh: return "ssh";
    case Type::oidc: return "oidc";
  }
  return {};
}

std::string format_trust_root(const statement::TrustRoot& root, std::size_t width) {
  std::string out = "  " + padded(root.name, width) + "  " + padded(type_name(root), 7) + "  " +
                    (root.key ? root.key->fingerprint() : root.issuer) + "  " + root.operator_name;
  if (root.threshold > 0) {
    out += "  " + std::to_string(root.threshold) + " of " + std::to_string(root.members.size());
  }
  return out + "\n";
}

// Which revocation list the bundle names, and how old this client's copy is.
std::string format_list(const TrustStore& stored_trust, const statement::BundleContents& bundle) {
  std::string out = "  revocation list " + bundle.revocation_list + ", signed by " +
                    bundle.revocation_root + ": ";
  if (!stored_trust.lists() || stored_trust.lists()->number() == 0)
    return out + "none was seen yet\n";
  const std::uint64_t next = stored_trust.lists()->contents().back().next_update;
  return out + "number " + std::to_string(stored_trust.lists()->number()) +
         (next > now_s() ? ", valid until " : ", OVERDUE since ") + statement::utc(next) + "\n";
}

// Returns Exit::refused if a gateway with this bundle and list would let nobody in.
CommandResult<Exit> show_trust(const CommandResult<TrustStore>& trust, const Console& console) {
  if (!trust) return Unexpected(trust.error());
  const TrustStore& stored_trust = *trust;
  const attestation::TrustChain::Link& link = *stored_trust.newest_bundle();
  const statement::BundleContents& bundle = link.contents;
  const bool has_expired = bundle.expires <= now_s();
  const bool has_list = stored_trust.lists() && stored_trust.lists()->number() > 0;
  const bool is_overdue =
      has_list && stored_trust.lists()->contents().back().next_update <= now_s();
  std::string text = "trust bundle " + std::to_string(bundle.version) +
                     (has_expired ? ", EXPIRED " : ", until ") + statement::utc(bundle.expires) +
                     "\n  sha256 " + to_hex(link.hash) + "\n";
  std::size_t width = 0;
  for (const auto& root : bundle.roots) width = std::max(width, root.name.size());
  Json roots = Json::array();
  for (const statement::TrustRoot& root : bundle.roots) {
    text += format_trust_root(root, width);
    roots.push_back({{"name", root.name},
                     {"type", type_name(root)},
                     {"operator", root.operator_name},
                     {"key", root.key ? root.key->fingerprint() : root.issuer}});
  }
  text += format_list(stored_trust, bundle);
  const Json json = {{"version", bundle.version},
                     {"sha256", to_hex(link.hash)},
                     {"issued", bundle.issued},
                     {"expires", bundle.expires},
                     {"expired", has_expired},
                     {"roots", roots},
                     {"revocation",
                      {{"list", bundle.revocation_list},
                       {"root", bundle.revocation_root},
                       {"number", has_list ? stored_trust.lists()->number() : 0},
                       {"overdue", is_overdue}}}};
  console.result(text, json);
  return has_expired || is_overdue ? Exit::refused : Exit::done;
}

CommandResult<Exit> verify_file(const Path& path, const Common& common, const Console& console) {
  QUORATE_TRY(const VerifiedTrustFile file, verify_trust_file(common, path));
  if (file.is_bundle) {
    console.result(
        display(path) + (file.is_known ? ": a trust bundle of the chain that this client follows\n"
                                       : ": the next trust bundle, correctly signed\n"),
        {{"kind", "bundle"}, {"holds", true}, {"known", file.is_known}});
    return Exit::done;
  }
  std::string text = display(path) + ": a revocation list signed by the trusted root";
  if (file.is_older) text += ", OLDER than the one stored here";
  if (file.is_overdue) text += ", OVERDUE";
  console.result(text + "\n", {{"kind", "revocation"},
                               {"holds", true},
                               {"older", file.is_older},
                               {"overdue", file.is_overdue}});
  return file.is_older || file.is_overdue ? Exit::refused : Exit::done;
}

struct BundleArguments {
  BundleParams params;
  std::optional<Path> output;
  bool is_forced = false;
  bool is_confirmed = false;
};

CommandResult<Exit> run_propose(const BundleArguments& arguments, const Common& common,
                                const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  const Path output =
      arguments.output.value_or(Path(arguments.params.file).replace_extension(".json"));
  QUORATE_TRY(const PublishedBundle bundle,
              propose_bundle(client, arguments.params, output,
                             arguments.is_forced ? Overwrite::yes : Overwrite::no));
  return show_published(bundle, console);
}

CommandResult<Exit> run_trust_sign(const BundleArguments& arguments, const Common& common,
                                   const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const PublishedBundle bundle,
              sign_bundle(client, arguments.params, arguments.is_confirmed));
  return show_published(bundle, console);
}

struct RenewArguments {
  BundleParams signing;
  std::string lifetime;
  std::vector<std::string> added;
};

CommandResult<Exit> run_renew(const RenewArguments& arguments, const Common& common,
                              const Console& console) {
  const BundleParams& signing = arguments.signing;
  RenewBundleParams params{RenewBundleParams::When::always,
                           {},
                           arguments.added,
                           signing.profile,
                           signing.credentials,
                           signing.to};
  if (!arguments.lifetime.empty()) {
    constexpr std::uint64_t max_days = 3'660;
    const Result<std::uint64_t> lifetime_s = parse_days(arguments.lifetime, max_days);
    if (!lifetime_s) return usage("--life: " + lifetime_s.error().message);
    params.ttl_s = *lifetime_s;
  }
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const std::optional<PublishedBundle> bundle, renew_bundle(client, params));
  QUORATE_INVARIANT(bundle.has_value());
  return show_published(*bundle, console);
}

CommandResult<Exit> run_draft(const Common& common, const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const std::string text, draft_bundle(client));
  console.result(text, {{"draft", text}});
  return Exit::done;
}

CommandResult<Exit> run_update(const TrustUpdate& params, const Common& common,
                               const Console& console) {
  return show_trust(update_trust(common, console, params), console);
}

struct UpdateArguments {
  TrustUpdate params;
  std::string sha256;
};

CommandResult<Exit> run_init(const UpdateArguments& arguments, const Common& common,
                             const Console& console) {
  const auto hash = from_hex_exactly<32>(arguments.sha256);
  if (!hash) {
    return usage("--sha256 must be the hash of a trust bundle's payload, in 64 hex digits",
                 "`quorate trust show` prints it on a client that has the bundle");
  }
  return show_trust(
      update_trust(common, console, {*hash, arguments.params.from, arguments.params.to}), console);
}

void add_folders(CLI::App& command, TrustUpdate& params) {
  add_path(command, {"--from", "read this trust folder instead of asking the nodes", "DIR"},
           params.from);
  add_copy(command, params.to);
}

void add_init(CLI::App& trust, Chosen& chosen) {
  CLI::App& command = add_command(
      trust, "init", "Start following trust bundles, from one whose hash you were given",
      "  quorate trust init --sha256 5f0c11d2e45b6730...\n"
      "  Somebody who already follows them gets the hash from `quorate trust show`.");
  auto& arguments = bind_command(command, chosen, run_init, Nodes::contacted);
  add_text(command, {"--sha256", "the hash of the first bundle to trust", "HASH"}, Need::required,
           arguments.sha256);
  add_folders(command, arguments.params);
}

void add_update(CLI::App& trust, Chosen& chosen) {
  CLI::App& command = add_command(
      trust, "update",
      "Fetch the newest bundle and revocation list, and send them to nodes that lack them",
      "  quorate trust update --to /srv/www/quorate",
      "It writes whatever is valid. Then it exits with 1 if the bundle or list is expired or "
      "invalid, with 2 if --from has neither, and with 3 if too few nodes answer.");
  auto& params = bind_command(command, chosen, run_update, Nodes::contacted);
  add_folders(command, params);
}

void add_trust_verify(CLI::App& trust, Chosen& chosen) {
  CLI::App& command = add_command(
      trust, "verify", "Check the signature and age of a bundle or revocation list in a file",
      "  quorate trust verify /srv/www/quorate/revocation.json");
  auto& file = bind_command(command, chosen, verify_file, Nodes::home);
  add_path(command, {"FILE", "the bundle or list, as a DSSE envelope", "FILE"}, Need::required,
           file);
}

void add_bundle_signing(CLI::App& command, BundleParams& params) {
  add_text(command,
           {"--profile", "the profile in the nodes' policy to use, if several fit", "NAME"},
           Need::optional, params.profile);
  add_credentials(command, params.credentials);
  add_copy(command, params.to);
}

void add_propose(CLI::App& trust, Chosen& chosen) {
  CLI::App& command = add_command(
      trust, "propose", "Turn a draft into the next bundle, have it signed, and publish it",
      "  quorate trust draft >trust.toml\n"
      "  quorate trust propose trust.toml");
  auto& arguments = bind_command(command, chosen, run_propose, Nodes::contacted);
  add_path(command, {"-o,--output", "write the bundle here instead of DRAFT.json", "OUT"},
           arguments.output);
  add_flag(command, {"--force", "overwrite the output file"}, arguments.is_forced);
  add_path(command, {"DRAFT", "the output of `quorate trust draft`, edited", "DRAFT"},
           Need::required, arguments.params.file);
  add_bundle_signing(command, arguments.params);
}

void add_trust_renew(CLI::App& trust, Chosen& chosen) {
  CLI::App& command = add_command(
      trust, "renew", "Sign the next bundle: a copy of the last, with the roots' current members",
      "  quorate trust renew\n"
      "  quorate trust renew --add ssh-users-2");
  auto& arguments = bind_command(command, chosen, run_renew, Nodes::contacted);
  add_text(command, {"--life", "how long it is valid, such as 90d (default: as the last one)", "P"},
           Need::optional, arguments.lifetime);
  add_list(command, {"--add", "roots of this quorum to add to the bundle", "A,B,..."},
           Need::optional, arguments.added);
  add_bundle_signing(command, arguments.signing);
}

void add_trust_sign(CLI::App& trust, Chosen& chosen) {
  CLI::App& command =
      add_command(trust, "sign", "Sign a proposed bundle with the roots and keys that you have",
                  "  quorate trust sign trust.json");
  auto& arguments = bind_command(command, chosen, run_trust_sign, Nodes::contacted);
  add_path(command, {"FILE", "the file that `quorate trust propose` wrote", "FILE"}, Need::required,
           arguments.params.file);
  add_flag(command, {"--yes", "do not ask for confirmation"}, arguments.is_confirmed);
  add_bundle_signing(command, arguments.params);
}

}  // namespace

void add_copy(CLI::App& command, std::optional<Path>& to) {
  add_path(
      command,
      {"--to", "also write this trust folder, for gateways, web servers and sshd hosts", "DIR"},
      to);
}

void add_trust(CLI::App& program, Chosen& chosen) {
  CLI::App& trust = add_group(
      program, "trust", "Make and follow trust bundles, the signed lists of roots to trust",
      "  quorate trust draft >trust.toml && quorate trust propose trust.toml\n"
      "  quorate trust show");
  add_init(trust, chosen);
  CLI::App& show = add_command(trust, "show", "Show the newest bundle that this client has",
                               "  quorate trust show");
  choose(show, chosen, add_common(show, Nodes::home),
         [](const Common& all, const Console& console) {
           return show_trust(current_trust(all), console);
         });
  add_update(trust, chosen);
  add_trust_verify(trust, chosen);
  CLI::App& draft = add_command(trust, "draft", "Print a draft of the next bundle, for you to edit",
                                "  quorate trust draft >trust.toml");
  choose(draft, chosen, add_common(draft, Nodes::home), run_draft);
  add_propose(trust, chosen);
  add_trust_sign(trust, chosen);
  add_trust_renew(trust, chosen);
}

Exit show_published(const PublishedBundle& bundle, const Console& console) {
  const std::string hash = to_hex(bundle.hash);
  console.result("trust bundle " + std::to_string(bundle.version) + " holds, and " +
                     std::to_string(bundle.holders) + " nodes have it\n  sha256 " + hash +
                     "\nClients that follow this chain get it with `quorate trust update`. New "
                     "clients run\n  quorate trust init --sha256 " +
                     hash + "\n",
                 {{"version", bundle.version},
                  {"sha256", hash},
                  {"holders", bundle.holders},
                  {"written", bundle.file.string()}});
  return Exit::done;
}

}  // namespace quorate::cli
