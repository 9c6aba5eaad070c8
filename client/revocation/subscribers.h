// Chooses which revocation requests from ACME subscribers go on the next list. The front end that
// relays the requests is untrusted, so each request is verified again here. The subscribers are
// untrusted too, and must not be able to crowd out other revocations. They get at most half of the
// capacity, and at most one new list every `gap_s` seconds.
//
//   QUORATE_TRY(requests, decode_waiting(answer));
//   … call entry_for_subscriber() for each request, and collect the entries of the valid ones
//   const Admitted admitted = admit_subscribers(lists, entries, options);
//   … call revocation::revoke() with `admitted.entries` and Goal::Signing::when_due

#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "client/revocation/list_exchange.h"
#include "proto/statement/revocation_list.h"
#include "proto/x509/fields.h"

namespace quorate::revocation {

inline constexpr std::size_t max_waiting_requests = 200;
inline constexpr std::size_t waiting_answer_limit = std::size_t{1024} * 1024;
inline constexpr std::uint64_t default_gap_s = std::uint64_t{20} * 60;

// Decodes a front end's response at /revocations/ROOT, which is a JSON array of base64url strings.
// It does not verify the requests. Fails with `malformed` or `too_large`.
Result<std::vector<Bytes>> decode_waiting(std::string_view answer);

// Verifies a subscriber's request, and returns the entry that revokes the certificate. It never
// returns an entry for the certificate's key. Fails as `acme::decode_revocation()` and
// `acme::check_revocation()` do, or with `unknown_root` if the issuer's key cannot be a root's.
Result<statement::RevocationEntry> entry_for_subscriber(ByteView request, const std::string& root,
                                                        const x509::Issuer& issuer,
                                                        std::uint64_t now_s);

struct AdmissionOptions {
  statement::RootId list_root;
  std::uint64_t now_s;
  std::uint64_t gap_s = default_gap_s;  // the minimum time between lists for subscribers
  std::uint64_t last_list_s = 0;        // when the last list for subscribers was signed
  statement::Limits limits = {};
};

struct Admitted {
  std::vector<statement::RevocationEntry> entries = {};  // no more than one list may add
  bool wants_batches = false;                            // the value for `Goal::wants_batches`
  std::size_t postponed = 0;                             // how many must wait for a later list
  std::size_t over_capacity = 0;
};

// Admits entries of `requested` in order, skipping duplicates and those that are already listed for
// long enough. It stops admitting for an X.509 root once half of that root's limit of revoked
// certificates is used. If the list has no batches, it also stops once the list is half full,
// counting everybody's entries.
Admitted admit_subscribers(const revocation::KnownLists& lists,
                           std::span<const statement::RevocationEntry> requested,
                           const AdmissionOptions& options);

}  // namespace quorate::revocation
