// What only other tokens do: SoftHSM never loses a device, is never slow and has sessions enough.

#include <thread>

#include <gmock/gmock.h>

#include "node/custody/sealed_blob.h"
#include "tests/node/custody/pkcs11/fault_shim.h"
#include "tests/node/custody/pkcs11/token_fixture.h"

#include "node/custody/pkcs11/cryptoki.h"

namespace quorate::custody::pkcs11 {
namespace {

using quorate::testing::a_share_key;
using quorate::testing::faults;
using quorate::testing::share_context;
using quorate::testing::TokenTest;
using quorate::testing::with_faults;
using ::testing::HasSubstr;

class FaultTest : public TokenTest {
 protected:
  FaultTest() { faults().reset(); }
  void TearDown() override { faults().reset(); }

  Config with_shim() {
    Config config = initialized();
    config.shim = with_faults;
    return config;
  }
  // A share key and a blob under it.
  Bytes sealed(Backend& backend) {
    EXPECT_TRUE(backend.create_key(a_share_key, entropy_));
    return seal_blob(backend, share_context, Bytes{1}, entropy_).value();
  }
  static Code failure(Backend& backend, ByteView blob) {
    const auto opened = open_blob(backend, share_context, blob);
    return opened ? Code::internal : opened.error().code;
  }
  static void decrypt_fails(unsigned long code, int times) {
    faults().decrypt = code;
    faults().decrypt_times = times;
  }
};

TEST_F(FaultTest, AStaleHandleIsTriedOnceMoreAndNobodyNotices) {
  const auto backend = opened(with_shim());
  const Bytes blob = sealed(*backend);
  for (const unsigned long code :
       {CKR_SESSION_HANDLE_INVALID, CKR_SESSION_CLOSED, CKR_OPERATION_ACTIVE,
        CKR_OBJECT_HANDLE_INVALID, CKR_KEY_HANDLE_INVALID, CKR_USER_NOT_LOGGED_IN}) {
    decrypt_fails(code, 1);
    EXPECT_TRUE(open_blob(*backend, share_context, blob));
    EXPECT_EQ(backend->health().state, State::ready);
  }
}

TEST_F(FaultTest, AHandleThatStaysStaleMakesItReconnect) {
  const auto backend = opened(with_shim());
  const Bytes blob = sealed(*backend);
  decrypt_fails(CKR_SESSION_HANDLE_INVALID, 2);
  EXPECT_EQ(failure(*backend, blob), Code::token_suspect);
  EXPECT_TRUE(reaches(*backend, State::ready));
  EXPECT_TRUE(open_blob(*backend, share_context, blob));
}

TEST_F(FaultTest, ADeviceErrorIsJudgedByTheCanary) {
  const auto backend = opened(with_shim());
  const Bytes blob = sealed(*backend);
  for (const unsigned long code : {0x80000101ul, CKR_DEVICE_ERROR, CKR_GENERAL_ERROR, 0x7ffful}) {
    decrypt_fails(code, 1);  // the canary opens: then it may pass
    EXPECT_TRUE(open_blob(*backend, share_context, blob));
    EXPECT_EQ(backend->health().state, State::ready);
    decrypt_fails(code, 2);  // the canary does not: then it is the token
    EXPECT_EQ(failure(*backend, blob), Code::token_suspect);
    EXPECT_TRUE(reaches(*backend, State::ready));
  }
}

TEST_F(FaultTest, OnlyWhatAWellTokenRefusesTwiceIsDamaged) {
  const auto backend = opened(with_shim());
  ASSERT_TRUE(backend->create_key(a_share_key, entropy_));
  Bytes wrapped = backend->wrap(a_share_key, DataKey(), Bytes{1}, entropy_).value();
  wrapped.back() ^= 1;
  const int before = faults().decrypts;
  const auto opened_key = backend->unwrap(a_share_key, wrapped, Bytes{1});
  ASSERT_FALSE(opened_key);
  EXPECT_EQ(opened_key.error().code, Code::blob_damaged);
  EXPECT_EQ(faults().decrypts, before + 3);  // with the canary between
  EXPECT_EQ(backend->health().state, State::ready);
}

TEST_F(FaultTest, ARemovedDeviceIsRefusedAtOnceUntilItIsBack) {
  const auto backend = opened(with_shim());
  const Bytes blob = sealed(*backend);
  decrypt_fails(CKR_DEVICE_REMOVED, 1'000'000);
  EXPECT_EQ(failure(*backend, blob), Code::token_suspect);
  EXPECT_EQ(failure(*backend, blob), Code::token_suspect);
  EXPECT_NE(backend->health().state, State::ready);
  EXPECT_THAT(backend->health().advice, HasSubstr("CKR_DEVICE_REMOVED"));
  faults().decrypt_times = 0;
  backend->retry_now();
  EXPECT_TRUE(reaches(*backend, State::ready));
  EXPECT_TRUE(open_blob(*backend, share_context, blob));
}

TEST_F(FaultTest, OurOwnMistakesAreSaidAndNotRepeated) {
  Config config = with_shim();
  std::string said;
  config.log = [&](const std::string& sentence) { said += sentence; };
  const auto backend = opened(config);
  const Bytes blob = sealed(*backend);
  const int before = faults().decrypts;
  decrypt_fails(CKR_MECHANISM_PARAM_INVALID, 1);
  EXPECT_EQ(failure(*backend, blob), Code::internal);
  EXPECT_EQ(faults().decrypts, before + 2);  // and the canary
  EXPECT_THAT(said, HasSubstr("CKR_MECHANISM_PARAM_INVALID"));
  EXPECT_EQ(backend->health().state, State::ready);
}

TEST_F(FaultTest, ATokenWithTwoSessionsServesManyThreads) {
  Config config = with_shim();
  faults().max_sessions = 2;  // one of them is the anchor's
  const auto backend = opened(config);
  const Bytes blob = sealed(*backend);
  std::vector<std::thread> threads;
  threads.reserve(8);
  for (int i = 0; i < 8; ++i) {
    threads.emplace_back([&] {
      for (int round = 0; round < 10; ++round) {
        const auto secret = open_blob(*backend, share_context, blob);
        EXPECT_TRUE(secret) << secret.error().message;
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(backend->health().state, State::ready);
}

TEST_F(FaultTest, ASlowCallCostsItsCallerTheDeadlineAndThePoolOneWorker) {
  Config config = with_shim();
  config.sessions = 2;
  config.deadline = std::chrono::milliseconds(2000);
  const auto backend = opened(config);
  ASSERT_TRUE(reaches(*backend, State::ready));
  const Bytes blob = sealed(*backend);
  faults().hold(1);
  std::thread slow([&] { EXPECT_EQ(failure(*backend, blob), Code::token_suspect); });
  EXPECT_TRUE(eventually([] { return faults().held() == 1; }));
  EXPECT_TRUE(open_blob(*backend, share_context, blob));
  slow.join();
  EXPECT_EQ(backend->health().state, State::ready);  // the other worker is left
  EXPECT_TRUE(open_blob(*backend, share_context, blob));

  faults().hold();
  EXPECT_EQ(failure(*backend, blob), Code::token_suspect);
  EXPECT_EQ(backend->health().state, State::suspect);  // now nobody is: refusals are quick
  EXPECT_EQ(failure(*backend, blob), Code::token_suspect);
  EXPECT_EQ(faults().held(), 2);

  faults().release();
  EXPECT_TRUE(reaches(*backend, State::ready));
  EXPECT_TRUE(eventually([&] { return open_blob(*backend, share_context, blob).has_value(); }));
}

TEST_F(FaultTest, AKeyDoesNotCountAsDestroyedWhileALateCallMayStillMakeIt) {
  Config config = with_shim();
  config.sessions = 2;
  config.deadline = std::chrono::milliseconds(2000);
  const auto backend = opened(config);
  ASSERT_TRUE(reaches(*backend, State::ready));
  const Bytes blob = sealed(*backend);
  const KeyId key{KeyKind::ceremony, {7}};
  faults().hold(1);
  std::thread late([&] { EXPECT_FALSE(backend->create_key(key, entropy_)); });
  EXPECT_TRUE(eventually([] { return faults().held() == 1; }));
  EXPECT_TRUE(open_blob(*backend, share_context, blob));  // so the token stays ready
  late.join();
  EXPECT_FALSE(backend->destroy_key(key));

  faults().release();
  EXPECT_TRUE(eventually([&] { return backend->destroy_key(key).has_value(); }));
  EXPECT_FALSE(backend->has_key(key).value());
}

TEST_F(FaultTest, ATokenThatAnswersNobodyIsNotReadyLongBeforeTheDeadline) {
  Config config = with_shim();
  config.deadline = std::chrono::minutes(1);
  config.longest_silence = std::chrono::milliseconds(10);
  const auto backend = opened(config);
  const Bytes blob = sealed(*backend);
  faults().hold();
  std::thread patient([&] { EXPECT_TRUE(open_blob(*backend, share_context, blob)); });
  EXPECT_TRUE(reaches(*backend, State::suspect));
  EXPECT_THAT(backend->health().advice, HasSubstr("has not answered for"));
  faults().release();
  patient.join();
  EXPECT_EQ(backend->health().state, State::ready);
}

TEST_F(FaultTest, ADeviceThatIsPulledWhileNobodyAsksIsMissed) {
  Config config = with_shim();
  config.poll_every = std::chrono::milliseconds(10);
  const auto backend = opened(config);
  ASSERT_TRUE(reaches(*backend, State::ready));
  faults().is_pulled = true;
  EXPECT_TRUE(reaches(*backend, State::absent));
  faults().is_pulled = false;
  EXPECT_TRUE(reaches(*backend, State::ready));
}

TEST_F(FaultTest, AFullTokenIsNotReady) {
  const auto backend = opened(with_shim());
  const Bytes blob = sealed(*backend);
  decrypt_fails(CKR_DEVICE_MEMORY, 1'000'000);
  EXPECT_EQ(failure(*backend, blob), Code::token_suspect);
  EXPECT_EQ(backend->health().state, State::suspect);
  EXPECT_THAT(backend->health().advice, HasSubstr("its audit log, full?"));
  // Nor does it become so by connecting anew.
  EXPECT_TRUE(eventually([] { return faults().decrypt_times < 1'000'000 - 5; }));
  EXPECT_EQ(backend->health().state, State::suspect);
  faults().decrypt_times = 0;
  EXPECT_TRUE(reaches(*backend, State::ready));
}

TEST_F(FaultTest, ATokenThatCallsEverythingOurMistakeIsNotReady) {
  const auto backend = opened(with_shim());
  const Bytes blob = sealed(*backend);
  decrypt_fails(CKR_KEY_FUNCTION_NOT_PERMITTED, 1'000'000);
  EXPECT_EQ(failure(*backend, blob), Code::token_suspect);
  EXPECT_EQ(backend->health().state, State::suspect);
}

TEST_F(FaultTest, ATokenWithRoomForNoNewKeySignsAndTheLogSaysSo) {
  Config config = with_shim();
  std::string said;
  config.log = [&](const std::string& sentence) { said += sentence; };
  const auto backend = opened(config);
  const Bytes blob = sealed(*backend);
  faults().generate = CKR_DEVICE_MEMORY;
  EXPECT_FALSE(backend->create_key({KeyKind::share, {9}}, entropy_));
  EXPECT_TRUE(open_blob(*backend, share_context, blob));
  EXPECT_EQ(backend->health().state, State::ready);
  EXPECT_THAT(said, HasSubstr("C_GenerateKey: CKR_DEVICE_MEMORY"));
}

TEST_F(FaultTest, ATokenThatGivesNobodyASessionIsNotReady) {
  const auto backend = opened(with_shim());
  ASSERT_TRUE(reaches(*backend, State::ready));
  faults().max_sessions = 1;  // the anchor's
  EXPECT_FALSE(backend->has_key(a_share_key));
  EXPECT_EQ(backend->health().state, State::suspect);
  EXPECT_THAT(backend->health().advice, HasSubstr("CKR_SESSION_COUNT"));
  faults().max_sessions = 1000;
  EXPECT_TRUE(reaches(*backend, State::ready));
  EXPECT_TRUE(backend->has_key(a_share_key));
}

TEST_F(FaultTest, APinThatIsLockedWhileTheNodeRunsShowsAtOnceAndStopsItWithTheLogin) {
  Config config = with_shim();
  config.poll_every = std::chrono::milliseconds(10);
  const auto backend = opened(config);
  const Bytes blob = sealed(*backend);
  EXPECT_EQ(backend->health().note, "");
  faults().token_flags = CKF_USER_PIN_LOCKED;
  EXPECT_TRUE(eventually([&] { return !backend->health().note.empty(); }));
  EXPECT_EQ(backend->health().state, State::ready);
  EXPECT_TRUE(open_blob(*backend, share_context, blob));

  faults().login = CKR_PIN_LOCKED;
  decrypt_fails(CKR_USER_NOT_LOGGED_IN, 1'000'000);
  EXPECT_FALSE(open_blob(*backend, share_context, blob));
  EXPECT_TRUE(reaches(*backend, State::pin_locked));
}

TEST_F(FaultTest, WhoWaitsForAStuckPoolIsReleasedWithIt) {
  Config config = with_shim();
  config.sessions = 1;
  config.deadline = std::chrono::milliseconds(2000);
  const auto backend = opened(config);
  ASSERT_TRUE(reaches(*backend, State::ready));
  const Bytes blob = sealed(*backend);
  faults().hold();
  std::thread slow([&] { EXPECT_EQ(failure(*backend, blob), Code::token_suspect); });
  EXPECT_TRUE(eventually([] { return faults().held() == 1; }));
  // Withdrawn at its own deadline or when the pool is given up, whichever the clock brings first.
  const Code code = failure(*backend, blob);
  EXPECT_TRUE(code == Code::token_busy || code == Code::token_suspect);
  EXPECT_EQ(faults().held(), 1);
  slow.join();
  faults().release();
  EXPECT_TRUE(reaches(*backend, State::ready));
}

TEST_F(FaultTest, ATokenWithoutGcmSealsWithCbc) {
  faults().hides_gcm = true;
  const auto keys = init_token_keys(token_, {folder_ / "pin"}, entropy_, with_faults);
  ASSERT_TRUE(keys) << keys.error().message;
  EXPECT_EQ(keys->sealing.wrap_variant, WrapVariant::cbc);
  Config config = with_shim();
  config.sealing = keys->sealing;
  const auto backend = opened(config);
  const Bytes blob = sealed(*backend);
  EXPECT_TRUE(open_blob(*backend, share_context, blob));
  for (std::size_t i = 0; i < blob.size(); ++i) {
    Bytes changed = blob;
    changed[i] ^= 1;
    EXPECT_EQ(failure(*backend, changed), Code::blob_damaged) << "byte " << i;
  }
}

TEST_F(FaultTest, AnAttributeThatATokenMayRefuseIsLeftOutAndSaid) {
  faults().refuses_allowed_mechanisms = true;
  const auto keys = init_token_keys(token_, {folder_ / "pin"}, entropy_, with_faults);
  ASSERT_TRUE(keys) << keys.error().message;
  EXPECT_THAT(keys->note, HasSubstr("CKA_ALLOWED_MECHANISMS"));
}

TEST_F(FaultTest, AKeyThatCouldLeaveTheTokenIsNotAcceptedAndNotLeftThere) {
  faults().makes_extractable_keys = true;
  const auto keys =
      init_token_keys(token_, {folder_ / "pin"}, entropy_, with_faults, {WrapMode::gcm, {}});
  ASSERT_FALSE(keys);
  EXPECT_EQ(keys.error().code, Code::configuration);
  EXPECT_THAT(keys.error().message, HasSubstr("can leave the token"));
  EXPECT_TRUE(objects_in(folder_of(token_)).empty());
}

TEST_F(FaultTest, AnInitThatFailsInEveryModeLeavesNothingInTheToken) {
  faults().decrypt = CKR_DEVICE_ERROR;
  faults().decrypt_times = 1'000'000;
  const auto keys = init_token_keys(token_, {folder_ / "pin"}, entropy_, with_faults);
  ASSERT_FALSE(keys);
  for (const char* mode : {"gcm: ", "gcm-device-iv: ", "cbc: ", "rsa-oaep: "}) {
    EXPECT_THAT(keys.error().message, HasSubstr(mode));
  }
  EXPECT_TRUE(objects_in(folder_of(token_)).empty());
}

TEST_F(FaultTest, ASecondKeyOfOneNameIsFoundIfTheTokenReturnsOneAtATime) {
  const auto backend = opened(with_shim());
  ASSERT_TRUE(backend->create_key(a_share_key, entropy_));
  faults().finds_twins = true;
  EXPECT_FALSE(backend->wrap(a_share_key, DataKey(), Bytes{1}, entropy_));
}

TEST_F(FaultTest, ALoginAfterALogoutDoesNotSpendTheLastTry) {
  const auto backend = opened(with_shim());
  ASSERT_TRUE(backend->create_key(a_share_key, entropy_));
  const Bytes wrapped = backend->wrap(a_share_key, DataKey(), Bytes{1}, entropy_).value();
  const int before = faults().logins;
  faults().is_logged_out = true;
  faults().token_flags = CKF_USER_PIN_FINAL_TRY;
  decrypt_fails(CKR_USER_NOT_LOGGED_IN, 1);
  EXPECT_FALSE(backend->unwrap(a_share_key, wrapped, Bytes{1}));
  EXPECT_EQ(faults().logins, before);
}

}  // namespace
}  // namespace quorate::custody::pkcs11
