#include "client/operations/roots/dealing.h"

#include <sys/prctl.h>

#include "client/home/identity.h"
#include "client/home/proposals.h"
#include "crypto/base/hex.h"
#include "crypto/base/system_entropy.h"
#include "platform/text/saved.h"
#include "proto/ceremony/format.h"
#include "proto/ssh/armour.h"
#include "proto/statement/release.h"

namespace quorate::cli {

using ceremony::EpochRecord;

namespace {

Path local_dealer_path(const Client& client, const std::string& root) {
  return client.home().folder() / "ceremonies" / (root + ".dealer");
}

// Two deals for one proposal would be evidence against their dealer.
driver::Holder dealing_once(const Client& client, const driver::Holder& deal) {
  return [proposals = home::Proposals(client.home()), deal](
             const ceremony::Proposal& led,
             const std::vector<layout::Signed>& messages) -> Result<layout::Signed> {
    QUORATE_TRY(const auto earlier, proposals.dealt());
    const auto kept = std::ranges::find(earlier, led, &home::Proposals::Dealt::proposal);
    if (kept != earlier.end()) return kept->deal;
    QUORATE_TRY(layout::Signed made, deal(led, messages));
    return proposals.keep({led, std::move(made)});
  };
}

}  // namespace

void add_dealing_options(CLI::App& command, DealingOptions& options, const std::string& purposes) {
  add_text(command, {"NAME", "what to call it"}, Need::required, options.params.name);
  add_text(command, {"--purpose", purposes + ": it signs nothing else", "P"}, Need::optional,
           options.params.purpose);
  add_number(command, {"--threshold", "how many nodes must sign", "T"}, options.threshold, {2, 64});
  add_list(command, {"--members", "the nodes, by their roster's names", "A,B,..."}, Need::optional,
           options.params.members);
  add_terms_options(command, options.terms);
  add_text(command,
           {"--dealer",
            "deal without a network: the key that `quorate dealer` shows there, or its dealer.pub",
            "KEY"},
           Need::optional, options.dealer);
  add_path(command, {"--dealt", "go on with the file that `quorate dealer` wrote", "FILE"},
           options.dealt);
  add_administrators(command, options.params.signers);
  add_operator_key(command, options.params.signers);
}

CommandResult<RootParams> root_params(const DealingOptions& options) {
  RootParams params = options.params;
  if (!layout::is_name(params.name))
    return usage("a root's name has 1 to 63 of a-z, 0-9 and -, and begins with no -");
  if (params.purpose.empty()) return usage("--purpose is required");
  if (!options.threshold) return usage("--threshold is required");
  if (params.members.empty()) return usage("--members is required");
  params.threshold = *options.threshold;
  return params;
}

CommandResult<Done> protect_secrets(const Console& console) {
  if (::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) != 0)
    return command_error({Code::internal, "can't keep the key out of core dumps"});
  if (!rsa::lock_secrets())
    console.warn(
        "warning: memory can't be locked, so the key may reach swap: raise `ulimit -l`, "
        "or switch swap off");
  return Done{};
}

std::function<void(const rsa::Progress&)> prime_progress(const Console& console) {
  return [&console](const rsa::Progress& progress) {
    if (progress.candidates == 1)
      console.warn("looking for two safe primes: seconds to minutes, as luck has it");
    if (progress.candidates % 500 != 0) return;
    console.progress(std::to_string(progress.primes) + " of 2 found among " +
                     std::to_string(progress.candidates) + " candidates");
  };
}

CommandResult<ed25519::Point> typed_dealer(const std::string& typed) {
  std::string text = typed;
  if (home::is_there(typed)) {
    QUORATE_TRY(const std::string content, home::read_file(typed, 1024));
    QUORATE_TRY(text, saved::tidied(content));
  }
  const auto bytes = from_hex_exactly<32>(ceremony::without_groups(text));
  if (bytes) {
    if (const auto key = ed25519::Point::parse(*bytes)) return *key;
  }
  return usage(
      "--dealer is neither a dealer's key nor a file with one",
      "give all 64 digits that `quorate dealer` shows, or the file dealer.pub that it leaves");
}

Result<ed25519::SigningKey> local_dealer(const Client& client, const std::string& root) {
  SystemEntropy entropy;
  return home::load_or_create_identity(local_dealer_path(client, root), entropy);
}

