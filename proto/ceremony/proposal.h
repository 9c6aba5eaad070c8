// What administrators sign and what every other message of a ceremony refers to. Its hash is the
// ceremony's id. Layout: docs/protocol/ceremonies.md.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/invariant.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "crypto/frost/identifier.h"
#include "crypto/frost/sharing.h"
#include "crypto/rsa/sharing.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/layout.h"

namespace quorate::ceremony {

using Id = encoding::Hash;

enum class Kind : std::uint8_t { create = 1, refresh = 2, reshare = 3, import = 5, deal = 6 };
std::string_view name(Kind kind);

// How a root signs. The numbers stand in proposals, epoch records and blame files.
enum class Algorithm : std::uint8_t { ed25519 = 1, rsa = 2 };

// The key or deal of an algorithm that the caller knows. Unlike std::get it does not throw.
template <typename T, typename Variant>
auto& get_alternative(Variant& variant) {
  auto* const value = std::get_if<T>(&variant);
  QUORATE_INVARIANT(value != nullptr);
  return *value;
}

// Added to the kind's number in every proposal of a root after its import.
inline constexpr std::uint8_t imported_bit = 0x80;
// In an import the base is a quorum of one: the key itself, under this index. The dealer of
// an RSA key stands there, too, by the key that he signs with; in the bytes he has a field of his
// own.
inline constexpr std::uint16_t holder_index = 65535;

struct Member {
  frost::Identifier index;
  ed25519::Point identity;  // the node's identity key

  friend bool operator==(const Member&, const Member&) = default;
};

// Who holds the root before (base) and after (target) the ceremony.
struct MemberSet {
  std::uint64_t epoch = 0;
  std::uint16_t threshold = 0;
  std::vector<Member> members;  // ascending by index, identities unique

  const Member* find(frost::Identifier index) const;
  const Member* find(const ed25519::Point& identity) const;
  friend bool operator==(const MemberSet&, const MemberSet&) = default;
};

struct Proposal {
  Kind kind = Kind::create;
  ByteArray<16> nonce{};  // random: two proposals of one content are two ceremonies
  std::string root;
  std::string purpose;
  std::uint64_t not_before = 0;  // unix seconds
  std::uint64_t not_after = 0;
  MemberSet base;                                  // create: empty
  std::vector<ed25519::Point> base_commitments{};  // create: empty
  encoding::Hash base_transcript{};                // create: zeros
  MemberSet target;
  std::uint16_t lost = 0;  // in the layout and never used: 0, and no helpers
  std::vector<frost::Identifier> helpers{};
  bool follows_import = false;  // `imported_bit`

  // Version 2, of X.509 roots; version 3, of RSA roots for OpenPGP and cosign, has no terms.
  Bytes terms{};                    // x509::CaConstraints, encoded; empty in version 1
  std::uint16_t modulus_bits = 0;   // of an RSA root
  ByteArray<32> imported_rsa_id{};  // the root id of an RSA key that is imported; else zeros
  std::optional<rsa::Sharing> base_sharing{};  // of an RSA root that is refreshed or reshared

  bool is_rsa() const { return modulus_bits != 0; }
  std::uint8_t version() const { return terms.empty() ? (is_rsa() ? 3 : 1) : 2; }
  Algorithm algorithm() const { return is_rsa() ? Algorithm::rsa : Algorithm::ed25519; }
  // Whether one who has the whole key deals it.
  bool has_rsa_dealer() const { return is_rsa() && (kind == Kind::deal || kind == Kind::import); }
  // Whether the key is not known before the ceremony.
  bool makes_key() const { return kind == Kind::create || kind == Kind::deal; }
  // Of a checked proposal; none where it makes the key.
  std::optional<ByteArray<32>> root_id() const;

  // Who may deal. Of a reshare a threshold of them is enough; else all do.
  const MemberSet& dealers() const { return kind == Kind::create ? target : base; }
  dkg::Sharing sharing() const;
  // Whether somebody held the root's whole key once.
  bool is_imported() const { return kind == Kind::import || follows_import; }
  // Whether the operator of each node that takes part must accept it.
  bool needs_operators() const { return kind != Kind::create && kind != Kind::refresh; }
  std::uint8_t kind_byte() const;

  friend bool operator==(const Proposal&, const Proposal&) = default;
};

inline constexpr std::size_t largest_proposal =
    std::size_t{32} * 1024;  // terms, and the sharing of 4096 bits among 32
inline constexpr std::string_view proposal_namespace = "quorate-proposal";
// Both are over the ceremony's id.
inline constexpr std::string_view operator_namespace = "quorate-operator";
inline constexpr std::string_view reject_namespace = "quorate-reject";

Bytes encode(const Proposal& proposal);
// Strict: one encoding. Fails with `malformed`, `too_large`, `unknown_participant`.
Result<Proposal> decode_proposal(ByteView bytes);
Id id(const Proposal& proposal);

// Of an encoded proposal, without the cost of decoding it.
[[nodiscard]] bool is_create(ByteView proposal);
[[nodiscard]] bool makes_key(ByteView proposal);
// A `create` of version 1: all that programs on `quorate/1` can read.
[[nodiscard]] bool is_of_first_protocol(ByteView proposal);
[[nodiscard]] bool is_of_third_version(ByteView proposal);

// Whether a proposal makes sense by itself: sizes, the base that its kind needs, epoch, window.
// Fails with `limits`, `outside_window`, `epoch_used` (not above the base's). Time, administrators,
// own membership and the root's name are the node's to judge.
Status check(const Proposal& proposal);

// What the documents of a ceremony have in common.

inline constexpr std::size_t max_members = 64;
// How long a proposal may stay open; `default_lifetime_s` of client/ceremony/proposal.h is what
// `quorate` asks for. How long it waits for the members then is `default_timeout_s` in
// client/operations/roots/lead_ceremony.h.
inline constexpr std::uint64_t max_window_s = 30ULL * 24 * 3600;
// A refresh that no administrator signed is good for exactly this long, and a node takes part in
// one at a time.
inline constexpr std::uint64_t timed_refresh_window_s = 24ULL * 3600;
inline constexpr std::uint64_t max_drill_s = 24ULL * 3600;

// An epoch is a time. Where the base's lies ahead, because all clocks were wrong once, the next may
// be this much above it: else such an hour would freeze a root for years.
inline constexpr std::uint64_t max_epoch_step = 1000;

// Signatures of administrators under one proposal.
inline constexpr std::size_t max_administrators = 16;
inline constexpr std::size_t max_sshsig_size = 8192;

inline constexpr std::size_t largest_terms = std::size_t{10} * 1024;

// list(blob): the signatures of administrators, as they stand in certificates and waiting files.

inline void write_administrators(encoding::Writer& out, const std::vector<Bytes>& signatures) {
  out.count(signatures.size());
  for (const Bytes& signature : signatures) out.blob(signature);
}

inline Result<std::vector<Bytes>> read_administrators(encoding::Reader& in) {
  QUORATE_TRY(const std::uint16_t count, in.count(max_administrators, "administrators"));
  std::vector<Bytes> signatures(count);
  for (Bytes& signature : signatures) {
    QUORATE_TRY(const ByteView blob, in.blob(max_sshsig_size, "administrator"));
    append(signature, blob);
  }
  return signatures;
}

}  // namespace quorate::ceremony
