#include "client/operations/setup/new_quorum.h"

#include <fcntl.h>

#include <algorithm>
#include <thread>

#include "client/home/files.h"
#include "client/operations/changes/joint_requests.h"
#include "client/operations/changes/link.h"
#include "client/operations/join/join.h"
#include "client/operations/login/known_hosts.h"
#include "client/operations/setup/renewal.h"
#include "client/revocation/next_bundle.h"
#include "platform/os/durable.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/policy/usual_policy.h"
#include "proto/statement/statement.h"

namespace quorate::operations {
namespace {

constexpr std::uint64_t first_bundle_lifetime_s = 366 * saved_lifetime_s;

Unexpected<CommandError> not_yet(std::string message) {
  return command_error({Code::timed_out, std::move(message)});
}

// Repeats a step that needs the other operators, for up to an hour. A mistake of this one ends it.
CommandResult<Done> wait_for_others(const Observer& observer,
                                    const std::function<CommandResult<Done>()>& step) {
  using std::chrono::seconds;
  const auto began = std::chrono::steady_clock::now();
  for (std::string last;;) {
    CommandResult<Done> done = step();
    if (done || done.error().exit == Exit::usage || done.error().exit == Exit::internal)
      return done;
    const auto waited = std::chrono::steady_clock::now() - began;
    if (waited > seconds(3600)) {
      done.error().next = "run the same command again to resume";
      return done;
    }
    std::string line = "waiting: " + done.error().what;
    for (const NodeOutcome& node : done.error().nodes)
      line += "\n  " + node.node + "  " + formatted(node);
    if (waited > seconds(5) && line != std::exchange(last, line)) observer.note(line);
    std::this_thread::sleep_for(std::chrono::milliseconds(waited < seconds(5) ? 200 : 2000));
  }
}

// The same with new connections each time, since nodes turn away a client that they don't know yet.
CommandResult<Done> wait_with_client(
    const ClientOptions& options, const Observer& observer,
    const std::function<CommandResult<Done>(Client&, const QuorumSnapshot&)>& step) {
  return wait_for_others(observer, [&]() -> CommandResult<Done> {
    const QuietObserver quiet;
    QUORATE_TRY(Client client, Client::open(options, quiet));
    QuorumSnapshot snapshot;
    QUORATE_CHECK(list_roots(client, &snapshot));
    return step(client, snapshot);
  });
}

// The operator's key is not the one that logs in to servers, which may be in a forwarded agent.
CommandResult<Joined> join_as_operator(const home::Home& home, const Observer& observer,
                                       const NewOperatorParams& params) {
  if (!encoding::is_name(params.name))
    return usage("--as takes " + std::string(encoding::name_rule));
  QUORATE_TRY(const home::Defaults before, home::load_defaults(home));
  if (before.key && !before.admin_key && !params.key && before.key->filename() != "operator")
    return usage("the home " + display(home.folder()) +
                     " has an everyday key, but an operator needs a separate key",
                 "name a new one with --key, or another home with --home");
  JoinParams joining{{home.folder()},
                     params.name,
                     params.key ? params.key : before.key.value_or(home.folder() / "operator")};
  joining.may_prompt_passphrase = params.may_prompt_passphrase;
  QUORATE_TRY(Joined joined, join(joining, observer));
  QUORATE_CHECK(set_defaults(home, {{"admin_key", joined.key.string()}}));
  return joined;
}

CommandResult<Done> trust_hosts(const home::QuorumLink& link, const Observer& observer) {
  QUORATE_TRY(const std::vector<std::string> lines, read_host_authorities(home::format(link)));
  return add_known_hosts(lines, {}, observer);
}

NodeEntries entries_of_card(const wire::SignedNodeCard& node) {
  const wire::NodeCard& node_card = node.card;
  return {"the card of " + node_card.name,
          node_card.quorum,
          {{node_card.name, node_card.operator_name, node_card.address, node_card.identity,
            node_card.cosigner}},
          {node.signed_card}};
}

CommandResult<changes::QuorumSettings> settings_of(const NewQuorumParams& params) {
  if (!encoding::is_name(params.quorum))
    return usage("a quorum's name must consist of " + std::string(encoding::name_rule));
  const std::size_t count = params.hosts.size();
  changes::QuorumSettings settings{
      params.quorum, "", params.threshold.value_or(static_cast<std::uint16_t>(count / 2 + 1)), {}};
  QUORATE_TRY(settings.domain, policy::domain_as_typed(params.domain));
  if (count < 2 || count > statement::evidence_limit)
    return usage("--hosts takes 2 to 16 hosts; you need three to survive a failure");
  if (settings.threshold > count)
    return usage("--threshold is more than the number of hosts, which is " + std::to_string(count),
                 "lower --threshold, or add nodes to --hosts");
  for (const std::string& typed : params.hosts) {
    QUORATE_TRY(changes::Host host, changes::parse_host(typed));
    if (std::ranges::any_of(settings.hosts, [&](const changes::Host& other) {
          return other.name == host.name || other.address == host.address;
        }))
      return usage("the host " + host.name + " has the same name or address as another in --hosts",
                   "NAME=HOST:PORT gives each its own");
    settings.hosts.push_back(std::move(host));
  }
  std::ranges::sort(settings.hosts, {}, &changes::Host::name);
  return settings;
}

class Founding {
 public:
  Founding(const ClientOptions& options, const Observer& observer, const NewQuorumParams& params,
           changes::QuorumSettings settings, std::vector<Machine> machines, Joined own)
      : options_(options),
        observer_(observer),
        params_(params),
        settings_(std::move(settings)),
        machines_(std::move(machines)),
        home_(std::move(own.home.home)),
        own_(std::move(own.card)) {}

