#include "node/custody/pkcs11/session.h"

#include <utility>

#include "node/custody/pkcs11/cryptoki.h"

namespace quorate::custody::pkcs11 {
namespace {

PinState pin_state_of(CK_FLAGS flags) {
  if ((flags & CKF_USER_PIN_LOCKED) != 0) return PinState::locked;
  if ((flags & CKF_USER_PIN_FINAL_TRY) != 0) return PinState::final_try;
  if ((flags & CKF_USER_PIN_COUNT_LOW) != 0) return PinState::count_low;
  return PinState::good;
}

}  // namespace

Result<Slot> find_token(void* functions, const TokenUri& token) {
  const auto absent = [&](const std::string& reason) {
    return fail(Code::token_absent,
                "no token \"" + token.label + "\" with serial " + token.serial + ": " + reason);
  };
  CK_ULONG count = 0;
  CK_RV code = table(functions).C_GetSlotList(CK_TRUE, nullptr, &count);
  std::vector<CK_SLOT_ID> slots(count);
  if (code == CKR_OK) code = table(functions).C_GetSlotList(CK_TRUE, slots.data(), &count);
  if (code != CKR_OK) return absent("C_GetSlotList: " + name(code));
  slots.resize(count);

  bool same_label = false;
  std::string others;
  for (const CK_SLOT_ID slot : slots) {
    CK_TOKEN_INFO info{};
    code = table(functions).C_GetTokenInfo(slot, &info);
    if (code != CKR_OK) continue;
    const std::string label = padded_text(info.label);
    const std::string serial = padded_text(info.serialNumber);
    if (label == token.label && serial == token.serial) return Slot{slot, pin_state_of(info.flags)};
    same_label = same_label || label == token.label;
    if ((info.flags & CKF_TOKEN_INITIALIZED) == 0) continue;
    others.append(others.empty() ? "\"" : ", \"").append(label);
    others.append("\" with serial ").append(serial);
  }
  if (same_label) {
    return fail(Code::token_wrong, "the token \"" + token.label + "\" does not have the serial " +
                                       token.serial +
                                       ": it is a different token, or was initialised again");
  }
  return absent("is it plugged in, and its folder in place?" +
                (others.empty() ? "" : " The module shows " + others));
}

std::string no_user_pin(const TokenUri& token) {
  return "nobody has given the token a user PIN yet: set one with its maker's tool, or with "
         "`pkcs11-tool --module " +
         token.module_path.string() + " --token-label '" + token.label +
         "' --login --login-type so --init-pin` (Debian's package opensc)";
}

Answer<Session> Session::open(void* functions, SlotId slot, std::uint64_t generation,
                              std::shared_ptr<const Sealing> sealing) {
  CK_SESSION_HANDLE handle = 0;
  const CK_RV code = table(functions).C_OpenSession(slot, CKF_SERIAL_SESSION | CKF_RW_SESSION,
                                                    nullptr, nullptr, &handle);
  if (code != CKR_OK) return problem("C_OpenSession", code);
  return Session(functions, slot, handle, generation, std::move(sealing));
}

Session::Session(Session&& other) noexcept
    : functions_(other.functions_),
      slot_(other.slot_),
      handle_(other.handle_),
      generation_(other.generation_),
      sealing_(std::move(other.sealing_)),
      mac_key_(std::move(other.mac_key_)),
      open_(std::exchange(other.open_, false)) {}

Session& Session::operator=(Session&& other) noexcept {
  std::swap(functions_, other.functions_);
  std::swap(slot_, other.slot_);
  std::swap(handle_, other.handle_);
  std::swap(generation_, other.generation_);
  std::swap(sealing_, other.sealing_);
  std::swap(mac_key_, other.mac_key_);
  std::swap(open_, other.open_);
  return *this;
}

Session::~Session() {
  if (open_) table(functions_).C_CloseSession(handle_);  // Nothing can be done about a failure.
}

Answer<bool> Session::is_logged_in() const {
  CK_SESSION_INFO info{};
  const CK_RV code = table(functions_).C_GetSessionInfo(handle_, &info);
  if (code != CKR_OK) return problem("C_GetSessionInfo", code);
  return info.state == CKS_RW_USER_FUNCTIONS;
}

Answer<Done> Session::log_in(ByteView pin) const {
  const CK_RV code =
      table(functions_)
          .C_Login(handle_, CKU_USER, unconst(pin.data()), static_cast<CK_ULONG>(pin.size()));
  if (code != CKR_OK && code != CKR_USER_ALREADY_LOGGED_IN) return problem("C_Login", code);
  return Done{};
}

}  // namespace quorate::custody::pkcs11
