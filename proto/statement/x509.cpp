#include "proto/statement/x509.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/plant.h"
#include "crypto/base/printable.h"
#include "proto/encoding/sha256.h"
#include "proto/statement/kinds.h"
#include "proto/statement/root_id.h"
#include "proto/x509/key.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "proto/x509/subject.h"

namespace quorate::statement {
namespace {

void describe_holder(Lines& out, const x509::Holder& holder) {
  out.emplace_back("subject key", format_key(holder.key));
  // With escapes, so that no letter of another script passes for the one that an approver expects.
  for (const x509::Attribute& attribute : holder.subject)
    out.emplace_back(x509::title(attribute.type), printable(attribute.value));
}

x509::Form form_in(Kind kind) {
  return kind == plain_kind(kind) ? x509::Form::plain : x509::Form::wide;
}

template <typename T>
Status check_form_in(Kind kind, const T& body) {
  QUORATE_CHECK(x509::check_form(body));
  // A requester must not choose a kind that older revokers overlook, or that makes revokers search
  // ten years of ledgers.
  const Kind fitting = kind_for(body);
  if (kind != fitting && kind != plain_kind(kind) && fitting != Kind::x509_long) {
    return fail(Code::malformed,
                "malformed X.509 request: this certificate takes a statement of kind " +
                    std::to_string(static_cast<int>(fitting)) +
                    "; this is a bug in the program that made the request");
  }
  if (form_in(kind) == x509::Form::wide || form_of(body) == x509::Form::plain) return Done{};
  return fail(Code::malformed,
              "malformed X.509 request: this subject or these names take a statement of kind " +
                  std::to_string(static_cast<int>(fitting)) +
                  "; this is a bug in the program that made the request");
}

// What the three kinds of certificate share.
template <typename T>
struct CertificateFormat : FormatOf<T> {
  void write(Writer& out, const Statement& statement) const override {
    if constexpr (std::is_same_v<T, x509::RootCertificate>) {
      x509::write(out, this->body(statement));
    } else {
      x509::write(out, this->body(statement), form_in(statement.kind));
    }
  }

  Status check_texts(const Statement& statement) const override {
    return this->check_form(statement);
  }

  Status check_fields(const Statement& statement, const RootKey& /*root*/) const override {
    return check_x509_fields(statement);
  }

  Result<Bytes> to_be_signed(const Statement& statement, const RootKey& root) const override {
    QUORATE_TRY(const x509::Issuer issuer, x509::Issuer::of(root.key, root.terms));
    return certificate_to_be_signed(statement, issuer);
  }

  void describe(Lines& out, const Statement& statement) const override {
    const x509::Validity& validity = this->body(statement).validity;
    out.emplace_back("valid after", utc(validity.valid_after));
    out.emplace_back("valid before", utc(validity.valid_before));
    out.emplace_back(
        "serial", to_hex(x509::derived_serial(statement.root_id, request_id(encode(statement)))));
  }

 protected:
  ~CertificateFormat() = default;
};

struct LeafFormat final : CertificateFormat<x509::Leaf> {
  Result<Body> read(Reader& in, Kind kind) const override {
    return x509::read_leaf(in, form_in(kind));
  }

  Status check_form(const Statement& statement) const override {
    return check_form_in(statement.kind, body(statement));
  }

  void describe(Lines& out, const Statement& statement) const override {
    describe_holder(out, body(statement).holder);
    out.emplace_back("names", x509::text(body(statement).names));
    out.emplace_back("usages", x509::text(body(statement).usages));
    CertificateFormat::describe(out, statement);
  }
};

struct IssuingCaFormat final : CertificateFormat<x509::IssuingCa> {
  Result<Body> read(Reader& in, Kind kind) const override {
    QUORATE_TRY(x509::IssuingCa ca, x509::read_issuing_ca(in, form_in(kind)));
    if (kind == Kind::issuing_ca_mutual_tls) ca.usages = x509::Usages::both;
    return ca;
  }

  Status check_form(const Statement& statement) const override {
    return check_form_in(statement.kind, body(statement));
  }

