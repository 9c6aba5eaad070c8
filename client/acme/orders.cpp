#include "client/acme/sql.h"

namespace quorate::front_end {
namespace {

constexpr std::uint64_t order_kept_s = 86'400;  // after its end

OrderRow order_row(const store::Query& row) {
  return {.id = id_at(row, 1),
          .account = id_at(row, 2),
          .order = row.blob(5),
          .profile = row.text(6),
          .identifiers = row.text(7),
          .echo = row.text(8),
          .subscriber = row.text(9),
          .views = row.blob(10),
          .methods = number_at<std::uint32_t>(row, 12),
          .ends_s = number_at(row, 3),
          .state = number_at<State>(row, 4),
          .problem = row.text(13),
          .jwk = row.text(11),
          .jws = row.text(14),
          .serial = row.blob(15)};
}

AuthorizationRow authorization_row(const store::Query& row) {
  return {.order = id_at(row, 0),
          .place = number_at<std::uint8_t>(row, 2),
          .method = number_at<std::uint8_t>(row, 3),
          .state = number_at<State>(row, 4),
          .validated_s = number_at(row, 5),
          .problem = row.text(6),
          .sightings = row.blob(7)};
}

}  // namespace

std::optional<OrderRow> Store::order(const Id& id) {
  return first_of(rows(order_row, "SELECT * FROM orders WHERE id = ?1", id));
}

void Store::put(const OrderRow& order) {
  write(
      "INSERT INTO orders VALUES"
      " (NULL, ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15)"
      " ON CONFLICT (id) DO UPDATE SET state = ?4, jwk = ?11, problem = ?13, jws = ?14, serial = "
      "?15",
      order.id, order.account, order.ends_s, order.state, order.order, order.profile,
      order.identifiers, order.echo, order.subscriber, order.views, order.jwk, order.methods,
      order.problem, order.jws, order.serial);
}

std::vector<Id> Store::orders_of(const Id& account, std::size_t most, std::uint64_t now_s) {
  return rows(only_id,
              "SELECT id FROM (SELECT number, id, state, ends FROM orders WHERE account = ?1"
              " ORDER BY number DESC LIMIT ?2) WHERE state IN (1, 2) OR (state = 0 AND ends > ?3)"
              " ORDER BY number DESC",
              account, most, now_s);
}

void Store::end_orders_of(const Id& account, const std::string& problem) {
  write(
      "UPDATE orders INDEXED BY orders_pending SET state = 3, problem = ?2"
      " WHERE account = ?1 AND state = 0",
      account, problem);
}

std::vector<Id> Store::processing_orders() {
  return rows(only_id,
              "SELECT id FROM orders INDEXED BY orders_processing WHERE state = 1 ORDER BY number");
}

std::vector<AuthorizationRow> Store::authorizations(const Id& order) {
  return rows(authorization_row,
              "SELECT o.id, a.* FROM orders o JOIN authorizations a ON a.order_number = o.number"
              " WHERE o.id = ?1 ORDER BY a.place",
              order);
}

void Store::put(const AuthorizationRow& authorization) {
  write(
      "INSERT OR REPLACE INTO authorizations"
      " SELECT number, ?2, ?3, ?4, ?5, ?6, ?7 FROM orders WHERE id = ?1",
      authorization.order, authorization.place, authorization.method, authorization.state,
      authorization.validated_s, authorization.problem, authorization.sightings);
}

std::vector<AuthorizationRow> Store::processing_authorizations() {
  return rows(authorization_row,
              "SELECT o.id, a.* FROM authorizations a INDEXED BY authorizations_processing"
              " CROSS JOIN orders o ON a.order_number = o.number WHERE a.state = 1"
              " ORDER BY a.order_number, a.place");
}

bool Store::sweep_orders(std::uint64_t now_s) {
  const std::vector<std::uint64_t> over =
      rows(only_number, "SELECT number FROM orders WHERE ends <= ?1 ORDER BY ends LIMIT ?2",
           now_s - std::min(now_s, order_kept_s), rows_per_sweep);
  for (const std::uint64_t number : over) {
    write("DELETE FROM authorizations WHERE order_number = ?1", number);
    write("DELETE FROM orders WHERE number = ?1", number);
  }
  return !over.empty();
}

}  // namespace quorate::front_end
