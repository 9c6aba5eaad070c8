#include "client/revocation/inventory.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "proto/statement/kinds.h"
#include "proto/statement/request.h"
#include "proto/statement/x509.h"

namespace quorate::certs {
namespace {

using statement::RevocationType;

bool is_of_ssh(Kind kind) { return kind == Kind::ssh_user || kind == Kind::ssh_host; }

std::string requester_in(const record::Verdict& verdict, const trust::FindText& text) {
  constexpr std::size_t longest_name = 320;
  for (const record::SeenEvidence& evidence : verdict.evidence) {
    const Bytes* const name = evidence.type == request::approval ? nullptr : text(evidence.person);
    if (name != nullptr) return printable(text_of(*name).substr(0, longest_name));
  }
  return "";
}

// False if it asks for none of the certificates that a root of this kind issues.
bool fill_in(Certificate& one, const statement::Statement& asked) {
  if (const auto* ssh = std::get_if<statement::SshCertificate>(&asked.body)) {
    const bool is_host = ssh->type == ssh::CertificateType::host;
    if (one.kind != (is_host ? Kind::ssh_host : Kind::ssh_user)) return false;
    one.serial = std::to_string(serial_of(asked, one.request_id));
    one.key = ssh::PublicKey::fingerprint_of_blob(ssh->subject);
    for (const std::string& principal : ssh->principals) one.names.push_back(printable(principal));
  } else {
    const x509::Holder* const holder = holder_of(asked);
    if (holder == nullptr || one.kind != Kind::x509) return false;
    const auto* leaf = std::get_if<x509::Leaf>(&asked.body);
    one.kind = Kind::x509_ca;
    one.key = ssh::PublicKey::fingerprint_of_blob(holder->key);
    if (leaf != nullptr)
      one.kind = has_server(leaf->usages) ? Kind::x509_server : Kind::x509_client;
    const std::string subject = printable(holder->common_name());
    if (one.kind != Kind::x509_server && !subject.empty()) one.names.push_back(subject);
    for (std::size_t i = 0; leaf != nullptr && i < leaf->names.size(); ++i)
      one.names.push_back(x509::text(leaf->names[i]));
  }
  const x509::Validity validity = *validity_of(asked);
  one.issued_s = asked.not_before;
  one.begins_s = validity.valid_after;
  one.ends_s = validity.valid_before;
  one.is_erased = false;
  return true;
}

// The value is printable, so it has no line end.
std::string label(std::string_view name, std::string_view value) {
  std::string out = std::string(name) + "=\"";
  for (const char c : value) {
    if (c == '\\' || c == '"') out += '\\';
    out += c;
  }
  return out + "\"";
}

// What a series needs of a certificate.
struct Series {
  std::tuple<bool, bool, std::uint64_t, std::uint64_t, std::uint64_t> rank;
  std::string root;
  std::string who;
  std::uint64_t begins_s;
  std::uint64_t ends_s;
};

}  // namespace

Inventory::Inventory(const trust::SearchedRoots& roots, std::uint64_t now_s, std::uint64_t since_s,
                     const spill::Capacity& room)
    : coverage_(roots.pasts, roots.node_names, now_s),
      now_s_(now_s),
      since_s_(since_s),
      room_(room),
      said_(room) {
  for (const trust::RootPast& past : roots.pasts) {
    if (past.epochs.empty()) continue;
    const ceremony::EpochRecord& root = past.epochs.back();
    for (const auto& [asked, kind] : {std::pair(statement::Kind::ssh_user, Kind::ssh_user),
                                      std::pair(statement::Kind::ssh_host, Kind::ssh_host),
                                      std::pair(statement::Kind::x509, Kind::x509)}) {
      if (root.purpose == purpose(asked))
        roots_.emplace(root.root_id(), Root{root.root, kind, root.public_key().fingerprint()});
    }
  }
}

std::size_t Inventory::place_of(const trust::Ledger& ledger) {
  const auto known = std::ranges::find(ledgers_, ledger.identity, &Known::identity);
  if (known != ledgers_.end()) return static_cast<std::size_t>(known - ledgers_.begin());
  ledgers_.push_back({ledger.node, ledger.identity});
  return ledgers_.size() - 1;
}

void Inventory::see(const trust::Ledger& ledger, const record::Record& record) {
  coverage_.see(ledger, record);
  const auto* verdict = std::get_if<record::Verdict>(&record.body);
  if (verdict == nullptr) return;
  const statement::Kind kind{verdict->kind};
  const statement::KindInfo* const info = find_kind(kind);
  if (info == nullptr || !info->is_certificate || kind == statement::Kind::x509_root) return;
  const std::size_t index = place_of(ledger);
  const bool is_approval = verdict->decision == record::Decision::approve;
  const std::uint64_t latest_end_s = record.time_ms / 1000 + statement::clock_skew_s +
                                     trust::longest_life_of(kind == statement::Kind::x509_long);
  const auto root = roots_.find(verdict->root_id);
  if (root == roots_.end()) {
    if (is_approval && latest_end_s > now_s_) unknown_roots_[verdict->root_id].insert(index);
    return;
  }
  if (latest_end_s < since_s_ || verdict->decision == record::Decision::pending) return;
  Said said{
      {verdict->root_id, verdict->request_id}, Said::What::refused, {index, verdict->epoch, ""}};
  if (is_approval) {
    said.certificate = read_approval(root->second, ledger, record);
    said.what = said.certificate ? Said::What::approved : Said::What::left_out;
    if (said.certificate) said.approval.person = requester_in(*verdict, ledger.text);
  }
  said_.add_by_first(said, verdict->root_id, verdict->request_id);
}

std::optional<Certificate> Inventory::read_approval(const Root& root, const trust::Ledger& ledger,
                                                    const record::Record& record) {
  const auto& verdict = std::get<record::Verdict>(record.body);
  const statement::Kind kind{verdict.kind};
  Certificate one{root.name, verdict.request_id, root.kind};
  one.is_erased = true;
  one.issued_ms = record.time_ms;
  one.issued_s = one.begins_s = record.time_ms / 1000;
  if (root.kind == Kind::x509) {
    one.serial = to_hex(x509::derived_serial(verdict.root_id, verdict.request_id));
  } else if (!has_chosen_serial(kind)) {
    one.serial = std::to_string(ssh::derived_serial(verdict.root_id, verdict.request_id));
  }
  if (const Bytes* const bytes = trust::statement_behind(verdict.request_id, ledger.text)) {
    if (const Result<statement::Statement> asked = statement::parse(*bytes)) {
      if (asked->root_id != verdict.root_id || !fill_in(one, *asked) || one.ends_s < since_s_)
        return std::nullopt;
      return one;
    }
  }
  std::uint64_t life_s = trust::longest_life_of(kind == statement::Kind::x509_long);
  auto known = longest_.find(verdict.profile);
  if (known == longest_.end()) {
    if (const Bytes* const profile = ledger.text(verdict.profile))
      known = longest_.emplace(verdict.profile, trust::longest_validity_in(*profile)).first;
  }
  if (known != longest_.end()) life_s = std::min(life_s, known->second);
  one.ends_s = std::min(record.time_ms / 1000, now_s_) + statement::clock_skew_s + life_s;
  return one;
}

void Inventory::merge(Request& request, Said said) {
  const std::size_t ledger = said.approval.ledger;
  switch (said.what) {
    case Said::What::left_out: request.is_left_out = true; return;
    case Said::What::refused:
      if (std::ranges::count(request.refusals, ledger) == 0) request.refusals.push_back(ledger);
      return;
    case Said::What::approved: break;
  }
  if (std::ranges::count(request.approvals, ledger, &Approval::ledger) == 0)
    request.approvals.push_back(std::move(said.approval));
  if (!request.certificate) {
    request.certificate = std::move(said.certificate);
  } else if (request.certificate->is_erased && said.certificate->is_erased) {
    request.certificate->ends_s = std::max(request.certificate->ends_s, said.certificate->ends_s);
  } else if (request.certificate->is_erased) {
    said.certificate->issued_ms = request.certificate->issued_ms;
    request.certificate = std::move(said.certificate);
  }
}

// By the epoch that speaks most for it, of those that the approvals name.
Inventory::Support Inventory::support_of(const Id& id, const Request& request,
                                         const trust::Coverage& coverage) const {
  Support best = Support::none;
  for (const Approval& named : request.approvals) {
    const trust::Coverage::Epoch* const own = coverage.find(id.first, named.epoch);
    // An honest node approves only in an epoch of which it is a member.
    if (own != nullptr && own->side.find(ledgers_[named.ledger].identity) == nullptr) continue;
    // Members of long ago can't vouch for a certificate that is still valid.
    const bool has_ended = own != nullptr && request.certificate->ends_s <= now_s_;
    const trust::Coverage::Epoch* const epoch =
        has_ended ? own : coverage.deciding(id.first, named.epoch);
    best = std::max(best, Support::too_few);
    if (epoch == nullptr) continue;
    const auto is_member = [&](std::size_t ledger) {
      return epoch->side.find(ledgers_[ledger].identity) != nullptr;
    };
    const auto approved = static_cast<std::size_t>(
        std::ranges::count_if(request.approvals, is_member, &Approval::ledger));
    const std::size_t threshold = epoch->side.threshold;
    if (approved >= threshold) return Support::threshold;
    if (approved + epoch->unread >= threshold) best = Support::possible;
  }
  return best;
}

// Revoked means that the KRL or CRL has it. An entry for its requester alone reaches no server.
State Inventory::state_of(const Id& id, const Certificate& one, const IsRevoked& is_revoked) const {
  const bool is_listed =
      is_of_ssh(one.kind)
          ? is_revoked(RevocationType::serial, to_hex(id.first) + ":" + one.serial) ||
                is_revoked(RevocationType::key, one.key) ||
                is_revoked(RevocationType::key, roots_.at(id.first).fingerprint)
          : is_revoked(RevocationType::person, statement::entry_value(id.first, id.second));
  if (is_listed) return State::revoked;
  return one.ends_s <= now_s_ ? State::ended : State::valid;
}

void Inventory::list(const Id& id, Request request, const trust::Coverage& coverage,
                     const IsRevoked& is_revoked, Listing& listing) {
  if (request.is_left_out || !request.certificate || request.certificate->ends_s < since_s_) return;
  const Support support = support_of(id, request, coverage);
  if (support == Support::none) return;
  Certificate& one = *request.certificate;
  for (const Approval& approval : request.approvals) {
    one.ledgers.push_back(ledgers_[approval.ledger].node);
    if (!approval.person.empty() && std::ranges::count(one.who, approval.person) == 0)
      one.who.push_back(approval.person);
  }
  std::ranges::stable_sort(one.who, std::greater<>(), [&](const std::string& who) {
    return std::ranges::count(request.approvals, who, &Approval::person);
  });
  for (const std::size_t ledger : request.refusals) {
    if (std::ranges::count(request.approvals, ledger, &Approval::ledger) == 0)
      one.refused_by.push_back(ledgers_[ledger].node);
  }
  one.is_confirmed = support == Support::threshold;
  one.state = state_of(id, one, is_revoked);
  // What too few approved is no gap, or one node could cause one at will.
  if (one.is_erased && one.state == State::valid && support >= Support::possible)
    ++erased_[one.root];
  listing.certificates.add(one);
}

Result<Listing> Inventory::finish(const IsRevoked& is_revoked) {
  trust::Coverage coverage = coverage_.finish({});
  Listing listing{Issued(room_, now_s_), std::move(coverage.gaps)};
  Id id{};
  Request request;
  QUORATE_CHECK(std::exchange(said_, {}).each([&](Said said) {
    if (said.id != id) list(id, std::exchange(request, {}), coverage, is_revoked, listing);
    id = said.id;
    merge(request, std::move(said));
  }));
  list(id, std::move(request), coverage, is_revoked, listing);
  for (const auto& [root, count] : erased_) {
    listing.gaps.push_back({root,
                            0,
                            {},
                            "the names and ends of " + std::to_string(count) + " certificates of " +
                                root + " that may still be valid were erased from the ledgers"});
  }
  for (const auto& [root_id, ledgers] : unknown_roots_) {
    if (ledgers.size() > 1) listing.gaps.push_back(revocation::unknown_root_gap(root_id));
  }
  return listing;
}

Result<std::string> metrics(const Listing& listing, std::uint64_t now_s) {
  const auto rank = [&](const Certificate& one) {
    return std::tuple(one.is_confirmed, one.begins_s <= now_s + statement::clock_skew_s,
                      one.issued_s, one.issued_ms, one.ends_s);
  };
  std::map<std::pair<Kind, std::string>, Series> newest;
  QUORATE_CHECK(listing.certificates.each([&](const Certificate& one) {
    if (!is_server(one.kind) && one.kind != Kind::x509_ca) return;
    if (one.state == State::revoked || one.state == State::ended) return;
    for (const std::string& name : one.names) {
      const auto [best, is_first] = newest.try_emplace({one.kind, name});
      if (!is_first && best->second.rank >= rank(one)) continue;
      best->second = {rank(one), one.root, one.who.empty() ? "" : one.who.front(), one.begins_s,
                      one.ends_s};
    }
  }));
  std::string starts =
      "# HELP quorate_issued_certificate_start_seconds When the newest living certificate for a "
      "server's name began, in unix time\n"
      "# TYPE quorate_issued_certificate_start_seconds gauge\n";
  std::string ends =
      "# HELP quorate_issued_certificate_end_seconds When the newest living certificate for a "
      "server's name ends, in unix time\n"
      "# TYPE quorate_issued_certificate_end_seconds gauge\n";
  for (const auto& [use, one] : newest) {
    const std::string labels = "{" + label("root", one.root) + "," +
                               label("kind", name(use.first)) + "," + label("name", use.second) +
                               "," + label("who", one.who) + "} ";
    starts +=
        "quorate_issued_certificate_start_seconds" + labels + std::to_string(one.begins_s) + "\n";
    ends += "quorate_issued_certificate_end_seconds" + labels + std::to_string(one.ends_s) + "\n";
  }
  return starts + ends +
         "# HELP quorate_issued_certificates_complete Whether enough ledgers were read to have "
         "found every certificate\n"
         "# TYPE quorate_issued_certificates_complete gauge\n"
         "quorate_issued_certificates_complete " +
         (listing.gaps.empty() ? "1\n" : "0\n");
}

}  // namespace quorate::certs
