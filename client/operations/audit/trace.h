// Finds out from the ledgers who asked for an artifact, who approved it, and which nodes signed it.

#pragma once

#include "client/operations/audit/ledgers.h"
#include "client/operations/audit/read_artifact.h"
#include "proto/acme/sighting.h"

namespace quorate::operations {

struct TracedVerdict {
  ReadRecord read;
  Persons persons;
  std::string reason;
  ed25519::Point identity;  // of the ledger's node

  const record::Verdict& verdict() const { return std::get<record::Verdict>(read.record.body); }
};

// A node's signed word that it saw the proof for one name of an ACME order.
struct TracedSighting {
  std::string node;
  std::string name;
  acme::Seen seen;

  friend bool operator==(const TracedSighting&, const TracedSighting&) = default;
};

// Of a certificate that was ordered by ACME. It has only what verifies.
struct TracedOrder {
  acme::Account account;
  std::vector<TracedSighting> sightings = {};  // of all ledgers, each once
};

struct ArtifactHistory {
  std::set<record::Hash> requests;
  std::vector<TracedVerdict> decided;  // oldest first
  std::vector<std::string> asked;
  std::vector<std::string> approved;
  std::set<std::string> signers;
  std::optional<TracedOrder> order;
};

struct TraceConclusion {
  std::string text;
  bool is_good = false;  // the ledgers account for the artifact
};

struct Trace {
  Traced traced;
  ArtifactHistory history = {};
  TraceConclusion conclusion = {};
  RootNames roots = {};
  bool is_imported = false;                   // the key of its root existed whole before
  std::vector<audit::Finding> findings = {};  // of the pull
};

// `artifact` comes from read_traced(). Pulls the ledgers first, unless `is_offline`.
[[nodiscard]] CommandResult<Trace> trace_artifact(Client& client, Traced artifact, bool is_offline);

}  // namespace quorate::operations
