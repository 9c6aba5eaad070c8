// What a node keeps of releases: which name has which content, the statements that it approved, and its
// roots' own certificates, OpenPGP's or X.509's. Writes are inside a transaction of the caller's.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "platform/sql/database.h"

namespace quorate::store {

struct ReleasedName {
  std::string content;    // that was approved last
  std::uint64_t since_s;  // the first approval, of whatever content
};

struct KeptStatement {
  Bytes statement;
  Bytes first;  // minisign's, where the request id is that of the comment
};

class Releases {
 public:
  using Id = ByteArray<32>;
  explicit Releases(Database& database) : database_(database) {}

  Result<std::optional<ReleasedName>> find_name(const Id& root, const std::string& name);
  // A name that is there keeps its time.
  Status put_name(const Id& root, const std::string& name, const ReleasedName& released);
  // What another member knows. The earlier time counts. If the contents differ, the name is left
  // with one that no release has.
  Status merge_name(const Id& root, const std::string& name, const ReleasedName& released);
  // Ascending.
  Result<std::vector<std::pair<std::string, ReleasedName>>> names(const Id& root);

  // Also those of certificates, which stand among the texts; but not those in the archive.
  Result<std::optional<KeptStatement>> find_statement(const Id& request);
  Status put_statement(const Id& request, const KeptStatement& stored);
  // Whether there was one.
  Result<bool> erase_statement(const Id& request);

  // Empty: there is none.
  Result<Bytes> certificate(const Id& root);
  Status put_certificate(const Id& root, ByteView certificate);
  // The signed chain of an X.509 root. Empty: there is none.
  Result<Bytes> chain(const Id& root);
  Status put_chain(const Id& root, ByteView chain);

 private:
  Database& database_;
};

}  // namespace quorate::store
