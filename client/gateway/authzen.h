// What OpenID AuthZEN has around its questions (Authorization API 1.0):
//
//   /access/v1/evaluations               many questions in one request (section 7)
//   /.well-known/authzen-configuration   where to ask what (section 9)
//   X-Request-ID                         comes back with every answer (section 10.1)

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/gateway/authorizer.h"
#include "client/gateway/question.h"
#include "platform/http/message.h"

namespace quorate::gateway {

inline constexpr std::string_view evaluations_path = "/access/v1/evaluations";
inline constexpr std::string_view metadata_path = "/.well-known/authzen-configuration";

// The asker's name for the request, if an answer to it is to carry that.
std::optional<std::string> request_id(const http::Request& request);

// For GET and HEAD. Its URLs begin as the asker's own, which has to compare them.
http::Answer metadata(const http::Request& request, const Config& config);

// Many questions in one request. Each is judged as if it were asked alone, one after another, so
// that what one uses up no later one finds. What is wrong with one denies that one.
//
//   QUORATE_TRY(auto evaluations, Evaluations::read(request, config));
//   if (evaluations.is_one()) ...                           it is for /access/v1/evaluation
//   while (const auto question = evaluations.next()) ...    judge it, and add() what came of it
//   evaluations.answer()
class Evaluations {
 public:
  static constexpr std::size_t limit = 100;

  // The errors of read_question(), for the whole; `too_large` for more than the limit.
  static Result<Evaluations> read(const http::Request& request, const Config& config);

  bool is_one() const { return entries_.empty(); }

  // None: all are answered, or one of them answers for the rest (`evaluations_semantic`).
  std::optional<Result<Question>> next();
  void add(const Verdict& verdict);
  void add(const Error& error);

  http::Answer answer() const;

 private:
  enum class Semantic { execute_all, deny_on_first_deny, permit_on_first_permit };

  void add(std::string answer, bool is_allowed);

  Semantic semantic_ = Semantic::execute_all;
  Question caller_;    // who asks, and what the person shows in headers
  Evaluation shared_;  // read once, however many questions rest on it
  std::vector<Result<Evaluation>> entries_;
  std::size_t next_ = 0;
  std::string answers_;  // JSON, with commas between them
};

}  // namespace quorate::gateway
