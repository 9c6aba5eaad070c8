// OpenSSH certificates. docs/protocol/statements.md, "The bytes that are signed"; OpenSSH's
// PROTOCOL.certkeys.
//
//   every node   check(fields, root), policy, then
//                to_be_signed(fields, root, derived_nonce(…), derived_serial(…)),
//                which is what the root signs
//   the client   certificate(tbs, ed25519_signature_blob(signature)), then to_line()
//   a reader     ParsedCertificate::parse(blob)
//
// The fields determine every byte, so all nodes build the same, and nobody may choose any.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::ssh {

constexpr std::size_t key_id_limit = 256;
constexpr std::size_t principals_limit = 64;
constexpr std::size_t principal_limit = 255;
constexpr std::size_t options_limit = 16;  // in each list
constexpr std::size_t option_name_limit = 64;
constexpr std::size_t option_value_limit = 1024;
constexpr std::size_t extension_limit = option_name_limit + 1 + option_value_limit;
constexpr std::size_t certificate_limit = 65536;

enum class CertificateType : std::uint32_t { user = 1, host = 2 };

struct Option {
  std::string name;
  std::string value;  // empty for a flag

  friend bool operator==(const Option&, const Option&) = default;
};

// `login@github.com=alice`, `permit-pty`. No name has a `=`.
Option split_extension(std::string_view extension);

// What may be issued at all; whether it is, policies say. Beside OpenSSH's own there are those of
// others, NAME@DOMAIN: a server that does not know a critical one refuses the certificate, and one
// that does not know an extension takes no notice of it.
bool is_critical_option(std::string_view name);
bool is_extension(std::string_view name);
// Of NAME@DOMAIN, which alone may have any value or none.
bool is_option_of_others(std::string_view name);

// `[A-Za-z0-9._@:+-]`, at most 255; for hosts also with `*.` before it, which ssh reads as every
// name that ends so.
bool is_principal(std::string_view text, CertificateType type);

// What a requester asks for. Not checked: that is check()'s work. The subject is therefore still a
// blob; a PublicKey would already have failed where the order of codes wants other errors first.
struct CertificateFields {
  CertificateType type;
  Bytes subject;  // public blob
  std::string key_id;
  std::vector<std::string> principals;  // in the requester's order
  std::uint64_t valid_after;            // seconds; valid_after <= now < valid_before
  std::uint64_t valid_before;
  std::vector<Option> critical;         // ascending by name
  std::vector<std::string> extensions;  // ascending by name: NAME, or NAME=VALUE

  friend bool operator==(const CertificateFields&, const CertificateFields&) = default;
};

// The rules of docs/protocol/statements.md, "Statement", in the order of the codes. Two parts,
// because a request's own time (1xx) is judged in between.
//
// check_form():   malformed, too_large: limits, characters, order, each once, flags without and
//                 others with a value, source-address a list of CIDR with host bits zero, no
//                 options for hosts, the layout of the subject's blob.
// check_rules():  subject_is_ca_key; validity_not_allowed (valid_after not before valid_before);
//                 key_not_allowed (as PublicKey::parse); option_not_allowed (a name that is neither
//                 OpenSSH's nor NAME@DOMAIN). Call it after check_form().
Status check_form(const CertificateFields& fields);
Status check_rules(const CertificateFields& fields, const PublicKey& ca);
Status check(const CertificateFields& fields, const PublicKey& ca);

// Values that nobody may choose: hashes of root and request, so that one request is one
// document for ever. Root id: for Ed25519 the public key. The serial is never 0.
ByteArray<32> derived_nonce(const ByteArray<32>& root_id, const ByteArray<32>& request_id);
std::uint64_t derived_serial(const ByteArray<32>& root_id, const ByteArray<32>& request_id);

// The bytes that the CA signs. Checks first and fails as check() does, so that no bytes exist for
// a certificate that must not; and with `malformed` for serial 0, which no KRL can name.
Result<Bytes> to_be_signed(const CertificateFields& fields, const PublicKey& ca,
                           const ByteArray<32>& nonce, std::uint64_t serial);

// The finished blob; to_line() of armour.h makes the text of it.
Bytes certificate(ByteView to_be_signed, ByteView signature_blob);

// The key that the blob is, or that it is a certificate for, as agents and `ssh-keygen -Y sign`
// give one in place of the key. Nothing else of the certificate is read, and nothing is verified:
// not its CA, nor its validity. Fails as PublicKey::parse().
Result<PublicKey> plain_key(ByteView blob);
// Its blob, unchecked.
Result<Bytes> plain_key_blob(ByteView blob);

struct ParsedCertificate {
  CertificateFields fields;
  ByteArray<32> nonce;
  std::uint64_t serial;
  PublicKey ca;
  Bytes signature;       // blob
  bool signature_valid;  // by `ca`, which says nothing about who that is

  // Accepts what we build, and what others build by our rules: fails as check() does, and with
  //   malformed          broken layout, trailing bytes, anything that building from the parsed
  //                      fields would not give back
  //   too_large          a field over its limit
  //   key_not_allowed    also: a CA key of a FIDO kind, or a certificate as CA
  //   signature_invalid  a signature named ssh-rsa (SHA-1), which ssh-keygen -L shows as if all
  //                      were well; any other bad signature is signature_valid = false
  static Result<ParsedCertificate> parse(ByteView blob);
  // From "TYPE base64 comment", one line feed at the end at most.
  static Result<ParsedCertificate> parse_line(std::string_view line);
};

}  // namespace quorate::ssh
