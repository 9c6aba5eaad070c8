#include "client/operations/doctor/examine.h"

#include <algorithm>

#include "client/changes/change_screen.h"
#include "client/home/files.h"
#include "client/home/home.h"
#include "client/home/roster_updates.h"
#include "client/operations/audit/ledgers.h"
#include "client/operations/changes/change_session.h"
#include "client/operations/dev/process.h"
#include "client/operations/join/join.h"
#include "client/operations/login/login.h"
#include "client/operations/revocation/renew_crls.h"
#include "client/operations/revocation/revoke.h"
#include "client/operations/roots/quorum_snapshot.h"
#include "client/revocation/revocable.h"
#include "client/rpc/single_calls.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/changes/governing.h"
#include "proto/ssh/key_text.h"
#include "proto/statement/x509.h"

namespace quorate::operations {
namespace {

status::FileFacts inspect_file(const Path& path) {
  std::error_code failed;
  const std::filesystem::file_status found = std::filesystem::status(path, failed);
  status::FileFacts file{utf8::printable(path.string()), std::filesystem::exists(found)};
  if (file.is_there) {
    file.mode = static_cast<unsigned>(found.permissions() & std::filesystem::perms::all);
  } else if (failed && failed != std::errc::no_such_file_or_directory) {
    file.problem = file.path + " can't be read: " + failed.message();
  }
  return file;
}

// Notes why a file that is there could not be loaded.
template <typename T>
status::FileFacts inspect_file(const Path& path, const Result<T>& loaded) {
  status::FileFacts file = inspect_file(path);
  if (file.is_there && !loaded) file.problem = utf8::printable(loaded.error().message);
  return file;
}

Path beside_key(Path key, std::string_view ending) {
  if (key.extension() == ".pub") key.replace_extension();
  return key += ending;
}

// False if there is none beside that key, or it has no principal that `is_own` takes.
bool inspect_certificate(const Path& key, const std::function<bool(const std::string&)>& is_own,
                         status::Facts& facts) {
  const Path file = beside_key(key, "-cert.pub");
  const Result<std::string> text = home::read_file(file, ssh::key_text_limit);
  if (!text) return false;
  const Result<ssh::ParsedCertificate> read = ssh::read_certificate(*text);
  if (!read || std::ranges::none_of(read->fields.principals, is_own)) return false;
  facts.certificate = {utf8::printable(file.string()),
                       utf8::printable(beside_key(key, ".pub").string()),
                       read->fields.type == ssh::CertificateType::host, read->fields.valid_after,
                       read->fields.valid_before};
  return true;
}

// For a host of which its configuration says nothing in particular. True where ssh can't be asked.
bool is_offered_by_ssh(const Path& key) {
  const Result<std::string> settings =
      dev::run("ssh", {"-G", "-o", "CanonicalizeHostname=no", "server.invalid"});
  if (!settings) return true;
  return std::ranges::any_of(split(*settings, '\n'), [&](std::string_view line) {
    return line.starts_with("identityfile ") &&
           beside_key(line, "").filename() == beside_key(key, "").filename();
  });
}

void inspect_login(const home::Home& home, const home::Defaults& defaults, status::Facts& facts) {
  const LastLogin last = load_last_login(home).value_or(LastLogin());
  if (last.issuer.empty()) return;
  const Path key =
      !last.key.empty() ? Path(last.key) : defaults.key.value_or(usual_ssh_key().value_or(Path()));
  if (inspect_certificate(
          key, [&](const std::string& principal) { return principal == last.names.principal; },
          facts))
    facts.certificate->is_offered = is_offered_by_ssh(key);
}

void inspect_key(const home::Home& home, const home::Defaults& defaults, status::Facts& facts) {
  const Result<Path> usual = home.requester_key({});
  if (!usual && !defaults.key) return;
  const Path key = defaults.key ? *defaults.key : *usual;
  facts.key = inspect_file(key);
  if (const auto text = home::read_file(beside_key(key, ".pub"), ssh::key_text_limit)) {
    if (const auto read = ssh::read_key(*text)) facts.fingerprint = read->fingerprint();
  }
  if (inspect_certificate(key, [](const std::string& /*principal*/) { return true; }, facts))
    return;
  const auto is_this_server = [&](const std::string& host) {
    return host.starts_with(defaults.name + ".") ||
           std::ranges::count(defaults.host_principals, host) > 0;
  };
  inspect_certificate("/etc/ssh/ssh_host_ed25519_key", is_this_server, facts);
}

void inspect_defaults(const home::Home& home, const home::Defaults& defaults,
                      status::Facts& facts) {
  facts.name = utf8::printable(defaults.name);
  facts.has_link = home::is_there(home.domain());
  for (const home::DefaultKey& setting : home::default_keys()) {
    const std::string root = setting.key.ends_with("_root") ? value_of(defaults, setting.key) : "";
    if (!root.empty())
      facts.default_roots.push_back({std::string(setting.key), utf8::printable(root)});
  }
  inspect_key(home, defaults, facts);
  inspect_login(home, defaults, facts);
}

void inspect_units(status::Facts& facts) {
  if (std::error_code ignored; !std::filesystem::exists("/run/systemd/system", ignored)) return;
  const auto state_of = [](const std::string& unit) {
    return dev::run("systemctl", {"show", "--value", "--property=ActiveState", unit}).value_or("");
  };
  for (const std::string target : {"multi-user", "timers", "sockets"}) {
    std::error_code failed;
    for (std::filesystem::directory_iterator
             entry("/etc/systemd/system/" + target + ".target.wants", failed),
         end;
         !failed && entry != end; entry.increment(failed)) {
      const std::string unit = utf8::printable(entry->path().filename().string());
      if (std::error_code ignored; !unit.starts_with("quorate-") || !entry->exists(ignored))
        continue;
      if (state_of(unit) == "inactive\n") facts.stopped_units.push_back(unit);
      const std::string service = Path(unit).replace_extension(".service").string();
      if (state_of(service) == "failed\n") facts.failed_units.push_back(service);
    }
  }
}

void find_leavers(Client& client, status::Facts& facts) {
  std::set<std::string> names;
  for (const status::Difference& difference : facts.quorum->differences) {
    names.insert(difference.adds.begin(), difference.adds.end());
    names.insert(difference.lacks.begin(), difference.lacks.end());
  }
  if (names.empty() || facts.quorum->newest_documents().lists.empty()) return;
  const CommandResult<ListRoot> root = fetch_lists(client, "");
  if (!root) return;  // other checks say why
  const statement::Entries& entries = root->lists->lists().entries(root->record.root_id());
  for (const std::string& name : names) {
    if (entries.find(statement::RevocationType::person, name).until > facts.now_s)
      facts.revoked.push_back(name);
  }
}

// A node that did not help to sign a list or bundle still shows its request as waiting.
bool is_superseded(const statement::Statement& request, const wire::Health& newest) {
  if (const auto* const body = std::get_if<statement::Bundle>(&request.body)) {
    const auto bundle = statement::parse_bundle(body->payload);
    return bundle && bundle->version <= newest.bundle_version;
  }
  const auto list = requested_list(request);
  return list && std::ranges::any_of(newest.lists, [&](const wire::ListHealth& stored_list) {
           return stored_list.root == request.root && stored_list.number >= list->number;
         });
}

// Where too few nodes answer for this, other checks say so.
void inspect_as_operator(Client& client, status::Facts& facts) {
  const auto is_unsigned = [](const auto& /*root*/, const signing::PendingSummary& summary) {
    return summary.state != wire::PendingState::signed_;
  };
  const wire::Health newest = facts.quorum->newest_documents();
  for (const WaitingRequest& waiting :
       fetch_all_waiting(client, is_unsigned).value_or(std::vector<WaitingRequest>())) {
    const statement::Statement& request = waiting.loaded.statement;
    if (changes::is_joint(request.kind) && !is_superseded(request, newest))
      facts.undecided.push_back(signing::short_id(waiting.summary.id));
  }
  if (const auto session = ChangeSession::open(client))
    facts.weak_profiles = changes::weak_revocation_profiles((*session)->fetch_policy(),
                                                            (*session)->root().members.threshold);
}

CommandResult<Done> query_nodes(const ClientOptions& options, const Observer& observer,
                                status::Facts& facts) {
  QUORATE_TRY(Client client, Client::open(options, observer));
  for (const std::string& line : all_ledger_copies(client).damaged)
    facts.damaged_copies.push_back(utf8::printable(line));
  QUORATE_TRY(facts.quorum, check_status(client));
  find_leavers(client, facts);
  if (client.is_operator()) inspect_as_operator(client, facts);
  if (std::ranges::any_of(facts.quorum->nodes, &status::NodeStatus::is_reachable))
    facts.expiring_keys = expiring_keys(client);
  return Done{};
}

class Trials {
 public:
  Trials(Client& client, rpc::NodeConnections& quorum,
         const std::vector<rpc::NodeDescription>& answers, status::StatusReport& report)
      : client_(client),
        nodes_(quorum, client.options().timeout()),
        answers_(answers),
        report_(report),
        folder_(client.home().trust()) {
    const Result<Path> file = client.home().requester_key({});
    if (const auto key = file ? public_half(*file) : std::nullopt) append(key_, key->blob());
  }

