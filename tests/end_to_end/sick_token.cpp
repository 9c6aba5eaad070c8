// A PKCS#11 module: SoftHSM, and what happens to devices. The file that $QUORATE_TEST_TOKEN names
// has the word for it: `pulled`, `full`, `locked` (its PIN, and everybody is logged out) or `slow`
// (no operation ends before the word is gone). No file: nothing happens.

#include <dlfcn.h>

#include <chrono>
#include <cstdlib>
#include <fstream>
#include <string>
#include <thread>

#include "node/custody/pkcs11/cryptoki.h"

namespace {

CK_FUNCTION_LIST real;

std::string plight() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nobody in a node writes the environment
  const char* const file = std::getenv("QUORATE_TEST_TOKEN");
  std::string word;
  if (file != nullptr) std::ifstream(file) >> word;
  return word;
}

// What an operation with a key answers; CKR_OK: let it happen.
CK_RV operate() {
  std::string word = plight();
  for (; word == "slow"; word = plight()) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  if (word == "pulled") return CKR_DEVICE_REMOVED;
  if (word == "full") return CKR_DEVICE_MEMORY;
  return word == "locked" ? CKR_USER_NOT_LOGGED_IN : CKR_OK;
}

CK_RV encrypt(CK_SESSION_HANDLE session, CK_BYTE* in, CK_ULONG size, CK_BYTE* out,
              CK_ULONG* out_size) {
  const CK_RV code = operate();
  return code == CKR_OK ? real.C_Encrypt(session, in, size, out, out_size) : code;
}

CK_RV decrypt(CK_SESSION_HANDLE session, CK_BYTE* in, CK_ULONG size, CK_BYTE* out,
              CK_ULONG* out_size) {
  const CK_RV code = operate();
  return code == CKR_OK ? real.C_Decrypt(session, in, size, out, out_size) : code;
}

CK_RV login(CK_SESSION_HANDLE session, CK_USER_TYPE user, CK_BYTE* pin, CK_ULONG size) {
  return plight() == "locked" ? CKR_PIN_LOCKED : real.C_Login(session, user, pin, size);
}

CK_RV token_info(CK_SLOT_ID slot, CK_TOKEN_INFO* info) {
  const std::string word = plight();
  if (word == "pulled") return CKR_TOKEN_NOT_PRESENT;
  const CK_RV code = real.C_GetTokenInfo(slot, info);
  if (word == "locked") info->flags |= CKF_USER_PIN_LOCKED;
  return code;
}

CK_RV open_session(CK_SLOT_ID slot, CK_FLAGS flags, void* application, CK_NOTIFY notify,
                   CK_SESSION_HANDLE* session) {
  if (plight() == "pulled") return CKR_DEVICE_REMOVED;
  return real.C_OpenSession(slot, flags, application, notify, session);
}

}  // namespace

CK_RV C_GetFunctionList(CK_FUNCTION_LIST** list) {
  void* const softhsm = dlopen("/usr/lib/softhsm/libsofthsm2.so", RTLD_NOW);
  if (softhsm == nullptr) return CKR_GENERAL_ERROR;
  const auto get_list = reinterpret_cast<CK_C_GetFunctionList>(dlsym(softhsm, "C_GetFunctionList"));
  CK_FUNCTION_LIST* functions = nullptr;
  const CK_RV code = get_list(&functions);
  if (code != CKR_OK) return code;
  real = *functions;
  static CK_FUNCTION_LIST replaced = real;
  replaced.C_Encrypt = &encrypt;
  replaced.C_Decrypt = &decrypt;
  replaced.C_Login = &login;
  replaced.C_GetTokenInfo = &token_info;
  replaced.C_OpenSession = &open_session;
  *list = &replaced;
  return CKR_OK;
}
