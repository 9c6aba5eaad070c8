// Whether the account's key asked, for this very order, for a certificate with exactly these names;
// and the statement that follows. Nodes and the front end make the same checks, in this order:
//
//   order_invalid      the JWK does not hash to the terms' account, or is no account key's one text
//   signature_invalid  the JWS does not hold under it: Jws::parse(), AccountKey::verify()
//   order_invalid      `url` does not end in /finalize/ID, or the payload has more than `csr`
//   order_invalid      the CSR is too large, not signed by its key, or for the account's key; it
//                      has two common names; or its names are not exactly the order's
//   order_invalid      check_request() alone: the statement is not the one that follows

#pragma once

#include <string_view>

#include "proto/acme/evidence.h"

namespace quorate::acme {

// For the front end. The messages are written for the subscriber.
Result<statement::Statement> check_finalize(const Order& order, std::string_view jwk,
                                            std::string_view jws);

// For nodes. `statement` is the request's, as it came.
Status check_request(const Evidence& evidence, ByteView statement);

}  // namespace quorate::acme