  void describe(Lines& out, const Statement& statement) const override {
    describe_holder(out, body(statement).holder);
    out.emplace_back("issues ALONE for", x509::text(body(statement).scope));
    if (has_client(body(statement).usages))
      out.emplace_back("mutual TLS", std::string("this CA ") + x509::mutual_tls_warning);
    CertificateFormat::describe(out, statement);
  }
};

struct RootFormat final : CertificateFormat<x509::RootCertificate> {
  Result<Body> read(Reader& in, Kind /*kind*/) const override {
    QUORATE_TRY(const x509::Validity validity, x509::read_validity(in));
    return x509::RootCertificate{validity};
  }
};

struct CrlFormat final : FormatOf<Crl> {
  Result<Body> read(Reader& in, Kind /*kind*/) const override {
    Crl out{};
    QUORATE_TRY(out.list_root, in.array<32>("the list's root"));
    QUORATE_TRY(out.number, in.u64("the list's number"));
    QUORATE_TRY(out.list_document, in.array<32>("the list's document"));
    return out;
  }

  void write(Writer& out, const Statement& statement) const override {
    const Crl& crl = body(statement);
    out.raw(crl.list_root).u64(crl.number).raw(crl.list_document);
  }

  Result<Bytes> to_be_signed(const Statement& /*statement*/,
                             const RootKey& /*root*/) const override {
    return list_is_missing();
  }

  void describe(Lines& out, const Statement& statement) const override {
    out.emplace_back("of list root", to_hex(body(statement).list_root));
    out.emplace_back("of list number", std::to_string(body(statement).number));
    out.emplace_back("of list document", to_hex(body(statement).list_document));
  }
};

struct ParentRequestFormat final : FormatOf<x509::ParentRequest> {
  Result<Body> read(Reader& /*in*/, Kind /*kind*/) const override { return x509::ParentRequest{}; }

  void write(Writer& /*out*/, const Statement& /*statement*/) const override {}

  Result<Bytes> to_be_signed(const Statement& /*statement*/, const RootKey& root) const override {
    QUORATE_TRY(const x509::Issuer issuer, x509::Issuer::of(root.key, root.terms));
    return x509::request_to_be_signed(issuer);
  }

  void describe(Lines& out, const Statement& /*statement*/) const override {
    out.emplace_back("asks for", "a CA certificate with the root's key, subject and scope");
  }
};

struct ChainFormat final : FormatOf<x509::Chain> {
  Result<Body> read(Reader& in, Kind /*kind*/) const override { return x509::read_chain(in); }

  void write(Writer& out, const Statement& statement) const override {
    x509::write(out, body(statement));
  }

  Status check_texts(const Statement& statement) const override { return check_form(statement); }

  Status check_form(const Statement& statement) const override {
    return x509::check_form(body(statement));
  }

  Result<Bytes> to_be_signed(const Statement& statement, const RootKey& root) const override {
    QUORATE_TRY(const x509::Issuer issuer, x509::Issuer::of(root.key, root.terms));
    QUORATE_CHECK(x509::check_chain(body(statement), issuer));
    return x509::to_be_signed(
        x509::SignedChain{statement.root_id, statement.not_before, body(statement)});
  }

