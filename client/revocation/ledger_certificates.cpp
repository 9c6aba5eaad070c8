// The reading half of `Certificates`, which collects what each ledger says about each certificate.
// certificate_selection.cpp then decides which of them to revoke.

#include "client/revocation/ledger_certificates.h"

#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/read_json.h"
#include "platform/text/strings.h"
#include "proto/attestation/verify.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/statement/kinds.h"
#include "proto/statement/statement.h"

namespace quorate::revocation {

using statement::RevocationType;

namespace {

// Returns the `max_validity`, in seconds, of a profile that a ledger stores as JSON. Returns
// `UINT64_MAX` if the text is missing or has no such limit.
std::uint64_t max_validity_in(const Bytes* text) {
  if (text == nullptr) return UINT64_MAX;
  const auto profile = json_or_null(text_of(*text));
  const nlohmann::json::json_pointer path(profile.contains("x509") ? "/x509/max_validity"
                                                                   : "/ssh/max_validity");
  const bool has_limit =
      profile.is_object() && profile.contains(path) && profile.at(path).is_number_unsigned();
  return has_limit ? profile.at(path).get<std::uint64_t>() : UINT64_MAX;
}

// Sets the kind, key and names of `approved` from the statement, and for SSH also the serial.
void read_subject(const statement::Statement& parsed, Approved& approved) {
  using revocation::CertificateKind;
  approved.kind = CertificateKind::x509;
  if (const auto* ssh = std::get_if<statement::SshCertificate>(&parsed.body)) {
    approved.kind = ssh->type == ssh::CertificateType::host ? CertificateKind::ssh_host
                                                            : CertificateKind::ssh_user;
    approved.serial = std::to_string(serial_of(parsed, approved.request_id));
    approved.key = ssh::PublicKey::fingerprint_of_blob(ssh->subject);
    for (const std::string& principal : ssh->principals)
      approved.names.push_back(printable(principal));
    approved.summary = joined(approved.names);
  } else if (const x509::Holder* const holder = holder_of(parsed)) {
    const auto* leaf = std::get_if<x509::Leaf>(&parsed.body);
    approved.kind = CertificateKind::x509_ca;
    if (leaf != nullptr)
      approved.kind =
          has_server(leaf->usages) ? CertificateKind::x509_server : CertificateKind::x509_client;
    approved.key = ssh::PublicKey::fingerprint_of_blob(holder->key);
    const std::string subject = printable(holder->common_name());
    if (approved.kind != CertificateKind::x509_server && !subject.empty())
      approved.names.push_back(subject);
    for (std::size_t i = 0; leaf != nullptr && i < leaf->names.size(); ++i)
      approved.names.push_back(x509::text(leaf->names[i]));
    approved.summary = printable(certified_names(parsed));
  }
}

}  // namespace

bool is_certificate(const ledger::Record& record) {
  const auto* verdict = std::get_if<ledger::Verdict>(&record.body);
  const auto* kind = verdict != nullptr ? find_kind(statement::Kind{verdict->kind}) : nullptr;
  return kind != nullptr && kind->is_certificate && verdict->decision == ledger::Decision::approve;
}

std::uint64_t access_end_s(const ledger::Verdict& verdict) {
  const bool is_access = statement::Kind{verdict.kind} == statement::Kind::access;
  if (!is_access || verdict.decision != ledger::Decision::approve) return 0;
  return verdict.not_after + attestation::max_skew_s;
}

std::optional<Approved> read_approval(const ledger::Record& record, const FindText& text,
                                      CertificateKind erased_kind) {
  const auto& verdict = std::get<ledger::Verdict>(record.body);
  const ledger::Hash& id = verdict.request_id;
  Approved approved{{"", id, erased_kind}, statement::Kind{verdict.kind}};
  approved.issued_ms = record.time_ms;
  // `text` also resolves salted hashes, so a malicious node could present a salted hash as a
  // request id and attach any statement to it. The text is used only if it hashes to the request
  // id.
  if (const Bytes* const stored = text(id);
      stored != nullptr && statement::request_id(*stored) == id)
    approved.statement = *stored;
  if (const Result<statement::Statement> parsed = statement::parse(approved.statement)) {
    const std::optional<x509::Validity> validity = validity_of(*parsed);
    if (!validity || parsed->root_id != verdict.root_id) return std::nullopt;
    approved.requested_kind = parsed->kind;
    approved.issued_s = parsed->not_before;
    approved.begins_s = validity->valid_after;
    approved.ends_s = validity->valid_before;
    read_subject(*parsed, approved);
  } else {
    // Without the statement, nothing proves that this is the root's own certificate, which is never
    // revoked. Believing the claim would let one ledger override the others and shield a
    // certificate.
    if (approved.requested_kind == statement::Kind::x509_root) return std::nullopt;
    approved.is_erased = true;
    approved.issued_s = approved.begins_s = record.time_ms / 1000;
    approved.ends_s =
        approved.issued_s + statement::clock_skew_s +
        std::min(max_lifetime_of(approved.requested_kind), max_validity_in(text(verdict.profile)));
    if (!has_chosen_serial(approved.requested_kind))
      approved.serial = std::to_string(ssh::derived_serial(verdict.root_id, id));
  }
  if (is_x509(approved.kind)) approved.serial = to_hex(x509::derived_serial(verdict.root_id, id));
  return approved;
}

Names CertificateQuery::people() const {
  Names all = other_names;
  for (const Revocable& target : revoked) {
    if (target.type == RevocationType::person && !names_one_certificate(target))
      all.insert(target.value);
  }
  return all;
}

Certificates::Certificates(const CertificateQuery& query, const SearchedRoots& roots,
                           std::uint64_t now_s, const containers::Capacity& capacity)
    : people_(query.people()),
      wholly_shown_(query.wholly_shown),
      takes_issued_(query.takes_issued),
      keeps_servers_(query.keeps_servers),
      now_s_(now_s),
      x509_serials_(query.other_serials),
      briefs_(capacity) {
  for (const Revocable& target : query.revoked) {
    if (names_one_certificate(target)) {
      serials_.insert(target.value);
      if (const auto named = statement::certificate_in({target.type, 0, target.value}))
        x509_serials_.insert(named->serial);
    } else if (target.type == RevocationType::key) {
      keys_.insert(target.value);
      if (takes_issued_) people_.insert(target.value);
    } else if (const auto id = from_hex_exactly<32>(target.value);
               id && !people_.contains(target.value)) {
      requests_.insert(*id);
    }
  }
  for (const auto& [name, id] : roots.ssh) root_names_.emplace(id, name);
  for (const X509Root& root : roots.x509) {
    root_names_.emplace(root.id, root.name);
    x509_roots_.emplace(root.id, root.own_serial);
  }
}

// Returns what a verdict says about its requester; approvers are ignored. The claim is `revoked` if
// a recorded name or credential is in `people_`. It is `other` only if every name and credential of
// the requester is still readable. No signature is verified here.
Claim Certificates::claim_of(const ledger::Record& record, const PeopleSource& source,
                             const FindText& text) const {
  Claim claim{&source, std::get<ledger::Verdict>(record.body).epoch, Claim::Names::erased};
  bool is_revoked = false;
  bool is_complete = true;
  for (const Author& author : authors_of(record, text)) {
    if (!author.is_requester()) continue;
    if (!is_revoked) claim.person = printable(author.name);
    is_revoked |= people_.contains(author.name);
    is_complete &= author.credential && !author.name.empty();
    if (!author.credential) continue;
    is_revoked |=
        people_.contains(names_of(*author.credential, source.policy.in_force()).credential);
    claim.has_token |= author.credential->token.has_value();
    if (!author.credential->token && (!people_.empty() || !keys_.empty()))
      claim.signatures.push_back({author.credential->id, *text(author.evidence->data)});
  }
  if (is_complete && !claim.person.empty()) claim.names = Claim::Names::other;
  if (is_revoked) claim.names = Claim::Names::revoked;
  return claim;
}

bool Certificates::is_signed_by(const std::set<std::string>& keys, const Claim& claim,
                                ByteView statement) {
  return std::ranges::any_of(claim.signatures, [&](const Signature& signature) {
    return keys.contains(signature.signer) && signature.verifies(statement);
  });
}

// Converts one approval into a `Certificate` with a single claim.
Certificates::Certificate Certificates::certificate_of(const Id& id, Approved approved,
                                                       Claim claim) const {
  Certificate certificate{
      .kind = approved.kind, .is_erased = approved.is_erased, .names = std::move(approved.summary)};
  // The expiry comes from an untrusted ledger, so it is capped. No policy allows a later one, and a
  // list accepts no entry that lasts too long, whatever a node's clock said.
  const std::uint64_t lifetime_s = max_lifetime_of(approved.requested_kind);
  certificate.until =
      std::min(approved.ends_s, now_s_ + std::max(lifetime_s, 2 * longest_certificate_s));
  if (is_x509(certificate.kind)) {
    certificate.type = RevocationType::person;
    certificate.entry = statement::entry_value(id.root_id, id.request_id);
    certificate.is_roots_own = approved.requested_kind == statement::Kind::x509_root ||
                               approved.serial == to_hex(x509_roots_.at(id.root_id));
  } else {
    if (!certificate.is_erased)
      certificate.until = std::min(certificate.until, approved.issued_s + lifetime_s);
    if (!approved.serial.empty()) certificate.entry = to_hex(id.root_id) + ":" + approved.serial;
    certificate.is_serial_chosen = has_chosen_serial(approved.requested_kind);
  }
  certificate.until += clock_tolerance_s;
  if (certificate.kind != CertificateKind::ssh_host) certificate.key = std::move(approved.key);
  if (!people_.empty()) append(certificate.statement, approved.statement);
  certificate.is_issued =
      !approved.statement.empty() && is_signed_by(keys_, claim, approved.statement);
  certificate.claims.push_back(std::move(claim));
  return certificate;
}

// Merges `incoming`, which has exactly one claim, into `merged`. Facts that came from the statement
// are never overwritten. While no ledger has supplied the statement, the latest expiry wins, so
// that one node cannot shorten the entry.
void Certificates::merge(Certificate& merged, Certificate incoming) {
  std::vector<Claim> claims = std::exchange(merged.claims, {});
  const bool is_repeated = std::ranges::any_of(claims, [&](const Claim& other) {
    return other.by == incoming.claims.front().by && other.names == incoming.claims.front().names;
  });
  if (!is_repeated) claims.push_back(std::move(incoming.claims.front()));
  merged.is_issued = incoming.is_issued |= merged.is_issued;
  if (incoming.is_erased) {
    incoming.until = std::max(incoming.until, merged.until);
    incoming.is_serial_chosen |= merged.is_serial_chosen;
    if (incoming.entry.empty()) incoming.entry = merged.entry;
  }
  if (merged.is_erased) merged = std::move(incoming);
  merged.claims = std::move(claims);
}

// Returns true if the certificate matches the query: it may need a list entry, or the user named it
// and it must be described.
bool Certificates::is_of_concern(const Id& id, const Certificate& certificate) const {
  if (requests_.contains(id.request_id) || serials_.contains(certificate.entry)) return true;
  if (is_x509(certificate.kind) && !x509_serials_.empty() &&
      x509_serials_.contains(x509::derived_serial(id.root_id, id.request_id))) {
    return true;
  }
  if (certificate.until <= now_s_) return false;
  return certificate.is_issued || (is_x509(certificate.kind) && keys_.contains(certificate.key)) ||
         std::ranges::count(certificate.claims, Claim::Names::revoked, &Claim::names) > 0;
}

Status Certificates::each_brief(const CertificateCallback& visit) const {
  Id id{};
  Certificate merged;
  QUORATE_CHECK(briefs_.each([&](ApprovalSummary brief) {
    if (brief.id != id && !merged.claims.empty()) visit(id, std::exchange(merged, {}));
    id = brief.id;
    brief.certificate_info.claims.push_back(
        {sources_[brief.source_index], brief.epoch, brief.names});
    merge(merged, std::move(brief.certificate_info));
  }));
  if (!merged.claims.empty()) visit(id, merged);
  return Done{};
}

Result<bool> Certificates::needs_another_pass() {
  QUORATE_CHECK(each_brief([&](const Id& id, const Certificate& certificate) {
    if (!certificates_.contains(id) && !is_of_concern(id, certificate)) return;
    certificates_.try_emplace(id);
    is_second_pass_ = true;
  }));
  if (!is_second_pass_) return false;
  // Only the ids are carried over. The second pass rebuilds each certificate from its full records.
  for (auto& [id, certificate] : certificates_) certificate = {};
  return true;
}

void Certificates::see(const ledger::Record& record, const PeopleSource& source,
                       const FindText& text) {
  const auto* verdict = std::get_if<ledger::Verdict>(&record.body);
  if (verdict == nullptr) return;
  const Id id{verdict->root_id, verdict->request_id};
  if (is_second_pass_ && !certificates_.contains(id)) return;
  const bool is_named_request = requests_.contains(id.request_id);
  if (is_named_request && requesters_[id.request_id].empty())
    requesters_[id.request_id] = claim_of(record, source, text).person;
  if (access_end_s(*verdict) > now_s_ && accesses_.size() < max_accesses &&
      claim_of(record, source, text).names == Claim::Names::revoked)
    accesses_[verdict->document] = std::max(accesses_[verdict->document], access_end_s(*verdict));
  if (!is_certificate(record)) return;
  const bool has_expired = latest_end_s(record) + clock_tolerance_s <= now_s_;
  if (has_expired && serials_.empty()) return;
  const bool is_x509_root = x509_roots_.contains(id.root_id);
  auto approved =
      read_approval(record, text, is_x509_root ? CertificateKind::x509 : CertificateKind::ssh_user);
  if (!approved) return;
  Claim claim = claim_of(record, source, text);
  if (!root_names_.contains(id.root_id)) {
    const bool is_target = claim.names == Claim::Names::revoked || is_named_request;
    if (is_target && !has_expired && approved->ends_s > now_s_ - clock_tolerance_s)
      of_unknown_roots_[id].insert(&source);
    return;
  }
  if (is_x509(approved->kind) != is_x509_root) return;
  if (wholly_shown_ && !wholly_shown_->contains(id.request_id)) return;
  const Claim::Names names = claim.names;
  Certificate seen = certificate_of(id, *std::move(approved), std::move(claim));
  if (certificates_.contains(id) || is_of_concern(id, seen))
    return merge(certificates_[id], std::move(seen));
  if (sources_.empty() || sources_.back() != &source) sources_.push_back(&source);
  const auto source_index = static_cast<std::uint32_t>(sources_.size() - 1);
  briefs_.add_by_first(ApprovalSummary{id, source_index, verdict->epoch, names, std::move(seen)},
                       id.root_id, id.request_id);
}

}  // namespace quorate::revocation
