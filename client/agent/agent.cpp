#include "client/agent/agent.h"

#include <algorithm>
#include <sstream>

#include "proto/ssh/key_text.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::agent {

ssh::PublicKey Settings::subject_key() const {
  if (const auto* key = std::get_if<ssh::PublicKey>(&subject)) return *key;
  return ssh::PublicKey::of(std::get<ed25519::SigningKey>(subject).public_key());
}

bool Agent::Connection::is_key_tool() const {
  return !is_bound && (program == "ssh-keygen" || program == "ssh-add");
}

Agent::Agent(Settings settings)
    : settings_(std::move(settings)), login_(settings_.login_root, settings_.wait_ms) {}

void Agent::opened(ConnectionId id, std::string program) {
  connections_.emplace(id, Connection{std::move(program)});
}

Actions Agent::closed(ConnectionId id) {
  connections_.erase(id);
  return {Cancel{id}};
}

Actions Agent::received(ConnectionId id, ByteView message, Time now) {
  Connection& connection = connections_.at(id);
  Result<Message> decoded = decode(message);
  if (!decoded) {  // it may have been a binding
    connection.is_bound = connection.is_forwarded = true;
    return {Reply{id, failure()}};
  }
  connection.current_message = *std::move(decoded);
  if (const auto* to_sign = std::get_if<Sign>(&connection.current_message))
    return sign(id, *to_sign, now);
  if (const auto* bind = std::get_if<Bind>(&connection.current_message)) {
    connection.is_bound = true;
    connection.is_forwarded |= bind->is_forwarded;
    connection.host_key = bind->host_key;
  }
  Actions out;  // moved in: a list in braces would leave a copy of a private key behind
  out.emplace_back(Forward{id, Bytes(message.begin(), message.end())});
  return out;
}

Actions Agent::answered(ConnectionId id, const std::optional<Bytes>& answer, Time now) {
  Connection& connection = connections_.at(id);
  const Message& message = connection.current_message;
  Bytes reply = answer.value_or(failure());
  if (std::holds_alternative<List>(message)) {
    connection.behind = decode_identities(reply).value_or(std::vector<Identity>());
    return list(id, now);
  }
  Actions out;
  if (std::holds_alternative<Lock>(message) && reply == success()) is_locked_ = true;
  if (std::holds_alternative<Unlock>(message) && reply == success()) is_locked_ = false;
  const auto* const bind = std::get_if<Bind>(&message);
  if (bind != nullptr && !answer && bind->is_signed()) reply = success();
  const auto* const removal = std::get_if<Remove>(&message);
  const bool removes_ours =
      removal != nullptr && !removal->key.empty() && removal->key == login_.certificate(now);
  if ((removes_ours || std::holds_alternative<RemoveAll>(message)) && !connection.is_forwarded &&
      !is_locked_) {
    login_.forget(out);
    for (auto& [other_id, other] : connections_) other.offered.clear();
    release_logins(now, out);
    if (!answer || removes_ours) reply = success();
  }
  out.emplace_back(Reply{id, std::move(reply)});
  return out;
}

bool Agent::can_log_in(const Connection& connection) const {
  const auto* key = std::get_if<ssh::PublicKey>(&settings_.subject);
  const auto is_subject = [&](const Identity& identity) { return identity.key == key->blob(); };
  return !is_locked_ && (key == nullptr || std::ranges::any_of(connection.behind, is_subject));
}

Actions Agent::list(ConnectionId id, Time now) {
  Connection& connection = connections_.at(id);
  const Destination destination = hosts_.destination(connection.host_key);
  Actions out;
  if (!settings_.login_root.empty() && !connection.is_key_tool() && !connection.is_forwarded &&
      destination != Destination::elsewhere) {
    const bool has_key = can_log_in(connection);
    if (has_key) login_.need(destination, now, out);
    if (has_key && login_.is_worth_waiting(destination, now)) {
      connection.awaits = WaitingFor::certificate;
      return out;
    }
    const std::string no_key = "no certificate: your agent is locked, or lacks the key " +
                               settings_.subject_key().fingerprint() +
                               ", or hides it because it was added with `ssh-add -h`";
    if (!has_key) out.emplace_back(Log{no_key});
    if (destination == Destination::ours && (!has_key || login_.certificate(now).empty())) {
      out.emplace_back(NotifyUser{id, has_key ? login_.problem() : no_key});
    }
  }
  out.emplace_back(identities(id, now));
  return out;
}

