// `C_Initialize` and `C_Finalize` affect every token that a PKCS#11 library serves, and a library
// must not be finalized while any call is in progress. The process therefore has one `Module` per
// library file, which counts the calls in progress and restarts the library only when there are
// none. Each restart begins a new generation.

#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <mutex>

#include "crypto/base/result.h"
#include "node/custody/pkcs11/fault.h"

namespace quorate::custody::pkcs11 {

class Module {
 public:
  // Returns the module for `path`, loading the library on first use. A library is never unloaded,
  // because it may leave threads and exit handlers behind. Does not call `C_Initialize`;
  // `restart()` does that. Fails with `configuration`.
  static Result<std::shared_ptr<Module>> load(const std::filesystem::path& path);

  void* functions() const { return functions_; }  // CK_FUNCTION_LIST*

  // A guard that must be held during every token call. While any `Use` exists, the module stays
  // initialized and its generation does not change.
  class Use {
   public:
    explicit Use(Module& module) : module_(&module) {}
    Use(Use&& other) noexcept : module_(other.module_) { other.module_ = nullptr; }
    Use& operator=(Use&&) = delete;
    Use(const Use&) = delete;
    Use& operator=(const Use&) = delete;
    ~Use();

    // Handles and logins are valid only in the generation that created them.
    std::uint64_t generation() const { return module_->generation_; }

   private:
    Module* module_;
  };

  using Wait = std::chrono::milliseconds;

  // Acquires a guard. Fails with `token_absent` if the module is not initialized (see `restart()`),
  // and with `token_suspect` if a pending restart does not finish within `wait`.
  Result<Use> use(Wait wait);

  std::uint64_t generation();

  // Waits until every `Use` is released, calls `C_Finalize` if necessary, and calls `C_Initialize`.
  // Does nothing if the module is running and has already been restarted since `seen_generation`.
  // Fails with `token_suspect` if a call does not return within `wait`, and with `token_absent` if
  // initialization fails.
  Status restart(std::uint64_t seen_generation, Wait wait);

 private:
  explicit Module(void* functions) : functions_(functions) {}
  Status initialize();

  void* functions_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::size_t users_ = 0;
  enum class Gate : unsigned char { open, closing } gate_ = Gate::open;
  std::uint64_t generation_ = 0;  // 0 until initialized; written only while the gate is closed
  enum class State : unsigned char { down, ours, of_others } state_ = State::down;
};

}  // namespace quorate::custody::pkcs11
