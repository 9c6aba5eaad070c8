// quorate root deal: a new RSA key, whole on one machine for some minutes, becomes a root.

#include "client/operations/roots/dealing.h"
#include "client/cli/root/format_root.h"
#include "crypto/base/system_entropy.h"

namespace quorate::cli {

using ceremony::EpochRecord;

namespace {

struct DealArguments : DealingOptions {
  std::string algorithm = "rsa-3072";
};

// Nothing: it waits for a dealer without a network.
CommandResult<std::optional<EpochRecord>> deal_new_root(Client& client,
                                                        const DealArguments& arguments) {
  const Console& console = console_of(client);
  QUORATE_TRY(RootParams params, root_params(arguments));
  if (params.purpose != x509::root_purpose)
    return usage("only a root of purpose x509-ca is dealt",
                 "`quorate root create` makes the others, and nobody ever has their key");
  if (client.known_roots().find(params.name)) {
    return usage("there is a root " + params.name + " already",
                 "if it lacks its certificate: `quorate root certify " + params.name +
                     "`; else choose another name");
  }
  QUORATE_TRY(params.terms, terms_of(arguments.terms, params.purpose));
  QUORATE_TRY(const Identities members,
              identities_of(client.roster(), params.members, "--members"));
  std::optional<ed25519::SigningKey> own;
  if (arguments.dealer.empty()) {
    QUORATE_TRY(own, local_dealer(client, params.name));
  }
  QUORATE_TRY(const ed25519::Point dealer,
              own ? own->public_key() : typed_dealer(arguments.dealer));
  SystemEntropy entropy;
  const auto bits = static_cast<std::uint16_t>(std::stoi(arguments.algorithm.substr(4)));
  QUORATE_TRY(const ceremony::Proposal proposal,
              ceremony_leader::propose_rsa({params.name, params.purpose, params.threshold, members,
                                            ceremony_leader::operators_life_s, params.terms},
                                           {bits, dealer}, {}, now_s(), entropy));
  announce_terms(console, params.terms);

  QUORATE_TRY(const Survey survey, take_survey(client));
  QUORATE_CHECK(check_present(client, survey, members, "dealing needs every member"));
  if (!own) return lead_to_dealer(client, survey, proposal, params.signers);

  console.warn(
      "the key will be whole on this machine for a moment, and whoever is in it then has "
      "the key for ever; `quorate dealer` deals without a network");
  const auto deal = [&](const ceremony::Proposal& led,
                        const std::vector<layout::Signed>& messages) {
    return ceremony_leader::deal_rsa({led, messages}, {*own, nullptr, prime_progress(console)},
                                     entropy);
  };
  QUORATE_TRY(EpochRecord record, lead_and_deal(client, survey, proposal, params.signers, deal));
  return std::optional(std::move(record));
}

CommandResult<Exit> run_deal(const DealArguments& arguments, const Common& common,
                             const Console& console) {
  if (!arguments.dealt && arguments.dealer.empty()) QUORATE_CHECK(protect_secrets(console));
  QUORATE_TRY(Client client, Client::open(common, console));
  std::optional<EpochRecord> record;
  if (arguments.dealt) {
    QUORATE_TRY(record,
                lead_dealt(client, arguments.params.name, ceremony::Kind::deal, *arguments.dealt));
  } else {
    QUORATE_TRY(record, deal_new_root(client, arguments));
  }
  if (!record) return Exit::done;
  QUORATE_CHECK(certify_new_root(client, *record, arguments.params.signers));
  console.result(format_root(client, *record), json_of(client, *record));
  return Exit::done;
}

}  // namespace

void add_root_deal(CLI::App& root, Chosen& chosen) {
  CLI::App& command = add_command(
      root, "deal", "Make an RSA root for TLS certificates, and deal its shares",
      "  quorate root deal tls --purpose x509-ca --threshold 2 --members alpha,bravo,charlie \\\n"
      "      --subject \"O=Corp Example, CN=Corp Example TLS Root 1\" --scope corp.example");
  const auto common = add_common(command, Nodes::asked, usual_timeout_s);
  const auto arguments = std::make_shared<DealArguments>();
  add_dealing_options(command, *arguments, "x509-ca");
  add_text(command, {"--algorithm", "the size of the key", "A"}, Need::optional,
           arguments->algorithm, {"rsa-2048", "rsa-3072", "rsa-4096"});
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return run_deal(*arguments, all, console);
  });
}

}  // namespace quorate::cli
