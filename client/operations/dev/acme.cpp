#include "client/operations/dev/acme.h"

#include <sys/un.h>

#include <nlohmann/json.hpp>

#include "client/home/files.h"
#include "client/home/home.h"
#include "client/operations/dev/gateway.h"
#include "client/operations/dev/service.h"
#include "crypto/base/hex.h"
#include "platform/text/read_json.h"
#include "platform/text/strings.h"
#include "proto/io/https_client.h"

namespace quorate::dev {
namespace {

constexpr std::size_t settings_limit = std::size_t{64} * 1024;

constexpr std::string_view acme_profiles = R"(
[[group]]
name = "renewers"
members = ["renewer"]

[[profile]]
name = "what-subscribers-revoke"
root = "revocations"
statement = "revocation"
requester = { groups = ["renewers"] }
revocation = { adds = "x509" }
limits = { per_requester = "1000000/1s" }

[[profile]]
name = "acme-crl"
root = "acme"
statement = "crl"
requester = { groups = ["keepers", "renewers"] }
limits = { per_requester = "1000000/1s" }

[[profile]]
name = "acme"
root = "acme"
statement = "x509"
[profile.x509]
usages = ["server"]
dns = ["localhost", "**.localhost", "test", "**.test"]
wildcards = true
ip = ["127.0.0.0/8"]
max_validity = "90d"
[profile.acme]
accounts = "any"
identity = "localhost"
methods = ["http-01", "dns-01", "tls-alpn-01", "dns-persist-01"]
per_name = "1000000/1s"
[profile.limits]
per_profile = "1000000/1s"
)";

constexpr std::string_view short_profile = R"(
[[profile]]
name = "short"
validity = "6d"
usages = ["server"]
from = [{ root = "acme", profile = "acme" }]
)";

Path setup_file(const QuorumFolder& quorum_dir) { return quorum_dir.front_end() / "dev.json"; }

