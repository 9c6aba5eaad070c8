// quorate dealer: on a machine without a network, makes or reads a key, deals it once, and ends.

#include <iostream>
#include <thread>

#include "client/ceremony_leader/holder.h"
#include "client/operations/roots/dealing.h"
#include "client/key_file/key_file.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "crypto/base/system_entropy.h"
#include "proto/ceremony/format.h"
#include "proto/ssh/armour.h"

namespace quorate::cli {

namespace {

// Whoever writes proposals finds two that agree in 20 with 2^40 hashes.
constexpr std::size_t compared_digits = 40;

struct DealerArguments {
  Path folder = ".";
  key_file::Source source;
};

struct DealersKeys {
  ed25519::SigningKey identity;  // an Ed25519 key that is imported signs its own deal
  std::optional<rsa::PrivateKey> rsa{};
  std::string format{};  // of such an Ed25519 key
};

CommandResult<DealersKeys> dealers_keys(const key_file::Source& source, Entropy& entropy) {
  DealersKeys keys{ed25519::SigningKey::draw(entropy)};
  if (source.file.empty()) return keys;
  QUORATE_TRY(keys.rsa, key_file::read_rsa(source));
  if (keys.rsa) return keys;
  QUORATE_TRY(const key_file::Key key, key_file::read(source));
  if (!key.public_file.empty())
    return usage("a key of " + key.format + " has a name or certificate that a deal does not carry",
                 "`quorate root import --from FILE` imports both");
  return DealersKeys{ed25519::SigningKey(key.seed), std::nullopt, key.format};
}

Result<ceremony::ToDealer> read_to_dealer(const Path& file) {
  QUORATE_TRY(const std::string text,
              home::read_file(file, ssh::armour_limit(ceremony::dealer_file_limit)));
  return ceremony::decode_to_dealer(text);
}

// A stick is away or half written most of the time: what can't be used is told once, and is no failure.
ceremony::ToDealer await_proposal(const Console& console, const Path& folder,
                                  const ed25519::Point& dealer) {
  std::set<std::string> told;
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(200))) {
    std::error_code away;
    for (std::filesystem::directory_iterator it(folder, away), last; !away && it != last;
         it.increment(away)) {
      if (it->path().extension() != ".to-dealer" || !it->is_regular_file(away)) continue;
      auto asked = read_to_dealer(it->path());
      if (asked && asked->proposal.dealers().find(dealer) != nullptr) return *std::move(asked);
      const std::string why = printable(
          it->path().string() + ": " + (asked ? "it names another dealer" : asked.error().message));
      if (told.insert(why).second) console.warn("passing over " + why);
    }
  }
}

// The id is not shown: it would be copied from this screen, which the file's bearer has filled.
CommandResult<Done> compare_ceremony(const ceremony::Proposal& proposal) {
  ceremony::Names names;
  for (const ceremony::Member& member : proposal.target.members)
    names.nodes.emplace(member.identity, to_hex(member.identity.bytes()).substr(0, 16));
  QUORATE_TRY(const ceremony::Shown shown, ceremony::show(encode(proposal), {}, names));
  std::cerr << shown.text.substr(0, shown.text.rfind("  ceremony "));
  for (int tries = 0; tries < 3; ++tries) {
    std::cerr << (tries == 0 ? "" : "These are not its first 40 digits. ")
              << "To deal, type the first 40 digits of the ceremony's id, from the screen of an "
                 "administrator or operator:\n";
    std::string typed;
    if (!std::getline(std::cin, typed)) break;
    typed = ceremony::without_groups(typed);
    if (typed.size() >= compared_digits && to_hex(shown.id).starts_with(typed)) return Done{};
  }
  return command_error(
      {Code::message_differs, "the file is not of the ceremony that you named: nothing was dealt"},
      "unless you mistyped, somebody has changed the proposal on its way here");
}

