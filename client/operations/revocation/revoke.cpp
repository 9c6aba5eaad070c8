#include "client/operations/revocation/revoke.h"

#include <algorithm>
#include <array>
#include <iomanip>
#include <sstream>

#include "client/operations/certificates/x509_root.h"
#include "client/operations/changes/change_session.h"
#include "client/operations/revocation/revocation_root.h"
#include "client/operations/signing/job.h"
#include "client/operations/trust/follow_trust.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/io/https_client.h"
#include "proto/io/ssh_keygen.h"
#include "proto/policy/acme_policy.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"
#include "proto/statement/x509.h"
#include "proto/wire/cards.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::operations {

// The revocations that subscribers have requested at ACME front ends.
struct SubscriberRequests {
  std::vector<statement::RevocationEntry> entries = {};  // of the requests that hold
  std::size_t invalid = 0;
  std::vector<std::string> failed = {};  // the URLs of front ends that did not give all answers
};

// Fetches from ACME front ends what their subscribers ask to revoke. Each front end is queried
// about every pinned X.509 root, and has ten seconds for all of its responses. Its TLS certificate
// is verified against the pinned roots and the system's. A failure is only a warning here, and is
// recorded in the result.
SubscriberRequests fetch_subscriber_requests(Client& client, const home::TrustFolder& folder,
                                             const std::vector<std::string>& urls);

// The options and entries of one run of `quorate revoke`. While a list waits for approvals, the
// home stores the order as requests/HASH.revoke, where HASH is the hash of that list. The list
// itself shows neither the options, nor whose certificates it has, nor what is left for the next
// list.
struct RevocationOrder {
  RevokeParams params;  // the home keeps neither `signing` nor the typed targets
  std::vector<statement::RevocationEntry> entries = {};
  std::size_t targets = 0;  // so many of the first entries were named
  bool is_guessed = false;  // from a list that another home asked for

  bool is_renewal() const { return targets == 0 && !is_guessed; }
};

