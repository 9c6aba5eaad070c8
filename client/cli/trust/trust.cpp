// quorate trust init, show, update, verify: which roots there are, by a chain of signed bundles.

#include <algorithm>

#include "client/cli/revoke/deliver_trust.h"
#include "client/operations/signing/crl_files.h"
#include "client/operations/trust/trust_sync.h"
#include "crypto/base/hex.h"
#include "proto/statement/describe.h"

namespace quorate::cli {
namespace {

using attestation::TrustChain;
using home::HeldTrust;

struct TrustArguments {
  std::string sha256;
  std::optional<Path> from;
  std::optional<Path> to;
  std::optional<Path> file;
};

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

// Whose list a reader of this bundle goes by, and how old the one is that is held.
std::string format_list(const HeldTrust& held, const statement::BundleContents& bundle) {
  std::string out = "  revocation list " + bundle.revocation_list + ", signed by " +
                    bundle.revocation_root + ": ";
  if (!held.lists() || held.lists()->number() == 0) return out + "none was seen yet\n";
  const std::uint64_t next = held.lists()->contents().back().next_update;
  return out + "number " + std::to_string(held.lists()->number()) +
         (next > now_s() ? ", valid until " : ", OVERDUE since ") + statement::utc(next) + "\n";
}

struct Shown {
  std::string words;
  Json json;
  Exit exit;
};

// Exit::refused where gateways that go by it let nobody in.
Shown shown(const HeldTrust& held, const TrustChain::Link& link) {
  const statement::BundleContents& bundle = link.contents;
  const bool has_expired = bundle.expires <= now_s();
  const bool has_list = held.lists() && held.lists()->number() > 0;
  const bool is_overdue = has_list && held.lists()->contents().back().next_update <= now_s();
  std::string words = "trust bundle " + std::to_string(bundle.version) +
                      (has_expired ? ", EXPIRED " : ", until ") + statement::utc(bundle.expires) +
                      "\n  sha256 " + to_hex(link.hash) + "\n";
  std::size_t width = 0;
  for (const auto& root : bundle.roots) width = std::max(width, root.name.size());
  Json roots = Json::array();
  for (const statement::TrustRoot& root : bundle.roots) {
    words += format_trust_root(root, width);
    roots.push_back({{"name", root.name},
                     {"type", type_name(root)},
                     {"operator", root.operator_name},
                     {"key", root.key ? root.key->fingerprint() : root.issuer}});
  }
  words += format_list(held, bundle);
  Json json = {{"version", bundle.version},
               {"sha256", to_hex(link.hash)},
               {"issued", bundle.issued},
               {"expires", bundle.expires},
               {"expired", has_expired},
               {"roots", roots},
               {"revocation",
                {{"list", bundle.revocation_list},
                 {"root", bundle.revocation_root},
                 {"number", has_list ? held.lists()->number() : 0},
                 {"overdue", is_overdue}}}};
  return {std::move(words), std::move(json),
          has_expired || is_overdue ? Exit::refused : Exit::done};
}

// The list counts while the bundle does; what stands in an expired one is shown all the same.
CommandResult<Exit> report(HeldTrust& held, const Console& console) {
  QUORATE_CHECK(check_has_chain(held));
  const CommandResult<const statement::TrustRoot*> followed = follow_bundle(held);
  if (!followed && followed.error().code != "bundle_expired") {
    return tl::unexpected<CommandError>(followed.error());
  }
  const Shown out = shown(held, held.chain()->links().back());
  console.result(out.words, out.json);
  return out.exit;
}

// From a folder, or from the nodes; those that are behind are brought what they lack.
CommandResult<Done> fetch(const TrustArguments& arguments, const Common& common,
                          const Console& console, HeldTrust& held) {
  if (arguments.from) return take_folder(console, held, home::TrustFolder(*arguments.from));
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_CHECK(sync_bundles(client, held));
  const CommandResult<const statement::TrustRoot*> root = follow_bundle(held);
  if (!root) return Done{};  // the report says why
  const auto id = (*root)->root_id();
  if (id) QUORATE_CHECK(sync_lists(client, held, *id));
  return Done{};
}

// CRLs come from --from alone: nodes keep none.
CommandResult<Done> copy_folders(const TrustArguments& arguments, const Common& common,
                                 const Console& console, const HeldTrust& held) {
  QUORATE_CHECK(write_copy(held, arguments.to));
  QUORATE_TRY(const home::Home home,
              home::Home::locate(common.home, home::Environment::of_process()));
  QUORATE_TRY(const auto roots, home::KnownRoots(home).list());
  if (arguments.from)
    QUORATE_CHECK(
        copy_crls({home::TrustFolder(*arguments.from), held.folder()}, roots, held, console));
  if (arguments.to)
    QUORATE_CHECK(
        copy_crls({held.folder(), home::TrustFolder(*arguments.to)}, roots, held, console));
  return Done{};
}

CommandResult<Exit> init(const TrustArguments& arguments, const Common& common,
                         const Console& console) {
  const auto hash = from_hex_exactly<32>(arguments.sha256);
  if (!hash) {
    return usage("--sha256 has 64 hex digits, and is the hash of a trust bundle's payload",
                 "`quorate trust show` prints it where the bundle is known already");
  }
  QUORATE_TRY(HeldTrust held, open_held(common));
  const bool is_new = !held.chain();
  QUORATE_CHECK(held.begin(*hash));
  if (const CommandResult<Done> fetched = fetch(arguments, common, console, held); !fetched) {
    // A hash that nobody knows must not stand in the way of the right one.
    std::error_code ignored;
    const bool is_empty = held.chain()->links().empty() && !held.chain()->split();
    if (is_new && is_empty) std::filesystem::remove(held.folder().folder() / "first", ignored);
    return tl::unexpected<CommandError>(fetched.error());
  }
  QUORATE_CHECK(copy_folders(arguments, common, console, held));
  return report(held, console);
}

CommandResult<Exit> update(const TrustArguments& arguments, const Common& common,
                           const Console& console) {
  QUORATE_TRY(HeldTrust held, open_held(common));
  QUORATE_CHECK(check_has_chain(held));
  QUORATE_CHECK(fetch(arguments, common, console, held));
  QUORATE_CHECK(copy_folders(arguments, common, console, held));
  return report(held, console);
}

CommandResult<Exit> show_trust(const Common& common, const Console& console) {
  QUORATE_TRY(HeldTrust held, open_held(common));
  return report(held, console);
}

// Whether a bundle or a list is what its file says, by the chain of this home. Changes nothing.
CommandResult<Exit> verify(const TrustArguments& arguments, const Common& common,
                           const Console& console) {
  QUORATE_TRY(HeldTrust held, open_held(common));
  QUORATE_CHECK(follow_bundle(held));
  const auto bundle = home::read_envelope(*arguments.file, attestation::bundle_form);
  if (bundle) {
    TrustChain chain = *held.chain();
    const auto taken = chain.take(*bundle);
    if (!taken) return command_error(taken.error(), "`quorate trust update` fetches those between");
    const bool is_next = *taken == TrustChain::Taken::taken;
    console.result(arguments.file->string() +
                       (is_next ? ": the next trust bundle, signed as it must be\n"
                                : ": a trust bundle of the chain that this client follows\n"),
                   {{"kind", "bundle"}, {"holds", true}, {"known", !is_next}});
    return Exit::done;
  }
  QUORATE_TRY(const attestation::Envelope list,
              home::read_envelope(*arguments.file, attestation::revocation_form));
  attestation::HeldLists lists = *held.lists();
  QUORATE_TRY(const auto taken, lists.take(list));
  const bool is_older = taken == attestation::HeldLists::Taken::older;
  const bool is_overdue = !is_older && lists.contents().back().next_update <= now_s();
  console.result(
      arguments.file->string() + ": a revocation list of the root that counts" +
          (is_older ? ", OLDER than the one that is held here\n"
                    : (is_overdue ? ", OVERDUE\n" : "\n")),
      {{"kind", "revocation"}, {"holds", true}, {"older", is_older}, {"overdue", is_overdue}});
  return is_older || is_overdue ? Exit::refused : Exit::done;
}

void add_from(CLI::App& command, std::optional<Path>& from) {
  add_path(command,
           {"--from",
            "read this trust folder (docs/reference/lists-and-bundles.md), and ask no node", "DIR"},
           from);
}

void add_init(CLI::App& trust, Chosen& chosen) {
  CLI::App& command = add_command(
      trust, "init", "Follow the trust bundles that begin with one whose hash you were given",
      "  quorate trust init --sha256 5f0c11d2e45b6730...\n"
      "  the hash comes from somebody who follows them already: `quorate trust show`");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<TrustArguments>();
  add_text(command, {"--sha256", "of the first bundle to trust", "HASH"}, Need::required,
           arguments->sha256);
  add_from(command, arguments->from);
  add_copy(command, arguments->to);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return init(*arguments, all, console);
  });
}