  CommandResult<NewQuorum> run() {
    // Afterwards nobody may be listed again, since they may have been dismissed.
    const bool is_founded = home::is_there(state("founded"));
    QUORATE_CHECK(exchange_offers());
    if (!is_founded) QUORATE_CHECK(list_founders());
    QUORATE_CHECK(create_roots(is_founded));
    const EpochRecord& trust =
        *std::ranges::find(roots_, purpose(statement::Kind::bundle), &EpochRecord::purpose);
    QUORATE_TRY(const std::string policy, policy::usual_policy(settings_.domain, min_operators()));
    QUORATE_TRY(const statement::Statement first, changes::first_change(offers_, trust, policy));
    if (!is_founded) {
      for (const Machine& machine : machines_) QUORATE_CHECK(machine.follow(trust.root_id()));
      QUORATE_CHECK(sign_first_change(trust, first));
      for (const Machine& machine : machines_) QUORATE_CHECK(machine.set_operator(own_));
      QUORATE_CHECK(home::write_file(state("founded"), "", 0644, home::Existing::replace));
    }
    QUORATE_CHECK(sign_first_bundle());
    return finish(first);
  }

 private:
  Path state(const std::string& name) const { return home_.folder() / "setup" / name; }
  bool is_leader() const { return offers_.front().operator_card == own_; }
  const Machine* machine_of(const changes::Host& host) const {
    const auto found = std::ranges::find(
        machines_, host.name, [](const Machine& candidate) { return candidate.host().name; });
    return found == machines_.end() ? nullptr : &*found;
  }
  std::vector<std::string> operators() const {
    std::vector<std::string> names;
    for (const changes::Offer& offer : offers_) names.push_back(offer.operator_card.name);
    return names;
  }
  std::size_t min_operators() const {
    return changes::min_operators(operators(), settings_.threshold);
  }
  Result<changes::ReadOffer> stored_offer(const changes::Host& host) const {
    QUORATE_TRY(const std::string text,
                home::read_file(state(host.name + ".offer"), wire::card_file_limit));
    return changes::parse_offer(text, settings_, host);
  }
  Status store_offer(const changes::Host& host, const std::string& text) const {
    return home::write_file(state(host.name + ".offer"), text, 0644, home::Existing::replace);
  }

