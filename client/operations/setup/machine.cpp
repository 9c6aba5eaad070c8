#include "client/operations/setup/machine.h"

#include <unistd.h>

#include <algorithm>

#include "client/operations/dev/process.h"
#include "crypto/base/hex.h"
#include "platform/text/strings.h"

namespace quorate::operations {
namespace {

// For sh to read, whatever it contains. shell_argument() is for people to read.
std::string sh_quoted(std::string text) {
  replace_all(text, "'", R"('\'')");
  return "'" + text + "'";
}

// A host's name may lead to loopback on its own machine, or to the address of a NAT.
settings::Address listening_address(const settings::Address& address) {
  if (address.host == "localhost" || address.host == "::1" || address.host.starts_with("127."))
    return address;
  return {address.host.find(':') == std::string::npos ? "0.0.0.0" : "::", address.port};
}

}  // namespace

std::string short_host_name() {
  std::array<char, 256> name{};
  if (::gethostname(name.data(), name.size() - 1) != 0) return "";
  return in_lower_case(split(name.data(), '.').front());
}

std::string host_of_destination(std::string destination) {
  if (destination.starts_with("ssh://"))
    destination = split(std::string_view(destination).substr(6), ':').front();
  return in_lower_case(split(destination, '@').back());
}

CommandResult<std::vector<Machine>> Machine::choose(const std::vector<changes::Host>& hosts,
                                                    const MachineParams& params) {
  std::vector<std::string> names = params.nodes;
  for (const std::string& destination : params.ssh) {
    if (params.nodes.empty()) names.push_back(host_of_destination(destination));
  }
  if (names.empty()) names = {short_host_name()};
  if (!params.ssh.empty() && params.ssh.size() != names.size())
    return usage("give one --ssh for each name of --node");
  if (params.ssh.empty() && names.size() > 1 && !params.folder)
    return usage(
        "several nodes on one machine need --dir; if they are on different machines, name those "
        "with --ssh");
  std::vector<Machine> machines;
  for (const std::string& name : names) {
    const auto host = std::ranges::find_if(hosts, [&](const changes::Host& candidate) {
      return candidate.name == name || candidate.address.host == name;
    });
    if (host == hosts.end())
      return usage(
          utf8::printable(name) + " is not among the hosts of --hosts",
          "--ssh names your node's machine; if that has another name in --hosts, add --node NAME");
    if (std::ranges::count(machines, host->name,
                           [](const Machine& candidate) { return candidate.host().name; }) > 0)
      return usage(host->name + " is named twice by --node or --ssh");
    machines.push_back(
        Machine(*host, params.ssh.empty() ? "" : params.ssh[machines.size()], params));
  }
  return machines;
}

std::string Machine::folder(const std::string& name) const {
  const Path path = params_.folder.value_or("/var/lib/quorate") / name;
  return (path.is_relative() ? "\"$PWD\"/" : "") + sh_quoted(path.string());
}

CommandResult<std::string> Machine::run(std::string script) const {
  if (const Path own = dev::program_beside_us("quorate").parent_path();
      destination_.empty() && !own.empty())
    script = "PATH=" + sh_quoted(own.string()) + ":$PATH; " + script;
  if (!params_.folder)
    script = "$([ \"$(id -u)\" = 0 ] || echo sudo) sh -c " +
             sh_quoted("cd /; PATH=$PATH:/usr/sbin:/sbin; " + script);
  // With the agent, root on that machine could sign as the operator.
  Result<std::string> output =
      destination_.empty()
          ? dev::run("sh", {"-c", script})
          : dev::run("ssh", {"-a", "-T", "--", destination_, "sh -c " + sh_quoted(script)});
  if (output) return *std::move(output);
  return command_error(
      {output.error().code, "on the machine of " + host_.name + ": " + output.error().message},
      "it needs the packages quorate and quorate-node, and a login as root or with sudo; correct "
      "what failed, and run the same command again");
}

CommandResult<changes::OfferedCards> Machine::create(const std::string& quorum,
                                                     const wire::PersonCard& own) const {
  std::map<std::string, std::string> options = params_.init_options;
  std::erase_if(options, [](const auto& option) { return option.second.empty(); });
  options.insert({{"--name", host_.name},
                  {"--quorum", quorum},
                  {"--operator", own.name},
                  {"--address", host_.address.text()},
                  {"--listen", listening_address(host_.address).text()},
                  {"--custody", "pkcs11"}});
  std::string init =
      "mkdir -p " + folder("") + " && quorate-node init " + folder(host_.name) + " --if-missing";
  for (const auto& [option, value] : options) init += " " + option + " " + sh_quoted(value);
  changes::OfferedCards cards{"", wire::format_card(own), ""};
  QUORATE_TRY(cards.node, run(init + " >/dev/null && quorate-node card " + folder(host_.name)));
  const std::string join = "quorate join " + host_.timer_name() + " --timer --home ";
  QUORATE_TRY(cards.timer, run(params_.folder ? join + folder(host_.timer_name())
                                              : "runuser -u quorate-client -- " + join +
                                                    "/var/lib/quorate-client"));
  return cards;
}

CommandResult<Done> Machine::set_operator(const wire::PersonCard& own, const std::string& offer,
                                          const std::set<ed25519::Point>& founders) const {
  const std::string node = folder(host_.name);
  std::string script = "printf %s " + sh_quoted(wire::format_card(own)) +
                       " | quorate-node operator " + node + " - --yes";
  if (!offer.empty()) script += " --offer=" + sh_quoted(offer);
  for (const ed25519::Point& client : founders) script += " --founder " + to_hex(client.bytes());
  // Of two processes in one node's folder, the second ends at once.
  script += params_.folder ? " && { kill -0 \"$(cat " + node +
                                 "/pid)\" 2>/dev/null || setsid -f quorate-node run " + node +
                                 " >>" + folder(host_.name + ".log") + " 2>&1; }"
                           : " && systemctl enable --now quorate-node@" + host_.name;
  QUORATE_CHECK(run(script));
  return Done{};
}

CommandResult<Done> Machine::follow(const statement::RootId& root) const {
  QUORATE_CHECK(run("quorate-node follow " + folder(host_.name) + " --yes --root " + to_hex(root)));
  return Done{};
}

CommandResult<std::string> Machine::start_timer(const std::string& link) const {
  const std::string command = "quorate setup timer --from " + sh_quoted(link);
  if (params_.folder)
    return run(command + " --no-start --home " + folder(host_.timer_name()) + " --to " +
               folder("trust-" + host_.name));
  QUORATE_CHECK(run(command));
  return std::string();
}

}  // namespace quorate::operations
