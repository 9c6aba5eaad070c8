// What was found out about a home and its quorum. Texts that others wrote are printable.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/status/report.h"

namespace quorate::doctor {

struct FileFacts {
  std::string path = {};
  bool is_there = false;
  unsigned mode = 0;         // the permission bits
  std::string problem = {};  // why it can't be used; empty if it can, or is not there
};

// The SSH certificate that lies beside the home's key; else this machine's, if it has the home's name.
struct OwnCertificate {
  std::string path;
  std::string key;  // the .pub file that it certifies
  bool is_of_host;
  std::uint64_t begins_s;
  std::uint64_t ends_s;
  bool is_offered = true;  // by ssh, without -i
};

struct Facts {
  std::uint64_t now_s = 0;
  FileFacts home = {};
  FileFacts identity = {};
  FileFacts roster = {};
  FileFacts defaults = {};
  std::string name = {};         // of the person or server, by the defaults
  FileFacts key = {};            // that asks; without a path if the home names none
  std::string fingerprint = {};  // of that key; empty without its .pub file
  struct DefaultRoot {
    std::string key;  // in defaults.toml
    std::string root;
  };
  std::vector<DefaultRoot> default_roots = {};
  std::optional<OwnCertificate> certificate = {};

  // None if the home is in no state to ask the nodes; `failure` may say why.
  std::optional<status::StatusReport> quorum = {};
  std::string failure = {};
  std::vector<std::string> expiring_keys = {};  // a sentence for each OpenPGP key
  // Our units on this machine: those that are enabled and don't run, and timers' whose last run failed.
  std::vector<std::string> stopped_units = {};
  std::vector<std::string> failed_units = {};
};

}  // namespace quorate::doctor
