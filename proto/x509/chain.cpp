// A chain as the root signs it, and its end. What verifiers make of one is in chain_check.cpp.

#include "proto/x509/chain.h"

#include <algorithm>

#include "proto/x509/read.h"

namespace quorate::x509 {

namespace {

constexpr std::size_t chain_signature_limit = 512;

void write_signed_part(layout::Writer& out, const SignedChain& chain) {
  out.raw(chain.root_id).u64(chain.issued);
  write(out, chain.chain);
}

}  // namespace

void write(layout::Writer& out, const Chain& chain) {
  out.count(chain.certificates.size());
  for (const Bytes& certificate : chain.certificates) out.blob(certificate);
}

Result<Chain> read_chain(layout::Reader& in) {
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
    return fail(Code::too_large, "a chain has at most 8 certificates, and 48 KiB");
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
    const Validity one = read ? read->validity : Validity();
    common = {std::max(common.valid_after, one.valid_after),
              std::min(common.valid_before, one.valid_before)};
  }
  return common;
}

// The first byte is 0, so these bytes are no DER, and never pass for a certificate, CRL or CSR.
Bytes to_be_signed(const SignedChain& chain) {
  layout::Writer out;
  out.u8(0).raw(bytes_of("quorate/v1/x509-chain")).u8(0);
  write_signed_part(out, chain);
  return std::move(out).bytes();
}

Bytes encode(const SignedChain& chain) {
  layout::Writer out;
  write_signed_part(out, chain);
  out.blob(chain.signature);
  return std::move(out).bytes();
}

Result<SignedChain> decode_chain(ByteView bytes) {
  layout::Reader in(bytes);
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
    return fail(Code::not_yet, "the chain is dated in the future: compare the clocks");
  return read;
}

bool replaces(const SignedChain& brought, const SignedChain& held) {
  if (brought.issued != held.issued) return brought.issued > held.issued;
  return text_of(to_be_signed(brought)) > text_of(to_be_signed(held));
}

Ending ending_of(std::uint64_t own_until_s, const Terms& terms, bool is_imported,
                 const std::optional<SignedChain>& held) {
  if (held && !held->chain.certificates.empty()) {
    return {common_validity(held->chain).valid_before,
            intermediates(held->chain).empty() ? Ending::Of::imported : Ending::Of::chain};
  }
  if (held || !is_imported || own_until_s == 0) return {own_until_s, Ending::Of::own};
  // A renewal of the self-signed certificate has not moved the end of the one that clients have.
  return {std::min(own_until_s, terms.validity.valid_before), Ending::Of::not_kept};
}

std::string_view text(Ending::Of what) {
  if (what == Ending::Of::own) return "own certificate";
  return what == Ending::Of::chain ? "certificate chain" : "imported certificate";
}

std::string how_to_renew(Ending::Of what, const std::string& root) {
  const std::string certify = "`quorate root certify " + root + " -V +10y`";
  const std::string chain = "`quorate root chain " + root;
  switch (what) {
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
         chain + " FILE` takes the answer";
}

}  // namespace quorate::x509
