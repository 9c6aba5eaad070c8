#include "client/gateway/authorizer.h"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <utility>

#include "client/gateway/login/sessions.h"
#include "crypto/base/hex.h"
#include "crypto/base/result.h"
#include "platform/text/strings.h"
#include "proto/attestation/verify.h"
#include "proto/encoding/sha256.h"
#include "proto/ssh/ssh_certificate.h"

namespace quorate::gateway {

using attestation::Decision;
using attestation::NotRequired;
using attestation::PossessedKey;
using attestation::Reason;

// A login with an SSH certificate of a threshold root, which counts only with an attestation beside
// it: the quorum that issued the certificate is one root, and the policy wants others too.
//
//   1. the person gets a certificate, and an attestation for the same key (`cnf.ssh`) and for the
//      account: the resource is that of [ssh], a slash and the user's name
//   2. POST /quorate/certificate     the certificate's line, and after it the envelope
//   3. sshd asks `quorate-gateway sshd-principals`, which asks /v1/ssh/principals
//
// sshd itself proves that the person holds the key, and asks twice or more for one login; so a
// statement that may be used once is used up by step 2.

struct SshLogin {
  std::string user;      // only in sshd's question
  std::string envelope;  // only where it is deposited
  std::string ca;        // fingerprint
  std::uint64_t serial;
  attestation::PossessedKey key;
  std::string revocable;  // as revocation lists name the certificate
};

// "user LF certificate LF", as the command writes it. The same errors.
Result<SshLogin> read_login(std::string_view body, const SshSettings& settings);

// What everything in one question is judged by.
struct Authorizer::Moment {
  const TrustState& trust_state;
  std::uint64_t now_s;
  std::string challenge;  // the open one that the question came with; empty: none

  const attestation::Revocations* revocations() const {
    return trust_state.revocations ? &*trust_state.revocations : nullptr;
  }
};

// An attestation, and what is known of it before it is judged.
struct Authorizer::Case {
  enum class Sight { first, again };  // of something that was used up when it was first seen
  enum class Purpose { this_request, any };

  std::string envelope;
  Sight sight = Sight::first;
  Purpose purpose = Purpose::this_request;
  std::set<PossessedKey> keys = {};  // that whoever is here holds, besides those that he proves now
  std::string site = {};             // of a token: the audience, in the place of the gateway's name
  bool is_own_login = false;

