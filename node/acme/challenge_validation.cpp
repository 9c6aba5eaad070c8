#include "node/acme/challenge_validation.h"

#include <algorithm>
#include <utility>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "node/acme/caa.h"
#include "node/acme/challenge_responses.h"
#include "platform/text/strings.h"

namespace quorate::validation {
namespace {

using prober::Failure;
using prober::RecordType;

// Shorter than a validation, so that a server that is silent about AAAA leaves time to connect by
// A.
constexpr std::uint32_t query_limit_ms = 4'000;
// Of each family. Each is compared with all of `reach`, on the thread that signs.
constexpr std::ptrdiff_t addresses_limit = 32;

// RFC 8738 section 6.
std::string reverse_name(const Bytes& address) {
  std::string name;
  for (auto byte = address.rbegin(); byte != address.rend(); ++byte) {
    const std::string hex = to_hex(ByteView(&*byte, 1));
    name += address.size() == 4 ? std::to_string(*byte) : std::string{hex[1], '.', hex[0]};
    name += '.';
  }
  return name + (address.size() == 4 ? "in-addr.arpa" : "ip6.arpa");
}

std::string url_host(const x509::Name& host) {
  const bool is_ipv6 = host.type == x509::NameType::address && host.value.size() == 16;
  return is_ipv6 ? std::string("[").append(x509::text(host)).append("]") : x509::text(host);
}

// The first few.
std::string listed(const std::vector<Bytes>& addresses) {
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < std::min<std::size_t>(addresses.size(), 4); ++i)
    texts.push_back(prober::address_text(addresses[i]));
  if (texts.size() < addresses.size()) texts.emplace_back("and more");
  return joined(texts);
}

Error prober_fault(const std::string& detail) {
  return {Code::prober_unavailable, "the node's prober " + detail};
}

Error misfit() { return prober_fault("sent a response that does not match the probe"); }

// `subject` is "the CAA records of corp.example".
Error query_error(Failure reason, const std::string& subject) {
  switch (reason) {
    case Failure::dns: return {Code::dns_failed, "DNS failed for " + subject};
    case Failure::bogus: return {Code::dns_failed, "DNSSEC validation failed for " + subject};
    case Failure::timeout:
      return {Code::dns_failed, "no DNS server answered in time for " + subject};
    case Failure::malformed: return {Code::dns_failed, subject + " are malformed"};
    case Failure::too_large: return {Code::dns_failed, subject + " are too many or too long"};
    case Failure::prober: return prober_fault("can't make a query: see its log");
    case Failure::not_connected:
    case Failure::closed:
    case Failure::tls:
    case Failure::long_header: break;
  }
  return misfit();
}

Error connection_error(Failure reason, acme::Method method, const std::string& from) {
  const bool is_http = method == acme::Method::http_01;
  switch (reason) {
    case Failure::timeout: return {Code::connection_failed, from + " did not answer in time"};
    case Failure::closed:
      return {Code::connection_failed, from + " closed the connection before it had answered"};
    case Failure::tls:
      if (is_http) return {Code::connection_failed, "the TLS handshake with " + from + " failed"};
      return {Code::proof_absent, from + " did not agree on acme-tls/1 with TLS 1.2 or later"};
    case Failure::malformed:
      return {Code::proof_absent,
              from + (is_http ? " did not answer in HTTP" : " presented a malformed certificate")};
    case Failure::long_header:
      return {Code::proof_absent, from + " answered with more than 16 KiB of header"};
    case Failure::too_large:
      return {Code::proof_absent, from + (is_http ? " answered with more than 1 KiB of body"
                                                  : " presented too large a certificate")};
    case Failure::prober: return prober_fault("can't make a connection: see its log");
    case Failure::not_connected:
    case Failure::dns:
    case Failure::bogus: break;
  }
  return misfit();
}

}  // namespace