  void run() {
    try_own_key();
    std::vector<Root*> list_roots;
    for (Root& root : report_.roots) {
      if (!can_sign(root)) continue;
      try_for_somebody(root);
      check_members_have_lists(root);
      if (fits_purpose(Kind::revocation, root.record.purpose)) list_roots.push_back(&root);
    }
    if (list_roots.empty()) return;
    try_for_keepers(list_roots);
    if (!is_home_of_keeper(list_roots)) return;
    // A list that somebody signs meanwhile makes the first try fail.
    const std::vector<Root> before = report_.roots;
    if (try_renewal(*list_roots.front())) return;
    std::ranges::copy(before, report_.roots.begin());
    (void)try_renewal(*list_roots.front());
  }

 private:
  using Root = status::RootStatus;
  using Kind = statement::Kind;
  using Weight = status::Weight;

  // Of any other root the report has said why not.
  static bool can_sign(const Root& root) {
    return root.lifecycle.is_in_use() && root.survives() >= 0;
  }

  static void note(Root& root, Weight weight, status::NoticeCode code, std::string message) {
    root.lifecycle.notices.push_back({weight, code, "", std::move(message)});
  }

  const rpc::Description* description_of(const ed25519::Point& node) const {
    for (const rpc::NodeDescription& response : answers_) {
      if (response.node.identity == node && response.description) return &*response.description;
    }
    return nullptr;
  }

