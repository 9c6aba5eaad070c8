#include "sim/scenarios/revocation/keeper.h"

#include <algorithm>

#include "client/revocation/ledger_search.h"
#include "client/rpc/answer.h"
#include "proto/ledger/checkpoint.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/build_krl.h"
#include "proto/statement/x509.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::sim::lists {
namespace {

using revocation::Outcome;
using revocation::SignedList;

std::string command_line_of(const Revoking& revoking) {
  constexpr std::size_t max_shown = 4;
  std::string command_line = revoking.entries.empty() ? "revoke --renew" : "revoke";
  if (revoking.entries.size() > max_shown) {
    command_line += " " + std::to_string(revoking.entries.size()) + " certificates";
  } else {
    for (const statement::RevocationEntry& entry : revoking.entries)
      command_line += " " + entry.value;
  }
  return command_line + (revoking.wants_batches ? " --batch" : "") + " --root " + revoking.root +
         ", as " + revoking.requester;
}

std::string problem_of(const Outcome& outcome) {
  if (outcome.failure) return outcome.failure->message;
  switch (outcome.shortfall()) {
    case Outcome::Shortfall::none: break;
    case Outcome::Shortfall::list_full: return "no room for " + outcome.over_capacity.front().value;
    case Outcome::Shortfall::too_few_holders: return "too few holders";
    case Outcome::Shortfall::too_few_ledgers: return outcome.found.gaps.front().why;
    case Outcome::Shortfall::in_doubt: return "certificates are in doubt";
  }
  return "";
}

class KeeperRun {
 public:
  KeeperRun(Stage& stage, Home& home, const Revoking& revoking, Fate fate)
      : stage_(stage),
        cluster_(stage.cluster),
        home_(home),
        what_(revoking),
        command_(stage.cluster, home, std::move(fate), command_line_of(revoking)),
        exchange_(command_.list_exchange()) {}

  Revoked run() {
    const Activities::Span span = cluster_.world.activities.begin(Activity::revoking);
    const Time start_time = cluster_.now();
    for (const statement::RevocationEntry& entry : what_.entries)
      cluster_.named.insert(entry.value);
    if (const auto gathered = exchange_.gather(); !gathered) return {{}, gathered.error().message};
    const revocation::Goal wanted = goal();
    Revoked out{revocation::revoke(command_, command_, exchange_, keeper(), wanted)};
    out.problem = command_.is_dead() ? "killed" : problem_of(out.outcome);
    if (command_.is_dead()) return out;
    const auto newest = exchange_.lists().newest(wanted.root_id);
    if (!newest.empty()) note_holders(*newest.front());
    if (out.problem.empty()) {
      stage_.oracle.revoked(wanted, out.outcome, newest.empty() ? 0 : newest[0]->contents.number,
                            has_read_all_);
    }
    for (const EpochRecord& ca : out.outcome.x509_roots) {
      if (newest.empty()) break;
      const Status result = sign_crl(ca, *newest.front());
      if (!result && out.problem.empty()) out.problem = "no CRL: " + result.error().message;
    }
    if (!newest.empty() && out.problem.empty()) {
      const bool has_reached_all =
          command_.fate.away.empty() && cluster_.unwell_since(start_time).empty();
      const Status result =
          sign_krl(*newest.front(), has_reached_all ? std::optional(start_time) : std::nullopt);
      if (!result) out.problem = "no KRL: " + result.error().message;
    }
    command_.say(out.problem.empty() ? "exit 0" : "fails: " + out.problem);
    return out;
  }

 private:
  revocation::Goal goal() const {
    revocation::Goal goal{home_.pins.at(what_.root).root_id(), what_.entries};
    if (what_.entries.empty()) goal.signing = revocation::Goal::Signing::when_due;
    goal.wants_batches = what_.wants_batches;
    goal.limits = small_limits;
    return goal;
  }

