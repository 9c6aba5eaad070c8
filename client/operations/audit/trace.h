// Finds out from the ledgers who asked for an artifact, who approved it, and which nodes signed it.

#pragma once

#include <optional>
#include <string>

#include "client/operations/audit/ledgers.h"
#include "client/operations/base/client.h"
#include "client/operations/releases/release_output.h"
#include "proto/acme/evidence.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

// Reads from an artifact or a request which bytes were signed, and by which root. Opens no ledger.

struct Traced {
  std::string what;  // `SSH user certificate`, `file signature`
  ledger::Hash root_id;
  ledger::Hash document;
  std::optional<ledger::Hash> request_id;           // of a request; an artifact does not have it
  std::string problem;                              // the signature that does not hold; else empty
  ReleaseSignatures unattributed = {};              // of a release, in the place of all above
  std::optional<ledger::Hash> first_document = {};  // minisign's first of two
  // Of X.509, where only the pinned root says whose it is, or what a request's document is.
  Bytes x509_document = {};
  std::optional<statement::Statement> x509_statement = {};
  std::string names = {};  // that it certifies
  std::optional<statement::Statement> openpgp_statement =
      {};                   // its document depends on the root, too
  bool is_package = false;  // what else a root for rpm has signed is a repomd.xml
};

// `of` is the signed file for a detached signature; by default it is the signature's name without
// `.sig`. Fails with `usage` for an unknown format, or if the signed file is missing.
CommandResult<Traced> read_traced(const Path& file, const std::optional<Path>& of);

struct TracedVerdict {
  ReadRecord read;
  Persons persons;
  std::string reason;
  ed25519::Point identity;  // of the ledger's node

  const ledger::Verdict& verdict() const { return std::get<ledger::Verdict>(read.record.body); }
};

// A node's signed word that it saw the proof for one name of an ACME order.
struct TracedValidation {
  std::string node;
  std::string name;
  acme::Seen seen;

  friend bool operator==(const TracedValidation&, const TracedValidation&) = default;
};

// Of a certificate that was ordered by ACME. It has only what verifies.
struct TracedOrder {
  acme::Account account;
  std::vector<TracedValidation> results = {};  // of all ledgers, each once
};

struct ArtifactHistory {
  std::set<ledger::Hash> requests;
  std::vector<TracedVerdict> decided;  // oldest first
  std::vector<std::string> requesters;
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
CommandResult<Trace> trace_artifact(Client& client, Traced artifact, bool is_offline);

}  // namespace quorate::operations
