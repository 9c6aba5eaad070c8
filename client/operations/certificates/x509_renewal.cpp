#include "client/operations/certificates/x509_renewal.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>
#include <algorithm>

#include "client/home/trust_folder.h"
#include "client/keys/certificate_files.h"
#include "client/operations/base/successor.h"
#include "client/operations/base/validity.h"
#include "client/operations/certificates/x509_chain.h"
#include "client/operations/certificates/x509_root.h"
#include "client/operations/signing/job.h"
#include "client/revocation/list_exchange.h"
#include "crypto/base/printable.h"
#include "platform/os/durable.h"
#include "platform/os/open_file.h"
#include "platform/os/process.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/statement/statement.h"
#include "proto/statement/x509.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "proto/x509/subject.h"

namespace quorate::operations {

namespace {

constexpr std::size_t chain_file_limit = std::size_t{1024} * 1024;

struct Installed : x509::Installed {
  Path file;
};

Path then_marker(const Path& file) { return file.string() + ".then-due"; }

CommandResult<Installed> read_installed(const Path& file) {
  QUORATE_TRY(const std::string content, home::read_file(file, chain_file_limit));
  Result<x509::Installed> found = x509::find_installed(content);
  if (!found) return usage(display(file) + ": " + found.error().message);
  return Installed{*std::move(found), file};
}

CommandResult<ceremony::EpochRecord> root_that_signed(Client& client, const Installed& old,
                                                      const std::string& wanted) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  QUORATE_CHECK(client.learn_roots(
      rpc::describe(*quorum, client.options().timeout(), rpc::WaitPolicy::first_failure)));
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, client.roots());
  for (const ceremony::EpochRecord& record : roots) {
    if (record.terms.empty() || (!wanted.empty() && record.root != wanted) ||
        !x509::is_signed_by(old.der, record.public_key()))
      continue;
    if (old.certificate.key != record.public_key()) return record;
    return usage(display(old.file) + " holds the root's own certificate",
                 x509::how_to_renew(fetch_x509_ending(client, record, client.options().timeout())
                                        .value_or(x509::Ending())
                                        .of,
                                    record.root));
  }
  return usage(display(old.file) + " is signed by " + x509::subject_text(old.certificate.issuer) +
                   ", which is " +
                   (wanted.empty() ? "not a root that is known here" : "not the root " + wanted),
               "`quorate status` shows the roots; --name or --csr asks for a first certificate");
}

struct RenewingRoots {
  ceremony::EpochRecord signer;  // of the old certificate
  std::optional<ceremony::EpochRecord> next;
};

CommandResult<RenewingRoots> renewing_roots(Client& client, const Installed& old,
                                            const std::string& wanted) {
  const CommandResult<ceremony::EpochRecord> named = root_that_signed(client, old, wanted);
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  if (named && !wanted.empty()) return RenewingRoots{*named, std::nullopt};
  if (named) return RenewingRoots{*named, SuccessorQuery(client, *quorum, *named).finish()};
  if (wanted.empty()) return Unexpected(named.error());
  const CommandResult<ceremony::EpochRecord> signer = root_that_signed(client, old, "");
  if (!signer) return Unexpected(named.error());
  const std::optional<AgreedSuccessor> agreed = named_successor(
      *signer, rpc::describe(*quorum, client.options().timeout(), rpc::WaitPolicy::first_failure));
  if (agreed && agreed->by == wanted) {
    QUORATE_TRY(ceremony::EpochRecord next, client.root(wanted));
    if (next.root_id() == agreed->id) return RenewingRoots{*signer, std::move(next)};
  }
  return usage(named.error().what, "a renewal moves to " + wanted +
                                       " once the operators have named it the successor of " +
                                       signer->root +
                                       "; --name or --csr asks for a first certificate");
}

