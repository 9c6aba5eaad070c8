#include "client/trust/certificates.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/ssh/ssh_key.h"
#include "proto/statement/kinds.h"
#include "proto/statement/statement.h"

namespace quorate::trust {

using statement::RevocationType;

namespace {

bool is_one_of(const std::string& text, const std::vector<std::string>& texts) {
  return std::ranges::find(texts, text) != texts.end();
}

bool is_certificate(const record::Verdict& verdict) {
  const statement::KindInfo* kind = find_kind(statement::Kind{verdict.kind});
  return verdict.decision == record::Decision::approve && kind != nullptr && kind->is_certificate;
}

// When it ends, as its request says: no policy allows a later end, and the request's id covers both
// times.
std::uint64_t end_of(const statement::Statement& asked, const statement::SshCertificate& fields) {
  const bool is_longer = fields.valid_before > asked.not_before &&
                         fields.valid_before - asked.not_before > longest_certificate_s;
  return is_longer ? asked.not_before + longest_certificate_s : fields.valid_before;
}

struct Found {
  std::uint64_t until = 0;
  std::set<std::string> nodes = {};  // in whose ledgers it stands
};
using AllFound = std::map<std::pair<RevocationType, std::string>, Found>;

// Takes out what one node alone says too much of. How many, by the nodes' names.
std::map<std::string, std::size_t> bound(AllFound& found) {
  std::map<std::string, std::vector<AllFound::iterator>> alone;
  for (auto one = found.begin(); one != found.end(); ++one) {
    const std::set<std::string>& nodes = one->second.nodes;
    if (nodes.size() == 1) alone[*nodes.begin()].push_back(one);
  }
  std::map<std::string, std::size_t> left_out;
  for (auto& [node, entries] : alone) {
    if (entries.size() <= entries_of_one_ledger) continue;
    std::ranges::stable_sort(entries, [](const auto& one, const auto& other) {
      return one->second.until > other->second.until;
    });
    for (std::size_t i = entries_of_one_ledger; i < entries.size(); ++i) found.erase(entries[i]);
    left_out[node] = entries.size() - entries_of_one_ledger;
  }
  return left_out;
}

}  // namespace

Certificates::Certificates(const std::vector<Revocable>& revoked, std::uint64_t now_s,
                           const RootIds& roots, X509Roots x509_roots)
    : now_s_(now_s), x509_roots_(std::move(x509_roots)) {
  for (const Revocable& one : revoked) {
    if (one.type == RevocationType::person) people_.push_back(one.value);
    if (one.type == RevocationType::request) requests_.push_back(one.value);
    if (one.type == RevocationType::key) keys_.push_back(one.value);
  }
  for (const auto& [name, id] : roots) roots_.insert(id);
}

void Certificates::learn_profile(const record::Hash& hash, const Bytes& json) {
  if (longest_.contains(hash)) return;
  const auto profile = nlohmann::json::parse(text_of(json), nullptr, false);
  const nlohmann::json::json_pointer place(profile.contains("x509") ? "/x509/max_validity"
                                                                    : "/ssh/max_validity");
  if (!profile.is_object() || !profile.contains(place)) return;
  const nlohmann::json& longest = profile.at(place);
  if (!longest.is_number_unsigned()) return;
  longest_[hash] = std::min(longest.get<std::uint64_t>(), longest_certificate_s);
}

std::uint64_t Certificates::until(const Certificate& one) const {
  // A list takes no entry that is too long, whatever a node's clock says.
  const std::uint64_t latest = now_s_ + 2 * longest_certificate_s;
  if (one.valid_before) return std::min(*one.valid_before, latest) + clock_tolerance_s;
  std::uint64_t longest = 0;
  for (const record::Hash& profile : one.profiles) {
    const auto known = longest_.find(profile);
    longest = std::max(longest, known == longest_.end() ? longest_certificate_s : known->second);
  }
  return std::min(one.approved + longest, latest) + clock_tolerance_s;
}

void Certificates::learn_x509(Certificate& one, const statement::Statement& asked) const {
  const x509::Holder* holder = holder_of(asked);
  one.is_roots_own |= asked.kind == statement::Kind::x509_root;
  if (holder == nullptr) return;
  one.valid_before = validity_of(asked)->valid_before;
  const auto key = ssh::PublicKey::parse(holder->key);
  if (key) one.x509_key = key->fingerprint();
  one.is_of_key = key && is_one_of(key->fingerprint(), keys_);
  const auto* leaf = std::get_if<x509::Leaf>(&asked.body);
  if (leaf == nullptr || has_server(leaf->usages)) one.servers = certified_names(asked);
}

void Certificates::see(const record::Record& record, const Known& known) {
  const auto* verdict = std::get_if<record::Verdict>(&record.body);
  if (verdict == nullptr || !is_certificate(*verdict)) return;
  // It may have been asked for in a time that began a little later.
  const std::uint64_t approved = record.time_ms / 1000 + statement::clock_skew_s;
  const bool lives_long = statement::Kind{verdict->kind} == statement::Kind::x509_root;
  if (!lives_long && approved + longest_certificate_s + clock_tolerance_s <= now_s_) return;
  std::optional<statement::Statement> asked;
  if (known.statement != nullptr) {
    if (auto parsed = statement::parse(*known.statement)) asked = *std::move(parsed);
  }
  // No other root ever signs it.
  if (asked && asked->root_id != verdict->root_id) return;
  const bool is_of_person = std::ranges::any_of(
      known.asked_by, [&](const std::string& name) { return is_one_of(name, people_); });
  const bool is_of_request =
      !requests_.empty() && is_one_of(to_hex(verdict->request_id), requests_);
  const Id id{verdict->root_id, verdict->request_id};
  // Without the statement nothing proves that kind, and one ledger must not hide what others say.
  if (!asked && statement::Kind{verdict->kind} == statement::Kind::x509_root) return;
  const auto x509_root = std::ranges::find(x509_roots_, id.root_id, &X509Root::id);
  if (!roots_.contains(id.root_id) && x509_root == x509_roots_.end()) {
    if (is_of_person || is_of_request) of_unknown_roots_.insert(id);
    return;
  }
  Certificate& one = certificates_[id];
  one.approved = std::max(one.approved, approved);
  one.nodes.insert(known.node);
  one.has_names |= known.has_names;
  one.is_of_person |= is_of_person;
  one.is_of_request |= is_of_request;
  one.profiles.insert(verdict->profile);
  if (known.profile != nullptr) learn_profile(verdict->profile, *known.profile);
  if (x509_root != x509_roots_.end()) {
    one.is_x509 = true;
    one.is_roots_own |= x509::derived_serial(id.root_id, id.request_id) == x509_root->own_serial;
    if (asked) learn_x509(one, *asked);
    return;
  }
  const auto* fields = asked ? std::get_if<statement::SshCertificate>(&asked->body) : nullptr;
  one.is_serial_chosen |= has_chosen_serial(static_cast<statement::Kind>(verdict->kind));
  // The statement has the last word: its hash is the request's id, whatever kind a ledger claims.
  if (!one.serial && !has_chosen_serial(static_cast<statement::Kind>(verdict->kind))) {
    one.serial = ssh::derived_serial(id.root_id, id.request_id);
  }
  if (fields == nullptr) return;
  one.serial = serial_of(*asked, id.request_id);
  one.valid_before = std::max(one.valid_before.value_or(0), end_of(*asked, *fields));
  if (fields->type != ssh::CertificateType::user) return;
  if (const auto key = ssh::PublicKey::parse(fields->subject)) one.key = key->fingerprint();
}

void Certificates::find_relatives(Entries& out) const {
  const auto is_named = [&](const Id& id) {
    return is_one_of(statement::entry_value(id.root_id, id.request_id), people_);
  };
  std::set<std::string> keys;
  for (const auto& [id, one] : certificates_) {
    if (!one.is_x509 || !is_named(id)) continue;
    out.names_roots_own |= one.is_roots_own;
    if (!one.x509_key.empty()) keys.insert(one.x509_key);
  }
  for (const auto& [id, one] : certificates_) {
    if (!keys.contains(one.x509_key) || is_named(id) || one.is_of_key || one.is_of_person ||
        until(one) <= now_s_)
      continue;
    out.of_same_keys.push_back(std::ranges::find(x509_roots_, id.root_id, &X509Root::id)->name +
                               ":" + to_hex(x509::derived_serial(id.root_id, id.request_id)));
  }
}

Certificates::Entries Certificates::entries(const KnownPeople& people) const {
  const std::set<std::string> revoked(people_.begin(), people_.end());
  struct Key {
    std::size_t certificates = 0;
    std::uint64_t until = 0;
    bool is_shared = false;
  };
  std::map<std::string, Key> keys;
  for (const auto& [id, one] : certificates_) {
    if (one.key.empty()) continue;
    Key& key = keys[one.key];
    key.is_shared |= !one.is_of_person;
    if (until(one) <= now_s_) continue;
    ++key.certificates;
    key.until = std::max(key.until, until(one));
  }
  const auto stands_for_many = [&](const std::string& fingerprint, const Key& key) {
    return key.certificates > certificates_of_a_key && !key.is_shared && people.can_tell() &&
           !people.is_key_of_others(fingerprint, revoked);
  };
  AllFound found;
  std::size_t without_serial = 0;
  std::set<std::string> servers;
  for (const auto& [id, one] : certificates_) {
    if (until(one) <= now_s_ || one.is_roots_own) continue;
    if (!one.is_of_person && !one.is_of_request && !one.is_of_key) continue;
    if (one.is_x509) {
      found[{RevocationType::person, statement::entry_value(id.root_id, id.request_id)}] = {
          x509_entry_end(until(one) - clock_tolerance_s), one.nodes};
      if (!one.servers.empty()) servers.insert(one.servers);
      continue;
    }
    const auto key = keys.find(one.key);
    const bool is_by_key = key != keys.end() && stands_for_many(key->first, key->second);
    if (one.is_serial_chosen && !one.valid_before) ++without_serial;
    if (!one.serial) continue;
    Found& entry = is_by_key
                       ? found[{RevocationType::key, key->first}]
                       : found[{RevocationType::serial, serial_value(id.root_id, *one.serial)}];
    entry.until = std::max(entry.until, is_by_key ? key->second.until : until(one));
    entry.nodes.insert(one.nodes.begin(), one.nodes.end());
  }
  Entries out{{}, bound(found), without_serial, std::move(servers)};
  find_relatives(out);
  out.list.reserve(found.size());
  for (const auto& [what, entry] : found) {
    out.list.push_back({what.first, entry.until, what.second});
  }
  return out;
}

std::size_t Certificates::nameless() const {
  return static_cast<std::size_t>(std::ranges::count_if(certificates_, [&](const auto& one) {
    return !one.second.has_names && until(one.second) > now_s_;
  }));
}

}  // namespace quorate::trust