CommandResult<layout::Signed> deal_offline(const Console& console, const ceremony::ToDealer& asked,
                                           const DealersKeys& keys, Entropy& entropy) {
  if (asked.proposal.is_rsa() != keys.format.empty())
    return usage("the proposal is for another kind of key than this dealer has",
                 "to import a key, start the dealer with --from FILE");
  if (!keys.format.empty()) QUORATE_CHECK(check_past(asked.proposal.purpose, keys.format));
  QUORATE_CHECK(compare_ceremony(asked.proposal));
  QUORATE_TRY(
      layout::Signed deal,
      asked.proposal.is_rsa()
          ? ceremony_leader::deal_rsa(
                asked, {keys.identity, keys.rsa ? &*keys.rsa : nullptr, prime_progress(console)},
                entropy)
          : ceremony_leader::deal_key(asked.proposal, asked.messages, keys.identity, entropy));
  return deal;
}

// The deal can't be made again, so a stick that is full or was pulled gets another chance.
CommandResult<Done> write_dealt(const Path& file, const ceremony::FromDealer& dealt) {
  while (true) {
    const Status written = home::write_file(file, armour(dealt), 0644, home::Existing::replace);
    if (written) return Done{};
    std::cerr << written.error().message << "\nMend that, and press Enter.\n";
    if (std::string line; !std::getline(std::cin, line)) return command_error(written.error());
  }
}

CommandResult<Exit> run_dealer(const DealerArguments& arguments, const Console& console) {
  QUORATE_CHECK(protect_secrets(console));
  if (std::ranges::count(home::read_file("/proc/swaps", 65'536).value_or(""), '\n') > 1)
    console.warn("warning: this machine has swap, where parts of a key can stay: `swapoff -a`");
  if (std::error_code ignored; !is_directory(arguments.folder, ignored))
    return usage(arguments.folder.string() + " is no folder",
                 "mount the stick, and name its folder");
  SystemEntropy entropy;
  QUORATE_TRY(const DealersKeys keys, dealers_keys(arguments.source, entropy));
  const std::string shown = ceremony::in_groups(keys.identity.public_key().bytes());
  QUORATE_CHECK(home::write_file(arguments.folder / "dealer.pub", shown + "\n", 0644,
                                 home::Existing::replace));
  console.warn(
      "administrators and operators compare this dealer's key, which is in dealer.pub "
      "too:\n  " +
      shown);
  console.warn("waiting for NAME.to-dealer in " + arguments.folder.string() +
               "; keep this running");

  const ceremony::ToDealer asked =
      await_proposal(console, arguments.folder, keys.identity.public_key());
  QUORATE_TRY(const layout::Signed deal, deal_offline(console, asked, keys, entropy));
  QUORATE_TRY(const ceremony::Deal decoded, decode_deal(asked.proposal, deal.body));
  QUORATE_TRY(const ceremony::EpochRecord record, conclude(asked.proposal, {decoded}));
  const Path file = arguments.folder / (record.root + ".dealt");
  QUORATE_CHECK(write_dealt(file, {asked.proposal, deal}));
  const std::string fingerprint = record.public_key().fingerprint();
  console.result("dealt the key " + fingerprint + ", which `quorate root show " + record.root +
                     "` must show too\ncarry " + file.string() +
                     " back, and switch this machine off\n",
                 {{"file", file.string()}, {"fingerprint", fingerprint}});
  return Exit::done;
}

}  // namespace

void add_dealer(CLI::App& program, Chosen& chosen) {
  CLI::App& command =
      add_command(program, "dealer", "Deal a root's key on a machine without a network",
                  "  quorate dealer /media/stick\n  quorate dealer /media/stick --from ca.key");
  const auto common = add_common(command, Nodes::not_asked);
  const auto arguments = std::make_shared<DealerArguments>();
  add_path(command, {"FOLDER", "where the stick is mounted"}, Need::optional, arguments->folder);
  add_path(command, {"--from", "the private key to import; else an RSA key is made", "FILE"},
           Need::optional, arguments->source.file);
  add_path(command, {"--passphrase-file", "holds its passphrase; else you are asked", "FILE"},
           arguments->source.passphrase_file);
  choose(command, chosen, common, [arguments](const Common& /*common*/, const Console& console) {
    return run_dealer(*arguments, console);
  });
}

}  // namespace quorate::cli