Reply Agent::identities(ConnectionId id, Time now) {
  Connection& connection = connections_.at(id);
  const Destination destination = hosts_.destination(connection.host_key);
  const bool is_offered = destination != Destination::elsewhere && can_log_in(connection);
  connection.awaits = WaitingFor::nothing;
  connection.offered = is_offered ? login_.certificate(now) : Bytes();
  std::vector<Identity> all = connection.behind;
  if (!connection.offered.empty()) {
    // sshd allows few tries: a host that may not be ours gets the user's keys first.
    const bool is_first = destination == Destination::ours && !connection.is_key_tool();
    all.insert(is_first ? all.begin() : all.end(),
               {connection.offered, "quorate certificate " + settings_.login_root});
  }
  // Not to ssh-add: ssh-copy-id would install what that lists as the user's login keys.
  if (connection.is_key_tool() && connection.program == "ssh-keygen" && !is_locked_) {
    for (const Root& root : settings_.roots) {
      all.push_back({root.key.blob(), "quorate root " + root.name});
    }
  }
  return {id, identities_answer(all)};
}

void Agent::release_logins(Time now, Actions& out) {
  for (const auto& [id, connection] : connections_) {
    if (connection.awaits != WaitingFor::certificate ||
        login_.is_worth_waiting(hosts_.destination(connection.host_key), now)) {
      continue;
    }
    if (login_.certificate(now).empty()) out.emplace_back(NotifyUser{id, login_.problem()});
    out.emplace_back(identities(id, now));
  }
}

Actions Agent::sign(ConnectionId id, const Sign& sign_message, Time now) {
  const Connection& connection = connections_.at(id);
  for (const Root& root : settings_.roots) {
    if (root.key.blob() == sign_message.key) return sign_by_root(id, root, sign_message.data, now);
  }
  // With the user's evidence the far host could ask the quorum itself. Another quorum's agent in
  // front of this one has seen to that already.
  if (!connection.is_key_tool() && connection.program != "quorate" &&
      is_evidence(sign_message.data)) {
    return refuse(id,
                  "a forwarded agent does not sign requests or approvals for a quorum; run "
                  "`quorate` on the agent's own machine");
  }
  const bool is_ours =
      !sign_message.key.empty() && !is_locked_ &&
      (sign_message.key == connection.offered || sign_message.key == login_.certificate(now));
  if (!is_ours) return {Forward{id, encode(sign_message)}};
  const auto* key = std::get_if<ed25519::SigningKey>(&settings_.subject);
  if (key == nullptr) {
    return {Forward{
        id, encode({settings_.subject_key().blob(), sign_message.data, sign_message.flags})}};
  }
  if (!is_login(sign_message.data, sign_message.key))
    return refuse(
        id,
        "the agent's SSH certificate is for logins only, and the data to sign is not an SSH login");
  return {Reply{id, signature_answer(ssh::ed25519_signature_blob(key->sign(sign_message.data)))}};
}

Actions Agent::sign_by_root(ConnectionId id, const Root& root, ByteView data, Time now) {
  Connection& connection = connections_.at(id);
  if (is_locked_) return refuse(id, "the agent is locked; unlock it with `ssh-add -X`");
  if (!connection.is_key_tool()) {
    return refuse(id, root.name + " signs only for ssh-keygen on the agent's own machine");
  }
  const auto busy =
      std::ranges::count_if(connections_, [](const auto& entry) { return entry.second.has_job(); });
  if (static_cast<std::size_t>(busy) >= signatures_limit) {
    return refuse(id, "too many signatures were requested at once; the agent handles at most " +
                          std::to_string(signatures_limit) + " at a time");
  }
  Result<Params> params = read_params(data, root.key);
  if (!params) return refuse(id, params.error().message);
  connection.awaits = WaitingFor::request;
  connection.deadline_ms = now.monotonic_ms + touch_wait_ms;
  return {Start{id, MakeRequest{root.name, *std::move(params)}}};
}

Actions Agent::refuse(ConnectionId id, const std::string& reason) {
  connections_.at(id).awaits = WaitingFor::nothing;
  return {Log{reason}, NotifyUser{id, reason}, Reply{id, failure()}};
}

Actions Agent::ended(JobId id, const JobEnd& end, Time now) {
  if (id == login_job) {
    Actions out;
    login_.ended(end, now, out);
    release_logins(now, out);
    return out;
  }
  Connection& connection = connections_.at(id);
  if (end.ending != Ending::done) return refuse(id, end.message);
  if (connection.awaits == WaitingFor::request) {
    connection.awaits = WaitingFor::signature;
    connection.deadline_ms = now.monotonic_ms + settings_.wait_ms;
    return {Start{id, SendRequest{end.bytes}}};
  }
  connection.awaits = WaitingFor::nothing;
  return {Log{end.message}, Reply{id, signature_answer(end.signature)}};
}

