#include <algorithm>

#include "client/acme/engine.h"
#include "platform/text/calendar.h"
#include "platform/text/read_json.h"
#include "platform/text/strings.h"

namespace quorate::front_end {
namespace {

constexpr std::uint64_t stamps_wait_ms = 5'000;
constexpr std::uint64_t last_stamps_wait_ms = 1'000;
// A client that asks for the profile's whole validity has a clock of its own.
constexpr std::uint64_t clock_slack_s = 300;
constexpr std::size_t max_shown_identifier_length = 300;
// An order counts once more for so many bytes of identifiers: about a dozen usual names.
constexpr std::size_t bytes_of_a_charge = 512;

Refusal rejected_identifier(std::string detail) {
  return refuse("rejectedIdentifier", 400, std::move(detail));
}

struct Identifiers {
  Json as_sent = Json::array();
  std::vector<x509::Name> names;
};

Json subproblem_for(const std::string& type, const std::string& value, const Error& error) {
  const std::string printable_value = shown_detail(value.substr(0, max_shown_identifier_length));
  Json out =
      document({error.code == Code::unknown_kind ? "unsupportedIdentifier" : "rejectedIdentifier",
                400, error.message.substr(0, 2 * max_shown_identifier_length)});
  out["identifier"] = {{"type", shown_detail(type.substr(0, 64))}, {"value", printable_value}};
  return out;
}

OrProblem<Identifiers> identifiers_in(const Json& payload) {
  const Json* list = member_of(payload, "identifiers");
  if (list == nullptr || !list->is_array() || list->empty()) {
    return malformed("`identifiers` must be a non-empty list");
  }
  Identifiers out;
  Json subproblems = Json::array();
  for (const Json& identifier : *list) {
    QUORATE_TRY(const std::string type, text_member(identifier, "type"));
    QUORATE_TRY(const std::string value, text_member(identifier, "value"));
    if (type.empty()) return malformed("an identifier must be an object with `type` and `value`");
    const Json plain = {{"type", type}, {"value", value}};
    if (std::find(out.as_sent.begin(), out.as_sent.end(), plain) != out.as_sent.end()) continue;
    if (out.as_sent.size() == x509::names_limit) {
      return rejected_identifier("an order may have at most 100 identifiers");
    }
    out.as_sent.push_back(plain);
    if (Result<x509::Name> name = acme::name_of_identifier(type, value)) {
      out.names.push_back(*std::move(name));
    } else {
      subproblems.push_back(subproblem_for(type, value, name.error()));
    }
  }
  if (!subproblems.empty()) {
    Refusal refusal = rejected_identifier(subproblems[0]["detail"].get<std::string>());
    refusal.value().more["subproblems"] = std::move(subproblems);
    return refusal;
  }
  out.names = acme::in_order(std::move(out.names));
  if (const Status fits = acme::check_names(out.names); !fits) {
    return rejected_identifier(fits.error().message);
  }
  return out;
}

OrProblem<std::uint64_t> valid_before_for(const Json& payload, const Profile& profile,
                                          std::uint64_t now_s) {
  QUORATE_TRY(const std::string not_before, text_member(payload, "notBefore"));
  const std::uint64_t start =
      not_before.empty() ? now_s : text::from_rfc3339(not_before).value_or(0);
  if (start + clock_slack_s < now_s || start > now_s + clock_slack_s) {
    return malformed(
        "`notBefore` must be within 5 minutes of now: validity starts when the order is created");
  }
  const std::uint64_t latest = now_s + profile.validity_s;
  QUORATE_TRY(const std::string text, text_member(payload, "notAfter"));
  if (text.empty()) return latest;
  const std::optional<std::uint64_t> not_after = text::from_rfc3339(text);
  if (!not_after) return malformed("`notAfter` must be a time as in RFC 3339");
  if (*not_after > latest + clock_slack_s) {
    return malformed("`notAfter` is too late: a certificate of the profile " + profile.name +
                     " must expire by " + text::rfc3339(latest - 1));
  }
  if (*not_after + 1 < now_s + acme::shortest_validity_s) {
    return malformed("`notAfter` is too soon: a certificate must last at least 10 minutes");
  }
  return std::min(latest, *not_after + 1);
}

// Of those that stamped and allow all of these methods.
std::vector<std::uint8_t> views_of_stamps(const Opening& opening, acme::Methods methods = 0) {
  std::vector<std::uint8_t> views;
  for (const Stamper& stamper : opening.stampers) {
    if (stamper.stamp && (stamper.methods & methods) == methods) views.push_back(stamper.views);
  }
  return views;
}

std::size_t count_rejections(const Opening& opening) {
  return static_cast<std::size_t>(
      std::count_if(opening.stampers.begin(), opening.stampers.end(), [](const Stamper& stamper) {
        return stamper.last_failure && is_validation_refusal(stamper.last_failure->code);
      }));
}

OrProblem<acme::Methods> methods_to_offer(const Opening& opening, const std::string& identity) {
  acme::Methods offered = 0;
  for (const acme::Method method : acme::all_methods) {
    if (suffice(views_of_stamps(opening, acme::bit(method)), opening.threshold)) {
      offered |= acme::bit(method);
    }
  }
  if (identity.empty()) offered &= ~acme::bit(acme::Method::dns_persist_01);
  for (const x509::Name& name : opening.terms.names) {
    if ((offered & acme::methods_for(name)) == 0) {
      return rejected_identifier("the nodes allow no challenge that can prove " + x509::text(name));
    }
  }
  return offered;
}

}  // namespace

Reply Engine::new_order(const Post& post, const Profile& usual) {
  QUORATE_TRY(const std::string named, text_member(post.payload, "profile"));
  Opening opening;
  opening.http_call = post.http_call;
  opening.profile = named.empty() ? &usual : config_.profile(named);
  if (opening.profile == nullptr) {
    std::vector<std::string> names;
    for (const Profile& profile : config_.profiles) names.push_back(profile.name);
    return refuse("invalidProfile", 400, "`profile` must be " + enumerated(names, " or "));
  }
  QUORATE_TRY(Identifiers identifiers, identifiers_in(post.payload));
  acme::OrderParams& params = opening.terms;
  QUORATE_TRY(opening.wanted_end_s, valid_before_for(post.payload, *opening.profile, now_.unix_s));
  QUORATE_TRY(const std::string replaces, text_member(post.payload, "replaces"));
  if (replaces.size() > max_shown_identifier_length)
    return malformed("the order's `replaces` is longer than " +
                     std::to_string(max_shown_identifier_length) + " bytes");
  opening.row.identifiers = identifiers.as_sent.dump();
  QUORATE_CHECK(check_capacity());
  QUORATE_CHECK(
      charge(orders_, post, "new orders", 1 + opening.row.identifiers.size() / bytes_of_a_charge));
  params.account = post.key.account();
  entropy_.fill(params.random);
  params.opened = now_.unix_s;
  params.usages = opening.profile->is_for_clients_too ? x509::Usages::both : x509::Usages::server;
  params.names = std::move(identifiers.names);
  params.has_common_name = opening.profile->has_common_name;

  Json echo = Json::object();
  if (!text_member(post.payload, "notAfter").value_or("").empty()) {
    echo["notAfter"] = text::rfc3339(opening.wanted_end_s - 1);
  }
  if (!text_member(post.payload, "notBefore").value_or("").empty()) {
    echo["notBefore"] = text::rfc3339(params.opened - acme::backdating_s);
  }
  // It changes nothing here, so any account may name any certificate.
  if (!replaces.empty()) echo["replaces"] = replaces;
  opening.row.account = post.account->id;
  opening.row.profile = opening.profile->name;
  opening.row.echo = echo.dump();
  opening.row.subscriber = post.subscriber;

  const std::uint64_t number = ++last_number_;
  openings_.emplace(number, std::move(opening));
  try_next_root(number);
  return std::nullopt;
}

void Engine::try_next_root(std::uint64_t number) {
  Opening& opening = openings_.at(number);
  while (opening.next_source < opening.profile->from.size()) {
    const Source& source = opening.profile->from[opening.next_source++];
    const RootSettings* settings = config_.root(source.root);
    const auto known = roots_.find(source.root);
    if (settings == nullptr || settings->leave_by_s) continue;
    if (known == roots_.end() || known->second.chain.empty()) {
      opening.earlier_failures.push_back(
          {"the root " + source.root, 0, "it is currently unavailable"});
      continue;
    }
    const Root& root = known->second;
    if (root.chain_ends_s < opening.terms.opened + acme::shortest_validity_s) {
      opening.earlier_failures.push_back(
          {"the root " + root.name, 0, "its chain ends on " + text::utc(root.chain_ends_s)});
      continue;
    }
    opening.terms.valid_before = std::min(opening.wanted_end_s, root.chain_ends_s);
    opening.terms.root_id = root.id;
    opening.terms.root = root.name;
    opening.terms.profile = source.profile;
    if (const Status form = acme::check_form(opening.terms); !form) {
      return end_opening(number, malformed(form.error().message));
    }
    const Bytes terms = acme::encode(opening.terms);
    opening.threshold = root.threshold;
    opening.stampers.clear();
    opening.is_settled = false;
    opening.deadline_ms = now_.steady_ms + stamps_wait_ms;
    timers_.set({Subject::opening, number}, opening.deadline_ms);
    for (const Member& member : root.members) {
      constexpr std::uint64_t timeout_ms = stamps_wait_ms + last_stamps_wait_ms;
      opening.stampers.push_back({member});
      const NodeCallId call = expect_answer({Subject::opening, number, member.key}, timeout_ms);
      actions_.emplace_back(RequestStamp{call, root.name, member.key, terms, timeout_ms});
    }
    return;
  }
  ++order_counts_[{opening.profile->name, "", "unavailable"}];
  if (opening.earlier_failures.empty()) {
    return end_opening(number, unavailable("no root of this profile accepts orders any more"));
  }
  end_opening(number, Refusal(problem_of(opening.earlier_failures, Phase::before_finalize)));
}

void Engine::on_stamp(const CallOrigin& call_origin, const Stamped& stamped) {
  const auto found = openings_.find(call_origin.number);
  if (found == openings_.end()) return;
  Opening& opening = found->second;
  const Result<ed25519::Point> node = ed25519::Point::parse(call_origin.node);
  ed25519::Signature signature{};
  if (!node || stamped.stamp.size() != signature.size() ||
      !acme::is_stamp(*node, opening.terms, stamped.stamp)) {
    return on_no(call_origin, {"", 0, "its signed acceptance of the order is invalid"});
  }
  std::copy(stamped.stamp.begin(), stamped.stamp.end(), signature.begin());
  for (Stamper& stamper : opening.stampers) {
    if (stamper.member.key != call_origin.node) continue;
    stamper.stamp = signature;
    stamper.methods = stamped.methods;
    // A node that claims to need fewer than a threshold must not stand before the others for that.
    const std::size_t views = std::max<std::size_t>(stamped.views, opening.threshold);
    stamper.views = static_cast<std::uint8_t>(std::min<std::size_t>(views, 255));
  }
  advance_opening(call_origin.number);
}

void Engine::advance_opening(std::uint64_t number) {
  const auto found = openings_.find(number);
  if (found == openings_.end()) return;
  Opening& opening = found->second;
  const std::vector<std::uint8_t> views = views_of_stamps(opening);
  const bool has_enough = suffice(views, opening.threshold);
  const auto awaited = static_cast<std::size_t>(std::count_if(
      opening.stampers.begin(), opening.stampers.end(),
      [](const Stamper& stamper) { return !stamper.stamp && !stamper.last_failure; }));
  // Where it is hopeless, what the rest say may still decide whether another root is asked.
  const std::size_t rejection_count = count_rejections(opening);
  const bool is_lost =
      views.size() + awaited < opening.threshold &&
      (rejection_count >= opening.threshold || rejection_count + awaited < opening.threshold);
  if (!opening.is_settled && (has_enough || is_lost)) {
    opening.is_settled = true;
    opening.deadline_ms = now_.steady_ms + last_stamps_wait_ms;
  }
  if (awaited > 0 && now_.steady_ms < opening.deadline_ms) {
    return timers_.set({Subject::opening, number}, opening.deadline_ms);
  }
  if (const std::optional<std::size_t> enough = enough_of(views, opening.threshold)) {
    enough_[opening.terms.root][opening.terms.profile] = *enough;
  }
  if (!has_enough) return leave_root(number);
  const OrProblem<http::Answer> answer = open_order(opening);
  if (!answer) ++order_counts_[{opening.profile->name, opening.terms.root, "refused"}];
  end_opening(number, answer);
}

void Engine::leave_root(std::uint64_t number) {
  Opening opening = std::move(openings_.extract(number).mapped());
  timers_.cancel({Subject::opening, number});
  const bool is_refused = count_rejections(opening) >= opening.threshold;
  if (is_refused) opening.earlier_failures.clear();
  const bool names_root = !is_refused && opening.profile->from.size() > 1;
  for (const Stamper& stamper : opening.stampers) {
    if (stamper.stamp) continue;
    NodeFailure response = stamper.last_failure.value_or(NodeFailure{stamper.member.name, 0, ""});
    if (names_root) response.node += " of " + opening.terms.root;
    opening.earlier_failures.push_back(std::move(response));
  }
  // Under a new number, so that late answers from this root are not taken for the next one's.
  const std::uint64_t next = ++last_number_;
  const Opening& moved = openings_.emplace(next, std::move(opening)).first->second;
  if (!is_refused) return try_next_root(next);
  ++order_counts_[{moved.profile->name, moved.terms.root, "refused"}];
  end_opening(next, Refusal(problem_of(moved.earlier_failures, Phase::before_finalize)));
}

OrProblem<http::Answer> Engine::open_order(Opening& opening) {
  const std::optional<Account> account = store_.account(opening.row.account);
  if (!account || account->is_deactivated ||
      jose::thumbprint_of(account->jwk) != acme::thumb(opening.terms.account)) {
    return unauthorized("the account was deactivated or changed its key in the meantime");
  }
  const std::size_t enough = enough_of(views_of_stamps(opening), opening.threshold).value_or(1);
  if (opening.terms.names.size() * enough > acme::results_limit) {
    return rejected_identifier("an order may have at most " +
                               std::to_string(acme::results_limit / enough) + " names, since " +
                               std::to_string(enough) + " nodes must validate each");
  }
  OrderRow& row = opening.row;
  QUORATE_TRY(row.methods, methods_to_offer(opening, config_.identity));
  std::sort(opening.stampers.begin(), opening.stampers.end(),
            [](const Stamper& a, const Stamper& b) { return a.member.key < b.member.key; });
  std::vector<acme::Stamp> stamps;
  for (const Stamper& stamper : opening.stampers) {
    if (stamper.stamp) stamps.push_back({stamper.member.key, *stamper.stamp});
  }
  const acme::Order order = acme::make_order(opening.terms, std::move(stamps));
  row.id = acme::order_id(order);
  row.order = acme::encode(order);
  row.views = views_of_stamps(opening);
  row.ends_s = acme::end_of(order.terms);
  if (order.terms.valid_before < opening.wanted_end_s) {
    Json echo = json_or_null(row.echo);
    echo["notAfter"] = text::rfc3339(order.terms.valid_before - 1);
    row.echo = echo.dump();
    log(Log::Level::warning, "a certificate is shortened, since the chain of " + order.terms.root +
                                 " ends on " + text::utc(order.terms.valid_before) + ": " +
                                 x509::text(order.terms.names));
  }
  store_.put(row);
  const std::optional<StoredOrder> stored = load_order(store_, row.id);
  if (!stored) return unavailable("the order was not stored");
  http::Answer answer = documents().order(*stored);
  answer.status = 201;
  return answer;
}

void Engine::end_opening(std::uint64_t number, const OrProblem<http::Answer>& answer) {
  const auto ended = openings_.extract(number);
  const Opening& opening = ended.mapped();
  timers_.cancel({Subject::opening, number});
  if (!answer) {
    log(answer.error().status == 503 ? Log::Level::warning : Log::Level::info,
        "no order for account " + acme::thumb(opening.row.account) + ": " + answer.error().detail +
            " (" + x509::text(opening.terms.names) + ")");
  }
  respond(opening.http_call, answer);
}

}  // namespace quorate::front_end
