// quorate root import: a key that is in use becomes a root, and its file goes last.

#include <sys/prctl.h>
#include <algorithm>

#include "client/ceremony_leader/holder.h"
#include "client/cli/confirm.h"
#include "client/cli/release_key.h"
#include "client/cli/root_refresh.h"
#include "client/cli/root_words.h"
#include "client/home/proposals.h"
#include "client/key_file/destroy.h"
#include "client/key_file/key_file.h"
#include "crypto/base/system_entropy.h"
#include "proto/ceremony/words.h"
#include "proto/ssh/ssh_key.h"
#include "proto/statement/release.h"

namespace quorate::cli {

using ceremony::EpochRecord;

namespace {

struct ImportArguments {
  RootWish wish;
  key_file::Source source;
  bool destroys_key = false;
  bool keeps_key = false;
};

// Two imports of one key that both come alive are two quorums, and nothing orders them.
Outcome<Done> check_earlier_imports(Client& client, const ceremony::Proposal& proposal) {
  QUORATE_TRY(const auto earlier, home::Proposals(client.home()).dealt());
  for (const home::Proposals::Dealt& first : earlier) {
    if (first.proposal.base != proposal.base ||
        ceremony_leader::may_import_again(first.proposal, {}, proposal))
      continue;
    const Identities members = identities_of(first.proposal.target);
    QUORATE_TRY(const auto answers,
                ask_step(client, members, ceremony::ask::Open{encode(first.proposal), {}}));
    std::vector<layout::Signed> aborts;
    for (const StepAnswer& answer : answers)
      aborts.insert(aborts.end(), answer.evidence.begin(), answer.evidence.end());
    if (ceremony_leader::may_import_again(first.proposal, aborts, proposal)) continue;
    return trouble(
        {Code::root_exists, "this key was dealt to " + names_of(client.roster(), members) +
                                " before, who may be able to sign with it"},
        "finish that import, then reshare; or end it: quorate root reject " +
            ceremony::short_id(id(first.proposal)));
  }
  return Done{};
}

Outcome<EpochRecord> deal_to_members(Client& client, const Survey& survey, const RootWish& wish,
                                     const Identities& members, const key_file::Key& key) {
  QUORATE_TRY(const std::vector<EpochRecord> known, client.known_roots().list());
  for (const EpochRecord& other : known) {
    if (other.root_id() == key.public_key.bytes())
      return trouble({Code::root_exists, "this key is the root " + other.root + " already"});
  }
  SystemEntropy entropy;
  QUORATE_TRY(
      const ceremony::Proposal proposal,
      ceremony_leader::propose_import(
          {wish.name, wish.purpose, wish.threshold, members, ceremony_leader::operators_life_s},
          key.public_key, survey.beyond(wish.name, members), now_s(), entropy));
  QUORATE_CHECK(check_earlier_imports(client, proposal));
  const auto holder = [&](const ceremony::Proposal& led,
                          const std::vector<layout::Signed>& hellos) -> Result<layout::Signed> {
    QUORATE_TRY(layout::Signed deal,
                ceremony_leader::deal_key(led, hellos, ed25519::SigningKey(key.seed), entropy));
    return home::Proposals(client.home()).keep({led, std::move(deal)});
  };
  return lead_ceremony(client, survey, {proposal, wish.signers, {}, holder});
}

// The members' randomness takes the place of the importer's, and each shows that it can open its share.
// Returns only when every member that was asked for has said, on its own channel, that it has one.
Outcome<EpochRecord> settle_import(Client& client, const RootWish& wish,
                                   const Identities& members) {
  QUORATE_TRY(Survey survey, take_survey(client));
  QUORATE_TRY(const ceremony_leader::Base base, find_base(client, survey, wish.name));
  if (!base.is_imported || base.record.purpose != wish.purpose ||
      !has_members(base.record.members, wish.threshold, members)) {
    return usage(
        "there is a root " + wish.name + " already, of another purpose, threshold or members",
        "`quorate root show " + wish.name + "` shows it");
  }
  const bool is_refreshed = std::ranges::all_of(members, [&](const auto& node) {
    return survey.has_share(node, base.record) &&
           (survey.root_at(node, base.record)->life.kind & ceremony::imported_bit) != 0;
  });
  if (is_refreshed) return base.record;
  Outcome<EpochRecord> refreshed = refresh_root(client, survey, base, std::nullopt);
  if (!refreshed) {
    refreshed.error().next =
        "the root signs, and the key file is untouched: `quorate root refresh " + wish.name +
        "`, then the same command once more";
  }
  return refreshed;
}

// Whoever trusts the key takes what it signs for what it signed before. And a root for minisign signs any 64
// bytes, which to OpenPGP are any document.
Outcome<Done> check_past(const std::string& purpose, const std::string& format) {
  if ((purpose == "minisign") != (format == "minisign"))
    return usage("the purpose minisign is for keys of minisign, and they are for no other",
                 "for anything else `quorate root create` makes a new root");
  if (format == "Nix" && purpose != "nix") return usage("a key of Nix gets the purpose nix");
  if (format == "OpenPGP" && !fits_purpose(statement::Kind::openpgp_certificate, purpose))
    return usage("a key of OpenPGP gets the purpose apt, git, sums or rpm",
                 "apt, if any apt trusts it");
  return Done{};
}

Outcome<Done> introduce_key(const Console& console, const ImportArguments& arguments,
                            const key_file::Key& key) {
  const std::string file = arguments.source.file.string();
  console.note("quorate: " + file + " holds the " + key.format + " key " +
               (key.name.empty() ? "" : key.name + ", ") +
               ssh::PublicKey::of(key.public_key).fingerprint());
  if (key.holds_other_keys && !arguments.keeps_key) {
    return usage(file + " holds other secret keys too, which would be destroyed with it",
                 "say --keep-key, and delete this one key with its own tool afterwards");
  }
  return check_past(arguments.wish.purpose, key.format);
}

std::filesystem::file_time_type written_at(const Path& file) {
  std::error_code ignored;  // then it is the earliest time
  return std::filesystem::last_write_time(file, ignored);
}

Outcome<bool> end_key_file(const Console& console, const ImportArguments& arguments,
                           std::filesystem::file_time_type read_at) {
  const std::string file = arguments.source.file.string();
  if (arguments.keeps_key ||
      !confirm({"Every member has its share: " + file + " is not needed any more.\n", "destroy",
                arguments.destroys_key})) {
    console.note("quorate: " + file +
                 " is kept, and signs alone; the same command with --destroy-key ends that");
    return false;
  }
  if (written_at(file) != read_at) {
    return trouble({Code::io, file + " was changed meanwhile, and is left alone"},
                   "the root signs; the same command reads the file again");
  }
  QUORATE_TRY(const key_file::Destroyed destroyed, key_file::destroy(arguments.source.file));
  console.note("quorate: " + destroyed.file.string() + " is overwritten and removed" +
               (destroyed.other_links > 0 ? "; its other hard links hold zeros now" : "") +
               ". Out of reach are copies, backups, an agent or keyring that has the key, and old "
               "blocks of a flash"
               " disk or of a file system that copies on write. Switch the old signer off.");
  return true;
}

Outcome<Exit> run_import(const ImportArguments& arguments, const Common& common,
                         const Console& console) {
  const RootWish& wish = arguments.wish;
  const Path& file = arguments.source.file;
  if (arguments.destroys_key == arguments.keeps_key && (arguments.keeps_key || !has_terminal())) {
    return usage("say what becomes of the key file",
                 "either --destroy-key or --keep-key; at a terminal you are asked");
  }
  if (::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) != 0)
    return trouble({Code::internal, "can't keep the key out of core dumps"});
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const Identities members, identities_of(client.roster(), wish.members, "--members"));
  QUORATE_TRY(const Survey survey, take_survey(client));
  QUORATE_CHECK(check_present(client, survey, members,
                              "an import needs every member; the key file is untouched"));
  QUORATE_CHECK(client.learn_roots(survey.answers));
  const Result<EpochRecord> known = client.known_roots().find(wish.name);

