#include "client/acme/sql.h"

namespace quorate::front_end {
namespace {

Account account_row(const store::Query& row) {
  return {id_at(row, 0), row.text(1), row.text(2), row.integer(3) != 0, row.text(4)};
}

acme::KeyChange key_change_row(const store::Query& row) { return {row.text(0), row.text(1)}; }

}  // namespace

std::optional<Account> Store::account(const Id& id) {
  return first_of(rows(account_row, "SELECT * FROM accounts WHERE id = ?1", id));
}

std::optional<Account> Store::account_by_key(const Id& thumbprint) {
  return first_of(rows(account_row,
                       "SELECT * FROM accounts"
                       " WHERE id = (SELECT account FROM account_keys WHERE thumbprint = ?1)",
                       thumbprint));
}

void Store::put(const Account& account, const Id& key) {
  write("INSERT OR REPLACE INTO accounts VALUES (?1, ?2, ?3, ?4, ?5)", account.id, account.jwk,
        account.contacts, account.is_deactivated, account.invitation);
  write("INSERT OR IGNORE INTO account_keys VALUES (?1, ?2)", key, account.id);
}

std::optional<acme::KeyChange> Store::change_to(const Id& key) {
  return first_of(rows(key_change_row, "SELECT jwk, jws FROM key_changes WHERE new_key = ?1", key));
}

void Store::add(const acme::KeyChange& change, const Id& new_key) {
  write("INSERT OR IGNORE INTO key_changes VALUES (?1, ?2, ?3)", new_key, change.jwk, change.jws);
}

bool Store::has_url(std::string_view url) {
  return !rows(only_number, "SELECT 1 FROM urls WHERE url = ?1", url).empty();
}

void Store::add_url(std::string_view url) {
  if (!has_url(url)) write("INSERT INTO urls VALUES (?1)", url);
}

std::uint64_t Store::uses_of(std::string_view invitation) {
  return first_of(rows(only_number, "SELECT uses FROM invitation_uses WHERE id = ?1", invitation))
      .value_or(0);
}

std::optional<Invitation> Store::invitation(std::string_view id, std::uint64_t now_s) {
  std::optional<Invitation> found = find_invitation(folder_, id);
  if (!found || now_s >= found->terms.until_s || uses_of(id) >= found->terms.uses) {
    return std::nullopt;
  }
  return found;
}

void Store::use(const Invitation& invitation) {
  write("INSERT INTO invitation_uses VALUES (?1, 1) ON CONFLICT (id) DO UPDATE SET uses = uses + 1",
        invitation.id);
  if (uses_of(invitation.id) >= invitation.terms.uses) used_up_.push_back(invitation.id);
}

void Store::erase_old_invitations(std::uint64_t now_s) {
  for (const std::string& id : invitation_ids(folder_)) {
    const std::optional<Invitation> found = find_invitation(folder_, id);
    if (!found) continue;
    if (now_s >= found->terms.until_s) {
      erase_invitation(folder_, id);
    } else if (uses_of(id) >= found->terms.uses) {
      used_up_.push_back(id);
    }
  }
}

}  // namespace quorate::front_end
