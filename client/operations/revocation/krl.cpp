// quorate krl: the revocation list as sshd reads it.

#include <algorithm>

#include "client/cli/revoke/deliver_trust.h"
#include "client/dev/process.h"
#include "client/operations/base/validity.h"
#include "client/operations/revocation/revocation_root.h"
#include "client/operations/trust/trust_sync.h"
#include "proto/ssh/key_text.h"
#include "proto/ssh/krl.h"
#include "proto/ssh/sshd_word.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/describe.h"
#include "proto/statement/to_be_signed.h"

namespace quorate::cli {
namespace {

constexpr std::size_t krl_limit = std::size_t{4} * 1024 * 1024;
constexpr std::size_t signature_limit = ssh::armour_limit(ssh::sshsig_limit);

struct ReadKrl {
  std::string text;
  ssh::KrlHeader header;
};

CommandResult<ReadKrl> read_krl(const Path& file) {
  QUORATE_TRY(std::string text, home::read_file(file, krl_limit));
  const auto header = ssh::read_krl_header(bytes_of(text));
  if (!header) {
    return command_error(Error{header.error().code, file.string() + ": " + header.error().message});
  }
  return ReadKrl{std::move(text), *header};
}

// --- make

struct MakeArguments {
  std::string root;
  std::string profile;
  Credentials credentials;
  std::optional<Path> to;
  bool is_to_renew = false;
};

// A timer may ask as often as it likes.
bool is_of_newest_list(const home::HeldTrust& held) {
  const CommandResult<ReadKrl> krl = read_krl(held.folder().krl());
  return krl && krl->header.version == held.lists()->number() &&
         krl->header.generated == held.lists()->contents().back().issued;
}

CommandResult<Exit> make(const MakeArguments& arguments, const Common& common,
                         const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(home::HeldTrust held, home::HeldTrust::open(client.home()));
  QUORATE_TRY(const ceremony::EpochRecord record,
              follow_revocation_root(client, held, arguments.root));
  QUORATE_CHECK(sync_lists(client, held, record.root_id()));
  QUORATE_TRY(const auto list, home::read_list(held.list_of(record.root_id())));
  if (held.lists()->number() == 0 || !list) {
    return usage("there is no revocation list yet", "`quorate revoke` makes the first one");
  }
  if (arguments.is_to_renew && is_of_newest_list(held)) {
    QUORATE_CHECK(write_copy(held, arguments.to));
    const std::uint64_t number = held.lists()->number();
    console.result("KRL " + std::to_string(number) + " is of the newest list: nothing to do yet\n",
                   {{"number", number}, {"renewed", false}});
    return Exit::done;
  }
  const statement::Hash document = statement::list_document(list->payload);
  QUORATE_TRY(const statement::Statement statement,
              new_statement(record, {statement::Kind::krl, arguments.profile, usual_life_s,
                                     statement::Krl{held.lists()->number(), document}}));
  QUORATE_TRY(const Signature signature, sign(client, record, statement, arguments.credentials));
  note_others(console, signature);
  QUORATE_CHECK(finish_krl(client, held, record, statement, signature));
  QUORATE_CHECK(write_copy(held, arguments.to));
  const Path written = arguments.to ? home::TrustFolder(*arguments.to).krl() : held.folder().krl();
  Json json = json_of(record, signature);
  json["number"] = held.lists()->number();
  json["renewed"] = true;
  json["written"] = written.string();
  console.result(written.string() + ": KRL " + std::to_string(held.lists()->number()) + ", " +
                     format_signers(signature) +
                     "\n`quorate krl install` checks it where sshd runs, and puts it in place\n",
                 json);
  return Exit::done;
}

// --- show and install

std::string format_header(const ssh::KrlHeader& header) {
  return "KRL " + header.comment + " " + std::to_string(header.version) + " of " +
         statement::utc(header.generated);
}

Json json_of_krl(const ssh::KrlHeader& header) {
  return {{"list", header.comment}, {"number", header.version}, {"generated", header.generated}};
}

// Clocks differ; what is older than the longest life of a list was not renewed by anybody.
CommandResult<Done> check_age(const ssh::KrlHeader& header, const std::string& max_age) {
  constexpr std::uint64_t most_days = 366;
  QUORATE_TRY(const std::uint64_t limit_s, parse_days(max_age, most_days));
  if (now_s() < header.generated + limit_s) return Done{};
  CommandError old{
      Exit::refused, "stale", format_header(header) + " is older than " + max_age, "", {}};
  old.next =
      "fetch a newer one; where there is none, `quorate revoke --renew` and `quorate krl "
      "make` make it";
  return tl::unexpected<CommandError>(std::move(old));
}

// What sshd would say of it: a KRL that it can't read denies everybody.
CommandResult<std::string> judged_by_openssh(const Path& file) {
  Result<std::string> said = dev::run("ssh-keygen", {"-Q", "-l", "-f", file.string()});
  if (said) return *std::move(said);
  CommandError out{
      Exit::refused, "unreadable", "sshd could not read this KRL: " + said.error().message, "", {}};
  return tl::unexpected<CommandError>(std::move(out));
}

struct KrlShown {
  Path file;
  std::string max_age = "8d";
};

CommandResult<Exit> show_krl(const KrlShown& arguments, const Console& console) {
  QUORATE_TRY(const ReadKrl krl, read_krl(arguments.file));
  QUORATE_TRY(const std::string content, judged_by_openssh(arguments.file));
  const CommandResult<Done> fresh = check_age(krl.header, arguments.max_age);
  Json json = json_of_krl(krl.header);
  json["stale"] = !fresh;
  json["content"] = content;
  console.result(format_header(krl.header) + (fresh ? "\n" : ", OVERDUE\n") + content, json);
  return fresh ? Exit::done : Exit::refused;
}

struct InstallArguments {
  Path krl;
  Path target;
  std::optional<Path> signer;
  std::string max_age = "8d";
  std::optional<Path> home;
};

// --signer; else the bundle's root, else the one that is pinned in the home.
CommandResult<ssh::PublicKey> signer_of(const InstallArguments& arguments) {
  if (arguments.signer) {
    QUORATE_TRY(const std::string line, home::read_file(*arguments.signer, ssh::key_text_limit));
    const auto key = ssh::read_key(line);
    if (key) return *key;
    return usage(arguments.signer->string() +
                 " holds no OpenSSH public key: " + key.error().message);
  }
  QUORATE_TRY(const home::Home home,
              home::Home::locate(arguments.home, home::Environment::of_process()));
  QUORATE_TRY(home::HeldTrust held, home::HeldTrust::open(home));
  if (held.chain()) {
    QUORATE_TRY(const statement::TrustRoot* const root, follow_bundle(held));
    return *root->key;
  }
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, home::KnownRoots(home).list());
  const auto root = std::ranges::find(roots, "revocation", &ceremony::EpochRecord::purpose);
  if (root != roots.end()) return root->public_key();
  return usage("nothing here says whose KRL to believe",
               "--signer names a file with the key, as `quorate root show revocations --format "
               "ssh` prints it; or `quorate trust init` follows the trust bundles");
}

CommandResult<Done> check_signature(const Path& file, const ReadKrl& krl,
                                    const ssh::PublicKey& signer) {
  const Path beside = file.string() + ".sig";
  QUORATE_TRY(const std::string armour, home::read_file(beside, signature_limit));
  const auto refused = [&](const std::string& why) {
    CommandError out{Exit::refused, "signature_invalid", beside.string() + ": " + why, "", {}};
    out.next = "fetch both files again: they belong together";
    return tl::unexpected<CommandError>(std::move(out));
  };
  const auto sshsig = ssh::Sshsig::parse_armour(armour);
  if (!sshsig) return refused(sshsig.error().message);
  if (sshsig->key != signer) return refused("signed by another key than " + signer.fingerprint());
  const auto verified = ssh::verify(*sshsig, "krl", bytes_of(krl.text));
  if (!verified) return refused(verified.error().message);
  return Done{};
}

// Nobody may bring sshd back to a list that knew fewer.
CommandResult<Done> check_follows(const ssh::KrlHeader& next, const Path& target) {
  std::error_code failed;
  if (!std::filesystem::exists(target, failed) || std::filesystem::is_empty(target, failed)) {
    return Done{};
  }
  const CommandResult<ReadKrl> installed = read_krl(target);
  if (!installed) {
    return usage(target.string() + " holds something else than a KRL of ours",
                 "move it away if sshd shall read a KRL from there");
  }
  if (next.version >= installed->header.version) return Done{};
  CommandError out{Exit::refused,
                   "older",
                   format_header(next) + " is older than what is installed, number " +
                       std::to_string(installed->header.version),
                   "",
                   {}};
  out.next = "fetch the newest one; whoever serves this one may be behind, or lying";
  return tl::unexpected<CommandError>(std::move(out));
}

CommandResult<Exit> install(const InstallArguments& arguments, const Console& console) {
  QUORATE_TRY(const ssh::PublicKey signer, signer_of(arguments));
  QUORATE_TRY(const ReadKrl krl, read_krl(arguments.krl));
  QUORATE_CHECK(check_signature(arguments.krl, krl, signer));
  QUORATE_CHECK(check_age(krl.header, arguments.max_age));
  QUORATE_CHECK(check_follows(krl.header, arguments.target));
  // sshd reads the file at every login, so it is tried beside and then replaced as a whole.
  const Path candidate = arguments.target.string() + ".candidate";
  QUORATE_CHECK(home::write_file(candidate, krl.text, 0644, home::Existing::replace));
  const CommandResult<std::string> judged = judged_by_openssh(candidate);
  std::error_code ignored;
  std::filesystem::remove(candidate, ignored);
  if (!judged) return tl::unexpected<CommandError>(judged.error());
  QUORATE_CHECK(home::write_file(arguments.target, krl.text, 0644, home::Existing::replace));
  Json json = json_of_krl(krl.header);
  json["written"] = arguments.target.string();
  const auto word = ssh::sshd_word(arguments.target);
  console.result(arguments.target.string() + ": " + format_header(krl.header) +
                     (word ? "\nsshd reads it with the line `RevokedKeys " + *word + "`\n"
                           : "\nno line of sshd_config can name this file\n"),
                 json);
  return Exit::done;
}

// --- the command line

void add_max_age(CLI::App& command, std::string& max_age) {
  add_text(command, {"--max-age", "older ones were not renewed in time", "P"}, Need::optional,
           max_age);
}

void add_make(CLI::App& krl, Chosen& chosen) {
  CLI::App& command = add_command(krl, "make", "Have the newest revocation list signed for sshd",
                                  "  quorate krl make --to /srv/www/quorate");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<MakeArguments>();
  add_text(command, {"--root", "the root that signs it, where there are several", "NAME"},
           Need::optional, arguments->root);
  add_text(command, {"--profile", "the nodes' profile, where there are several", "NAME"},
           Need::optional, arguments->profile);
  add_flag(command, {"--renew", "only where the list is newer than the KRL that is there"},
           arguments->is_to_renew);
  add_credentials(command, arguments->credentials);
  add_copy(command, arguments->to);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return make(*arguments, all, console);
  });
}

