#include "client/operations/changes/joint_requests.h"

#include <algorithm>

#include "client/changes/change_screen.h"
#include "client/home/request_file.h"
#include "client/operations/roots/accept.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/changes/governing.h"
#include "proto/statement/statement.h"

namespace quorate::operations {
namespace {

// By the fingerprints of all keys that they ever had.
CommandResult<std::map<std::string, std::set<std::string>>> owners_of_keys(Client& client) {
  QUORATE_TRY(const auto session, ChangeSession::open(client));
  QUORATE_TRY(const changes::Heads* const heads, session->fetch_all());
  std::map<std::string, std::set<std::string>> owners;
  for (const auto& [name, head] : heads->all()) {
    for (const std::string& key : values_of(head.ever, changes::Field::key))
      owners[ssh::PublicKey::fingerprint_of_blob(bytes_of(key))].insert(name);
  }
  QUORATE_TRY(const auto roots, client.roots());
  for (const ceremony::EpochRecord& root : roots)
    owners[root.public_key().fingerprint()].insert("THE ROOT " + root.root);
  return owners;
}

// The values of the entries that this operator's own `revoke` would make for the people among
// `added`.
CommandResult<std::set<std::string>> entries_of_people(
    const Client& client, const ListRoot& root,
    const std::vector<statement::RevocationEntry>& added) {
  ToRevoke people{.targets = {}, .calls = false, .searches_first = true};
  for (const statement::RevocationEntry& entry : added) {
    if (entry.type == statement::RevocationType::person && !certificate_in(entry) &&
        !is_clock_mark(entry))
      people.targets.push_back("person:" + entry.value);
  }
  if (people.targets.empty()) return std::set<std::string>();
  // The search's warnings are meant for somebody who has typed these names.
  const QuietObserver quiet;
  QUORATE_TRY(Client searcher, Client::open(client.options(), quiet));
  QUORATE_TRY(const NamedEntries found,
              entries_of(searcher, *root.trust_store, people, root.answers));
  std::set<std::string> values;
  for (const statement::RevocationEntry& entry : found.entries) values.insert(entry.value);
  return values;
}

// Marks what a proposer may have slipped in beside a leaver's keys and certificates.
CommandResult<std::string> format_with_owners(
    Client& client, const ListRoot& root, const std::vector<statement::RevocationEntry>& added) {
  using Type = statement::RevocationType;
  const auto is_certificate = [](const statement::RevocationEntry& entry) {
    return entry.type == Type::serial || certificate_in(entry);
  };
  std::map<std::string, std::set<std::string>> owners;
  if (std::ranges::count(added, Type::key, &statement::RevocationEntry::type) > 0) {
    QUORATE_TRY(owners, owners_of_keys(client));
  }
  CommandResult<std::set<std::string>> expected;
  if (std::ranges::any_of(added, is_certificate)) expected = entries_of_people(client, root, added);
  std::string text;
  for (const statement::RevocationEntry& entry : added) {
    text += format_entry(entry);
    if (entry.type == Type::key)
      text += "          the key of " +
              joined_or(owners[entry.value], "nobody whom `quorate people` has listed") + "\n";
    if (is_certificate(entry) && expected && !expected->contains(entry.value))
      text += "          NOT found among the valid certificates of anybody named here\n";
  }
  if (!expected)
    text += "WARNING: could NOT check whose certificates these are: " +
            printable(expected.error().what) +
            "\nLook them up with `quorate certs` before you approve.\n";
  return text;
}

// What the list adds. A whole list is too long for anybody to find that in it.
CommandResult<std::string> format_additions(Client& client, const WaitingRequest& waiting,
                                            const Bytes& payload) {
  QUORATE_TRY(statement::RevocationContents list, statement::parse_revocation(payload));
  QUORATE_TRY(const ListRoot root, fetch_lists(client, waiting.root.root));
  const auto newest = root.lists->lists().newest(waiting.root.root_id());
  for (const revocation::SignedList* stored_list : newest)
    list.entries = changes::added_entries(list, stored_list->contents.entries);
  const bool is_replaced = !newest.empty() && newest.front()->contents.number >= list.number;
  if (is_replaced) {
    const statement::Entries& listed = root.lists->lists().entries(waiting.root.root_id());
    // The same revocation ends a little earlier if it was proposed earlier.
    std::erase_if(list.entries, [&](const statement::RevocationEntry& entry) {
      const std::uint64_t until = listed.find(entry.type, entry.value).until;
      return entry.until <= now_s() || (until > now_s() && until + saved_lifetime_s >= entry.until);
    });
    if (list.entries.empty()) return std::string();
  }
  QUORATE_TRY(std::string text, format_with_owners(client, root, list.entries));
  if (is_replaced) {
    return rejection(CommandCode::list_replaced,
                     "another list was signed first, so the request " +
                         signing::short_id(waiting.summary.id) +
                         " is void, and this is NOT revoked:\n" + text.substr(0, text.size() - 1),
                     "run `quorate revoke` for it again");
  }
  if (!batches_named(list).empty())
    text += "WARNING: it has new batches of X.509 certificates, whose content is not shown.\n";
  return "a revocation list until " + statement::utc(list.next_update) +
         (text.empty() ? ", which adds nothing.\n"
                       : ", which adds:\n" + text +
                             "You can't undo this, and an entry may stay listed after it expires. "
                             "`quorate certs` shows who owns a certificate.\n");
}

// A node that did not help to sign a bundle still lists its request as waiting.
CommandResult<Done> check_bundle_is_new(Client& client, const std::string& id,
                                        const Bytes& payload) {
  QUORATE_TRY(const statement::BundleContents bundle, statement::parse_bundle(payload));
  QUORATE_CHECK(follow_own_bundles(client));
  QUORATE_TRY(const home::TrustStore stored_trust, home::TrustStore::open(client.home()));
  if (stored_trust.newest_bundle() == nullptr ||
      stored_trust.newest_bundle()->contents.version < bundle.version)
    return Done{};
  // A new home's chain begins with the newest bundle, so it can't tell whether an older one is
  // void.
  if (bundle.version < stored_trust.chain()->links().front().contents.version)
    return rejection(CommandCode::already_signed,
                     "a newer bundle than the one in the request " + id + " is published",
                     "`quorate trust show` shows the newest");
  for (const auto& link : stored_trust.chain()->links()) {
    if (link.envelope.payload == payload)
      return rejection(CommandCode::already_signed,
                       "the bundle of the request " + id + " is published",
                       "nothing is left to approve; `quorate trust show` shows the newest");
  }
  return rejection(CommandCode::stale,
                   "another trust bundle was signed first, so the request " + id + " is void",
                   "propose it again if `quorate trust show` lacks something; `quorate decline " +
                       id + "` takes it off your list");
}

CommandResult<Approval> finish_jointly(Client& client, const WaitingRequest& waiting,
                                       LoadedRequest loaded) {
  fetch_approvals(client, waiting.root, loaded.request);
  const Path file = pending_file(client, loaded.request);
  QUORATE_CHECK(home::write_request(file, loaded.request, home::Existing::replace));
  QUORATE_TRY(Completion done,
              complete_request(client, {.file = file, .is_forced = true}, std::move(loaded)));
  const auto* const bundle = std::get_if<StoredTrust>(&done);
  if (bundle == nullptr) return Approval(std::move(done));
  QUORATE_TRY(PublishedBundle published, publish_signed_bundle(client, bundle->result.target));
  return Approval(std::move(published));
}

template <typename T>
CommandResult<Approval> as_approval(CommandResult<T> result) {
  if (!result) return Unexpected(std::move(result).error());
  return Approval(*std::move(result));
}

// For `approve --all`, which is also how a revocation ends: its list may have expired or failed.
CommandResult<Done> warn_of_unrevoked(Client& client, const std::set<std::string>& dismissed) {
  if (dismissed.empty()) return Done{};
  const CommandResult<ListRoot> root = fetch_lists(client, "");
  QUORATE_TRY(const auto roots, client.roots());
  if (!root && std::ranges::count(roots, statement::purpose(statement::Kind::revocation),
                                  &ceremony::EpochRecord::purpose) > 0) {
    CommandError error = root.error();
    error.what.insert(0, "dismissed " + joined(dismissed) +
                             ", but could NOT check whether they are also revoked: ");
    error.next = "`quorate revoke --list` shows who is revoked";
    return Unexpected(std::move(error));
  }
  std::vector<std::string> names;
  for (const std::string& name : dismissed) {
    if (!root || root->lists->lists()
                         .entries(root->record.root_id())
                         .find(statement::RevocationType::person, name)
                         .until <= now_s())
      names.push_back(name);
  }
  if (!names.empty())
    client.observer().warn(
        "only dismissed, so their certificates stay valid until `quorate revoke`: " +
        joined(names));
  return Done{};
}

// A request that is ready still needs somebody to finish it.
bool waits_for(const std::string& person, const signing::PendingSummary& summary) {
  if (summary.state == wire::PendingState::signed_ ||
      std::ranges::count(summary.declined, person, &wire::Declined::person) > 0)
    return false;
  return summary.state == wire::PendingState::ready ||
         (summary.requester != person && std::ranges::count(summary.approved_by, person) == 0);
}

CommandResult<Done> accept_at_own_nodes(
    const Client& client, const ApprovalParams& params,
    const std::function<void(const CommandResult<Approval>&)>& report) {
  QUORATE_TRY(const ssh::PublicKey key, operator_key(client, params.key));
  ClientOptions options = client.options();
  options.nodes.clear();
  for (const home::Node& node : own_nodes(client, key)) options.nodes.push_back(node.name);
  if (options.nodes.empty())
    return command_error(
        {Code::too_few_nodes,
         "no node that answers has you as its operator, so you can't approve a change or ceremony"},
        "start your node, or leave this to the other operators");
  QUORATE_TRY(Client of_own, Client::open(options, client.observer()));
  QUORATE_TRY(const Path file, client.home().approver_key(params.key));
  QUORATE_TRY(const std::vector<OperatorResult> results,
              accept_all_ceremonies(of_own, {.ceremony = "",
                                             .key = file,
                                             .followed_root = client.followed_root(),
                                             .on_failure = [&](const CommandError& error) {
                                               report(Unexpected(error));
                                             }}));
  AcceptedCeremonies accepted;
  for (const OperatorResult& result : results) accepted.ids.push_back(result.id);
  if (!results.empty()) report(Approval(std::move(accepted)));
  return Done{};
}

}  // namespace

CommandResult<Approval> approve_jointly(Client& client, const WaitingRequest& waiting,
                                        ApprovalParams params) {
  const std::string id = signing::short_id(waiting.summary.id);
  const std::string opening =
      waiting.summary.requester.value_or("Somebody") + " proposes, in the request " + id + ", ";
  if (const auto* const list =
          std::get_if<statement::RevocationList>(&waiting.loaded.statement.body)) {
    QUORATE_TRY(const std::string additions, format_additions(client, waiting, list->payload));
    if (additions.empty())
      return rejection(CommandCode::already_signed,
                       "everything that the request " + id + " names is on the revocation list",
                       "the same `quorate revoke` checks again that nothing is missing");
    params.screen = opening + additions;
  }
  if (const auto* const bundle = std::get_if<statement::Bundle>(&waiting.loaded.statement.body))
    QUORATE_CHECK(check_bundle_is_new(client, id, bundle->payload));
  QUORATE_TRY(const ssh::PublicKey own, operator_key(client, params.key));
  if (is_requester(waiting.loaded.request, own))
    return finish_jointly(client, waiting, waiting.loaded);
  LoadedRequest loaded = waiting.loaded;
  if (waiting.summary.state == wire::PendingState::signed_) {
    QUORATE_CHECK(add_approval(client, params, loaded));
  } else {
    QUORATE_TRY(const ApprovedAtNodes approved, approve_waiting(client, waiting, params));
    if (approved.delivered.summary.state == wire::PendingState::waiting)
      return rejection(
          CommandCode::pending,
          "the nodes have your approval, and the request " + id + " waits for more operators",
          "have them run `quorate approve " + id + "`");
  }
  return finish_jointly(client, waiting, std::move(loaded));
}

CommandResult<Approval> approve_by_id(Client& client, const std::string& digits,
                                      const ApprovalParams& params) {
  if (params.output)
    return usage("-o is for a request in a file; this approval goes to the nodes", "leave -o out");
  const CommandResult<WaitingRequest> waiting = find_waiting(client, digits);
  if (waiting && waiting->loaded.statement.kind != statement::Kind::change) {
    return client.is_operator() && changes::is_joint(waiting->loaded.statement.kind)
               ? approve_jointly(client, *waiting, params)
               : as_approval(approve_waiting(client, *waiting, params));
  }
  if (!waiting && (!client.is_operator() || waiting.error().exit == Exit::usage))
    return Unexpected(waiting.error());
  // One honest inbox is enough for a change, and the others may first need earlier changes.
  QUORATE_TRY(const auto session, ChangeSession::open(client));
  QUORATE_TRY(const auto found, session->proposals(waiting ? to_hex(waiting->summary.id) : digits));
  // Nobody would read what a single node has made up under those digits.
  if (found.size() == 1 &&
      (waiting || !params.is_confirmed || digits.size() == 2 * sizeof(signing::PendingId)))
    return as_approval(session->approve(found.front(), params));
  return rejection(CommandCode::unknown_request,
                   "the nodes do not agree on a request " + digits +
                       "; it may have expired, or another change may have replaced it",
                   "`quorate approve --all` shows what waits for you");
}

CommandResult<Done> approve_all(Client& client, const ApprovalParams& params,
                                const std::function<void(const CommandResult<Approval>&)>& report) {
  QUORATE_TRY(const auto session, ChangeSession::open(client));
  const std::string& me = client.defaults().name;
  QUORATE_TRY(const auto proposals, session->proposals(""));
  std::set<std::string> dismissed;
  for (const ChangeSession::Proposal& proposal : proposals) {
    if (!waits_for(me, proposal.summary)) continue;
    const CommandResult<ChangeResult> result = session->approve(proposal, params);
    report(as_approval(result));
    if (!result || result->failure) continue;
    for (const std::string& name : result->names) {
      if (session->known().heads().of(name).agreed.empty()) dismissed.insert(name);
    }
  }
  QUORATE_TRY(const std::vector<WaitingRequest> requests,
              fetch_all_waiting(client, [&](const auto& root, signing::PendingSummary summary) {
                // Whoever had a list signed may withhold it.
                if (fits_purpose(statement::Kind::revocation, root.purpose) &&
                    summary.state == wire::PendingState::signed_)
                  summary.state = wire::PendingState::ready;
                return waits_for(me, summary);
              }));
  // The newest list comes first: it may repeat what a void one has, which then needs no report.
  std::multimap<std::uint64_t, const WaitingRequest*, std::greater<>> by_list_number;
  for (const WaitingRequest& waiting : requests) {
    const statement::Statement& statement = waiting.loaded.statement;
    if (!changes::is_joint(statement.kind) || statement.kind == statement::Kind::change) continue;
    const auto list = requested_list(statement);
    by_list_number.emplace(list ? list->number : 0, &waiting);
  }
  for (const auto& [number, waiting] : by_list_number) {
    const CommandResult<Approval> result = approve_jointly(client, *waiting, params);
    if (result || result.error().code != CommandCode::already_signed) report(result);
  }
  if (const auto checked = warn_of_unrevoked(client, dismissed); !checked)
    report(Unexpected(checked.error()));
  return accept_at_own_nodes(client, params, report);
}

}  // namespace quorate::operations