  static Case of_login(std::string envelope, const std::string& thumbprint, Sight sight) {
    return {std::move(envelope),
            sight,
            Purpose::this_request,
            {{statement::AccessPayload::Confirmation::jkt, thumbprint}},
            "",
            true};
  }
};

namespace {

constexpr std::size_t session_secret_size = 64;

// A token is stored with its site, so that it is unknown at any other.
encoding::Hash hash_of(std::string_view secret, std::string_view site) {
  return encoding::sha256({bytes_of(secret), bytes_of(site)});
}

Challenges::Key draw_key(Entropy& entropy) {
  Challenges::Key key;
  entropy.fill(key.writable());
  return key;
}

Record record_of(const Question& question, std::uint64_t now_s, Decision decision) {
  Record record{now_s, question.endpoint, question.peer,   {},
                {},    question.resource, question.action, std::move(decision)};
  if (question.original) {
    record.host = question.original->host;
    record.path = question.original->path;
  }
  return record;
}

// Refused before there was an attestation to judge.
Verdict refused(const Question& question, std::uint64_t now_s, Reason reason,
                std::string explanation) {
  Decision decision;
  decision.reason = reason;
  decision.why = std::move(explanation);
  Verdict verdict{Verdict::Kind::refused, reason};
  verdict.record = record_of(question, now_s, std::move(decision));
  return verdict;
}

constexpr std::size_t max_user_length = 64;

std::string revocable_name(const ssh::ParsedCertificate& certificate) {
  statement::TrustRoot root;
  root.type = certificate.ca.kind() == ssh::KeyKind::rsa ? statement::TrustRoot::Type::rsa
                                                         : statement::TrustRoot::Type::ed25519;
  root.key = certificate.ca;
  const auto id = root.root_id();
  return id ? to_hex(*id) + ":" + std::to_string(certificate.serial) : std::string();
}

Result<SshLogin> read_certificate(std::string_view line, const SshSettings& settings) {
  QUORATE_TRY(const ssh::ParsedCertificate certificate, ssh::ParsedCertificate::parse_line(line));
  if (std::ranges::find(settings.roots, certificate.ca) == settings.roots.end()) {
    return fail(Code::unknown_root, "the user's SSH certificate is signed by " +
                                        certificate.ca.fingerprint() +
                                        ", which is not listed in [ssh] of gateway.toml");
  }
  if (!certificate.signature_valid) {
    return fail(Code::signature_invalid,
                "the CA's signature on the user's SSH certificate does not verify");
  }
  if (certificate.fields.type != ssh::CertificateType::user) {
    return fail(Code::malformed,
                "the SSH certificate is a host certificate, and a login needs a user certificate");
  }
  for (const ssh::Option& option : certificate.fields.critical) {
    if (!ssh::is_critical_option(option.name) || ssh::is_option_of_others(option.name)) {
      return fail(Code::option_not_allowed, "the user's SSH certificate has the critical option " +
                                                option.name + ", which is not supported");
    }
  }
  QUORATE_TRY(const ssh::PublicKey subject, ssh::PublicKey::parse(certificate.fields.subject));
  return SshLogin{{},
                  {},
                  certificate.ca.fingerprint(),
                  certificate.serial,
                  {statement::AccessPayload::Confirmation::ssh, subject.fingerprint()},
                  revocable_name(certificate)};
}

// "certificate LF envelope". `malformed`; `unknown_root`: not of a root that [ssh] names;
// `signature_invalid`: not signed by it.
Result<SshLogin> read_deposit(std::string_view body, const SshSettings& settings) {
  QUORATE_TRY(SshLogin login, read_certificate(take_until(body, '\n'), settings));
  login.envelope = body;
  return login;
}

// `revoked` where a list names this very certificate.
Status check_not_revoked(const SshLogin& login, const attestation::Revocations* revocations,
                         std::uint64_t now_s) {
  if (revocations != nullptr &&
      revocations->names(statement::RevocationType::serial, login.revocable, now_s)) {
    return fail(Code::revoked, "the certificate " + login.revocable + " is revoked");
  }
  return Done{};
}

}  // namespace

Authorizer::Authorizer(const Config& config, Memory& memory, Entropy& entropy)
    : config_(config),
      memory_(memory),
      entropy_(entropy),
      challenges_(draw_key(entropy)),
      tls_clients_(config.tls_roots) {}

Verdict Authorizer::authorize(const Question& question, const TrustState& trust_state,
                              std::uint64_t now_s) {
  if (question.endpoint == Endpoint::challenge) return give_challenge(now_s);
  const std::string& presented = question.shown.challenge;
  const Moment moment{trust_state, now_s, challenges_.is_open(presented, now_s) ? presented : ""};
  switch (question.endpoint) {
    case Endpoint::attestation:
    case Endpoint::token: return open_session(question, moment);
    case Endpoint::certificate: return keep_certificate(question, moment);
    case Endpoint::ssh_principals: return log_in(question, moment);
    case Endpoint::challenge:
    case Endpoint::forward:
    case Endpoint::nginx:
    case Endpoint::ingress_nginx:
    case Endpoint::envoy:
    case Endpoint::authzen:
    case Endpoint::decision:
    case Endpoint::page: break;
  }
  return admit(question, moment);
}

Verdict Authorizer::give_challenge(std::uint64_t now_s) {
  Verdict verdict{Verdict::Kind::given};
  verdict.text = challenges_.give(entropy_, now_s);
  return verdict;
}

Result<std::optional<Authorizer::Case>> Authorizer::find_session(const std::string& secret,
                                                                 const std::string& site) {
  if (secret.size() != session_secret_size) return std::optional<Case>{};
  QUORATE_TRY(auto session, memory_.session(hash_of(secret, site)));
  if (!session) return std::optional<Case>{};
  Case found{std::move(session->envelope), Case::Sight::again};
  if (session->proof == StoredSession::Proof::at_the_door) found.keys.insert(session->key);
  found.site = site;
  return found;
}

Result<std::optional<Authorizer::Case>> Authorizer::find_case(const Question& question) {
  if (question.new_login)
    return Case::of_login(question.new_login->envelope, question.new_login->thumbprint,
                          Case::Sight::first);
  const Shown& presented = question.shown;
  if (!presented.attestation.empty()) return Case{presented.attestation};
  QUORATE_TRY(auto session, find_session(presented.session, ""));
  if (session || question.bearer_site.empty()) return session;
  return find_session(presented.session.empty() ? presented.token : presented.session,
                      question.bearer_site);
}

// With the person, so that the operator can ask them about the page.
Verdict Authorizer::refuse_path(const Question& question, const Moment& moment) {
  std::string reason = question.no_route_error.message;
  if (const auto& visitor = question.visitor) {
    const auto all = login::Sessions(memory_).all_of(visitor->cookie_id, visitor->site);
    if (all && !all->empty()) reason += "; the visitor is " + all->front().person;
  }
  return refused(question, moment.now_s, Reason::malformed, std::move(reason));
}

Verdict Authorizer::admit_visitor(const Question& question, const Moment& moment) {
  login::Sessions sessions(memory_);
  auto found = sessions.find(question.visitor->cookie_id,
                             {question.visitor->site, question.resource, question.action});
  if (!found) return {Verdict::Kind::unavailable};
  if (!*found) return {Verdict::Kind::unshown};
  login::Session& session = **found;
  Verdict verdict = decide(
      question, Case::of_login(std::move(session.envelope), session.thumbprint, Case::Sight::again),
      moment);
  if (verdict.kind == Verdict::Kind::refused) {
    verdict.wants_login = verdict.reason != Reason::revoked;
  } else if (question.loads_tab && moment.now_s >= session.renews_s) {
    verdict.wants_login = sessions.postpone_renewal(session).has_value();
  }
  return verdict;
}

Verdict Authorizer::admit(const Question& question, const Moment& moment) {
  if (question.is_public) return {Verdict::Kind::allowed};
  if (question.no_route_error.code == Code::malformed) return refuse_path(question, moment);
  const auto found = find_case(question);
  if (!found) return {Verdict::Kind::unavailable};
  if (!*found && question.visitor && question.shown.session.empty())
    return admit_visitor(question, moment);
  if (!*found) return {Verdict::Kind::unshown};
  // Before anything is verified: no attestation could open this.
  if (question.resource.empty()) {
    return refused(question, moment.now_s, Reason::resource, question.no_route_error.message);
  }
  Verdict verdict = decide(question, **found, moment);
  // The program has its own idea of who this is, and would act on it.
  if (verdict.kind == Verdict::Kind::allowed && !question.subject.empty() &&
      question.subject != verdict.subject) {
    return refused(
        question, moment.now_s, Reason::resource,
        "it is about " + verdict.subject + ", but the caller asked about " + question.subject);
  }
  return verdict;
}

Verdict Authorizer::decide(const Question& question, const Case& access_case,
                           const Moment& moment) {
  const TrustState& trust_state = moment.trust_state;
  const std::string& audience = access_case.site.empty() ? config_.name : access_case.site;
  Proofs proofs = prove(question, {audience, moment.challenge}, certificates_, moment.now_s);
  proofs.keys.insert(access_case.keys.begin(), access_case.keys.end());

  attestation::Context context;
  context.now_s = moment.now_s;
  context.skew_s = config_.skew_s;
  context.audience = audience;
  if (question.endpoint == Endpoint::certificate || question.endpoint == Endpoint::ssh_principals)
    context.other_audience = config_.ssh->audience;
  context.is_own_login = access_case.is_own_login;
  context.is_open_session = access_case.sight == Case::Sight::again;
  context.list_confirmed_s = trust_state.list_confirmed_s;
  if (access_case.purpose == Case::Purpose::any) {
    context.resource = NotRequired{};
    context.action = NotRequired{};
  } else if (!question.resource.empty()) {
    context.resource = question.resource;
    context.action = question.action;
  }
  context.possessed_keys = std::move(proofs.keys);
  context.bundles = trust_state.bundles;
  if (!trust_state.needs_revocation) {
    context.revocations = NotRequired{};
  } else if (moment.revocations() != nullptr) {
    context.revocations = moment.revocations();
  }
  context.tokens = &trust_state.tokens;
  context.provider_names = &config_.provider_names;
  context.missing_lists = &missing_lists_;
  context.signature_cache = &signature_cache_;
  if (access_case.sight == Case::Sight::again) {
    context.challenges = NotRequired{};
    context.replay = NotRequired{};
  } else {
    attestation::Challenges challenges{attestation::Challenges::Need::where_named, {}};
    if (!moment.challenge.empty()) challenges.given.insert(moment.challenge);
    context.challenges = std::move(challenges);
    context.replay = static_cast<attestation::ReplayMemory*>(&memory_);
  }

  Decision decision =
      attestation::verify(bytes_of(access_case.envelope), trust_state.policy, context);
  tls_clients_.restrict_to_holder(decision, question.shown.certificate, trust_state, moment.now_s);
  if (decision.is_allowed()) use_up(proofs, decision);
  if (decision.is_allowed() && !moment.challenge.empty()) {
    challenges_.use(moment.challenge, moment.now_s);
  }
  Verdict verdict{Verdict::Kind::refused, decision.reason};
  if (decision.is_allowed()) {
    verdict.kind = Verdict::Kind::allowed;
    verdict.subject = decision.access->sub_id;
    verdict.expires_s = decision.access->exp;
  } else if (decision.reason == Reason::possession && !proofs.why.empty()) {
    decision.why += " (" + proofs.why + ")";
  }
  verdict.record = record_of(question, moment.now_s, std::move(decision));
  return verdict;
}

// A DPoP proof serves once. Only those that let somebody in are remembered: anybody can make many,
// and each costs a write.
void Authorizer::use_up(const Proofs& proofs, Decision& decision) {
  const PossessedKey key{decision.access->cnf_type, decision.access->cnf};
  if (!proofs.dpop || proofs.dpop->key != key) return;
  const auto answer = memory_.remember(proofs.dpop->id, proofs.dpop->until_s);
  if (answer && *answer == attestation::ReplayMemory::Answer::fresh) return;
  decision.answer = Decision::Answer::deny;
  decision.reason = Reason::possession;
  decision.why = answer ? "the DPoP proof was used before" : answer.error().message;
}

Verdict Authorizer::open_session(const Question& question, const Moment& moment) {
  const bool is_token = question.endpoint == Endpoint::token;
  const std::string site = is_token ? question.bearer_site : "";
  if (is_token && site.empty())
    return refused(question, moment.now_s, Reason::audience,
                   "no [[site]] with `bearer = true` has this host");
  if (is_token && question.body.empty()) {  // is this token still good?
    auto found = find_session(question.shown.session, site);
    if (!found || !*found) return {found ? Verdict::Kind::unshown : Verdict::Kind::unavailable};
    (*found)->purpose = Case::Purpose::any;
    return decide(question, **found, moment);
  }
  Verdict verdict =
      decide(question, {question.body, Case::Sight::first, Case::Purpose::any, {}, site}, moment);
  if (verdict.kind != Verdict::Kind::allowed) return verdict;
  const statement::AccessPayload& access = *verdict.record->decision.access;
  ByteArray<32> random;
  entropy_.fill(random);
  verdict.text = to_hex(random);
  // An SSH key can't sign every request of a program that knows nothing of it.
  const bool is_ssh = access.cnf_type == statement::AccessPayload::Confirmation::ssh;
  const Status stored =
      memory_.keep(hash_of(verdict.text, site),
                   {question.body,
                    {access.cnf_type, access.cnf},
                    is_ssh ? StoredSession::Proof::at_the_door : StoredSession::Proof::each_time,
                    access.exp + config_.skew_s});
  if (!stored) return {Verdict::Kind::unavailable};
  verdict.kind = Verdict::Kind::given;
  return verdict;
}

Verdict Authorizer::keep_certificate(const Question& incoming, const Moment& moment) {
  if (!config_.ssh) {
    return refused(incoming, moment.now_s, Reason::resource, "gateway.toml has no section [ssh]");
  }
  const auto login = read_deposit(incoming.body, *config_.ssh);
  if (!login) return refused(incoming, moment.now_s, Reason::malformed, login.error().message);
  if (const Status good = check_not_revoked(*login, moment.revocations(), moment.now_s); !good)
    return refused(incoming, moment.now_s, Reason::revoked, good.error().message);
  // sshd will have the key proved at each login, and say then which account it is for.
  Verdict verdict = decide(
      incoming, {login->envelope, Case::Sight::first, Case::Purpose::any, {login->key}}, moment);
  if (verdict.kind != Verdict::Kind::allowed) return verdict;
  const statement::AccessPayload& access = *verdict.record->decision.access;
  // It would take the place of one that serves. Certificates are public, and headers can prove
  // other keys.
  if (PossessedKey{access.cnf_type, access.cnf} != login->key)
    return refused(incoming, moment.now_s, Reason::possession,
                   "the attestation is not for the SSH certificate's key");
  if (std::ranges::count(access.act, config_.ssh->action) == 0)
    return refused(incoming, moment.now_s, Reason::resource,
                   "the attestation is not for the action " + config_.ssh->action);
  for (const std::string& resource : access.res) {
    if (!memory_.keep_deposit(access.cnf, resource, login->envelope,
                              verdict.expires_s + config_.skew_s))
      return {Verdict::Kind::unavailable};
  }
  verdict.kind = Verdict::Kind::given;
  verdict.text = "kept";
  return verdict;
}

Verdict Authorizer::log_in(const Question& incoming, const Moment& moment) {
  if (!config_.ssh) {
    return refused(incoming, moment.now_s, Reason::resource, "gateway.toml has no section [ssh]");
  }
  const auto login = read_login(incoming.body, *config_.ssh);
  if (!login) return refused(incoming, moment.now_s, Reason::malformed, login.error().message);
  if (const Status good = check_not_revoked(*login, moment.revocations(), moment.now_s); !good) {
    return refused(incoming, moment.now_s, Reason::revoked, good.error().message);
  }
  const std::string resource = config_.ssh->resource + "/" + login->user;
  auto envelope = memory_.deposit(login->key.thumbprint, resource);
  if (envelope && !*envelope) envelope = memory_.of_certificate(login->ca, login->serial);
  if (!envelope) return {Verdict::Kind::unavailable};
  if (!*envelope) {
    return refused(incoming, moment.now_s, Reason::rule_unmet,
                   "there is no attestation for the certificate " + login->revocable);
  }
  // Only one root says which accounts the certificate is for; so all of them vouch for this one.
  Question question = incoming;
  question.resource = resource;
  question.action = config_.ssh->action;
  Verdict verdict =
      decide(question, {**envelope, Case::Sight::again, Case::Purpose::this_request, {login->key}},
             moment);
  if (verdict.kind == Verdict::Kind::allowed) verdict.text = login->user;
  return verdict;
}

Result<SshLogin> read_login(std::string_view body, const SshSettings& settings) {
  const std::string_view user = take_until(body, '\n');
  const bool is_user = !user.empty() && user.size() <= max_user_length &&
                       is_made_of(user, Letters::any_case, "._-@");
  if (!is_user)
    return fail(Code::malformed, "the SSH login's user name must have 1 to " +
                                     std::to_string(max_user_length) +
                                     " letters, digits or characters of ._-@");
  QUORATE_TRY(SshLogin login, read_certificate(take_until(body, '\n'), settings));
  login.user = user;
  return login;
}

std::string to_json(const Record& record) {
  attestation::LogLine line(record.decision);
  line.add("time", record.time_s);
  line.add("door", name(record.endpoint));
  line.add("peer", record.peer);
  const std::array<std::pair<const char*, const std::string&>, 4> fields = {
      {{"host", record.host},
       {"path", record.path},
       {"resource", record.resource},
       {"action", record.action}}};
  for (const auto& [member, value] : fields) {
    if (!value.empty()) line.add(member, value);
  }
  return std::move(line).json();
}

}  // namespace quorate::gateway
