// `quorate agent`: an SSH agent that gets certificates and signatures from the quorum.

#include <algorithm>
#include <cstdlib>
#include <map>

#include "client/cli/agent_server.h"
#include "client/cli/commands.h"
#include "client/cli/signing.h"
#include "client/home/request_file.h"
#include "client/operations/base/validity.h"
#include "client/operations/certificates/ssh_certificate.h"
#include "client/operations/certificates/usual_names.h"
#include "client/operations/signing/job.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "crypto/base/system_entropy.h"
#include "platform/text/display.h"
#include "proto/ssh/key_text.h"

namespace quorate::cli {
namespace {

constexpr std::size_t hosts_file_limit = std::size_t{16} * 1024 * 1024;

struct AgentArguments {
  std::string root;
  std::string profile;
  std::string key_id;
  std::vector<std::string> principals;
  // Not the home's: the agent fetches a new certificate whenever one is needed.
  std::string validity = "+1h";
  std::vector<std::string> options;
  std::string hosts;
  std::vector<std::string> signing_roots;
  Credentials credentials;
  std::string lifetime;
  std::optional<Path> socket;
  std::optional<Path> upstream;
  std::optional<std::uint16_t> wait_ms;
};

// What the agent's child processes need, to make a request and to send it.
struct AgentJobs {
  Common common;
  Credentials credentials;
  std::uint64_t ttl_s = default_lifetime_s;  // of a request
  ssh::CertificateFields login = {};         // without its times
  std::uint64_t login_lasts_s = 0;
  std::string login_profile = {};
  bool follows_successor = false;                    // nobody named the root for logins
  std::map<std::string, std::string> profiles = {};  // by the roots of --sign
};

StatementParams login_params(const AgentJobs& jobs) {
  const std::uint64_t now = now_s();
  ssh::CertificateFields fields = jobs.login;
  fields.valid_after = now - backdate_s;
  fields.valid_before = now + jobs.login_lasts_s;
  return {statement::Kind::ssh_user, jobs.login_profile, jobs.ttl_s, std::move(fields), now};
}

CommandResult<statement::Statement> statement_of_job(const AgentJobs& jobs,
                                                     const agent::MakeRequest& job,
                                                     const ceremony::EpochRecord& record) {
  if (const auto* file = std::get_if<agent::FileParams>(&job.params)) {
    return new_statement(record,
                         {statement::Kind::file, jobs.profiles.at(job.root), jobs.ttl_s,
                          statement::File{file->name_space, file->sha512, statement::unknown_size,
                                          "through an SSH agent, size unknown"}});
  }
  if (const auto* certificate = std::get_if<agent::CertificateParams>(&job.params)) {
    if (certificate->fields.valid_before == UINT64_MAX) {
      return usage("a certificate must expire", "give its validity with -V, as in -V +8h");
    }
    const auto kind = certificate->fields.type == ssh::CertificateType::user
                          ? statement::Kind::ssh_user_chosen
                          : statement::Kind::ssh_host_chosen;
    QUORATE_TRY(
        statement::Statement statement,
        new_statement(record, {kind, jobs.profiles.at(job.root), jobs.ttl_s, certificate->fields}));
    statement.chosen = {certificate->nonce, certificate->serial};
    return statement;
  }
  return new_statement(record, login_params(jobs));
}

CommandResult<agent::JobEnd> run_job(Client& client, const AgentJobs& jobs,
                                     const agent::MakeRequest& job) {
  QUORATE_TRY(ceremony::EpochRecord record, client.root(job.root));
  if (jobs.follows_successor && std::holds_alternative<agent::LoginParams>(job.params)) {
    QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
    if (auto next = SuccessorQuery(client, *quorum, record).finish()) record = *std::move(next);
  }
  QUORATE_TRY(const statement::Statement statement, statement_of_job(jobs, job, record));
  QUORATE_TRY(const statement::Request request, make_request(client, statement, jobs.credentials));
  return agent::JobEnd{agent::Ending::done, "", statement::encode(request)};
}

CommandResult<agent::JobEnd> run_job(Client& client, const AgentJobs& /*jobs*/,
                                     const agent::SendRequest& job) {
  QUORATE_TRY(statement::Request request, statement::decode_request(job.request));
  QUORATE_TRY(const statement::Statement statement, statement::decode(request.statement));
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(statement.root));
  const std::string id = to_hex(statement::request_id(request.statement));
  // Where sign() kept it if it lacked approvals, which it may have by now.
  std::optional<Path> file = pending_file(client, request);
  if (auto stored = home::read_request(*file); stored && stored->statement == request.statement) {
    request = *std::move(stored);
  } else {
    file.reset();
  }
  QUORATE_TRY(const Signature signature, sign(client, record, statement, request, file));
  note_others(client.observer(), signature);
  return agent::JobEnd{agent::Ending::done,
                       statement.root + ": " + std::string(statement::title(statement.kind)) +
                           ", " + format_signers(signature) + ", request " + id,
                       signature.to_be_signed, ssh::ed25519_signature_blob(signature.ed25519())};
}

agent::JobEnd failed_job(const CommandError& problem) {
  agent::JobEnd end{agent::Ending::refused, printable(problem.what)};
  if (problem.exit == Exit::too_few) end.ending = agent::Ending::unreachable;
  if (problem.code == CommandCode::pending) end.ending = agent::Ending::pending;
  for (const NodeOutcome& node : problem.nodes) {
    end.message += "\n  " + printable(node.node + "  " + formatted(node));
  }
  if (!problem.next.empty()) end.message += "\n  next: " + printable(problem.next);
  return end;
}

// Opens the home again for each job, so that a changed roster or pin needs no restart.
agent::JobEnd work_on(const AgentJobs& jobs, const agent::Job& job) {
  const Console console(
      Style::text, jobs.common.wants_progress ? ShowProgress::always : ShowProgress::automatic);
  CommandResult<Client> client = Client::open(jobs.common, console);
  if (!client) return failed_job(client.error());
  const CommandResult<agent::JobEnd> end =
      std::visit([&](const auto& alternative) { return run_job(*client, jobs, alternative); }, job);
  return end ? *end : failed_job(end.error());
}

Path path_in_variable(const char* variable) {
  const char* const value = std::getenv(variable);  // NOLINT(concurrency-mt-unsafe): one thread
  return value == nullptr ? "" : value;
}

CommandResult<ServerOptions> sockets_of(const AgentArguments& arguments, const Client& client) {
  Path folder = path_in_variable("XDG_RUNTIME_DIR");
  if (folder.empty()) folder = client.home().folder();
  std::error_code ignored;
  ServerOptions out;
  out.socket =
      std::filesystem::absolute(arguments.socket.value_or(folder / "quorate-agent"), ignored);
  out.upstream = arguments.upstream.value_or(path_in_variable("SSH_AUTH_SOCK"));
  const auto resolved = [&](const Path& path) {
    return std::filesystem::weakly_canonical(std::filesystem::absolute(path, ignored), ignored);
  };
  if (out.upstream == "none") out.upstream.clear();
  if (!out.upstream.empty() && resolved(out.upstream) == resolved(out.socket)) {
    client.observer().note(
        "quorate agent: " + display(out.upstream) +
        " is this agent, so there is no upstream agent: name your usual agent with --upstream");
    out.upstream.clear();
  }
  // ssh-keygen, which signs our requests, must not come back to us. Empty is none.
  ::setenv("SSH_AUTH_SOCK", out.upstream.c_str(), 1);  // NOLINT(concurrency-mt-unsafe): one thread
  return out;
}

// Where only the public half is named, an agent has the key, and signs logins with it. ssh-keygen
// can't sign a login with a key file, and no private key is read here.
CommandResult<std::optional<ssh::PublicKey>> key_in_agent(const Credentials& credentials,
                                                          const Client& client,
                                                          const Path& upstream) {
  if (!credentials.wants_key()) return std::nullopt;
  QUORATE_TRY(const Path file, client.home().requester_key(credentials.key));
  if (file.extension() != ".pub") return std::nullopt;
  QUORATE_TRY(const std::string text, home::read_file(file, ssh::key_text_limit));
  Result<ssh::PublicKey> key = ssh::read_signing_key(text);
  if (!key) return usage(display(file) + " holds no OpenSSH public key: " + key.error().message);
  if (!upstream.empty()) return *std::move(key);
  return usage(
      display(file) + " is a public key, and no agent that holds its private key was given",
      "name that agent's socket with --upstream, or the private key's file with --key");
}

// The agent starts even if the quorum is unreachable, because other logins go through it too.
CommandResult<std::optional<ceremony::EpochRecord>> root_if_known(Client& client,
                                                                  const std::string& root,
                                                                  const std::string& otherwise) {
  CommandResult<ceremony::EpochRecord> record = client.root(root);
  if (record) return *std::move(record);
  if (record.error().exit != Exit::too_few) return Unexpected(std::move(record).error());
  client.observer().note("quorate agent: " + root +
                         " is not pinned yet, and its nodes do not answer: " + otherwise);
  return std::nullopt;
}

// With --sign alone the agent does no logins.
CommandResult<AgentArguments> with_login_defaults(Client& client, AgentArguments arguments) {
  const home::Defaults& defaults = client.defaults();
  if (arguments.root.empty() && !arguments.signing_roots.empty()) return arguments;
  if (arguments.principals.empty()) {
    QUORATE_TRY(arguments.principals, default_principals(defaults));
    if (arguments.key_id.empty()) arguments.key_id = defaults.name;
  }
  if (arguments.root.empty()) {
    QUORATE_TRY(arguments.root, client.default_root(purpose(statement::Kind::ssh_user)));
  }
  return arguments;
}

CommandResult<Done> set_up_logins(const AgentArguments& arguments, Client& client,
                                  const ssh::PublicKey& subject, AgentJobs& jobs) {
  const Result<std::uint64_t> lasts_s =
      parse_period(arguments.validity.substr(arguments.validity.starts_with('+') ? 1 : 0));
  if (!arguments.validity.starts_with('+') || !lasts_s || *lasts_s == 0) {
    return usage("-V must say how long each certificate lasts, such as +1h or +30m");
  }
  QUORATE_TRY(CertificateOptions options, parse_options(arguments.options));
  jobs.login.type = ssh::CertificateType::user;
  jobs.login.subject = subject.blob();
  jobs.login.key_id = arguments.key_id.empty() ? arguments.principals.front() : arguments.key_id;
  jobs.login.principals = arguments.principals;
  jobs.login.critical = std::move(options.critical);
  jobs.login.extensions = std::move(options.extensions);
  jobs.login_lasts_s = *lasts_s;
  jobs.login_profile = arguments.profile;
  QUORATE_TRY(const auto record, root_if_known(client, arguments.root, "the next login retries"));
  if (!record) return Done{};
  // A certificate that no node would sign is reported at the start, not at the first login.
  QUORATE_TRY(const statement::Statement trial, new_statement(*record, login_params(jobs)));
  if (const auto bytes = statement::compose(trial); !bytes) return usage(bytes.error().message);
  return Done{};
}

CommandResult<std::vector<agent::Root>> set_up_roots(const AgentArguments& arguments,
                                                     Client& client, AgentJobs& jobs) {
  using statement::Kind;
  std::vector<agent::Root> roots;
  for (const std::string& argument : arguments.signing_roots) {
    const std::string root = argument.substr(0, argument.find(':'));
    if (!jobs.profiles.emplace(root, argument.substr(std::min(argument.size(), root.size() + 1)))
             .second) {
      return usage("--sign names " + root + " twice");
    }
    QUORATE_TRY(const auto record, root_if_known(client, root, "it is left out until a restart"));
    if (!record) continue;
    if (std::ranges::none_of(std::array{Kind::file, Kind::ssh_user, Kind::ssh_host},
                             [&](Kind kind) { return purpose(kind) == record->purpose; })) {
      return usage("the root " + root + " has the purpose " + record->purpose,
                   "--sign takes roots of the purposes file, ssh-user-ca and ssh-host-ca");
    }
    roots.push_back({root, record->public_key()});
  }
  return roots;
}

// The file may change while the agent runs; while it can't be read, its last content holds.
CommandResult<std::function<agent::Hosts()>> hosts_from(const std::string& option) {
  if (option.empty()) return [] { return agent::Hosts(); };
  if (option == "all") return &agent::Hosts::all;
  QUORATE_TRY(std::string text, home::read_file(option, hosts_file_limit));
  return [option, text, hosts = agent::Hosts::listed(text)]() mutable {
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(option, ignored)) return hosts;  // a pipe is read once
    if (auto now = home::read_file(option, hosts_file_limit); now && *now != text) {
      text = *std::move(now);
      hosts = agent::Hosts::listed(text);
    }
    return hosts;
  };
}

