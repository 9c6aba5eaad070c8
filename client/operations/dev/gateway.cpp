#include "client/operations/dev/gateway.h"

#include "client/home/home.h"
#include "client/operations/dev/service.h"
#include "platform/text/strings.h"

namespace quorate::dev {
namespace {

Service gateway_of(const QuorumFolder& quorum_dir) {
  return {quorum_dir.folder() / "gateway", "quorate-gateway"};
}

Status run_ours(const std::string& program, const std::vector<std::string>& arguments) {
  QUORATE_CHECK(run(program_beside_us(program), arguments));
  return Done{};
}

Status admit_everywhere(const QuorumFolder& quorum_dir,
                        const std::vector<std::string>& extra_arguments) {
  QUORATE_TRY(const std::vector<std::string> names, quorum_dir.node_names());
  for (const std::string& name : names) {
    std::vector<std::string> arguments = {"admit", "--yes", quorum_dir.node(name)};
    arguments.insert(arguments.end(), extra_arguments.begin(), extra_arguments.end());
    QUORATE_CHECK(run_ours("quorate-node", arguments));
  }
  return Done{};
}

// Each step can be repeated.
Status set_gateway_up(const QuorumFolder& quorum_dir, const Path& ann, const std::string& url) {
  const QuorumFolder partner = partner_of(quorum_dir);
  const std::string first = home::Home(quorum_dir.client()).roster();
  const std::string second = home::Home(partner.client()).roster();
  QUORATE_CHECK(
      run_ours("quorate", {"trust", "renew", "--add", "access", "--home", quorum_dir.client()}));
  QUORATE_CHECK(run_ours("quorate", {"revoke", "--renew", "--home", quorum_dir.client()}));
  QUORATE_CHECK(
      run_ours("quorate", {"join", "ann", "--home", ann, "--key", ann / "key", "--roster", first}));
  QUORATE_CHECK(run_ours("quorate", {"join", "--also", "--home", ann, "-o", ann / "partner.card",
                                     "--roster", second}));
  QUORATE_CHECK(admit_everywhere(quorum_dir, {ann / "card", "--group", "requesters"}));
  QUORATE_CHECK(admit_everywhere(partner, {ann / "partner.card", "--group", "requesters"}));

  const Path prefix = gateway_of(quorum_dir).dir;
  const std::vector<std::string> init = {
      "init",   "--prefix", prefix,    "--no-wait",  "--name", "gateway", "--proxy",      "none",
      "--site", url,        "--group", "requesters", "--from", first,     "--add-quorum", second};
  const Path second_card = prefix / "etc/quorate/gateway.partner.card";
  if (Status written = run_ours("quorate-gateway", init); written || !home::is_there(second_card))
    return written;
  QUORATE_CHECK(admit_everywhere(quorum_dir, {prefix / "etc/quorate/gateway.card"}));
  QUORATE_CHECK(admit_everywhere(partner, {second_card}));
  return run_ours("quorate-gateway", init);
}

}  // namespace

Result<LocalGateway> start_gateway(const QuorumFolder& quorum_dir, const Progress& progress) {
  const Service service = gateway_of(quorum_dir);
  const Path port_file = service.dir / "port";
  // It never changes, because the nodes' profiles have it.
  auto port = whole_number<std::uint16_t>(home::read_file(port_file, UINT8_MAX).value_or(""));
  if (!port) {
    QUORATE_TRY(const std::vector<std::uint16_t> ports, free_ports(1));
    port = ports.front();
    QUORATE_CHECK(
        home::write_file(port_file, std::to_string(*port), 0600, home::Existing::replace));
  }
  LocalGateway gateway{
      "http://127.0.0.1:" + std::to_string(*port), quorum_dir.folder() / "ann", {}};
  if (!home::is_there(service.dir / "etc/quorate/gateway-init.json")) {
    progress("admitting ann and the gateway to both quorums");
    QUORATE_CHECK(set_gateway_up(quorum_dir, gateway.visitor, gateway.url));
  }
  QUORATE_CHECK(run_ours("quorate", {"revoke", "--renew", "--home", quorum_dir.client(), "--key",
                                     quorum_dir.client() / "admin"}));
  if (!service.running() && !is_free(*port))
    return fail(Code::usage, "another program has taken the gateway's address " + gateway.url +
                                 "; stop that program");
  QUORATE_TRY(gateway.service,
              launch(service, {"run", service.dir / "etc/quorate/gateway.toml"}, progress));
  QUORATE_CHECK(await(service, gateway.service, [&]() -> Status {
    if (is_listening(*port)) return Done{};
    return fail(Code::unreachable,
                "the local gateway has not opened its port " + std::to_string(*port) + " yet");
  }));
  return gateway;
}

Result<std::vector<StoppedNode>> stop_gateway(const QuorumFolder& quorum_dir) {
  if (!is_created(partner_of(quorum_dir))) return std::vector<StoppedNode>();
  QUORATE_TRY(StoppedNode gateway, halt(gateway_of(quorum_dir)));
  QUORATE_TRY(std::vector<StoppedNode> all, stop(partner_of(quorum_dir)));
  for (StoppedNode& node : all) node.name.insert(0, "partner ");
  all.push_back(std::move(gateway));
  return all;
}

}  // namespace quorate::dev
