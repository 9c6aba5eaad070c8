#include "client/cli/format_audit.h"

#include <algorithm>

#include "client/cli/console.h"
#include "client/cli/signing.h"
#include "crypto/base/hex.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/statement/statement.h"
#include "proto/statement/x509.h"
#include "proto/status/root_lifecycle.h"

namespace quorate::cli {
namespace {

constexpr std::size_t short_hex = 16;
constexpr std::size_t shown_proof = 100;

std::string shortened(const ledger::Hash& hash) { return to_hex(hash).substr(0, short_hex); }

std::string indented(std::string_view text) {
  std::string out;
  while (!text.empty()) out += "      " + std::string(take_until(text, '\n')) + "\n";
  return out;
}

std::string title(std::uint8_t kind) {
  return std::string(statement::title(static_cast<statement::Kind>(kind)));
}

std::string_view event_name(ledger::CeremonyEvent event) {
  using ledger::CeremonyEvent;
  switch (event) {
    case CeremonyEvent::opened: return "opened";
    case CeremonyEvent::hello: return "hello";
    case CeremonyEvent::deal: return "deal";
    case CeremonyEvent::confirm: return "confirm";
    case CeremonyEvent::abort: return "abort";
    case CeremonyEvent::activated: return "activated";
    case CeremonyEvent::removed: return "removed";
    case CeremonyEvent::retired: return "retired";
    case CeremonyEvent::mask: return "mask";
    case CeremonyEvent::sum: return "sum";
  }
  return "unknown";
}

// Of an X.509 certificate whose statement the node kept; else empty.
std::string names_certified_by(const ledger::Verdict& verdict, const audit::Texts& texts) {
  const Bytes* const statement_bytes = texts.find(verdict.request_id);
  if (statement_bytes == nullptr || !is_x509(statement::Kind{verdict.kind})) return "";
  const Result<statement::Statement> statement = statement::parse(*statement_bytes);
  return statement ? certified_names(*statement) : "";
}

// Each kind of record in words.
struct RecordFormatter {
  const RecordNames& meaning;

  std::string operator()(const ledger::Verdict& verdict) const {
    const Persons persons = persons_of(verdict, meaning.texts);
    std::string out = std::string(name(verdict.decision)) + "  " +
                      root_name(meaning.roots, verdict.root_id) + "  " + title(verdict.kind);
    if (const std::string names = names_certified_by(verdict, meaning.texts); !names.empty())
      out += " for " + names;
    if (!persons.requesters.empty()) out += ", asked by " + joined(persons.requesters);
    if (!persons.approved.empty()) out += ", approved by " + joined(persons.approved);
    out += ", request " + shortened(verdict.request_id);
    if (verdict.code != 0) {
      out += ": " + code_name(verdict.code) + ": " + reason_of(verdict, meaning.texts);
    }
    return out;
  }
  std::string operator()(const ledger::Ceremony& ceremony) const {
    return "ceremony " + shortened(ceremony.ceremony) + " " +
           std::string(event_name(ceremony.event)) + ", epoch " + std::to_string(ceremony.epoch);
  }
  std::string operator()(const ledger::PolicyChange& change) const {
    return "policies changed from " + shortened(change.before) + " to " + shortened(change.now);
  }
  std::string operator()(const ledger::Start& start) const {
    return "start of version " + start.version + " with policies " + shortened(start.policies);
  }
  std::string operator()(const ledger::Stop& /*stop*/) const { return "stop"; }
  std::string operator()(const ledger::Refusals& refusals) const {
    return std::to_string(refusals.count) +
           " refusals that were not recorded individually, since " +
           statement::utc(refusals.since_ms / 1000);
  }
  std::string operator()(const ledger::People& /*people*/) const {
    return "persons, groups and issuers of the policy";
  }
};

struct ToJson {
  const RecordNames& meaning;

