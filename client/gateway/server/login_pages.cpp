#include "client/gateway/server/login_pages.h"

#include <boost/asio/post.hpp>

#include "client/home/files.h"
#include "platform/os/clock.h"
#include "platform/os/open_file.h"
#include "platform/text/utf8.h"

namespace quorate::login {
namespace {

constexpr std::chrono::milliseconds longest_hold{1500};
constexpr std::size_t max_secret_length = 4096;

Moment now() { return {unix_s(), steady_ms()}; }

FindTarget aims_of(const gateway::Config& config) {
  return [&config](const Site& site, const Destination& wanted) -> std::optional<LoginTarget> {
    auto route = config.route(wanted.method, site.host, wanted.path);
    if (route && (*route)->is_public()) {  // a public page may have a link to the login
      const std::vector<const gateway::Route*> all =
          gateway::protected_routes(config.routes, site.host);
      if (all.empty()) return std::nullopt;
      route = all.back();
    }
    if (!route) return std::nullopt;
    return LoginTarget{site.url, (*route)->resource, (*route)->action};
  };
}

}  // namespace

Result<std::string> read_client_secret(const std::filesystem::path& file) {
  QUORATE_TRY(const std::string text, home::read_file(file, max_secret_length));
  if (const Status encoding = text::check_encoding(text); !encoding) {
    return fail(Code::configuration, file.string() + ": " + encoding.error().message);
  }
  std::string secret(text::without_bom(text));
  while (!secret.empty() && (secret.back() == '\n' || secret.back() == '\r')) secret.pop_back();
  if (!secret.empty()) return secret;
  return fail(Code::configuration,
              file.string() + " is empty; it must contain the client's secret");
}

Result<std::unique_ptr<LoginPages>> LoginPages::open(
    boost::asio::io_context& io, const gateway::Config& config, Settings settings,
    const std::filesystem::path& folder, gateway::Gateway& gateway, Entropy& entropy, Log log) {
  std::string secret;
  if (!settings.secret_file.empty()) {
    QUORATE_TRY(secret, read_client_secret(folder / settings.secret_file));
  }
  if (!settings.provider.ca_file.empty()) {
    settings.provider.ca_file = (folder / settings.provider.ca_file).string();
    QUORATE_CHECK(check_file_size(settings.provider.ca_file, oidc::ca_file_limit));
  }
  attest::QuorumHomes homes;
  for (const std::string& quorum : settings.quorums) {
    QUORATE_TRY(auto home, attest::QuorumHome::open(home::Home(folder / quorum), "", entropy));
    homes.push_back(std::move(home));
  }
  for (const Site& site : settings.sites) {
    if (site.has_tls()) continue;
    log("login at " + site.url +
        " is without TLS: whoever serves another port of this machine can read and plant its "
        "cookies");
  }
  return std::unique_ptr<LoginPages>(new LoginPages(io, config, std::move(settings),
                                                    std::move(secret), std::move(homes), gateway,
                                                    entropy, std::move(log)));
}

LoginPages::LoginPages(boost::asio::io_context& io, const gateway::Config& config,
                       Settings settings, std::string secret, attest::QuorumHomes homes,
                       gateway::Gateway& gateway, Entropy& entropy, Log log)
    : io_(io),
      settings_(std::move(settings)),
      gateway_(gateway),
      log_(std::move(log)),
      handler_(settings_, aims_of(config),
               SessionStore([&gateway](const auto& task) { return gateway.with_memory(task); }),
               entropy),
      roots_(
          io, std::move(homes), {config, settings_}, [&gateway] { return gateway.trust_state(); },
          now, entropy),
      fetcher_(
          [this](std::uint64_t ticket, const Result<oidc::Documents>& answer) {
            boost::asio::post(io_, [this, ticket, answer] {
              const Status fetched = handler_.logins().fetched(ticket, answer, now());
              if (!fetched) log_(fetched.error().message);
              go_on();
            });
          },
          log_),
      exchange_(settings_.provider.ca_file, {settings_.provider.audience, std::move(secret)}) {}

LoginPages::~LoginPages() = default;

void LoginPages::answer(net::Request request, Reply reply) {
  auto outcome = handler_.visit(request, now());
  if (auto* answer = std::get_if<Answer>(&outcome)) return reply(std::move(*answer));
  hold(std::get<Waiter>(std::move(outcome)), std::move(reply));
  go_on();
}

void LoginPages::hold(Waiter waiter, Reply reply) {
  const std::uint64_t number = ++last_parked_;
  ParkedRequest& parked = parked_
                              .emplace(number, ParkedRequest{std::move(waiter), std::move(reply),
                                                             boost::asio::steady_timer(io_)})
                              .first->second;
  parked.timer.expires_after(longest_hold);
  // By number: a timer that has run out calls, though its owner was answered since.
  parked.timer.async_wait([this, number](boost::system::error_code /*cancelled*/) {
    const auto found = parked_.find(number);
    if (found == parked_.end()) return;
    found->second.reply(*handler_.answer(found->second.waiter, WaitState::ended, now()));
    parked_.erase(found);
  });
}

void LoginPages::go_on() {
  for (const Task& task : handler_.logins().take_tasks()) {
    std::visit([this](const auto& alternative) { perform(alternative); }, task);
  }
  std::erase_if(parked_, [this](const auto& entry) {
    const ParkedRequest& parked = entry.second;
    auto answer = handler_.answer(parked.waiter, WaitState::lasts, now());
    if (!answer) return false;
    parked.reply(*std::move(answer));
    return true;
  });
}

void LoginPages::perform(const oidc::Fetch& task) { fetcher_.start(task); }

void LoginPages::perform(const RequestToken& task) {
  exchange_.start(task.url, task.form, [this, id = task.login](const Result<io::Reply>& reply) {
    const Result<std::string> token = reply ? oidc::id_token_of(reply->status, reply->body)
                                            : Result<std::string>(Unexpected(reply.error()));
    boost::asio::post(io_, [this, id, token] {
      if (!token) log_("login: " + token.error().message);
      handler_.logins().exchanged(id, token, now());
      go_on();
    });
  });
}

void LoginPages::perform(const Compose& task) {
  roots_.compose(task.params, [this, id = task.login](const Result<Bytes>& payload) {
    boost::asio::post(io_, [this, id, payload] {
      if (!payload) log_("login: no statement: " + payload.error().message);
      handler_.logins().composed(id, payload, now());
      go_on();
    });
  });
}

void LoginPages::perform(const Gather& task) {
  roots_.gather(task, {[this, id = task.login](std::vector<Root> roots) {
                         handler_.logins().heard(id, std::move(roots));
                       },
                       [this, task](const std::variant<std::string, Failure>& outcome) {
                         if (const auto* envelope = std::get_if<std::string>(&outcome)) {
                           return admit(task, *envelope);
                         }
                         boost::asio::post(io_, [this, id = task.login, outcome] {
                           handler_.logins().gathered(id, outcome, now());
                           go_on();
                         });
                       }});
}

// The roots have vouched; whether that opens the door is the gateway's to say, as for everybody.
void LoginPages::admit(const Gather& task, const std::string& envelope) {
  gateway::Question question;
  question.endpoint = gateway::Endpoint::page;
  question.resource = task.login_target.resource;
  question.action = task.login_target.action;
  question.new_login = gateway::NewLogin{envelope, task.thumbprint};
  gateway_.submit_question(std::move(question), [this, id = task.login,
                                                 envelope](const gateway::Verdict& verdict) {
    std::variant<std::string, Failure> outcome = envelope;
    if (verdict.kind == gateway::Verdict::Kind::refused) {
      outcome = Failure{verdict.reason, "The roots vouch for you, but this gateway denied access"};
    } else if (verdict.kind != gateway::Verdict::Kind::allowed) {
      outcome = Failure{Code::busy, "This gateway can't check access at the moment"};
    }
    boost::asio::post(io_, [this, id, outcome] {
      handler_.logins().gathered(id, outcome, now());
      go_on();
    });
  });
}

std::optional<gateway::Visitor> LoginPages::visitor(const gateway::Question& question) {
  return handler_.visitor(question.original->host, question.cookies);
}

std::string LoginPages::login_url(const gateway::OriginalRequest& original, bool is_renewal) {
  return handler_.login_url(original.host, original.target, original.method, is_renewal);
}

}  // namespace quorate::login
