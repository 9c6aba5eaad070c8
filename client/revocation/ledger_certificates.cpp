// Reading: what the ledgers say of each certificate. certificate_selection.cpp decides.

#include "client/revocation/ledger_certificates.h"

#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/json_depth.h"
#include "platform/text/strings.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/statement/kinds.h"
#include "proto/statement/statement.h"

namespace quorate::trust {

using statement::RevocationType;

namespace {

// When it ends, as its request says: no policy allows a later end, and the request's id covers both
// times.
std::uint64_t end_of(const statement::Statement& asked, const statement::SshCertificate& fields) {
  const bool is_longer = fields.valid_before > asked.not_before &&
                         fields.valid_before - asked.not_before > longest_certificate_s;
  return is_longer ? asked.not_before + longest_certificate_s : fields.valid_before;
}

}  // namespace

bool is_certificate(const record::Verdict& verdict) {
  const statement::KindInfo* kind = find_kind(statement::Kind{verdict.kind});
  return verdict.decision == record::Decision::approve && kind != nullptr && kind->is_certificate;
}

const Bytes* statement_behind(const record::Hash& request_id, const FindText& text) {
  const Bytes* const found = text(request_id);
  return found != nullptr && statement::request_id(*found) == request_id ? found : nullptr;
}

std::uint64_t longest_validity_in(const Bytes& profile_json) {
  const auto profile =
      nlohmann::json::parse(unless_too_deep(text_of(profile_json)), nullptr, false);
  const nlohmann::json::json_pointer place(profile.contains("x509") ? "/x509/max_validity"
                                                                    : "/ssh/max_validity");
  if (!profile.is_object() || !profile.contains(place)) return UINT64_MAX;
  const nlohmann::json& longest = profile.at(place);
  return longest.is_number_unsigned() ? longest.get<std::uint64_t>() : UINT64_MAX;
}

std::uint64_t latest_end_s(const record::Record& approval, const FindText& text) {
  const auto& verdict = std::get<record::Verdict>(approval.body);
  if (const Bytes* const bytes = statement_behind(verdict.request_id, text)) {
    const Result<statement::Statement> asked = statement::parse(*bytes);
    if (const auto validity = asked ? validity_of(*asked) : std::nullopt)
      return std::min<std::uint64_t>(validity->valid_before, INT64_MAX);
  }
  std::uint64_t life_s =
      longest_life_of(statement::Kind{verdict.kind} == statement::Kind::x509_long);
  if (const Bytes* const profile = text(verdict.profile))
    life_s = std::min(life_s, longest_validity_in(*profile));
  return approval.time_ms / 1000 + statement::clock_skew_s + life_s;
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

std::uint64_t Certificates::until(const Certificate& one) const {
  // A list takes no entry that is too long, whatever a node's clock says.
  const std::uint64_t most = longest_life_of(one.is_long);
  const std::uint64_t latest = now_s_ + std::max(most, 2 * longest_certificate_s);
  if (one.valid_before) return std::min(*one.valid_before, latest) + clock_tolerance_s;
  std::uint64_t longest = 0;
  for (const record::Hash& profile : one.profiles) {
    const auto known = longest_.find(profile);
    longest = std::max(longest, known == longest_.end() ? most : std::min(known->second, most));
  }
  return std::min(one.approved + longest, latest) + clock_tolerance_s;
}

// The statement has the last word: its hash is the request's id, whatever kind a ledger claims.
void Certificates::learn_statement(Certificate& one, const Id& id,
                                   const statement::Statement& asked) const {
  if (one.is_x509) {
    one.is_roots_own |= asked.kind == statement::Kind::x509_root;
    one.is_long |= asked.kind == statement::Kind::x509_long;
    const x509::Holder* holder = holder_of(asked);
    if (holder == nullptr) return;
    one.valid_before = validity_of(asked)->valid_before;
    one.key = ssh::PublicKey::fingerprint_of_blob(holder->key);
    one.names = printable(certified_names(asked));
    const auto* leaf = std::get_if<x509::Leaf>(&asked.body);
    one.is_server = leaf != nullptr && has_server(leaf->usages);
    one.is_issuing_ca = leaf == nullptr;
    return;
  }
  const auto* fields = std::get_if<statement::SshCertificate>(&asked.body);
  if (fields == nullptr) return;
  one.is_serial_chosen = has_chosen_serial(asked.kind);
  one.serial = serial_of(asked, id.request_id);
  one.valid_before = end_of(asked, *fields);
  one.names = printable(joined(fields->principals));
  one.is_server = fields->type == ssh::CertificateType::host;
  if (!one.is_server) one.key = ssh::PublicKey::fingerprint_of_blob(fields->subject);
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
                                const Bytes& statement) {
  return std::ranges::any_of(claim.signatures, [&](const Signature& one) {
    return keys.contains(one.signer) && one.verifies(statement);
  });
}

std::optional<Certificates::Certificate> Certificates::read_approval(const record::Verdict& verdict,
                                                                     const Claim& claim,
                                                                     const FindText& text) {
  const Id id{verdict.root_id, verdict.request_id};
  const statement::Kind kind{verdict.kind};
  const Bytes* const bytes = statement_behind(id.request_id, text);
  std::optional<statement::Statement> asked;
  if (bytes != nullptr) {
    if (auto parsed = statement::parse(*bytes)) asked = *std::move(parsed);
  }
  // No other root ever signs it.
  if (asked && asked->root_id != id.root_id) return std::nullopt;
  // Without the statement nothing proves that kind, and one ledger must not hide what others say.
  if (!asked && kind == statement::Kind::x509_root) return std::nullopt;

  Certificate one;
  if (const auto x509_root = x509_roots_.find(id.root_id); x509_root != x509_roots_.end()) {
    one.is_x509 = true;
    one.is_long = kind == statement::Kind::x509_long;
    one.is_roots_own = x509::derived_serial(id.root_id, id.request_id) == x509_root->second;
  } else {
    one.is_serial_chosen = has_chosen_serial(kind);
    if (!has_chosen_serial(kind)) one.serial = ssh::derived_serial(id.root_id, id.request_id);
  }
  if (asked) learn_statement(one, id, *asked);
  if (asked && !people_.empty()) one.statement = *bytes;
  if (!one.valid_before) {
    one.profiles.insert(verdict.profile);
    const Bytes* profile = longest_.contains(verdict.profile) ? nullptr : text(verdict.profile);
    if (profile != nullptr) longest_[verdict.profile] = longest_validity_in(*profile);
  }
  one.is_issued = bytes != nullptr && is_signed_by(keys_, claim, *bytes);
  return one;
}

// `seen` has one claim. What a statement has said stays.
void Certificates::merge(Certificate& one, Certificate seen, bool claims_root) {
  if (one.valid_before && claims_root) return;
  one.approved = std::max(one.approved, seen.approved);
  one.is_x509 |= seen.is_x509;
  one.is_long |= seen.is_long;
  one.is_roots_own |= seen.is_roots_own;
  one.is_issued |= seen.is_issued;
  if (!one.valid_before) {
    one.is_serial_chosen = seen.is_serial_chosen || (one.is_serial_chosen && !seen.valid_before);
    if (seen.serial) one.serial = seen.serial;
    if (!seen.statement.empty()) one.statement = std::move(seen.statement);
    one.profiles.merge(seen.profiles);
    one.valid_before = seen.valid_before;
    one.key = std::move(seen.key);
    one.names = std::move(seen.names);
    one.is_server = seen.is_server;
    one.is_issuing_ca = seen.is_issuing_ca;
  }
  Claim& claim = seen.claims.front();
  const bool is_repeated = std::ranges::any_of(one.claims, [&](const Claim& other) {
    return other.by == claim.by && other.names == claim.names;
  });
  if (!is_repeated) one.claims.push_back(std::move(claim));
}

std::string Certificates::entry_of(const Id& id, const Certificate& one) {
  if (one.is_x509) return statement::entry_value(id.root_id, id.request_id);
  return one.serial ? serial_value(id.root_id, *one.serial) : std::string();
}

// Whether it could be entered, or be described because it was named.
bool Certificates::is_of_concern(const Id& id, const Certificate& one) const {
  if (requests_.contains(id.request_id)) return true;
  if (!serials_.empty() && serials_.contains(entry_of(id, one))) return true;
  if (one.is_x509 && !x509_serials_.empty() &&
      x509_serials_.contains(x509::derived_serial(id.root_id, id.request_id))) {
    return true;
  }
  if (until(one) <= now_s_) return false;
  return one.is_issued || (one.is_x509 && keys_.contains(one.key)) ||
         std::ranges::count(one.claims, Claim::Names::revoked, &Claim::names) > 0;
}

void Certificates::keep_briefly(const Id& id, Certificate seen, bool claims_root) {
  const Claim& claim = seen.claims.front();
  auto witness = std::ranges::find(witnesses_, claim.by);
  if (witness == witnesses_.end()) witness = witnesses_.insert(witness, claim.by);
  Brief brief{id,          claims_root, static_cast<std::uint32_t>(witness - witnesses_.begin()),
              claim.epoch, claim.names, {}};
  brief.one = std::move(seen);
  briefs_.add_by_first(brief, id.root_id, id.request_id);
}

Status Certificates::each_brief(const TakeCertificate& take) const {
  Id id{};
  Certificate one;
  QUORATE_CHECK(briefs_.each([&](Brief brief) {
    if (brief.id != id && !one.claims.empty()) take(id, std::exchange(one, {}));
    id = brief.id;
    brief.one.claims.push_back({witnesses_[brief.witness], brief.epoch, brief.names});
    merge(one, std::move(brief.one), brief.claims_root);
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
  if (!is_certificate(*verdict)) return;
  const statement::Kind kind{verdict->kind};
  // It may have been asked for in a time that began a little later.
  const std::uint64_t approved = record.time_ms / 1000 + statement::clock_skew_s;
  const bool is_long = kind == statement::Kind::x509_long;
  const bool is_over = kind != statement::Kind::x509_root &&
                       approved + longest_life_of(is_long) + clock_tolerance_s <= now_s_;
  if (is_over && serials_.empty()) return;
  Claim claim = claim_of(record, by, text);
  if (!root_names_.contains(id.root_id)) {
    const auto is_revoked = [&](const Signature& one) { return keys_.contains(one.signer); };
    const bool is_sought = claim.names == Claim::Names::revoked || is_of_request ||
                           (takes_issued_ && std::ranges::any_of(claim.signatures, is_revoked));
    if (is_sought && !is_over && latest_end_s(record, text) + clock_tolerance_s > now_s_)
      of_unknown_roots_[id].insert(&by);
    return;
  }
  std::optional<Certificate> seen = read_approval(*verdict, claim, text);
  if (!seen || (wholly_shown_ && !wholly_shown_->contains(id.request_id))) return;
  seen->approved = approved;
  seen->claims.push_back(std::move(claim));
  const bool claims_root = kind == statement::Kind::x509_root;
  if (certificates_.contains(id) || is_of_concern(id, *seen)) {
    merge(certificates_[id], *std::move(seen), claims_root);
  } else {
    keep_briefly(id, *std::move(seen), claims_root);
  }
}

}  // namespace quorate::trust
