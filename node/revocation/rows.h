// The tables of this module, and nothing but reading and writing them. Inside node/revocation only.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "platform/sql/database.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/statement.h"
#include "proto/statement/trust_bundle.h"

namespace quorate::revocation {

using statement::Hash;
using statement::RevocationEntry;
using statement::RevocationType;
using statement::RootId;

struct ListRow {
  RootId root_id{};
  std::uint64_t number = 0;
  Hash document{};
  std::string list;
  std::uint64_t issued = 0;
  std::uint64_t next_update = 0;
  Bytes payload;
  Bytes signature;
};

// A revocation root that a hand-over or the operator has named.
struct TrustedRootRow {
  RootId root_id{};
  Bytes key;  // an SSH public key
  bool is_forgotten = false;
};

struct BundleRow {
  std::uint64_t version = 0;
  Hash hash{};
  std::uint64_t expires = 0;
  std::string list;    // whose revocation list counts
  RootId list_root{};  // and who signs it
  Bytes payload;
  std::vector<Bytes> signatures;
};

struct EntryRow {
  RevocationEntry entry;
  std::uint64_t listed = 0;  // 0: on no held list
};

class Rows {
 public:
  explicit Rows(sql::Database& database) : database_(database) {}

  Status create_tables();

  // --- lists

  // Of which there are lists or entries.
  Result<std::vector<RootId>> list_roots();
  // Those of the root's newest number, and the older ones that are kept.
  Result<std::vector<ListRow>> lists(const RootId& root_id);
  Result<std::vector<ListRow>> retained_lists(const RootId& root_id);
  Result<ListRow> list(const RootId& root_id, const Hash& document);  // of either
  Status put_list(const ListRow& row, const std::vector<RevocationEntry>& entries);
  Status put_retained_list(const ListRow& row);
  // Moves the lists that this number has overtaken to the kept ones.
  Status keep_older_lists(const RootId& root_id, std::uint64_t number);
  Status drop_retained_list(const RootId& root_id, const Hash& document);
  Status drop_lists(const RootId& root_id);  // all, and their name

  // The name of a root's list 1, once there was one.
  Result<std::optional<std::string>> list_name(const RootId& root_id);
  Status put_list_name(const RootId& root_id, const std::string& list);

  // The number of the list that the operator kept when he last dropped the others; else 0.
  Result<std::uint64_t> freed_up_to(const RootId& root_id);
  Status put_freed_up_to(const RootId& root_id, std::uint64_t number);

  // The entries of the newest lists once more, for older releases that open this database: they
  // look up nothing else. `listed` is the list's number.
  Result<std::vector<EntryRow>> entries(const RootId& root_id);
  Status put_entries(const RootId& root_id, const std::vector<RevocationEntry>& entries,
                     std::uint64_t listed);
  // What older releases remember of lists that they only approved.
  Status drop_approved_entries();

  Result<std::vector<Hash>> batch_hashes();
  Result<std::optional<Bytes>> batch(const Hash& hash);
  Status put_batch(const Hash& hash, ByteView batch);
  Status drop_batch(const Hash& hash);

  Result<std::vector<TrustedRootRow>> trusted();
  Status put_trusted(const TrustedRootRow& row);

  // --- bundles
  Result<std::vector<std::uint64_t>> bundle_versions();  // ascending
  Result<std::optional<BundleRow>> newest_bundle();
  Result<std::optional<BundleRow>> bundle(std::uint64_t version);
  Status put_bundle(const BundleRow& row);
  Status drop_bundles_from(std::uint64_t version);

  Result<std::optional<Hash>> approved_bundle(std::uint64_t version);
  Status put_approved_bundle(std::uint64_t version, const Hash& hash);
  Status drop_approved_bundle(std::uint64_t version);
  Status drop_approved_bundles_from(std::uint64_t version);

  // The lowest version of which two payloads were seen.
  Result<std::optional<std::uint64_t>> split();
  Status put_split(const BundleRow& other);
  // The other one of this version: payload and signatures only.
  Result<std::optional<BundleRow>> split_bundle(std::uint64_t version);
  Status drop_splits_from(std::uint64_t version);

  // What the operator named as the chain's first.
  Result<std::optional<Hash>> trusted_bundle();
  Status put_trusted_bundle(const Hash& hash);

 private:
  sql::Database& database_;
};

}  // namespace quorate::revocation
