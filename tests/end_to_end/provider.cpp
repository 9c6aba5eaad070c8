#include "tests/end_to_end/provider.h"

#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <stdexcept>

#include "crypto/base/base64url.h"
#include "tests/end_to_end/port.h"

namespace quorate::testing {
namespace {

using nlohmann::json;

constexpr const char* administrator = "admin";
constexpr const char* administrator_password = "password";  // of the package's own database
constexpr const char* redirect = "https://127.0.0.1/after-login";
constexpr const char* plugin_path = "/api/mod/plugin/oidc";

json client_named(const std::string& name, const json& redirect_uris) {
  return {{"client_id", name},
          {"name", name},
          {"confidential", false},
          {"authorization_type", json::array({"id_token", "code"})},
          {"redirect_uri", redirect_uris},
          {"scope", json::array()},
          {"enabled", true}};
}

// Filled from the user's property of that name, if the user has it.
json claim_named(const std::string& name, const std::string& type) {
  return {{"name", name},
          {"user-property", name},
          {"type", type},
          {"boolean-value-true", "yes"},
          {"boolean-value-false", "no"},
          {"mandatory", true},
          {"on-demand", false},
          {"scope", json::array()}};
}

json user_named(const std::string& name) {
  return {{"username", name},
          {"password", Provider::user_password},
          {"email", name + "@example.com"},
          {"scope", json::array({"openid", "g_profile"})},
          {"enabled", true}};
}

json decoded(const std::string& part) { return json::parse(text_of(from_base64url(part).value())); }

}  // namespace

Provider::Provider() : port_(free_port()) {
  make_files();
  start();
  introduce();
}

Provider::~Provider() {
  wake();
  stop();
}

void Provider::make_files() {
  const Ended made = shell_(
      "sqlite3 provider.db </usr/share/dbconfig-common/data/glewlwyd/install/sqlite3 && "
      // Users get two more properties.
      "sqlite3 provider.db \"UPDATE g_user_module_instance SET gumi_parameters = json_patch("
      "gumi_parameters, json_object('data-format', json_object("
      "'groups', json_object('multiple', json('true'), 'read', json('true'), 'write', "
      "json('true')),"
      "'email_verified', json_object('read', json('true'), 'write', json('true')))))\" && "
      "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key "
      "-out tls.pem -days 2 -subj /CN=provider -addext subjectAltName=IP:127.0.0.1 && "
      // The pages where people log in: it follows no link that leads out of their folder.
      "{ cp -rL /usr/share/glewlwyd/webapp pages; rm -rf pages/config.json; } 2>cp.log && "
      "cp /usr/share/glewlwyd/templates/config.json pages/");
  if (made.exit != 0) throw std::runtime_error("the provider's files: " + shown(made));
  const std::string folder = shell_.folder().string();
  shell_.write("provider.conf", "port=" + port_ + "\nbind_address=\"127.0.0.1\"\nexternal_url=\"" +
                                    url() +
                                    "\"\nlogin_url=\"login.html\"\napi_prefix=\"api\"\n"
                                    "static_files_path=\"" +
                                    folder +
                                    "/pages\"\nstatic_files_mime_types=("
                                    "{extension=\".html\" mime_type=\"text/html\"},"
                                    "{extension=\".css\" mime_type=\"text/css\"},"
                                    "{extension=\".js\" mime_type=\"application/javascript\"},"
                                    "{extension=\".json\" mime_type=\"application/json\"},"
                                    "{extension=\".png\" mime_type=\"image/png\"},"
                                    "{extension=\".ico\" mime_type=\"image/x-icon\"},"
                                    "{extension=\".woff2\" mime_type=\"font/woff2\"})\n"
                                    "log_mode=\"console\"\nlog_level=\"WARNING\"\n"
                                    "cookie_secure=1\nsession_key=\"SESSION\"\n"
                                    "admin_scope=\"g_admin\"\nprofile_scope=\"g_profile\"\n"
                                    "user_module_path=\"/usr/lib/glewlwyd/user\"\n"
                                    "client_module_path=\"/usr/lib/glewlwyd/client\"\n"
                                    "user_auth_scheme_module_path=\"/usr/lib/glewlwyd/scheme\"\n"
                                    "plugin_module_path=\"/usr/lib/glewlwyd/plugin\"\n"
                                    "hash_algorithm=\"SHA512\"\nuse_secure_connection=true\n"
                                    "secure_connection_key_file=\"" +
                                    folder + "/tls.key\"\nsecure_connection_pem_file=\"" + folder +
                                    "/tls.pem\"\ndatabase={ type=\"sqlite3\"; path=\"" + folder +
                                    "/provider.db\"; };\n");
}

void Provider::start() {
  const std::string folder = shell_.folder().string();
  process_ = fork();
  if (process_ == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);  // it outlives no test, however that ends
    const std::string line = "exec glewlwyd -c " + folder + "/provider.conf >>" + folder +
                             "/provider.log 2>&1 </dev/null";
    execl("/bin/sh", "sh", "-c", line.c_str(), static_cast<char*>(nullptr));
    _exit(127);
  }
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  while (!is_open(port_)) {
    const bool has_ended = waitpid(process_, nullptr, WNOHANG) == process_;
    if (has_ended || std::chrono::steady_clock::now() > deadline) {
      throw std::runtime_error("glewlwyd does not listen: " + shell_.read("provider.log"));
    }
    usleep(1000);
  }
}

void Provider::stop() {
  if (process_ <= 0) return;
  kill(process_, SIGKILL);  // it misses a SIGTERM that comes before it waits for one
  waitpid(process_, nullptr, 0);
  process_ = -1;
}

void Provider::fall_silent() {
  kill(process_, SIGSTOP);
  int status = 0;
  waitpid(process_, &status, WUNTRACED);
}