namespace {

using revocation::Goal;
using revocation::Outcome;
using statement::RevocationEntry;

using Shortfall = revocation::Outcome::Shortfall;

void warn_of_outcome(const revocation::Outcome& outcome, const Observer& observer) {
  if (outcome.copied > 0)
    observer.warn("entries copied from the lists of other revocation roots: " +
                  std::to_string(outcome.copied));
  if (outcome.has_begun_batches)
    observer.warn(
        "the revocation list stores certificates in batches from now on: a timer that runs an "
        "older release can still renew it, "
        "but can no longer make CRLs");
  std::set<std::string> older;
  for (const revocation::Holders& holders : outcome.holders)
    older.insert(holders.of_older_release.begin(), holders.of_older_release.end());
  if (!older.empty())
    observer.warn("these nodes run an older release, which may forget a revocation in a reshare: " +
                  joined(std::vector(older.begin(), older.end())));
}

// The first failure is the command's; the others are shown as well.
void add_failure(Revocation& out, CommandError problem, const Observer& observer) {
  if (out.failure) {
    observer.explain(problem);
  } else {
    out.failure = std::move(problem);
  }
}

void evaluate_outcome(Revocation& out, const RevocationOrder& order, const Observer& observer) {
  std::optional<CommandError> shortfall = explain_shortfall(out.outcome, out.root.root);
  if (!shortfall) return;
  const Shortfall which = out.outcome.shortfall();
  // These two would say that the list is in force.
  const bool is_in_force =
      !out.outcome.holders.empty() && out.outcome.entered.size() >= order.targets;
  if (out.failure && !is_in_force && which >= Shortfall::too_few_ledgers) return;
  const bool is_waived = (which == Shortfall::too_few_holders && order.is_renewal()) ||
                         (order.params.allows_gaps &&
                          (which == Shortfall::too_few_ledgers || which == Shortfall::in_doubt));
  if (is_waived) {
    observer.warn("WARNING: " + shortfall->what);
  } else {
    add_failure(out, *std::move(shortfall), observer);
  }
}

// No holders are counted for a root that this home could not pin. Returns whether there is none.
bool evaluate_unpinned(const Client& client, const ListRoot& root, const RevocationOrder& order,
                       Revocation& out) {
  const auto unpinned = unpinned_roots(client, root);
  for (const revocation::UnpinnedRoot& unpinned_root : unpinned) {
    CommandError problem{Exit::too_few, CommandCode::too_few_holders,
                         "too few nodes vouch for the root " + unpinned_root.name +
                             ", so it may STILL SIGN for what the revocation list names",
                         "run the same command again when its members answer, or in a home that "
                         "knows that root"};
    if (unpinned_root.is_certain && !order.is_renewal()) {
      add_failure(out, std::move(problem), client.observer());
    } else {
      client.observer().warn("WARNING: " + problem.what + "; " + problem.next);
    }
  }
  return unpinned.empty();
}

// Step 6. A renewal that got no new list still makes the CRLs of the present one.
void write_results(Client& client, const ListRoot& root, const RevokeParams& params,
                   Revocation& out) {
  const Observer& observer = client.observer();
  const auto newest = root.lists->lists().newest(root.record.root_id());
  out.list = newest.front()->contents;
  out.entries = entries_of(root.lists->lists(), *newest.front()).size();
  if (!root.lists->exchange().stored()) return;  // the files would be of an older list
  if (const auto written = write_copy(*root.trust_store, params.to); !written)
    add_failure(out, written.error(), observer);
  if (out.failure && (newest.size() > 1 || !check_fresh(out.list, now_s()))) return;
  const std::vector<attestation::Envelope>& stored = root.trust_store->lists()->envelopes();
  if (stored.empty() ||
      statement::list_document(stored.front().payload) != newest.front()->document) {
    return add_failure(
        out,
        rejection(Code::field_not_allowed,
                  "this home has refused the newest revocation list, so no CRL is made from it",
                  "the warning above says why")
            .value(),
        observer);
  }
  const CrlParams crls{out.outcome.x509_roots, out.outcome.entered, params.signing.credentials,
                       params.crl_profile, params.to};
  if (auto problem = renew_crls(client, root, crls, out.crls))
    add_failure(out, *std::move(problem), observer);
  root.trust_store->folder().drop_unnamed_batches();
}

Path order_file(const home::Home& home, const statement::Hash& list) {
  return home.requests() / (to_hex(list) + ".revoke");
}

template <typename Order>
auto flags_of(Order& order) {
  auto& params = order.params;
  return std::array{&order.is_guessed,         &params.what.skips_ledgers,
                    &params.what.takes_issued, &params.what.keeps_servers,
                    &params.allows_gaps,       &params.wants_batches};
}

Status keep_order(const home::Home& home, const statement::Hash& list,
                  const RevocationOrder& order) {
  const RevokeParams& params = order.params;
  std::error_code ignored;
  const std::string to = params.to ? std::filesystem::absolute(*params.to, ignored).string() : "";
  std::ostringstream text;
  for (const bool* flag : flags_of(order)) text << *flag << ' ';
  text << params.valid_s << ' ' << std::quoted(params.crl_profile) << ' ' << std::quoted(to) << ' '
       << order.targets << ' ' << order.entries.size() << '\n';
  for (const statement::RevocationEntry& entry : order.entries)
    text << name(entry.type) << ' ' << entry.until << ' ' << std::quoted(entry.value) << '\n';
  for (const std::string& name : params.what.spared)
    text << "except 0 " << std::quoted(name) << '\n';
  return home::write_file(order_file(home, list), text.str(), 0600, home::Existing::replace);
}

CommandResult<Revocation> run_revocation(Client& client, ListRoot& root,
                                         const RevocationOrder& order, Goal goal,
                                         const LookUp& look_up) {
  const RevokeParams& params = order.params;
  goal.valid_s = params.valid_s;
  goal.wants_batches = params.wants_batches;
  const bool is_revocation = goal.signing == Goal::Signing::always;
  RevocationRun run =
      execute_revocation_goal(client, root, std::move(goal), params.signing, look_up);
  if (run.pending) {
    if (const Status stored = keep_order(client.home(), *run.pending, order); !stored)
      client.observer().warn(stored.error().message);
  }
  Revocation out{root.record, root.trust_store->list_of(root.record.root_id())};
  out.signature = std::move(run.signature);
  out.is_shared = client.followed_root().has_value();
  out.outcome = std::move(run.outcome);
  out.failure = std::move(run.failure);
  const bool has_list = !root.lists->lists().newest(root.record.root_id()).empty();
  if (out.failure && (!has_list || (is_revocation && out.outcome.lists_signed == 0)))
    return Unexpected(*std::move(out.failure));
  warn_of_outcome(out.outcome, client.observer());
  // Of several failures, a full list comes first.
  const bool knows_all_roots =
      out.outcome.over_capacity.empty() && evaluate_unpinned(client, root, order, out);
  evaluate_outcome(out, order, client.observer());
  if (has_list) write_results(client, root, params, out);
  out.is_complete = !out.failure && out.outcome.shortfall() == Shortfall::none && knows_all_roots &&
                    !params.what.skips_ledgers && !order.is_guessed;
  return out;
}

// If nodes refuse the list with the subscribers' entries, it is still renewed without them.
CommandResult<Revocation> renew_with(Client& client, ListRoot& root, const RevokeParams& params,
                                     const revocation::Admitted& admitted) {
  RevocationOrder order{params, admitted.entries};
  order.params.wants_batches = params.wants_batches || admitted.wants_batches;
  CommandResult<Revocation> out =
      run_revocation(client, root, order, {{}, admitted.entries, Goal::Signing::when_due}, {});
  if (admitted.entries.empty() || (out && !out->outcome.failure)) return out;
  CommandError error = out ? *out->failure : out.error();
  if (error.exit != Exit::refused) return out;
  QUORATE_TRY(Revocation plain,
              run_revocation(client, root, {params}, {{}, {}, Goal::Signing::when_due}, {}));
  error.what = "the certificates that subscribers asked to revoke are NOT revoked: " + error.what;
  if (std::ranges::count(error.nodes, Code::field_not_allowed, &NodeOutcome::code) > 0)
    error.next =
        "this requester's profile needs `adds = \"x509\"`: " + manual_page("docs/use/acme.md");
  add_failure(plain, std::move(error), client.observer());
  plain.is_complete = false;
  return plain;
}

// While another list waits for approvals: signs none that would void it.
CommandResult<Revocation> postpone_renewal(Client& client, ListRoot& root,
                                           const RevokeParams& params, std::size_t requested) {
  client.observer().note("a revocation waits for approvals, so no other list is signed now");
  QUORATE_TRY(Revocation out,
              run_revocation(client, root, {params}, {{}, {}, Goal::Signing::when_needed}, {}));
  if (requested > 0)
    add_failure(
        out,
        rejection(CommandCode::pending,
                  std::to_string(requested) +
                      " certificates that subscribers asked to revoke are NOT revoked, "
                      "because another revocation waits for approvals",
                  "have an operator run `quorate approve --all`; the next run then adds them")
            .value(),
        client.observer());
  return out;
}

CommandResult<Revocation> renew_for_subscribers(Client& client, ListRoot& root,
                                                const RevokeParams& params, bool is_postponed) {
  const SubscriberRequests requests =
      fetch_subscriber_requests(client, root.trust_store->folder(), params.front_ends);
  const Path last_list = client.home().folder() / "subscribers-list-time";
  const std::uint64_t last_s =
      whole_number(home::read_file(last_list, 32).value_or("")).value_or(0);
  const revocation::Admitted admitted =
      revocation::admit_subscribers(root.lists->lists(), requests.entries,
                                    {root.record.root_id(), now_s(), params.gap_s, last_s});
  const std::size_t held_back = is_postponed ? admitted.entries.size() : 0;
  QUORATE_TRY(Revocation out, is_postponed ? postpone_renewal(client, root, params, held_back)
                                           : renew_with(client, root, params, admitted));
  const auto is_entered = [&](const statement::RevocationEntry& entry) {
    return root.lists->lists().entries(root.record.root_id()).find(entry.type, entry.value).until >
           0;
  };
  if (std::ranges::any_of(admitted.entries, is_entered))
    QUORATE_CHECK(
        home::write_file(last_list, std::to_string(now_s()), 0600, home::Existing::replace));
  out.subscribers = LeftRequests{admitted.postponed + held_back, admitted.over_capacity,
                                 requests.invalid, requests.failed};
  if (admitted.over_capacity > 0) {
    add_failure(
        out,
        {Exit::refused, Code::list_full,
         std::to_string(admitted.over_capacity) + " certificates that subscribers asked to revoke "
                                                  "are NOT revoked, because the list is half full",
         "`quorate revoke --renew --batch` makes room for 100,000 of each root, and "
         "`quorate revoke FILE` can use the other half"},
        client.observer());
  }
  if (!requests.failed.empty()) {
    add_failure(out,
                {Exit::too_few, Code::unreachable,
                 "the list is in force, but may lack what subscribers have asked to revoke at " +
                     joined(requests.failed),
                 "start that front end; the next run adds its pending revocations"},
                client.observer());
  }
  out.is_complete = out.is_complete && !out.failure && admitted.postponed == 0;
  return out;
}

constexpr std::size_t largest_order = std::size_t{64} * 1024 * 1024;

CommandResult<Signature> sign_with_approval(Client& client, const ceremony::EpochRecord& record,
                                            const statement::Statement& statement,
                                            const ListSigning& signing) {
  QUORATE_TRY(statement::Request request, make_request(client, statement, signing.credentials));
  const statement::Approval approval{statement::request_id(request.statement),
                                     statement.root_id,
                                     now_s(),
                                     statement.not_after,
                                     {}};
  Bytes evidence;
  append(evidence, statement::encode(approval));
  QUORATE_TRY(const std::vector<ssh::Sshsig> signatures,
              io::sign_each_with_ssh_keygen(std::string(statement::approval_namespace),
                                            *signing.admin_key, std::vector<Bytes>{evidence}));
  append(evidence, signatures.front().blob());
  QUORATE_CHECK(
      statement::add_evidence(request, {statement::approval_evidence, std::move(evidence)}));
  return sign(client, record, statement, request, std::nullopt);
}

CommandResult<attestation::Envelope> sign_list(Client& client, const ListRoot& root,
                                               const revocation::NextList& next,
                                               const ListSigning& signing, RevocationRun& run) {
  if (signing.is_forbidden)
    return rejection(CommandCode::list_incomplete,
                     "the list is in force, but the ledgers show further names or certificates of "
                     "the people on it, which are NOT revoked",
                     "unless its proposer left them out with --keep-servers or --except, run the "
                     "same `quorate revoke` again");
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(root.record.root));
  QUORATE_TRY(
      statement::Statement statement,
      new_statement(record, {statement::Kind::revocation, signing.profile, default_lifetime_s,
                             statement::RevocationList{next.payload}, next.issued}));
  CommandResult<Signature> signature =
      signing.admin_key ? sign_with_approval(client, record, statement, signing)
                        : sign_joint(client, record, statement, signing.credentials);
  if (!signature) {
    if (signature.error().code == CommandCode::pending)
      run.pending = statement::list_document(next.payload);
    return Unexpected(std::move(signature).error());
  }
  note_others(client.observer(), *signature);
  run.signature = *std::move(signature);
  return envelope_of(record, statement, *run.signature);
}

