#include "node/custody/pkcs11/module.h"

#include <map>

#include <dlfcn.h>

#include "node/custody/pkcs11/cryptoki.h"

namespace quorate::custody::pkcs11 {
namespace {

Result<void*> load_functions(const std::filesystem::path& path) {
  void* library = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): glibc's dlerror is of this thread
    const char* reason = ::dlerror();
    return fail(Code::configuration, "can't load the PKCS#11 module " + path.string() + ": " +
                                         (reason == nullptr ? "unknown error" : reason));
  }
  auto get_list = reinterpret_cast<CK_C_GetFunctionList>(::dlsym(library, "C_GetFunctionList"));
  CK_FUNCTION_LIST* list = nullptr;
  if (get_list == nullptr || get_list(&list) != CKR_OK || list == nullptr) {
    return fail(Code::configuration, path.string() + " is a library, but not a PKCS#11 module");
  }
  return list;
}

}  // namespace

Result<std::shared_ptr<Module>> Module::load(const std::filesystem::path& path) {
  // PKCS#11 state is global to a library within a process, so modules are shared by canonical path.
  // The map is leaked deliberately, because a module is never unloaded.
  static std::mutex mutex;
  static auto& loaded = *new std::map<std::filesystem::path, std::shared_ptr<Module>>();
  std::error_code ignored;  // An unresolvable path fails in `dlopen()`, with a better message.
  const std::filesystem::path real = std::filesystem::weakly_canonical(path, ignored);
  const std::lock_guard lock(mutex);
  std::shared_ptr<Module>& module = loaded[real];
  if (!module) {
    QUORATE_TRY(void* functions, load_functions(path));
    module = std::shared_ptr<Module>(new Module(functions));
  }
  return module;
}

Module::Use::~Use() {
  if (module_ == nullptr) return;
  const std::lock_guard lock(module_->mutex_);
  --module_->users_;
  module_->changed_.notify_all();
}

Result<Module::Use> Module::use(Wait wait) {
  std::unique_lock lock(mutex_);
  if (!changed_.wait_for(lock, wait, [&] { return gate_ == Gate::open; })) {
    return fail(Code::token_suspect, "the PKCS#11 module is being restarted");
  }
  if (state_ == State::down) {
    return fail(Code::token_absent,
                "the PKCS#11 module is not running: it failed to initialize; see the node's log");
  }
  ++users_;
  return Use(*this);
}

std::uint64_t Module::generation() {
  const std::lock_guard lock(mutex_);
  return generation_;
}

Status Module::restart(std::uint64_t seen_generation, Wait wait) {
  std::unique_lock lock(mutex_);
  if (!changed_.wait_for(lock, wait, [&] { return gate_ == Gate::open; })) {
    return fail(Code::token_suspect, "the PKCS#11 module is being restarted");
  }
  if (generation_ != seen_generation && state_ != State::down) return Done{};
  gate_ = Gate::closing;  // Block new users while the current ones finish.
  const bool is_idle = changed_.wait_for(lock, wait, [&] { return users_ == 0; });
  Status started = fail(Code::token_suspect,
                        "a call to the token has not returned, so the PKCS#11 module can't be "
                        "restarted; if this lasts, check the HSM and restart the node");
  if (is_idle) {
    if (state_ == State::ours) table(functions_).C_Finalize(nullptr);
    started = initialize();
    if (started) ++generation_;
  }
  gate_ = Gate::open;
  changed_.notify_all();
  return started;
}

Status Module::initialize() {
  CK_C_INITIALIZE_ARGS arguments{};
  arguments.flags = CKF_OS_LOCKING_OK;
  const CK_RV code = table(functions_).C_Initialize(&arguments);
  if (code != CKR_OK && code != CKR_CRYPTOKI_ALREADY_INITIALIZED) {
    state_ = State::down;
    return fail(Code::token_absent,
                "the PKCS#11 module does not start (C_Initialize: " + name(code) +
                    "): is its configuration, and the token's "
                    "folder or device, in place?");
  }
  // If other code in this process initialized the library, this class must not finalize it.
  state_ = code == CKR_OK ? State::ours : State::of_others;
  return Done{};
}

}  // namespace quorate::custody::pkcs11
