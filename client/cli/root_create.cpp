// The three ways to make a root: quorate root create, quorate root deal, quorate root import.

#include <iostream>
#include <set>
#include <thread>

#include "client/cli/commands.h"
#include "client/cli/root.h"
#include "client/operations/roots/dealing.h"
#include "client/operations/roots/import.h"
#include "client/operations/roots/succession.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/os/open_file.h"
#include "platform/os/this_process.h"
#include "platform/text/display.h"
#include "proto/ceremony/format.h"
#include "proto/ssh/armour.h"

namespace quorate::cli {
namespace {

struct CreateArguments : RootParams {
  std::string algorithm;
  std::string like;
  bool waits = false;
};

struct DealArguments : DealingParams {
  std::string algorithm = "rsa-3072";
};

CommandResult<Exit> run_create_like(const CreateArguments& arguments, const Common& common,
                                    const Console& console) {
  if (!arguments.algorithm.empty())
    return usage("--like takes the algorithm from the old root", "leave --algorithm out");
  QUORATE_TRY(Client client, Client::open(common, console));
  // This must come before the first connection, so a root that is not pinned yet counts as RSA.
  const Result<EpochRecord> old = client.known_roots().find(arguments.like);
  if (!old || old->algorithm() == ceremony::Algorithm::rsa) QUORATE_CHECK(protect_secrets(console));
  QUORATE_TRY(const EpochRecord record,
              create_root_like(client, arguments, arguments.like,
                               arguments.waits ? WaitPolicy::until_expired : WaitPolicy::timeout));
  const Exit printed = print_root(console, client, record);
  console.note("next: each operator runs `quorate-node replace-root DIR " + arguments.like + " " +
               record.root + "`; then `quorate root trust " + record.root +
               "` prints what verifiers need for both");
  return printed;
}

CommandResult<Exit> run_create(const CreateArguments& arguments, const Common& common,
                               const Console& console) {
  if (!arguments.like.empty()) return run_create_like(arguments, common, console);
  const std::string next = "give --purpose, --threshold and --members, or --like ROOT";
  if (arguments.purpose.empty()) return usage("--purpose is required", next);
  if (arguments.members.empty()) return usage("--members is required", next);
  if (!arguments.threshold) return usage("--threshold is required", next);
  if (!arguments.algorithm.empty() && arguments.algorithm != "ed25519")
    return usage(
        "only ed25519 keys can be generated as shares, not " + printable(arguments.algorithm),
        "make an RSA root with `quorate root deal`");
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const EpochRecord record, create_root(client, arguments));
  return print_root(console, client, record);
}

CommandResult<Exit> write_to_dealer(const Console& console, const ceremony::ToDealer& to_dealer) {
  const ceremony::Proposal& proposal = to_dealer.proposal;
  const std::string file = proposal.root + ".to-dealer";
  QUORATE_CHECK(
      home::write_file(Path(".") / file, armour(to_dealer), 0600, home::Existing::replace));
  console.result(
      "carry " + file +
          " to the dealer, and type in the ceremony's id there as another machine shows it:\n  " +
          ceremony::in_groups(id(proposal)) + "\nthen, before " +
          ceremony::format_minute(proposal.not_after) + ": quorate root " +
          std::string(name(proposal.kind)) + " " + proposal.root + " --dealt " + proposal.root +
          ".dealt\n",
      {{"ceremony", to_hex(id(proposal))}, {"file", file}});
  return Exit::done;
}

CommandResult<Exit> run_deal(const DealArguments& arguments, const Common& common,
                             const Console& console) {
  if (!arguments.dealt && arguments.dealer.empty()) QUORATE_CHECK(protect_secrets(console));
  const auto bits = static_cast<std::uint16_t>(std::stoi(arguments.algorithm.substr(4)));
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const DealingOutcome outcome, deal_root(client, arguments, bits));
  if (const auto* to_dealer = std::get_if<ceremony::ToDealer>(&outcome))
    return write_to_dealer(console, *to_dealer);
  return print_root(console, client, std::get<EpochRecord>(outcome));
}

