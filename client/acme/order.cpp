#include "client/acme/order.h"

#include <algorithm>

#include "platform/text/calendar.h"
#include "platform/text/read_json.h"

namespace quorate::front_end {
namespace {

Result<ValidationResults> decode_results(ByteView bytes) {
  encoding::Reader in(bytes);
  ValidationResults results;
  while (in.left() > 0) {
    QUORATE_TRY(const NodeKey node, in.array<32>("node"));
    QUORATE_TRY(results[node], acme::read_validation_result(in));
  }
  return results;
}

ObjectStatus authorization_status(State state, bool has_ended) {
  switch (state) {
    case State::pending:
    case State::processing: return has_ended ? ObjectStatus::expired : ObjectStatus::pending;
    case State::valid: return has_ended ? ObjectStatus::expired : ObjectStatus::valid;
    case State::invalid: return ObjectStatus::invalid;
    case State::deactivated: return ObjectStatus::deactivated;
  }
  return ObjectStatus::invalid;
}

ObjectStatus challenge_status(const AuthorizationRow& row, acme::Method method) {
  if (row.method != static_cast<std::uint8_t>(method)) return ObjectStatus::pending;
  if (row.state == State::processing) return ObjectStatus::processing;
  return row.validated_s != 0 ? ObjectStatus::valid : ObjectStatus::invalid;
}

// Clients look for the text that they sent, with its capitals.
std::string spelt_as_sent(const OrderRow& order, const x509::Name& name) {
  for (const Json& sent : json_or_null(order.identifiers)) {
    std::string value = sent.value("value", "");
    if (acme::name_of_identifier(sent.value("type", ""), value) == name) return value;
  }
  return x509::text(name);
}

http::Answer answer_to_poll(const Json& body) {
  http::Answer answer = json_answer(200, body);
  const Json& status = body["status"];
  if (status == name(ObjectStatus::pending) || status == name(ObjectStatus::processing))
    answer.headers.emplace_back("Retry-After", "1");
  return answer;
}

}  // namespace

std::optional<std::size_t> enough_of(std::vector<std::uint8_t> views, std::size_t threshold) {
  if (threshold == 0 || views.size() < threshold) return std::nullopt;
  std::sort(views.begin(), views.end());
  return std::max<std::size_t>(views[threshold - 1], threshold);
}

bool suffice(const std::vector<std::uint8_t>& views, std::size_t threshold) {
  const std::optional<std::size_t> enough = enough_of(views, threshold);
  return enough && views.size() >= *enough;
}

Bytes encode_results(const ValidationResults& results) {
  encoding::Writer out;
  for (const auto& [node, result] : results) acme::write(out.raw(node), result);
  return std::move(out).bytes();
}

std::optional<StoredOrder> load_order(Store& store, const Id& id) {
  std::optional<OrderRow> row = store.order(id);
  if (!row) return std::nullopt;
  Result<acme::Order> order = acme::decode_order(row->order);
  if (!order || order->stamps.size() != row->views.size()) return std::nullopt;
  std::vector<AuthorizationRow> authorizations;
  for (std::size_t index = 0; index < order->terms.names.size(); ++index) {
    authorizations.push_back({id, static_cast<std::uint8_t>(index)});
  }
  for (AuthorizationRow& stored : store.authorizations(id)) {
    const std::size_t index = stored.name_index;
    if (index < authorizations.size()) authorizations[index] = std::move(stored);
  }
  return StoredOrder{*std::move(row), *std::move(order), std::move(authorizations)};
}

ObjectStatus StoredOrder::status(std::uint64_t now_s) const {
  if (row.state == State::valid) return ObjectStatus::valid;
  if (row.state == State::processing) return ObjectStatus::processing;
  if (row.state != State::pending || now_s >= row.ends_s) return ObjectStatus::invalid;
  const bool is_ready = std::all_of(
      authorizations.begin(), authorizations.end(),
      [](const AuthorizationRow& authorization) { return authorization.state == State::valid; });
  return is_ready ? ObjectStatus::ready : ObjectStatus::pending;
}

std::vector<OrderValidation> StoredOrder::complete_validations() const {
  std::vector<OrderValidation> found;
  for (std::size_t i = 0; i < order.stamps.size(); ++i) {
    found.push_back({{order.stamps[i].node, {}}, row.views[i]});
  }
  for (const AuthorizationRow& authorization : authorizations) {
    if (authorization.state != State::valid) continue;
    const ValidationResults seen =
        decode_results(authorization.results).value_or(ValidationResults());
    std::erase_if(found, [&](const OrderValidation& source) {
      return !seen.contains(source.validation.node);
    });
    for (OrderValidation& source : found)
      source.validation.results.push_back(seen.at(source.validation.node));
  }
  return found;
}

bool StoredOrder::offers(std::size_t index, acme::Method method) const {
  return acme::has(row.methods & acme::methods_for(order.terms.names[index]), method);
}

Json identifier_of(const x509::Name& name) {
  return {{"type", name.type == x509::NameType::address ? "ip" : "dns"},
          {"value", x509::text(name)}};
}

http::Answer json_answer(unsigned status, const Json& body) {
  return {status, "application/json", body.dump(-1, ' ', false, Json::error_handler_t::replace)};
}

std::string Documents::authorization_url(const StoredOrder& order, std::size_t index) const {
  return url + "/authz/" + acme::id_text(order.row.id) + "/" + std::to_string(index);
}

http::Answer Documents::order(const StoredOrder& order) const {
  const std::string id = acme::id_text(order.row.id);
  Json body = json_or_null(order.row.echo);
  body["status"] = front_end::name(order.status(now_s));
  body["expires"] = text::rfc3339(order.row.ends_s);
  body["profile"] = order.row.profile;
  body["identifiers"] = json_or_null(order.row.identifiers);
  body["finalize"] = url + "/finalize/" + id;
  Json authorizations;
  for (std::size_t index = 0; index < order.authorizations.size(); ++index) {
    authorizations.push_back(authorization_url(order, index));
  }
  if (order.row.state == State::valid) body["certificate"] = url + "/cert/" + id;
  if (order.row.state == State::invalid) body["error"] = json_or_null(order.row.problem);
  http::Answer answer = answer_to_poll(body);
  // acme.sh expects no other list after this one.
  answer.body.insert(answer.body.size() - 1, R"(,"authorizations":)" + authorizations.dump());
  answer.headers.emplace_back("Location", url + "/order/" + id);
  return answer;
}

Json Documents::challenge_object(const StoredOrder& order, std::size_t index,
                                 acme::Method method) const {
  const AuthorizationRow& row = order.authorizations[index];
  const ObjectStatus status = challenge_status(row, method);
  Json body = {{"type", acme::name(method)},
               {"url", url + "/chall/" + acme::id_text(order.row.id) + "/" + std::to_string(index) +
                           "/" + std::string(acme::name(method))},
               {"status", front_end::name(status)}};
  if (method == acme::Method::dns_persist_01) {
    body["issuer-domain-names"] = Json::array({identity});
    body["accounturi"] = url + "/acct/" + acme::thumb(order.order.terms.account);
  }
  // Also where it has no use: Ansible and Ruby's client fail on any challenge without one.
  body["token"] = acme::token(order.row.id, index);
  if (status == ObjectStatus::valid) body["validated"] = text::rfc3339(row.validated_s);
  if (status == ObjectStatus::invalid && !row.problem.empty())
    body["error"] = json_or_null(row.problem);
  return body;
}

http::Answer Documents::challenge(const StoredOrder& order, std::size_t index,
                                  acme::Method method) const {
  http::Answer answer = answer_to_poll(challenge_object(order, index, method));
  answer.headers.emplace_back("Link", "<" + authorization_url(order, index) + ">;rel=\"up\"");
  return answer;
}

http::Answer Documents::authorization(const StoredOrder& order, std::size_t index) const {
  const AuthorizationRow& row = order.authorizations[index];
  const x509::Name& name = order.order.terms.names[index];
  Json body = {
      {"status", front_end::name(authorization_status(row.state, now_s >= order.row.ends_s))},
      {"expires", text::rfc3339(order.row.ends_s)},
      {"identifier", identifier_of(name)},
      {"challenges", Json::array()}};
  body["identifier"]["value"] =
      spelt_as_sent(order.row, name).substr(acme::is_wildcard(name) ? 2 : 0);
  if (acme::is_wildcard(name)) body["wildcard"] = true;
  // Once it is decided, only the challenge that decided it is shown.
  const bool shows_all = row.method == 0 || row.state == State::processing;
  for (const acme::Method method : acme::all_methods) {
    if (shows_all ? order.offers(index, method) : row.method == static_cast<std::uint8_t>(method)) {
      body["challenges"].push_back(challenge_object(order, index, method));
    }
  }
  return answer_to_poll(body);
}

}  // namespace quorate::front_end
