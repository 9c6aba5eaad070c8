// The hand-over after a reshare: what the old members knew of revocations, releases and
// retirements reaches the new ones before they sign. docs/protocol/handover.md.
//
//   note   raw32 root id ‖ raw32 transcript ‖ raw32 giver ‖ u8 is done ‖ list(blob SSH public key)
//          ‖ list(blob retirement) ‖ raw32 first bundle ‖ list(raw32 hash of a part)
//   part   u8 1 ‖ text type ‖ blob payload ‖ list(blob signature)
//          u8 2 ‖ list(blob name ‖ blob content ‖ u64 since)

#pragma once

#include <set>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "proto/ceremony/proposal.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::ceremony {

using encoding::Hash;

// A reshare has a hand-over if its nonce begins with `handover`. Older releases see a random nonce.
bool is_part_of(const ceremony::Proposal& proposal);
void add_to(ceremony::Proposal& proposal);

inline constexpr std::size_t max_list_roots = 64;
inline constexpr std::size_t max_retirements = 64;
inline constexpr std::size_t max_parts = 1024;
inline constexpr std::size_t largest_part_of_names = std::size_t{768} * 1024;

// What one member knows of a root, and of the revocation lists and bundles that it trusts.
struct HandoverNote {
  ByteArray<32> root_id{};
  Hash transcript{};  // of the reshare; zeros in a trial note, which nobody takes
  ByteArray<32> giver{};
  // Its own hand-over of this reshare is done. Only then does it speak for the new members, whose
  // threshold may be lower.
  bool is_done = false;
  std::set<ssh::PublicKey> list_roots{};  // Ed25519 or RSA
  std::set<Bytes> retirements{};          // of this root: neither over nor taken back
  Hash first_bundle{};                    // SHA-256 of its payload; zeros: none
  std::vector<Hash> parts{};
};

encoding::Signed sign(const ed25519::SigningKey& identity, const HandoverNote& note);
// `malformed`, `too_large`, `signature_invalid`.
Result<HandoverNote> open_note(const encoding::Signed& note);

// A list, batch, bundle or root certificate, as `publish` carries it.
struct Published {
  std::string type;
  Bytes payload;
  std::vector<Bytes> signatures;
};
struct ReleasedName {
  std::string name;
  std::string content;
  std::uint64_t since_s;
};
using HandoverNames = std::vector<ReleasedName>;  // ascending by name, each once
using HandoverPart = std::variant<Published, HandoverNames>;

Bytes encode(const HandoverPart& part);
// `malformed`, `too_large`.
Result<HandoverPart> decode_part(ByteView bytes);
Hash part_hash(ByteView bytes);
bool is_part_of_names(ByteView bytes);
// As few parts as hold them all.
std::vector<Bytes> parts_of(const HandoverNames& names);

// What the member that waits knows by itself, also as forgotten or taken back.
struct HandoverState {
  std::set<ssh::PublicKey> list_roots{};
  std::set<Bytes> retirements{};
};
struct HandoverChoice {
  std::vector<const HandoverNote*> taken{};  // the first `threshold` that count, or fewer
  // The first note that was passed over, and what it names that does not count.
  const HandoverNote* passed_over = nullptr;
  const ssh::PublicKey* list_root = nullptr;
  const Bytes* retirement = nullptr;
};
// A revocation root or retirement counts if it is known, or `threshold` notes name it. Else one
// corrupt member could bring a root of its own, and revoke everybody. The notes are of different
// members of one side, and outlive the result.
HandoverChoice choose_handover(std::span<const HandoverNote* const> notes, std::size_t threshold,
                               const HandoverState& known);

}  // namespace quorate::ceremony
