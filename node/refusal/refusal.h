// Why a node does not do what it was asked.

#pragma once

#include <vector>

#include "crypto/base/result.h"
#include "proto/layout/labelled.h"

namespace quorate::node {

// What a busy node names as the time to ask again, where nothing takes longer.
inline constexpr std::uint32_t busy_wait_s = 1;

struct Refusal {
  Error error;                             // a code that travels
  std::uint32_t wait_s = 0;                // when to ask again: `busy`, `rate_limited`
  std::uint64_t epoch = 0;                 // the node's own: `epoch_ahead`, `epoch_behind`
  std::vector<layout::Signed> evidence{};  // of `guilty`; of `ceremony_ended` the own abort
};

// An error as a refusal that may travel: what is local to this machine (codes below 100) becomes
// the state of the node that it means for a client. Database, ledger: `ledger_unavailable`; a
// token's state: `custody_unavailable`; a spent pair: `nonce_unknown`.
Refusal refusal(const Error& error);

template <typename T>
class [[nodiscard]] Answered : public tl::expected<T, Refusal> {
 public:
  using tl::expected<T, Refusal>::expected;
  // An Error turns into its refusal by itself: QUORATE_TRY works here as anywhere else.
  Answered(const tl::unexpected<Error>& error)  // NOLINT(google-explicit-constructor): see above
      : tl::expected<T, Refusal>(tl::unexpected(refusal(error.value()))) {}
};

inline tl::unexpected<Refusal> refuse(Code code, std::string reason) {
  return tl::unexpected(Refusal{{code, std::move(reason)}});
}

inline tl::unexpected<Refusal> refuse(const Error& error) { return tl::unexpected(refusal(error)); }

}  // namespace quorate::node