  std::vector<home::Node> triers_of(const Root& root) const {
    std::vector<home::Node> targets;
    for (std::size_t i = 0; i < root.members.size(); ++i) {
      const ed25519::Point& node = root.record.members.members[i].identity;
      const rpc::Description* description = description_of(node);
      if (root.members[i].is_usable && description != nullptr &&
          description->features.contains(encoding::trials_feature) && description->details &&
          !description->details->caller.is_guest())
        targets.push_back({root.members[i].name, node});
    }
    return targets;
  }

  // Fails with the most common refusal, if so many members refuse that the others are too few.
  Status attempt(Root& root, Kind kind, const Bytes& key = {}, const Bytes& request = {}) {
    // A real request would bring what these miss.
    constexpr auto passing =
        std::to_array({Code::approval_missing, Code::evidence_missing, Code::touch_required});
    const std::vector<home::Node> targets = triers_of(root);
    const auto responses = nodes_.try_out(
        targets, {root.record.root_id(), static_cast<std::uint8_t>(kind), key, request});
    std::map<Code, std::vector<std::size_t>> refusing;
    long spare = root.survives();
    for (std::size_t i = 0; i < responses.size(); ++i) {
      if (responses[i] || std::ranges::count(passing, responses[i].error().code) > 0) continue;
      refusing[responses[i].error().code].push_back(i);
      --spare;
    }
    if (spare >= 0 || refusing.empty()) return Done{};
    const auto& [code, indexes] = *std::ranges::max_element(
        refusing, {}, [](const auto& entry) { return entry.second.size(); });
    std::vector<std::string> names;
    for (const std::size_t index : indexes) names.push_back(targets[index].name);
    return fail(code, joined(names) + ": " + printable(responses[indexes.front()].error().message));
  }

