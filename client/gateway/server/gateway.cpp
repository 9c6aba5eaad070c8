#include "client/gateway/server/gateway.h"

#include <boost/asio/post.hpp>
#include <future>
#include <utility>

#include "client/gateway/answer.h"
#include "client/gateway/login/pages.h"
#include "platform/text/strings.h"

namespace quorate::gateway {
namespace {

// What answer_of() reads of a question: thousands may wait, each with an attestation and a body.
struct ResponseContext {
  Endpoint endpoint;
  bool wants_page;
  bool takes_basic;
  std::string login = {};
  std::string renewal = {};

  net::Answer answer(const Verdict& verdict) const {
    Question question{endpoint};
    question.wants_page = wants_page;
    question.takes_basic = takes_basic;
    return answer_of(question, verdict, verdict.kind == Verdict::Kind::allowed ? renewal : login);
  }
};

net::Answer plain_answer(unsigned status, const std::string& line) {
  return {status,
          "text/plain; charset=utf-8",
          line + "\n",
          {{"Cache-Control", "no-store"}, {"X-Content-Type-Options", "nosniff"}}};
}

}  // namespace

Gateway::Gateway(boost::asio::io_context& io, const Config& config, Authorizer& authorizer,
                 Memory& memory, Clock clock, Limits limits)
    : io_(io),
      config_(config),
      validator_(authorizer),
      memory_(memory),
      clock_(std::move(clock)),
      limits_(limits),
      thread_([this] { run(); }) {}

Gateway::~Gateway() { stop(); }

void Gateway::stop() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void Gateway::add_pages(std::string path_prefix, net::Service& pages, Guard guard) {
  pages_.push_back({std::move(path_prefix), &pages, guard});
}

const Gateway::Pages* Gateway::pages_at(std::string_view path) const {
  const Pages* longest = nullptr;
  for (const Pages& pages : pages_) {
    const bool is_longer = longest == nullptr || pages.prefix.size() > longest->prefix.size();
    if (is_longer && path.starts_with(pages.prefix)) longest = &pages;
  }
  return longest;
}

void Gateway::learn(std::shared_ptr<const TrustState> trust_state) {
  const std::lock_guard lock(mutex_);
  trust_state_ = std::move(trust_state);
}

std::shared_ptr<const TrustState> Gateway::trust_state() const {
  const std::lock_guard lock(mutex_);
  return trust_state_;
}

// Without dot segments, by which a visitor could get here through a proxy's `/quorate/`.
bool Gateway::takes_any_path(std::string_view target) const {
  const Result<std::string> path = http::percent_decode(target.substr(0, target.find('?')));
  return endpoint_at(target) == Endpoint::envoy && path && path->find("/..") == std::string::npos;
}

void Gateway::answer(net::Request request, Reply reply) {
  if (auto id = request_id(request)) {
    reply = [id = *std::move(id), reply = std::move(reply)](net::Answer answer) {
      answer.headers.emplace_back("X-Request-ID", id);
      reply(std::move(answer));
    };
  }
  if (request.path == evaluations_path) return call_many(request, reply);
  if (request.path == metadata_path) return reply(metadata(request, config_));
  if (const auto endpoint = endpoint_at(request.path))
    return call(request, *endpoint, std::move(reply));
  if (request.path == "/ready" || request.path == "/quorate/ready") return reply(readiness());
  if (request.path == "/quorate/refused") {  // for nginx, which drops the body of a refusal
    const bool is_code = !request.query.empty() && request.query.size() <= 32 &&
                         is_made_of(request.query, Letters::lower_case, "_");
    return reply(refusal_of(is_code ? request.query : "forbidden", request.is_for_a_person()));
  }
  if (request.path == login::whoami_path) {
    return call(request, Endpoint::page, reply, [reply](const Verdict& verdict) {
      reply(plain_answer(200, "You are " + utf8::printable(verdict.subject) + ", vouched for by " +
                                  joined(verdict.record->decision.vouched(), " and ") + "."));
    });
  }
  const Pages* pages = pages_at(request.path);
  if (pages == nullptr) return reply({404, "text/plain; charset=utf-8", "no such page\n", {}});
  if (pages->guard == Guard::none) {
    return pages->service->answer(std::move(request), std::move(reply));
  }
  call(request, Endpoint::page, reply,
       [this, service = pages->service, request, reply](const Verdict&) {
         boost::asio::post(io_, [service, request, reply] { service->answer(request, reply); });
       });
}

// Whether it would let somebody in now who has a good session.
net::Answer Gateway::readiness() const {
  constexpr std::uint64_t failure_counts_s = 60;
  const std::uint64_t now_s = clock_();
  const auto state = trust_state();
  if (!state || state->open_until_s() <= now_s)
    return plain_answer(503, "no current trust bundle, revocation list or policy");
  if (config_.trust && !config_.trust->quorum.empty() &&
      !attestation::is_confirmation_fresh(state->list_confirmed_s, now_s))
    return plain_answer(
        503, "too few nodes confirm the revocation list; check that the gateway reaches them");
  if (now_s - write_failed_s_ < failure_counts_s)
    return plain_answer(503, "the database or the log can't be written");
  return plain_answer(200, "ready");
}

// A proxy that is set up wrongly is found in the log.
void Gateway::note(const std::string& peer, Endpoint endpoint, const Error& error) {
  Record record;
  record.time_s = clock_();
  record.endpoint = endpoint;
  record.peer = peer;
  record.decision.why = error.message;
  for (GatewayObserver* observer : observers_) observer->saw(record);
}

net::Answer Gateway::unreadable(const net::Request& request, Endpoint endpoint,
                                const Error& error) {
  note(request.peer, endpoint, error);
  return answer_of(error, endpoint);
}

void Gateway::call_many(const net::Request& request, const Reply& reply) {
  Result<Evaluations> evaluations = Evaluations::read(request, config_);
  if (!evaluations) return reply(unreadable(request, Endpoint::authzen, evaluations.error()));
  if (evaluations->is_one()) return call(request, Endpoint::authzen, reply);
  go_on(std::make_shared<Evaluations>(*std::move(evaluations)), request.peer, reply);
}

void Gateway::go_on(const std::shared_ptr<Evaluations>& evaluations, const std::string& peer,
                    const Reply& reply) {
  while (auto question = evaluations->next()) {
    if (*question) {
      return submit_question(**std::move(question),
                             [this, evaluations, peer, reply](const Verdict& verdict) {
                               evaluations->add(verdict);
                               go_on(evaluations, peer, reply);
                             });
    }
    note(peer, Endpoint::authzen, question->error());
    evaluations->add(question->error());
  }
  reply(evaluations->answer());
}

void Gateway::call(const net::Request& request, Endpoint endpoint, Reply reply,
                   VerdictCallback admitted) {
  Result<Question> question = read_question(request, endpoint, config_);
  if (!question) return reply(unreadable(request, endpoint, question.error()));
  ResponseContext context{endpoint, question->wants_page, question->takes_basic};
  if (browsers_ != nullptr && question->original) {
    if (!question->cookies.empty()) question->visitor = browsers_->visitor(*question);
    if (question->wants_page) context.login = browsers_->login_url(*question->original, false);
    if (question->loads_tab) context.renewal = browsers_->login_url(*question->original, true);
  }
  submit_question(*std::move(question), [context = std::move(context), reply = std::move(reply),
                                         admitted = std::move(admitted)](const Verdict& verdict) {
    net::Answer answer = context.answer(verdict);
    if (admitted && verdict.kind == Verdict::Kind::allowed && answer.status == 200)
      return admitted(verdict);
    reply(std::move(answer));
  });
}

void Gateway::reject_client(const VerdictCallback& on_verdict) {
  for (GatewayObserver* observer : observers_) observer->turned_away();
  on_verdict({Verdict::Kind::unavailable});
}

void Gateway::submit_question(Question question, VerdictCallback on_verdict) {
  {
    const std::lock_guard lock(mutex_);
    if (!is_stopping_ && waiting_.size() < limits_.waiting) {
      waiting_.push_back({std::move(question), std::move(on_verdict)});
      changed_.notify_one();
      return;
    }
  }
  reject_client(on_verdict);
}

Status Gateway::with_memory(const std::function<Status(Memory&)>& task) {
  std::promise<Status> done;
  std::future<Status> result = done.get_future();
  {
    const std::lock_guard lock(mutex_);
    if (is_stopping_) return fail(Code::stopping, "the gateway is stopping");
    tasks_.emplace_back([&] {
      Status status = task(memory_);
      if (!status) write_failed_s_ = clock_();
      done.set_value(std::move(status));
    });
    changed_.notify_one();
  }
  return result.get();
}

void Gateway::run() {
  std::vector<Waiting> batch;
  std::unique_lock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [this] { return is_stopping_ || !waiting_.empty() || !tasks_.empty(); });
    if (waiting_.empty() && tasks_.empty()) return;  // stopping, and nobody waits
    const std::deque<std::function<void()>> tasks = std::exchange(tasks_, {});
    while (!waiting_.empty() && batch.size() < limits_.batch) {
      batch.push_back(std::move(waiting_.front()));
      waiting_.pop_front();
    }
    const std::shared_ptr<const TrustState> trust_state = trust_state_;
    lock.unlock();
    for (const auto& task : tasks) task();
    serve(batch, trust_state.get());
    batch.clear();  // the server's thread need not wait for that
    lock.lock();
  }
}

