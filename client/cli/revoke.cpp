#include "client/cli/revoke.h"

#include <algorithm>
#include <thread>
#include <utility>

#include "client/cli/commands.h"
#include "client/cli/signing.h"
#include "client/operations/base/validity.h"
#include "platform/text/display.h"
#include "proto/acme/origin.h"
#include "proto/statement/statement.h"
#include "proto/statement/x509.h"
#include "proto/wire/cards.h"

namespace quorate::cli {

namespace {

using statement::RevocationContents;
using statement::RevocationEntry;

struct RevokeArguments {
  RevokeParams params;
  std::string valid = "7d";
  std::string gap;
  std::string every;
  bool is_confirmed = false;
  bool is_to_renew = false;
  bool is_to_list = false;
};

Json json_of_list(const std::vector<RevocationEntry>& entries) {
  Json out = Json::array();
  for (const RevocationEntry& entry : entries) {
    out.push_back(
        {{"type", statement::name(entry.type)}, {"value", entry.value}, {"until", entry.until}});
  }
  return out;
}

std::string format_summary(const RevocationContents& list, std::size_t entries) {
  return "list " + list.list + " " + std::to_string(list.number) + ": " + std::to_string(entries) +
         (entries == 1 ? " entry" : " entries") + ", valid until " +
         statement::utc(list.next_update);
}

Json json_of_list(const RevocationContents& list) {
  return {{"list", list.list},
          {"number", list.number},
          {"issued", list.issued},
          {"next_update", list.next_update}};
}

CommandResult<Exit> show_list(const ListRoot& root, const Console& console) {
  const revocation::KnownLists& known = root.lists->lists();
  std::vector<const revocation::SignedList*> lists = known.newest(root.record.root_id());
  if (lists.empty()) {
    console.result("nobody is revoked: there is no list yet\n",
                   {{"list", nullptr}, {"number", 0}, {"entries", Json::array()}});
    return Exit::done;
  }
  std::string text;
  std::vector<RevocationEntry> entries;
  for (const revocation::SignedList* list : lists) {
    const std::vector<RevocationEntry> listed = entries_of(known, *list);
    text += format_summary(list->contents, listed.size()) + "\n";
    for (const RevocationEntry& entry : listed) text += format_entry(entry);
    entries.insert(entries.end(), listed.begin(), listed.end());
  }
  const std::vector<RevocationEntry> lost =
      known.entries(root.record.root_id()).select({}, [now = now_s()](auto ends, auto /*nowhere*/) {
        return ends.until > now && ends.on_newest == 0;
      });
  if (!lost.empty()) text += "Only on older lists, until `quorate revoke --renew` merges them:\n";
  for (const RevocationEntry& entry : lost) text += format_entry(entry);
  entries.insert(entries.end(), lost.begin(), lost.end());
  const bool is_stale = lists.front()->contents.next_update <= now_s();
  if (is_stale) text += "It is OVERDUE: gateways let nobody in until `quorate revoke --renew`\n";
  Json json = json_of_list(lists.front()->contents);
  json["overdue"] = is_stale;
  json["entries"] = json_of_list(entries);
  console.result(text, json);
  return is_stale ? Exit::refused : Exit::done;
}

std::string what_follows(const std::vector<RevocationEntry>& added) {
  if (added.empty()) return "";
  const auto certificates = std::ranges::count_if(
      added, [](const RevocationEntry& entry) { return certificate_in(entry).has_value(); });
  std::string text;
  if (certificates > 0)
    text += "Servers need the new CRL, and a reload: `quorate revoke --renew --to DIR` writes it\n";
  if (certificates < std::ssize(added))
    text +=
        "The timer publishes the KRL that sshd reads; without a timer, run `quorate krl make`\n";
  return text + "Was it a mistake? The entry stays until it expires, so use another name or key: " +
         manual_page("docs/use/revoke.md") + "\n";
}

// An entry shuts a person or key out until it ends, but leaves them in the nodes' files.
std::vector<std::string> dismissals(const revocation::Outcome& outcome) {
  constexpr std::size_t max_keys = 5;
  std::string people;
  std::vector<std::string> commands;
  for (const RevocationEntry& entry : outcome.entered) {
    if (entry.type == statement::RevocationType::person && wire::is_person_name(entry.value) &&
        !outcome.found.accounts.contains(entry.value)) {
      people += " " + entry.value;
    } else if (entry.type == statement::RevocationType::key && commands.size() < max_keys) {
      commands.push_back("quorate-node dismiss DIR NAME --key " + entry.value);
    }
  }
  // The keys beside a person are those of the person's certificates.
  if (!people.empty()) return {"quorate-node dismiss DIR" + people};
  return commands;
}

std::string format_dismissals(const std::vector<std::string>& commands) {
  if (commands.empty()) return "";
  std::string text = commands.front().find("--key") == std::string::npos
                         ? "The nodes still list the people you revoked. Each operator runs:\n"
                         : "If the nodes list this key for a person NAME, each operator runs:\n";
  for (const std::string& command : commands) text += "  " + command + "\n";
  return text;
}

// What stands beside the result, and beside an error.
Json json_of_outcome(const Revocation& done) {
  Json roots = Json::array();
  for (const revocation::Holders& holders : done.outcome.holders) {
    roots.push_back({{"root", holders.root.root},
                     {"holders", holders.counted.size()},
                     {"needed", holders.needed()},
                     {"survives", holders.survives()}});
  }
  Json gaps = Json::array();
  for (const revocation::Gap& gap : done.outcome.found.gaps)
    gaps.push_back({{"root", gap.root}, {"epoch", gap.epoch}, {"missing", gap.missing}});
  Json in_doubt = Json::array();
  for (const revocation::UncertainMatch& doubt : done.outcome.found.in_doubt)
    in_doubt.push_back({{"certificate", doubt.certificate}, {"ledgers", doubt.ledgers}});
  Json json = {
      {"complete", done.is_complete}, {"roots", roots}, {"gaps", gaps}, {"in_doubt", in_doubt}};
  if (done.signature || done.failure) json["added"] = json_of_list(done.outcome.entered);
  if (const std::optional<LeftRequests>& left = done.subscribers) {
    json["acme"] = {{"postponed", left->postponed},
                    {"without_room", left->over_capacity},
                    {"invalid", left->invalid},
                    {"failed", left->failed_front_ends}};
  }
  return json;
}

std::string format_revocation(const Revocation& done) {
  constexpr std::size_t max_shown = 1000;
  const std::vector<RevocationEntry>& entered = done.outcome.entered;
  std::string text;
  for (std::size_t i = 0; i < std::min(entered.size(), max_shown); ++i)
    text += format_entry(entered[i]);
  if (entered.size() > max_shown)
    text += "  and " + std::to_string(entered.size() - max_shown) + " more\n";
  text += format_summary(done.list, done.entries);
  if (done.signature) {
    text += ", " + format_signers(*done.signature) + ", held by " +
            std::to_string(done.outcome.holding_nodes) + " nodes";
  } else if (!done.failure && std::ranges::none_of(done.crls, &WrittenCrl::is_new)) {
    text += ": nothing to do yet";
  }
  text += "\n";
  if (done.subscribers && done.subscribers->postponed > 0) {
    text += "subscribers' revocations that wait for the next list: " +
            std::to_string(done.subscribers->postponed) + "\n";
  }
  for (const WrittenCrl& crl : done.crls) {
    text += display(crl.file) + (crl.is_new ? ": new CRL, " : ": CRL, ") +
            std::to_string(crl.entries) + " revoked\n";
  }
  return text;
}

CommandResult<Done> read_acme_options(const RevokeArguments& arguments, RevokeParams& params) {
  if (!arguments.is_to_renew && (!params.front_ends.empty() || !arguments.every.empty()))
    return usage("--acme and --every need --renew");
  for (std::string& url : params.front_ends) {
    constexpr std::string_view directory = "/directory";  // as ACME clients are given it
    if (url.ends_with(directory)) url.resize(url.size() - directory.size());
    const Result<acme::Origin> origin = acme::parse_origin(url);
    if (!origin) return usage("--acme takes " + origin.error().message);
    url = origin->url;
  }
  if (arguments.gap.empty()) return Done{};
  if (params.front_ends.empty()) return usage("--gap needs --acme");
  QUORATE_TRY(params.gap_s, parse_period(arguments.gap));
  return Done{};
}

CommandResult<std::chrono::seconds> read_pause(const std::string& every, const Console& console) {
  if (console.style() == Style::json)
    return usage("--every runs until stopped, so it takes no --json");
  QUORATE_TRY(const std::uint64_t pause_s, parse_period(every));
  if (pause_s == 0 || pause_s > x509::day_s) return usage("--every must be from 1s to 1d");
  return std::chrono::seconds(pause_s);
}

class ChangesOnlyObserver final : public Observer {
 public:
  explicit ChangesOnlyObserver(const Console& console) : console_(console) {}