class ChallengeValidation::State {
 public:
  State(Settings settings, Task task)
      : settings_(std::move(settings)),
        task_(std::move(task)),
        host_(x509::text(task_.name)),
        target_{task_.name, false, "/.well-known/acme-challenge/" + task_.token} {
    if (host_.starts_with("*.")) host_.erase(0, 2);
  }

  Step start(std::uint64_t now_ms) {
    if (has_ended_) return {};
    deadline_ms_ = now_ms + validation_limit_ms;
    const bool is_host = task_.name.type == x509::NameType::host;
    if (is_by_dns() ? !is_host : acme::is_wildcard(task_.name))
      return refuse({Code::proof_absent,
                     "this challenge type can't validate that kind of name: a wildcard needs a DNS "
                     "challenge, and an IP address needs http-01 or tls-alpn-01"});
    if (is_host && !task_.identity.empty()) return query(host_, RecordType::caa);
    return after_caa({});
  }

  Step answered(std::uint32_t id, ByteView bytes, std::uint64_t now_ms) {
    const auto entry = under_way_.extract(id);
    if (entry.empty()) return {};
    if (now_ms >= deadline_ms_) return expired();
    left_ms_ = static_cast<std::uint32_t>(
        std::min<std::uint64_t>(deadline_ms_ - now_ms, validation_limit_ms));
    const Result<prober::Answer> answer = prober::decode_answer(bytes);
    if (!answer)
      return refuse(prober_fault("sent a malformed response: " + answer.error().message));
    if (!entry.mapped()) return take_connection(*answer);
    switch (*entry.mapped()) {
      case RecordType::caa: return take_caa(*answer);
      case RecordType::txt: return take_texts(*answer);
      case RecordType::a: return take_addresses(*answer, 4);
      case RecordType::aaaa: break;
    }
    return take_addresses(*answer, 16);
  }

  Step unanswered(std::uint32_t id) {
    return under_way_.contains(id) ? refuse(prober_fault("does not answer")) : Step{};
  }

  Step expired() {
    if (has_ended_) return {};
    return refuse(
        {Code::connection_failed, "the validation took more than 10 s, and last waited for " +
                                      (tries_.empty() ? "DNS" : peer())});
  }

 private:
  bool is_by_dns() const {
    return task_.method == acme::Method::dns_01 || task_.method == acme::Method::dns_persist_01;
  }
  std::string peer() const { return prober::address_text(tries_[tried_]); }
  // The name in a Location is content, so no reason has it.
  std::string target_text() const {
    return target_.host == task_.name ? host_ : "the host that a redirect led to";
  }

  Step end(Result<ProofFound> outcome) {
    has_ended_ = true;
    under_way_.clear();
    return {.outcome = std::move(outcome)};
  }
  Step refuse(Error error) { return end(Unexpected(std::move(error))); }
  Step conclude(const Status& proven) {
    if (!proven) return refuse(proven.error());
    return end(ProofFound{tries_.empty() ? Bytes{} : tries_[tried_]});
  }

  Step send(prober::Probe probe, std::optional<RecordType> type) {
    under_way_.emplace(++last_id_, type);
    Step step;
    step.probes.push_back({last_id_, std::move(probe)});
    return step;
  }

  Step query(const std::string& name, RecordType type) {
    queried_name_ = name;
    const std::string display_name =
        type == RecordType::a || type == RecordType::aaaa ? target_text() : name;
    if (!prober::is_dns_name(name))
      return refuse({Code::dns_failed, display_name + " is too long for DNS"});
    if (!is_resolvable(settings_.dns, name))
      return refuse({Code::dns_failed, "the node has no resolver and no zone for " + display_name});
    return send({prober::Query{name, type, settings_.dns, closed_networks(settings_.dns)},
                 std::min(left_ms_, query_limit_ms)},
                type);
  }