  CommandResult<Done> show_own_offer(const Machine& machine) const {
    QUORATE_TRY(const changes::OfferedCards cards, machine.create(settings_.quorum, own_));
    QUORATE_TRY(changes::ReadOffer offer,
                changes::parse_offer(changes::format_offer(settings_, now_s(), cards), settings_,
                                     machine.host()));
    // The others may have the earlier one.
    if (auto earlier = stored_offer(machine.host()); earlier && earlier->node == offer.node &&
                                                     earlier->operator_card == own_ &&
                                                     earlier->timer_card == offer.timer_card)
      offer = *std::move(earlier);
    QUORATE_CHECK(store_offer(machine.host(), offer.text));
    return machine.set_operator(own_, offer.text);
  }

  CommandResult<Done> take_offer(const changes::Host& host) const {
    const auto digits_of = [](const std::string& code) {
      std::string digits = in_lower_case(code);
      std::erase_if(digits, [](char c) { return hex_value(c) < 0; });
      return digits;
    };
    QUORATE_TRY(const ed25519::SigningKey identity, home::load_identity(home_.identity()));
    for (std::string text;;) {
      QUORATE_TRY(const std::string typed, params_.call("Type the code for " + host.name + ": "));
      QUORATE_CHECK(wait_for_others(observer_, [&]() -> CommandResult<Done> {
        Result<std::string> fetched = rpc::fetch_offer(host.address, identity, options_.timeout());
        if (!fetched) return not_yet(fetched.error().message);
        text = *std::move(fetched);
        return Done{};
      }));
      if (digits_of(typed) != digits_of(changes::offer_code(text))) {
        observer_.warn("That is not the code of the node at " + host.address.text() +
                       ". Have it read out again. If it still differs, stop: somebody else is "
                       "answering at that address.");
        continue;
      }
      const Result<changes::ReadOffer> offer = changes::parse_offer(text, settings_, host);
      if (!offer)
        return usage(offer.error().message, "agree on the settings, and run the command again");
      // That would lower the number of operators who must agree to a revocation.
      if (offer->operator_card.name == own_.name)
        return usage(host.name + " names you as its operator",
                     "if it is yours, name all your machines in one command; if not, its operator "
                     "needs another --as");
      observer_.note(host.name + " is run by " + offer->operator_card.name + ".");
      QUORATE_CHECK(store_offer(host, text));
      return Done{};
    }
  }

  CommandResult<Done> confirm_weaknesses() const {
    std::string screen;
    if (const std::size_t people = min_operators(); people < settings_.threshold) {
      screen = "WARNING: several nodes have one operator, so " +
               (people == 1 ? "one person alone" : std::to_string(people) + " people") +
               " can admit anybody, revoke anybody and have anything signed, and so can whoever "
               "steals their laptops. That is for trying Quorate out.\n";
    }
    if (settings_.threshold == offers_.size()) screen += std::string(no_spare_member) + "\n";
    return screen.empty() ? Done{} : observer_.confirm({screen, "accept", params_.is_confirmed});
  }

  // The roster is written last, and from then on the offers are final.
  CommandResult<Done> exchange_offers() {
    const bool are_final = home::is_there(home_.roster());
    for (const Machine& machine : machines_) {
      if (!are_final) QUORATE_CHECK(show_own_offer(machine));
      QUORATE_TRY(const changes::ReadOffer own, stored_offer(machine.host()));
      if (own.operator_card != own_)
        return usage("the set-up in this home was begun with another operator name, key or machine",
                     "give the same options as before");
      if (machines_.size() < settings_.hosts.size())
        observer_.note("Read out the code for " + machine.host().name + ": " +
                       changes::offer_code(own.text));
    }
    RosterAddition nodes;
    for (const changes::Host& host : settings_.hosts) {
      if (!are_final && machine_of(host) == nullptr) QUORATE_CHECK(take_offer(host));
      QUORATE_TRY(const changes::ReadOffer offer, stored_offer(host));
      offers_.push_back(offer);
      nodes.entries.push_back(entries_of_card(offer.node_card));
    }
    if (are_final) return Done{};
    if (const auto entries = changes::first_entries(offers_, ""); !entries)
      return usage("two operators or timers share a name or a key: " + entries.error().message);
    QUORATE_CHECK(confirm_weaknesses());
    QUORATE_CHECK(add_to_roster(home_, nodes));
    return Done{};
  }