// The code that tells client/revocation whether another list could help.
Code cause_of(const CommandError& problem) {
  if (problem.code == CommandCode::pending) return Code::approval_missing;
  for (const Code code : {Code::administrator_needed, Code::list_full, Code::batch_missing,
                          Code::field_not_allowed}) {
    if (std::ranges::count(problem.nodes, code, &NodeOutcome::code) > 0) return code;
  }
  return problem.exit == Exit::too_few ? Code::too_few_nodes : Code::internal;
}

CommandError explained(const Error& failure) {
  if (failure.code == Code::list_full) {
    return rejection(
               Code::list_full, failure.message,
               "each node's operator stops the node and runs `quorate-node list free`; then revoke "
               "again what is missing from `quorate revoke --list`")
        .value();
  }
  if (failure.code == Code::io)
    return command_error(failure,
                         "free some disk space for the home, and run the same command again")
        .value();
  if (failure.code != Code::busy) return command_error(failure).value();
  return {Exit::too_few, CommandCode::too_few_holders, failure.message,
          "run the command again; `quorate audit show` shows who asks for the other lists"};
}

CommandError over_capacity(const Outcome& outcome) {
  const statement::RevocationEntry& first = outcome.over_capacity.front();
  std::string next = "wait until entries expire: `quorate revoke --list` shows when";
  if (certificate_in(first)) {
    next =
        "run the command again with --batch, which makes room for 200,000 certificates of a root";
  } else if (statement::is_certificate_entry(first)) {
    next = "revoke the key that these certificates are for: `quorate revoke KEY.pub`";
  }
  return rejection(Code::list_full,
                   "the revocation list has no room for " +
                       std::to_string(outcome.over_capacity.size()) +
                       " entries, which are NOT revoked; the first is " + first.value,
                   std::move(next))
      .value();
}

