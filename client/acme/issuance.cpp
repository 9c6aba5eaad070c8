#include <algorithm>

#include "client/acme/engine.h"
#include "crypto/base/hex.h"
#include "proto/acme/finalize.h"
#include "proto/encoding/sha256.h"
#include "proto/statement/x509.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::front_end {
namespace {

constexpr std::uint64_t finalize_answer_ms = 5'000;
constexpr std::uint64_t signing_timeout_ms = 25'000;
constexpr std::uint64_t pause_between_signings_ms = 1'000;
// An ask ends so long before the order does, so that the problem can say which nodes were silent.
constexpr std::uint64_t report_time_ms = 500;

Refusal bad_csr(std::string detail) { return refuse("badCSR", 400, std::move(detail)); }

// As many as evidence holds: first those that have failed least, then those that demand the fewest,
// then those that answer.
std::vector<acme::NodeValidation> chosen_validations(const StoredOrder& order, const Root& root,
                                                     const Failures& failures) {
  std::map<NodeKey, const Member*> members;
  for (const Member& member : root.members) members[member.key] = &member;
  std::vector<OrderValidation> all = order.complete_validations();
  std::erase_if(all, [&](const OrderValidation& source) {
    return !members.contains(source.validation.node);
  });
  const auto rank = [&](const OrderValidation& source) {
    const Member& member = *members.at(source.validation.node);
    const auto failed = failures.find(member.name);
    return std::tuple(failed == failures.end() ? std::size_t{0} : failed->second, source.views,
                      !member.answers);
  };
  std::stable_sort(all.begin(), all.end(), [&](const OrderValidation& a, const OrderValidation& b) {
    return rank(a) < rank(b);
  });
  std::vector<acme::NodeValidation> chosen;
  for (OrderValidation& source : all) {
    if (chosen.size() == acme::results_limit / order.authorizations.size()) break;
    chosen.push_back(std::move(source.validation));
  }
  return chosen;
}

CertificateRow certificate_to_be(const StoredOrder& order, const Root& root,
                                 const statement::RequestId& request) {
  const acme::OrderParams& params = order.order.terms;
  encoding::Writer names;
  x509::write(names, params.names);
  std::string issuers;
  for (const Bytes& der : root.chain) issuers += x509::pem(x509::certificate_label, der);
  return {.root = root.id,
          .serial = x509::derived_serial(root.id, request),
          .order = order.row.id,
          .account = order.row.account,
          .names = encoding::sha256({names.bytes()}),
          .profile = order.row.profile,
          .node_profile = params.profile,
          .valid_after_s = params.opened - acme::backdating_s,
          .valid_before_s = params.valid_before,
          .der = {},
          .issuers = std::move(issuers)};
}

}  // namespace

Reply Engine::finalize(const Post& post, StoredOrder order) {
  const ObjectStatus state = order.status(now_.unix_s);
  if (state == ObjectStatus::processing || state == ObjectStatus::valid) {
    // A client whose connection broke sends the same CSR again.
    const auto again = acme::check_finalize(order.order, post.key.jwk(), post.jws.text);
    if (again && order.row.serial ==
                     x509::derived_serial(order.order.terms.root_id,
                                          statement::request_id(statement::encode(*again)))) {
      return documents().order(order);
    }
  }
  if (state != ObjectStatus::ready)
    return refuse("orderNotReady", 403,
                  "the order is " + std::string(name(state)) +
                      ", and only an order that is ready can be finalized");
  QUORATE_TRY(Issuance issuance, prepare_issuance(order, post.key.jwk(), post.jws.text));
  QUORATE_CHECK(charge(certificates_, post, "certificates"));
  order.row.state = State::processing;
  order.row.jwk = post.key.jwk();
  order.row.jws = post.jws.text;
  order.row.serial = issuance.certificate.serial;
  store_.put(order.row);
  issuance.http_call = post.http_call;
  begin_issuance(std::move(issuance));
  return std::nullopt;
}

