#include "client/operations/dev/local_quorum.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <nlohmann/json.hpp>
#include <utility>

#include "client/home/defaults.h"
#include "client/home/files.h"
#include "client/home/home.h"
#include "client/operations/dev/acme.h"
#include "client/operations/dev/process.h"
#include "client/rpc/description.h"
#include "client/rpc/node_connections.h"
#include "crypto/base/hex.h"
#include "platform/os/durable.h"
#include "platform/text/read_json.h"
#include "platform/text/settings.h"

namespace quorate::dev {
namespace {

constexpr std::chrono::seconds time_to_end(10);

StoppedNode::How how_of(Stopped stopped) {
  return stopped == Stopped::by_force ? StoppedNode::How::by_force : StoppedNode::How::on_request;
}

constexpr std::size_t key_file_limit = std::size_t{64} * 1024;
constexpr mode_t owner_only = 0600;
constexpr std::string_view first_lines =
    "retire_wait = \"1s\"  # by `quorate dev up`; else 7 days\n\n";

std::string custody_option_value(Custody custody) {
  return custody == Custody::pkcs11 ? "pkcs11" : "file";
}

Result<ed25519::Point> point_of(const nlohmann::json& answer, const char* field) {
  const auto found = answer.find(field);
  if (found == answer.end() || !found->is_string()) {
    return fail(Code::tool_failed, "quorate-node init did not print its " + std::string(field) +
                                       "; is quorate-node from the same release as quorate?");
  }
  QUORATE_TRY(const auto bytes, from_hex_exactly<32>(found->get<std::string>()));
  return ed25519::Point::parse(bytes);
}

Result<home::RosterNode> make_node(const QuorumFolder& quorum_dir, const std::string& name,
                                   std::uint16_t port, const Params& params, const People& people) {
  const Path dir = quorum_dir.node(name);
  const home::Address address{"127.0.0.1", port};
  const std::string operator_name = "ops-" + name;
  QUORATE_TRY(const std::string output,
              run(program_beside_us("quorate-node"),
                  {"init", dir.string(), "--name", name, "--quorum", params.quorum, "--operator",
                   operator_name, "--listen", address.text(), "--custody",
                   custody_option_value(params.custody), "--json"}));
  const nlohmann::json answer = json_or_null(output);
  if (!answer.is_object()) {
    return fail(Code::tool_failed,
                "quorate-node init did not answer with a JSON object; is quorate-node from the "
                "same release as quorate?");
  }
  QUORATE_TRY(const ed25519::Point identity, point_of(answer, "identity"));
  QUORATE_TRY(const ed25519::Point cosigner, point_of(answer, "cosigner"));

  const Path file = dir / "node.toml";
  QUORATE_TRY(const std::string text, home::read_file(file, key_file_limit));
  QUORATE_CHECK(home::write_file(file, std::string(first_lines) + text + sections(people),
                                 owner_only, home::Existing::replace));
  QUORATE_CHECK(
      home::write_file(dir / "policy.toml", policy(people), owner_only, home::Existing::replace));
  return home::RosterNode{name, operator_name, address, identity, cosigner};
}

// The folders that make() creates.
std::vector<Path> folders_of(const QuorumFolder& quorum_dir, const Params& params) {
  std::vector<Path> folders{quorum_dir.nodes(), quorum_dir.client()};
  if (params.acme)
    folders.insert(folders.end(), {quorum_dir.prober(), quorum_dir.front_end(),
                                   quorum_dir.renewer(), quorum_dir.trust()});
  return folders;
}

Status refuse_leftovers(const QuorumFolder& quorum_dir, const Params& params) {
  std::error_code failed;
  for (const Path& folder : folders_of(quorum_dir, params)) {
    if (exists(std::filesystem::symlink_status(folder, failed))) {
      return fail(
          Code::usage,
          folder.string() +
              " already exists, and is not from a completed `dev up`; choose another --dir");
    }
  }
  return Done{};
}

constexpr std::chrono::seconds time_to_start(60);
constexpr std::chrono::milliseconds poll_period(500);
constexpr std::chrono::milliseconds poll_interval(20);
constexpr std::chrono::seconds time_to_stop(10);
constexpr std::size_t small_file = std::size_t{64} * 1024;

// What start() started, stopped again unless it is kept.
class Started {
 public:
  Started() = default;
  Started(const Started&) = delete;
  Started& operator=(const Started&) = delete;
  ~Started() {
    for (const LocalNode& node : nodes_) {
      if (node.was_running) continue;
      Result<Stopping> stopping = Stopping::of(node.process);
      if (!stopping || !stopping->call()) continue;
      if (!stopping->wait(time_to_stop)) continue;  // nothing better is left to do
    }
  }