Actions Agent::tick(Time now) {
  Actions out;
  login_.tick(now, out);
  release_logins(now, out);
  for (const auto& [id, connection] : connections_) {
    if (!connection.has_job() || now.monotonic_ms < connection.deadline_ms) continue;
    out.emplace_back(Cancel{id});
    const Actions refusal =
        refuse(id, connection.awaits == WaitingFor::request
                       ? "your key did not sign within a minute"
                       : "the quorum did not sign in time: `quorate status` shows its nodes, "
                         "--wait-ms gives it longer");
    out.insert(out.end(), refusal.begin(), refusal.end());
  }
  return out;
}

std::optional<std::uint64_t> Agent::next_tick_ms(Time now) const {
  std::optional<std::uint64_t> next = login_.next_tick_ms(now);
  for (const auto& [id, connection] : connections_) {
    if (!connection.has_job()) continue;
    next = std::min(next.value_or(connection.deadline_ms), connection.deadline_ms);
  }
  return next;
}

namespace {

constexpr std::uint64_t request_kept_s = std::uint64_t{50} * 60;  // it usually lives for an hour
constexpr std::uint64_t login_takes_s = 30;

// 1 s to 16 s.
std::uint64_t rest_ms(unsigned sendings) { return std::uint64_t{500} << std::min(sendings, 5U); }

// Each new request may cost a touch. For a host that may not even want it: 1 to 32 minutes.
std::uint64_t pause_ms(Destination destination, unsigned refusals) {
  if (refusals == 0) return 0;
  return destination == Destination::ours ? 5'000 : std::uint64_t{30'000} << std::min(refusals, 6U);
}

// Hosts have certificates that ParsedCertificate refuses, such as those without a serial.
Result<Bytes> authority_of(ByteView certificate, const ssh::PublicKey& subject) {
  const std::size_t key_size = subject.blob().size() - 4 - ssh::type_name(subject.kind()).size();
  ssh::Reader in(certificate);
  for (const char* field : {"the type", "the nonce"})
    QUORATE_CHECK(in.string(ssh::no_limit, field));
  QUORATE_CHECK(in.raw(key_size + 8 + 4, "the key, serial and type"));
  for (const char* field : {"the id", "the names"}) QUORATE_CHECK(in.string(ssh::no_limit, field));
  QUORATE_CHECK(in.raw(8 + 8, "the validity"));
  for (const char* field : {"the options", "the extensions", "the reserved field"}) {
    QUORATE_CHECK(in.string(ssh::no_limit, field));
  }
  QUORATE_TRY(const ByteView ca, in.string(ssh::no_limit, "the CA's key"));
  return Bytes(ca.begin(), ca.end());
}

}  // namespace

Bytes Login::certificate(Time now) const {
  return now.wall_s < offered_until_s_ ? certificate_ : Bytes();
}

bool Login::is_worth_waiting(Destination destination, Time now) const {
  if (now.wall_s < offered_until_s_ || is_silent_) return false;
  if (stage_ != Stage::making && stage_ != Stage::sending) return false;
  return destination == Destination::ours || now.monotonic_ms < needed_ms_ + wait_ms_;
}

std::optional<std::uint64_t> Login::next_tick_ms(Time now) const {
  std::optional<std::uint64_t> next;
  if (stage_ == Stage::making) next = since_ms_ + touch_wait_ms;
  if (stage_ == Stage::sending && !is_silent_) next = since_ms_ + wait_ms_;
  if (stage_ == Stage::resting) next = since_ms_ + rest_ms(sendings_);
  if (next && is_worth_waiting(Destination::unknown, now)) {
    next = std::min(*next, needed_ms_ + wait_ms_);
  }
  return next;
}

void Login::need(Destination destination, Time now, Actions& out) {
  if (now.wall_s < renew_s_ || stage_ == Stage::making || stage_ == Stage::sending) return;
  needed_ms_ = now.monotonic_ms;
  if (stage_ != Stage::idle && now.wall_s < request_until_s_) return send(now, out);
  if (now.monotonic_ms < since_ms_ + pause_ms(destination, refusals_)) return;
  stage_ = Stage::making;
  since_ms_ = now.monotonic_ms;
  is_silent_ = false;  // old news by now
  problem_ = "the certificate request is waiting for your key to sign it";
  out.emplace_back(Start{login_job, MakeRequest{root_, LoginParams{}}});
}

