// The driver's side of queries. They outlive connections, each of which prepares a text at its first use.

#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "platform/postgres/rows.h"
#include "platform/postgres/sql_text.h"
#include "platform/sql/database.h"

namespace quorate::store::postgres {

class Driver;

// One text, and as many statements as were ever in use with it at once.
class KnownText {
 public:
  KnownText(Driver& driver, std::string_view sql);
  KnownText(const KnownText&) = delete;
  KnownText& operator=(const KnownText&) = delete;
  ~KnownText();

  Query use();

 private:
  class Bound;

  Driver& driver_;
  SqlText text_;
  std::vector<std::unique_ptr<Bound>> statements_;
};

}  // namespace quorate::store::postgres