CommandError too_few_holders(const Outcome& outcome, const std::string& list_root) {
  CommandError out{Exit::too_few, CommandCode::too_few_holders, "",
                   "when those nodes answer, run the same command again"};
  std::vector<std::string> roots;
  for (const revocation::Holders& holders : outcome.holders) {
    if (holders.are_enough()) continue;
    roots.push_back(holders.root.root + " (" + std::to_string(holders.counted.size()) + " of the " +
                    std::to_string(holders.needed()) + " needed)");
    for (const auto& [member, reason] : holders.absent) {
      if (std::ranges::count(out.nodes, member, &NodeOutcome::node) > 0) continue;
      const bool does_not_trust =
          reason.code == Code::unknown_root || reason.code == Code::signature_invalid;
      out.nodes.push_back(
          {member, reason.code,
           does_not_trust ? "it does not trust the lists of " + list_root : reason.message});
      if (does_not_trust) {
        out.next = "`quorate root show " + list_root + " --format ssh > " + list_root +
                   ".pub`; the operator of " + member +
                   " stops it and runs `quorate-node list trust DIR " + list_root +
                   ".pub`; then run the same command again";
      } else if (reason.code == Code::unknown_kind) {
        out.next =
            "remove the person at the identity provider now; upgrade those nodes, and run the same "
            "command again";
      } else if (reason.code == Code::handover_pending) {
        out.next = "`quorate root handover " + holders.root.root + "`, then the same command again";
      }
    }
  }
  out.what =
      "too few members hold the revocation list, so these roots may STILL SIGN for what it "
      "names: " +
      joined(roots);
  return out;
}

