#include "proto/x509/encode_certificate_and_crl.h"

#include <algorithm>

#include "proto/encoding/sha256.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/der.h"
#include "proto/x509/key.h"
#include "proto/x509/subject.h"

namespace quorate::x509 {

namespace {

using der::sequence;
using der::Tag;

// The last arc of 2.5.29.
enum class Extension : std::uint8_t {
  subject_key_id = 14,
  key_usage = 15,
  alternative_names = 17,
  basic_constraints = 19,
  crl_number = 20,
  name_constraints = 30,
  crl_points = 31,
  authority_key_id = 35,
  extended_key_usage = 37,
};
enum class Critical : bool { no, yes };

constexpr ByteArray<3> der_true = {0x01, 0x01, 0xff};
// Values of keyUsage.
constexpr ByteArray<4> signs_certificates_and_crls = {0x03, 0x02, 0x01, 0x06};
constexpr ByteArray<4> signs_handshakes = {0x03, 0x02, 0x07, 0x80};
constexpr ByteArray<4> signs_and_enciphers = {0x03, 0x02, 0x05, 0xa0};

Bytes extension(Extension id, Critical critical, ByteView value) {
  return sequence({der::oid({0x55, 0x1d, static_cast<std::uint8_t>(id)}),
                   critical == Critical::yes ? ByteView(der_true) : ByteView(),
                   der::value(Tag::octet_string, {value})});
}

// By the key alone: with issuer and serial it would name one certificate of the root, and no
// renewed one.
Bytes authority_key_id(const Issuer& issuer) {
  return extension(Extension::authority_key_id, Critical::no,
                   sequence({der::value(der::primitive(0), {issuer.key_id()})}));
}

Bytes subject_key_id(ByteView id) {
  return extension(Extension::subject_key_id, Critical::no, der::value(Tag::octet_string, {id}));
}

Bytes ca_extensions(std::uint8_t path_length) {
  Bytes out = extension(Extension::basic_constraints, Critical::yes,
                        sequence({der_true, der::integer(Bytes{path_length})}));
  append(out, extension(Extension::key_usage, Critical::yes, signs_certificates_and_crls));
  return out;
}

Bytes extended_key_usage(Usages usages) {
  Bytes purposes;
  if (has_server(usages)) append(purposes, der::oid({0x2b, 6, 1, 5, 5, 7, 3, 1}));
  if (has_client(usages)) append(purposes, der::oid({0x2b, 6, 1, 5, 5, 7, 3, 2}));
  return extension(Extension::extended_key_usage, Critical::no, sequence({purposes}));
}

Bytes general_name(NameType type, ByteView value) {
  return der::value(der::primitive(static_cast<std::uint8_t>(type)), {value});
}

Bytes alternative_name(const Name& name) {
  if (name.type != NameType::upn) return general_name(name.type, name.value);
  return der::value(
      der::constructed(0),
      {der::oid({0x2b, 6, 1, 4, 1, 0x82, 0x37, 20, 2, 3}),
       der::value(der::constructed(0), {der::value(Tag::utf8_string, {name.value})})});
}

Bytes alternative_names(const Leaf& leaf) {
  if (leaf.names.empty()) return {};
  Bytes names;
  for (const Name& name : leaf.names) append(names, alternative_name(name));
  const bool has_subject = !leaf.holder.subject.empty();
  return extension(Extension::alternative_names, has_subject ? Critical::no : Critical::yes,
                   sequence({names}));
}

Bytes name_constraints(const Scope& scope) {
  if (scope.empty()) return {};
  Bytes permitted;
  for (const Base& base : scope) append(permitted, sequence({general_name(base.type, base.value)}));
  // To verifiers, addresses that no subtree speaks of are allowed.
  Bytes excluded;
  for (const Bytes& family : {Bytes(8), Bytes(32)}) {
    const bool is_named = std::any_of(scope.begin(), scope.end(), [&](const Base& base) {
      return base.type == NameType::address && base.value.size() == family.size();
    });
    if (!is_named) append(excluded, sequence({general_name(NameType::address, family)}));
  }
  if (!excluded.empty()) excluded = der::value(der::constructed(1), {excluded});
  return extension(Extension::name_constraints, Critical::yes,
                   sequence({der::value(der::constructed(0), {permitted}), excluded}));
}

Bytes root_extensions(const Issuer& issuer) {
  Bytes out = subject_key_id(issuer.key_id());
  append(out, ca_extensions(static_cast<std::uint8_t>(issuer.terms.issuing)));
  append(out, name_constraints(issuer.terms.scope));
  return out;
}

Bytes crl_points(const CaConstraints& constraints) {
  if (constraints.crl.empty()) return {};
  const Bytes uri = der::value(der::primitive(6), {bytes_of(constraints.crl)});
  const Bytes full_name = der::value(der::constructed(0), {uri});
  return extension(Extension::crl_points, Critical::no,
                   sequence({sequence({der::value(der::constructed(0), {full_name})})}));
}

struct Certified {
  Bytes subject;
  ssh::PublicKey key;
};

Result<Certified> certified(const Holder& holder, const CaConstraints& constraints) {
  QUORATE_TRY(ssh::PublicKey key, certifiable_key(holder.key));
  Bytes subject = der_of(holder.subject);
  // Such a certificate is self-issued, and neither name constraints nor path lengths apply to it.
  if (is_same_subject(subject, constraints.subject))
    return fail(
        Code::field_not_allowed,
        "the requested certificate's subject is the root's own: choose another common name");
  return Certified{std::move(subject), std::move(key)};
}

template <typename Item>
Status check_within(const Scope& scope, const std::vector<Item>& items) {
  for (const Item& item : items) {
    if (!scope.empty() && !covers(scope, item))
      return fail(Code::name_not_allowed,
                  "`" + text(item) + "` is outside the root's scope, which is " + text(scope));
  }
  return Done{};
}

// Verifiers hold the subject's mail address against the name constraints, too.
Status check_subject_within(const Scope& scope, const Holder& holder) {
  std::vector<Name> mailboxes;
  for (const Attribute& attribute : holder.subject) {
    if (attribute.type == AttributeType::mailbox)
      mailboxes.push_back(
          {NameType::mailbox, Bytes(attribute.value.begin(), attribute.value.end())});
  }
  return check_within(scope, mailboxes);
}

Status check_common_name_within(const Scope& scope, const Leaf& leaf) {
  if (scope.empty()) return Done{};
  const std::string common_name = leaf.holder.common_name();
  const std::optional<Name> name = name_in_common_name(leaf);
  const bool is_within = name && covers(scope, *name);
  const std::string message = "verifiers take the common name `" + common_name +
                              "` for a host, which is outside the root's scope, " + text(scope);
  // Those that look there despite the names check no constraint on it.
  if (name && !is_within && has_server(leaf.usages))
    return fail(Code::name_not_allowed, message + ": choose one of the server's hosts");
  // Where it finds no host among the names, OpenSSL holds whatever has a dot against the hosts of
  // the name constraints, even an IPv4 address.
  const bool is_refused = looks_like_host(common_name) && !has_name_of(leaf, NameType::host) &&
                          common_name.find(':') == std::string::npos &&
                          !(is_within && name->type == NameType::host);
  if (!is_refused) return Done{};
  return fail(Code::name_not_allowed,
              message +
                  ", and OpenSSL would refuse the certificate: add a host within the scope to "
                  "its names, or choose a common name without a dot or a whole mail address");
}

Bytes tbs_certificate(const Issuer& issuer, ByteView serial, const Validity& validity,
                      const Certified& whom, std::initializer_list<ByteView> extensions) {
  const Bytes version_3 = der::value(der::constructed(0), {der::integer(Bytes{2})});
  return sequence(
      {version_3, der::integer(serial), signature_algorithm(issuer.key), issuer.terms.subject,
       sequence({der_time(validity.valid_after), der_time(validity.valid_before - 1)}),
       whom.subject, spki_of(whom.key), der::value(der::constructed(3), {sequence(extensions)})});
}

}  // namespace

Serial derived_serial(const ByteArray<32>& root_id, const ByteArray<32>& request_id) {
  encoding::Writer input;
  input.raw(bytes_of("quorate/x509-serial/v1")).u8(0).blob(root_id).raw(request_id);
  ByteArray<32> hash = encoding::sha256({input.bytes()});
  hash[0] =
      static_cast<std::uint8_t>((hash[0] & 0x3f) | 0x40);  // positive, and always of one length
  return {hash.begin(), hash.begin() + 16};
}

Result<Bytes> to_be_signed(const Leaf& leaf, const Issuer& issuer, ByteView serial) {
  QUORATE_TRY(const Certified whom, certified(leaf.holder, issuer.terms));
  if (issuer.terms.issuing != Issuing::none && has_client(leaf.usages)) {
    return fail(Code::field_not_allowed,
                "a root with issuing CAs signs no client certificates, since those CAs could "
                "impersonate any client: clients need a root of their own");
  }
  QUORATE_CHECK(check_within(issuer.terms.scope, leaf.names));
  QUORATE_CHECK(check_subject_within(issuer.terms.scope, leaf.holder));
  QUORATE_CHECK(check_common_name_within(issuer.terms.scope, leaf));
  const bool enciphers = has_server(leaf.usages) && whom.key.kind() == ssh::KeyKind::rsa;
  return tbs_certificate(
      issuer, serial, leaf.validity, whom,
      {authority_key_id(issuer), subject_key_id(key_id_of(whom.key)),
       extension(Extension::basic_constraints, Critical::yes, sequence({})),
       extension(Extension::key_usage, Critical::yes,
                 enciphers ? signs_and_enciphers : signs_handshakes),
       extended_key_usage(leaf.usages), alternative_names(leaf), crl_points(issuer.terms)});
}

Result<Bytes> to_be_signed(const IssuingCa& ca, const Issuer& issuer, ByteView serial) {
  QUORATE_TRY(const Certified whom, certified(ca.holder, issuer.terms));
  if (issuer.terms.issuing == Issuing::none)
    return fail(Code::field_not_allowed,
                "this root was made without --issuing, and signs no issuing CA");
  if (has_client(ca.usages) && issuer.terms.issuing != Issuing::mutual_tls)
    return fail(Code::field_not_allowed,
                "this root's issuing CAs are for servers only: mutual TLS needs a root that was "
                "made with --issuing --usage both");
  QUORATE_CHECK(check_within(issuer.terms.scope, ca.scope));
  QUORATE_CHECK(check_subject_within(issuer.terms.scope, ca.holder));
  return tbs_certificate(
      issuer, serial, ca.validity, whom,
      {authority_key_id(issuer), subject_key_id(key_id_of(whom.key)),
       ca_extensions(has_client(ca.usages) ? 1 : 0), extended_key_usage(ca.usages),
       name_constraints(ca.scope), crl_points(issuer.terms)});
}

Bytes to_be_signed(const RootCertificate& root, const Issuer& issuer, ByteView serial) {
  return tbs_certificate(issuer, serial, root.validity, {issuer.terms.subject, issuer.key},
                         {root_extensions(issuer)});
}

Bytes request_to_be_signed(const Issuer& issuer) {
  const Bytes extension_request =
      sequence({der::oid({0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x09, 0x0e}),
                der::value(Tag::set, {sequence({root_extensions(issuer)})})});
  const Bytes version_1 = der::value(Tag::integer, {Bytes{0}});
  return sequence({version_1, issuer.terms.subject, spki_of(issuer.key),
                   der::value(der::constructed(0), {extension_request})});
}

Bytes to_be_signed(CrlFields crl, const Issuer& issuer) {
  std::sort(crl.serials.begin(), crl.serials.end(), [](const Serial& a, const Serial& b) {
    return a.size() != b.size() ? a.size() < b.size() : text_of(a) < text_of(b);
  });
  const Bytes this_update = der_time(crl.this_update);
  Bytes entries;
  for (const Serial& serial : crl.serials)
    append(entries, sequence({der::integer(serial), this_update}));
  if (!entries.empty()) entries = sequence({entries});
  const Bytes extensions =
      sequence({authority_key_id(issuer),
                extension(Extension::crl_number, Critical::no, der::integer(crl.number))});
  const Bytes version_2 = der::integer(Bytes{1});
  return sequence({version_2, signature_algorithm(issuer.key), issuer.terms.subject, this_update,
                   der_time(crl.next_update), entries,
                   der::value(der::constructed(0), {extensions})});
}

Bytes assemble(ByteView to_be_signed, const ssh::PublicKey& root, ByteView signature) {
  return sequence({to_be_signed, signature_algorithm(root), der::bit_string(signature)});
}

std::string pem(std::string_view label, ByteView der) {
  constexpr std::size_t line_length = 64;
  return ssh::armour(label, der, line_length);
}

}  // namespace quorate::x509
