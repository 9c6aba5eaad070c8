#include "client/revocation/inventory.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/metrics_writer.h"
#include "proto/statement/kinds.h"
#include "proto/statement/request.h"
#include "proto/statement/x509.h"

namespace quorate::revocation {
namespace {

using statement::RevocationType;

std::string requester_in(const ledger::Verdict& verdict, const FindText& text) {
  for (const ledger::SeenEvidence& evidence : verdict.evidence) {
    const Bytes* const name =
        evidence.type == statement::approval_evidence ? nullptr : text(evidence.person);
    if (name != nullptr) return printable(text_of(*name).substr(0, max_name_size));
  }
  return "";
}

}  // namespace

Inventory::Inventory(const SearchedRoots& roots, std::uint64_t now_s, std::uint64_t since_s,
                     const containers::Capacity& capacity)
    : coverage_(roots.pasts, roots.node_names, now_s),
      now_s_(now_s),
      since_s_(since_s),
      capacity_(capacity),
      decisions_(capacity) {
  for (const RootPast& past : roots.pasts) {
    if (past.epochs.empty()) continue;
    const ceremony::EpochRecord& root = past.epochs.back();
    for (const auto& [statement_kind, kind] :
         {std::pair(statement::Kind::ssh_user, CertificateKind::ssh_user),
          std::pair(statement::Kind::ssh_host, CertificateKind::ssh_host),
          std::pair(statement::Kind::x509, CertificateKind::x509)}) {
      if (root.purpose == purpose(statement_kind))
        roots_.emplace(root.root_id(), Root{root.root, kind, root.public_key().fingerprint()});
    }
  }
}

void Inventory::see(const revocation::Ledger& ledger, const ledger::Record& record) {
  coverage_.see(ledger, record);
  const auto* verdict = std::get_if<ledger::Verdict>(&record.body);
  if (verdict == nullptr) return;
  const statement::Kind kind{verdict->kind};
  const statement::KindInfo* const info = find_kind(kind);
  if (info == nullptr || !info->is_certificate || kind == statement::Kind::x509_root) return;
  const auto known = std::ranges::find(ledgers_, ledger.identity, &revocation::Ledger::identity);
  const auto index = static_cast<std::size_t>(known - ledgers_.begin());
  if (known == ledgers_.end()) ledgers_.push_back({ledger.node, ledger.identity, false, {}});
  const bool is_approval = verdict->decision == ledger::Decision::approve;
  const std::uint64_t latest_end_s = revocation::latest_end_s(record);
  const auto root = roots_.find(verdict->root_id);
  if (root == roots_.end()) {
    if (is_approval && latest_end_s > now_s_) unknown_roots_[verdict->root_id].insert(index);
    return;
  }
  if (latest_end_s < since_s_ || verdict->decision == ledger::Decision::pending) return;
  Decision decision{
      {verdict->root_id, verdict->request_id}, is_approval, {index, verdict->epoch, ""}};
  const CertificateKind root_kind = root->second.kind;
  auto approved = is_approval ? read_approval(record, ledger.text, root_kind) : std::nullopt;
  // Without a statement, the expiry is estimated from the record's time. A time in the future
  // counts as now.
  if (approved && approved->is_erased)
    approved->ends_s -= approved->issued_s - std::min(approved->issued_s, now_s_);
  if (approved && (is_x509(approved->kind) ? CertificateKind::x509 : approved->kind) == root_kind &&
      (approved->is_erased ||
       (approved->ends_s >= since_s_ && approved->kind != CertificateKind::x509))) {
    approved->root = root->second.name;
    decision.certificate = static_cast<InventoryEntry&&>(*approved);
    decision.approval.person = requester_in(*verdict, ledger.text);
  }
  decisions_.add_by_first(decision, verdict->root_id, verdict->request_id);
}

void Inventory::merge(Request& request, Decision decision) {
  const std::size_t ledger = decision.approval.ledger;
  if (!decision.is_approval) request.refusals.insert(ledger);
  request.is_left_out |= decision.is_approval && !decision.certificate;
  if (!decision.certificate) return;
  if (std::ranges::count(request.approvals, ledger, &Approval::ledger) == 0)
    request.approvals.push_back(std::move(decision.approval));
  if (!request.certificate) {
    request.certificate = std::move(decision.certificate);
  } else if (request.certificate->is_erased && decision.certificate->is_erased) {
    request.certificate->ends_s =
        std::max(request.certificate->ends_s, decision.certificate->ends_s);
  } else if (request.certificate->is_erased) {
    decision.certificate->issued_ms = request.certificate->issued_ms;
    request.certificate = std::move(decision.certificate);
  }
}

// Evaluates the approvals under each epoch that they cite, and returns the strongest result.
Inventory::Support Inventory::support_of(const Id& id, const Request& request,
                                         const Coverage& coverage) const {
  Support best = Support::none;
  for (const Approval& approval : request.approvals) {
    const Coverage::Epoch* const named_epoch = coverage.find(id.first, approval.epoch);
    // An honest node approves only in an epoch of which it is a member.
    if (named_epoch != nullptr &&
        named_epoch->member_set.find(ledgers_[approval.ledger].identity) == nullptr)
      continue;
    // The members of an epoch that ended long ago may vouch only for an expired certificate.
    const bool has_ended = named_epoch != nullptr && request.certificate->ends_s <= now_s_;
    const Coverage::Epoch* const epoch =
        has_ended ? named_epoch : coverage.deciding(id.first, approval.epoch);
    best = std::max(best, Support::too_few);
    if (epoch == nullptr) continue;
    const auto is_member = [&](std::size_t ledger) {
      return epoch->member_set.find(ledgers_[ledger].identity) != nullptr;
    };
    const auto approved = static_cast<std::size_t>(
        std::ranges::count_if(request.approvals, is_member, &Approval::ledger));
    const std::size_t threshold = epoch->member_set.threshold;
    if (approved >= threshold) return Support::threshold;
    if (approved + epoch->unread >= threshold) best = Support::possible;
  }
  return best;
}

// A certificate counts as revoked only if it has an entry that goes into the KRL or CRL. An entry
// for its requester is not enough, because servers never see that entry.
CertificateState Inventory::state_of(const Id& id, const InventoryEntry& certificate,
                                     const IsRevoked& is_revoked) const {
  const bool is_listed =
      !is_x509(certificate.kind)
          ? is_revoked(RevocationType::serial, to_hex(id.first) + ":" + certificate.serial) ||
                is_revoked(RevocationType::key, certificate.key) ||
                is_revoked(RevocationType::key, roots_.at(id.first).fingerprint)
          : is_revoked(RevocationType::person, statement::entry_value(id.first, id.second));
  if (is_listed) return CertificateState::revoked;
  return certificate.ends_s <= now_s_ ? CertificateState::ended : CertificateState::valid;
}

void Inventory::list(const Id& id, Request request, const Coverage& coverage,
                     const IsRevoked& is_revoked, Listing& listing) {
  if (request.is_left_out || !request.certificate || request.certificate->ends_s < since_s_) return;
  const Support support = support_of(id, request, coverage);
  if (support == Support::none) return;
  InventoryEntry& certificate = *request.certificate;
  for (const Approval& approval : request.approvals) {
    certificate.ledgers.push_back(ledgers_[approval.ledger].node);
    if (!approval.person.empty() && std::ranges::count(certificate.who, approval.person) == 0)
      certificate.who.push_back(approval.person);
  }
  std::ranges::stable_sort(certificate.who, std::greater<>(), [&](const std::string& person) {
    return std::ranges::count(request.approvals, person, &Approval::person);
  });
  for (const std::size_t ledger : request.refusals) {
    if (std::ranges::count(request.approvals, ledger, &Approval::ledger) == 0)
      certificate.refused_by.push_back(ledgers_[ledger].node);
  }
  certificate.is_confirmed = support == Support::threshold;
  certificate.state = state_of(id, certificate, is_revoked);
  // A certificate with too few approvals to have been signed is not a gap. Otherwise one malicious
  // node could cause a gap at will.
  if (certificate.is_erased && certificate.state == CertificateState::valid &&
      support >= Support::possible)
    ++erased_[certificate.root];
  listing.certificates.add(certificate);
}

Result<Listing> Inventory::finish(const IsRevoked& is_revoked) {
  Coverage coverage = coverage_.finish({});
  Listing listing{Issued(capacity_, now_s_), std::move(coverage.gaps)};
  Id id{};
  Request request;
  QUORATE_CHECK(std::exchange(decisions_, {}).each([&](Decision decision) {
    if (decision.id != id) list(id, std::exchange(request, {}), coverage, is_revoked, listing);
    id = decision.id;
    merge(request, std::move(decision));
  }));
  list(id, std::move(request), coverage, is_revoked, listing);
  for (const auto& [root, count] : erased_) {
    listing.gaps.push_back({root,
                            0,
                            {},
                            "the names and expiry dates of " + std::to_string(count) +
                                " certificates of " + root +
                                " that may still be valid were erased from the ledgers"});
  }
  for (const auto& [root_id, ledgers] : unknown_roots_) {
    if (ledgers.size() > 1) listing.gaps.push_back(unknown_root_gap(root_id));
  }
  return listing;
}

Result<std::string> inventory_metrics(const Listing& listing, std::uint64_t now_s) {
  const auto rank = [&](const InventoryEntry& certificate) {
    return std::tuple(certificate.is_confirmed,
                      certificate.begins_s <= now_s + statement::clock_skew_s, certificate.issued_s,
                      certificate.issued_ms, certificate.ends_s);
  };
  std::map<std::pair<CertificateKind, std::string>, InventoryEntry> newest;
  std::map<std::pair<std::string, std::string>, InventoryEntry> cas;  // the newest by name and key
  QUORATE_CHECK(listing.certificates.each([&](const InventoryEntry& certificate) {
    if (!is_server(certificate.kind) && certificate.kind != CertificateKind::x509_ca) return;
    if (certificate.state == CertificateState::revoked ||
        certificate.state == CertificateState::ended)
      return;
    for (const std::string& name : certificate.names) {
      InventoryEntry& best = certificate.kind == CertificateKind::x509_ca
                                 ? cas[{name, certificate.key}]
                                 : newest[{certificate.kind, name}];
      if (best.ends_s != 0 && rank(best) >= rank(certificate)) continue;
      best = certificate;
      best.names = std::vector<std::string>();  // saves memory, as there may be a hundred names
    }
  }));
  for (const auto& [name_and_key, ca] : cas) {
    InventoryEntry& first = newest.try_emplace({ca.kind, name_and_key.first}, ca).first->second;
    if (std::pair(!ca.is_confirmed, ca.ends_s) < std::pair(!first.is_confirmed, first.ends_s))
      first = ca;
  }
  text::MetricsWriter writer;
  const auto add_gauges = [&](std::uint64_t InventoryEntry::* time) {
    for (const auto& [use, certificate] : newest) {
      writer.gauge({{"root", certificate.root},
                    {"kind", std::string(name(use.first))},
                    {"name", use.second},
                    {"who", certificate.who.empty() ? "" : certificate.who.front()}},
                   static_cast<double>(certificate.*time));
    }
  };
  writer.begin("quorate_issued_certificate_start_seconds", text::MetricType::gauge,
               "When the newest living certificate for a server's name began, in unix time");
  add_gauges(&InventoryEntry::begins_s);
  writer.begin("quorate_issued_certificate_end_seconds", text::MetricType::gauge,
               "When the newest living certificate for a server's name ends, in unix time");
  add_gauges(&InventoryEntry::ends_s);
  writer.begin("quorate_issued_certificates_complete", text::MetricType::gauge,
               "Whether enough ledgers were read to have found every certificate");
  writer.gauge({}, listing.gaps.empty() ? 1 : 0);
  return writer.text();
}

}  // namespace quorate::revocation