// TOML reads JSON's strings.
std::string toml_string(const std::string& text) {
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Status append_to(const Path& file, std::string_view more) {
  QUORATE_TRY(const std::string text, home::read_file(file, settings_limit));
  return home::write_file(file, text + "\n" + std::string(more), 0600, home::Existing::replace);
}

std::string validation_section(const QuorumFolder& quorum_dir, const AcmeParams& params) {
  return "\n[validation]\nresolvers = [" +
         (params.resolver.empty() ? "" : toml_string(params.resolver)) +
         "]\nreach = [\"127.0.0.0/8\", \"::1/128\"]\nprober = " +
         toml_string(quorum_dir.prober_socket().string()) +
         "\nhttp_port = " + std::to_string(params.http_port) +
         "\ntls_port = " + std::to_string(params.tls_port) + "\n";
}

// What the nodes must add for one service.
struct Introduction {
  std::string node;
  std::string policy;
};

// It has a home of its own, so that it never writes the files of a command that a person runs.
Result<Introduction> make_renewer(const QuorumFolder& quorum_dir, const home::Roster& roster,
                                  Entropy& entropy) {
  const home::Home own(quorum_dir.renewer());
  QUORATE_CHECK(home::write_file(own.roster(), home::format(roster), 0644, home::Existing::refuse));
  QUORATE_TRY(const ed25519::SigningKey identity,
              home::load_or_create_identity(own.identity(), entropy));
  QUORATE_TRY(const std::string key, make_ssh_key(own.folder(), "requester"));
  return Introduction{"\n[[client]]\nname = \"renewer\"\nidentity = \"" +
                          to_hex(identity.public_key().bytes()) + "\"\nroles = []\n",
                      "\n[[person]]\nname = \"renewer\"\nkeys = [\"" + key + "\"]\n"};
}

Result<Introduction> make_front_end(const QuorumFolder& quorum_dir, const AcmeSetup& setup,
                                    const Path& roster) {
  QUORATE_TRY(
      const std::string output,
      run(program_beside_us("quorate-acme"),
          {"init", quorum_dir.front_end().string(), "--url", setup.url(), "--roster",
           roster.string(), "--root", acme_root, "--listen",
           "127.0.0.1:" + std::to_string(setup.port), "--identity", "localhost", "--json"}));
  nlohmann::json answer = json_or_null(output);
  if (!answer.is_object() || !answer["node_client"].is_string() ||
      !answer["policy_front"].is_string()) {
    return fail(Code::tool_failed,
                "the JSON output of `quorate-acme init` lacks node_client or policy_front; is "
                "quorate-acme from the same release as quorate?");
  }
  QUORATE_CHECK(append_to(quorum_dir.front_end() / "acme.toml", short_profile));
  return Introduction{answer["node_client"].get<std::string>() + "\n",
                      answer["policy_front"].get<std::string>() + "\n"};
}

bool is_resolver(const std::string& text) {
  const std::size_t at = text.find('@');
  if (!is_ip_address(text.substr(0, at))) return false;
  if (at == std::string::npos) return true;
  const std::uint64_t port = whole_number(std::string_view(text).substr(at + 1)).value_or(0);
  return port > 0 && port <= UINT16_MAX;
}

constexpr std::chrono::seconds directory_answers_within(5);
constexpr std::size_t roster_copy_limit = std::size_t{1024} * 1024;

Service prober_of(const QuorumFolder& quorum_dir) {
  return {quorum_dir.prober(), "quorate-prober"};
}
Service front_end_of(const QuorumFolder& quorum_dir) {
  return {quorum_dir.front_end(), "quorate-acme"};
}
Service renewer_of(const QuorumFolder& quorum_dir) { return {quorum_dir.renewer(), "quorate"}; }

// A node may have moved to another port. The service is stopped then, so that it starts anew.
Status follow_roster(const QuorumFolder& quorum_dir, const Service& service,
                     const home::Home& own) {
  QUORATE_TRY(const std::string roster,
              home::read_file(home::Home(quorum_dir.client()).roster(), roster_copy_limit));
  if (home::read_file(own.roster(), roster_copy_limit).value_or("") == roster) return Done{};
  QUORATE_CHECK(halt(service));
  return home::write_file(own.roster(), roster, 0644, home::Existing::replace);
}

Status fetch_directory(const QuorumFolder& quorum_dir, const AcmeSetup& setup) {
  // Setting TLS up costs far more than finding that nobody listens yet.
  if (!is_listening(setup.port))
    return fail(Code::io, "the ACME front end has not opened its port " +
                              std::to_string(setup.port) + " yet");
  const std::atomic<bool> is_stopping{false};
  io::Connection connection(acme_root_certificate(quorum_dir).string(),
                            io::Connection::Clock::now() + directory_answers_within, is_stopping);
  QUORATE_CHECK(connection.get(setup.directory()));
  return Done{};
}

}  // namespace

// What `dev up --acme` does once.

Path acme_root_certificate(const QuorumFolder& quorum_dir) {
  return quorum_dir.trust() / "acme.pem";
}

Path acme_crl(const QuorumFolder& quorum_dir) { return quorum_dir.trust() / "acme.crl"; }

Status check_acme(const QuorumFolder& quorum_dir, const AcmeParams& params) {
  if (!params.resolver.empty() && !is_resolver(params.resolver)) {
    return fail(Code::usage,
                "--resolver takes an IP address with an optional port, as in 127.0.0.1@5353");
  }
  if (quorum_dir.prober_socket().string().size() >= sizeof(sockaddr_un::sun_path)) {
    return fail(Code::usage, quorum_dir.prober_socket().string() +
                                 " is too long for the name of a socket; choose a shorter --dir");
  }
  return Done{};
}

Status make_acme(const QuorumFolder& quorum_dir, const AcmeSetup& setup, const home::Roster& roster,
                 Entropy& entropy) {
  QUORATE_CHECK(home::make_folder(quorum_dir.prober()));
  QUORATE_TRY(const Introduction renewer, make_renewer(quorum_dir, roster, entropy));
  QUORATE_TRY(const Introduction front,
              make_front_end(quorum_dir, setup, home::Home(quorum_dir.renewer()).roster()));
  for (const home::RosterNode& node : roster.nodes) {
    const Path dir = quorum_dir.node(node.name);
    QUORATE_CHECK(append_to(dir / "node.toml", front.node + renewer.node +
                                                   validation_section(quorum_dir, setup.params)));
    QUORATE_CHECK(append_to(dir / "policy.toml", "# For `quorate dev up --acme`.\n" + front.policy +
                                                     renewer.policy + std::string(acme_profiles)));
  }
  const nlohmann::json saved = {{"port", setup.port},
                                {"http_port", setup.params.http_port},
                                {"tls_port", setup.params.tls_port},
                                {"resolver", setup.params.resolver}};
  return home::write_file(setup_file(quorum_dir), saved.dump() + "\n", 0600,
                          home::Existing::refuse);
}

