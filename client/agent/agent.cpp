#include "client/agent/agent.h"

#include <algorithm>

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
  Result<Message> asked = decode(message);
  if (!asked) {  // it may have been a binding
    connection.is_bound = connection.is_forwarded = true;
    return {Reply{id, failure()}};
  }
  connection.asked = *std::move(asked);
  if (const auto* to_sign = std::get_if<Sign>(&connection.asked)) return sign(id, *to_sign, now);
  if (const auto* bind = std::get_if<Bind>(&connection.asked)) {
    connection.is_bound = true;
    connection.is_forwarded |= bind->is_forwarded;
    connection.host_key = bind->host_key;
  }
  Actions out;  // moved in: a list in braces would leave a copy of a private key behind
  out.emplace_back(PassOn{id, Bytes(message.begin(), message.end())});
  return out;
}

Actions Agent::answered(ConnectionId id, const std::optional<Bytes>& answer, Time now) {
  Connection& connection = connections_.at(id);
  const Message& asked = connection.asked;
  Bytes reply = answer.value_or(failure());
  if (std::holds_alternative<List>(asked)) {
    connection.behind = decode_identities(reply).value_or(std::vector<Identity>());
    return list(id, now);
  }
  Actions out;
  if (std::holds_alternative<Lock>(asked) && reply == success()) is_locked_ = true;
  if (std::holds_alternative<Unlock>(asked) && reply == success()) is_locked_ = false;
  if (std::holds_alternative<Bind>(asked) && !answer) reply = success();
  if (std::holds_alternative<RemoveAll>(asked) && !connection.is_forwarded && !is_locked_) {
    login_.forget(out);
    for (auto& [other_id, other] : connections_) other.offered.clear();
    release_logins(now, out);
    if (!answer) reply = success();
  }
  out.emplace_back(Reply{id, std::move(reply)});
  return out;
}

bool Agent::can_log_in(const Connection& connection) const {
  const auto* key = std::get_if<ssh::PublicKey>(&settings_.subject);
  const auto is_subject = [&](const Identity& one) { return one.key == key->blob(); };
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
      connection.awaits = Awaits::certificate;
      return out;
    }
    const std::string no_key = "no certificate: your agent is locked, or lacks the key " +
                               settings_.subject_key().fingerprint() +
                               ", or hides it because it was added with `ssh-add -h`";
    if (!has_key) out.emplace_back(Log{no_key});
    if (destination == Destination::ours && (!has_key || login_.certificate(now).empty())) {
      out.emplace_back(Tell{id, has_key ? login_.problem() : no_key});
    }
  }
  out.emplace_back(identities(id, now));
  return out;
}

Reply Agent::identities(ConnectionId id, Time now) {
  Connection& connection = connections_.at(id);
  const Destination destination = hosts_.destination(connection.host_key);
  const bool is_offered = destination != Destination::elsewhere && can_log_in(connection);
  connection.awaits = Awaits::nothing;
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
    if (connection.awaits != Awaits::certificate ||
        login_.is_worth_waiting(hosts_.destination(connection.host_key), now)) {
      continue;
    }
    if (login_.certificate(now).empty()) out.emplace_back(Tell{id, login_.problem()});
    out.emplace_back(identities(id, now));
  }
}

Actions Agent::sign(ConnectionId id, const Sign& asked, Time now) {
  const Connection& connection = connections_.at(id);
  for (const Root& root : settings_.roots) {
    if (root.key.blob() == asked.key) return sign_by_root(id, root, asked.data, now);
  }
  // With the user's evidence the far host could ask the quorum itself. Another quorum's agent in
  // front of this one has seen to that already.
  if (!connection.is_key_tool() && connection.program != "quorate" && is_evidence(asked.data)) {
    return refuse(id, "a forwarded agent signs no requests or approvals for a quorum");
  }
  const bool is_ours = !asked.key.empty() && !is_locked_ &&
                       (asked.key == connection.offered || asked.key == login_.certificate(now));
  if (!is_ours) return {PassOn{id, encode(asked)}};
  const auto* key = std::get_if<ed25519::SigningKey>(&settings_.subject);
  if (key == nullptr) {
    return {PassOn{id, encode({settings_.subject_key().blob(), asked.data, asked.flags})}};
  }
  if (!is_login(asked.data, asked.key)) return refuse(id, "the certificate is for logins only");
  return {Reply{id, signature_answer(ssh::ed25519_signature_blob(key->sign(asked.data)))}};
}

Actions Agent::sign_by_root(ConnectionId id, const Root& root, ByteView data, Time now) {
  Connection& connection = connections_.at(id);
  if (is_locked_) return refuse(id, "the agent is locked");
  if (!connection.is_key_tool()) {
    return refuse(id, root.name + " signs only for ssh-keygen on the agent's own machine");
  }
  const auto busy =
      std::ranges::count_if(connections_, [](const auto& one) { return one.second.has_job(); });
  if (static_cast<std::size_t>(busy) >= signatures_limit) {
    return refuse(id, "too many signatures are asked for at once");
  }
  Result<Params> params = read_params(data, root.key);
  if (!params) return refuse(id, params.error().message);
  connection.awaits = Awaits::request;
  connection.deadline_ms = now.monotonic_ms + touch_wait_ms;
  return {Start{id, MakeRequest{root.name, *std::move(params)}}};
}

Actions Agent::refuse(ConnectionId id, const std::string& why) {
  connections_.at(id).awaits = Awaits::nothing;
  return {Log{why}, Tell{id, why}, Reply{id, failure()}};
}

Actions Agent::ended(JobId id, const JobEnd& end, Time now) {
  if (id == login_job) {
    Actions out;
    login_.ended(end, now, out);
    release_logins(now, out);
    return out;
  }
  Connection& connection = connections_.at(id);
  if (end.ending != Ending::done) return refuse(id, end.words);
  if (connection.awaits == Awaits::request) {
    connection.awaits = Awaits::signature;
    connection.deadline_ms = now.monotonic_ms + settings_.wait_ms;
    return {Start{id, SendRequest{end.bytes}}};
  }
  connection.awaits = Awaits::nothing;
  return {Log{end.words}, Reply{id, signature_answer(end.signature)}};
}

Actions Agent::tick(Time now) {
  Actions out;
  login_.tick(now, out);
  release_logins(now, out);
  for (const auto& [id, connection] : connections_) {
    if (!connection.has_job() || now.monotonic_ms < connection.deadline_ms) continue;
    out.emplace_back(Cancel{id});
    const Actions refusal =
        refuse(id, connection.awaits == Awaits::request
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

}  // namespace quorate::agent
