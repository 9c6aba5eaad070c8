#include <algorithm>

#include "client/acme/engine.h"
#include "platform/text/read_json.h"
#include "proto/oidc/jws.h"

namespace quorate::front_end {
namespace {

constexpr std::size_t max_contacts = 10;
constexpr std::size_t max_contact_length = 320;
constexpr std::size_t max_listed_orders = 100;

OrProblem<std::string> contacts_in(const Json& payload, const std::string& otherwise) {
  const Json* contacts = member_of(payload, "contact");
  if (contacts == nullptr) return otherwise;
  const auto is_contact = [](const Json& entry) {
    if (!entry.is_string()) return false;
    const auto& text = entry.get_ref<const std::string&>();
    return text.size() <= max_contact_length &&
           std::ranges::none_of(text, [](unsigned char c) { return c < 0x20 || c == 0x7f; });
  };
  if (!contacts->is_array() || contacts->size() > max_contacts ||
      !std::all_of(contacts->begin(), contacts->end(), is_contact)) {
    return refuse("invalidContact", 400,
                  "`contact` must be a list of at most 10 strings of at most 320 bytes, without "
                  "control characters");
  }
  return contacts->dump();
}

bool is_jwk_of(std::string_view jwk, const acme::AccountKey& key) {
  const Result<acme::AccountKey> parsed = acme::AccountKey::parse(jwk);
  return parsed && parsed->jwk() == key.jwk();
}

std::string orders_ended_reason(const char* detail) {
  return document(unauthorized(detail).value()).dump();
}

}  // namespace

std::string Engine::account_url(const Id& account) const {
  return config_.url + "/acct/" + acme::thumb(account);
}

http::Answer Engine::account_answer(unsigned status, const Account& account, Json body) const {
  body["status"] = account.is_deactivated ? "deactivated" : "valid";
  body["contact"] = json_or_null(account.contacts);
  body["key"] = json_or_null(account.jwk);
  body["orders"] = account_url(account.id) + "/orders";
  http::Answer answer = json_answer(status, body);
  answer.headers.emplace_back("Location", account_url(account.id));
  return answer;
}

Reply Engine::new_account(const Post& post) {
  if (post.account)
    return malformed("the JWS of a newAccount request must have `jwk`, and no `kid`");
  const Json* only_existing = member_of(post.payload, "onlyReturnExisting");
  if (only_existing != nullptr && !only_existing->is_boolean()) {
    return malformed("`onlyReturnExisting` must be true or false");
  }
  const std::optional<Account> known = store_.account_by_key(post.key.account());
  if (known && known->jwk == post.key.jwk()) {
    if (!known->is_deactivated) return account_answer(200, *known);
    return refuse("unauthorized", 401, "the account of this key is deactivated; use a new key");
  }
  if (only_existing != nullptr && only_existing->get<bool>()) {
    return refuse("accountDoesNotExist", 400,
                  "this key has no account, and `onlyReturnExisting` forbids creating one");
  }
  if (known) return unauthorized("this key was replaced and can't be used for an account again");

  Account account{post.key.account(), post.key.jwk(), {}};
  QUORATE_TRY(account.contacts, contacts_in(post.payload, "[]"));
  std::optional<Invitation> invitation;
  if (config_.needs_invitations) {
    QUORATE_TRY(invitation, invitation_for(post));
  }
  QUORATE_CHECK(check_capacity());
  QUORATE_CHECK(charge(accounts_, post, "new accounts"));
  Json body;
  if (invitation) {
    store_.use(*invitation);
    account.invitation = invitation->terms.name;
    body["externalAccountBinding"] = post.payload["externalAccountBinding"];
  }
  store_.put(account, account.id);
  log(Log::Level::info, "new account " + acme::thumb(account.id) + " from " + post.subscriber +
                            (invitation ? ", invited as " + account.invitation : ""));
  return account_answer(201, account, std::move(body));
}

OrProblem<Invitation> Engine::invitation_for(const Post& post) {
  const Json* binding = member_of(post.payload, "externalAccountBinding");
  if (binding == nullptr) {
    return refuse("externalAccountRequired", 400,
                  "a new account needs an invitation: an External Account Binding");
  }
  const Result<jose::Jws> jws = jose::Jws::parse_flattened(binding->dump());
  if (!jws) return malformed("`externalAccountBinding`: " + jws.error().message);
  if (!jws->key_id || jws->nonce || jws->url != post.jws.url) {
    return malformed(
        "`externalAccountBinding` must have `kid`, the request's `url`, and no `nonce`");
  }
  if (jws->algorithm != "HS256" && jws->algorithm != "HS384" && jws->algorithm != "HS512") {
    return malformed("the `alg` of `externalAccountBinding` must be HS256, HS384 or HS512");
  }
  std::optional<Invitation> invitation = store_.invitation(*jws->key_id, now_.unix_s);
  if (!invitation || !jose::verify_mac(*jws, invitation->key.expose())) {
    return unauthorized("the invitation is unknown, used up or expired, or the MAC key is wrong");
  }
  if (!is_jwk_of(jws->payload, post.key)) {
    return unauthorized("`externalAccountBinding` is for another account key");
  }
  return *std::move(invitation);
}

Reply Engine::update_account(const Post& post) {
  Account account = *post.account;
  QUORATE_TRY(account.contacts, contacts_in(post.payload, account.contacts));
  QUORATE_TRY(const std::string status, text_member(post.payload, "status"));
  account.is_deactivated = status == front_end::name(ObjectStatus::deactivated);
  if (account.is_deactivated) {
    store_.end_orders_of(account.id, orders_ended_reason("the account was deactivated"));
    log(Log::Level::info, "account " + acme::thumb(account.id) + " is deactivated");
  }
  if (account.is_deactivated || account.contacts != post.account->contacts) {
    store_.put(account, post.key.account());
  }
  return account_answer(200, account);
}

Reply Engine::list_orders(const Post& post) {
  Json orders = Json::array();
  for (const Id& id : store_.orders_of(post.account->id, max_listed_orders, now_.unix_s)) {
    orders.push_back(config_.url + "/order/" + acme::id_text(id));
  }
  return json_answer(200, {{"orders", orders}});
}

Reply Engine::change_key(const Post& post) {
  const Result<jose::Jws> inner = jose::Jws::parse_flattened(post.jws.payload);
  if (!inner) return malformed("the inner JWS: " + inner.error().message);
  if (inner->url != post.jws.url || inner->key_id) {
    return malformed("the inner JWS must have the `url` of the outer one, and no `kid`");
  }
  QUORATE_TRY(const acme::AccountKey key, embedded_key(*inner));
  const Result<Json> change = jose::parse_object(inner->payload, "the inner payload");
  if (!change) return malformed(change.error().message);
  QUORATE_TRY(const std::string url, text_member(*change, "account"));
  if (url != post.jws.key_id) return malformed("`account` is not the account that signed");
  const Json* old_key = member_of(*change, "oldKey");
  if (old_key == nullptr || !is_jwk_of(old_key->dump(), post.key)) {
    return malformed("`oldKey` is not the account's key");
  }
  if (const std::optional<Account> other = store_.account_by_key(key.account())) {
    if (other->jwk != key.jwk()) {
      return refuse("badPublicKey", 400,
                    "the new key was replaced earlier and can't be used for an account again");
    }
    Refusal conflict = refuse("malformed", 409, "the new key has an account already");
    conflict.value().headers = {{"Location", account_url(other->id)}};
    return conflict;
  }
  // Each key is kept for ever, as an account is.
  QUORATE_CHECK(charge(accounts_, post, "new accounts and keys"));
  Account account = *post.account;
  account.jwk = key.jwk();
  store_.put(account, key.account());
  // A stolen key must be replaceable even if the request is padded or the database is full.
  const std::size_t needed = 2048 + 4 * (post.key.jwk().size() + key.jwk().size());
  if (post.jws.text.size() <= std::min(needed, acme::key_change_limit) && check_capacity())
    store_.add({post.key.jwk(), post.jws.text}, key.account());
  store_.end_orders_of(account.id, orders_ended_reason("the account's key was replaced"));
  log(Log::Level::info,
      "account " + acme::thumb(account.id) + " has the new key " + acme::thumb(key.account()));
  return account_answer(200, account);
}

}  // namespace quorate::front_end