CommandError too_few_ledgers(const Outcome& outcome) {
  const revocation::Gap& gap = outcome.found.gaps.front();
  if (gap.lacks_people) {
    return {Exit::too_few, CommandCode::too_few_ledgers,
            "the list is in force, but the person may have other names: " + gap.why,
            "run the same command again as a client with the role auditor. If that does not help, "
            "upgrade those nodes, "
            "and move audit/NODE.* out of the home; --allow-gaps accepts the risk"};
  }
  const std::size_t more = outcome.found.gaps.size() - 1;
  return {
      Exit::too_few, CommandCode::too_few_ledgers,
      "the list is in force, but certificates may be missing from it: " + gap.why +
          (more > 0 ? " (and " + std::to_string(more) + " more such gaps)" : ""),
      "run the same command again when those nodes answer, as a client with the role auditor or "
      "with copies of their ledgers in the home; --allow-gaps accepts the risk"};
}

struct UncertainMatchText {
  std::string problem;
  std::string advice;
};

UncertainMatchText describe_doubt(const revocation::UncertainMatch& doubt) {
  std::vector<std::string> claims;
  for (const auto& [node, person] : doubt.ledgers) claims.push_back(node + " says " + person);
  const std::string command = "`quorate revoke " + shell_argument(doubt.certificate) + "`";
  if (doubt.is_refused) {
    return {"nodes now refuse " + doubt.certificate +
                " too, whose certificates are NOT revoked: " + joined(claims),
            "if that is the same person, " + command +
                "; if not, the operators give that subject a name of its own: " +
                manual_page("docs/use/revoke.md")};
  }
  if (!statement::is_certificate_entry(doubt.entry)) {
    return {doubt.certificate + " may be the same person, and is NOT revoked: " + joined(claims),
            "if so, " + command + "; if not, add --except " +
                shell_argument(printable(doubt.entry.value))};
  }
  return {"the ledgers disagree about whose certificate " + doubt.certificate +
              " is, and it is NOT revoked: " + joined(claims),
          "if it should be revoked, " + command + "; --allow-gaps accepts every doubt and gap"};
}

// Lists every doubt with its advice, so that one more run can settle them all.
CommandError in_doubt(const Outcome& outcome) {
  constexpr std::size_t max_shown = 20;
  const std::vector<revocation::UncertainMatch>& doubts = outcome.found.in_doubt;
  std::string message = "the list is in force, but ";
  if (doubts.size() == 1) {
    const UncertainMatchText text = describe_doubt(doubts.front());
    return rejection(CommandCode::in_doubt, message + text.problem, text.advice).value();
  }
  message += std::to_string(doubts.size()) + " names or certificates are in doubt:";
  for (std::size_t i = 0; i < std::min(doubts.size(), max_shown); ++i) {
    const UncertainMatchText text = describe_doubt(doubts[i]);
    message.append("\n  ").append(text.problem).append("\n    ").append(text.advice);
  }
  if (doubts.size() > max_shown) message += "\n  --json lists the others";
  return rejection(CommandCode::in_doubt, message, "decide about each, and run the command again")
      .value();
}

// None if it is missing or damaged.
std::optional<RevocationOrder> stored_order(const home::Home& home, const statement::Hash& list) {
  using Type = statement::RevocationType;
  std::istringstream text(home::read_file(order_file(home, list), largest_order).value_or(""));
  RevocationOrder order{{}};
  RevokeParams& params = order.params;
  std::string to;
  std::size_t count = 0;
  for (bool* flag : flags_of(order)) text >> *flag;
  text >> params.valid_s >> std::quoted(params.crl_profile) >> std::quoted(to) >> order.targets >>
      count;
  if (!text) return std::nullopt;
  if (!to.empty()) params.to = to;
  statement::RevocationEntry entry{};
  for (std::string type_name; text >> type_name >> entry.until >> std::quoted(entry.value);) {
    if (type_name == "except") params.what.spared.push_back(entry.value);
    for (const auto type : {Type::key, Type::person, Type::request, Type::serial}) {
      if (name(type) == type_name) order.entries.push_back({type, entry.until, entry.value});
    }
  }
  if (order.entries.size() != count || order.targets > count) return std::nullopt;
  return order;
}

constexpr std::chrono::seconds front_end_answers_within(10);

struct SubscribedRoot {
  std::string name;
  x509::Issuer issuer;
};

// In PEM; empty if neither the home nor a node has it.
std::string anchor_of(Client& client, const home::TrustFolder& folder,
                      const ceremony::EpochRecord& record) {
  const std::string file =
      home::read_file(folder.root_certificate(record.root), 2 * x509::certificate_limit)
          .value_or("");
  const auto documents = x509::documents_in(x509::certificate_label, bytes_of(file));
  if (documents && !documents->empty())
    return x509::pem(x509::certificate_label, documents->front());
  const auto stored = fetch_x509_root(client, record, root_certificate_wait);
  return stored ? x509::pem(x509::certificate_label, stored->der) : std::string();
}

