#include "sim/scenarios/revocation/keeper.h"

#include <algorithm>

#include "client/revocation/ledger_search.h"
#include "client/rpc/answer.h"
#include "proto/statement/dsse.h"
#include "proto/statement/x509.h"
#include "proto/wire/quorate.pb.h"
#include "sim/scenarios/revocation/requests.h"

namespace quorate::sim::lists {
namespace {

using revocation::Outcome;
using revocation::SignedList;

class TrustInMemory final : public revocation::ListHome {
 public:
  TrustInMemory(Quorum& quorum, Command& command, Home& home)
      : quorum_(quorum), command_(command), home_(home) {}

  std::uint64_t now_s() const override { return quorum_.now_s(); }
  void warn(const std::string& line) const override { command_.say("warning: " + line); }

  Result<std::vector<attestation::Envelope>> stored_lists() const override {
    std::vector<attestation::Envelope> all;
    for (const SignedList& list : home_.lists) all.push_back(list.envelope);
    return all;
  }
  std::optional<Bytes> stored_batch(const statement::Hash& hash) const override {
    const auto found = home_.batches.find(hash);
    return found == home_.batches.end() ? std::nullopt : std::optional(found->second);
  }
  Status store_batch(const statement::Hash& hash, ByteView batch) override {
    if (!command_.step(Step::other)) return fail(Code::io, "killed");
    home_.batches[hash] = Bytes(batch.begin(), batch.end());
    return Done{};
  }
  Status store_list(const SignedList& list) override {
    if (!command_.step(Step::other)) return fail(Code::io, "killed");
    std::erase_if(home_.lists, [&](const SignedList& before) {
      return before.root_id == list.root_id &&
             (before.contents.number < list.contents.number || before.document == list.document);
    });
    home_.lists.push_back(list);
    return Done{};
  }

 private:
  Quorum& quorum_;
  Command& command_;
  Home& home_;
};

revocation::ListRoots list_roots_of(const Home& home) {
  revocation::ListRoots roots;
  for (const auto& [root, pin] : home.pins) {
    if (pin.purpose == statement::purpose(statement::Kind::revocation))
      roots.emplace(pin.root_id(), pin.public_key());
  }
  return roots;
}

std::string command_line_of(const Revoking& what) {
  constexpr std::size_t most_shown = 4;
  std::string words = what.entries.empty() ? "revoke --renew" : "revoke";
  if (what.entries.size() > most_shown) {
    words += " " + std::to_string(what.entries.size()) + " certificates";
  } else {
    for (const statement::RevocationEntry& entry : what.entries) words += " " + entry.value;
  }
  return words + (what.wants_batches ? " --batch" : "") + " --root " + what.root + ", as " +
         what.requester;
}

std::string problem_of(const Outcome& outcome) {
  if (outcome.failure) return outcome.failure->message;
  switch (outcome.shortfall()) {
    case Outcome::Shortfall::none: break;
    case Outcome::Shortfall::list_full: return "no room for " + outcome.without_room.front().value;
    case Outcome::Shortfall::too_few_holders: return "too few holders";
    case Outcome::Shortfall::too_few_ledgers: return outcome.found.gaps.front().why;
    case Outcome::Shortfall::in_doubt: return "certificates are in doubt";
  }
  return "";
}

class KeeperRun {
 public:
  KeeperRun(Stage& stage, Home& home, const Revoking& what, Fate fate)
      : stage_(stage),
        quorum_(stage.quorum),
        home_(home),
        what_(what),
        command_(stage, home, std::move(fate), command_line_of(what)),
        trust_(quorum_, command_, home),
        exchange_(command_, trust_, list_roots_of(home)) {}

  Revoked run() {
    if (const auto gathered = exchange_.gather(); !gathered) return {{}, gathered.error().message};
    const revocation::Goal wanted = goal();
    Revoked out{revocation::revoke(command_, trust_, exchange_, keeper(), wanted)};
    out.problem = command_.is_dead() ? "killed" : problem_of(out.outcome);
    if (command_.is_dead()) return out;
    const auto newest = exchange_.lists().newest(wanted.root_id);
    if (out.problem.empty()) {
      stage_.oracle.revoked(wanted, out.outcome, newest.empty() ? 0 : newest[0]->contents.number,
                            has_read_all_);
    }
    for (const EpochRecord& ca : out.outcome.x509_roots) {
      if (newest.empty()) break;
      const Status made = sign_crl(ca, *newest.front());
      if (!made && out.problem.empty()) out.problem = "no CRL: " + made.error().message;
    }
    command_.say(out.problem.empty() ? "exit 0" : "fails: " + out.problem);
    return out;
  }

 private:
  revocation::Goal goal() const {
    revocation::Goal made{home_.pins.at(what_.root).root_id(), what_.entries};
    if (what_.entries.empty()) made.signing = revocation::Goal::Signing::when_due;
    made.wants_batches = what_.wants_batches;
    made.limits = small_limits;
    return made;
  }

  revocation::Keeper keeper() {
    revocation::Keeper made{[this]() -> Result<nodes::Survey> { return command_.survey(); },
                            [this](const revocation::NextList& next) { return sign_list(next); }};
    if (!what_.entries.empty()) {
      made.find_certificates =
          [this](const revocation::Counted& counted) -> Result<revocation::Found> {
        return search_ledgers(counted);
      };
    }
    return made;
  }

