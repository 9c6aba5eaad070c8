// quorate revoke: who and what no longer counts, on a list that a threshold signs.

#include <algorithm>

#include "client/cli/confirm.h"
#include "client/cli/revocation_entries.h"
#include "client/cli/revocation_root.h"
#include "client/cli/trust_sync.h"
#include "client/cli/validity.h"
#include "client/trust/next_list.h"
#include "proto/statement/describe.h"

namespace quorate::cli {
namespace {

using statement::RevocationContents;
using statement::RevocationEntry;

struct RevokeArguments {
  ToRevoke what;
  std::string valid = "7d";
  std::string root;
  std::string profile;
  Credentials credentials;
  std::optional<Path> to;
  bool is_to_renew = false;
  bool is_to_list = false;
  bool is_confirmed = false;
};

std::string entry_in_words(const RevocationEntry& entry) {
  return "  " + padded(statement::name(entry.type), 8) + entry.value + ", until " +
         statement::utc(entry.until) + "\n";
}

// A person at a terminal reads this before it is too late. Scripts are not asked.
Outcome<Done> let_confirm(const std::vector<RevocationEntry>& entries,
                          const RevokeArguments& arguments, const Console& console) {
  constexpr std::size_t most_shown = 20;
  if (arguments.is_confirmed || console.style() == Style::json || !has_terminal()) return Done{};
  std::string screen = "To be revoked:\n";
  for (std::size_t i = 0; i < std::min(entries.size(), most_shown); ++i) {
    screen += entry_in_words(entries[i]);
  }
  if (entries.size() > most_shown) {
    screen += "  and " + std::to_string(entries.size() - most_shown) + " more\n";
  }
  screen +=
      "Nobody can take this back before that time: nodes sign no list that lacks an entry.\n"
      "If you are not sure, begin with --until 1d: an entry may become longer.\n";
  return confirm({screen, "revoke", false});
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

// Of the newest number; several where somebody signed two.
std::vector<RevocationContents> newest_lists(const home::HeldTrust& held) {
  std::vector<RevocationContents> out = held.lists()->contents();
  std::erase_if(out, [&](const auto& list) { return list.number != held.lists()->number(); });
  return out;
}

// What was asked before, and did not come about: nodes that approved it will miss its entries in
// every list without them.
class Attempt {
 public:
  explicit Attempt(const home::HeldTrust& held)
      : file_(held.folder().folder() / "attempted.json") {}

  void add_to(std::vector<RevocationEntry>& waiting, std::uint64_t now, const Console& console) {
    const auto text = home::read_file(file_, statement::largest_statement);
    if (!text) return;
    const auto list = statement::parse_revocation(bytes_of(*text));
    if (!list) return;
    for (const RevocationEntry& entry : list->entries) {
      if (entry.until > now) waiting.push_back(entry);
    }
    console.note("quorate: the list that did not come about last time is taken up again");
  }
  Status begin(ByteView payload) const {
    return home::write_file(file_, text_of(payload), 0600, home::Existing::replace);
  }
  // Where every node that answered said no, none remembers anything.
  void end(const std::vector<NodeTrouble>& nodes) const {
    const bool may_be_remembered = std::ranges::any_of(nodes, [](const NodeTrouble& node) {
      return node.code == "answered" || node.code == "silent" || node.code == "unstable" ||
             node.code == "lied";
    });
    std::error_code ignored;
    if (!may_be_remembered) std::filesystem::remove(file_, ignored);
  }

 private:
  Path file_;
};

struct Made {
  Signature signature;
  std::size_t holders;
};

class Revoking {
 public:
  Revoking(Client& client, home::HeldTrust& held, const ceremony::EpochRecord& record,
           const RevokeArguments& arguments, std::uint64_t valid_s)
      : client_(client), held_(held), record_(record), arguments_(arguments), valid_s_(valid_s) {}

  // One list after the other, where one can't take all that is new.
  Outcome<Made> run(std::vector<RevocationEntry> waiting) {
    const Attempt attempt(held_);
    while (true) {
      const std::uint64_t issued = now_s();
      QUORATE_TRY(const Bytes payload,
                  trust::next_list(newest_lists(held_), waiting,
                                   {std::string(usual_list_name), issued, issued + valid_s_}));
      QUORATE_CHECK(attempt.begin(payload));
      Outcome<Made> made = make(payload, issued);
      if (!made) {
        attempt.end(made.error().nodes);
        return made;
      }
      attempt.end({});
      if (waiting.empty()) return made;
    }
  }

 private:
  Outcome<Made> make(const Bytes& payload, std::uint64_t issued) {
    QUORATE_TRY(statement::Statement statement,
                new_statement(record_, {statement::Kind::revocation, arguments_.profile,
                                        usual_life_s, statement::RevocationList{payload}}));
    statement.not_before = issued;  // a list says when it was asked for, and nodes compare
    statement.not_after = issued + usual_life_s;
    QUORATE_TRY(Signature signature, sign(client_, record_, statement, arguments_.credentials));
    note_others(client_.console(), signature);
    QUORATE_TRY(const std::size_t holders,
                finish_list(client_, held_, envelope_of(record_, statement, signature)));
    return Made{std::move(signature), holders};
  }

  Client& client_;
  home::HeldTrust& held_;
  const ceremony::EpochRecord& record_;
  const RevokeArguments& arguments_;
  std::uint64_t valid_s_;
};

Outcome<Exit> show_list(const home::HeldTrust& held, const Console& console) {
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
    for (const RevocationEntry& entry : list.entries) words += entry_in_words(entry);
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

Outcome<Done> check(const RevokeArguments& arguments) {
  const int wishes = static_cast<int>(!arguments.what.things.empty()) +
                     static_cast<int>(arguments.is_to_renew) +
                     static_cast<int>(arguments.is_to_list);
  if (wishes == 1) return Done{};
  return usage("say who or what is to be revoked, or --list, or --renew",
               "`quorate revoke --help` ends with examples");
}

Outcome<Exit> revoke(const RevokeArguments& arguments, const Common& common,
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
  if (arguments.is_to_renew && is_fresh(held)) {
    QUORATE_CHECK(write_copy(held, arguments.to));
    const RevocationContents list = newest_lists(held).front();
    Json json = json_of_list(list);
    json["renewed"] = false;
    console.result(stands(list) + ": nothing to do yet\n", json);
    return Exit::done;
  }
  QUORATE_TRY(std::vector<RevocationEntry> entries, entries_of(client, held, arguments.what));
  const std::vector<RevocationEntry> added = entries;
  Attempt(held).add_to(entries, now_s(), console);
  if (!added.empty()) QUORATE_CHECK(let_confirm(added, arguments, console));
  QUORATE_TRY(const Made made,
              Revoking(client, held, record, arguments, valid_s).run(std::move(entries)));
  QUORATE_CHECK(write_copy(held, arguments.to));

  const RevocationContents list = newest_lists(held).front();
  std::string words;
  for (const RevocationEntry& entry : added) words += entry_in_words(entry);
  words += stands(list) + ", " + signers_in_words(made.signature) + ", held by " +
           std::to_string(made.holders) + " nodes\n";
  if (!added.empty()) {
    words +=
        "`quorate krl make` makes of it what sshd reads\n"
        "Was it a mistake? It stays on the list until then, and another name or key is the way "
        "out: docs/lists-and-bundles.md\n";
  }
  Json json = json_of(record, made.signature);
  json.update(json_of_list(list));
  json["renewed"] = true;
  json["added"] = json_of_list(added);
  json["holders"] = made.holders;
  json["written"] = held.list_of(record.root_id()).string();
  console.result(words, json);
  return Exit::done;
}

}  // namespace

void add_revoke(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "revoke", "Revoke people, keys, certificates and requests",
      "  quorate revoke alice alice@example.com      a person, by the names that nodes and "
      "gateways use\n"
      "  quorate revoke old-laptop.pub               a key; or its fingerprint\n"
      "  quorate revoke alice-cert.pub               a certificate; or ssh-users:SERIAL\n"
      "  quorate revoke --renew                      for a timer: before the list is overdue");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<RevokeArguments>();
  add_places(command,
             {"WHAT",
              "a person, a key's fingerprint, a request's id, ROOT:SERIAL, or a .pub file; with "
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
  add_flag(command, {"--renew", "the same list again, when half of its time is over"},
           arguments->is_to_renew);
  add_text(command, {"--valid", "when the next list is due; at most 7d", "P"}, Need::optional,
           arguments->valid);
  add_text(command, {"--root", "the root that signs it, where there are several", "NAME"},
           Need::optional, arguments->root);
  add_text(command, {"--profile", "the nodes' profile, where there are several", "NAME"},
           Need::optional, arguments->profile);
  add_flag(command,
           {"--no-ledgers", "don't look up the certificates of people and requests for sshd"},
           arguments->what.leaves_ledgers);
  add_flag(command, {"--yes", "without asking at a terminal"}, arguments->is_confirmed);
  add_credentials(command, arguments->credentials);
  add_copy(command, arguments->to);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return revoke(*arguments, all, console);
  });
}

}  // namespace quorate::cli