  const auto read_at = written_at(file);
  if (!known || !key_file::is_overwritten(file)) {
    QUORATE_TRY(const key_file::Key key, key_file::read(arguments.source));
    QUORATE_CHECK(introduce_key(console, arguments, key));
    if (known && known->root_id() != key.public_key.bytes()) {
      return usage("there is a root " + wish.name + " already, with another key",
                   "choose another name");
    }
    QUORATE_TRY(const EpochRecord dealt,
                known ? *known : deal_to_members(client, survey, wish, members, key));
    QUORATE_CHECK(keep_public_file(client, dealt, key.public_file));
  }
  QUORATE_TRY(const EpochRecord record, settle_import(client, wish, members));
  console.note("quorate: each member signs once its policy.toml has a profile for " + wish.name);
  QUORATE_TRY(const bool is_destroyed, end_key_file(console, arguments, read_at));
  Json json = json_of(client, record);
  json["key_destroyed"] = is_destroyed;
  console.result(root_in_words(client, record), json);
  return Exit::done;
}

}  // namespace

void add_root_import(CLI::App& root, Chosen& chosen) {
  CLI::App& command =
      add_command(root, "import", "Share an Ed25519 key that is in use: its public key stays",
                  "  quorate root import releases --purpose file --threshold 2 --members "
                  "alpha,bravo,charlie \\\n"
                  "      --from ~/.ssh/release_key");
  const auto common = add_common(command, Nodes::asked, usual_timeout_s);
  const auto arguments = std::make_shared<ImportArguments>();
  RootWish& wish = arguments->wish;
  add_text(command, {"NAME", "what to call it"}, Need::required, wish.name);
  add_text(command,
           {"--purpose",
            "ssh-user-ca, ssh-host-ca, file, access, apt, git, sums, rpm, minisign or nix: it "
            "signs nothing else",
            "P"},
           Need::required, wish.purpose);
  add_quorum(command, wish.threshold, wish.members);
  add_path(command,
           {"--from", "the private key: OpenSSH, PKCS#8, OpenPGP, minisign or Nix", "FILE"},
           Need::required, arguments->source.file);
  add_path(command, {"--passphrase-file", "holds its passphrase; else you are asked", "FILE"},
           arguments->source.passphrase_file);
  add_text(command, {"--subkey", "which key of an OpenPGP file", "FINGERPRINT"}, Need::optional,
           arguments->source.choice);
  add_flag(command,
           {"--destroy-key", "overwrite and remove the file when every member has its share"},
           arguments->destroys_key);
  add_flag(command, {"--keep-key", "leave the file as it is"}, arguments->keeps_key);
  add_administrators(command, wish.signers);
  add_operator_key(command, wish.signers);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return run_import(*arguments, all, console);
  });
}

}  // namespace quorate::cli
