#include "client/operations/signing/krl_from_home.h"

#include "client/home/held_trust.h"
#include "proto/statement/build_krl.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/root_id.h"

namespace quorate::operations {
namespace {

statement::RootKeys root_keys(const home::HeldTrust& held) {
  statement::RootKeys keys;
  if (!held.chain() || held.chain()->links().empty()) return keys;
  for (const statement::TrustRoot& root : held.chain()->links().back().contents.roots) {
    if (const auto id = root.root_id()) keys.insert_or_assign(*id, *root.key);
  }
  return keys;
}

}  // namespace

Result<Bytes> build_krl(const home::Home& home, const statement::Statement& statement) {
  QUORATE_TRY(const home::HeldTrust held, home::HeldTrust::open(home));
  QUORATE_TRY(const auto list, home::read_list(held.list_of(statement.root_id)));
  if (!list) {
    return fail(Code::field_not_allowed, "there is no revocation list here to make a KRL of");
  }
  return statement::krl_of(statement, list->payload, root_keys(held));
}

}  // namespace quorate::operations