void add_install(CLI::App& krl, Chosen& chosen) {
  CLI::App& command = add_command(
      krl, "install", "Check a KRL, and put it where sshd reads it",
      "  quorate krl install revocation.krl /etc/ssh/revoked_keys --signer revocations.pub");
  const auto common = add_common(command, Nodes::home);
  const auto arguments = std::make_shared<InstallArguments>();
  add_path(
      command,
      {"--signer", "the root's public key; else that of the trust bundle of this home", "FILE"},
      arguments->signer);
  add_max_age(command, arguments->max_age);
  add_path(command, {"KRL", "the file; KRL.sig lies beside it", "KRL"}, Need::required,
           arguments->krl);
  add_path(command, {"TARGET", "what `RevokedKeys` names in sshd_config", "TARGET"}, Need::required,
           arguments->target);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    arguments->home = all.home;
    return install(*arguments, console);
  });
}

void add_krl_show(CLI::App& krl, Chosen& chosen) {
  CLI::App& command = add_command(krl, "show", "What a KRL revokes, and whether it is overdue",
                                  "  quorate krl show /etc/ssh/revoked_keys");
  const auto common = add_common(command, Nodes::not_asked);
  const auto arguments = std::make_shared<KrlShown>();
  add_max_age(command, arguments->max_age);
  add_path(command, {"FILE", "the KRL"}, Need::required, arguments->file);
  choose(command, chosen, common, [arguments](const Common&, const Console& console) {
    return show_krl(*arguments, console);
  });
}

}  // namespace

void add_krl(CLI::App& program, Chosen& chosen) {
  CLI::App& krl = add_group(program, "krl", "The revocation list as sshd reads it",
                            "  quorate krl make\n"
                            "  quorate krl install revocation.krl /etc/ssh/revoked_keys");
  add_make(krl, chosen);
  add_install(krl, chosen);
  add_krl_show(krl, chosen);
}

}  // namespace quorate::cli
