// Evidence of type 5: an order, the client's own finalize request, and who saw the proofs.
//
//   witness   raw32 identity key ‖ one validation result for each name, in their order
//   evidence  blob order ‖ blob JWK ‖ blob JWS ‖ list(witness)
//
// A node that is asked to sign goes through it in this order:
//
//   evidence_in(request)              201
//   has_stamp_of(order, itself)       217, the node's own question
//   verify_validation_results()                202
//   counted_validators()               218 unless they are enough, and the node is one of them
//   check_request()                   217, 202: finalize.h

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "proto/acme/order.h"
#include "proto/encoding/labelled.h"
#include "proto/statement/request.h"

namespace quorate::acme {

// A node's signed word that it has seen the proof for one name of one order.
//
//   seen      u8 method ‖ u64 time ‖ blob address
//   validation result  seen ‖ raw64 sign("acme-seen", order id ‖ u8 place ‖ seen)

// Time and address are for auditors alone.
struct Seen {
  Method method = Method::http_01;
  std::uint64_t time_s = 0;
  Bytes address;  // the one that the node connected to last: 4, 16 or no bytes

  friend bool operator==(const Seen&, const Seen&) = default;
};

struct ValidationResult {
  Seen seen;
  ed25519::Signature signature{};

  friend bool operator==(const ValidationResult&, const ValidationResult&) = default;
};

// What is signed: order id ‖ u8 place ‖ seen.
Bytes result_body(const OrderId& id, std::size_t index, const Seen& seen);
ValidationResult make_validation_result(const ed25519::SigningKey& identity, const OrderId& id,
                                        std::size_t index, const Seen& seen);

// A node's answer to `look`.
encoding::Signed sign_validation_result(const ed25519::SigningKey& identity, const OrderId& id,
                                        std::size_t index, const Seen& seen);
// Reads such an answer. `malformed`; `signature_invalid` unless this node signed it for this order
// and place. The caller compares the method with the one that it asked for.
Result<ValidationResult> verify_validation_result(const encoding::Signed& answer,
                                                  const ed25519::Point& node, const OrderId& id,
                                                  std::size_t index);

// For evidence, and for storing one. The readers verify nothing: `malformed`, `too_large`.
void write(encoding::Writer& out, const ValidationResult& result);
Result<ValidationResult> read_validation_result(encoding::Reader& in);
Bytes encode(const ValidationResult& result);
Result<ValidationResult> decode_result(ByteView bytes);

inline constexpr std::size_t results_limit = 400;  // of all witnesses together

struct NodeValidation {
  Identity node;
  std::vector<ValidationResult> results;  // one for each name of the terms

  friend bool operator==(const NodeValidation&, const NodeValidation&) = default;
};

struct Evidence {
  Order order;
  std::string jwk;                          // AccountKey::jwk()
  std::string jws;                          // jose::Jws::text of the finalize request
  std::vector<NodeValidation> validations;  // up to 64, ascending by node, each once

  friend bool operator==(const Evidence&, const Evidence&) = default;
};

// Writes the witnesses as they stand.
Bytes encode(const Evidence& evidence);
// The forms alone, and that each validation result's method fits its name. `evidence_malformed`.
// encode(decode_evidence(x)) = x.
Result<Evidence> decode_evidence(ByteView bytes);

// For the front end: the request for this statement, with the witnesses put into their order.
// `evidence_malformed` where a node would say so.
Result<statement::Request> request_for(const statement::Statement& statement, Evidence evidence);
// For a request of which statement::has_acme() holds. `evidence_malformed`, also if the request has
// other evidence, or its statement is of no X.509 leaf.
Result<Evidence> evidence_in(const statement::Request& request);

// For an auditor: `type` is that of a ledger::SeenEvidence, and `text` stood behind its `data`.
// Nothing if that is other evidence, or does not decode.
std::optional<Evidence> evidence_behind(std::uint8_t type, ByteView text);

// How many signatures verify_validation_results() verifies.
std::size_t count_results(const Evidence& evidence);
// Those of every witness, whether he is a member or not. `signature_invalid`.
Status verify_validation_results(const Evidence& evidence);
// The members among the witnesses that used no other methods than these.
std::vector<Identity> counted_validators(const Evidence& evidence,
                                         const std::function<bool(const Identity&)>& is_member,
                                         Methods allowed);

}  // namespace quorate::acme
