// What a requester chooses of a certificate: the bodies of statements of kinds 8, 20, 21 and 30 to
// 33.
//
// To ask for a leaf, fill in all that it is to say, and let statement::kind_for() pick the kind.
// That is the one which older nodes know, whenever it can say the same:
//
//   Leaf leaf{{key, {{AttributeType::country, "DE"}, {AttributeType::common_name, "alice.smith"}}},
//             {parse_name("URI:spiffe://corp.example/alice").value()}, validity, Usages::client};
//   statement_for(record, params, statement::kind_for(leaf), leaf, now);
//
// statement::compose() then says what is wrong with its form, and certificate_to_be_signed() what
// the root's terms forbid. read_certificate_and_crl.h gives these fields of a certificate or CSR.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/ssh_key.h"
#include "proto/x509/name_constraints.h"
#include "proto/x509/subject.h"

namespace quorate::x509 {

// From when until when a certificate holds, and times as X.509 and people write them.

// Unix seconds: valid_after <= now < valid_before. X.509's notAfter is valid_before - 1.
struct Validity {
  std::uint64_t valid_after = 0;
  std::uint64_t valid_before = 0;

  friend bool operator==(const Validity&, const Validity&) = default;
};

inline constexpr std::uint64_t day_s = 86'400;
inline constexpr std::uint64_t validity_limit_s = 366 * day_s;  // of issuing CAs and most leaves
// Of a leaf of kind 32: ten years, which is as long as an entry stays on a revocation list.
inline constexpr std::uint64_t max_leaf_validity_s = 3'653 * day_s;
inline constexpr std::uint64_t max_root_validity_s = 9'132 * day_s;  // 25 years

// `validity_not_allowed`: it has no length, is longer than that, or ends after the year 9999.
Status check_validity(const Validity& validity, std::uint64_t longest_s);

void write(encoding::Writer& out, const Validity& validity);
Result<Validity> read_validity(encoding::Reader& in);

// UTCTime, from 2050 on GeneralizedTime. What is after the year 9999 stands as its last second.
Bytes der_time(std::uint64_t seconds);

enum class Usages : std::uint8_t { server = 1, client = 2, both = 3 };
constexpr bool has_server(Usages usages) { return usages != Usages::client; }
constexpr bool has_client(Usages usages) { return usages != Usages::server; }
// `server`, `client`, `server and client`
std::string_view text(Usages usages);

// To whom a certificate is given.
struct Holder {
  Bytes key;           // an SSH public key blob; key.h makes one of a SubjectPublicKeyInfo
  Attributes subject;  // may be empty

  Holder() = default;
  Holder(Bytes its_key, Attributes its_subject)
      : key(std::move(its_key)), subject(std::move(its_subject)) {}
  Holder(Bytes its_key, const std::vector<std::string>& its_organizations,
         const std::string& its_common_name)
      : Holder(std::move(its_key), attributes_of(its_organizations, its_common_name)) {}

  std::string common_name() const;  // empty if there is none
  std::vector<std::string> organizations() const;

  friend bool operator==(const Holder&, const Holder&) = default;
};

struct Leaf {
  Holder holder;
  std::vector<Name> names;
  Validity validity;
  Usages usages = Usages::server;

  friend bool operator==(const Leaf&, const Leaf&) = default;
};

struct IssuingCa {
  Holder holder;
  Scope scope;  // never empty
  Validity validity;
  // `server` allows no CA below it. `both` is for mutual TLS, and allows one level of CAs below it.
  // The statement's kind carries this field, so write() and read_issuing_ca() leave it out.
  Usages usages = Usages::server;

  friend bool operator==(const IssuingCa&, const IssuingCa&) = default;
};

// Name constraints bind neither URIs nor a client's common name, so the scope does not limit which
// clients a CA for mutual TLS certifies. Everybody who allows such a CA is shown this.
inline constexpr const char* mutual_tls_warning =
    "can name any client to every server that trusts this root";

struct RootCertificate {
  Validity validity;

  friend bool operator==(const RootCertificate&, const RootCertificate&) = default;
};

// Whether some verifier would take this common name for a server's name or address.
bool looks_like_host(std::string_view common_name);
bool has_name_of(const Leaf& leaf, NameType type);
// The host or address that a verifier may take the common name for, in its one form:
// `Web.Corp.Example.` is web.corp.example. That is one with a dot, or an address; where a server
// has no host, also `nas`. Of a server it is bound by the root's scope and by policy, like each of
// its names.
std::optional<Name> name_in_common_name(const Leaf& leaf);

// `malformed`, `too_large`. Times and the quality of the key are judged with the statement. A
// server has a host, an address or a URI; a client alone has a common name, a URI or a UPN.
Status check_form(const Leaf& leaf);
Status check_form(const IssuingCa& ca);

// The plain form is that of kinds 8 and 21:
//   - up to 4 organizations and then the common name, each an is_plain_attribute()
//   - hosts without underscores, addresses and mailboxes
//   - a common name that is a server's, or looks like a host, is one of the hosts
// The wide form says everything.
enum class Form { plain, wide };
// The plain one if it can say this.
Form form_of(const Leaf& leaf);
Form form_of(const IssuingCa& ca);

// The writers are for what check_form() passed and the form can say; the readers look at the layout
// alone.
void write(encoding::Writer& out, const Leaf& leaf, Form form);
void write(encoding::Writer& out, const IssuingCa& ca, Form form);
void write(encoding::Writer& out, const RootCertificate& root);
Result<Leaf> read_leaf(encoding::Reader& in, Form form);
Result<IssuingCa> read_issuing_ca(encoding::Reader& in, Form form);

// What all certificates of a root have in common, fixed for ever in its proposal: with them and the
// root's key, every node and client builds the same bytes. docs/protocol/x509.md.
//
//   blob subject ‖ blob key id ‖ u64 valid_after ‖ u64 valid_before ‖ u8 issuing ‖ scope ‖ text crl

inline constexpr std::string_view root_purpose = "x509-ca";

// Which issuing CAs a root may certify. The value is also the path length of the root's
// certificate. A root with issuing CAs signs no client certificates itself.
enum class Issuing : std::uint8_t { none = 0, servers = 1, mutual_tls = 2 };

struct CaConstraints {
  Bytes subject;  // subject.h
  Bytes key_id;   // empty: derived from the key. An imported root keeps its own, of up to 32 bytes
  Validity validity;  // of the root's first certificate
  Issuing issuing = Issuing::none;
  Scope scope;
  std::string crl;  // empty, or the http:// address where the CRL will lie

  friend bool operator==(const CaConstraints&, const CaConstraints&) = default;
};

// `malformed`, `too_large`, `validity_not_allowed`: each names the field.
Status check_form(const CaConstraints& constraints);
// For terms that check_form() passed.
Bytes encode(const CaConstraints& constraints);
// Fails as check_form() does. encode(decode_terms(x)) = x.
Result<CaConstraints> decode_terms(ByteView bytes);

// Every field, for whoever signs the proposal: what it is called, and what it says. Printable
// ASCII.
std::vector<std::pair<std::string, std::string>> describe(const CaConstraints& constraints);

// A root, as far as its documents depend on it.
struct Issuer {
  ssh::PublicKey key;  // Ed25519 or RSA
  CaConstraints terms;

  // What its certificates and CRLs name it by: that of the terms, or the derived one.
  Bytes key_id() const;

  // From an epoch record. `unknown_kind` where `terms` is empty: such a root signs nothing.
  static Result<Issuer> of(const ssh::PublicKey& key, ByteView terms);
};

}  // namespace quorate::x509
