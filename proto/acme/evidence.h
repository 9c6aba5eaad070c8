// Evidence of type 5: an order, the client's own finalize request, and who saw the proofs.
//
//   witness   raw32 identity key ‖ one sighting for each name, in their order
//   evidence  blob order ‖ blob JWK ‖ blob JWS ‖ list(witness)
//
// A node that is asked to sign goes through it in this order:
//
//   evidence_in(request)              201
//   has_stamp_of(order, itself)       217, the node's own question
//   verify_sightings()                202
//   counted_witnesses()               218 unless they are enough, and the node is one of them
//   check_request()                   217, 202: finalize.h

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "proto/acme/sighting.h"
#include "proto/statement/request.h"

namespace quorate::acme {

inline constexpr std::size_t sightings_limit = 400;  // of all witnesses together

struct Witness {
  Identity node;
  std::vector<Sighting> sightings;  // one for each name of the terms

  friend bool operator==(const Witness&, const Witness&) = default;
};

struct Evidence {
  Order order;
  std::string jwk;                 // AccountKey::jwk()
  std::string jws;                 // jose::Jws::text of the finalize request
  std::vector<Witness> witnesses;  // up to 64, ascending by node, each once

  friend bool operator==(const Evidence&, const Evidence&) = default;
};

// Writes the witnesses as they stand.
Bytes encode(const Evidence& evidence);
// The forms alone, and that each sighting's method fits its name. `evidence_malformed`.
// encode(decode_evidence(x)) = x.
[[nodiscard]] Result<Evidence> decode_evidence(ByteView bytes);

// For the front end: the request for this statement, with the witnesses put into their order.
// `evidence_malformed` where a node would say so.
[[nodiscard]] Result<request::Request> request_for(const statement::Statement& statement,
                                                   Evidence evidence);
// For a request of which request::has_acme() holds. `evidence_malformed`, also if the request has other
// evidence, or its statement is of no X.509 leaf.
[[nodiscard]] Result<Evidence> evidence_in(const request::Request& request);

// For an auditor: `type` is that of a record::SeenEvidence, and `text` stood behind its `data`. Nothing
// if that is other evidence, or does not decode.
std::optional<Evidence> evidence_behind(std::uint8_t type, ByteView text);

// How many signatures verify_sightings() verifies.
std::size_t count_sightings(const Evidence& evidence);
// Those of every witness, whether he is a member or not. `signature_invalid`.
[[nodiscard]] Status verify_sightings(const Evidence& evidence);
// The members among the witnesses that used no other methods than these.
std::vector<Identity> counted_witnesses(const Evidence& evidence,
                                        const std::function<bool(const Identity&)>& is_member,
                                        Methods allowed);

}  // namespace quorate::acme