void check_requests(const std::vector<Bytes>& requests, const SubscribedRoot& root,
                    const std::string& url, const Observer& observer, SubscriberRequests& out) {
  std::size_t invalid = 0;
  std::string first;
  for (const Bytes& request : requests) {
    auto entry = revocation::entry_for_subscriber(request, root.name, root.issuer, now_s());
    if (entry) {
      out.entries.push_back(*std::move(entry));
    } else if (entry.error().code != Code::expired && invalid++ == 0) {
      first = entry.error().message;
    }
  }
  if (invalid == 0) return;
  out.invalid += invalid;
  observer.warn("WARNING: the ACME front end " + url + " has " + std::to_string(invalid) +
                " invalid revocation requests, which are skipped. It may be faulty or malicious: "
                "ask the subscribers before revoking by hand; the first: " +
                printable(first));
}

Result<std::vector<Bytes>> fetch_waiting(io::Connection& connection, const std::string& url) {
  QUORATE_TRY(const io::Page page, connection.get(url, revocation::waiting_answer_limit));
  Result<std::vector<Bytes>> requests = revocation::decode_waiting(page.body);
  if (!requests) return fail(requests.error().code, url + ": " + requests.error().message);
  return requests;
}

// One root's failure does not keep it from asking about the others.
Status call_front_end(const std::string& url, const std::vector<SubscribedRoot>& roots,
                      const std::string& anchors, const Observer& observer,
                      SubscriberRequests& out) {
  if (roots.empty())
    return fail(Code::unknown_root,
                "this home knows no X.509 root to ask the ACME front end about; `quorate root "
                "list` fetches the roots");
  const std::atomic<bool> is_stopping{false};
  io::Connection connection("", io::Connection::Clock::now() + front_end_answers_within,
                            is_stopping);
  connection.trust_also(anchors);
  connection.allow_http();  // each request is checked here
  std::optional<Error> failure;
  for (const SubscribedRoot& root : roots) {
    const std::string page = url + "/revocations/" + root.name;
    const Result<std::vector<Bytes>> requests = fetch_waiting(connection, page);
    if (requests) {
      check_requests(*requests, root, page, observer, out);
    } else if (!failure) {
      failure = requests.error();
    }
  }
  if (failure) return Unexpected(*std::move(failure));
  return Done{};
}

// Whether a renewal now would void a list that waits for approvals, and can wait itself.
bool is_list_awaited(Client& client, const ListRoot& root) {
  const auto newest = root.lists->lists().newest(root.record.root_id());
  const auto waiting = fetch_all_waiting(
      client, [&](const auto& record, const signing::PendingSummary& /*summary*/) {
        return record.root == root.record.root;
      });
  return waiting && !newest.empty() &&
         std::ranges::any_of(*waiting, [&](const WaitingRequest& candidate) {
           const auto list = requested_list(candidate.loaded.statement);
           return list && revocation::must_leave_waiting(newest.front()->contents, *list, now_s());
         });
}

// Carries changes between the nodes. A timer also learns the ACME front ends from the policy; an
// operator's list with their entries would need approvals.
CommandResult<Done> carry_changes(Client& client, RevokeParams& params) {
  QUORATE_TRY(const auto session, ChangeSession::open(client));
  if (!params.front_ends.empty() || client.is_operator()) return Done{};
  params.front_ends = policy::front_ends_in(session->fetch_policy());
  return session->check_enough_follow();
}

CommandResult<Revocation> renew(Client& client, ListRoot& root, RevokeParams params) {
  const bool is_shared = client.followed_root().has_value();
  CommandResult<Done> carried = is_shared ? carry_changes(client, params) : Done{};
  const bool is_postponed = is_shared && is_list_awaited(client, root);
  const auto run = [&] {
    if (!params.front_ends.empty())
      return renew_for_subscribers(client, root, params, is_postponed);
    return is_postponed ? postpone_renewal(client, root, params, 0)
                        : renew_with(client, root, params, {});
  };
  QUORATE_TRY(Revocation out, run());
  if (carried) return out;
  CommandError error = std::move(carried).error();
  error.what.insert(0,
                    "changes were NOT carried between the nodes, and no ACME front end in the "
                    "policy was contacted: ");
  if (error.exit == Exit::refused)
    error.next = "ask an operator to admit this client to the group timers";
  add_failure(out, std::move(error), client.observer());
  out.is_complete = false;
  return out;
}

// Spares somebody the question if the nodes that answer would all refuse their key afterwards.
CommandResult<Done> check_may_request_lists(const Client& client, const ListRoot& root,
                                            const ListSigning& signing) {
  const Result<Path> file = client.home().requester_key(signing.credentials.key);
  const std::optional<ssh::PublicKey> key = file ? public_half(*file) : std::nullopt;
  if (!key || signing.admin_key || signing.credentials.token) return Done{};
  std::vector<home::Node> members;
  for (const auto& [identity, details] : client.node_details()) {
    if (details.follows && root.record.members.find(identity) != nullptr)
      members.push_back({node_name(client.roster(), identity), identity});
  }
  const auto results =
      root.lists->nodes().try_out(members, {root.record.root_id(),
                                            static_cast<std::uint8_t>(statement::Kind::revocation),
                                            key->blob(),
                                            {}});
  const auto refuses = [](const Status& result) {
    return !result && result.error().code == Code::requester_not_allowed;
  };
  if (results.size() < root.record.members.threshold || !std::ranges::all_of(results, refuses))
    return Done{};
  return rejection(CommandCode::refused, "the policy does not let you revoke", "ask an operator");
}

