#include "client/operations/trust/follow_trust.h"

#include "client/operations/signing/crl_files.h"
#include "client/operations/trust/home_lists.h"
#include "client/operations/trust/trust_sync.h"
#include "crypto/base/hex.h"

namespace quorate::operations {
namespace {

using attestation::Envelope;
using home::HeldTrust;

// What an update has not done. It is reported at the end, when all that did arrive is written.
using NotTaken = std::optional<CommandError>;

NotTaken not_taken(const home::TrustFolder& folder, const std::string& what, const Error& why) {
  return rejection(std::string(name(why.code)),
                   what + " in " + folder.folder().string() + " is not valid: " + why.message,
                   "fetch the folder again; if that does not help, ask those who publish it")
      .value();
}

// A folder may well have bundles from before the one that this home began with.
NotTaken bundle_left_over(const HeldTrust& held, const home::TrustFolder& folder,
                          const std::vector<Envelope>& bundles) {
  for (const Envelope& envelope : bundles) {
    const auto contents = statement::parse_bundle(envelope.payload);
    if (contents && contents->version <= held.newest_bundle()->contents.version) continue;
    attestation::TrustChain chain = *held.chain();
    if (const auto taken = chain.take(envelope); !taken)
      return not_taken(folder, "a trust bundle", taken.error());
  }
  return std::nullopt;
}

CommandResult<NotTaken> take_folder(const Observer& observer, HeldTrust& held,
                                    const home::TrustFolder& folder) {
  QUORATE_TRY(const std::vector<Envelope> bundles, folder.bundles());
  for (const Envelope& envelope : bundles) {
    QUORATE_CHECK(take_bundle(observer, held, folder.folder().string(), envelope));
  }
  if (held.chain()->links().empty()) {
    return command_error(
        Error{Code::unknown_root, folder.folder().string() + " does not have the trust bundle " +
                                      to_hex(held.chain()->first())},
        "check the hash with the person who gave it to you");
  }
  QUORATE_TRY(const std::optional<Envelope> list, folder.revocation_list());
  if (bundles.empty() && !list) {
    return usage(folder.folder().string() + " has neither a trust bundle nor a revocation list",
                 "--from names a folder that --to has written");
  }
  const NotTaken of_bundles = bundle_left_over(held, folder, bundles);
  if (!list || !held.chain()->trusted(now_s())) return of_bundles;
  QUORATE_CHECK(follow_bundle(held));
  if (attestation::HeldLists tried = *held.lists(); tried.take(*list))
    QUORATE_CHECK(held.folder().copy_batches(folder, *list));
  const auto taken = held.take_list(*list);
  if (!taken && taken.error().code == Code::io) return Unexpected<Error>(taken.error());
  if (taken || of_bundles) return of_bundles;
  return not_taken(folder, "the revocation list", taken.error());
}

CommandResult<NotTaken> take_from_nodes(const ClientOptions& options, const Observer& observer,
                                        HeldTrust& held) {
  QUORATE_TRY(Client client, Client::open(options, observer));
  QUORATE_CHECK(sync_bundles(client, held));
  const CommandResult<const statement::TrustRoot*> root = follow_bundle(held);
  if (!root) return NotTaken();  // followed() reports it, after the folders are written
  const auto id = (*root)->root_id();
  if (!id) return NotTaken();
  QUORATE_TRY(const auto lists, HomeLists::open(client, held, {{*id, *(*root)->key}}));
  QUORATE_CHECK(lists->exchange().gather());
  const CommandResult<Done> heard = check_enough_answered(client, *lists, *id);
  return heard ? NotTaken() : NotTaken(heard.error());
}

// Servers would go on with a CRL that lacks what the list has.
CommandResult<Done> check_crls_came(const HeldTrust& held, const home::TrustFolder& from,
                                    const std::vector<ceremony::EpochRecord>& roots) {
  if (!held.lists()) return Done{};
  for (const ceremony::EpochRecord& record : roots) {
    if (record.terms.empty() || !from.has_crl(record.root) ||
        current_crl(held.folder(), record, held))
      continue;
    return rejection("stale", "the root " + record.root + " has no CRL of the newest list here",
                     "run `quorate revoke --renew --to DIR` where the folder is made, and fetch it "
                     "again; if the root has ended, remove " +
                         from.crl(record.root).string() + " and " +
                         from.der_crl(record.root).string());
  }
  return Done{};
}

CommandResult<HeldTrust> followed(HeldTrust held) {
  const CommandResult<const statement::TrustRoot*> root = follow_bundle(held);
  if (!root && root.error().code != "bundle_expired") return Unexpected(root.error());
  return held;
}

}  // namespace

CommandResult<HeldTrust> current_trust(const ClientOptions& options) {
  QUORATE_TRY(HeldTrust held, open_held(options));
  return followed(std::move(held));
}

CommandResult<HeldTrust> update_trust(const ClientOptions& options, const Observer& observer,
                                      const TrustUpdate& params) {
  QUORATE_TRY(const home::Home home,
              home::Home::locate(options.home, home::Environment::of_process()));
  QUORATE_TRY(HeldTrust held, HeldTrust::open(home));
  const bool is_new = !held.chain();
  if (params.first) QUORATE_CHECK(held.begin(*params.first));
  QUORATE_CHECK(check_has_chain(held));
  const CommandResult<NotTaken> taken =
      params.from ? take_folder(observer, held, home::TrustFolder(*params.from))
                  : take_from_nodes(options, observer, held);
  if (!taken) {
    // A mistyped hash must not keep the home from starting with the right one.
    std::error_code ignored;
    const bool is_empty = held.chain()->links().empty() && !held.chain()->split();
    if (is_new && is_empty) std::filesystem::remove(held.folder().folder() / "first", ignored);
    return Unexpected(taken.error());
  }
  QUORATE_CHECK(write_copy(held, params.to));
  // Nodes keep no CRLs, so these can only come from a folder.
  QUORATE_TRY(const auto roots, home::KnownRoots(home).list());
  if (params.from)
    QUORATE_CHECK(
        copy_crls({home::TrustFolder(*params.from), held.folder()}, roots, held, observer));
  if (params.to)
    QUORATE_CHECK(copy_crls({held.folder(), home::TrustFolder(*params.to)}, roots, held, observer));
  if (*taken) return Unexpected(**taken);
  if (params.from) QUORATE_CHECK(check_crls_came(held, home::TrustFolder(*params.from), roots));
  return followed(std::move(held));
}

CommandResult<VerifiedTrustFile> verify_trust_file(const ClientOptions& options, const Path& file) {
  QUORATE_TRY(HeldTrust held, open_held(options));
  QUORATE_CHECK(follow_bundle(held));
  if (const auto bundle = home::read_envelope(file, attestation::bundle_form)) {
    attestation::TrustChain chain = *held.chain();
    const auto taken = chain.take(*bundle);
    if (!taken)
      return command_error(taken.error(), "`quorate trust update` fetches the missing bundles");
    return VerifiedTrustFile{.is_bundle = true,
                             .is_known = *taken == attestation::TrustChain::Taken::known};
  }
  QUORATE_TRY(const Envelope list, home::read_envelope(file, attestation::revocation_form));
  attestation::HeldLists lists = *held.lists();
  QUORATE_TRY(const auto taken, lists.take(list));
  if (taken == attestation::HeldLists::Taken::older) return VerifiedTrustFile{.is_older = true};
  return VerifiedTrustFile{.is_overdue = lists.contents().back().next_update <= now_s()};
}

}  // namespace quorate::operations
