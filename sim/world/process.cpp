#include "sim/world/process.h"

#include <span>

namespace quorate::sim {

Status NodeProcess::open(const custody::NonceLimits& limits) {
  QUORATE_TRY(store_, store::Store::open(machine_.database, machine_.files));
  custody_ = std::make_unique<custody::Custody>(machine_.token, machine_.entropy, limits);
  return Done{};
}

Status NodeProcess::open(std::unique_ptr<store::Database> database) {
  QUORATE_TRY(store_, store::Store::open(std::move(database)));
  custody_ = std::make_unique<custody::Custody>(machine_.token, machine_.entropy);
  return Done{};
}

Status NodeProcess::start(node::PolicyFiles policy, const node::Now& now, node::ClockWord word) {
  if (!store_) QUORATE_CHECK(open());
  const node::Parts parts{
      machine_.config,   machine_.identity, machine_.cosigner,     *store_,
      *custody_,         machine_.entropy,  custody::in_one_piece, machine_.list_limits,
      machine_.segments, machine_.replica};
  QUORATE_TRY(core_, node::Core::start(parts, std::move(policy), now, word));
  return Done{};
}

Status NodeProcess::stop(const node::Now& now) {
  Status stopped = core_->stop(now);
  core_.reset();
  return stopped;
}

void NodeProcess::kill() {
  core_.reset();
  custody_.reset();
  store_.reset();
}

std::optional<node::Answer> NodeProcess::ask(const ed25519::Point& client, node::Ask what,
                                             const node::Now& now) {
  const node::Asked asked{client, std::move(what)};
  return core_->handle(std::span(&asked, 1), now).front();
}

}  // namespace quorate::sim
