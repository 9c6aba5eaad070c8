// `quorate dev`: starts and stops a quorum on this machine, for trying Quorate out.

#include <unistd.h>

#include <algorithm>

#include "client/cli/commands.h"
#include "client/home/files.h"
#include "client/operations/dev/acme.h"
#include "client/operations/dev/gateway.h"
#include "client/operations/dev/local_quorum.h"
#include "client/operations/dev/process.h"
#include "client/operations/roots/certify.h"
#include "client/operations/roots/create.h"
#include "client/operations/roots/dealing.h"
#include "client/operations/signing/job.h"
#include "crypto/base/system_entropy.h"
#include "platform/os/this_process.h"
#include "platform/text/display.h"

namespace quorate::cli {

// The part of `quorate dev up` that `--acme` adds.

struct AcmeArguments {
  bool is_wanted = false;
  std::optional<std::uint16_t> http_port;
  std::optional<std::uint16_t> tls_port;
  std::string resolver;

  // `params`, with what was typed in the place of its values.
  dev::AcmeParams over(const dev::AcmeParams& params) const;
};

namespace {

constexpr std::string_view default_folder = "quorate-dev";
constexpr std::uint16_t default_nodes = 3;
constexpr std::uint16_t default_threshold = 2;
constexpr double ceremony_timeout_s = 120;

struct UpArguments {
  Path folder{default_folder};
  std::optional<std::uint16_t> nodes;
  std::optional<std::uint16_t> threshold;
  std::string custody = "pkcs11";
  bool is_foreground = false;
  bool is_rude = false;
  std::optional<std::uint16_t> seed;
  AcmeArguments acme;
  bool wants_gateway = false;
  std::string quorum = "dev";
};

struct Purpose {
  const char* root;
  const char* purpose;
};
constexpr std::array purposes = {Purpose{"ssh-users", "ssh-user-ca"},  Purpose{"files", "file"},
                                 Purpose{"releases", "file"},          Purpose{"access", "access"},
                                 Purpose{"revocations", "revocation"}, Purpose{"trust", "bundle"}};

CommandResult<Done> make_if_needed(const UpArguments& arguments,
                                   const dev::QuorumFolder& quorum_dir,
                                   const dev::Progress& progress) {
  if (dev::is_created(quorum_dir)) {
    QUORATE_TRY(const std::vector<std::string> names, quorum_dir.node_names());
    if (!arguments.nodes || *arguments.nodes == names.size()) return Done{};
    return usage(quorum_dir.folder().string() + " holds a quorum of " +
                     std::to_string(names.size()) + " nodes already",
                 "leave --nodes out, or choose another --dir");
  }
  dev::Params params;
  params.quorum = arguments.quorum;
  if (arguments.acme.is_wanted) params.acme = arguments.acme.over({});
  params.nodes = arguments.nodes.value_or(default_nodes);
  if (arguments.custody == "file") params.custody = dev::Custody::file;
  const std::size_t threshold = arguments.threshold.value_or(default_threshold);
  if (threshold > params.nodes)
    return usage("a threshold of " + std::to_string(threshold) +
                     " needs as many nodes, but there are only " + std::to_string(params.nodes),
                 "lower --threshold, or raise --nodes");
  SystemEntropy entropy;
  QUORATE_CHECK(dev::make(quorum_dir, params, entropy, progress));
  return Done{};
}

// The advice that comes with dealing a real CA's key is of no use to somebody who tries a local
// quorum.
class WithoutAdvice final : public Observer {
 public:
  explicit WithoutAdvice(const Console& console) : console_(console) {}

  void progress(std::string_view line) const override { console_.progress(line); }
  void note(std::string_view /*line*/) const override {}
  void warn(std::string_view /*line*/) const override {}
  void explain(const CommandError& error) const override { console_.explain(error); }
  CommandResult<Done> confirm(const Question& question) const override {
    return console_.confirm(question);
  }