  CommandResult<Done> list_founders() const {
    if (now_s() >= changes::founding_time(offers_) + statement::max_request_lifetime_s)
      return usage("this set-up began more than seven days ago",
                   "everybody must start again: " + manual_page("docs/start/deploy.md"));
    std::set<ed25519::Point> others;
    for (const changes::Offer& offer : offers_) others.insert(offer.operator_card.identity);
    others.erase(own_.identity);
    for (const Machine& machine : machines_) {
      QUORATE_TRY(const changes::ReadOffer own, stored_offer(machine.host()));
      QUORATE_CHECK(machine.set_operator(own_, own.text, others));
    }
    return Done{};
  }

  // Each operator opens it at their own node, which then takes part for whoever leads.
  CommandResult<EpochRecord> create_root(Client& client, const QuorumSnapshot& snapshot,
                                         const ceremony::Proposal& proposal,
                                         const Signers& signers) const {
    std::vector<std::string> unopened;
    for (const changes::Offer& offer : offers_) {
      const rpc::Description* const node = snapshot.of(offer.node);
      if (node != nullptr &&
          std::ranges::count(node->ceremonies, proposal, &rpc::DescribedCeremony::proposal) > 0)
        continue;
      unopened.push_back(node_name(client.roster(), offer.node));
      if (offer.operator_card != own_) continue;
      QUORATE_TRY(const auto responses,
                  call_step(client, {offer.node}, signers.endorsements.at(id(proposal))));
      if (auto refused = refusals_of(responses, "your node does not take part yet"))
        return Unexpected(*std::move(refused));
    }
    if (!unopened.empty()) return not_yet("the same set-up has not begun at " + joined(unopened));
    // The own node has a share only from a ceremony that this operator has signed.
    const Result<EpochRecord> record = client.known_roots().find(proposal.root);
    if (record && std::ranges::all_of(offers_, [&](const changes::Offer& offer) {
          return snapshot.has_share(offer.node, *record);
        }))
      return *record;
    if (is_leader()) return lead_ceremony(client, snapshot, {proposal, signers});
    return not_yet(offers_.front().operator_card.name + "'s command has yet to create the roots");
  }

  CommandResult<Done> create_roots(bool is_founded) {
    QUORATE_TRY(const Client client, Client::open(options_, observer_));
    UsualRootsParams usual{};
    usual.domain = settings_.domain;
    usual.without = {"tls"};
    QUORATE_TRY(const std::vector<RootParams> wanted, usual_roots(usual, client.roster()));
    std::vector<ceremony::Proposal> proposals;
    std::vector<ceremony::call::Open> openings;
    for (const RootParams& root : wanted) {
      QUORATE_TRY(proposals.emplace_back(), changes::founding_proposal(offers_, settings_.threshold,
                                                                       root.name, root.purpose));
      openings.push_back({encode(proposals.back()), {}});
    }
    Signers signers;
    if (!is_founded) QUORATE_CHECK(sign_proposals(client, signers, std::move(openings)));
    for (const ceremony::Proposal& proposal : proposals) {
      QUORATE_CHECK(wait_with_client(
          options_, observer_,
          [&](Client& fresh, const QuorumSnapshot& snapshot) -> CommandResult<Done> {
            QUORATE_TRY(EpochRecord root, is_founded
                                              ? fresh.root(proposal.root)
                                              : create_root(fresh, snapshot, proposal, signers));
            roots_.push_back(std::move(root));
            return Done{};
          }));
    }
    return Done{};
  }

