#include "platform/sql/database.h"

namespace quorate::sql {

Bytes Query::blob(int column) const {
  const ByteView bytes = view(column);
  return Bytes(bytes.begin(), bytes.end());
}

std::string Query::text(int column) const { return std::string(text_of(view(column))); }

Status Database::begin() {
  if (watch_ != nullptr) QUORATE_CHECK(watch_->before_begin());
  QUORATE_CHECK(begin_transaction());
  is_open_ = true;
  ++begun_;
  return Done{};
}

Status Database::commit() {
  Status committed = watch_ != nullptr ? watch_->before_commit() : Status(Done{});
  if (committed) {
    committed = commit_transaction();
  } else {
    roll_back_transaction();
  }
  is_open_ = false;
  if (!committed) {
    ++rolled_back_;
    if (watch_ != nullptr) watch_->commit_failed(committed.error());
    return committed;
  }
  // The watch hears of every commit that stands, whatever else fails.
  Status settled = after_transaction();
  if (watch_ != nullptr) QUORATE_CHECK(watch_->after_commit());
  return settled;
}

void Database::roll_back() {
  ++rolled_back_;
  is_open_ = false;
  roll_back_transaction();
}

}  // namespace quorate::sql
