#include "client/operations/revocation/krl.h"

#include <algorithm>

#include "client/operations/base/validity.h"
#include "client/operations/dev/process.h"
#include "client/operations/revocation/revocation_root.h"
#include "client/operations/roots/quorum_snapshot.h"
#include "client/operations/signing/crl_and_krl_files.h"
#include "client/operations/trust/follow_trust.h"
#include "client/operations/trust/propose_bundle.h"
#include "platform/text/display.h"
#include "proto/ssh/key_text.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/statement.h"

namespace quorate::operations {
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
    return command_error(Error{header.error().code, display(file) + ": " + header.error().message});
  }
  return ReadKrl{std::move(text), *header};
}

CommandResult<bool> is_older_than(const ssh::KrlHeader& header, const std::string& max_age) {
  constexpr std::uint64_t max_days = 366;
  const Result<std::uint64_t> limit_s = parse_days(max_age, max_days);
  if (!limit_s) return usage("--max-age: " + limit_s.error().message);
  return now_s() >= header.generated + *limit_s;
}

CommandResult<Done> check_age(const ssh::KrlHeader& header, const std::string& max_age) {
  QUORATE_TRY(const bool is_stale, is_older_than(header, max_age));
  if (!is_stale) return Done{};
  return rejection(
      CommandCode::stale, format_krl_header(header) + " is older than " + max_age,
      "fetch a newer KRL; if there is none, run `quorate revoke --renew` and `quorate krl make`");
}

// Has OpenSSH read the KRL, because sshd denies everybody if it can't.
CommandResult<std::string> validate_with_openssh(const Path& file) {
  Result<std::string> output = dev::run("ssh-keygen", {"-Q", "-l", "-f", file.string()});
  if (output) return *std::move(output);
  return rejection(CommandCode::unreadable,
                   "sshd could not read this KRL, or ssh-keygen could not be run to check it: " +
                       output.error().message);
}

// --signer; else the bundle's root, else the one that is pinned in the home.
CommandResult<ssh::PublicKey> krl_signer(const ClientOptions& options,
                                         const InstallKrlParams& params) {
  if (params.signer) {
    QUORATE_TRY(const std::string line, home::read_file(*params.signer, ssh::key_text_limit));
    const auto key = ssh::read_key(line);
    if (key) return *key;
    return usage(params.signer->string() + " holds no OpenSSH public key: " + key.error().message);
  }
  QUORATE_TRY(const home::Home home,
              home::Home::locate(options.home, home::Environment::of_process()));
  QUORATE_TRY(home::TrustStore stored_trust, home::TrustStore::open(home));
  if (stored_trust.chain()) {
    QUORATE_TRY(const statement::TrustRoot* const root, follow_bundle(stored_trust));
    return *root->key;
  }
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, home::KnownRoots(home).list());
  const auto root = std::ranges::find(roots, purpose(statement::Kind::revocation),
                                      &ceremony::EpochRecord::purpose);
  if (root != roots.end()) return root->public_key();
  return usage("this client does not know which root must have signed the KRL",
               "pass --signer with the key that `quorate root show revocations --format ssh` "
               "prints, or follow the trust bundles with `quorate trust init`");
}

CommandResult<Done> check_signature(const Path& file, const ReadKrl& krl,
                                    const ssh::PublicKey& signer) {
  const Path beside = file.string() + ".sig";
  QUORATE_TRY(const std::string armour, home::read_file(beside, signature_limit));
  const auto refused = [&](const std::string& reason) {
    return rejection(Code::signature_invalid, display(beside) + ": " + reason,
                     "fetch both files again: they belong together");
  };
  const auto sshsig = ssh::Sshsig::parse_armour(armour);
  if (!sshsig) return refused(sshsig.error().message);
  if (sshsig->key != signer) return refused("signed by a key other than " + signer.fingerprint());
  const auto verified = ssh::verify(*sshsig, "krl", bytes_of(krl.text));
  if (!verified) return refused(verified.error().message);
  return Done{};
}