void add_update(CLI::App& trust, Chosen& chosen) {
  CLI::App& command =
      add_command(trust, "update",
                  "Fetch the newest bundle and revocation list, and bring them to who is behind",
                  "  quorate trust update --to /srv/www/quorate");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<TrustArguments>();
  add_from(command, arguments->from);
  add_copy(command, arguments->to);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return update(*arguments, all, console);
  });
}

void add_trust_verify(CLI::App& trust, Chosen& chosen) {
  CLI::App& command =
      add_command(trust, "verify", "Whether a bundle or list in a file is to be believed",
                  "  quorate trust verify /srv/www/quorate/revocation.json");
  const auto common = add_common(command, Nodes::home);
  const auto arguments = std::make_shared<TrustArguments>();
  arguments->file.emplace();
  add_path(command, {"FILE", "a DSSE envelope", "FILE"}, Need::required, *arguments->file);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return verify(*arguments, all, console);
  });
}

}  // namespace

void add_trust(CLI::App& program, Chosen& chosen) {
  CLI::App& trust =
      add_group(program, "trust", "Trust bundles: which roots there are, and how long",
                "  quorate trust draft >trust.toml && quorate trust propose trust.toml\n"
                "  quorate trust show");
  add_init(trust, chosen);
  CLI::App& show_command = add_command(trust, "show", "The newest bundle that this client follows",
                                       "  quorate trust show");
  choose(show_command, chosen, add_common(show_command, Nodes::home), show_trust);
  add_update(trust, chosen);
  add_trust_verify(trust, chosen);
  add_trust_making(trust, chosen);
}

}  // namespace quorate::cli
