// Reading: what the ledgers say of each certificate. certificate_selection.cpp decides.

#include "client/revocation/ledger_certificates.h"

#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/json_depth.h"
#include "platform/text/strings.h"
#include "proto/attestation/verify.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/statement/kinds.h"
#include "proto/statement/statement.h"

namespace quorate::trust {

using statement::RevocationType;

namespace {

// How long a profile lets a certificate last, by its text in a ledger.
std::uint64_t max_validity_in(const Bytes* text) {
  if (text == nullptr) return UINT64_MAX;
  const auto profile = nlohmann::json::parse(unless_too_deep(text_of(*text)), nullptr, false);
  const nlohmann::json::json_pointer place(profile.contains("x509") ? "/x509/max_validity"
                                                                    : "/ssh/max_validity");
  const bool has_it =
      profile.is_object() && profile.contains(place) && profile.at(place).is_number_unsigned();
  return has_it ? profile.at(place).get<std::uint64_t>() : UINT64_MAX;
}

void read_subject(const statement::Statement& asked, Approved& one) {
  using certs::Kind;
  one.kind = Kind::x509;
  if (const auto* ssh = std::get_if<statement::SshCertificate>(&asked.body)) {
    one.kind = ssh->type == ssh::CertificateType::host ? Kind::ssh_host : Kind::ssh_user;
    one.serial = std::to_string(serial_of(asked, one.request_id));
    one.key = ssh::PublicKey::fingerprint_of_blob(ssh->subject);
    for (const std::string& principal : ssh->principals) one.names.push_back(printable(principal));
    one.summary = joined(one.names);
  } else if (const x509::Holder* const holder = holder_of(asked)) {
    const auto* leaf = std::get_if<x509::Leaf>(&asked.body);
    one.kind = Kind::x509_ca;
    if (leaf != nullptr)
      one.kind = has_server(leaf->usages) ? Kind::x509_server : Kind::x509_client;
    one.key = ssh::PublicKey::fingerprint_of_blob(holder->key);
    const std::string subject = printable(holder->common_name());
    if (one.kind != Kind::x509_server && !subject.empty()) one.names.push_back(subject);
    for (std::size_t i = 0; leaf != nullptr && i < leaf->names.size(); ++i)
      one.names.push_back(x509::text(leaf->names[i]));
    one.summary = printable(certified_names(asked));
  }
}

}  // namespace

bool is_certificate(const record::Record& record) {
  const auto* verdict = std::get_if<record::Verdict>(&record.body);
  const auto* kind = verdict != nullptr ? find_kind(statement::Kind{verdict->kind}) : nullptr;
  return kind != nullptr && kind->is_certificate && verdict->decision == record::Decision::approve;
}

std::uint64_t access_end_s(const record::Verdict& verdict) {
  const bool is_access = statement::Kind{verdict.kind} == statement::Kind::access;
  if (!is_access || verdict.decision != record::Decision::approve) return 0;
  return verdict.not_after + attestation::largest_skew_s;
}

std::optional<Approved> read_approval(const record::Record& record, const FindText& text,
                                      certs::Kind erased_kind) {
  const auto& verdict = std::get<record::Verdict>(record.body);
  const record::Hash& id = verdict.request_id;
  Approved one{{"", id, erased_kind}, statement::Kind{verdict.kind}};
  one.issued_ms = record.time_ms;
  // A node could pass a salted hash off as a request id, with any statement behind it.
  if (const Bytes* const kept = text(id); kept != nullptr && statement::request_id(*kept) == id)
    one.statement = *kept;
  if (const Result<statement::Statement> asked = statement::parse(one.statement)) {
    const std::optional<x509::Validity> validity = validity_of(*asked);
    if (!validity || asked->root_id != verdict.root_id) return std::nullopt;
    one.asked_kind = asked->kind;
    one.issued_s = asked->not_before;
    one.begins_s = validity->valid_after;
    one.ends_s = validity->valid_before;
    read_subject(*asked, one);
  } else {
    // Nothing proves that kind, and one ledger must not hide what others say.
    if (one.asked_kind == statement::Kind::x509_root) return std::nullopt;
    one.is_erased = true;
    one.issued_s = one.begins_s = record.time_ms / 1000;
    one.ends_s = one.issued_s + statement::clock_skew_s +
                 std::min(longest_life_of(one.asked_kind), max_validity_in(text(verdict.profile)));
    if (!has_chosen_serial(one.asked_kind))
      one.serial = std::to_string(ssh::derived_serial(verdict.root_id, id));
  }
  if (is_x509(one.kind)) one.serial = to_hex(x509::derived_serial(verdict.root_id, id));
  return one;
}

Names Sought::people() const {
  Names all = other_names;
  for (const Revocable& one : revoked) {
    if (one.type == RevocationType::person && !names_one_certificate(one)) all.insert(one.value);
  }
  return all;
}

Certificates::Certificates(const Sought& sought, const SearchedRoots& roots, std::uint64_t now_s,
                           const spill::Capacity& room)
    : people_(sought.people()),
      wholly_shown_(sought.wholly_shown),
      takes_issued_(sought.takes_issued),
      keeps_servers_(sought.keeps_servers),
      now_s_(now_s),
      x509_serials_(sought.other_serials),
      briefs_(room) {
  for (const Revocable& one : sought.revoked) {
    if (names_one_certificate(one)) {
      serials_.insert(one.value);
      if (const auto named = statement::certificate_in({one.type, 0, one.value}))
        x509_serials_.insert(named->serial);
    } else if (one.type == RevocationType::key) {
      keys_.insert(one.value);
      if (takes_issued_) people_.insert(one.value);
    } else if (const auto id = from_hex_exactly<32>(one.value);
               id && !people_.contains(one.value)) {
      requests_.insert(*id);
    }
  }
  for (const auto& [name, id] : roots.ssh) root_names_.emplace(id, name);
  for (const X509Root& root : roots.x509) {
    root_names_.emplace(root.id, root.name);
    x509_roots_.emplace(root.id, root.own_serial);
  }
}

Claim Certificates::claim_of(const record::Record& record, const Witness& by,
                             const FindText& text) const {
  Claim claim{&by, std::get<record::Verdict>(record.body).epoch, Claim::Names::erased};
  bool is_revoked = false;
  bool is_whole = true;
  for (const Author& author : authors_of(record, text)) {
    if (!author.is_requester()) continue;
    if (!is_revoked) claim.person = printable(author.name);
    is_revoked |= people_.contains(author.name);
    is_whole &= author.credential && !author.name.empty();
    if (!author.credential) continue;
    is_revoked |= people_.contains(names_of(*author.credential, by.policy.in_force()).credential);
    claim.has_token |= author.credential->token.has_value();
    if (!author.credential->token && (!people_.empty() || !keys_.empty()))
      claim.signatures.push_back({author.credential->id, *text(author.evidence->data)});
  }
  if (is_whole && !claim.person.empty()) claim.names = Claim::Names::other;
  if (is_revoked) claim.names = Claim::Names::revoked;
  return claim;
}

bool Certificates::is_signed_by(const std::set<std::string>& keys, const Claim& claim,
                                ByteView statement) {
  return std::ranges::any_of(claim.signatures, [&](const Signature& one) {
    return keys.contains(one.signer) && one.verifies(statement);
  });
}

Certificates::Certificate Certificates::certificate_of(const Id& id, Approved approved,
                                                       Claim claim) const {
  Certificate one{
      .kind = approved.kind, .is_erased = approved.is_erased, .names = std::move(approved.summary)};
  // No policy allows a later end, and a list takes no entry that is too long, whatever a clock says.
  const std::uint64_t life_s = longest_life_of(approved.asked_kind);
  one.until = std::min(approved.ends_s, now_s_ + std::max(life_s, 2 * longest_certificate_s));
  if (is_x509(one.kind)) {
    one.type = RevocationType::person;
    one.entry = statement::entry_value(id.root_id, id.request_id);
    one.is_roots_own = approved.asked_kind == statement::Kind::x509_root ||
                       approved.serial == to_hex(x509_roots_.at(id.root_id));
  } else {
    if (!one.is_erased) one.until = std::min(one.until, approved.issued_s + life_s);
    if (!approved.serial.empty()) one.entry = to_hex(id.root_id) + ":" + approved.serial;
    one.is_serial_chosen = has_chosen_serial(approved.asked_kind);
  }
  one.until += clock_tolerance_s;
  if (one.kind != certs::Kind::ssh_host) one.key = std::move(approved.key);
  if (!people_.empty()) append(one.statement, approved.statement);
  one.is_issued = !approved.statement.empty() && is_signed_by(keys_, claim, approved.statement);
  one.claims.push_back(std::move(claim));
  return one;
}

// `seen` has one claim. What a statement has said stays.
void Certificates::merge(Certificate& one, Certificate seen) {
  std::vector<Claim> claims = std::exchange(one.claims, {});
  const bool is_repeated = std::ranges::any_of(claims, [&](const Claim& other) {
    return other.by == seen.claims.front().by && other.names == seen.claims.front().names;
  });
  if (!is_repeated) claims.push_back(std::move(seen.claims.front()));
  one.is_issued = seen.is_issued |= one.is_issued;
  if (seen.is_erased) {
    seen.until = std::max(seen.until, one.until);
    seen.is_serial_chosen |= one.is_serial_chosen;
    if (seen.entry.empty()) seen.entry = one.entry;
  }
  if (one.is_erased) one = std::move(seen);
  one.claims = std::move(claims);
}

// Whether it could be entered, or be described because it was named.
bool Certificates::is_of_concern(const Id& id, const Certificate& one) const {
  if (requests_.contains(id.request_id) || serials_.contains(one.entry)) return true;
  if (is_x509(one.kind) && !x509_serials_.empty() &&
      x509_serials_.contains(x509::derived_serial(id.root_id, id.request_id))) {
    return true;
  }
  if (one.until <= now_s_) return false;
  return one.is_issued || (is_x509(one.kind) && keys_.contains(one.key)) ||
         std::ranges::count(one.claims, Claim::Names::revoked, &Claim::names) > 0;
}

Status Certificates::each_brief(const TakeCertificate& take) const {
  Id id{};
  Certificate one;
  QUORATE_CHECK(briefs_.each([&](Brief brief) {
    if (brief.id != id && !one.claims.empty()) take(id, std::exchange(one, {}));
    id = brief.id;
    brief.one.claims.push_back({witnesses_[brief.witness], brief.epoch, brief.names});
    merge(one, std::move(brief.one));
  }));
  if (!one.claims.empty()) take(id, one);
  return Done{};
}

Result<bool> Certificates::needs_another_pass() {
  QUORATE_CHECK(each_brief([&](const Id& id, const Certificate& one) {
    if (!certificates_.contains(id) && !is_of_concern(id, one)) return;
    certificates_.try_emplace(id);
    is_second_pass_ = true;
  }));
  if (!is_second_pass_) return false;
  for (auto& [id, one] : certificates_) one = {};
  return true;
}

void Certificates::see(const record::Record& record, const Witness& by, const FindText& text) {
  const auto* verdict = std::get_if<record::Verdict>(&record.body);
  if (verdict == nullptr) return;
  const Id id{verdict->root_id, verdict->request_id};
  if (is_second_pass_ && !certificates_.contains(id)) return;
  const bool is_of_request = requests_.contains(id.request_id);
  if (is_of_request && requesters_[id.request_id].empty())
    requesters_[id.request_id] = claim_of(record, by, text).person;
  if (access_end_s(*verdict) > now_s_ && accesses_.size() < max_accesses &&
      claim_of(record, by, text).names == Claim::Names::revoked)
    accesses_[verdict->document] = std::max(accesses_[verdict->document], access_end_s(*verdict));
  if (!is_certificate(record)) return;
  const bool is_over = latest_end_s(record) + clock_tolerance_s <= now_s_;
  if (is_over && serials_.empty()) return;
  const bool is_of_x509 = x509_roots_.contains(id.root_id);
  auto approved =
      read_approval(record, text, is_of_x509 ? certs::Kind::x509 : certs::Kind::ssh_user);
  if (!approved) return;
  Claim claim = claim_of(record, by, text);
  if (!root_names_.contains(id.root_id)) {
    const bool is_sought = claim.names == Claim::Names::revoked || is_of_request;
    if (is_sought && !is_over && approved->ends_s > now_s_ - clock_tolerance_s)
      of_unknown_roots_[id].insert(&by);
    return;
  }
  if (is_x509(approved->kind) != is_of_x509) return;
  if (wholly_shown_ && !wholly_shown_->contains(id.request_id)) return;
  const Claim::Names names = claim.names;
  Certificate seen = certificate_of(id, *std::move(approved), std::move(claim));
  if (certificates_.contains(id) || is_of_concern(id, seen))
    return merge(certificates_[id], std::move(seen));
  if (witnesses_.empty() || witnesses_.back() != &by) witnesses_.push_back(&by);
  const auto witness = static_cast<std::uint32_t>(witnesses_.size() - 1);
  briefs_.add_by_first(Brief{id, witness, verdict->epoch, names, std::move(seen)}, id.root_id,
                       id.request_id);
}

}  // namespace quorate::trust
