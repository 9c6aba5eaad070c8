// A token in which two replicas have made a key of one name.

#include <fstream>
#include <set>

#include <gmock/gmock.h>

#include "tests/node/custody/pkcs11/token_fixture.h"
#include "tests/support/result.h"

namespace quorate::testing {
namespace {

using custody::WrapMode;

class SharedToken : public TokenTest, public ::testing::WithParamInterface<WrapMode> {
 protected:
  SharedToken() {
    config_.sealing = custody::pkcs11::init_token_keys(token_, {folder_ / "pin"}, entropy_, {},
                                                       {.mode = GetParam(), .existing_key = {}})
                          .value()
                          .sealing;
  }

  std::unique_ptr<custody::Backend> replica() {
    auto backend = opened(config_);
    backend->share_with_replicas();
    return backend;
  }
  Bytes make_key_and_seal(std::uint8_t secret) {
    const auto backend = replica();
    EXPECT_THAT(backend->create_key(a_share_key, entropy_), IsOk());
    return custody::seal_blob(*backend, share_context, Bytes{secret}, entropy_).value();
  }
  std::set<std::filesystem::path> objects() const {
    const std::vector<std::filesystem::path> all = objects_in(folder_of(token_));
    return {all.begin(), all.end()};
  }
  // SoftHSM lists its folder again when another process has changed this counter.
  void tell_token_of_changes() const {
    std::fstream counter(folder_of(token_) / "generation", std::ios::in | std::ios::out);
    const int highest_byte = counter.get();
    ASSERT_TRUE(counter.seekp(0).put(static_cast<char>(highest_byte + 1)).flush());
  }

  custody::pkcs11::Config config_ = quick();
};

TEST_P(SharedToken, OpensWhatEitherKeyHasSealedAndDestroysBoth) {
  const std::set<std::filesystem::path> before = objects();
  std::vector<Bytes> blobs = {make_key_and_seal(0)};
  // The second replica looks before the first one's key is there.
  std::vector<std::filesystem::path> hidden;
  for (const auto& object : objects()) {
    if (!before.contains(object)) hidden.push_back(object);
  }
  for (const auto& object : hidden) std::filesystem::rename(object, object.string() + ".hidden");
  tell_token_of_changes();
  blobs.push_back(make_key_and_seal(1));
  for (const auto& object : hidden) std::filesystem::rename(object.string() + ".hidden", object);
  tell_token_of_changes();
  blobs.push_back(make_key_and_seal(2));
  ASSERT_EQ(objects().size(), before.size() + 2 * hidden.size());

  EXPECT_THAT(open_blob(*opened(config_), share_context, blobs[0]), FailsWith(Code::internal))
      << "on its own a node never makes two";

  const auto backend = replica();
  for (const std::size_t which : {0U, 1U, 2U, 1U, 0U}) {
    const auto secret = open_blob(*backend, share_context, blobs[which]);
    ASSERT_THAT(secret, IsOk()) << which;
    EXPECT_EQ(secret->expose()[0], which);
  }
  Bytes damaged = blobs[0];
  damaged.back() ^= 1;
  EXPECT_THAT(open_blob(*backend, share_context, damaged), FailsWith(Code::blob_damaged));
  EXPECT_EQ(backend->health().state, custody::State::ready);

  ASSERT_THAT(backend->destroy_key(a_share_key), IsOk());
  EXPECT_EQ(objects(), before);
  EXPECT_THAT(open_blob(*backend, share_context, blobs[1]), FailsWith(Code::key_missing));
}

INSTANTIATE_TEST_SUITE_P(Modes, SharedToken,
                         ::testing::Values(WrapMode::gcm, WrapMode::cbc, WrapMode::rsa_oaep));

}  // namespace
}  // namespace quorate::testing
