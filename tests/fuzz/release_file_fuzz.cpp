// Released files and public keys, as victims and nodes bring them: what is read means the same when
// it is written again.

#include "proto/attestation/cosign_signature.h"
#include "proto/release/minisign.h"
#include "proto/release/nix.h"
#include "proto/release/openpgp.h"
#include "proto/release/openpgp_certificate.h"
#include "proto/release/rpm.h"
#include "proto/release/sums.h"
#include "proto/statement/cosign.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void release_file(ByteView input) {
  const std::string_view text = quorate::text_of(input);
  if (const auto file = openpgp::read_signed(text)) {
    QUORATE_INVARIANT(*openpgp::read_packets("X", openpgp::armour("X", file->signatures)) ==
                      file->signatures);
    for (const openpgp::Packet& packet : file->signatures) {
      if (const auto one = parse_signature(packet)) one->message(bytes_of(file->text.value_or("")));
    }
    if (const auto key = key_in(file->signatures.front())) {
      if (const auto entry = openpgp::KeyringEntry::find(text, key->root)) {
        entry->expires();
        entry->live_user_ids();
      }
      if (openpgp::verify_certificate(input, key->root)) same(encode(file->signatures), input);
    }
  }
  if (const auto package = release::split_rpm(input)) {
    if (auto again = signed_rpm_start(*package, package->lead)) {
      append(*again, package->header);
      if (const auto read = release::split_rpm(*again)) same(read->openpgp, package->lead);
    }
  }
  if (const auto sums = release::parse_sums(text)) {
    const std::string again = sums_text(sums->files);
    QUORATE_INVARIANT(sums_text(release::parse_sums(again)->files) == again);
    QUORATE_INVARIANT(!sums->is_narrow || again == text);
  }
  if (const auto body = statement::cosign_body(input)) same(cosign_message(*body), input);
  if (const auto cosign = quorate::attestation::read_cosign_signature(text); !cosign)
    refused(cosign.error(), {Code::malformed, Code::too_large});
  if (const auto narinfo = nix::parse_narinfo(text)) printable(fingerprint(narinfo->info));
  if (const auto key = minisign::parse_key(text))
    same(minisign::parse_key(file_text(*key))->key, key->key);
  if (const auto both = minisign::parse_signature(text))
    same(minisign::parse_signature(file_text(*both))->second, both->second);
}

}  // namespace quorate::fuzz
