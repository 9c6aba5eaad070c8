// The table of all kinds of statement. A new kind needs a number and a body in statement.h, a row
// here, and a file that implements its BodyFormat.

#pragma once

#include <array>

#include "proto/statement/statement.h"
#include "proto/x509/terms.h"

namespace quorate::statement {

class BodyFormat;  // body_format.h

const BodyFormat& ssh_format();     // ssh_certificate.cpp
const BodyFormat& file_format();    // file.cpp
const BodyFormat& access_format();  // access_payload.cpp
const BodyFormat& bundle_format();  // bundle.cpp
const BodyFormat& list_format();    // revocation_list.cpp
const BodyFormat& krl_format();     // build_krl.cpp
const BodyFormat& text_format();    // release.cpp, as the next three
const BodyFormat& self_signature_format();
const BodyFormat& minisign_format();
const BodyFormat& nix_format();
const BodyFormat& leaf_format();  // x509.cpp, as the next three
const BodyFormat& crl_format();
const BodyFormat& x509_root_format();
const BodyFormat& issuing_ca_format();
const BodyFormat& parent_request_format();  // x509_chain.cpp, as the next
const BodyFormat& chain_format();

struct KindInfo {
  Kind kind;
  std::string_view name;  // a profile's `statement`; empty if the kind has no profiles of its own
  std::string_view purpose;  // see purpose()
  std::string_view title;    // see title()
  std::size_t size_limit;
  const BodyFormat& (*format)();
  bool is_certificate = false;  // an SSH or X.509 certificate, which has a serial and expires
};

// In the order in which messages list the names.
inline constexpr auto kinds = [] {
  constexpr std::size_t small = usual_size_limit;
  constexpr std::size_t large = largest_statement;
  constexpr std::string_view x509_ca = x509::root_purpose;
  constexpr bool certificate = true;
  using enum Kind;
  // clang-format off
  return std::to_array<KindInfo>({
    {ssh_user,            "ssh-user",   "ssh-user-ca", "SSH user certificate",    small, ssh_format, certificate},
    {ssh_user_chosen,     "",           "ssh-user-ca", "SSH user certificate",    small, ssh_format, certificate},
    {ssh_host,            "ssh-host",   "ssh-host-ca", "SSH host certificate",    small, ssh_format, certificate},
    {ssh_host_chosen,     "",           "ssh-host-ca", "SSH host certificate",    small, ssh_format, certificate},
    {file,                "file",       "file",        "file signature",          small, file_format},
    {access,              "access",     "access",      "access statement",        small, access_format},
    {bundle,              "bundle",     "bundle",      "trust bundle",            large, bundle_format},
    {revocation,          "revocation", "revocation",  "revocation list",         large, list_format},
    {krl,                 "krl",        "revocation",  "SSH key revocation list", large, krl_format},
    {apt,                 "apt",        "apt",         "apt Release",             large, text_format},
    {git,                 "git",        "git",         "git tag",                 large, text_format},
    {sums,                "sums",       "sums",        "list of hashes",          large, text_format},
    {rpm,                 "rpm",        "rpm",         "rpm package",             large, text_format},
    {repomd,              "repomd",     "rpm",         "rpm repository index",    large, text_format},
    {openpgp_certificate, "", "apt, git, sums or rpm", "OpenPGP certificate",     small, self_signature_format},
    {minisign,            "minisign",   "minisign",    "minisign signature",      small, minisign_format},
    {nix,                 "nix",        "nix",         "Nix store path",          large, nix_format},
    {x509,                "x509",       x509_ca,       "X.509 certificate",       small, leaf_format, certificate},
    {crl,                 "crl",        x509_ca,       "X.509 CRL",               small, crl_format},
    {crl_with_batches,    "",           x509_ca,       "X.509 CRL",               small, crl_format},
    {x509_root,           "",           x509_ca,       "X.509 root certificate",  small, x509_root_format, certificate},
    {issuing_ca,          "issuing-ca", x509_ca,       "X.509 issuing CA",        small, issuing_ca_format, certificate},
    {x509_wide,           "",           x509_ca,       "X.509 certificate",       small, leaf_format, certificate},
    {x509_long,           "",           x509_ca,       "X.509 certificate",       small, leaf_format, certificate},
    {issuing_ca_wide,     "",           x509_ca,       "X.509 issuing CA",        small, issuing_ca_format, certificate},
    {x509_request,        "",           x509_ca,       "CSR of an X.509 root",    small, parent_request_format},
    {x509_chain,          "",           x509_ca,       "chain of an X.509 root",  small, chain_format},
  });
  // clang-format on
}();

// Null for a number that only a newer release knows.
const KindInfo* find_kind(Kind kind);
// For the kinds that this release knows.
const KindInfo& info_of(Kind kind);

}  // namespace quorate::statement
