#include "client/gateway/server/roots.h"

#include <algorithm>

#include <boost/asio/post.hpp>

#include "proto/statement/template.h"

namespace quorate::login {
namespace {

using attest::RootOutcome;

Failure failure_of(const Error& error) { return {error.code, error.message}; }

Root::State state_of(RootOutcome::Kind kind) {
  switch (kind) {
    case RootOutcome::Kind::vouched: return Root::State::vouched;
    case RootOutcome::Kind::refused: return Root::State::refused;
    case RootOutcome::Kind::unreachable: return Root::State::silent;
    case RootOutcome::Kind::not_asked:
    case RootOutcome::Kind::not_needed: break;
  }
  return Root::State::not_needed;
}

Root root_of(const RootOutcome& outcome) {
  return {outcome.root, state_of(outcome.kind), outcome.code, outcome.reason};
}

// A profile, and what to ask for under it.
struct Choice {
  attest::AgreedConstraints terms;
  std::set<std::string> resources;
  std::set<std::string> actions;
};

// Roots that are no quorums need no profile, and of one that is away nothing is known.
bool could_meet(const attestation::Policy& policy, const attest::Offer& offer,
                const attest::Found& found) {
  std::set<std::string> roots = policy.rule().names();
  for (const attest::RootSource& source : found.sources) {
    if (!offer.roots.contains(source.root)) roots.erase(source.root);
  }
  return offer.terms && policy.is_met(roots);
}

// Of the profiles that allow the page, the one that opens most of its site.
Result<Choice> choose_profile(const Params& params, const attest::Found& found,
                              const attestation::Policy& policy,
                              const Roots::StatementSettings& settings) {
  const LoginTarget& target = params.login_target;
  QUORATE_TRY(const Site site, attestation::parse_site(target.site));
  std::optional<Choice> best;
  for (const attest::Offer& offer : login_offers(found, settings.config, settings.login)) {
    if (!offer.allows(target.resource, target.action) ||
        params.refused_profiles.contains(offer.profile.name))
      continue;
    if (!could_meet(policy, offer, found)) continue;
    Choice choice{*offer.terms, {target.resource}, {target.action}};
    for (const gateway::Route* route :
         gateway::protected_routes(settings.config.routes, site.host)) {
      if (!offer.allows(route->resource, route->action)) continue;
      if (choice.resources.size() < statement::max_permissions)
        choice.resources.insert(route->resource);
      if (choice.actions.size() < statement::max_permissions) choice.actions.insert(route->action);
    }
    if (!best || choice.resources.size() * choice.actions.size() >
                     best->resources.size() * best->actions.size())
      best = std::move(choice);
  }
  if (best) return *std::move(best);
  if (!params.refused_profiles.empty())
    return fail(Code::profile_unknown,
                "the nodes refused the profiles tried so far, and no other profile allows " +
                    target.resource);
  const Result<attest::AgreedConstraints> constraints =
      attest::terms_of(found, settings.login.profile);
  if (!constraints && !found.missing.empty()) return Unexpected(found.missing.begin()->second);
  if (!constraints && !login_offers(found, settings.config, settings.login).empty())
    return fail(Code::profile_unknown, "no profile shared by enough roots allows " + target.action +
                                           " on " + target.resource);
  QUORATE_CHECK(constraints);
  return Choice{*constraints, {target.resource}, {target.action}};
}

Result<Bytes> write(const Params& params, const std::string& audience, const Choice& choice,
                    std::uint64_t now_s, Entropy& entropy) {
  const attest::AgreedConstraints& constraints = choice.terms;
  const auto subject = statement::Template::parse(constraints.subject);
  if (!subject) {
    return fail(Code::malformed,
                "the nodes use the subject template " + constraints.subject +
                    ", which this gateway does not understand; they may run a later release");
  }
  attest::Params out;
  QUORATE_TRY(out.person, subject->fill(params.identity));
  out.audience = {audience};
  out.resources.assign(choice.resources.begin(), choice.resources.end());
  out.actions.assign(choice.actions.begin(), choice.actions.end());
  out.email = params.identity.email.text;
  out.groups = params.groups;
  out.issuer = params.issuer;
  out.subject = params.identity.subject.text;
  out.key_kind = attest::Params::Confirmation::jkt;
  out.key = params.thumbprint;
  out.ttl_s = std::min(params.ttl_s, constraints.max_lifetime_s);
  return attest::compose(out, constraints, now_s, entropy);
}

}  // namespace

std::vector<attest::Offer> login_offers(const attest::Found& found, const gateway::Config& config,
                                        const Settings& login) {
  std::vector<attest::Offer> offers = attest::offers_for(found.node_constraints, config.name);
  std::erase_if(offers, [&](const attest::Offer& offer) {
    return offer.profile.client_url != login.provider.identifier ||
           offer.profile.client_id != login.provider.audience ||
           (!login.profile.empty() && offer.profile.name != login.profile);
  });
  return offers;
}

struct Roots::Gathering {
  Gather order;
  Listener listener;
  std::shared_ptr<const gateway::TrustState> trust_state = {};  // its keys judge tokens meanwhile
  std::vector<Root> roots = {};
  std::unique_ptr<attest::Gathering> work = {};
};

Roots::Roots(boost::asio::io_context& io, attest::QuorumHomes homes, StatementSettings manner,
             CurrentTrustState trust_state, Clock clock, Entropy& entropy, Limits limits)
    : io_(io),
      homes_(std::move(homes)),
      manner_(manner),
      trust_state_(std::move(trust_state)),
      clock_(std::move(clock)),
      entropy_(entropy),
      limits_(limits) {}

Roots::~Roots() = default;

// One round trip to every node serves all who ask in the next seconds.
void Roots::inquire(Known known) {
  const auto trust_state = trust_state_();
  if (!trust_state) return known(nullptr);
  const std::uint64_t now_ms = clock_().steady_ms;
  if (facts_ && facts_->trust_state == trust_state &&
      now_ms < facts_->since_ms + limits_.fresh_ms) {
    return known(&*facts_);
  }
  asking_.push_back(std::move(known));
  if (discovery_) return;
  discovery_ = std::make_unique<attest::Discovery>(
      io_, homes_, trust_state->policy, std::chrono::seconds(5),
      [this, trust_state](attest::Found found) {
        facts_ = Facts{trust_state, std::move(found), clock_().steady_ms};
        // It calls us, so it must not go before that has ended.
        boost::asio::post(io_,
                          [old = std::shared_ptr<attest::Discovery>(std::move(discovery_))] {});
        for (const Known& callback : std::exchange(asking_, {})) callback(&*facts_);
      });
}

void Roots::compose(const Params& params, std::function<void(Result<Bytes>)> done) {
  inquire([this, params, done = std::move(done)](const Facts* facts) {
    if (facts == nullptr) return done(fail(Code::busy, "this gateway has only just started"));
    Result<Choice> choice =
        choose_profile(params, facts->found, facts->trust_state->policy, manner_);
    if (!choice) return done(Unexpected(choice.error()));
    choice->terms.max_lifetime_s =
        std::min(choice->terms.max_lifetime_s, facts->trust_state->policy.login_lifetime_s());
    done(write(params, manner_.config.name, *choice, clock_().unix_s, entropy_));
  });
}

void Roots::gather(Gather order, Listener listener) {
  if (waiting_.size() >= limits_.waiting) {
    return listener.done(Failure{Code::busy, "too many people are logging in at this moment"});
  }
  waiting_.emplace_back(std::move(order), std::move(listener));
  start_waiting();
}

void Roots::start_waiting() {
  while (!waiting_.empty() && gatherings_.size() < limits_.at_once) {
    auto [order, listener] = std::move(waiting_.front());
    waiting_.pop_front();
    Gathering& gathering =
        gatherings_.emplace_back(Gathering{std::move(order), std::move(listener)});
    inquire([this, &gathering](const Facts* facts) {
      if (facts != nullptr) return start(gathering, *facts);
      finish(gathering, Failure{Code::busy, "this gateway has only just started"});
    });
  }
}

void Roots::start(Gathering& gathering, const Facts& facts) {
  gathering.trust_state = facts.trust_state;
  const attestation::Policy& policy = facts.trust_state->policy;
  for (const attestation::Root& root : policy.roots()) {
    gathering.roots.push_back({root.trust.name, Root::State::awaited});
  }
  gathering.listener.heard(gathering.roots);

  attest::EvidenceSources means;
  means.token = gathering.order.token;
  means.tokens = &facts.trust_state->tokens;
  means.requester_evidence = [token = gathering.order.token](const Bytes& /*statement*/) {
    const ByteView bytes = bytes_of(token);
    return std::vector<statement::Evidence>{
        {statement::oidc_evidence, Bytes(bytes.begin(), bytes.end())}};
  };
  auto work = attest::Gathering::begin(
      io_,
      {policy, facts.found.sources, facts.found.missing,
       attest::begun_with(gathering.order.payload), std::move(means), std::chrono::seconds(10),
       clock_().unix_s},
      {[&gathering](const RootOutcome& outcome) {
         for (Root& root : gathering.roots) {
           if (root.name == outcome.root) root = root_of(outcome);
         }
         gathering.listener.heard(gathering.roots);
       },
       [this, &gathering](const attest::Gathered& gathered) {
         gathering.roots.clear();
         for (const RootOutcome& outcome : gathered.roots) {
           gathering.roots.push_back(root_of(outcome));
         }
         gathering.listener.heard(gathering.roots);
         if (gathered.is_enough) return finish(gathering, attestation::write(gathered.envelope));
         // A refusal counts even during an outage, because it ends the person's session.
         const bool is_outage =
             gathered.lacks_only_reach &&
             std::ranges::count(gathering.roots, Root::State::refused, &Root::state) == 0;
         finish(gathering, Failure{is_outage ? FailureCode(Code::too_few_nodes)
                                             : attestation::Reason::rule_unmet,
                                   "Too few of the required roots vouched for you"});
       }});
  if (!work) return finish(gathering, failure_of(work.error()));
  gathering.work = *std::move(work);
}

void Roots::finish(Gathering& gathering, std::variant<std::string, Failure> outcome) {
  gathering.listener.done(std::move(outcome));
  // From the loop, since the gathering itself may be what calls.
  boost::asio::post(io_, [this, &gathering] {
    gatherings_.remove_if([&](const Gathering& candidate) { return &candidate == &gathering; });
    start_waiting();
  });
}

}  // namespace quorate::login
