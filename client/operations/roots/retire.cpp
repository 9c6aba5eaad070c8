// quorate root retire: turns a root off, for a drill or for good, and takes that back.

#include <algorithm>
#include <map>

#include "client/operations/roots/lead_ceremony.h"
#include "client/home/proposals.h"
#include "client/operations/base/validity.h"
#include "crypto/base/hex.h"

namespace quorate::cli {

using ceremony::EpochRecord;
using ceremony::Retirement;

namespace {

constexpr std::uint64_t usual_drill_s = 3600;
constexpr std::uint64_t usual_retirement_s = std::uint64_t{7} * 24 * 3600;

// In one run: each costs a round trip or a signature, and a node may make up any number.
constexpr std::size_t most_words_of_a_node = 8;

struct RetireArguments {
  std::string name;
  bool is_drill = false;
  bool takes_back = false;
  std::string from;
  std::string until;
  Signers signers;
};

// A root's retirements and drills as the nodes that are asked have them.
struct Retiring {
  EpochRecord record;
  Identities present{};
  std::vector<StepAnswer> absent{};
  struct Word {
    Retirement retirement;
    std::set<ed25519::Point> nodes{};  // that have taken it
    bool is_ours = false;              // proposed in this home
  };
  std::map<ceremony::Id, Word> words{};  // that are not over
  std::set<ceremony::Id> taken_back{};
  std::set<std::string> turned_away{};

