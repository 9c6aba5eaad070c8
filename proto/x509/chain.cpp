#include "proto/x509/chain.h"

#include <openssl/x509v3.h>

#include <algorithm>

#include "crypto/base/hex.h"
#include "proto/x509/decoded.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "proto/x509/subject.h"

namespace quorate::x509 {
namespace {

constexpr std::size_t chain_signature_limit = 512;

void write_signed_part(encoding::Writer& out, const SignedChain& chain) {
  out.raw(chain.root_id).u64(chain.issued);
  write(out, chain.chain);
}

using ChainLink = Owned<X509, X509_free>;

// With its extensions read, which NAME_CONSTRAINTS_check() takes for granted.
ChainLink chain_link(ByteView der) {
  ChainLink link = decoded<X509, d2i_X509, X509_free>(der);
  if (link) X509_check_purpose(link.get(), -1, 0);
  return link;
}

Result<std::vector<ChainLink>> chain_links(const Chain& chain) {
  std::vector<ChainLink> links;
  for (const Bytes& der : chain.certificates) {
    if (!links.emplace_back(chain_link(der)))
      return fail(Code::malformed,
                  "OpenSSL can't parse a CA certificate in the root's chain; get the certificates "
                  "again from the CA above the root, and publish them with `quorate root chain`");
  }
  return links;
}

std::string link_name(const ChainLink& link) {
  return subject_text(encoded<i2d_X509_NAME>(X509_get_subject_name(link.get())));
}

Unexpected<Error> unfit(std::string reason) {
  return fail(Code::field_not_allowed, std::move(reason));
}

// That it is what the root's certificates and CRLs name as their issuer.
Status check_first_link(ByteView der, const ChainLink& link, const Issuer& issuer) {
  QUORATE_TRY(const Certificate read, read_certificate(der));
  if (read.key != issuer.key)
    return unfit(
        "the certificate is for another key than the root's: have the parent sign the CSR from "
        "`quorate root csr`");
  if (!is_same_subject(read.subject, issuer.terms.subject))
    return unfit("the certificate's subject is `" + subject_text(read.subject) +
                 "`, and the root signs as `" + subject_text(issuer.terms.subject) +
                 "`: have the parent keep the CSR's subject (openssl ca -preserveDN)");
  if (read.subject != issuer.terms.subject)
    return unfit(
        "the parent has re-encoded the subject, and Go and rustls compare its bytes: have the "
        "parent copy the CSR's subject as it is (step: rawSubject)");
  const ASN1_OCTET_STRING* const key_id = X509_get0_subject_key_id(link.get());
  if (key_id != nullptr && content_of(key_id) != issuer.key_id())
    return unfit("the certificate's subjectKeyIdentifier is " + to_hex(content_of(key_id)) +
                 ", but the root's key id is " + to_hex(issuer.key_id()) +
                 ": have the parent copy it from the CSR (OpenSSL: subjectKeyIdentifier=" +
                 to_hex(issuer.key_id()) + ")");
  const bool is_anchor = is_self_signed(der);
  if (is_anchor && !is_signed_by(der, issuer.key))
    return unfit("the certificate names itself as its issuer, and another key signed it");
  // Verifiers let only an anchor do without basicConstraints.
  const int as_ca = X509_check_ca(link.get());
  if (as_ca == 1 || (is_anchor && as_ca != 0)) return Done{};
  return unfit(
      "the certificate is not that of a CA: have the parent give it basicConstraints CA:TRUE and "
      "keyCertSign, as the CSR asks");
}

// `below`: how many CAs stand under the first.
Status check_path_lengths(const std::vector<ChainLink>& links, long below) {
  for (const ChainLink& link : links) {
    const long max_path_length = X509_get_pathlen(link.get());
    if (max_path_length >= 0 && max_path_length < below)
      return unfit(link_name(link) + " has the path length " + std::to_string(max_path_length) +
                   ", and would have " + std::to_string(below) +
                   " CAs below it: it needs a longer one, or the root another parent");
    ++below;
  }
  return Done{};
}

void free_link_stack(STACK_OF(X509) * stack) { sk_X509_free(stack); }

// Up to the last, which is taken as the anchor.
Status verify_links(const std::vector<ChainLink>& links) {
  const Owned<X509_STORE, X509_STORE_free> anchors(X509_STORE_new());
  const Owned<STACK_OF(X509), free_link_stack> between(sk_X509_new_null());
  const Owned<X509_STORE_CTX, X509_STORE_CTX_free> context(X509_STORE_CTX_new());
  bool is_ready =
      anchors && between && context && X509_STORE_add_cert(anchors.get(), links.back().get()) == 1;
  for (const ChainLink& link : links)
    is_ready = is_ready && sk_X509_push(between.get(), link.get()) > 0;
  if (!is_ready ||
      X509_STORE_CTX_init(context.get(), anchors.get(), links.front().get(), between.get()) != 1)
    return fail(Code::io, "OpenSSL failed to set up the verification of the certificate chain");
  X509_STORE_CTX_set_flags(context.get(), X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_NO_CHECK_TIME);
  // The first is a CA, so its common name is no host's.
  X509_VERIFY_PARAM_set_hostflags(X509_STORE_CTX_get0_param(context.get()),
                                  X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
  if (X509_verify_cert(context.get()) != 1)
    return unfit(std::string("the chain does not verify: ") +
                 X509_verify_cert_error_string(X509_STORE_CTX_get_error(context.get())));
  if (static_cast<std::size_t>(sk_X509_num(X509_STORE_CTX_get0_chain(context.get()))) !=
      links.size())
    return unfit("the chain has a certificate that verifiers do not use: leave it out");
  return Done{};
}

bool has_host_name(const ChainLink& leaf) {
  const Owned<GENERAL_NAMES, GENERAL_NAMES_free> names(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(leaf.get(), NID_subject_alt_name, nullptr, nullptr)));
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    if (sk_GENERAL_NAME_value(names.get(), i)->type == GEN_DNS) return true;
  }
  return false;
}

Status check_names_under(const ChainLink& ca, const ChainLink& leaf) {
  const Owned<NAME_CONSTRAINTS, NAME_CONSTRAINTS_free> constraints(static_cast<NAME_CONSTRAINTS*>(
      X509_get_ext_d2i(ca.get(), NID_name_constraints, nullptr, nullptr)));
  if (!constraints) return Done{};
  int verdict = NAME_CONSTRAINTS_check(leaf.get(), constraints.get());
  if (verdict == X509_V_OK && !has_host_name(leaf))
    verdict = NAME_CONSTRAINTS_check_CN(leaf.get(), constraints.get());
  if (verdict == X509_V_OK) return Done{};
  return fail(Code::name_not_allowed, "the name constraints of " + link_name(ca) +
                                          " do not allow these names, or this subject (" +
                                          X509_verify_cert_error_string(verdict) + ")");
}

Status check_usages_under(const ChainLink& ca, const ChainLink& leaf) {
  // Without the extension, all bits are set.
  const std::uint32_t lacking =
      X509_get_extended_key_usage(leaf.get()) & ~X509_get_extended_key_usage(ca.get());
  if ((lacking & (XKU_SSL_SERVER | XKU_SSL_CLIENT)) == 0) return Done{};
  return unfit("the extendedKeyUsage of " + link_name(ca) + " allows no " +
               ((lacking & XKU_SSL_SERVER) != 0 ? "server" : "client") + " certificates");
}

}  // namespace