  void next_round() { before_ = std::exchange(now_, {}); }
  // Whether the round before did not say this.
  bool is_new_record(std::string_view line) const {
    now_.emplace(line);
    return !before_.contains(std::string(line));
  }

  void progress(std::string_view /*line*/) const override {}
  void note(std::string_view line) const override {
    if (is_new_record(line)) console_.note(line);
  }
  void warn(std::string_view line) const override {
    if (is_new_record(line)) console_.warn(line);
  }
  void explain(const CommandError& error) const override {
    if (is_new_record(error.what)) console_.explain(error);
  }
  void unknown_at(const rpc::Unknown& unknown) const override { console_.unknown_at(unknown); }
  CommandResult<Done> confirm(const Question& question) const override {
    return console_.confirm(question);
  }

 private:
  const Console& console_;
  std::set<std::string> before_;
  mutable std::set<std::string> now_;
};

// Each round has a new client, so that it meets a changed roster and nodes that are back.
CommandResult<Done> renew_once(const RevokeParams& params, const Common& common,
                               const Console& console, const ChangesOnlyObserver& observer) {
  QUORATE_TRY(Client client, Client::open(common, observer));
  QUORATE_TRY(const Revocation done, revoke(client, params));
  const std::string state = done.failure ? done.failure->what : std::to_string(done.list.number);
  const bool has_changed = observer.is_new_record(state);
  if (has_changed || done.signature || std::ranges::any_of(done.crls, &WrittenCrl::is_new))
    print_revocation(console, done);
  return Done{};
}

// Implements `quorate revoke --renew --every`: repeats the renewal until the process is stopped.
// Returns only if the home cannot be opened at the start. To keep the log short, a round prints a
// result only if it is new, and a warning or an error only if the previous round did not have it.
CommandResult<Exit> repeat_renewal(const RevokeParams& params, std::chrono::seconds pause,
                                   const Common& common, const Console& console) {
  QUORATE_CHECK(Client::open(common, console));
  ChangesOnlyObserver observer(console);
  for (;; std::this_thread::sleep_for(pause)) {
    if (const auto done = renew_once(params, common, console, observer); !done)
      observer.explain(done.error());
    observer.next_round();
  }
}

CommandResult<Exit> run_revoke(const RevokeArguments& arguments, const Common& common,
                               const Console& console) {
  RevokeParams params = arguments.params;
  const int modes = static_cast<int>(!params.what.targets.empty()) +
                    static_cast<int>(arguments.is_to_renew) +
                    static_cast<int>(arguments.is_to_list);
  if (modes != 1) {
    return usage("give exactly one of these: who or what to revoke, --list, or --renew",
                 "`quorate revoke --help` ends with examples");
  }
  constexpr std::uint64_t max_hours = statement::max_list_lifetime_s / 3600;
  QUORATE_TRY(params.valid_s, parse_days(arguments.valid, max_hours));
  if (params.valid_s == 0 || params.valid_s > statement::max_list_lifetime_s) {
    return usage("--valid is " + arguments.valid +
                 ", but a revocation list must be valid for more than 0s and at most 7d");
  }
  // Scripts are not asked.
  params.what.calls = !arguments.is_confirmed && console.style() != Style::json && has_terminal();
  QUORATE_CHECK(read_acme_options(arguments, params));
  if (!arguments.every.empty()) {
    QUORATE_TRY(const std::chrono::seconds pause, read_pause(arguments.every, console));
    return repeat_renewal(params, pause, common, console);
  }
  QUORATE_TRY(Client client, Client::open(common, console));
  if (arguments.is_to_list) {
    QUORATE_TRY(const ListRoot root, fetch_lists(client, params.signing.root));
    return show_list(root, console);
  }
  QUORATE_TRY(const Revocation done, revoke(client, params));
  return print_revocation(console, done);
}

void add_what_options(CLI::App& command, RevokeParams& params) {
  add_repeated(
      command,
      {"--except", "leave out this person, whom the ledgers link to the one being revoked", "NAME"},
      params.what.spared);
  add_flag(command,
           {"--stolen",
            "also revoke the key in the certificate's file, and all certificates for that key"},
           params.what.is_stolen);
  add_flag(command,
           {"--issued", "with a key: also revoke the certificates that were requested with it"},
           params.what.takes_issued);
  add_flag(command,
           {"--keep-servers", "leave a person's SSH host and X.509 server certificates valid"},
           params.what.keeps_servers);
  add_flag(command,
           {"--no-ledgers",
            "do not search the ledgers for the certificates of people, keys and requests"},
           params.what.skips_ledgers);
  add_flag(command,
           {"--allow-gaps",
            "only warn if too few ledgers can be read, or they disagree on a certificate"},
           params.allows_gaps);
  add_flag(command,
           {"--batch", "move X.509 certificates into batches, which hold up to 200,000 per root"},
           params.wants_batches);
  add_path(command,
           {"--admin-key",
            "an administrator's key, to revoke an administrator, an operator or a root", "KEY"},
           params.signing.admin_key);
}

void add_renewal_options(CLI::App& command, RevokeArguments& arguments) {
  add_repeated(
      command,
      {"--acme", "with --renew: also revoke what this ACME front end's subscribers ask for", "URL"},
      arguments.params.front_ends);
  add_text(command,
           {"--gap",
            "with --acme: sign a list for subscribers only when this home's last one is this old "
            "(default: 20m)",
            "P"},
           Need::optional, arguments.gap);
  add_text(command,
           {"--every", "with --renew: repeat it after this pause, until it is stopped", "P"},
           Need::optional, arguments.every);
}

}  // namespace

Exit print_revocation(const Console& console, const Revocation& done, Json json) {
  if (done.signature) {
    json.update(json_of(done.root, *done.signature));
    json["holders"] = done.outcome.holding_nodes;
    json["written"] = done.file.string();
  }
  json.update(json_of_list(done.list));
  json["renewed"] = done.signature.has_value();
  json.update(json_of_outcome(done));
  json["crls"] = Json::array();
  for (const WrittenCrl& crl : done.crls) {
    json["crls"].push_back({{"root", crl.root},
                            {"entries", crl.entries},
                            {"renewed", crl.is_new},
                            {"written", crl.file.string()},
                            {"written_der", crl.der_file.string()}});
  }
  if (done.failure) {
    if (console.style() == Style::text && done.list.number > 0)
      console.result(format_revocation(done), {});
    console.failed(*done.failure, json);
    return done.failure->exit;
  }
  std::string advice;
  if (!done.subscribers) {
    const std::vector<std::string> commands =
        done.is_shared ? std::vector<std::string>() : dismissals(done.outcome);
    advice = what_follows(done.outcome.entered) + format_dismissals(commands);
    if (!commands.empty()) json["dismiss"] = commands;
  }
  console.result(format_revocation(done) + advice, json);
  return Exit::done;
}

void add_revoke(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "revoke",
      "Revoke people, keys, certificates and requests, or renew the revocation list",
      "  quorate revoke alice alice@example.com      a person, by the names that nodes and "
      "gateways use\n"
      "  quorate revoke old-laptop.pub               a key; or its fingerprint\n"
      "  quorate revoke alice-cert.pub               a certificate; or ssh-users:SERIAL\n"
      "  quorate revoke web.pem --stolen             an X.509 certificate and its key; or "
      "tls:SERIAL\n"
      "  quorate revoke --renew                      for a timer: renews the list before it "
      "expires",
      "Revoking is final: nothing takes an entry off the list before it ends. At a terminal the "
      "command shows what it found, and asks first. In scripts and with --json it does not ask.");
  auto& arguments = bind_command(command, chosen, run_revoke, Nodes::contacted);
  RevokeParams& params = arguments.params;
  add_positionals(
      command,
      {"WHAT",
       "a person, ACME:THUMB, a key's fingerprint, a request's id, ROOT:SERIAL, or a .pub "
       "or .pem file. "
       "Put person:, key:, request: or serial: in front if it is ambiguous, or if no node "
       "knows the person",
       "WHAT"},
      params.what.targets);
  add_text(command,
           {"--until",
            "when the entry expires, such as 90d or 20271231Z; by default in ten years, or when "
            "the certificate expires",
            "T"},
           Need::optional, params.what.until);
  add_flag(command, {"--list", "show the current revocation list"}, arguments.is_to_list);
  add_flag(command,
           {"--renew", "sign the list again if half of its time has passed, and make missing CRLs"},
           arguments.is_to_renew);
  add_renewal_options(command, arguments);
  add_text(command, {"--valid", "how long the new list is valid; at most 7d", "P"}, Need::optional,
           arguments.valid);
  add_text(
      command,
      {"--root", "the revocation root, if there are several and the home has no default", "NAME"},
      Need::optional, params.signing.root);
  add_text(command,
           {"--profile", "the profile in the nodes' policy to use, if several fit", "NAME"},
           Need::optional, params.signing.profile);
  add_text(command, {"--crl-profile", "the profile to use for CRLs, if several fit", "NAME"},
           Need::optional, params.crl_profile);
  add_what_options(command, params);
  add_flag(command, {"--yes", "do not ask for confirmation"}, arguments.is_confirmed);
  add_credentials(command, params.signing.credentials);
  add_copy(command, params.to);
}

}  // namespace quorate::cli