OrProblem<Issuance> Engine::prepare_issuance(const StoredOrder& order, const std::string& jwk,
                                             const std::string& jws, const Failures& failures) {
  const Result<statement::Statement> statement = acme::check_finalize(order.order, jwk, jws);
  if (!statement) return bad_csr(statement.error().message);
  if (store_.is_lost_key(encoding::sha256({statement::holder_of(*statement)->key}))) {
    return bad_csr("the CSR's key was reported as compromised; make a new one");
  }
  QUORATE_TRY(const Root* root, root_of(order.order.terms));
  if (order.order.terms.valid_before > root->chain_ends_s)
    return unauthorized("the root's chain now expires before this certificate would; order again");
  Result<Bytes> to_be_signed = statement::certificate_to_be_signed(*statement, root->issuer);
  if (!to_be_signed) return bad_csr(to_be_signed.error().message);
  acme::Evidence evidence{order.order, jwk, jws, chosen_validations(order, *root, failures)};
  std::vector<NodeKey> validators;
  for (const acme::NodeValidation& validation : evidence.validations)
    validators.push_back(validation.node);
  if (validators.size() < root->threshold) {
    return unauthorized(
        "too few of the nodes that validated the names are still members; order again");
  }
  const Result<statement::Request> request = acme::request_for(*statement, std::move(evidence));
  if (!request) return bad_csr(request.error().message);
  const statement::RequestId id = statement::request_id(request->statement);
  return Issuance{{0, root->name, std::move(validators), statement::encode(*request), id,
                   *std::move(to_be_signed), 0},
                  root->issuer.key,
                  certificate_to_be(order, *root, id)};
}

void Engine::begin_issuance(Issuance issuance) {
  issuance.next_call_ms = now_.steady_ms;
  issuance.answer_ms = now_.steady_ms + finalize_answer_ms;
  issuance.deadline_ms = now_.steady_ms + signing_timeout_ms;
  being_signed_.insert(issuance.certificate.order);
  const std::uint64_t number = ++last_number_;
  issuances_.emplace(number, std::move(issuance));
  advance_issuance(number);
}

// The same JWS gives the same statement, so nodes that signed before the crash sign nothing new.
void Engine::resume_issuance(StoredOrder& order) {
  const acme::OrderParams& params = order.order.terms;
  const bool may_come = config_.root(params.root) != nullptr && now_.unix_s < order.row.ends_s;
  if (!root_of(params) && may_come) return;
  OrProblem<Issuance> issuance = prepare_issuance(order, order.row.jwk, order.row.jws);
  if (!issuance) return fail_order(order, issuance.error());
  begin_issuance(*std::move(issuance));
}

void Engine::advance_issuance(std::uint64_t number) {
  const auto found = issuances_.find(number);
  if (found == issuances_.end()) return;
  Issuance& issuance = found->second;
  const std::uint64_t now_ms = now_.steady_ms;
  if (now_ms + (issuance.next_call_ms ? report_time_ms : 0) >= issuance.deadline_ms) {
    return fail_issuance(number, problem_of(issuance.node_failures, Phase::finalize));
  }
  if (issuance.next_call_ms && now_ms >= *issuance.next_call_ms) {
    issuance.next_call_ms.reset();
    RequestSignature call = issuance.call;
    call.timeout_ms = issuance.deadline_ms - report_time_ms - now_ms;
    call.call = expect_answer({Subject::issuance, number}, call.timeout_ms);
    actions_.emplace_back(std::move(call));
  }
  if (issuance.http_call && now_ms >= issuance.answer_ms) {
    const std::optional<StoredOrder> order = load_order(store_, issuance.certificate.order);
    if (order) respond(*std::exchange(issuance.http_call, std::nullopt), documents().order(*order));
  }
  std::uint64_t next_ms = issuance.next_call_ms.value_or(issuance.deadline_ms);
  if (issuance.http_call && now_ms < issuance.answer_ms)
    next_ms = std::min(next_ms, issuance.answer_ms);
  timers_.set({Subject::issuance, number}, std::min(next_ms, issuance.deadline_ms));
}

