// What a person asks a root to sign, as structure and never as a digest:
// docs/protocol/statements.md, "Statement".
//
//   statement  u8 version=1 ‖ u8 kind ‖ raw32 root id ‖ str root name ‖ str profile ‖ raw16 nonce
//              ‖ u64 not_before ‖ u64 not_after ‖ body
//   request id = hash("request", statement)
//
// A node takes a statement in this order, and answers with the first code that fits:
//
//   parse()          100 to 102   the whole layout, then the form of every field
//                    103          is it a root of ours, under this name: the node's own question
//   check_time()     104, 105
//   check_lifetime()     106
//                    2xx          the evidence: proto/statement
//   check_fields()   230, 3xx     what no policy could allow; the node's policy comes after it
//
// Everybody else calls decode(): parse(), check_lifetime() and check_fields() in one. kinds.h has
// the table of all kinds, and names the file that implements each.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "platform/text/calendar.h"
#include "proto/encoding/labelled.h"
#include "proto/release/minisign.h"
#include "proto/release/nix.h"
#include "proto/release/openpgp_certificate.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/x509/chain.h"
#include "proto/x509/fields.h"

namespace quorate::statement {

using encoding::Hash;
using RequestId = Hash;
using RootId = ByteArray<32>;  // root_id.h

enum class Kind : std::uint8_t {
  ssh_user = 1,
  ssh_host = 2,
  file = 3,
  access = 4,
  bundle = 5,
  revocation = 6,
  krl = 7,
  // With 20 and 21: x509.h
  x509 = 8,
  crl = 9,
  // Releases: release.h
  apt = 11,
  git = 12,
  sums = 13,
  rpm = 14,
  openpgp_certificate = 15,
  minisign = 16,
  nix = 17,
  // As 1 and 2, with a ChosenSerial
  ssh_user_chosen = 18,
  ssh_host_chosen = 19,
  x509_root = 20,
  issuing_ca = 21,
  crl_with_batches = 22,  // as 9, of a list with batches or the clock's mark: revocation_list.h
  // As 8 and 21, for what those can't say: kind_for() in x509.h
  x509_wide = 30,
  issuing_ca_wide = 31,
  x509_long = 32,  // as 30, for more than 366 days: ledgers say so even when their texts are erased
  issuing_ca_mutual_tls = 33,  // as 31, for servers and clients
  // A root under a parent: its CSR, and its word on the chain
  x509_request = 34,
  x509_chain = 35,
  // 37 to 43 stand only in the bytes, for wide bodies of 11 to 17: release.h
  repomd = 44,
  // 48 stands only in the bytes, for a body of 15 that is not plain: release.h
  change = 50,  // of the shared people or policy: change.h
  cosign = 51,  // a container image or an attestation: cosign.h
};

// The kind whose profiles judge it: 1 for 18, 2 for 19, 9 for 22, 8 for 30 and 32, 21 for 31 and
// 33, else itself.
constexpr Kind plain_kind(Kind kind) {
  if (kind == Kind::ssh_user_chosen) return Kind::ssh_user;
  if (kind == Kind::crl_with_batches) return Kind::crl;
  if (kind == Kind::x509_wide || kind == Kind::x509_long) return Kind::x509;
  if (kind == Kind::issuing_ca_wide || kind == Kind::issuing_ca_mutual_tls) return Kind::issuing_ca;
  return kind == Kind::ssh_host_chosen ? Kind::ssh_host : kind;
}
constexpr bool has_chosen_serial(Kind kind) {
  return kind == Kind::ssh_user_chosen || kind == Kind::ssh_host_chosen;
}
constexpr bool is_crl(Kind kind) { return plain_kind(kind) == Kind::crl; }

// Kinds 1, 2, 18 and 19, whose `type` says the same as the kind. In 1 and 2, nonce and serial of
// the certificate are derived; nobody chooses them.
using SshCertificate = ssh::CertificateFields;

// `ssh-keygen -U -s` has fixed both before it asks, and takes a signature over nothing else.
struct ChosenSerial {
  ByteArray<32> nonce;
  std::uint64_t serial;  // from 1: no KRL can name 0