  void check_nobody_else_is_on(const revocation::NextList& next) {
    const revocation::KnownLists& known = exchange_.lists();
    const statement::RevocationContents list = statement::parse_revocation(next.payload).value();
    for (const statement::RevocationEntry& entry : list.entries) {
      const bool is_carried_on = std::ranges::any_of(known.roots(), [&](const auto& root) {
        return known.entries(root.first).find(entry.type, entry.value).until > 0;
      });
      if (is_carried_on || entry.value.starts_with(statement::revoked_certificate_prefix) ||
          std::ranges::count(named_, entry.value, &statement::RevocationEntry::value) > 0)
        continue;
      quorum_.violate("P18",
                      "a list is to have " + entry.value + ", whom its command did not name");
    }
  }

  Result<attestation::Envelope> sign_list(const revocation::NextList& next) {
    if (!command_.step(Step::other)) return fail(Code::io, "killed");
    check_nobody_else_is_on(next);
    const EpochRecord root = home_.pins.at(what_.root);
    statement::Statement asked = list_statement(quorum_, root, what_.requester, next.payload);
    asked.not_before = next.issued;
    QUORATE_TRY(Bytes signature,
                command_.sign(root, what_.requester, asked,
                              statement::pae(statement::revocation_type, next.payload)));
    stage_.oracle.list_signed(what_.requester, root, next.payload, exchange_.lists().batches());
    stage_.signed_lists.push_back(
        {std::string(statement::revocation_type), next.payload, {{"", std::move(signature)}}});
    const attestation::Envelope list = stage_.signed_lists.back();
    if (!command_.step(Step::keep_signed_list)) return fail(Code::io, "killed");
    return list;
  }

  Status sign_crl(const EpochRecord& ca, const SignedList& list) {
    const statement::Statement asked =
        new_statement(quorum_, ca, statement::crl_kind(ca.root_id(), list.contents),
                      statement::Crl{list.root_id, list.contents.number, list.document});
    QUORATE_TRY(const x509::Issuer issuer, x509::Issuer::of(ca.public_key(), ca.terms));
    QUORATE_TRY(const x509::CrlFields crl,
                statement::crl_of(ca.root_id(), list.contents, exchange_.lists().batches()));
    // The signature verifies over these fields, so they are what the nodes have signed.
    QUORATE_CHECK(command_.sign(ca, what_.requester, asked, x509::to_be_signed(crl, issuer)));
    stage_.oracle.crl_signed(ca, list, crl);
    return Done{};
  }

  // Whether the copy has reached the ledger's end.
  bool pull(Host host) {
    for (;;) {
      const std::size_t held =
          home_.ledgers.contains(host) ? home_.ledgers[host].records.size() : 0;
      // The last known leaf comes again, so that no ask is for leaves that are not there.
      const std::size_t from = held == 0 ? 0 : held - 1;
      const auto answer =
          command_.send(host, driver::history_ask({from, audit::leaves_per_ask, 0}));
      if (!answer) return false;
      const Result<audit::Page> page = driver::decode_history(*answer);
      if (!page) return false;
      if (from + page->leaves.size() <= held) return true;
      Home::LedgerCopy& copy = home_.ledgers[host];
      const std::vector<Bytes> leaves = record::unpacked(page->leaves);
      for (std::size_t i = held - from; i < leaves.size(); ++i)
        copy.records.push_back(record::decode_leaf(leaves[i]).value().record);
      copy.texts.add(record::unpacked(page->texts));
    }
  }

  trust::SearchedRoots searched_roots() const {
    const EpochRecord& ca = home_.pins.at(tls_root);
    trust::RootPast past{{}, true};
    for (const EpochRecord& epoch : quorum_.roots.at(tls_root).epochs) {
      if (epoch.members.epoch <= ca.members.epoch) past.epochs.push_back(epoch);
    }
    return {{std::move(past)}, {}, {{ca.root, ca.root_id(), ca.public_key()}}};
  }

  revocation::Found search_ledgers(const revocation::Counted& counted) {
    Hosts fresh;
    for (Host host = 0; host < machine_count; ++host) {
      if (pull(host)) fresh.insert(host);
    }
    has_read_all_ = fresh.size() == machine_count;
    trust::Sought sought;
    for (const statement::RevocationEntry& entry : named_) {
      if (entry.type == statement::RevocationType::person ||
          std::ranges::count(what_.entries, entry.value, &statement::RevocationEntry::value) > 0)
        sought.revoked.push_back({entry.type, entry.value, entry.until});
    }
    const trust::SearchedRoots roots = searched_roots();
    const auto read = [&](const trust::SeeRecord& see) -> Status {
      for (const auto& one : home_.ledgers) {
        const trust::Ledger ledger{
            quorum_.name_of(one.first), quorum_.identity(one.first), fresh.contains(one.first),
            [&](const record::Hash& veil) { return one.second.texts.find(veil); }};
        for (const record::Record& written : one.second.records) see(ledger, written);
      }
      return Done{};
    };
    revocation::Found found =
        trust::LedgerSearch(sought, roots, quorum_.now_s()).run(read, counted).value().found;
    named_.insert(named_.end(), found.names.begin(), found.names.end());
    if (has_read_all_) stage_.oracle.found_for(what_.entries, found);
    return found;
  }

  Stage& stage_;
  Quorum& quorum_;
  Home& home_;
  const Revoking& what_;
  std::vector<statement::RevocationEntry> named_ = what_.entries;  // and their other names
  Command command_;
  TrustInMemory trust_;
  revocation::ListExchange exchange_;
  bool has_read_all_ = false;
};

}  // namespace

Revoked revoke(Stage& stage, Home& home, const Revoking& what, Fate fate) {
  Revoked out = KeeperRun(stage, home, what, std::move(fate)).run();
  stage.oracle.probe();
  return out;
}

void publish_all_lists(Stage& stage, Command& command, Home& home) {
  TrustInMemory trust(stage.quorum, command, home);
  (void)revocation::ListExchange(command, trust, list_roots_of(home)).gather();
}

}  // namespace quorate::sim::lists
