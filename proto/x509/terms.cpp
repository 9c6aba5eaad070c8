#include "proto/x509/terms.h"

#include "crypto/base/hex.h"
#include "platform/text/calendar.h"
#include "platform/text/characters.h"
#include "proto/x509/key.h"
#include "proto/x509/subject.h"

namespace quorate::x509 {

namespace {

constexpr std::size_t key_id_limit = 32;
constexpr std::size_t crl_address_limit = 255;

bool is_crl_address(std::string_view address) {
  constexpr std::string_view scheme = "http://";
  if (!address.starts_with(scheme)) return false;
  address.remove_prefix(scheme.size());
  const std::string_view host = address.substr(0, address.find('/'));
  return !host.empty() && is_made_of(host, Letters::lower_case, ".:-") &&
         is_made_of(address.substr(host.size()), Letters::any_case, "._/~-");
}

}  // namespace

Status check_form(const Terms& terms) {
  QUORATE_CHECK(check_subject(terms.subject));
  if (terms.key_id.size() > key_id_limit)
    return fail(Code::too_large, "a root's key id has at most 32 bytes");
  QUORATE_CHECK(check_form(terms.scope));
  if (terms.crl.size() > crl_address_limit)
    return fail(Code::too_large, "the CRL's address has at most 255 characters");
  if (!terms.crl.empty() && !is_crl_address(terms.crl)) {
    return fail(Code::malformed,
                "the CRL's address is http://HOST/PATH (not https: a CRL is signed), with the host "
                "in lower case and a path of letters, digits and ._/~-");
  }
  return check_validity(terms.validity, longest_root_validity_s);
}

Bytes encode(const Terms& terms) {
  layout::Writer out;
  out.blob(terms.subject).blob(terms.key_id);
  write(out, terms.validity);
  out.u8(terms.issuing ? 1 : 0);
  write(out, terms.scope);
  out.text(terms.crl);
  return std::move(out).bytes();
}

Result<Terms> decode_terms(ByteView bytes) {
  layout::Reader in(bytes);
  Terms out;
  QUORATE_TRY(const ByteView subject, in.blob(subject_limit, "the root's subject"));
  append(out.subject, subject);
  QUORATE_TRY(const ByteView key_id, in.blob(key_id_limit, "the root's key id"));
  append(out.key_id, key_id);
  QUORATE_TRY(out.validity, read_validity(in));
  QUORATE_TRY(const std::uint8_t issuing, in.u8("issuing"));
  if (issuing > 1) return fail(Code::malformed, "issuing is 0 or 1");
  out.issuing = issuing == 1;
  QUORATE_TRY(out.scope, read_scope(in));
  QUORATE_TRY(out.crl, in.text(crl_address_limit, "the CRL's address"));
  QUORATE_CHECK(in.finish("the terms"));
  QUORATE_CHECK(check_form(out));
  return out;
}

std::vector<std::pair<std::string, std::string>> describe(const Terms& terms) {
  std::vector<std::pair<std::string, std::string>> out = {
      {"subject", subject_text(terms.subject)},
      {"scope", text(terms.scope)},
      {"valid after", calendar::utc(terms.validity.valid_after)},
      {"valid before", calendar::utc(terms.validity.valid_before)},
      {"certifies", terms.issuing ? "servers and issuing CAs" : "servers and clients"},
      {"CRL address", terms.crl.empty() ? "none" : terms.crl}};
  if (!terms.key_id.empty()) out.emplace_back("key id", to_hex(terms.key_id));
  return out;
}

Bytes Issuer::key_id() const { return terms.key_id.empty() ? key_id_of(key) : terms.key_id; }

Result<Issuer> Issuer::of(const ssh::PublicKey& key, ByteView terms) {
  if (terms.empty())
    return fail(Code::unknown_kind,
                "this root was made without a subject and a scope, and signs nothing of X.509: "
                "make one with --purpose x509-ca, --subject and --scope");
  QUORATE_TRY(Terms read, decode_terms(terms));
  return Issuer{key, std::move(read)};
}

}  // namespace quorate::x509