  friend bool operator==(const ChosenSerial&, const ChosenSerial&) = default;
};
// Nearly all derived serials are above it, out of reach of whoever would share one's revocation.
inline constexpr std::uint64_t last_chosen_serial = (std::uint64_t{1} << 48) - 1;

// Of a file that is known by its hash alone: above every `max_size`, also at older nodes.
inline constexpr std::uint64_t unknown_size = UINT64_MAX;

struct File {
  std::string name_space;  // of the SSHSIG: `file`, `git`
  ByteArray<64> sha512;
  std::uint64_t size;
  std::string label;  // what the requester calls the file: a claim, part of no artifact

  friend bool operator==(const File&, const File&) = default;
};

// The payloads are canonical JSON; access_payload.h and revocation_list.h read the first and last.
struct Access {
  Bytes payload;  // without `req`, which to_be_signed() puts in

  friend bool operator==(const Access&, const Access&) = default;
};

struct Bundle {
  Bytes payload;

  friend bool operator==(const Bundle&, const Bundle&) = default;
};

struct RevocationList {
  Bytes payload;

  friend bool operator==(const RevocationList&, const RevocationList&) = default;
};

struct Change {
  // The SSH key that must sign the request. Otherwise another operator could take the requester's
  // place in the nodes' inboxes, and the proposer's agreement would be lost.
  Bytes proposer;
  Bytes payload;

  friend bool operator==(const Change&, const Change&) = default;
};

struct Krl {
  std::uint64_t number;  // of the revocation list that it is built from
  Hash list_document;    // the document of that list

  friend bool operator==(const Krl&, const Krl&) = default;
};

struct Crl {
  RootId list_root;  // the root that signed the revocation list that it is built from
  std::uint64_t number;
  Hash list_document;

  friend bool operator==(const Crl&, const Crl&) = default;
};

// Kinds 11 to 14 and 44: a Release, a tag, a list of hashes, a package's header, a repomd.xml.
// Never a hash in its place.
struct ReleaseText {
  Bytes text;

  friend bool operator==(const ReleaseText&, const ReleaseText&) = default;
};

struct Cosign {
  // `simple_signing` is the older format of image signatures, which podman and skopeo read.
  enum class Form : std::uint8_t { in_toto = 1, simple_signing = 2 };

  Form form;
  Bytes payload;  // JSON, exactly as cosign wrote it

  friend bool operator==(const Cosign&, const Cosign&) = default;
};

using Body = std::variant<SshCertificate, File, Access, Bundle, RevocationList, Krl, ReleaseText,
                          openpgp::SelfSignature, minisign::File, nix::PathInfo, x509::Leaf, Crl,
                          x509::RootCertificate, x509::IssuingCa, x509::ParentRequest, x509::Chain,
                          Change, Cosign>;

// The kind goes with the body.
struct Statement {
  Kind kind;
  RootId root_id;
  std::string root;     // the root's name
  std::string profile;  // may be empty
  ByteArray<16> nonce;  // random: two requests for one thing are two requests
  std::uint64_t not_before;
  std::uint64_t not_after;
  Body body;
  std::optional<ChosenSerial> chosen = {};  // exactly where has_chosen_serial(kind)

