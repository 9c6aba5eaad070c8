// What acme.db holds. Times are unix seconds.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "crypto/base/bytes.h"

namespace quorate::front_end {

using Id = ByteArray<32>;

struct Account {
  Id id{};               // the thumbprint of its first key
  std::string jwk;       // its present key, as RFC 7638 writes it
  std::string contacts;  // a JSON list
  bool is_deactivated = false;
  std::string invitation = {};  // the name of the one that it came with
};

// These numbers are stored. An order that is ready is `pending` here.
enum class State : std::uint8_t {
  pending = 0,
  processing = 1,
  valid = 2,
  invalid = 3,
  deactivated = 4,
};

struct OrderRow {
  Id id{};
  Id account{};
  Bytes order;                // terms and stamps
  std::string profile;        // the front end's
  std::string identifiers;    // a JSON list: the names as they were sent
  std::string echo;           // a JSON object: what is only repeated to the client
  std::string subscriber;     // the address that ordered, as limits count it
  Bytes views;                // one byte for each stamp: how many witnesses its node demands
  std::uint32_t methods = 0;  // 1 << m for each that is offered
  std::uint64_t ends_s = 0;
  State state = State::pending;
  std::string problem = {};  // invalid: its document
  std::string jwk = {};      // processing: the account's key,
  std::string jws = {};      // and its request to finalize
  Bytes serial = {};         // processing or valid
};

// An authorization has a row once its challenge was answered, or it was deactivated.
struct AuthorizationRow {
  Id order{};
  std::uint8_t place = 0;
  std::uint8_t method = 0;  // 0: no challenge was answered
  State state = State::pending;
  std::uint64_t validated_s = 0;
  std::string problem = {};
  Bytes sightings = {};  // for each witness: raw32 identity key ‖ sighting
};

struct CertificateRow {
  Id root{};
  Bytes serial;
  Id order{};
  Id account{};
  Id names{};  // a hash of them
  std::string profile;
  std::string node_profile;
  std::uint64_t valid_after_s = 0;
  std::uint64_t valid_before_s = 0;
  Bytes der;
  std::string issuers;  // in PEM: what follows it in its chain
};

// In its last sixth, with no newer one for its names.
struct LateCertificate {
  std::uint64_t number = 0;  // rises with each certificate
  Bytes serial;
  std::uint64_t valid_before_s = 0;
};

struct RevocationRow {
  Id root{};
  Bytes serial;
  Bytes request;
  std::uint64_t asked_s = 0;
  std::uint64_t valid_before_s = 0;
  std::optional<Id> lost_key = {};  // a hash of the certificate's key, where that was the reason
  std::string subscriber = {};      // the address that asked
};

}  // namespace quorate::front_end