  void add(LocalNode node) { nodes_.push_back(std::move(node)); }
  const std::vector<LocalNode>& nodes() const { return nodes_; }
  std::vector<LocalNode> keep() { return std::exchange(nodes_, {}); }

 private:
  std::vector<LocalNode> nodes_;
};

Status move_to_another_port(const QuorumFolder& quorum_dir, home::Roster& roster,
                            home::RosterNode& node) {
  QUORATE_TRY(const std::vector<std::uint16_t> ports, free_ports(1));
  node.address.port = ports.front();
  const Path file = quorum_dir.node(node.name) / "node.toml";
  QUORATE_TRY(const std::string text, home::read_file(file, small_file));
  QUORATE_TRY(const std::string changed, with_listen(text, node.address.text()));
  QUORATE_CHECK(home::write_file(file, changed, 0600, home::Existing::replace));
  return home::write_file(home::Home(quorum_dir.client()).roster(), home::format(roster), 0644,
                          home::Existing::replace);
}

// `quorate-node move` changes node.toml alone. If that file is damaged, the node says so.
Status follow_move(const QuorumFolder& quorum_dir, home::Roster& roster, home::RosterNode& node) {
  const std::string text =
      home::read_file(quorum_dir.node(node.name) / "node.toml", small_file).value_or("");
  Result<settings::Section> file = settings::Section::parse(text, "node.toml");
  Result<home::Address> listens =
      home::parse_address(file ? file->text("listen").value_or("") : "");
  if (listens && listens->is_every_address()) listens->host = node.address.host;
  if (!listens || *listens == node.address) return Done{};
  node.address = *listens;
  return home::write_file(home::Home(quorum_dir.client()).roster(), home::format(roster), 0644,
                          home::Existing::replace);
}

Error ended(const QuorumFolder& quorum_dir, const LocalNode& node) {
  const Path log = quorum_dir.node(node.name) / "log";
  return {Code::tool_failed, "node " + node.name + " exited before it answered; the end of " +
                                 log.string() + ":\n" + tail(log, 10)};
}

Error not_answering(const QuorumFolder& quorum_dir, const rpc::NodeDescription& answer,
                    const std::string& reason) {
  const Path log = quorum_dir.node(answer.node.name) / "log";
  return {Code::timed_out, "node " + answer.node.name + " is not ready: " + reason +
                               "; the end of " + log.string() + ":\n" + tail(log, 10)};
}

// Why the node can't sign yet.
std::optional<std::string> problem_of(const rpc::NodeDescription& answer) {
  if (!answer.description) return answer.description.error().message;
  if (answer.description->custody_state != wire::custody_ready)
    return answer.description->custody_state;
  return std::nullopt;
}

Status wait_until_ready(const QuorumFolder& quorum_dir, const home::Roster& roster,
                        const Started& started) {
  QUORATE_TRY(const ed25519::SigningKey identity,
              home::load_identity(home::Home(quorum_dir.client()).identity()));
  QUORATE_TRY(const auto quorum, rpc::NodeConnections::make(identity, roster.nodes));
  const std::uint64_t until =
      rpc::NodeConnections::now_ms() + rpc::Milliseconds(time_to_start).count();
  while (true) {
    std::optional<Error> waiting;
    for (const rpc::NodeDescription& answer :
         rpc::describe(*quorum, poll_period, rpc::WaitPolicy::until_timeout)) {
      const std::optional<std::string> reason = problem_of(answer);
      if (reason) waiting = not_answering(quorum_dir, answer, *reason);
    }
    if (!waiting) return Done{};
    for (const LocalNode& node : started.nodes()) {
      if (!node.was_running && has_ended(node.process)) return Unexpected(ended(quorum_dir, node));
    }
    if (rpc::NodeConnections::now_ms() >= until) return Unexpected(*std::move(waiting));
    quorum->run_for(poll_interval);
  }
}

// A node is rude from its start or not at all.
Status refuse_running(const QuorumFolder& quorum_dir, const home::Roster& roster) {
  for (const home::RosterNode& node : roster.nodes) {
    if (!running_node(quorum_dir.node(node.name))) continue;
    return fail(Code::usage,
                "node " + node.name +
                    " is already running, so --rude can't take effect; `quorate dev down" +
                    " --dir " + quorum_dir.folder().string() + "` stops it");
  }
  return Done{};
}

std::vector<std::string> arguments_of(const Path& dir, const std::optional<Rude>& rude,
                                      std::size_t seat, const home::Roster& roster) {
  std::vector<std::string> arguments{"run", dir.string()};
  if (!rude) return arguments;
  arguments.insert(arguments.end(),
                   {"--rude", std::to_string(rude->seed), std::to_string(seat),
                    std::to_string(roster.nodes.size()), std::to_string(rude->unwell)});
  return arguments;
}

Path gateway_policy_file(const QuorumFolder& quorum_dir) {
  return quorum_dir.client() / "gateway-policy.toml";
}

}  // namespace

Result<Lock> Lock::take(const QuorumFolder& quorum_dir) {
  std::error_code failed;
  std::filesystem::create_directories(quorum_dir.folder(), failed);
  OpenFile file(failed ? -1 : open(quorum_dir.lock().c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (file.number() < 0) {
    const std::string reason = failed ? failed.message() : std::system_category().message(errno);
    return fail(Code::io, "can't write to " + quorum_dir.folder().string() + ": " + reason);
  }
  if (!lock_file(file, IfLocked::give_up)) {
    return fail(Code::usage, "another `quorate dev` is running in " + quorum_dir.folder().string());
  }
  return Lock(std::move(file));
}

bool is_created(const QuorumFolder& quorum_dir) {
  std::error_code failed;
  return std::filesystem::exists(quorum_dir.client() / "roster.toml", failed);
}

Result<std::vector<StoppedNode>> stop(const QuorumFolder& quorum_dir) {
  QUORATE_TRY(const std::vector<std::string> names, quorum_dir.node_names());
  std::vector<StoppedNode> out;
  std::vector<std::pair<std::size_t, Stopping>> under_way;  // all at once, then one by one
  for (const std::string& name : names) {
    if (const std::optional<pid_t> process = running_node(quorum_dir.node(name))) {
      Result<Stopping> stopping = Stopping::of(*process);
      if (stopping && running_node(quorum_dir.node(name)) == process) {
        QUORATE_CHECK(stopping->call());
        under_way.emplace_back(out.size(), *std::move(stopping));
      }
    }
    out.push_back({name, StoppedNode::How::was_not_running});
  }
  for (auto& [index, stopping] : under_way) {
    QUORATE_TRY(const Stopped stopped, stopping.wait(time_to_end));
    out[index].how = how_of(stopped);
  }
  return out;
}

// What `dev up` does once.

namespace {

Status make_folders(const QuorumFolder& quorum_dir, const Params& params, Entropy& entropy,
                    const Progress& progress) {
  std::error_code failed;
  std::filesystem::create_directories(quorum_dir.nodes(), failed);
  if (!failed) std::filesystem::create_directories(quorum_dir.client(), failed);
  if (failed) {
    return fail(Code::io,
                "can't write to " + quorum_dir.folder().string() + ": " + failed.message());
  }
  for (const Path& folder : {quorum_dir.nodes(), quorum_dir.client()}) {
    std::filesystem::permissions(folder, std::filesystem::perms::owner_all, failed);
  }

  const home::Home client(quorum_dir.client());
  progress("making the client's home: " + client.folder().string());
  QUORATE_TRY(const ed25519::SigningKey identity,
              home::load_or_create_identity(client.identity(), entropy));
  QUORATE_TRY(std::string administrator, make_ssh_key(client.folder(), "admin"));
  QUORATE_TRY(std::string requester, make_ssh_key(client.folder(), "requester"));
  QUORATE_TRY(std::string approver, make_ssh_key(client.folder(), "approver"));
  const People people{identity.public_key(), std::move(administrator), std::move(requester),
                      std::move(approver)};
  // What the policy of folder.cpp allows.
  const std::vector<home::DefaultChange> defaults = {
      {"name", "requester"},        {"ssh_user_root", "ssh-users"}, {"principals", "alice"},
      {"ssh_user_validity", "+8h"}, {"sign_root", "files"},         {"namespace", "file"}};
  QUORATE_CHECK(home::change_defaults(client, defaults));

  // The last one is for an ACME front end.
  QUORATE_TRY(const std::vector<std::uint16_t> ports, free_ports(params.nodes + 1));
  home::Roster roster{params.quorum, {}};
  for (std::size_t i = 0; i < params.nodes; ++i) {
    const std::string name = node_name(i);
    progress("making node " + name + ": its token, its PIN, its keys");
    QUORATE_TRY(home::RosterNode node, make_node(quorum_dir, name, ports[i], params, people));
    roster.nodes.push_back(std::move(node));
  }
  if (params.acme) {
    progress("making the ACME front end");
    QUORATE_CHECK(make_acme(quorum_dir, {*params.acme, ports.back()}, roster, entropy));
  }
  return home::write_file(client.roster(), home::format(roster), 0644, home::Existing::refuse);
}

}  // namespace

Status make(const QuorumFolder& quorum_dir, const Params& params, Entropy& entropy,
            const Progress& progress) {
  QUORATE_CHECK(refuse_leftovers(quorum_dir, params));
  if (params.acme) QUORATE_CHECK(check_acme(quorum_dir, *params.acme));
  if (const auto version = run(program_beside_us("quorate-node"), {"--version"}); !version) {
    return fail(Code::tool_failed, version.error().message +
                                       "; on Linux install quorate-node, and elsewhere run the "
                                       "container image");
  }
  Status created = make_folders(quorum_dir, params, entropy, progress);
  if (created) return created;
  // None of them existed before, and they would stop the next try.
  std::error_code ignored;
  for (const Path& folder : folders_of(quorum_dir, params))
    std::filesystem::remove_all(folder, ignored);
  return created;
}

// What `dev up` does each time.

Result<std::vector<LocalNode>> start(const QuorumFolder& quorum_dir,
                                     const std::optional<Rude>& rude, const Progress& progress) {
  QUORATE_TRY(home::Roster roster, home::load_roster(home::Home(quorum_dir.client()).roster()));
  const Path program = program_beside_us("quorate-node");
  if (rude) QUORATE_CHECK(refuse_running(quorum_dir, roster));
  Started started;
  for (home::RosterNode& node : roster.nodes) {
    const Path dir = quorum_dir.node(node.name);
    QUORATE_CHECK(follow_move(quorum_dir, roster, node));
    if (const std::optional<pid_t> process = running_node(dir)) {
      started.add({node.name, node.address, *process, true});
      continue;
    }
    if (!is_free(node.address.port)) {
      QUORATE_CHECK(move_to_another_port(quorum_dir, roster, node));
    }
    progress("starting node " + node.name + " on " + node.address.text());
    QUORATE_TRY(const pid_t process,
                start_in_background(
                    program, arguments_of(dir, rude, started.nodes().size(), roster), dir / "log"));
    started.add({node.name, node.address, process, false});
  }
  QUORATE_CHECK(wait_until_ready(quorum_dir, roster, started));
  return started.keep();
}

Result<WatchEnd> watch(Running running, const OpenFile& stop, const Progress& report) {
  auto& [nodes, services] = running;
  constexpr int poll_interval_ms = 200;
  bool has_failed = false;
  while (!nodes.empty()) {
    pollfd stopped{stop.number(), POLLIN, 0};
    if (::poll(&stopped, 1, poll_interval_ms) > 0) return WatchEnd::stop_requested;
    // Any child: as a container's first process, we inherit those of others.
    int status = 0;
    for (pid_t child = 0; (child = ::waitpid(-1, &status, WNOHANG)) > 0;) {
      // The renewer does not catch the signal by which `dev down` stops it.
      const bool is_orderly = status == 0 || (WIFSIGNALED(status) && WTERMSIG(status) == SIGTERM);
      const char* const ended = is_orderly ? " has stopped" : " has died";
      const auto service = std::ranges::find(services, child, &LocalService::process);
      if (service != services.end()) report(service->name + ended);
      const auto node = std::ranges::find(nodes, child, &LocalNode::process);
      if (node == nodes.end()) continue;
      report("node " + node->name + ended);
      has_failed = has_failed || !is_orderly;
      nodes.erase(node);
    }
  }
  if (!has_failed) return WatchEnd::nodes_stopped;
  return fail(
      Code::tool_failed,
      "all nodes that this command started have exited; see the file `log` in each node's folder");
}

Status write_gateway_policy(const QuorumFolder& quorum_dir, const ceremony::EpochRecord& record) {
  const Path file = gateway_policy_file(quorum_dir);
  std::error_code ignored;
  if (std::filesystem::exists(file, ignored)) return Done{};
  QUORATE_TRY(std::string approver,
              home::read_file(quorum_dir.client() / "approver.pub", std::size_t{16} * 1024));
  while (!approver.empty() && approver.back() == '\n') approver.pop_back();
  const std::string text =
      "# Made by `quorate dev up`: who can let somebody in at a gateway. "
      "docs/reference/settings/gateway.md has "
      "every "
      "key.\n"
      "[[root]]\n"
      "name = \"quorum\"\n"
      "type = \"ed25519\"\n"
      "key = \"" +
      to_hex(record.root_id()) +
      "\"\n"
      "operator = \"dev\"\n"
      "\n"
      "[[root]]\n"
      "name = \"approver\"\n"
      "type = \"ssh\"\n"
      "key = \"" +
      approver +
      "\"\n"
      "person = \"approver\"\n"
      "operator = \"second-person\"\n"
      "\n"
      "[require]\n"
      "rule = \"2 of (quorum, approver)\"\n";
  return home::write_file(file, text, 0644, home::Existing::refuse);
}

}  // namespace quorate::dev