// A renewal's timer may have a home that it can't write, so the lists are only read.
class ReadOnlyLists final : public revocation::ListHome {
 public:
  explicit ReadOnlyLists(const Client& client) : client_(client), folder_(client.home().trust()) {}
  std::uint64_t now_s() const override { return operations::now_s(); }
  void warn(const std::string& line) const override { client_.observer().warn(line); }
  Result<std::vector<attestation::Envelope>> stored_lists() const override {
    return std::vector<attestation::Envelope>();
  }
  std::optional<Bytes> stored_batch(const statement::Hash& hash) const override {
    return folder_.read_batch(hash);
  }
  Status store_batch(const statement::Hash& /*hash*/, ByteView /*batch*/) override {
    return Done{};
  }
  Status store_list(const revocation::SignedList& /*list*/) override { return Done{}; }

 private:
  const Client& client_;
  home::TrustFolder folder_;
};

// To the nodes a renewal is a new certificate, so without this check a timer would undo a
// revocation.
CommandResult<Done> refuse_revoked(Client& client, const ceremony::EpochRecord& issuer,
                                   const Installed& old) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, client.roots());
  const std::string entry = statement::entry_value({issuer.root_id(), old.certificate.serial});
  rpc::ConnectedNodes connected(*quorum, client.options().timeout());
  ReadOnlyLists stored(client);
  for (const ceremony::EpochRecord& record : roots) {
    if (!fits_purpose(statement::Kind::revocation, record.purpose)) continue;
    const statement::RootId& list_root = record.root_id();
    revocation::ListExchange exchange(connected, stored, {{list_root, record.public_key()}});
    QUORATE_CHECK(exchange.fetch());
    const auto answered = std::ranges::count_if(connected.all(), [&](const home::Node& node) {
      const revocation::Shown& node_state = exchange.shown(node, list_root);
      return !node_state.problem &&
             std::ranges::all_of(node_state.newest, [&](const statement::Hash& hash) {
               return exchange.lists().has(list_root, hash);
             });
    });
    const statement::EntryExpiry ends =
        exchange.lists().entries(list_root).find(statement::RevocationType::person, entry);
    const bool has_current_list = std::ranges::any_of(
        exchange.lists().newest(list_root),
        [](const revocation::SignedList* list) { return now_s() < list->contents.next_update; });
    if (ends.until > now_s() || (ends.on_newest > 0 && has_current_list))
      return command_error({Code::revoked, display(old.file) + " is revoked, and is not renewed"},
                           "ask for a new one, with a new key");
    if (answered < issuer.members.threshold)
      return command_error({Code::too_few_nodes, "too few nodes answered to tell whether " +
                                                     display(old.file) + " is revoked"},
                           "`quorate status` shows them");
  }
  // An entry lasts 3,650 days at most, so that of a leaf of ten years may end with the leaf.
  const x509::Validity& validity = old.certificate.validity;
  const std::uint64_t listed_s =
      std::min(validity.valid_before + statement::revoked_certificate_stays_s - x509::day_s,
               validity.valid_after + 3'650 * x509::day_s);
  if (now_s() < std::max(validity.valid_before, listed_s)) return Done{};
  return command_error(
      {Code::expired,
       display(old.file) +
           " expired too long ago: the revocation list does not show whether it was revoked"},
      "ask for a new one, with --name or --csr");
}