  // Nodes that have dismissed a leaver tell them nothing, so most of the others are enough.
  void try_own_key() {
    for (Root& root : report_.roots) {
      const std::vector<home::Node> targets = triers_of(root);
      if (key_.empty() || targets.empty()) continue;
      std::vector<Status> results = nodes_.try_out(targets, {root.record.root_id(), 0, key_, {}});
      std::erase_if(results, [](const Status& result) {
        return result || result.error().code != Code::revoked;
      });
      if (2 * results.size() > targets.size())
        note(root, Weight::broken, status::NoticeCode::trial_own_key,
             "no root signs for this home; " + printable(results.front().error().message));
      return;
    }
  }

  void try_for_somebody(Root& root) {
    if (triers_of(root).size() < root.record.members.threshold &&
        !std::exchange(has_skipped_, true))
      note(root, Weight::note, status::NoticeCode::trial_skipped,
           "signing was not tried: too many members run an old version, or don't know this "
           "computer");
    const Status tried = attempt(root, Kind{});
    if (tried) return;
    const auto& [code, reason] = tried.error();
    if (code == Code::administrators_missing) {
      if (!std::exchange(lacks_administrators_, true))
        note(root, Weight::broken, status::NoticeCode::trial_administrators,
             "nobody can repair or change this root or others; " + reason);
    } else if (code == Code::requester_not_allowed) {
      note(root, Weight::note, status::NoticeCode::trial_signing,
           "nobody is allowed to use it yet; " + reason);
    } else {
      note(root, Weight::broken, status::NoticeCode::trial_signing, "it would refuse; " + reason);
    }
  }

  void check_members_have_lists(Root& root) {
    const auto has_list = [](const status::NodeStatus& node) { return !node.health.lists.empty(); };
    if (std::ranges::count_if(report_.nodes, has_list) < 2) return;  // one could make it up
    std::vector<std::string> lacking;
    for (const ceremony::Member& member : root.record.members.members) {
      const rpc::Description* description = description_of(member.identity);
      if (description != nullptr && description->health.time_s != 0 &&
          !description->checkpoint.empty() && description->health.lists.empty())
        lacking.push_back(node_name(client_.roster(), member.identity));
    }
    if (lacking.empty()) return;
    const bool are_enough = lacking.size() >= root.record.members.threshold;
    note(root, are_enough ? Weight::broken : Weight::note, status::NoticeCode::trial_holders,
         "these members hold no revocation list" +
             std::string(are_enough ? ", and would sign for revoked people: " : ": ") +
             joined(lacking));
  }

  bool has_root_for(Kind kind) const {
    return std::ranges::any_of(report_.roots, [&](const Root& root) {
      return root.lifecycle.is_in_use() && fits_purpose(kind, root.record.purpose);
    });
  }
  bool needs_krl() const { return has_root_for(Kind::ssh_user) || has_root_for(Kind::ssh_host); }

  void try_for_keepers(const std::vector<Root*>& list_roots) {
    const auto at_any = [&](const std::vector<Root*>& roots, Kind kind, const std::string& action) {
      Status tried = Done{};
      for (Root* root : roots) {
        tried = attempt(*root, kind);
        if (tried) return;
      }
      note(*roots.back(), Weight::broken, status::NoticeCode::trial_revoking,
           "nobody can " + action + "; " + tried.error().message);
    };
    at_any(list_roots, Kind::revocation, "revoke");
    if (needs_krl()) at_any(list_roots, Kind::krl, "get the KRL, so no revocation reaches sshd");
    for (Root& root : report_.roots) {
      if (can_sign(root) && !root.record.terms.empty()) at_any({&root}, Kind::crl, "get its CRL");
    }
  }

  // Its key may ask for lists, or it has made a KRL before.
  bool is_home_of_keeper(const std::vector<Root*>& list_roots) {
    if (key_.empty()) return false;
    bool is_keeper = home::is_there(folder_.krl());
    for (Root* root : list_roots) {
      const Status may = attempt(*root, Kind::revocation, key_);
      if (!may && may.error().code != Code::requester_not_allowed) return false;
      is_keeper = is_keeper || (may && std::ssize(triers_of(*root)) > root->survives());
    }
    return is_keeper;
  }