  // Where the search for CAA goes on: within the widest base that holds the name, if one does.
  std::optional<std::string> parent_to_query() const {
    const std::size_t dot = queried_name_.find('.');
    if (dot == std::string::npos) return std::nullopt;
    std::string parent = queried_name_.substr(dot + 1);
    const auto is_in_scope = [this](const std::string& name) {
      return x509::covers(task_.scope,
                          x509::Base{x509::NameType::host, Bytes(name.begin(), name.end())});
    };
    if (is_in_scope(queried_name_) && !is_in_scope(parent)) return std::nullopt;
    return parent;
  }

  Step take_caa(const prober::Answer& answer) {
    if (const auto* reason = std::get_if<Failure>(&answer)) {
      if (QUORATE_PLANTED(caa_fails_open)) return seek_proof();
      return refuse(query_error(*reason, "the CAA records of " + queried_name_));
    }
    const auto* found = std::get_if<prober::CaaSet>(&answer);
    if (found == nullptr) return refuse(misfit());
    if (const auto parent = parent_to_query(); parent && found->records.empty())
      return query(*parent, RecordType::caa);
    return after_caa(found->records);
  }

  Step after_caa(const std::vector<prober::Caa>& records) {
    const Status allowed = check_caa(task_, records, queried_name_);
    return allowed ? seek_proof() : refuse(allowed.error());
  }

  Step seek_proof() {
    if (!is_by_dns()) return resolve();
    const bool is_persistent = task_.method == acme::Method::dns_persist_01;
    return query((is_persistent ? "_validation-persist." : "_acme-challenge.") + host_,
                 RecordType::txt);
  }

  Step take_texts(const prober::Answer& answer) {
    if (const auto* reason = std::get_if<Failure>(&answer))
      return refuse(query_error(*reason, "the TXT records of " + queried_name_));
    const auto* found = std::get_if<prober::Texts>(&answer);
    return found != nullptr ? conclude(check_texts(task_, *found, queried_name_))
                            : refuse(misfit());
  }

  Step resolve() {
    found_.clear();
    tries_.clear();
    query_error_.reset();
    if (target_.host.type == x509::NameType::address) {
      found_.push_back(target_.host.value);
      return choose_addresses();
    }
    const std::string name = x509::text(target_.host);
    Step step = query(name, RecordType::aaaa);
    if (!step.outcome) step.probes.push_back(std::move(query(name, RecordType::a).probes.front()));
    return step;
  }

  Step take_addresses(const prober::Answer& answer, std::size_t size) {
    if (const auto* reason = std::get_if<Failure>(&answer)) {
      Error error = query_error(*reason, "the addresses of " + target_text());
      // Only a failure is passed over. A bogus answer may be somebody's attack.
      if (*reason == Failure::bogus || error.code != Code::dns_failed)
        return refuse(std::move(error));
      query_error_ = std::move(error);
    } else {
      const auto* found = std::get_if<prober::Addresses>(&answer);
      const auto is_of_family = [size](const Bytes& address) { return address.size() == size; };
      if (found == nullptr || !std::ranges::all_of(found->records, is_of_family))
        return refuse(misfit());
      found_.insert(size == 16 ? found_.begin() : found_.end(), found->records.begin(),
                    found->records.begin() + std::min(std::ssize(found->records), addresses_limit));
    }
    if (!under_way_.empty()) return {};
    if (!found_.empty()) return choose_addresses();
    return refuse(
        query_error_.value_or(Error{Code::dns_failed, target_text() + " has no address"}));
  }

  Step choose_addresses() {
    tried_ = 0;
    if (QUORATE_PLANTED(resolved_twice) && std::exchange(was_checked_, false)) {
      tries_ = {found_.front()};
      return connect();
    }
    tries_ = addresses_to_try(settings_.reach, found_);
    if (tries_.empty()) {
      return refuse({Code::address_not_allowed,
                     "the node's `reach` does not let it connect to " + listed(found_)});
    }
    was_checked_ = true;
    return QUORATE_PLANTED(resolved_twice) ? resolve() : connect();
  }

  std::uint16_t port() const {
    const bool is_tls = target_.is_tls || task_.method == acme::Method::tls_alpn_01;
    return target_.port.value_or(is_tls ? settings_.tls_port : settings_.http_port);
  }