  CommandResult<Done> sign_first_change(const EpochRecord& trust,
                                        const statement::Statement& first) const {
    const QuietObserver quiet;
    QUORATE_TRY(const Client signer, Client::open(options_, quiet));
    LoadedRequest own{{statement::encode(first), {}}, first};
    QUORATE_CHECK(
        is_leader()
            ? add_evidence(signer, first, {}, own.request)
            : add_approval(signer, {.file = {}, .expires = "7d", .is_confirmed = true}, own));
    statement::Request& request = own.request;
    return wait_with_client(
        options_, observer_,
        [&](Client& client, const QuorumSnapshot& /*snapshot*/) -> CommandResult<Done> {
          QUORATE_TRY(const Inboxes inboxes, Inboxes::open(client));
          const signing::PendingId id = statement::request_id(own.request.statement);
          for (const signing::PendingEntry& copy :
               stored_by_members(inboxes.call(inbox_call_for(id)), trust, id)) {
            for (const statement::Evidence& proof :
                 signing::request_in(copy.pending).value_or(statement::Request()).evidence)
              request.evidence.push_back(proof);
          }
          request = changes::first_request(first, request.evidence, offers_, now_s());
          // Until the change is in force, a node keeps only its own operator's signature and the
          // proposer's.

          std::vector<std::string> names;
          for (const Machine& machine : machines_) names.push_back(machine.host().name);
          if (signing::has_sound_requester(signing::without_approvals(request)))
            inboxes.bring(trust, request, names);
          QUORATE_CHECK(changes::check_all_approve(first, request.evidence, offers_, now_s()));
          if (!client.followed_root()) return not_yet("too few nodes follow " + trust.root);
          QUORATE_TRY(const auto session, ChangeSession::open(client));
          QUORATE_TRY(const ChangeResult result, session->complete({request, first}));
          if (result.failure) return Unexpected(*result.failure);
          for (const revocation::Holders& holders : result.outcome.holders) {
            if (!holders.absent.empty())
              return not_yet(holders.absent.front().member + ": " +
                             holders.absent.front().why.message);
          }
          return Done{};
        });
  }

  // Everybody derives the same bundle, so nobody has to read it.
  CommandResult<Done> sign_first_bundle() const {
    const std::string draft = revocation::draft(nullptr, roots_, settings_.quorum);
    const Result<Bytes> payload =
        revocation::next_bundle(with_lifetime(draft, first_bundle_lifetime_s), "the first bundle",
                                {nullptr, roots_, {}, changes::founding_time(offers_)});
    QUORATE_CHECK(payload);
    return wait_with_client(
        options_, observer_,
        [&](Client& client, const QuorumSnapshot& /*snapshot*/) -> CommandResult<Done> {
          QUORATE_TRY(const bool is_published, follow_own_bundles(client));
          if (is_published) return Done{};
          QUORATE_TRY(const auto requests,
                      fetch_all_waiting(client, [](const auto& root, const auto&) {
                        return fits_purpose(statement::Kind::bundle, root.purpose);
                      }));
          const auto same = std::ranges::find_if(requests, [&](const WaitingRequest& candidate) {
            const auto* const bundle =
                std::get_if<statement::Bundle>(&candidate.loaded.statement.body);
            return bundle != nullptr && bundle->payload == *payload;
          });
          if (same != requests.end()) {
            const bool has_signed =
                is_leader() || std::ranges::count(same->summary.approved_by, own_.name) > 0;
            // Another operator may be publishing it at this moment.
            if (!has_signed || same->summary.state != wire::PendingState::waiting) {
              if (const auto done =
                      approve_jointly(client, *same, {.file = {}, .is_confirmed = true});
                  !done)
                return not_yet(done.error().what);
            }
          } else if (is_leader()) {
            const EpochRecord& root =
                *std::ranges::find(roots_, purpose(statement::Kind::bundle), &EpochRecord::purpose);
            QUORATE_TRY(const statement::Statement statement,
                        new_statement(root, {statement::Kind::bundle, "", saved_lifetime_s,
                                             statement::Bundle{*payload}}));
            QUORATE_TRY(const statement::Request request, make_request(client, statement, {}));
            QUORATE_TRY(const Inboxes inboxes, Inboxes::open(client));
            inboxes.bring(root, request);
          }
          return not_yet("the other operators have yet to sign the first trust bundle");
        });
  }