void Engine::on_signature(std::uint64_t number, ByteView signature) {
  const auto found = issuances_.find(number);
  if (found == issuances_.end()) return;
  Issuance& issuance = found->second;
  if (!x509::verify_signature(issuance.root_key, issuance.call.to_be_signed, signature)) {
    return on_no_signature(number, {});
  }
  CertificateRow& certificate = issuance.certificate;
  std::optional<StoredOrder> order = load_order(store_, certificate.order);
  if (!order) return end_issuance(number, not_found("order"));
  certificate.der = x509::assemble(issuance.call.to_be_signed, issuance.root_key, signature);
  store_.add(certificate);
  order->row.state = State::valid;
  order->row.jwk.clear();
  order->row.jws.clear();
  store_.put(order->row);
  ++order_counts_[{certificate.profile, issuance.call.root, "issued"}];
  const std::string invitation = store_.account(certificate.account).value_or(Account()).invitation;
  log(Log::Level::info, "issued " + to_hex(certificate.serial) + " by " + issuance.call.root +
                            " to account " + acme::thumb(certificate.account) +
                            (invitation.empty() ? "" : ", invited as " + invitation) + ": " +
                            x509::text(order->order.terms.names));
  end_issuance(number, documents().order(*order));
}

// The evidence of a large order has no room for all witnesses, so others take the place of those
// that failed. The statement stays the same. Whether a node that failed for the first time was
// replaced.
bool Engine::replace_validations(Issuance& issuance, const std::vector<NodeFailure>& failed) {
  const std::size_t known = issuance.failures.size();
  for (const NodeFailure& response : failed) ++issuance.failures[response.node];
  const std::optional<StoredOrder> order = load_order(store_, issuance.certificate.order);
  if (!order || order->complete_validations().size() <= issuance.call.validators.size())
    return false;
  OrProblem<Issuance> other =
      prepare_issuance(*order, order->row.jwk, order->row.jws, issuance.failures);
  if (!other || std::ranges::is_permutation(other->call.validators, issuance.call.validators))
    return false;
  issuance.call.validators = std::move(other->call.validators);
  issuance.call.request = std::move(other->call.request);
  return issuance.failures.size() > known;
}

void Engine::on_no_signature(std::uint64_t number, std::vector<NodeFailure> nodes) {
  const auto found = issuances_.find(number);
  if (found == issuances_.end()) return;
  Issuance& issuance = found->second;
  const bool has_others = replace_validations(issuance, nodes);
  if (!nodes.empty()) issuance.node_failures = std::move(nodes);
  const Problem problem = problem_of(issuance.node_failures, Phase::finalize);
  if (problem.status != 503 && !has_others) return fail_issuance(number, problem);
  issuance.next_call_ms = now_.steady_ms + (has_others ? 0 : pause_between_signings_ms);
  advance_issuance(number);
}

void Engine::fail_issuance(std::uint64_t number, const Problem& problem) {
  std::optional<StoredOrder> order = load_order(store_, issuances_.at(number).certificate.order);
  if (order && problem.type == "badCSR") {
    order->row.state = State::pending;
    order->row.jwk.clear();
    order->row.jws.clear();
    order->row.serial.clear();
    store_.put(order->row);
  } else if (order) {
    fail_order(*order, problem);
  }
  end_issuance(number, Refusal(problem));
}

void Engine::end_issuance(std::uint64_t number, const OrProblem<http::Answer>& answer) {
  const auto ended = issuances_.extract(number);
  timers_.cancel({Subject::issuance, number});
  being_signed_.erase(ended.mapped().certificate.order);
  if (ended.mapped().http_call) respond(*ended.mapped().http_call, answer);
}

Reply Engine::download(const Post& post, std::string_view id) {
  const std::optional<Id> order = acme::id_of_text(id);
  std::optional<CertificateRow> certificate = order ? store_.certificate_of(*order) : std::nullopt;
  if (!certificate) {
    // Two like orders of one second share a certificate, which is stored under the first.
    QUORATE_TRY(const StoredOrder own, own_order(post, id));
    if (own.row.state == State::valid) certificate = store_.certificate(own.row.serial);
  }
  if (!certificate) return not_found("certificate");
  if (certificate->account != post.account->id) {
    return unauthorized("that is another account's certificate");
  }
  return http::Answer{200, "application/pem-certificate-chain",
                      x509::pem(x509::certificate_label, certificate->der) + certificate->issuers};
}

}  // namespace quorate::front_end
