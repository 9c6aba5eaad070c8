// The machine of a node that is being set up. Each step runs the installed programs there, through
// ssh or on this machine, and can be repeated.

#pragma once

#include "client/changes/offers.h"
#include "client/operations/base/client.h"

namespace quorate::operations {

struct MachineParams {
  std::vector<std::string>
      ssh;  // a destination for each of this operator's nodes; none: this machine
  std::vector<std::string>
      nodes;  // their names; none: by the destinations, or by this machine's name
  // Without systemd and root: the folder for nodes and timers' homes. No timer is started then.
  std::optional<Path> folder;
  std::map<std::string, std::string>
      init_options;  // for `quorate-node init`; empty ones are left out
};

class Machine {
 public:
  // Those of `hosts` that `params` means. Fails with `usage`.
  static CommandResult<std::vector<Machine>> choose(const std::vector<changes::Host>& hosts,
                                                    const MachineParams& params);

  const changes::Host& host() const { return host_; }

  // Makes the node and its timer's home, unless they exist.
  CommandResult<changes::OfferedCards> create(const std::string& quorum,
                                              const wire::PersonCard& own) const;
  // As `quorate-node operator`. Starts the node unless it runs.
  CommandResult<Done> set_operator(const wire::PersonCard& own, const std::string& offer = "",
                                   const std::set<ed25519::Point>& founders = {}) const;
  CommandResult<Done> follow(const statement::RootId& root) const;
  // Returns what a person still has to do, if anything.
  CommandResult<std::string> start_timer(const std::string& link) const;

 private:
  Machine(changes::Host host, std::string destination, MachineParams params)
      : host_(std::move(host)), destination_(std::move(destination)), params_(std::move(params)) {}
  CommandResult<std::string> run(std::string script) const;
  // Quoted for the shell.
  std::string folder(const std::string& name) const;

  changes::Host host_;
  std::string destination_;  // empty: this machine
  MachineParams params_;
};

// The first label of this machine's name, in lower case.
std::string short_host_name();
// HOST of `USER@HOST` or `ssh://USER@HOST:PORT`.
std::string host_of_destination(std::string destination);

}  // namespace quorate::operations
