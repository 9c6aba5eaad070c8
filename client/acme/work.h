// What is under way with the nodes. It lives in memory alone: after a crash validations and
// issuances begin again from the store, and the client of an opening orders again.

#pragma once

#include "client/acme/config.h"
#include "client/acme/order.h"
#include "client/acme/timers.h"

namespace quorate::front_end {

// One member's part in an opening. While it has neither stamp nor refusal, it is waited for.
struct Stamper {
  Member member;
  std::optional<ed25519::Signature> stamp = {};
  acme::Methods methods = 0;
  std::uint8_t views = 0;
  std::optional<NodeSaid> said = {};
};

// A new order, while the nodes of one root after the other are asked to stamp it.
struct Opening {
  CallId call = 0;
  const Profile* profile = nullptr;
  OrderRow row;
  acme::Terms terms;
  std::uint64_t wanted_end_s = 0;  // the terms' end is sooner if the root's chain is
  std::size_t next_source = 0;
  std::size_t threshold = 0;
  std::vector<Stamper> stampers;
  std::uint64_t deadline_ms = 0;
  bool is_settled = false;            // the rest can't change the outcome, and get a little longer
  std::vector<NodeSaid> said_before;  // at the roots that were given up
};

// One witness's part in a validation.
struct Looker {
  enum class Step { queued, asked, resting, saw, gave_up };

  NodeKey node;
  std::string name;
  std::uint8_t views;
  Step step = Step::queued;
  std::optional<std::uint64_t> first_asked_ms = {};
  std::uint64_t again_ms = 0;  // while it rests
  std::size_t misses = 0;      // how often it looked and found no proof
  std::optional<NodeSaid> said = {};
  acme::Sighting sighting = {};
};

// A challenge that was answered.
struct Validation {
  Id order;
  std::uint8_t place;
  acme::Method method;
  std::string root;
  std::size_t threshold;
  std::string subscriber;
  std::vector<Looker> lookers = {};
  std::optional<CallId> call = {};  // waits for the outcome, until `answer_ms`
  std::uint64_t answer_ms = 0;
  std::optional<std::uint64_t> closes_ms = {};  // once enough have seen it
};

// How often each node, by its name, did not sign an order.
using Failures = std::map<std::string, std::size_t>;

// An order that is being signed.
struct Issuance {
  AskSignature ask;  // without its number and timeout
  ssh::PublicKey root_key;
  CertificateRow certificate;  // without `der`
  std::optional<CallId> call = {};
  std::uint64_t answer_ms = 0;
  std::uint64_t deadline_ms = 0;
  std::optional<std::uint64_t> ask_ms = {};  // none while an ask is out
  std::vector<NodeSaid> said = {};
  Failures failures = {};
};

// For whom an ask is out.
struct Asker {
  Subject subject;
  std::uint64_t number;
  NodeKey node = {};
  std::string subscriber = {};  // of a look
};

}  // namespace quorate::front_end