  Step connect() {
    const prober::Endpoint to{tries_[tried_], port()};
    if (task_.method == acme::Method::http_01) {
      return send({prober::Get{to, target_.is_tls, url_host(target_.host), target_.path}, left_ms_},
                  std::nullopt);
    }
    const bool is_address = task_.name.type == x509::NameType::address;
    return send({prober::Handshake{to, is_address ? reverse_name(to.address) : host_}, left_ms_},
                std::nullopt);
  }

  Step take_connection(const prober::Answer& answer) {
    if (const auto* reason = std::get_if<Failure>(&answer)) {
      if (*reason != Failure::not_connected)
        return refuse(connection_error(*reason, task_.method, peer()));
      if (tried_ + 1 == tries_.size()) {
        return refuse({Code::connection_failed, "can't connect to port " + std::to_string(port()) +
                                                    " of " + listed(tries_)});
      }
      ++tried_;
      return connect();
    }
    if (task_.method == acme::Method::http_01) {
      const auto* page = std::get_if<prober::Page>(&answer);
      return page != nullptr ? take_page(*page) : refuse(misfit());
    }
    const auto* presented = std::get_if<prober::Presented>(&answer);
    if (presented == nullptr) return refuse(misfit());
    return conclude(check_presented(task_, *presented, peer()));
  }

  Step take_page(const prober::Page& page) {
    if (!is_redirect(page.status) || page.location.empty())
      return conclude(check_page(task_, page, peer()));
    if (++redirects_ > redirects_limit)
      return refuse({Code::address_not_allowed,
                     peer() + " redirected again after 5 redirects, which is the limit"});
    Result<Target> next = follow(task_, target_, page.location);
    if (!next) return refuse({next.error().code, peer() + " redirected " + next.error().message});
    if (next->port && std::ranges::count(settings_.redirect_ports, *next->port) == 0) {
      return refuse({Code::address_not_allowed,
                     peer() + " redirected to a port that is not in the node's `redirect_ports`"});
    }
    const bool is_same_host = next->host == target_.host;
    target_ = *std::move(next);
    if (!is_same_host) return resolve();
    // Its addresses are checked already, and the one that answered comes first.
    std::swap(tries_.front(), tries_[tried_]);
    tried_ = 0;
    return connect();
  }

  Settings settings_;
  Task task_;
  std::string host_;  // the name without `*.`
  Target target_;
  unsigned redirects_ = 0;

  std::uint64_t deadline_ms_ = 0;
  std::uint32_t left_ms_ = validation_limit_ms;
  bool has_ended_ = false;
  std::uint32_t last_id_ = 0;
  std::map<std::uint32_t, std::optional<RecordType>> under_way_;  // no type: a connection

  std::string queried_name_;          // in the last query
  std::vector<Bytes> found_;          // the target's addresses
  std::optional<Error> query_error_;  // of A or AAAA
  bool was_checked_ = false;          // for a planted bug alone
  std::vector<Bytes> tries_;          // empty unless a connection is under way
  std::size_t tried_ = 0;
};

ChallengeValidation::ChallengeValidation(const Settings& settings, Task task)
    : state_(std::make_unique<State>(settings, std::move(task))) {}
ChallengeValidation::ChallengeValidation(ChallengeValidation&&) noexcept = default;
ChallengeValidation& ChallengeValidation::operator=(ChallengeValidation&&) noexcept = default;
ChallengeValidation::~ChallengeValidation() = default;

Step ChallengeValidation::start(std::uint64_t now_ms) { return state_->start(now_ms); }
Step ChallengeValidation::answered(std::uint32_t id, ByteView answer, std::uint64_t now_ms) {
  return state_->answered(id, answer, now_ms);
}
Step ChallengeValidation::unanswered(std::uint32_t id) { return state_->unanswered(id); }
Step ChallengeValidation::expired() { return state_->expired(); }

}  // namespace quorate::validation

