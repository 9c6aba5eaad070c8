// Who agreed to a proposal or a retirement, and what still waits for the node's operator. What
// writes does so inside a transaction of the caller's.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "platform/sql/database.h"
#include "proto/encoding/labelled.h"

namespace quorate::store {

struct Consent {
  enum class Role : std::uint8_t { administrator = 1, operator_ = 2 };  // as in the database
  Role role;
  std::string person;  // empty: an administrator of other nodes
  Bytes signature;     // SSHSIG blob
};

struct WaitingRow {
  layout::Hash id{};
  std::string what;  // reshare, import, retire, drill
  std::string root;
  Bytes body;  // the proposal, or the retirement
  std::uint64_t not_after = 0;
  bool is_rejected = false;
};

class Consents {
 public:
  explicit Consents(Database& database) : database_(database) {}

  // In the place of those before.
  [[nodiscard]] Status put(const layout::Hash& id, const std::vector<Consent>& consents);
  [[nodiscard]] Result<std::vector<Bytes>> administrators(const layout::Hash& id);

  [[nodiscard]] Result<std::vector<WaitingRow>> waiting();  // the rejected ones too
  [[nodiscard]] Result<std::optional<WaitingRow>> waiting(const layout::Hash& id);
  [[nodiscard]] Status put(const WaitingRow& row);
  // With its consents.
  [[nodiscard]] Status forget_waiting(const layout::Hash& id);

 private:
  Database& database_;
};

}  // namespace quorate::store
