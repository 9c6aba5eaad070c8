// Which database a node's folder leads to, as far as that is decided without a server.
// tests/replicas has the rest.

#include "node/server/database.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/server/directory.h"
#include "tests/support/result.h"
#include "tests/support/temporary_folder.h"

namespace quorate::node {
namespace {

using ::testing::HasSubstr;

class NodesFolder : public ::testing::Test {
 protected:
  // At a socket in the folder, where nobody listens.
  config::NodeConfig on_server() const {
    config::NodeConfig config;
    config.database =
        config::DatabaseSettings{"postgresql:///alpha?host=" + folder_.path().string(), "", "one"};
    return config;
  }
  std::unique_ptr<store::Store> node_db() const {
    return store::Store::open(folder_ / "node.db").value();
  }
  std::string refusal_of(const config::NodeConfig& config) const {
    const auto store = open_store(folder_.path(), config);
    if (store) return "opened";
    EXPECT_EQ(store.error().code, Code::configuration);
    return store.error().message;
  }

  quorate::testing::TemporaryFolder folder_;
};

TEST_F(NodesFolder, ANodeDbThatWasNotMovedIsRefusedBesideADatabase) {
  node_db();
  EXPECT_THAT(refusal_of(on_server()), HasSubstr("was not moved"));
  EXPECT_EQ(refusal_of({}), "opened");
}

TEST_F(NodesFolder, AServerThatIsAwayMayComeBackAndNoNodeDbIsMadeMeanwhile) {
  EXPECT_THAT(open_store(folder_.path(), on_server()), FailsWith(Code::io));
  EXPECT_FALSE(std::filesystem::exists(folder_ / "node.db"));
  ASSERT_THAT(node_db()->bar_all_releases(Bytes(16, 7)), IsOk());
  EXPECT_THAT(open_store(folder_.path(), on_server()), FailsWith(Code::io));
}

TEST_F(NodesFolder, AnOldNodeDbThatWasPutBackBesideAProofFileIsRefused) {
  folder_.write("replica-one.proof", "");
  EXPECT_THAT(refusal_of({}), HasSubstr("put `database` back"));
  EXPECT_FALSE(std::filesystem::exists(folder_ / "node.db"));
  node_db();
  EXPECT_THAT(refusal_of({}), HasSubstr("put `database` back"));
}

TEST_F(NodesFolder, AMistakeInNodeTomlKeepsNoCommandFromNodeDb) {
  node_db();
  folder_.write("node.toml", "version = 7\n");
  EXPECT_THAT(store_of_stopped(folder_.path()), IsOk());
  folder_.write("node.toml", "version = 7\ndatabase = \"\"\n");
  EXPECT_THAT(store_of_stopped(folder_.path()), FailsWith(Code::configuration));
}

TEST_F(NodesFolder, ThePasswordsFileIsFoundFromIt) {
  const auto file_of = [&](const char* written) {
    return postgres_settings(folder_.path(), {"postgresql:///alpha", written, "one"}).password_file;
  };
  EXPECT_EQ(file_of("password"), folder_ / "password");
  EXPECT_EQ(file_of("/etc/quorate/password"), "/etc/quorate/password");
  EXPECT_TRUE(file_of("").empty());
}

TEST_F(NodesFolder, AReplicaIsNamedByItsKeyOrAfterItsMachine) {
  EXPECT_EQ(own_replica(folder_.path(), on_server()).value().name, "one");
  EXPECT_EQ(replica_name_of_host("Sign_2.corp.example").value(), "sign-2");
  for (const char* host : {"", "(none)", "../up", "-a"})
    EXPECT_THAT(replica_name_of_host(host), FailsWith(Code::configuration)) << host;
}

}  // namespace
}  // namespace quorate::node