namespace quorate::node {
namespace {

constexpr std::uint64_t connections_window_ms = 60'000;
constexpr std::size_t addresses_remembered = 8192;

}  // namespace

Validations::Validations(const ed25519::SigningKey& identity)
    : identity_(identity), connections_(connections_window_ms, addresses_remembered) {}

Status Validations::begin(Wanted wanted, const validation::Settings& settings, const Time& time,
                          const ValidationLimits& limits) {
  if (running_.size() >= limits.under_way)
    return fail(Code::busy, "too many validations are in progress on this node; the limit is " +
                                std::to_string(limits.under_way) + " at a time");
  const auto of_client = std::ranges::count_if(
      running_, [&](const auto& entry) { return entry.second.client == wanted.client; });
  if (static_cast<std::size_t>(of_client) >= limits.of_a_client)
    return fail(Code::busy, "this client has too many validations in progress; the limit is " +
                                std::to_string(limits.of_a_client) + " at a time");
  const std::uint64_t key = ++last_number_;
  const acme::Method method = wanted.task.method;
  running_.emplace(key, Running{wanted.tag, wanted.client, wanted.order, wanted.name_index, method,
                                time.monotonic_ms + validation::validation_limit_ms,
                                limits.connections_per_minute,
                                validation::ChallengeValidation(settings, std::move(wanted.task))});
  take_step(key, running_.at(key).at_node.start(time.monotonic_ms), time);
  return Done{};
}

void Validations::probed(std::uint64_t ticket, const Result<Bytes>& answer, const Time& time) {
  const auto found = open_.find(ticket);
  if (found == open_.end()) return;
  const Open open = found->second;
  open_.erase(found);
  Running& running = running_.at(open.at_node);
  std::erase(running.tickets, ticket);
  if (time.monotonic_ms >= running.deadline_ms ||
      (!answer && answer.error().code == Code::expired)) {
    take_step(open.at_node, running.at_node.expired(), time);
  } else if (answer) {
    take_step(open.at_node, running.at_node.answered(open.id, *answer, time.monotonic_ms), time);
  } else {
    take_step(open.at_node, running.at_node.unanswered(open.id), time);
  }
}

ValidationActions Validations::take_actions() { return std::exchange(actions_, {}); }

void Validations::take_step(std::uint64_t key, validation::Step step, const Time& time) {
  if (step.outcome) return end(key, *step.outcome, time);
  Running& running = running_.at(key);
  for (validation::Request& request : step.probes) {
    const prober::Endpoint* const to = prober::destination(request.probe);
    if (to != nullptr &&
        !connections_.count(to->address, running.connections_per_minute, time.monotonic_ms)) {
      const std::string address = prober::address_text(to->address);
      return end(key,
                 fail(Code::busy, "this node has connected to " + address +
                                      " too often for ACME validation; the limit is " +
                                      std::to_string(running.connections_per_minute) +
                                      " connections a minute"),
                 time);
    }
    const std::uint64_t ticket = ++last_number_;
    open_.emplace(ticket, Open{key, request.id});
    running.tickets.push_back(ticket);
    actions_.probes.push_back(
        {ticket, std::move(request.probe),
         static_cast<std::uint32_t>(running.deadline_ms - time.monotonic_ms)});
  }
  QUORATE_INVARIANT(!running.tickets.empty());  // or nothing would ever end this validation
}

void Validations::end(std::uint64_t key, const Result<validation::ProofFound>& outcome,
                      const Time& time) {
  const Running& running = running_.at(key);
  for (const std::uint64_t ticket : running.tickets) {
    open_.erase(ticket);
    actions_.dropped.push_back(ticket);
  }
  if (outcome) {
    const acme::Seen seen{running.method, time.unix_s, outcome->address};
    actions_.ended.push_back(
        {running.tag, running.method,
         acme::sign_validation_result(identity_, running.order, running.name_index, seen)});
  } else {
    actions_.ended.push_back({running.tag, running.method, refuse(outcome.error())});
  }
  running_.erase(key);
}

}  // namespace quorate::node
