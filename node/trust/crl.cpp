// Of which revocation list this node lets a CRL be made.

#include "crypto/base/hex.h"
#include "node/trust/held_trust.h"
#include "node/trust/rows.h"
#include "proto/statement/x509.h"

namespace quorate::node::trust {

namespace {

Result<Bytes> only_newest_list(Rows& rows, const statement::Crl& asked) {
  QUORATE_TRY(std::vector<ListRow> held, rows.lists(asked.list_root));
  if (held.empty())
    return fail(Code::field_not_allowed,
                "this node holds no revocation list of root " + to_hex(asked.list_root) +
                    ": it takes lists of roots that it is a member of, or that its bundle names");
  const std::string number = std::to_string(held.front().number);
  if (held.size() > 1)
    return fail(Code::field_not_allowed, "this node holds two lists of number " + number +
                                             ": `quorate revoke --renew` makes one of both");
  if (held.front().number != asked.number || held.front().document != asked.list_document)
    return fail(Code::field_not_allowed,
                "this node's newest list is " + number + ", and the statement names another");
  return std::move(held.front().payload);
}

// Else all revoked certificates would live again with the first list of a second revocation root.
Status check_has_all_of(Rows& rows, const ListRow& other, const Statement& statement,
                        std::uint64_t now_s) {
  const RootId& list_root = std::get<statement::Crl>(statement.body).list_root;
  QUORATE_TRY(const auto contents, statement::parse_revocation(other.payload));
  for (const RevocationEntry& entry : contents.entries) {
    const auto revoked = certificate_in(entry);
    if (!revoked || revoked->root_id != statement.root_id || entry.until <= now_s) continue;
    QUORATE_TRY(const bool is_there, rows.is_listed(list_root, entry.type, entry.value));
    if (is_there) continue;
    return fail(Code::field_not_allowed, "the list lacks certificate " + to_hex(revoked->serial) +
                                             ", which stands on that of root " +
                                             to_hex(other.root_id) +
                                             ": `quorate revoke --renew` copies it over");
  }
  return Done{};
}

}  // namespace

Result<Bytes> HeldTrust::list_for_crl(const Statement& statement, std::uint64_t now_s) {
  const auto& asked = std::get<statement::Crl>(statement.body);
  Rows rows(*database_);
  QUORATE_TRY(Bytes payload, only_newest_list(rows, asked));
  QUORATE_TRY(const auto list, statement::parse_revocation(payload));
  QUORATE_CHECK(check_fresh(list, now_s));
  QUORATE_TRY(const std::vector<RootId> list_roots, rows.list_roots());
  for (const RootId& list_root : list_roots) {
    if (list_root == asked.list_root) continue;
    QUORATE_TRY(const std::vector<ListRow> others, rows.lists(list_root));
    for (const ListRow& other : others)
      QUORATE_CHECK(check_has_all_of(rows, other, statement, now_s));
  }
  return payload;
}

}  // namespace quorate::node::trust