CommandResult<Exit> run_agent(const AgentArguments& arguments, const Common& common,
                              const Console& console) {
  if (arguments.credentials.token.file) {
    return usage("an ID token is valid for only one request, so the agent can't use --token",
                 "--token-command fetches one for each");
  }
  SystemEntropy entropy;
  agent::Settings settings{arguments.root,
                           ed25519::SigningKey::draw(entropy),
                           {},
                           arguments.wait_ms.value_or(agent::usual_wait_ms)};
  AgentJobs jobs{common, arguments.credentials};
  QUORATE_TRY(jobs.ttl_s, parse_request_lifetime(arguments.lifetime, Sent::now));
  ServerOptions server;
  {  // its connections and their threads end before any job is forked
    QUORATE_TRY(Client client, Client::open(common, console));
    QUORATE_TRY(server, sockets_of(arguments, client));
    QUORATE_TRY(const auto key, key_in_agent(arguments.credentials, client, server.upstream));
    if (key) settings.subject = *key;
    QUORATE_TRY(const AgentArguments whole, with_login_defaults(client, arguments));
    settings.login_root = whole.root;
    jobs.follows_successor = arguments.root.empty();
    if (!whole.root.empty()) {
      QUORATE_CHECK(set_up_logins(whole, client, settings.subject_key(), jobs));
    }
    QUORATE_TRY(settings.roots, set_up_roots(arguments, client, jobs));
  }
  QUORATE_TRY(server.hosts, hosts_from(arguments.hosts));
  server.work = [&](const agent::Job& job) { return work_on(jobs, job); };
  server.log = [&](const std::string& line) { console.note(line); };
  server.listening = [&] {
    const std::string socket = server.socket.string();
    console.result("listening on " + socket + "\n", {{"socket", socket}});
  };
  agent::Agent core(std::move(settings));
  QUORATE_CHECK(cli::serve(core, server));
  return Exit::done;
}

}  // namespace

