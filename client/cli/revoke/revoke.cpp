// quorate revoke: who and what no longer counts, on a list that a threshold signs.

#include <algorithm>

#include "client/operations/revocation/renew_crls.h"
#include "client/operations/revocation/revocation_entries.h"
#include "client/cli/revoke/deliver_trust.h"
#include "client/operations/base/validity.h"
#include "client/operations/revocation/carried_revocations.h"
#include "client/operations/revocation/make_lists.h"
#include "client/operations/revocation/revocation_root.h"
#include "client/operations/trust/trust_sync.h"
#include "proto/statement/describe.h"
#include "proto/statement/x509.h"

namespace quorate::cli {
namespace {

using statement::RevocationContents;
using statement::RevocationEntry;

struct RevokeArguments {
  ToRevoke what;
  std::string valid = "7d";
  std::string root;
  std::string profile;
  std::string crl_profile;
  Credentials credentials;
  std::optional<Path> to;
  bool is_to_renew = false;
  bool is_to_list = false;
  bool is_confirmed = false;
};

std::string format_entry(const RevocationEntry& entry) {
  return "  " + padded(certificate_in(entry) ? "x509" : statement::name(entry.type), 8) +
         entry.value + ", until " + statement::utc(entry.until) + "\n";
}

// A person at a terminal reads this before it is too late. Scripts are not asked.
CommandResult<Done> let_confirm(const std::vector<RevocationEntry>& entries,
                                const RevokeArguments& arguments, const Console& console) {
  constexpr std::size_t most_shown = 20;
  if (arguments.is_confirmed || console.style() == Style::json || !has_terminal()) return Done{};
  std::string screen = "To be revoked:\n";
  for (std::size_t i = 0; i < std::min(entries.size(), most_shown); ++i) {
    screen += format_entry(entries[i]);
  }
  if (entries.size() > most_shown) {
    screen += "  and " + std::to_string(entries.size() - most_shown) + " more\n";
  }
  screen +=
      "Nobody can take this back before that time: nodes sign no list that lacks an entry.\n"
      "If you are not sure, begin with --until 1d: an entry may become longer.\n";
  return console.confirm({screen, "revoke", false});
}

Json json_of_list(const std::vector<RevocationEntry>& entries) {
  Json out = Json::array();
  for (const RevocationEntry& entry : entries) {
    out.push_back(
        {{"type", statement::name(entry.type)}, {"value", entry.value}, {"until", entry.until}});
  }
  return out;
}

std::string stands(const RevocationContents& list) {
  return "list " + list.list + " " + std::to_string(list.number) + ": " +
         std::to_string(list.entries.size()) + (list.entries.size() == 1 ? " entry" : " entries") +
         ", valid until " + statement::utc(list.next_update);
}

Json json_of_list(const RevocationContents& list) {
  return {{"list", list.list},
          {"number", list.number},
          {"issued", list.issued},
          {"next_update", list.next_update}};
}

CommandResult<Exit> show_list(const home::HeldTrust& held, const Console& console) {
  const std::vector<RevocationContents> lists = newest_lists(held);
  if (lists.empty()) {
    console.result("nobody is revoked: there is no list yet\n",
                   {{"list", nullptr}, {"number", 0}, {"entries", Json::array()}});
    return Exit::done;
  }
  std::string words;
  std::vector<RevocationEntry> entries;
  for (const RevocationContents& list : lists) {
    words += stands(list) + "\n";
    for (const RevocationEntry& entry : list.entries) words += format_entry(entry);
    entries.insert(entries.end(), list.entries.begin(), list.entries.end());
  }
  const bool is_stale = lists.front().next_update <= now_s();
  if (is_stale) words += "It is OVERDUE: gateways let nobody in until `quorate revoke --renew`\n";
  Json json = json_of_list(lists.front());
  json["overdue"] = is_stale;
  json["entries"] = json_of_list(entries);
  console.result(words, json);
  return is_stale ? Exit::refused : Exit::done;
}

// A timer may ask as often as it likes.
bool is_fresh(const home::HeldTrust& held) {
  const std::vector<RevocationContents> lists = newest_lists(held);
  if (lists.size() != 1) return false;
  const RevocationContents& list = lists.front();
  return now_s() < list.issued + (list.next_update - list.issued) / 2;
}

CommandResult<Done> check(const RevokeArguments& arguments) {
  const int all_params = static_cast<int>(!arguments.what.things.empty()) +
                         static_cast<int>(arguments.is_to_renew) +
                         static_cast<int>(arguments.is_to_list);
  if (all_params == 1) return Done{};
  return usage("say who or what is to be revoked, or --list, or --renew",
               "`quorate revoke --help` ends with examples");
}

// Also learns the roots that this client has not met yet. An answer that is wrong must not keep anybody from being revoked.
CommandResult<std::vector<driver::NodeDescription>> ask_nodes(Client& client) {
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  std::vector<driver::NodeDescription> answers =
      driver::describe(*quorum, client.options().timeout(), driver::Patience::first_failure);
  if (const CommandResult<Done> learned = client.learn_roots(answers); !learned) {
    client.observer().warn(learned.error().what);
  }
  return answers;
}

std::string what_follows(const std::vector<RevocationEntry>& added) {
  if (added.empty()) return "";
  const auto certificates = std::ranges::count_if(
      added, [](const RevocationEntry& entry) { return certificate_in(entry).has_value(); });
  std::string words;
  if (certificates > 0)
    words +=
        "Servers need the new CRL, and a reload: `quorate revoke --renew --to DIR` writes it\n";
  if (certificates < std::ssize(added)) words += "`quorate krl make` makes of it what sshd reads\n";
  return words +
         "Was it a mistake? It stays on the list until then, and another name or key is the way "
         "out: docs/reference/lists-and-bundles.md\n";
}

CommandResult<Exit> keep_list(Client& client, const home::HeldTrust& held,
                              const CrlParams& params) {
  QUORATE_CHECK(write_copy(held, params.to));
  QUORATE_TRY(const RenewedCrls crls, renew_crls(client, held, params));
  const RevocationContents list = newest_lists(held).front();
  Json json = json_of_list(list);
  json["renewed"] = false;
  json["crls"] = crls.json;
  console_of(client).result(
      stands(list) + (crls.has_new ? "\n" : ": nothing to do yet\n") + crls.words, json);
  return Exit::done;
}

// Whoever may not renew the list, or can't now, still needs the CRLs of the one that there is.
void keep_crls_current(Client& client, const home::HeldTrust& held, const CrlParams& params) {
  const std::vector<RevocationContents> lists = newest_lists(held);
  if (lists.size() != 1 || !check_fresh(lists.front(), now_s())) return;
  if (const auto crls = renew_crls(client, held, params); !crls)
    client.observer().explain(crls.error());
}

CommandResult<Exit> revoke_or_renew(Client& client, home::HeldTrust& held,
                                    const ceremony::EpochRecord& record,
                                    const RevokeArguments& arguments, std::uint64_t valid_s) {
  QUORATE_TRY(const auto answers, ask_nodes(client));
  QUORATE_TRY(const auto roots, x509_roots(client, answers));
  QUORATE_TRY(const auto added, entries_of(client, held, arguments.what, answers));
  QUORATE_TRY(auto entries, entries_of_other_lists(client, held, record.root_id(), roots));
  const CrlParams params{
      roots, record.root_id(), added, arguments.credentials, arguments.crl_profile, arguments.to};
  if (arguments.is_to_renew && entries.empty() && is_fresh(held))
    return keep_list(client, held, params);
  if (!entries.empty())
    client.observer().warn(
        "certificates that are copied from the lists of other revocation roots: " +
        std::to_string(entries.size()));
  if (!added.empty()) QUORATE_CHECK(let_confirm(added, arguments, console_of(client)));
  entries.insert(entries.begin(), added.begin(), added.end());
  const CommandResult<MadeList> made =
      make_lists(client, held, record,
                 {std::move(entries), arguments.credentials, arguments.profile, valid_s});
  if (!made) {
    if (arguments.is_to_renew) keep_crls_current(client, held, params);
    return tl::unexpected(made.error());
  }
  QUORATE_CHECK(write_copy(held, arguments.to));
  QUORATE_TRY(const RenewedCrls crls, renew_crls(client, held, params));

  const RevocationContents list = newest_lists(held).front();
  std::string words;
  for (const RevocationEntry& entry : added) words += format_entry(entry);
  words += stands(list) + ", " + format_signers(made->signature) + ", held by " +
           std::to_string(made->holders) + " nodes\n" + crls.words + what_follows(added);
  Json json = json_of(record, made->signature);
  json.update(json_of_list(list));
  json["renewed"] = true;
  json["added"] = json_of_list(added);
  json["holders"] = made->holders;
  json["written"] = held.list_of(record.root_id()).string();
  json["crls"] = crls.json;
  console_of(client).result(words, json);
  return Exit::done;
}

CommandResult<Exit> revoke(const RevokeArguments& arguments, const Common& common,
                           const Console& console) {
  QUORATE_CHECK(check(arguments));
  constexpr std::uint64_t most_hours = statement::longest_list_life_s / 3600;
  QUORATE_TRY(const std::uint64_t valid_s, parse_days(arguments.valid, most_hours));
  if (valid_s == 0 || valid_s > statement::longest_list_life_s) {
    return usage("--valid is " + arguments.valid + ", and a list is valid for at most 7d");
  }
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(home::HeldTrust held, home::HeldTrust::open(client.home()));
  QUORATE_TRY(const ceremony::EpochRecord record,
              follow_revocation_root(client, held, arguments.root));
  QUORATE_CHECK(sync_lists(client, held, record.root_id()));
  if (arguments.is_to_list) return show_list(held, console);
  return revoke_or_renew(client, held, record, arguments, valid_s);
}

}  // namespace

void add_revoke(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "revoke", "Revoke people, keys, certificates and requests",
      "  quorate revoke alice alice@example.com      a person, by the names that nodes and "
      "gateways use\n"
      "  quorate revoke old-laptop.pub               a key; or its fingerprint\n"
      "  quorate revoke alice-cert.pub               a certificate; or ssh-users:SERIAL\n"
      "  quorate revoke web.pem --stolen             one of X.509, with its key; or tls:SERIAL\n"
      "  quorate revoke --renew                      for a timer: before the list is overdue");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<RevokeArguments>();
  add_places(
      command,
      {"WHAT",
       "a person, a key's fingerprint, a request's id, ROOT:SERIAL, or a .pub or .pem file; with "
       "person:, key:, request: or serial: before it where it could be another, or where no "
       "node knows the person",
       "WHAT"},
      arguments->what.things);
  add_text(
      command,
      {"--until",
       "when it may be forgotten: 90d, 20271231Z; else ten years, or a certificate's own end", "T"},
      Need::optional, arguments->what.until);
  add_flag(command, {"--list", "who and what is revoked now"}, arguments->is_to_list);
  add_flag(command, {"--renew", "the same list again, when half of its time is over; and its CRLs"},
           arguments->is_to_renew);
  add_text(command, {"--valid", "when the next list is due; at most 7d", "P"}, Need::optional,
           arguments->valid);
  add_text(command, {"--root", "the root that signs it, where there are several", "NAME"},
           Need::optional, arguments->root);
  add_text(command, {"--profile", "the nodes' profile, where there are several", "NAME"},
           Need::optional, arguments->profile);
  add_text(command, {"--crl-profile", "the same for CRLs", "NAME"}, Need::optional,
           arguments->crl_profile);
  add_flag(command,
           {"--stolen", "with a certificate's file: its key too, and all certificates for it"},
           arguments->what.is_stolen);
  add_flag(command, {"--no-ledgers", "don't look up the certificates of people, keys and requests"},
           arguments->what.leaves_ledgers);
  add_flag(command, {"--yes", "without asking at a terminal"}, arguments->is_confirmed);
  add_credentials(command, arguments->credentials);
  add_copy(command, arguments->to);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return revoke(*arguments, all, console);
  });
}

}  // namespace quorate::cli
