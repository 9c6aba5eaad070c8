#include "node/server/status_page.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ledger/checkpoint.h"
#include "proto/ledger/receipt.h"
#include "proto/statement/statement.h"
#include "proto/status/root_lifecycle.h"

namespace quorate::node {
namespace {

using ledger::Decision;
using ledger::Verdict;
using status::Outcome;

constexpr std::size_t shown_digits = 16;  // of a request's id, as in the names of saved requests

Outcome outcome_of(Decision decision) {
  switch (decision) {
    case Decision::approve: return Outcome::allowed;
    case Decision::refuse: return Outcome::refused;
    case Decision::pending: return Outcome::waiting;
  }
  return Outcome::refused;
}

std::string code_name(std::uint16_t number) {
  const std::optional<Code> code = code_of_number(number);
  return code ? std::string(name(*code)) : std::string();
}

std::string about(const std::map<ledger::Hash, std::string>& roots, std::uint8_t kind,
                  const ledger::Hash& root_id) {
  const auto root = roots.find(root_id);
  return std::string(statement::title(static_cast<statement::Kind>(kind))) + " under " +
         (root == roots.end() ? "another root" : root->second);
}

// The verdict that an answer carries, and when it was written; none where it was only counted.
std::optional<Verdict> verdict_in(ByteView signed_bytes) {
  Result<Verdict> verdict = ledger::peek_verdict(signed_bytes);
  return verdict ? std::optional(*std::move(verdict)) : std::nullopt;
}

status::Root root_of(const RootLine& line, const ceremony::EpochRecord& record,
                     const Description& self, std::uint64_t now_s) {
  status::Root root{record.root,
                    record.purpose,
                    record.members.threshold,
                    static_cast<std::uint32_t>(record.members.members.size()),
                    std::nullopt,
                    {}};
  if (line.state != wire::RootState::active) {
    root.missing.push_back({self.name, line.state.text()});
  } else if (const wire::HealthFault* fault = wire::refusing(self.health.faults, record.root)) {
    root.missing.push_back({self.name, fault->code.text()});
  } else if (self.custody_state != wire::custody_ready) {
    root.missing.push_back({self.name, self.custody_state});
  }
  root.lifecycle = status::compute_lifecycle(
      {self.name, line.state != wire::RootState::removed,
       line.state == wire::RootState::active ? "" : line.state.text(), record, line.state,
       line.lifecycle, self.refresh_every_s, self.custody},
      now_s);
  if (record.terms.empty() || !root.lifecycle.is_in_use()) return root;
  status::add_certificate_end(root.lifecycle, record.root, line.ending, now_s);
  for (const auto& certificate : line.certificates)
    root.issued.push_back(
        {certificate.name, certificate.validity.valid_after, certificate.validity.valid_before});
  return root;
}

status::Node self_of(const Description& self, const std::string& quorum, ShowNames names) {
  status::Node node;
  node.name = self.name;
  node.operator_name = self.operator_name;
  node.version = self.version;
  node.is_reachable = true;
  node.custody = self.custody;
  node.custody_state = self.custody_state;
  node.replicas = status::replicas_of(self.health);
  if (!self.policy_error.empty()) {  // the error may quote a person's file
    node.problem = "its newer policy.toml is not in force: " +
                   (names == ShowNames::yes ? self.policy_error : "`quorate-node check` says why");
  }
  const auto identity = ed25519::Point::parse(self.identity);
  if (!identity) return node;
  const auto checkpoint =
      ledger::open_note(self.checkpoint, ledger::origin_of(quorum, self.name), *identity);
  if (checkpoint) {
    node.ledger = status::Ledger{checkpoint->tree.size, to_hex(checkpoint->tree.root), {}};
  }
  return node;
}

}  // namespace

status::Waiting waiting_of(const wire::PendingRequest& pending_request, ShowNames names) {
  status::Waiting waiting{to_hex(pending_request.id).substr(0, shown_digits),
                          "a request under " + pending_request.root, pending_request.not_after,
                          pending_request.since};
  if (names == ShowNames::no) return waiting;
  waiting.about = pending_request.what + ", under " + pending_request.root;
  waiting.requester = pending_request.requester;
  waiting.approved_by = pending_request.approved_by;
  waiting.may_approve = pending_request.may_approve;
  for (const wire::Declined& declined : pending_request.declined)
    waiting.declined_by.push_back(declined.person);
  return waiting;
}

void StatusPage::know(ByteView epoch_record) {
  const auto record = ceremony::decode_epoch_record(epoch_record);
  if (record) roots_.insert_or_assign(record->root_id(), record->root);
}

void StatusPage::count(const Answer& answer, std::uint64_t now_ms, std::uint64_t took_us) {
  status::Decision decision{now_ms, Outcome::refused, {}, {}};
  std::optional<Verdict> verdict;
  if (const auto* const partial = std::get_if<PartialAnswer>(&answer)) {
    decision.outcome = Outcome::allowed;
    verdict = verdict_in(partial->verdict);
  } else if (const auto* const refused = std::get_if<Refused>(&answer)) {
    decision.code = std::string(name(refused->refusal.error.code));
    verdict = verdict_in(refused->verdict);
  } else {
    return;
  }
  if (verdict) {
    decision.outcome = outcome_of(verdict->decision);
    if (verdict->code != 0) decision.code = code_name(verdict->code);
    decision.about = about(roots_, verdict->kind, verdict->root_id);
  }
  tally_.count(std::move(decision), took_us);
}

void StatusPage::count_validation(std::optional<acme::Method> method, const Answer& answer) {
  const auto* const refused = std::get_if<Refused>(&answer);
  ++validations_[{std::string(method ? acme::name(*method) : "unknown"),
                  std::string(refused != nullptr ? name(refused->refusal.error.code) : "seen")}];
}

status::Overview StatusPage::overview(const Answer& answer, const std::string& quorum,
                                      std::uint64_t started_ms, std::uint64_t now_ms,
                                      ShowNames names) {
  status::Overview overview;
  overview.now_ms = now_ms;
  overview.started_ms = started_ms;
  overview.tally = tally_;
  overview.validations = validations_;
  if (const auto* const self = std::get_if<Description>(&answer)) {
    overview.name = self->name;
    overview.about = "signer of quorum " + quorum + ", run by " + self->operator_name;
    overview.version = self->version;
    overview.nodes.push_back(self_of(*self, quorum, names));
    overview.own = self->health;
    overview.nodes.back().faults = status::faults_of(self->health, now_ms / 1000);
    overview.nodes.back().unaccepted =
        status::unaccepted_at(self->name, self->waiting, now_ms / 1000);
    for (const wire::PendingRequest& pending_request : self->pending_requests) {
      if (pending_request.state == wire::PendingState::waiting &&
          pending_request.not_after > now_ms / 1000)
        overview.waiting.push_back(waiting_of(pending_request, names));
    }
    for (const RootLine& line : self->roots) {
      const auto record = ceremony::decode_epoch_record(line.record);
      if (!record) continue;
      overview.roots.push_back(root_of(line, *record, *self, now_ms / 1000));
    }
  } else if (const auto* const refused = std::get_if<Refused>(&answer)) {
    // Its disk, most likely: the page is where an operator looks for that.
    overview.name = "a node in trouble";
    overview.about = "signer of quorum " + quorum;
    status::Node troubled;
    troubled.name = "this node";
    troubled.problem = refused->refusal.error.message;
    overview.nodes.push_back(std::move(troubled));
  }
  std::ranges::sort(overview.waiting, {}, &status::Waiting::until_s);
  return overview;
}

status::Extras extras_of_storage(const Maintenance::Figures& figures, std::uint64_t now_ms) {
  status::Extras extras;
  extras.title = "Storage";
  const std::uint64_t megabytes = (figures.database_bytes + 999'999) / 1'000'000;
  extras.facts.emplace_back("database", std::to_string(megabytes) + " MB in use");
  const ledger::ArchiveState& archived = figures.archive;
  extras.facts.emplace_back(
      "archive", archived.segments == 0 ? "empty" : std::to_string(archived.leaves) + " records");
  const std::uint64_t lag_s = (now_ms - std::min(now_ms, figures.horizon_ms)) / 1000;
  // Not "up to date": the horizon keeps up also while pruning fails, which is a fault of its own.
  extras.facts.emplace_back(
      "pruning horizon",
      lag_s < 3600 ? "follows the clock" : status::format_span(lag_s) + " behind the clock");

  const auto gauge = [&extras](const char* metric, const char* help, std::uint64_t value) {
    extras.figures.push_back({metric, status::Figure::Kind::gauge, help});
    extras.figures.back().values.push_back({{}, value});
  };
  gauge("quorate_database_bytes", "How many bytes of the database are in use",
        figures.database_bytes);
  gauge("quorate_horizon_lag_seconds",
        "How far the time by which the node prunes, erases and archives is behind its clock",
        lag_s);
  gauge("quorate_archive_records", "Records of the ledger that have moved to the archive",
        archived.leaves);
  gauge("quorate_archive_bad_files", "Files of the archive that are known to be missing or damaged",
        archived.bad_files);
  return extras;
}

}  // namespace quorate::node
