// A stored order with its authorizations, what follows from them, and how clients are shown both.

#pragma once

#include "client/acme/problem.h"
#include "client/acme/store.h"
#include "crypto/base/open_enum.h"
#include "proto/acme/evidence.h"

namespace quorate::front_end {

// The `status` of an order, authorization or challenge (RFC 8555, section 7.1.6).
QUORATE_NAMED_ENUM(ObjectStatus, pending, ready, processing, valid, invalid, expired, deactivated);

// Of nodes that each demand so many witnesses: how many it takes until `threshold` of them sign.
// None where they are too few to say.
std::optional<std::size_t> enough_of(std::vector<std::uint8_t> views, std::size_t threshold);
// Whether these nodes alone would get a certificate signed.
bool suffice(const std::vector<std::uint8_t>& views, std::size_t threshold);

using ValidationResults = std::map<NodeKey, acme::ValidationResult>;
// As AuthorizationRow has them.
Bytes encode_results(const ValidationResults& results);

struct OrderValidation {
  // Has the node's results for the names that are valid so far.
  acme::NodeValidation validation;
  std::uint8_t views;
};

struct StoredOrder {
  OrderRow row;
  acme::Order order;
  std::vector<AuthorizationRow> authorizations;  // one for each name

  // `pending`, `ready`, `processing`, `valid`, `invalid`
  ObjectStatus status(std::uint64_t now_s) const;
  // The nodes that stamped it, and saw each name that is valid.
  std::vector<OrderValidation> complete_validations() const;
  bool offers(std::size_t index, acme::Method method) const;
};

std::optional<StoredOrder> load_order(Store& store, const Id& id);

// As an order has it: a wildcard with its `*.`.
Json identifier_of(const x509::Name& name);

// The answers that show an order and its parts.
struct Documents {
  const std::string& url;
  const std::string& identity;
  std::uint64_t now_s;

  http::Answer order(const StoredOrder& order) const;
  http::Answer authorization(const StoredOrder& order, std::size_t index) const;
  http::Answer challenge(const StoredOrder& order, std::size_t index, acme::Method method) const;

 private:
  std::string authorization_url(const StoredOrder& order, std::size_t index) const;
  Json challenge_object(const StoredOrder& order, std::size_t index, acme::Method method) const;
};

http::Answer json_answer(unsigned status, const Json& body);

}  // namespace quorate::front_end
