// What a root says of itself in OpenPGP: its key, revocations, one user id, and every self-signature
// that it ever made. None is dropped: sqv refuses documents that are older than the oldest it finds.

#pragma once

#include <map>

#include "proto/release/openpgp_signature.h"

namespace quorate::openpgp {

inline constexpr std::string_view certificate_type = "application/pgp-keys";
inline constexpr std::size_t user_id_limit = 255;
inline constexpr std::size_t certificate_limit = std::size_t{64} * 1024;  // some 500 renewals

enum class Revoked : std::uint8_t { no = 0, superseded = 1, compromised = 2, retired = 3 };
std::string_view name(Revoked reason);

// Times are unix seconds. A revocation has neither `expires` nor a user id.
struct SelfSignature {
  std::uint64_t time = 0;
  Revoked revoked = Revoked::no;
  std::uint64_t created = usual_creation;  // the key's
  std::uint64_t expires = 0;               // 0: never
  std::string user_id = {};

  friend auto operator<=>(const SelfSignature&, const SelfSignature&) = default;
};
// `malformed`.
[[nodiscard]] Status check_form(const SelfSignature& self);
// `validity_not_allowed`, for one that is asked for at that time.
[[nodiscard]] Status check_times(const SelfSignature& self, std::uint64_t asked_s);
Draft draft_of(const SelfSignature& self, const ByteArray<32>& point);

struct Certificate {
  Key key;
  std::map<SelfSignature, ed25519::Signature> signatures = {};  // the oldest first

  std::string user_id() const;  // empty: it has only revocations
  Packets packets() const;
  // `field_not_allowed` for another `created` or user id than it has.
  [[nodiscard]] Status check_fits(const SelfSignature& self) const;
  // Takes what the other has besides. Fails as check_fits(), and is unchanged then.
  [[nodiscard]] Status merge(const Certificate& other);
};

// Exactly what packets() gives for a certificate of this key, with signatures that hold: else
// `malformed`, `too_large` or `signature_invalid`.
[[nodiscard]] Result<Certificate> verify_certificate(ByteView bytes, const ed25519::Point& root);

}  // namespace quorate::openpgp
