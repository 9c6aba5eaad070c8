#include "client/operations/roots/trust_file.h"

#include <algorithm>

#include "client/keys/certificate_files.h"
#include "client/operations/certificates/x509_chain.h"
#include "client/operations/certificates/x509_root.h"
#include "client/operations/roots/succession.h"
#include "crypto/base/printable.h"
#include "proto/statement/release.h"
#include "proto/statement/statement.h"
#include "proto/x509/encode_certificate_and_crl.h"
#include "proto/x509/key.h"

namespace quorate::operations {

std::string public_key_pem(const EpochRecord& record) {
  return x509::pem("PUBLIC KEY", x509::spki_of(record.public_key()));
}

CommandResult<std::string> certificates_of(Client& client, const EpochRecord& record,
                                           const std::string& format) {
  QUORATE_CHECK(x509_issuer(record));
  const rpc::Milliseconds timeout = client.options().timeout();
  if (format != "x509-self-signed") {
    QUORATE_TRY(const StoredChain stored_chain, fetch_x509_chain(client, record, timeout));
    std::vector<Bytes> all = stored_chain ? stored_chain->chain.certificates : std::vector<Bytes>();
    if (!all.empty() && format == "x509") all.resize(1);
    if (!all.empty()) return x509::pem_of(all);
    if (!stored_chain && client.is_imported(record.root))
      client.observer().warn(
          "warning: this is the quorum's self-signed certificate, under which the CA's earlier "
          "certificates may not verify: `quorate root chain " +
          record.root + " FILE` sets the real one");
  }
  QUORATE_TRY(const StoredCertificate own, fetch_x509_root(client, record, timeout));
  return x509::pem(x509::certificate_label, own.der);
}

CommandResult<std::string> trust_lines(const std::vector<EpochRecord>& roots,
                                       const std::string& signer, const std::string& hosts) {
  if (!is_printable(hosts) || hosts.find_first_of(" \"#") != std::string::npos)
    return usage("--hosts takes comma-separated patterns, without spaces",
                 "such as --hosts '*.corp.example,10.0.*'");
  std::string text;
  for (const EpochRecord& record : roots) {
    if (statement::release_kind(record.purpose))
      return usage("the root " + record.root +
                       " has no trust file, because its verifiers use their own key format",
                   "give them what `quorate root show NAME --format F` prints for each root");
    if (fits_purpose(statement::Kind::ssh_host, record.purpose))
      text += "@cert-authority " + (hosts.empty() ? "*" : hosts) + " ";
    if (fits_purpose(statement::Kind::file, record.purpose)) text += signer + " ";
    text += fits_purpose(statement::Kind::cosign, record.purpose)
                ? public_key_pem(record)
                : record.public_key().line(record.root) + "\n";
  }
  return text;
}

CommandResult<TrustFile> trust_file(Client& client, const std::string& name,
                                    const std::string& hosts) {
  TrustFile file;
  QUORATE_TRY(file.roots, roots_to_trust(client, name));
  const std::string& purpose = file.roots.front().purpose;
  if (!hosts.empty() && !fits_purpose(statement::Kind::ssh_host, purpose))
    return usage(
        "--hosts is for a root of purpose ssh-host-ca, and this root has another; leave it out");
  if (purpose != x509::root_purpose) {
    QUORATE_TRY(file.text, trust_lines(file.roots, name, hosts));
    return file;
  }
  for (const EpochRecord& record : file.roots) {
    QUORATE_TRY(const std::string certificate, certificates_of(client, record, "x509"));
    file.text += certificate;
  }
  return file;
}

}  // namespace quorate::operations
