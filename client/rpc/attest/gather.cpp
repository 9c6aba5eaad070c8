#include "client/rpc/attest/gather.h"

#include <algorithm>

#include "client/rpc/attest/root_request.h"
#include "client/rpc/timer.h"
#include "proto/statement/dsse.h"

namespace quorate::attest {

using attestation::Root;
using Kind = RootOutcome::Kind;
using Type = attestation::TrustRoot::Type;

class Gathering::Work {
 public:
  Work(boost::asio::io_context& loop, Assignment assignment, Bytes payload, Listener listener)
      : loop_(loop),
        assignment_(std::move(assignment)),
        payload_(std::move(payload)),
        access_(*statement::parse_access(payload_)),
        listener_(std::move(listener)),
        envelope_(assignment_.begun),
        tally_(assignment_.policy, ways()),
        turn_(loop) {
    count_what_is_there();
    go_on();
  }

 private:
  const RootSource* source_of(const std::string& root) const {
    const auto found = std::ranges::find(assignment_.sources, root, &RootSource::root);
    return found == assignment_.sources.end() ? nullptr : &*found;
  }

  std::map<std::string, Way> ways() const {
    std::map<std::string, Way> out;
    for (const Root& root : assignment_.policy.roots()) {
      const std::string& name = root.trust.name;
      if (source_of(name) != nullptr) out.emplace(name, Way::machine);
      if (root.trust.type == Type::ssh && assignment_.means.vouch) out.emplace(name, Way::person);
      if (root.trust.type == Type::oidc && !assignment_.means.token.empty()) {
        out.emplace(name, Way::machine);
      }
    }
    return out;
  }

  attestation::Vouching judge(const attestation::Envelope& envelope) const;
  bool is_subject(const Root& root) const;
  void count_what_is_there();
  void explain_absence(const Root& root);

  // By another turn of the loop: whoever told us must have returned before its connections go.
  void go_on() {
    turn_.after(driver::Milliseconds(0), [this] { advance(); });
  }
  void advance();
  void ask(const std::string& name);
  void ask_quorum(const RootSource& source);
  void ask_person(const Root& root);
  void take(RootResult word);
  void tell(RootOutcome outcome) {
    if (listener_.heard) listener_.heard(outcome);
    tally_.heard(std::move(outcome));
  }

