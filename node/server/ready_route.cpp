#include "node/server/ready_route.h"

namespace quorate::node {

void Readiness::note(const std::vector<health::Fault>& faults, Time now) {
  const health::Fault* const fault = health::refusing(faults, "");
  const std::lock_guard lock(mutex_);
  noted_at_ = now;
  refusing_ = fault == nullptr ? std::string() : fault->code;
}

std::string Readiness::obstacle(Time now) const {
  const std::lock_guard lock(mutex_);
  if (!noted_at_) return "starting";
  return refusing_.empty() && now - *noted_at_ > longest_silence ? "stalled" : refusing_;
}

void ReadyRoute::answer(web::Request request, Reply reply) {
  // HAProxy's check names no host. A browser always does, so a stranger's page is still refused.
  const std::optional<std::string_view> host = request.header("host");
  const bool is_welcome =
      whom_ == status::Endpoint::For::anybody || !host || status::names_loopback(*host);
  const bool only_reads = request.method == "GET" || request.method == "HEAD";
  if (request.path != "/ready" || !is_welcome || !only_reads)
    return page_.answer(std::move(request), std::move(reply));
  const std::string obstacle = obstacle_();
  web::Answer answer;
  answer.status = obstacle.empty() ? 200 : 503;
  answer.body = (obstacle.empty() ? "ready" : obstacle) + "\n";
  reply(std::move(answer));
}

}  // namespace quorate::node
