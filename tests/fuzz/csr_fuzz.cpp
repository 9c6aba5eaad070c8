// CSRs and typed names: what is read is read the same from its own text, and what is refused is
// `usage`.

#include "client/keys/applicant.h"
#include "crypto/base/printable.h"
#include "proto/x509/subject.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void csr(ByteView input) {
  const auto read = x509::read_csr(input);
  if (const auto applicant = read ? x509::applicant_for(*read, {}) : Unexpected(read.error())) {
    for (const std::string& one : applicant->left_out) QUORATE_INVARIANT(is_printable(one));
  } else {
    QUORATE_INVARIANT(applicant.error().code == Code::usage && !applicant.error().message.empty());
  }
  if (const auto name = x509::typed_name(text_of(input))) {
    QUORATE_INVARIANT(x509::parse_name(x509::text(*name)) == *name);
  }
  if (const auto attributes = x509::typed_attributes(text_of(input))) {
    QUORATE_INVARIANT(x509::check_form(*attributes));
  }
  if (const auto subject = x509::typed_subject(text_of(input))) {
    QUORATE_INVARIANT(subject->size() > x509::subject_limit || x509::check_subject(*subject));
  }
}

}  // namespace quorate::fuzz
