// Gets an ID token as evidence for a request. The client checks only that it is meant for this
// request; each node verifies it.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/operations/base/client.h"
#include "client/operations/base/error.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

// The claims of an ID token, unverified, and escaped to printable ASCII.
struct TokenClaims {
  std::string issuer;
  std::string subject;
  std::string nonce;
  std::vector<std::string> audiences;
  std::optional<std::uint64_t> expires;

  // Whether it was asked for with this nonce, or, as jobs do, with the audience made of it.
  bool is_bound_to(const std::string& request_nonce) const;
};

// The most that a file or a command may give: the ID token may be inside a provider's whole answer.
inline constexpr std::size_t token_source_limit = 4 * statement::token_limit;

// Where an ID token comes from: --token, --token-command, the caller's own function, or nowhere.
struct TokenSource {
  std::optional<Path> file;  // "-": `supply` gives it
  std::string command;       // id_token.h
  // Called once the nonce has been noted. `quorate` reads its standard input here.
  std::function<CommandResult<std::string>()> supply = {};
  // Gets an ID token with this nonce, in the place of the others. It is called once for each
  // request.
  std::function<CommandResult<std::string>(const std::string& nonce)> fetch = {};

  explicit operator bool() const { return file || !command.empty() || fetch; }
};

// Returns nothing unless it is a compact JWT whose middle part is a JSON object.
std::optional<TokenClaims> claims_of(std::string_view token);

// Takes a bare ID token, or a provider's JSON answer with `value` or `id_token`. Fails with `usage`
// if it is not bound to the statement.
CommandResult<statement::Evidence> read_token(const TokenSource& source,
                                              const statement::Statement& statement);
// The same for a given nonce. `next` tells the user how to get an ID token that has it.
CommandResult<std::string> read_token(const TokenSource& source, const std::string& nonce,
                                      const std::string& next);

// Runs the user's command that fetches an ID token:
//
//   --token-command 'kubectl create token release --audience={audience}'
//
// `/bin/sh -c` runs it when the request is made. {audience} and {nonce} in it, and QUORATE_AUDIENCE
// and QUORATE_NONCE in its environment, are the values that the ID token must carry. They consist
// of letters, digits and `:_-`, so quoting does not change them. The command's standard input is
// empty, and its standard error is ours.

// What the command wrote, without checking that it is a token. `tool_failed`: it did not start, or
// ended with anything but 0; `usage`: it wrote far too much.
CommandResult<std::string> run_token_command(const std::string& command, const std::string& nonce);

}  // namespace quorate::operations