CommandResult<Exit> run_import(const ImportParams& params, const Common& common,
                               const Console& console) {
  const bool is_here = !params.source.file.empty();
  if (is_here == (params.dealt || !params.dealer.empty()))
    return usage("name exactly one source for the key to import",
                 "use either --from FILE, or --dealer KEY for a machine without a network");
  if (!is_here && params.destroys_key) return usage("--destroy-key needs --from FILE");
  if (is_here && params.destroys_key == params.keeps_key && (params.keeps_key || !has_terminal()))
    return usage("say what should happen to the key file",
                 "use either --destroy-key or --keep-key; at a terminal you are asked");
  if (is_here) QUORATE_CHECK(protect_secrets(console));
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const ImportResult result, import_root(client, params));
  if (const auto* to_dealer = std::get_if<ceremony::ToDealer>(&result.outcome))
    return write_to_dealer(console, *to_dealer);
  const auto& record = std::get<EpochRecord>(result.outcome);
  Json json = json_of(client, record);
  json["key_destroyed"] = result.is_key_destroyed;
  console.result(format_root(client, record), json);
  return Exit::done;
}

void add_new_root(CLI::App& command, RootParams& params, const std::string& purposes) {
  add_text(command, {"NAME", "the new root's name"}, Need::required, params.name);
  add_text(command, {"--purpose", "the only thing that it will sign: " + purposes, "P"},
           Need::optional, params.purpose);
  add_list(command,
           {"--members", "the nodes that get a share, by their names in the roster", "A,B,..."},
           Need::optional, params.members);
  add_number(command, {"--threshold", "how many nodes must sign", "T"}, params.threshold, {2, 64});
}

void add_constraints(CLI::App& command, CaConstraintParams& constraints) {
  add_text(command,
           {"--subject",
            "x509-ca: its name, as in \"O=Example, CN=Example TLS Root 1\"; also takes OU, C, ST, "
            "L, DC and serialNumber",
            "DN"},
           Need::optional, constraints.subject);
  add_list(
      command,
      {"--scope", "x509-ca: the domains, @mail-domains and networks that it may certify, or `any`",
       "A,B,..."},
      Need::optional, constraints.scope);
  add_text(command,
           {"-V,--valid", "x509-ca: when it expires, such as 2040-12-31 (default: +10y)", "END"},
           Need::optional, constraints.validity);
  add_text(command,
           {"--crl", "x509-ca: the http:// address that will serve its NAME.crl.der", "URL"},
           Need::optional, constraints.crl);
  add_flag(command,
           {"--issuing", "x509-ca: let it sign issuing CAs; it then signs no client certificates"},
           constraints.is_issuing);
  add_text(command,
           {"--usage", "with --issuing: `both` allows CAs for mutual TLS (default: server)", "U"},
           Need::optional, constraints.usage, {"server", "both"});
}

void add_dealing(CLI::App& command, DealingParams& params, const std::string& purposes) {
  add_new_root(command, params, purposes);
  add_constraints(command, params.terms);
  add_text(command,
           {"--dealer", "deal offline: the key that `quorate dealer` shows, or its file dealer.pub",
            "KEY"},
           Need::optional, params.dealer);
  add_path(command, {"--dealt", "continue with the file that `quorate dealer` wrote", "FILE"},
           params.dealt);
  add_administrators(command, params.signers);
  add_operator_key(command, params.signers);
  add_wait_for_operators(command, params.signers.waits_for_operators);
}

void add_old_ca(CLI::App& command, OldCaParams& ca) {
  add_path(command,
           {"--certificate", "x509-ca: the CA's own certificate, and those above it", "FILE"},
           ca.certificate);
  add_text(command,
           {"--old-crl", "x509-ca: its last CRL, made after it stopped issuing, or `none`", "FILE"},
           Need::optional, ca.crl);
  add_text(command,
           {"--old-leaves-end",
            "x509-ca: when its last certificate expires (default: in ten years)", "END"},
           Need::optional, ca.leaves_end);
  add_path(command,
           {"--key",
            "x509-ca: your key for requesting revocation lists (default: `requester` in the home)",
            "KEY"},
           ca.credentials.key);
  add_text(command, {"--list-root", "x509-ca: the revocation root, if there are several", "NAME"},
           Need::optional, ca.list_root);
}

// With only 20 digits, 2^40 hashes would find two proposals whose ids begin alike.
constexpr std::size_t compared_digits = 40;

struct DealerArguments {
  Path folder = ".";
  keys::Source source;
};

Result<ceremony::ToDealer> read_to_dealer(const Path& file) {
  QUORATE_TRY(const std::string text,
              home::read_file(file, ssh::armour_limit(ceremony::dealer_file_limit)));
  return ceremony::decode_to_dealer(text);
}

