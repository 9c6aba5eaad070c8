#include "client/acme/server/own_certificate.h"

#include <algorithm>

#include "client/keys/applicant.h"
#include "client/keys/certificate_files.h"
#include "client/operations/certificates/x509_certificate.h"
#include "platform/os/open_file.h"

namespace quorate::front_end {
namespace {

Result<keys::Wiped> read_tls_file(const std::filesystem::path& file) {
  Result<std::string> text = read_path(file, tls_file_limit, Pipes::refused);
  if (!text) return fail(Code::configuration, text.error().message);
  keys::Wiped secret(*text);
  sodium_memzero(text->data(), text->size());
  return secret;
}

Result<OwnCertificate> own_certificate_of(net::Tls::Pem pem) {
  QUORATE_TRY(net::Tls tls, net::Tls::make(pem));
  QUORATE_TRY(std::vector<Bytes> all,
              x509::documents_in(x509::certificate_label, bytes_of(pem.chain)));
  if (all.empty())
    return fail(Code::configuration, "there is no certificate in the front end's own TLS chain");
  QUORATE_TRY(x509::Certificate fields, x509::read_certificate(all.front()));
  return OwnCertificate{std::move(tls), std::move(all.front()), std::move(fields)};
}

}  // namespace

bool OwnCertificate::serves(const std::string& host, std::uint64_t now_s) const {
  const Result<x509::Name> name = x509::typed_name(host);
  return name && std::ranges::count(fields.names, *name) > 0 &&
         fields.validity.valid_after <= now_s && now_s < fields.validity.valid_before;
}

std::uint64_t OwnCertificate::due_s() const {
  const x509::Validity& validity = fields.validity;
  return validity.valid_before - (validity.valid_before - validity.valid_after) / 3;
}

Result<OwnCertificate> read_own_certificate(const TlsPaths& paths) {
  QUORATE_TRY(const keys::Wiped chain, read_tls_file(paths.certificate));
  QUORATE_TRY(const keys::Wiped key, read_tls_file(paths.key));
  Result<OwnCertificate> own = own_certificate_of({chain.expose_text(), key.expose_text()});
  if (own) return own;
  return fail(Code::configuration, paths.certificate.string() + " with " + paths.key.string() +
                                       ": " + own.error().message);
}

operations::CommandResult<OwnCertificate> request_own_certificate(
    operations::Client& client, const Source& source, const std::string& host,
    const std::filesystem::path& file) {
  QUORATE_TRY(const x509::NewKey key, x509::make_key("P-256"));
  x509::Applicant applicant;
  applicant.holder.key = key.public_key.blob();
  applicant.names = {host};
  applicant.usages = x509::Usages::server;
  const operations::X509Params params{{source.root, source.profile}, "+30d"};
  QUORATE_TRY(const operations::SigningResult result,
              operations::issue_x509(client, params, std::move(applicant), "-"));
  const std::string& chain = std::get<operations::Signed>(result).artifact;
  const Status written =
      home::write_parts(file, {chain, key.pem.expose_text()}, 0600, home::Existing::replace);
  if (!written)
    client.observer().warn(
        "the front end uses its new TLS certificate, but can't save it for the next start: " +
        written.error().message);
  QUORATE_TRY(OwnCertificate own, own_certificate_of({chain, key.pem.expose_text()}));
  return own;
}

}  // namespace quorate::front_end
