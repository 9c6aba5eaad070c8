// libpq, loaded only when a URL of PostgreSQL is used. Linked, it would bring itself and all that
// it needs into every process with a share, also into a node on SQLite.
//
// Url::parse() loads it, and nothing else here calls libpq without a Url. It is never unloaded.
// Packages can't see this dependency in the program: `debian/control`, `deploy/portable/bundle` and
// `deploy/install` name it.

#pragma once

#include <libpq-fe.h>

#include "crypto/base/owned.h"
#include "crypto/base/result.h"

// Every function that this module calls. Each must be in libpq 14.
#define QUORATE_LIBPQ_FUNCTIONS(F) \
  F(PQbackendPID)                  \
  F(PQclear)                       \
  F(PQcmdStatus)                   \
  F(PQcmdTuples)                   \
  F(PQconnectionNeedsPassword)     \
  F(PQconnectPoll)                 \
  F(PQconnectStartParams)          \
  F(PQconninfoFree)                \
  F(PQconninfoParse)               \
  F(PQconsumeInput)                \
  F(PQenterPipelineMode)           \
  F(PQerrorMessage)                \
  F(PQfinish)                      \
  F(PQflush)                       \
  F(PQfname)                       \
  F(PQftype)                       \
  F(PQgetisnull)                   \
  F(PQgetlength)                   \
  F(PQgetResult)                   \
  F(PQgetvalue)                    \
  F(PQisBusy)                      \
  F(PQlibVersion)                  \
  F(PQnfields)                     \
  F(PQntuples)                     \
  F(PQpass)                        \
  F(PQpipelineSync)                \
  F(PQresultErrorField)            \
  F(PQresultStatus)                \
  F(PQsendPrepare)                 \
  F(PQsendQueryPrepared)           \
  F(PQserverVersion)               \
  F(PQsetErrorVerbosity)           \
  F(PQsetnonblocking)              \
  F(PQsetNoticeReceiver)           \
  F(PQsocket)                      \
  F(PQstatus)                      \
  F(PQtransactionStatus)

namespace quorate::postgres {

struct Libpq {
// NOLINTNEXTLINE(bugprone-macro-parentheses): the argument is a name that is being declared
#define QUORATE_LIBPQ_POINTER(name) decltype(&::name) name = nullptr;
  QUORATE_LIBPQ_FUNCTIONS(QUORATE_LIBPQ_POINTER)
#undef QUORATE_LIBPQ_POINTER
};

// From any thread; the first call's outcome stands. Fails with `configuration`, naming the package
// to install, where the library is missing or too old.
Status load_libpq();

// Only where load_libpq() has succeeded.
const Libpq& libpq();

inline void close_connection(PGconn* connection) { libpq().PQfinish(connection); }
inline void free_result(PGresult* result) { libpq().PQclear(result); }
inline void free_options(PQconninfoOption* options) { libpq().PQconninfoFree(options); }

using OwnedResult = Owned<PGresult, free_result>;
using OwnedOptions = Owned<PQconninfoOption, free_options>;

}  // namespace quorate::postgres
