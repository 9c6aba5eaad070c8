// Certificates as people and clients bring them: what is read can be shown.

#include "proto/x509/key.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "proto/x509/subject.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void x509_file(ByteView input) {
  if (const auto key = x509::key_of(input)) same(x509::spki_of(*key), input);
  const auto documents = x509::documents_in(x509::certificate_label, input);
  if (!documents) return refused(documents.error(), {Code::malformed});
  for (const Bytes& der : *documents) {
    const auto read = x509::read_certificate(der);
    if (!read) return refused(read.error(), {Code::malformed, Code::too_large});
    printable(x509::subject_text(read->subject));
    printable(x509::text(read->names));
    const auto part = x509::signed_part(der);
    if (part && read->key && x509::verify_document(der, *part, *read->key))
      QUORATE_INVARIANT(x509::is_signed_by(der, *read->key));
  }
}

}  // namespace quorate::fuzz
