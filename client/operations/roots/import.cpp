#include "client/operations/roots/import.h"

#include <algorithm>

#include "client/ceremony/dealer.h"
#include "client/home/proposals.h"
#include "client/keys/key_file.h"
#include "client/operations/base/validity.h"
#include "client/operations/certificates/x509_chain.h"
#include "client/operations/releases/release_key.h"
#include "client/operations/revocation/renew_crls.h"
#include "client/operations/roots/certify.h"
#include "client/operations/roots/refresh.h"
#include "crypto/base/hex.h"
#include "crypto/base/system_entropy.h"
#include "crypto/rsa/primes.h"
#include "platform/text/display.h"
#include "proto/ssh/ssh_key.h"
#include "proto/statement/x509.h"

namespace quorate::operations {

namespace {

constexpr const char* not_its_key = "the key is not the one that --certificate is for";
constexpr std::size_t old_file_limit = std::size_t{16} << 20;

struct OldCa {
  ByteArray<32> root_id;
  std::uint16_t modulus_bits;  // 0 for an Ed25519 key
  Bytes terms{};
  OldRevocations revoked{};  // without the members
  x509::Chain chain{};
};

CommandResult<OldCa> with_root_id(const ssh::PublicKey& key) {
  if (const auto point = key.ed25519_point()) return OldCa{*point, 0};
  QUORATE_TRY(const ssh::KeyFields fields, ssh::read_key_fields(key.blob()));
  const std::size_t bits = rsa::Integer(fields.modulus).bits();
  if (key != ssh::PublicKey::of_rsa_root(fields.modulus) || !rsa::is_modulus_bits(bits)) {
    return usage(
        "only RSA keys of 2048, 3072 or 4096 bits with the exponent 65537 can be shared among "
        "nodes, and the key in --certificate is not one",
        "make a new root with `quorate root deal`");
  }
  return OldCa{ceremony::rsa_root_id(fields.modulus), static_cast<std::uint16_t>(bits)};
}

CommandResult<std::optional<OldCa>> read_old_ca(const Observer& observer, const OldCaParams& params,
                                                const RootParams& root) {
  const bool is_ca = root.purpose == x509::root_purpose;
  if (!params.certificate) {
    if (!params.crl.empty() || !params.leaves_end.empty() || root.terms != CaConstraintParams())
      return usage("the import of a CA needs its certificate", "add --certificate ca.pem");
    if (is_ca)
      observer.warn(
          "warning: without --certificate this root will sign nothing, and that can't be changed "
          "after the import; stop and add it, or import again under another name");
    return std::optional<OldCa>();
  }
  if (!is_ca) return usage("--certificate is for --purpose x509-ca");
  if (params.crl.empty())
    return usage("without the CA's last CRL, the certificates that it revoked would be valid again",
                 "add --old-crl FILE, or --old-crl none if it has revoked nothing");
  QUORATE_TRY(const std::string certificate, home::read_file(*params.certificate, old_file_limit));
  const Result<x509::ExistingCa> existing = x509::read_existing_ca(bytes_of(certificate), now_s());
  if (!existing) return usage(params.certificate->string() + ": " + existing.error().message);
  for (const std::string& note : existing->notes) observer.warn(note);
  QUORATE_TRY(OldCa ca, with_root_id(existing->issuer.key));
  QUORATE_TRY(ca.terms, terms_of(root.terms, *existing));
  ca.chain = existing->chain;
  if (params.crl == "none") return std::optional(std::move(ca));

  QUORATE_TRY(const std::string crl, home::read_file(params.crl, old_file_limit));
  auto serials = x509::read_old_crl(bytes_of(crl), existing->issuer, now_s());
  if (!serials) return usage(params.crl + ": " + serials.error().message);
  QUORATE_TRY(const std::uint64_t end,
              parse_end(params.leaves_end.empty() ? "3653d" : params.leaves_end, 99'999, now_s()));
  ca.revoked = {ca.root_id, *std::move(serials), end + statement::revoked_certificate_stays_s,
                {},         params.credentials,  params.list_root};
  return std::optional(std::move(ca));
}

// If two imports of one key both succeeded, there would be two quorums, neither newer than the
// other.
CommandResult<Done> check_earlier_imports(Client& client, const ceremony::Proposal& proposal) {
  QUORATE_TRY(const auto earlier, home::Proposals(client.home()).dealt());
  for (const home::Proposals::Dealt& first : earlier) {
    if (first.proposal.root_id() != proposal.root_id() ||
        ceremony::may_import_again(first.proposal, {}, proposal))
      continue;
    const Identities members = identities_of(first.proposal.target);
    QUORATE_TRY(const auto answers,
                call_step(client, members, ceremony::call::Open{encode(first.proposal), {}}));
    std::vector<encoding::Signed> aborts;
    for (const StepAnswer& answer : answers)
      aborts.insert(aborts.end(), answer.evidence.begin(), answer.evidence.end());
    if (ceremony::may_import_again(first.proposal, aborts, proposal)) continue;
    return command_error(
        {Code::root_exists, "this key was dealt to " + names_of(client.roster(), members) +
                                " before, who may be able to sign with it"},
        "finish that import and then reshare, or end it with: quorate root reject " +
            ceremony::short_id(id(first.proposal)));
  }
  return Done{};
}

// What is requested, and what the nodes reported before anything was done.
struct Import {
  ceremony::NewRoot root;
  std::optional<OldCa> ca{};
  QuorumSnapshot quorum_snapshot{};
  std::optional<EpochRecord> known{};  // the root of that name, if an earlier run got that far

  bool is_rsa() const { return ca && ca->modulus_bits != 0; }
};

CommandResult<Import> plan_import(Client& client, const ImportParams& params) {
  Import job{};
  QUORATE_TRY(job.root, root_to_deal(client.roster(), params));
  QUORATE_TRY(job.ca, read_old_ca(client.observer(), params.old_ca, params));
  if (job.ca) job.root.terms = job.ca->terms;
  QUORATE_TRY(job.quorum_snapshot, take_snapshot(client));
  QUORATE_CHECK(check_present(client.roster(), job.quorum_snapshot, job.root.members,
                              "an import needs every member; the key file is untouched"));
  QUORATE_CHECK(client.learn_roots(job.quorum_snapshot.answers));
  if (auto known = client.known_roots().find(params.name)) job.known = *std::move(known);
  return job;
}

// `identity` is the dealer's, and `dealer` is null if it is offline. The old revocations are
// entered first, because the root can be asked for a CRL as soon as it exists.
CommandResult<DealingOutcome> lead_import(Client& client, const Import& job, const Signers& signers,
                                          const ed25519::Point& identity, const Dealer* dealer) {
  const ceremony::NewRoot& root = job.root;
  const ceremony::ProposalBounds bounds = job.quorum_snapshot.bounds(root.name, root.members);
  SystemEntropy entropy;
  std::optional<ceremony::RsaSource> source;
  if (job.is_rsa()) {
    source = {job.ca->modulus_bits, identity, job.ca->root_id};
  } else if (dealer != nullptr && dealer->imported_rsa) {
    const Bytes& modulus = dealer->imported_rsa->modulus();
    source = {static_cast<std::uint16_t>(8 * modulus.size()), identity,
              ceremony::rsa_root_id(modulus)};
  }
  QUORATE_TRY(const ceremony::Proposal proposal,
              source ? propose_rsa(root, *source, bounds, now_s(), entropy)
                     : propose_import(root, identity, bounds, now_s(), entropy));
  if (job.ca && job.ca->root_id != proposal.root_id()) return usage(not_its_key);
  if (job.known && (job.known->root_id() != proposal.root_id() || job.known->terms != root.terms)) {
    return usage("there is a root " + root.name + " already, with another key" +
                     (job.ca ? " or other X.509 settings" : ""),
                 job.ca ? "choose another name; `quorate root chain` gives a root a new certificate"
                        : "choose another name");
  }
  QUORATE_TRY(const std::vector<EpochRecord> all, client.known_roots().list());
  for (const EpochRecord& other : all) {
    if (!job.known && other.root_id() == proposal.root_id())
      return command_error({Code::root_exists, "this key is the root " + other.root + " already"});
  }
  if (!job.known) QUORATE_CHECK(check_earlier_imports(client, proposal));
  announce_constraints(client.observer(), root.terms);
  if (job.ca) {
    OldRevocations revoked = job.ca->revoked;
    revoked.members = root.members;
    QUORATE_CHECK(enter_old_revocations(client, revoked));
  }
  if (job.known) return *job.known;
  return lead_dealing(client, job.quorum_snapshot, proposal, signers, dealer);
}

CommandResult<DealingOutcome> import_rsa_key(Client& client, const Import& job,
                                             const ImportParams& params, rsa::PrivateKey key) {
  SystemEntropy entropy;
  QUORATE_TRY(ed25519::SigningKey identity,
              job.known ? ed25519::SigningKey::draw(entropy) : local_dealer(client, params.name));
  const Dealer dealer{std::move(identity), std::move(key)};
  return lead_import(client, job, params.signers, dealer.identity.public_key(), &dealer);
}

CommandResult<DealingOutcome> import_rsa_file(Client& client, const Import& job,
                                              const ImportParams& params) {
  QUORATE_TRY(std::optional<rsa::PrivateKey> key, keys::read_rsa(params.source));
  if (!key || ceremony::rsa_root_id(key->modulus()) != job.ca->root_id) return usage(not_its_key);
  return import_rsa_key(client, job, params, *std::move(key));
}

Unexpected<CommandError> would_lose_other_keys(const std::string& file) {
  return usage(
      file + " holds other secret keys too, which would be destroyed with it after the import",
      "add --keep-key, and afterwards delete this one key with its own tool");
}

CommandResult<DealingOutcome> import_openpgp_rsa(Client& client, const Import& job,
                                                 const ImportParams& params,
                                                 keys::OpenPgpRsaKey key) {
  const std::string file = params.source.file.string();
  const ssh::PublicKey root = ssh::PublicKey::of_rsa_root(key.secret.modulus());
  client.observer().warn(file + " holds the OpenPGP key " + key.name + ", RSA, root id " +
                         to_hex(ceremony::rsa_root_id(key.secret.modulus())));
  if (key.holds_other_keys && !params.keeps_key) return would_lose_other_keys(file);
  const auto entry = openpgp::KeyringEntry::find(key.public_file, root);
  if (!entry || entry->key().name() != key.name)
    return usage(file + ": the key is in an obsolete form, and would not keep its fingerprint",
                 "make a new root with `quorate root deal`, and sign with both keys for a while");
  QUORATE_TRY(DealingOutcome dealt, import_rsa_key(client, job, params, std::move(key.secret)));
  QUORATE_CHECK(keep_public_file(client, std::get<EpochRecord>(dealt), key.public_file));
  return dealt;
}

CommandResult<DealingOutcome> import_ed25519_file(Client& client, const Import& job,
                                                  const ImportParams& params) {
  QUORATE_TRY(const keys::Key key, keys::read_key_file(params.source));
  const std::string file = params.source.file.string();
  client.observer().warn(file + " holds the " + key.format + " key " +
                         (key.name.empty() ? "" : key.name + ", ") +
                         ssh::PublicKey::of(key.public_key).fingerprint());
  if (key.holds_other_keys && !params.keeps_key) return would_lose_other_keys(file);
  QUORATE_CHECK(check_key_purpose(params.purpose, key.format));
  const Dealer dealer{ed25519::SigningKey(key.seed)};
  QUORATE_TRY(DealingOutcome dealt,
              lead_import(client, job, params.signers, key.public_key, &dealer));
  QUORATE_CHECK(keep_public_file(client, std::get<EpochRecord>(dealt), key.public_file));
  return dealt;
}

CommandResult<DealingOutcome> share_key(Client& client, const Import& job,
                                        const ImportParams& params) {
  if (!params.dealer.empty()) {
    QUORATE_TRY(const ed25519::Point dealer, typed_dealer(params.dealer));
    return lead_import(client, job, params.signers, dealer, nullptr);
  }
  if (job.known && keys::is_overwritten(params.source.file)) return *job.known;
  if (fits_purpose(statement::Kind::openpgp_certificate, params.purpose)) {
    QUORATE_TRY(auto key, keys::read_openpgp_rsa(params.source));
    if (key) return import_openpgp_rsa(client, job, params, *std::move(key));
  }
  return (job.is_rsa() ? import_rsa_file : import_ed25519_file)(client, job, params);
}

// A refresh replaces the dealer's randomness with the members' own, and shows that each can open
// its share. Succeeds only when every requested member has said on its own connection that it has
// one.
CommandResult<EpochRecord> settle_import(Client& client, const ceremony::NewRoot& root,
                                         bool skips_refresh) {
  QUORATE_TRY(QuorumSnapshot snapshot, take_snapshot(client));
  QUORATE_TRY(const ceremony::Base base, find_base(client, snapshot, root.name));
  if (!base.is_imported || base.record.purpose != root.purpose ||
      !has_members(base.record.members, root.threshold, root.members)) {
    return usage("there is a root " + root.name +
                     " already, with another purpose, threshold or members, or with a key that was "
                     "not imported",
                 "`quorate root show " + root.name + "` shows it");
  }
  const bool is_settled = std::ranges::all_of(root.members, [&](const auto& node) {
    return snapshot.has_share(node, base.record) &&
           (skips_refresh ||
            (snapshot.root_at(node, base.record)->lifecycle.kind & ceremony::imported_bit) != 0);
  });
  if (is_settled) return base.record;
  CommandResult<EpochRecord> refreshed = lead_refresh(client, snapshot, base, std::nullopt);
  if (!refreshed)
    refreshed.error().next =
        "the root can sign, and the key file is untouched: run `quorate root refresh " + root.name +
        "`, then this command again; for RSA shares that stay inside an HSM, add --no-refresh";
  return refreshed;
}

// A repeated import leaves a chain alone that was renewed since.
CommandResult<Done> keep_chain(Client& client, const EpochRecord& record, const Import& job,
                               const ImportParams& params) {
  if (record.terms.empty()) return Done{};
  x509::Chain chain = job.ca ? job.ca->chain : x509::Chain();
  if (!job.ca && params.old_ca.certificate) {
    QUORATE_TRY(chain, read_chain_files(record, {params.old_ca.certificate->string()}));
  }
  const std::vector<Bytes>& own_certificates = chain.certificates;
  QUORATE_TRY(const StoredChain stored_chain,
              fetch_x509_chain(client, record, client.options().timeout()));
  if (own_certificates.empty() ||
      (stored_chain && (stored_chain->chain.certificates.empty() ||
                        stored_chain->chain.certificates.front() != own_certificates.front())))
    return Done{};
  const std::vector<std::string>& keys = params.signers.administrator_keys;
  const auto set = set_x509_chain(client, record, chain,
                                  keys.empty() ? std::nullopt : std::optional<Path>(keys.front()));
  if (set) return Done{};
  CommandError reason = set.error();
  reason.what = "the root " + record.root +
                " exists, but the nodes do not hold the CA's certificate: " + reason.what;
  if (own_certificates.size() > 1) return Unexpected(std::move(reason));
  // Nodes of an earlier release, or one administrator of several, can still import such a CA.
  client.observer().explain(reason);
  return Done{};
}

std::filesystem::file_time_type written_at(const Path& file) {
  std::error_code ignored;  // then the result is the earliest time
  return std::filesystem::last_write_time(file, ignored);
}

// Returns whether the file was destroyed.
CommandResult<bool> end_key_file(const Observer& observer, const ImportParams& params,
                                 std::filesystem::file_time_type read_at) {
  const std::string file = params.source.file.string();
  if (file.empty()) {
    observer.warn(
        "the dealer's copy of the key can still sign alone: destroy it, and switch off whatever "
        "signed with it");
    return false;
  }
  if (params.keeps_key ||
      !observer.confirm({"Every member has its share: " + file + " is not needed any more.\n",
                         "destroy", params.destroys_key})) {
    observer.warn(file +
                  " is kept and can still sign alone; to destroy it, run the same command with "
                  "--destroy-key");
    return false;
  }
  if (written_at(file) != read_at)
    return command_error({Code::io, file + " changed during the import, so it was not destroyed"},
                         "the root can sign; run the same command to read the file again");
  QUORATE_TRY(const keys::Destroyed destroyed, keys::destroy_key_file(params.source.file));
  observer.warn(display(destroyed.file) + " is overwritten and removed" +
                (destroyed.other_links > 0 ? "; its other hard links now hold zeros" : "") +
                ". The key may remain in copies, backups, an agent or keyring, and old blocks of a "
                "flash disk or a copy-on-write file system. Switch off whatever signed with it.");
  return true;
}

}  // namespace

CommandResult<ImportResult> import_root(Client& client, const ImportParams& params) {
  const auto read_at = written_at(params.source.file);
  Import job{};
  if (params.dealt) {
    QUORATE_TRY(const EpochRecord dealt,
                lead_dealt(client, params.name, ceremony::Kind::import, *params.dealt));
    job.root = {dealt.root, dealt.purpose, dealt.members.threshold, identities_of(dealt.members)};
  } else {
    QUORATE_TRY(job, plan_import(client, params));
    QUORATE_TRY(DealingOutcome shared, share_key(client, job, params));
    if (std::holds_alternative<ceremony::ToDealer>(shared)) return ImportResult{std::move(shared)};
  }
  QUORATE_TRY(EpochRecord record, settle_import(client, job.root, params.skips_refresh));
  const CommandResult<Done> has_chain = keep_chain(client, record, job, params);
  QUORATE_CHECK(certify_new_root(client, record, params.signers));
  QUORATE_CHECK(has_chain);
  client.observer().warn("each member signs once its policy.toml has a profile for " + record.root);
  QUORATE_TRY(const bool is_destroyed, end_key_file(client.observer(), params, read_at));
  return ImportResult{std::move(record), is_destroyed};
}

}  // namespace quorate::operations