// Somebody who returned under a new name may still be called by the old one.
CommandResult<Done> check_no_target_is_an_account(ChangeSession& session,
                                                  std::vector<std::string> arguments) {
  std::erase_if(arguments, std::not_fn(wire::is_person_name));
  const changes::Heads& heads = session.fetch_heads(arguments);
  for (const std::string& argument : arguments) {
    for (const std::string& owner : heads.names_with({changes::Field::account, argument})) {
      if (std::ranges::count(arguments, owner) == 0)
        return usage(
            argument + " is the account of " + owner,
            "write " + owner + " for that person, or person:" + argument + " for the name");
    }
  }
  return Done{};
}

// Proposes it for the shared people among the entries. Returns why it is not in force.
std::optional<CommandError> dismiss_revoked(ChangeSession& session, const RevokeParams& params,
                                            const std::vector<RevocationEntry>& entries) {
  std::set<std::string> names;
  for (const RevocationEntry& entry : entries) {
    if (entry.type == statement::RevocationType::person && wire::is_person_name(entry.value))
      names.insert(entry.value);
  }
  const changes::Heads& heads = session.fetch_heads({names.begin(), names.end()});
  if (const auto fetched = session.check_enough_follow(); !fetched) return fetched.error();
  changes::Entries drafts;
  for (const std::string& name : names) {
    if (!heads.of(name).agreed.empty()) drafts.push_back({changes::EntryType::person, name});
  }
  if (drafts.empty()) return std::nullopt;
  session.client().observer().note("This also proposes the change:");
  // The operator has just agreed to revoke them, which is more. The dismissal expires with the
  // list's request, or a late approver would take it for the whole revocation.
  const auto results = session.propose(
      std::move(drafts),
      {.key = params.signing.credentials.key, .is_confirmed = true, .ttl_s = saved_lifetime_s});
  if (!results) return results.error();
  for (const ChangeResult& result : *results) {
    if (result.failure) return result.failure;
  }
  return std::nullopt;
}

}  // namespace

CommandResult<Revocation> revoke(Client& client, const RevokeParams& params) {
  QUORATE_TRY(ListRoot root, fetch_lists(client, params.signing.root, FullHome::go_on));
  if (params.what.targets.empty()) return renew(client, root, params);
  ToRevoke to_revoke = params.what;
  std::unique_ptr<ChangeSession> session;
  std::optional<CommandError> not_dismissed;  // must not keep anybody off the list
  if (client.is_operator()) {
    to_revoke.searches_first = true;
    if (auto opened = ChangeSession::open(client)) {
      session = *std::move(opened);
      QUORATE_CHECK(check_no_target_is_an_account(*session, to_revoke.targets));
    } else {
      not_dismissed = std::move(opened).error();
    }
  } else if (to_revoke.calls && client.followed_root()) {
    QUORATE_CHECK(check_may_request_lists(client, root, params.signing));
  }
  QUORATE_TRY(NamedEntries named, entries_of(client, *root.trust_store, to_revoke, root.answers));
  // With --until they are meant to come back.
  if (session && to_revoke.until.empty())
    not_dismissed = dismiss_revoked(*session, params, named.entries);
  const RevocationOrder order{params, std::move(named.entries), named.targets};
  CommandResult<Revocation> done = run_revocation(
      client, root, order, {{}, order.entries, Goal::Signing::always}, named.look_up);
  if (!not_dismissed) return done;
  not_dismissed->what.insert(0, "the dismissal: ");
  if (done) {
    add_failure(*done, *std::move(not_dismissed), client.observer());
  } else {
    client.observer().warn(not_dismissed->what);
  }
  return done;
}