  // For the other workloads' oracles.
  void note_holders(const SignedList& list) {
    for (const home::Node& node : command_.all()) {
      if (!exchange_.shown(node, list.root_id).newest.contains(list.document)) continue;
      for (const statement::RevocationEntry& entry : list.contents.entries)
        cluster_.holds_entry(cluster_.host_of(node.identity), entry.value, entry.until);
    }
  }

  revocation::RevocationCallbacks keeper() {
    revocation::RevocationCallbacks result{
        [this]() -> Result<home::QuorumSnapshot> { return command_.survey(); },
        [this](const revocation::NextList& next) { return sign_list(next); }};
    if (!what_.entries.empty()) {
      result.find_certificates =
          [this](const revocation::Counted& counted) -> Result<revocation::Found> {
        return search_ledgers(counted);
      };
    }
    return result;
  }

  void check_nobody_else_is_on(const revocation::NextList& next) {
    const revocation::KnownLists& known = exchange_.lists();
    const statement::RevocationContents list = statement::parse_revocation(next.payload).value();
    for (const statement::RevocationEntry& entry : list.entries) {
      const bool is_carried_on = std::ranges::any_of(known.roots(), [&](const auto& root) {
        return known.entries(root.first).find(entry.type, entry.value).until > 0;
      });
      if (is_carried_on || entry.value.starts_with(statement::revoked_certificate_prefix) ||
          query_.other_names.contains(entry.value) ||
          std::ranges::count(what_.entries, entry.value, &statement::RevocationEntry::value) > 0)
        continue;
      cluster_.violate("P18",
                       "a list is to have " + entry.value + ", whom its command did not name");
    }
  }

  Result<attestation::Envelope> sign_list(const revocation::NextList& next) {
    if (!command_.step(Step::other)) return fail(Code::io, "killed");
    check_nobody_else_is_on(next);
    const EpochRecord root = home_.pins.at(what_.root);
    statement::Statement statement = list_statement(command_, root, what_.requester, next.payload);
    statement.not_before = next.issued;
    QUORATE_TRY(Bytes signature,
                command_.sign(root, what_.requester, statement,
                              statement::pae(statement::revocation_type, next.payload)));
    stage_.oracle.list_signed(what_.requester, root, next.payload, exchange_.lists().batches());
    stage_.signed_lists.push_back(
        {std::string(statement::revocation_type), next.payload, {{"", std::move(signature)}}});
    const attestation::Envelope list = stage_.signed_lists.back();
    if (!command_.step(Step::keep_signed_list)) return fail(Code::io, "killed");
    return list;
  }

  Status sign_crl(const EpochRecord& ca, const SignedList& list) {
    const statement::Statement statement =
        command_.new_statement(ca, statement::crl_kind(ca.root_id(), list.contents),
                               statement::Crl{list.root_id, list.contents.number, list.document});
    QUORATE_TRY(const x509::Issuer issuer, x509::Issuer::of(ca.public_key(), ca.terms));
    QUORATE_TRY(const x509::CrlFields crl,
                statement::crl_of(ca.root_id(), list.contents, exchange_.lists().batches()));
    // The signature verifies over these fields, so they are what the nodes have signed.
    QUORATE_CHECK(command_.sign(ca, what_.requester, statement, x509::to_be_signed(crl, issuer)));
    stage_.oracle.crl_signed(ca, list, crl, command_.now_s());
    return Done{};
  }

  Status sign_krl(const SignedList& list, std::optional<Time> start_time) {
    const EpochRecord root = home_.pins.at(what_.root);
    const statement::Statement statement = command_.new_statement(
        root, statement::Kind::krl, statement::Krl{list.contents.number, list.document});
    QUORATE_TRY(const Bytes krl, statement::krl_of(statement, list.envelope.payload, {}));
    QUORATE_CHECK(
        command_.sign(root, what_.requester, statement, statement::krl_to_be_signed(krl)));
    cluster_.count("KRLs");
    stage_.oracle.krl_signed(root, krl, list.contents.issued, start_time);
    return Done{};
  }

