#include "platform/postgres/libpq.h"

#include <dlfcn.h>

#include <string>

#include "crypto/base/invariant.h"

namespace quorate::postgres {
namespace {

// glibc's reason names the file, and the symbol if one is missing.
Unexpected<Error> unusable_libpq() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): glibc's dlerror is of this thread
  const char* const reason = ::dlerror();
  return fail(Code::configuration,
              "PostgreSQL needs libpq 14 or later, which can't be loaded (" +
                  std::string(reason == nullptr ? "unknown error" : reason) +
                  "): install or upgrade the package libpq5, on Fedora and RHEL libpq");
}

Result<Libpq> open_libpq() {
  // Without a folder, so that the program's runpath leads to a bundled copy.
  void* const library = ::dlopen("libpq.so.5", RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) return unusable_libpq();
  // A release before 14 lacks the functions of pipeline mode.
  Libpq functions;
#define QUORATE_LIBPQ_RESOLVE(name)                                                     \
  functions.name = reinterpret_cast<decltype(functions.name)>(::dlsym(library, #name)); \
  if (functions.name == nullptr) return unusable_libpq();
  QUORATE_LIBPQ_FUNCTIONS(QUORATE_LIBPQ_RESOLVE)
#undef QUORATE_LIBPQ_RESOLVE
  return functions;
}

const Result<Libpq>& libpq_opened_once() {
  // Leaked deliberately, because a connection may be closed while the process exits.
  static const auto& opened = *new Result<Libpq>(open_libpq());
  return opened;
}

}  // namespace

Status load_libpq() {
  const Result<Libpq>& opened = libpq_opened_once();
  if (!opened) return Unexpected(opened.error());
  return Done{};
}

const Libpq& libpq() {
  const Result<Libpq>& opened = libpq_opened_once();
  QUORATE_INVARIANT(opened.has_value());
  return *opened;
}

}  // namespace quorate::postgres