  friend bool operator==(const Statement&, const Statement&) = default;
};

inline constexpr std::size_t payload_limit =
    std::size_t{16} * 1024;  // of access; the others may fill the statement
inline constexpr std::size_t usual_size_limit = std::size_t{64} * 1024;
inline constexpr std::size_t largest_statement = std::size_t{768} * 1024;
// One of these two. `kind` as it stands in the bytes, known or not.
std::size_t size_limit(std::uint8_t kind);

using text::last_second;
inline constexpr std::uint64_t max_request_lifetime_s =
    std::uint64_t{7} * 24 * 60 * 60;  // not_after - not_before
// How long before not_before a certificate may begin.
inline constexpr std::uint64_t max_backdating_s = 300;
// How far clocks may be apart before a node refuses, or an auditor says so.
inline constexpr std::uint64_t clock_skew_s = 120;

// `malformed`, `too_large`, `unknown_kind`: first the whole layout, then the form of the fields.
Result<Statement> parse(ByteView statement);

// `not_yet` or `expired`, unless not_before - 120 <= now < not_after.
Status check_time(const Statement& statement, std::uint64_t now_s);

// `life`, when not_after - not_before is above seven days.
Status check_lifetime(const Statement& statement);

// What may be signed for nobody, in the order of the codes: `subject_is_ca_key`,
// `validity_not_allowed`, `key_not_allowed`, `option_not_allowed`, `namespace_not_allowed`,
// `field_not_allowed`. For statements that parse() made; `root` is the key that the root id names.
Status check_fields(const Statement& statement, const ssh::PublicKey& root);

// parse(), check_lifetime(), check_fields() with the Ed25519 key that the root id is;
// `unknown_root` where it is not one. The kinds of X.509, OpenPGP and cosign, whose root may be
// RSA, need no key.
Result<Statement> decode(ByteView statement);

// For statements that parse() or compose() accepted, or that obey the same rules: a text that is
// too long or not printable is our own mistake here. encode(parse(x)) = x.
Bytes encode(const Statement& statement);

// As encode(), for what a person filled in: fails where decode() of the result would.
Result<Bytes> compose(const Statement& statement);

RequestId request_id(ByteView statement);

// Of the certificate that the statement with this id asks for.
std::uint64_t serial_of(const Statement& statement, const RequestId& id);

// The purpose that a root must have to sign this kind: `ssh-user-ca`, `ssh-host-ca`, `file`,
// `access`, `bundle`, `revocation`, `apt`, ... Of an OpenPGP certificate there are several: their
// list, in words.
std::string_view purpose(Kind kind);
bool fits_purpose(Kind kind, std::string_view root_purpose);
// Whether a root of this purpose may have an RSA key and no X.509 terms: OpenPGP and cosign.
bool allows_rsa_without_constraints(std::string_view root_purpose);

// `SSH user certificate`, `file signature`, ...; also for a number that only a newer release knows.
std::string_view title(Kind kind);

// A statement in words, for whoever asks for it or approves it.

// Every field of the statement and its request id, in order: what the field is called, and what it
// says. Both are printable ASCII whatever the statement holds: JSON texts stand there with escapes.
// For statements that parse() made.
std::vector<std::pair<std::string, std::string>> describe(const Statement& statement);

using text::utc;

// The exact bytes that a root's key signs for a statement. Every node builds them by itself, and
// all must get the same: nothing here looks at anything but its arguments.
//
//   1, 2, 18, 19         SSH certificate up to its signature
//   3                    SSHSIG over the file's hash
//   4 to 6, 50           DSSE PAE of the payload
//   7                    SSHSIG, namespace `krl`, over the KRL
//   8, 20, 21, 30 to 33  TBSCertificate
//   9, 22                TBSCertList
//   11 to 15, 44         OpenPGP's message: openpgp::Draft::message
//   16                   BLAKE2b of the file, for the first signature of minisign
//   17                   Nix's fingerprint of the store path
//   34                   CertificationRequestInfo
//   35                   the chain, behind a label
//   51                   cosign_message()

// Every kind but 7 and 9, for a statement that parse() accepted and the key that its root id names.
// Fails as check_fields() does, so that no bytes exist for what must not be signed. `terms`: of the
// root's epoch record, for kinds 8, 20 and 21.
Result<Bytes> to_be_signed(const Statement& statement, const ssh::PublicKey& root,
                           ByteView terms = {});

// What a token's `nonce` claim must be to serve as evidence for this statement: base64url without
// padding of the request id; for kind 4 of the document, since a gateway sees only the payload.
std::string token_nonce(const Statement& statement);

// Jobs of CI systems get tokens without a `nonce`, and choose the `aud`: there the same text binds
// the token, behind this label.
inline constexpr std::string_view token_audience_label = "quorate:";
std::string token_audience(std::string_view nonce);

}  // namespace quorate::statement