  Word& word(const Retirement& one) { return words.try_emplace(id(one), Word{one}).first->second; }
};

CommandResult<Done> add_words_of(Client& client, const driver::NodeDescription& answer,
                                 Retiring& root) {
  const ed25519::Point& node = answer.node.identity;
  std::size_t words = 0;
  for (const driver::DescribedRoot& held : answer.description->roots) {
    if (held.record.root_id() != root.record.root_id()) continue;
    root.turned_away.insert(held.life.turned_away.begin(), held.life.turned_away.end());
    for (const ceremony::TakenRetirement& taken : held.life.retirements) {
      if (taken.retirement.root_id != root.record.root_id()) continue;
      if (taken.is_taken_back) {
        root.taken_back.insert(id(taken.retirement));
      } else if (now_s() < taken.ends || taken.retirement.what == Retirement::What::retire) {
        if (++words <= most_words_of_a_node) root.word(taken.retirement).nodes.insert(node);
      }
    }
  }
  for (const ceremony::Waiting& waiting : answer.description->waiting) {
    if (waiting.root != root.record.root || ++words > most_words_of_a_node) continue;
    QUORATE_TRY(const auto fetched, ask_step(client, {node}, ceremony::ask::Fetch{waiting.id}));
    if (!fetched.front().known) break;
    const auto word = ceremony::decode_retirement(fetched.front().known->proposal);
    if (word && word->root_id == root.record.root_id()) root.word(*word);
  }
  return Done{};
}

// A retirement does not reach who is no member, and a withheld certificate would make them a quorum.
void warn_of_unfinished(const Console& console, const driver::NodeDescription& answer,
                        const EpochRecord& record) {
  const bool holds_a_part =
      std::ranges::any_of(answer.description->ceremonies, [&](const auto& one) {
        return one.proposal.root == record.root &&
               (one.state == "confirmed" || one.state == "spoiled");
      });
  if (!holds_a_part || record.members.find(answer.node.identity) != nullptr) return;
  console.warn("warning: " + answer.node.name +
               " has a share from a reshare that was not finished, which no"
               " retirement destroys: reshare to the present members before the root is gone");
}

CommandResult<Retiring> find_retiring(Client& client, const std::string& name) {
  QUORATE_TRY(Survey survey, take_survey(client));
  QUORATE_TRY(EpochRecord record, client.newest_root(name, survey.answers));
  Retiring root{std::move(record)};
  const std::vector<std::string>& only = client.options().nodes;
  for (const ed25519::Point& node : identities_of(root.record.members)) {
    if (!only.empty() && std::ranges::count(only, node_name(client.roster(), node)) == 0) continue;
    if (const auto why = why_absent(client, survey, node)) {
      root.absent.push_back({why->node, Error{Code::unreachable, why->reason}});
    } else {
      root.present.push_back(node);
    }
  }
  if (root.present.empty() && root.absent.empty())
    return usage("--nodes names no member of " + name);
  for (const driver::NodeDescription& answer : survey.answers) {
    if (answer.description) warn_of_unfinished(console_of(client), answer, root.record);
    if (std::ranges::count(root.present, answer.node.identity) > 0)
      QUORATE_CHECK(add_words_of(client, answer, root));
  }
  QUORATE_TRY(const std::vector<Bytes> ours, home::Proposals(client.home()).unfinished());
  for (const Bytes& body : ours) {
    const auto word = ceremony::decode_retirement(body);
    if (word && word->root_id == root.record.root_id() && now_s() < word->until)
      root.word(*word).is_ours = true;
  }
  return root;
}

// The one that is under way, else a new one. Times that this home has not chosen are signed only
// where a threshold of operators have agreed to them.
CommandResult<Retirement> choose_retirement(const RetireArguments& arguments, const Retiring& root,
                                            const Console& console) {
  const auto what = arguments.is_drill ? Retirement::What::drill : Retirement::What::retire;
  const std::uint64_t now = now_s();
  for (const auto& [id, word] : root.words) {
    if (word.retirement.what != what || now >= word.retirement.until ||
        root.taken_back.contains(id))
      continue;
    if (!word.is_ours && word.nodes.size() < root.record.members.threshold) continue;
    if (!arguments.from.empty() || !arguments.until.empty()) {
      return usage("one is under way, from " + ceremony::format_minute(word.retirement.from) +
                       " until " + ceremony::format_minute(word.retirement.until),
                   "without --from and --until this command goes on with it; for other times, "
                   "--take-back first");
    }
    console.warn("going on with the one that is under way");
    return word.retirement;
  }
  Retirement next{what, root.record.root_id(), now, 0};
  if (!arguments.from.empty()) {
    QUORATE_TRY(next.from, parse_end(arguments.from, 3650, now));
  }
  next.until = next.from + (arguments.is_drill ? usual_drill_s : usual_retirement_s);
  if (!arguments.until.empty()) {
    QUORATE_TRY(next.until, parse_end(arguments.until, 3650, now));
  }
  while (root.taken_back.contains(id(next))) --next.until;  // in the same second
  if (const auto form = ceremony::decode_retirement(encode(next)); !form) {
    return usage(form.error().message, "--from and --until are both counted from now");
  }
  return next;
}

std::string format_turned_away(const Retiring& root) {
  std::string names;
  for (const std::string& name : root.turned_away) names += (names.empty() ? "" : ", ") + name;
  return "clients that were turned away: " + (names.empty() ? "none so far" : names) + "\n";
}

CommandResult<Exit> turn_off(Client& client, const RetireArguments& arguments, Retiring root) {
  QUORATE_TRY(const Retirement word, choose_retirement(arguments, root, console_of(client)));
  const ceremony::Id id = ceremony::id(word);
  if (!root.words.contains(id)) root.turned_away.clear();  // by an earlier one
  ceremony::ask::Retire ask{encode(word), {}};
  const home::Proposals proposals(client.home());
  QUORATE_TRY(const ceremony::Shown shown, ceremony::show(ask.retirement, {}, known_names(client)));
  client.observer().note(shown.text.substr(0, shown.text.size() - 1));
  QUORATE_TRY(ask.administrators,
              sign_as_administrators(client, arguments.signers, ceremony::retire_namespace,
                                     ask.retirement));
  QUORATE_TRY(ask.operator_word, sign_as_operator(client, arguments.signers, id));
  QUORATE_CHECK(proposals.keep(id, ask.retirement));

  QUORATE_TRY(std::vector<StepAnswer> answers, ask_step(client, root.present, ask));
  std::size_t taken = 0;
  for (StepAnswer& answer : answers) {
    if (answer.state == "taken_back")
      answer.refusal = Error{Code::ceremony_ended, "its operator has taken it back"};
    if (!answer.refusal) ++taken;
    if (answer.refusal && answer.refusal->code == Code::ceremony_ended) proposals.forget(id);
  }
  answers.insert(answers.end(), root.absent.begin(), root.absent.end());
  const ceremony::Side& members = root.record.members;
  const std::string count =
      std::to_string(taken) + " of " + std::to_string(members.members.size()) +
      " members have taken it" +
      (members.members.size() - taken >= members.threshold ? ", and the others are enough to sign"
                                                           : "");
  if (auto refused = refusals_of(answers, count)) {
    refused->next = refused->code == name(Code::administrators_missing)
                        ? administrators_advice(ceremony::retire_namespace, proposals.path(id))
                        : "each node takes it by itself; the same command, without times, goes on";
    return tl::unexpected(*std::move(refused));
  }
  proposals.forget(id);
  console_of(client).result(count + "\n" + format_turned_away(root) +
                                "`quorate status` shows who is, and `quorate root retire " +
                                arguments.name + " --take-back` turns it on again\n",
                            {{"name", arguments.name},
                             {"what", name(word.what)},
                             {"ceremony", to_hex(id)},
                             {"from", word.from},
                             {"until", word.until},
                             {"turned_away", root.turned_away}});
  return Exit::done;
}

CommandResult<Exit> take_back(Client& client, const RetireArguments& arguments,
                              const Retiring& root) {
  std::vector<StepAnswer> answers;
  Json ended = Json::array();
  for (const auto& [id, word] : root.words) {
    Retirement back = word.retirement;
    back.what = Retirement::What::take_back;
    QUORATE_TRY(Bytes signature,
                sign_id(client.home(), arguments.signers.operator_key, "--operator-key",
                        ceremony::operator_namespace, ceremony::id(back)));
    QUORATE_TRY(const auto some,
                ask_step(client, root.present,
                         ceremony::ask::Retire{encode(back), {}, std::move(signature)}));
    answers.insert(answers.end(), some.begin(), some.end());
    home::Proposals(client.home()).forget(id);
    ended.push_back(to_hex(id));
  }
  answers.insert(answers.end(), root.absent.begin(), root.absent.end());
  if (auto refused = refusals_of(answers, "it is not taken back at every node")) {
    refused->next =
        "each operator does it for his own node, before the share is destroyed: --nodes NODE "
        "--operator-key KEY";
    return tl::unexpected(*std::move(refused));
  }
  console_of(client).result(
      (ended.empty() ? "there is nothing to take back at " : "taken back at ") +
          names_of(client.roster(), root.present) + "\n" + format_turned_away(root),
      {{"name", arguments.name}, {"taken_back", ended}, {"turned_away", root.turned_away}});
  return Exit::done;
}

CommandResult<Exit> run_retire(const RetireArguments& arguments, const Common& common,
                               const Console& console) {
  if (arguments.takes_back && (!arguments.from.empty() || !arguments.until.empty())) {
    return usage("--take-back ends every drill and retirement of the root, and takes no times");
  }
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(Retiring root, find_retiring(client, arguments.name));
  return arguments.takes_back ? take_back(client, arguments, root)
                              : turn_off(client, arguments, std::move(root));
}

}  // namespace

void add_root_retire(CLI::App& root, Chosen& chosen) {
  CLI::App& command = add_command(root, "retire", "Turn a root off: for a drill, or for good",
                                  "  quorate root retire releases --drill --until 4h\n  quorate "
                                  "root retire releases --until 30d\n"
                                  "  quorate root retire releases --take-back");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<RetireArguments>();
  add_text(command, {"NAME", "the root"}, Need::required, arguments->name);
  add_flag(command, {"--drill", "for a day at most, to see who still relies on it"},
           arguments->is_drill);
  add_flag(command, {"--take-back", "as an operator: turn it on again"}, arguments->takes_back);
  add_text(command, {"--from", "when it stops signing: 2d, 2027-03-01; else now", "WHEN"},
           Need::optional, arguments->from);
  add_text(
      command,
      {"--until", "when the drill ends (an hour later), or the shares are destroyed (7 days later)",
       "WHEN"},
      Need::optional, arguments->until);
  add_administrators(command, arguments->signers);
  add_operator_key(command, arguments->signers);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return run_retire(*arguments, all, console);
  });
}

}  // namespace quorate::cli
