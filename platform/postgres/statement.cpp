#include "platform/postgres/statement.h"

#include <sodium/utils.h>

#include <algorithm>
#include <optional>

#include "platform/postgres/driver.h"

namespace quorate::store::postgres {

class KnownText::Bound final : public Statement {
 public:
  Bound(Driver& driver, const SqlText& text)
      : driver_(driver),
        text_(text),
        parameters_(text.parameters.size()),
        copies_(text.parameters.size()) {}

  // Whether it was free.
  bool take() { return !std::exchange(is_in_use_, true); }

  void bind_blob(int parameter, ByteView blob, Keeping keeping) override {
    bind(parameter, {Type::bytea, false, blob}, keeping);
  }
  void bind_text(int parameter, std::string_view text) override {
    bind(parameter, {Type::bytea, false, bytes_of(text)}, Keeping::copy);
  }
  void bind_integer(int parameter, std::int64_t integer) override {
    const ByteArray<8> bytes = as_bigint(integer);
    bind(parameter, {Type::bigint, false, bytes}, Keeping::copy);
  }
  void bind_null(int parameter) override {
    if (const auto place = place_of(parameter)) clear(*place);
  }

  Result<bool> step() override {
    if (!rows_) {
      QUORATE_TRY(Rows rows, driver_.ask(text_, parameters_));
      QUORATE_CHECK(rows.check_types());
      rows_ = std::move(rows);
    }
    if (++row_ < rows_->size()) return true;
    reset();
    return false;
  }
  Status run() override {
    reset();
    return driver_.tell(text_, parameters_);
  }
  Result<std::uint64_t> run_and_count() override {
    reset();
    QUORATE_TRY(const Rows rows, driver_.ask(text_, parameters_));
    return rows.changed();
  }
  void reset() override {
    rows_.reset();
    row_ = -1;
  }

  ByteView view(int column) const override {
    return rows_ ? rows_->view(row_, column) : ByteView();
  }
  std::int64_t integer(int column) const override {
    return rows_ ? rows_->integer(row_, column) : 0;
  }
  bool is_null(int column) const override { return !rows_ || rows_->is_null(row_, column); }

  void release() override {
    reset();
    for (std::size_t place = 0; place < parameters_.size(); ++place) clear(place);
    is_in_use_ = false;
  }

 private:
  // None: the text leaves that number out.
  std::optional<std::size_t> place_of(int parameter) const {
    const auto found = std::ranges::find(text_.parameters, parameter);
    if (found == text_.parameters.end()) return std::nullopt;
    return static_cast<std::size_t>(found - text_.parameters.begin());
  }

  void bind(int parameter, Parameter value, Keeping keeping) {
    const std::optional<std::size_t> place = place_of(parameter);
    if (!place) return;
    if (keeping == Keeping::copy) {
      copies_[*place].assign(value.bytes.begin(), value.bytes.end());
      value.bytes = copies_[*place];
    }
    parameters_[*place] = value;
  }

  // The type stays, so that a NULL needs no prepared statement of its own. The value may be a sealed key.
  void clear(std::size_t place) {
    parameters_[place].is_null = true;
    parameters_[place].bytes = {};
    Bytes& copy = copies_[place];
    if (!copy.empty()) sodium_memzero(copy.data(), copy.size());
    copy.clear();
    if (copy.capacity() > most_kept_bytes) copy.shrink_to_fit();
  }

  static constexpr std::size_t most_kept_bytes = 4096;

  Driver& driver_;
  const SqlText& text_;
  std::vector<Parameter> parameters_;
  std::vector<Bytes> copies_;
  std::optional<Rows> rows_;
  int row_ = -1;
  bool is_in_use_ = false;
};

KnownText::KnownText(Driver& driver, std::string_view sql)
    : driver_(driver), text_(SqlText::read(sql)) {}

KnownText::~KnownText() = default;

Query KnownText::use() {
  for (const std::unique_ptr<Bound>& statement : statements_) {
    if (statement->take()) return Query(*statement);
  }
  statements_.push_back(std::make_unique<Bound>(driver_, text_));
  statements_.back()->take();
  return Query(*statements_.back());
}

}  // namespace quorate::store::postgres
