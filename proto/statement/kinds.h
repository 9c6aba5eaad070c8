// The table of all kinds of statement. A new kind needs a number and a body in statement.h, a row
// here, and a file that implements its BodyFormat.

#pragma once

#include <array>
#include <string_view>
#include <vector>

#include "crypto/base/hex.h"
#include "proto/encoding/layout.h"
#include "proto/statement/statement.h"
#include "proto/x509/fields.h"

namespace quorate::statement {

class BodyFormat;  // kinds.h

const BodyFormat& ssh_format();     // ssh_certificate.cpp
const BodyFormat& file_format();    // file.cpp
const BodyFormat& access_format();  // access_payload.cpp
const BodyFormat& bundle_format();  // trust_bundle.cpp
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
const BodyFormat& parent_request_format();  // x509.cpp, as the next
const BodyFormat& chain_format();
const BodyFormat& change_format();  // change.cpp
const BodyFormat& cosign_format();  // cosign.cpp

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
    {cosign,              "cosign",     "cosign",      "cosign signature",        large, cosign_format},
    {x509,                "x509",       x509_ca,       "X.509 certificate",       small, leaf_format, certificate},
    {crl,                 "crl",        x509_ca,       "X.509 CRL",               small, crl_format},
    {crl_with_batches,    "",           x509_ca,       "X.509 CRL",               small, crl_format},
    {x509_root,           "",           x509_ca,       "X.509 root certificate",  small, x509_root_format, certificate},
    {issuing_ca,          "issuing-ca", x509_ca,       "X.509 issuing CA",        small, issuing_ca_format, certificate},
    {x509_wide,           "",           x509_ca,       "X.509 certificate",       small, leaf_format, certificate},
    {x509_long,           "",           x509_ca,       "X.509 certificate",       small, leaf_format, certificate},
    {issuing_ca_wide,     "",           x509_ca,       "X.509 issuing CA",        small, issuing_ca_format, certificate},
    {issuing_ca_mutual_tls, "",         x509_ca,       "X.509 issuing CA",        small, issuing_ca_format, certificate},
    {x509_request,        "",           x509_ca,       "CSR of an X.509 root",    small, parent_request_format},
    {x509_chain,          "",           x509_ca,       "chain of an X.509 root",  small, chain_format},
    {change,              "",           "bundle",      "change",                  large, change_format},
  });
  // clang-format on
}();

// Null for a number that only a newer release knows.
const KindInfo* find_kind(Kind kind);
// For the kinds that this release knows.
const KindInfo& info_of(Kind kind);

// What differs between the kinds of statement: how the body is read, written, checked, signed and
// shown. The functions of statement.h do the rest. Inside proto/statement only.

using encoding::Reader;
using encoding::Writer;
using text::utc;
using Lines = std::vector<std::pair<std::string, std::string>>;

// The root that is asked to sign.
struct RootKey {
  const ssh::PublicKey& key;
  ByteView terms;  // of an X.509 root; to_be_signed() alone has them
};

class BodyFormat {
 public:
  virtual bool holds(const Body& body) const = 0;
  // Looks at the layout alone. check_form() comes when the whole statement has been read. `kind` is
  // the number in the bytes: see written_kind().
  virtual Result<Body> read(Reader& in, Kind kind) const = 0;
  virtual void write(Writer& out, const Statement& statement) const = 0;
  // For compose(): what write() takes for granted of the body's texts.
  virtual Status check_texts(const Statement& /*statement*/) const { return Done{}; }
  // For parse(): the form of every field.
  virtual Status check_form(const Statement& /*statement*/) const { return Done{}; }
  // The body's part of the functions of these names.
  virtual Status check_fields(const Statement& /*statement*/, const RootKey& /*root*/) const {
    return Done{};
  }
  virtual Result<Bytes> to_be_signed(const Statement& statement, const RootKey& root) const = 0;
  virtual void describe(Lines& out, const Statement& statement) const = 0;

 protected:
  ~BodyFormat() = default;
};

// The base of the format whose body is a T.
template <typename T>
class FormatOf : public BodyFormat {
 public:
  bool holds(const Body& any) const final { return std::holds_alternative<T>(any); }

 protected:
  ~FormatOf() = default;
  static const T& body(const Statement& statement) { return std::get<T>(statement.body); }
};

template <typename Format>
inline constexpr Format instance{};

// The format of the statement's kind. A body of another kind is our own mistake.
const BodyFormat& format_of(const Statement& statement);

// What several formats share:
inline Bytes owned(ByteView bytes) { return {bytes.begin(), bytes.end()}; }
Status check_text(std::string_view text, std::size_t limit, std::string_view field);
// Whether `time` is more than 300 s before `reference`, in a form that cannot wrap.
constexpr bool is_backdated_too_far(std::uint64_t time, std::uint64_t reference) {
  return time < reference && reference - time > max_backdating_s;
}
Status check_backdating(std::uint64_t valid_after, const Statement& statement);
// What to_be_signed() answers for a KRL or CRL.
Unexpected<Error> list_is_missing();
std::string format_key(ByteView blob);
// Every field of a JSON payload, by name, with escapes for all that is not printable ASCII.
void describe_payload(Lines& out, ByteView payload);

// The base of the formats whose body is one payload of at most `limit` bytes.
template <typename T, std::size_t limit>
class PayloadFormat : public FormatOf<T> {
 public:
  Result<Body> read(Reader& in, Kind /*kind*/) const final {
    QUORATE_TRY(const ByteView payload, in.blob(limit, "the payload"));
    return T{owned(payload)};
  }
  void write(Writer& out, const Statement& statement) const final {
    out.blob(FormatOf<T>::body(statement).payload);
  }

 protected:
  ~PayloadFormat() = default;
};

// The form of the texts in a file statement.

inline constexpr std::size_t namespace_limit = 64;
inline constexpr std::size_t label_limit = 255;

bool is_namespace(std::string_view text);
// A signature in such a namespace would pass for one of Quorate's own.
bool is_reserved_namespace(std::string_view text);

}  // namespace quorate::statement
