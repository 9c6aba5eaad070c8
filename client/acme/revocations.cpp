#include <algorithm>

#include "client/acme/engine.h"
#include "crypto/base/base64url.h"
#include "crypto/base/hex.h"
#include "platform/text/calendar.h"
#include "platform/text/strings.h"
#include "proto/acme/revocation.h"
#include "proto/encoding/sha256.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::front_end {
namespace {

// In one answer to the timer that renews lists.
constexpr std::size_t max_handed_out = 200;
constexpr std::size_t max_handed_out_bytes = std::size_t{1} << 20;
// An answer beyond this counts against its address.
constexpr std::size_t large_answer_bytes = std::size_t{16} * 1024;
// The timer takes the first, so only those are looked for on a new list.
constexpr std::size_t max_compared_with_list = 1'000;
// Of a JWS, beside its certificate. The largest key, with its signature, takes 4 KiB.
constexpr std::size_t around_certificate_bytes = std::size_t{6} * 1024;

constexpr std::uint64_t hour_s = 3'600;
constexpr std::uint64_t week_s = std::uint64_t{7} * 86'400;
constexpr std::size_t max_certificate_id_length = 128;

Refusal refusal_to_revoke(const Error& error) {
  if (error.code == Code::field_not_allowed)
    return refuse("badRevocationReason", 400, error.message);
  if (error.code == Code::malformed || error.code == Code::too_large)
    return malformed(error.message);
  return unauthorized(error.message);
}

Result<Bytes> part_of_certificate_id(std::string_view text) {
  while (text.ends_with('=')) text.remove_suffix(1);
  return from_base64url(text);
}

}  // namespace

// Of a certificate that is not stored here, as after the loss of the database, all that are in use.
std::vector<std::string> Engine::profiles_to_try(const Root& root, ByteView serial) {
  if (const auto stored = store_.certificate(serial)) return {stored->node_profile};
  std::set<std::string> names;
  for (const Profile& profile : config_.profiles) {
    for (const Source& source : profile.from) {
      if (source.root == root.name) names.insert(source.profile);
    }
  }
  return {names.begin(), names.end()};
}

Reply Engine::revoke(const Post& post) {
  const Result<acme::Revocation> revocation = acme::read_revocation(post.jws.payload);
  if (!revocation) return refusal_to_revoke(revocation.error());
  // It is kept as it came, and takes others' room in the timer's answer. Base64url, twice, gives
  // 16/9.
  if (post.jws.text.size() > revocation->der.size() * 16 / 9 + around_certificate_bytes) {
    return malformed(
        "the revocation request is too long for the certificate in it; remove extra fields and "
        "padding from the JWS");
  }
  const x509::Certificate& certificate = revocation->certificate;
  acme::RevocationRequest request{post.key.jwk(), post.jws.text, ""};
  Result<acme::Revocation> checked = fail(Code::unknown_root, "");
  const auto signer = std::find_if(roots_.begin(), roots_.end(), [&](const auto& entry) {
    checked = acme::check_revocation(request, entry.first, entry.second.issuer, now_.unix_s);
    return checked || checked.error().code != Code::unknown_root;
  });
  if (signer == roots_.end()) {
    if (roots_.size() < config_.roots.size()) return unavailable("a root is currently unavailable");
    return unauthorized("no root of this server signed the certificate");
  }
  const Root& root = signer->second;
  // The account's present key may have ordered it, or one of those before.
  for (Id key = post.key.account(); !checked;) {
    for (const std::string& profile : profiles_to_try(root, certificate.serial)) {
      if (checked) break;
      request.profile = profile;
      checked = acme::check_revocation(request, root.name, root.issuer, now_.unix_s);
    }
    const std::optional<acme::KeyChange> change = store_.change_to(key);
    if (checked || !change || request.changes.size() == acme::key_changes_limit) break;
    request.changes.push_back(*change);
    key = encoding::sha256({bytes_of(change->jwk)});
  }
  if (!checked) return refusal_to_revoke(checked.error());
  if (!request.profile.empty()) {
    QUORATE_CHECK(check_key_in_use(post.key));
  }
  if (store_.has_revocation(root.id, certificate.serial) ||
      is_listed(root, certificate.serial, certificate.validity.valid_before)) {
    return refuse("alreadyRevoked", 400, "the certificate is revoked already");
  }
  QUORATE_CHECK(charge(revocations_, post, "revocations"));
  RevocationRow row{root.id, certificate.serial, acme::encode(request), now_.unix_s,
                    certificate.validity.valid_before};
  if (revocation->reason == acme::key_compromise && certificate.key) {
    row.lost_key = encoding::sha256({certificate.key->blob()});
  }
  row.subscriber = post.subscriber;
  store_.add(row);
  handed_out_.erase(root.id);
  log(Log::Level::info, "certificate " + to_hex(certificate.serial) + " of " + root.name +
                            " is to be revoked, for reason " + std::to_string(revocation->reason) +
                            "; requested from " + post.subscriber);
  return http::Answer{200, ""};
}

// A JWS with `jwk` names no account. A key that is not known here passes, as after the loss of the
// database.
OrProblem<Done> Engine::check_key_in_use(const acme::AccountKey& key) {
  const std::optional<Account> account = store_.account_by_key(key.account());
  if (!account || (!account->is_deactivated && account->jwk == key.jwk())) return Done{};
  return unauthorized(
      "this account key was replaced or deactivated; sign with the certificate's key");
}

