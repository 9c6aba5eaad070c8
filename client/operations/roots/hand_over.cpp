#include "client/operations/roots/hand_over.h"

#include <algorithm>

#include "client/ceremony/carry.h"
#include "client/ceremony/trial.h"
#include "client/operations/trust/home_lists.h"
#include "client/operations/trust/trust_sync.h"
#include "client/revocation/holders.h"
#include "crypto/base/hex.h"
#include "platform/text/joined.h"
#include "proto/statement/root_id.h"

namespace quorate::operations {
namespace {

std::string name_of_list_root(const Client& client, const statement::RootId& root_id) {
  for (const EpochRecord& record : client.roots().value_or(std::vector<EpochRecord>())) {
    if (record.root_id() == root_id) return record.root;
  }
  return to_hex(root_id);
}

// The reason, and what to type.
std::pair<std::string, std::string> describe(const Client& client,
                                             const handover::Obstacle& obstacle,
                                             const std::string& root) {
  if (obstacle.list_root) {
    const std::string list_root =
        name_of_list_root(client, *statement::root_id_of(*obstacle.list_root));
    return {"too few members heed the revocation root " + list_root + " for it to believe them",
            "if that root is yours: write `" + obstacle.list_root->line(list_root) +
                "` to a file, and have the operator of " + obstacle.member.name +
                " stop it and run `quorate-node list trust DIR FILE`"};
  }
  if (obstacle.is_retirement) {
    return {"too few members have taken a retirement or drill for it to believe them",
            "finish it with `quorate root retire " + root + "`, or take it back with --take-back"};
  }
  return {"too few of the present members can give it a note",
          "start the members that are down, and run `quorate root handover " + root +
              "`; if they are gone for good, --without-handover goes on without what they knew"};
}

// Fails if more than `spared` of the members don't know afterwards what is revoked.
CommandResult<Done> bring_lists(Client& client, home::HeldTrust& held, const Identities& members,
                                std::size_t spared) {
  QUORATE_TRY(revocation::ListRoots list_roots, known_list_roots(client, held));
  QUORATE_TRY(const auto lists, HomeLists::open(client, held, std::move(list_roots)));
  QUORATE_CHECK(lists->exchange().gather());
  QUORATE_TRY(const std::vector<EpochRecord> roots, client.roots());
  CommandError out{Exit::too_few, "too_few_holders", "",
                   "run the same command again when they answer"};
  std::vector<std::string> names;
  for (const nodes::Node& node : lists->nodes().all()) {
    if (std::ranges::count(members, node.identity) == 0) continue;
    const auto lacking = revocation::lacking_list(lists->exchange(), node, roots, now_s());
    if (!lacking) continue;
    const Error why =
        lists->exchange()
            .shown(node, *lacking)
            .problem.value_or(Error{Code::field_not_allowed, "it does not hold the newest list"});
    names.push_back(node.name);
    out.nodes.push_back({node.name, std::string(name(why.code)), why.message});
    if (why.code != Code::unknown_root && why.code != Code::signature_invalid) continue;
    out.next =
        "`quorate root show " + name_of_list_root(client, *lacking) +
        " --format ssh > lists.pub`; the operator of each stops it and runs `quorate-node list "
        "trust DIR lists.pub`; then run the same command again";
  }
  if (names.empty()) return Done{};
  out.what = joined(names) + (names.size() == 1 ? " does" : " do") + " not know who is revoked";
  if (names.size() > spared) return Unexpected(std::move(out));
  client.observer().warn("warning: " + out.what + ": see `quorate-node list trust --help`");
  return Done{};
}

}  // namespace

CommandResult<Done> publish_all_lists(Client& client, const Identities& members) {
  QUORATE_TRY(home::HeldTrust held, home::HeldTrust::open(client.home()));
  if (check_has_chain(held)) QUORATE_CHECK(sync_bundles(client, held));
  return bring_lists(client, held, members, 0);
}

CommandResult<Done> check_founders_know_lists(Client& client, const Survey& survey,
                                              const ceremony::Proposal& proposal) {
  if (!proposal.makes_key() && proposal.kind != ceremony::Kind::import) return Done{};
  const Identities members = identities_of(proposal.target);
  const bool has_list_root = std::ranges::any_of(survey.answers, [](const auto& one) {
    return one.description && !one.description->health.lists.empty();
  });
  if (has_list_root) QUORATE_CHECK(client.learn_roots(survey.answers));
  QUORATE_TRY(home::HeldTrust held, home::HeldTrust::open(client.home()));
  // Those who sign a successor's first list must be able to check it.
  const bool signs_lists = fits_purpose(statement::Kind::revocation, proposal.purpose);
  return bring_lists(client, held, members, signs_lists ? 0 : proposal.target.threshold - 1U);
}

CommandResult<Done> check_handover_would_work(Client& client, const Survey& survey,
                                              const EpochRecord& base,
                                              const ceremony::Side& target) {
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  driver::ConnectedNodes connected(*quorum, client.options().timeout());
  const auto obstacles =
      handover::try_notes(connected, driver::survey_of({base}, survey.answers), base, target);
  if (obstacles.empty()) return Done{};
  CommandError out{
      Exit::refused, std::string(name(Code::note_invalid)),
      "nothing was changed: after this reshare members could not learn what is revoked, "
      "and would sign nothing",
      ""};
  for (const handover::Obstacle& obstacle : obstacles) {
    auto [why, next] = describe(client, obstacle, base.root);
    out.nodes.push_back({obstacle.member.name, out.code, std::move(why)});
    if (out.next.empty()) out.next = std::move(next);
  }
  return Unexpected(std::move(out));
}

CommandResult<HandedOver> hand_over(Client& client, const std::string& name) {
  QUORATE_TRY(const EpochRecord pinned, client.root(name));
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  driver::ConnectedNodes connected(*quorum, client.options().timeout());
  QUORATE_TRY(nodes::Survey survey, client.survey(connected));
  QUORATE_TRY(const EpochRecord record, client.root(name));
  const handover::Carried carried = handover::carry(connected, survey, record);
  HandedOver done{record, {}};
  for (const nodes::Node& node : carried.finished) done.finished.push_back(node.name);

  CommandError out{
      Exit::too_few, std::string(quorate::name(Code::handover_pending)),
      "the root " + name + " is in epoch " + std::to_string(record.members.epoch) +
          ", but these members may not know yet what is revoked, and sign nothing until then",
      "when they and the former members answer, run `quorate root handover " + name +
          "`; if too few of those are left, reshare again with --without-handover"};
  for (const auto& [node, why] : carried.waiting)
    out.nodes.push_back({node.name, std::string(quorate::name(why.code)), why.message});
  for (const ceremony::Member& member : record.members.members) {
    const nodes::Surveyed* said = survey.find(member.identity);
    const nodes::RootAtNode* root = said == nullptr ? nullptr : said->root(pinned.root_id());
    if (root != nullptr && root->record == record) continue;
    if (said == nullptr && !client.options().nodes.empty()) continue;
    const Error why = said != nullptr && said->problem
                          ? *said->problem
                          : Error{Code::epoch_behind, "it does not describe this epoch"};
    out.nodes.push_back({node_name(client.roster(), member.identity),
                         std::string(quorate::name(why.code)), why.message});
  }
  if (out.nodes.empty()) return done;
  return Unexpected(std::move(out));
}

}  // namespace quorate::operations
