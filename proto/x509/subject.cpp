#include "proto/x509/subject.h"

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "proto/ssh/der.h"
#include "proto/x509/attribute.h"
#include "proto/x509/decoded.h"

namespace quorate::x509 {

namespace {

using der::Tag;

auto decoded_name(ByteView subject) {
  return decoded<X509_NAME, d2i_X509_NAME, X509_NAME_free>(subject);
}

Status skip_attribute(der::Reader& set) {
  QUORATE_TRY(const ByteView pair, set.value(Tag::sequence));
  der::Reader in(pair);
  QUORATE_CHECK(in.value(Tag::oid));
  for (const Tag tag : {Tag::utf8_string, Tag::printable_string, Tag::ia5_string,
                        Tag::teletex_string, Tag::bmp_string}) {
    if (!in.is_at(tag)) continue;
    QUORATE_CHECK(in.value(tag));
    return in.finish();
  }
  return fail(Code::malformed, "an attribute is no string");
}

Status check_name_layout(ByteView subject) {
  QUORATE_TRY(const ByteView sets, der::only_sequence(subject));
  der::Reader in(sets);
  do {
    QUORATE_TRY(const ByteView attributes, in.value(Tag::set));
    der::Reader set(attributes);
    do {
      QUORATE_CHECK(skip_attribute(set));
    } while (!set.is_at_end());
  } while (!in.is_at_end());
  return Done{};
}

}  // namespace

Status check_subject(ByteView subject) {
  if (subject.size() > subject_limit)
    return fail(Code::too_large, "a root's subject has at most 1024 bytes");
  if (check_name_layout(subject) && decoded_name(subject)) return Done{};
  return fail(Code::malformed,
              "a root's subject is one distinguished name in DER, of one or more strings");
}

Bytes subject_of(const std::vector<std::string>& organizations, const std::string& common_name) {
  return der_of(attributes_of(organizations, common_name));
}

std::string subject_text(ByteView subject) {
  const ErrorQueueEmptied errors;
  const auto name = decoded_name(subject);
  const Owned<BIO, BIO_free> out(BIO_new(BIO_s_mem()));
  if (!name || !out ||
      X509_NAME_print_ex(out.get(), name.get(), 0, XN_FLAG_SEP_CPLUS_SPC | ASN1_STRFLGS_RFC2253) <
          0)
    return to_hex(subject);
  std::string text(BIO_ctrl_pending(out.get()), ' ');
  BIO_read(out.get(), text.data(), static_cast<int>(text.size()));
  return printable(text);
}

bool is_same_subject(ByteView a, ByteView b) {
  const auto first = decoded_name(a);
  const auto second = decoded_name(b);
  return first && second && X509_NAME_cmp(first.get(), second.get()) == 0;
}

}  // namespace quorate::x509