  // Returns whether all would work. What concerns no single root is noted at `first`.
  bool try_renewal(Root& first) {
    works_ = true;
    const CommandResult<Done> tried = try_list_krl_and_crls(first);
    if (!tried) note_failure(first, status::NoticeCode::trial_renewal, tried.error());
    return works_;
  }

  void note_failure(Root& root, status::NoticeCode code, const CommandError& reason) {
    works_ = false;
    note(root, Weight::broken, code,
         "`quorate revoke` would fail here: " + reason.what +
             (reason.next.empty() ? "" : "; " + reason.next));
  }

  CommandResult<Done> try_list_krl_and_crls(Root& first) {
    QUORATE_TRY(const ListRoot lists, fetch_lists(client_, ""));
    QUORATE_TRY(const auto pinned, client_.roots());
    const attestation::StoredLists& stored_lists = *lists.trust_store->lists();
    revocation::Goal goal{lists.record.root_id()};
    if (!stored_lists.name().empty()) goal.list_name = stored_lists.name();
    const auto make_plan = [&] {
      return revocation::plan_revocation(
          lists.lists->nodes(), *lists.lists, lists.lists->exchange(),
          [&]() -> Result<home::QuorumSnapshot> { return rpc::snapshot_of(pinned, lists.answers); },
          goal);
    };
    QUORATE_TRY(const revocation::Plan plan, make_plan());
    goal.entries = {{statement::RevocationType::serial, now_s() + default_lifetime_s,
                     revocation::serial_value(goal.root_id, UINT64_MAX)}};
    QUORATE_TRY(const revocation::Plan with_more, make_plan());
    QUORATE_CHECK(try_to_add(lists.record, with_more.next));
    if (const auto reason = explain_shortfall(plan.outcome, lists.record.root))
      note_failure(first, status::NoticeCode::trial_holders, *reason);
    for (const revocation::UnpinnedRoot& unpinned_root : unpinned_roots(client_, lists)) {
      if (!unpinned_root.is_certain) continue;
      note(first, Weight::broken, status::NoticeCode::trial_holders,
           "`quorate revoke` would fail here: too few nodes vouch for the root " +
               unpinned_root.name + "; start its members");
    }
    if (plan.next.copied > 0 ||
        (stored_lists.envelopes().empty() && lists.lists->lists().count() > 0)) {
      note(first, Weight::broken, status::NoticeCode::trial_renewal,
           lists.record.root +
               " has not copied the entries of other revocation roots: run `quorate revoke "
               "--renew`, and upgrade the timer's machine");
    }
    const bool has_krl = home::is_there(folder_.krl());
    QUORATE_TRY(const statement::Statement list, statement_for(lists.record, plan.next));
    try_statement(list, has_krl,
                  plan.next.batches.empty() ? std::nullopt : std::optional(Code::batch_missing));
    if (stored_lists.envelopes().empty()) return Done{};
    // They would be made of the next list, which the nodes don't hold yet.
    const bool is_outdated =
        plan.next.is_needed || !check_fresh(stored_lists.contents().back(), now_s());
    const auto excused = is_outdated ? std::optional(Code::field_not_allowed) : std::nullopt;
    QUORATE_TRY(
        const statement::Statement krl,
        new_statement(
            lists.record,
            {Kind::krl, "", default_lifetime_s,
             statement::Krl{stored_lists.number(),
                            statement::list_document(stored_lists.envelopes().front().payload)}}));
    if (needs_krl()) try_statement(krl, has_krl, excused);
    for (const ceremony::EpochRecord& root : plan.outcome.x509_roots) {
      QUORATE_TRY(const statement::Statement crl, crl_statement(lists, root, ""));
      try_statement(crl, folder_.has_crl(root.root), excused);
    }
    return Done{};
  }

  Root* find_root(const statement::RootId& id) {
    const auto found = std::ranges::find(
        report_.roots, id, [](const Root& candidate) { return candidate.record.root_id(); });
    return found == report_.roots.end() ? nullptr : &*found;
  }

