#include "client/operations/signing/id_token.h"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <nlohmann/json.hpp>
#include <system_error>

#include "client/home/files.h"
#include "crypto/base/base64url.h"
#include "crypto/base/printable.h"
#include "platform/os/open_file.h"
#include "platform/os/process.h"
#include "platform/text/read_json.h"
#include "platform/text/strings.h"

namespace quorate::operations {
namespace {

std::optional<std::string> decode_part(std::string_view part) {
  const Result<Bytes> bytes = from_base64url(part);
  return bytes ? std::optional(std::string(text_of(*bytes))) : std::nullopt;
}

std::string text_claim(const nlohmann::json& claims, const char* name) {
  const auto claim = claims.find(name);
  if (claim == claims.end() || !claim->is_string()) return {};
  return printable(claim->get<std::string>());
}

std::vector<std::string> audiences_in(const nlohmann::json& claims) {
  const auto audience = claims.find("aud");
  std::vector<std::string> out;
  if (audience == claims.end()) return out;
  // One text is as good as a list of it.
  for (const nlohmann::json& entry :
       audience->is_array() ? *audience : nlohmann::json::array({*audience})) {
    if (entry.is_string()) out.push_back(printable(entry.get<std::string>()));
  }
  return out;
}

CommandResult<std::string> read_token_source(const TokenSource& source, const std::string& nonce) {
  if (source.fetch) return source.fetch(nonce);
  if (!source.file) return run_token_command(source.command, nonce);
  if (*source.file == "-") {
    if (source.supply) return source.supply();
    return usage("an ID token can't be read from standard input here", "name a file that holds it");
  }
  QUORATE_TRY(std::string content, home::read_file(*source.file, token_source_limit));
  return content;
}

// Providers answer with an object: GitHub has the token in `value`, token endpoints of OAuth 2 in
// `id_token`.
std::string taken_out(std::string text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r')) text.pop_back();
  if (!text.starts_with('{')) return text;
  const nlohmann::json answer = json_or_null(text);
  for (const char* member : {"id_token", "value"}) {
    if (!answer.is_object()) break;
    const auto token = answer.find(member);
    if (token != answer.end() && token->is_string()) return token->get<std::string>();
  }
  return text;
}

std::string fill_placeholders(std::string command, const std::string& nonce) {
  const auto fill = [&command](std::string_view placeholder, const std::string& value) {
    for (std::size_t at = command.find(placeholder); at != std::string::npos;
         at = command.find(placeholder, at + value.size())) {
      command.replace(at, placeholder.size(), value);
    }
  };
  fill("{audience}", statement::token_audience(nonce));
  fill("{nonce}", nonce);
  return command;
}

std::vector<std::string> environment_for(const std::string& nonce) {
  std::vector<std::string> out = os::environment_without({"QUORATE_AUDIENCE", "QUORATE_NONCE"});
  out.push_back("QUORATE_AUDIENCE=" + statement::token_audience(nonce));
  out.push_back("QUORATE_NONCE=" + nonce);
  return out;
}

Unexpected<CommandError> failed(const std::string& how) {
  return command_error(Error{Code::tool_failed, "the command given with --token-command " + how});
}

// 0, or why it did not start.
int start_shell(const std::string& command, const std::string& nonce, const OpenFile& output,
                pid_t& child) {
  os::Spawning spawning;
  spawning.give_no_input();
  spawning.give(output, STDOUT_FILENO);
  return spawning.run_shell(fill_placeholders(command, nonce), environment_for(nonce), child);
}

}  // namespace

bool TokenClaims::is_bound_to(const std::string& request_nonce) const {
  return nonce == request_nonce ||
         std::ranges::find(audiences, statement::token_audience(request_nonce)) != audiences.end();
}

std::optional<TokenClaims> claims_of(std::string_view token) {
  const std::size_t first = token.find('.');
  const std::size_t second = first == token.npos ? first : token.find('.', first + 1);
  if (second == token.npos || token.find('.', second + 1) != token.npos) return std::nullopt;
  const auto text = decode_part(token.substr(first + 1, second - first - 1));
  if (!text) return std::nullopt;
  const nlohmann::json claims = json_or_null(*text);
  if (!claims.is_object()) return std::nullopt;
  TokenClaims out{text_claim(claims, "iss"), text_claim(claims, "sub"), text_claim(claims, "nonce"),
                  audiences_in(claims), std::nullopt};
  const auto expires = claims.find("exp");
  const double seconds =
      expires != claims.end() && expires->is_number() ? expires->get<double>() : -1;
  if (seconds >= 0 && seconds < 1e15) out.expires = static_cast<std::uint64_t>(seconds);
  return out;
}

CommandResult<std::string> read_token(const TokenSource& source, const std::string& nonce,
                                      const std::string& next) {
  if (source.file && !source.command.empty()) {
    return usage("--token and --token-command both give an ID token: use only one of them");
  }
  QUORATE_TRY(std::string text, read_token_source(source, nonce));
  std::string token = taken_out(std::move(text));
  if (token.empty())
    return usage("there is no ID token: the file or the command's output is empty");
  const std::optional<TokenClaims> claims = claims_of(token);
  if (!claims) {
    return usage(
        "that is not an ID token: expected three parts of base64url, with dots between them, and "
        "JSON claims in the second");
  }
  if (claims->is_bound_to(nonce)) return token;
  const std::string audiences = joined(claims->audiences);
  return usage("the ID token is for another request: its nonce is \"" + claims->nonce +
                   "\", but this request needs " + nonce + "; in a CI job, its audience is \"" +
                   audiences + "\", but this request needs " + statement::token_audience(nonce),
               next);
}

CommandResult<statement::Evidence> read_token(const TokenSource& source,
                                              const statement::Statement& statement) {
  QUORATE_TRY(
      const std::string token,
      read_token(source, statement::token_nonce(statement),
                 "get an ID token with the nonce that `quorate request nonce FILE` prints, or, in "
                 "a CI job, with the audience that `quorate request audience FILE` prints"));
  const ByteView bytes = bytes_of(token);
  return statement::Evidence{statement::oidc_evidence, Bytes(bytes.begin(), bytes.end())};
}

CommandResult<std::string> run_token_command(const std::string& command, const std::string& nonce) {
  Result<Pipe> pipe = open_pipe();
  if (!pipe) return failed("can't be started: " + pipe.error().message);
  pid_t child = -1;
  if (const int error = start_shell(command, nonce, pipe->writing, child); error != 0)
    return failed("can't be started: " + std::generic_category().message(error));
  pipe->writing.close_now();
  Result<std::string> output =
      read_all(pipe->reading, "the output of --token-command", token_source_limit);
  pipe->reading.close_now();  // a command that writes without end ends here
  const int status = os::wait_for(child).value_or(0);
  if (!output) return usage(output.error().message);
  if (!WIFEXITED(status)) return failed("was ended by a signal");
  if (WEXITSTATUS(status) != 0) {
    return failed("ended with " + std::to_string(WEXITSTATUS(status)) +
                  "; its own message is above");
  }
  return *std::move(output);
}

}  // namespace quorate::operations
