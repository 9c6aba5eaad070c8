// The limits that a large deployment must raise: [limits] of node.toml. Each replica counts for itself.
// The others are constants, in node/core/limits.h.

#pragma once

#include <cstddef>

namespace quorate::config {

struct Limits {
  // Of a client.
  std::size_t commits_a_second = 200;
  // Twice what a client can ever hold here. Each takes two multiplications of the core's one thread.
  std::size_t pairs_a_second = 2048;
  // Of an ACME front end.
  std::size_t stamps_a_minute = 6000;
  std::size_t looks_a_minute = 6000;
  std::size_t sightings_a_minute = 60'000;  // to verify
  // Of a person. Far above what people and build farms ask, and far below what would fill a disk
  // overnight.
  std::size_t approvals_a_minute = 6000;

  // Looks under way (node/acme/looks.h), and the connections that they make to one address.
  std::size_t looks = 128;
  std::size_t looks_of_a_client = 48;
  std::size_t probes_of_an_address_a_minute = 600;

  // The rest belongs to the sockets and queues of node/server, and takes a restart.
  std::size_t connections = 1024;
  std::size_t connections_of_a_client = 8;
  std::size_t asks_of_a_connection = 64;  // that have no answer yet
  std::size_t queue = 512;                // asks that wait for the core
  std::size_t queue_of_a_client = 128;
  std::size_t rsa_queue = 128;  // asks for an RSA partial that have no answer yet
  std::size_t rsa_queue_of_a_client = 32;
  // Open at a PKCS#11 token. One is the core's, and each of the others lets a thread make RSA partials.
  std::size_t token_sessions = 4;

  friend bool operator==(const Limits&, const Limits&) = default;
};

}  // namespace quorate::config