  // Whether the copy has reached the ledger's end.
  bool pull(Host host) {
    for (bool is_first = true;; is_first = false) {
      const std::size_t record_count =
          home_.ledgers.contains(host) ? home_.ledgers[host].records.size() : 0;
      // At first the last known leaf comes again, so that no ask is for leaves that are not there.
      const std::size_t from = is_first && record_count > 0 ? record_count - 1 : record_count;
      const auto answer = command_.send(host, rpc::history_call({from, audit::leaves_per_call, 0}));
      const Result<audit::Page> page =
          answer ? rpc::decode_history(*answer) : Unexpected(answer.error());
      if (!page) {
        command_.say("no ledger of " + cluster_.name_of(host) + ": " + page.error().message);
        return false;
      }
      Home::NodeLedgerCopy& copy = home_.ledgers[host];
      const std::vector<Bytes> leaves = ledger::unpacked(page->leaves);
      for (std::size_t i = record_count - from; i < leaves.size(); ++i)
        copy.records.push_back(ledger::decode_leaf(leaves[i]).value().record);
      copy.texts.add(ledger::unpacked(page->texts));
      const auto head =
          ledger::open_note(page->checkpoint, ledger::origin_of("sim", cluster_.name_of(host)),
                            cluster_.identity(host));
      if (!head || leaves.empty()) return false;
      if (copy.records.size() >= head->tree.size) return true;
    }
  }

  revocation::SearchedRoots searched_roots() const {
    const EpochRecord& ca = home_.pins.at(tls_root);
    revocation::RootPast past{{}, true};
    for (const EpochRecord& epoch : cluster_.roots.at(tls_root).epochs) {
      if (epoch.members.epoch <= ca.members.epoch) past.epochs.push_back(epoch);
    }
    return {{std::move(past)}, {}, {{ca.root, ca.root_id(), ca.public_key()}}};
  }

  revocation::Found search_ledgers(const revocation::Counted& counted) {
    Hosts fresh;
    for (Host host = 0; host < cluster_.size(); ++host) {
      if (pull(host)) fresh.insert(host);
    }
    has_read_all_ = fresh.size() == cluster_.size();
    query_.revoked.clear();
    for (const statement::RevocationEntry& entry : what_.entries)
      query_.revoked.push_back({entry.type, entry.value, entry.until});
    const revocation::SearchedRoots roots = searched_roots();
    const auto read = [&](const revocation::RecordVisitor& visit_record) -> Status {
      for (const auto& one : home_.ledgers) {
        const revocation::Ledger ledger{
            cluster_.name_of(one.first), cluster_.identity(one.first), fresh.contains(one.first),
            [&](const ledger::Hash& salted_hash) { return one.second.texts.find(salted_hash); }};
        for (const ledger::Record& written : one.second.records) visit_record(ledger, written);
      }
      return Done{};
    };
    const auto open = [&](const revocation::ChooseRecords&) { return read; };
    revocation::Found found =
        revocation::search_ledgers(query_, roots, command_.now_s(), open, counted).value().found;
    for (const statement::RevocationEntry& entry : found.names) cluster_.named.insert(entry.value);
    if (has_read_all_) stage_.oracle.found_for(what_.entries, found);
    return found;
  }

  Stage& stage_;
  Cluster& cluster_;
  Home& home_;
  const Revoking& what_;
  revocation::CertificateQuery query_;
  Command command_;
  revocation::ListExchange exchange_;
  bool has_read_all_ = false;
};

}  // namespace

Revoked revoke(Stage& stage, Home& home, const Revoking& revoking, Fate fate) {
  Revoked out = KeeperRun(stage, home, revoking, std::move(fate)).run();
  stage.oracle.probe();
  return out;
}

}  // namespace quorate::sim::lists
