#include "client/operations/changes/enroll.h"

#include <unistd.h>

#include <algorithm>
#include <array>

#include "client/changes/approval.h"
#include "client/home/files.h"
#include "client/operations/base/successor.h"
#include "client/operations/certificates/ssh_certificate.h"
#include "client/operations/certificates/x509_certificate.h"
#include "client/operations/changes/token.h"
#include "client/operations/dev/process.h"
#include "client/operations/join/join.h"
#include "client/operations/revocation/krl.h"
#include "client/operations/roots/trust_file.h"
#include "client/operations/setup/machine.h"
#include "client/operations/setup/renewal.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"

namespace quorate::operations {
namespace {

// As the units in deploy/systemd have them.
struct ServerFiles {
  Path top;
  Path home = top / "var/lib/quorate-tls";
  Path user_ca = top / "etc/quorate/ssh_user_ca.pub";
  Path krl = top / "etc/quorate/ssh/revoked_keys";
  Path tls = top / "etc/quorate/tls";
  Path host_key = top / "etc/ssh/ssh_host_ed25519_key.pub";
  Path host_certificate = top / "etc/ssh/ssh_host_ed25519_key-cert.pub";
  Path sshd = top / "etc/ssh/sshd_config.d/quorate.conf";

  std::string sshd_lines() const {
    return "TrustedUserCAKeys " + user_ca.string() + "\nRevokedKeys " + krl.string() +
           "\nHostCertificate " + host_certificate.string() + "\n";
  }
};

bool is_enrolled(const ClientOptions& options, const Token& token, const std::string& name) {
  const QuietObserver quiet;
  CommandResult<Client> client = Client::open(options, quiet);
  if (!client || !list_roots(*client)) return false;
  const std::optional<EpochRecord> root = client->followed_root();
  const auto knows_it = [&](const auto& node) { return node.second.caller.person == name; };
  return root && root->root_id() == token.link().followed_root &&
         std::ranges::count_if(client->node_details(), knows_it) >= root->members.threshold;
}

// The home keeps the signed claim. A node that has applied it no longer accepts the token, so after
// an interrupted publication too few nodes may be left to sign it again.
Path claim_file(const home::Home& home, const Token& token, const std::string& name) {
  return home.folder() / "claims" / (name + "." + to_hex(token.identity().public_key().bytes()));
}

Status store_claim(const Path& file, const changes::RootId& root,
                   const changes::SignedChange& claim) {
  const Bytes pack = changes::encode_packs(root, std::array{&claim}).front();
  return home::write_file(file, text_of(pack), 0600, home::Existing::replace);
}

Status publish_claim(changes::ChangeExchange& exchange, const Path& file) {
  QUORATE_TRY(const std::string stored, home::read_file(file, settings::file_limit));
  const Result<changes::Pack> pack = changes::decode_pack(bytes_of(stored));
  if (!pack || pack->changes.size() != 1 || !exchange.publish(pack->changes.front()))
    return fail(Code::usage, file.string() +
                                 ", this server's saved claim to its name, is damaged: delete it, "
                                 "and try again in five minutes, when the "
                                 "timers have carried the claim to the other nodes");
  return Done{};
}

CommandResult<Done> claim_name(ClientOptions options, const Token& token, const std::string& name) {
  const QuietObserver quiet;  // of an unknown client it would advise `quorate join`
  options.identity = std::make_shared<ed25519::SigningKey>(token.identity());
  QUORATE_TRY(Client client, Client::open(options, quiet));
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  rpc::ConnectedNodes nodes(*quorum, options.timeout());
  QUORATE_CHECK(client.fetch_snapshot(nodes));
  changes::ChangeExchange exchange(nodes, token.link().followed_root);
  const Path file = claim_file(client.home(), token, name);
  if (home::is_there(file)) {
    QUORATE_CHECK(publish_claim(exchange, file));
    return Done{};
  }
  exchange.fetch_heads({{changes::EntryType::claim, name}});
  const std::optional<EpochRecord> root = client.followed_root();
  if (!root || root->root_id() != token.link().followed_root ||
      exchange.known().heads().of(name).number == 0) {
    CommandError out = command_error({Code::too_few_nodes, "too few nodes answer"},
                                     "run the same command again when they do")
                           .value();
    for (const auto& [node, reason] : exchange.problems()) {
      const bool is_turned_away =
          reason.code == Code::not_pinned || reasons::has(reason.message, reasons::unknown_client);
      out.nodes.push_back(
          {node_name(client.roster(), node), reason.code,
           is_turned_away ? "it does not know this token" : printable(reason.message)});
      if (reason.code == Code::unreachable || reason.code == Code::timed_out) continue;
      out = {Exit::refused, CommandCode::refused,
             "the nodes have no open invitation of " + name + " for this token",
             "--name gives this server's name. `quorate people " + name +
                 "` shows an operator whether the invitation is approved, has expired, or was "
                 "claimed by ANOTHER machine",
             out.nodes};
    }
    return Unexpected(std::move(out));
  }
  QUORATE_TRY(const Joined server, join({{options.home}, name, {}, wire::CardKind::server}, quiet));
  const ssh::PublicKey& key = server.card.keys.front();
  const Bytes payload = changes::encode(
      exchange.known().heads().next({changes::claim_entry(name, key, server.card.identity)}));
  QUORATE_TRY(const statement::Statement statement,
              new_statement(*root, {statement::Kind::change, "", default_lifetime_s,
                                    statement::Change{key.blob(), payload}}));
  QUORATE_TRY(statement::Request request, make_request(client, statement, {}));
  QUORATE_CHECK(
      statement::add_evidence(request, token.sign({statement::request_id(request.statement),
                                                   statement.root_id,
                                                   statement.not_before,
                                                   statement.not_after,
                                                   {}})));
  QUORATE_TRY(const Signature signature,
              sign_as_it_is(client, *root, statement, request, std::nullopt));
  QUORATE_CHECK(store_claim(file, root->root_id(), {payload, signature.ed25519()}));
  QUORATE_CHECK(publish_claim(exchange, file));
  return Done{};
}

CommandResult<Done> fetch_ssh_files(Client& client, const ServerFiles& files) {
  QUORATE_CHECK(make_public_folder(files.krl.parent_path()));
  QUORATE_CHECK(fetch_krl(client, files.krl));
  QUORATE_TRY(const std::string users,
              client.default_root(statement::purpose(statement::Kind::ssh_user)));
  QUORATE_TRY(const TrustFile trusted, trust_file(client, users, ""));
  QUORATE_CHECK(home::write_file(files.user_ca, trusted.text, 0644, home::Existing::replace));
  const auto certify = [&](const RequestParams& request) -> CommandResult<Exit> {
    QUORATE_CHECK(
        certify_ssh_key_files(client, {request, "", {}, "", {}, true}, {files.host_key.string()}));
    return Exit::done;
  };
  QUORATE_CHECK(with_root(client, statement::Kind::ssh_host, {}, Repeat::yes, certify));
  return Done{};
}

// Empty for the home's default. With further X.509 roots, such as one for a mesh, there is no
// default and `enroll` has no --root. The server then takes the root of `quorate setup tls`, or its
// successor.
CommandResult<std::string> root_for_servers(Client& client) {
  if (client.default_root(x509::root_purpose)) return "";
  const Result<ceremony::EpochRecord> usual = client.known_roots().find("tls");
  if (!usual) return "";
  QUORATE_TRY(const auto successor, agreed_successor(client, *usual));
  return successor.value_or(*usual).root;
}

// One that exists is the timer's to renew.
CommandResult<Done> fetch_tls_certificate(Client& client, const std::string& host,
                                          const Path& file) {
  if (home::is_there(file)) return Done{};
  QUORATE_CHECK(make_public_folder(file.parent_path()));
  x509::CertificateOptions options{};
  options.names = {host};
  QUORATE_TRY(const x509::Applicant applicant, x509::applicant_for(std::nullopt, options));
  const auto certify = [&](const RequestParams& request) -> CommandResult<Exit> {
    QUORATE_CHECK(issue_x509(client, {request, "+30d"}, applicant, file));
    return Exit::done;
  };
  QUORATE_TRY(const std::string root, root_for_servers(client));
  QUORATE_CHECK(with_root(client, statement::Kind::x509, {root}, Repeat::yes, certify));
  return Done{};
}

// sshd takes only the first of each setting. So ours would either be ignored, or shut out the users
// of another CA and let in the keys of another KRL.
CommandResult<Done> check_sshd(const ServerFiles& files, bool may_be_unset) {
  QUORATE_CHECK(make_public_folder("/run/sshd"));  // missing while systemd listens in sshd's place
  const Result<std::string> settings = dev::run("/usr/sbin/sshd", {"-T"});
  const std::string remedy =
      "with --no-sshd this command prints the lines for sshd_config, and you merge them";
  if (!settings) return command_error(settings.error(), remedy);
  for (const auto& [key, file] : {std::pair<std::string, Path>{"trustedusercakeys", files.user_ca},
                                  {"revokedkeys", files.krl}}) {
    std::string value = "none";
    for (std::string_view line : split(*settings, '\n')) {
      if (take_until(line, ' ') == key) value = line;
    }
    if (value != file && !(may_be_unset && value == "none"))
      return usage("`sshd -T` shows " + key + " " + printable(value) + ", and not " + file.string(),
                   remedy);
  }
  return Done{};
}

CommandResult<Done> configure_sshd(const ServerFiles& files) {
  QUORATE_CHECK(home::write_file(files.sshd, files.sshd_lines(), 0644, home::Existing::replace));
  if (files.top != "/") return Done{};
  if (CommandResult<Done> checked = check_sshd(files, false); !checked) {
    std::error_code ignored;
    std::filesystem::remove(files.sshd, ignored);
    return checked;
  }
  // Debian's name for it, and then that of other systems.
  const auto reloaded = dev::run("systemctl", {"try-reload-or-restart", "ssh.service"});
  if (!reloaded && !dev::run("systemctl", {"try-reload-or-restart", "sshd.service"}))
    return command_error(reloaded.error());
  return Done{};
}

CommandResult<Done> check_server(const ServerFiles& files, const EnrollParams& params) {
  if (!params.prefix && ::geteuid() != 0)
    return usage("only root can set up sshd and the timers", "run the same command with sudo");
  if (!home::is_there(files.host_key))
    return usage("there is no " + files.host_key.string(),
                 params.prefix
                     ? "make that folder, and run `ssh-keygen -A -f " + files.top.string() + "`"
                     : "install the SSH server, or run `ssh-keygen -A`");
  for (const std::string& service : params.tls_services) {
    if (!encoding::is_person_name(service) || service.ends_with(".service"))
      return usage("--tls takes the name of a service, such as nginx, without .service");
  }
  if (params.leaves_sshd) return Done{};
  if (home::read_file(files.sshd, settings::file_limit).value_or(files.sshd_lines()) !=
      files.sshd_lines())
    return usage(files.sshd.string() + " already exists with different content",
                 "move it away, or add --no-sshd");
  return params.prefix ? Done{} : check_sshd(files, true);
}

}  // namespace

CommandResult<Enrolled> enroll(ClientOptions options, const Observer& observer,
                               const EnrollParams& params) {
  std::error_code ignored;
  const ServerFiles files{std::filesystem::absolute(params.prefix.value_or("/"), ignored)};
  if (options.home || !options.nodes.empty())
    return usage("a server's home is " + files.home.string() +
                 ", so this command takes neither --home nor --nodes");
  options.home = files.home;
  QUORATE_TRY(const Token token, Token::read(params.token_file));
  QUORATE_CHECK(check_server(files, params));
  QUORATE_TRY(const home::Defaults before, home::load_defaults(home::Home(files.home)));
  const std::string name = !params.name.empty()   ? params.name
                           : !before.name.empty() ? before.name
                                                  : short_host_name();
  if (!encoding::is_name(name))
    return usage("`" + printable(name) + "` can't be a server's name",
                 "give the invited name with --name, without the domain");
  // The home may know newer members than the token.
  if (before.name.empty() || !is_enrolled(options, token, name)) {
    if (before.name.empty()) std::filesystem::remove(home::Home(files.home).roster(), ignored);
    QUORATE_CHECK(make_home({options.home, {home::format(token.link())}}));
    QUORATE_CHECK(claim_name(options, token, name));
    if (!is_enrolled(options, token, name))
      return command_error(
          {Code::too_few_nodes,
           "this server has claimed " + name + ", but too few nodes confirm that"},
          "run the same command again when more nodes are up. If all are, `quorate people " + name +
              "` shows an operator whether the server needs a new invitation");
  }
  Enrolled done{name + "." + token.link().domain,
                files.home,
                files.krl,
                files.sshd_lines(),
                {files.host_certificate}};
  if (before.host_principals.empty())
    QUORATE_CHECK(set_defaults(home::Home(files.home), {{"host_principals", done.host}}));

  QUORATE_TRY(Client client, Client::open(options, observer));
  QUORATE_CHECK(fetch_ssh_files(client, files));
  std::vector<std::string> start = {"enable", "--now", "quorate-krl-fetch.timer",
                                    "quorate-ssh-host.timer"};
  for (const std::string& service : params.tls_services) {
    QUORATE_CHECK(fetch_tls_certificate(
        client, done.host, done.certificates.emplace_back(files.tls / (service + ".pem"))));
    start.push_back("quorate-tls@" + service + ".timer");
  }
  if (!params.prefix) QUORATE_CHECK(dev::run("systemctl", start));
  if (!params.leaves_sshd) QUORATE_CHECK(configure_sshd(files));
  return done;
}

}  // namespace quorate::operations