// The timer asks about every root that it knows; of one that is not served here nothing waits.
Reply Engine::waiting_revocations(std::string_view root, const std::string& subscriber) {
  http::Answer answer = json_answer(200, Json::array());
  if (config_.root(root) == nullptr) return answer;
  const auto known = roots_.find(root);
  if (known == roots_.end()) return unavailable("the root is currently unavailable");
  const std::string& body = requests_to_hand_out(known->second.id);
  if (body.size() > large_answer_bytes) {
    const std::uint64_t wait_s = large_answers_.take(subscriber, now_.steady_ms);
    if (wait_s != 0)
      return rate_limited(subscriber + " fetches the pending revocations too often", wait_s);
  }
  answer.body = body;
  return answer;
}

const std::string& Engine::requests_to_hand_out(const Id& root) {
  std::string& body = handed_out_[root];
  if (!body.empty()) return body;
  Json requests = Json::array();
  std::size_t size = 2;
  for (const RevocationRow& row : store_.waiting_revocations(root, max_handed_out)) {
    if (now_.unix_s >= row.valid_before_s) continue;
    std::string request = to_base64url(row.request);
    size += request.size() + 3;
    if (size > max_handed_out_bytes) break;
    requests.push_back(std::move(request));
  }
  body = requests.dump();
  return body;
}

bool Engine::is_listed(const Root& root, ByteView serial, std::uint64_t until_s) const {
  const std::optional<statement::PackedSerial> packed = statement::PackedSerial::of(serial);
  const auto list = lists_.find(root.name);
  if (!packed || list == lists_.end()) return false;
  const auto of_root = list->second->certificates().find(root.id);
  if (of_root == list->second->certificates().end()) return false;
  const auto entry = of_root->second.find(*packed);
  return entry != of_root->second.end() && entry->second.on_newest >= until_s;
}

// An entry that ends before its certificate does not count.
void Engine::drop_what_is_listed(const Root& root) {
  for (const RevocationRow& row : store_.waiting_revocations(root.id, max_compared_with_list)) {
    if (!is_listed(root, row.serial, row.valid_before_s)) continue;
    store_.stop_waiting(root.id, row.serial);
    handed_out_.erase(root.id);
  }
  std::uint64_t& after = compared_late_[root.id];
  const std::vector<LateCertificate> late =
      store_.late_certificates(root.id, after, max_compared_with_list);
  after = late.size() < max_compared_with_list ? 0 : late.back().number;
  for (const LateCertificate& late_certificate : late) {
    if (is_listed(root, late_certificate.serial, late_certificate.valid_before_s))
      store_.expect_no_renewal(root.id, late_certificate.serial);
  }
}

// RFC 9773 section 4.1: the issuer's key id and the serial, each in base64url.
std::optional<CertificateRow> Engine::certificate_named(std::string_view certificate_id) {
  if (certificate_id.size() > max_certificate_id_length) return std::nullopt;
  const std::vector<std::string_view> parts = split(certificate_id, '.');
  if (parts.size() != 2) return std::nullopt;
  const Result<Bytes> key_id = part_of_certificate_id(parts[0]);
  Result<Bytes> serial = part_of_certificate_id(parts[1]);
  if (!key_id || !serial) return std::nullopt;
  if (!serial->empty() && serial->front() == 0) serial->erase(serial->begin());  // DER's sign
  std::optional<CertificateRow> certificate = store_.certificate(*serial);
  for (const auto& [name, root] : roots_) {
    if (certificate && root.id == certificate->root && root.issuer.key_id() != *key_id) {
      return std::nullopt;
    }
  }
  return certificate;
}

Reply Engine::renewal_information(std::string_view certificate_id) {
  const std::optional<CertificateRow> certificate = certificate_named(certificate_id);
  if (!certificate) return not_found("certificate");
  // Earlier releases let a certificate outlast the chain that they sent with it.
  std::uint64_t ends_s = certificate->valid_before_s;
  for (const Bytes& der :
       x509::documents_in(x509::certificate_label, bytes_of(certificate->issuers))
           .value_or(std::vector<Bytes>())) {
    if (const auto issuer = x509::read_certificate(der))
      ends_s = std::min(ends_s, issuer->validity.valid_before);
  }
  const std::uint64_t lifetime_s =
      std::max(ends_s, certificate->valid_after_s + acme::shortest_validity_s) -
      certificate->valid_after_s;
  std::uint64_t start_s = certificate->valid_after_s + lifetime_s / 2;
  std::uint64_t end_s = certificate->valid_after_s + lifetime_s * 2 / 3;
  bool is_revoked = store_.has_revocation(certificate->root, certificate->serial);
  for (const RootSettings& settings : config_.roots) {
    const auto known = roots_.find(settings.name);
    if (known == roots_.end() || known->second.id != certificate->root) continue;
    is_revoked = is_revoked || is_listed(known->second, certificate->serial, now_.unix_s);
    if (settings.leave_by_s && end_s > *settings.leave_by_s) {
      end_s = *settings.leave_by_s;
      start_s = end_s - std::min(end_s, week_s);
    }
  }
  if (is_revoked) {
    end_s = now_.unix_s;
    start_s = end_s - std::min(end_s, hour_s);
  }
  Json body;
  body["suggestedWindow"] = {{"start", text::rfc3339(start_s)}, {"end", text::rfc3339(end_s)}};
  http::Answer answer = json_answer(200, body);
  answer.headers.emplace_back("Retry-After", std::to_string(std::min(lifetime_s / 24, 6 * hour_s)));
  return answer;
}

}  // namespace quorate::front_end