CommandResult<EpochRecord> lead_and_deal(Client& client, const Survey& survey,
                                         const ceremony::Proposal& proposal, const Signers& signers,
                                         const driver::Holder& deal) {
  QUORATE_TRY(EpochRecord record,
              lead_ceremony(client, survey, {proposal, signers, {}, dealing_once(client, deal)}));
  std::error_code ignored;  // it is good for nothing any more
  std::filesystem::remove(local_dealer_path(client, record.root), ignored);
  return record;
}

CommandResult<std::optional<EpochRecord>> lead_to_dealer(Client& client, const Survey& survey,
                                                         const ceremony::Proposal& proposal,
                                                         const Signers& signers) {
  std::optional<ceremony::ToDealer> asked;
  const auto stop = [&](const ceremony::Proposal& led,
                        const std::vector<layout::Signed>& messages) -> Result<layout::Signed> {
    asked = {led, messages};
    return fail(Code::evidence_missing, "the dealer has not dealt yet");
  };
  CommandResult<EpochRecord> record = lead_and_deal(client, survey, proposal, signers, stop);
  if (record) return std::optional(*std::move(record));
  if (!asked) return tl::unexpected(record.error());

  const std::string file = proposal.root + ".to-dealer";
  QUORATE_CHECK(home::write_file(Path(".") / file, armour(*asked), 0600, home::Existing::replace));
  const ceremony::Id ceremony = id(asked->proposal);
  console_of(client).result(
      "carry " + file +
          " to the dealer, and tell him the ceremony's id as another machine shows it:\n  " +
          ceremony::in_groups(ceremony) + "\nthen, before " +
          ceremony::format_minute(asked->proposal.not_after) + ": quorate root " +
          std::string(name(proposal.kind)) + " " + proposal.root + " --dealt " + proposal.root +
          ".dealt\n",
      {{"ceremony", to_hex(ceremony)}, {"file", file}});
  return std::optional<EpochRecord>();
}

CommandResult<EpochRecord> lead_dealt(Client& client, const std::string& root, ceremony::Kind kind,
                                      const Path& file) {
  QUORATE_TRY(const std::string text,
              home::read_file(file, ssh::armour_limit(ceremony::dealer_file_limit)));
  const Result<ceremony::FromDealer> dealt = ceremony::decode_from_dealer(text);
  if (!dealt)
    return usage(file.string() + ": " + dealt.error().message,
                 "--dealt takes the file NAME.dealt that `quorate dealer` wrote");
  const ceremony::Proposal& proposal = dealt->proposal;
  if (proposal.root != root || proposal.kind != kind)
    return usage(file.string() + " is for `quorate root " + std::string(name(proposal.kind)) + " " +
                 proposal.root + "`");
  const home::Proposals proposals(client.home());
  if (!home::is_there(proposals.path(id(proposal)))) {
    QUORATE_TRY(const auto earlier, proposals.dealt());
    const auto known = client.known_roots().find(root);
    const bool was_brought =
        std::ranges::count(earlier, proposal, &home::Proposals::Dealt::proposal) > 0;
    if (was_brought && known && known->terms == proposal.terms) return *known;
    return usage(file.string() + " answers no proposal that is open in this home",
                 "use the home that wrote " + root +
                     ".to-dealer; a ceremony that has ended needs a new dealer");
  }
  const auto bring = [&](const ceremony::Proposal& led,
                         const auto& /*messages*/) -> Result<layout::Signed> {
    if (led == proposal) return dealt->deal;
    return fail(Code::message_differs,
                "the members have a later ceremony with this dealer: quorate root reject " +
                    ceremony::short_id(id(led)));
  };
  QUORATE_TRY(const Survey survey, take_survey(client));
  return lead_ceremony(client, survey, {proposal, std::nullopt, {}, dealing_once(client, bring)});
}

// Whoever trusts the key takes what it signs for what it signed before. And a root for minisign signs any 64
// bytes, which to OpenPGP are any document.
CommandResult<Done> check_past(const std::string& purpose, const std::string& format) {
  if ((purpose == "minisign") != (format == "minisign"))
    return usage("the purpose minisign is for keys of minisign, and they are for no other",
                 "for anything else `quorate root create` makes a new root");
  if (format == "Nix" && purpose != "nix") return usage("a key of Nix gets the purpose nix");
  if (format == "OpenPGP" && !fits_purpose(statement::Kind::openpgp_certificate, purpose))
    return usage("a key of OpenPGP gets the purpose apt, git, sums or rpm",
                 "apt, if any apt trusts it");
  return Done{};
}

}  // namespace quorate::cli