  CommandResult<NewQuorum> finish(const statement::Statement& first) const {
    QUORATE_TRY(Client client, Client::open(options_, observer_));
    QUORATE_TRY(const home::QuorumLink link, make_link(client, settings_.domain));
    const std::vector<std::string> all = operators();
    const std::set<std::string> names(all.begin(), all.end());
    NewQuorum done{{names.begin(), names.end()},
                   wire::check_code(changes::quorum_fingerprint(first, roots_)),
                   home::format(link),
                   params_.folder.value_or(settings_.quorum + "-public"),
                   ""};
    QUORATE_CHECK(trust_hosts(link, observer_));
    SetUpRoots files{.folder = done.folder};
    for (const EpochRecord& root : roots_) files.roots.push_back({root, true});
    QUORATE_CHECK(write_public_files(client, settings_.domain, files));
    // The leader's timer signs the first list. Several at once would each have to merge the
    // others'.
    QUORATE_CHECK(wait_with_client(
        options_, observer_,
        [&](Client& /*client*/, const QuorumSnapshot& snapshot) -> CommandResult<Done> {
          const rpc::Description* const own =
              snapshot.of(std::ranges::find(offers_, own_, &changes::Offer::operator_card)->node);
          if (is_leader() || (own != nullptr && !own->health.lists.empty())) return Done{};
          return not_yet(offers_.front().operator_card.name +
                         "'s timer has yet to sign the first revocation list");
        }));
    for (const Machine& machine : machines_) {
      QUORATE_TRY(const std::string left, machine.start_timer(done.link));
      done.left_to_do += left;
    }
    return done;
  }