void add_agent(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "agent", "Run an SSH agent that asks the quorum for certificates and signatures",
      "  quorate agent --socket ~/.ssh/quorate-agent &\n"
      "  SSH_AUTH_SOCK=~/.ssh/quorate-agent ssh server");
  const auto common = add_common(command, Nodes::contacted);
  const auto arguments = std::make_shared<AgentArguments>();
  add_text(command,
           {"--root",
            "the root that issues your login certificates (default, without --sign: the home's)",
            "NAME"},
           Need::optional, arguments->root);
  add_text(command, {"--profile", "the profile in the nodes' policy, if several apply", "NAME"},
           Need::optional, arguments->profile);
  add_list(command, {"-n,--principals", "the names to log in as (default: the home's)", "A,B,..."},
           Need::optional, arguments->principals);
  add_text(command, {"-I,--id", "the key ID that sshd logs (default: the first name of -n)", "ID"},
           Need::optional, arguments->key_id);
  add_text(command, {"-V,--validity", "how long each certificate lasts", "V"}, Need::optional,
           arguments->validity);
  add_repeated(command,
               {"-O,--option", "an option as for `quorate ssh-cert`; may be repeated", "OPTION"},
               arguments->options);
  add_text(command,
           {"--hosts", "offer the certificate to the hosts in this known_hosts file, or to `all`",
            "FILE"},
           Need::optional, arguments->hosts);
  add_repeated(
      command,
      {"--sign", "a root that signs for ssh-keygen and git; may be repeated", "ROOT[:PROFILE]"},
      arguments->signing_roots);
  add_credentials(command, arguments->credentials);
  add_text(command, {"--life", "how long a request stays valid (default: 1h)", "P"}, Need::optional,
           arguments->lifetime);
  add_path(command,
           {"--socket",
            "where to listen (default: quorate-agent in $XDG_RUNTIME_DIR, or in the home)", "PATH"},
           arguments->socket);
  add_path(
      command,
      {"--upstream", "the socket of your usual agent, or `none` (default: $SSH_AUTH_SOCK)", "PATH"},
      arguments->upstream);
  add_number(command, {"--wait-ms", "how long a client waits for the quorum (default: 1500)", "MS"},
             arguments->wait_ms, {1, 60'000});
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return run_agent(*arguments, all, console);
  });
}

}  // namespace quorate::cli