 private:
  const Console& console_;
};

CommandResult<Client> open_client(const dev::QuorumFolder& quorum_dir, const Observer& observer) {
  ClientOptions options;
  options.home = quorum_dir.client();
  options.timeout_s = ceremony_timeout_s;
  return Client::open(options, observer);
}

CommandResult<std::vector<EpochRecord>> create_roots(const UpArguments& arguments,
                                                     const dev::QuorumFolder& quorum_dir,
                                                     const Console& console) {
  QUORATE_TRY(Client client, open_client(quorum_dir, console));
  std::vector<std::string> members;
  for (const home::RosterNode& node : client.roster().nodes) members.push_back(node.name);
  std::vector<EpochRecord> records;
  for (const Purpose& purpose : purposes) {
    const std::uint16_t threshold = arguments.threshold.value_or(default_threshold);
    Result<EpochRecord> known = client.known_roots().find(purpose.root);
    if (!known) {
      console.progress("creating the root " + std::string(purpose.root));
      QUORATE_TRY(known,
                  lead_creation(client, {purpose.root, purpose.purpose, threshold, members}));
    } else if (arguments.threshold && known->members.threshold != threshold) {
      return usage("the root " + std::string(purpose.root) + " has the threshold " +
                       std::to_string(known->members.threshold) + " already",
                   "leave --threshold out, or choose another --dir");
    }
    records.push_back(*std::move(known));
  }
  return records;
}

// How somebody outside runs a command in our container. Empty if we are in none.
std::string container_exec() {
  const bool is_podman = home::is_there("/run/.containerenv");
  if (!is_podman && !home::is_there("/.dockerenv")) return "";
  // Unless the user chose a host name, it is the container's short id.
  std::array<char, 256> buffer{};
  (void)::gethostname(buffer.data(), buffer.size() - 1);
  const std::string host = buffer.data();
  const bool is_id =
      host.size() == 12 && host.find_first_not_of("0123456789abcdef") == std::string::npos;
  return (is_podman ? "podman exec -i " : "docker exec -i ") + (is_id ? host : "CONTAINER");
}

std::string what_next(const UpArguments& arguments, const dev::QuorumFolder& quorum_dir) {
  const std::string heading = arguments.is_foreground ? "\nWhat to type next, in another terminal:"
                                                      : "\nWhat to type next:";
  // The image sets QUORATE_HOME, so commands from outside find this quorum.
  const auto usual_home = home::Home::locate(std::nullopt, home::Environment::of_process());
  const bool is_usual_home = usual_home && usual_home->folder() == quorum_dir.client();
  if (const std::string exec = container_exec();
      arguments.is_foreground && is_usual_home && !exec.empty()) {
    return heading + "\n  ssh-keygen -q -t ed25519 -N '' -f alice\n  " + exec +
           " quorate ssh-cert - -o - <alice.pub >alice-cert.pub\n  ssh-keygen -L -f "
           "alice-cert.pub\n  " +
           exec + " quorate status\n";
  }
  return heading + "\n  export QUORATE_HOME=" + shell_argument(quorum_dir.client()) +
         "\n  ssh-keygen -q -t ed25519 -N '' -f alice && quorate ssh-cert alice.pub"
         "\n  quorate dev down --dir " +
         shell_argument(quorum_dir.folder()) + "\n";
}

std::string format_up(const dev::QuorumFolder& quorum_dir, const std::vector<dev::LocalNode>& nodes,
                      const std::vector<EpochRecord>& roots) {
  std::string out = "A quorum is up in " + quorum_dir.folder().string() + "\n";
  for (const dev::LocalNode& node : nodes) {
    out += "  node " + padded(node.name, 8) + "  " + node.address.text() + "  process " +
           std::to_string(node.process) + (node.was_running ? ", was running" : "") + "\n";
  }
  for (const EpochRecord& record : roots) {
    out += "  root " + padded(record.root, 11) + "  " + padded(record.purpose, 11) + "  any " +
           std::to_string(record.members.threshold) + " of " +
           std::to_string(record.members.members.size()) + "\n";
  }
  return out;
}

// At most as many nodes fail at once as every root can do without.
CommandResult<std::optional<dev::Rude>> rudeness(const UpArguments& arguments,
                                                 const dev::QuorumFolder& quorum_dir,
                                                 const Console& console) {
  if (!arguments.is_rude) {
    if (arguments.seed) return usage("--seed needs --rude");
    return std::optional<dev::Rude>();
  }
  QUORATE_TRY(Client client, open_client(quorum_dir, console));
  std::size_t threshold = arguments.threshold.value_or(default_threshold);
  QUORATE_TRY(const std::vector<EpochRecord> records, client.known_roots().list());
  for (const EpochRecord& record : records) {
    threshold = std::max<std::size_t>(threshold, record.members.threshold);
  }
  const std::size_t nodes = client.roster().nodes.size();
  const std::size_t unwell = nodes > threshold ? nodes - threshold : 0;
  return std::optional<dev::Rude>({arguments.seed.value_or(1), unwell});
}

std::string format_rude(const dev::Rude& rude) {
  return "It is RUDE, with seed " + std::to_string(rude.seed) +
         ": nodes answer late and out of order, forget nonces, or are busy;\n"
         "and at most " +
         std::to_string(rude.unwell) +
         " at a time goes offline or loses its HSM for a second or two.\n"
         "A client that retries gets its signature. `quorate dev down`, then `dev up` restores "
         "normal behaviour.\n";
}

CommandResult<Done> check_acme_options(const AcmeArguments& arguments) {
  const bool has_option = arguments.http_port || arguments.tls_port || !arguments.resolver.empty();
  if (has_option && !arguments.is_wanted)
    return usage("--http-port, --tls-port and --resolver need --acme");
  return Done{};
}

// What the quorum was made with. Fails with `usage` if the arguments ask for something else.
CommandResult<std::optional<dev::AcmeSetup>> acme_of(const AcmeArguments& arguments,
                                                     const dev::QuorumFolder& quorum_dir) {
  QUORATE_TRY(std::optional<dev::AcmeSetup> setup, dev::load_acme(quorum_dir));
  if (!setup && arguments.is_wanted) {
    return usage(quorum_dir.folder().string() + " holds a quorum that was made without --acme",
                 "choose another --dir");
  }
  if (setup && arguments.over(setup->params) != setup->params) {
    const dev::AcmeParams& stored_params = setup->params;
    return usage(quorum_dir.folder().string() + " holds a quorum that was made with --http-port " +
                     std::to_string(stored_params.http_port) + " --tls-port " +
                     std::to_string(stored_params.tls_port) +
                     (stored_params.resolver.empty() ? " and no resolver"
                                                     : " --resolver " + stored_params.resolver),
                 "leave these options out, or choose another --dir");
  }
  return setup;
}

// The root `acme`, which is dealt to all nodes unless it exists.
CommandResult<ceremony::EpochRecord> deal_acme_root(Client& client,
                                                    const dev::QuorumFolder& quorum_dir,
                                                    std::uint16_t threshold) {
  if (const auto known = client.known_roots().find(dev::acme_root)) {
    // An earlier run may have been cut off before the root had its certificate.
    if (!home::is_there(dev::acme_root_certificate(quorum_dir)) &&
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

std::string format_acme(const dev::QuorumFolder& quorum_dir, const dev::AcmeSetup& setup,
                        const std::vector<dev::LocalService>& services) {
  std::string out;
  for (const dev::LocalService& service : services) {
    out += "  " + padded(service.name, 13) + "  process " + std::to_string(service.process) +
           (service.was_running ? ", was running" : "") + "\n";
  }
  const Path root = dev::acme_root_certificate(quorum_dir);
  const std::string files = shell_argument(quorum_dir.folder() / "certbot");
  out += "\nACME directory    " + setup.directory() + "\nroot certificate  " + root.string() +
         "\nCRL               " + dev::acme_crl(quorum_dir).string() + "\n";
  out += "\nTo get a certificate:\n  export REQUESTS_CA_BUNDLE=" + shell_argument(root) +
         "\n  certbot certonly --server " + setup.directory() + " --standalone --http-01-port " +
         std::to_string(setup.params.http_port) +
         " -d app.localhost -n --agree-tos --register-unsafely-without-email --config-dir " +
         files + " --work-dir " + files + " --logs-dir " + files + "\n";
  return out + "\nTo see who checked the name, and to stop:\n  export QUORATE_HOME=" +
         shell_argument(quorum_dir.client()) + "\n  quorate audit trace " +
         shell_argument(quorum_dir.folder() / "certbot/live/app.localhost/cert.pem") +
         "\n  quorate dev down --dir " + shell_argument(quorum_dir.folder()) + "\n";
}

Json json_of_acme(const dev::QuorumFolder& quorum_dir, const dev::AcmeSetup& setup,
                  const std::vector<dev::LocalService>& services) {
  Json list = Json::array();
  for (const dev::LocalService& service : services)
    list.push_back(
        {{"name", service.name}, {"pid", service.process}, {"was_running", service.was_running}});
  return {{"acme",
           {{"directory", setup.directory()},
            {"root", dev::acme_root_certificate(quorum_dir).string()}}},
          {"services", list}};
}

// The caller holds the folder's lock.
CommandResult<dev::LocalGateway> bring_gateway_up(const UpArguments& first,
                                                  const dev::QuorumFolder& quorum_dir,
                                                  const Console& console) {
  const dev::Progress progress = [&console](const std::string& line) { console.progress(line); };
  const dev::QuorumFolder partner = dev::partner_of(quorum_dir);
  UpArguments second;
  second.custody = first.custody;
  second.quorum = dev::partner_quorum;
  QUORATE_TRY(const dev::Lock lock, dev::Lock::take(partner));
  QUORATE_CHECK(make_if_needed(second, partner, progress));
  QUORATE_CHECK(dev::start(partner, std::nullopt, progress));
  QUORATE_CHECK(create_roots(second, partner, console));
  QUORATE_TRY(dev::LocalGateway gateway, dev::start_gateway(quorum_dir, progress));
  return gateway;
}

std::string format_gateway(const dev::QuorumFolder& quorum_dir, const dev::LocalGateway& gateway) {
  const std::string own = " --home " + shell_argument(quorum_dir.client());
  const std::string visit =
      "  curl -H \"Authorization: Bearer $token\" " + gateway.url + "/quorate/whoami\n";
  return "\nA gateway at " + gateway.url +
         " demands this quorum, dev, and a second one, partner.\n"
         "Somebody whom only dev knows is refused:\n  quorate access " +
         gateway.url + own + "\nAnn belongs to both, and gets in:\n  token=$(quorate access " +
         gateway.url + " --home " + shell_argument(gateway.visitor) + ")\n" + visit +
         "A few seconds after dev revokes her, she is out:\n  quorate revoke ann" + own + "\n" +
         visit;
}

CommandResult<dev::Running> bring_up(const UpArguments& arguments,
                                     const dev::QuorumFolder& quorum_dir, const Console& console) {
  const dev::Progress progress = [&console](const std::string& line) { console.progress(line); };
  QUORATE_CHECK(make_if_needed(arguments, quorum_dir, progress));
  QUORATE_TRY(const std::optional<dev::AcmeSetup> acme, acme_of(arguments.acme, quorum_dir));
  QUORATE_TRY(const std::optional<dev::Rude> rude, rudeness(arguments, quorum_dir, console));
  std::vector<dev::LocalService> services;
  if (acme) {
    QUORATE_TRY(dev::LocalService prober, dev::start_prober(quorum_dir, progress));
    services.push_back(std::move(prober));
  }
  QUORATE_TRY(std::vector<dev::LocalNode> nodes, dev::start(quorum_dir, rude, progress));
  QUORATE_TRY(std::vector<EpochRecord> roots, create_roots(arguments, quorum_dir, console));
  if (acme) {
    const WithoutAdvice quiet(console);
    QUORATE_TRY(Client client, open_client(quorum_dir, quiet));
    QUORATE_TRY(EpochRecord root,
                deal_acme_root(client, quorum_dir, roots.front().members.threshold));
    roots.push_back(std::move(root));
    QUORATE_TRY(const auto started, dev::start_front_end(quorum_dir, *acme, progress));
    services.insert(services.end(), started.begin(), started.end());
  }

  const auto access = std::ranges::find(roots, "access", &EpochRecord::root);
  if (access != roots.end()) QUORATE_CHECK(dev::write_gateway_policy(quorum_dir, *access));

  Json list = Json::array();
  for (const dev::LocalNode& node : nodes) {
    list.push_back({{"name", node.name},
                    {"address", node.address.text()},
                    {"pid", node.process},
                    {"was_running", node.was_running}});
  }
  Json names = Json::array();
  for (const EpochRecord& record : roots) names.push_back(record.root);
  Json json = {{"dir", quorum_dir.folder().string()},
               {"home", quorum_dir.client().string()},
               {"nodes", list},
               {"rude", rude.has_value()},
               {"roots", names}};
  if (acme) json.update(json_of_acme(quorum_dir, *acme, services));
  std::string next = acme ? format_acme(quorum_dir, *acme, services) : "";
  if (arguments.wants_gateway || dev::is_created(dev::partner_of(quorum_dir))) {
    QUORATE_TRY(const dev::LocalGateway gateway, bring_gateway_up(arguments, quorum_dir, console));
    services.push_back(gateway.service);
    json["gateway"] = {{"url", gateway.url}, {"visitor", gateway.visitor.string()}};
    next += format_gateway(quorum_dir, gateway);
  }
  console.result(format_up(quorum_dir, nodes, roots) +
                     (next.empty() ? what_next(arguments, quorum_dir) : next) +
                     (rude ? format_rude(*rude) : ""),
                 json);
  return dev::Running{std::move(nodes), std::move(services)};
}

// --foreground stops the quorum at its end, so it must not take over one that others rely on.
CommandResult<Done> check_stopped(const dev::QuorumFolder& quorum_dir) {
  if (!dev::is_created(quorum_dir)) return Done{};
  QUORATE_TRY(const std::vector<std::string> names, quorum_dir.node_names());
  for (const std::string& name : names) {
    if (!dev::running_node(quorum_dir.node(name))) continue;
    return usage(
        "node " + name + " is running already",
        "stop the quorum first: quorate dev down --dir " + shell_argument(quorum_dir.folder()));
  }
  return Done{};
}

Status stop_all(const dev::QuorumFolder& quorum_dir) {
  QUORATE_CHECK(dev::stop_services(quorum_dir));
  QUORATE_CHECK(dev::stop(quorum_dir));
  return Done{};
}

CommandResult<Exit> up(const UpArguments& arguments, const Common& /*common*/,
                       const Console& console) {
  const dev::QuorumFolder quorum_dir(arguments.folder);
  QUORATE_CHECK(check_acme_options(arguments.acme));
  QUORATE_TRY(std::optional<dev::Lock> lock, dev::Lock::take(quorum_dir));
  if (!arguments.is_foreground) {
    QUORATE_CHECK(bring_up(arguments, quorum_dir, console));
    return Exit::done;
  }
  QUORATE_CHECK(check_stopped(quorum_dir));
  QUORATE_TRY(const OpenFile stop, os::catch_stop_signals());
  const CommandResult<dev::Running> running = bring_up(arguments, quorum_dir, console);
  if (!running) {
    (void)stop_all(quorum_dir);  // the first failure is the one to report
    return Unexpected(running.error());
  }
  lock.reset();  // so that `dev down` works
  console.note("This quorum is only for trying Quorate out. Ctrl-C stops it.");
  const Result<dev::WatchEnd> end =
      dev::watch(*running, stop, [&](const std::string& line) { console.note(line); });
  // Unless we were told to stop, what another `quorate dev` has started or is stopping is not ours.
  const Result<dev::Lock> relocked = dev::Lock::take(quorum_dir);
  if ((end && *end == dev::WatchEnd::stop_requested) || (relocked && check_stopped(quorum_dir)))
    QUORATE_CHECK(stop_all(quorum_dir));
  if (!end) return command_error(end.error());
  return Exit::done;
}

// In JSON, and for people.
std::pair<std::string, std::string> format_how(dev::StoppedNode::How how) {
  switch (how) {
    case dev::StoppedNode::How::was_not_running: return {"was_not_running", "was not running"};
    case dev::StoppedNode::How::on_request: return {"stopped", "stopped"};
    case dev::StoppedNode::How::by_force:
      return {"killed", "killed: it did not stop within ten seconds"};
  }
  return {};
}

CommandResult<Exit> down(const Path& folder, const Common& /*common*/, const Console& console) {
  const dev::QuorumFolder quorum_dir(folder);
  if (!dev::is_created(quorum_dir)) {
    return usage("there is no quorum in " + quorum_dir.folder().string(),
                 "--dir names the folder that `quorate dev up` was given");
  }
  QUORATE_TRY(const dev::Lock lock, dev::Lock::take(quorum_dir));
  QUORATE_TRY(const std::vector<dev::StoppedNode> services, dev::stop_services(quorum_dir));
  QUORATE_TRY(const std::vector<dev::StoppedNode> nodes, dev::stop(quorum_dir));
  std::string output;
  const auto report = [&](const std::string& prefix, const std::vector<dev::StoppedNode>& all) {
    Json list = Json::array();
    for (const dev::StoppedNode& node : all) {
      const auto [state, text] = format_how(node.how);
      output += "  " + padded(prefix + node.name, 13) + "  " + text + "\n";
      list.push_back({{"name", node.name}, {"state", state}});
    }
    return list;
  };
  Json json = {{"dir", quorum_dir.folder().string()}};
  json["nodes"] = report("node ", nodes);
  if (!services.empty()) json["services"] = report("", services);
  output += "`quorate dev up --dir " + shell_argument(quorum_dir.folder()) +
            "` starts them again; to forget the quorum, remove that folder\n";
  console.result(output, json);
  return Exit::done;
}

void add_acme_options(CLI::App& command, AcmeArguments& arguments) {
  const Range ports{1, 65535};
  add_flag(command, {"--acme", "give a new quorum an ACME server, for clients like certbot"},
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

void add_up(CLI::App& dev, Chosen& chosen) {
  CLI::App& command =
      add_command(dev, "up", "Create and start a local quorum, or restart its stopped nodes",
                  "  quorate dev up --dir /tmp/quorum --nodes 3 --threshold 2\n"
                  "  quorate dev up --acme");
  auto& arguments = bind_command(command, chosen, up, Nodes::not_contacted);
  const Range range{2, dev::max_nodes};
  add_path(command, {"--dir", "the folder for the quorum's files", "D"}, Need::optional,
           arguments.folder);
  add_number(command, {"--nodes", "how many nodes (default: 3)", "N"}, arguments.nodes, range);
  add_number(command, {"--threshold", "how many of them must sign (default: 2)", "T"},
             arguments.threshold, range);
  add_text(command,
           {"--custody", "where new nodes keep their keys: in SoftHSM (pkcs11) or in a file", "C"},
           Need::optional, arguments.custody, {"pkcs11", "file"});
  add_flag(
      command,
      {"--foreground", "keep running, and stop the quorum at Ctrl-C or SIGTERM; for containers"},
      arguments.is_foreground);
  add_flag(command, {"--rude", "make nodes slow, busy or absent now and then, to test a client"},
           arguments.is_rude);
  add_number(command,
             {"--seed", "with --rude: chooses which node misbehaves when (default: 1)", "N"},
             arguments.seed, Range{0, 65535});
  add_flag(command, {"--gateway", "also run a second quorum, and a gateway that requires both"},
           arguments.wants_gateway);
  add_acme_options(command, arguments.acme);
}

void add_down(CLI::App& dev, Chosen& chosen) {
  CLI::App& command = add_command(dev, "down", "Stop the nodes of a local quorum",
                                  "  quorate dev down --dir /tmp/quorum");
  Path& folder = bind_command(command, chosen, down, Nodes::not_contacted);
  folder = default_folder;
  add_path(command, {"--dir", "the folder that `quorate dev up` was given", "D"}, Need::optional,
           folder);
}

}  // namespace

void add_dev(CLI::App& program, Chosen& chosen) {
  CLI::App& dev = add_group(program, "dev", "Run a quorum on this machine, to try Quorate out",
                            "  quorate dev up && quorate dev down");
  add_up(dev, chosen);
  add_down(dev, chosen);
}

dev::AcmeParams AcmeArguments::over(const dev::AcmeParams& params) const {
  return {http_port.value_or(params.http_port), tls_port.value_or(params.tls_port),
          resolver.empty() ? params.resolver : resolver};
}

}  // namespace quorate::cli