  const ClientOptions& options_;
  const Observer& observer_;
  const NewQuorumParams& params_;
  const changes::QuorumSettings settings_;
  const std::vector<Machine> machines_;
  const home::Home home_;
  const wire::PersonCard own_;
  std::vector<changes::Offer> offers_;  // in the order of the hosts
  std::vector<EpochRecord> roots_;
};

// Returns the lines that say what to do with them.
CommandResult<std::string> write_cards(const changes::Host& host,
                                       const changes::OfferedCards& cards) {
  std::string files;
  std::string codes;
  for (const std::string& text : {cards.operator_card, cards.timer}) {
    QUORATE_TRY(const wire::PersonCard person_card, wire::parse_person_card(text));
    if (person_card.name == host.name)
      return usage("a node and its operator need different names",
                   "choose another name with --as, or give the node one with NAME=HOST:PORT");
    QUORATE_CHECK(
        home::write_file(person_card.name + ".card", text, 0644, home::Existing::replace));
    files += person_card.name + ".card ";
    codes += "\n  " + person_card.name + "  " + wire::check_code(person_card);
  }
  QUORATE_CHECK(home::write_file(host.name + ".card", cards.node, 0644, home::Existing::replace));
  return "Send " + files + "and " + host.name + ".card to an operator, who runs\n  quorate admit " +
         files + "--group operators\nRead the operators these check codes:" + codes;
}

}  // namespace

CommandResult<NewQuorum> set_up_quorum(const ClientOptions& options, const Observer& observer,
                                       const NewQuorumParams& params) {
  if (!options.nodes.empty())
    return usage("--nodes has no meaning here", "to name your own node, use --node, without the s");
  QUORATE_TRY(changes::QuorumSettings settings, settings_of(params));
  QUORATE_TRY(std::vector<Machine> machines, Machine::choose(settings.hosts, params.machines));
  QUORATE_TRY(const home::Home home,
              home::Home::locate(options.home, home::Environment::of_process()));
  const Path state = home.folder() / "setup";
  if (home::is_there(home.roster()) &&
      !home::is_there(state / (machines.front().host().name + ".offer")))
    return usage("the home " + display(home.folder()) + " belongs to a quorum already",
                 "name another with --home");
  QUORATE_CHECK(home::make_folder(state));
  const OpenFile lock(::open(state.c_str(), O_RDONLY | O_CLOEXEC));
  if (!lock_file(lock, IfLocked::give_up))
    return usage("another set-up is running in this home",
                 "if several nodes are yours, name them all in one command: --ssh A,B,C");
  observer.note("Any " + std::to_string(settings.threshold) + " of " +
                std::to_string(settings.hosts.size()) + " nodes will sign for " + settings.domain +
                ". The names of the quorum and its nodes are permanent.");
  QUORATE_TRY(Joined own, join_as_operator(home, observer, params));
  return Founding(options, observer, params, std::move(settings), std::move(machines),
                  std::move(own))
      .run();
}

CommandResult<std::string> set_up_node(const ClientOptions& options, const Observer& observer,
                                       NewNodeParams params) {
  if (!options.nodes.empty())
    return usage("--nodes has no meaning here",
                 "leave it out: the argument HOST names the new node");
  QUORATE_TRY(const home::QuorumLink link, home::parse_link(params.link));
  QUORATE_TRY(const changes::Host host, changes::parse_host(params.host));
  if (link.roster.find(host.name) != nullptr)
    return usage("the quorum already has a node " + host.name,
                 "a new node needs a name of its own: NAME=HOST");
  params.machines.nodes = {host.name};
  QUORATE_TRY(const std::vector<Machine> machines, Machine::choose({host}, params.machines));
  const Machine& machine = machines.front();
  QUORATE_CHECK(observer.confirm(
      {"The link has the check code " + check_code(link) +
           ". Whoever made it could control your node.\n"
           "Have a threshold of operators read you their check code, from `quorate link`.\n",
       "trust", params.is_confirmed}));
  QUORATE_TRY(const CreatedHome new_home, make_home({options.home, {home::format(link)}}));
  QUORATE_CHECK(quorum_domain(new_home.home, link.domain));
  QUORATE_CHECK(trust_hosts(link, observer));
  QUORATE_TRY(const Joined own, join_as_operator(new_home.home, observer, params));
  QUORATE_TRY(const changes::OfferedCards cards, machine.create(link.roster.quorum, own.card));
  QUORATE_TRY(const wire::SignedNodeCard node, wire::parse_node_card(cards.node));
  QUORATE_CHECK(machine.set_operator(own.card));
  QUORATE_TRY(const std::string advice, write_cards(host, cards));
  observer.note(advice + "\nand the node's identity:\n  " + to_hex(node.card.identity.bytes()) +
                "\nwaiting for the operators to admit them");

  QUORATE_CHECK(wait_with_client(
      options, observer,
      [&](Client& client, const QuorumSnapshot& /*snapshot*/) -> CommandResult<Done> {
        if (!client.is_operator()) return not_yet(params.name + " is not in the group operators");
        QUORATE_TRY(const auto session, ChangeSession::open(client));
        if (session->root().root_id() != link.followed_root)
          return usage(
              "the nodes follow a different root from the one in the link",
              "ask an operator for the link that `quorate link` prints, and give it with --to");
        if (!session->fetch_heads({host.timer_name()}).of(host.timer_name()).is_present())
          return not_yet(host.timer_name() + " is not admitted");
        return Done{};
      }));
  QUORATE_CHECK(machine.follow(link.followed_root));
  // Only now: most nodes of a roster must describe a root before it is pinned, and this one has
  // none.
  QUORATE_CHECK(add_to_roster(new_home.home, {{entries_of_card(node)}}));
  const auto bring_changes = [&](Client& client,
                                 const QuorumSnapshot& /*snapshot*/) -> CommandResult<Done> {
    const auto details = client.node_details().find(node.card.identity);
    if (details != client.node_details().end() && !details->second.caller.groups.empty())
      return Done{};
    QUORATE_CHECK(ChangeSession::open(client));
    return not_yet("this computer is copying the people and the policy to " + host.address.text());
  };
  QUORATE_CHECK(wait_with_client(options, observer, bring_changes));
  QUORATE_TRY(const std::string left, machine.start_timer(home::format(link)));
  return left + host.name +
         " runs, and holds no share yet. Next, an operator runs\n  quorate root reshare --all "
         "--replace OLD=" +
         host.name + ".card --wait\nand you and the others run `quorate approve --all`.\n";
}

}  // namespace quorate::operations