Result<std::optional<AcmeSetup>> load_acme(const QuorumFolder& quorum_dir) {
  if (!home::is_there(setup_file(quorum_dir))) return std::optional<AcmeSetup>();
  QUORATE_TRY(const std::string text, home::read_file(setup_file(quorum_dir), settings_limit));
  nlohmann::json saved = json_or_null(text);
  const auto is_port = [&](const char* key) {
    return saved[key].is_number_unsigned() && saved[key].get<std::uint64_t>() <= UINT16_MAX;
  };
  if (!saved.is_object() || !is_port("port") || !is_port("http_port") || !is_port("tls_port") ||
      !saved["resolver"].is_string()) {
    return fail(Code::configuration,
                setup_file(quorum_dir).string() +
                    " is damaged: expected JSON with port, http_port, tls_port and resolver; make "
                    "a new quorum with another --dir");
  }
  const AcmeParams params{saved["http_port"].get<std::uint16_t>(),
                          saved["tls_port"].get<std::uint16_t>(),
                          saved["resolver"].get<std::string>()};
  return std::optional<AcmeSetup>(AcmeSetup{params, saved["port"].get<std::uint16_t>()});
}

// What `dev up` and `dev down` do each time for a quorum with ACME.

Result<LocalService> start_prober(const QuorumFolder& quorum_dir, const Progress& progress) {
  const Service service = prober_of(quorum_dir);
  const Path socket = quorum_dir.prober_socket();
  QUORATE_TRY(LocalService started, launch(service, {"--socket", socket.string()}, progress));
  QUORATE_CHECK(await(service, started, [&]() -> Status {
    if (is_listening(socket)) return Done{};
    return fail(Code::io, "the ACME prober has not opened its socket yet: " + socket.string());
  }));
  return started;
}

Result<std::vector<LocalService>> start_front_end(const QuorumFolder& quorum_dir,
                                                  const AcmeSetup& setup,
                                                  const Progress& progress) {
  const Service front = front_end_of(quorum_dir);
  const Service renewer = renewer_of(quorum_dir);
  QUORATE_CHECK(follow_roster(quorum_dir, front, home::Home(front.dir / "client")));
  QUORATE_CHECK(follow_roster(quorum_dir, renewer, home::Home(renewer.dir)));
  if (!front.running() && !is_free(setup.port)) {
    return fail(Code::usage,
                "another program has taken port " + std::to_string(setup.port) +
                    ", which ACME clients use to reach this quorum; stop that program");
  }
  QUORATE_TRY(const LocalService serving, launch(front, {"run", front.dir.string()}, progress));

  // Once in the foreground, so that the root's certificate and a fresh CRL are there.
  std::vector<std::string> renewal{"revoke", "--renew", "--home", renewer.dir.string(), "--to"};
  renewal.push_back(quorum_dir.trust().string());
  if (!home::is_there(acme_crl(quorum_dir)) || !home::is_there(acme_root_certificate(quorum_dir)))
    QUORATE_CHECK(halt(renewer));
  if (!renewer.running()) {
    progress("making the revocation list and the CRL");
    QUORATE_CHECK(run(program_beside_us(renewer.program), renewal));
  }
  QUORATE_CHECK(await(front, serving, [&] { return fetch_directory(quorum_dir, setup); }));
  renewal.insert(renewal.end(), {"--acme", setup.url(), "--gap", "0s", "--every", "2s"});
  QUORATE_TRY(const LocalService renewing, launch(renewer, renewal, progress));
  return std::vector{serving, renewing};
}

Result<std::vector<StoppedNode>> stop_services(const QuorumFolder& quorum_dir) {
  QUORATE_TRY(std::vector<StoppedNode> out, stop_gateway(quorum_dir));
  for (const Service& service :
       {renewer_of(quorum_dir), front_end_of(quorum_dir), prober_of(quorum_dir)}) {
    if (!home::is_there(service.dir / "pid")) continue;  // it never ran here
    QUORATE_TRY(StoppedNode stopped, halt(service));
    out.insert(out.begin(), std::move(stopped));
  }
  return out;
}

}  // namespace quorate::dev
