#include "tests/client/gateway/login/login_fixture.h"

#include <sodium.h>

#include "platform/http/message.h"
#include "proto/statement/canonical_json.h"

namespace quorate::login {
namespace {

using nlohmann::json;

const testing::ProviderKey& provider_key() {
  static const testing::ProviderKey key =
      testing::ProviderKey::make(testing::ProviderKey::Type::p256);
  return key;
}

std::string sha256(const std::string& text) {
  std::string hash(32, '\0');
  crypto_hash_sha256(reinterpret_cast<unsigned char*>(hash.data()),
                     reinterpret_cast<const unsigned char*>(text.data()), text.size());
  return hash;
}

}  // namespace

std::string usual_settings() {
  return R"(
[login]
provider = "corp"
url = "https://id.example.com"
client_id = "quorate"
secret_file = "corp.secret"
algorithms = ["ES256"]
person = [{ name = "alice", subject = "00u1x7" }]
sites = ["https://wiki.example.com", "https://shop.example.com", "http://127.0.0.1:8080"]
quorums = ["quorums/eu"]
)";
}

Settings settings_of(const std::string& toml) {
  auto file = settings::Section::parse(toml, "gateway.toml").value();
  return read_settings(file.section("login").value()).value();
}

std::optional<LoginTarget> aim_at(const Site& site, const Destination& wanted) {
  const std::string& path = wanted.path;
  if (path.starts_with("/nobody")) return std::nullopt;
  if (wanted.method == "POST") return LoginTarget{site.url, "wiki/writing", "use"};
  if (path.starts_with("/only-for-forms")) return std::nullopt;
  return LoginTarget{site.url, path.starts_with("/admin") ? "wiki/admin" : "wiki", "use"};
}

std::string header(const Answer& answer, const std::string& name) {
  for (const auto& [one, value] : answer.headers) {
    if (one == name) return value;
  }
  return {};
}

std::string parameter(const std::string& url, const std::string& name) {
  const auto fields = http::parse_form(url.substr(url.find('?') + 1));
  return fields && fields->contains(name) ? fields->at(name) : std::string();
}

http::Request Browser::get(const std::string& url) const {
  http::Request request;
  request.method = "GET";
  const std::string origin = "https://" + host_;
  const std::string target = url.starts_with(origin) ? url.substr(origin.size()) : url;
  request.path = target.substr(0, target.find('?'));
  if (request.path.size() < target.size()) request.query = target.substr(request.path.size() + 1);
  request.headers["host"] = host_;
  request.headers["accept"] = "text/html,application/xhtml+xml,*/*;q=0.8";
  for (const auto& [name, value] : cookies) {
    std::string& all = request.headers["cookie"];
    all += (all.empty() ? "" : "; ") + name + "=" + value;
  }
  return request;
}

http::Request Browser::post(const std::string& path, const std::string& fetch_site) const {
  http::Request request = get(path);
  request.method = "POST";
  if (!fetch_site.empty()) request.headers["sec-fetch-site"] = fetch_site;
  return request;
}

void Browser::take(const Answer& answer) {
  for (const auto& [name, value] : answer.headers) {
    if (name != "Set-Cookie") continue;
    const std::string pair = value.substr(0, value.find(';'));
    const std::size_t equals = pair.find('=');
    if (value.find("Max-Age=0") != std::string::npos) {
      cookies.erase(pair.substr(0, equals));
    } else {
      cookies[pair.substr(0, equals)] = pair.substr(equals + 1);
    }
  }
}

LoginFixture::LoginFixture()
    : discovery({{"issuer", "https://id.example.com"},
                 {"jwks_uri", "https://id.example.com/keys"},
                 {"authorization_endpoint", "https://id.example.com/auth"},
                 {"token_endpoint", "https://id.example.com/token"},
                 {"end_session_endpoint", "https://id.example.com/bye"},
                 {"authorization_response_iss_parameter_supported", true}}),
      settings(settings_of(usual_settings())),
      handler(settings, aim_at, store, entropy) {}

Answer LoginFixture::call(Browser& browser, const http::Request& request) {
  const auto reply = handler.visit(request, now);
  if (const Answer* at_once = std::get_if<Answer>(&reply)) {
    browser.take(*at_once);
    return *at_once;
  }
  const Waiter& waiter = std::get<Waiter>(reply);
  for (auto tasks = handler.logins().take_tasks(); !tasks.empty();
       tasks = handler.logins().take_tasks()) {
    for (const Task& task : tasks) perform(task);
  }
  auto answer = handler.answer(waiter, WaitState::lasts, now);
  if (!answer) answer = handler.answer(waiter, WaitState::ended, now);
  browser.take(*answer);
  return *answer;
}