  boost::asio::io_context& loop_;
  Assignment assignment_;
  Bytes payload_;  // without `req`
  statement::AccessPayload access_;
  Listener listener_;
  attestation::Envelope envelope_;
  Tally tally_;
  std::map<std::string, std::unique_ptr<RootRequest>> asked_;
  driver::Timer turn_;
};

// The eyes of a verifier decide what counts, also of what somebody brought.
attestation::Vouching Gathering::Work::judge(const attestation::Envelope& envelope) const {
  attestation::Vouching vouching = attestation::who_vouches(
      envelope, assignment_.policy, assignment_.means.tokens, assignment_.now_s);
  attestation::discount_subject(vouching, assignment_.policy, access_);
  return vouching;
}

bool Gathering::Work::is_subject(const Root& root) const {
  return !root.person.empty() &&
         (root.person == access_.sub_id || root.trust.key->fingerprint() == access_.cnf);
}

void Gathering::Work::count_what_is_there() {
  const attestation::Vouching vouching = judge(envelope_);
  for (const Root& root : assignment_.policy.roots()) {
    if (is_subject(root)) {
      tally_.heard({root.trust.name, Kind::not_asked, "",
                    "the statement is about this very person, who can't vouch for themselves"});
    } else if (vouching.names.contains(root.trust.name)) {
      tally_.heard({root.trust.name, Kind::vouched});
    } else {
      explain_absence(root);
    }
  }
}

void Gathering::Work::explain_absence(const Root& root) {
  const std::string& name = root.trust.name;
  if (const auto missing = assignment_.missing.find(name); missing != assignment_.missing.end()) {
    const Error& why = missing->second;
    const bool is_away = why.code == Code::too_few_nodes || why.code == Code::unreachable;
    tally_.heard({name, is_away ? Kind::unreachable : Kind::not_asked,
                  std::string(quorate::name(why.code)), why.message});
    return;
  }
  switch (root.trust.type) {
    case Type::ed25519:
    case Type::node:
      if (source_of(name) != nullptr) return;
      tally_.heard({name, Kind::not_asked, "", "no quorum was asked"});
      return;
    case Type::ssh:
      if (assignment_.means.vouch) return;
      tally_.heard({name, Kind::not_asked, "", "nobody is here who could sign with this key"});
      return;
    case Type::oidc:
      if (!assignment_.means.token.empty()) return;
      tally_.heard({name, Kind::not_asked, "", "there is no token of this provider"});
      return;
    case Type::rsa:
    case Type::ecdsa:
      tally_.heard({name, Kind::not_asked, "", "only its holder can add this root's signature"});
      return;
  }
}

void Gathering::Work::advance() {
  if (!listener_.done) return;
  for (auto names = tally_.next(); !names.empty(); names = tally_.next()) {
    for (const std::string& name : names) ask(name);
  }
  if (!tally_.is_over()) return;
  asked_.clear();  // whoever has not answered is not needed any more
  Gathered gathered{std::move(envelope_), tally_.is_met(), tally_.lacks_only_reach(),
                    tally_.outcomes()};
  const auto done = std::exchange(listener_.done, {});
  done(std::move(gathered));
}

void Gathering::Work::ask(const std::string& name) {
  const Root& root = *assignment_.policy.find(name);
  if (const RootSource* const source = source_of(name)) {
    ask_quorum(*source);
  } else if (root.trust.type == Type::ssh) {
    ask_person(root);
  } else {
    const ByteView token = bytes_of(assignment_.means.token);
    take({{name, Kind::vouched}, Bytes(token.begin(), token.end())});
  }
}

void Gathering::Work::ask_quorum(const RootSource& source) {
  const auto begun = [&]() -> Status {
    QUORATE_TRY(const statement::Statement statement, statement_for(source.record, payload_));
    QUORATE_TRY(Bytes bytes, statement::compose(statement));
    request::Request request{std::move(bytes), {}};
    QUORATE_TRY(std::vector<request::Evidence> evidence,
                assignment_.means.who_asks(request.statement));
    for (request::Evidence& one : evidence) QUORATE_CHECK(request::add(request, std::move(one)));
    QUORATE_TRY(asked_[source.root],
                RootRequest::begin(loop_, source, request, assignment_.timeout,
                                   [this](RootResult word) { take(std::move(word)); }));
    return Done{};
  }();
  if (begun) return;
  const Error& why = begun.error();
  take({{source.root, Kind::refused, std::string(quorate::name(why.code)), why.message}});
}

void Gathering::Work::ask_person(const Root& root) {
  const Bytes pae = statement::pae(envelope_.payload_type, envelope_.payload);
  Result<Bytes> signature = assignment_.means.vouch(root, pae);
  if (signature) {
    take({{root.trust.name, Kind::vouched}, *std::move(signature)});
    return;
  }
  const Error& why = signature.error();
  const bool is_away = why.code == Code::key_unknown;
  take({{root.trust.name, is_away ? Kind::not_asked : Kind::refused,
         std::string(quorate::name(why.code)), why.message}});
}

void Gathering::Work::take(RootResult word) {
  RootOutcome& outcome = word.outcome;
  if (outcome.kind == Kind::vouched) {
    const Root& root = *assignment_.policy.find(outcome.root);
    attestation::Envelope next = envelope_;
    next.signatures.push_back({root.keyid(), std::move(word.signature)});
    const attestation::Vouching vouching = judge(next);
    if (next.signatures.size() > attestation::signature_count_limit) {
      outcome.kind = Kind::not_needed;
      outcome.reason = "an attestation has room for 16 signatures";
    } else if (vouching.names.contains(outcome.root)) {
      envelope_ = std::move(next);
    } else {
      const auto report =
          std::ranges::find(vouching.roots, outcome.root, &attestation::RootReport::name);
      outcome.kind = Kind::refused;
      outcome.code = quorate::name(Code::signature_invalid);
      outcome.reason = report == vouching.roots.end() ? "" : report->why;
    }
  }
  tell(std::move(outcome));
  go_on();
}

attestation::Envelope begun_with(const Bytes& payload) {
  return {std::string(statement::access_type), statement::with_req(payload), {}};
}

Gathering::Gathering(std::unique_ptr<Work> work) : work_(std::move(work)) {}
Gathering::~Gathering() = default;

Result<std::unique_ptr<Gathering>> Gathering::begin(boost::asio::io_context& loop,
                                                    Assignment assignment, Listener listener) {
  if (assignment.begun.payload_type != statement::access_type) {
    return fail(Code::malformed, "the envelope holds no access statement");
  }
  QUORATE_TRY(Bytes payload, without_req(assignment.begun.payload));
  return std::unique_ptr<Gathering>(new Gathering(std::make_unique<Work>(
      loop, std::move(assignment), std::move(payload), std::move(listener))));
}

}  // namespace quorate::attest
