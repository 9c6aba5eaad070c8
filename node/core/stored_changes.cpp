#include "node/core/stored_changes.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "proto/encoding/layout.h"

namespace quorate::node {
namespace {

constexpr std::uint64_t chain_row = 0;
constexpr std::uint64_t changes_per_page = 256;

Unexpected<Error> damaged_changes(const std::string& reason) {
  return fail(Code::io, "the stored changes of people and policy are damaged: " + reason +
                            "; replace the node, and never restore its database from a backup");
}

}  // namespace

std::string StoredChanges::row_name(std::uint64_t number) const {
  return "change/" + to_hex(set_.root()) + "/" + to_hex(encoding::Writer().u64(number).bytes());
}

void StoredChanges::remember(changes::VerifiedChange verified) {
  chain_ = encoding::hash("change-chain", {chain_, verified.id});
  for (const changes::Entry& entry : verified.entries) changed_names_.insert(entry.name);
  set_.add(std::move(verified));
}

Status StoredChanges::read_later_rows() {
  for (std::uint64_t last = set_.size();; last += changes_per_page) {
    QUORATE_TRY(
        const std::vector<Bytes> rows,
        store_.database().all(sql::row_of<Bytes>,
                              "SELECT value FROM fact WHERE name > ?1 AND name <= ?2 ORDER BY name",
                              row_name(last), row_name(last + changes_per_page)));
    for (const Bytes& row : rows) {
      const Result<changes::Pack> pack = changes::decode_pack(row);
      auto verified = pack ? set_.verify(*pack) : Unexpected(pack.error());
      if (!verified) return damaged_changes(verified.error().message);
      for (changes::VerifiedChange& change : *verified) remember(std::move(change));
    }
    if (rows.size() < changes_per_page) return Done{};
  }
}

Status StoredChanges::read() {
  QUORATE_TRY(const std::optional<Bytes> stored, store_.fact(row_name(chain_row)));
  const auto is_current = [&] {
    return stored ? std::ranges::equal(*stored, chain_) : set_.size() == 0;
  };
  if (stored && is_current()) return Done{};
  QUORATE_CHECK(read_later_rows());
  if (is_current()) return Done{};
  // Memory may hold a change whose transaction was rolled back, so reload everything.
  set_ = changes::ChangeSet(set_.root());
  chain_ = {};
  changed_names_ = {changes::policy_name};
  QUORATE_CHECK(read_later_rows());
  if (is_current()) return Done{};
  return damaged_changes("a row is missing");
}

Status StoredChanges::add(std::vector<changes::VerifiedChange> verified) {
  for (changes::VerifiedChange& change : verified) {
    const encoding::Hash id = change.id;
    remember(std::move(change));
    QUORATE_CHECK(store_.put_fact(row_name(set_.size()), set_.packs({id}).front()));
  }
  return store_.put_fact(row_name(chain_row), chain_);
}

}  // namespace quorate::node
