#include "client/rpc/round.h"

#include <algorithm>

namespace quorate::rpc {

Round::Round(NodeConnections& quorum, std::vector<Question> questions, Options options,
             std::function<void(Answers)> settled)
    : questions_(std::move(questions)),
      wait_policy_(options.wait_policy),
      enough_(options.enough),
      user_(options.user),
      settled_(std::move(settled)),
      deadline_(quorum.loop()) {
  answers_.resize(questions_.size());
  failures_.resize(questions_.size());
  ended_ms_.resize(questions_.size(), began_ms_);
  deadline_.after(options.timeout, [this] { settle(); });
  for (std::size_t i = 0; i < questions_.size(); ++i) call(i);
  check_completion();
}

Round::~Round() {
  for (const Question& question : questions_) question.link->forget(user_);
}

std::uint64_t Round::waited_ms(std::size_t i) const {
  return (answers_[i] || failures_[i] ? ended_ms_[i] : NodeConnections::now_ms()) - began_ms_;
}

void Round::call(std::size_t i) {
  Link& link = *questions_[i].link;
  link.listen({[this, i, &link](const std::string&) {
                 if (!answers_[i] && !failures_[i]) ended_ms_[i] = NodeConnections::now_ms();
                 failures_[i] = link.problem();
                 check_completion();
               },
               [this, i] {
                 failures_[i].reset();
                 if (!answers_[i]) put_question(i);
               }},
              user_);
  failures_[i] = link.problem();
  put_question(i);
}

void Round::put_question(std::size_t i) {
  questions_[i].link->call(
      questions_[i].call,
      [this, i](const wire::v1::Answer& answer) {
        answers_[i] = answer;
        ended_ms_[i] = NodeConnections::now_ms();
        check_completion();
      },
      user_ * Link::lanes);
}

// By another turn of the loop: whoever is told may end this round, and its links with it.
void Round::check_completion() {
  if (settled_ && is_settled()) deadline_.after(Milliseconds(0), [this] { settle(); });
}

bool Round::is_settled() const {
  const auto is_there = [](const auto& answer) { return answer.has_value(); };
  if (static_cast<std::size_t>(std::ranges::count_if(answers_, is_there)) >= enough_) return true;
  for (std::size_t i = 0; i < answers_.size(); ++i) {
    const bool is_given_up = wait_policy_ == WaitPolicy::first_failure && failures_[i].has_value();
    if (!answers_[i] && !is_given_up) return false;
  }
  return true;
}

Result<wire::v1::Answer> Round::result(std::size_t i) const {
  if (answers_[i]) return *answers_[i];
  if (failures_[i]) return Unexpected<Error>(*failures_[i]);
  Error late{Code::timed_out, "it did not answer in time"};
  return Unexpected(std::move(late));
}

void Round::settle() {
  if (!settled_) return;
  Answers answers;
  for (std::size_t i = 0; i < answers_.size(); ++i) answers.push_back(result(i));
  const auto settled = std::exchange(settled_, {});
  settled(std::move(answers));
}

Answers call_all(NodeConnections& quorum, std::vector<Question> questions, Milliseconds timeout,
                 WaitPolicy wait_policy, std::size_t enough) {
  std::optional<Answers> out;
  const Round round(quorum, std::move(questions), {timeout, wait_policy, enough},
                    [&](Answers answers) { out = std::move(answers); });
  quorum.run_until([&] { return out.has_value(); });
  return *std::move(out);
}

}  // namespace quorate::rpc
