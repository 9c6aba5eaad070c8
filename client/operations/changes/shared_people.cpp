#include "client/operations/changes/shared_people.h"

#include <algorithm>

#include "client/home/files.h"
#include "client/operations/base/validity.h"
#include "client/operations/changes/link.h"
#include "client/operations/changes/token.h"
#include "client/operations/revocation/revocation_root.h"
#include "crypto/base/printable.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/policy/gateway_policy.h"
#include "proto/policy/sections.h"
#include "proto/ssh/armour.h"
#include "proto/statement/evidence.h"

namespace quorate::operations {
namespace {

CommandResult<Done> check_typed_names(const std::vector<std::string>& names) {
  std::set<std::string> seen;
  for (const std::string& name : names) {
    if (!wire::is_person_name(name))
      return usage("`" + printable(name) + "` is not a valid name: use " + wire::person_name_rule);
    if (!seen.insert(name).second)
      return usage(name + " is named twice", "give each name only once");
  }
  return Done{};
}

// Nodes pass over a group that they lack, so a mistyped one would silently give nothing.
CommandResult<Done> check_groups_exist(const Client& client,
                                       const std::vector<std::string>& groups) {
  std::set<std::string> known;
  for (const auto& [node, details] : client.node_details()) {
    for (const wire::GroupDigest& group : details.groups) known.insert(group.name);
  }
  for (const std::string& group : groups) {
    if (!known.contains(group))
      return usage("there is no group `" + printable(group) + "`; the groups are " + joined(known),
                   "`quorate policy edit` adds one");
  }
  return Done{};
}

CommandResult<Done> check_none_is_revoked(Client& client, const changes::Entries& drafts) {
  const CommandResult<ListRoot> root = fetch_lists(client, "");
  if (!root) return Done{};  // nodes refuse whoever is revoked in any case
  const statement::Entries& listed = root->lists->lists().entries(root->record.root_id());
  for (const changes::Entry& draft : drafts) {
    if (const std::uint64_t until =
            listed.find(statement::RevocationType::person, draft.name).until;
        until > now_s())
      return usage("the name " + draft.name + " is revoked until " + statement::utc(until),
                   "use another name and key; a person who joins as " + draft.name +
                       "-2 keeps their account if you add --account " + draft.name);
    for (const std::string& key : values_of(draft.attributes, changes::Field::key)) {
      const std::string fingerprint = ssh::PublicKey::fingerprint_of_blob(bytes_of(key));
      if (listed.find(statement::RevocationType::key, fingerprint).until > now_s())
        return usage("the key " + fingerprint + " of " + draft.name + " is revoked",
                     "have them join with a new --key, and admit that card with --replace");
    }
  }
  return Done{};
}

CommandResult<ChangeResults> admit_export(ChangeSession& session, const AdmitParams& params) {
  if (!params.operands.empty() || params.grants != changes::Grants() || !params.account.empty())
    return usage("--export takes no cards, groups, roles or --account");
  QUORATE_TRY(const std::string text,
              home::read_file(*params.exported, ssh::armour_limit(changes::max_drafts_size)));
  Result<changes::Entries> drafts = changes::parse_drafts(text);
  if (!drafts)
    return usage(display(*params.exported) + ": " + drafts.error().message,
                 "`quorate-node export DIR --shared` writes such a file");
  return session.propose(*std::move(drafts), params.proposal);
}

// A new operator writes their timer's card too, and would get a second vote by calling it a
// person's.
CommandResult<Done> check_one_new_operator(const changes::Entries& drafts,
                                           const changes::Heads& heads) {
  const changes::Attribute membership{changes::Field::group, changes::operators_group};
  std::vector<std::string> names;
  for (const changes::Entry& draft : drafts) {
    if (draft.attributes.contains(membership) && !heads.of(draft.name).agreed.contains(membership))
      names.push_back(draft.name);
  }
  if (names.size() <= 1) return Done{};
  return usage(
      "each of these would become an operator with a vote, and none is a timer (an operator's "
      "unattended renewal job): " +
          joined(names),
      "if they are different people, admit them one by one");
}

CommandResult<Done> check_gives_something(const changes::Entry& draft, const changes::Head& head,
                                          const AdmitParams& params) {
  if (!head.is_present() && params.grants == changes::Grants() &&
      values_of(draft.attributes, changes::Field::group).empty())
    return usage(draft.name + " would not be able to request anything",
                 "add a group, such as --group engineers or --group servers");
  for (const std::string& account : values_of(draft.attributes, changes::Field::account)) {
    if (statement::is_system_account(account) && !params.allows_system_account &&
        !head.agreed.contains({changes::Field::account, account}))
      return usage(draft.name + " could log in to the system account " + account,
                   "if that is intended, add --system-account");
  }
  return Done{};
}

CommandResult<ChangeResults> admit_gateway(ChangeSession& session, const std::string& text,
                                           const AdmitParams& params) {
  if (params.operands.size() > 1 || params.grants != changes::Grants() || !params.account.empty())
    return usage("admit a gateway's card by itself, without groups, roles or --account");
  const Result<policy::GatewayCard> gateway = policy::parse_gateway_card(text);
  if (!gateway) return usage(display(params.operands.front()) + ": " + gateway.error().message);
  Client& client = session.client();
  const CommandResult<ceremony::EpochRecord> root = client.root(policy::access_root);
  if (!root && root.error().code != Code::unknown_root) return Unexpected(root.error());
  if (!root || root->purpose != statement::purpose(statement::Kind::access))
    return usage("this quorum has no root `access` for gateways",
                 "create it once: see " + manual_page("docs/run/upgrade.md"));
  const std::string policy = session.fetch_policy();
  QUORATE_TRY(const policy::GatewaySections sections,
              policy::gateway_sections(
                  *gateway, client.roster().quorum, policy,
                  params.allows_new_issuer ? policy::NewIssuer::add : policy::NewIssuer::refuse));
  const std::string& name = gateway->client.name;
  QUORATE_TRY(changes::Entry admitted,
              changes::admit(name, session.fetch_heads({name}).of(name), &gateway->client, params));
  QUORATE_CHECK(check_none_is_revoked(client, {admitted}));
  client.observer().note(sections.explanation + "Its `init` must then show the key " +
                         root->public_key().fingerprint() + ".");
  return session.propose({changes::policy_entry(policy::with_sections(
                              policy::without_sections(policy, sections.obsolete),
                              sections.issuer + sections.sections)),
                          std::move(admitted)},
                         params.proposal);
}

CommandResult<wire::PersonCard> parse_card(const Path& file, const std::string& text) {
  Result<wire::PersonCard> read = wire::parse_person_card(text);
  if (!read) return usage(display(file) + ": " + read.error().message);
  // No entry has that wish, so approvers could not compute the check code.
  if (read->requests_admin_role)
    return usage(
        display(file) + " is the card of an administrator, and these nodes have only operators",
        "have " + read->name +
            " remove the file `card` in their home, and run `quorate join` again");
  return *std::move(read);
}

}  // namespace

CommandResult<wire::PersonCard> read_card(const Path& file) {
  QUORATE_TRY(const std::string text, home::read_file(file, wire::card_file_limit));
  return parse_card(file, text);
}

CommandResult<ChangeResults> admit(ChangeSession& session, const AdmitParams& params) {
  if (params.exported) return admit_export(session, params);
  if (params.operands.empty())
    return usage("nobody to admit was given",
                 "name a card file that `quorate join` wrote, or a person who is admitted already");
  std::vector<std::string> names;
  std::map<std::string, wire::PersonCard> cards;
  for (const std::string& argument : params.operands) {
    names.push_back(argument);
    if (wire::is_person_name(argument) && !home::is_there(argument)) continue;
    QUORATE_TRY(const std::string text, home::read_file(argument, wire::card_file_limit));
    if (policy::is_gateway_card(text)) return admit_gateway(session, text, params);
    QUORATE_TRY(const wire::PersonCard person_card, parse_card(argument, text));
    names.back() = person_card.name;
    cards.emplace(person_card.name, person_card);
  }
  QUORATE_CHECK(check_typed_names(names));
  QUORATE_CHECK(check_groups_exist(session.client(), params.grants.groups));
  const changes::Heads& heads = session.fetch_heads(names);
  changes::Entries drafts;
  for (const std::string& name : names) {
    QUORATE_TRY(changes::Entry draft,
                changes::admit(name, heads.of(name),
                               cards.contains(name) ? &cards.at(name) : nullptr, params));
    QUORATE_CHECK(check_gives_something(draft, heads.of(name), params));
    drafts.push_back(std::move(draft));
  }
  QUORATE_CHECK(check_one_new_operator(drafts, heads));
  QUORATE_CHECK(check_none_is_revoked(session.client(), drafts));
  QUORATE_TRY(ChangeResults results, session.propose(std::move(drafts), params.proposal));
  if (!params.account.empty())
    session.client().observer().note(
        names.front() + " runs `quorate defaults principals=" + params.account + "` once");
  return results;
}

CommandResult<ChangeResults> dismiss(ChangeSession& session, const DismissParams& params) {
  QUORATE_CHECK(check_typed_names(params.names));
  const changes::Heads& heads = session.fetch_heads(params.names);
  changes::Entries drafts;
  for (const std::string& name : params.names) {
    const std::set<std::string>& heirs = heads.names_with({changes::Field::account, name});
    if (!params.is_forced && !heads.of(name).is_present() && !heirs.empty())
      return usage(name + " is the account of " + joined(heirs),
                   "name that person; --force dismisses the name " + name);
    if (!params.is_forced && heads.of(name).number == 0)
      return usage("`quorate people` has never listed " + name,
                   "check the spelling; --force dismisses the name anyway, and `quorate-node "
                   "dismiss` is for a node's own files");
    QUORATE_TRY(changes::Entry draft, changes::remove(name, heads.of(name), params));
    drafts.push_back(std::move(draft));
  }
  session.client().observer().note(
      "A dismissal does not revoke certificates; `quorate revoke` does.");
  return session.propose(std::move(drafts), params.proposal);
}

CommandResult<ChangeResults> invite(ChangeSession& session, const InviteParams& params) {
  QUORATE_CHECK(check_typed_names(params.names));
  for (const std::string& name : params.names) {
    if (!encoding::is_name(name))
      return usage("a server's name must have " + std::string(encoding::name_rule),
                   "leave the domain out of " + name);
  }
  QUORATE_TRY(const std::uint64_t valid_s, parse_period(params.valid));
  if (valid_s == 0 || valid_s > 366 * saved_lifetime_s)
    return usage("--valid must be more than 0 and at most 366d");
  QUORATE_CHECK(check_groups_exist(session.client(), {changes::servers_group}));
  QUORATE_TRY(home::QuorumLink link, make_link(session.client(), params.domain));
  const Token token = Token::draw(std::move(link));
  const changes::Entry invitation = token.invitation(now_s() + valid_s);
  changes::Entries drafts;
  for (const std::string& name : params.names) drafts.emplace_back(invitation).name = name;
  QUORATE_CHECK(check_none_is_revoked(session.client(), drafts));
  QUORATE_CHECK(token.write(params.token_file));
  CommandResult<ChangeResults> results = session.propose(std::move(drafts), params.proposal);
  // After other failures the invitation may still be signed.
  if (std::error_code ignored;
      !results &&
      (results.error().exit == Exit::usage || results.error().code == Code::approval_missing) &&
      params.names.size() <= changes::max_entries) {
    std::filesystem::remove(params.token_file, ignored);
  } else {
    session.client().observer().note("Wrote " + display(params.token_file) +
                                     ", which is SECRET. Once the change is in force, each server "
                                     "runs `quorate enroll --token-file FILE`.");
  }
  return results;
}

}  // namespace quorate::operations