// A USB stick is often absent or half written, so a file that can't be used only gets one warning.
ceremony::ToDealer await_proposal(const Console& console, const Path& folder,
                                  const ed25519::Point& dealer) {
  std::set<std::string> warned;
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(200))) {
    std::error_code away;
    for (std::filesystem::directory_iterator it(folder, away), last; !away && it != last;
         it.increment(away)) {
      if (it->path().extension() != ".to-dealer" || !it->is_regular_file(away)) continue;
      auto to_dealer = read_to_dealer(it->path());
      if (to_dealer && to_dealer->proposal.dealers().find(dealer) != nullptr)
        return *std::move(to_dealer);
      const std::string reason =
          printable(display(it->path()) + ": " +
                    (to_dealer ? "it names another dealer" : to_dealer.error().message));
      if (warned.insert(reason).second) console.warn("skipping " + reason);
    }
  }
}

Result<std::optional<std::string>> read_typed_line() {
  return read_line(std::cin, "standard input", 4096);
}

// The id is not shown. People would copy it from this screen, which whoever brought the file
// controls.
CommandResult<Done> compare_ceremony(const ceremony::Proposal& proposal) {
  ceremony::Names names;
  for (const ceremony::Member& member : proposal.target.members)
    names.nodes.emplace(member.identity, to_hex(member.identity.bytes()).substr(0, 16));
  QUORATE_TRY(const ceremony::Shown summary, ceremony::show(encode(proposal), {}, names));
  std::cerr << summary.text.substr(0, summary.text.rfind("  ceremony "));
  for (int tries = 0; tries < 3; ++tries) {
    std::cerr << (tries == 0 ? "" : "These are not its first 40 digits. ")
              << "To deal, type the first 40 digits of the ceremony's id, from the screen of an "
                 "administrator or operator:\n";
    QUORATE_TRY(const auto line, read_typed_line());
    if (!line) break;
    const std::string typed = ceremony::without_groups(*line);
    if (typed.size() >= compared_digits && to_hex(summary.id).starts_with(typed)) return Done{};
  }
  return command_error(
      {Code::message_differs,
       "the file is for another ceremony, not the one you typed: nothing was dealt"},
      "unless you mistyped, somebody has changed the proposal on its way here");
}

// The deal can't be made again, so a stick that is full or was pulled gets another chance.
CommandResult<Done> write_dealt(const Path& file, const ceremony::FromDealer& dealt) {
  while (true) {
    const Status written = home::write_file(file, armour(dealt), 0644, home::Existing::replace);
    if (written) return Done{};
    std::cerr << written.error().message << "\nFix that, and press Enter.\n";
    if (!read_typed_line().value_or(std::nullopt)) return command_error(written.error());
  }
}

CommandResult<Exit> run_dealer(const DealerArguments& arguments, const Common& /*common*/,
                               const Console& console) {
  QUORATE_CHECK(protect_secrets(console));
  if (os::has_swap())
    console.warn(
        "warning: this machine has swap, where parts of a key can stay: on Linux, run `swapoff "
        "-a`");
  if (std::error_code ignored; !is_directory(arguments.folder, ignored))
    return usage(display(arguments.folder) + " is not a folder",
                 "mount the USB stick, and name its folder");
  QUORATE_TRY(const Dealer dealer, offline_dealer(arguments.source));
  const std::string key_text = ceremony::in_groups(dealer.identity.public_key().bytes());
  QUORATE_CHECK(home::write_file(arguments.folder / "dealer.pub", key_text + "\n", 0644,
                                 home::Existing::replace));
  console.warn(
      "have administrators and operators compare this dealer's key (also in dealer.pub):\n  " +
      key_text);
  console.warn("waiting for NAME.to-dealer in " + display(arguments.folder) +
               ", the one file that `quorate root deal` or `import` writes on the administrator's "
               "machine; keep this running, and copy it there");

  const ceremony::ToDealer to_dealer =
      await_proposal(console, arguments.folder, dealer.identity.public_key());
  QUORATE_CHECK(check_dealer(dealer, to_dealer.proposal));
  QUORATE_CHECK(compare_ceremony(to_dealer.proposal));
  QUORATE_TRY(const encoding::Signed deal, dealer.deal(to_dealer, console));
  QUORATE_TRY(const ceremony::Deal decoded, decode_deal(to_dealer.proposal, deal.body));
  QUORATE_TRY(const ceremony::EpochRecord record, conclude(to_dealer.proposal, {decoded}));
  const Path file = arguments.folder / (record.root + ".dealt");
  QUORATE_CHECK(write_dealt(file, {to_dealer.proposal, deal}));
  const std::string fingerprint = record.public_key().fingerprint();
  console.result("dealt the key " + fingerprint + ", which `quorate root show " + record.root +
                     "` must show too\ncarry " + display(file) +
                     " back, and switch this machine off\n",
                 {{"file", file.string()}, {"fingerprint", fingerprint}});
  return Exit::done;
}

}  // namespace