  Json operator()(const ledger::Verdict& verdict) const {
    const Persons persons = persons_of(verdict, meaning.texts);
    Json json = {{"type", "verdict"},
                 {"decision", name(verdict.decision)},
                 {"code", verdict.code},
                 {"name", code_name(verdict.code)},
                 {"reason", reason_of(verdict, meaning.texts)},
                 {"request", to_hex(verdict.request_id)},
                 {"root", root_name(meaning.roots, verdict.root_id)},
                 {"root_id", to_hex(verdict.root_id)},
                 {"epoch", verdict.epoch},
                 {"kind", title(verdict.kind)},
                 {"document", to_hex(verdict.document)},
                 {"profile", to_hex(verdict.profile)},
                 {"revocation", verdict.revocation},
                 {"not_after", verdict.not_after},
                 {"asked_by", persons.requesters},
                 {"approved_by", persons.approved}};
    if (const std::string names = names_certified_by(verdict, meaning.texts); !names.empty()) {
      json["names"] = names;
      json["serial"] = to_hex(x509::derived_serial(verdict.root_id, verdict.request_id));
    }
    return json;
  }
  Json operator()(const ledger::Ceremony& ceremony) const {
    return {{"type", "ceremony"},
            {"ceremony", to_hex(ceremony.ceremony)},
            {"event", event_name(ceremony.event)},
            {"epoch", ceremony.epoch},
            {"object", to_hex(ceremony.object)}};
  }
  Json operator()(const ledger::PolicyChange& change) const {
    return {{"type", "policy"}, {"before", to_hex(change.before)}, {"now", to_hex(change.now)}};
  }
  Json operator()(const ledger::Start& start) const {
    return {{"type", "start"},
            {"version", start.version},
            {"policies", to_hex(start.policies)},
            {"tree_size", start.tree_size},
            {"tree_root", to_hex(start.tree_root)}};
  }
  Json operator()(const ledger::Stop& /*stop*/) const { return {{"type", "stop"}}; }
  Json operator()(const ledger::Refusals& refusals) const {
    return {{"type", "refusals"}, {"since_ms", refusals.since_ms}, {"count", refusals.count}};
  }
  Json operator()(const ledger::People& people) const {
    return {{"type", "people"},
            {"before", audit::name_behind(meaning.texts, people.before)},
            {"now", audit::name_behind(meaning.texts, people.now)}};
  }
};

std::string join_or(const std::vector<std::string>& texts, const char* otherwise) {
  return texts.empty() ? otherwise : joined(texts);
}

std::string format_decided(const TracedVerdict& traced, std::size_t width) {
  const ledger::Verdict& verdict = traced.verdict();
  std::string out = "  " + statement::utc(traced.read.record.time_ms / 1000) + "  " +
                    padded(traced.read.node, width) + "  record " +
                    std::to_string(traced.read.index) + "  " + padded(name(verdict.decision), 7) +
                    "  profile " + to_hex(verdict.profile).substr(0, 16);
  if (verdict.code != 0) out += "  " + code_name(verdict.code) + ": " + traced.reason;
  return out + "\n";
}

// Empty for a proof in DNS.
std::string address_of(const acme::Seen& seen) {
  return seen.address.empty() ? "" : x509::text(x509::Name{x509::NameType::address, seen.address});
}

std::string format_order(const TracedOrder& order) {
  std::size_t width = 0;
  for (const TracedValidation& validation : order.results)
    width = std::max(width, validation.node.size());
  std::string out = "ordered by   " + acme::requester_name(order.account) + "\n";
  for (const TracedValidation& validation : order.results) {
    const std::string address = address_of(validation.seen);
    out += "  " + statement::utc(validation.seen.time_s) + "  " + padded(validation.node, width) +
           "  saw " + validation.name + " by " + std::string(name(validation.seen.method)) +
           (address.empty() ? "" : " at " + address) + "\n";
  }
  return out;
}

Json json_of_order(const TracedOrder& order) {
  Json results = Json::array();
  for (const TracedValidation& validation : order.results) {
    const std::string address = address_of(validation.seen);
    results.push_back({{"node", validation.node},
                       {"name", validation.name},
                       {"method", name(validation.seen.method)},
                       {"time", validation.seen.time_s},
                       {"address", address.empty() ? Json(nullptr) : Json(address)}});
  }
  return {{"account", acme::thumb(order.account)}, {"sightings", results}};
}

Status write_disputed(const containers::Sorted<audit::Disputed>& all, LongResult& out) {
  constexpr std::size_t max_shown = 10;
  if (all.empty()) return Done{};
  out.print_text(std::to_string(all.size()) +
                 (all.size() == 1 ? " request was" : " requests were") +
                 " approved by some nodes and reported as refused by others\n");
  std::size_t count = 0;
  QUORATE_CHECK(all.each([&](const audit::Disputed& disputed) {
    if (count++ >= max_shown) return;
    out.print_text("  request " + to_hex(disputed.request_id) + " for " + disputed.root +
                   ": approved by " + joined(disputed.approved_by) + "; refused by " +
                   joined(disputed.refused_by) + "\n");
  }));
  if (all.size() > max_shown) out.print_text("  --json lists them all\n");
  return Done{};
}

std::string format_ledgers(const Verification& verification) {
  std::string out;
  for (const VerifiedLedger& ledger : verification.ledgers) {
    const audit::Counts& counts = ledger.counts;
    out += ledger.node + ": " + std::to_string(counts.records) + " records (" +
           std::to_string(counts.approved) + " approved, " + std::to_string(counts.refused) +
           " refused, " + std::to_string(counts.pending) + " pending, " +
           std::to_string(counts.refused_unrecorded) + " refused without a record), " +
           std::to_string(counts.starts) + " starts, " + std::to_string(counts.crashes) +
           " of them after a crash; cosigned by " + join_or(ledger.cosigned_by, "nobody") +
           "; pulled " + statement::utc(ledger.pulled_at_s) + "\n";
  }
  for (const std::string& node : verification.missing) {
    out += node + ": nothing was pulled, so its ledger was not checked\n";
  }
  return out;
}

std::string format_conclusion(const Verification& verification, std::size_t unsettled) {
  const audit::CrossReport& across = verification.across;
  std::string out;
  if (across.unknown_roots > 0) {
    out += std::to_string(across.unknown_roots) +
           " requests are for roots that are not pinned here: `quorate root list` pins them\n";
  }
  if (across.unknown_epochs > 0) {
    out += std::to_string(across.unknown_epochs) +
           " requests are NOT COUNTED, since the members of their epochs are not known here: "
           "`quorate audit pull` fetches them from nodes that were members then\n";
  }
  const std::size_t found = verification.findings.size() - unsettled;
  if (unsettled > 0) {
    out += std::to_string(unsettled) + (unsettled == 1 ? " request is" : " requests are") +
           " unsettled, which is not evidence against any node. Next: `quorate audit settle`\n";
    if (found == 0) return out;
  }
  if (found == 0) {
    return out + (verification.explained.empty()
                      ? "nothing wrong was found\n"
                      : "nothing wrong was found that is not explained\n");
  }
  return out + std::to_string(found) + (found == 1 ? " thing is" : " things are") +
         " wrong: see FOUND above\nOnce you know that one is harmless: `quorate audit explain ID "
         "--reason TEXT`\n";
}

Status write_as_text(const Verification& verification, LongResult& out) {
  const audit::CrossReport& across = verification.across;
  std::size_t unsettled = 0;
  QUORATE_CHECK(verification.findings.each([&](const audit::Finding& finding) {
    if (finding.kind != audit::Kind::too_few_ledgers)
      return out.print_text(formatted(std::vector<audit::Finding>{finding}));
    ++unsettled;
    out.print_text("unsettled (too_few_ledgers): " + finding.what + "\n    id " +
                   audit::id_of(finding) + "\n");
  }));
  out.print_text(formatted(verification.explained) + format_ledgers(verification) +
                 std::to_string(across.settled) + " requests stand in enough ledgers\n");
  QUORATE_CHECK(across.unsettled.each([&](const audit::Unsettled& entry) {
    out.print_text("  request " + to_hex(entry.request_id) + " for " + entry.root + ": so far in " +
                   std::to_string(entry.approved) + " of " + std::to_string(entry.needed) + "\n");
  }));
  QUORATE_CHECK(write_disputed(across.refused, out));
  out.print_text(format_conclusion(verification, unsettled));
  return Done{};
}

Json json_of_ledgers(const Verification& verification) {
  Json ledgers = Json::array();
  for (const VerifiedLedger& ledger : verification.ledgers) {
    const audit::Counts& counts = ledger.counts;
    ledgers.push_back({{"node", ledger.node},
                       {"records", counts.records},
                       {"approved", counts.approved},
                       {"refused", counts.refused},
                       {"pending", counts.pending},
                       {"refused_without_record", counts.refused_unrecorded},
                       {"starts", counts.starts},
                       {"crashes", counts.crashes},
                       {"cosigned_by", ledger.cosigned_by},
                       {"pulled", ledger.pulled_at_s}});
  }
  return ledgers;
}

Status write_as_json(const Verification& verification, LongResult& out) {
  const audit::CrossReport& across = verification.across;
  out.begin_list("findings");
  QUORATE_CHECK(verification.findings.each([&](const audit::Finding& finding) {
    out.item(json_of(std::vector<audit::Finding>{finding}).front());
  }));
  out.members({{"explained", json_of(verification.explained)},
               {"ledgers", json_of_ledgers(verification)},
               {"missing", verification.missing},
               {"damaged", verification.damaged},
               {"settled", across.settled}});
  out.begin_list("unsettled");
  QUORATE_CHECK(across.unsettled.each([&](const audit::Unsettled& unsettled) {
    out.item({{"request", to_hex(unsettled.request_id)},
              {"root", unsettled.root},
              {"approved", unsettled.approved},
              {"needed", unsettled.needed}});
  }));
  out.begin_list("refused");
  QUORATE_CHECK(across.refused.each([&](const audit::Disputed& disputed) {
    out.item({{"request", to_hex(disputed.request_id)},
              {"root", disputed.root},
              {"approved_by", disputed.approved_by},
              {"refused_by", disputed.refused_by}});
  }));
  out.members(
      {{"of_unknown_epochs", across.unknown_epochs}, {"of_unknown_roots", across.unknown_roots}});
  return Done{};
}

}  // namespace

std::string formatted(const std::vector<audit::Finding>& findings) {
  std::string out;
  for (const audit::Finding& finding : findings) {
    out += "FOUND " + std::string(audit::name(finding.kind)) + ": " + finding.what + "\n";
    out += "    id " + audit::id_of(finding) + "\n";
    for (const audit::Proof& proof : finding.proofs) {
      const bool is_long =
          proof.text.size() > shown_proof && proof.text.find('\n') == std::string::npos;
      out += "    " + proof.name + ":\n" +
             indented(is_long ? proof.text.substr(0, shown_proof) + "... (--json has all of it)"
                              : proof.text);
    }
  }
  return out;
}

Json json_of(const std::vector<audit::Finding>& findings) {
  Json list = Json::array();
  for (const audit::Finding& finding : findings) {
    Json records = Json::array();
    for (const audit::RecordPosition& position : finding.records) {
      records.push_back({{"node", position.node}, {"index", position.index}});
    }
    Json proofs = Json::array();
    for (const audit::Proof& proof : finding.proofs) {
      proofs.push_back({{"name", proof.name}, {"text", proof.text}});
    }
    list.push_back({{"id", audit::id_of(finding)},
                    {"kind", audit::name(finding.kind)},
                    {"nodes", finding.nodes},
                    {"what", finding.what},
                    {"records", records},
                    {"proofs", proofs}});
  }
  return list;
}

std::string formatted(const ReadRecord& read, const RecordNames& meaning) {
  return statement::utc(read.record.time_ms / 1000) + "  " + read.node + " " +
         std::to_string(read.index) + "  " +
         std::visit(RecordFormatter{meaning}, read.record.body) + "\n";
}

Json json_of(const ReadRecord& read, const RecordNames& meaning) {
  Json json = {{"node", read.node}, {"index", read.index}, {"time_ms", read.record.time_ms}};
  json.update(std::visit(ToJson{meaning}, read.record.body));
  return json;
}

// The reports of `quorate audit pull`, `verify` and `trace`.

std::string formatted(const PullReport& report) {
  std::string out = formatted(report.findings);
  for (const PulledNode& node : report.nodes) {
    out += node.node + ": ";
    if (node.problem) {
      out += operations::formatted(*node.problem) + "; " + std::to_string(node.size) +
             " records are here\n";
      continue;
    }
    out += std::to_string(node.size) + " records, " + std::to_string(node.grown) + " of them new";
    if (!node.cosigned_by.empty()) out += "; cosigned by " + joined(node.cosigned_by, " ");
    out += "\n";
    for (const std::string& note : node.notes) out += "  " + note + "\n";
  }
  return out;
}

Json json_of(const PullReport& report) {
  Json nodes = Json::array();
  for (const PulledNode& node : report.nodes) {
    Json json = {{"name", node.node},   {"size", node.size},
                 {"new", node.grown},   {"cosigned_by", node.cosigned_by},
                 {"notes", node.notes}, {"trouble", nullptr}};
    if (node.problem) {
      json["trouble"] = {{"code", node.problem->code.text()}, {"reason", node.problem->reason}};
    }
    nodes.push_back(std::move(json));
  }
  return {{"nodes", nodes}, {"findings", json_of(report.findings)}};
}

std::string formatted(const std::vector<ExplainedFinding>& explained) {
  std::string out;
  for (const auto& [finding, explanation] : explained) {
    out += "explained " + std::string(audit::name(finding.kind)) + ": " + finding.what +
           "\n    id " + audit::id_of(finding) + ", by " + utf8::printable(explanation.who) +
           " on " + statement::utc(explanation.time_s) + ": " +
           utf8::printable(explanation.reason) + "\n";
  }
  return out;
}

Json json_of(const std::vector<ExplainedFinding>& explained) {
  Json list = Json::array();
  for (const auto& [finding, explanation] : explained) {
    Json json = json_of(std::vector<audit::Finding>{finding}).front();
    json["explanation"] = {
        {"who", explanation.who}, {"time", explanation.time_s}, {"reason", explanation.reason}};
    list.push_back(std::move(json));
  }
  return list;
}

Status write_verification(const Verification& verification, const Console& console) {
  LongResult out(console);
  QUORATE_CHECK(out.is_json() ? write_as_json(verification, out)
                              : write_as_text(verification, out));
  out.finish();
  return Done{};
}

std::string formatted(const Trace& trace) {
  const Traced& traced = trace.traced;
  const ArtifactHistory& history = trace.history;
  std::string out = formatted(trace.findings) + "what         " + traced.what + "\n";
  out += "root         " + root_name(trace.roots, traced.root_id) + "\n";
  if (trace.is_imported) out += "             " + std::string(status::imported_message) + "\n";
  out += "document     " + to_hex(traced.document) + "\n";
  if (!traced.names.empty()) out += "for          " + traced.names + "\n";
  for (const ledger::Hash& request : history.requests)
    out += "request      " + to_hex(request) + "\n";
  if (history.order) out += format_order(*history.order);
  out += "asked by     " + join_or(history.requesters, "nobody") + "\n";
  out += "approved by  " + join_or(history.approved, "nobody; no approval was needed, or given") +
         "\n";
  std::size_t width = 0;
  for (const TracedVerdict& decision : history.decided)
    width = std::max(width, decision.read.node.size());
  for (const TracedVerdict& decision : history.decided) out += format_decided(decision, width);
  return out + trace.conclusion.text + "\n";
}

Json json_of(const Trace& trace) {
  const Traced& traced = trace.traced;
  const ArtifactHistory& history = trace.history;
  Json requests = Json::array();
  for (const ledger::Hash& request : history.requests) requests.push_back(to_hex(request));
  Json verdicts = Json::array();
  for (const TracedVerdict& decision : history.decided) {
    Json json = json_of(decision.read, {audit::Texts(), trace.roots});
    json["asked_by"] = decision.persons.requesters;
    json["approved_by"] = decision.persons.approved;
    json["reason"] = decision.reason;
    verdicts.push_back(std::move(json));
  }
  Json json = {{"what", traced.what},
               {"root", root_name(trace.roots, traced.root_id)},
               {"root_id", to_hex(traced.root_id)},
               {"document", to_hex(traced.document)},
               {"requests", requests},
               {"asked_by", history.requesters},
               {"approved_by", history.approved},
               {"signers", history.signers},
               {"verdicts", verdicts}};
  if (!traced.names.empty()) json["names"] = traced.names;
  if (history.order) json["acme"] = json_of_order(*history.order);
  json["imported"] = trace.is_imported;
  json["conclusion"] = trace.conclusion.text;
  json["findings"] = json_of(trace.findings);
  return json;
}

}  // namespace quorate::cli
