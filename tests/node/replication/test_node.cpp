#include "tests/node/replication/test_node.h"

#include "node/replication/rows.h"
#include "node/store/store.h"
#include "node/store/tables.h"

namespace quorate::replication {
namespace {

ed25519::SigningKey key_of_the_node() {
  testing::SeededEntropy of_key(1);
  return ed25519::SigningKey::draw(of_key);
}

Result<std::unique_ptr<ledger::Ledger>> ledger_in(sql::Database& database) {
  return ledger::Ledger::open(database, test_origin, key_of_the_node().public_key());
}

Status append_and_seal(ledger::Ledger& ledger, Entropy& entropy) {
  const ed25519::SigningKey key = key_of_the_node();
  ledger::Salt salt;
  entropy.fill(salt);
  const ledger::Record one{key.public_key().bytes(), 1'000'000, ledger::Refusals{1, 1}};
  QUORATE_CHECK(ledger.append(salt, ledger::encode(one)));
  return ledger.seal(key);
}

States states_of(const std::vector<wire::ReplicaHealth>& all) {
  States states;
  for (const wire::ReplicaHealth& one : all)
    EXPECT_TRUE(states.emplace(one.name, one.state.text()).second);
  return states;
}

}  // namespace

Machine::Machine(std::string name, std::uint64_t seed, TestServer& server,
                 const std::uint64_t& time_ms)
    : name_(std::move(name)), entropy_(seed), server_(&server), time_ms_(time_ms) {}

Status Machine::start() {
  kill();
  database_ = std::make_unique<TestConnection>(*server_, disk);
  QUORATE_CHECK(database_->connect());
  QUORATE_TRY(ledger_, ledger_in(*database_));
  QUORATE_TRY(replica_, Replica::open(*database_, *ledger_, entropy_, own()));
  return Done{};
}

void Machine::kill() {
  replica_.reset();
  ledger_.reset();
  database_.reset();
}

void Machine::lead_to(TestServer& server) {
  server_ = &server;
  if (database_) database_->lead_to(server);
}

Result<Turn> Machine::begin(Length length) {
  return replica_->begin(settings, length, time_ms_ + static_cast<std::uint64_t>(clock_offset_ms));
}

Result<Turn> Machine::turn(const std::function<Status()>& work) {
  QUORATE_TRY(const Turn given, begin());
  const Status worked = work ? commit(work) : Status(Done{});
  QUORATE_CHECK(replica_->end());
  QUORATE_CHECK(worked);
  return given;
}

Result<Turn> Machine::record() {
  return turn([this] { return append_record(); });
}

Result<Turn> Machine::change(const std::string& table) {
  return turn([&] { return database_->run(("DELETE FROM " + table).c_str()); });
}

Result<Turn> Machine::reload(const ledger::Hash& new_settings) {
  return turn([&] {
    settings = new_settings;
    return replica_->set_settings(settings);
  });
}

Status Machine::commit(const std::function<Status()>& work) {
  return in_transaction(*database_, work);
}

Status Machine::append_record() { return append_and_seal(*ledger_, entropy_); }

wire::HealthCode Machine::refusing_fault() const {
  const std::vector<wire::HealthFault> faults = replica_->faults();
  const wire::HealthFault* const fault = wire::refusing(faults, "");
  return fault != nullptr ? fault->code : wire::HealthCode();
}

States Machine::states() const { return states_of(replica_->all()); }

Command::Command(Machine& machine, TestServer& server)
    : database(server, machine.disk),
      locked(database.lock({1000, 1000}).value()),
      ledger(ledger_in(database).value()),
      entropy(machine.entropy_) {}

Status Command::record() {
  return in_transaction(database, [this] { return append_and_seal(*ledger, entropy); });
}

TestNode::TestNode() {
  {
    Command move(a_, primary_);
    EXPECT_THAT(move.record(), IsOk());
    EXPECT_THAT(enable(move.database, *move.ledger, move.entropy, a_.own()), IsOk());
  }
  EXPECT_THAT(a_.start(), IsOk());
  EXPECT_THAT(a_.reload(usual_settings), IsOk());
  EXPECT_THAT(b_.start(), IsOk());
  settle({&b_, &a_});
  EXPECT_EQ(listed_at(primary_), (States{{"a", "serving"}, {"b", "serving"}}));
}

std::filesystem::path TestNode::new_file() const {
  return folder_ / ("server" + std::to_string(servers_.size()) + ".db");
}

TestServer& TestNode::unfinished_server() {
  const std::filesystem::path file = new_file();
  EXPECT_THAT(store::Store::open(file), IsOk());
  TestServer& server = *servers_.emplace_back(std::make_unique<TestServer>(file, time_ms_));
  sql::Database& database = server.database();
  const Status made = in_transaction(database, [&]() -> Status {
    QUORATE_CHECK(store::add_tables_of_trust(database));
    return create_tables(database, test_origin, CopyId{7});
  });
  EXPECT_THAT(made, IsOk());
  return server;
}

TestServer& TestNode::copy_of(TestServer& server) {
  return *servers_.emplace_back(server.copy_to(new_file()));
}

TestServer& TestNode::snapshot_of(TestServer& server) {
  return *servers_.emplace_back(server.snapshot_to(new_file()));
}

Machine& TestNode::new_machine(const std::string& name) {
  const std::uint64_t seed = 100 + machines_.size();
  return *machines_.emplace_back(std::make_unique<Machine>(name, seed, primary_, time_ms_));
}

Machine& TestNode::started_machine(const std::string& name) {
  Machine& machine = new_machine(name);
  EXPECT_THAT(machine.start(), IsOk());
  return machine;
}

// One pass may begin a round, the second gives the proofs, and the third sees them.
void TestNode::settle(const std::vector<Machine*>& machines) {
  for (int pass = 0; pass < 3; ++pass) {
    for (Machine* const machine : machines) (void)machine->turn();
  }
}

void TestNode::lead_both_to(TestServer& server) {
  a_.lead_to(server);
  b_.lead_to(server);
}

Status TestNode::accept(TestServer& server, const std::string& name) {
  Command command(a_, server);
  return strike_off(command.database, name, command.locked.time_ms);
}

Status TestNode::check_command(Machine& machine, TestServer& server) {
  Command command(machine, server);
  return check_proved(command.database, command.locked.run, *command.ledger, machine.own());
}

States TestNode::listed_at(TestServer& server) {
  const Listing listing = list(server.database(), {0, server.run(), time_ms_}).value();
  EXPECT_EQ(listing.run, server.run());
  return states_of(listing.all);
}

}  // namespace quorate::replication
