#include "client/operations/roots/retire.h"

#include <algorithm>
#include <map>

#include "client/home/proposals.h"
#include "client/operations/base/validity.h"
#include "client/operations/revocation/revoked_in_ledgers.h"
#include "client/operations/roots/succession.h"

namespace quorate::operations {

using ceremony::Retirement;

namespace {

constexpr std::uint64_t default_drill_s = 3600;
constexpr std::uint64_t usual_retirement_s = std::uint64_t{7} * 24 * 3600;

// Each costs a round trip or a signature, and a dishonest node could invent any number of them.
constexpr std::size_t max_retirements_per_node = 8;

// A root's retirements and drills as the nodes that are asked have them.
struct Retiring {
  EpochRecord record;
  QuorumSnapshot quorum_snapshot;
  Identities present{};
  std::vector<StepAnswer> absent{};
  struct Entry {
    Retirement retirement;
    std::set<ed25519::Point> nodes{};  // that have taken it
    bool is_ours = false;              // proposed in this home
  };
  std::map<ceremony::Id, Entry> entries{};  // that are not over
  std::set<ceremony::Id> taken_back{};
  std::set<std::string> turned_away{};

  Entry& entry(const Retirement& retirement) {
    return entries.try_emplace(id(retirement), Entry{retirement}).first->second;
  }
};

CommandResult<Done> add_retirements_of(Client& client, const rpc::NodeDescription& answer,
                                       Retiring& root) {
  const ed25519::Point& node = answer.node.identity;
  std::size_t count = 0;
  for (const rpc::DescribedRoot& described : answer.description->roots) {
    if (described.record.root_id() != root.record.root_id()) continue;
    root.turned_away.insert(described.lifecycle.turned_away.begin(),
                            described.lifecycle.turned_away.end());
    for (const ceremony::TakenRetirement& accepted : described.lifecycle.retirements) {
      if (accepted.retirement.root_id != root.record.root_id()) continue;
      if (accepted.is_taken_back) {
        root.taken_back.insert(id(accepted.retirement));
      } else if (now_s() < accepted.ends || accepted.retirement.what == Retirement::What::retire) {
        if (++count <= max_retirements_per_node) root.entry(accepted.retirement).nodes.insert(node);
      }
    }
  }
  for (const ceremony::Waiting& waiting : answer.description->waiting) {
    if (waiting.root != root.record.root || ++count > max_retirements_per_node) continue;
    QUORATE_TRY(const auto fetched, call_step(client, {node}, ceremony::call::Fetch{waiting.id}));
    if (!fetched.front().known) break;
    const auto retirement = ceremony::decode_retirement(fetched.front().known->proposal);
    if (retirement && retirement->root_id == root.record.root_id()) root.entry(*retirement);
  }
  return Done{};
}

// A retirement reaches only members, and a withheld ceremony certificate could make others a
// quorum.
void warn_of_unfinished(const Observer& observer, const rpc::NodeDescription& answer,
                        const EpochRecord& record) {
  const bool holds_a_part =
      std::ranges::any_of(answer.description->ceremonies, [&](const auto& described) {
        return described.proposal.root == record.root &&
               (described.state == wire::CeremonyState::confirmed ||
                described.state == wire::CeremonyState::spoiled);
      });
  if (!holds_a_part || record.members.find(answer.node.identity) != nullptr) return;
  observer.warn("warning: " + answer.node.name +
                " has a share from a reshare that was not finished, which no"
                " retirement destroys: reshare to the current members before the root is gone");
}

CommandResult<Retiring> find_retiring(Client& client, const std::string& name) {
  QUORATE_TRY(QuorumSnapshot snapshot, take_snapshot(client));
  QUORATE_TRY(EpochRecord record, client.newest_root(name, snapshot.answers));
  Retiring root{std::move(record), snapshot};
  const std::vector<std::string>& only = client.options().nodes;
  for (const ed25519::Point& node : identities_of(root.record.members)) {
    if (!only.empty() && std::ranges::count(only, node_name(client.roster(), node)) == 0) continue;
    if (const auto reason = absence_reason(client.roster(), snapshot, node)) {
      root.absent.push_back({reason->node, Error{Code::unreachable, reason->reason}});
    } else {
      root.present.push_back(node);
    }
  }
  if (root.present.empty() && root.absent.empty())
    return usage("--nodes names no member of " + name,
                 "`quorate root show " + name + "` shows the root's members");
  for (const rpc::NodeDescription& answer : snapshot.answers) {
    if (answer.description) warn_of_unfinished(client.observer(), answer, root.record);
    if (std::ranges::count(root.present, answer.node.identity) > 0)
      QUORATE_CHECK(add_retirements_of(client, answer, root));
  }
  QUORATE_TRY(const std::vector<Bytes> own_proposals, home::Proposals(client.home()).unfinished());
  for (const Bytes& body : own_proposals) {
    const auto retirement = ceremony::decode_retirement(body);
    if (retirement && retirement->root_id == root.record.root_id() && now_s() < retirement->until)
      root.entry(*retirement).is_ours = true;
  }
  return root;
}

// The one that is under way, else a new one. Times that this home has not chosen are signed only
// where a threshold of operators have agreed to them.
CommandResult<Retirement> choose_retirement(const RetireParams& params, const Retiring& root,
                                            const Observer& observer) {
  const auto kind = params.is_drill ? Retirement::What::drill : Retirement::What::retire;
  const std::uint64_t now = now_s();
  for (const auto& [id, entry] : root.entries) {
    if (entry.retirement.what != kind || now >= entry.retirement.until ||
        root.taken_back.contains(id))
      continue;
    if (!entry.is_ours && entry.nodes.size() < root.record.members.threshold) continue;
    if (!params.from.empty() || !params.until.empty()) {
      return usage("a drill or retirement is under way, from " +
                       ceremony::format_minute(entry.retirement.from) + " until " +
                       ceremony::format_minute(entry.retirement.until),
                   "leave out --from and --until to continue it; to change its times, use "
                   "--take-back first");
    }
    observer.warn("continuing the drill or retirement that is under way");
    return entry.retirement;
  }
  Retirement next{kind, root.record.root_id(), now, 0};
  if (!params.from.empty()) {
    QUORATE_TRY(next.from, parse_end(params.from, 3650, now));
  }
  next.until = next.from + (params.is_drill ? default_drill_s : usual_retirement_s);
  if (!params.until.empty()) {
    QUORATE_TRY(next.until, parse_end(params.until, 3650, now));
  }
  while (root.taken_back.contains(id(next))) --next.until;  // one was taken back in this second
  if (const auto form = ceremony::decode_retirement(encode(next)); !form) {
    return usage(form.error().message, "--from and --until are both counted from now");
  }
  return next;
}

// Without shares there is no CRL, and servers that check one then refuse every certificate.
std::optional<std::uint64_t> find_last_certificate(Client& client, const EpochRecord& record,
                                                   const Retirement& retirement) {
  if (record.terms.empty() || retirement.what != Retirement::What::retire) return std::nullopt;
  const Observer& observer = client.observer();
  LedgerLookUp ledgers(client, {}, {}, {{record.root, record.root_id(), record.public_key()}});
  const CommandResult<InLedgers> read = ledgers.search(PullTime::limited, {});
  const std::string unsure =
      "warning: certificates of " + record.root + " may last longer than the ledgers show: ";
  if (!read) {
    observer.warn(unsure + read.error().what);
    return std::nullopt;
  }
  const auto gap = std::ranges::find(read->all_gaps, record.root, &revocation::Gap::root);
  if (gap != read->all_gaps.end()) {
    observer.warn(unsure + gap->why);
  } else if (client.is_imported(record.root)) {
    observer.warn(unsure + "its key was imported, and the ledgers lack what it signed before");
  }
  const auto last = read->remarks.last_ends.find(record.root_id());
  if (last == read->remarks.last_ends.end() || last->second <= now_s()) return std::nullopt;
  if (retirement.until < last->second) {
    observer.warn(
        "WARNING: the shares are destroyed at " + ceremony::format_minute(retirement.until) +
        ", before the last certificate ends at " + ceremony::format_minute(last->second) +
        ". From then on there is no new CRL: nothing can be revoked, and servers that check "
        "the CRL soon refuse all certificates of " +
        record.root + ". To avoid that, use --take-back, then retire it with a later --until");
  }
  return last->second;
}

void warn_without_successor(const Client& client, const Retiring& root,
                            const Retirement& retirement) {
  if (retirement.what != Retirement::What::retire) return;
  const std::string& old = root.record.root;
  const std::optional<Succession> next = succession_of(root.quorum_snapshot, root.record).agreed;
  if (!next) {
    return client.observer().warn(
        "warning: the members that answer name no successor of " + old +
        ", so whatever it has signed can't be renewed. To replace it, run `quorate root create NEW "
        "--like " +
        old + "`, and have each operator run `quorate-node replace-root DIR " + old + " NEW`");
  }
  if (next->is_in_force(retirement.from)) return;
  client.observer().warn("warning: " + old + " stops signing before renewals move to " + next->by +
                         ". Have each operator run `quorate-node replace-root DIR " + old + " " +
                         next->by + " --renewals-from now`");
}

}  // namespace

CommandResult<Retired> retire_root(Client& client, const RetireParams& params) {
  QUORATE_TRY(Retiring root, find_retiring(client, params.name));
  QUORATE_TRY(const Retirement retirement, choose_retirement(params, root, client.observer()));
  const ceremony::Id id = ceremony::id(retirement);
  if (!root.entries.contains(id)) root.turned_away.clear();  // by an earlier one
  ceremony::call::Retire call{encode(retirement), {}};
  const home::Proposals proposals(client.home());
  QUORATE_TRY(const ceremony::Shown summary,
              ceremony::show(call.retirement, {}, known_names(client)));
  client.observer().note(summary.text.substr(0, summary.text.size() - 1));
  warn_without_successor(client, root, retirement);
  const std::optional<std::uint64_t> last_ends =
      find_last_certificate(client, root.record, retirement);
  QUORATE_TRY(
      call.administrators,
      sign_as_administrators(client, params.signers, ceremony::retire_namespace, call.retirement));
  QUORATE_TRY(call.operator_confirmation, sign_as_operator(client, params.signers, id));
  QUORATE_CHECK(proposals.keep(id, call.retirement));

  QUORATE_TRY(std::vector<StepAnswer> answers, call_step(client, root.present, call));
  std::size_t accepted_count = 0;
  for (StepAnswer& answer : answers) {
    if (answer.state == wire::CeremonyState::taken_back)
      answer.refusal = Error{Code::ceremony_ended,
                             "its operator has cancelled the drill or retirement with --take-back"};
    if (!answer.refusal) ++accepted_count;
    if (answer.refusal && answer.refusal->code == Code::ceremony_ended) proposals.forget(id);
  }
  answers.insert(answers.end(), root.absent.begin(), root.absent.end());
  const ceremony::MemberSet& members = root.record.members;
  const std::string count = std::to_string(accepted_count) + " of " +
                            std::to_string(members.members.size()) + " members have accepted it" +
                            (members.members.size() - accepted_count >= members.threshold
                                 ? ", and the others are enough to sign"
                                 : "");
  if (auto refused = refusals_of(answers, count)) {
    refused->next = refused->code == Code::administrators_missing
                        ? administrators_advice(ceremony::retire_namespace, proposals.path(id))
                        : "each node accepts it separately: to continue, run the same command "
                          "without --from and --until";
    return Unexpected(*std::move(refused));
  }
  proposals.forget(id);
  return Retired{retirement, count, root.turned_away, last_ends};
}

CommandResult<TakenBack> take_back_retirements(Client& client, const std::string& name,
                                               const std::optional<Path>& operator_key) {
  QUORATE_TRY(const Retiring root, find_retiring(client, name));
  std::vector<StepAnswer> answers;
  TakenBack result{{}, root.present, root.turned_away};
  for (const auto& [id, entry] : root.entries) {
    Retirement back = entry.retirement;
    back.what = Retirement::What::take_back;
    QUORATE_TRY(Bytes signature, sign_id(client.home(), operator_key, "--operator-key",
                                         ceremony::operator_namespace, ceremony::id(back)));
    QUORATE_TRY(const auto responses,
                call_step(client, root.present,
                          ceremony::call::Retire{encode(back), {}, std::move(signature)}));
    answers.insert(answers.end(), responses.begin(), responses.end());
    home::Proposals(client.home()).forget(id);
    result.retirements.push_back(id);
  }
  answers.insert(answers.end(), root.absent.begin(), root.absent.end());
  if (auto refused = refusals_of(answers, "it is not taken back at every node")) {
    refused->next =
        "each operator must take it back before the share is destroyed, with --nodes NODE "
        "--operator-key KEY";
    return Unexpected(*std::move(refused));
  }
  return result;
}

}  // namespace quorate::operations
