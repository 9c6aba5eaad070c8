// Which keys of node.toml a running node can take.

#include <algorithm>
#include <utility>

#include "node/config/config.h"
#include "node/config/scale.h"

namespace quorate::config {
namespace {

bool has_same_validation(const NodeConfig& one, const NodeConfig& other) {
  const auto& a = one.validation_as_read;
  const auto& b = other.validation_as_read;
  if (!a || !b) return !a && !b;
  const auto text = [](const ssh::Network& network) { return network.text(); };
  return a->dns == b->dns && std::ranges::equal(a->reach, b->reach, {}, text, text) &&
         a->prober == b->prober && a->http_port == b->http_port && a->tls_port == b->tls_port &&
         a->redirect_ports == b->redirect_ports && one.anchors_file == other.anchors_file;
}

}  // namespace

Applied apply_changes(const NodeConfig& running, NodeConfig wanted) {
  std::vector<std::string> needs_restart;
  const auto note = [&](const char* key, bool is_same) {
    if (!is_same) needs_restart.emplace_back(key);
  };
  note("name", running.name == wanted.name);
  note("quorum", running.quorum == wanted.quorum);
  note("operator", running.operator_name == wanted.operator_name);
  note("listen",
       running.listen_host == wanted.listen_host && running.listen_port == wanted.listen_port);
  note("threads", running.threads == wanted.threads);
  note("custody", running.custody == wanted.custody);
  note("memory", running.requires_memory_lock == wanted.requires_memory_lock);
  note("validation", has_same_validation(running, wanted));
  note("web", running.web == wanted.web);
  const DatabaseSettings database = running.database.value_or(DatabaseSettings());
  const DatabaseSettings wanted_database = wanted.database.value_or(DatabaseSettings());
  note("database", database.url == wanted_database.url);
  note("database_password_file", database.password_file == wanted_database.password_file);
  note("replica", database.replica == wanted_database.replica);

  // From the running one, so that a key which is added later stays as it is until it is named here.
  NodeConfig next = running;
  for (std::string& key : apply_limits(next.limits, wanted.limits))
    needs_restart.push_back(std::move(key));
  next.address = std::move(wanted.address);
  next.on_waiting = std::move(wanted.on_waiting);
  next.administrators_needed = wanted.administrators_needed;
  next.refresh_every_s = wanted.refresh_every_s;
  next.retire_wait_s = wanted.retire_wait_s;
  next.keep_texts_s = wanted.keep_texts_s;
  next.archive_after_s = wanted.archive_after_s;
  next.clients = std::move(wanted.clients);
  next.client_places = std::move(wanted.client_places);
  next.people = std::move(wanted.people);
  next.person_places = std::move(wanted.person_places);
  next.warnings = std::move(wanted.warnings);
  return {std::move(next), std::move(needs_restart)};
}

}  // namespace quorate::config