void Gateway::serve(const std::vector<Waiting>& batch, const TrustState* trust_state) {
  if (batch.empty()) return;
  std::vector<Verdict> verdicts;
  if (trust_state != nullptr) verdicts = authorize_all(batch, *trust_state);
  if (const auto alarm = memory_.take_alarm()) raise_alarm(*alarm);
  if (const Status notified = notify_observers(verdicts); !notified) {
    raise_alarm(notified.error().message);
    verdicts.clear();
  }
  if (trust_state != nullptr && verdicts.empty()) write_failed_s_ = clock_();
  for (std::size_t i = 0; i < batch.size(); ++i) {
    if (verdicts.empty() || verdicts[i].kind == Verdict::Kind::unavailable) {
      reject_client(batch[i].on_verdict);
      continue;
    }
    batch[i].on_verdict(verdicts[i]);
  }
}

Status Gateway::notify_observers(const std::vector<Verdict>& verdicts) {
  std::vector<const Record*> records;
  for (const Verdict& verdict : verdicts) {
    if (verdict.record && verdict.kind != Verdict::Kind::unavailable)
      records.push_back(&*verdict.record);
  }
  for (GatewayObserver* observer : observers_) QUORATE_CHECK(observer->saw_all(records));
  return Done{};
}

void Gateway::raise_alarm(const std::string& message) {
  for (GatewayObserver* observer : observers_) observer->alarm(message);
}

// None where the memory could not be written: then nobody of them was let in.
std::vector<Verdict> Gateway::authorize_all(const std::vector<Waiting>& batch,
                                            const TrustState& trust_state) {
  const std::uint64_t now_s = clock_();
  if (!memory_.begin(now_s)) return {};
  std::vector<Verdict> verdicts;
  verdicts.reserve(batch.size());
  for (const Waiting& waiting : batch) {
    verdicts.push_back(validator_.authorize(waiting.question, trust_state, now_s));
  }
  if (!memory_.commit()) return {};
  return verdicts;
}

}  // namespace quorate::gateway