void add_root_create(CLI::App& root, Chosen& chosen) {
  CLI::App& command = add_command(
      root, "create", "Create a root whose key only ever exists as shares",
      "  quorate root create releases --purpose file --algorithm ed25519 --threshold 2 \\\n"
      "      --members alpha,bravo,charlie\n"
      "  quorate root create ssh-users-2 --like ssh-users");
  auto& arguments = bind_command(command, chosen, run_create, Nodes::contacted, default_timeout_s);
  add_new_root(command, arguments,
               "ssh-user-ca, ssh-host-ca, file, access, bundle, revocation, apt, git, sums, rpm, "
               "minisign, nix, cosign or x509-ca");
  add_text(command,
           {"--like", "copy unspecified settings from this root, which the new one will replace",
            "ROOT"},
           Need::optional, arguments.like);
  add_text(command, {"--algorithm", "only ed25519; for RSA, use `quorate root deal`", "A"},
           Need::optional, arguments.algorithm);
  add_constraints(command, arguments.terms);
  add_administrators(command, arguments.signers);
  add_operator_key(command, arguments.signers);
  add_wait_for_operators(command, arguments.waits);
}

void add_root_deal(CLI::App& root, Chosen& chosen) {
  CLI::App& command = add_command(
      root, "deal", "Make an RSA root for TLS certificates, OpenPGP or cosign, and deal its shares",
      "  quorate root deal tls --purpose x509-ca --threshold 2 --members alpha,bravo,charlie \\\n"
      "      --subject \"O=Corp Example, CN=Corp Example TLS Root 1\" --scope corp.example");
  auto& arguments = bind_command(command, chosen, run_deal, Nodes::contacted, default_timeout_s);
  add_dealing(command, arguments, "x509-ca, apt, git, sums, rpm or cosign");
  add_text(command, {"--algorithm", "the size of the key", "A"}, Need::optional,
           arguments.algorithm, {"rsa-2048", "rsa-3072", "rsa-4096"});
}

void add_root_import(CLI::App& root, Chosen& chosen) {
  CLI::App& command = add_command(
      root, "import", "Split an existing key or CA into shares; its public key stays the same",
      "  quorate root import releases --purpose file --threshold 2 --members "
      "alpha,bravo,charlie \\\n"
      "      --from ~/.ssh/release_key\n"
      "  quorate root import tls --purpose x509-ca --threshold 2 --members alpha,bravo,charlie \\\n"
      "      --certificate ca.pem --old-crl ca.crl --from ca.key",
      "Whoever kept a copy of the key can still sign alone. With --wait, the key stays in this "
      "command's memory while it waits.");
  auto& params = bind_command(command, chosen, run_import, Nodes::contacted, default_timeout_s);
  add_dealing(command, params,
              "ssh-user-ca, ssh-host-ca, file, access, apt, git, sums, rpm, minisign, nix, cosign "
              "or x509-ca");
  add_old_ca(command, params.old_ca);
  add_path(command,
           {"--from", "the private key: OpenSSH, PKCS#1, PKCS#8, OpenPGP, minisign or Nix", "FILE"},
           Need::optional, params.source.file);
  add_path(command,
           {"--passphrase-file", "read its passphrase from this file instead of asking", "FILE"},
           params.source.passphrase_file);
  add_text(command, {"--subkey", "which key of an OpenPGP file to import", "FINGERPRINT"},
           Need::optional, params.source.choice);
  add_flag(command,
           {"--destroy-key", "overwrite and remove the file once every member has its share"},
           params.destroys_key);
  add_flag(command, {"--keep-key", "leave the file as it is"}, params.keeps_key);
  add_flag(command,
           {"--no-refresh", "keep the shares as they were dealt: for RSA shares inside an HSM"},
           params.skips_refresh);
}

// quorate dealer: makes or reads a key on a machine without a network, deals it once, and exits.

void add_dealer(CLI::App& program, Chosen& chosen) {
  CLI::App& command =
      add_command(program, "dealer", "Deal a root's key on a machine without a network",
                  "  quorate dealer /media/stick\n  quorate dealer /media/stick --from ca.key");
  auto& arguments = bind_command(command, chosen, run_dealer, Nodes::not_contacted);
  add_path(command, {"FOLDER", "where the USB stick is mounted"}, Need::optional, arguments.folder);
  add_path(command, {"--from", "the private key to import (default: make a new RSA key)", "FILE"},
           Need::optional, arguments.source.file);
  add_path(command,
           {"--passphrase-file", "read its passphrase from this file instead of asking", "FILE"},
           arguments.source.passphrase_file);
}

}  // namespace quorate::cli
