// Tokens as other makers build them: `init` finds out how each seals, and the node keeps to it.

#include <gmock/gmock.h>

#include "tests/node/custody/pkcs11/fault_shim.h"
#include "tests/node/custody/pkcs11/maker_rules.h"
#include "tests/node/custody/pkcs11/token_fixture.h"

#include "node/custody/pkcs11/fault.h"

#include "node/custody/pkcs11/cryptoki.h"

namespace quorate::custody::pkcs11 {
namespace {

using quorate::testing::a_share_key;
using quorate::testing::faults;
using quorate::testing::Maker;
using quorate::testing::set_maker;
using quorate::testing::share_context;
using quorate::testing::TokenTest;
using quorate::testing::with_faults;
using quorate::testing::with_maker_rules;
using ::testing::HasSubstr;

class MakersTest : public TokenTest {
 protected:
  void TearDown() override { set_maker(Maker::softhsm); }

  Result<TokenKeys> init(const Params& params = {}) {
    return init_token_keys(token_, {folder_ / "pin"}, entropy_, with_maker_rules, params);
  }
  std::unique_ptr<Backend> backend(const Sealing& sealing) {
    Config config = quick();
    config.sealing = sealing;
    config.shim = with_maker_rules;
    return opened(config);
  }
  std::size_t objects() const { return objects_in(folder_of(token_)).size(); }
};

struct Device {
  Maker maker;
  std::optional<WrapMode> wished;
  WrapVariant wrap_variant;
};

class EachDevice : public MakersTest, public ::testing::WithParamInterface<Device> {};

TEST_P(EachDevice, OpensAfterARestartWhatItSealed) {
  set_maker(GetParam().maker);
  const auto keys = init({GetParam().wished, {}});
  ASSERT_TRUE(keys) << keys.error().message;
  EXPECT_EQ(keys->sealing.wrap_variant, GetParam().wrap_variant) << keys->passed_over;
  const Sealing stored = decode_sealing(encode(keys->sealing)).value();
  Bytes blob;
  {
    const auto first = backend(stored);
    ASSERT_TRUE(reaches(*first, State::ready));
    ASSERT_TRUE(first->create_key(a_share_key, entropy_));
    const auto sealed = seal_blob(*first, share_context, Bytes{1, 2, 3}, entropy_);
    ASSERT_TRUE(sealed) << sealed.error().message;
    blob = *sealed;
  }
  const auto second = backend(stored);
  const auto secret = open_blob(*second, share_context, blob);
  ASSERT_TRUE(secret) << secret.error().message;
  EXPECT_EQ(secret->expose()[2], 3);
  for (std::size_t i = 0; i < blob.size(); ++i) {
    Bytes changed = blob;
    changed[i] ^= 0x40;
    const auto damaged = open_blob(*second, share_context, changed);
    ASSERT_FALSE(damaged) << "byte " << i;
    ASSERT_EQ(damaged.error().code, Code::blob_damaged) << "byte " << i;
  }

  ASSERT_TRUE(second->destroy_key(a_share_key));
  const bool has_own_key = stored.shares == Sealing::Shares::own_keys;
  EXPECT_EQ(has_own_key, GetParam().maker != Maker::tpm);
  // Else a node on a TPM would take its database for an old copy.
  EXPECT_EQ(second->has_key(a_share_key).value(), !has_own_key);
  if (has_own_key) {
    EXPECT_EQ(open_blob(*second, share_context, blob).error().code, Code::key_missing);
  }
  ASSERT_TRUE(remove_token_keys(token_, {folder_ / "pin"}, stored, with_maker_rules));
  EXPECT_EQ(objects(), 0);
}

INSTANTIATE_TEST_SUITE_P(
    Makers, EachDevice,
    ::testing::Values(Device{Maker::cloudhsm, std::nullopt, WrapVariant::gcm_iv_in_buffer},
                      Device{Maker::luna, std::nullopt, WrapVariant::gcm_iv_appended},
                      Device{Maker::card, std::nullopt, WrapVariant::oaep_here},
                      Device{Maker::tpm, std::nullopt, WrapVariant::oaep_sha1},
                      Device{Maker::google, std::nullopt, WrapVariant::cbc},
                      Device{Maker::yubihsm, std::nullopt, WrapVariant::cbc},
                      Device{Maker::softhsm, WrapMode::cbc, WrapVariant::cbc},
                      Device{Maker::softhsm, WrapMode::rsa_oaep, WrapVariant::oaep_sha1}));

TEST_F(MakersTest, AModeThatIsPassedOverSaysWhy) {
  set_maker(Maker::tpm);
  const auto keys = init();
  ASSERT_TRUE(keys) << keys.error().message;
  EXPECT_THAT(keys->passed_over, HasSubstr("gcm: the token does not offer it"));
  EXPECT_THAT(keys->passed_over, HasSubstr("cbc: C_GenerateKey: CKR_FUNCTION_NOT_SUPPORTED"));
}

TEST_F(MakersTest, InitSaysWhichCloudsKeepADestroyedKey) {
  const auto note_of = [this](Maker maker) {
    set_maker(maker);
    return init().value().note;
  };
  EXPECT_THAT(note_of(Maker::google), HasSubstr("Google Cloud KMS can restore a destroyed key"));
  EXPECT_THAT(note_of(Maker::cloudhsm), HasSubstr("in the cluster's backups"));
  EXPECT_THAT(note_of(Maker::luna), ::testing::Not(HasSubstr("destroyed key")));
}

// SoftHSM takes the zeros that a CloudHSM replaces for an IV.
TEST_F(MakersTest, ATokenThatDrawsNoIvIsNotTrustedToAndIsLeftAsItWas) {
  const auto keys = init({WrapMode::gcm_device_iv, {}});
  ASSERT_FALSE(keys);
  EXPECT_EQ(keys.error().code, Code::configuration);
  EXPECT_THAT(keys.error().message, HasSubstr("gcm-device-iv: "));
  EXPECT_EQ(objects(), 0);
}

TEST_F(MakersTest, AKeyOfTheMakersToolCanBeTheSealKeyAndStays) {
  const auto made = init({WrapMode::cbc, {}});
  ASSERT_TRUE(made) << made.error().message;
  const auto keys = init({std::nullopt, "quorate-seal"});
  ASSERT_TRUE(keys) << keys.error().message;
  EXPECT_EQ(keys->sealing.shares, Sealing::Shares::own_keys);
  const Sealing stored = decode_sealing(encode(keys->sealing)).value();
  const auto node = backend(stored);
  ASSERT_TRUE(reaches(*node, State::ready));
  ASSERT_TRUE(node->create_key(a_share_key, entropy_));
  EXPECT_EQ(objects(), 2);
  ASSERT_TRUE(node->destroy_key(a_share_key));
  ASSERT_TRUE(remove_token_keys(token_, {folder_ / "pin"}, stored, with_maker_rules));
  EXPECT_EQ(objects(), 1);
}

TEST_F(MakersTest, WhereATokenMakesNoKeysSharesAreSealedUnderTheExistingOne) {
  ASSERT_TRUE(init({WrapMode::cbc, {}}).has_value());
  set_maker(Maker::tpm);
  const auto keys = init({std::nullopt, "quorate-seal"});
  ASSERT_TRUE(keys) << keys.error().message;
  EXPECT_EQ(keys->sealing.wrap_variant, WrapVariant::cbc);
  EXPECT_THAT(keys->note, HasSubstr("node.db"));
  const auto node = backend(decode_sealing(encode(keys->sealing)).value());
  ASSERT_TRUE(reaches(*node, State::ready));
  ASSERT_TRUE(node->create_key(a_share_key, entropy_));
  const auto blob = seal_blob(*node, share_context, Bytes{7}, entropy_);
  ASSERT_TRUE(blob) << blob.error().message;
  EXPECT_TRUE(open_blob(*node, share_context, *blob));
  EXPECT_TRUE(node->destroy_key(a_share_key));
  EXPECT_EQ(objects(), 1);
}

TEST_F(MakersTest, AnExistingKeyMustBeThereAndOfTheTokensOwnMaking) {
  const auto missing = init({std::nullopt, "ceremony-7"});
  ASSERT_FALSE(missing);
  EXPECT_THAT(missing.error().message, HasSubstr("no AES key \"ceremony-7\""));

  folder_.write("key", std::string(32, 'k'));
  const std::string import = "softhsm2-util --import " + (folder_ / "key").string() +
                             " --aes --token " + token_.label +
                             " --pin right-pin --label imported --id 01 >/dev/null";
  // NOLINTNEXTLINE(concurrency-mt-unsafe,cert-env33-c): a fixed command, no thread of ours runs
  ASSERT_EQ(std::system(import.c_str()), 0);
  const auto imported = init({std::nullopt, "imported"});
  ASSERT_FALSE(imported);
  EXPECT_EQ(imported.error().code, Code::configuration);
  EXPECT_THAT(imported.error().message, HasSubstr("not as `init` creates it"));
}

TEST_F(MakersTest, ATokenWithoutAUserPinSaysHowToSetOne) {
  const Config config = initialized();
  faults().reset();
  faults().login = CKR_USER_PIN_NOT_INITIALIZED;
  const auto keys = init_token_keys(token_, {folder_ / "pin"}, entropy_, with_faults);
  ASSERT_FALSE(keys);
  EXPECT_EQ(keys.error().code, Code::pin_missing);
  EXPECT_THAT(keys.error().message, HasSubstr("--init-pin"));

  Config shimmed = config;
  shimmed.shim = with_faults;
  const auto node = opened(shimmed);
  EXPECT_EQ(node->health().state, State::pin_missing);
  EXPECT_THAT(node->health().advice, HasSubstr("--init-pin"));
  faults().reset();
  EXPECT_TRUE(reaches(*node, State::ready));
}

TEST(ReturnValues, HaveWordsWhereTheyHaveNoName) {
  EXPECT_THAT(name(CKR_USER_TYPE_INVALID), HasSubstr("0x103 (The user"));
  EXPECT_THAT(name(0x1d0), ::testing::EndsWith("0x1d0"));
  EXPECT_THAT(name(CKR_PIN_INCORRECT), HasSubstr("CKR_PIN_INCORRECT"));
}

}  // namespace
}  // namespace quorate::custody::pkcs11