// With the owner and mode of `original`. A sandbox may forbid fchown(), even where it changes
// nothing.
Result<Path> stage_beside(const Path& original, std::string_view content) {
  Path staged = original.string() + ".renewed";
  QUORATE_CHECK(home::write_file(staged, content, 0600, home::Existing::replace));
  const OpenFile file(::open(staged.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  struct stat before{};
  struct stat created{};
  if (::stat(original.c_str(), &before) != 0 || ::fstat(file.number(), &created) != 0)
    return cannot("read", original);
  const bool has_owner = created.st_uid == before.st_uid && created.st_gid == before.st_gid;
  // Only its owner may set the mode, and that must never be for another group.
  if ((!has_owner && ::fchown(file.number(), created.st_uid, before.st_gid) != 0) ||
      ::fchmod(file.number(), before.st_mode & 0777) != 0 ||
      (!has_owner && ::fchown(file.number(), before.st_uid, before.st_gid) != 0) ||
      !sync_file(file))
    return cannot("keep the owner and mode of", original);
  return staged;
}

// Keeps what else the file holds, its owner and its mode.
CommandResult<Done> replace_certificate(Client& client, Installed old, const Signed& result,
                                        const ssh::PublicKey& signer) {
  const ssh::PublicKey root = result.record.public_key();
  if (signer != root) old.after = x509::without_chain(old.after, signer);
  const Bytes der = x509::assemble(result.signature.to_be_signed, root, result.signature.bytes);
  QUORATE_TRY(const std::vector<Bytes> behind,
              chain_behind(client, result.record, result.signature));
  QUORATE_TRY(const std::string content, x509::with_successor(old, der, behind, root));
  if (old.is_der && !behind.empty()) {
    client.observer().warn(display(old.file) +
                           " is DER, which can't include the chain: `quorate root show " +
                           result.record.root + " --format x509-chain` writes that");
  }
  QUORATE_TRY(const Path staged, stage_beside(old.file, content));
  if (::rename(staged.c_str(), old.file.c_str()) != 0) return cannot("write", old.file);
  return Done{};
}

CommandResult<Done> run_then(const std::string& command, const Path& file) {
  const OpenFile errors(::fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0));
  os::Spawning spawning;
  spawning.give_no_input();
  spawning.give(errors, STDOUT_FILENO);  // ours is for the result
  pid_t child = -1;
  const int ended =
      spawning.run({"/bin/sh", "-c", command}, child) == 0 ? os::wait_for(child).value_or(-1) : -1;
  if (ended != 0) {
    const std::string how =
        WIFEXITED(ended) ? "ended with " + std::to_string(WEXITSTATUS(ended)) : "did not finish";
    return command_error(
        {Code::tool_failed, display(file) + " is renewed, but the --then command " + how},
        "fix the command; each run tries it again until it succeeds");
  }
  if (::unlink(then_marker(file).c_str()) != 0 && errno != ENOENT)
    return cannot("remove", then_marker(file));
  return Done{};
}

CommandResult<std::uint64_t> renewal_time(const Observer& observer, const x509::Validity& validity,
                                          const std::string& before) {
  const std::uint64_t lifetime_s =
      validity.valid_before - std::min(validity.valid_after, validity.valid_before);
  if (before.empty()) return validity.valid_before - lifetime_s / 3;
  QUORATE_TRY(const std::uint64_t ahead_s, parse_days(before, 366));
  if (ahead_s + statement::max_backdating_s >= lifetime_s)
    observer.warn("warning: --before " + before +
                  " covers this certificate's whole lifetime, so every run renews it");
  return validity.valid_before - std::min(ahead_s, lifetime_s);
}

// Whether the chain in the file ends before its leaf, and the root has a longer one by now. The
// server would otherwise go on sending the old one until the leaf is due.
bool has_outdated_chain(Client& client, const Installed& old) {
  const x509::Chain sent{x509::certificates_behind(old.after)};
  if (sent.certificates.empty()) return false;
  // A self-signed one is not what peers verify by, and a renewal leaves it where it is.
  const x509::Chain used{x509::intermediates(sent)};
  const std::uint64_t end_s =
      used.certificates.empty() ? UINT64_MAX : common_validity(used).valid_before;
  if (end_s >= old.certificate.validity.valid_before) return false;
  const auto record = root_that_signed(client, old, "");
  const CommandResult<StoredChain> stored_chain =
      record ? fetch_x509_chain(client, *record, client.options().timeout())
             : Unexpected(record.error());
  if (stored_chain && *stored_chain) {
    const x509::Chain next{x509::certificates_behind(x509::with_chain(
        old.after, x509::intermediates((*stored_chain)->chain), record->public_key()))};
    if (common_validity(x509::Chain{x509::intermediates(next)}).valid_before > end_s) return true;
  }
  client.observer().warn(
      "warning: the chain in " + display(old.file) + " ends first, on " + statement::utc(end_s) +
      ", and " +
      (stored_chain ? "the root has no chain that lasts longer yet" : stored_chain.error().what));
  return false;
}

// Policies count from the request on, so what the old one was backdated by is not added to the end.
x509::Validity lasting_like(const x509::Validity& old, std::uint64_t now) {
  const std::uint64_t lifetime_s = old.valid_before - std::min(old.valid_after, old.valid_before);
  const std::uint64_t odd_s = lifetime_s % 3600;
  const bool is_backdating = lifetime_s > odd_s && odd_s <= statement::max_backdating_s;
  const std::uint64_t after = now - std::max(backdate_s, is_backdating ? odd_s : 0);
  return {after, after + lifetime_s};
}

CommandResult<x509::Validity> next_validity(const X509Params& params, const Installed& old,
                                            std::uint64_t now) {
  if (params.validity.empty())
    return lasting_like(wanted_validity(old.file, old.certificate.validity), now);
  QUORATE_TRY(const x509::Validity typed, x509_validity(params.validity, now));
  return typed;
}

// Nobody reads a timer's notes, so what would be lost is an error.
CommandResult<x509::Successor> whole_successor(const Observer& observer, const Installed& old,
                                               const x509::Validity& validity,
                                               const x509::Changes& changes) {
  Result<x509::Successor> next = x509::successor_of(old.der, validity, changes);
  if (!next) return usage(display(old.file) + ": " + next.error().message);
  if (!next->lost.empty()) {
    std::string flags;
    for (const std::string& field : next->lost) flags += " --drop " + shell_argument(field);
    return usage(
        display(old.file) + " is not renewed, because it would lose: " + joined(next->lost),
        "if no peer relies on that, add" + flags);
  }
  for (const std::string& field : changes.dropped) {
    if (std::ranges::count(next->left_out, field) == 0)
      observer.warn("there is no " + shell_argument(printable(field)) +
                    " to drop in the old certificate, so that --drop is ignored");
  }
  if (!next->left_out.empty())
    observer.warn("not carried over: " + joined(next->left_out) +
                  " (left out of the renewed certificate)");
  return *std::move(next);
}

// A renewal asks for what nobody typed, so a refusal names the flag that asks for less.
Unexpected<CommandError> with_remedy(CommandError error, const statement::Statement& statement) {
  const auto has_code = [&](Code code) {
    return error.code == code || std::ranges::count(error.nodes, code, &NodeOutcome::code) > 0;
  };
  const auto add = [&](const std::string& advice) {
    error.next += (error.next.empty() ? "" : "; ") + advice;
  };
  if (has_code(Code::validity_not_allowed) ||
      (statement.kind == statement::Kind::x509_long && has_code(Code::unknown_kind)))
    add("-V renews it for a shorter time, as in -V +90d");
  const auto* leaf = std::get_if<x509::Leaf>(&statement.body);
  if (leaf != nullptr && leaf->usages == x509::Usages::both &&
      (has_code(Code::option_not_allowed) || has_code(Code::malformed)))
    add("it is for a server and a client, and --usage renews it for one of them");
  if (has_code(Code::name_not_allowed) || has_code(Code::malformed))
    add("--drop renews it without a name or an attribute that no peer relies on");
  return Unexpected(std::move(error));
}

CommandResult<statement::Statement> successor_statement(Client& client,
                                                        const ceremony::EpochRecord& record,
                                                        const X509Params& params,
                                                        const Installed& old,
                                                        const x509::Changes& changes) {
  QUORATE_TRY(const x509::Issuer issuer, x509_issuer(record));
  const std::uint64_t now = now_s();
  QUORATE_TRY(const x509::Validity validity, next_validity(params, old, now));
  if (!params.request.save && validity.valid_after > now)
    return usage("a renewed certificate must be valid from now on",
                 "give -V only the end, without FROM:");
  QUORATE_TRY(const x509::Successor next,
              whole_successor(client.observer(), old, validity, changes));
  const auto statement_for_body = [&](const auto& body) {
    return statement_for(record, params.request, statement::kind_for(body), body, now);
  };
  QUORATE_TRY(statement::Statement statement, std::visit(statement_for_body, next.body));
  // Saved requests are checked too, so that nobody approves what can't be signed.
  Result<Bytes> checked = statement::compose(statement);
  if (checked) checked = statement::certificate_to_be_signed(statement, issuer);
  if (!checked)
    return with_remedy({Exit::usage, checked.error().code,
                        display(old.file) + " is not renewed: " + checked.error().message, ""},
                       statement);
  return fit_to_chain(client, record, std::move(statement));
}

CommandResult<SigningResult> renew_under(Client& client, const ceremony::EpochRecord& record,
                                         const X509Params& params, const Installed& old,
                                         const x509::Changes& changes) {
  QUORATE_TRY(const statement::Statement statement,
              successor_statement(client, record, params, old, changes));
  CommandResult<SigningResult> result =
      sign_or_save(client, record, params.request, {statement, "-", Overwrite::no});
  if (!result) return with_remedy(std::move(result.error()), statement);
  return result;
}

// Has the new certificate signed, or its request saved. Does not touch the old one.
CommandResult<SigningResult> request_successor(Client& client, const RenewingRoots& roots,
                                               const X509Params& params, const Installed& old,
                                               const x509::Changes& changes) {
  const RequestParams& request = params.request;
  QUORATE_CHECK(refuse_revoked(client, roots.signer, old));
  if (!roots.next) return renew_under(client, roots.signer, params, old, changes);
  client.observer().note("the root " + roots.signer.root + " is replaced by " + roots.next->root);
  CommandResult<SigningResult> moved = renew_under(client, *roots.next, params, old, changes);
  // `usage`: the new root's scope or chain does not cover the certificate.
  if (moved || !request.root.empty() || request.credentials.token.file || client.options().record ||
      !(is_refused_by_root(moved.error()) || moved.error().exit == Exit::usage))
    return moved;
  // A certificate of the old root is better than one that expires.
  client.observer().explain(moved.error());
  client.observer().warn("warning: " + roots.next->root + " can't sign this renewal, so " +
                         roots.signer.root + " is tried instead");
  return renew_under(client, roots.signer, params, old, changes);
}

}  // namespace

