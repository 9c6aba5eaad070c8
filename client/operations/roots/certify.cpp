#include "client/operations/roots/certify.h"

#include "client/operations/base/validity.h"
#include "client/operations/certificates/x509_chain.h"
#include "client/operations/releases/release_key.h"
#include "platform/text/utf8.h"
#include "proto/statement/statement.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::operations {

namespace {

CommandResult<openpgp::SelfSignature> revocation_to_sign(const CertifyParams& params,
                                                         const Observer& observer,
                                                         openpgp::SelfSignature self) {
  if (!params.user_id.empty() || !params.validity.empty())
    return usage("--revoke takes neither a user id nor -V");
  for (const auto reason :
       {openpgp::Revoked::superseded, openpgp::Revoked::compromised, openpgp::Revoked::retired}) {
    if (name(reason) == params.reason) self.revoked = reason;
  }
  if (params.output) return self;
  QUORATE_CHECK(
      observer.confirm({"Anybody who fetches the key of " + params.name +
                            " from now on will reject its new signatures. This can't be undone.\n",
                        "revoke", params.is_confirmed}));
  return self;
}

// The primary one first.
CommandResult<std::vector<std::string>> user_ids_to_certify(const CertifyParams& params,
                                                            const openpgp::KeyringEntry& entry,
                                                            const openpgp::Certificate& stored) {
  std::vector<std::string> ids = entry.live_user_ids();
  if (!params.user_id.empty() && std::ranges::count(ids, params.user_id) == 0) {
    if (!utf8::is_printable(params.user_id) || params.user_id.size() > openpgp::user_id_limit)
      return usage(
          "a user id has at most 2,048 bytes of UTF-8, and no control or invisible characters",
          "write it like \"Example Archive <archive@example.org>\"");
    QUORATE_CHECK(stored.check_fits({.created = stored.key.created, .user_id = params.user_id}));
    ids.push_back(params.user_id);
  }
  if (!ids.empty()) return ids;
  return usage("the first certificate needs a user id",
               "quorate root certify " + params.name + " \"NAME <MAIL>\"");
}

// One for each place in which some tool looks for the key's end.
CommandResult<std::vector<openpgp::SelfSignature>> self_signatures_to_sign(
    const CertifyParams& params, const Observer& observer, openpgp::KeyringEntry entry,
    const openpgp::Certificate& stored) {
  entry.add(stored);
  const std::uint64_t now = now_s();
  openpgp::SelfSignature self{.time = now, .created = entry.key().created};
  if (!params.reason.empty()) {
    QUORATE_TRY(self, revocation_to_sign(params, observer, self));
    return std::vector{self};
  }
  if (entry.user_id().empty()) {
    self.time = self.created;  // sqv refuses what was signed before the first
  } else if (entry.certified_at() >= now && entry.certified_at() < now + statement::clock_skew_s) {
    self.time = entry.certified_at() + 1;  // tools disagree on two from the same second
  }
  if (!params.validity.empty() && params.validity != "forever") {
    const std::string_view end = params.validity;
    QUORATE_TRY(self.expires, parse_end(end.substr(end.starts_with('+') ? 1 : 0), 36'600, now));
  } else if (entry.has_photo_end()) {
    return usage(
        "the root's OpenPGP key has a photo id with an expiry date, which gpg uses if no user id "
        "has one",
        "give an expiry, such as -V +50y");
  }
  QUORATE_TRY(const std::vector<std::string> ids, user_ids_to_certify(params, entry, stored));
  std::vector<openpgp::SelfSignature> all(ids.size() + (entry.has_direct_end() ? 1 : 0), self);
  for (std::size_t i = 0; i < ids.size(); ++i) all[i].user_id = ids[i];
  all.front().is_primary = ids.size() > 1;
  return all;
}

// Publishes nothing unless all are signed. Those that wait for approvals are named together.
CommandResult<CertifyResult> sign_self_signatures(
    Client& client, const EpochRecord& record, const CertifyParams& params,
    const std::vector<openpgp::SelfSignature>& wanted) {
  Credentials credentials;
  QUORATE_TRY(credentials.key, client.home().administrator_key(params.administrator_key));
  std::optional<std::pair<statement::Statement, Signature>> first;
  openpgp::SelfSignatures signatures;
  std::optional<CommandError> waiting;
  for (const openpgp::SelfSignature& self : wanted) {
    QUORATE_TRY(const statement::Statement statement,
                new_statement(record, {statement::Kind::openpgp_certificate, "", saved_lifetime_s,
                                       self, std::max(self.time, now_s())}));
    const CommandResult<Signature> signature = sign(client, record, statement, credentials);
    if (signature) {
      signatures.emplace(self, signature->bytes);
      if (!first) first.emplace(statement, *signature);
    } else if (signature.error().code != CommandCode::pending) {
      return Unexpected(for_administrators(signature.error(), params.output));
    } else if (waiting) {
      waiting->next += "; then the same for " + signature.error().file;
    } else {
      waiting = for_administrators(signature.error(), params.output);
    }
  }
  if (waiting) return Unexpected(*std::move(waiting));
  return add_self_signature(client, record, first->first, first->second, params.output,
                            Overwrite::no, signatures);
}

}  // namespace

CommandResult<CertifyResult> certify_root(Client& client, const CertifyParams& params) {
  if (params.output) QUORATE_CHECK(check_target(*params.output, Overwrite::no));
  client.follow_pinned(params.name);
  QUORATE_TRY(const EpochRecord record, client.root(params.name));
  if (record.purpose == x509::root_purpose) {
    if (!params.user_id.empty() || !params.reason.empty())
      return usage("a user id and --revoke are for OpenPGP",
                   "an X.509 root keeps its subject; to withdraw it, remove it from the clients "
                   "that trust it");
    QUORATE_TRY(const X509RootResult result, certify_x509_root(client, record, params));
    return std::visit([](const auto& alternative) { return CertifyResult(alternative); }, result);
  }
  QUORATE_TRY(openpgp::KeyringEntry entry, openpgp_key(client, record));
  if (entry.is_subkey())
    return usage(record.root + " is a subkey, which only its primary key can renew or revoke",
                 "do that with gpg, and export it to roots/" + record.root + ".public in the home");
  QUORATE_TRY(const openpgp::Certificate stored,
              fetch_self_signatures(client, record, client.options().timeout()));
  QUORATE_TRY(const std::vector<openpgp::SelfSignature> wanted,
              self_signatures_to_sign(params, client.observer(), std::move(entry), stored));
  return sign_self_signatures(client, record, params, wanted);
}

CommandResult<Done> publish_again(Client& client, const EpochRecord& record) {
  if (!record.terms.empty()) {
    QUORATE_CHECK(publish_x509_chain_again(client, record));
    QUORATE_TRY(const StoredCertificate stored,
                fetch_x509_root(client, record, client.options().timeout()));
    return publish_certificate(client, record, x509::certificate_type, stored.der);
  }
  if (!fits_purpose(statement::Kind::openpgp_certificate, record.purpose)) return Done{};
  QUORATE_TRY(const openpgp::Certificate stored,
              fetch_self_signatures(client, record, client.options().timeout()));
  if (stored.signatures.empty()) return Done{};
  return publish_certificate(client, record, openpgp::certificate_type, encode(stored.packets()));
}

CommandResult<CertifyResult> add_self_signature(Client& client, const EpochRecord& record,
                                                const statement::Statement& statement,
                                                const Signature& signature,
                                                const std::optional<Path>& output,
                                                Overwrite overwrite,
                                                const openpgp::SelfSignatures& more) {
  const auto& self = std::get<openpgp::SelfSignature>(statement.body);
  QUORATE_TRY(openpgp::KeyringEntry entry, openpgp_key(client, record));
  QUORATE_TRY(openpgp::Certificate all,
              fetch_self_signatures(client, record, client.options().timeout()));
  QUORATE_CHECK(all.check_created(self.created));
  all.signatures.emplace(self, signature.bytes);
  all.signatures.insert(more.begin(), more.end());
  entry.add(all);
  if (self.revoked == openpgp::Revoked::no && entry.expires() != 0 &&
      entry.expires() != self.expires)
    client.observer().warn(
        "warning: for some tools the key still expires on " + statement::utc(entry.expires()) +
        ": finish the requests for its other user ids, or run `quorate root certify " +
        record.root + "` again");
  if (output)
    return write_out(client.observer(), {record, statement, signature, *output, entry.text()},
                     overwrite);
  QUORATE_CHECK(
      publish_certificate(client, record, openpgp::certificate_type, encode(all.packets())));
  note_others(client.observer(), signature);
  return CertifiedOpenPgpKey{record, signature, self, std::move(all), entry.expires()};
}

CommandResult<Done> certify_unless_certified(Client& client, const EpochRecord& record,
                                             const Signers& signers) {
  if (record.terms.empty()) return Done{};
  const auto stored = fetch_x509_root(client, record, client.options().timeout());
  if (stored) return publish_certificate(client, record, x509::certificate_type, stored->der);
  if (stored.error().code != Code::evidence_missing) return Unexpected(stored.error());
  return certify_new_root(client, record, signers);
}

CommandResult<Done> certify_new_root(Client& client, const EpochRecord& record,
                                     const Signers& signers) {
  if (record.terms.empty()) return Done{};
  X509RootParams params;
  params.administrator_key = signers.requester_key();
  CommandResult<X509RootResult> result = certify_x509_root(client, record, params);
  if (result) {
    const auto& certified = std::get<CertifiedX509Root>(*result);
    const std::string text = format_certified(certified);
    client.observer().warn(text.substr(0, text.size() - 1));
    return check_all_shares_signed(certified);
  }
  CommandError reason = std::move(result).error();
  reason.what = "the root " + record.root + " exists, but lacks its certificate: " + reason.what;
  reason.next = "run `quorate root certify " + record.root + "` with an administrator's key";
  return Unexpected(std::move(reason));
}

}  // namespace quorate::operations
