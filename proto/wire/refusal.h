// Why a node does not do what it was asked.

#pragma once

#include <vector>

#include "crypto/base/result.h"
#include "proto/encoding/labelled.h"

namespace quorate::node {

// What a busy node names as the time to ask again, where nothing takes longer.
inline constexpr std::uint32_t busy_wait_s = 1;

struct Refusal {
  Error error;                               // a code that travels
  std::uint32_t wait_s = 0;                  // when to ask again: `busy`, `rate_limited`
  std::uint64_t epoch = 0;                   // the node's own: `epoch_ahead`, `epoch_behind`
  std::vector<encoding::Signed> evidence{};  // of `guilty`; of `ceremony_ended` the own abort
};

// An error as a refusal that may travel: what is local to this machine (codes below 100) becomes
// the state of the node that it means for a client. Database, ledger: `ledger_unavailable`; a
// token's state: `custody_unavailable`; a spent pair: `nonce_unknown`.
Refusal refusal(const Error& error);

template <typename T>
class [[nodiscard]] Answered : public Expected<T, Refusal> {
 public:
  using Expected<T, Refusal>::Expected;
  // An Error turns into its refusal by itself: QUORATE_TRY works here as anywhere else.
  Answered(const Unexpected<Error>& error)  // NOLINT(google-explicit-constructor): see above
      : Expected<T, Refusal>(Unexpected(refusal(error.value()))) {}
};

inline Unexpected<Refusal> refuse(Code code, std::string reason) {
  return Unexpected(Refusal{{code, std::move(reason)}});
}

inline Unexpected<Refusal> refuse(const Error& error) { return Unexpected(refusal(error)); }

}  // namespace quorate::node
