#include "client/cli/dev/dev_acme.h"

#include "client/home/file.h"
#include "client/operations/roots/certify.h"
#include "client/operations/roots/dealing.h"
#include "client/operations/signing/artifact.h"

namespace quorate::cli {

dev::AcmeParams AcmeArguments::over(const dev::AcmeParams& params) const {
  return {http_port.value_or(params.http_port), tls_port.value_or(params.tls_port),
          resolver.empty() ? params.resolver : resolver};
}

void add_acme_options(CLI::App& command, AcmeArguments& arguments) {
  const Range ports{1, 65535};
  add_flag(command, {"--acme", "give a new quorum an ACME server, for certbot and its like"},
           arguments.is_wanted);
  add_number(command, {"--http-port", "where nodes fetch http-01 proofs (default: 5002)", "N"},
             arguments.http_port, ports);
  add_number(command, {"--tls-port", "where nodes fetch tls-alpn-01 proofs (default: 5001)", "N"},
             arguments.tls_port, ports);
  add_text(command,
           {"--resolver", "the DNS server that nodes ask about names outside localhost",
            "ADDRESS[@PORT]"},
           Need::optional, arguments.resolver);
}

CommandResult<Done> check_acme_options(const AcmeArguments& arguments) {
  const bool has_option = arguments.http_port || arguments.tls_port || !arguments.resolver.empty();
  if (has_option && !arguments.is_wanted)
    return usage("--http-port, --tls-port and --resolver need --acme");
  return Done{};
}

CommandResult<std::optional<dev::AcmeSetup>> acme_of(const AcmeArguments& arguments,
                                                     const dev::Place& place) {
  QUORATE_TRY(std::optional<dev::AcmeSetup> setup, dev::load_acme(place));
  if (!setup && arguments.is_wanted) {
    return usage(place.folder().string() + " holds a quorum that was made without --acme",
                 "choose another --dir");
  }
  if (setup && arguments.over(setup->params) != setup->params) {
    const dev::AcmeParams& made = setup->params;
    return usage(place.folder().string() + " holds a quorum that was made with --http-port " +
                     std::to_string(made.http_port) + " --tls-port " +
                     std::to_string(made.tls_port) +
                     (made.resolver.empty() ? " and no resolver" : " --resolver " + made.resolver),
                 "leave these options out, or choose another --dir");
  }
  return setup;
}

CommandResult<ceremony::EpochRecord> deal_acme_root(Client& client, const dev::Place& place,
                                                    std::uint16_t threshold) {
  if (const auto known = client.known_roots().find(dev::acme_root)) {
    // An earlier run may have been cut off before the root had its certificate.
    if (!home::is_there(dev::acme_root_certificate(place)) &&
        !fetch_x509_root(client, *known, client.options().timeout())) {
      QUORATE_CHECK(certify_new_root(client, *known, {}));
    }
    return *known;
  }
  client.observer().progress("dealing the root acme, an RSA key: that takes some seconds");
  DealingParams params;
  params.name = dev::acme_root;
  params.purpose = "x509-ca";
  params.threshold = threshold;
  for (const home::RosterNode& node : client.roster().nodes) params.members.push_back(node.name);
  params.terms.subject = "CN=Quorate dev ACME root";
  params.terms.scope = {"localhost", "test", "127.0.0.0/8"};
  constexpr std::uint16_t modulus_bits = 2048;  // the fewest that browsers take
  QUORATE_TRY(const DealingOutcome dealt, deal_root(client, params, modulus_bits));
  return std::get<ceremony::EpochRecord>(dealt);  // no offline dealer was named
}

std::string format_acme(const dev::Place& place, const dev::AcmeSetup& setup,
                        const std::vector<dev::LocalService>& services) {
  std::string out;
  for (const dev::LocalService& one : services) {
    out += "  " + padded(one.name, 13) + "  process " + std::to_string(one.process) +
           (one.was_running ? ", was running" : "") + "\n";
  }
  const Path root = dev::acme_root_certificate(place);
  const std::string files = shell_word(place.folder() / "certbot");
  out += "\nACME directory    " + setup.directory() + "\nroot certificate  " + root.string() +
         "\nCRL               " + dev::acme_crl(place).string() + "\n";
  out += "\nTo get a certificate:\n  export REQUESTS_CA_BUNDLE=" + shell_word(root) +
         "\n  certbot certonly --server " + setup.directory() + " --standalone --http-01-port " +
         std::to_string(setup.params.http_port) +
         " -d app.localhost -n --agree-tos --register-unsafely-without-email --config-dir " +
         files + " --work-dir " + files + " --logs-dir " + files + "\n";
  return out + "\nTo see who checked the name, and to stop:\n  export QUORATE_HOME=" +
         shell_word(place.client()) + "\n  quorate audit trace " +
         shell_word(place.folder() / "certbot/live/app.localhost/cert.pem") +
         "\n  quorate dev down --dir " + shell_word(place.folder()) + "\n";
}

Json json_of_acme(const dev::Place& place, const dev::AcmeSetup& setup,
                  const std::vector<dev::LocalService>& services) {
  Json list = Json::array();
  for (const dev::LocalService& one : services)
    list.push_back({{"name", one.name}, {"pid", one.process}, {"was_running", one.was_running}});
  return {
      {"acme",
       {{"directory", setup.directory()}, {"root", dev::acme_root_certificate(place).string()}}},
      {"services", list}};
}

}  // namespace quorate::cli
