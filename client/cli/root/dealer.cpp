// quorate dealer: makes or reads a key on a machine without a network, deals it once, and exits.

#include "client/operations/roots/dealer.h"

#include <iostream>
#include <set>
#include <thread>

#include "client/cli/root/root.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/os/open_file.h"
#include "proto/ceremony/format.h"
#include "proto/ssh/armour.h"

namespace quorate::cli {

namespace {

// With only 20 digits, 2^40 hashes would find two proposals whose ids begin alike.
constexpr std::size_t compared_digits = 40;

struct DealerArguments {
  Path folder = ".";
  key_file::Source source;
};

Result<ceremony::ToDealer> read_to_dealer(const Path& file) {
  QUORATE_TRY(const std::string text,
              home::read_file(file, ssh::armour_limit(ceremony::dealer_file_limit)));
  return ceremony::decode_to_dealer(text);
}

// A USB stick is often absent or half written, so a file that can't be used only gets one warning.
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
      if (told.insert(why).second) console.warn("skipping " + why);
    }
  }
}

Result<std::optional<std::string>> read_typed_line() {
  return read_line(std::cin, "standard input", 4096);
}

// The id is not shown. People would copy it from this screen, which whoever brought the file controls.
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
    QUORATE_TRY(const auto line, read_typed_line());
    if (!line) break;
    const std::string typed = ceremony::without_groups(*line);
    if (typed.size() >= compared_digits && to_hex(shown.id).starts_with(typed)) return Done{};
  }
  return command_error(
      {Code::message_differs,
       "the file is for another ceremony than the one you typed: nothing was dealt"},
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
  if (std::ranges::count(home::read_file("/proc/swaps", 65'536).value_or(""), '\n') > 1)
    console.warn("warning: this machine has swap, where parts of a key can stay: run `swapoff -a`");
  if (std::error_code ignored; !is_directory(arguments.folder, ignored))
    return usage(arguments.folder.string() + " is not a folder",
                 "mount the USB stick, and name its folder");
  QUORATE_TRY(const Dealer dealer, offline_dealer(arguments.source));
  const std::string shown = ceremony::in_groups(dealer.identity.public_key().bytes());
  QUORATE_CHECK(home::write_file(arguments.folder / "dealer.pub", shown + "\n", 0644,
                                 home::Existing::replace));
  console.warn(
      "have administrators and operators compare this dealer's key (also in dealer.pub):\n  " +
      shown);
  console.warn("waiting for NAME.to-dealer in " + arguments.folder.string() +
               "; keep this running");

  const ceremony::ToDealer asked =
      await_proposal(console, arguments.folder, dealer.identity.public_key());
  QUORATE_CHECK(check_dealer(dealer, asked.proposal));
  QUORATE_CHECK(compare_ceremony(asked.proposal));
  QUORATE_TRY(const layout::Signed deal, dealer.deal(asked, console));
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
  auto& arguments = bind_command(command, chosen, run_dealer, Nodes::not_asked);
  add_path(command, {"FOLDER", "where the USB stick is mounted"}, Need::optional, arguments.folder);
  add_path(command, {"--from", "the private key to import (default: make a new RSA key)", "FILE"},
           Need::optional, arguments.source.file);
  add_path(command,
           {"--passphrase-file", "read its passphrase from this file instead of asking", "FILE"},
           arguments.source.passphrase_file);
}

}  // namespace quorate::cli