void Login::send(Time now, Actions& out) {
  stage_ = Stage::sending;
  since_ms_ = now.monotonic_ms;
  ++sendings_;
  out.emplace_back(Start{login_job, SendRequest{request_}});
}

void Login::ended(const JobEnd& end, Time now, Actions& out) {
  if (end.ending == Ending::done && stage_ == Stage::making) {
    request_ = end.bytes;
    request_until_s_ = now.wall_s + request_kept_s;
    sendings_ = 0;
    problem_ = "the quorum has not answered yet";
    return send(now, out);
  }
  if (end.ending == Ending::done) return take(end, now, out);
  complain("no certificate from " + root_ + ": " + end.message, out);
  if (stage_ == Stage::making) return give_up(now);
  is_silent_ = now.monotonic_ms >= since_ms_ + wait_ms_;
  if (end.ending == Ending::refused) return give_up(now);
  stage_ = end.ending == Ending::pending ? Stage::pending : Stage::resting;
  since_ms_ = now.monotonic_ms;
}

void Login::take(const JobEnd& end, Time now, Actions& out) {
  Bytes blob = ssh::certificate(end.bytes, end.signature);
  const auto parsed = ssh::ParsedCertificate::parse(blob);
  stage_ = Stage::idle;
  is_silent_ = false;
  refusals_ = 0;
  if (!parsed || parsed->fields.valid_before <= now.wall_s) {
    return complain("the certificate from " + root_ + " had already expired when it arrived", out);
  }
  const std::uint64_t end_s = parsed->fields.valid_before;
  const std::uint64_t left_s = end_s - now.wall_s;
  certificate_ = std::move(blob);
  renew_s_ = end_s - left_s / 4;
  offered_until_s_ = end_s - std::min(login_takes_s, left_s / 8);
  out.emplace_back(Log{end.message});
}

void Login::tick(Time now, Actions& out) {
  const std::uint64_t passed_ms = now.monotonic_ms - since_ms_;
  if (stage_ == Stage::making && passed_ms >= touch_wait_ms) {
    out.emplace_back(Cancel{login_job});
    complain("no certificate from " + root_ + ": your key did not sign within a minute", out);
    give_up(now);
  } else if (stage_ == Stage::sending && passed_ms >= wait_ms_ && !is_silent_) {
    is_silent_ = true;
    complain("the quorum is silent: logins go on without a certificate until it answers", out);
  } else if (stage_ == Stage::resting && passed_ms >= rest_ms(sendings_)) {
    if (now.wall_s < request_until_s_) return send(now, out);
    stage_ = Stage::idle;
  }
}

void Login::forget(Actions& out) {
  out.emplace_back(Cancel{login_job});
  *this = Login(root_, wait_ms_);
  problem_ = "the agent was told to forget its certificate";
}

void Login::give_up(Time now) {
  stage_ = Stage::idle;
  since_ms_ = now.monotonic_ms;
  ++refusals_;
}

void Login::complain(std::string message, Actions& out) {
  if (message != problem_) out.emplace_back(Log{message});
  problem_ = std::move(message);
}

Hosts Hosts::all() {
  Hosts hosts;
  hosts.of_others_ = Destination::ours;
  return hosts;
}

Hosts Hosts::listed(std::string_view text) {
  Hosts hosts;
  hosts.of_others_ = Destination::elsewhere;
  std::istringstream lines{std::string(text)};
  for (std::string line; std::getline(lines >> std::ws, line);) {
    constexpr std::string_view marker = "@cert-authority";
    if (line.starts_with(marker)) line.erase(0, marker.size());
    if (line.starts_with("@revoked")) continue;
    if (auto key = ssh::read_key_line(line)) hosts.keys_.insert(std::move(key->blob));
  }
  return hosts;
}

Destination Hosts::destination(const Bytes& host_key) const {
  if (of_others_ != Destination::elsewhere) return of_others_;
  if (host_key.empty()) return Destination::unknown;
  if (keys_.contains(host_key)) return Destination::ours;
  const Result<ssh::PublicKey> plain = ssh::plain_key(host_key);
  if (!plain) return Destination::elsewhere;
  const Result<Bytes> ca = authority_of(host_key, *plain);
  const bool is_listed = keys_.contains(plain->blob()) || (ca && keys_.contains(*ca));
  return is_listed ? Destination::ours : Destination::elsewhere;
}

}  // namespace quorate::agent
