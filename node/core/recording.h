// The format in which a core's activity is recorded for later replay. A recording holds the startup
// inputs, each batch of calls with its time, the responses of OIDC providers, and the non-secret
// parts of the node's own responses.
//
// It never contains entropy, secret nonces, shares, sealed blobs, PINs, private keys, partial
// signatures or the prober's raw responses. It does contain personal data: policies with their
// people, and requests with their evidence. That includes ID tokens, which expire and are each
// bound to one statement.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "node/core/core.h"

namespace quorate::recording {

enum class NodeEntry : std::uint8_t {
  begin = 1,
  policy = 2,   // the policy was reloaded
  roots = 3,    // the node's set of roots changed
  calls = 4,    // a batch of calls, followed by an `answers` entry
  answers = 5,  // the responses, in the order of the calls
  fetched = 6,
  looked = 7,  // the result of an ACME validation, encoded like `answers`
};

// The text of policy.toml, and of the key files that it pins, keyed by issuer name.
struct PolicyTexts {
  std::optional<std::string> policy;  // absent if the file does not exist
  std::map<std::string, std::string> pinned_keys;
  // node.toml and the drop-in files, as in `setup::Texts`. This is empty in recordings from
  // releases that read only policy.toml.
  std::map<std::string, std::string> others{};

  friend bool operator==(const PolicyTexts&, const PolicyTexts&) = default;
};

struct Begin {
  std::string version;
  std::string node_toml;
  ed25519::Point identity;
  node::Now now;
  node::ClockConfirmation clock_confirmation;
  PolicyTexts policy;
  std::vector<Bytes> roots;  // epoch records
};

struct Reload {
  node::Now now;
  PolicyTexts policy;
};

struct EncodedCall {
  ed25519::Point client;
  Bytes call;  // a serialized `wire::v1::Ask`
};
struct Calls {
  node::Now now;
  std::vector<EncodedCall> calls;
};

struct FetchedDocuments {
  node::Now now;
  std::uint64_t ticket;
  Result<oidc::Documents> answer;
};

// The non-secret summary of a response.
struct AnswerLine {
  enum class Kind : std::uint8_t {
    parked = 0,
    description = 1,
    commitments = 2,
    partial = 3,
    ceremony = 4,
    refused = 5,
    history = 6,
    published = 7,
    cosigned = 8,
    holding = 9,
    handover = 10,
    stamped = 11,
    validated = 12,
    pending_requests = 13,
    cards = 14,
    pass = 15,
  };
  Kind kind = Kind::parked;
  std::uint32_t code = 0;                  // refusals only
  std::string reason{};                    // refusals only
  std::vector<frost::Commitment> fresh{};  // public points
  Bytes verdict{};                         // signed verdict, where there is one
};
AnswerLine line_of(const std::optional<node::Answer>& answer);
std::string_view name(AnswerLine::Kind kind);

Bytes encode(const Begin& begin);
Bytes encode(const Reload& reload);
Bytes encode(const Calls& calls);
Bytes encode(const FetchedDocuments& fetched);
Bytes encode(const std::vector<AnswerLine>& answers);
Bytes encode_roots(const std::vector<Bytes>& roots);

// The decoders are strict, and fail with `malformed` or `too_large`.
Result<Begin> decode_begin(ByteView bytes);
Result<Reload> decode_reload(ByteView bytes);
Result<Calls> decode_calls(ByteView bytes);
Result<FetchedDocuments> decode_fetched(ByteView bytes);
Result<std::vector<AnswerLine>> decode_answers(ByteView bytes);
Result<std::vector<Bytes>> decode_roots(ByteView bytes);

}  // namespace quorate::recording
