// Stores what a node must remember about signed software releases: the content that it approved for
// each release name, so that policy can refuse other content under that name, and the approved
// statements. It also stores the roots' own OpenPGP or X.509 certificates.
//
// All writes must run inside the caller's transaction.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "platform/sql/database.h"

namespace quorate::store {

struct ReleasedName {
  std::string content;    // Identifies the most recently approved content.
  std::uint64_t since_s;  // When the name was first approved, with any content.
};

struct StoredStatement {
  Bytes statement;
  // For a request to sign a minisign trusted comment, the first signature, which covers the file.
  Bytes first;
};

class Releases {
 public:
  using Id = ByteArray<32>;
  explicit Releases(sql::Database& database) : database_(database) {}

  Result<std::optional<ReleasedName>> find_name(const Id& root, const std::string& name);
  // Sets the content of a name. An existing name keeps its original `since_s`.
  Status put_name(const Id& root, const std::string& name, const ReleasedName& released);
  // Merges an entry from another member's hand-over. The earlier `since_s` wins. If the contents
  // conflict, the content becomes "in doubt", which matches no release.
  Status merge_name(const Id& root, const std::string& name, const ReleasedName& released);
  // Returns all of the root's released names, in ascending order.
  Result<std::vector<std::pair<std::string, ReleasedName>>> names(const Id& root);

  // Looks up an approved statement by request id. This also finds the statements of certificates,
  // which `Texts` stores, but does not search the archive.
  Result<std::optional<StoredStatement>> find_statement(const Id& request);
  Status put_statement(const Id& request, const StoredStatement& stored);
  // Erases a statement that `put_statement()` stored. Returns true if it existed.
  Result<bool> erase_statement(const Id& request);

  // Returns the root's own certificate, or empty bytes if none is stored.
  Result<Bytes> certificate(const Id& root);
  Status put_certificate(const Id& root, ByteView certificate);
  // Returns the signed chain of an X.509 root, or empty bytes if none is stored.
  Result<Bytes> chain(const Id& root);
  Status put_chain(const Id& root, ByteView chain);

 private:
  sql::Database& database_;
};

}  // namespace quorate::store