void write(encoding::Writer& out, const Chain& chain) {
  out.count(chain.certificates.size());
  for (const Bytes& certificate : chain.certificates) out.blob(certificate);
}

Result<Chain> read_chain(encoding::Reader& in) {
  Chain out;
  QUORATE_TRY(const std::uint16_t count, in.count(chain_length_limit, "the chain"));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ByteView certificate, in.blob(chain_size_limit, "a certificate"));
    append(out.certificates.emplace_back(), certificate);
  }
  return out;
}

Status check_form(const Chain& chain) {
  std::size_t size = 0;
  for (const Bytes& certificate : chain.certificates) size += certificate.size();
  if (chain.certificates.size() > chain_length_limit || size > chain_size_limit)
    return fail(Code::too_large,
                "a root's certificate chain may have at most 8 certificates, and 48 KiB");
  for (const Bytes& certificate : chain.certificates) QUORATE_CHECK(read_certificate(certificate));
  return Done{};
}

std::vector<Bytes> intermediates(const Chain& chain) {
  std::vector<Bytes> sent = chain.certificates;
  if (!sent.empty() && is_self_signed(sent.back())) sent.pop_back();
  return sent;
}

Validity common_validity(const Chain& chain) {
  Validity common{0, UINT64_MAX};
  for (const Bytes& certificate : chain.certificates) {
    const Result<Certificate> read = read_certificate(certificate);
    const Validity link_validity = read ? read->validity : Validity();
    common = {std::max(common.valid_after, link_validity.valid_after),
              std::min(common.valid_before, link_validity.valid_before)};
  }
  return common;
}

// The first byte is 0, so these bytes are no DER, and never pass for a certificate, CRL or CSR.
Bytes to_be_signed(const SignedChain& chain) {
  encoding::Writer out;
  out.u8(0).raw(bytes_of("quorate/v1/x509-chain")).u8(0);
  write_signed_part(out, chain);
  return std::move(out).bytes();
}

Bytes encode(const SignedChain& chain) {
  encoding::Writer out;
  write_signed_part(out, chain);
  out.blob(chain.signature);
  return std::move(out).bytes();
}

Result<SignedChain> decode_chain(ByteView bytes) {
  encoding::Reader in(bytes);
  SignedChain out{};
  QUORATE_TRY(out.root_id, in.array<32>("the root id"));
  QUORATE_TRY(out.issued, in.u64("issued"));
  QUORATE_TRY(out.chain, read_chain(in));
  QUORATE_TRY(const ByteView signature, in.blob(chain_signature_limit, "the signature"));
  append(out.signature, signature);
  QUORATE_CHECK(in.finish("the chain"));
  QUORATE_CHECK(check_form(out.chain));
  return out;
}