bool is_of_newest_list(const home::TrustStore& stored_trust, const ssh::PublicKey& root) {
  const CommandResult<ReadKrl> krl = read_krl(stored_trust.folder().krl());
  return krl && krl->header.version == stored_trust.lists()->number() &&
         krl->header.generated == stored_trust.lists()->contents().back().issued &&
         check_signature(stored_trust.folder().krl(), *krl, root);
}

// It has the fingerprint of the root that signed the installed KRL.
Path signer_file(const Path& target) { return target.string() + ".signer"; }

// An older KRL must not replace a newer one, which revokes more. One root's KRLs are ordered by
// their numbers, which no wrong clock changes. Another root counts from 1 again, so then the dates
// decide.
CommandResult<Done> check_follows(const ssh::KrlHeader& next, const ssh::PublicKey& signer,
                                  const Path& target) {
  std::error_code failed;
  if (!std::filesystem::exists(target, failed) || std::filesystem::is_empty(target, failed)) {
    return Done{};
  }
  const CommandResult<ReadKrl> installed = read_krl(target);
  if (!installed) {
    return usage(
        display(target) + " exists, and is not a KRL that Quorate made: " + installed.error().what,
        "move it away if sshd is to read the KRL from there");
  }
  const ssh::KrlHeader& last = installed->header;
  const Result<std::string> last_signer = home::read_file(signer_file(target), ssh::key_text_limit);
  bool follows = next.version >= last.version;
  if (!last_signer) {
    follows = follows || next.generated > last.generated;
  } else if (*last_signer != signer.fingerprint()) {
    follows =
        next.generated >= last.generated || last.generated > now_s() + statement::clock_skew_s;
  }
  if (follows) return Done{};
  return rejection(
      CommandCode::older,
      format_krl_header(next) + " is older than what is installed, number " +
          std::to_string(installed->header.version),
      "fetch the newest KRL; the server that gave you this one is out of date or malicious");
}

CommandResult<ssh::KrlHeader> put_in_place(const ReadKrl& krl, const ssh::PublicKey& signer,
                                           const std::string& max_age, const Path& target) {
  QUORATE_CHECK(check_age(krl.header, max_age));
  QUORATE_CHECK(check_follows(krl.header, signer, target));
  // sshd reads the file at every login, so a copy is tested first, and the file is replaced at
  // once.
  const Path candidate = target.string() + ".candidate";
  QUORATE_CHECK(home::write_file(candidate, krl.text, 0644, home::Existing::replace));
  const CommandResult<std::string> checked = validate_with_openssh(candidate);
  std::error_code ignored;
  std::filesystem::remove(candidate, ignored);
  if (!checked) return Unexpected(checked.error());
  QUORATE_CHECK(home::write_file(target, krl.text, 0644, home::Existing::replace));
  QUORATE_CHECK(
      home::write_file(signer_file(target), signer.fingerprint(), 0644, home::Existing::replace));
  return krl.header;
}

}  // namespace

std::string format_krl_header(const ssh::KrlHeader& header) {
  return "KRL " + header.comment + " " + std::to_string(header.version) + " of " +
         statement::utc(header.generated);
}

