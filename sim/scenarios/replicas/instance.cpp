#include "sim/scenarios/replicas/instance.h"

#include "platform/sql/sqlite.h"
#include "sim/scenarios/replicas/connection.h"

namespace quorate::sim::replicated {

Instance::Instance(Seed seed, std::string name, const Copy& copy, Oracle& oracle)
    : name_(std::move(name)), oracle_(oracle), disk_(name_, seed), ledger_(copy.ledger) {
  disk_.restore(copy.disk);
  file_ = store::Sqlite::open(database_file, disk_).value();
  follow_ledger();
}

Instance::~Instance() {
  stop();
  disk_.stop();
}

void Instance::stop() {
  while (!connections_.empty()) connections_.back()->cut();
  is_up_ = false;
}

void Instance::start() {
  if (!std::exchange(is_up_, true)) ++starts_;
}

void Instance::lose_standby() {
  standby_ = standby();
  is_standby_away_ = true;
}

void Instance::follow_ledger() {
  store::Query query =
      file_->query("SELECT data FROM leaf WHERE number >= ?1 ORDER BY number").value();
  query.bind(1, static_cast<std::int64_t>(ledger_.size()));
  while (query.step().value()) {
    const record::Tree before = ledger_.tree();
    ledger_.add(record::leaf_hash(query.view(0)));
    oracle_.committed(before, ledger_.tree());
  }
}

}  // namespace quorate::sim::replicated
