#include "client/operations/changes/shared_policy.h"

#include <algorithm>

#include "client/operations/changes/shared_people.h"
#include "client/operations/login/provider_login.h"
#include "client/operations/revocation/revocation_root.h"
#include "platform/text/strings.h"
#include "proto/acme/origin.h"
#include "proto/policy/sections.h"
#include "proto/policy/successor_policy.h"

namespace quorate::operations {

CommandResult<ChangeResults> propose_policy(ChangeSession& session, std::string_view text,
                                            const ProposalParams& params) {
  QUORATE_CHECK(settings::Section::parse(text, "the policy"));
  const std::string policy = policy::with_line_feeds(text);
  if (policy::split_sections(policy).size() == 1)
    return usage("the proposed policy has no section, so the nodes would sign nothing");
  std::size_t number = 0;
  for (const std::string_view line : split(policy, '\n')) {
    ++number;
    if (printable_lines(line) != line)
      return usage("the proposed policy's line " + std::to_string(number) +
                   " has a character that approvers could not see: " + printable_lines(line));
  }
  return session.propose({changes::policy_entry(policy)}, params);
}

CommandResult<ChangeResults> propose_logins(ChangeSession& session, const LoginsParams& params) {
  std::string policy = session.fetch_policy();
  if (params.turns_off) {
    const std::string rest = policy::without_logins(policy);
    const auto offers_logins = [](const auto& node) { return !node.second.logins.empty(); };
    if (rest == policy && std::ranges::any_of(session.client().node_details(), offers_logins))
      return usage(
          "a node offers logins that this command did not turn on, so it can't turn them off",
          "use `quorate policy edit`, or `quorate-node allow-login DIR --off`");
    return propose_policy(session, rest, params.proposal);
  }
  QUORATE_TRY(const std::string sections, policy::login_text(params));
  const Observer& observer = session.client().observer();
  observer.note(policy::format_login(params));
  wire::Login offer;
  offer.issuer = params.issuer_url;
  // Only a warning, since the nodes may reach what this computer can't.
  if (const auto provider = ProviderTrip::open(offer, {}, observer); !provider)
    observer.warn("WARNING: a login from this computer would fail; check --issuer: " +
                  provider.error().what);
  return propose_policy(session, policy::with_sections(std::move(policy), sections),
                        params.proposal);
}

CommandResult<ChangeResults> propose_acme(ChangeSession& session, const AcmeParams& params) {
  const Result<acme::Origin> origin = acme::parse_origin(params.url);
  if (!origin) return usage("--url takes " + origin.error().message);
  QUORATE_TRY(const wire::PersonCard front_end, read_card(params.card));
  if (front_end.kind != wire::CardKind::server)
    return usage("CARD is not an ACME front end's card",
                 "name the file `card` that `quorate-acme init` wrote");
  policy::AcmeSettings settings = params.settings;
  settings.name = front_end.name;
  settings.host = origin->host;
  const CommandResult<ceremony::EpochRecord> root = session.client().root(settings.root);
  if (!root && root.error().code != Code::unknown_root) return Unexpected(root.error());
  if (!root || root->terms.empty())
    return usage("this quorum has no X.509 root " + utf8::printable(settings.root) +
                     " with a subject and scope",
                 "`quorate setup tls` makes one, and --root names another");
  QUORATE_TRY(const ListRoot lists, fetch_lists(session.client(), ""));

  const std::string policy = session.fetch_policy();
  const changes::Head& head = session.fetch_heads({front_end.name}).of(front_end.name);
  const auto has = [&](const std::string& title) {
    return policy::without_sections(policy, {title}) != policy;
  };
  // A card chooses its name, which must not lead into a group such as `operators`.
  if (!head.ever.contains({changes::Field::group, front_end.name}) &&
      (has("group " + front_end.name) || has("profile " + front_end.name) ||
       front_end.name == changes::operators_group || front_end.name == changes::timers_group))
    return usage("the policy uses the name " + front_end.name + " already",
                 "give `quorate-acme init` another --name");
  std::vector<std::string> urls = policy::front_ends_in(policy);
  if (std::ranges::count(urls, origin->url) == 0) urls.push_back(origin->url);
  std::string sections = policy::group_section(front_end.name) +
                         policy::front_end_profile(settings) +
                         policy::renewal_profile(lists.record.root, urls);
  // A second front end must not undo what the operators have made of the profile.
  if (!has("profile " + settings.profile) || !settings.dns.empty() || !settings.identity.empty())
    sections += policy::orders_profile(settings);
  QUORATE_TRY(changes::Entry admitted,
              changes::admit(front_end.name, head, &front_end, {{{front_end.name}, {"acme"}}}));
  return session.propose(
      {changes::policy_entry(policy::with_sections(policy, sections)), std::move(admitted)},
      params.proposal);
}

CommandResult<ChangeResults> propose_successor(ChangeSession& session,
                                               const SuccessorParams& params) {
  QUORATE_TRY(const ceremony::EpochRecord old, session.client().root(params.root));
  QUORATE_TRY(const ceremony::EpochRecord next, session.client().root(params.by));
  if (old.purpose != next.purpose)
    return usage(old.root + " and " + next.root +
                     " have different purposes, so one root can't replace the other",
                 "`quorate root list` shows the roots and their purposes");
  const std::string policy = session.fetch_policy();
  std::string from = params.renewals_from;
  for (const policy::SectionText& text : policy::split_sections(policy)) {
    if (!from.empty() || text.title() != "successor " + old.root) continue;
    QUORATE_TRY(settings::Section before, text.parse());
    if (before.text("by").value_or("") == next.root)
      from = before.text("renewals_from").value_or("");
  }
  std::optional<std::uint64_t> from_s;
  if (!from.empty()) {
    QUORATE_TRY(from_s, policy::time_as_typed(from, now_s()));
  }
  return propose_policy(
      session, policy::with_sections(policy, policy::successor_text(old.root, next.root, from_s)),
      params.proposal);
}

}  // namespace quorate::operations
