// One look: whether the proof for one name of an ACME order is there, as this node sees it.
// docs/protocol/acme-validation.md has the rules.
//
//   Look look(settings, task);
//   Step step = look.start(now_ms);
//   // Send each of step.probes to the prober, on a connection of its own. Then, until a step has
//   // an outcome, whichever happens first:
//   step = look.answered(id, bytes, now_ms);
//   step = look.unanswered(id);
//   step = look.expired();  // look_limit_ms after the start
//
// After the outcome the caller closes the connections that are still open; further calls return an
// empty step. `now_ms` is any clock that does not go back.
//
// Refusals: `caa_forbids`, `address_not_allowed`, `proof_absent`, `dns_failed`,
// `connection_failed`, `prober_unavailable`. A reason names addresses, statuses and sizes. It never
// holds what a server sent, but for the thumbprint in a well-formed proof of another account.

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "node/acme/settings.h"
#include "proto/acme/method.h"
#include "proto/acme/probe.h"
#include "proto/x509/name.h"

namespace quorate::validation {

inline constexpr std::uint32_t look_limit_ms = 10'000;
// A look has no more probes under way than this: A and AAAA.
inline constexpr std::size_t probes_at_once = 2;

enum class Pinning : bool {
  none,
  caa,  // a CAA record must name the account by `accounturi`
};

struct Task {
  x509::Name name;      // a host, a wildcard or an address, as the order's terms have it
  acme::Method method;  // one that such a name takes
  std::string token;
  std::string thumbprint;  // the account's, in base64url
  x509::Scope scope{};     // the root's
  std::string identity{};  // the profile's; if it is empty, CAA is not read
  Pinning pinning = Pinning::none;
  std::uint64_t time_s = 0;  // unix time, for `persistUntil`
};

struct Request {
  std::uint32_t id;  // each once within a look
  probe::Probe probe;
};

// The proof is there.
struct Saw {
  Bytes address;  // connected to last; empty for the methods of DNS
};

// Either probes or an outcome; or neither, while an earlier probe is still under way.
struct Step {
  std::vector<Request> probes{};
  std::optional<Result<Saw>> outcome{};
};

class Look {
 public:
  // Keeps a copy of what it needs of the settings, which have passed check().
  Look(const Settings& settings, Task task);
  Look(Look&&) noexcept;
  Look& operator=(Look&&) noexcept;
  Look(const Look&) = delete;
  Look& operator=(const Look&) = delete;
  ~Look();

  // Once. It may have the outcome already.
  Step start(std::uint64_t now_ms);
  // What the prober sent, without the length in front and not yet decoded.
  Step answered(std::uint32_t id, ByteView answer, std::uint64_t now_ms);
  // The prober could not be reached, or closed the connection without an answer.
  Step unanswered(std::uint32_t id);
  Step expired();

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::validation
