#include "client/operations/roots/dealing.h"

#include "client/home/home.h"
#include "client/home/proposals.h"
#include "client/operations/roots/certify.h"
#include "client/operations/roots/open_ceremonies.h"
#include "crypto/base/hex.h"
#include "crypto/base/system_entropy.h"
#include "platform/os/this_process.h"
#include "platform/text/display.h"
#include "platform/text/utf8.h"
#include "proto/ssh/armour.h"
#include "proto/statement/statement.h"

namespace quorate::operations {
namespace {

Path local_dealer_path(const Client& client, const std::string& root) {
  return client.home().folder() / "ceremonies" / (root + ".dealer");
}

// Two deals for one proposal would be evidence against their dealer.
rpc::Holder dealing_once(const Client& client, const rpc::Holder& deal) {
  return [proposals = home::Proposals(client.home()), deal](
             const ceremony::Proposal& led_proposal,
             const std::vector<encoding::Signed>& messages) -> Result<encoding::Signed> {
    QUORATE_TRY(const auto earlier, proposals.dealt());
    const auto stored = std::ranges::find(earlier, led_proposal, &home::Proposals::Dealt::proposal);
    if (stored != earlier.end()) return stored->deal;
    QUORATE_TRY(encoding::Signed result, deal(led_proposal, messages));
    return proposals.keep({led_proposal, std::move(result)});
  };
}

CommandResult<DealingOutcome> deal_new_key(Client& client, const DealingParams& params,
                                           std::uint16_t modulus_bits) {
  QUORATE_TRY(const ceremony::Proposal proposal, propose_dealing(client, params, modulus_bits));
  std::optional<Dealer> own;
  if (params.dealer.empty()) {
    QUORATE_TRY(ed25519::SigningKey identity, local_dealer(client, params.name));
    own.emplace(Dealer{std::move(identity)});
  }
  if (params.signers.endorsements.empty()) announce_constraints(client.observer(), proposal.terms);
  warn_of_final_after(client.observer(), params);

  QUORATE_TRY(const QuorumSnapshot snapshot, take_snapshot(client));
  QUORATE_CHECK(check_present(client.roster(), snapshot, identities_of(proposal.target),
                              "dealing needs every member"));
  if (own)
    client.observer().warn(
        "the whole key will be on this machine for a moment, and an intruder could copy it then; "
        "to avoid that, use `quorate dealer` on a machine without a network");
  return lead_dealing(client, snapshot, proposal, params.signers, own ? &*own : nullptr);
}

}  // namespace

CommandResult<ceremony::Proposal> propose_dealing(const Client& client, const DealingParams& params,
                                                  std::uint16_t modulus_bits) {
  QUORATE_TRY(ceremony::NewRoot root, root_to_deal(client.roster(), params));
  if (root.purpose != x509::root_purpose &&
      !statement::allows_rsa_without_constraints(root.purpose))
    return usage("only a root of purpose x509-ca, apt, git, sums, rpm or cosign can be dealt",
                 "make other roots with `quorate root create`: then nobody ever holds their key");
  if (client.known_roots().find(root.name))
    return usage(
        "there is a root " + root.name + " already",
        "choose another name; if it only lacks its certificate, run `quorate root certify " +
            root.name + "`");
  QUORATE_TRY(root.terms, terms_of(params.terms, root.purpose));
  const auto dealer_key = [&]() -> CommandResult<ed25519::Point> {
    if (!params.dealer.empty()) return typed_dealer(params.dealer);
    QUORATE_TRY(const ed25519::SigningKey identity, local_dealer(client, root.name));
    return identity.public_key();
  };
  QUORATE_TRY(const ed25519::Point dealer, dealer_key());
  SystemEntropy entropy;
  QUORATE_TRY(ceremony::Proposal proposal,
              propose_rsa(root, {modulus_bits, dealer}, {}, now_s(), entropy));
  return proposal;
}

CommandResult<DealingOutcome> deal_root(Client& client, const DealingParams& params,
                                        std::uint16_t modulus_bits) {
  DealingOutcome outcome;
  if (params.dealt) {
    QUORATE_TRY(outcome, lead_dealt(client, params.name, ceremony::Kind::deal, *params.dealt));
  } else {
    QUORATE_TRY(outcome, deal_new_key(client, params, modulus_bits));
  }
  if (const auto* record = std::get_if<EpochRecord>(&outcome))
    QUORATE_CHECK(certify_new_root(client, *record, params.signers));
  return outcome;
}

CommandResult<ceremony::NewRoot> root_to_deal(const home::Roster& roster,
                                              const RootParams& params) {
  if (!encoding::is_name(params.name))
    return usage(
        "a root's name has 1 to 63 characters of a-z, 0-9 and -, and does not begin with -");
  if (params.purpose.empty()) return usage("--purpose is required");
  if (!params.threshold) return usage("--threshold is required");
  if (params.members.empty()) return usage("--members is required");
  QUORATE_TRY(Identities members, identities_of(roster, params.members, "--members"));
  return ceremony::NewRoot{params.name, params.purpose, *params.threshold, std::move(members),
                           ceremony::operator_proposal_lifetime_s};
}

CommandResult<ed25519::Point> typed_dealer(const std::string& typed) {
  std::string text = typed;
  if (home::is_there(typed)) {
    QUORATE_TRY(const std::string content, home::read_file(typed, 1024));
    QUORATE_TRY(text, text::tidied(content));
  }
  const auto bytes = from_hex_exactly<32>(ceremony::without_groups(text));
  if (bytes) {
    if (const auto key = ed25519::Point::parse(*bytes)) return *key;
  }
  return usage(
      "--dealer is neither a dealer's key nor a file with one",
      "give all 64 digits that `quorate dealer` shows, or the file dealer.pub that it writes");
}

Result<ed25519::SigningKey> local_dealer(const Client& client, const std::string& root) {
  SystemEntropy entropy;
  return home::load_or_create_identity(local_dealer_path(client, root), entropy);
}

CommandResult<DealingOutcome> lead_dealing(Client& client, const QuorumSnapshot& snapshot,
                                           const ceremony::Proposal& proposal,
                                           const Signers& signers, const Dealer* dealer) {
  if (signers.waits_for_operators) {
    QUORATE_TRY(const Signers accepted,
                await_consent(client, snapshot, {proposal, signers}, signers));
    QUORATE_TRY(const QuorumSnapshot later, take_snapshot(client));
    return lead_dealing(client, later, proposal, accepted, dealer);
  }
  std::optional<ceremony::ToDealer> to_dealer;
  const auto deal = [&](const ceremony::Proposal& led_proposal,
                        const std::vector<encoding::Signed>& messages) -> Result<encoding::Signed> {
    if (dealer != nullptr) return dealer->deal({led_proposal, messages}, client.observer());
    to_dealer = {led_proposal, messages};
    return fail(Code::evidence_missing, "the dealer has not dealt yet");
  };
  CommandResult<EpochRecord> record =
      lead_ceremony(client, snapshot, {proposal, signers, {}, dealing_once(client, deal)});
  if (!record && to_dealer) return *std::move(to_dealer);
  if (!record) return Unexpected(record.error());
  std::error_code ignored;  // a dealer's identity that stays behind is harmless
  std::filesystem::remove(local_dealer_path(client, record->root), ignored);
  return *std::move(record);
}

CommandResult<EpochRecord> lead_dealt(Client& client, const std::string& root, ceremony::Kind kind,
                                      const Path& file) {
  QUORATE_TRY(const std::string text,
              home::read_file(file, ssh::armour_limit(ceremony::dealer_file_limit)));
  const Result<ceremony::FromDealer> dealt = ceremony::decode_from_dealer(text);
  if (!dealt)
    return usage(display(file) + ": " + dealt.error().message,
                 "--dealt takes the file NAME.dealt that `quorate dealer` wrote");
  const ceremony::Proposal& proposal = dealt->proposal;
  if (proposal.root != root || proposal.kind != kind)
    return usage(display(file) + " is for `quorate root " + std::string(name(proposal.kind)) + " " +
                     proposal.root + "`, not for this command",
                 "run that command, or name another file with --dealt");
  const home::Proposals proposals(client.home());
  if (!home::is_there(proposals.path(id(proposal)))) {
    QUORATE_TRY(const auto earlier, proposals.dealt());
    const auto known = client.known_roots().find(root);
    const bool was_brought =
        std::ranges::count(earlier, proposal, &home::Proposals::Dealt::proposal) > 0;
    if (was_brought && known && known->terms == proposal.terms) return *known;
    return usage(display(file) + " matches no proposal that is open in this home",
                 "use the home that wrote " + root +
                     ".to-dealer; a ceremony that has ended needs a new dealer");
  }
  const auto bring = [&](const ceremony::Proposal& led_proposal,
                         const auto& /*messages*/) -> Result<encoding::Signed> {
    if (led_proposal == proposal) return dealt->deal;
    return fail(Code::message_differs,
                "the --dealt file can't be used while the members have a later ceremony with this "
                "dealer; end it with: quorate root reject " +
                    ceremony::short_id(id(led_proposal)));
  };
  QUORATE_TRY(const QuorumSnapshot snapshot, take_snapshot(client));
  return lead_ceremony(client, snapshot, {proposal, std::nullopt, {}, dealing_once(client, bring)});
}

CommandResult<Done> protect_secrets(const Observer& observer) {
  if (!os::hide_memory())
    return command_error({Code::internal, "can't keep the key out of core dumps"});
  if (!rsa::lock_secrets())
    observer.warn(
        "warning: memory can't be locked, so the key may reach swap: raise `ulimit -l`, or switch "
        "swap off");
  return Done{};
}

Result<encoding::Signed> Dealer::deal(const ceremony::ToDealer& to_dealer,
                                      const Observer& observer) const {
  SystemEntropy entropy;
  if (!to_dealer.proposal.is_rsa())
    return ceremony::deal_key(to_dealer.proposal, to_dealer.messages, identity, entropy);
  const auto report = [&observer](const rsa::Progress& progress) {
    if (progress.candidates == 1)
      observer.warn("looking for two safe primes: this takes seconds to minutes");
    if (progress.candidates % 500 != 0) return;
    observer.progress(std::to_string(progress.primes) + " of 2 found among " +
                      std::to_string(progress.candidates) + " candidates");
  };
  const rsa::PrivateKey* const key = imported_rsa ? &*imported_rsa : nullptr;
  return ceremony::deal_rsa(to_dealer, {identity, key, report}, entropy);
}

CommandResult<Dealer> offline_dealer(const keys::Source& source) {
  SystemEntropy entropy;
  Dealer dealer{ed25519::SigningKey::draw(entropy)};
  if (source.file.empty()) return dealer;
  QUORATE_TRY(dealer.imported_rsa, keys::read_rsa(source));
  if (dealer.imported_rsa) return dealer;
  QUORATE_TRY(const keys::Key key, keys::read_key_file(source));
  if (!key.public_file.empty())
    return usage("a dealer can't pass on the key name or OpenPGP certificate that " + key.format +
                     " keys have",
                 "import the key with `quorate root import --from FILE`");
  return Dealer{ed25519::SigningKey(key.seed), std::nullopt, key.format};
}

CommandResult<Done> check_dealer(const Dealer& dealer, const ceremony::Proposal& proposal) {
  if (proposal.is_rsa() != dealer.format.empty())
    return usage(
        "the proposal is for a different kind of key than this dealer has: one is RSA, the other "
        "Ed25519",
        "to import a key, start the dealer with --from FILE and the proposed key; for a new RSA "
        "key, leave --from out");
  if (dealer.format.empty()) return Done{};
  return check_key_purpose(proposal.purpose, dealer.format);
}

// People who trust the key expect it to sign the same kind of thing as before. And a minisign root
// signs any 64 bytes, which OpenPGP would accept as the hash of any document.
CommandResult<Done> check_key_purpose(const std::string& purpose, const std::string& format) {
  if (fits_purpose(statement::Kind::minisign, purpose) != (format == "minisign"))
    return usage(
        "only keys of minisign can have the purpose minisign, and they can have no other purpose",
        "give a minisign key --purpose minisign; for any other combination, make a new root with "
        "`quorate root create`");
  if (format == "Nix" && !fits_purpose(statement::Kind::nix, purpose))
    return usage("a Nix key needs --purpose nix");
  if (format == "OpenPGP" && !fits_purpose(statement::Kind::openpgp_certificate, purpose))
    return usage("an OpenPGP key needs the purpose apt, git, sums or rpm",
                 "choose apt if any apt installation trusts the key");
  return Done{};
}

}  // namespace quorate::operations
