// The certificate that the front end itself shows: read from files, or signed by a root.

#pragma once

#include <filesystem>

#include "client/acme/config.h"
#include "client/keys/passphrase.h"
#include "client/operations/base/client.h"
#include "platform/net/tls.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::front_end {

// Below the front end's folder. Key and chain are in one file, so that one rename replaces both.
inline constexpr std::string_view own_certificate_file = "tls/own.pem";
inline constexpr std::size_t tls_file_limit = std::size_t{1024} * 1024;

struct OwnCertificate {
  net::Tls tls;
  Bytes der;
  x509::Certificate fields;

  // Whether it is valid now, and for this host or address.
  bool serves(const std::string& host, std::uint64_t now_s) const;
  // When two thirds of its life are over.
  std::uint64_t due_s() const;
};

struct TlsPaths {
  std::filesystem::path certificate;
  std::filesystem::path key;
};
// Fails with `configuration`; the message names the file.
Result<OwnCertificate> read_own_certificate(const TlsPaths& paths);

// Has a new P-256 key certified for 30 days, and writes both to `file`. If that can't be written it
// only warns: otherwise a full disk would have one certificate signed after the other.
operations::CommandResult<OwnCertificate> request_own_certificate(
    operations::Client& client, const Source& source, const std::string& host,
    const std::filesystem::path& file);

}  // namespace quorate::front_end
