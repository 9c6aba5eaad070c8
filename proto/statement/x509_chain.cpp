// Kinds 34 and 35: a root's CSR for its parent, and its word on the chain that counts.

#include "proto/encoding/sha256.h"
#include "proto/statement/body_format.h"
#include "proto/x509/read.h"
#include "proto/x509/subject.h"

namespace quorate::statement {

namespace {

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
      const Result<x509::Certificate> one = x509::read_certificate(der);
      if (!one) continue;
      out.emplace_back("certificate of", x509::subject_text(one->subject));
      out.emplace_back("issued by", x509::subject_text(one->issuer));
      out.emplace_back("valid before", utc(one->validity.valid_before));
      out.emplace_back("SHA-256", to_hex(layout::sha256({der})));
    }
  }
};

}  // namespace

const BodyFormat& parent_request_format() { return instance<ParentRequestFormat>; }
const BodyFormat& chain_format() { return instance<ChainFormat>; }

}  // namespace quorate::statement