CommandResult<Revocation> finish_revocation(Client& client, const ceremony::EpochRecord& record,
                                            const statement::Statement& statement,
                                            const Signature& signature,
                                            const Credentials& credentials) {
  note_others(client.observer(), signature);
  QUORATE_TRY(ListRoot root, fetch_lists(client, record.root, FullHome::go_on));
  const revocation::KnownLists& lists = root.lists->lists();
  const attestation::Envelope envelope = envelope_of(record, statement, signature);
  QUORATE_TRY(const revocation::SignedList list, lists.verify(envelope));
  // If the nodes hold it already, an earlier run was cut off, and any of its entries may be new.
  const bool is_stored = lists.has(list.root_id, list.document);
  const statement::Entries before = is_stored ? statement::Entries() : lists.entries(list.root_id);
  QUORATE_CHECK(root.lists->exchange().publish(envelope));
  Goal goal{{}, entries_of(lists, list), Goal::Signing::when_needed};
  std::erase_if(goal.entries, [&](const RevocationEntry& entry) {
    return is_clock_mark(entry) || before.find(entry.type, entry.value).until >= entry.until;
  });
  std::optional<RevocationOrder> order = stored_order(client.home(), list.document);
  // An entry can't be taken back. So an operator who finishes another's list only checks that it
  // has everything, and anybody else leaves the servers' certificates alone.
  const bool only_checks = !order && client.is_operator();
  if (!order) {
    order = RevocationOrder{{}, goal.entries, goal.entries.size(), !only_checks};
    order->params.what.keeps_servers = !only_checks;
  }
  order->params.signing = {record.root, statement.profile, credentials, {}, only_checks};
  goal.entries.insert(goal.entries.begin(), order->entries.begin(), order->entries.end());
  QUORATE_TRY(const LookUp look_up,
              look_up_for(client, *root.trust_store, order->params.what,
                          std::span(order->entries).first(order->targets), root.answers));
  QUORATE_TRY(Revocation out, run_revocation(client, root, *order, std::move(goal), look_up));
  if (order->is_guessed)
    client.observer().warn(
        "WARNING: the revocation list is signed, but it was requested from another home, so "
        "certificates may be missing from "
        "it: run the same `quorate revoke` again");
  if (only_checks && out.failure)
    out.failure->next +=
        ". The command to repeat is the proposer's `quorate revoke`: `approve` does not check a "
        "list twice";
  if (!out.signature) out.signature = signature;
  return out;
}

RevocationRun execute_revocation_goal(Client& client, ListRoot& root, revocation::Goal goal,
                                      const ListSigning& signing, const LookUp& look_up) {
  RevocationRun run;
  // The core carries only a code and a message, so the full errors are kept here.
  std::vector<CommandError> callback_errors;
  const auto to_plain_result = [&]<typename T>(CommandResult<T> result) -> Result<T> {
    if (result) return *std::move(result);
    callback_errors.push_back(result.error());
    return fail(cause_of(result.error()), result.error().what);
  };
  revocation::RevocationCallbacks callbacks{
      [&] { return to_plain_result(client.fetch_snapshot(root.lists->nodes())); },
      [&](const revocation::NextList& next) {
        return to_plain_result(sign_list(client, root, next, signing, run));
      }};
  if (look_up) {
    callbacks.find_certificates = [&](const revocation::Counted& counted) {
      return to_plain_result(look_up(counted));
    };
  }
  goal.root_id = root.record.root_id();
  if (!root.trust_store->lists()->name().empty())
    goal.list_name = root.trust_store->lists()->name();

  run.outcome =
      revocation::revoke(root.lists->nodes(), *root.lists, root.lists->exchange(), callbacks, goal);
  if (run.outcome.callback_error) {
    run.failure = callback_errors.at(*run.outcome.callback_error);
  } else if (run.outcome.failure) {
    run.failure = explained(*run.outcome.failure);
  }
  return run;
}

Result<statement::RevocationContents> requested_list(const statement::Statement& request) {
  const auto* const body = std::get_if<statement::RevocationList>(&request.body);
  if (body == nullptr)
    return fail(Code::unknown_kind,
                "the request is not for a revocation list; this is a bug, please report it");
  return statement::parse_revocation(body->payload);
}

std::optional<CommandError> explain_shortfall(const Outcome& outcome,
                                              const std::string& list_root) {
  switch (outcome.shortfall()) {
    case Outcome::Shortfall::none: break;
    case Outcome::Shortfall::list_full: return over_capacity(outcome);
    case Outcome::Shortfall::too_few_holders: return too_few_holders(outcome, list_root);
    case Outcome::Shortfall::too_few_ledgers: return too_few_ledgers(outcome);
    case Outcome::Shortfall::in_doubt: return in_doubt(outcome);
  }
  return std::nullopt;
}

SubscriberRequests fetch_subscriber_requests(Client& client, const home::TrustFolder& folder,
                                             const std::vector<std::string>& urls) {
  std::vector<SubscribedRoot> roots;
  std::string anchors;
  for (const auto& record : client.roots().value_or(std::vector<ceremony::EpochRecord>())) {
    CommandResult<x509::Issuer> issuer = x509_issuer(record);
    if (!issuer) continue;
    roots.push_back({record.root, *std::move(issuer)});
    anchors += anchor_of(client, folder, record);
  }
  SubscriberRequests out;
  for (const std::string& url : urls) {
    const Status fetched = call_front_end(url, roots, anchors, client.observer(), out);
    if (fetched) continue;
    out.failed.push_back(url);
    client.observer().warn("WARNING: subscribers' revocations may be missing: " +
                           printable(fetched.error().message));
  }
  return out;
}

}  // namespace quorate::operations