  // A parent's name can be anybody's, so approvers compare its fingerprint.
  void describe(Lines& out, const Statement& statement) const override {
    if (body(statement).certificates.empty())
      out.emplace_back("chain", "NONE: the root's self-signed certificate counts");
    for (const Bytes& der : body(statement).certificates) {
      const Result<x509::Certificate> certificate = x509::read_certificate(der);
      if (!certificate) continue;
      out.emplace_back("certificate of", x509::subject_text(certificate->subject));
      out.emplace_back("issued by", x509::subject_text(certificate->issuer));
      out.emplace_back("valid before", utc(certificate->validity.valid_before));
      out.emplace_back("SHA-256", to_hex(encoding::sha256({der})));
    }
  }
};

}  // namespace

const BodyFormat& leaf_format() { return instance<LeafFormat>; }
const BodyFormat& issuing_ca_format() { return instance<IssuingCaFormat>; }
const BodyFormat& x509_root_format() { return instance<RootFormat>; }
const BodyFormat& crl_format() { return instance<CrlFormat>; }

Kind kind_for(const x509::Leaf& leaf) {
  const x509::Validity& validity = leaf.validity;
  if (validity.valid_before > validity.valid_after &&
      validity.valid_before - validity.valid_after > x509::validity_limit_s)
    return Kind::x509_long;
  return form_of(leaf) == x509::Form::plain ? Kind::x509 : Kind::x509_wide;
}

Kind kind_for(const x509::IssuingCa& ca) {
  if (has_client(ca.usages)) return Kind::issuing_ca_mutual_tls;
  return form_of(ca) == x509::Form::plain ? Kind::issuing_ca : Kind::issuing_ca_wide;
}

const x509::Holder* holder_of(const Statement& statement) {
  if (const auto* leaf = std::get_if<x509::Leaf>(&statement.body)) return &leaf->holder;
  const auto* ca = std::get_if<x509::IssuingCa>(&statement.body);
  return ca != nullptr ? &ca->holder : nullptr;
}

std::string certified_names(const Statement& statement) {
  if (const auto* ca = std::get_if<x509::IssuingCa>(&statement.body))
    return printable(ca->holder.common_name()) + " (CA of " + x509::text(ca->scope) + ")";
  const auto* leaf = std::get_if<x509::Leaf>(&statement.body);
  if (leaf == nullptr) return "";
  const std::string common_name = printable(leaf->holder.common_name());
  if (has_server(leaf->usages) || common_name.empty()) return x509::text(leaf->names);
  return common_name + (leaf->names.empty() ? "" : " (" + x509::text(leaf->names) + ")");
}

std::optional<x509::Validity> validity_of(const Statement& statement) {
  const Body* body = &statement.body;
  if (const auto* leaf = std::get_if<x509::Leaf>(body)) return leaf->validity;
  if (const auto* ca = std::get_if<x509::IssuingCa>(body)) return ca->validity;
  if (const auto* root = std::get_if<x509::RootCertificate>(body)) return root->validity;
  if (const auto* ssh = std::get_if<SshCertificate>(body))
    return x509::Validity{ssh->valid_after, ssh->valid_before};
  return std::nullopt;
}

Status check_x509_fields(const Statement& statement) {
  const std::optional<x509::Validity> validity = validity_of(statement);
  if (!validity) return Done{};
  const x509::Holder* holder = holder_of(statement);
  if (holder == nullptr) return check_validity(*validity, x509::max_root_validity_s);
  const Result<ssh::PublicKey> key = x509::certifiable_key(holder->key);
  if (key && root_id_of(*key) == statement.root_id)
    return fail(Code::subject_is_ca_key,
                "the key to be certified is the root's own; pass the server's, client's or issuing "
                "CA's key");
  QUORATE_CHECK(check_validity(*validity, statement.kind == Kind::x509_long
                                              ? x509::max_leaf_validity_s
                                              : x509::validity_limit_s));
  QUORATE_CHECK(check_backdating(validity->valid_after, statement));
  if (!key) return Unexpected(key.error());
  return Done{};
}

Result<Bytes> certificate_to_be_signed(const Statement& statement, const x509::Issuer& issuer) {
  QUORATE_CHECK(check_x509_fields(statement));
  const x509::Serial serial =
      x509::derived_serial(statement.root_id, request_id(encode(statement)));
  if (const auto* leaf = std::get_if<x509::Leaf>(&statement.body))
    return x509::to_be_signed(*leaf, issuer, serial);
  if (const auto* ca = std::get_if<x509::IssuingCa>(&statement.body))
    return x509::to_be_signed(*ca, issuer, serial);
  const auto& root = std::get<x509::RootCertificate>(statement.body);
  if (root.validity != issuer.terms.validity)
    QUORATE_CHECK(check_backdating(root.validity.valid_after, statement));
  return x509::to_be_signed(root, issuer, serial);
}

Result<Bytes> crl_to_be_signed(const Statement& statement, const x509::Issuer& issuer,
                               ByteView list_payload, const Batches& batches) {
  const Crl& requested = std::get<Crl>(statement.body);
  QUORATE_TRY(const RevocationContents list,
              parse_named_list(list_payload, requested.number, requested.list_document));
  QUORATE_CHECK(check_fresh(list, statement.not_before));
  if (statement.kind == Kind::crl && crl_kind(statement.root_id, list) != Kind::crl) {
    return fail(
        Code::field_not_allowed,
        "this revocation list has batches, or follows a wrongly dated list: only a newer release "
        "of `quorate revoke` can make its CRL; upgrade the client that sent the request");
  }
  QUORATE_TRY(x509::CrlFields fields, crl_of(statement.root_id, list, batches));
  return x509::to_be_signed(std::move(fields), issuer);
}

Kind crl_kind(const RootId& root_id, const RevocationContents& list) {
  const bool is_plain = std::ranges::none_of(list.entries, [&](const RevocationEntry& entry) {
    const auto batch = batch_in(entry);
    return is_clock_mark(entry) || (batch && batch->root_id == root_id);
  });
  return is_plain ? Kind::crl : Kind::crl_with_batches;
}

Status check_fresh(const RevocationContents& list, std::uint64_t now_s) {
  if (now_s < list.next_update) return Done{};
  return fail(Code::field_not_allowed,
              "the revocation list " + std::to_string(list.number) +
                  " is past its next update: `quorate revoke --renew` makes the next");
}

Result<x509::CrlFields> crl_of(const RootId& root_id, const RevocationContents& list,
                               const Batches& batches) {
  std::uint64_t numbered_s = list.issued;
  std::vector<PackedSerial> serials;
  for (const RevocationEntry& entry : list.entries) {
    if (is_clock_mark(entry) && !QUORATE_PLANTED(crl_number_falls))
      numbered_s = std::max(numbered_s, entry.until);
    const auto revoked = certificate_in(entry);
    if (revoked && revoked->root_id == root_id)
      serials.push_back(*PackedSerial::of(revoked->serial));
    const auto name = batch_in(entry);
    if (!name || name->root_id != root_id || QUORATE_PLANTED(crl_without_batch)) continue;
    const auto batch = batches.find(name->hash);
    if (batch == batches.end()) return missing_batch(name->hash);
    if (batch->second->root_id != root_id) continue;
    for (const auto& [serial, until] : batch->second->certificates) {
      if (until > list.issued) serials.push_back(serial);
    }
  }
  std::sort(serials.begin(), serials.end());
  serials.erase(std::unique(serials.begin(), serials.end()), serials.end());
  // The time comes first, so that numbers go on rising when another revocation root begins at 1.
  encoding::Writer number;
  number.u64(numbered_s).u32(static_cast<std::uint32_t>(list.number));
  // nginx refuses everybody while, by its own clock, a CRL's time is still to come.
  const std::uint64_t this_update = list.issued - std::min(list.issued, max_backdating_s);
  x509::CrlFields crl{{}, this_update, list.next_update, std::move(number).bytes()};
  crl.serials.reserve(serials.size());
  for (const PackedSerial& serial : serials) crl.serials.push_back(serial.unpacked());
  return crl;
}

std::string entry_value(const RevokedCertificate& certificate) {
  return std::string(revoked_certificate_prefix) + to_hex(certificate.root_id) + ":" +
         to_hex(certificate.serial);
}

std::string entry_value(const RootId& root_id, const RequestId& request) {
  return entry_value({root_id, x509::derived_serial(root_id, request)});
}

std::optional<RevokedCertificate> certificate_in(const RevocationEntry& entry) {
  std::string_view value = entry.value;
  if (entry.type != RevocationType::person || !value.starts_with(revoked_certificate_prefix))
    return std::nullopt;
  value.remove_prefix(revoked_certificate_prefix.size());
  const std::size_t colon = value.find(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const Result<RootId> root_id = from_hex_exactly<32>(value.substr(0, colon));
  const Result<Bytes> serial = from_hex(value.substr(colon + 1));
  if (!root_id || !serial || !PackedSerial::of(*serial)) return std::nullopt;
  return RevokedCertificate{*root_id, *serial};
}

// Kinds 34 and 35: a root's CSR for its parent, and its word on the chain that counts.

const BodyFormat& parent_request_format() { return instance<ParentRequestFormat>; }
const BodyFormat& chain_format() { return instance<ChainFormat>; }

}  // namespace quorate::statement