std::string LoginFixture::log_in_at_provider(const std::string& authorization_url,
                                             const std::string& subject) {
  const std::string code = "code-" + std::to_string(codes_.size());
  codes_[code] = {subject, parameter(authorization_url, "nonce"),
                  parameter(authorization_url, "code_challenge"),
                  parameter(authorization_url, "scope")};
  return parameter(authorization_url, "redirect_uri") + "?" + "code=" + code +
         "&state=" + parameter(authorization_url, "state") + "&iss=https%3A%2F%2Fid.example.com";
}

Answer LoginFixture::log_in(Browser& browser, const std::string& to, const std::string& subject) {
  Answer answer = get(browser, "/quorate/start?to=" + to);
  for (int flow = 0; flow < 9; ++flow) {
    const std::string where = header(answer, "Location");
    if (!where.starts_with("https://id.example.com/auth?")) return answer;
    answer = get(browser, log_in_at_provider(where, subject));
  }
  return answer;
}

std::optional<Session> LoginFixture::session_at(std::string_view host, const std::string& cookies,
                                                const std::string& resource,
                                                const std::string& action) {
  const auto visitor = handler.visitor(host, cookies);
  if (!visitor) return std::nullopt;
  EXPECT_TRUE(memory->begin(now.unix_s));
  auto found =
      Sessions(*memory).find(visitor->cookie_id, {visitor->site, resource, action}).value();
  EXPECT_TRUE(memory->commit());
  return found;
}

std::optional<Session> LoginFixture::session_of(const Browser& browser,
                                                const std::string& resource) {
  const http::Request request = browser.get("/");
  return session_at(*request.header("host"), std::string(request.header("cookie").value_or("")),
                    resource, "use");
}

void LoginFixture::perform(const Task& task) {
  std::visit([this](const auto& one) { perform(one); }, task);
}

void LoginFixture::perform(const oidc::Fetch& task) {
  if (!is_provider_up) {
    EXPECT_FALSE(
        handler.logins().fetched(task.ticket, fail(Code::provider_unavailable, "down"), now));
    return;
  }
  const json keys = {{"keys", {provider_key().jwk("one")}}};
  const Status done = handler.logins().fetched(
      task.ticket, oidc::Documents{keys.dump(), {}, discovery.dump()}, now);
  EXPECT_EQ(done.has_value(), is_discovery_sound) << (done ? "" : done.error().message);
}

// RFC 7636 section 4.6: the provider compares, and a code is good once.
void LoginFixture::perform(const RequestToken& task) {
  forms.push_back(task.form);
  const auto grant = codes_.find(parameter("?" + task.form, "code"));
  const std::string challenge =
      testing::base64url(sha256(parameter("?" + task.form, "code_verifier")));
  if (grant == codes_.end() || grant->second.challenge != challenge) {
    handler.logins().exchanged(task.login, oidc::id_token_of(400, R"({"error":"invalid_grant"})"),
                               now);
    return;
  }
  json claims = {{"iss", "https://id.example.com"},
                 {"sub", grant->second.subject},
                 {"aud", "quorate"},
                 {"iat", now.unix_s},
                 {"exp", now.unix_s + 300},
                 {"nonce", grant->second.nonce}};
  // As Dex and Okta's own server do.
  if ((grant->second.scope + " ").find(" groups ") != std::string::npos)
    claims["groups"] = json::array({"eng"});
  spoil_token(claims);
  const std::string token =
      provider_key().token("ES256", R"({"alg":"ES256","kid":"one"})", claims.dump());
  codes_.erase(grant);
  handler.logins().exchanged(task.login, oidc::id_token_of(200, json{{"id_token", token}}.dump()),
                             now);
}

void LoginFixture::perform(const Compose& task) {
  all_params.push_back(task.params);
  json payload = {{"act", task.params.login_target.action},
                  {"aud", {"gw.example"}},
                  {"bundle", {{"sha256", std::string(64, '1')}, {"version", 7}}},
                  {"cnf", {{"jkt", task.params.thumbprint}}},
                  {"ev", json::array()},
                  {"exp", now.unix_s + task.params.ttl_s},
                  {"iat", now.unix_s},
                  {"jti", std::string(32, 'a')},
                  {"nbf", now.unix_s},
                  {"pol", {{"name", "browser"}, {"sha256", std::string(64, '2')}}},
                  {"res", task.params.login_target.resource},
                  {"rev", {{"list", "people"}, {"number", 3}}},
                  {"sub",
                   {{"id", task.params.identity.person},
                    {"idp", task.params.issuer},
                    {"idp_sub", task.params.identity.subject.text}}},
                  {"v", statement_version}};
  if (statement_version == 2) {
    for (const char* list : {"act", "res"}) payload[list] = json::array({payload[list]});
  }
  const std::string text = statement::canonical(payload);
  handler.logins().composed(task.login, Bytes(text.begin(), text.end()), now);
}

void LoginFixture::perform(const Gather& task) {
  gathered.push_back(task);
  handler.logins().heard(task.login, roots);
  if (does_gather) handler.logins().gathered(task.login, outcome, now);
}

}  // namespace quorate::login
