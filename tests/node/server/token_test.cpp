// A node on a software token that was there before it.

#include <atomic>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include <gtest/gtest.h>
#include <unistd.h>

#include "node/custody/pkcs11/softhsm.h"
#include "node/server/directory.h"
#include "node/server/init.h"
#include "tests/support/result.h"
#include "tests/support/seeded_entropy.h"
#include "tests/support/temporary_folder.h"

namespace {

std::atomic<int> syncs = 0;
std::function<void()> at_sync;  // what else happens at that moment

}  // namespace

// Stands before the C library's, and spares the machine's disks.
extern "C" void sync() noexcept {
  ++syncs;
  if (at_sync) at_sync();
}

namespace quorate::node {
namespace {

using config::CustodySettings;
using custody::State;
using quorate::testing::TemporaryFolder;
using ::testing::HasSubstr;

class NodeOnAToken : public ::testing::Test {
 protected:
  // One token for all tests: the module reads its configuration once for each process.
  static void SetUpTestSuite() {
    token_ = std::make_unique<TemporaryFolder>();
    quorate::testing::SeededEntropy entropy(1);
    const auto made = custody::pkcs11::make_softhsm_token(token_->path(), "alpha", entropy);
    ASSERT_THAT(made, IsOk());
    custody::pkcs11::use_softhsm_configuration(token_->path());
    settings_ = {CustodySettings::Kind::pkcs11, custody::pkcs11::to_string(*made),
                 (*token_ / "pin").string()};
    std::ofstream(*token_ / "pin", std::ios::app) << "\r\n";
  }
  static void TearDownTestSuite() { token_.reset(); }

  void SetUp() override {
    syncs = 0;
    ASSERT_THAT(init(options_of("alpha")), IsOk());
    store_ = store::Store::open(folder_ / "alpha" / "node.db").value();
  }
  InitOptions options_of(const std::string& name) const {
    InitOptions options;
    options.directory = folder_ / name;
    options.name = name;
    options.quorum = "test";
    options.operator_name = "somebody";
    options.listen = "127.0.0.1:7201";
    options.custody = "pkcs11";
    options.uri = settings_.uri;
    options.pin_file = settings_.pin_file;
    return options;
  }
  std::unique_ptr<custody::Backend> open() {
    return open_backend(folder_ / "alpha", settings_, *store_, {}).value();
  }
  static std::set<std::string> objects_in_token() {
    std::set<std::string> found;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(*token_ / "token")) {
      if (entry.path().extension() == ".object") found.insert(entry.path().string());
    }
    return found;
  }

  static inline std::unique_ptr<TemporaryFolder> token_;
  static inline CustodySettings settings_;
  TemporaryFolder folder_;
  quorate::testing::SeededEntropy entropy_{1};
  std::unique_ptr<store::Store> store_;
};

TEST_F(NodeOnAToken, KeepsItsKeysThroughAPowerCutAndItsPinAsInitReadIt) {
  EXPECT_EQ(syncs, 1) << "after the seal key was made";
  {
    const auto backend = open();
    EXPECT_EQ(backend->health().state, State::ready) << backend->health().advice;
    EXPECT_THAT(backend->create_key({custody::KeyKind::share, {1}}, entropy_), IsOk());
    EXPECT_EQ(syncs, 2);
  }
  // A node that was made before this was minded.
  ASSERT_THAT(store_->database().run("DELETE FROM fact WHERE name = 'plain-pin'"), IsOk());
  const auto backend = open();
  EXPECT_EQ(backend->health().state, State::pin_refused);
  EXPECT_THAT(backend->health().advice, HasSubstr("a carriage return"));
}

TEST_F(NodeOnAToken, KeepsItAsItWasWhenTheInitOfAnotherFailsLate) {
  const auto before = objects_in_token();
  const InitOptions bravo = options_of("bravo");
  std::size_t meanwhile = 0;
  at_sync = [&] {
    meanwhile = objects_in_token().size();
    std::ofstream(bravo.directory / "policy.toml") << "in the way";
  };
  const auto failed = init(bravo);
  at_sync = nullptr;
  ASSERT_THAT(failed, FailsWith(Code::io));
  EXPECT_THAT(failed.error().message, HasSubstr("policy.toml"));
  EXPECT_EQ(meanwhile, before.size() + 1) << "its seal key";
  EXPECT_EQ(objects_in_token(), before);
  EXPECT_TRUE(std::filesystem::is_empty(bravo.directory));
  EXPECT_EQ(open()->health().state, State::ready);
}

}  // namespace
}  // namespace quorate::node
