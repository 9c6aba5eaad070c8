#include "node/ceremony/token_keys.h"

#include "crypto/base/plant.h"
#include "platform/sql/database.h"

namespace quorate::node {

using custody::KeyKind;
using store::CeremonyState;
using store::Mark;

namespace {

Mark mark_to_destroy(KeyKind kind) {
  return kind == KeyKind::share ? Mark::share_key_to_destroy : Mark::receive_key_to_destroy;
}

}  // namespace

TokenKeys::TokenKeys(store::Store& store, custody::Custody& custody)
    : store_(store), custody_(custody) {
  if (store.database().server() != nullptr) custody.share_with_replicas();
}

Status TokenKeys::before_making(KeyKind kind, const store::CeremonyRow& row) {
  store::Server* const server = store_.database().server();
  if (server == nullptr) return Done{};
  if (!QUORATE_PLANTED(hello_outside_turn)) QUORATE_CHECK(server->check_lock());
  made_.emplace(Key{kind, row.id}, row.not_after);
  return Done{};
}

Result<std::vector<TokenKeys::Key>> TokenKeys::marked(KeyKind kind) {
  QUORATE_TRY(const std::vector<store::MarkRow> rows, store_.marks().all(mark_to_destroy(kind)));
  std::vector<Key> keys;
  for (const store::MarkRow& row : rows) {
    if (!destroyed_.contains({row.mark, row.ceremony})) keys.emplace_back(kind, row.ceremony);
  }
  return keys;
}

// Whether the key is marked, or was before another replica removed the mark.
Result<bool> TokenKeys::is_useless(const Key& key, bool has_expired) {
  const auto& [kind, ceremony] = key;
  QUORATE_TRY(const std::optional<store::CeremonyRow> row, store_.ceremonies().find(ceremony));
  // The turn of the hello has failed. Until the proposal expires, any replica may take it up again.
  if (!row) return kind == KeyKind::ceremony && has_expired;
  if (row->state == CeremonyState::hello_sent || row->state == CeremonyState::dealt) return false;
  if (kind == KeyKind::ceremony) return true;
  if (row->candidate) return false;
  QUORATE_TRY(const bool is_unknown, store_.marks().has(Mark::share_key_unknown, ceremony));
  QUORATE_TRY(const bool is_forgotten, store_.marks().has(Mark::forgotten, ceremony));
  return !is_unknown && !is_forgotten;
}

// A server shows a commit that no standby has, also one that it has reported as failed, and a failover
// takes that back. It can't take back what was read before a commit that succeeded.
Status TokenKeys::confirm_reads() {
  if (store_.database().server() == nullptr) return Done{};
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  return transaction.commit();
}

Status TokenKeys::destroy(const Key& key) {
  QUORATE_CHECK(custody_.destroy(custody::key_of_ceremony(key.first, key.second)));
  made_.erase(key);
  return Done{};
}

Status TokenKeys::destroy_marked_of(KeyKind kind) {
  QUORATE_TRY(const std::vector<Key> keys, marked(kind));
  if (!keys.empty()) QUORATE_CHECK(confirm_reads());
  Status all = Done{};
  for (const Key& key : keys) {
    Status one = destroy(key);
    if (one) {
      destroyed_.emplace(mark_to_destroy(kind), key.second);
    } else {
      all = std::move(one);
    }
  }
  return all;
}

Status TokenKeys::destroy_made(std::uint64_t now_s) {
  std::vector<Key> keys;
  for (const auto& [key, not_after] : made_) {
    QUORATE_TRY(const bool is_over, is_useless(key, now_s >= not_after));
    if (is_over) keys.push_back(key);
  }
  if (!keys.empty()) QUORATE_CHECK(confirm_reads());
  Status all = Done{};
  for (const Key& key : keys) {
    if (Status one = destroy(key); !one) all = std::move(one);
  }
  return all;
}

void TokenKeys::destroy_marked(std::uint64_t now_s) {
  const Status shares = destroy_marked_of(KeyKind::share);
  const Status others = destroy_marked_of(KeyKind::ceremony);
  const Status made = destroy_made(now_s);
  are_keys_left_ = !shares || !others || !made;
}

Status TokenKeys::unmark_destroyed() {
  for (const auto& [mark, ceremony] : std::exchange(destroyed_, {})) {
    QUORATE_CHECK(store_.marks().remove(mark, ceremony));
  }
  return Done{};
}

}  // namespace quorate::node
