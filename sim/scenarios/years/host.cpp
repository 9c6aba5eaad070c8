#include "sim/scenarios/years/host.h"

#include "node/ledger/migration.h"
#include "proto/ledger/checkpoint.h"
#include "sim/world/files.h"

namespace quorate::sim::years {
namespace {

constexpr const char* database_file = "/node.db";

std::string age_line(const std::string& key, std::uint64_t days) {
  return days == 0 ? "" : key + " = \"" + std::to_string(days) + "d\"\n";
}

std::string node_text(const std::string& name, const Settings& settings, const Person& alice) {
  return age_line("archive_after", settings.archive_after_days) +
         age_line("keep_texts", settings.keep_texts_days) +
         text(NodeToml{name, "sim", {{"desk", alice.key.public_key()}}, {"alice", {alice.line()}}});
}

// No run comes near the limit. It is there to be charged.
std::string policy_text(const Person& alice) {
  return R"(version = 1
[[person]]
name = "alice"
keys = [")" +
         alice.line() + R"("]
[[group]]
name = "users"
members = ["alice"]
[[profile]]
name = "certificates"
root = "ssh-users"
statement = "ssh-user"
life = "24h"
requester = { groups = ["users"] }
ssh = { principals = ["alice"], max_validity = "24h", chosen_serials = true }
limits = { per_requester = "1000/1d" }
)";
}

}  // namespace

Host::Host(Seed seed, const std::string& name, const Settings& settings, const Person& alice)
    : disk(name, seed),
      token_(name, seed, Card::of(seed, name)),
      entropy_(seed, name + "/entropy"),
      identity_(identity_of(seed, name)),
      cosigner_(key_of(seed, name + "/cosigner")),
      client_(alice.key.public_key()),
      config_(config::parse(node_text(name, settings, alice), "node.toml").value()),
      policy_(read_policy(policy_text(alice)).value()) {}

Host::~Host() {
  disk.stop();
  close();
}

Status Host::start(const node::Now& now, node::ClockWord word) {
  QUORATE_TRY(store_, store::Store::open(database_file, disk));
  custody_ = std::make_unique<custody::Custody>(token_, entropy_);
  node::Parts parts{config_, identity_, cosigner_, *store_, *custody_, entropy_};
  parts.segments = small_segments;
  QUORATE_TRY(core_, node::Core::start(parts, policy_, now, word));
  store_->database().postpone_emptying();
  return Done{};
}

Status Host::downgrade() {
  QUORATE_TRY(store_, store::Store::open(database_file, disk));
  const std::string origin = record::origin_of(config_.quorum, config_.name);
  QUORATE_TRY(const auto opened, ledger::Ledger::open(store_->database(), origin, identity()));
  QUORATE_CHECK(
      node::migration::downgrade(*store_, *opened, identity_, [](std::uint64_t, std::uint64_t) {}));
  return Done{};
}

void Host::close() {
  core_.reset();
  custody_.reset();
  store_.reset();
}

node::Answer Host::ask(node::Ask what, const node::Now& now) {
  const node::Asked asked{client_, std::move(what)};
  return core_->handle(std::span(&asked, 1), now).front().value();
}

}  // namespace quorate::sim::years
