// ID tokens as evidence: read from where a script puts them, and looked at only as far as a mistake
// can be told before nodes refuse it. Whether a token holds, each node judges itself.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/operations/base/client.h"
#include "proto/request/request.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

// What a token says of itself. Nothing of it is verified: printable ASCII, whatever stands there.
struct TokenClaims {
  std::string issuer;
  std::string subject;
  std::string nonce;
  std::vector<std::string> audiences;
  std::optional<std::uint64_t> expires;

  // Whether it was asked for with this nonce, or, as jobs do, with the audience made of it.
  bool is_bound_to(const std::string& request_nonce) const;
};

// Of what a file or a command gives: a token may stand in a provider's whole answer.
inline constexpr std::size_t token_source_limit = 4 * request::token_limit;

// Where a token comes from: --token, --token-command, or neither.
struct TokenSource {
  std::optional<Path> file;  // "-": `supply` gives it
  std::string command;       // token_command.h
  // Called once the nonce has been noted. `quorate` reads its standard input here.
  std::function<CommandResult<std::string>()> supply = {};

  explicit operator bool() const { return file || !command.empty(); }
};

// Nothing where it is no compact JWT whose middle part is a JSON object.
std::optional<TokenClaims> claims_of(std::string_view token);

// Reads the token, or has the command fetch it; alone, or in the JSON object that providers answer
// with (`value`, `id_token`). It must be bound to the statement; `usage` otherwise, with what it
// must carry.
[[nodiscard]] CommandResult<request::Evidence> read_token(const TokenSource& source,
                                                          const statement::Statement& statement);
// The same for whoever knows the nonce. `next` says how to come by a token that has it.
[[nodiscard]] CommandResult<std::string> read_token(const TokenSource& source,
                                                    const std::string& nonce,
                                                    const std::string& next);

}  // namespace quorate::operations