CommandResult<RenewalResult> renew_x509(Client& client, const X509Params& params,
                                        const RenewalParams& renewal) {
  std::error_code missing;
  const Path file = std::filesystem::canonical(renewal.file, missing);
  if (missing)
    return usage("can't read " + display(renewal.file) + ": " + missing.message(),
                 "--name or --csr asks for a first certificate");
  // Of two runs at once, the second finds nothing due.
  OpenFile folder(::open(file.parent_path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (folder.number() < 0) return cannot("read", file.parent_path());
  // Where a file system can't lock, both renew, which does no harm.
  (void)lock_file(folder, IfLocked::wait);
  QUORATE_TRY(const Installed old, read_installed(file));
  const x509::Validity& validity = old.certificate.validity;
  QUORATE_TRY(const std::uint64_t due_s, renewal_time(client.observer(), validity, renewal.before));
  Renewal out{renewal.file, validity.valid_before, due_s};
  if (now_s() >= due_s || has_outdated_chain(client, old)) {
    // Writing is tried first: what nodes sign counts as renewed in their metrics, and against their
    // limits.
    if (!params.request.save) {
      QUORATE_TRY(const Path trial, stage_beside(old.file, ""));
      ::unlink(trial.c_str());
    }
    QUORATE_TRY(const RenewingRoots roots, renewing_roots(client, old, params.request.root));
    QUORATE_TRY(SigningResult successor,
                request_successor(client, roots, params, old, renewal.changes));
    if (auto* saved = std::get_if<SavedRequest>(&successor)) return std::move(*saved);
    Signed& result = out.renewed.emplace(std::get<Signed>(std::move(successor)));
    result.target = renewal.file;
    if (!renewal.then.empty())
      QUORATE_CHECK(home::write_file(then_marker(file), "", 0644, home::Existing::replace));
    QUORATE_CHECK(replace_certificate(client, old, result, roots.signer.public_key()));
    QUORATE_TRY(const x509::Validity wanted,
                next_validity(params, old, result.statement.not_before));
    remember_lifetime(client.observer(), file, wanted, *validity_of(result.statement));
    if (!sync_file(folder)) return cannot("sync", file.parent_path());
  }
  folder.close_now();  // the command may renew a file beside this one
  out.has_run_then = !renewal.then.empty() && home::is_there(then_marker(file));
  if (out.has_run_then) QUORATE_CHECK(run_then(renewal.then, file));
  return out;
}

}  // namespace quorate::operations
