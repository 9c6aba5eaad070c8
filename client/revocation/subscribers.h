// Which of the certificates that ACME subscribers ask to revoke go on the next list. The front end that
// hands the requests over is not trusted, and subscribers are strangers. So each request is checked again,
// and they get half of the room at most, and a list only now and then.
//
//   QUORATE_TRY(requests, decode_waiting(answer));
//   … entry_for_subscriber() of each that holds
//   const Admitted admitted = admit_subscribers(lists, entries, terms);
//   … revocation::revoke() with `admitted.entries` and Goal::Signing::when_due

#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "client/revocation/list_exchange.h"
#include "proto/statement/revocation_list.h"
#include "proto/x509/fields.h"

namespace quorate::trust {

inline constexpr std::size_t most_waiting_requests = 200;
inline constexpr std::size_t waiting_answer_limit = std::size_t{1024} * 1024;
inline constexpr std::uint64_t usual_gap_s = std::uint64_t{20} * 60;

// What a front end answers at /revocations/ROOT: a JSON list of texts in base64url. `malformed`,
// `too_large`.
Result<std::vector<Bytes>> decode_waiting(std::string_view answer);

// The entry of the certificate, and never one of its key. Fails as acme::decode_revocation() and
// acme::check_revocation() do.
Result<statement::RevocationEntry> entry_for_subscriber(ByteView request, const std::string& root,
                                                        const x509::Issuer& issuer,
                                                        std::uint64_t now_s);

struct AdmissionTerms {
  statement::RootId list_root;
  std::uint64_t now_s;
  std::uint64_t gap_s = usual_gap_s;  // between two lists for subscribers
  std::uint64_t last_list_s = 0;      // when the last of those was signed
  revocation::Limits limits = {};
};

struct Admitted {
  std::vector<statement::RevocationEntry> entries = {};  // no more than one list takes
  bool wants_batches = false;                            // for the Goal
  std::size_t postponed = 0;                             // until a later list
  std::size_t without_room = 0;
};

// Takes the first ones of `requested`, and passes over those that are revoked for as long already. Without
// batches it fills the list to half, whoever else's entries are on it. With batches it fills each X.509
// root's own room to half.
Admitted admit_subscribers(const revocation::KnownLists& lists,
                           std::span<const statement::RevocationEntry> requested,
                           const AdmissionTerms& options);

}  // namespace quorate::trust
