#include "client/operations/roots/dealer.h"

#include <sys/prctl.h>

#include "client/ceremony/holder.h"
#include "crypto/base/system_entropy.h"
#include "proto/statement/release.h"

namespace quorate::operations {

CommandResult<Done> protect_secrets(const Observer& observer) {
  if (::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) != 0)
    return command_error({Code::internal, "can't keep the key out of core dumps"});
  if (!rsa::lock_secrets())
    observer.warn(
        "warning: memory can't be locked, so the key may reach swap: raise `ulimit -l`, or switch "
        "swap off");
  return Done{};
}

Result<layout::Signed> Dealer::deal(const ceremony::ToDealer& asked,
                                    const Observer& observer) const {
  SystemEntropy entropy;
  if (!asked.proposal.is_rsa())
    return ceremony_leader::deal_key(asked.proposal, asked.messages, identity, entropy);
  const auto report = [&observer](const rsa::Progress& progress) {
    if (progress.candidates == 1)
      observer.warn("looking for two safe primes: this takes seconds to minutes");
    if (progress.candidates % 500 != 0) return;
    observer.progress(std::to_string(progress.primes) + " of 2 found among " +
                      std::to_string(progress.candidates) + " candidates");
  };
  const rsa::PrivateKey* const key = imported_rsa ? &*imported_rsa : nullptr;
  return ceremony_leader::deal_rsa(asked, {identity, key, report}, entropy);
}

CommandResult<Dealer> offline_dealer(const key_file::Source& source) {
  SystemEntropy entropy;
  Dealer dealer{ed25519::SigningKey::draw(entropy)};
  if (source.file.empty()) return dealer;
  QUORATE_TRY(dealer.imported_rsa, key_file::read_rsa(source));
  if (dealer.imported_rsa) return dealer;
  QUORATE_TRY(const key_file::Key key, key_file::read(source));
  if (!key.public_file.empty())
    return usage("a dealer can't pass on the name or certificate that " + key.format + " keys have",
                 "import the key with `quorate root import --from FILE`");
  return Dealer{ed25519::SigningKey(key.seed), std::nullopt, key.format};
}

CommandResult<Done> check_dealer(const Dealer& dealer, const ceremony::Proposal& proposal) {
  if (proposal.is_rsa() != dealer.format.empty())
    return usage("the proposal is for another kind of key than this dealer has",
                 "to import a key, start the dealer with --from FILE");
  if (dealer.format.empty()) return Done{};
  return check_key_purpose(proposal.purpose, dealer.format);
}

// People who trust the key expect it to sign the same kind of thing as before. And a minisign root
// signs any 64 bytes, which OpenPGP would accept as the hash of any document.
CommandResult<Done> check_key_purpose(const std::string& purpose, const std::string& format) {
  if ((purpose == "minisign") != (format == "minisign"))
    return usage("only keys of minisign can get the purpose minisign, and they can get no other",
                 "for another purpose, make a new root with `quorate root create`");
  if (format == "Nix" && purpose != "nix") return usage("a Nix key needs --purpose nix");
  if (format == "OpenPGP" && !fits_purpose(statement::Kind::openpgp_certificate, purpose))
    return usage("an OpenPGP key needs the purpose apt, git, sums or rpm",
                 "choose apt if any apt installation trusts the key");
  return Done{};
}

}  // namespace quorate::operations