Result<SignedChain> verify_chain(ByteView bytes, const ssh::PublicKey& root,
                                 std::uint64_t latest_s) {
  QUORATE_TRY(SignedChain read, decode_chain(bytes));
  QUORATE_CHECK(verify_signature(root, to_be_signed(read), read.signature));
  if (read.issued > latest_s)
    return fail(Code::not_yet,
                "the root's certificate chain was signed with a date in the future; compare the "
                "clocks with `quorate doctor`");
  return read;
}

bool replaces(const SignedChain& incoming, const SignedChain& stored) {
  if (incoming.issued != stored.issued) return incoming.issued > stored.issued;
  return text_of(to_be_signed(incoming)) > text_of(to_be_signed(stored));
}

Ending ending_of(std::uint64_t own_until_s, const CaConstraints& constraints, bool is_imported,
                 const std::optional<SignedChain>& stored) {
  if (stored && !stored->chain.certificates.empty()) {
    return {common_validity(stored->chain).valid_before,
            intermediates(stored->chain).empty() ? Ending::Of::imported : Ending::Of::chain};
  }
  if (stored || !is_imported || own_until_s == 0) return {own_until_s, Ending::Of::own};
  // A renewal of the self-signed certificate has not moved the end of the one that clients have.
  return {std::min(own_until_s, constraints.validity.valid_before), Ending::Of::not_kept};
}

std::string_view text(Ending::Of kind) {
  if (kind == Ending::Of::own) return "own certificate";
  return kind == Ending::Of::chain ? "certificate chain" : "imported certificate";
}

std::string how_to_renew(Ending::Of kind, const std::string& root) {
  const std::string certify = "`quorate root certify " + root + " -V +10y`";
  const std::string chain = "`quorate root chain " + root;
  switch (kind) {
    case Ending::Of::own: return certify + " renews it, and every client needs the new one";
    case Ending::Of::not_kept:
      return chain + " FILE` takes the CA's present certificate and those above it; " + chain +
             " --none` says that clients trust the quorum's own instead";
    case Ending::Of::imported:
      return certify + " makes a new one, " + chain +
             " --none` puts it in this one's place, and every client needs the new one";
    case Ending::Of::chain: break;
  }
  return "only the parent can renew it: `quorate root csr " + root + "` writes the request, and " +
         chain + " FILE` installs the new certificate";
}

// What verifiers make of a chain. OpenSSL judges, so that constraints count that no scope can say.

bool is_self_signed(ByteView certificate) {
  const ErrorQueueEmptied errors;
  const ChainLink link = chain_link(certificate);
  return link && X509_self_signed(link.get(), 0) == 1;
}

bool is_issued_by(ByteView certificate, ByteView parent) {
  const ErrorQueueEmptied errors;
  const ChainLink below = chain_link(certificate);
  const ChainLink above = chain_link(parent);
  return below && above && X509_check_issued(above.get(), below.get()) == X509_V_OK;
}

bool can_replace_anchor(ByteView certificate, std::uint64_t until_s) {
  const ErrorQueueEmptied errors;
  const Result<Certificate> read = read_certificate(certificate);
  return read && read->validity.valid_before >= until_s && is_self_signed(certificate) &&
         (X509_get_key_usage(chain_link(certificate).get()) & KU_CRL_SIGN) != 0;
}

Status check_chain(const Chain& chain, const Issuer& issuer) {
  const std::vector<Bytes>& all = chain.certificates;
  if (all.empty()) return Done{};
  const ErrorQueueEmptied errors;
  QUORATE_TRY(const std::vector<ChainLink> links, chain_links(chain));
  QUORATE_CHECK(check_first_link(all.front(), links.front(), issuer));
  for (std::size_t i = 1; i < all.size(); ++i) {
    if (is_self_signed(all[i - 1]) || !is_issued_by(all[i - 1], all[i]))
      return unfit(link_name(links[i]) + " is not the issuer of " + link_name(links[i - 1]));
  }
  // Other roots are of use without a CA below them, so check_under() judges their CAs one by one.
  QUORATE_CHECK(check_path_lengths(links, issuer.terms.issuing == Issuing::mutual_tls ? 2 : 0));
  if (all.size() == 1) return Done{};
  return verify_links(links);
}

Status check_under(const Chain& chain, ByteView to_be_signed, const Issuer& issuer) {
  const ErrorQueueEmptied errors;
  QUORATE_TRY(const std::vector<ChainLink> links, chain_links(chain));
  const ChainLink leaf = chain_link(assemble(to_be_signed, issuer.key, Bytes(64)));
  if (!leaf)
    return fail(Code::malformed,
                "OpenSSL can't parse the requested certificate to check it against the root's "
                "chain; this is a bug, please report it");
  if (X509_check_ca(leaf.get()) != 0) QUORATE_CHECK(check_path_lengths(links, 1));
  for (const ChainLink& ca : links) {
    QUORATE_CHECK(check_names_under(ca, leaf));
    QUORATE_CHECK(check_usages_under(ca, leaf));
  }
  return Done{};
}

}  // namespace quorate::x509
