#include "client/operations/roots/old_ca.h"

#include "client/operations/base/validity.h"
#include "crypto/rsa/primes.h"
#include "proto/ssh/key_fields.h"
#include "proto/statement/x509.h"

namespace quorate::cli {

namespace {

constexpr std::size_t old_file_limit = std::size_t{16} << 20;

CommandResult<OldCa> with_root_id(const ssh::PublicKey& key, Bytes terms) {
  if (const auto point = key.ed25519_point()) return OldCa{key, *point, 0, std::move(terms)};
  QUORATE_TRY(const ssh::KeyFields fields, ssh::read_key_fields(key.blob()));
  const std::size_t bits = rsa::Integer(fields.modulus).bits();
  if (key != ssh::PublicKey::of_rsa_root(fields.modulus) || !rsa::is_modulus_bits(bits)) {
    return usage("only RSA keys of 2048, 3072 or 4096 bits with the exponent 65537 can be shared",
                 "make a new root with `quorate root deal`");
  }
  return OldCa{key, ceremony::rsa_root_id(fields.modulus), static_cast<std::uint16_t>(bits),
               std::move(terms)};
}

}  // namespace

void add_old_ca_options(CLI::App& command, OldCaOptions& options) {
  add_path(command, {"--certificate", "x509-ca: the CA's own certificate", "FILE"},
           options.certificate);
  add_text(command, {"--old-crl", "x509-ca: its last CRL, made after it stopped; or none", "FILE"},
           Need::optional, options.crl);
  add_text(command,
           {"--old-leaves-end",
            "x509-ca: when the last of its certificates ends; else in ten years", "END"},
           Need::optional, options.leaves_end);
  add_path(command,
           {"--key",
            "x509-ca: your key, which may ask for revocation lists; else `requester` in the home",
            "KEY"},
           options.credentials.key);
  add_text(
      command,
      {"--list-root", "x509-ca: the root of purpose revocation, where there are several", "NAME"},
      Need::optional, options.list_root);
}

CommandResult<std::optional<OldCa>> read_old_ca(const Console& console, const OldCaOptions& options,
                                                const DealingOptions& dealing) {
  const bool is_ca = dealing.params.purpose == x509::root_purpose;
  if (!options.certificate) {
    if (!options.crl.empty() || !options.leaves_end.empty() || dealing.terms != TermsOptions())
      return usage("the import of a CA needs its certificate", "--certificate ca.pem");
    if (is_ca) console.warn("warning: without --certificate this root will sign nothing");
    return std::optional<OldCa>();
  }
  if (!is_ca) return usage("--certificate is for --purpose x509-ca");
  if (options.crl.empty())
    return usage("without the CA's last CRL, what it has revoked would be valid again",
                 "--old-crl FILE, or --old-crl none if it has revoked nothing");
  QUORATE_TRY(const std::string certificate, home::read_file(*options.certificate, old_file_limit));
  const Result<x509::ExistingCa> existing = x509::read_existing_ca(bytes_of(certificate), now_s());
  if (!existing) return usage(options.certificate->string() + ": " + existing.error().message);
  for (const std::string& note : existing->notes) console.warn(note);
  QUORATE_TRY(Bytes terms, terms_of(dealing.terms, *existing));
  QUORATE_TRY(OldCa ca, with_root_id(existing->issuer.key, std::move(terms)));
  if (options.crl == "none") return std::optional(std::move(ca));

  QUORATE_TRY(const std::string crl, home::read_file(options.crl, old_file_limit));
  auto serials = x509::read_old_crl(bytes_of(crl), existing->issuer, now_s());
  if (!serials) return usage(options.crl + ": " + serials.error().message);

  QUORATE_TRY(
      const std::uint64_t end,
      parse_end(options.leaves_end.empty() ? "3653d" : options.leaves_end, 99'999, now_s()));

  ca.revoked = {ca.root_id, *std::move(serials), end + statement::revoked_certificate_stays_s,
                {},         options.credentials, options.list_root};
  return std::optional(std::move(ca));
}

}  // namespace quorate::cli