  static CommandResult<statement::Statement> statement_for(const ceremony::EpochRecord& root,
                                                           const revocation::NextList& next) {
    return new_statement(root, {Kind::revocation, "", default_lifetime_s,
                                statement::RevocationList{next.payload}, next.issued});
  }

  // `next` has one more certificate. Whoever may add that must also be able to find certificates.
  CommandResult<Done> try_to_add(const ceremony::EpochRecord& record,
                                 const revocation::NextList& next) {
    Root* const root = find_root(record.root_id());
    if (root == nullptr) return Done{};
    if (!next.over_capacity.empty()) {
      note(*root, Weight::broken, status::NoticeCode::trial_revoking,
           "its list has no room for another SSH certificate");
      return Done{};
    }
    const auto is_closed = [&](const home::Node& node) {
      return std::ranges::count(description_of(node.identity)->details->caller.roles, "auditor") ==
             0;
    };
    if (std::ranges::count_if(triers_of(*root), is_closed) < record.members.threshold)
      return Done{};
    QUORATE_TRY(const statement::Statement list, statement_for(record, next));
    if (attempt(*root, Kind{}, key_, statement::encode({statement::encode(list), {}})))
      note(*root, Weight::broken, status::NoticeCode::trial_revoking,
           "this home may revoke, but would not find a person's certificates: its client lacks the "
           "role auditor");
    return Done{};
  }

  // Duties may be divided, so a home need not be allowed what it never had. And an option can name
  // a profile.
  void try_statement(const statement::Statement& statement, bool had_one,
                     std::optional<Code> excused) {
    Root* const root = find_root(statement.root_id);
    if (root == nullptr) return;
    Status tried =
        attempt(*root, Kind{}, key_, statement::encode({statement::encode(statement), {}}));
    if (!root->lifecycle.is_in_use() && !is_crl(statement.kind))
      tried = fail(Code::root_retired, "its root is turned off by a retirement or a drill");
    if (tried || tried.error().code == excused) return;
    const Code code = tried.error().code;
    const bool is_harmless =
        code == Code::profile_unknown || (code == Code::requester_not_allowed && !had_one);
    works_ = works_ && is_harmless;
    note(*root, is_harmless ? Weight::note : Weight::broken, status::NoticeCode::trial_renewal,
         "this home would get no " + std::string(statement::title(statement.kind)) + "; " +
             tried.error().message);
  }

  Client& client_;
  rpc::ConnectedNodes nodes_;
  const std::vector<rpc::NodeDescription>& answers_;
  status::StatusReport& report_;
  home::TrustFolder folder_;
  Bytes key_;  // the home's; empty if it has none, or no .pub file
  bool has_skipped_ = false;
  bool lacks_administrators_ = false;
  bool works_ = true;
};

}  // namespace

status::Facts examine(const ClientOptions& options, const Observer& observer) {
  status::Facts facts;
  facts.now_s = now_s();
  inspect_units(facts);
  const Result<home::Home> home = home::Home::locate(options.home, home::Environment::of_process());
  if (!home) {
    facts.home.problem = home.error().message;
    return facts;
  }
  facts.home = inspect_file(home->folder());
  if (!facts.home.is_there) return facts;
  const Result<ed25519::SigningKey> identity = home::load_identity(home->identity());
  const Result<home::Roster> roster = home::load_roster(*home);
  const Result<home::Defaults> defaults = home::load_defaults(*home);
  facts.identity = inspect_file(home->identity(), identity);
  facts.roster = inspect_file(home->roster(), roster);
  facts.defaults = inspect_file(home->defaults(), defaults);
  if (defaults) inspect_defaults(*home, *defaults, facts);
  if (!identity || !roster || !defaults) {
    if (!defaults && facts.defaults.problem.empty())
      facts.defaults.problem = utf8::printable(defaults.error().message);
    return facts;
  }
  if (const CommandResult<Done> queried = query_nodes(options, observer, facts); !queried)
    facts.failure = utf8::printable(queried.error().what);
  return facts;
}

CommandResult<Done> add_trials(Client& client, const std::vector<rpc::NodeDescription>& answers,
                               status::StatusReport& report) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  client.note_details(answers);
  check_following(client, report);
  Trials(client, *quorum, answers, report).run();
  return Done{};
}

}  // namespace quorate::operations
