// What `dev up --acme` does once.

#include <sys/un.h>

#include <nlohmann/json.hpp>

#include "client/home/home.h"
#include "client/home/identity.h"
#include "client/operations/dev/acme.h"
#include "client/operations/dev/port.h"
#include "client/operations/dev/process.h"
#include "crypto/base/hex.h"
#include "platform/text/json_depth.h"
#include "platform/text/whole_number.h"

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

Path setup_file(const Place& place) { return place.front_end() / "dev.json"; }

// TOML reads JSON's strings.
std::string toml_string(const std::string& text) {
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Status append_to(const Path& file, std::string_view more) {
  QUORATE_TRY(const std::string text, home::read_file(file, settings_limit));
  return home::write_file(file, text + "\n" + std::string(more), 0600, home::Existing::replace);
}

std::string validation_section(const Place& place, const AcmeParams& params) {
  return "\n[validation]\nresolvers = [" +
         (params.resolver.empty() ? "" : toml_string(params.resolver)) +
         "]\nreach = [\"127.0.0.0/8\", \"::1/128\"]\nprober = " +
         toml_string(place.prober_socket().string()) +
         "\nhttp_port = " + std::to_string(params.http_port) +
         "\ntls_port = " + std::to_string(params.tls_port) + "\n";
}

// What the nodes must add for one service.
struct Introduction {
  std::string node;
  std::string policy;
};

// It has a home of its own, so that it never writes the files of a command that a person runs.
Result<Introduction> make_renewer(const Place& place, const home::Roster& roster,
                                  Entropy& entropy) {
  const home::Home own(place.renewer());
  QUORATE_CHECK(home::write_file(own.roster(), home::format(roster), 0644, home::Existing::refuse));
  QUORATE_TRY(const ed25519::SigningKey identity,
              home::load_or_create_identity(own.identity(), entropy));
  QUORATE_TRY(const std::string key, make_ssh_key(own.folder(), "requester"));
  return Introduction{"\n[[client]]\nname = \"renewer\"\nidentity = \"" +
                          to_hex(identity.public_key().bytes()) + "\"\nroles = []\n",
                      "\n[[person]]\nname = \"renewer\"\nkeys = [\"" + key + "\"]\n"};
}

Result<Introduction> make_front_end(const Place& place, const AcmeSetup& setup,
                                    const Path& roster) {
  QUORATE_TRY(const std::string said, run(program_beside_us("quorate-acme"),
                                          {"init", place.front_end().string(), "--url", setup.url(),
                                           "--roster", roster.string(), "--root", acme_root,
                                           "--listen", "127.0.0.1:" + std::to_string(setup.port),
                                           "--identity", "localhost", "--json"}));
  nlohmann::json answer = nlohmann::json::parse(unless_too_deep(said), nullptr, false);
  if (!answer.is_object() || !answer["node_client"].is_string() ||
      !answer["policy_front"].is_string()) {
    return fail(Code::tool_failed, "quorate-acme init did not say what the nodes must add");
  }
  QUORATE_CHECK(append_to(place.front_end() / "acme.toml", short_profile));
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

}  // namespace

Path acme_root_certificate(const Place& place) { return place.trust() / "acme.pem"; }

Path acme_crl(const Place& place) { return place.trust() / "acme.crl"; }

Status check_acme(const Place& place, const AcmeParams& params) {
  if (!params.resolver.empty() && !is_resolver(params.resolver)) {
    return fail(Code::usage,
                "--resolver takes an IP address, perhaps with a port, as in 127.0.0.1@5353");
  }
  if (place.prober_socket().string().size() >= sizeof(sockaddr_un::sun_path)) {
    return fail(Code::usage, place.prober_socket().string() +
                                 " is too long for the name of a socket; choose a shorter --dir");
  }
  return Done{};
}

Status make_acme(const Place& place, const AcmeSetup& setup, const home::Roster& roster,
                 Entropy& entropy) {
  QUORATE_CHECK(home::make_folder(place.prober()));
  QUORATE_TRY(const Introduction renewer, make_renewer(place, roster, entropy));
  QUORATE_TRY(const Introduction front,
              make_front_end(place, setup, home::Home(place.renewer()).roster()));
  for (const home::RosterNode& node : roster.nodes) {
    const Path dir = place.node(node.name);
    QUORATE_CHECK(append_to(dir / "node.toml",
                            front.node + renewer.node + validation_section(place, setup.params)));
    QUORATE_CHECK(append_to(dir / "policy.toml", "# For `quorate dev up --acme`.\n" + front.policy +
                                                     renewer.policy + std::string(acme_profiles)));
  }
  const nlohmann::json kept = {{"port", setup.port},
                               {"http_port", setup.params.http_port},
                               {"tls_port", setup.params.tls_port},
                               {"resolver", setup.params.resolver}};
  return home::write_file(setup_file(place), kept.dump() + "\n", 0600, home::Existing::refuse);
}

Result<std::optional<AcmeSetup>> load_acme(const Place& place) {
  if (!home::is_there(setup_file(place))) return std::optional<AcmeSetup>();
  QUORATE_TRY(const std::string text, home::read_file(setup_file(place), settings_limit));
  nlohmann::json kept = nlohmann::json::parse(unless_too_deep(text), nullptr, false);
  const auto is_port = [&](const char* key) {
    return kept[key].is_number_unsigned() && kept[key].get<std::uint64_t>() <= UINT16_MAX;
  };
  if (!kept.is_object() || !is_port("port") || !is_port("http_port") || !is_port("tls_port") ||
      !kept["resolver"].is_string()) {
    return fail(Code::configuration, setup_file(place).string() + " is damaged");
  }
  const AcmeParams params{kept["http_port"].get<std::uint16_t>(),
                          kept["tls_port"].get<std::uint16_t>(),
                          kept["resolver"].get<std::string>()};
  return std::optional<AcmeSetup>(AcmeSetup{params, kept["port"].get<std::uint16_t>()});
}

}  // namespace quorate::dev