void Provider::wake() {
  if (process_ > 0) kill(process_, SIGCONT);
}

json Provider::plugin() const {
  json key = key_.private_jwk(key_name_);
  key["alg"] = "ES256";
  return {{"module", "oidc"},
          {"name", "oidc"},
          {"display_name", "OIDC"},
          {"enabled", true},
          {"parameters",
           {{"iss", issuer()},
            {"jwks-private", json{{"keys", json::array({key})}}.dump()},
            {"jwks-show", true},
            {"jwt-type", "ecdsa"},
            {"jwt-key-size", "256"},
            {"access-token-duration", 3600},
            {"refresh-token-duration", 3600},
            {"code-duration", 600},
            {"refresh-token-rolling", false},
            {"allow-non-oidc", false},
            {"auth-type-code-enabled", true},
            {"pkce-allowed", true},
            {"pkce-method-plain-allowed", false},
            {"auth-type-token-enabled", false},
            {"auth-type-id-token-enabled", true},
            {"auth-type-password-enabled", false},
            {"auth-type-client-enabled", false},
            {"auth-type-refresh-enabled", false},
            {"auth-type-device-enabled", false},
            {"scope", json::array()},
            {"additional-parameters", json::array()},
            {"claims", json::array({claim_named("groups", "string"),
                                    claim_named("email_verified", "boolean")})},
            {"subject-type", "public"},
            {"email-claim", "mandatory"},
            {"name-claim", "no"},
            {"scope-claim", "no"},
            {"address-claim", {{"type", "no"}}},
            {"request-parameter-allow", false},
            {"session-management-allowed", false}}}};
}

void Provider::introduce() {
  log_in(administrator, administrator_password);
  send("POST", "/api/mod/plugin/", plugin());
  for (const char* user : {"alice", "bob"}) send("POST", "/api/user/", user_named(user));
  for (const char* client : {"quorate", "wiki"}) {
    send("POST", "/api/client/", client_named(client, json::array({redirect})));
  }
}

void Provider::send_people_back_to(const std::string& uri) {
  log_in(administrator, administrator_password);
  send("PUT", "/api/client/quorate", client_named("quorate", json::array({redirect, uri})));
}

void Provider::hire(const std::string& user, const std::vector<std::string>& groups) {
  log_in(administrator, administrator_password);
  json entry = user_named(user);
  entry.update({{"groups", groups}, {"email_verified", "yes"}});
  send("POST", "/api/user/", entry);
  allow(user, "quorate");
}

std::string Provider::browser_of(const std::string& user) const {
  const std::string curl =
      "curl -sSf --noproxy '*' --cacert '" + ca_file().string() + "' -b \"$jar\" -c \"$jar\" ";
  return "#!/bin/sh\nset -e\njar=$(mktemp)\ntrap 'rm \"$jar\"' EXIT\n" + curl +
         "-H 'Content-Type: application/json' -d '" +
         json{{"username", user}, {"password", user_password}}.dump() + "' " + url() +
         "/api/auth/\n" + curl + "-w '%{redirect_url}\\n' -o /dev/null \"$1&g_continue\"\n";
}

void Provider::rotate(const std::string& key_name) {
  key_ = ProviderKey::make(ProviderKey::Type::p256);
  key_name_ = key_name;
  log_in(administrator, administrator_password);
  send("PUT", plugin_path, plugin());
  send("PUT", plugin_path + std::string("/reset"), json::object());
}

std::string Provider::key_set() const {
  return json{{"keys", json::array({key_.jwk(key_name_)})}}.dump();
}

std::string Provider::token(const TokenRequest& request) const {
  allow(request.user, request.audience);
  const Ended answered = call(
      "-G -w '%{redirect_url}' -o /dev/null --data-urlencode response_type=id_token "
      "--data-urlencode scope=openid --data-urlencode g_continue= --data-urlencode client_id=" +
      request.audience + " --data-urlencode nonce=" + request.nonce +
      " --data-urlencode redirect_uri=" + redirect + " " + url() + "/api/oidc/auth");
  const std::string name = "id_token=";
  const std::size_t begin = answered.out.find(name);
  if (begin == std::string::npos) {
    throw std::runtime_error("the provider gave no token: " + shown(answered) +
                             shell_.read("provider.log"));
  }
  const std::string rest = answered.out.substr(begin + name.size());
  return rest.substr(0, rest.find('&'));
}

void Provider::allow(const std::string& user, const std::string& client) const {
  log_in(user, user_password);
  send("PUT", "/api/auth/grant/" + client, {{"scope", "openid"}});
}

std::string Provider::subject(const std::string& user) const {
  return claims(token({user, "any"}))["sub"];
}

json Provider::header(const std::string& token) {
  return decoded(token.substr(0, token.find('.')));
}

json Provider::claims(const std::string& token) {
  const std::size_t begin = token.find('.') + 1;
  return decoded(token.substr(begin, token.find('.', begin) - begin));
}

void Provider::log_in(const std::string& user, const std::string& password) const {
  shell_("rm -f cookies");
  send("POST", "/api/auth/", {{"username", user}, {"password", password}});
}

void Provider::send(const std::string& method, const std::string& path, const json& body) const {
  shell_.write("body", body.dump());
  call("--fail-with-body -X " + method + " -H 'Content-Type: application/json' -d @body " + url() +
       path);
}

Ended Provider::call(const std::string& arguments) const {
  Ended answered =
      shell_("curl -sS --cacert tls.pem --noproxy '*' -b cookies -c cookies " + arguments);
  if (answered.exit != 0) throw std::runtime_error("curl " + arguments + ": " + shown(answered));
  return answered;
}

}  // namespace quorate::testing