CommandResult<KrlResult> make_krl(Client& client, const KrlParams& params) {
  QUORATE_TRY(const ListRoot root, fetch_lists(client, params.root));
  const home::TrustStore& stored_trust = *root.trust_store;
  QUORATE_TRY(const auto list, home::read_list(stored_trust.list_of(root.record.root_id())));
  if (stored_trust.lists()->number() == 0 || !list) {
    return usage("there is no revocation list yet", "`quorate revoke --renew` makes the first one");
  }
  KrlResult result{root.record, stored_trust.lists()->number(),
                   params.to ? home::TrustFolder(*params.to).krl() : stored_trust.folder().krl()};
  if (!params.is_renewal || !is_of_newest_list(stored_trust, root.record.public_key())) {
    const statement::Krl body{result.number, statement::list_document(list->payload)};
    QUORATE_TRY(const statement::Statement statement,
                new_statement(root.record,
                              {statement::Kind::krl, params.profile, default_lifetime_s, body}));
    QUORATE_TRY(result.signature, sign(client, root.record, statement, params.credentials));
    QUORATE_CHECK(finish_trust_request(client, root.record, statement, *result.signature, {}));
  }
  QUORATE_CHECK(write_copy(stored_trust, params.to));
  // Nodes sign only the KRL of their newest list. Without a signature nothing shows that this is
  // it.
  if (!result.signature)
    QUORATE_CHECK(check_enough_answered(client, *root.lists, root.record.root_id()));
  return result;
}

CommandResult<InspectedKrl> inspect_krl(const KrlFile& krl) {
  CommandResult<ReadKrl> file = read_krl(krl.file);
  if (!file) file.error().exit = Exit::usage;  // 1 is for a KRL that is stale
  QUORATE_TRY(const ReadKrl read, std::move(file));
  QUORATE_TRY(std::string content, validate_with_openssh(krl.file));
  QUORATE_TRY(const bool is_stale, is_older_than(read.header, krl.max_age));
  return InspectedKrl{read.header, std::move(content), is_stale};
}

CommandResult<ssh::KrlHeader> install_krl(const ClientOptions& options,
                                          const InstallKrlParams& params) {
  QUORATE_TRY(const ssh::PublicKey signer, krl_signer(options, params));
  QUORATE_TRY(const ReadKrl krl, read_krl(params.krl.file));
  QUORATE_CHECK(check_signature(params.krl.file, krl, signer));
  return put_in_place(krl, signer, params.krl.max_age, params.target);
}

CommandResult<ssh::KrlHeader> fetch_krl(Client& client, const Path& target) {
  QUORATE_CHECK(list_roots(client));
  QUORATE_CHECK(follow_own_bundles(client));  // it names the list, and has the keys of RSA roots
  QUORATE_TRY(const ListRoot root, fetch_lists(client, ""));
  QUORATE_TRY(const auto list, home::read_list(root.trust_store->list_of(root.record.root_id())));
  const CommandResult<Done> is_newest =
      check_enough_answered(client, *root.lists, root.record.root_id());
  if (!list)
    return is_newest
               ? usage("there is no revocation list yet",
                       "an operator's timer makes the first one, with `quorate revoke --renew`")
               : Unexpected(is_newest.error());
  QUORATE_TRY(statement::RevocationContents contents, statement::parse_revocation(list->payload));
  // One timer can get a list signed that lacks entries: a rival, or the first of a new root.
  std::ranges::move(root.lists->exchange().entries_in_force(root.record),
                    std::back_inserter(contents.entries));
  QUORATE_TRY(const Bytes krl, build_krl(*root.trust_store, contents));
  QUORATE_TRY(ssh::KrlHeader header, ssh::read_krl_header(krl));
  ReadKrl next{std::string(text_of(krl)), header};
  // With fewer nodes, this run may have seen fewer of those entries than an earlier one. Rival
  // lists differ in their times. An installed KRL that is damaged is replaced.
  const auto signer = home::read_file(signer_file(target), ssh::key_text_limit);
  if (const CommandResult<ReadKrl> installed = read_krl(target);
      installed && installed->header.version == header.version &&
      (installed->header == header || signer == root.record.public_key().fingerprint()))
    next.text = text_of(ssh::join_krls(krl, bytes_of(installed->text)).value_or(krl));
  QUORATE_CHECK(put_in_place(next, root.record.public_key(), KrlFile().max_age, target));
  QUORATE_CHECK(is_newest);
  return header;
}

}  // namespace quorate::operations
